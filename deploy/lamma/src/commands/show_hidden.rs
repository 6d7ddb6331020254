//! What `lamma show --world` says is hidden.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;
use lamma_pddl::{Assumption, Hidden, HiddenPredicate, Prior};
use serde::Serialize;

/// One hidden predicate, with the keys of its section in `world.toml`.
#[derive(Serialize)]
pub(super) struct HiddenRow {
    predicate: String,
    parameters: Vec<String>,
    one_of: Option<String>,
    prior: Option<String>,
    among: Option<String>,
    /// How many of its facts `:init` says are unknown.
    listed: Option<usize>,
    /// How many `oneof`s these are in, unless `one_of` tells them apart.
    #[serde(skip)]
    groups: usize,
    assume: Option<bool>,
    seen_when: String,
}

impl HiddenRow {
    pub fn all(hidden: &Hidden) -> Vec<HiddenRow> {
        hidden.0.iter().map(|(name, predicate)| HiddenRow::new(name.as_str(), predicate)).collect()
    }

    fn new(name: &str, predicate: &HiddenPredicate) -> HiddenRow {
        let parameters = Vec::from_iter(predicate.params.iter().map(|param| format!("?{}", param.name)));
        let (one_of, assume) = match predicate.assumption {
            Assumption::OneOf(position) => (parameters.get(position).cloned(), None),
            Assumption::Each(value) => (None, Some(value)),
        };
        let (prior, listed) = match &predicate.prior {
            Prior::Uniform => (None, None),
            Prior::Function(term) => (Some(term.to_string()), None),
            Prior::Listed(facts) => (None, Some(facts.len())),
        };
        let groups = BTreeSet::from_iter(predicate.listed_groups.values()).len();
        let assume = assume.filter(|_| listed != Some(predicate.listed_groups.len()));
        let among = (predicate.among != Condition::TRUE).then(|| predicate.among.to_string());
        let seen_when = predicate.seen_when.to_string();
        HiddenRow {
            predicate: name.into(),
            parameters,
            one_of,
            prior,
            among,
            listed,
            groups,
            assume,
            seen_when,
        }
    }

    /// The parts of a sentence.
    pub fn words(&self) -> Vec<String> {
        let fact =
            format!("({})", [std::slice::from_ref(&self.predicate), &self.parameters].concat().join(" "));
        let subject = self.one_of.as_ref().map_or(fact.clone(), |one| format!("{fact} holds for one {one}"));
        let parts = [
            Some(subject),
            self.listed.map(|count| format!("of {count} listed in :init")),
            (self.groups > 0).then(|| format!("one from each of {} groups", self.groups)),
            self.among.as_ref().map(|among| format!("where {among}")),
            self.prior.as_ref().map(|prior| format!("weighted by {prior}")),
            self.assume.map(|value| format!("assumed {value}")),
            Some(format!("seen when {}", self.seen_when)),
        ];
        parts.into_iter().flatten().collect()
    }
}
