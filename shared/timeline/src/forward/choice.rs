//! Which of the relaxed plan's next steps comes first.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::carry_out::Builder;
use super::cast::Cast;
use super::relaxed_plan::{Purpose, RelaxedPlan, Use};
use super::threats::hurts;
use crate::ids::{Fluent, NodeId, RuleId, Set};
use crate::value::Ticks;

pub(super) struct Choice {
    pub cast: Cast,
    /// The first goal that it serves.
    pub goal: NodeId,
}

/// What a step takes away from another step of the relaxed plan.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Threat {
    None,
    /// Something that holds by chance.
    Weak,
    /// Something that an earlier choice was made for.
    Strong,
}

/// Smaller is earlier.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    can_wait: bool,
    is_threat: bool,
    /// 0 for the goals that advance side by side.
    turn: usize,
    time: Ticks,
}

pub(super) struct Chooser<'c, 'a> {
    pub builder: &'c Builder<'a>,
    pub relaxed: &'c RelaxedPlan,
    pub goals: &'c [NodeId],
    /// The fluents that earlier choices were made for.
    pub achieved: &'c Set<Fluent>,
}

impl Chooser<'_, '_> {
    /// The choice, if there is any, and the effort of making it.
    pub(crate) fn choose(&self) -> (Option<Choice>, u64) {
        let (graph, exploration) = (self.builder.state.graph, &self.builder.exploration);
        let choices = self.relaxed.choices(graph, exploration);
        let mut casts = Vec::from_iter(choices.iter().map(|_| None));
        let mut queue =
            BinaryHeap::from_iter(choices.iter().enumerate().map(|(index, &(node, rule, purpose))| {
                let start = exploration.labels[node].time - graph.rules[rule].delay;
                Reverse((self.rank(rule, purpose, start, Threat::None), index))
            }));
        let mut effort = 2 * choices.len() as u64;
        // A closer look seldom moves a step forward, so only the first ones get it.
        while let Some(Reverse((_, index))) = queue.pop() {
            let (node, rule, purpose) = choices[index];
            if let Some(cast) = casts[index].take() {
                return (Some(Choice { cast, goal: self.goals[purpose.goal] }), effort);
            }
            effort += 20 + graph.free.len() as u64;
            let Some(cast) = self.builder.cast(rule) else { continue };
            queue.push(Reverse((
                self.rank(rule, purpose, cast.start, self.threat(node, purpose, &cast, &mut effort)),
                index,
            )));
            casts[index] = Some(cast);
        }
        (None, effort)
    }

    fn rank(&self, rule: RuleId, purpose: Purpose, start: Ticks, threat: Threat) -> Rank {
        let (graph, policy) = (self.builder.state.graph, self.builder.policy);
        let slack = purpose.due - self.builder.exploration.labels[graph.rules[rule].head].time;
        // Goals that take from each other get nowhere unless one of them always goes first.
        let takes_turns = threat == Threat::Strong || purpose.goal >= policy.width;
        Rank {
            can_wait: !purpose.is_urgent,
            is_threat: threat != Threat::None,
            turn: if takes_turns { purpose.goal + 1 } else { 0 },
            time: start + policy.delay(graph, rule, self.goals[purpose.goal], slack, purpose.tail),
        }
    }

    /// It does not count where the other step has to follow this one anyway.
    fn threat(&self, node: NodeId, purpose: Purpose, cast: &Cast, effort: &mut u64) -> Threat {
        let Builder { state, exploration, policy, .. } = self.builder;
        let (own, changes) = cast.consequences(state, exploration);
        let mut victims = Vec::new();
        for fluent in Set::from_iter(changes.iter().map(|(fluent, _)| *fluent)) {
            let threat = if self.achieved.contains(&fluent) { Threat::Strong } else { Threat::Weak };
            let readers = if threat == Threat::Strong || policy.minds_weak_threats {
                state.graph.readers(fluent)
            } else {
                &[]
            };
            for &need in readers
                .iter()
                .filter(|&&need| !self.relaxed.uses(need).is_empty() && hurts(state, need, &changes))
            {
                // What is still being brought about gives way to an earlier goal.
                let suffers = |user: &&Use| {
                    if state.holds(need) { !user.is_consuming } else { user.goal < purpose.goal }
                };
                let users = self.relaxed.uses(need).iter().filter(suffers);
                victims.extend(
                    users
                        .filter(|user| user.node != node && !own.contains(&user.node))
                        .map(|user| (threat, user.node)),
                );
            }
        }
        if !victims.is_empty() {
            *effort += self.relaxed.len() as u64 / 4;
            let followers = self.relaxed.followers(state.graph, exploration, node);
            victims.retain(|(_, victim)| !followers.contains(victim));
        }
        victims.into_iter().map(|(threat, _)| threat).max().unwrap_or(Threat::None)
    }
}
