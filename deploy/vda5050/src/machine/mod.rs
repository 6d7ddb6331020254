//! The master control of one vehicle. It does no I/O, and time is an argument.
//!
//! The moves of a trip are one order, whose base grows with each step. Any other step is an order of its own, which is
//! sent when the vehicle stands there. So the vehicle cannot drive on after a failed pick, and no update erases the state
//! of an open action. That is why recovery needs no ledger: the vehicle's state is the record.

mod contact;
mod directory;
mod edge_actions;
mod orders;
mod outcomes;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::mem::{Discriminant, discriminant};
use std::sync::Arc;
use std::time::Duration;

use crate::message::{State, excerpt};
use crate::report::{Failure, Reading, Report, Trouble};
use crate::step::{Command, Node, Step, StepKind, Vehicle};
use contact::Contact;
pub(crate) use contact::{Input, Output, Setup};
use orders::{Order, is_own_order};

/// How long a vehicle has to answer at the start, before that is reported.
pub(crate) const STARTUP: Duration = Duration::from_secs(5);
/// A vehicle is observed after so long without a step. Before that, a step or a `recover` is likely to be on its way.
const QUIET: Duration = Duration::from_millis(300);
/// Each observation is journalled, so an idle vehicle's battery is observed only in steps of so many percent.
const BATTERY_STEP: f64 = 5.0;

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
    /// When it began to wait for the vehicle to be ready, to charge, or to drive on.
    waits_since: Option<Duration>,
    /// The vehicle's loads and battery when it was sent.
    loads_before: Option<usize>,
    battery_before: Option<f64>,
    has_charged: bool,
    /// What the vehicle has said of the failed action on its edge.
    action_failure: Option<String>,
}

/// What has been reported last.
#[derive(Debug, Default)]
struct Told {
    trouble: Option<Trouble>,
    /// The step that is in doubt, and why. One that is to be recovered is so already.
    doubt: Option<String>,
    cause: Option<Discriminant<Trouble>>,
    reading: Reading,
}

#[derive(Debug)]
pub(crate) struct Master {
    contact: Contact,
    nodes: Arc<[Node]>,
    /// The targets of moves that the site did not have at the start.
    added_nodes: Vec<Node>,
    steps: VecDeque<Open>,
    order: Option<Order>,
    next_order_at: Duration,
    last_failed: Option<String>,
    /// When the last step ended.
    quiet_since: Duration,
    has_answered: bool,
    told: Told,
    reports: VecDeque<Report>,
}

impl Master {
    pub fn new(vehicle: &Vehicle, setup: Setup) -> Master {
        Master {
            contact: Contact::new(vehicle, setup),
            nodes: vehicle.nodes.clone(),
            added_nodes: Vec::new(),
            steps: VecDeque::new(),
            order: None,
            next_order_at: orders::FIRST_ORDER,
            last_failed: None,
            quiet_since: Duration::ZERO,
            has_answered: false,
            told: Told::default(),
            reports: VecDeque::new(),
        }
    }

    pub fn poll_output(&mut self) -> Option<Output> {
        self.contact.outputs.pop_front()
    }

    pub fn poll_report(&mut self) -> Option<Report> {
        self.reports.pop_front()
    }

    /// How soon [`Master::tick`] should be called.
    pub fn pause(&self, now: Duration) -> Duration {
        let is_at_rest = self.steps.is_empty() && now > (self.quiet_since + QUIET).max(STARTUP);
        Duration::from_millis(if is_at_rest { 1_000 } else { 100 })
    }

    /// The node at which the vehicle stands ready; `None` while it still has an order of this team.
    pub fn standing(&self) -> Result<Option<&Node>, Trouble> {
        let state = self.contact.state()?;
        match self.trouble(&state) {
            Some(trouble) => Err(trouble),
            None => Ok(self.stands_at(&state)),
        }
    }

    pub fn handle(&mut self, now: Duration, input: &Input) {
        self.contact.handle(now, input);
        self.tick(now);
    }

    pub fn command(&mut self, now: Duration, command: Command) {
        match command {
            Command::Start(step) => self.push(step, Stage::Waiting),
            Command::Recover(step) => {
                self.push(step, Stage::Untracked);
                self.told.doubt = self.steps.front().map(|open| open.step.id.clone());
                self.contact.outdate();
            }
            Command::Stop(id) => {
                if let Some(open) = self.steps.iter_mut().find(|open| open.step.id == id) {
                    open.is_stopped = true;
                    open.withhold(Failure::Stopped);
                }
            }
        }
        self.tick(now);
    }

    fn push(&mut self, step: Step, stage: Stage) {
        if step.after.is_none() && !self.steps.is_empty() {
            // A person or an observation has settled the steps that were in doubt.
            self.steps.clear();
            self.order = None;
        }
        if let StepKind::Drive(drive) = &step.kind {
            for node in [&drive.from, &drive.to] {
                if !self.nodes.iter().chain(&self.added_nodes).any(|known| known.place == node.place) {
                    self.added_nodes.push(node.clone());
                }
            }
        }
        let follows_failure = self.follows_failure(&step);
        let mut open = Open {
            step,
            stage,
            is_stopped: false,
            waits_since: None,
            loads_before: None,
            battery_before: None,
            has_charged: false,
            action_failure: None,
        };
        if follows_failure {
            open.follow_failure();
        }
        self.steps.push_back(open);
    }

    fn follows_failure(&self, step: &Step) -> bool {
        step.after.is_some() && step.after == self.last_failed
    }

