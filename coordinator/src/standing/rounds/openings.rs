//! Ways that an observation opens while a plan with all its travel runs. The plan still works, but may now be a detour.

use std::collections::BTreeSet;

use lamma_bidding::schema::fluents;
use lamma_pddl::ast::{Condition, GroundAtom};

use crate::standing::Standing;

/// The facts that moves read and no action changes, as they were last seen.
#[derive(Debug, Default)]
pub(crate) struct Ways {
    /// Counted by the arbiter.
    disturbances: Option<u64>,
    /// Those that moves require, and those that they forbid.
    open: BTreeSet<GroundAtom>,
    closed: BTreeSet<GroundAtom>,
}

impl Standing {
    /// Whether a move has become possible since the last call.
    pub(crate) fn has_new_way(&mut self) -> bool {
        let disturbances = Some(self.core.view().status().disturbances);
        if self.rounds.ways.disturbances == disturbances {
            return false;
        }
        let Some(facts) = self.core.view().state() else { return false };
        let actions = &self.core.team().domain.actions;
        let changing = fluents(actions);
        let mut required = BTreeSet::new();
        let mut forbidden = BTreeSet::new();
        let moves = actions.iter().filter(|action| self.structure.moves.contains(&action.name));
        for conjunct in moves.flat_map(|action| action.precondition.conjuncts()) {
            match conjunct {
                Condition::Atom(atom) => drop(required.insert(&atom.predicate)),
                Condition::Not(inner) => {
                    if let Condition::Atom(atom) = &**inner {
                        forbidden.insert(&atom.predicate);
                    }
                }
                _ => {}
            }
        }
        let fixed = || facts.iter().filter(|fact| !changing.contains(&fact.predicate));
        let ways = Ways {
            disturbances,
            open: fixed().filter(|fact| required.contains(&fact.predicate)).cloned().collect(),
            closed: fixed().filter(|fact| forbidden.contains(&fact.predicate)).cloned().collect(),
        };
        let before = std::mem::replace(&mut self.rounds.ways, ways);
        let now = &self.rounds.ways;
        before.disturbances.is_some()
            && !(now.open.is_subset(&before.open) && before.closed.is_subset(&now.closed))
    }
}
