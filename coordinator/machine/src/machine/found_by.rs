//! Jobs that other jobs discover. Such a job is a sub-goal of its own, which arrives once the fact of its *finder* holds.
//!
//! The simulator pauses at the end of each step that may achieve such a fact. If it has found nothing, the plan goes on.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::all;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planning::jobs::Job;
use lamma_planning::jobs::index::only_fact;
use lamma_planning::mission::Mission;
use lamma_planning::mission::understand::{MissionSpec, Subgoal};
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::StepIndex;
use lamma_protocol::timing::Time;

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

/// Gives each hidden job a sub-goal of its own. Returns, for each sub-goal, the one that it was a part of.
pub fn separate_hidden_jobs(
    mission: &mut MissionSpec,
    found_by: &BTreeMap<GroundAtom, GroundAtom>,
) -> Vec<usize> {
    let mut sources = Vec::from_iter(0..mission.subgoals.len());
    for source in 0..mission.subgoals.len() {
        let subgoal = mission.subgoals[source].clone();
        let parts = subgoal.goal.conjuncts().into_iter().cloned();
        let (mut goals, known): (Vec<_>, Vec<_>) =
            parts.partition(|part| only_fact(part).is_some_and(|fact| found_by.contains_key(&fact)));
        if goals.is_empty() {
            continue;
        }
        let goal = if known.is_empty() { goals.remove(0) } else { all(known) };
        mission.subgoals[source] = Subgoal { text: goal.to_string(), goal, ..subgoal.clone() };
        for goal in goals {
            let id = format!("s{}", mission.subgoals.len() + 1);
            mission.subgoals.push(Subgoal { id, text: goal.to_string(), goal, ..subgoal.clone() });
            sources.push(source);
        }
    }
    sources
}

impl Coordinator {
    /// Sets the finder of each hidden job, after the arrivals and before the first input.
    #[must_use]
    pub fn with_found_by(mut self, found_by: &BTreeMap<GroundAtom, GroundAtom>) -> Self {
        self.finders = found_by.clone();
        self.hide_jobs();
        self
    }

    /// Has the mission's hidden jobs wait for their finders.
    pub(crate) fn hide_jobs(&mut self) {
        if self.finders.is_empty() {
            return;
        }
        let work = Vec::from_iter(self.subgoals().iter().take_while(|subgoal| subgoal.final_place.is_none()));
        let (count, facts) = (work.len(), work.iter().filter_map(|subgoal| only_fact(&subgoal.goal)));
        self.found_by =
            facts.filter_map(|fact| Some((fact.clone(), self.finders.get(&fact)?.clone()))).collect();
        self.mission.table.take();
        // A new reading of the instruction may have other sub-goals.
        if matches!(self.config.mission, Mission::Divide(None)) {
            self.set_arrivals(vec![Time::default(); if self.found_by.is_empty() { 0 } else { count }]);
        } else if self.arrivals.times().is_empty() {
            self.set_arrivals(vec![Time::default(); count]);
        }
    }

    /// Whether a goal is that of a job that has to be discovered.
    pub(crate) fn is_hidden_job(&self, goal: &Condition) -> bool {
        only_fact(goal).is_some_and(|fact| self.finders.contains_key(&fact))
    }

    /// The sub-goals of the jobs that are still hidden, each with the job that finds it.
    fn undiscovered(&self) -> impl Iterator<Item = (usize, &Job)> {
        let jobs = (!self.found_by.is_empty()).then(|| self.jobs());
        let hidden = jobs
            .into_iter()
            .flat_map(|jobs| jobs.iter().filter_map(|(_, job)| Some((job.subgoal?, &jobs[job.found_by?]))));
        hidden.filter(|(subgoal, _)| !self.mission.found.contains_key(subgoal))
    }

    pub(crate) fn is_undiscovered(&self, subgoal: usize) -> bool {
        let job = || self.jobs().find(&self.subgoals().get(subgoal)?.goal);
        !self.found_by.is_empty()
            && !self.mission.found.contains_key(&subgoal)
            && job().is_some_and(|job| self.jobs()[job].found_by.is_some())
    }

    /// The hidden sub-goals whose finders have ended.
    pub(crate) fn newly_found(&self) -> Vec<usize> {
        let Some(facts) = self.fleet.view.facts() else { return Vec::new() };
        let is_among = |facts: &BTreeSet<GroundAtom>, finder: &Job| {
            finder.ground.literals().iter().all(|literal| facts.contains(&literal.atom))
        };
        let mut found = Vec::from_iter(self.undiscovered().filter(|(_, finder)| is_among(facts, finder)));
        if !found.is_empty() {
            let early = self.early_effects();
            found.retain(|(_, finder)| !is_among(&early, finder));
        }
        found.into_iter().map(|(subgoal, _)| subgoal).collect()
    }

    /// What the running steps have added, in a world whose steps take effect when they begin.
    fn early_effects(&self) -> BTreeSet<GroundAtom> {
        let mut facts = BTreeSet::new();
        if !self.timing.is_empty() || !self.is_busy() {
            return facts;
        }
        let now = Time::from_units(self.fleet.view.time());
        let carried = self.mission.carried.steps.iter().filter(|carried| self.real_end(carried) > now);
        let mut running = Vec::from_iter(carried.map(|carried| ground_act(&carried.step.act)));
        if let Phase::Executing(following) = &self.phase {
            let has_begun = |member: usize, index: StepIndex| index < following.told[member];
            for step in self.as_carried_out(&following.plan).iter() {
                let end = Time::from_units(self.mission.plan_start + step.start + step.duration);
                running
                    .extend((has_begun(step.member, step.index) && end > now).then(|| ground_act(&step.act)));
            }
        }
        for action in running.iter().filter_map(|act| self.interpreter.instantiate(act).ok()) {
            let added = action.literal_effects().filter(|(_, literal)| literal.holds);
            facts.extend(added.map(|(_, literal)| literal.atom.clone()));
        }
        facts
    }
}
