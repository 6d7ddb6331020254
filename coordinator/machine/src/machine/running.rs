//! Simulated steps that continue through arrivals and faults: how the coordinator accounts for them, and when the team has
//! to wait for them after all.
//!
//! A plan starts from the state that the running steps will produce. Such a step enters the history only once it has
//! ended, and returns to the kept steps if it is aborted.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::durative::Moment as End;
use lamma_planner::WorldState;
use lamma_planning::auction::KeptStep;
use lamma_planning::mission::result::DeviationCode;
use lamma_planning::plan::request;
use lamma_planning::plan::team_plan::{TeamPlan, ground_act};
use lamma_protocol::message::{Cause, EventKind};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Continuity, Epoch, Moment, Pace, RunningStep, Setback, StepIndex};

use crate::machine::state::{CarriedStep, Work};
use crate::machine::{Coordinator, Recovery};

type Unfinished = BTreeMap<(AgentId, Epoch, StepIndex), Work>;

impl Coordinator {
    /// Present if the simulator lets steps continue.
    pub(crate) fn continuity(&self) -> Option<&Continuity> {
        self.fleet.view.status().continuity.as_ref()
    }

    /// Whether a step that continues is still running.
    pub(crate) fn is_busy(&self) -> bool {
        self.continuity().is_some_and(|continuity| continuity.is_busy)
    }

    /// Brings history, failures and kept steps up to the epoch that has just opened. Returns the closed plan, with the
    /// number of steps that each member has begun. A restarted coordinator may do this a second time.
    pub(crate) fn account_for_running_steps(
        &mut self,
        continuity: Continuity,
    ) -> Option<(TeamPlan, Vec<StepIndex>)> {
        let Continuity { running, closed_setbacks: setbacks, is_busy, .. } = continuity;
        let mut unfinished = Unfinished::new();
        let closed = self.mission.closing.take().map(|plan| {
            let begun = self.close_plan(&plan, &running, &setbacks, &mut unfinished);
            (plan, begun)
        });
        let earlier = std::mem::take(&mut self.mission.carried.steps);
        unfinished.extend(earlier.into_iter().map(|CarriedStep { step, work }| (step.id(), work)));

        let elapsed = self.fleet.view.time() - self.mission.plan_start;
        self.mission.kept.iter_mut().for_each(|step| step.start -= elapsed);
        for setback in &setbacks {
            self.take_back(setback, unfinished.entry(setback.id()).or_default());
        }
        let open = BTreeSet::from_iter(running.iter().filter(|step| step.is_open).map(RunningStep::id));
        for (id, work) in unfinished.iter_mut().filter(|(id, _)| !open.contains(id)) {
            if let Some((act, result)) = work.result.take() {
                self.note_success(&act);
                self.record_ended(&act, self.with_real_times(*id, result));
            }
        }
        for Setback { refusal, .. } in setbacks.iter().filter(|it| it.refusal.cause == Cause::Failed) {
            if closed.is_some() {
                self.count_failure(refusal.act.clone(), &refusal.reason());
            }
        }
        let carried =
            |step: RunningStep| CarriedStep { work: unfinished.remove(&step.id()).unwrap_or_default(), step };
        self.mission.carried.steps = running.into_iter().map(carried).collect();
        self.mission.carried.was_busy = is_busy;
        closed
    }

    /// Enters the plan's ended steps into the history, and the others that have begun into `unfinished`.
    fn close_plan(
        &mut self,
        plan: &TeamPlan,
        running: &[RunningStep],
        setbacks: &[Setback],
        unfinished: &mut Unfinished,
    ) -> Vec<StepIndex> {
        let epoch = self.mission.plan_epoch;
        let mut begun = self.closed_progress();
        for step in running.iter().filter(|step| step.epoch == epoch && step.is_open) {
            begun[step.agent.index()] = begun[step.agent.index()].max(step.step.next());
        }
        let listed =
            BTreeSet::from_iter(running.iter().map(RunningStep::id).chain(setbacks.iter().map(Setback::id)));
        let (jobs, base) = (plan.jobs(), self.mission.plan_start);
        for step in self.as_carried_out(plan).iter().filter(|step| step.index < begun[step.member]) {
            let (id, result) = ((AgentId(step.member as u16), epoch, step.index), self.action_result(step));
            if listed.contains(&id) {
                let kept = jobs.of(step.member, step.index).and_then(|job| self.kept_step(plan, step, job));
                let duration =
                    plan.steps[step.member][step.index.index()].slot.map(|slot| slot.duration.units());
                let kept = kept.map(|it| KeptStep {
                    start: base + it.start,
                    duration: duration.unwrap_or(it.duration),
                    ..it
                });
                unfinished
                    .insert(id, Work { kept, result: Some((step.act.clone(), result)), is_cut_short: false });
            } else {
                self.note_success(&step.act);
                self.record_ended(&step.act, result);
            }
        }
        // An epoch in which the team has only waited leaves the kept steps as they were.
        if !plan.timeline.is_empty() {
            self.mission.kept = self.steps_left(plan, &begun);
            self.mission.written.iter_mut().for_each(|written| written.advance(&begun));
        }
        begun
    }

