//! The one table of the chargers that have failed, and of when each is tried again.
//!
//! The first failure turns all other robots away, while the robot that stands there tries again at once. After
//! [`DEAD_AFTER`] failures in a row a charger is *dead*: it is listed as unavailable, and tried after growing pauses. These
//! tries count against no mission and no robot. A recharge that succeeds takes the charger off the table.
//!
//! In rounds no dispatcher tries a charger, so there it counts as any other failing step, and the table only remembers it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::GroundAct;
use lamma_protocol::Tick;
use lamma_rolling::{FailingStep, Retry};

use super::backoff_ms;

const DEAD_AFTER: u32 = 3;
/// For so long after a failure, no robot makes a detour to a charger while another works.
const AVOIDED_MS: u64 = 60_000;

#[derive(Debug, Default)]
struct Health {
    failures: u32,
    failed_at: Tick,
    /// The dispatcher sees to its retries.
    is_dispatched: bool,
    /// The operator has asked for a try.
    is_asked_for: bool,
}

/// Only its dead chargers outlast a restart, which gives each of them another try.
#[derive(Debug, Default)]
pub(crate) struct Chargers(BTreeMap<FailingStep, Health>);

impl Chargers {
    /// A dispatched recharge has failed.
    pub fn failed(&mut self, act: &GroundAct, now: Tick) {
        let health = self.0.entry(FailingStep::by_anyone(act)).or_default();
        *health = Health {
            failures: health.failures + 1,
            failed_at: now,
            is_dispatched: true,
            is_asked_for: false,
        };
    }

    /// Any other refill keeps failing. That counts for all robots too.
    pub(crate) fn keeps_failing(&mut self, step: &FailingStep) {
        let health = self.0.entry(FailingStep { actor: None, ..step.clone() }).or_default();
        health.failures = health.failures.max(DEAD_AFTER);
    }

    /// A charger was dead before a restart.
    pub fn restore(&mut self, step: FailingStep) {
        let health =
            Health { failures: DEAD_AFTER, failed_at: Tick(0), is_dispatched: true, is_asked_for: true };
        self.0.insert(step, health);
    }

    pub(crate) fn retain(&mut self, exists: impl Fn(&FailingStep) -> bool) {
        self.0.retain(|step, _| exists(step));
    }

    pub(crate) fn succeeded(&mut self, act: &GroundAct) {
        self.0.remove(&FailingStep::by_anyone(act));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Has each charger tried again at once.
    pub(crate) fn retry_all(&mut self) {
        self.0.values_mut().for_each(|health| health.is_asked_for = true);
    }

    pub(crate) fn leave_to_rounds(&mut self) {
        self.0.values_mut().for_each(|health| health.is_dispatched = false);
    }

    /// Whether the dispatcher sees to the retries of this step.
    pub(crate) fn is_dispatched(&self, step: &FailingStep) -> bool {
        self.0.get(step).is_some_and(|health| health.is_dispatched)
    }

    pub(crate) fn dead(&self) -> BTreeSet<FailingStep> {
        self.0
            .iter()
            .filter(|(_, health)| health.failures >= DEAD_AFTER)
            .map(|(step, _)| step.clone())
            .collect()
    }

    /// Who may try each charger now; `None` for nobody. `is_awaited` says whether a mission waits for one.
    pub(crate) fn retries(
        &self,
        now: Tick,
        is_awaited: impl Fn(&FailingStep) -> bool,
    ) -> BTreeMap<FailingStep, Option<Retry>> {
        let retry = |step: &FailingStep, health: &Health| {
            let pause_ms = health.failures.checked_sub(DEAD_AFTER).map_or(0, backoff_ms);
            if health.is_asked_for {
                Some(Retry::Awaited)
            } else if now < health.failed_at.after_ms(pause_ms) {
                None
            } else if is_awaited(step) {
                Some(Retry::Awaited)
            } else if now < health.failed_at.after_ms(AVOIDED_MS) {
                Some(Retry::InPlace)
            } else {
                Some(Retry::OnOccasion)
            }
        };
        self.0.iter().map(|(step, health)| (step.clone(), retry(step, health))).collect()
    }
}

#[test]
fn a_charger_is_tried_at_once_twice_and_then_after_pauses() {
    let (mut chargers, plug) = (Chargers::default(), GroundAct::new("plug", ["r1", "dock"]));
    let retry = |chargers: &Chargers, ms, is_awaited| {
        chargers.retries(Tick(0).after_ms(ms), |_| is_awaited).into_values().next()
    };
    for _ in 0..2 {
        chargers.failed(&plug, Tick(0));
        assert_eq!((retry(&chargers, 0, false), chargers.dead().len()), (Some(Some(Retry::InPlace)), 0));
    }
    chargers.failed(&plug, Tick(0));
    assert_eq!((retry(&chargers, 0, true), chargers.dead().len()), (Some(None), 1));
    assert_eq!(retry(&chargers, backoff_ms(0), true), Some(Some(Retry::Awaited)));
    assert_eq!(retry(&chargers, AVOIDED_MS, false), Some(Some(Retry::OnOccasion)));
    chargers.succeeded(&GroundAct::new("plug", ["r2", "dock"]));
    assert!(chargers.is_empty());
}
