//! Extends a prefix until some facts hold: by executing relaxed plans where that works, else by lazy greedy best-first
//! search in which every node has a feasible schedule.

use std::rc::Rc;

use super::compile::Part;
use super::model::Model;
use super::prefix::Prefix;
use super::relaxed::TimedRelaxation;
use super::routes::Routes;
use crate::gave_up::GaveUp;
use crate::heuristic::{Costs, Relaxation};
use crate::search::{Meter, OpenList, Prepared, Registry, StateId};
use crate::task::{FactId, OperatorId, Task};
use crate::timed::clock::Ticks;

/// Expansions for which progress favours the preferred operators.
const BOOST: usize = 30;

/// How one search runs.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Strategy {
    /// Uses h_FF, which ignores time but rules out no plan.
    pub untimed: bool,
    /// Visits a state again when it is reached earlier.
    pub reopen: bool,
    /// Prunes prefixes that last this long.
    pub bound: Option<Ticks>,
}

pub(super) struct Extender<'a> {
    pub prefix: Prefix<'a>,
    pub routes: Routes<'a>,
    pub relaxation: TimedRelaxation<'a>,
    /// How many more states may be evaluated.
    pub budget: u64,
    prepared: &'a Prepared,
    untimed: Relaxation<'a>,
}

/// A parent node and the operator that leads on from it.
type Edge = (u32, OperatorId);

impl<'a> Extender<'a> {
    pub fn new(task: &'a Task, prepared: &'a Prepared, model: &'a Model, costs: &'a [Ticks]) -> Self {
        let prefix = Prefix::new(task, model);
        Extender {
            routes: Routes::new(&prefix, costs),
            relaxation: TimedRelaxation::new(&prepared.graph, costs),
            untimed: Relaxation::on(task, Rc::clone(&prepared.graph), Costs::Unit),
            budget: 0,
            prefix,
            prepared,
        }
    }

    /// Makes the facts true, or leaves the prefix as it is.
    pub fn achieve(&mut self, goals: &[FactId], meter: &mut Meter<'_>) -> Result<bool, GaveUp> {
        let (mark, mut shortest) = (self.prefix.len(), u32::MAX);
        while !self.prefix.satisfies(goals) && self.budget > 0 {
            self.budget -= 1;
            meter.expand(|| 0)?;
            match self.relaxation.evaluate(&mut self.prefix, goals) {
                Some(length) if length < shortest => shortest = length,
                _ => break,
            }
            for &operator in &self.relaxation.plan {
                if !self.routes.is_move(operator) {
                    self.routes.push(&mut self.prefix, operator);
                }
            }
            if goals.iter().all(|&goal| self.prefix.holds(goal) || self.routes.leads_to(goal)) {
                self.travel(goals);
            }
        }
        if self.prefix.satisfies(goals) {
            return Ok(true);
        }
        self.prefix.truncate(mark);
        self.search(goals, Strategy::default(), meter, &mut |_| true)
    }

    /// Achieves those of the facts that moves alone can.
    pub fn travel(&mut self, goals: &[FactId]) {
        for &goal in goals {
            self.routes.travel(&mut self.prefix, goal);
        }
    }

