//! Takes a state variable to a value: A* in its transition graph, where following an edge means adding that step with
//! all that it needs. A value may be reached once in each gap that others leave, as in safe-interval path planning
//! (Phillips and Likhachev, ICRA 2011).

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use smallvec::SmallVec;

use super::estimate::CIRCULAR;
use super::frontier::{Frontier, Label, Move};
use super::graph::Graph;
use super::{Aim, Search, Want};
use crate::ids::{Fluent, Map, VariableId};
use crate::value::{NEVER, Range, Ticks};

/// Edges of a load, say, each need a search of their own. So many are followed until the target is reached, and so many
/// more after that.
const MOST_DEEP_EDGES: usize = 24;
const MOST_RIVALS: usize = 2;
/// How many robots may be on their ways for each other.
const MOST_ROBOTS: usize = 2;

impl Search<'_> {
    /// Whether it has succeeded. `None` if the variable has no graph, or no value yet.
    pub(super) fn route(&mut self, variable: VariableId, want: Want) -> Option<bool> {
        if self.is_routing(variable) || !self.may_involve(variable) {
            return Some(false);
        }
        let (_, source) = self.timelines.value_of(variable, self.due_on(variable).unwrap_or(NEVER))?;
        let graph = self.graph_for(variable, source, want.fluent, want.agent)?;
        let is_own = usize::from(self.model.ground.variables.all[variable].robot.is_some());
        let outer_shortage = self.obstacles.shortage.take();
        self.own_aims += is_own;
        let is_reached = self.search_with_detours(variable, &graph, want);
        self.own_aims -= is_own;
        if is_reached {
            self.obstacles.shortage = outer_shortage;
        }
        Some(is_reached)
    }

    /// A robot on its way may call another for help, but that one no third: the search would grow exponentially.
    fn may_involve(&self, variable: VariableId) -> bool {
        let robot_of = |variable| self.model.ground.variables.all[variable].robot;
        let variables = self
            .aims
            .iter()
            .filter_map(|aim| if let Aim::Variable(variable) = aim { Some(*variable) } else { None });
        let mut robots: SmallVec<_, 4> = variables.chain([variable]).filter_map(robot_of).collect();
        robots.sort_unstable();
        robots.dedup();
        robots.len() <= MOST_ROBOTS + usize::from(self.liberties.uses_all_robots)
    }

    /// When a variable must be back at a value that it has left.
    pub(super) fn due_on(&self, variable: VariableId) -> Option<Ticks> {
        let owed = self
            .debts()
            .iter()
            .filter(|debt| self.model.ground.graph_variable(debt.fluent) == Some(variable));
        owed.filter(|debt| debt.violation.read.range == Range::TRUE).map(|debt| debt.violation.time).min()
    }

    /// The values to start from: the last, and those that stay long enough for a round trip.
    fn sources(
        &self,
        variable: VariableId,
        frontier: &Frontier<'_>,
        want: Want,
    ) -> SmallVec<(Ticks, usize), 4> {
        let node = |&(since, value): &(Ticks, Fluent)| {
            Some((since.max(0), frontier.graph.values.get_index_of(&value)?))
        };
        if let Some(due) = self.due_on(variable) {
            return self.timelines.value_of(variable, due).iter().filter_map(node).collect();
        }
        let history = self.timelines.history(variable);
        let mut sources: SmallVec<_, _> = history.last().and_then(node).into_iter().collect();
        let is_own = self.model.ground.variables.all[variable].robot.is_some();
        if want.from < NEVER && !self.liberties.borrows_nothing && (self.terms.uses_own_gaps || !is_own) {
            for pair in history.windows(2).filter(|pair| pair[1].0 > want.from) {
                let Some((since, node)) = node(&pair[0]) else { continue };
                let trip = frontier.distances[node];
                let back = (since + trip).max(want.from) + want.length + trip;
                if self.timelines.of(pair[0].1).leaves(Range::TRUE, since).is_some_and(|end| back <= end) {
                    sources.push((since, node));
                }
            }
        }
        sources
    }

    fn begin<'g>(
        &mut self,
        variable: VariableId,
        graph: &'g Rc<Graph>,
        target: usize,
        want: Want,
    ) -> Frontier<'g> {
        let is_own = self.model.ground.variables.all[variable].robot.is_some();
        let mut frontier = Frontier {
            graph,
            target,
            distances: Cow::Borrowed(&graph.to(target, &mut self.model.ground.effort).distances),
            delays: Vec::new(),
            is_own,
            takeover: if is_own { None } else { self.takeover(variable, graph) },
            old_debts: self.debts().to_vec(),
            labels: Vec::new(),
            by_node: Map::default(),
            queue: BinaryHeap::new(),
            current: None,
        };
        for (time, node) in self.sources(variable, &frontier, want) {
            if node != target {
                let due = self.timelines.of(graph.values[node]).leaves(Range::TRUE, time).unwrap_or(NEVER);
                let label = Label {
                    parent: None,
                    node,
                    time,
                    value: time + self.cost(),
                    due: due.min(self.due()),
                    steps: Vec::new(),
                };
                self.expand(&mut frontier, label);
            }
        }
        frontier
    }

    /// With `stops_at_shortage`, a search whose edges need searches ends at the first thing that is missing.
    pub(super) fn search_graph(
        &mut self,
        variable: VariableId,
        graph: &Rc<Graph>,
        want: Want,
        stops_at_shortage: bool,
    ) -> bool {
        let Some(target) = graph.values.get_index_of(&want.fluent) else { return false };
        let mark = self.trail.len();
        let mut frontier = self.begin(variable, graph, target, want);
        let is_own = frontier.is_own;
        let mut deep_edges_left = if is_own { usize::MAX } else { MOST_DEEP_EDGES };
        let mut shortage = None;
        let mut best: Option<usize> = None;
        while let Some((Reverse(estimate), label, next)) = frontier.queue.pop() {
            let Move::Follow(edge, from) = next else { break };
            let is_hopeless = estimate >= CIRCULAR && shortage.is_some();
            if deep_edges_left == 0 || is_hopeless || self.is_exhausted() {
                break;
            }
            let to = graph.edges[edge].to;
            if to != target && is_own && frontier.is_dominated(to, estimate - frontier.remaining(to), NEVER) {
                continue;
            }
            self.switch(&mut frontier, mark, label);
            let before = self.trail.len();
            let reached = self.follow(&mut frontier, label, edge, from);
            let missing = self.obstacles.shortage.take().filter(|_| reached.is_none());
            shortage = shortage.or(missing);
            if missing.is_some()
                && stops_at_shortage
                && !is_own
                && best.is_none()
                && self.is_portable(missing)
            {
                break;
            }
            deep_edges_left -= usize::from(reached.is_none() || self.trail.len() > before + 1);
            if reached.is_none() && to == target && !is_own && self.obstacles.has_hit_horizon {
                deep_edges_left = deep_edges_left.min(MOST_RIVALS);
            }
            let Some(reached) = reached else { continue };
            if to == target && self.lasts(variable, want, reached.time) {
                if best.is_none_or(|best| reached.value < frontier.labels[best].value) {
                    deep_edges_left = if best.is_none() { MOST_RIVALS } else { deep_edges_left };
                    best = Some(frontier.labels.len());
                    frontier.queue.push((Reverse(reached.value), frontier.labels.len(), Move::Finish));
                }
                frontier.current = Some(frontier.labels.len());
                frontier.labels.push(reached);
            } else if frontier.is_dominated(to, reached.value, reached.due) {
                self.take_back(before);
            } else {
                frontier.note_wait(
                    edge,
                    reached.value - frontier.labels[label].value,
                    &mut self.model.ground.effort,
                );
                frontier.current = Some(frontier.labels.len());
                self.expand(&mut frontier, reached);
            }
        }
        self.obstacles.shortage = shortage;
        match best {
            Some(best) => self.switch(&mut frontier, mark, best),
            None => drop(self.take_back(mark)),
        }
        best.is_some()
    }

    /// Whether a missing condition is one that a robot can take along: no place of its own.
    fn is_portable(&self, shortage: Option<Want>) -> bool {
        shortage.is_some_and(|want| self.model.ground.graph_variable(want.fluent).is_none())
    }

    pub(super) fn due(&self) -> Ticks {
        self.debts().iter().map(|debt| debt.violation.time).min().unwrap_or(NEVER)
    }

    /// Whether a value stays for as long as it is wanted, and leaves time to bring the variable back.
    fn lasts(&mut self, variable: VariableId, want: Want, since: Ticks) -> bool {
        let until = since.max(want.from) + want.length;
        let due = self.due_on(variable).filter(|&due| due < NEVER && want.from < NEVER);
        self.timelines.of(want.fluent).leaves(want.range, since).is_none_or(|end| end > until)
            && due.is_none_or(|due| until + self.model.shortest_change(want.fluent, true) <= due)
    }
}
