//! The master control of one vehicle. It does no I/O, and time is an argument.
//!
//! The vehicle's state is the truth. [`Master::compare`] compares each state with the world state, and all
//! else follows from that comparison: what is observed, how steps end, and whether an order is sent.
//!
//! The moves of a trip are one order, whose base grows with each step. Any other step is an order of its own, which is
//! sent when the vehicle stands there. So the vehicle cannot drive on after a failed pick, and no update erases the state
//! of an open action. That is why the recovery of steps needs no ledger: the vehicle's state is the record.
//!
//! The driver passes in MQTT events, the robot's [`Command`]s and ticks, and takes out messages for the
//! broker and [`Report`]s for the robot. The *belief* is what the world state says about this robot. The
//! *tracked* order is the one whose progress is being followed. A step is *untracked* if it may have been
//! sent and is not in that order, as after a restart, a loss of contact or a takeover by staff.

mod charging;
mod comparison;
mod contact;
mod directory;
mod floor;
mod halts;
mod hold;
mod ids;
mod orders;
mod outcomes;
mod pause_requests;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::mem::{Discriminant, discriminant};
use std::time::Duration;

use crate::message::{State, VehicleError};
use crate::report::{Failure, Reading, Report, Trouble};
use crate::step::{Belief, Command, Step, StepKind, Vehicle};
use charging::{Charge, Supply};
use contact::Contact;
pub(crate) use contact::{Input, Output, Setup};
use floor::Floor;
use halts::{Cancellation, Halt};
use hold::Hold;
use orders::{ACCEPTANCE, Order, WorkForm};

/// How long a vehicle has to answer at the start, before that is reported.
pub(crate) const STARTUP: Duration = Duration::from_secs(5);

/// How far a step has come.
#[derive(Clone, Debug, PartialEq)]
enum Stage {
    /// It has not been sent yet.
    Waiting,
    /// It is part of the tracked order, and ends at the node with this sequence id.
    Sent(u64),
    /// It may have been sent. The vehicle's state has to show what became of it.
    Untracked,
    /// The vehicle does not have it and never will.
    Withheld(Failure),
}

#[derive(Debug)]
struct Open {
    step: Step,
    stage: Stage,
    is_stopped: bool,
    /// When it began to wait for the vehicle to be ready, to charge, or to show its action or load.
    waits_since: Option<Duration>,
    charge: Option<Charge>,
    /// This process has sent it.
    was_sent: bool,
    /// When it was sent, the vehicle's last node was the first of an order.
    was_at_first_node: bool,
    /// Since when it has been the first step, and may have been sent.
    runs_since: Option<Duration>,
    /// The vehicle has listed its action.
    was_listed: bool,
    /// The vehicle has left the automatic modes during this work, so staff may complete it.
    was_taken_over: bool,
    /// What the vehicle has said of the failed action on its edge.
    action_failure: Option<String>,
    /// The likely reason why the vehicle has neither taken nor rejected it.
    unanswered: Option<Failure>,
}

/// What has become of the first open step.
enum Outcome {
    Open,
    Done,
    Failed(Failure),
    /// Only a person, or a later state, can tell.
    Unknown(Trouble),
}

/// What has been reported.
#[derive(Debug, Default)]
struct Told {
    trouble: Option<Trouble>,
    /// The step that is in doubt, and why. One that is to be recovered is so already.
    doubt: Option<String>,
    cause: Option<Discriminant<Trouble>>,
    battery: Option<f64>,
    /// The steps that have ended, until the world state shows that.
    ended: Vec<String>,
    is_surveyed: bool,
}

