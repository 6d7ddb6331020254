//! Failed steps: they count against their missions, and a robot whose steps keep failing rests before it tries again.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::attempt::is_obstructed;
use lamma_protocol::internal::Cause;
use lamma_protocol::message::{Act, Refusal};
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Epoch, Tick};

use crate::mission::result::OutcomeKind;
use crate::standing::Standing;
use crate::standing::api::State;
use crate::standing::state::store::{Hold, Key};

/// Failed or refused steps after which a mission is given up.
const MAX_FAILURES: u32 = 24;
/// The rest after the second failure in a row. It doubles with each further one.
const FIRST_REST_MS: u64 = 250;
const LONGEST_REST_MS: u64 = 30_000;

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
    pub fn succeeded(&mut self, agent: AgentId, act: &Act) {
        self.0.get_mut(&agent).and_then(|failing| failing.in_a_row.remove(&act.action));
    }

    /// The robot gets work again at once.
    pub fn pardon(&mut self, agent: AgentId) {
        if let Some(failing) = self.0.get_mut(&agent) {
            failing.in_a_row.clear();
            failing.rest = None;
        }
    }

    pub fn rest_reason(&self, agent: AgentId) -> Option<&str> {
        self.0.get(&agent)?.rest.as_ref().map(|(_, why)| why.as_str())
    }
}

impl Standing {
    /// Counts the executors' failures that the newest frame shows for the first time.
    pub(crate) fn follow_failures(&mut self) {
        for (attempt, reason) in self.core.view().status().failed.clone() {
            let failing = self.failures.0.entry(attempt.agent).or_default();
            if std::mem::replace(&mut failing.attempt, attempt.id.clone()) == attempt.id {
                continue;
            }
            let mut owners = self.progress.owners(attempt.epoch, attempt.agent, attempt.step);
            owners.extend(self.store.keys(|mission| mission.attempts.contains(&attempt.id)));
            owners.retain(|key| self.store.get(*key).is_some());
            if owners.is_empty() {
                continue;
            }
            // The present plan has counted on a step that was carried over.
            if attempt.epoch < self.core.epoch() {
                // A vehicle is off duty before its order is cancelled, so that step has always been carried over.
                if is_obstructed(&reason) {
                    self.core.count_failure(&attempt.act, &reason);
                    owners.iter().for_each(|&key| self.require_whole_plan(key));
                }
                self.core.interrupt();
            }
            if !attempt.stop {
                self.charge(&owners, &attempt.act, &reason);
                self.rest(&attempt, &reason, &owners);
            }
        }
    }

    fn rest(&mut self, attempt: &Attempt, reason: &str, owners: &BTreeSet<Key>) {
        let agent = attempt.agent;
        let now = self.core.now();
        let failing = self.failures.0.entry(agent).or_default();
        let count = failing.in_a_row.entry(attempt.act.action.clone()).or_default();
        *count += 1;
        let Some(doublings) = count.checked_sub(2) else { return };
        let ms = (FIRST_REST_MS << doublings.min(16)).min(LONGEST_REST_MS);
        let action = &attempt.act.action;
        let seconds = ms as f64 / 1e3;
        let why =
            format!("rests for {seconds} s after {count} failures of {action} in a row; last: {reason}");
        failing.rest = Some((now.after_ms(ms), why.clone()));
        // No other robot can take over a load.
        let facts = self.core.view().state().unwrap_or_default();
        if self.loads(&facts).iter().any(|(carrier, _)| *carrier == agent) {
            for &key in owners {
                if self.store.is(key, State::Running) {
                    let why = format!("waits for {}, which {why}", self.core.name_of(agent));
                    self.store.set(key, State::Queued, Some(why), now);
                    self.store.edit(key, |mission| mission.hold = Some(Hold::Resting(agent)));
                }
            }
        }
    }

    /// Tells the roster who rests now, and lets the missions go on that have waited for the others.
    pub(crate) fn end_rests(&mut self) {
        let now = self.core.now();
        for failing in self.failures.0.values_mut() {
            failing.rest.take_if(|(until, _)| *until <= now);
        }
        let resting = self.failures.0.iter().filter(|(_, failing)| failing.rest.is_some());
        let resting: BTreeSet<AgentId> = resting.map(|(agent, _)| *agent).collect();
        if resting == self.core.roster().resting {
            return;
        }
        let is_over = |hold| matches!(hold, Some(Hold::Resting(agent)) if !resting.contains(&agent));
        for key in self.store.keys(|mission| is_over(mission.hold)) {
            self.store.edit(key, |mission| mission.hold = None);
        }
        self.core.set_resting(resting);
    }

    /// Only a planner finds a way round an action that keeps failing, or has robots look for what a step depends on.
    pub(crate) fn leave_refused_to_planners(&mut self) {
        let closed = Epoch(self.core.epoch().0.saturating_sub(1));
        let needs_planner =
            |refusal: &Refusal| self.core.is_avoided(&refusal.act) || Cause::of(refusal) == Cause::Unseen;
        let refused = self.core.view().status().refused.iter().filter(|(_, refusal)| needs_planner(refusal));
        let owners = refused.flat_map(|(agent, refusal)| self.progress.owners(closed, *agent, refusal.step));
        for key in Vec::from_iter(owners) {
            self.require_whole_plan(key);
        }
    }

    /// A refused step counts against the missions that it served, and no others.
    pub(crate) fn charge_refusal(&mut self, (epoch, agent, refusal): (Epoch, AgentId, Refusal)) {
        let owners = self.progress.owners(epoch, agent, refusal.step);
        if !owners.is_empty() {
            self.core.forget_replans();
        }
        let is_counted = Cause::of(&refusal) == Cause::Failed && self.core.view().status().has_executors;
        if !is_counted {
            self.charge(&owners, &refusal.act, &refusal.reason);
        }
    }

    fn charge(&mut self, owners: &BTreeSet<Key>, act: &Act, reason: &str) {
        for &key in owners {
            self.store.edit(key, |mission| mission.failures += 1);
            if self.store.get(key).is_some_and(|mission| mission.failures >= MAX_FAILURES) {
                let step = self.core.team().describe(act);
                let why = format!("{MAX_FAILURES} steps have failed; last: {step}: {reason}");
                self.give_up(key, OutcomeKind::GaveUp, why);
            }
        }
    }
}
