//! Routes in space and time, and their commitment a few steps at a time.
//!
//! Each robot has a route through its next visits, at whose end it rests for good. Together the routes are always a valid
//! plan, so robots cannot deadlock however long their steps take: only the order of the steps in each place is binding.
//! A change is made only if the result is valid again.
//!
//! - `sipp` finds one robot's route among the `reservations` of the others.
//! - `negotiation` plans a few robots again, with the resting ones that they displace.
//! - `pebbles` finds a way where that fails.
//! - `routing` decides who is planned when, and with whom.
//! - `timing` keeps the times true to what has happened, `commit` hands the steps out, and `take_back` returns
//!   those that have not begun to the routes.

mod commit;
mod negotiation;
mod pebbles;
mod reservations;
mod routing;
mod sipp;
mod take_back;
mod timing;

use std::collections::BTreeSet;

use reservations::Reservations;

use crate::ids::{Place, RobotId};
use crate::job::BeforeWork;
use crate::roadmap::{Roadmap, Time};
use crate::route::Step;

/// Once a place has been entered so often, all counts are halved, so that they follow the recent traffic.
const MOST_ENTRIES: u32 = 256;

/// A committed step that has not ended.
#[derive(Debug)]
struct Pending {
    robot: RobotId,
    step: Step,
    /// The duration that the floor (the caller) has given. Only the floor knows whether a door is open or how empty a
    /// battery is.
    duration: Time,
    /// How many of the floor's steps the robot has done once it has ended.
    count: usize,
    before: BeforeWork,
}

/// When the times were last renewed.
#[derive(Clone, Copy, Debug)]
struct KeptTimes {
    at: Time,
    /// The number of committed steps then, and that at which the next renewal is due.
    steps: u64,
    until: u64,
}

#[derive(Debug)]
pub(crate) struct Traffic {
    /// The latest planned end of a step that has ended. It stands in for a clock.
    pub now: Time,
    /// The value of `now` when the routes were last looked at; `None` if they may no longer fit the agendas or the map.
    pub routed_at: Option<Time>,
    /// `None` if the times of all steps have to be renewed before the next search.
    kept_times: Option<KeptTimes>,
    /// The states that searches may still expand to improve routes, and the time up to which that has been granted.
    credit: f64,
    credited_at: Time,
    /// While robots wait for routes because a call's effort has run out: those that have had their turn.
    reviewed: Option<BTreeSet<RobotId>>,
    /// Steps were taken back, so moves may have lost their purpose.
    has_stale_moves: bool,
    /// The committed steps that have not ended, in the order of their commitment.
    pending: Vec<Pending>,
    reservations: Reservations,
    /// By place: how often robots with work have entered it, and the greatest of these counts.
    entries: Vec<u32>,
    most_entries: u32,
}

impl Traffic {
    pub fn new(roadmap: &Roadmap) -> Traffic {
        Traffic {
            now: 0.0,
            routed_at: None,
            kept_times: None,
            credit: f64::INFINITY,
            credited_at: 0.0,
            reviewed: None,
            has_stale_moves: false,
            pending: Vec::new(),
            reservations: Reservations::default(),
            entries: vec![0; roadmap.places()],
            most_entries: 1,
        }
    }

    /// Whether robots wait for a route only because a call's effort has run out.
    pub(crate) fn is_behind(&self) -> bool {
        self.reviewed.is_some()
    }

    /// Has all routes checked and timed again before the next search, since some may have become impossible.
    pub(crate) fn invalidate_times(&mut self) {
        self.routed_at = None;
        self.kept_times = None;
    }

    fn count_entry(&mut self, place: Place) {
        self.entries[place] += 1;
        self.most_entries = self.most_entries.max(self.entries[place]);
        if self.most_entries == MOST_ENTRIES {
            self.entries.iter_mut().for_each(|count| *count /= 2);
            self.most_entries /= 2;
        }
    }

    /// How much a place is used, from 0 to 1 for the busiest.
    fn use_of(&self, place: Place) -> f64 {
        f64::from(self.entries[place]) / f64::from(self.most_entries)
    }
}
