//! What a plan must achieve, and who may work on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;

use lamma_planner::WorldState;
use lamma_planner::partial_order::TeamStep;
use lamma_schedule::Worth;

use super::allocation::AllocationRule;
use super::draft::Draft;
use super::left_out::LeftOut;
use super::lots::Lot;
use super::model::Model;
use super::request::Request;
use super::trace::Trace;
use crate::jobs::index::{Deadline, JobIndex, only_fact, only_literal};
use crate::jobs::listed;
use lamma_pddl::ast::Condition;

/// A planning request whose goal is decomposed into lots.
#[derive(Clone)]
pub struct DecomposedTask<'a> {
    pub request: &'a Request,
    pub model: &'a Model,
    pub cancel: &'a AtomicBool,
    pub lots: Vec<Lot>,
    /// The lots that the plan need not reach.
    pub left_out: BTreeMap<usize, LeftOut>,
    /// Sub-goals that are kept to the members that the instruction names.
    pub named: BTreeMap<usize, BTreeSet<usize>>,
    /// Why others do what a robot was named for.
    pub notes: Vec<String>,
}

impl<'a> DecomposedTask<'a> {
    pub fn new(request: &'a Request, model: &'a Model, lots: Vec<Lot>, cancel: &'a AtomicBool) -> Self {
        let (mut named, mut notes) = (BTreeMap::new(), Vec::new());
        for (index, subgoal) in request.subgoals.iter().enumerate().filter(|(_, s)| !s.meant_for.is_empty()) {
            let meant =
                request.available.iter().filter(|&&m| model.team.members[m].is_one_of(&subgoal.meant_for));
            let meant: BTreeSet<usize> = meant.copied().collect();
            if meant.is_empty() {
                let names = subgoal.meant_for.join(" and ");
                notes.push(format!(
                    "\"{}\" was meant for {names} (no longer in the team): other robots will do it",
                    subgoal.text
                ));
            } else {
                named.insert(index, meant);
            }
        }
        DecomposedTask { request, model, cancel, lots, left_out: BTreeMap::new(), named, notes }
    }

    /// The lots that the plan is to reach.
    pub(crate) fn wanted(&self) -> impl Iterator<Item = usize> {
        (0..self.lots.len()).filter(|lot| !self.left_out.contains_key(lot))
    }

    /// Those of them that shall hold at its end.
    pub(crate) fn lasting(&self) -> impl Iterator<Item = usize> {
        self.wanted().filter(|&lot| self.request.subgoals[self.lots[lot].subgoal].lasting)
    }

    /// All of these as one.
    pub(crate) fn final_goal(&self) -> Lot {
        Lot::all(self.lasting().map(|lot| &self.lots[lot]))
    }

    /// A lot in words: its sub-goal's, unless that has other lots. In a site, it is the names of its jobs.
    pub fn text(&self, lot: &Lot) -> String {
        if self.request.jobs.is_site() {
            return listed(
                lot.goal
                    .conjuncts()
                    .into_iter()
                    .map(|part| self.name_of(part).unwrap_or_else(|| part.to_string())),
            );
        }
        let text = &self.request.subgoals[lot.subgoal].text;
        match self.lots.iter().filter(|other| other.subgoal == lot.subgoal).count() {
            1 => format!("\"{text}\""),
            _ => format!("{} of \"{text}\"", lot.goal),
        }
    }

    pub(crate) fn index(&self) -> &JobIndex {
        let written = self.request.written();
        self.model.index.get_or_init(|| JobIndex::new(&written.team, &written.timing))
    }

    /// What people call a lot's job.
    pub(crate) fn job_name(&self, lot: &Lot) -> String {
        self.name_of(&lot.goal).unwrap_or_else(|| self.text(lot))
    }

    /// An implied job has no row in the table.
    fn name_of(&self, goal: &Condition) -> Option<String> {
        let jobs = &self.request.jobs;
        jobs.find(goal)
            .map(|job| jobs[job].name.clone())
            .or_else(|| Some(self.index().name(&only_literal(goal)?)))
    }

