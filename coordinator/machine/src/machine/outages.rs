//! Outages in logical time. The world state lists the robots that have been silent for too long, and the coordinator
//! follows that list. It knows nothing of a shorter silence, or of its own.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planning::mission::result::{ActionResult, DeviationCode};
use lamma_planning::plan::team_plan::TimedStep;
use lamma_protocol::record::Entry;
use lamma_protocol::timing::Rounding;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, EndedStep, Epoch, Holdup, Outages, StepIndex};

use crate::machine::phase::Phase;
use crate::machine::{Coordinator, Recovery};

impl Coordinator {
    /// Present in a run with outages.
    pub(crate) fn outages(&self) -> Option<&Outages> {
        self.continuity()?.outages.as_ref()
    }

    /// Takes the losses and returns from a new frame. However many there are, they lead to one new plan, and count
    /// towards no limit.
    pub(crate) fn follow_outages(&mut self) {
        let Some(outages) = self.outages().filter(|_| !matches!(self.phase, Phase::Finished)) else { return };
        let rounding = Rounding { is_in_seconds: self.timing.is_in_seconds };
        let (absent, time) = (outages.absent.clone(), rounding.time(self.fleet.view.time()));
        let (lost, returned) = self
            .fleet
            .roster
            .follow_outages(&absent, &format!("is silent, and counts as lost at time {time}"));
        for &agent in &lost {
            let (robot, why) =
                (self.name_of(agent), self.fleet.roster.lost_reason(agent).unwrap_or_default().to_owned());
            self.write(Entry::Lost { robot: robot.clone(), why: why.clone() });
            self.fault(format!("{robot} {why}"));
            let own = self.mission.who.iter().filter(|(_, members)| members.contains(&agent.index()));
            self.mission.taken_from.insert(agent, own.map(|(subgoal, _)| *subgoal).collect());
        }
        for &agent in &returned {
            self.recovery(format!("{} is back at time {time}", self.name_of(agent)));
        }
        if lost.is_empty() && returned.is_empty() {
            return;
        }
        self.journal.dirty = true;
        if self.phase.has_plan() || matches!(self.phase, Phase::Waiting) {
            let why = if lost.is_empty() { "a team member has returned" } else { "a team member was lost" };
            self.write(Entry::Replanned { why: why.into() });
            self.recovery(format!("replanning: {why}"));
            self.begin_epoch();
        }
    }

    /// A repair keeps all steps that still work, which would leave a robot that has returned without any. So the jobs that
    /// it had are offered again.
    pub(crate) fn reopen_jobs_of_returned_robots(&mut self) {
        let all = std::mem::take(&mut self.mission.taken_from).into_iter();
        let (lost, returned): (BTreeMap<_, _>, BTreeMap<_, _>) =
            all.partition(|(agent, _)| self.fleet.roster.lost_reason(*agent).is_some());
        self.mission.taken_from = lost;
        let subgoals = BTreeSet::from_iter(returned.into_values().flatten());
        if self.options.recovery == Recovery::Repair {
            self.mission.kept.retain(|step| !step.subgoals.iter().any(|it| subgoals.contains(it)));
        }
    }

    /// Whether a robot that is lost in an outage will return.
    pub(crate) fn is_return_due(&self) -> bool {
        self.outages().is_some_and(|outages| outages.is_return_due)
    }

    /// The robots that get a plan's steps. Those in an outage get none, but the simulator learns of an epoch's plan only
    /// from such directives, and must run its clock on even if no robot is left.
    pub(crate) fn directed_members(&self) -> Vec<AgentId> {
        self.fleet.roster.alive().chain(self.fleet.roster.in_outage()).collect()
    }

    /// The real times of a step, if it has ended.
    pub(crate) fn ended_step(&self, id: (AgentId, Epoch, StepIndex)) -> Option<&EndedStep> {
        self.outages()?.ended.iter().find(|step| step.id == id)
    }

    /// An outage may have lengthened a step since the end of its epoch.
    pub(crate) fn with_real_times(
        &self,
        id: (AgentId, Epoch, StepIndex),
        result: ActionResult,
    ) -> ActionResult {
        let Some(EndedStep { start, end, .. }) = self.ended_step(id).copied() else { return result };
        ActionResult { start: start.units(), duration: (end - start).units(), ..result }
    }

    /// Gives the ended steps of the last plan their real times.
    pub(crate) fn correct_times(&self, timeline: &mut [TimedStep]) {
        let ended = BTreeMap::from_iter(self.outages().iter().flat_map(|it| &it.ended).map(|it| (it.id, it)));
        let plan_start = Time::from_units(self.mission.plan_start);
        for step in timeline {
            if let Some(real) = ended.get(&(AgentId(step.member as u16), self.mission.plan_epoch, step.index))
            {
                (step.start, step.duration) =
                    ((real.start - plan_start).units(), (real.end - real.start).units());
            }
        }
    }

    pub(crate) fn note_holdups(&mut self) {
        for holdup in self.outages().map(|outages| outages.holdups.clone()).unwrap_or_default() {
            let text = match holdup {
                Holdup::Coordinator => {
                    "no step began after a failed step, until the coordinator's outage had ended"
                }
                Holdup::FixedOrder => {
                    "a delay held up the whole team, since the plan's steps must keep their order"
                }
            };
            self.deviate(DeviationCode::TeamWaited, text);
        }
    }
}
