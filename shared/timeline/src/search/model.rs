//! What the search knows of a task apart from any plan. All of it is worked out when it is first asked for.

use std::rc::Rc;

use lamma_roadmap::Random;
use smallvec::SmallVec;

use super::graph::Graph;
use crate::ground::operator::Need;
use crate::ground::{Grounder, Scope, Transition};
use crate::ids::{Fluent, Map, RobotId, Set, Symbol, VariableId};
use crate::value::{NEVER, Ticks};

/// A variable with no more transitions than this for one robot is cheap to search for all robots.
const FEW_TRANSITIONS: usize = 8;
/// No further robots are added to a graph of this size.
const MOST_EDGES: usize = 40_000;
/// The setup effort whose results are kept.
const MOST_KEPT: u64 = 30_000_000;
/// How long a chain of variables is followed, of which each one needs the next to change.
const MOST_NESTED: usize = 16;

/// Whose actions may change a variable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Actors {
    /// In ascending order.
    These(SmallVec<RobotId, 4>),
    /// One robot, on the way from one value to another.
    Alone(RobotId, [Fluent; 2]),
    All,
}

pub(crate) struct Model {
    pub ground: Grounder,
    pub random: Random,
    /// Every search ends when the effort has come to this.
    pub effort_limit: u64,
    transitions: Map<(VariableId, RobotId, Scope), Rc<[Transition]>>,
    graphs: Map<(VariableId, Actors), Rc<Graph>>,
    /// Groups whose variables have too many transitions to list. Their values are reached in one step or not at all.
    dense: Set<usize>,
    /// The setup effort whose results are gone.
    forgotten: u64,
    mean_distances: Map<VariableId, Ticks>,
    /// How many mean distances are being computed, each for the one before.
    nested_means: usize,
    shortest_changes: Map<(Symbol, bool), Ticks>,
}

impl Model {
    pub fn new(ground: Grounder, seed: u64) -> Self {
        Model {
            ground,
            random: Random::new(seed),
            effort_limit: u64::MAX,
            transitions: Map::default(),
            graphs: Map::default(),
            dense: Set::default(),
            forgotten: 0,
            mean_distances: Map::default(),
            nested_means: 0,
            shortest_changes: Map::default(),
        }
    }

    /// Forgets the operators and graphs once they take a few hundred megabytes. Those still needed are made again.
    pub(crate) fn limit_memory(&mut self) {
        if self.ground.setup_effort - self.forgotten > MOST_KEPT {
            self.forgotten = self.ground.setup_effort;
            self.transitions.clear();
            self.graphs.clear();
            self.ground.forget_changers();
        }
    }

    /// `None` if the variable has too many transitions.
    pub(crate) fn graph(&mut self, variable: VariableId, actors: Actors) -> Option<Rc<Graph>> {
        let key = (variable, actors);
        if let Some(known) = self.graphs.get(&key) {
            return Some(known.clone());
        }
        let search_effort = self.ground.search_effort();
        let (robots, scope) = match &key.1 {
            Actors::These(robots) => (robots.to_vec(), Scope::Usual),
            &Actors::Alone(robot, ends) => (vec![robot], Scope::Between(ends)),
            Actors::All => (self.ground.robots.ids().collect(), Scope::All),
        };
        let mut transitions = Vec::new();
        for robot in robots {
            if transitions.len() < MOST_EDGES {
                transitions.extend_from_slice(&self.transitions(variable, robot, scope)?);
            }
        }
        let is_small =
            self.ground.variables.all[variable].robot.is_none() && transitions.len() <= FEW_TRANSITIONS;
        let graph = if is_small && key.1 != Actors::All && self.ground.variables.all[variable].key.is_empty()
        {
            self.graph(variable, Actors::All)?
        } else {
            Rc::new(self.weighted(&transitions))
        };
        self.ground.setup_effort = self.ground.effort - search_effort;
        self.graphs.insert(key, graph.clone());
        Some(graph)
    }

    fn transitions(
        &mut self,
        variable: VariableId,
        robot: RobotId,
        scope: Scope,
    ) -> Option<Rc<[Transition]>> {
        let group = self.ground.variables.all[variable].group;
        if self.dense.contains(&group) {
            return None;
        }
        let key = (variable, robot, scope);
        if let Some(known) = self.transitions.get(&key) {
            return Some(known.clone());
        }
        let Some(transitions) = self.ground.transitions(variable, robot, scope) else {
            self.dense.insert(group);
            return None;
        };
        Some(self.transitions.entry(key).or_insert(transitions.into()).clone())
    }

