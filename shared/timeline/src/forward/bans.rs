//! Rules that have failed are left alone for a while, so that explorations show other ways.

use super::exploration::Exploration;
use crate::ground::relaxation::Relaxation;
use crate::ids::{Map, RuleId};

/// For how many choices a step is banned after its first failure, and a robot from its role in it. Each further failure
/// doubles that.
const STEP_BAN: usize = 2;
const ROLE_BAN: usize = 8;
/// How often bans end early between two choices, because there is no other. The robots that have failed stay out at first,
/// so that the steps are tried with others.
const MOST_LIFTS: usize = 5;
const LIFTS_FOR_STEPS: usize = 3;

struct Ban {
    length: usize,
    /// The number of the choice at which it ends.
    until: usize,
}

#[derive(Default)]
pub(super) struct Bans {
    bans: Map<RuleId, Ban>,
    choices: usize,
    /// Since the last choice.
    lifts: usize,
}

impl Bans {
    pub fn add(&mut self, graph: &Relaxation, exploration: &mut Exploration, rule: RuleId) {
        let first = if graph.action(rule).is_some() { STEP_BAN } else { ROLE_BAN };
        let length = self.bans.get(&rule).map_or(first, |last| last.length.saturating_mul(2));
        self.bans.insert(rule, Ban { length, until: self.choices.saturating_add(length) });
        exploration.ban(rule, true);
    }

    /// Ends those whose time is over.
    pub(crate) fn count_choice(&mut self, exploration: &mut Exploration) {
        (self.choices, self.lifts) = (self.choices + 1, 0);
        for (&rule, _) in self.bans.iter().filter(|(_, ban)| ban.until <= self.choices) {
            exploration.ban(rule, false);
        }
    }

    /// Ends them early. `None` if that has not helped before.
    pub(crate) fn lift(&mut self, graph: &Relaxation, exploration: &mut Exploration) -> Option<()> {
        self.lifts += 1;
        for &rule in
            self.bans.keys().filter(|&&rule| self.has_lifted_role_bans() || graph.action(rule).is_some())
        {
            exploration.ban(rule, false);
        }
        (self.lifts <= MOST_LIFTS).then_some(())
    }

    /// Whether the pass has been out of choices since its last one.
    pub(crate) fn has_lifted(&self) -> bool {
        self.lifts > 0
    }

    /// Whether other robots have not helped either.
    pub(crate) fn has_lifted_role_bans(&self) -> bool {
        self.lifts > LIFTS_FOR_STEPS
    }
}
