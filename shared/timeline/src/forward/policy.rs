//! The priority rule of a pass, and how it is varied.

use lamma_roadmap::Random;

use crate::ground::Grounder;
use crate::ground::condition::Condition;
use crate::ground::relaxation::{Direction, Node, Relaxation};
use crate::ids::{Id, Map, NodeId, RuleId, SchemaId, Set};
use crate::value::Ticks;

/// A robot that raises or lowers a number of its own goes on while it can, up to so many more times: it fills up.
const OWN_REPEATS: usize = 7;
/// So many usual steps are better than a step that is the last resort.
const LAST_RESORT: Ticks = 64;
/// So many passes try policies that often help. Then each supplying action gets one in which it comes before any goal needs it.
pub(crate) const PRESET_POLICIES: usize = 4;
/// The first passes change several things at once, since there may be effort for only a few.
const MULTI_CHANGE_PASSES: usize = 24;

/// How the steps of one action are treated.
#[derive(Clone, Copy)]
struct ActionBias {
    /// By how much they count as later.
    delay: Ticks,
    /// How many times their duration they count as work.
    weight: f64,
    /// How often one that shifts a number is repeated at once, where that is possible. `None` for the usual number.
    repeats: Option<usize>,
    /// How many are done before any goal asks for them.
    ahead: usize,
}

const PLAIN: ActionBias = ActionBias { delay: 0, weight: 1.0, repeats: None, ahead: 0 };

/// What a pass with a plan has shown.
#[derive(Default)]
pub(super) struct PassSummary {
    /// The goals, the one that was reached last in front.
    pub late_goals: Vec<NodeId>,
    pub actions: Set<SchemaId>,
}

#[derive(Clone)]
pub(super) struct Policy {
    /// The duration of a usual step.
    pub unit: Ticks,
    robots: usize,
    suppliers: Vec<SchemaId>,
    /// The weight of work against time.
    work_weight: f64,
    /// The weights of a step's slack, and of the chain of steps behind it.
    slack_weight: f64,
    tail_weight: f64,
    pub goal_order: Vec<NodeId>,
    /// How many of the first open goals advance side by side.
    pub width: usize,
    pub minds_weak_threats: bool,
    /// What it counts as work to take away what a choice was made for.
    pub threat_penalty: Ticks,
    /// By how much the steps for a goal count as later.
    goal_delays: Map<NodeId, Ticks>,
    actions: Map<SchemaId, ActionBias>,
    /// Each step counts as later by up to so much.
    noise: Ticks,
    seed: u64,
}

impl Policy {
    pub fn new(graph: &Relaxation, ground: &Grounder, goal_order: Vec<NodeId>) -> Self {
        let durations = Map::from_iter(
            graph.rules.iter().filter_map(|(id, rule)| Some((graph.schema(id)?, rule.duration))),
        );
        let unit = (durations.values().sum::<Ticks>() / durations.len().max(1) as Ticks).max(1);
        Policy {
            unit,
            robots: graph.free.len(),
            suppliers: suppliers(graph, ground),
            work_weight: 0.5,
            slack_weight: 0.5,
            tail_weight: 0.5,
            goal_order,
            width: usize::MAX,
            minds_weak_threats: false,
            threat_penalty: 2 * unit,
            goal_delays: Map::default(),
            actions: durations.keys().map(|&schema| (schema, PLAIN)).collect(),
            noise: 0,
            seed: 0,
        }
    }

    fn bias(&self, graph: &Relaxation, rule: RuleId) -> ActionBias {
        graph.schema(rule).map_or(PLAIN, |schema| self.actions[&schema])
    }

    pub(crate) fn work(&self, graph: &Relaxation, rule: RuleId) -> Ticks {
        (self.work_weight * self.bias(graph, rule).weight * graph.rules[rule].duration as f64) as Ticks
    }

    /// The actions of which steps are done ahead, each with their number.
    pub(crate) fn ahead(&self) -> impl Iterator<Item = (SchemaId, usize)> {
        self.actions.iter().map(|(&schema, action)| (schema, action.ahead)).filter(|(_, count)| *count > 0)
    }

    pub(crate) fn last_resort(&self) -> Ticks {
        LAST_RESORT * self.unit
    }

    pub(crate) fn repeats(&self, graph: &Relaxation, rule: RuleId) -> usize {
        let head = graph.rules[rule].head;
        match graph.nodes[head] {
            Node::Change(_, Direction::Up | Direction::Down) => {
                self.bias(graph, rule).repeats.unwrap_or(if graph.is_own[head] { OWN_REPEATS } else { 0 })
            }
            _ => 0,
        }
    }

