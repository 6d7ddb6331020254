//! What a chat model is told of a world's state.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, TimedLiteral};

use super::map::Map;
use super::objects::{Distinction, joined, shown, type_of};
use super::relevance::{self, Entry};
use crate::prompting::profile::{FACT_BYTES, Profile, fitting};
use crate::world::dialogue::reader::understood;
use crate::world::effects::is_static;
use crate::world::{Vocabulary, WorldRequest};

/// A small model is shown a state of up to so many facts and numbers whole. A large one has a budget of tokens.
const MOST_FACTS: usize = 400;
/// A property that more objects have, and most of their type, is told by its exceptions.
const FEW: usize = 12;
/// Distances are measured from so many objects, to so many of the nearest of each kind.
const MOST_ORIGINS: usize = 8;
const NEAREST: usize = 3;
/// Lanes at the named objects.
const MOST_LANES: usize = 24;

/// The lines of a prompt about the facts.
pub struct ShownState {
    /// What no action changes.
    pub constant: Option<String>,
    pub present: String,
    /// Only the facts closest to the instruction are shown.
    pub is_partial: bool,
}

/// A state, seen from the objects that an instruction names.
pub struct StateView<'a> {
    pub request: &'a WorldRequest<'a>,
    pub named: &'a BTreeSet<Name>,
    pub profile: Profile,
}

impl StateView<'_> {
    /// A whole state is `listed` in some form. A partial one is in PDDL, since a group would seem complete.
    pub fn facts(&self, listed: &dyn Fn(&[Entry<'_>]) -> String) -> ShownState {
        let distinction = Distinction::of(self.request);
        let WorldRequest { vocabulary, facts, .. } = self.request;
        let map = Map::of(self.request);
        let numbers = vocabulary.values.iter().map(|(term, value)| (term, Some(value)));
        let mut all = Vec::from_iter(facts.iter().map(|fact| (fact, None)).chain(numbers));
        let mut fixed = BTreeSet::from_iter(all.iter().map(|(atom, _)| &atom.predicate));
        fixed.retain(|name| {
            is_static(&vocabulary.domain, name)
                && vocabulary.timed.iter().all(|it| it.atom.predicate != **name)
        });
        if self.profile.is_large() && listed(&all).len() <= FACT_BYTES {
            let (constant, present): (Vec<_>, Vec<_>) =
                all.into_iter().partition(|it| fixed.contains(&it.0.predicate));
            let present =
                [format!("True now: {}", listed(&present))].into_iter().chain(self.timed_literals());
            let constant = (!constant.is_empty()).then(|| format!("Always true: {}", listed(&constant)));
            return ShownState { constant, present: Vec::from_iter(present).join("\n"), is_partial: false };
        }
        all.retain(|(atom, _)| !map.links.contains(&atom.predicate));
        let common = self.take_common(&mut all, &fixed);

        // The fixed facts of a waypoint matter only if it is named, or something is there.
        let is_waypoint = |name: &Name| map.is_place(name) && distinction.is_only_numbered(name);
        let is_detail = |(atom, _): &Entry<'_>| {
            let mut places = atom.args.iter().filter(|arg| map.is_place(arg)).peekable();
            fixed.contains(&atom.predicate) && places.peek().is_some() && places.all(is_waypoint)
        };
        let changing = all.iter().filter(|(atom, _)| !fixed.contains(&atom.predicate) && atom.args.len() > 1);
        let relevant = BTreeSet::from_iter(changing.flat_map(|(atom, _)| &atom.args).chain(self.named));
        let is_relevant = |name: &Name| is_waypoint(name) && relevant.contains(name);
        all.retain(|entry| !is_detail(entry) || entry.0.args.iter().any(is_relevant));

        let is_large = self.profile.is_large();
        let omitted =
            (is_large && !map.links.is_empty()).then(|| "The map is too large to be listed.".to_owned());
        let mut constant = Vec::new();
        let is_partial = if is_large { listed(&all).len() > FACT_BYTES } else { all.len() > MOST_FACTS };
        let present = if is_partial {
            relevance::sort(&mut all, self.request, self.named, true);
            all.truncate(if is_large { fitting(all.chunks(1).map(in_pddl)) } else { MOST_FACTS });
            all.sort_by_key(|(atom, _)| *atom);
            format!("True now (incomplete): {}", in_pddl(&all))
        } else {
            (constant, all) =
                all.into_iter().partition(|it| fixed.contains(&it.0.predicate) && !is_detail(it));
            format!("True now: {}", listed(&all))
        };
        let present =
            Vec::from_iter([present].into_iter().chain(common).chain(self.timed_literals()).chain(omitted))
                .join("\n");
        let constant = (!constant.is_empty()).then(|| format!("Always true: {}", listed(&constant)));
        ShownState { constant, present, is_partial }
    }

    /// The lanes and distances at the named objects.
    pub fn surroundings(&self) -> Vec<String> {
        // The grammar knows no distances, so an instruction that it understands compares none.
        if understood(self.request, self.request.instruction).is_some() {
            return Vec::new();
        }
        let map = Map::of(self.request);
        let links = self.request.facts.iter().filter(|fact| map.links.contains(&fact.predicate));
        self.lanes(links.map(|fact| (fact, None)).collect()).into_iter().chain(self.distances(&map)).collect()
    }

    /// Takes out the changing properties that nearly all objects of a type have, and gives a line for each.
    fn take_common(&self, all: &mut Vec<Entry<'_>>, fixed: &BTreeSet<&Name>) -> Vec<String> {
        let WorldRequest { vocabulary, facts, .. } = self.request;
        let mut lines = Vec::new();
        for predicate in vocabulary.domain.predicates.iter().filter(|it| !fixed.contains(&it.name)) {
            let [param] = &predicate.params[..] else { continue };
            let holds = |object: &&Name| {
                facts.contains(&GroundAtom::new(predicate.name.clone(), [*object].map(Name::clone)))
            };
            let (with, without): (Vec<_>, Vec<_>) = vocabulary.values(param).partition(holds);
            if with.len() > FEW.max(without.len()) && without.len() <= MOST_FACTS {
                all.retain(|(atom, _)| atom.predicate != predicate.name);
                let but =
                    if without.is_empty() { String::new() } else { format!(" but {}", joined(without)) };
                lines.push(format!("({} ?x) of every {}{but}", predicate.name, type_of(param)));
            }
        }
        lines
    }

    fn timed_literals(&self) -> Option<String> {
        let mut timed = Vec::from_iter(&self.request.vocabulary.timed);
        timed.sort_by_key(|it| !it.atom.args.iter().any(|arg| self.named.contains(arg)));
        let shown = |TimedLiteral { time, atom, holds }: &TimedLiteral| {
            if *holds { format!("(at {time} {atom})") } else { format!("(at {time} (not {atom}))") }
        };
        let shown = joined(timed.into_iter().take(MOST_FACTS).map(shown));
        (!shown.is_empty()).then(|| format!("Changes at these times from the team's start: {shown}"))
    }

    /// For "the bay next to bay 3".
    fn lanes(&self, mut links: Vec<Entry<'_>>) -> Option<String> {
        let is_named = |name: &Name| self.named.contains(name);
        // Without its second place, a lane into a named one is not told twice.
        let is_wanted =
            |atom: &GroundAtom| atom.args.iter().enumerate().any(|(at, arg)| at != 1 && is_named(arg));
        links.retain(|(atom, _)| is_wanted(atom));
        links.truncate(MOST_LANES);
        (!links.is_empty()).then(|| format!("The map at the named objects: {}", in_pddl(&links)))
    }

    /// A line for each named object, or else for each robot: how far the other named ones are, and the nearest and the
    /// farthest of each kind of object and of station.
    fn distances(&self, map: &Map<'_>) -> Vec<String> {
        let WorldRequest { vocabulary, facts, .. } = self.request;
        let mut kinds: BTreeMap<&str, Vec<&Name>> = BTreeMap::new();
        for object in &vocabulary.objects.declared {
            kinds.entry(type_of(object)).or_default().push(&object.name);
        }
        for fact in facts.iter().filter(|fact| matches!(&fact.args[..], [place] if map.is_place(place))) {
            if is_static(&vocabulary.domain, &fact.predicate) {
                kinds.entry(fact.predicate.as_str()).or_default().extend(&fact.args);
            }
        }
        let named = self.named;
        let robots = vocabulary.robots.iter().filter(|_| named.is_empty());
        let origins = named.iter().chain(robots).filter_map(|origin| Some((origin, map.place_of(origin)?)));
        let line = |(origin, place): (&Name, _)| {
            let distances = map.distances(place);
            let mut groups = Vec::new();
            for (kind, objects) in &kinds {
                let others = objects.iter().filter(|object| **object != origin);
                let mut all =
                    Vec::from_iter(others.filter_map(|it| Some((*it, *distances.get(map.place_of(it)?)?))));
                all.sort_by(|a, b| a.1.total_cmp(&b.1));
                let is_shown = |(at, (object, _)): &(usize, &(&Name, f64))| {
                    *at < NEAREST || at + 1 == all.len() || named.contains(*object)
                };
                let shown = all.iter().enumerate().filter(is_shown).take(MOST_LANES);
                let shown = joined(
                    shown.map(|(_, (object, far))| format!("{object}={}", (far * 10.0).round() / 10.0)),
                );
                groups.extend((!shown.is_empty()).then(|| format!("{kind}: {shown}")));
            }
            format!(
                "Distance from {origin} (the nearest, the named and the farthest) to {}",
                groups.join("; ")
            )
        };
        origins.take(MOST_ORIGINS).map(line).collect()
    }
}

