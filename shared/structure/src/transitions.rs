//! How long a robot needs at least from one fact about itself to another, such as from place to place.
//!
//! This is the domain transition graph (Helmert, "The Fast Downward planning system", JAIR 26, 2006) of the robot's own
//! facts: an action is an edge from a fact that it deletes to one that it adds. Only static preconditions count.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, GroundAtom, NumericExpr};
use lamma_planner::interpreter::GroundExpr;
use lamma_roadmap::distances;

use crate::actions::{has_actor, own_changes};
use crate::join::{Binding, Join};
use crate::world::{Robot, World, anonymous};

/// Edges of one action. Beyond that the action counts as possible from anywhere.
const MOST_EDGES: usize = 100_000;

/// The graph of one robot's anonymous facts. Unlike a [`Map`](crate::Map) it exists in every world, but it only estimates.
#[derive(Default)]
pub struct Transitions {
    nodes: BTreeMap<GroundAtom, usize>,
    /// For each node the edges that lead to it.
    incoming: Vec<Vec<(usize, f64)>>,
    /// For each node the first one that it is connected with.
    component: Vec<usize>,
    /// Predicates whose facts the robot can reach in one step from anywhere.
    anywhere: BTreeSet<Name>,
    known: BTreeMap<usize, Vec<f64>>,
}

impl Transitions {
    /// The graph of a robot. If it is shared by robots whose static facts differ, those are ignored.
    pub fn of(world: &World<'_>, robot: &Robot, is_shared: bool) -> Self {
        let mut graph = Transitions::default();
        for action in world.domain.actions.iter().filter(|action| robot.skills.contains(&action.name)) {
            let (deleted, added) = own_changes(action);
            let common = is_shared.then(|| without_own_conditions(action));
            let action = common.as_ref().unwrap_or(action);
            let join = Join { world, action, state: None, positions: &BTreeMap::new(), most: MOST_EDGES };
            for to in added {
                let from = deleted.iter().find(|from| from.predicate == to.predicate).or(deleted.first());
                match from.and_then(|from| edges(&join, &robot.name, from, to)) {
                    Some(edges) => {
                        for (from, to, time) in edges {
                            graph.connect(from, to, time);
                        }
                    }
                    None => drop(graph.anywhere.insert(to.predicate.clone())),
                }
            }
        }
        graph.component = (0..graph.component.len()).map(|node| graph.root(node)).collect();
        graph
    }

    fn connect(&mut self, from: GroundAtom, to: GroundAtom, time: f64) {
        let [from, to] = [from, to].map(|fact| {
            *self.nodes.entry(fact).or_insert_with(|| {
                self.component.push(self.incoming.len());
                self.incoming.push(Vec::new());
                self.incoming.len() - 1
            })
        });
        self.incoming[to].push((from, time));
        let a = self.root(from);
        let b = self.root(to);
        for node in [a, b, from, to] {
            self.component[node] = a.min(b);
        }
    }

    fn root(&self, mut node: usize) -> usize {
        while self.component[node] != node {
            node = self.component[node];
        }
        node
    }

    /// The connected parts of the graph that a robot with these facts is in.
    pub fn regions(&self, own: &[GroundAtom]) -> BTreeSet<usize> {
        own.iter().filter_map(|fact| Some(self.component[*self.nodes.get(fact)?])).collect()
    }

    /// The time until all `wanted` facts hold, from the sorted facts `own`; infinite if one never does.
    pub fn between(&mut self, own: &[GroundAtom], wanted: &[GroundAtom]) -> f64 {
        let mut sum = 0.0;
        let mut jump = 0.0;
        for fact in wanted.iter().filter(|fact| own.binary_search(fact).is_err()) {
            let time = self.nodes.get(fact).map_or(f64::INFINITY, |&to| {
                let incoming = |node: usize| self.incoming[node].iter().copied();
                let times =
                    self.known.entry(to).or_insert_with(|| distances(self.incoming.len(), [to], incoming));
                own.iter()
                    .filter_map(|fact| Some(times[*self.nodes.get(fact)?]))
                    .fold(f64::INFINITY, f64::min)
            });
            if time.is_infinite() && self.anywhere.contains(&fact.predicate) {
                jump = 1.0;
            } else {
                sum += time;
            }
        }
        sum + jump
    }
}

fn without_own_conditions(action: &Action) -> Action {
    let precondition = action.precondition.map_leaves(true, &|leaf, _| match leaf {
        Condition::Atom(atom) if has_actor(action, &atom.args) => Condition::TRUE,
        _ => leaf.clone(),
    });
    Action { precondition, ..action.clone() }
}

/// The origin, target and duration of each instance that static facts allow; `None` if there are too many.
fn edges(
    join: &Join<'_>,
    robot: &Name,
    from: &Atom,
    to: &Atom,
) -> Option<Vec<(GroundAtom, GroundAtom, f64)>> {
    let edge = |binding: &Binding| {
        let end = |atom: &Atom| Some(anonymous(&join.ground(&atom.predicate, &atom.args, binding)?, robot));
        let duration = join.action.duration.as_ref().and_then(|duration| fixed(join, duration, binding));
        let time = duration.map_or(Ok(1.0), |duration| duration.value(&join.world.statics.state.values));
        Some((end(from)?, end(to)?, time.ok()?.max(0.0)))
    };
    Some(join.binding(robot, from.args.iter().chain(&to.args))?.iter().filter_map(edge).collect())
}

/// `None` if it depends on the state or on parameters without a value.
fn fixed(join: &Join<'_>, expression: &NumericExpr, binding: &Binding) -> Option<GroundExpr> {
    Some(match expression {
        NumericExpr::Number(number) => GroundExpr::Number(number.value()),
        NumericExpr::Function(term) if join.world.statics.changing.contains(&term.function) => return None,
        NumericExpr::Function(term) => GroundExpr::Value(join.ground(&term.function, &term.args, binding)?),
        NumericExpr::Operation(op, operands) => {
            let operands = operands.iter().map(|operand| fixed(join, operand, binding));
            GroundExpr::Operation(*op, operands.collect::<Option<_>>()?)
        }
    })
}
