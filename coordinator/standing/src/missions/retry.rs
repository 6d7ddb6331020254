//! When a mission is tried again whose search has given up. That proves nothing: other robots may only have been in the
//! way, and the dispatcher gets through crowds in which a planner gives up.

use lamma_protocol::Tick;

/// So often it is tried as soon as the team has nothing else to do. Two such missions could keep each other going.
const PROMPT_TRIES: u32 = 3;
/// Otherwise it waits this long for each search that has given up.
const PAUSE_MS: u64 = 60_000;
/// So often it goes back to bids. In a world that keeps changing, a hopeless mission would otherwise never end.
const MOST_RETURNS: u32 = 3;

#[derive(Clone, Debug, Default)]
pub(crate) struct Retry {
    searches: u32,
    /// When the last search gave up during a fault, and the team's count of ended steps when it began.
    pending: Option<(Tick, u64)>,
    /// The generation of the circumstances in which its bids have last had their turn.
    bid_in: Option<u64>,
    returns: u32,
}

impl Retry {
    pub fn schedule(&mut self, now: Tick, steps_ended: u64) {
        self.searches += 1;
        self.pending = Some((now, steps_ended));
    }

    pub fn cancel(&mut self) {
        self.pending = None;
    }

    pub fn note_failed_bids(&mut self, generation: u64) {
        self.bid_in = Some(generation);
    }

    pub fn may_return_to_bids(&self, generation: u64) -> bool {
        self.bid_in != Some(generation) && self.returns < MOST_RETURNS
    }

    pub fn note_return_to_bids(&mut self, generation: u64) {
        self.bid_in = Some(generation);
        self.returns += 1;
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
    fn bids_get_another_turn_only_in_new_circumstances_and_only_a_few_times() {
        let mut retry = Retry::default();
        retry.note_failed_bids(0);
        for generation in 1..=u64::from(MOST_RETURNS) {
            assert!(!retry.may_return_to_bids(generation - 1) && retry.may_return_to_bids(generation));
            retry.note_return_to_bids(generation);
        }
        assert!(!retry.may_return_to_bids(99));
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
