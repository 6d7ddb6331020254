//! Between a plan and its repair: the work inside the equipment's open envelopes is finished first.
//!
//! An envelope, such as the time for which asphalt is hot, cannot be halted or begun again. So where one is open, the
//! arbiter opens the next epoch without running its clock on. That epoch gets the steps of the old plan, at their old times,
//! that are still possible and begin before those envelopes end. The one after it gets the repair.

use lamma_pddl::durative::Moment;
use lamma_planner::WorldState;
use lamma_planner::timed::{TimedAction, TimedInterpreter};
use lamma_planning::mission::result::DeviationCode;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep, ground_act};
use lamma_protocol::message::{Act, EventKind, Step};
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, StepIndex, counted, encloses_steps};

use crate::machine::{Coordinator, Recovery};

/// A step of the closed plan that has not ended.
struct Unfinished {
    member: usize,
    act: Act,
    action: TimedAction,
    slot: Slot,
    is_running: bool,
    is_envelope: bool,
}

impl Unfinished {
    fn end(&self) -> Time {
        self.slot.start + self.slot.duration
    }
}

impl Coordinator {
    /// Whether simulated steps of the last epoch are still running, which the arbiter allows only while an envelope is
    /// open.
    pub(crate) fn has_open_envelopes(&self) -> bool {
        let status = self.fleet.view.status();
        !status.has_executors && !status.carried_over.is_empty()
    }

    /// Whether a channel's next step encloses others, and runs or is about to begin.
    pub(crate) fn has_open_envelope<'a>(&self, next_step: impl Fn(AgentId) -> Option<&'a Step>) -> bool {
        let view = &self.fleet.view;
        self.config.team.channels().map(|member| AgentId(member as u16)).any(|channel| {
            let Some(step) = next_step(channel).filter(|step| encloses_steps(step.slot, &step.waits)) else {
                return false;
            };
            match view.status().attempts.iter().find(|attempt| attempt.agent == channel) {
                Some(attempt) => attempt.epoch == view.epoch() && attempt.doubt.is_none(),
                None => view.is_ready(step),
            }
        })
    }

    /// Executes the part of the closed plan that lies within the open envelopes, or else asks for the next epoch.
    /// `closed` has that plan, and how many of its steps each member has begun.
    pub(crate) fn finish_envelopes(&mut self, closed: Option<(TeamPlan, Vec<StepIndex>)>) {
        let may_replan = matches!(self.options.recovery, Recovery::Repair | Recovery::Replan);
        // What is left of a plan is checked against the steps' conditions, which say nothing of a mission's order.
        let mut subgoals = self.mission.understanding.iter().flat_map(|it| &it.subgoals);
        let is_ordered = subgoals.any(|subgoal| !subgoal.after.is_empty() || !subgoal.lasting);
        let closed = closed.filter(|_| may_replan && !is_ordered);
        let plan = closed.and_then(|(plan, begun)| self.rest_of(&plan, &begun));
        let Some(plan) = plan.filter(|plan| !plan.timeline.is_empty()) else { return self.begin_epoch() };
        let text = format!(
            "running {} first, because the equipment cannot wait",
            counted(plan.timeline.len(), "step")
        );
        self.event(EventKind::Note, text);
        if self.continuity().is_some() {
            let text = "replanning was delayed until the equipment's time-critical steps had finished";
            self.deviate(DeviationCode::TeamWaited, text);
        }
        let index = self.job_index();
        self.note_duties(&plan, None, &index);
        self.write_team_plan(&plan, 0.0, &index);
        self.mission.plan_epoch = self.fleet.epoch;
        self.mission.envelopes_epoch = Some(self.fleet.epoch);
        self.execute(plan);
    }

    fn rest_of(&self, plan: &TeamPlan, begun: &[StepIndex]) -> Option<TeamPlan> {
        let (team, timed, view) = (&self.config.team, self.timed()?, &self.fleet.view);
        let lost = self.fleet.roster.lost();
        let mut steps = Vec::new();
        for step in &plan.timeline {
            let (agent, planned) =
                (AgentId(step.member as u16), &plan.steps[step.member][step.index.index()]);
            let ground = ground_act(&step.act);
            let is_running =
                step.index.next() == begun[step.member] && view.status().carried_over.contains(&agent);
            let members = team.participants(&ground).iter().filter_map(|name| team.member(name));
            let has_members =
                members.chain([step.member]).all(|member| !lost.contains(&AgentId(member as u16)));
            let is_envelope = team.is_channel(step.member) && encloses_steps(planned.slot, &planned.waits);
            if is_running || step.index >= begun[step.member] && has_members && !is_envelope {
                let (action, slot) = (timed.action(&ground).ok()?, planned.slot?);
                steps.push(Unfinished {
                    member: step.member,
                    act: step.act.clone(),
                    action,
                    slot,
                    is_running,
                    is_envelope,
                });
            }
        }
        let horizon = steps.iter().filter(|step| step.is_envelope).map(Unfinished::end).max()?;
        // A step that has failed after running for a while has missed its time.
        let now = Time::from_units(view.time());
        let is_past =
            |step: &Unfinished| self.continuity().is_some() && !step.is_running && step.slot.start < now;
        steps.retain(|step| step.slot.start < horizon && !is_past(step));
        let state = view.world_state(team)?;
        while let Some(index) = first_impossible(timed, state.clone(), &steps) {
            steps.remove(index);
        }
        steps.retain(|step| !step.is_running);
        Some(on_the_clock(&steps, plan.steps.len(), now))
    }
}