    /// A step that counted as done was aborted, and is the first to be kept.
    fn take_back(&mut self, setback: &Setback, work: &mut Work) {
        work.result = None;
        work.is_cut_short = setback.refusal.cause != Cause::Failed;
        let Some(step) = work.kept.take() else { return };
        if matches!(self.options.recovery, Recovery::Repair | Recovery::Retry) {
            let kept = &mut self.mission.kept;
            let next = kept.iter().find(|other| other.member == step.member);
            let rest_of_job = next.filter(|next| next.subgoals == step.subgoals).map(|next| next.job);
            let job = rest_of_job.unwrap_or(kept.iter().map(|other| other.job + 1).max().unwrap_or(0));
            let start = step.start - self.fleet.view.time();
            kept.insert(0, KeptStep { job, start, ..step });
        }
    }

    /// The steps of earlier epochs whose end effects are still to come.
    pub(crate) fn open_carried_steps(&self) -> impl Iterator<Item = &RunningStep> {
        let now = Time::from_units(self.fleet.view.time());
        let steps = self.mission.carried.steps.iter().filter(|_| self.is_busy());
        let goes_on = move |carried: &CarriedStep| match self.outages() {
            Some(_) => !carried.work.is_cut_short && self.ended_step(carried.step.id()).is_none(),
            None => self.real_end(carried) > now,
        };
        steps.filter(move |carried| carried.step.is_open && goes_on(carried)).map(|it| &it.step)
    }

    /// Applies what is left of those steps.
    pub(crate) fn conclude_carried_steps(&self, state: &mut WorldState) {
        let mut steps = Vec::from_iter(self.open_carried_steps());
        steps.sort_by_key(|step| step.end);
        let Some(timed) = steps.first().and_then(|_| self.timed()) else { return };
        for step in steps {
            let Ok(action) = timed.action(&ground_act(&step.act)) else { continue };
            let (duration, left) =
                (step.duration.units(), (step.end.units() - self.fleet.view.time()).max(0.0));
            // If a condition fails, the arbiter aborts the step, and the team plans again.
            let _ = timed.advance(state, &[(&action, duration)], left);
            let _ = timed.force(
                state,
                &action,
                if action.is_durative() { End::End } else { End::Start },
                duration,
            );
        }
    }

    /// The running steps as a plan has to allow for them.
    pub(crate) fn running_steps(&self) -> Vec<request::RunningStep> {
        let running = |CarriedStep { step, work }: &CarriedStep| request::RunningStep {
            act: ground_act(&step.act),
            start: step.start.units(),
            end: step.end.units(),
            subgoals: work.kept.as_ref().map(|kept| kept.subgoals.clone()).unwrap_or_default(),
        };
        self.mission.carried.steps.iter().map(running).collect()
    }

    pub(crate) fn real_end(&self, CarriedStep { step, work }: &CarriedStep) -> Time {
        if let Some(ended) = self.ended_step(step.id()) {
            return ended.end;
        }
        let pace = Pace::of(&self.fleet.view.status().paces, step.agent, (step.epoch, step.step));
        if work.is_cut_short { step.end } else { step.start + Time::from_units(step.duration.units() * pace) }
    }

    /// When the steps that the last plan has waited for were expected to end, and when they do.
    pub(crate) fn earlier_ends(&self) -> Vec<Moment> {
        let moment =
            |carried: &CarriedStep| Moment { planned: carried.step.end, actual: self.real_end(carried) };
        self.mission.carried.steps.iter().map(moment).collect()
    }

    /// At the end of the run: enters the steps of earlier epochs that have ended into the history.
    pub(crate) fn record_carried_steps(&mut self) {
        let mut lost = BTreeSet::from_iter(self.open_carried_steps().map(RunningStep::id));
        lost.extend(self.continuity().iter().flat_map(|it| &it.setbacks).map(Setback::id));
        let ended =
            self.mission.carried.steps.iter_mut().filter(|carried| !lost.contains(&carried.step.id()));
        for (id, (act, result)) in
            Vec::from_iter(ended.filter_map(|it| Some((it.step.id(), it.work.result.take()?))))
        {
            self.record_ended(&act, self.with_real_times(id, result));
        }
    }

    /// Why the next plan cannot start beside the running steps. `has_stalled` if the last plan was refused at its start.
    pub(crate) fn reason_to_wait(&self, has_stalled: bool) -> Option<&'static str> {
        let reasons = [
            (self.is_written() || self.config.method.model_combines, "a language model orders the steps"),
            (
                self.has_hidden_state() && self.timing.is_empty(),
                "steps without durations reveal hidden facts before they end",
            ),
            (has_stalled, "the plan intended to run alongside them was rejected"),
        ];
        reasons.into_iter().find(|(applies, _)| *applies && self.is_busy()).map(|(_, why)| why)
    }

    /// Hands out an empty plan, and plans again when the running steps have ended.
    pub(crate) fn wait_for_running_steps(&mut self, why: &str) {
        self.event(EventKind::Note, format!("the team is waiting for its running steps because {why}"));
        self.mission.carried.waits = Some((self.fleet.epoch, why.to_owned()));
        self.execute_nothing();
    }

    /// A wait has cost the team time only if steps follow it.
    pub(crate) fn note_wait_before(&mut self, plan: &TeamPlan) {
        if let Some((_, why)) = self.mission.carried.waits.take().filter(|_| !plan.timeline.is_empty()) {
            self.deviate(
                DeviationCode::TeamWaited,
                format!("the whole team waited for running steps, since {why}"),
            );
        }
    }
}
