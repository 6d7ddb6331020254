//! What may fill a slot of a command: an object, "any tote", "every tote" or "every heavy tote".

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::TypedName;

use super::objects::{shown, type_of};
use super::relevance;
use crate::world::WorldRequest;
use crate::world::words::{stems, words};

pub enum Meant {
    One(Name),
    Any(Name),
    /// All objects of a type.
    Every(Vec<Name>),
    /// Those with a property, or with a relation to a named object.
    Selected {
        by: Name,
        objects: Vec<Name>,
    },
}

pub struct Argument {
    pub text: String,
    pub meant: Meant,
    /// How far it is from the instruction: 1 if that names it.
    pub rank: usize,
}

/// The numbers in a text or a name.
pub fn numbers(text: &str) -> BTreeSet<usize> {
    text.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok()).collect()
}

pub struct Arguments<'a> {
    request: &'a WorldRequest<'a>,
    named: &'a BTreeSet<Name>,
    /// Each object's position in the facts, if those nearest to the named objects come first.
    closeness: BTreeMap<&'a Name, usize>,
}

impl<'a> Arguments<'a> {
    pub fn new(request: &'a WorldRequest<'a>, named: &'a BTreeSet<Name>) -> Self {
        let mut facts = Vec::from_iter(request.facts.iter().map(|fact| (fact, None)));
        relevance::sort(&mut facts, request, named);
        let mut closeness = BTreeMap::new();
        for (at, object) in facts.iter().flat_map(|(fact, _)| &fact.args).enumerate() {
            closeness.entry(object).or_insert(at);
        }
        Arguments { request, named, closeness }
    }

    /// The arguments for a slot, by rank. A destination cannot be several objects.
    pub fn of(&self, param: &TypedName, is_destination: bool) -> Vec<Argument> {
        let mut all = self.objects(param);
        let vocabulary = self.request.vocabulary;
        let declared = vocabulary.domain.types.iter().map(|kind| &kind.name);
        let mut kinds = Vec::new();
        for kind in BTreeSet::from_iter(declared.chain(&param.types)) {
            let objects = Vec::from_iter(vocabulary.values(&TypedName::new("x", kind.clone())).cloned());
            if !objects.is_empty() && objects.iter().all(|object| vocabulary.fits(object, param)) {
                all.push(Argument { text: format!("any {kind}"), meant: Meant::Any(kind.clone()), rank: 2 });
                kinds.push((kind, objects));
            }
        }
        if !is_destination {
            for (kind, objects) in kinds {
                all.extend(self.selections(kind, &objects, kind == type_of(param)));
                all.push(Argument { text: format!("every {kind}"), meant: Meant::Every(objects), rank: 2 });
            }
        }
        all.sort_by_key(|argument| argument.rank);
        all
    }

    fn objects(&self, param: &TypedName) -> Vec<Argument> {
        let WorldRequest { vocabulary, instruction, .. } = *self.request;
        // In another language, only its number shows which object is meant.
        let mut said = numbers(instruction);
        said.extend(words(instruction).iter().filter_map(|word| word.number()));
        let has_number = |object: &Name| numbers(object.as_str()).last().is_some_and(|it| said.contains(it));
        let (meant, mut others): (Vec<&Name>, Vec<_>) =
            vocabulary.values(param).partition(|it| self.named.contains(*it));
        others.sort_by_cached_key(|it| {
            (!has_number(it), self.closeness.get(*it).copied().unwrap_or(usize::MAX))
        });
        let one = |text: &str, object: &Name, rank| Argument {
            text: text.to_owned(),
            meant: Meant::One(object.clone()),
            rank,
        };
        let mut all =
            Vec::from_iter((2..).zip(others).map(|(rank, it)| one(shown(vocabulary, it), it, rank)));
        for object in meant {
            // A model tends to repeat the person's word for an object.
            let spaced = object.as_str().replace(['-', '_'], " ");
            let repeated = vocabulary.spellings(object).chain([spaced.as_str()]);
            let repeated = repeated.filter(|it| instruction.contains(it) && !it.contains(['"', '\\']));
            let texts = BTreeSet::from_iter(repeated.chain([shown(vocabulary, object)]));
            all.extend(texts.into_iter().map(|text| one(text, object, 1)));
        }
        all
    }

    /// The groups among the objects of a type. If that `is_whole` slot's type, a property may be a noun: "every bird".
    fn selections(&self, kind: &Name, objects: &[Name], is_whole: bool) -> Vec<Argument> {
        let objects = BTreeSet::from_iter(objects);
        let is_anchor = |it: &Name| self.named.contains(it) && !objects.contains(it);
        let mut groups: BTreeMap<&Name, BTreeSet<&Name>> = BTreeMap::new();
        for fact in self.request.facts {
            let (by, object) = match &fact.args[..] {
                [object] => (&fact.predicate, object),
                [object, anchor] | [anchor, object] if is_anchor(anchor) => (anchor, object),
                _ => continue,
            };
            if objects.contains(object) {
                groups.entry(by).or_default().insert(object);
            }
        }
        let (said, mut all) = (stems(self.request.instruction), Vec::new());
        for (by, objects) in groups {
            let label =
                shown(self.request.vocabulary, by).trim_start_matches("is-").trim_start_matches("is_");
            let is_said = is_anchor(by) || stems(label).iter().all(|stem| said.contains(stem));
            let bare = (is_whole && !is_anchor(by)).then(|| format!("every {label}"));
            for text in bare.into_iter().chain([format!("every {label} {kind}")]) {
                let meant =
                    Meant::Selected { by: by.clone(), objects: objects.iter().copied().cloned().collect() };
                all.push(Argument { text, meant, rank: if is_said { 1 } else { 8 } });
            }
        }
        all
    }
}
