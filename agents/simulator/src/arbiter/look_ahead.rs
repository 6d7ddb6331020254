//! Steps that an executor is granted while its robot still moves, so that a vehicle need not brake at every place.
//!
//! Such a step is checked in the state that the robot's own open steps will leave, and has its reservations from then on.
//! So it depends on no other robot, and the robot can stop anywhere in its queue. A grant is never withdrawn, and a
//! step that cannot be granted ahead is not refused: it is judged as usual when its turn comes.
//!
//! A step's *reservations* are the facts and numbers that it reads and writes. It is granted ahead only if
//! they clash with those of no other robot's open step. A queued step becomes *void* when a step before it
//! fails.

use lamma_pddl::Name;
use lamma_pddl::durative::Moment;
use lamma_protocol::message::{Cause, Gate, Request};
use lamma_protocol::status::Session;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Awaited, MAX_AHEAD, Stage};

use super::Arbiter;
use super::journal::Recording;
use crate::open_step::{Begun, OpenStep, Undo, ends_by_itself, ground_act};
use crate::open_steps::StepKey;
use crate::reservation::Reservation;
use crate::trial::{self, Trial};

impl Arbiter {
    /// The robot's open steps, in their order.
    pub(super) fn steps_of(&self, agent: AgentId) -> impl DoubleEndedIterator<Item = &OpenStep> {
        self.open.of_agent(agent).map(move |key| &self.open[key])
    }

    /// The steps that must end before this one begins.
    pub(super) fn steps_before(&self, key: StepKey) -> impl Iterator<Item = &OpenStep> {
        let own = &self.open[key].begun;
        let is_earlier = move |other: &StepKey| own.stage != Stage::Running && *other < key;
        self.open.of_agent(own.agent).take_while(is_earlier).map(move |other| &self.open[other])
    }

    /// Whether the request is for the step that follows the attempt `after`, and waits for nothing else.
    pub(super) fn follows(&self, agent: AgentId, request: &Request, after: &str) -> bool {
        let is_open = |gate: &Gate| gate.agent == agent || self.is_open(*gate);
        if request.epoch != self.epoch || self.steps.draining.is_some() || !request.gates.iter().all(is_open)
        {
            return false;
        }
        let own: Vec<&Begun> = self.steps_of(agent).map(|open| &open.begun).collect();
        // A vehicle may drive on after a failed pick, but not after a move that has failed.
        let is_awaited_move = |last: &&Begun| {
            last.attempt.as_ref().is_some_and(|attempt| attempt.id == after)
                && self.moves.contains(&Name::new(&last.request.act.action))
        };
        let goes_on = |begun: &&Begun| {
            begun.attempt.as_ref().is_some_and(|attempt| attempt.doubt.is_none() && !attempt.stop)
                && !begun.on_clock
                && ends_by_itself(&begun.request)
        };
        let next = self.progress[agent.index()].index() + own.iter().filter(|begun| begun.awaited).count();
        own.last().is_some_and(is_awaited_move)
            && own.len() < MAX_AHEAD
            && own.iter().all(goes_on)
            && request.step.index() == next
            && !self.is_answered(agent, request)
            && !self.events.is_due(agent)
            && self.is_free_of_time(request)
            && self.crew_to_tell(agent, &request.act).is_empty()
    }

    /// Whether the step needs no clock, and no happening that is still to come.
    fn is_free_of_time(&self, request: &Request) -> bool {
        let Some(slot) = request.slot else { return true };
        // Bringing a literal about now might be too early for the steps before.
        let is_past = |awaited: &Awaited| match *awaited {
            Awaited::Literal(index) => {
                index < self.steps.literals || self.steps.literals_ahead.contains(&index)
            }
            Awaited::Begin(_) | Awaited::End(_) | Awaited::Earlier(_) | Awaited::LiteralsUntil(_) => true,
        };
        self.clocked_slot(request).is_none()
            && ends_by_itself(request)
            && request.waits.begin.iter().all(is_past)
            && self.may_begin(request, slot)
    }

