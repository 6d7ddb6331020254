//! The coordinator's granting phase: asks the arbiter for a new epoch, and plans nothing before the world state shows
//! it.
//!
//! It then accounts for the closed plan (history, failures, steps to keep for a repair) and chooses the next phase. A
//! step is *carried over* if it keeps running into the new epoch.

use lamma_pddl::Name;
use lamma_planner::timed::SEPARATION;
use lamma_planning::auction::KeptStep;
use lamma_planning::mission::method::Steps;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep};
use lamma_protocol::message::Cause;
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Epoch, StepIndex};

use crate::language::confirmation::Confirmation;
use crate::language::question::Question;
use crate::machine::phase::Phase;
use crate::machine::{Coordinator, Recovery};

/// How often a run may replan, plus once for each lost robot. A higher limit survives more faults, but ends a hopeless
/// run later.
const MAX_REPLANS: u32 = 24;

impl Coordinator {
    /// Opens a new epoch: the team is planned for anew, from the world as the arbiter then shows it.
    pub(crate) fn begin_epoch(&mut self) {
        // A step that was carried over holds up no later epoch either.
        let is_running = self.running_attempts().next().is_some();
        self.fleet.carries_over &= is_running;
        self.fleet.epoch = Epoch(self.fleet.epoch.0.max(self.fleet.view.epoch().0)).next();
        self.fleet.granted_lost = self.fleet.roster.lost();

        self.enter(Phase::Granting);
        self.say_grant();
    }

    /// Ends the present plan, or its making. Steps in flight go on.
    pub(crate) fn interrupt(&mut self) {
        if self.phase.has_plan() {
            self.begin_epoch();
        }
    }

    /// The arbiter opens no epoch until the grant has all robots that are lost at one time.
    fn complete_grant(&mut self) {
        let dying = &self.fleet.view.status().dying;
        let gone = || dying.iter().chain(self.outages().into_iter().flat_map(|outages| &outages.absent));
        if gone().all(|agent| self.fleet.roster.lost_reason(*agent).is_some())
            && !gone().all(|agent| self.fleet.granted_lost.contains(agent))
        {
            self.fleet.granted_lost = self.fleet.roster.lost();
            self.journal.dirty = true;
            self.say_grant();
        }
    }

    /// How many steps each member has done in the last closed epoch.
    pub(crate) fn closed_progress(&self) -> Vec<StepIndex> {
        let closed = |agent| self.fleet.view.frame().map_or(StepIndex(0), |frame| frame.closed(agent));
        (0..self.outbox.directives.agents() as u16).map(AgentId).map(closed).collect()
    }

    /// Accounts for a plan whose running steps have ended, or count as done. Returns it with the number of steps that each
    /// member has begun.
    fn account_for_closed_plan(&mut self) -> Option<(TeamPlan, Vec<StepIndex>)> {
        let refused = self.fleet.view.refusals().into_iter();
        let failed = refused.filter(|(_, refusal)| refusal.cause == Cause::Failed);
        let Some(plan) = self.mission.closing.take() else {
            if !self.fleet.policy.plans_by_itself {
                failed.for_each(|(_, refusal)| self.count_failure(refusal.act.clone(), &refusal.reason()));
            }
            return None;
        };
        let ended = self.closed_progress();
        let mut done = ended.clone();
        if !self.fleet.policy.always_carries_over {
            for &agent in &self.fleet.view.status().carried_over {
                self.fleet.carried_over.insert((agent, self.mission.plan_epoch, done[agent.index()]));
                done[agent.index()] = done[agent.index()].next();
            }
        }
        self.add_to_history(&plan, &done);
        // A refusal may have come before the world state with the other robots' last steps.
        for step in plan.timeline.iter().filter(|step| step.index < ended[step.member]) {
            self.note_success(&step.act);
        }
        for (agent, refusal) in failed {
            let is_it = |step: &&TimedStep| (step.member, step.index) == (agent.index(), refusal.step);
            for step in plan.timeline.iter().filter(is_it) {
                self.count_failure(step.act.clone(), &refusal.reason());
            }
        }
        self.mission.kept = self.steps_left(&plan, &done);
        if let Some(written) = &mut self.mission.written {
            written.advance(&done);
        }
        Some((plan, done))
    }

