//! Whether a route can rely on what a turn needs beside its pose, such as an empty robot.
//!
//! Routes are found without the state that their robots will be in, so a need has to hold whenever a robot travels.
//!
//! The exploration of poses asks this, and keeps only the turns that are reliable. A need is an *anonymous* literal: it
//! has an empty name in place of its robot.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Effect};
use lamma_planner::{GroundAct, Literal};

use crate::roles::Roles;
use crate::world::{World, personal, requirements};

/// Judges the anonymous needs of the turns on one graph.
pub(crate) struct TurnNeeds<'a> {
    pub world: &'a World<'a>,
    pub roles: &'a Roles,
    pub robots: Vec<&'a Name>,
    pub moves: Vec<&'a GroundAct>,
    pub judged: BTreeMap<Literal, bool>,
}

impl TurnNeeds<'_> {
    /// Those of the needs that may fail on the way.
    pub fn doubtful(&mut self, needs: &[Literal]) -> Vec<Literal> {
        needs.iter().filter(|need| !self.is_certain(need)).cloned().collect()
    }

    fn is_certain(&mut self, need: &Literal) -> bool {
        if let Some(known) = self.judged.get(need) {
            return *known;
        }
        let is_certain = self.holds_for_good(need) || self.moves.iter().all(|act| self.requires(act, need));
        self.judged.insert(need.clone(), is_certain);
        is_certain
    }

    fn holds_for_good(&self, need: &Literal) -> bool {
        let world = self.world;
        let holds = |robot: &&Name| world.state.facts.contains(&personal(&need.atom, robot)) == need.holds;
        let is_timed = world.timing.literals.iter().any(|it| it.atom.predicate == need.atom.predicate);
        self.robots.iter().all(holds) && !is_timed && !self.roles.can_make(&need.atom.predicate, !need.holds)
    }

    fn requires(&self, act: &GroundAct, need: &Literal) -> bool {
        let own = Literal { atom: personal(&need.atom, &act.args[0]), holds: need.holds };
        self.world.instantiate(act).is_some_and(|action| requirements(&action.precondition).contains(&&own))
    }

    /// Whether one of two needs holds when the other does not, as being empty and carrying something do.
    pub(crate) fn are_alternatives(&self, one: &Literal, other: &Literal) -> bool {
        if one.atom.predicate == other.atom.predicate {
            return one.atom == other.atom && one.holds != other.holds;
        }
        let replaces = |old: &Literal, new: &Literal| {
            self.world
                .domain
                .actions
                .iter()
                .any(|action| writes(action, old, false) && writes(action, new, true))
        };
        one.holds && other.holds && replaces(one, other) && replaces(other, one)
    }
}

/// Whether an action gives a fact of a literal's predicate this value.
fn writes(action: &Action, literal: &Literal, value: bool) -> bool {
    action.effect.leaves().into_iter().any(|effect| match effect {
        Effect::Add(atom) => value && atom.predicate == literal.atom.predicate,
        Effect::Delete(atom) => !value && atom.predicate == literal.atom.predicate,
        _ => false,
    })
}
