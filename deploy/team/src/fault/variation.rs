//! The fault `vary`.

use std::fmt;

use lamma_domains::seed::Seed;

use super::robots::Robots;
use super::target::{Target, percent};

/// The largest spread. There, half of the steps already take less than half of their time.
pub(super) const WIDEST: f64 = 2.0;

/// Each step takes its planned duration times a log-normal factor with a mean of 1.
#[derive(Clone, Debug, PartialEq)]
pub struct Variation {
    /// Whose steps. A word that names no robot and no kind names an action.
    pub target: Target,
    /// The factor's standard deviation.
    pub spread: f64,
}

impl Variation {
    /// The robots whose steps all vary. Empty if it names an action.
    pub fn robots<'a>(&self, team: &Robots<'a>, seed: u64) -> Vec<&'a str> {
        self.target.robots(team, Seed::new(seed, &["vary"]))
    }

    /// The action that it names, if it names no robots.
    pub fn action(&self, team: &Robots<'_>) -> Option<&str> {
        match &self.target {
            Target::Robot(word) if self.robots(team, 0).is_empty() => Some(word),
            _ => None,
        }
    }
}

impl fmt::Display for Variation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.target {
            Target::Share(1.0) => write!(f, "vary each by {}", percent(self.spread)),
            target => write!(f, "vary {target} by {}", percent(self.spread)),
        }
    }
}