    fn weighted(&mut self, transitions: &[Transition]) -> Graph {
        let mut graph = Graph::default();
        for transition in transitions {
            let operator = &transition.operator;
            let others = operator.needs.iter().filter(|need| need.fluent != transition.from);
            let preparation: Ticks = others.map(|need| self.usual_delay(need, operator.actor())).sum();
            graph.add(transition, operator.duration + 1 + operator.cost + preparation);
        }
        self.ground.effort += 2 * transitions.len() as u64;
        graph
    }

    /// How long it usually takes to meet a condition.
    fn usual_delay(&mut self, need: &Need, actor: RobotId) -> Ticks {
        let info = &self.ground.fluents[need.fluent];
        let is_up = need.range.is_above(info.initial);
        if need.range.contains(info.initial) {
            return 0;
        }
        match self.ground.graph_variable(need.fluent).filter(|_| is_up) {
            Some(variable) => self.mean_distance(variable, need.fluent, actor),
            None => Some(self.shortest_change(need.fluent, is_up)).filter(|&time| time < NEVER).unwrap_or(0),
        }
    }

    /// The mean distance to one value of a variable, which stands for all.
    fn mean_distance(&mut self, variable: VariableId, value: Fluent, actor: RobotId) -> Ticks {
        if let Some(&known) = self.mean_distances.get(&variable) {
            return known;
        }
        if self.nested_means >= MOST_NESTED {
            return 0;
        }
        // Variables may depend on each other.
        self.mean_distances.insert(variable, 0);
        let actor = self.ground.variables.all[variable].robot.unwrap_or(actor);
        self.nested_means += 1;
        let graph = self.graph(variable, Actors::These(SmallVec::from([actor])));
        self.nested_means -= 1;
        let target = graph.as_ref().and_then(|graph| Some((graph, graph.values.get_index_of(&value)?)));
        let Some((graph, target)) = target else { return 0 };
        let distances = &graph.to(target, &mut self.ground.effort).distances;
        let finite =
            Vec::from_iter(distances.iter().copied().filter(|distance| (1..NEVER).contains(distance)));
        let mean = finite.iter().sum::<Ticks>() / finite.len().max(1) as Ticks;
        // Twice the mean is more than most ways take, so nothing is put down half-way only because its way is long.
        let usual = if finite.len() > FEW_TRANSITIONS { 2 * mean } else { mean / 2 };
        self.mean_distances.insert(variable, usual);
        usual
    }

    /// How long a robot usually takes to get somewhere; 0 while nobody has asked.
    pub(crate) fn usual_travel(&self, robot: RobotId) -> Ticks {
        let own = self
            .mean_distances
            .iter()
            .filter(|(variable, _)| self.ground.variables.all[**variable].robot == Some(robot));
        own.map(|(_, distance)| *distance).max().unwrap_or(0)
    }

    /// The mean duration of a robot's moves, for each robot whose ways have been looked at.
    pub(crate) fn paces(&self) -> impl Iterator<Item = Ticks> {
        let mut largest: Map<RobotId, &Graph> = Map::default();
        for ((variable, _), graph) in self.graphs.iter().filter(|(_, graph)| !graph.edges.is_empty()) {
            let Some(robot) = self.ground.variables.all[*variable].robot else { continue };
            if largest.get(&robot).is_none_or(|other| other.edges.len() < graph.edges.len()) {
                largest.insert(robot, graph);
            }
        }
        largest.into_values().map(|graph| {
            graph.edges.iter().map(|edge| edge.operator.duration + 1).sum::<Ticks>()
                / graph.edges.len() as Ticks
        })
    }

    /// About the least time that a step takes which raises a fluent, or else lowers it. `NEVER` if there is none.
    pub(crate) fn shortest_change(&mut self, fluent: Fluent, is_up: bool) -> Ticks {
        if !self.ground.can_change(fluent, is_up) {
            return NEVER;
        }
        let key = (self.ground.fluents[fluent].symbol, is_up);
        if let Some(&known) = self.shortest_changes.get(&key) {
            return known;
        }
        let samples = self.ground.sample_changers(fluent, is_up);
        let shortest = samples.iter().map(|operator| operator.duration + 1).min().unwrap_or(1);
        self.shortest_changes.insert(key, shortest);
        shortest
    }
}
