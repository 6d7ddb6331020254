//! Simulated steps that continue through arrivals and faults.
//!
//! In such a run only the [`Sequencer`](crate::sequencer::Sequencer) moves the clock. A refused or aborted step stops
//! it, and the next epoch opens at that same time, while the other steps keep running.
//!
//! A step that is to fail is *doomed*: it begins like any other, and is aborted at its end.

use std::collections::BTreeMap;

use lamma_planner::interpreter::Violation;
use lamma_planner::timed::{SEPARATION, Target};
use lamma_protocol::message::{Cause, Gate, Refusal, Request};
use lamma_protocol::timing::Time;
use lamma_protocol::{
    AgentId, Awaited, Continuity, Holdup, Moment, Pace, RunningStep, Setback, StepIndex, Waits,
};
use serde::{Deserialize, Serialize};

use super::Arbiter;
use crate::open_step::ground_act;
use crate::open_steps::StepKey;
use crate::reservation::Reservation;

/// The journalled state of such a run. Its steps have their real ends, which the team must not learn early.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Continuing {
    opened_at: Time,
    /// The steps of earlier epochs that this epoch's steps may wait for.
    pub earlier: Vec<RunningStep>,
    /// The steps that are no longer open, and still hold up their successors.
    pub closed: Vec<RunningStep>,
    /// The plan of this epoch has started.
    pub is_under_way: bool,
    setbacks: Vec<Setback>,
    closed_setbacks: Vec<Setback>,
    pub instant_failures: u32,
    /// The count of each robot's steps when this epoch opened.
    #[serde(default)]
    earlier_counts: Vec<u64>,
}

impl Arbiter {
    pub(crate) fn steps_continue(&self) -> bool {
        self.steps.continuing.is_some()
    }

    /// The present time, if all robots keep to one clock.
    pub(super) fn common_time(&self) -> Option<Time> {
        self.steps_continue().then_some(self.steps.time)
    }

    /// When the open epoch began.
    pub(crate) fn opened_at(&self) -> Time {
        self.steps.continuing.as_ref().map_or(Time::default(), |it| it.opened_at)
    }

    pub(crate) fn earlier_steps(&self) -> &[RunningStep] {
        self.steps.continuing.as_ref().map_or(&[], |it| &it.earlier)
    }

    /// The ends that [`Awaited::Earlier`] refers to.
    pub(crate) fn earlier_ends(&self) -> Vec<Moment> {
        let moment =
            |step: &RunningStep| Moment { planned: step.as_known_at(self.opened_at()).end, actual: step.end };
        self.earlier_steps().iter().map(moment).collect()
    }

    /// When the last step that has begun is over, if that is still to come.
    pub(crate) fn busy_until(&self) -> Option<Time> {
        self.ends().max().filter(|end| *end > self.steps.time)
    }

    /// Whether some step that has begun is not over yet. In a working team, the first that is looked at says so.
    pub(crate) fn is_busy(&self) -> bool {
        self.ends().any(|end| end > self.steps.time)
    }

    fn ends(&self) -> impl Iterator<Item = Time> {
        let closed = self.steps.continuing.iter().flat_map(|it| it.closed.iter().rev()).map(|step| step.end);
        closed.chain(self.open.iter().map(|open| open.begun.end))
    }

    /// For each robot that has been at work since the coordinator's last decision: how many of this epoch's steps it has
    /// begun, and when it is done with them.
    pub(crate) fn unconsidered_ends(&self) -> BTreeMap<AgentId, (StepIndex, Time)> {
        let own = |(agent, begun): (u16, &StepIndex)| {
            // Steps without durations leave no other trace of their ends.
            let has_acted = !self.temporal && begun.index() > 0;
            let end = if has_acted { self.clock.start(AgentId(agent), &[]) } else { 0.0 };
            (AgentId(agent), (*begun, Time::from_units(end)))
        };
        let mut all = BTreeMap::from_iter((0..).zip(self.progress()).map(own));
        let continuing = self.steps.continuing.iter();
        for step in continuing.flat_map(|it| it.closed.iter().chain(&it.earlier)) {
            all.entry(step.agent).and_modify(|(_, end)| *end = step.end.max(*end));
        }
        for step in self.open.iter().map(|open| &open.begun) {
            let count =
                if step.request.epoch == self.epoch { step.request.step.next() } else { StepIndex(0) };
            all.entry(step.agent)
                .and_modify(|(begun, end)| (*begun, *end) = (count.max(*begun), step.end.max(*end)));
        }
        all.retain(|_, (_, end)| *end > self.paces.considered);
        all
    }

    /// When the agent's next step starts, if it has no slot and its gates are open.
    pub(crate) fn start_after(&self, agent: AgentId, gates: &[Gate], waits: &Waits) -> f64 {
        let earlier = waits.begin.iter().filter_map(|awaited| match awaited {
            Awaited::Earlier(position) => Some(self.earlier_steps().get(*position)?.end.units()),
            Awaited::Begin(_) | Awaited::End(_) | Awaited::Literal(_) | Awaited::LiteralsUntil(_) => None,
        });
        // An outage may have kept the step from starting then.
        let now = self.has_outages().then(|| self.steps.time.units());
        earlier.chain(now).fold(self.clock.start(agent, gates), f64::max)
    }

