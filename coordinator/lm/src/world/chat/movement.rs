//! What the prompts call a move. They also count a turn or a change of tools, unlike the table of roles.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Domain, Term};

use crate::world::effects::{Literal, effects, literals};

/// The predicate and the variables for where an action takes its actor from and to, if it moves it.
pub fn movement(action: &Action) -> Option<(&Name, &Term, &Term)> {
    let actor = Term::Variable(action.params.first()?.name.clone());
    let all = effects(&action.effect);
    let own = |value: bool| all.iter().filter(move |(_, set)| *set == value).map(|(atom, _)| *atom);
    let mut pairs = own(false).flat_map(|old| own(true).map(move |new| (old, new)));
    pairs.find_map(|(old, new)| match (&old.args[..], &new.args[..]) {
        _ if old.predicate != new.predicate || old == new => None,
        ([one, from], [other, to]) | ([from, one], [to, other]) if *one == actor && *other == actor => {
            Some((&new.predicate, from, to))
        }
        _ => None,
    })
}

/// Whether a predicate gives the robots' places on the map, whatever its name. Where some moves follow lanes, a free
/// exchange, as of a tool, is no move.
pub fn locates_actor(domain: &Domain, predicate: &Name) -> bool {
    let moves = Vec::from_iter(domain.actions.iter().filter_map(|action| {
        let (name, from, to) = movement(action)?;
        let is_lane = |(atom, _): &Literal<'_>| atom.args.contains(from) && atom.args.contains(to);
        Some((name, literals(&action.precondition).iter().any(is_lane)))
    }));
    moves.contains(&(predicate, true))
        || !moves.is_empty() && moves.iter().all(|(name, _)| *name == predicate)
}
