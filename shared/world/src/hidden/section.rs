//! One `[hidden.PREDICATE]` of `world.toml`.

use std::collections::BTreeMap;

use lamma_pddl::ast::{Comparison, Condition, FunctionTerm, NumericExpr, Signature, Term, TypedName};
use lamma_pddl::suggest::did_you_mean;
use lamma_pddl::{Assumption, HiddenPredicate, Name, Prior, Source, any, parse_condition};

use super::context::Context;
use super::listed::Listed;
use super::variables;
use crate::goal::check_condition;
use crate::settings::Section;

const KEYS: [&str; 5] = ["one_of", "prior", "among", "assume", "seen_when"];

pub(super) const NO_VIEW: &str = "needs `seen_when`: the condition under which the team sees whether a fact \
    holds, such as \"(robot-at ?r ?p)\"";

impl Section {
    /// What it says of a predicate, of which `:init` may list the unknown facts. Without `seen_when`, that is false.
    pub(super) fn read(
        &self,
        signature: &Signature,
        listed: Option<Listed>,
        world: &Context<'_>,
    ) -> Result<HiddenPredicate, String> {
        if let Some(key) = self.others.keys().next() {
            let hint = did_you_mean(key, &KEYS.map(Name::new), format!("the keys are {}", KEYS.join(", ")));
            return Err(format!("has no key `{key}`; {hint}"));
        }
        let reader = Reader { signature, world };
        let Listed { prior, assumption, groups } = match listed {
            Some(_) if self.one_of.is_some() || self.prior.is_some() || self.among.is_some() => {
                return Err(
                    "specifies which facts are unknown, but so does the problem's :init; remove `one_of`, \
                    `prior` and `among` here, or remove `oneof` and `unknown` from :init"
                        .into(),
                );
            }
            Some(listed) => listed,
            None => {
                let (prior, assumption) = self.candidates(&reader)?;
                Listed { prior, assumption, groups: BTreeMap::new() }
            }
        };
        let assumption = match (assumption, self.assume) {
            (Assumption::OneOf(_), Some(_)) => {
                return Err(
                    "assume: for a group, plans always assume the likeliest fact; remove `assume`".into()
                );
            }
            (_, assume) => assume.map_or(assumption, Assumption::Each),
        };
        let among = self.among.as_deref().map_or(Ok(Condition::TRUE), |text| reader.among(text))?;
        let seen_when = self.seen_when.as_deref().map_or(Ok(any([])), |text| reader.seen_when(text))?;
        Ok(HiddenPredicate {
            params: signature.params.clone(),
            among,
            prior,
            assumption,
            listed_groups: groups,
            seen_when,
        })
    }

    fn candidates(&self, reader: &Reader<'_>) -> Result<(Prior, Assumption), String> {
        match (&self.one_of, &self.prior) {
            (None, None) => Ok((Prior::Uniform, Assumption::Each(false))),
            (None, Some(_)) => {
                Err("prior: this key only weights the facts of a group; add `one_of`, or use `among` and \
                `assume` for independent facts"
                    .into())
            }
            (Some(variable), prior) => {
                let assumption = Assumption::OneOf(reader.position(variable)?);
                let prior = prior.as_deref().map_or(Ok(Prior::Uniform), |text| reader.prior(text))?;
                Ok((prior, assumption))
            }
        }
    }
}

/// Reads the values of the keys, whose variables are the parameters of one predicate.
struct Reader<'a> {
    signature: &'a Signature,
    world: &'a Context<'a>,
}

impl Reader<'_> {
    fn position(&self, variable: &str) -> Result<usize, String> {
        let name = variable.trim().trim_start_matches('?');
        let position = self.signature.params.iter().position(|param| param.name == name);
        position.ok_or_else(|| self.no_parameter("one_of", name))
    }

    fn prior(&self, text: &str) -> Result<Prior, String> {
        let parsed = parse("prior", text)?;
        let Condition::Atom(atom) = &parsed else {
            return Err("prior: write one function with its arguments, such as \"(odds ?t ?p)\"".into());
        };
        self.only_parameters("prior", &parsed)?;
        let term = FunctionTerm { function: atom.predicate.clone(), args: atom.args.clone() };
        let value = || NumericExpr::Function(term.clone());
        self.check("prior", text, Condition::Compare(Comparison::Equal, value(), value()))?;
        let is_missing = |param: &&TypedName| !term.args.contains(&Term::Variable(param.name.clone()));
        if let Some(param) = self.signature.params.iter().find(is_missing) {
            return Err(format!(
                "prior: the argument `?{}` is missing; use a function that has every parameter of {} among its \
                 arguments",
                param.name,
                self.declaration()
            ));
        }
        Ok(Prior::Function(term))
    }

    fn among(&self, text: &str) -> Result<Condition, String> {
        let among = parse("among", text)?;
        self.only_parameters("among", &among)?;
        self.check("among", text, among.clone())?;
        Ok(among)
    }

    fn seen_when(&self, text: &str) -> Result<Condition, String> {
        let written = parse("seen_when", text)?;
        let (domain, params) = (&self.world.task.domain, &self.signature.params);
        let others = variables::others(&written, params, domain);
        let misnamed = variables::misnamed(&written, &others, params, domain).cloned();
        let closed = if others.is_empty() { written } else { Condition::Exists(others, Box::new(written)) };
        self.check("seen_when", text, closed.clone())?;
        if let Some(name) = misnamed {
            let advice = self.no_parameter("seen_when", name.as_str());
            return Err(format!("{advice}; to match any object, bind `?{name}` with `exists`"));
        }
        let leaves = closed.leaves();
        if leaves.iter().any(|leaf| matches!(leaf, Condition::Compare(..))) {
            return Err("seen_when: the condition cannot compare numbers; use facts to describe what is in \
                range, \
                such as (in-view ?from ?to)"
                .into());
        }
        if !leaves.iter().any(|leaf| matches!(leaf, Condition::Atom(_))) {
            return Err(
                "seen_when: the condition uses no facts, so no step would reveal anything; add a fact, such \
                 as (robot-at ?r ?p)"
                    .into(),
            );
        }
        Ok(closed)
    }

    fn only_parameters(&self, key: &str, condition: &Condition) -> Result<(), String> {
        let others = variables::others(condition, &self.signature.params, &self.world.task.domain);
        others.first().map_or(Ok(()), |other| Err(self.no_parameter(key, other.name.as_str())))
    }

    /// Checks the names and types in a condition over the parameters.
    fn check(&self, key: &str, text: &str, condition: Condition) -> Result<(), String> {
        let closed = Condition::Exists(self.signature.params.clone(), Box::new(condition));
        let (task, source) = (self.world.task, Source::new(format!("<{key}>"), text));
        let checked = check_condition(closed, &source, &task.domain, &task.objects);
        checked.map(drop).map_err(|error| format!("{key}: {error}"))
    }

    fn no_parameter(&self, key: &str, name: &str) -> String {
        format!(
            "{key}: `?{name}` is not a parameter; use the names that the domain declares: {}",
            self.declaration()
        )
    }

    fn declaration(&self) -> String {
        let params = self.signature.params.iter().map(|param| format!(" ?{}", param.name));
        format!("({}{})", self.signature.name, String::from_iter(params))
    }
}

fn parse(key: &str, text: &str) -> Result<Condition, String> {
    parse_condition(text).map_err(|report| format!("{key}: {report}"))
}
