//! Actions on edges. A move whose action has failed is not done, wherever the vehicle then comes to a stand.

use std::time::Duration;

use super::{Master, Stage};
use crate::message::{ActionStatus, State};
use crate::step::StepKind;

/// A vehicle that has not driven on after so long has given up its order.
const HALT: Duration = Duration::from_secs(2);

impl Master {
    /// An update of the order may erase the states of ended actions, so failures are noted at once.
    pub(super) fn note_failed_edge_actions(&mut self, state: &State) {
        for open in &mut self.steps {
            let may_be_sent = matches!(open.stage, Stage::Sent(_) | Stage::Untracked);
            if !may_be_sent || !matches!(open.step.kind, StepKind::Drive(_)) || open.action_failure.is_some()
            {
                continue;
            }
            let action = state.actions().find(|action| action.action_id == open.step.id);
            let failed = action.filter(|action| action.action_status == ActionStatus::Failed);
            open.action_failure = failed.map(|action| state.explain(action));
        }
    }

    /// Cancels the order of a vehicle that has halted after such a failure. Until then it might still drive on, so its
    /// steps could not end, and it would take no other order.
    pub(super) fn cancel_halted_order(&mut self, now: Duration, state: &State, has_trouble: bool) {
        let Some(open) = self.steps.iter_mut().find(|open| open.action_failure.is_some()) else { return };
        if state.driving || state.is_idle() || state.safety.field_violation || has_trouble {
            open.waits_since = None;
        } else if now >= *open.waits_since.get_or_insert(now) + HALT {
            self.contact.cancel_order(now);
        }
    }
}
