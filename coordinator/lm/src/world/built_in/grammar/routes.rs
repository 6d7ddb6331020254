//! Goals that follow each other and undo each other: the stops of a patrol, or a gate that is opened and closed.
//!
//! The grammar uses this to write out a clause with a count, such as "three times", as repeated goals. A
//! goal's *stage* is its position in the order of its clause.

use lamma_pddl::ast::Condition;

use super::scope::{Effects, Goal};
use super::world::World;
use crate::world::effects::{literals, undoes};
use crate::world::meaning::MOST_GOALS;

impl World<'_> {
    /// Whether a goal wants any robot at a place.
    pub(crate) fn is_visit(&self, goal: &Condition) -> bool {
        let is_place = |name| self.vocabulary.is_robots_value(name);
        matches!(goal, Condition::Exists(..))
            && literals(goal).first().is_some_and(|(atom, set)| *set && is_place(&atom.predicate))
    }

    fn ends(&self, later: &Condition, earlier: &Condition) -> bool {
        let ([new], [old]) = (&literals(later)[..], &literals(earlier)[..]) else { return false };
        self.is_visit(later) && self.is_visit(earlier) || undoes(&self.vocabulary.domain, *new, *old, 1)
    }

    /// Repeats a clause's goals `times` times, if each undoes the one before it. Other goals would still hold
    /// after the first turn, and are not repeated.
    pub fn repeat(&self, effects: &mut Effects, times: f64) {
        let round = effects.goals.clone();
        let follows = |pair: &[Goal]| {
            pair[0].stage < pair[1].stage && self.ends(&pair[1].condition, &pair[0].condition)
        };
        if round.len() < 2 || !round.windows(2).all(follows) || times.fract() != 0.0 {
            return;
        }
        // One turn beyond the limit has the instruction refused.
        let turns = (times as usize).min(MOST_GOALS / round.len() + 1);
        let stages = effects.next_stage();
        for turn in 1..turns {
            effects
                .goals
                .extend(round.iter().map(|goal| Goal { stage: goal.stage + turn * stages, ..goal.clone() }));
        }
    }
}
