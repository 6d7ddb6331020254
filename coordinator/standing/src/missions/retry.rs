//! When a mission is tried again whose search has given up during a fault. That proves nothing: other robots may only
//! have been in the way.

use lamma_protocol::Tick;

/// So often it is tried as soon as the team has nothing else to do. Two such missions could keep each other going.
const PROMPT_TRIES: u32 = 3;
/// Otherwise it waits this long for each search that has given up.
const PAUSE_MS: u64 = 60_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct Retry {
    searches: u32,
    /// The time and the team's count of ended steps when the last search gave up.
    pending: Option<(Tick, u64)>,
}

impl Retry {
    pub fn schedule(&mut self, now: Tick, steps_ended: u64) {
        self.searches += 1;
        self.pending = Some((now, steps_ended));
    }

    pub fn cancel(&mut self) {
        self.pending = None;
    }

    /// Without a step in between, the search would only end as before.
    pub fn is_due(&self, now: Tick, steps_ended: u64, is_team_idle: bool) -> bool {
        let Some((then, steps_then)) = self.pending else { return false };
        let is_prompt = is_team_idle && self.searches <= PROMPT_TRIES;
        steps_ended > steps_then && (is_prompt || then.after_ms(PAUSE_MS * u64::from(self.searches)) <= now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retry_needs_a_step_and_either_an_idle_team_or_a_pause() {
        let (mut retry, later) = (Retry::default(), Tick(0).after_ms(PAUSE_MS));
        retry.schedule(Tick(0), 5);
        assert!(!retry.is_due(later, 5, true));
        assert!(!retry.is_due(Tick(0), 6, false));
        assert!(retry.is_due(Tick(0), 6, true) && retry.is_due(later, 6, false));
        retry.cancel();
        assert!(!retry.is_due(later, 6, true));
    }

    #[test]
    fn a_search_that_keeps_giving_up_waits_ever_longer() {
        let mut retry = Retry::default();
        (0..=PROMPT_TRIES).for_each(|_| retry.schedule(Tick(0), 0));
        let after = |pauses: u32| Tick(0).after_ms(PAUSE_MS * u64::from(pauses));
        assert!(!retry.is_due(after(PROMPT_TRIES), 1, true));
        assert!(retry.is_due(after(PROMPT_TRIES + 1), 1, true));
    }
}