#[derive(Debug)]
pub(crate) struct Master {
    contact: Contact,
    floor: Floor,
    /// What the world state last said about the robot, updated with what has been reported since.
    belief: Option<Belief>,
    steps: VecDeque<Open>,
    last_failed: Option<String>,
    order: Option<Order>,
    next_order_at: Duration,
    /// The time by which the vehicle will have taken or rejected every untracked order. Zero if it has taken
    /// a later order.
    decided_at: Duration,
    work_form: WorkForm,
    /// The errors that the vehicle has shown ever since before its order.
    old_errors: Vec<VehicleError>,
    halt: Option<Halt>,
    cancellation: Option<Cancellation>,
    hold: Hold,
    field_violated_at: Option<Duration>,
    /// The level beyond which the battery did not rise when it was last charged to the end.
    plateau: Option<f64>,
    supply: Supply,
    can_charge: bool,
    /// A step has been withheld since the battery fell to its critical level, and no charge has followed.
    has_told_low_battery: bool,
    has_answered: bool,
    told: Told,
    reports: VecDeque<Report>,
}

impl Master {
    pub fn new(vehicle: &Vehicle, setup: Setup) -> Master {
        Master {
            contact: Contact::new(vehicle, setup),
            floor: Floor::of(vehicle),
            belief: None,
            steps: VecDeque::new(),
            last_failed: None,
            order: None,
            next_order_at: Duration::ZERO,
            decided_at: Duration::ZERO,
            work_form: WorkForm::OneNode,
            old_errors: Vec::new(),
            halt: None,
            cancellation: None,
            hold: Hold::default(),
            field_violated_at: None,
            plateau: None,
            supply: Supply::default(),
            can_charge: vehicle.can_charge,
            has_told_low_battery: false,
            has_answered: false,
            told: Told::default(),
            reports: VecDeque::new(),
        }
    }

    pub fn poll_output(&mut self) -> Option<Output> {
        self.contact.outputs.pop_front()
    }

    pub(crate) fn poll_report(&mut self) -> Option<Report> {
        self.reports.pop_front()
    }

    /// How soon [`Master::tick`] should be called.
    pub fn pause(&self, now: Duration) -> Duration {
        let is_at_rest = self.steps.is_empty() && self.halt.is_none() && !self.hold.is_on() && now > STARTUP;
        Duration::from_millis(if is_at_rest { 1_000 } else { 100 })
    }

    /// The place at which the vehicle stands ready; `None` while it still has an order of this team.
    pub fn standing(&self, now: Duration) -> Result<Option<String>, Trouble> {
        let seen = self.compare(now, &*self.contact.state()?)?;
        seen.trouble.map_or(Ok(seen.node.map(|node| node.place)), Err)
    }

    pub fn handle(&mut self, now: Duration, input: &Input) {
        self.contact.handle(now, input);
        self.tick(now);
    }

    pub fn command(&mut self, now: Duration, command: Command) {
        match command {
            Command::World(belief) => self.believe(belief),
            Command::Start(step) => self.push(step, Stage::Waiting),
            Command::Recover(step) => {
                self.push(step, Stage::Untracked);
                self.told.doubt = self.steps.front().map(|open| open.step.id.clone());
                // The process before this one may have sent it just now.
                self.decided_at = now + ACCEPTANCE;
                self.contact.outdate();
            }
            Command::Stop(id) => {
                if let Some(open) = self.steps.iter_mut().find(|open| open.step.id == id) {
                    open.is_stopped = true;
                    open.withhold(Failure::Stopped);
                }
            }
            Command::Hold => self.wish_hold(),
            Command::Proceed => self.wish_proceed(),
        }
        self.tick(now);
    }

    fn believe(&mut self, belief: Belief) {
        self.told.ended.retain(|id| belief.steps.contains(id));
        if !self.told.ended.is_empty() {
            // This world state predates an end that was reported, and a newer one will follow.
            return;
        }
        if self.steps.iter().any(|open| !belief.steps.contains(&open.step.id)) {
            // A person or an observation has settled a step that was in doubt.
            self.lose_track();
            self.steps.retain(|open| belief.steps.contains(&open.step.id));
            self.cancellation = None;
            self.told.battery = None;
        }
        self.belief = Some(belief);
    }

    /// Whether it has been told of every step that the world state has open.
    fn knows_all_steps(&self) -> bool {
        let is_known = |id: &String| self.steps.iter().any(|open| open.step.id == *id);
        self.belief.as_ref().is_some_and(|belief| belief.steps.iter().all(is_known))
    }

