//! A noun phrase of a standing rule as a condition, which says in any state which objects it stands for.
//!
//! A mission's descriptions are decided once. A rule outlives the state in which it is read, so each step that narrows
//! a `Group` also narrows its [`Extension`]. While a condition is built, its variables are constants whose names begin
//! with `?`, so that an object can be replaced by one. Its text is PDDL all the same.

use std::collections::BTreeSet;
use std::rc::Rc;

use lamma_pddl::ast::{Atom, Condition, Term, TypedName};
use lamma_pddl::{Name, all, any, not, parse_condition, with_object};

use super::acts::Act;
use super::group::{Count, Description, Extension, Group};
use super::links::Linker;
use super::scope::Scope;
use super::sorts::untyped;
use super::tree::Node;
use super::world::World;
use crate::world::forbidden::SUBJECT;
use crate::world::words::words;

pub fn variable(name: &str) -> Name {
    Name::new(format!("?{name}"))
}

pub fn subject() -> Name {
    variable(SUBJECT)
}

fn is(one: &Name, other: &Name) -> Condition {
    Condition::Equal(Term::Constant(one.clone()), Term::Constant(other.clone()))
}

pub fn is_none_of(object: &Name, others: &[Name]) -> Condition {
    all(others.iter().map(|other| not(is(object, other))))
}

/// The name for a further variable around these conditions.
pub fn fresh_name(inner: &[&Condition]) -> String {
    let text = String::from_iter(inner.iter().map(ToString::to_string));
    format!("o{}", text.matches('?').count())
}

/// Whether a group stands for all of a kind, or for a description, and not for particular objects.
pub fn is_general(group: &Group) -> bool {
    let is_particular = group.count == Count::First || group.count == Count::One && group.objects.len() == 1;
    !group.extension.is_listed() || group.is_described && !is_particular
}

/// `None` if no condition says which objects a group stands for.
pub fn description(group: &Group) -> Option<Description> {
    let range = group.objects.clone();
    match &group.extension {
        Extension::Described(description) => Some(Description::clone(description)),
        Extension::Passing => None,
        Extension::Listed if is_general(group) => Some(Description { range, condition: Condition::TRUE }),
        Extension::Listed => {
            Some(Description { condition: any(range.iter().map(|object| is(&subject(), object))), range })
        }
    }
}

