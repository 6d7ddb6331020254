//! What missions and chores that have ended leave for later ones. `Leftovers` is not journalled.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::Literal;
use lamma_planning::mission::text;
use lamma_protocol::{AgentId, Tick};
use serde::{Deserialize, Serialize};

/// The pause before a chore (a mission that the team gives itself) is tried again. It doubles with each try, up to the
/// longest. Shorter pauses notice a change sooner, but plan in vain more often.
const FIRST_PAUSE_MS: u64 = 5_000;
const LONGEST_PAUSE_MS: u64 = 300_000;

/// When a chore or a patrol may be tried again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Setback {
    pub why: String,
    pause_ms: u64,
    pub retry_at: Tick,
}

impl Setback {
    pub fn after(last: Option<&Setback>, why: String, now: Tick) -> Setback {
        let pause_ms = last.map_or(FIRST_PAUSE_MS, |last| (2 * last.pause_ms).min(LONGEST_PAUSE_MS));
        Setback { why, pause_ms, retry_at: now.after_ms(pause_ms) }
    }
}

/// What a mission has changed and not put back. Unlike the other leftovers, it is journalled.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Untidy {
    /// The literals that are to hold again.
    #[serde(with = "text::literals")]
    pub literals: BTreeSet<Literal>,
    /// The mission's goal, which restoring them must not undo.
    #[serde(with = "text::literals")]
    pub spared: BTreeSet<Literal>,
}

#[derive(Debug, Default)]
pub(crate) struct Leftovers {
    /// The ids of the jobs of the book that have ended undone, each with its state.
    pub undone: Vec<(String, crate::api::State)>,
    /// The robots whose job by the idle rule has no plan.
    pub setbacks: BTreeMap<AgentId, Setback>,
    /// The loads that robots still carry for missions that have ended, and that no mission takes back.
    pub abandoned_loads: BTreeSet<Name>,
    /// What missions have asked for that were read or done since the last turn. Later plans should leave it true.
    pub goal_facts: Vec<GroundAtom>,
}
