//! How the master control of a VDA 5050 vehicle follows a charging step, and stops a charge before the next
//! order. The action `startCharging` finishes when charging begins, but its step lasts until charging has
//! stopped: at the target level, or on a *plateau*, where the level no longer rises.
//!
//! A vehicle may also charge unasked: on the contacts of its parking place, or on a lane. Some take no order
//! while they charge, and others have no `stopCharging`. So a vehicle that stands and charges is asked to
//! stop, and gets its order even if it keeps charging.

use std::time::Duration;

use super::ids::level_in_order;
use super::{Master, Outcome, Stage};
use crate::message::{ActionStatus, Charging, Scope, State};
use crate::report::{Failure, Trouble};
use crate::step::{StepKind, Work};

/// How long after `startCharging` the vehicle must say that it charges.
const CHARGER: Duration = Duration::from_secs(10);
/// How far a reported battery level may be off by rounding, in percent.
const LEVEL_ROUNDING: f64 = 0.5;
/// A vehicle that stops charging by itself within this many percent of the target is charged.
const LEVEL_MARGIN: f64 = 5.0;
/// The level is on a plateau once it has not risen for as long as this many percent have taken so far.
/// `PLATEAU_TIMES` bounds that wait. A shorter wait would end a slow charge early, and a longer one keeps a
/// full vehicle idle.
const PLATEAU_PERCENT: f64 = 5.0;
const PLATEAU_TIMES: (Duration, Duration) = (Duration::from_secs(30), Duration::from_secs(600));
/// How often `stopCharging` is sent in vain before the vehicle is taken to ignore it. Fewer would take a lost message
/// for that, and more would delay such a vehicle's start.
const STOP_REQUESTS: u32 = 3;

/// What is known of the charging that goes on.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Supply {
    /// `stopCharging` may end it, and has been sent this many times.
    Stoppable(u32),
    /// The vehicle drives with it, or cannot end it. It holds up no step.
    Lasting,
}

impl Default for Supply {
    fn default() -> Supply {
        Supply::Stoppable(0)
    }
}

/// The course of the battery's level during a step.
#[derive(Clone, Copy, Debug)]
pub(super) struct Charge {
    /// The level when the order was sent.
    level_before: f64,
    /// The first and the highest level that this process has seen, each with its time.
    first: (f64, Duration),
    highest: (f64, Duration),
    /// When it was first seen to charge.
    began_at: Option<Duration>,
    is_on_plateau: bool,
}

impl Charge {
    pub fn new(now: Duration, state: &State, level_before: Option<f64>) -> Charge {
        let level = state.battery.percent.unwrap_or(0.0);
        Charge {
            level_before: level_before.unwrap_or(level),
            first: (level, now),
            highest: (level, now),
            began_at: None,
            is_on_plateau: false,
        }
    }

    /// Whether it has yet to last for the factsheet's minimum time. That is no reason to overcharge.
    fn is_too_short(&self, now: Duration, desired: &Charging, level: f64) -> bool {
        let has_room = desired.top() - level > LEVEL_ROUNDING && !self.is_on_plateau;
        has_room && self.began_at.is_some_and(|began| now < began + desired.least_time)
    }

    /// How long the level may stay as it is. `plateau` is where it has stayed before.
    fn patience(&self, plateau: Option<f64>) -> Duration {
        let (shortest, longest) = PLATEAU_TIMES;
        if plateau.is_some_and(|level| (self.highest.0 - level).abs() <= LEVEL_ROUNDING) {
            return shortest;
        }
        // The first percent may have been a matter of rounding.
        let risen = self.highest.0 - self.first.0 - 2.0 * LEVEL_ROUNDING;
        let seconds = (self.highest.1 - self.first.1).as_secs_f64() * PLATEAU_PERCENT / risen;
        let paced = Duration::try_from_secs_f64(seconds).ok().filter(|_| risen > 0.0);
        paced.map_or(longest, |paced| paced.clamp(shortest, longest))
    }
}

impl Master {
    pub(super) fn watch_supply(&mut self, state: &State) {
        // A vehicle may also drive as it docks for a charge.
        let is_moving = self.steps.front().is_some_and(|open| open.step.kind.drive().is_some());
        if !state.battery.charging {
            self.supply = Supply::default();
        } else if is_moving && state.driving {
            self.supply = Supply::Lasting;
        }
        self.has_told_low_battery &= self.critical_level(state).is_some();
    }

    /// The factsheet's critical level, if the battery is not above it.
    fn critical_level(&self, state: &State) -> Option<f64> {
        let level = state.battery.percent?;
        self.contact.factsheet.charging.critical.filter(|critical| level <= *critical)
    }