/// A line for the facts that differ only in their first object: "tote-at bay3: tote1, tote2".
pub fn grouped(entries: &[Entry<'_>], vocabulary: &Vocabulary) -> String {
    let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
    // The other way round where that makes fewer lines: "bay3 stores: tote1, tote2".
    let mut sides: BTreeMap<&Name, [BTreeSet<&Name>; 2]> = BTreeMap::new();
    for (atom, _) in entries {
        sides
            .entry(&atom.predicate)
            .or_default()
            .iter_mut()
            .zip(&atom.args)
            .for_each(|(all, it)| all.extend([it]));
    }
    for (atom, value) in entries {
        let [firsts, seconds] = &sides[&atom.predicate];
        if let ([first, second], None, true) = (&atom.args[..], value, firsts.len() < seconds.len()) {
            let title = format!("{} {}", shown(vocabulary, first), atom.predicate);
            groups.entry(title).or_default().push(shown(vocabulary, second).to_owned());
            continue;
        }
        let mut names = atom.args.iter().map(|it| shown(vocabulary, it));
        let member = match (names.next(), value) {
            (first, Some(value)) => format!("{} = {value}", first.unwrap_or("it")),
            (first, None) => first.unwrap_or("yes").to_owned(),
        };
        groups.entry(joined([atom.predicate.as_str()].into_iter().chain(names))).or_default().push(member);
    }
    groups.iter().map(|(title, members)| format!("\n{title}: {}", members.join(", "))).collect()
}

pub fn in_pddl(entries: &[Entry<'_>]) -> String {
    joined(entries.iter().map(|(atom, value)| match value {
        Some(value) => format!("(= {atom} {value})"),
        None => atom.to_string(),
    }))
}
