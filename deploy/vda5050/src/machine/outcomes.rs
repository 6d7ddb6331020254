//! What the vehicle's state says about the first open step. A step is done only if it says so.

use std::time::Duration;

use super::orders::{is_own_order, level_in_order, shows_order_of};
use super::{Master, Open, Stage, takeover};
use crate::message::{ActionStatus, State};
use crate::report::{Failure, Reading, Report, Trouble};
use crate::step::{Action, Drive, Node, StepKind, Work};

/// How long a step waits for a vehicle that has no trouble and still cannot be sent an order.
const READINESS: Duration = Duration::from_secs(30);
/// How long after `startCharging` the vehicle must say that it charges.
const CHARGER: Duration = Duration::from_secs(10);
/// Levels are rounded, in percent.
const LEVEL_ROUNDING: f64 = 0.5;
/// A vehicle that stops charging by itself within so many percent of the target is charged.
const LEVEL_MARGIN: f64 = 5.0;

enum Outcome {
    Open,
    Done,
    Failed(Failure),
    /// Only a person can tell.
    Unknown,
}

impl Master {
    pub(super) fn end_steps(&mut self, now: Duration, state: &State, trouble: Option<&Trouble>) {
        while let Some(first) = self.steps.front() {
            let outcome = match (first.stage.clone(), first.step.kind.clone()) {
                (Stage::Withheld(failure), _) => Outcome::Failed(failure),
                (Stage::Waiting, kind) => self.waiting(now, &kind, state, trouble),
                (Stage::Sent(_), StepKind::Drive(_)) => self.tracked_move(state),
                (Stage::Untracked, StepKind::Drive(drive)) => self.untracked_move(now, &drive, state),
                (Stage::Sent(_) | Stage::Untracked, StepKind::Work(work)) => self.work(now, &work, state),
            };
            let battery = state.battery.percent;
            match outcome {
                Outcome::Open => return,
                Outcome::Done => self.end(now, None, Reading { place: None, battery }),
                Outcome::Failed(failure) => {
                    let place = self.stands_at(state).map(|node| node.place.clone());
                    self.end(now, Some(failure), Reading { place, battery });
                }
                Outcome::Unknown => {
                    let forgotten =
                        self.steps.drain(..).map(|it| Report::Unknown(it.step.id, Trouble::Forgotten));
                    self.reports.extend(forgotten);
                    self.order = None;
                    self.told.doubt = None;
                }
            }
        }
    }

    fn waiting(
        &mut self,
        now: Duration,
        kind: &StepKind,
        state: &State,
        trouble: Option<&Trouble>,
    ) -> Outcome {
        if let Some(trouble) = trouble {
            return Outcome::Failed(Failure::Unavailable(trouble.clone()));
        }
        if let (Some(node), Some(origin)) = (self.stands_at(state), kind.origin())
            && node.place != origin.place
        {
            return Outcome::Failed(Failure::Elsewhere(node.place.clone()));
        }
        if matches!(kind, StepKind::Drive(drive) if state.edge_for(drive).is_none()) {
            return Outcome::Failed(Failure::UnknownLoad);
        }
        match now >= *self.steps[0].waits_since.get_or_insert(now) + READINESS {
            true => Outcome::Failed(Failure::NotReady),
            false => Outcome::Open,
        }
    }

    fn tracked_move(&mut self, state: &State) -> Outcome {
        let is_passed = |open: &Open| match (&open.step.kind, &open.stage) {
            (StepKind::Drive(drive), Stage::Sent(end)) => state.has_just_passed(&drive.to, *end),
            _ => false,
        };
        let is_shown = self.order.as_ref().is_some_and(|order| order.id == state.order_id);
        let has_failed = self.steps[0].action_failure.is_some();
        if is_shown && !has_failed && self.steps.iter().any(is_passed) {
            return Outcome::Done;
        }
        if has_failed || self.is_cancelled(state) {
            self.lose_track();
        }
        Outcome::Open
    }

