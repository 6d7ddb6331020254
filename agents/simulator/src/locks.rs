//! Finds the facts that only keep a robot from doing two things at once. They hold whenever the robot is idle.

use std::collections::BTreeMap;

use lamma_pddl::ast::Effect;
use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, Timing};

use crate::config::WorldConfig;

/// The predicates of one argument that each action either leaves alone, or deletes at its start and adds at its end.
pub(crate) fn locks(config: &WorldConfig, timing: &Timing) -> Vec<Name> {
    let mut is_lock = BTreeMap::new();
    for action in &config.domain.actions {
        let durative = timing.durative.iter().find(|durative| durative.name == action.name);
        let has = |at: Moment, effect: Effect| {
            let mut effects = durative.iter().flat_map(|durative| &durative.effects);
            effects.any(|timed| timed.at == at && timed.around.is_empty() && timed.effect == effect)
        };
        let mut leaves = action.effect.leaves();
        leaves.extend(durative.iter().flat_map(|it| &it.effects).flat_map(|timed| timed.effect.leaves()));
        for leaf in leaves {
            let (Effect::Add(atom) | Effect::Delete(atom)) = leaf else { continue };
            *is_lock.entry(&atom.predicate).or_insert(true) &= atom.args.len() == 1
                && has(Moment::Start, Effect::Delete(atom.clone()))
                && has(Moment::End, Effect::Add(atom.clone()));
        }
    }
    is_lock.into_iter().filter(|(_, is_lock)| *is_lock).map(|(predicate, _)| predicate.clone()).collect()
}