    /// The deadline of a lot that is one fact.
    pub(crate) fn deadline(&self, lot: &Lot) -> Option<Deadline> {
        let fact = only_fact(&lot.goal).filter(|_| !self.model.timing.literals.is_empty())?;
        self.index().deadline(&fact, &self.request.state, self.request.now)
    }

    pub(crate) fn worth(&self, lot: &Lot) -> Worth {
        let reward = (!self.model.rewards.is_empty())
            .then(|| self.model.rewards.get(&only_fact(&lot.goal)?))
            .flatten();
        Worth {
            is_optional: lot.is_implied || reward.is_some(),
            reward: reward.copied().unwrap_or(0.0),
            precedence: 0.0,
        }
    }

    pub(crate) fn urgency(&self, lot: &Lot) -> lamma_pddl::Urgency {
        let Request { urgencies, timing, subgoals, .. } = self.request;
        let mut urgency =
            urgencies.get(&subgoals[lot.subgoal].id).filter(|_| !lot.is_implied).copied().unwrap_or_default();
        for fact in
            lot.goal.conjuncts().into_iter().filter(|_| !timing.urgencies.is_empty()).filter_map(only_fact)
        {
            urgency = urgency.and(timing.urgencies.get(&fact).copied().unwrap_or_default());
        }
        urgency
    }

    /// A member that a lot names and that cannot act.
    pub(crate) fn absent_in(&self, lot: &Lot) -> Option<usize> {
        self.model
            .members_in(&lot.objects)
            .find(|member| self.request.available.binary_search(member).is_err())
    }

    /// Whether all available members may work on a sub-goal.
    pub(crate) fn is_open_to_all(&self, subgoal: usize) -> bool {
        let mut excluded = self.request.excluded.range((subgoal, 0)..(subgoal + 1, 0));
        !self.is_advised(subgoal) && !self.named.contains_key(&subgoal) && excluded.next().is_none()
    }

    fn is_advised(&self, subgoal: usize) -> bool {
        self.request.rule == AllocationRule::AsAdvised && !self.request.subgoals[subgoal].advice.is_empty()
    }

    /// Who may work on a sub-goal.
    pub(crate) fn eligible(&self, subgoal: usize) -> Vec<usize> {
        self.request.available.iter().copied().filter(|&member| self.may_work_on(subgoal, member)).collect()
    }

    /// Whether an available member may work on a sub-goal.
    pub(crate) fn may_work_on(&self, subgoal: usize, member: usize) -> bool {
        let advice = &self.request.subgoals[subgoal].advice;
        match self.named.get(&subgoal) {
            _ if self.request.excluded.contains(&(subgoal, member)) => false,
            Some(named) => named.contains(&member),
            None => !self.is_advised(subgoal) || self.model.team.members[member].is_one_of(advice),
        }
    }

    /// Who may prepare for the robots that a sub-goal is kept to.
    pub(crate) fn helpers(&self, subgoal: usize) -> Vec<usize> {
        let available = self.request.available.iter().copied();
        available.filter(|&member| !self.request.excluded.contains(&(subgoal, member))).collect()
    }

    /// Where these steps, which lead to `end`, reach the wanted lots; `None` if they miss one.
    pub(crate) fn trace(&self, steps: &[TeamStep], end: &WorldState) -> Option<Trace> {
        self.traced(end, || Trace::new(self.model, &self.request.subgoals, &self.lots, steps))
    }

    /// The same for a draft that begins at the model's start.
    pub(crate) fn trace_of(&self, draft: &Draft) -> Option<Trace> {
        self.traced(&draft.state, || draft.trace(self.model, &self.request.subgoals, &self.lots))
    }

    fn traced(&self, end: &WorldState, trace: impl FnOnce() -> Trace) -> Option<Trace> {
        let trace = self.lasting().all(|lot| self.lots[lot].holds(self.model, end)).then(trace)?;
        self.wanted().all(|lot| trace.achievers[lot].is_some()).then_some(trace)
    }
}
