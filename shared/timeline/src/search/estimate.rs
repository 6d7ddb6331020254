//! Quick guesses of when a step could end. They order the alternatives, of which only the best few are tried.

use smallvec::SmallVec;

use super::graph::{Edge, Graph};
use super::{Aim, Search};
use crate::ground::condition::Condition;
use crate::ground::operator::{Need, Operator};
use crate::ids::{Fluent, Map, RobotId, VariableId};
use crate::value::{NEVER, Range, Ticks};

/// The estimate for a condition that goes round in a circle. It is tried last, to learn what is missing.
pub(super) const CIRCULAR: Ticks = NEVER / 1024;
/// How many conditions deep an estimate looks.
const DEPTH: usize = 2;
/// A condition with more ways to meet it than this is not looked into.
const FEW_CHANGERS: usize = 8;
/// Of more ways than these, not all are estimated.
pub(super) const MANY_WAYS: usize = 32;
/// A path with more steps than this is taken at its length in the graph.
const SHORT_PATH: usize = 6;

impl Search<'_> {
    /// When a step that starts at or after `from` could end, plus its cost. At least `NEVER` if it cannot be done.
    pub(super) fn estimate(&mut self, operator: &Operator, from: Ticks, depth: usize) -> Ticks {
        self.model.ground.effort += 2 + operator.needs.len() as u64 / 4;
        let start = match self.slot(operator, from, None) {
            Ok(slot) => match slot.wait.filter(|(need, wait)| self.can_hasten(need, *wait)) {
                Some((need, wait)) => slot.start - wait + self.model.shortest_change(need.fluent, true),
                None => slot.start,
            },
            Err(time) => {
                let mut start = from.max(operator.earliest);
                for need in &operator.needs {
                    let range = operator.required(need).unwrap_or(need.range);
                    start = start.max(match self.start_for(operator, need, time) {
                        Some(_) => self.start_for(operator, need, from).unwrap_or(from),
                        None => self.reach(need.fluent, range, from, operator.actor(), depth),
                    });
                }
                operator
                    .robots
                    .iter()
                    .fold(start, |start, &robot| self.timelines.gap(robot, start, operator.duration))
            }
        };
        start + operator.duration + operator.cost + self.burden(operator, start.min(CIRCULAR))
    }

    /// When a condition could be made to hold in the end.
    pub(super) fn estimate_condition(&mut self, condition: &Condition, agent: RobotId) -> Ticks {
        match condition {
            Condition::All(parts) => {
                parts.iter().map(|part| self.estimate_condition(part, agent)).max().unwrap_or(0)
            }
            Condition::Any(parts) => {
                parts.iter().map(|part| self.estimate_condition(part, agent)).min().unwrap_or(NEVER)
            }
            &Condition::Within(fluent, range) if !range.contains(self.timelines.final_value(fluent)) => {
                self.reach(fluent, range, 0, agent, 0)
            }
            Condition::Within(..) | Condition::Compare(..) => 0,
        }
    }

    /// When a value that does not hold in the end could be brought about.
    fn reach(&mut self, fluent: Fluent, range: Range, from: Ticks, agent: RobotId, depth: usize) -> Ticks {
        self.note_window(fluent, range);
        let is_up = range.is_above(self.timelines.final_value(fluent));
        let shortest = self.model.shortest_change(fluent, is_up);
        if shortest == NEVER {
            return NEVER;
        }
        if let Some(variable) = self.model.ground.graph_variable(fluent).filter(|_| is_up)
            && let Some(time) = self.reach_along_path(variable, fluent, agent, depth)
        {
            return time;
        }
        if self.aims.contains(&Aim::Fluent(fluent)) {
            return CIRCULAR;
        }
        if depth >= DEPTH {
            return from + shortest;
        }
        let changers = self.changers_for(fluent, is_up, NEVER);
        self.model.ground.effort += changers.len() as u64 / 8;
        let mut own = changers.iter().filter(|operator| operator.actor() == agent).peekable();
        let has_own = own.peek().is_some();
        let own: SmallVec<_, { FEW_CHANGERS + 1 }> =
            own.filter(|operator| !self.is_circular(operator)).take(FEW_CHANGERS + 1).collect();
        if has_own && own.is_empty() {
            return CIRCULAR;
        }
        if own.is_empty() || own.len() > FEW_CHANGERS {
            return from + shortest;
        }
        own.iter()
            .map(|operator| self.estimate(operator, from, depth + 1))
            .min()
            .map_or(NEVER, |time| time.min(CIRCULAR))
    }

    /// How many things would have to be moved or changed for a step, apart from those that robots take along.
    pub(super) fn displacements(&self, operator: &Operator) -> usize {
        let ground = &self.model.ground;
        let is_displaced = |need: &&Need| {
            need.range == Range::TRUE
                && self.timelines.final_value(need.fluent) == 0.0
                && ground.graph_variable(need.fluent).is_some()
                && ground.robot_in(need.fluent).is_none()
        };
        operator.needs.iter().filter(is_displaced).count()
    }

    /// Of many ways to the same end, those that leave most things where they are.
    pub(super) fn retain_plausible<T>(
        &mut self,
        ways: &mut Vec<T>,
        describe: impl Fn(&T) -> (usize, &Operator),
    ) {
        if ways.len() <= MANY_WAYS || self.liberties.uses_all_robots {
            return;
        }
        self.model.ground.effort += ways.len() as u64 / 2;
        let rated = ways.iter().map(&describe).map(|(end, operator)| (end, self.displacements(operator)));
        let rated = Vec::from_iter(rated);
        let mut fewest: Map<usize, usize> = Map::default();
        for &(end, count) in &rated {
            fewest.entry(end).and_modify(|least| *least = count.min(*least)).or_insert(count);
        }
        let mut rated = rated.into_iter();
        ways.retain(|_| rated.next().is_some_and(|(end, count)| fewest[&end] == count));
    }

    /// Whether a step needs what is being achieved.
    pub(super) fn is_circular(&self, operator: &Operator) -> bool {
        let since = self.trail.last().map_or(0, |placed| placed.step.start);
        operator
            .needs
            .iter()
            .any(|need| self.start_for(operator, need, since).is_none() && self.is_aimed_at(need.fluent))
    }

    /// `None` if the variable has no graph.
    fn reach_along_path(
        &mut self,
        variable: VariableId,
        target: Fluent,
        agent: RobotId,
        depth: usize,
    ) -> Option<Ticks> {
        if self.is_routing(variable) {
            return Some(CIRCULAR);
        }
        let (_, source) = self.timelines.value_of(variable, NEVER)?;
        if self.timelines.final_value(source) == 0.0 {
            // The thing has been used up.
            return Some(NEVER);
        }
        let graph = self.graph_for(variable, source, target, agent)?;
        let timeline = self.timelines.of(source);
        // What a goal holds is the last thing to take.
        let is_held = timeline.reads().last().is_some_and(|read| read.until == NEVER);
        let since = if is_held && !self.liberties.borrows_goals { CIRCULAR } else { timeline.last_use() };
        let effort = &mut self.model.ground.effort;
        let distance = graph.distance(source, target, effort);
        let mut path: SmallVec<_, { SHORT_PATH + 1 }> =
            graph.path_backwards(source, target, effort).take(SHORT_PATH + 1).collect();
        let is_own = self.model.ground.variables.all[variable].robot.is_some();
        if is_own
            && depth < DEPTH
            && path.len() <= SHORT_PATH
            && path.iter().any(|edge| graph.is_hub(edge.to) && !graph.is_hub(edge.from))
        {
            return Some(self.estimate_ride(&graph, source, since, target).unwrap_or(since + distance));
        }
        if is_own || depth >= DEPTH || distance == NEVER || path.len() > SHORT_PATH {
            return Some(since + distance);
        }
        path.reverse();
        Some(self.end_of_path(&graph, &path, since, depth))
    }

    /// The graph knows only how long a ride usually takes. This is when the vehicle that comes first would arrive.
    fn estimate_ride(
        &mut self,
        graph: &Graph,
        source: Fluent,
        since: Ticks,
        target: Fluent,
    ) -> Option<Ticks> {
        let edges =
            graph.outgoing(graph.values.get_index_of(&source)?).iter().map(|&edge| &graph.edges[edge]);
        let boarding = edges
            .filter(|edge| graph.is_hub(edge.to))
            .min_by_key(|edge| self.estimate(&edge.operator, since, DEPTH))?;
        let rest = graph.path_forwards(graph.values[boarding.to], target, &mut self.model.ground.effort);
        let path: SmallVec<_, { SHORT_PATH + 1 }> =
            std::iter::once(boarding).chain(rest.take(SHORT_PATH)).collect();
        Some(self.end_of_path(graph, &path, since, DEPTH))
    }

    /// When other robots could have taken a thing from a value that it has at this time to the target.
    pub(super) fn estimate_hand_over(
        &mut self,
        graph: &Graph,
        from: Fluent,
        since: Ticks,
        target: Fluent,
    ) -> Option<Ticks> {
        let path = graph.path_forwards(from, target, &mut self.model.ground.effort);
        let path: SmallVec<_, { SHORT_PATH + 1 }> = path.take(SHORT_PATH + 1).collect();
        (1..=SHORT_PATH).contains(&path.len()).then(|| self.end_of_path(graph, &path, since, 0))
    }

    /// The steps on a path move other variables one after the other, as a robot goes to a load and on from there.
    pub(super) fn end_of_path(&mut self, graph: &Graph, path: &[&Edge], since: Ticks, depth: usize) -> Ticks {
        let mut moved: SmallVec<(VariableId, Fluent, Ticks), 4> = SmallVec::new();
        let mut time = since;
        for edge in path {
            let operator = &edge.operator;
            for need in operator.needs.iter().filter(|need| need.fluent != graph.values[edge.from]) {
                let other =
                    self.model.ground.graph_variable(need.fluent).filter(|_| need.range == Range::TRUE);
                let ready = match moved.iter().rfind(|(own, ..)| Some(*own) == other) {
                    Some(&(other, value, since)) => {
                        let graph = self.graph_for(other, value, need.fluent, operator.actor());
                        since
                            + graph.map_or(0, |graph| {
                                graph.distance(value, need.fluent, &mut self.model.ground.effort)
                            })
                    }
                    None if other.is_some() && self.timelines.final_value(need.fluent) == 1.0 => {
                        self.timelines.of(need.fluent).last_use()
                    }
                    None => match self.start_for(operator, need, time).filter(|_| other.is_none()) {
                        Some(start) => start,
                        None => self.reach(need.fluent, need.range, time, operator.actor(), depth + 1),
                    },
                };
                time = time.max(ready).min(NEVER);
            }
            time = time.max(operator.earliest) + operator.duration + 1 + operator.cost;
            for need in operator.needs.iter().filter(|need| need.range == Range::TRUE) {
                moved.extend(
                    self.model.ground.graph_variable(need.fluent).map(|other| (other, need.fluent, time)),
                );
            }
        }
        self.model.ground.effort += 4 * path.len() as u64;
        time
    }
}
