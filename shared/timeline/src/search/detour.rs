//! What a way lacks is fetched before setting out: a key for a door, or charge for the battery.

use std::rc::Rc;

use smallvec::SmallVec;

use super::graph::{Edge, Graph};
use super::{Aim, Search, Want};
use crate::ground::condition::Condition;
use crate::ground::operator::Operator;
use crate::ids::{Fluent, Set, VariableId};
use crate::value::{Change, NEVER, Ticks};

/// How often something is fetched, or refilled, before setting out again.
const MOST_DETOURS: usize = 8;
/// How many places to refill at are tried.
const MOST_STOPS: usize = 6;
/// How many detours may be made for each other. What one way lacks may lie at the end of a way that lacks the same.
const MOST_NESTED: usize = 4;

/// A way that could not be gone.
struct Way<'g> {
    graph: &'g Graph,
    from: Fluent,
    to: Fluent,
}

impl Search<'_> {
    /// Where something is missing on the way, or the reserve at its end, that is fetched and the search begins again.
    pub(super) fn search_with_detours(
        &mut self,
        variable: VariableId,
        graph: &Rc<Graph>,
        want: Want,
    ) -> bool {
        let mark = self.trail.len();
        let minds_reserve = self.model.ground.variables.all[variable].robot.is_some() && self.own_aims == 1;
        let mut remedied: SmallVec<Fluent, MOST_DETOURS> = SmallVec::new();
        let mut without_reserve = None;
        while let Some((_, source)) =
            self.timelines.value_of(variable, self.due_on(variable).unwrap_or(NEVER))
        {
            let before = self.trail.len();
            self.aims.push(Aim::Variable(variable));
            let is_reached = source == want.fluent && before > mark
                || self.search_graph(variable, graph, want, remedied.is_empty());
            self.aims.pop();
            if is_reached {
                let Some(reserve) = minds_reserve.then(|| self.missing_reserve()).flatten() else {
                    return true;
                };
                self.obstacles.shortage = Some(reserve);
                without_reserve.get_or_insert_with(|| self.trail[mark..].to_vec());
                self.take_back(before);
            }
            let Some(shortage) = self.obstacles.shortage.filter(|_| remedied.len() < MOST_DETOURS) else {
                break;
            };
            if !self.detour(
                &Way { graph, from: source, to: want.fluent },
                shortage,
                remedied.contains(&shortage.fluent),
            ) {
                self.obstacles.shortage = Some(shortage);
                break;
            }
            remedied.push(shortage.fluent);
            self.obstacles.shortage = None;
        }
        self.take_back(mark);
        without_reserve.map(|steps| self.redo(&steps)).is_some()
    }

    /// Adds steps that remedy a shortage, by the least detour. One that has been remedied before on this way is remedied
    /// only nearer to its end.
    fn detour(&mut self, way: &Way<'_>, shortage: Want, is_repeated: bool) -> bool {
        let want = Want { from: NEVER, length: 0, ..shortage };
        let is_up = want.range.is_above(self.timelines.final_value(want.fluent));
        // A thing is fetched from where it is.
        let is_thing = self.model.ground.graph_variable(want.fluent).is_some();
        let stops = if is_thing || self.is_aimed_at(want.fluent) {
            Vec::new()
        } else {
            self.stops(way, want, is_up, is_repeated)
        };
        if stops.is_empty() {
            if is_repeated || self.nested_detours >= MOST_NESTED {
                return false;
            }
            self.nested_detours += 1;
            let is_remedied = self.achieve_any(self.substitutes(way.graph, want), want);
            self.nested_detours -= 1;
            return is_remedied;
        }
        self.aims.push(Aim::Fluent(want.fluent));
        let is_remedied =
            stops.iter().take(MOST_STOPS).any(|(_, operator)| self.serve_in_turn(operator, want, is_up));
        self.aims.pop();
        is_remedied
    }

    /// The facts that would do as well as a missing one, which comes first: other keys to the same door.
    fn substitutes(&self, graph: &Graph, want: Want) -> Set<Fluent> {
        let symbol = |fluent: Fluent| self.model.ground.fluents[fluent].symbol;
        let needs = |edge: &Edge, fluent| edge.operator.needs.iter().any(|need| need.fluent == fluent);
        let mut substitutes = Set::from_iter([want.fluent]);
        let Some(blocked) = graph.edges.iter().find(|edge| needs(edge, want.fluent)) else {
            return substitutes;
        };
        let parallel = graph.outgoing(blocked.from).iter().map(|&edge| &graph.edges[edge]);
        for need in parallel.filter(|edge| edge.to == blocked.to).flat_map(|edge| &edge.operator.needs) {
            if symbol(need.fluent) == symbol(want.fluent)
                && need.range == want.range
                && !needs(blocked, need.fluent)
            {
                substitutes.insert(need.fluent);
            }
        }
        substitutes
    }

    fn achieve_any(&mut self, fluents: Set<Fluent>, want: Want) -> bool {
        if fluents.len() == 1 {
            return self.achieve(want);
        }
        let alternatives = fluents.into_iter().map(|fluent| Condition::Within(fluent, want.range));
        let mark = self.trail.len();
        self.establish(&Condition::Any(alternatives.collect()), NEVER, want.agent) && self.trail.len() > mark
    }

    /// What a robot has used up and can no longer refill, such as its charge.
    fn missing_reserve(&mut self) -> Option<Want> {
        if !self.terms.keeps_reserve {
            return None;
        }
        let mut balances: Vec<(Fluent, f64, Option<Want>)> = Vec::new();
        for operator in self.trail.iter().map(|placed| &placed.step.operator) {
            for write in &operator.writes {
                let Change::Shift(amount) = write.change else { continue };
                let Some(agent) = self.model.ground.robot_in(write.fluent) else { continue };
                let need = operator
                    .needs
                    .iter()
                    .find(|need| need.fluent == write.fluent && need.range.high.is_infinite());
                let want = need.map(|need| Want {
                    fluent: need.fluent,
                    range: need.range,
                    from: NEVER,
                    length: 0,
                    agent,
                });
                match balances.iter_mut().find(|(fluent, ..)| *fluent == write.fluent) {
                    Some((_, balance, known)) => {
                        *balance += amount;
                        *known = known.or(want);
                    }
                    None => balances.push((write.fluent, amount, want)),
                }
            }
        }
        let horizon = std::mem::replace(&mut self.terms.horizon, NEVER);
        let obstacles = self.obstacles;
        self.terms.keeps_reserve = false;
        let used_up =
            balances.into_iter().filter(|(_, balance, _)| *balance < 0.0).filter_map(|(.., want)| want);
        let mut used_up = Vec::from_iter(used_up.filter(|want| !self.is_aimed_at(want.fluent))).into_iter();
        let missing = used_up.find(|&want| {
            let mark = self.trail.len();
            let is_refillable = !self.model.ground.can_change(want.fluent, true) || self.achieve(want);
            self.take_back(mark);
            !is_refillable
        });
        self.terms.horizon = horizon;
        self.terms.keeps_reserve = true;
        self.obstacles = obstacles;
        missing
    }

    /// The robot's own remedies that are done at a place of the way's graph, the best one first.
    fn stops(
        &mut self,
        way: &Way<'_>,
        want: Want,
        is_up: bool,
        is_repeated: bool,
    ) -> Vec<(Ticks, Rc<Operator>)> {
        let Way { graph, from, to } = *way;
        let changers = self.model.ground.changers(want.fluent, is_up);
        let effort = &mut self.model.ground.effort;
        let whole = graph.distance(from, to, effort);
        let mut stops = Vec::new();
        for operator in changers.iter().filter(|operator| operator.robots.contains(&want.agent)) {
            let Some(place) = operator.needs.iter().find(|need| graph.values.contains(&need.fluent)) else {
                continue;
            };
            let there = graph.distance(from, place.fluent, effort);
            let onward = graph.distance(place.fluent, to, effort);
            if there + onward < NEVER && (onward < whole || !is_repeated) {
                // Of two stops on the way, the later one leaves more for the rest.
                stops.push((there + onward + onward / 8, operator.clone()));
            }
        }
        stops.sort_by_key(|(length, _)| *length);
        stops
    }
}
