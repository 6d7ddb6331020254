//! How soon, and with how much work, each node can be reached if no step undoes anything (Knuth's form of Dijkstra's
//! algorithm). Times combine by their maximum, and work by its sum.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::state::State;
use crate::ground::condition::Condition;
use crate::ground::relaxation::{Direction, Node, Relaxation, Source};
use crate::ids::{Map, NodeId, RuleId, Table};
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
    /// `None` if it holds, or has not been reached.
    pub supporter: Option<RuleId>,
    /// It is greater than those of its supporter's needs.
    pub rank: u32,
}

/// All that most looks at a rule need, close together in memory.
#[derive(Clone, Copy)]
struct Counter {
    open_needs: u32,
    head: NodeId,
    /// Its delay and its work.
    cost: Ticks,
}

pub(super) struct Exploration {
    pub labels: Table<NodeId, Label>,
    /// The time and the work of each label, by which labels are compared.
    keys: Table<NodeId, Ticks>,
    /// No rule's step starts earlier.
    releases: Table<RuleId, Ticks>,
    /// The stocks that a further supply has not made hold sooner, each with its time.
    pub supplied: Map<NodeId, Ticks>,
    /// The nodes that were given at the start of the last run, and the counters without them.
    is_given: Table<NodeId, bool>,
    first_counters: Table<RuleId, Counter>,
    counters: Table<RuleId, Counter>,
    queue: BinaryHeap<Reverse<(Ticks, NodeId)>>,
}

impl Exploration {
    /// `work` tells what each rule's step counts as.
    pub fn new(graph: &Relaxation, work: impl Fn(RuleId) -> Ticks) -> Self {
        let counters = graph.rules.iter().map(|(id, rule)| Counter {
            open_needs: rule.needs.len() as u32,
            head: rule.head,
            cost: rule.delay + work(id),
        });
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
            first_counters: counters.collect(),
            counters: Table::default(),
            queue: BinaryHeap::new(),
        }
    }

    pub fn is_reached(&self, node: NodeId) -> bool {
        self.labels[node].time < NEVER
    }

    pub fn work(&self, graph: &Relaxation, rule: RuleId) -> Ticks {
        self.first_counters[rule].cost - graph.rules[rule].delay
    }

    pub fn add_work(&mut self, rule: RuleId, work: Ticks) {
        self.first_counters[rule].cost += work;
    }

    pub fn release(&self, rule: RuleId) -> Ticks {
        self.releases[rule]
    }

    pub fn postpone(&mut self, rule: RuleId, release: Ticks) {
        self.releases[rule] = release.min(BAN - 1);
    }

    /// A rule's release without its ban.
    pub fn postponement(&self, rule: RuleId) -> Ticks {
        self.releases[rule] % BAN
    }

    pub fn ban(&mut self, rule: RuleId, is_banned: bool) {
        self.releases[rule] = self.postponement(rule) + if is_banned { BAN } else { 0 };
    }

    pub fn is_banned(&self, rule: RuleId) -> bool {
        self.releases[rule] >= BAN
    }

    /// With these rules counting as so much more work.
    pub fn run_avoiding(&mut self, state: &mut State<'_>, rules: &[RuleId], work: Ticks) {
        rules.iter().for_each(|&rule| self.add_work(rule, work));
        self.run(state);
        rules.iter().for_each(|&rule| self.add_work(rule, -work));
        state.model.ground.effort += rules.len() as u64 / 8;
    }

    pub fn run(&mut self, state: &mut State<'_>) {
        self.run_from(state, |since| since);
    }

    /// As if all that holds had always done so. Then the nearest way is taken, however long one has to wait for it.
    pub fn run_without_waits(&mut self, state: &mut State<'_>) {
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
                self.queue.push(Reverse((since, node)));
            }
            if std::mem::replace(&mut self.is_given[node], is_given) != is_given {
                for &rule in &graph.users[node] {
                    let count = &mut self.first_counters[rule].open_needs;
                    *count = if is_given { *count - 1 } else { *count + 1 };
                }
            }
        }
        self.counters.copy_from(&self.first_counters);
        let mut effort = (graph.nodes.len() + graph.rules.len()) / 4;
        for rule in graph.rules.ids() {
            if self.counters[rule].open_needs == 0 {
                effort += self.follow(state, rule, 0);
            }
        }
        let mut rank = 0;
        while let Some(Reverse((key, node))) = self.queue.pop() {
            if std::mem::replace(&mut self.keys[node], FINAL) == FINAL {
                continue;
            }
            rank += 1;
            self.labels[node].rank = rank;
            effort += 16 + graph.users[node].len() / 2;
            for &rule in &graph.users[node] {
                self.counters[rule].open_needs -= 1;
                if self.counters[rule].open_needs == 0 {
                    effort += self.follow(state, rule, key);
                }
            }
        }
        state.model.ground.effort += effort as u64 / 12 + 1;
    }

    /// Offers a rule's head the label from its needs, of which the last has this key. Returns the effort.
    #[inline]
    fn follow(&mut self, state: &State<'_>, id: RuleId, last_key: Ticks) -> usize {
        let Counter { head, cost, .. } = self.counters[id];
        if last_key + cost >= self.keys[head] {
            return 1;
        }
        let rule = &state.graph.rules[id];
        let (mut time, mut work) = (self.releases[id], cost - rule.delay);
        for &need in &rule.needs {
            time = time.max(self.labels[need].time);
            work += self.labels[need].work;
        }
        let (time, work) = (time + rule.delay, work.min(MOST_WORK));
        if time + work < self.keys[head] && helps(state, id) {
            self.labels[head] = Label { time, work, supporter: Some(id), rank: 0 };
            self.keys[head] = time + work;
            self.queue.push(Reverse((time + work, head)));
        }
        6
    }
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
