//! How soon, and with how much work, each node can be reached if no step undoes anything (Knuth's form of Dijkstra's
//! algorithm). Times combine by their maximum, and work by its sum.
//!
//! The forward search reads its relaxed plans from the resulting labels. A *node* is a condition in the delete
//! relaxation. A *rule* reaches its *head* node once all its *needs* are reached, and a node's *supporter* is its best
//! rule. A rule's *release* is the earliest start of its step.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::state::State;
use crate::ground::condition::Condition;
use crate::ground::relaxation::{Direction, Node, Relaxation, Source};
use crate::ids::{Id, Map, NodeId, RuleId, Table};
use crate::value::{NEVER, Ticks};

/// A sum of work counts shared parts many times, so it is cut off.
const MOST_WORK: Ticks = NEVER >> 16;
/// A banned rule is released so much later. It still shows that its head can be reached.
const BAN: Ticks = NEVER >> 8;
/// The key of a node whose label no longer changes.
const FINAL: Ticks = -NEVER;

#[derive(Clone, Copy)]
pub(super) struct Label {
    pub time: Ticks,
    pub work: Ticks,
    /// The rule that reaches the node best. `None` if the node already holds, or has not been reached.
    pub supporter: Option<RuleId>,
    /// The position in the order in which nodes were settled. It is greater than the ranks of the supporter's needs.
    pub rank: u32,
}

/// All that a run needs of a rule, close together in memory.
#[derive(Clone, Copy)]
struct PackedRule {
    head: NodeId,
    /// Where its needs begin and end in [`Exploration::needs`].
    first_need: u32,
    end_of_needs: u32,
    /// Whether it depends on the present values that the rule reaches its head.
    is_approach: bool,
    delay: Ticks,
    /// The sum of its delay and its work.
    cost: Ticks,
}

/// A key and a node in one number, which compares without a branch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Queued(i128);

impl Queued {
    fn new(key: Ticks, node: NodeId) -> Self {
        Queued((i128::from(key) << 32) + node.index() as i128)
    }

    fn key(self) -> Ticks {
        (self.0 >> 32) as Ticks
    }

    fn node(self) -> NodeId {
        NodeId::new(self.0 as u32 as usize)
    }
}

pub(super) struct Exploration {
    pub labels: Table<NodeId, Label>,
    /// The sum of the time and the work of each label, by which labels are compared.
    keys: Table<NodeId, Ticks>,
    /// The earliest start of each rule's step.
    releases: Table<RuleId, Ticks>,
    /// The nodes about stocks (see [`is_stock`]) that a further supply has not made hold sooner, each with its time.
    pub supplied: Map<NodeId, Ticks>,
    rules: Table<RuleId, PackedRule>,
    needs: Vec<NodeId>,
    /// The nodes that were given at the start of the last run, and how many other needs each rule has.
    is_given: Table<NodeId, bool>,
    first_open_needs: Vec<u32>,
    open_needs: Vec<u32>,
    /// Room for the rules whose last need has just been reached, and for one more.
    ready: Vec<RuleId>,
    queue: BinaryHeap<Reverse<Queued>>,
}

impl Exploration {
    /// `work` tells what each rule's step counts as.
    pub fn new(graph: &Relaxation, work: impl Fn(RuleId) -> Ticks) -> Self {
        let mut rules: Table<RuleId, PackedRule> = Table::default();
        let mut needs: Vec<NodeId> = Vec::new();
        for (id, rule) in graph.rules.iter() {
            let first_need = needs.len() as u32;
            needs.extend_from_slice(&rule.needs);
            rules.push(PackedRule {
                head: rule.head,
                first_need,
                end_of_needs: needs.len() as u32,
                is_approach: matches!(rule.source, Source::Approach(..)),
                delay: rule.delay,
                cost: rule.delay + work(id),
            });
        }
        Exploration {
            labels: graph
                .nodes
                .ids()
                .map(|_| Label { time: NEVER, work: 0, supporter: None, rank: 0 })
                .collect(),
            keys: graph.nodes.ids().map(|_| NEVER).collect(),
            releases: graph.rules.ids().map(|_| 0).collect(),
            supplied: Map::default(),
            is_given: graph.nodes.ids().map(|_| false).collect(),
            rules,
            needs,
            first_open_needs: graph.rules.values().map(|rule| rule.needs.len() as u32).collect(),
            open_needs: Vec::new(),
            ready: vec![RuleId::default(); graph.rules.len() + 1],
            queue: BinaryHeap::new(),
        }
    }

    pub(crate) fn is_reached(&self, node: NodeId) -> bool {
        self.labels[node].time < NEVER
    }

    pub(crate) fn work(&self, graph: &Relaxation, rule: RuleId) -> Ticks {
        self.rules[rule].cost - graph.rules[rule].delay
    }

    pub(crate) fn add_work(&mut self, rule: RuleId, work: Ticks) {
        self.rules[rule].cost += work;
    }

    pub(crate) fn release(&self, rule: RuleId) -> Ticks {
        self.releases[rule]
    }

    pub(crate) fn postpone(&mut self, rule: RuleId, release: Ticks) {
        self.releases[rule] = release.min(BAN - 1);
    }

    /// A rule's release without its ban.
    pub(crate) fn postponement(&self, rule: RuleId) -> Ticks {
        self.releases[rule] % BAN
    }

    pub(crate) fn ban(&mut self, rule: RuleId, is_banned: bool) {
        self.releases[rule] = self.postponement(rule) + if is_banned { BAN } else { 0 };
    }