    /// The vehicle finishes whatever base it has. Where it then stands shows which moves it has made.
    fn untracked_move(&mut self, now: Duration, drive: &Drive, state: &State) -> Outcome {
        let is_begun_work =
            |open: &Open| matches!(open.step.kind, StepKind::Work(_)) && shows_order_of(state, &open.step);
        if self.steps.iter().any(is_begun_work) {
            return Outcome::Done;
        }
        if !state.stands() || takeover(state).is_some() || !self.contact.require_current(now) {
            return Outcome::Open;
        }
        let Some(Node { place, .. }) = self.stands_at(state) else { return Outcome::Open };
        if let Some(words) = &self.steps[0].action_failure {
            return Outcome::Failed(Failure::Action(words.clone()));
        }
        let ends_here = |open: &Open| {
            open.stage == Stage::Untracked
                && matches!(&open.step.kind, StepKind::Drive(it) if it.to.place == *place)
        };
        match *place != drive.from.place && self.steps.iter().any(ends_here) {
            true => Outcome::Done,
            false => Outcome::Failed(Failure::Elsewhere(place.clone())),
        }
    }

    fn work(&mut self, now: Duration, work: &Work, state: &State) -> Outcome {
        let first = &self.steps[0];
        let is_shown = shows_order_of(state, &first.step);
        let action = state.actions().find(|action| action.action_id == first.step.id);
        match action.map(|action| (action, action.action_status)) {
            Some((action, ActionStatus::Failed)) => Outcome::Failed(Failure::Action(state.explain(action))),
            Some((_, status)) if work.action.action_type == Action::CHARGE => {
                self.charge(now, work, status, state)
            }
            Some((_, ActionStatus::Finished)) => Outcome::Done,
            Some((_, ActionStatus::Open)) => Outcome::Open,
            None if !is_shown && first.stage != Stage::Untracked => Outcome::Open,
            None if !state.stands() || takeover(state).is_some() => Outcome::Open,
            None if !self.contact.require_current(now) => Outcome::Open,
            // No order follows open work, so this one is older.
            None if !is_shown && is_own_order(&state.order_id) => Outcome::Failed(Failure::NotTaken),
            None => self.forgotten_work(work, state),
        }
    }

    /// The vehicle was restarted. A pick that it may have made is never failed, since it would be repeated.
    fn forgotten_work(&self, work: &Work, state: &State) -> Outcome {
        let is_there = self.stands_at(state).zip(work.at.as_ref()).is_some_and(|(a, b)| a.place == b.place);
        let loads = self.steps[0].loads_before.zip(state.load_count()).filter(|_| is_there);
        match (work.action.action_type.as_str(), loads) {
            (Action::PICK, Some((before, now))) if now > before => Outcome::Done,
            (Action::DROP, Some((before, now))) if now < before => Outcome::Done,
            (Action::CHARGE, _) => Outcome::Failed(Failure::NotCharged(state.battery.percent.unwrap_or(0.0))),
            _ => Outcome::Unknown,
        }
    }

    /// `startCharging` finishes when charging begins. The step lasts until the level is reached and charging has stopped.
    fn charge(&mut self, now: Duration, work: &Work, status: ActionStatus, state: &State) -> Outcome {
        let first = &mut self.steps[0];
        let level = state.battery.percent.unwrap_or(0.0);
        let before = *first.battery_before.get_or_insert_with(|| level_in_order(state).unwrap_or(level));
        let missing = work.refill.target(before) - level;
        let is_reached = missing <= LEVEL_ROUNDING;
        if state.battery.charging {
            first.has_charged = true;
            if (is_reached || first.is_stopped) && state.is_automatic() {
                self.contact.stop_charging(now);
            }
            return Outcome::Open;
        }
        if status == ActionStatus::Open {
            return Outcome::Open;
        }
        // It may have charged while nobody watched.
        let may_have_charged = first.has_charged || first.stage == Stage::Untracked;
        if is_reached || may_have_charged && missing <= LEVEL_MARGIN {
            return Outcome::Done;
        }
        match first.has_charged || now >= *first.waits_since.get_or_insert(now) + CHARGER {
            true => Outcome::Failed(Failure::NotCharged(level)),
            false => Outcome::Open,
        }
    }
}