    /// By how much a step counts as later than its start. `tail` follows its effect.
    pub(crate) fn delay(
        &self,
        graph: &Relaxation,
        rule: RuleId,
        goal: NodeId,
        slack: Ticks,
        tail: Ticks,
    ) -> Ticks {
        let noise = Random::new(self.seed + rule.index() as u64).unit() * self.noise as f64;
        (self.slack_weight * slack as f64 - self.tail_weight * (tail + graph.rules[rule].delay) as f64
            + noise) as Ticks
            + self.bias(graph, rule).delay
            + self.goal_delays.get(&goal).unwrap_or(&0)
    }

    /// The policy for the pass of this number: first the presets, then one for each supplier, then random changes of this one.
    pub(crate) fn next(
        &self,
        pass: usize,
        has_plan: bool,
        summary: &PassSummary,
        random: &mut Random,
    ) -> Policy {
        let mut next = self.clone();
        match (pass, self.suppliers.get(pass.wrapping_sub(PRESET_POLICIES))) {
            (0, _) => {}
            (1, _) => (next.minds_weak_threats, next.threat_penalty) = (true, 0),
            (2, _) => (next.slack_weight, next.tail_weight) = (0.0, 1.0),
            (3, _) => next.width = (self.goal_order.len() / 4).max(1),
            (_, Some(supplier)) => next.actions[supplier].ahead = self.robots,
            _ => {
                let changes = if !has_plan {
                    8
                } else if pass < MULTI_CHANGE_PASSES {
                    3
                } else {
                    1 + random.below(2)
                };
                (0..changes).for_each(|_| next.vary(summary, random));
            }
        }
        next
    }

    fn vary(&mut self, summary: &PassSummary, random: &mut Random) {
        let goals = self.goal_order.len();
        let time = (random.pick(&[0.5, 1.0, 2.0, 4.0]) * random.unit() * self.unit as f64) as Ticks;
        let late = if summary.late_goals.is_empty() { &self.goal_order } else { &summary.late_goals };
        match random.below(16) {
            0 => self.work_weight = random.pick(&[0.02, 0.1, 0.25, 0.5, 1.0, 2.0, 4.0]),
            1 => self.slack_weight = random.pick(&[0.0, 0.25, 0.5, 1.0]),
            2 => self.tail_weight = random.pick(&[-0.25, 0.0, 0.25, 0.5, 1.0]),
            3 => self.width = random.pick(&[1, 2, goals / 8, goals / 4, goals / 2, goals, goals]).max(1),
            4 => self.minds_weak_threats ^= true,
            5 => self.threat_penalty = self.unit * random.pick(&[0, 1, 2, 4, 16]),
            6 => (self.noise, self.seed) = (time / 2, u64::from(random.bits())),
            7 | 8 => {
                for &goal in late.iter().take(1 + random.below(1 + goals / 4)) {
                    *self.goal_delays.entry(goal).or_default() -= time;
                }
            }
            9 => {
                let goal =
                    late[random.below(if summary.late_goals.is_empty() { goals } else { 1 + goals / 4 })];
                let at = self.goal_order.iter().position(|&other| other == goal).unwrap_or(0);
                self.goal_order[random.below(at)..=at].rotate_right(1);
            }
            10 => *self.goal_delays.entry(random.pick(late)).or_default() += time * random.pick(&[-1, 1]),
            _ => self.vary_action(summary, time, random),
        }
    }

    /// Half of the time, it is one that the plan has.
    fn vary_action(&mut self, summary: &PassSummary, time: Ticks, random: &mut Random) {
        let used = summary.actions.get_index(random.below(2 * summary.actions.len()));
        let index = used.and_then(|schema| self.actions.get_index_of(schema));
        let index = index.unwrap_or_else(|| random.below(self.actions.len()));
        let Some((_, action)) = self.actions.get_index_mut(index) else { return };
        match random.below(5) {
            0 | 1 => action.delay += time * random.pick(&[-2, 2]),
            2 => action.weight = random.pick(&[0.0, 0.25, 1.0, 4.0, 16.0]),
            3 => {
                action.ahead = (random.pick(&[0.0, 0.25, 0.5, 1.0, 1.5]) * random.unit() * self.robots as f64)
                    .ceil() as usize
            }
            _ => action.repeats = Some(random.pick(&[0, 1, 3, 7])),
        }
    }
}

/// The actions that raise a shared number, or give a robot a property that it lacks at the start, as waking it does.
fn suppliers(graph: &Relaxation, ground: &Grounder) -> Vec<SchemaId> {
    let is_supply = |&node: &NodeId| match graph.nodes[node] {
        Node::Change(_, direction) => direction == Direction::Up && !graph.is_own[node],
        Node::Simple(Condition::Within(fluent, range)) => {
            graph.is_own[node]
                && ground.fluents[fluent].args.len() == 1
                && !range.contains(ground.fluents[fluent].initial)
        }
        _ => false,
    };
    let supplies = graph.nodes.ids().filter(is_supply).filter(|&node| !graph.users[node].is_empty());
    let actions = supplies.flat_map(|node| &graph.achievers[node]).filter_map(|&rule| graph.schema(rule));
    Set::from_iter(actions).into_iter().collect()
}
