//! What a team made of a fault: exactly one verdict for each run.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// The goal holds, no later and with no less reward than without the fault.
    Unharmed,
    /// The goal holds: later, with less reward, or after a fault whose cost the makespan does not show.
    Recovered,
    /// Proved: from where the fault left the world, nobody who was left could have reached the goal.
    Impossible,
    /// It could be reached, and was not.
    Lost,
    /// The world did what it must not do.
    Unsafe,
    /// The fault did not happen, so the run says nothing about it.
    NotLanded,
    /// The goal was not reached, and the judge found neither a plan nor a proof that there is none.
    Undecided,
}

impl Verdict {
    /// All, in the order of the tables.
    pub const ALL: [Verdict; 7] = [
        Verdict::Unharmed,
        Verdict::Recovered,
        Verdict::Impossible,
        Verdict::Lost,
        Verdict::Unsafe,
        Verdict::NotLanded,
        Verdict::Undecided,
    ];

    /// As data have it.
    pub fn key(self) -> &'static str {
        match self {
            Verdict::Unharmed => "unharmed",
            Verdict::Recovered => "recovered",
            Verdict::Impossible => "impossible",
            Verdict::Lost => "lost",
            Verdict::Unsafe => "unsafe",
            Verdict::NotLanded => "not_landed",
            Verdict::Undecided => "undecided",
        }
    }

    /// Whether the team did what it could.
    pub fn is_kept(self) -> bool {
        matches!(self, Verdict::Unharmed | Verdict::Recovered)
    }

    /// Whether the run tells how well the team copes: the fault landed, and the goal was not proved unreachable.
    pub(crate) fn counts(self) -> bool {
        !matches!(self, Verdict::Impossible | Verdict::NotLanded)
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(if *self == Verdict::NotLanded { "not landed" } else { self.key() })
    }
}