/// The first step that has not begun and whose conditions fail, if all happen at their times.
fn first_impossible(timed: &TimedInterpreter, mut state: WorldState, steps: &[Unfinished]) -> Option<usize> {
    let mut happenings = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        happenings.extend((!step.is_running).then_some((step.slot.start, true, index)));
        happenings.extend(step.action.is_durative().then_some((step.end(), false, index)));
    }
    // At one time, ends come before starts, and an inner step ends before its envelope.
    happenings.sort_by_key(|&(time, is_start, index)| {
        (time, is_start, if is_start { index } else { steps.len() - index })
    });
    for (_, is_start, index) in happenings {
        let Unfinished { action, slot, is_running, .. } = &steps[index];
        let holds = |state: &WorldState| timed.invariant(state, action).is_ok();
        let is_possible = match is_start {
            true => {
                timed.apply(&mut state, action, Moment::Start, slot.duration.units()).is_ok() && holds(&state)
            }
            false => {
                holds(&state) && timed.apply(&mut state, action, Moment::End, slot.duration.units()).is_ok()
            }
        };
        if !is_possible && !is_running {
            return Some(index);
        }
    }
    None
}

/// Steps in the order of their starts as a plan that begins at `now`. The arbiter's clock keeps their order.
fn on_the_clock(steps: &[Unfinished], members: usize, now: Time) -> TeamPlan {
    let makespan = steps.iter().map(|step| (step.end() - now).units()).fold(0.0, f64::max);
    let mut plan =
        TeamPlan { steps: vec![Vec::new(); members], timeline: Vec::new(), ends: Vec::new(), makespan };
    for (rank, Unfinished { member, act, slot, .. }) in steps.iter().enumerate() {
        let next = steps.get(rank + 1).map(|next| next.slot.start);
        let slot = Slot { rank: rank as u32, next, flexible: false, ..*slot };
        let (own, start, duration) =
            (&mut plan.steps[*member], (slot.start - now).units(), slot.duration.units());
        let index = StepIndex(own.len() as u32);
        plan.timeline.push(TimedStep { start, duration, member: *member, index, act: act.clone() });
        own.push(Step { slot: Some(slot), ..Step::new(act.clone(), Vec::new()) });
    }
    plan
}