    /// Grants a step that [follows](Arbiter::follows) the robot's open ones, if it is safe. If not, nothing changes.
    pub(super) fn queue(
        &mut self,
        recording: &Recording,
        agent: AgentId,
        request: &Request,
        session: Session,
    ) {
        if self.objection(agent, request, Some(session)).is_some() {
            return;
        }
        let Some(mut open) = self.try_out(|arbiter, trial| arbiter.queued_step(trial, agent, request)) else {
            return;
        };
        let times = (open.begun.start, open.begun.end);
        if self.may_end(&open.action, times, agent, None).is_err() {
            return;
        }
        self.requested += 1;
        self.events.judged(agent);
        open.begun.attempt = Some(self.new_attempt(agent, request, session, open.duration()));
        self.open.push(open);
        self.note_last_slot(request);
        self.changed(recording);
    }

    /// The step, if it can begin after the robot's open ones and clashes with those of no other robot.
    fn queued_step(&self, trial: &mut Trial, agent: AgentId, request: &Request) -> Option<OpenStep> {
        let last = self.steps_of(agent).next_back()?;
        self.steps_of(agent).for_each(|open| trial.finish(&self.timed, open));
        let action = self.timed.action(&ground_act(&request.act)).ok()?;
        // The robot's open steps may make an object fit the description in a rule.
        let is_forbidden = self.rule_against(trial.state(), &request.act).is_some();
        if is_forbidden || self.unseen_fact(trial.state(), &action).is_some() {
            return None;
        }
        let reserved = Reservation::of(&self.timed, trial.state(), &action);
        let is_other = |open: &OpenStep| open.begun.agent != agent;
        if self.steps_sharing_members(agent, &request.act).any(is_other)
            || self.open.clashing(&reserved).any(|key| is_other(&self.open[key]))
        {
            return None;
        }
        let duration = self.duration_in(trial.state(), request, &action).ok()?;
        let start = Time::from_units(self.time_of(agent, request));
        let start = if request.slot.is_some() { start } else { start.max(last.begun.end) };
        self.start_effects(trial, &action, duration, duration).ok()?;
        let begun = Begun {
            stretch: None,
            crew: Vec::new(),
            agent,
            request: request.clone(),
            start,
            end: start + Time::from_units(duration),
            reached: start,
            on_clock: false,
            awaited: true,
            undo: Undo::default(),
            attempt: None,
            observed: Vec::new(),
            stage: Stage::Queued,
            is_disturbed: false,
            repetitions: Vec::new(),
            is_doomed: false,
        };
        Some(OpenStep { begun, action, reserved })
    }

    /// Begins the robot's next queued step, after the step before it has succeeded.
    pub(super) fn begin_next(&mut self, agent: AgentId) {
        let first = self.open.of_agent(agent).next();
        if let Some(key) = first.filter(|&key| self.open[key].begun.stage == Stage::Queued) {
            self.begin_queued(key);
        }
    }

    /// Applies the start effects whatever the conditions say: the executor has the step already.
    pub(super) fn begin_queued(&mut self, key: StepKey) {
        let change = self.try_out(|arbiter, trial| {
            let open = &arbiter.open[key];
            open.action.is_durative().then(|| trial.force(&arbiter.timed, open, Moment::Start))
        });
        let change = change.unwrap_or_default();
        let undo = Undo::of(&self.state, &change);
        trial::apply(&mut self.state, &change);
        let begun = self.open[key].begun.clone();
        self.write_begun(&begun, &change);
        self.follow(begun.start, begun.start, &change);
        self.open.update(key, |begun| {
            begun.is_disturbed |= begun.stage == Stage::Void;
            begun.stage = Stage::Running;
            begun.undo = undo;
        });
    }

    /// Voids the robot's queued steps after a failure. Its vehicle may still be rolling, so they keep their
    /// reservations.
    pub(super) fn void_queue(&mut self, agent: AgentId) {
        let mut awaited = None;
        self.open.for_agent(agent, |open| {
            if open.begun.stage == Stage::Queued {
                open.begun.stage = Stage::Void;
                open.ask_to_stop();
                if std::mem::take(&mut open.begun.awaited) {
                    awaited.get_or_insert_with(|| open.begun.request.clone());
                }
            }
        });
        // The failed step was of an earlier epoch, and its own refusal tells the present plan nothing.
        if let Some(request) = awaited {
            self.refuse(agent, &request, Cause::Precondition, "the previous step failed");
        }
    }

    /// The executor has given up a void step.
    pub(super) fn drop_void(&mut self, key: StepKey, observed: &[String]) {
        let agent = self.open.remove(key).begun.agent;
        self.steps.disturbances += 1;
        self.observed_by(agent, observed);
    }
}