    /// A vehicle at its critical level takes no steps if none of them could lead to a charge.
    pub(super) fn flat_battery(&self, state: &State) -> Option<Trouble> {
        self.critical_level(state).filter(|_| !self.can_charge).map(Trouble::LowBattery)
    }

    /// Why the factsheet rules a step out at the battery's present level.
    ///
    /// At the critical level, one failure tells the team, which then hands out only the steps that lead to a charger. Any step
    /// but a pick may be among those: a move, even a detour, a door, docking, or setting a load down.
    pub(super) fn battery_refusal(&self, kind: &StepKind, state: &State) -> Option<Failure> {
        if kind.is_charge() {
            let level = state.battery.percent?;
            let most = self.contact.factsheet.charging.most;
            return most.filter(|most| most - level <= LEVEL_ROUNDING).map(Failure::FullBattery);
        }
        let may_be_refused = !self.has_told_low_battery || kind.load_change() > 0;
        self.critical_level(state).filter(|_| may_be_refused).map(Failure::LowBattery)
    }

    /// Whether the first step is a charge that goes on.
    pub(super) fn is_charging_for_step(&self, state: &State) -> bool {
        state.battery.charging && self.steps.front().is_some_and(|open| open.step.kind.is_charge())
    }

    /// Asks a vehicle that charges to stop. True as long as that may still have an effect.
    pub(super) fn stop_charging(&mut self, now: Duration) -> bool {
        let Supply::Stoppable(requests) = self.supply else { return false };
        let status = self.contact.charge_stop_status().filter(|_| requests > 0);
        if status.is_some_and(|status| !status.has_ended() && !status.has_failed()) {
            // It may take a while to leave its contacts.
            return true;
        }
        let is_ignored = requests >= STOP_REQUESTS && self.contact.may_stop(now);
        let is_refused = status.is_some_and(ActionStatus::has_failed)
            || !self.contact.factsheet.takes("stopCharging", Scope::Instant);
        if is_ignored || is_refused {
            self.supply = Supply::Lasting;
            return false;
        }
        if self.contact.may_stop(now) {
            self.contact.stop_charging(now);
            self.supply = Supply::Stoppable(requests + 1);
        }
        true
    }

    pub(super) fn charge(
        &mut self,
        now: Duration,
        work: &Work,
        status: ActionStatus,
        state: &State,
    ) -> Outcome {
        let first = &mut self.steps[0];
        let is_recovered = first.stage == Stage::Untracked;
        let charge = first.charge.get_or_insert_with(|| Charge::new(now, state, level_in_order(state)));
        let level = state.battery.percent.unwrap_or(0.0);
        if level > charge.highest.0 {
            charge.highest = (level, now);
        }
        let desired = self.contact.factsheet.charging;
        let missing = desired.target(work.refill.target(charge.level_before)) - level;
        let is_reached = missing <= LEVEL_ROUNDING;
        if state.paused && self.hold.is_on() && !is_reached {
            // A pause may interrupt the charge, which is then neither over nor on a plateau.
            *charge = Charge::new(now, state, Some(charge.level_before));
            return Outcome::Open;
        }
        if state.battery.charging {
            charge.began_at.get_or_insert(now);
            if now >= charge.highest.1 + charge.patience(self.plateau) {
                charge.is_on_plateau = true;
                // A level that has never risen may be the charger's fault, and says nothing about the battery.
                if charge.highest.0 > charge.level_before + LEVEL_ROUNDING {
                    self.plateau = Some(charge.highest.0);
                }
            }
            first.is_stopped |= is_reached || charge.is_on_plateau;
        }
        let charge = *charge;
        let (is_stopped, has_charged) = (first.is_stopped, charge.began_at.is_some());
        let must_go_on = !is_stopped || charge.is_too_short(now, &desired, level);
        if state.battery.charging && (must_go_on || !state.is_automatic() || self.stop_charging(now)) {
            return Outcome::Open;
        }
        if !status.has_ended() {
            return Outcome::Open;
        }
        // It may have charged while nobody watched. On a plateau, the level that is observed with the end corrects the world.
        let is_close = (has_charged || is_recovered) && missing <= LEVEL_MARGIN;
        let is_full = charge.is_on_plateau && level > charge.level_before + LEVEL_ROUNDING;
        if is_reached && (has_charged || status == ActionStatus::Finished) || is_close || is_full {
            return Outcome::Done;
        }
        if status == ActionStatus::Failed {
            return self.failed_action(state);
        }
        match has_charged || is_stopped || self.has_waited(now, CHARGER) {
            true => Outcome::Failed(Failure::NotCharged(level)),
            false => Outcome::Open,
        }
    }
}