    /// Searches for an extension that `accept` takes. If it fails with budget left, the search space is exhausted.
    pub fn search(
        &mut self,
        goals: &[FactId],
        strategy: Strategy,
        meter: &mut Meter<'_>,
        accept: &mut dyn FnMut(&Prefix<'_>) -> bool,
    ) -> Result<bool, GaveUp> {
        if self.budget == 0 {
            return Ok(false);
        }
        let mark = self.prefix.len();
        let mut seen =
            Seen { states: Registry::starting_in(self.prefix.task, self.prefix.state()), times: Vec::new() };
        let (mut nodes, mut path): (Vec<Edge>, Vec<OperatorId>) = Default::default();
        // The successors by preferred operators, and all successors.
        let mut open: [OpenList<Edge>; 2] = Default::default();
        let (mut least, mut progress) = (u32::MAX, 0);
        let mut reached = Some((0, OperatorId(0)));
        while self.budget > 0 {
            if let Some(edge) = reached {
                if self.prefix.satisfies(goals) {
                    if accept(&self.prefix) {
                        return Ok(true);
                    }
                    self.budget -= 1;
                } else if seen.visit(&self.prefix, strategy.reopen) {
                    self.budget -= 1;
                    meter.expand(|| {
                        seen.states.bytes() + 24 * nodes.len() + open[0].bytes() + open[1].bytes()
                    })?;
                    self.expand(nodes.len() as u32, goals, strategy, &mut open);
                    nodes.push(edge);
                }
            }
            // Only preferred operators while they make progress; after that the queues take turns.
            let first = usize::from(nodes.len() > progress + BOOST && nodes.len() % 2 == 1);
            let Some((estimate, edge)) = open[first].pop().or_else(|| open[1 - first].pop()) else { break };
            if estimate < least {
                (least, progress) = (estimate, nodes.len());
            }
            path.clear();
            let back = std::iter::successors(Some(edge), |&(parent, _)| {
                (parent > 0).then(|| nodes[parent as usize])
            });
            path.extend(back.map(|(_, operator)| operator));
            path.reverse();
            let feasible = self.prefix.replace(mark, &path)
                && strategy.bound.is_none_or(|bound| self.prefix.timetable.makespan() < bound)
                && !(self.relaxation.bias.punctual && self.prefix.is_late());
            reached = feasible.then_some(edge);
        }
        self.prefix.truncate(mark);
        Ok(false)
    }

    fn expand(&mut self, node: u32, goals: &[FactId], strategy: Strategy, open: &mut [OpenList<Edge>; 2]) {
        let (task, mut applicable) = (self.prefix.task, Vec::new());
        let (estimate, relaxed) = if strategy.untimed {
            self.prefix.timetable.work += self.untimed.work() / 8;
            self.untimed.set_goals(goals.iter().copied());
            (self.untimed.hff(self.prefix.state(), &mut Vec::new()), self.untimed.relaxed_plan())
        } else {
            (self.relaxation.evaluate(&mut self.prefix, goals), &self.relaxation.plan[..])
        };
        let Some(estimate) = estimate else { return };
        self.prepared.successors.applicable(task, self.prefix.state(), &mut applicable);
        self.prefix.timetable.work += 50 + 2 * applicable.len() as u64;
        let timetable = &self.prefix.timetable;
        let ends =
            applicable.iter().filter(|&o| timetable.activity(*o).part == Part::End && !relaxed.contains(o));
        let helpful = relaxed.iter().filter(|&&operator| task.applicable(self.prefix.state(), operator));
        let mut preferred: Vec<OperatorId> = helpful.chain(ends).copied().collect();
        // Ends come last, so that what a running action provides is used while it lasts.
        preferred.sort_by_cached_key(|&operator| {
            let activity = timetable.activity(operator);
            (
                activity.part == Part::End,
                timetable.earliest(activity, activity.length(&timetable.numbers), 0).0,
            )
        });
        preferred.into_iter().for_each(|operator| open[0].push(estimate, (node, operator)));
        applicable.into_iter().for_each(|operator| open[1].push(estimate, (node, operator)));
    }
}

/// The states of a search, each with the least makespan and the least sum of times that it was reached with.
struct Seen {
    states: Registry,
    times: Vec<(Ticks, Ticks)>,
}

impl Seen {
    fn visit(&mut self, prefix: &Prefix<'_>, reopen: bool) -> bool {
        let (state, _) = self.states.insert(prefix.state(), StateId(0), OperatorId(0));
        let times = prefix.timetable.entries.iter().map(|entry| entry.time + entry.length);
        let (makespan, sum) =
            if reopen { (prefix.timetable.makespan(), times.fold(0, Ticks::saturating_add)) } else { (0, 0) };
        let Some(best) = self.times.get_mut(state.0 as usize) else {
            self.times.push((makespan, sum));
            return true;
        };
        let before = std::mem::replace(best, (best.0.min(makespan), best.1.min(sum)));
        before != *best
    }
}