    pub(crate) fn is_banned(&self, rule: RuleId) -> bool {
        self.releases[rule] >= BAN
    }

    /// Runs the exploration with `work` added to each of these rules.
    pub(crate) fn run_avoiding(&mut self, state: &mut State<'_>, rules: &[RuleId], work: Ticks) {
        rules.iter().for_each(|&rule| self.add_work(rule, work));
        self.run(state);
        rules.iter().for_each(|&rule| self.add_work(rule, -work));
        state.model.ground.effort += rules.len() as u64 / 8;
    }

    pub fn run(&mut self, state: &mut State<'_>) {
        self.run_from(state, |since| since);
    }

    /// Runs the exploration as if all that holds had held since time 0. Then the nearest way is taken, however long one
    /// has to wait for it.
    pub(crate) fn run_without_waits(&mut self, state: &mut State<'_>) {
        self.run_from(state, |since| if since < NEVER { 0 } else { NEVER });
    }

    fn run_from(&mut self, state: &mut State<'_>, time: impl Fn(Ticks) -> Ticks) {
        let graph = state.graph;
        for (node, &since) in state.since.iter() {
            let since = time(since);
            let is_open = since > 0 && is_stock(state, node) && self.supplied.get(&node) != Some(&since);
            let is_given = since < NEVER && !is_open;
            self.labels[node] = Label { time: since, work: 0, supporter: None, rank: 0 };
            self.keys[node] = if is_given { FINAL } else { since };
            if since < NEVER && !is_given {
                self.queue.push(Reverse(Queued::new(since, node)));
            }
            if std::mem::replace(&mut self.is_given[node], is_given) != is_given {
                for &rule in &graph.users[node] {
                    let count = &mut self.first_open_needs[rule.index()];
                    *count = if is_given { *count - 1 } else { *count + 1 };
                }
            }
        }
        self.open_needs.clone_from(&self.first_open_needs);
        let mut effort = (graph.nodes.len() + graph.rules.len()) / 4;
        let count = without_open_needs(&self.open_needs, &mut self.ready);
        effort += self.follow_ready(state, count, 0);
        let mut rank = 0;
        while let Some(Reverse(queued)) = self.queue.pop() {
            let node = queued.node();
            if std::mem::replace(&mut self.keys[node], FINAL) == FINAL {
                continue;
            }
            rank += 1;
            self.labels[node].rank = rank;
            effort += 16 + graph.users[node].len() / 2;
            let count = count_down(&graph.users[node], &mut self.open_needs, &mut self.ready);
            effort += self.follow_ready(state, count, queued.key());
        }
        state.model.ground.effort += effort as u64 / 12 + 1;
    }

    /// Offers the heads of the first `count` ready rules the labels from their needs, of which the last has this key.
    /// Returns the effort.
    fn follow_ready(&mut self, state: &State<'_>, count: usize, last_key: Ticks) -> usize {
        let mut effort = count;
        for &id in &self.ready[..count] {
            let rule = self.rules[id];
            if last_key + rule.cost >= self.keys[rule.head] {
                continue;
            }
            effort += 5;
            let (mut time, mut work) = (self.releases[id], rule.cost - rule.delay);
            for &need in &self.needs[rule.first_need as usize..rule.end_of_needs as usize] {
                time = time.max(self.labels[need].time);
                work += self.labels[need].work;
            }
            let (time, work) = (time + rule.delay, work.min(MOST_WORK));
            if time + work < self.keys[rule.head] && (!rule.is_approach || helps(state, id)) {
                self.labels[rule.head] = Label { time, work, supporter: Some(id), rank: 0 };
                self.keys[rule.head] = time + work;
                self.queue.push(Reverse(Queued::new(time + work, rule.head)));
            }
        }
        effort
    }
}

/// Writes the rules that need nothing more to the front of `ready`, and returns their number.
fn without_open_needs(open_needs: &[u32], ready: &mut [RuleId]) -> usize {
    let mut count = 0;
    for (index, &open) in open_needs.iter().enumerate() {
        // Each rule is written and only some are kept, since a branch here is too often mispredicted.
        ready[count] = RuleId::new(index);
        count += usize::from(open == 0);
    }
    count
}

/// Takes one open need from each rule that uses a node just reached. Writes the rules that need nothing more to the
/// front of `ready`, and returns their number.
fn count_down(users: &[RuleId], open_needs: &mut [u32], ready: &mut [RuleId]) -> usize {
    let mut count = 0;
    for &rule in users {
        let open = &mut open_needs[rule.index()];
        *open -= 1;
        ready[count] = rule;
        count += usize::from(*open == 0);
    }
    count
}

/// Whether a node asks for enough of a shared number. A further supply may make it hold sooner than it does.
pub(super) fn is_stock(state: &State<'_>, node: NodeId) -> bool {
    !state.graph.is_own[node]
        && matches!(state.graph.nodes[node], Node::Simple(Condition::Within(_, range)) if range.high.is_infinite())
}

/// Whether a rule reaches its head from the present values. A shift only has to go the right way, since it can be repeated.
pub(super) fn helps(state: &State<'_>, rule: RuleId) -> bool {
    let rule = &state.graph.rules[rule];
    let (&Source::Approach(fluent, direction), Node::Simple(condition)) =
        (&rule.source, &state.graph.nodes[rule.head])
    else {
        return true;
    };
    let margin = state.margin_after(condition, &[(fluent, direction)]);
    match direction {
        Direction::To(_) => margin >= 0.0 && !state.holds(rule.head),
        Direction::Up | Direction::Down => margin > state.margin_after(condition, &[]),
    }
}
