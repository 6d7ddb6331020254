//! What the reader of a site's rows has to know of the team, to turn them into an amendment of its book.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_protocol::message::{Book, OperatorInput};
use lamma_protocol::timing::Time;

use crate::Standing;
use crate::api::Rejection;
use crate::clients::objects::may_remove;
use crate::lifecycle::booked::has_followed;
use crate::lifecycle::submission::check_room;

/// A team that can take an amendment now.
pub struct Desk<'a> {
    team: &'a Standing,
    /// The rows so far.
    pub book: &'a Book,
    planned: BTreeSet<Name>,
}

impl Standing {
    /// `None` while the book or the missions may be about to change by an earlier amendment.
    pub fn desk(&self) -> Option<Desk<'_>> {
        let core = &self.cx.core;
        let is_pending = core.pending_inputs().any(|input| matches!(input, OperatorInput::Amend(_)));
        let book = core.book().filter(|_| has_followed(core, &self.missions) && !is_pending)?;
        Some(Desk { team: self, book, planned: core.planned_objects() })
    }
}

impl Desk<'_> {
    /// The time on the team's clock. With executors that is the wall clock.
    pub fn now(&self) -> Time {
        Time::from_units(self.team.cx.core.site_time())
    }

    /// Whether that clock is a logical one, which may run on far before an amendment arrives.
    pub fn is_simulated(&self) -> bool {
        !self.team.cx.core.view().status().has_executors
    }

    /// The real seconds of one unit of that clock.
    pub fn unit_s(&self) -> f64 {
        self.team.cx.core.site_unit_ms() / 1e3
    }

    /// Whether a mission with this id is open.
    pub fn is_open(&self, id: &str) -> bool {
        self.team.missions.with_id(id).is_some()
    }

    /// Whether the world has an object or a robot of this name.
    pub fn exists(&self, object: &str) -> bool {
        self.team.cx.core.interpreter().has_object(&Name::new(object))
    }

    /// Whether a mission, a plan, a step or a robot has to do with an object.
    pub fn needs(&self, object: &str) -> bool {
        self.planned.contains(&Name::new(object))
            || may_remove(&self.team.cx, &self.team.missions, object).is_err()
    }

    /// Refuses so many further missions if the team has no room for them.
    pub fn check_room(&self, further: usize) -> Result<(), Rejection> {
        check_room((self.team.missions.count() + further).saturating_sub(1))
    }
}