    pub(crate) fn try_leave_granting(&mut self) {
        if self.fleet.view.epoch() != self.fleet.epoch {
            return self.complete_grant();
        }
        if !self.fleet.view.is_readable() {
            return;
        }
        self.watch_closed_plan();
        let has_open_envelopes = self.has_open_envelopes();
        let continuity = self.continuity().cloned();
        let setbacks = continuity.iter().flat_map(|it| &it.closed_setbacks);
        let has_stalled = self.mission.closing.is_some()
            && self.mission.plan_start == self.fleet.view.time()
            && { setbacks }
                .any(|it| it.epoch == self.mission.plan_epoch && it.refusal.cause != Cause::Failed);
        let closed = match continuity {
            Some(continuity) => self.account_for_running_steps(continuity),
            None => self.account_for_closed_plan(),
        };
        self.note_dropped_loads();
        self.mission.plan_start = self.fleet.view.time();
        if self.fleet.view.status().has_executors && !self.fleet.carried_over.is_empty() {
            let separation = if self.timing.is_empty() { 0.0 } else { SEPARATION };
            self.mission.plan_start = self.mission.plan_start.max(self.plan_makespan() + separation);
        }

        if self.fleet.roster.lost() != self.fleet.granted_lost {
            return self.begin_epoch();
        }
        if !self.fleet.policy.plans_by_itself {
            self.date_causes();
            return self.enter(Phase::Idle);
        }

        if let Some(why) = self.hopeless_step() {
            return self.finish(OutcomeKind::GaveUp, Some(why));
        }
        self.admit_arrivals();
        self.date_causes();
        self.reopen_jobs_of_returned_robots();
        self.mission.expects_return =
            self.is_return_due() && matches!(self.options.recovery, Recovery::Repair | Recovery::Replan);
        if self.outages().is_some() && self.fleet.roster.living_robots().next().is_none() {
            self.mission.expects_return = true;
            if !self.nobody_left() {
                self.stand_by();
            }
            return;
        }
        if has_open_envelopes {
            return self.finish_envelopes(closed);
        }
        if let Some(why) = self.reason_to_wait(has_stalled) {
            return self.wait_for_running_steps(why);
        }
        self.drop_disturbed_script();
        if self.mission.written.is_some() {
            return self.carry_on_written();
        }
        if self.config.method.steps == Steps::Written {
            if self.confirmation() != Confirmation::Never {
                let why = "with this method a language model writes the steps, so there is no reading to confirm: \
                    pass --no-confirm to execute them unseen";
                return self.finish(OutcomeKind::GaveUp, Some(why.into()));
            }
            return self.write_plan(Vec::new(), None);
        }
        if self.mission.understanding.is_some() {
            return self.plan_for_team();
        }
        let mut facts = self.fleet.view.state().unwrap_or_default();
        facts.extend(self.markers());
        let (choice, confirmation) = (self.options.choice.clone(), self.confirmation());
        let job = self.spawn(Question::Understand { facts, choice, confirmation });
        self.enter(Phase::Decomposing(job));
    }

    pub(crate) fn replan(&mut self, why: &str) {
        self.mission.replans += 1;
        if self.mission.replans
            > MAX_REPLANS + self.mission.expected_replans + self.fleet.roster.lost().len() as u32
        {
            return self.finish(
                OutcomeKind::GaveUp,
                Some(format!("{MAX_REPLANS} plans have failed; the last reason was: {why}")),
            );
        }
        self.write(Entry::Replanned { why: why.into() });
        self.recovery(format!("replanning: {why}"));
        self.begin_epoch();
    }

    /// The steps of a closed plan that are still to be done, as far as the recovery policy keeps them.
    pub(crate) fn steps_left(&self, plan: &TeamPlan, done: &[StepIndex]) -> Vec<KeptStep> {
        if self.options.recovery == Recovery::Replan {
            return Vec::new();
        }
        let jobs = plan.jobs();
        let left = plan.timeline.iter().filter(|step| step.index >= done[step.member]).filter_map(|step| {
            let (member, job) = (step.member, jobs.of(step.member, step.index)?);
            let running =
                self.running_attempts().any(|attempt| attempt.step == step.index && attempt.act == step.act);
            let refused = self.fleet.view.status().refused.iter().any(|(agent, _)| agent.index() == member);
            let given_up = self.options.recovery == Recovery::None
                && refused
                && jobs.of(member, done[member]) == Some(job);
            self.kept_step(plan, step, job).filter(|_| !running && !given_up)
        });
        left.collect()
    }

    pub(crate) fn kept_step(&self, plan: &TeamPlan, step: &TimedStep, job: usize) -> Option<KeptStep> {
        // A step of the equipment stays with the robot that it was planned for.
        let team = &self.config.team;
        let member = match team.is_channel(step.member) {
            true => team.member(&Name::new(step.act.args.first()?))?,
            false => step.member,
        };
        let (act, subgoals) = (step.act.clone(), plan.ends[job].subgoals.clone());
        Some(KeptStep { member, act, job, subgoals, start: step.start, duration: step.duration })
    }
}