    pub fn tick(&mut self, now: Duration) {
        self.contact.tick(now, !self.steps.is_empty());
        let state = self.contact.state();
        self.has_answered |= state.is_ok();
        match state {
            Ok(state) => self.follow(now, &state),
            Err(_) if !self.has_answered && now < STARTUP => {}
            Err(trouble) => {
                self.tell_trouble(Some(trouble.clone()));
                self.lose_control(&trouble);
                while let Some(Stage::Withheld(failure)) = self.steps.front().map(|open| open.stage.clone()) {
                    self.end(now, Some(failure), Reading::default());
                }
                self.tell_doubt(Some(trouble));
            }
        }
    }

    fn follow(&mut self, now: Duration, state: &State) {
        self.track_order(now, state);
        let takeover = takeover(state);
        let trouble = self.trouble(state);
        if trouble.is_some() {
            // Before any failure, so that no step is granted in reply to that.
            self.tell_trouble(trouble.clone());
        }
        self.note_failed_edge_actions(state);
        self.end_steps(now, state, trouble.as_ref());
        self.cancel_halted_order(now, state, trouble.is_some());
        // A vehicle at no node leaves open how far it has come.
        let doubt = takeover.or(trouble.clone().filter(|it| matches!(it, Trouble::NotAtNode(_))));
        if let Some(trouble) = &doubt {
            self.lose_control(trouble);
        }
        if trouble.is_none() {
            self.send_steps(now, state);
        }
        if doubt.is_some() || !state.stands() || state.battery.charging {
            self.tell_doubt(doubt);
        }
        self.observe(now, state);
        self.tell_trouble(trouble);
    }

    fn stands_at(&self, state: &State) -> Option<&Node> {
        state.stands().then(|| state.locate(self.nodes.iter().chain(&self.added_nodes)))?
    }

    /// Why the vehicle takes no order.
    fn trouble(&self, state: &State) -> Option<Trouble> {
        let trouble = if let Some(takeover) = takeover(state) {
            takeover
        } else if state.is_emergency_stopped() {
            Trouble::EmergencyStop
        } else if state.paused {
            Trouble::Paused
        } else if state.stands() && self.stands_at(state).is_none() {
            Trouble::NotAtNode(state.whereabouts())
        } else {
            return None;
        };
        Some(trouble)
    }

    /// The open steps fall into doubt. A person may then settle them unnoticed, so none of them is sent any more.
    fn lose_control(&mut self, trouble: &Trouble) {
        self.steps.iter_mut().for_each(|open| open.withhold(Failure::Unavailable(trouble.clone())));
        self.lose_track();
    }

    /// Ends the first step.
    fn end(&mut self, now: Duration, failure: Option<Failure>, reading: Reading) {
        let Some(Open { step, stage, .. }) = self.steps.pop_front() else { return };
        if failure.is_some() {
            self.steps.iter_mut().for_each(Open::follow_failure);
            self.last_failed = Some(step.id.clone());
        }
        match (&step.kind, &failure) {
            // If it was settled otherwise meanwhile, the end is ignored.
            _ if self.told.doubt.is_some() || stage == Stage::Untracked => {
                self.told.reading = Reading::default()
            }
            (StepKind::Drive(drive), None) => self.told.reading.place = Some(drive.to.place.clone()),
            _ if reading.place.is_some() => self.told.reading.place.clone_from(&reading.place),
            _ => {}
        }
        self.told.reading.battery = reading.battery;
        self.told.doubt = None;
        self.quiet_since = now;
        if !self.steps.iter().any(|open| matches!(open.stage, Stage::Sent(_))) {
            self.order = None;
        }
        self.reports.push_back(Report::Ended { id: step.id, failure, reading });
    }

    fn observe(&mut self, now: Duration, state: &State) {
        if !self.steps.is_empty() || now < self.quiet_since + QUIET {
            return;
        }
        let place = self.stands_at(state).map(|node| node.place.clone());
        let told = &mut self.told.reading;
        let is_news = |level: &f64| told.battery.is_none_or(|old| (level - old).abs() >= BATTERY_STEP);
        let place = place.filter(|place| told.place.as_ref() != Some(place));
        let news = Reading { place, battery: state.battery.percent.filter(is_news) };
        if news != Reading::default() {
            told.place = news.place.clone().or(told.place.take());
            told.battery = news.battery.or(told.battery);
            self.reports.push_back(Report::Observed(news));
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

/// Why an order that the vehicle has may never end, or end otherwise than it says.
fn takeover(state: &State) -> Option<Trouble> {
    if !state.is_automatic() {
        return Some(Trouble::Mode(excerpt(&state.operating_mode)));
    }
    if let Some(error) = state.blocking_error() {
        return Some(Trouble::Error(error.to_string()));
    }
    let is_foreign = !state.is_idle() && !state.order_id.is_empty() && !is_own_order(&state.order_id);
    is_foreign.then(|| Trouble::ForeignOrder(excerpt(&state.order_id)))
}

impl Open {
    /// Keeps it from being sent, if it is not too late for that.
    fn withhold(&mut self, failure: Failure) {
        if self.stage == Stage::Waiting {
            self.stage = Stage::Withheld(failure);
        }
    }

    /// A move fails only when the vehicle stands, so no later one can happen. Work that may have been sent needs proof.
    fn follow_failure(&mut self) {
        let is_untracked_move =
            self.stage == Stage::Untracked && matches!(self.step.kind, StepKind::Drive(_));
        if is_untracked_move || self.stage == Stage::Waiting {
            self.stage = Stage::Withheld(Failure::Predecessor);
        }
    }
}
