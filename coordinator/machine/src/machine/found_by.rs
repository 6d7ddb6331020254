//! Jobs that other jobs discover. Such a job is a sub-goal of its own, which arrives once the fact of its *finder* holds.
//!
//! The simulator pauses at the end of each step that may achieve such a fact. If it has found nothing, the plan goes on.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::all;
use lamma_pddl::ast::GroundAtom;
use lamma_planning::mission::understand::{MissionSpec, Subgoal};
use lamma_planning::plan::job_index::only_fact;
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
        if found_by.is_empty() {
            return self;
        }
        let jobs = self.subgoals().iter().take_while(|subgoal| subgoal.final_place_of().is_none());
        let finders = Vec::from_iter(jobs.map(|job| found_by.get(&only_fact(&job.goal)?).cloned()));
        if !self.has_arrivals() {
            self = self.with_arrivals(vec![Time::default(); finders.len()]);
        }
        self.finders = finders.into_iter().enumerate().filter_map(|(at, it)| Some((at, it?))).collect();
        self
    }

    pub(crate) fn is_undiscovered(&self, subgoal: usize) -> bool {
        self.finders.contains_key(&subgoal) && !self.mission.found.contains_key(&subgoal)
    }

    /// The finder of each job that is still hidden, by the job's goal.
    pub(crate) fn undiscovered_jobs(&self) -> BTreeMap<String, &GroundAtom> {
        let hidden = self.finders.iter().filter(|(subgoal, _)| self.is_undiscovered(**subgoal));
        hidden.map(|(subgoal, finder)| (self.subgoals()[*subgoal].goal.to_string(), finder)).collect()
    }

    /// The hidden sub-goals whose finders have ended.
    pub(crate) fn newly_found(&self) -> Vec<usize> {
        let Some(facts) = self.fleet.view.facts() else { return Vec::new() };
        let mut found = Vec::from_iter(self.finders.iter());
        found.retain(|(subgoal, finder)| self.is_undiscovered(**subgoal) && facts.contains(*finder));
        if !found.is_empty() {
            let early = self.early_effects();
            found.retain(|(_, finder)| !early.contains(*finder));
        }
        found.into_iter().map(|(subgoal, _)| *subgoal).collect()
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