impl World<'_> {
    /// The types that make up a range, each with its objects that are not in the range.
    pub(crate) fn kinds_in(&self, range: &[Name]) -> Vec<(Name, Vec<Name>)> {
        let types = &self.vocabulary.objects.types;
        let range = BTreeSet::from_iter(range);
        let mut kinds: Vec<(Name, Vec<Name>)> = Vec::new();
        for own in range.iter().filter_map(|object| types.get(*object)) {
            if kinds.iter().any(|(kind, _)| own.contains(kind)) {
                continue;
            }
            let members = |kind: &Name| {
                Vec::from_iter(types.iter().filter(|(_, all)| all.contains(kind)).map(|(object, _)| object))
            };
            // Where two types have the same objects now, the one that the rule speaks of decides about later ones.
            let rank = |kind: &&Name| {
                let (inside, outside): (Vec<_>, Vec<_>) =
                    members(kind).into_iter().partition(|object| range.contains(object));
                let mut said = self.rule.iter().flatten();
                let is_said = words(kind.as_str()).iter().all(|own| said.any(|word| word.stem == own.stem));
                (std::cmp::Reverse(outside.len()), inside.len(), is_said, **kind != "object")
            };
            if let Some(kind) = own.iter().max_by_key(rank) {
                let outside = members(kind).into_iter().filter(|object| !range.contains(object));
                kinds.push((kind.clone(), outside.cloned().collect()));
            }
        }
        kinds
    }

    /// The declared type for a kind, and what else has to hold of an object. Without types, a kind is a predicate.
    pub(crate) fn as_declared(&self, kind: &Name, object: &Name) -> (Name, Condition) {
        if !self.vocabulary.domain.types.is_empty() || *kind == "object" {
            return (kind.clone(), Condition::TRUE);
        }
        let atom = Atom { predicate: kind.clone(), args: vec![Term::Constant(object.clone())] };
        (Name::new("object"), Condition::Atom(atom))
    }

    /// That some object of a group makes a condition true. `body` gives that condition for one of the present objects.
    fn for_some(&self, group: &Group, body: &dyn Fn(&Name) -> Option<Condition>) -> Option<Condition> {
        if !is_general(group) {
            let count = if group.count == Count::First { 1 } else { group.objects.len() };
            return Some(any(group.objects.iter().take(count).filter_map(body)));
        }
        let Description { range, condition } = description(group)?;
        let mut options = Vec::new();
        for (kind, except) in self.kinds_in(&range) {
            let mut of_kind = range.iter().filter(|it| self.is_of_kind(it, &kind));
            let Some((sample, body)) = of_kind.find_map(|it| Some((it, body(it)?))) else {
                continue;
            };
            let name = fresh_name(&[&condition, &body]);
            let other = variable(&name);
            let (declared, is_of_kind) = self.as_declared(&kind, &other);
            let fits = with_object(&condition, &subject(), &other);
            let inner =
                all([is_of_kind, is_none_of(&other, &except), fits, with_object(&body, sample, &other)]);
            options.push(Condition::Exists(vec![TypedName::new(Name::new(name), declared)], Box::new(inner)));
        }
        Some(any(options))
    }

    pub(crate) fn is_of_kind(&self, object: &Name, kind: &Name) -> bool {
        self.vocabulary.objects.types.get(object).is_some_and(|own| own.contains(kind))
    }

    /// That the subject, which is of the same kinds as the objects `among`, belongs to a group.
    fn belongs(&self, group: &Group, among: &[Name]) -> Option<Condition> {
        let own = description(group)?;
        let range = BTreeSet::from_iter(&own.range);
        if among.iter().all(|object| range.contains(object)) {
            return Some(own.condition);
        }
        self.for_some(group, &|other| Some(is(&subject(), other)))
    }

    /// "Heavy totes or tote 2"
    pub(crate) fn union(&self, parts: &[Group]) -> Extension {
        if parts.iter().all(|part| part.extension.is_listed()) {
            return Extension::Listed;
        }
        let union = || {
            let mut range = Vec::new();
            for part in parts {
                range.extend(description(part)?.range);
            }
            let options: Option<Vec<_>> = parts.iter().map(|part| self.belongs(part, &range)).collect();
            Some(Description { range, condition: any(options?) })
        };
        union().into()
    }

    /// "All totes except the heavy ones"
    pub(crate) fn excepting(&self, group: &Group, excepted: &Group) -> Extension {
        if self.rule.is_none() || group.extension.is_listed() && !is_general(excepted) {
            return group.extension.clone();
        }
        let without = |Description { range, condition }| {
            let condition = all([condition, not(self.belongs(excepted, &group.objects)?)]);
            Some(Description { range, condition })
        };
        description(group).and_then(without).into()
    }

    /// Those of the kinds in `range` that are not in a group.
    pub(crate) fn complement(&self, group: &Group, range: Vec<Name>) -> Extension {
        if self.rule.is_none() || !is_general(group) {
            return Extension::Listed;
        }
        self.belongs(group, &range).map(|it| Description { range, condition: not(it) }).into()
    }

    /// The group once a description has left only the objects that are `kept`.
    pub(crate) fn restricted(
        &self,
        group: &Group,
        test: &Rc<Node>,
        kept: &[Name],
        scope: &Scope,
    ) -> Extension {
        if self.rule.is_none() {
            return Extension::Listed;
        }
        let restricted = || {
            let before = description(&Group { count: Count::All, ..group.clone() })?;
            let scope = Scope { is_test: true, within: None, ..scope.clone() };
            let mut parts = Vec::new();
            for conjunct in test.conjuncts() {
                parts.push(self.tested(&self.act(&conjunct, &scope).ok()?, &before.range)?);
            }
            let tested = if test.has("any") { any(parts) } else { all(parts) };
            // The grammar also follows nested containers, for one. A condition that differs from it now is not kept.
            let kept = BTreeSet::from_iter(kept);
            for object in &group.objects {
                let closed = parse_condition(&with_object(&tested, &subject(), object).to_string()).ok()?;
                if self.holds(&closed) != kept.contains(object) {
                    return None;
                }
            }
            Some(Description { range: before.range, condition: all([before.condition, tested]) })
        };
        restricted().into()
    }

    /// One part of a description as a condition about the subject, which is like the objects of `range`.
    fn tested(&self, act: &Act, range: &[Name]) -> Option<Condition> {
        let whole = act.with_subject();
        let linker = Linker::new(self, &whole, true);
        let linked = |partner: Option<&Name>| {
            range.iter().filter(|it| Some(*it) != partner).find_map(|sample| {
                let objects = Vec::from_iter([sample].into_iter().chain(partner));
                let (_, mut condition) = linker.condition(&objects).ok()?;
                if self.vocabulary.domain.types.is_empty() {
                    untyped(&mut condition);
                }
                Some(with_object(&condition, sample, &subject()))
            })
        };
        let condition = match (act.relation(), &act.arguments[..]) {
            (Some(to), _) => self.for_some(&to.group, &|other| self.related_to(to.role, range, other))?,
            (None, []) => linked(None)?,
            (None, [partner]) => self.for_some(&partner.group, &|other| linked(Some(other)))?,
            (None, _) => return None,
        };
        if condition == any([]) {
            return None;
        }
        Some(if act.is_negated ^ act.has("lacking") { not(condition) } else { condition })
    }

    /// "In the yard", "next to bay 2": some fact of two arguments has the subject and the other object.
    fn related_to(&self, role: &str, range: &[Name], other: &Name) -> Option<Condition> {
        if role == "is" {
            return Some(is(&subject(), other));
        }
        let mut atoms = Vec::new();
        for predicate in &self.vocabulary.domain.predicates {
            let [first, second] = &predicate.params[..] else { continue };
            for (own, others, args) in
                [(first, second, [subject(), other.clone()]), (second, first, [other.clone(), subject()])]
            {
                if range.iter().any(|it| self.vocabulary.fits(it, own)) && self.vocabulary.fits(other, others)
                {
                    atoms.push(Atom {
                        predicate: predicate.name.clone(),
                        args: args.map(Term::Constant).into(),
                    });
                }
            }
        }
        let is_place = |atom: &Atom| self.frames.iter().any(|it| it.is_place() && it.name == atom.predicate);
        if ["in", "from"].contains(&role) && atoms.iter().any(is_place) {
            atoms.retain(is_place);
        }
        (!atoms.is_empty()).then(|| any(atoms.into_iter().map(Condition::Atom)))
    }
}