    /// Whether it is certain that no open step accounts for what the vehicle does.
    fn has_no_sent_step(&self) -> bool {
        self.knows_all_steps() && !self.steps.iter().any(Open::may_be_sent)
    }

    fn push(&mut self, step: Step, stage: Stage) {
        if step.kind.drive().is_some() {
            step.kind.nodes().for_each(|node| self.floor.add(node));
        }
        let follows_failure = step.after.is_some() && step.after == self.last_failed;
        let mut open = Open {
            step,
            stage,
            is_stopped: false,
            waits_since: None,
            charge: None,
            was_sent: false,
            was_at_first_node: false,
            runs_since: None,
            was_listed: false,
            was_taken_over: false,
            action_failure: None,
            unanswered: None,
        };
        if follows_failure {
            open.follow_failure();
        }
        self.steps.push_back(open);
    }

    pub fn tick(&mut self, now: Duration) {
        self.contact.tick(now, !self.steps.is_empty());
        let state = self.contact.state();
        self.has_answered |= state.is_ok();
        if !self.has_answered && now < STARTUP {
            return;
        }
        self.follow_hold(now, state.as_deref());
        if let Err(trouble) = state.and_then(|state| self.follow(now, &state)) {
            self.halt = None;
            self.tell_trouble(Some(trouble.clone()));
            self.lose_control(&trouble);
            while let Some(Stage::Withheld(failure)) = self.steps.front().map(|open| open.stage.clone()) {
                self.end(Some(failure), Reading::default());
            }
            self.tell_doubt(Some(trouble));
        }
        if !self.told.is_surveyed && (self.knows_all_steps() || self.belief.is_some() && now >= STARTUP) {
            self.told.is_surveyed = true;
            self.reports.push_back(Report::Surveyed);
        }
    }

    fn follow(&mut self, now: Duration, state: &State) -> Result<(), Trouble> {
        let mut seen = self.compare(now, state)?;
        self.field_violated_at = state.safety.field_violation.then(|| self.field_violated_at.unwrap_or(now));
        self.watch_supply(state);
        if seen.doubt.is_none() {
            self.track_order(now, state);
        }
        self.note_failed_edge_actions(state);
        self.watch_for_halt(now, state);
        // Until all open steps are known, a difference may be their work.
        let is_informed = self.knows_all_steps();
        let unknown = loop {
            if seen.trouble.is_some() && (is_informed || !matches!(seen.trouble, Some(Trouble::Load { .. })))
            {
                // Report the trouble before any failure, so that no step is granted in reply to the failure.
                self.tell_trouble(seen.trouble.clone());
            }
            let battery = state.battery.percent;
            match self.outcome(now, state, &seen) {
                Outcome::Open => break None,
                Outcome::Unknown(trouble) => break Some(trouble),
                Outcome::Done => self.end(None, Reading { place: None, battery }),
                Outcome::Failed(failure) => {
                    self.end(Some(failure), Reading { place: seen.occupied, battery })
                }
            }
            seen = self.compare(now, state)?;
        };
        if let Some(trouble) = &seen.doubt {
            self.lose_control(trouble);
        }
        if seen.doubt.is_some() && !self.hold.is_on() {
            self.return_to_node(now, state, &seen);
        }
        if seen.trouble.is_none() && !self.hold.is_on() {
            self.send_steps(now, state, &seen);
        }
        let doubt = seen.doubt.or(unknown);
        if doubt.is_some() || !state.stands() || self.is_charging_for_step(state) {
            self.tell_doubt(doubt);
        }
        if is_informed {
            if seen.news != Reading::default() {
                self.note(&seen.news);
                self.reports.push_back(Report::Observed(seen.news));
            }
            // Report availability after the observation, so that no step is granted from the old place.
            self.tell_trouble(seen.trouble);
        }
        Ok(())
    }