    /// Runs the clock on to `time`, but not past a setback, a discovery or a review.
    pub(super) fn run_to(&mut self, time: Time) {
        if self.steps.halted {
            self.note_holdup(Holdup::Coordinator);
        }
        loop {
            let next = self.next_end().map_or(time, |(end, _)| end.min(time));
            self.run_until(Some(next));
            let has_review = self.paces.reviews.first().is_some_and(|review| *review <= next);
            if next == time || self.steps.halted || self.paces.has_discovery || has_review {
                break;
            }
        }
        // Only in a temporal plan are dependent happenings kept apart.
        let now = self.steps.time - Time::from_units(if self.temporal { SEPARATION } else { 0.0 });
        if let Some(continuing) = &mut self.steps.continuing {
            continuing.closed.retain(|step| step.end > now);
            continuing.is_under_way = true;
        }
    }

    fn running_step(&self, agent: AgentId, request: &Request, (start, end): (Time, Time)) -> RunningStep {
        let Request { epoch, step, .. } = *request;
        let factor = || Pace::of(&self.paces.changes, agent, (epoch, step)) * self.paces.draw(agent);
        let unslowed = || Time::from_units((end - start).units() / factor());
        let duration = request.slot.map_or_else(unslowed, |slot| slot.duration);
        RunningStep { agent, epoch, step, act: request.act.clone(), start, duration, end, is_open: false }
    }

    /// Notes the times of a step that has had its last effect.
    pub(super) fn note_closed(&mut self, agent: AgentId, request: &Request, times: (Time, Time)) {
        if let Some(mut continuing) = self.steps.continuing.take() {
            continuing.closed.push(self.running_step(agent, request, times));
            self.steps.continuing = Some(continuing);
        }
    }

    /// Stops the clock until the coordinator has planned again.
    pub(super) fn note_setback(&mut self, agent: AgentId, request: &Request, cause: Cause, details: &str) {
        if let Some(continuing) = &mut self.steps.continuing {
            let refusal = Refusal::new(request, cause, details);
            continuing.setbacks.push(Setback { agent, epoch: request.epoch, refusal });
            self.steps.halted = true;
        }
    }

    /// The doomed step whose start effects this step would use. Taking those back later would corrupt the state, as when a
    /// robot has entered the place that the failing one never left.
    pub(crate) fn doomed_in_the_way(&self, request: &Request) -> Option<StepKey> {
        let mut doomed = self.open.with_keys().filter(|(_, open)| open.begun.is_doomed).peekable();
        doomed.peek()?;
        let action = self.timed.action(&ground_act(&request.act)).ok()?;
        let facts = Reservation::of(&self.timed, &self.state, &action).uses.into_iter();
        let facts = Vec::from_iter(facts.filter_map(|(target, _)| match target {
            Target::Fact(fact) => Some(fact.to_string()),
            Target::Number(_) => None,
        }));
        doomed.find(|(_, open)| facts.iter().any(|fact| open.begun.undo.has_fact(fact))).map(|(key, _)| key)
    }

    /// Lists the steps that go on into the epoch that is being opened.
    pub(super) fn carry_steps_over(&mut self) {
        // The next plan counts on the ends of all listed steps.
        while let Some((key, broken)) = self.first_broken_invariant() {
            self.abort_for(key, &broken);
        }
        let open = self.open.iter().map(|open| &open.begun).map(|begun| RunningStep {
            is_open: true,
            ..self.running_step(begun.agent, &begun.request, (begun.start, begun.end))
        });
        let open = Vec::from_iter(open);
        let Some(continuing) = &mut self.steps.continuing else { return };
        continuing.earlier = continuing.closed.iter().cloned().chain(open).collect();
        continuing.earlier_counts = self.events.counts().to_vec();
        continuing.closed_setbacks = std::mem::take(&mut continuing.setbacks);
        (continuing.opened_at, continuing.is_under_way) = (self.steps.time, false);
    }

    fn first_broken_invariant(&self) -> Option<(StepKey, Violation)> {
        self.open
            .with_keys()
            .find_map(|(key, open)| Some((key, self.timed.invariant(&self.state, &open.action).err()?)))
    }

    pub(super) fn continuity(&self) -> Option<Continuity> {
        let continuing = self.steps.continuing.as_ref()?;
        let listed = continuing.earlier.iter().filter(|_| !continuing.is_under_way);
        // A silent coordinator hears of no setback, and must not take the plan for finished.
        let hides_setbacks = self.steps.halted && self.coordinator_back_at().is_some();
        let is_busy = self.is_busy() || hides_setbacks;
        Some(Continuity {
            running: listed.map(|step| step.as_known_at(continuing.opened_at)).collect(),
            is_busy,
            outages: self.shown_outages(continuing.is_under_way, is_busy),
            setbacks: if hides_setbacks { Vec::new() } else { continuing.setbacks.clone() },
            closed_setbacks: continuing.closed_setbacks.clone(),
            instant_failures: continuing.instant_failures,
            earlier_steps: continuing.earlier_counts.clone(),
        })
    }
}
