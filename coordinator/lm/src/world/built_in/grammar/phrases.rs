//! Resolves a parsed noun phrase, such as "the full kegs in the hall", to the `Group` of objects that it
//! stands for in the present state.
//!
//! The `Scope` has what was said before, for pronouns. In a *trial*, the parser only asks whether a phrase
//! can mean anything, and results that need no context are cached. The strings that a phrase `has` are roles
//! and marks of `english.txt`. A *cost* ranks readings, and a *doubt* makes the user confirm one.

use std::collections::BTreeSet;
use std::rc::Rc;

use lamma_pddl::Name;

use super::choices::NEAREST;
use super::group::{Count, Extension, Group, listed};
use super::outdated::OUTDATED;
use super::scope::Scope;
use super::tree::{Cost, Node};
use super::world::{Unread, World};
use crate::world::words::Word;

/// The cost of a description that is false of a named object. It lets another reading win, such as one in
/// which the words give the place for the work.
const FALSE_DESCRIPTION: Cost = 7;

impl World<'_> {
    pub(crate) fn group(&self, phrase: &Node, scope: &Scope) -> Result<Group, Unread> {
        let key = phrase.children.iter().fold(0, |key, child| super::tree::extended(key, child));
        let known = self.groups.borrow().get(&key).cloned();
        let found = known.unwrap_or_else(|| {
            let found = self.denoted(phrase, &Scope { is_trial: true, ..Scope::default() });
            self.groups.borrow_mut().insert(key, found.clone());
            found
        });
        match found {
            Err(Unread::Context) if !scope.is_trial || scope.within.is_some() => self.denoted(phrase, scope),
            // The cached result ignores what earlier clauses will change.
            Ok(_)
                if !scope.earlier.is_empty()
                    && ["test", "where", "best"].iter().any(|it| phrase.contains(it)) =>
            {
                self.denoted(phrase, scope)
            }
            found => found,
        }
    }

    fn denoted(&self, phrase: &Node, scope: &Scope) -> Result<Group, Unread> {
        // Only the allocation knows what is nearest, so no other objects can be described by it.
        if phrase.children.iter().any(|part| part.contains("nearest")) {
            return Err(NEAREST.into());
        }
        let mut group = self.head(phrase, scope)?;
        let marks = [
            "none",
            "different",
            "exactly",
            "only",
            "bare",
            "own",
            "other",
            "thing",
            "every",
            "nearest",
            "identical",
            "listed",
            "apiece",
            "universal",
        ];
        group.marks.extend(marks.into_iter().filter(|mark| phrase.has(mark)));
        self.quantify(&mut group, phrase)?;
        if phrase.has("nearest") {
            let is_one = matches!(group.count, Count::One | Count::Some(1)) || phrase.has("among");
            if !is_one || phrase.has("best") {
                return Err(NEAREST.into());
            }
            group.count = Count::Some(1);
            group.doubt = Some(NEAREST.to_owned());
        }
        if phrase.has("other") {
            if scope.is_trial {
                return Err(Unread::Context);
            }
            let count = group.objects.len();
            group.objects.retain(|object| !scope.mentioned.contains(object));
            group.extension = group.extension.narrowed();
            if self.vocabulary.is_household() && group.objects.len() == count && group.count == Count::One {
                return Err(Unread::Context);
            }
        }
        for test in phrase.all("test") {
            self.restrict(&mut group, test, scope)?;
        }
        // "The three full kegs", where two are full.
        let stated = phrase.all("count").find_map(|count| count.numbers().next());
        let stated = stated.or(phrase.has("both").then_some(2.0));
        if group.count == Count::All && stated.is_some_and(|count| count as usize != group.objects.len()) {
            group.doubt = Some(format!("there are {} of them", group.objects.len()));
        }
        for exception in phrase.all("except") {
            self.except(&mut group, exception, scope)?;
        }
        if let Some(best) = phrase.get("best") {
            let count = if let Count::Some(count) = group.count { count } else { 1 };
            if (scope.is_sequel || scope.is_test) && self.changes_number(&group.objects, scope) {
                group.doubt = Some(OUTDATED.to_owned());
            }
            group.objects = self.best(best, &group.objects, count)?;
            group.extension = Extension::Passing;
            group.count = if count == 1 && group.count != Count::All { Count::One } else { Count::All };
        }
        if let Some(ordinal) = phrase.get("place").and_then(|place| place.children.first()?.word.as_ref()) {
            let object =
                ordinal.rank().and_then(|at| group.objects.get(at)).filter(|_| group.count == Count::One);
            group.objects = vec![object.ok_or("it is not clear which are meant")?.clone()];
            group.extension = group.extension.narrowed();
        }
        if self.vocabulary.is_household() {
            self.in_household(&mut group, phrase)?;
        }
        Ok(group)
    }

    /// Adjusts a group to the household, where people rarely mind which drawer "the drawer" is.
    fn in_household(&self, group: &mut Group, phrase: &Node) -> Result<(), Unread> {
        // "A clean plate" may have to be washed first.
        if phrase.has("attributive")
            && (group.objects.is_empty() || group.objects.len() == group.kind.len())
            && !phrase.has("thing")
        {
            return Err(Unread::Unlikely);
        }
        // "Put everything on the plate" says where it goes.
        if phrase.has("thing") && (!phrase.has("test") || group.objects.is_empty()) {
            return Err(Unread::Unlikely);
        }
        // The only apple is as good as named.
        group.is_described &= group.count != Count::One || group.kind.len() != 1 || group.objects.len() != 1;
        // "Everything on the desk" is what can be carried.
        if phrase.has("thing") && !group.objects.iter().all(|it| self.is_place(it)) {
            group.objects.retain(|it| !self.is_place(it));
        }
        if phrase.has("final") {
            group.objects.drain(..group.objects.len().saturating_sub(1));
        }
        if group.count == Count::One && group.objects.len() > 1 {
            group.count = Count::Some(1);
            group.marks.push("the");
        }
        Ok(())
    }

    fn head(&self, phrase: &Node, scope: &Scope) -> Result<Group, Unread> {
        let kind = phrase.get("kind");
        if phrase.has("member") {
            return self.members(phrase, scope);
        }
        if let Some(whole) = phrase.get("among") {
            let whole = self.group(whole, scope)?;
            let spared = phrase.get("spared").and_then(|spared| spared.numbers().next());
            let count = spared.map(|spared| Count::Some(whole.objects.len().saturating_sub(spared as usize)));
            if count == Some(Count::Some(0)) {
                return Err(
                    format!("there are only {} of them, so none would be left", whole.objects.len()).into()
                );
            }
            let count = count.unwrap_or(if phrase.has("best") || phrase.has("test") {
                Count::One
            } else {
                Count::All
            });
            return Ok(Group { count, is_described: true, ..whole });
        }
        if let Some(located) = phrase.get("where") {
            let located = self.group(located, scope)?;
            let place = self.whereabouts(&located)?;
            if kind.is_some_and(|kind| !place.objects.iter().all(|it| kind.objects.contains(it))) {
                return Err(format!("{} is somewhere else", located.objects[0]).into());
            }
            let is_outdated = !phrase.has("past") && !self.moves_of(&located.objects[0], scope).is_empty();
            let doubt = is_outdated.then(|| OUTDATED.to_owned());
            return Ok(Group { doubt, extension: Extension::Passing, ..place });
        }
        if phrase.has("own") {
            return Ok(Group { relation: phrase.words().cloned().collect(), ..Group::default() });
        }
        if let Some(name) = phrase.get("name") {
            let mut objects = name.objects.to_vec();
            objects.retain(|object| kind.is_none_or(|kind| kind.objects.contains(object)));
            let count = if objects.len() > 1 { Count::One } else { Count::All };
            let first = objects.first().ok_or(Unread::Unlikely)?;
            return Ok(Group {
                kind: self.kind_of(first),
                count,
                is_described: objects.len() > 1,
                ..Group::of(objects)
            });
        }
        if phrase.has("label") || phrase.has("range") {
            return self.labelled(phrase);
        }
        if let Some(kind) = kind {
            let is_plural = kind.word.as_ref().is_some_and(|word| {
                self.names.is_plural(word) || word.is_a("invariant") && phrase.has("test")
            });
            return Ok(Group::described(
                kind.objects.to_vec(),
                if is_plural { Count::All } else { Count::One },
            ));
        }
        self.pronoun(phrase, scope)
    }

    /// Whether a group has the objects of one type, and all of them.
    pub(crate) fn is_whole_kind(&self, group: &Group) -> bool {
        group.objects.first().is_some_and(|first| *self.kind_of(first) == *group.objects)
    }

    fn kind_of(&self, object: &Name) -> Rc<[Name]> {
        let sort = self.names.sort(object);
        self.objects().filter(|other| self.names.sort(other) == sort).cloned().collect()
    }

    fn members(&self, phrase: &Node, scope: &Scope) -> Result<Group, Unread> {
        let mut all = Group::default();
        let mut seen = BTreeSet::new();
        let mut parts = Vec::new();
        for member in phrase.all("member") {
            let mut group = self.group(member, scope)?;
            if let Count::Some(count) = group.count
                && self.vocabulary.is_household()
                && self.is_whole_kind(&group)
                && !phrase.has("some")
            {
                group
                    .objects
                    .sort_by_key(|it| !scope.mentioned.contains(it) || !group.marks.contains(&"the"));
                all.spare.extend(group.objects.iter().skip(count).cloned());
                group.count = Count::All;
            }
            let is_definite = group.count == Count::All || group.objects.len() == 1;
            let is_nested = phrase.has("some") && !group.is_described && group.objects.len() > 1;
            if is_nested
                || group.has("bare")
                || group.has("none")
                || !is_definite && !phrase.has("some") && !phrase.has("none")
            {
                return Err(Unread::Unlikely);
            }
            let is_mixed = all
                .objects
                .first()
                .zip(group.objects.first())
                .is_some_and(|(a, b)| self.is_place(a) != self.is_place(b));
            if is_mixed && phrase.has("loose") {
                return Err(Unread::Unlikely);
            }
            all.cost += 4 * Cost::from(is_mixed);
            if group.objects.is_empty() && !phrase.has("some") {
                group.doubt.get_or_insert_with(|| "nothing fits a part of the list".to_owned());
            }
            // A route may lead through a place again.
            let is_stop = !group.is_described && !phrase.has("some") && !self.vocabulary.is_household();
            let last = all.objects.last().cloned();
            let is_kept = |it: &Name| {
                seen.insert(it.clone()) || is_stop && self.is_place(it) && last.as_ref() != Some(it)
            };
            parts.extend(self.rule.is_some().then(|| group.clone()));
            all.objects.extend(group.objects.into_iter().filter(is_kept));
            all.cost += group.cost;
            all.doubt = all.doubt.or(group.doubt);
            all.kind = group.kind;
        }
        all.extension = self.union(&parts);
        Ok(all)
    }

    /// The objects that are named by numbers or labels: "shelves 1, 2 and 5 to 7", "the north and south
    /// fields"; without a kind, "4 and 8".
    fn labelled(&self, phrase: &Node) -> Result<Group, Unread> {
        let kind = phrase.get("kind");
        let noun = kind.and_then(|kind| kind.word.as_ref());
        let mut labels = Vec::new();
        for child in &phrase.children {
            let ends = Vec::from_iter(child.all("label").filter_map(|end| end.word.as_ref()?.number()));
            match (child.label, &ends[..]) {
                ("label", _) => labels.extend(child.word.clone()),
                ("range", &[from, to])
                    if from < to && (child.has("dash") || noun.is_some_and(Word::is_plural)) =>
                {
                    let most = from.saturating_add(self.vocabulary.objects.declared.len());
                    labels.extend((from..=to.min(most)).map(|number| Word::new(&number.to_string(), 0..0)));
                }
                ("range", _) => return Err(Unread::Unlikely),
                _ => {}
            }
        }
        let of_kind = kind.map(|kind| BTreeSet::from_iter(kind.objects.iter()));
        let mut group = Group { is_described: kind.is_none(), ..Group::default() };
        for label in &labels {
            let all = self.names.labels.get(std::slice::from_ref(label)).map_or(&[][..], |(_, all)| all);
            let found = Vec::from_iter(
                all.iter().filter(|it| of_kind.as_ref().is_none_or(|kind| kind.contains(it))).cloned(),
            );
            let is_idle = noun.is_some_and(|noun| {
                noun.stem == label.stem
                    || label.is_one()
                        && self.is_sort(noun)
                        && !found.iter().all(|it| it.as_str().to_lowercase().starts_with(&noun.text))
            }) || phrase.has("bare") && label.number().is_none();
            let is_idle = is_idle
                || self.names.kinds.get(std::slice::from_ref(label)).is_some_and(|(cost, _)| *cost == 0);
            match found.len() {
                0 if label.number().is_none() || kind.is_none() => return Err(Unread::Unlikely),
                0 => {
                    return Err(format!(
                        "there is no {} {}",
                        noun.map_or("object", |it| &it.text),
                        label.text
                    )
                    .into());
                }
                _ if is_idle => return Err(Unread::Unlikely),
                1 => {}
                _ if labels.len() == 1 && !noun.is_some_and(Word::is_plural) => group.count = Count::One,
                _ if kind.is_some() && labels.len() > 1 => {
                    return Err(format!("say which of {}", listed(&found)).into());
                }
                _ => {}
            }
            group.is_described |= found.len() > 1;
            group.objects.extend(found);
        }
        if kind.is_none() && labels.len() > 1 {
            // "2 and 5" are of one kind, which has both numbers.
            let sorts = Vec::from_iter(group.objects.iter().map(|it| self.names.sort(it)));
            group.objects.retain(|it| {
                sorts.iter().filter(|sort| **sort == self.names.sort(it)).count() >= labels.len()
            });
        }
        group.cost += Cost::from(labels.len() > 1 && noun.is_some_and(|noun| !noun.is_plural()));
        group.kind = kind.map(|kind| kind.objects.clone()).unwrap_or_default();
        Ok(group)
    }

    fn pronoun(&self, phrase: &Node, scope: &Scope) -> Result<Group, Unread> {
        let among =
            |test: &dyn Fn(&Name) -> bool| Vec::from_iter(self.objects().filter(|it| test(it)).cloned());
        if phrase.has("robot") {
            return Ok(Group::described(self.robots(), Count::All));
        } else if phrase.has("anywhere") {
            return Ok(Group::described(among(&|it| self.names.places.contains(it)), Count::All));
        } else if phrase.has("thing") {
            return Ok(Group::described(among(&|it| !self.is_robot(it)), Count::All));
        } else if scope.is_trial && scope.within.is_none() {
            return Err(Unread::Context);
        }
        let last = scope.referents.iter().find(|group| !group.kind.is_empty());
        if phrase.has("ones") {
            let kind = scope.within.clone().or(last.map(|group| group.kind.to_vec()));
            let is_plural = phrase.has("all") || phrase.has("many");
            if kind.is_none() && phrase.has("other") {
                return Err(Unread::Context);
            }
            let kind = kind.unwrap_or_else(|| among(&|it| !self.is_robot(it)));
            return Ok(Group::described(kind, if is_plural { Count::All } else { Count::One }));
        }
        if phrase.has("them") {
            let mut recent = scope.referents.iter().take(scope.recent.max(1));
            let is_plural = |group: &&Group| {
                group.objects.len() > 1 || self.rule.is_some() && !group.extension.is_listed()
            };
            if let Some(plural) = recent.find(is_plural) {
                let (kind, extension) = (plural.kind.clone(), plural.extension.clone());
                return Ok(Group { kind, extension, ..Group::of(plural.objects.clone()) });
            }
        }
        let single =
            scope.referents.iter().filter_map(|group| <&[Name; 1]>::try_from(&group.objects[..]).ok());
        let mut objects = Vec::from_iter(single.map(|[object]| object.clone()));
        objects.retain(|it| !phrase.has("there") || !self.is_robot(it));
        if phrase.has("there") {
            objects.sort_by_key(|object| !self.names.places.contains(object));
        }
        // "The chips" are one object, and so are "the lights" of a room.
        if phrase.has("them")
            && scope.mentioned.iter().any(|it| {
                objects.first().is_some_and(|first| {
                    it != first && self.kind_of(first).contains(it) && !first.as_str().ends_with('s')
                })
            })
        {
            return Err(Unread::Unlikely);
        }
        // In the household, types do not tell the fork from the mug that it was put in.
        let recent = objects.iter().take(if phrase.has("them") { 2 } else { scope.recent });
        let (places, things): (BTreeSet<_>, BTreeSet<_>) =
            recent.filter(|it| !self.is_robot(it)).partition(|it| self.is_place(it));
        let is_ambiguous =
            !phrase.has("there") && (things.len() > 1 || things.is_empty() && places.len() > 1);
        if objects.is_empty() || self.vocabulary.is_household() && is_ambiguous {
            return Err(Unread::Context);
        }
        let is_listed = scope.referents.iter().all(|group| group.extension.is_listed());
        let extension = if is_listed { Extension::Listed } else { Extension::Passing };
        Ok(Group { count: Count::First, is_described: true, extension, ..Group::of(objects) })
    }

    fn whereabouts(&self, located: &Group) -> Result<Group, Unread> {
        let object = match &located.objects[..] {
            [first, rest @ ..] if rest.is_empty() || located.count == Count::First => first,
            _ => return Err("it is not clear which place is meant".into()),
        };
        let is_place = |it: &&Name| self.names.places.contains(*it);
        let containers = self.containers(object);
        let fixed = self.related(object).into_iter().filter(|_| !self.names.places.contains(object));
        let place = containers.into_iter().find(is_place).or_else(|| {
            let places = Vec::from_iter(fixed.filter(is_place));
            places.first().copied().filter(|_| places.len() == 1)
        });
        let place = place.ok_or_else(|| format!("the location of {object} is unknown"))?;
        Ok(Group { kind: self.kind_of(place), ..Group::of(vec![place.clone()]) })
    }

    fn quantify(&self, group: &mut Group, phrase: &Node) -> Result<(), Unread> {
        let is_named = phrase.has("name") || phrase.has("label") && !phrase.has("some");
        let number = phrase.all("count").filter_map(|count| count.numbers().next()).next();
        if let Some(number) = number {
            let count = number as usize;
            let is_whole = phrase.has("all") || phrase.has("definite") && !phrase.has("best");
            if is_named || number.fract() != 0.0 || number < 1.0 || phrase.all("count").nth(1).is_some() {
                return Err(Unread::Unlikely);
            }
            group.count = if is_whole { Count::All } else { Count::Some(count) };
            if is_whole && !phrase.has("test") && count != group.objects.len() {
                return Err(format!("there are {} of them", group.objects.len()).into());
            }
        } else if is_named {
            group.cost +=
                4 * Cost::from(["all", "every", "some", "none"].iter().any(|mark| phrase.has(mark)));
        } else if phrase.has("several") {
            return Err("say how many".into());
        } else if phrase.has("some")
            || phrase.has("every") && group.count == Count::One && !phrase.has("test")
        {
            group.count = Count::Some(1);
        } else if ["all", "every", "none"].iter().any(|mark| phrase.has(mark)) && group.count != Count::First
        {
            group.count = Count::All;
        }
        Ok(())
    }

    /// Keeps the objects of which a description is true.
    pub(crate) fn restrict(&self, group: &mut Group, test: &Rc<Node>, scope: &Scope) -> Result<(), Unread> {
        if group.count == Count::First || group.has("own") {
            return Err(Unread::Unlikely);
        }
        let (kept, cost) = self.satisfying(test, &group.objects, scope)?;
        group.cost += cost + 2 * Cost::from(!group.is_described);
        if group.is_described && !scope.earlier.is_empty() {
            let is_ordered = scope.is_sequel || scope.is_test;
            let mut others = group.clone();
            others.without(&kept);
            let scope = Scope { is_test: true, within: None, ..scope.clone() };
            let is_outdated = |part: &Rc<Node>| {
                let Ok(act) = self.act(part, &scope) else { return false };
                if is_ordered {
                    return self.is_outdated(&act, &group.objects, &scope);
                }
                // "Peel it and serve the peeled ones" speaks of the result, even without a "then".
                act.relation().is_none() && self.is_outdated(&act, &others.objects, &scope)
            };
            if test.conjuncts().iter().any(is_outdated) {
                group.doubt = Some(OUTDATED.to_owned());
            }
        }
        group.marks.extend(["in", "from", "near", "with", "of"].into_iter().filter(|role| test.has(role)));
        group.marks.extend((group.objects.len() == 1).then_some("sole"));
        if group.is_described {
            group.extension = self.restricted(group, test, &kept, scope);
            group.objects = kept;
        } else if let Some(other) = group.objects.iter().find(|object| !kept.contains(object)) {
            group.cost += FALSE_DESCRIPTION;
            group.doubt = Some(format!("{other} does not match the description"));
        }
        Ok(())
    }

    pub(crate) fn except(&self, group: &mut Group, exception: &Node, scope: &Scope) -> Result<(), Unread> {
        let within = Scope { within: Some(group.objects.clone()), ..scope.clone() };
        let mut excepted = self.group(exception, &within)?;
        let is_robots = group.objects.iter().chain(&excepted.objects).all(|it| self.is_robot(it));
        let own = BTreeSet::from_iter(group.objects.iter().chain(group.kind.iter()));
        let count = excepted.objects.len();
        excepted.objects.retain(|object| own.contains(object) || is_robots);
        if excepted.count == Count::One && excepted.objects.len() > 1 {
            excepted.objects.retain(|object| group.objects.contains(object));
        }
        let is_definite =
            excepted.count == Count::All || exception.has("member") || excepted.objects.len() == 1;
        let is_apart =
            excepted.objects.len() < count && (!excepted.is_described || excepted.objects.is_empty());
        if !is_definite || is_apart || group.objects.len() < 2 && !is_robots {
            return Err("it is not clear what the exception is from".into());
        }
        group.extension = self.excepting(group, &excepted);
        group.without(&excepted.objects);
        group.excepted.extend(excepted.objects);
        group.cost += excepted.cost;
        group.doubt = group.doubt.take().or(excepted.doubt);
        Ok(())
    }
}