    /// The open steps fall into doubt. A person may then settle them unnoticed, so none of them is sent any more.
    fn lose_control(&mut self, trouble: &Trouble) {
        self.steps.iter_mut().for_each(|open| open.withhold(Failure::Unavailable(trouble.clone())));
        self.lose_track();
    }

    /// Ends the first step.
    fn end(&mut self, failure: Option<Failure>, reading: Reading) {
        let Some(Open { step, .. }) = self.steps.pop_front() else { return };
        if failure.is_some() {
            self.steps.iter_mut().for_each(Open::follow_failure);
            self.last_failed = Some(step.id.clone());
        }
        // The team takes the vehicle for recharged, although the charge may have ended at the critical level.
        self.has_told_low_battery &= failure.is_some() || !step.kind.is_charge();
        if let Some(belief) = &mut self.belief {
            belief.steps.retain(|id| *id != step.id);
            match &step.kind {
                _ if failure.is_some() => {}
                StepKind::Drive(drive) => belief.places = vec![drive.to.place.clone()],
                StepKind::Work(work) => belief.loads = belief.loads.map(|loads| loads + work.load_change),
            }
        }
        self.note(&reading);
        self.told.doubt = None;
        self.told.ended.push(step.id.clone());
        if !self.steps.iter().any(|open| matches!(open.stage, Stage::Sent(_))) {
            self.order = None;
        }
        if self.steps.is_empty() {
            self.cancellation = None;
        }
        self.reports.push_back(Report::Ended { id: step.id, failure, reading });
    }

    /// Updates the belief with a reading that is being reported, as the world state will.
    fn note(&mut self, reading: &Reading) {
        self.told.battery = reading.battery.or(self.told.battery);
        if let (Some(belief), Some(place)) = (&mut self.belief, &reading.place) {
            belief.places = vec![place.clone()];
        }
    }

    fn tell_trouble(&mut self, trouble: Option<Trouble>) {
        // The position of a vehicle that stands between nodes may jitter.
        let is_same = match (&trouble, &self.told.trouble) {
            (Some(Trouble::NotAtNode(_)), Some(Trouble::NotAtNode(_))) => true,
            (new, old) => new == old,
        };
        if !is_same {
            self.told.trouble.clone_from(&trouble);
            self.reports.push_back(Report::Available(trouble));
        }
    }

    /// Puts the first step in doubt, and with it the others; or says that it is running after all.
    fn tell_doubt(&mut self, doubt: Option<Trouble>) {
        let Some(id) = self.steps.front().map(|open| open.step.id.clone()) else { return };
        let is_told = self.told.doubt.as_ref() == Some(&id);
        match doubt {
            Some(trouble) if !is_told || self.told.cause != Some(discriminant(&trouble)) => {
                self.told.cause = Some(discriminant(&trouble));
                self.told.doubt = Some(id.clone());
                self.reports.push_back(Report::Unknown(id, trouble));
            }
            None if is_told => {
                self.told.doubt = None;
                self.reports.extend(self.steps.iter().map(|open| Report::Running(open.step.id.clone())));
            }
            _ => {}
        }
    }
}

impl Open {
    fn may_be_sent(&self) -> bool {
        matches!(self.stage, Stage::Sent(_) | Stage::Untracked)
    }

    /// Whether it is in the tracked order, and ends at this sequence id or later.
    fn is_sent_from(&self, sequence: u64) -> bool {
        matches!(self.stage, Stage::Sent(end) if end >= sequence)
    }

    /// Keeps it from being sent, if it is not too late for that.
    fn withhold(&mut self, failure: Failure) {
        if self.stage == Stage::Waiting {
            self.stage = Stage::Withheld(failure);
        }
    }

    /// Withholds this step after an earlier one has failed. A move fails only when the vehicle stands, so no
    /// later move can happen. Work that may have been sent stays open until the state shows its outcome.
    fn follow_failure(&mut self) {
        let is_untracked_move = self.stage == Stage::Untracked && self.step.kind.drive().is_some();
        if is_untracked_move || self.stage == Stage::Waiting {
            self.stage = Stage::Withheld(Failure::Predecessor);
        }
    }
}
