//! A standing team's robot whose steps keep failing *rests*: it gets no work for a pause that doubles with each
//! failure. `lifecycle::steps` reports the failures and successes.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::message::Act;
use lamma_protocol::{AgentId, Tick};

/// The first pause before something that has failed is tried again, and the longest. Shorter pauses notice a repair
/// sooner, but waste more attempts.
const FIRST_PAUSE_MS: u64 = 250;
const LONGEST_PAUSE_MS: u64 = 30_000;

/// The pause after so many earlier ones.
pub(crate) fn backoff_ms(pauses: u32) -> u64 {
    (FIRST_PAUSE_MS << pauses.min(16)).min(LONGEST_PAUSE_MS)
}

/// What is known of one robot's failures. It is not journalled: a restart gives every robot another try.
#[derive(Debug, Default)]
struct Failing {
    /// The last failed attempt that was counted.
    attempt: String,
    /// By action, its failures since it last succeeded.
    in_a_row: BTreeMap<String, u32>,
    /// Until when it rests, and why.
    rest: Option<(Tick, String)>,
}

#[derive(Debug, Default)]
pub(crate) struct Failures(BTreeMap<AgentId, Failing>);

impl Failures {
    pub(crate) fn succeeded(&mut self, agent: AgentId, act: &Act) {
        self.0.get_mut(&agent).and_then(|failing| failing.in_a_row.remove(&act.action));
    }

    /// The robot gets work again at once.
    pub(crate) fn pardon(&mut self, agent: AgentId) {
        if let Some(failing) = self.0.get_mut(&agent) {
            failing.in_a_row.clear();
            failing.rest = None;
        }
    }

    /// Whether this failed attempt is seen for the first time.
    pub(crate) fn is_new(&mut self, agent: AgentId, attempt: &str) -> bool {
        std::mem::replace(&mut self.0.entry(agent).or_default().attempt, attempt.into()) != attempt
    }

    /// Counts a failure, and says whether the robot now rests. It does from the second failure in a row of one action.
    pub fn count(&mut self, agent: AgentId, action: &str, reason: &str, now: Tick) -> bool {
        let failing = self.0.entry(agent).or_default();
        let count = failing.in_a_row.entry(action.into()).or_default();
        *count += 1;
        let Some(ms) = count.checked_sub(2).map(backoff_ms) else { return false };
        let seconds = ms as f64 / 1e3;
        let why = format!(
            "is resting for {seconds} s after {count} consecutive failures of {action}; the last error was: \
                {reason}"
        );
        failing.rest = Some((now.after_ms(ms), why));
        true
    }

    /// Ends the rests that are over, and gives the robots that still rest.
    pub(crate) fn resting(&mut self, now: Tick) -> BTreeSet<AgentId> {
        for failing in self.0.values_mut() {
            failing.rest.take_if(|(until, _)| *until <= now);
        }
        self.0.iter().filter(|(_, failing)| failing.rest.is_some()).map(|(agent, _)| *agent).collect()
    }

    pub(crate) fn rest_reason(&self, agent: AgentId) -> Option<&str> {
        self.0.get(&agent)?.rest.as_ref().map(|(_, why)| why.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rest_begins_with_the_second_failure_in_a_row_and_doubles() {
        let (mut failures, robot) = (Failures::default(), AgentId(0));
        assert!(!failures.count(robot, "go", "stuck", Tick(0)));
        failures.succeeded(robot, &Act::new("go", ["r"]));
        assert!(!failures.count(robot, "go", "stuck", Tick(0)));
        for until in [250_000, 500_000] {
            assert!(failures.count(robot, "go", "stuck", Tick(0)));
            assert_eq!(
                (failures.resting(Tick(until - 1)).len(), failures.resting(Tick(until)).len()),
                (1, 0)
            );
        }
    }
}
