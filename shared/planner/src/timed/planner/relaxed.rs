//! Relaxed plans that know the schedule so far: each fact is supported by the operator that would achieve it soonest
//! and with the least work. A busy robot thus loses the next goal to an idle one.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::compile::Part;
use super::prefix::Prefix;
use crate::heuristic::Graph;
use crate::task::{FactId, OperatorId};
use crate::timed::clock::{FOREVER, Ticks};

const NONE: u32 = u32::MAX;

/// Varies which supporters are chosen.
#[derive(Clone, Copy, Debug)]
pub(super) struct Bias {
    /// The weight of work against time, in eighths.
    pub thrift: Ticks,
    /// Seeds a random factor on each operator's work; 0 for none.
    pub noise: u64,
    /// An object to use only if there is no other way.
    pub avoid: Option<u32>,
    /// Whether operators that would miss a window are ruled out, or only penalised.
    pub punctual: bool,
}

impl Default for Bias {
    fn default() -> Self {
        Bias { thrift: 4, noise: 0, avoid: None, punctual: false }
    }
}

#[derive(Clone, Copy)]
struct Label {
    /// Time plus weighted work.
    key: Ticks,
    time: Ticks,
    supporter: u32,
    is_goal: bool,
}

pub(super) struct TimedRelaxation<'a> {
    pub bias: Bias,
    /// The last relaxed plan; supporters come before their consumers.
    pub plan: Vec<OperatorId>,
    graph: &'a Graph,
    costs: &'a [Ticks],
    labels: Vec<Label>,
    missing: Vec<u32>,
    queue: BinaryHeap<Reverse<(Ticks, FactId)>>,
}

impl<'a> TimedRelaxation<'a> {
    pub fn new(graph: &'a Graph, costs: &'a [Ticks]) -> Self {
        let (bias, plan, labels, missing, queue) = Default::default();
        TimedRelaxation { bias, plan, graph, costs, labels, missing, queue }
    }

    /// The length of a relaxed plan for `goals` after the prefix; `None` if there is none.
    pub fn evaluate(&mut self, prefix: &mut Prefix<'_>, goals: &[FactId]) -> Option<u32> {
        let graph = self.graph;
        self.labels.clear();
        self.labels.resize(
            prefix.task.facts.len(),
            Label { key: Ticks::MAX, time: 0, supporter: NONE, is_goal: false },
        );
        self.missing.clone_from(&graph.condition_count);
        self.queue.clear();
        let mut open = goals
            .iter()
            .filter(|goal| !std::mem::replace(&mut self.labels[goal.index()].is_goal, true))
            .count();
        for fact in prefix.task.facts_of(prefix.state()).chain(graph.free_facts.iter().copied()) {
            self.reach(fact, 0, 0, NONE);
        }
        graph.free_nodes.iter().for_each(|&node| self.fire(prefix, node, 0));
        prefix.timetable.work += (self.labels.len() / 4 + self.missing.len() / 32) as u64;
        while open > 0 {
            let Reverse((key, fact)) = self.queue.pop()?;
            if self.labels[fact.index()].key != key {
                continue;
            }
            open -= usize::from(self.labels[fact.index()].is_goal);
            let waiting = graph.waiting.row(fact.index());
            prefix.timetable.work += 8 + waiting.len() as u64;
            for &node in waiting {
                self.missing[node as usize] -= 1;
                if self.missing[node as usize] == 0 {
                    self.fire(prefix, node, key);
                }
            }
        }
        self.extract(goals);
        Some(self.plan.len() as u32)
    }

    #[inline]
    fn reach(&mut self, fact: FactId, key: Ticks, time: Ticks, supporter: u32) {
        let label = &mut self.labels[fact.index()];
        if key < label.key {
            *label = Label { key, time, supporter, ..*label };
            self.queue.push(Reverse((key, fact)));
        }
    }

    #[inline]
    fn fire(&mut self, prefix: &Prefix<'_>, node: u32, least: Ticks) {
        let effects = self.graph.effects.row(node as usize);
        if effects.iter().all(|fact| self.labels[fact.index()].key <= least) {
            return;
        }
        let (mut time, mut work) = (0, 0);
        for fact in self.graph.conditions.row(node as usize) {
            let label = &self.labels[fact.index()];
            (time, work) = (time.max(label.time), FOREVER.min(work + label.key - label.time));
        }
        let operator = OperatorId(self.graph.operator_of[node as usize]);
        if operator.0 != NONE {
            let timetable = &prefix.timetable;
            let activity = timetable.activity(operator);
            let length = activity.length(&timetable.numbers);
            let (start, late) = timetable.earliest(activity, length, time);
            if late > 0 && self.bias.punctual {
                return;
            }
            time = FOREVER
                .min(start + if matches!(activity.part, Part::Whole | Part::Instant) { length } else { 0 });
            let noise = (u64::from(operator.0) + 1).wrapping_pow(2).wrapping_mul(self.bias.noise) >> 60;
            work += 1 + 4 * late + self.costs[operator.index()] * (self.bias.thrift + noise as Ticks) / 8;
            if self.bias.avoid.is_some_and(|object| prefix.task.arguments(operator).contains(&object)) {
                work += FOREVER >> 16;
            }
        }
        effects.iter().for_each(|&fact| self.reach(fact, least.max(time + work), time, node));
    }

    fn extract(&mut self, goals: &[FactId]) {
        let (mut agenda, mut found) = (goals.to_vec(), Vec::new());
        while let Some(fact) = agenda.pop() {
            let label = &mut self.labels[fact.index()];
            let node = std::mem::replace(&mut label.supporter, NONE);
            if node != NONE {
                agenda.extend(self.graph.conditions.row(node as usize));
                found.push((label.key, self.graph.operator_of[node as usize]));
            }
        }
        found.sort_unstable();
        found.dedup();
        self.plan.clear();
        self.plan.extend(found.into_iter().filter(|found| found.1 != NONE).map(|found| OperatorId(found.1)));
    }
}
