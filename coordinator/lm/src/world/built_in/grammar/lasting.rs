//! The prohibitions of a standing rule that describes objects, as in "r1 must not carry heavy totes".
//!
//! The clause is read about a *sample*, one object in the place of each description. The description then takes the
//! sample's place in what the clause forbids, so that the rule covers whatever fits it later.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, Term, TypedName};
use lamma_pddl::{Name, all, any, not, parse_condition, terms, with_object};

use super::acts::Act;
use super::extension::{description, fresh_name, is_general, is_none_of, subject, variable};
use super::group::{Count, Description, Group};
use super::prohibitions::definite;
use super::scope::Effects;
use super::world::{Unread, World};
use crate::world::forbidden::{Described, Forbidden, against_robots};

const UNKEPT: &str = "a rule cannot follow this description as the world changes: name the objects, describe them by \
    their facts, or use --constraint";

/// An object that stands for those of a type that fit a condition.
pub struct Sample {
    pub object: Name,
    object_type: Name,
    except: Vec<Name>,
    condition: Condition,
}

impl Sample {
    fn described(&self) -> Described {
        let condition = (self.condition != Condition::TRUE).then(|| self.condition.to_string());
        Described { object_type: self.object_type.clone(), except: self.except.clone(), condition }
    }

    /// An invariant about the sample, for all that it stands for.
    fn for_all(&self, invariant: &Condition) -> Condition {
        let name = fresh_name(&[invariant, &self.condition]);
        let each = variable(&name);
        let fits = all([is_none_of(&each, &self.except), with_object(&self.condition, &subject(), &each)]);
        let body = any([not(fits), with_object(invariant, &self.object, &each)]);
        Condition::Forall(vec![TypedName::new(Name::new(name), self.object_type.clone())], Box::new(body))
    }
}

impl World<'_> {
    /// Puts samples in the place of a clause's descriptions, if it is part of a rule and has any.
    pub(crate) fn take_samples(&self, act: &mut Act) -> Result<Vec<Sample>, Unread> {
        if self.rule.is_none() {
            return Ok(Vec::new());
        }
        // The place that work is confined to is not forbidden itself. See `outside`.
        let count = act.arguments.len().saturating_sub(usize::from(act.has("confined")));
        let arguments = act.arguments[..count].iter_mut().map(|argument| &mut argument.group);
        // "Nobody" binds whoever acts, which takes no description.
        let agent = act.agent.iter_mut().filter(|agent| !agent.extension.is_listed());
        let (general, named): (Vec<_>, Vec<_>) = arguments.chain(agent).partition(|group| is_general(group));
        // Without types, a kind is a description too.
        let is_untyped = self.vocabulary.domain.types.is_empty();
        if general.iter().all(|group| group.extension.is_listed() && !is_untyped) {
            return Ok(Vec::new());
        }
        let mut taken = BTreeSet::from_iter(named.iter().flat_map(|group| group.objects.clone()));
        let mut samples = Vec::new();
        for group in general {
            definite(group)?;
            let own = self.samples_for(group, &mut taken)?;
            group.objects = own.iter().map(|sample| sample.object.clone()).collect();
            (group.count, group.is_described) = (Count::All, own.len() > 1);
            samples.extend(own);
        }
        Ok(samples)
    }

    /// A sample for each type in a group's range. None has been `taken` before.
    fn samples_for(&self, group: &Group, taken: &mut BTreeSet<Name>) -> Result<Vec<Sample>, Unread> {
        let Description { range, condition } = description(group).ok_or(UNKEPT)?;
        let mut samples = Vec::new();
        for (kind, except) in self.kinds_in(&range) {
            // One that fits now goes first, since the state decides whether the rule can begin.
            let mut candidates = group.objects.iter().chain(&range);
            let object =
                candidates.find(|it| self.is_of_kind(it, &kind) && !taken.contains(*it)).ok_or(UNKEPT)?;
            taken.insert(object.clone());
            let (object_type, is_of_kind) = self.as_declared(&kind, &subject());
            let condition = all([is_of_kind, condition.clone()]);
            samples.push(Sample { object: object.clone(), object_type, except, condition });
        }
        Ok(samples)
    }

    /// What a clause forbids, with the descriptions in the place of their samples.
    pub(crate) fn generalised(&self, mut found: Effects, samples: &[Sample]) -> Result<Effects, Unread> {
        if samples.is_empty() {
            return Ok(found);
        }
        found.forbidden.extend(against_robots(&std::mem::take(&mut found.idle), self.vocabulary));
        for sample in samples {
            for pattern in &mut found.forbidden {
                for (at, arg) in pattern.args.iter_mut().enumerate() {
                    if arg.take_if(|object| *object == sample.object).is_some() {
                        pattern.described.insert(at, sample.described());
                    }
                }
            }
            let own = Term::Constant(sample.object.clone());
            for invariant in &mut found.invariants {
                if terms(invariant).any(|term| *term == own) {
                    *invariant = sample.for_all(invariant);
                }
            }
        }
        for invariant in &mut found.invariants {
            *invariant = parse_condition(&invariant.to_string()).map_err(|_| UNKEPT)?;
        }
        Ok(found)
    }

    /// "Recharge only in dry bays": the pattern for the values of a parameter that do not fit the site's description.
    pub(crate) fn outside(
        &self,
        pattern: &Forbidden,
        at: usize,
        param: &TypedName,
        site: &Group,
    ) -> Result<Vec<Forbidden>, Unread> {
        let extension = self.complement(site, self.vocabulary.values(param).cloned().collect());
        let mut found = Vec::new();
        for sample in self.samples_for(&Group { extension, ..Group::default() }, &mut BTreeSet::new())? {
            let mut pattern = pattern.clone();
            pattern.described.insert(at, sample.described());
            found.push(pattern);
        }
        Ok(found)
    }
}
