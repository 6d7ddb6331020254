//! Chooses the facts of a large state that a prompt shows.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;

use crate::world::WorldRequest;
use crate::world::effects::is_static;
use crate::world::words::stems;

/// A fact, or a function with its value.
pub type Entry<'a> = (&'a GroundAtom, Option<&'a f64>);

/// How an entry is related to the instruction, the closest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Closeness {
    /// It is about an object that the instruction names.
    Named,
    /// It is about what such an object is in, or has in it.
    Neighbour,
    /// The instruction has a word of its predicate, or of the type or the name of its first argument.
    Described,
    Other,
}

/// Orders entries by their relevance. Within a rank the predicates take turns, so that none crowds the others out.
/// With `by_series`, so do the series of names, such as motor1 to motor40.
pub fn sort(entries: &mut [Entry<'_>], request: &WorldRequest<'_>, named: &BTreeSet<Name>, by_series: bool) {
    let vocabulary = request.vocabulary;
    let said = BTreeSet::from_iter(stems(request.instruction));
    let is_said = |name: &&Name| {
        vocabulary.spellings(name).flat_map(stems).any(|stem| stem.len() > 2 && said.contains(&stem))
    };
    let predicates = BTreeSet::from_iter(entries.iter().map(|(atom, _)| &atom.predicate));
    let fixed =
        BTreeSet::from_iter(predicates.iter().copied().filter(|name| is_static(&vocabulary.domain, name)));
    let types = vocabulary.domain.types.iter().map(|kind| &kind.name);
    let said_names = BTreeSet::from_iter(predicates.iter().copied().chain(types).filter(is_said));
    let has = |atom: &GroundAtom, objects: &BTreeSet<Name>| atom.args.iter().any(|arg| objects.contains(arg));
    // The edges of a map are many, and say little.
    let is_edge = |atom: &GroundAtom| {
        let types = |at: usize| vocabulary.objects.types.get(&atom.args[at]);
        fixed.contains(&atom.predicate) && atom.args.len() > 1 && types(0) == types(1)
    };
    let close = entries.iter().filter(|(atom, _)| has(atom, named) && !is_edge(atom));
    let neighbours = BTreeSet::from_iter(close.flat_map(|(atom, _)| atom.args.iter().cloned()));
    let series = |atom: &GroundAtom| {
        let first = atom.args.first().filter(|_| by_series);
        first.map(|name| name.as_str().replace(|c: char| c.is_ascii_digit(), "")).unwrap_or_default()
    };
    let mut said_series = BTreeSet::from_iter(entries.iter().map(|(atom, _)| series(atom)));
    said_series.retain(|name| stems(name).iter().any(|stem| stem.len() > 2 && said.contains(stem)));
    let closeness = |atom: &GroundAtom| {
        let mut types =
            atom.args.first().and_then(|first| vocabulary.objects.types.get(first)).into_iter().flatten();
        if has(atom, named) {
            Closeness::Named
        } else if is_edge(atom) {
            Closeness::Other
        } else if has(atom, &neighbours) {
            Closeness::Neighbour
        } else if said_names.contains(&atom.predicate)
            || types.any(|kind| said_names.contains(kind))
            || said_series.contains(&series(atom))
        {
            Closeness::Described
        } else {
            Closeness::Other
        }
    };
    let mut turns: BTreeMap<(Closeness, &Name, String), usize> = BTreeMap::new();
    let mut keys = BTreeMap::new();
    for &(atom, _) in entries.iter() {
        let rank = closeness(atom);
        let turn = turns.entry((rank, &atom.predicate, series(atom))).or_default();
        *turn += 1;
        keys.insert(atom, (rank, is_edge(atom), *turn));
    }
    entries.sort_by_cached_key(|(atom, _)| keys.get(atom).copied());
}
