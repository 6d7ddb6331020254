//! The map of a world, as far as its actions show it. A prompt has distances in the place of its lanes and travel times.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Effect, GroundAtom, NumericExpr, Term};

use super::movement::movement;
use crate::world::WorldRequest;
use crate::world::effects::{is_static, literals};

/// Lengths are added as integers, in this many parts of a unit.
const PARTS: f64 = 1e3;

#[derive(Default)]
pub struct Map<'a> {
    /// The predicates and functions that join two places and never change.
    pub links: BTreeSet<&'a Name>,
    /// The ways from each place, with their lengths.
    lanes: BTreeMap<&'a Name, Vec<(&'a Name, u64)>>,
    /// What each object that is no place is at, in or on.
    holders: BTreeMap<&'a Name, Vec<&'a Name>>,
}

impl<'a> Map<'a> {
    pub fn of(request: &WorldRequest<'a>) -> Self {
        let mut map = Map::default();
        for action in &request.vocabulary.domain.actions {
            if let Some((_, from, to)) = movement(action) {
                map.add_lanes(action, (from, to), request);
            }
        }
        let is_no_link = |fact: &&GroundAtom| !map.links.contains(&fact.predicate);
        let mut holders: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for fact in request.facts.iter().filter(is_no_link) {
            let [one, other] = &fact.args[..] else { continue };
            for (object, holder) in [(one, other), (other, one)] {
                if !map.is_place(object) {
                    holders.entry(object).or_default().push(holder);
                }
            }
        }
        Map { holders, ..map }
    }

    fn add_lanes(&mut self, action: &'a Action, (from, to): (&Term, &Term), request: &WorldRequest<'a>) {
        let (vocabulary, joins) =
            (request.vocabulary, |args: &[Term]| args.contains(from) && args.contains(to));
        let changes = action.effect.leaves().into_iter().filter_map(|effect| match effect {
            Effect::Assign(_, _, amount) => Some(amount),
            _ => None,
        });
        let amounts = action.duration.iter().chain(changes).flat_map(NumericExpr::functions);
        let lengths = Vec::from_iter(amounts.filter(|term| joins(&term.args)));
        let conditions =
            Vec::from_iter(literals(&action.precondition).into_iter().filter(|(it, _)| joins(&it.args)));
        let names =
            conditions.iter().map(|(it, _)| &it.predicate).chain(lengths.iter().map(|it| &it.function));
        // A link between two kinds of place, such as a room's door, also says where the room is.
        let types = |end: &Term| {
            action.params.iter().find(|it| Term::Variable(it.name.clone()) == *end).map(|it| &it.types)
        };
        if types(from) == types(to) {
            self.links.extend(names.filter(|name| is_static(&vocabulary.domain, name)));
        }

        // The condition with the most arguments is the most particular.
        let needed = conditions.iter().filter(|(_, set)| *set).map(|(atom, _)| *atom);
        let Some(lane) = needed.max_by_key(|atom| atom.args.len()) else { return };
        let fixed = if let Some(NumericExpr::Number(time)) = &action.duration { time.value() } else { 1.0 };
        for fact in request.facts.iter().filter(|fact| fact.predicate == lane.predicate) {
            let Some((start, end)) = bound(from, lane, fact).zip(bound(to, lane, fact)) else { continue };
            let length = lengths.first().and_then(|term| {
                let args = term
                    .args
                    .iter()
                    .map(|arg| bound(arg, lane, fact).cloned())
                    .collect::<Option<Vec<_>>>()?;
                vocabulary.values.get(&GroundAtom::new(term.function.clone(), args))
            });
            self.lanes.entry(start).or_default().push((end, (length.unwrap_or(&fixed) * PARTS) as u64));
            self.lanes.entry(end).or_default();
        }
    }

    pub(crate) fn is_place(&self, object: &Name) -> bool {
        self.lanes.contains_key(object)
    }

    /// Where an object is, itself or with what carries it.
    pub(crate) fn place_of(&self, object: &Name) -> Option<&'a Name> {
        let itself = |name: &Name| self.lanes.get_key_value(name).map(|(place, _)| *place);
        let holders = |name: &Name| self.holders.get(name).into_iter().flatten().copied();
        // What has facts with several places, such as a level, is at none of them.
        let at = |name: &Name| match Vec::from_iter(holders(name).filter_map(itself))[..] {
            [place] => Some(place),
            _ => None,
        };
        itself(object).or_else(|| at(object)).or_else(|| holders(object).find_map(at))
    }

    /// The length of the shortest way to each place that can be reached, whatever stands in it now.
    pub(crate) fn distances(&self, start: &'a Name) -> BTreeMap<&'a Name, f64> {
        let (mut found, mut open) = (BTreeMap::new(), BinaryHeap::from([Reverse((0u64, start))]));
        while let Some(Reverse((length, place))) = open.pop() {
            if !found.contains_key(place) {
                found.insert(place, length as f64 / PARTS);
                let ways = self.lanes.get(place).into_iter().flatten();
                open.extend(ways.map(|(next, more)| Reverse((length.saturating_add(*more), *next))));
            }
        }
        found
    }
}

/// The object that a fact has where its pattern has a term.
fn bound<'f>(term: &Term, pattern: &Atom, fact: &'f GroundAtom) -> Option<&'f Name> {
    fact.args.get(pattern.args.iter().position(|arg| arg == term)?)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use lamma_pddl::ast::TypedName;
    use lamma_pddl::{Source, parse_domain, parse_ground_atom};

    use super::*;
    use crate::world::Vocabulary;

    #[test]
    fn distances_follow_one_way_lanes_by_their_times_and_a_load_is_where_its_carrier_is() {
        let pddl = "(define (domain d) (:types cart box spot)
            (:predicates (hosts ?s - spot ?c - cart) (holds ?c - cart ?b - box) (way ?a ?b - spot) (faces ?a ?b - spot))
            (:functions (length ?a ?b - spot) (total-cost))
            (:action roll :parameters (?c - cart ?a ?b - spot) :precondition (and (hosts ?a ?c) (way ?a ?b))
              :effect (and (not (hosts ?a ?c)) (hosts ?b ?c) (increase (total-cost) (length ?a ?b)))))";
        let domain = parse_domain(&Source::new("d", pddl)).expect("a domain").value;
        let atom = |text: &str| parse_ground_atom(text).expect("an atom");
        let facts = ["(way a b)", "(way b c)", "(way a c)", "(faces c a)", "(hosts b k)", "(holds k x)"]
            .map(atom)
            .into();
        let values = [("(length a b)", 1.5), ("(length b c)", 2.0), ("(length a c)", 9.0)]
            .map(|(it, n)| (atom(it), n));
        let objects = [("a", "spot"), ("b", "spot"), ("c", "spot"), ("k", "cart"), ("x", "box")];
        let objects = objects.map(|(name, kind)| TypedName::new(name, kind));
        let vocabulary = &Vocabulary::new(&domain, &objects, &["k".into()]).with_values(values.into());
        let request = WorldRequest {
            vocabulary,
            facts: &facts,
            instruction: "",
            assume: false,
            deadline: Duration::ZERO,
        };
        let (map, [a, c, x]) = (Map::of(&request), ["a", "c", "x"].map(Name::new));
        assert_eq!(Vec::from_iter(map.links.iter().map(|it| it.as_str())), ["length", "way"]);
        assert_eq!((map.distances(&a)[&c], map.distances(&c).len()), (3.5, 1));
        assert_eq!(map.place_of(&x).map(Name::as_str), Some("b"));
    }
}
