//! What may fill a slot of a command: an object, "any tote", "every tote" or "every heavy tote".

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{GroundAtom, Signature, TypedName};

use super::cues;
use super::objects::{shown, type_of};
use super::relevance;
use crate::world::WorldRequest;
use crate::world::built_in::grammar::mentions::{Mention, Sense};
use crate::world::effects::is_static;
use crate::world::words::{stems, words};

/// Beside "from" and "in", those that the instruction has may tie a group to an object: "every tote in bay3".
const PREPOSITIONS: [&str; 6] = ["in", "on", "at", "of", "for", "with"];

pub enum Meant {
    One(Name),
    Any(Name),
    /// So many of these.
    Some(usize, Vec<Name>),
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
    /// The predicates that no action changes.
    fixed: BTreeSet<&'a Name>,
    mentions: &'a [Mention],
}

impl<'a> Arguments<'a> {
    pub fn new(request: &'a WorldRequest<'a>, named: &'a BTreeSet<Name>, mentions: &'a [Mention]) -> Self {
        let mut facts = Vec::from_iter(request.facts.iter().map(|fact| (fact, None)));
        relevance::sort(&mut facts, request, named, false);
        let mut closeness = BTreeMap::new();
        for (at, object) in facts.iter().flat_map(|(fact, _)| &fact.args).enumerate() {
            closeness.entry(object).or_insert(at);
        }
        let domain = &request.vocabulary.domain;
        let fixed = domain.predicates.iter().map(|it| &it.name).filter(|it| is_static(domain, it)).collect();
        Arguments { request, named, closeness, fixed, mentions }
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
                let mut groups = self.selections(kind, &objects, kind == type_of(param));
                groups.extend(self.unfinished(kind, &objects));
                groups.push(Argument {
                    text: format!("every {kind}"),
                    meant: Meant::Every(objects),
                    rank: 2,
                });
                all.extend(
                    groups.iter().filter(|it| it.rank <= 2).flat_map(|group| self.some_of(group, kind)),
                );
                all.extend(groups);
            }
        }
        all.sort_by_key(|argument| argument.rank);
        all
    }

    /// "Two heavy totes" for "every heavy tote", if the instruction has that count. "Two more" is none of all that are wanted.
    fn some_of(&self, group: &Argument, kind: &Name) -> Vec<Argument> {
        let (Some((count, said)), Meant::Every(objects) | Meant::Selected { objects, .. }) =
            (cues::count(self.mentions, self.request.instruction), &group.meant)
        else {
            return Vec::new();
        };
        if !(1..objects.len()).contains(&count)
            || words(self.request.instruction).iter().any(|it| it.is("more another further"))
        {
            return Vec::new();
        }
        let (rest, noun) = (group.text.trim_start_matches("every"), format!(" {kind}"));
        let rest = match rest.rsplit_once(&noun) {
            _ if count == 1 => rest.to_owned(),
            Some((before, after)) => format!("{before}{noun}s{after}"),
            None => format!("{rest}s"),
        };
        let number = said.split(|c: char| !c.is_alphanumeric()).next().unwrap_or_default().to_lowercase();
        let texts = [format!("{number}{rest}"), format!("any {number}{rest}")];
        texts
            .map(|text| Argument { text, meant: Meant::Some(count, objects.clone()), rank: group.rank })
            .into()
    }

    /// "Every unsealed tote", if the instruction has a word for that state.
    fn unfinished(&self, kind: &Name, objects: &[Name]) -> Vec<Argument> {
        let WorldRequest { vocabulary, facts, instruction, .. } = *self.request;
        let said = words(instruction);
        let group = |predicate: &Signature| {
            let ([param], [state]) = (&predicate.params[..], &words(predicate.name.as_str())[..]) else {
                return None;
            };
            let is_said = state.is_past_participle() && said.iter().any(|it| it.agreement(state).is_some());
            let is_open = |it: &&Name| {
                is_said
                    && vocabulary.fits(it, param)
                    && !facts.contains(&GroundAtom::new(predicate.name.clone(), [(*it).clone()]))
            };
            let objects = Some(Vec::from_iter(objects.iter().filter(is_open).cloned()))
                .filter(|all| !all.is_empty())?;
            let meant = Meant::Selected { by: predicate.name.clone(), objects };
            Some(Argument { text: format!("every un{} {kind}", state.text), meant, rank: 3 })
        };
        vocabulary.domain.predicates.iter().filter_map(group).collect()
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
        // "The glue" for the only object that has this word in its name.
        for mention in self.mentions.iter().filter(|it| it.word.number().is_none()) {
            let text = instruction[mention.bytes.clone()].to_lowercase();
            if let Sense::Label(own) | Sense::Kind(own) = &mention.sense
                && let [object] = &own[..]
                && vocabulary.fits(object, param)
                && !text.contains(['"', '\\', '\n'])
            {
                all.push(one(&text, object, 2));
            }
        }
        let lower = instruction.to_ascii_lowercase();
        for object in meant {
            // A model tends to repeat the person's word for an object.
            let spaced = object.as_str().replace(['-', '_'], " ");
            let typed = |it: &str| instruction.get(lower.find(&it.to_ascii_lowercase())?..)?.get(..it.len());
            let repeated = vocabulary.spellings(object).chain([spaced.as_str()]).filter_map(typed);
            let own = stems(object.as_str());
            let parts = self
                .mentions
                .iter()
                .filter(|it| it.sense == Sense::Name)
                .map(|it| &instruction[it.bytes.clone()]);
            let is_own = |part: &&str| {
                let has_it = |name: &Name| stems(part).iter().all(|it| stems(name.as_str()).contains(it));
                stems(part).len() < own.len()
                    && has_it(object)
                    && self.named.iter().all(|it| it == object || !has_it(it))
            };
            let repeated = repeated.chain(parts.filter(is_own)).filter(|it| !it.contains(['"', '\\']));
            let texts = BTreeSet::from_iter(repeated.chain([shown(vocabulary, object), object.as_str()]));
            all.extend(texts.into_iter().map(|text| one(text, object, 1)));
        }
        all
    }

    /// The groups among the objects of a type. If that `is_whole` slot's type, a property may be a noun: "every bird".
    fn selections(&self, kind: &Name, objects: &[Name], is_whole: bool) -> Vec<Argument> {
        let objects = BTreeSet::from_iter(objects);
        // "Whatever was left on 245"
        let numbered = BTreeSet::from_iter(self.mentions.windows(3).filter_map(|run| {
            let is_place = run[0].word.is("in on at from") && run[1].word.number().is_some();
            let is_whole = run[2].word.is(", . to and") || run[2].word.is_a("function");
            match &run[1].sense {
                Sense::Label(own) if is_place && is_whole && own.len() == 1 => own.first(),
                _ => None,
            }
        }));
        let is_anchor =
            |it: &Name| (self.named.contains(it) || numbered.contains(it)) && !objects.contains(it);
        // In another language, no name shows which class is meant.
        let is_class = |predicate: &Name, it: &Name| self.fixed.contains(predicate) && !objects.contains(it);
        let mut groups: BTreeMap<&Name, BTreeMap<&Name, BTreeSet<&Name>>> = BTreeMap::new();
        for fact in self.request.facts {
            let (by, object) = match &fact.args[..] {
                [object] => (&fact.predicate, object),
                [object, anchor] | [anchor, object]
                    if objects.contains(object)
                        && (is_anchor(anchor) || is_class(&fact.predicate, anchor)) =>
                {
                    (anchor, object)
                }
                _ => continue,
            };
            if objects.contains(object) {
                groups.entry(by).or_default().entry(&fact.predicate).or_default().insert(object);
            }
        }
        let (said, mut all) = (stems(self.request.instruction), Vec::new());
        for (&by, (relation, objects)) in
            groups.iter().flat_map(|(by, all)| all.iter().map(move |it| (by, it)))
        {
            let label =
                shown(self.request.vocabulary, by).trim_start_matches("is-").trim_start_matches("is_");
            // "The school buses" for those with `school_service`.
            let is_part = |it: &Mention| {
                matches!(it.sense, Sense::Property(_)) && !it.is_verb && stems(label).contains(&it.word.stem)
            };
            let is_said = is_anchor(by)
                || self.fixed.contains(by) && self.mentions.iter().any(is_part)
                || stems(label).iter().all(|stem| said.contains(stem));
            let is_object = self.request.vocabulary.objects.types.contains_key(by);
            if is_object && !is_said && objects.len() == 1 {
                continue;
            }
            let mut texts = vec![format!("every {label} {kind}")];
            texts.extend((is_whole && (is_said || !is_object)).then(|| format!("every {label}")));
            if is_object {
                let prepositions = PREPOSITIONS
                    .iter()
                    .filter(|it| is_said && (**it == "in" || said.iter().any(|word| word == *it)));
                texts
                    .extend(prepositions.chain(&["from"]).map(|word| format!("every {kind} {word} {label}")));
            }
            // The boxes in the yard are not those that are bound for it.
            if groups[by].len() > 1 {
                texts = vec![format!("every {kind} {relation} {label}")];
            }
            for text in texts {
                let meant =
                    Meant::Selected { by: by.clone(), objects: objects.iter().copied().cloned().collect() };
                all.push(Argument { text, meant, rank: if is_said { 1 } else { 8 } });
            }
        }
        all
    }
}
