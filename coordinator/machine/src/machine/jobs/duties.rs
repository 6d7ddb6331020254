//! Which steps of a plan do which job: those that achieve it, and those that handle its load. The way there does none.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planner::{GroundAct, GroundCondition, Literal, WorldState};
use lamma_planning::jobs::index::JobIndex;
use lamma_planning::jobs::{Job, JobId};
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep, ground_act};

use crate::machine::Coordinator;

impl Coordinator {
    /// Notes the duties of the plan that is about to be carried out. `end` is the state after it, if that is known.
    pub(crate) fn note_duties(&mut self, plan: &TeamPlan, end: Option<&WorldState>, index: &JobIndex) {
        let acts = Vec::from_iter(plan.timeline.iter().map(|step| ground_act(&step.act)));
        let mut done = self.sure_duties(&acts, end, index);
        if let Some(end) = end {
            let mut open = Vec::from_iter(
                self.jobs().iter().filter(|(_, job)| self.interpreter.holds(end, &job.ground)),
            );
            let achieved = BTreeSet::from_iter(done.iter().map(|&(_, job)| job));
            open.retain(|(id, job)| {
                !achieved.contains(id) || !matches!(job.ground, GroundCondition::Literal(_))
            });
            done.extend(self.replayed_duties(plan, &acts, open));
        }
        let members =
            BTreeMap::from_iter(self.config.team.members.iter().map(|member| &member.name).zip(0..));
        let (mut duties, mut robots) = (BTreeSet::new(), BTreeMap::<JobId, BTreeSet<usize>>::new());
        for (position, job) in done {
            let step = &plan.timeline[position];
            duties.insert((step.member, step.index, job));
            if !self.config.team.is_channel(step.member) {
                robots
                    .entry(job)
                    .or_default()
                    .extend(acts[position].args.iter().filter_map(|arg| members.get(arg)));
            }
        }
        (self.mission.jobs.duties, self.mission.jobs.robots) = (Vec::from_iter(duties), robots);
    }

    /// The jobs that a step of the last plan does.
    pub(crate) fn duties_of(&self, step: &TimedStep) -> impl Iterator<Item = JobId> {
        let (duties, own) = (&self.mission.jobs.duties, (step.member, step.index));
        let first = duties.partition_point(|&(member, index, _)| (member, index) < own);
        duties[first..]
            .iter()
            .take_while(move |(member, index, _)| (*member, *index) == own)
            .map(|duty| duty.2)
    }

    /// The duties that the actions show by themselves, as pairs of a step's position and a job.
    pub(crate) fn sure_duties(
        &self,
        acts: &[GroundAct],
        end: Option<&WorldState>,
        index: &JobIndex,
    ) -> Vec<(usize, JobId)> {
        let jobs = self.jobs();
        let mut last_achievers = BTreeMap::new();
        let mut handling: BTreeMap<&Name, Vec<usize>> = BTreeMap::new();
        for (position, act) in acts.iter().enumerate() {
            for literal in index.sure_effects(act).into_iter().filter(|it| !jobs.wanting(it).is_empty()) {
                last_achievers.insert(literal, position);
            }
            for object in act.args.iter().filter(|_| index.handles_loads(&act.action)) {
                handling.entry(object).or_default().push(position);
            }
        }
        let mut duties = Vec::new();
        for (id, job) in jobs.iter() {
            for literal in needed_literals(job, end) {
                let load =
                    index.load(&literal.atom).filter(|_| literal.holds).and_then(|load| handling.get(load));
                let steps = load.into_iter().flatten().chain(last_achievers.get(&literal));
                duties.extend(steps.map(|&position| (position, id)));
            }
        }
        duties
    }

    /// The step that completes each of these jobs, which may depend on conditional effects, numbers or derived facts.
    fn replayed_duties(
        &self,
        plan: &TeamPlan,
        acts: &[GroundAct],
        mut open: Vec<(JobId, &Job)>,
    ) -> Vec<(usize, JobId)> {
        let interpreter = &self.interpreter;
        let Some(mut state) = (!open.is_empty()).then(|| self.expected_state()).flatten() else {
            return Vec::new();
        };
        open.retain(|(_, job)| !interpreter.holds(&state, &job.ground));
        let mut order = Vec::from_iter((0..acts.len()).filter(|_| !open.is_empty()));
        let end_of = |&position: &usize| plan.timeline[position].start + plan.timeline[position].duration;
        order.sort_by(|a, b| end_of(a).total_cmp(&end_of(b)));
        let mut completed = BTreeMap::new();
        for position in order {
            let Ok(mut action) = interpreter.instantiate_in(&state, &acts[position]) else { continue };
            // The plan is valid, but not as a sequence if it has time windows or overlapping steps.
            action.precondition = GroundCondition::TRUE;
            if interpreter.apply(&mut state, &action).is_err() {
                continue;
            }
            for &(id, job) in &open {
                if interpreter.holds(&state, &job.ground) {
                    completed.entry(id).or_insert(position);
                } else {
                    completed.remove(&id);
                }
            }
        }
        completed.into_iter().map(|(job, position)| (position, job)).collect()
    }
}

/// The literals by which a plan reaches a job. Of a disjunction, these are only the part that holds at its end.
fn needed_literals(job: &Job, end: Option<&WorldState>) -> Vec<Literal> {
    match (&job.ground, end) {
        (GroundCondition::Literal(literal), _) => vec![literal.clone()],
        (ground, Some(end)) => ground.witness(end).unwrap_or_default(),
        (ground, None) => ground.literals().into_iter().cloned().collect(),
    }
}
