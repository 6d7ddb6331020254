//! Pausing the whole team: no new step begins, and those in flight end.

use crate::machine::service::Activity;
use crate::standing::Standing;
use crate::standing::api::{EventKind, Notice, Ticket};
use crate::standing::state::store::Open;

const REASON: &str = "the team is paused: `lamma resume` lets it go on";

#[derive(Debug, Default)]
pub(crate) struct Pause {
    pub is_on: bool,
    /// Clients that are answered once no step can begin.
    waiting: Vec<Ticket>,
}

impl Standing {
    pub(crate) fn pause(&mut self, ticket: Ticket) {
        self.set_paused(true);
        self.pause.waiting.push(ticket);
    }

    pub(super) fn set_paused(&mut self, paused: bool) {
        if self.pause.is_on == paused {
            return;
        }
        self.pause.is_on = paused;
        self.store.events.push(EventKind::Team { paused });
        for key in self.store.keys(|mission| mission.status.reason.as_deref() == Some(REASON)) {
            self.store.edit(key, |mission| mission.status.reason = None);
        }
    }

    /// A new epoch fences the steps that robots were given. No plan is made in it until the team is resumed.
    pub(crate) fn keep_pause(&mut self) {
        if self.pause.is_on {
            self.core.interrupt();
            let is_held = |mission: &Open| mission.competes() && mission.hold.is_none();
            for key in self.store.keys(|m| is_held(m) && m.status.reason.as_deref() != Some(REASON)) {
                self.store.edit(key, |mission| mission.status.reason = Some(REASON.into()));
            }
        }
        let is_settled = !self.pause.is_on || self.core.activity() == Activity::Idle;
        if is_settled && !self.pause.waiting.is_empty() {
            let answer = self.list_rules();
            for ticket in std::mem::take(&mut self.pause.waiting) {
                self.notices.push_back(Notice::Answer(ticket, Ok(answer.clone())));
            }
        }
    }
}
