//! Hidden state: `[hidden.PREDICATE]` in `world.toml`, and `:observe`, `oneof` and `unknown` in PDDL.

mod context;
mod limits;
mod listed;
mod section;
#[cfg(test)]
mod tests;
mod variables;

use std::collections::BTreeMap;
use std::path::Path;

use lamma_pddl::ast::{Condition, Domain, Signature};
use lamma_pddl::{Hidden, HiddenPredicate, Name, Source, any};

pub(crate) use context::Context;
use listed::Listed;

use crate::contingent::{Statement, is_seen};
use crate::error::{WorldError, unknown};
use crate::files::DomainFile;

/// What a world's files say is hidden, besides the sections of its settings.
pub(crate) struct Declared<'a> {
    pub domains: &'a [DomainFile],
    /// The `oneof` and `unknown` of the problem.
    pub statements: &'a [Statement],
    pub problem: &'a Source,
    pub settings_path: &'a Path,
}

impl Declared<'_> {
    /// What the team of this world does not see.
    pub fn hidden(&self, world: &Context<'_>) -> Result<Hidden, WorldError> {
        let domain = &world.task.domain;
        let mut listed = listed::by_predicate(self.statements, world.task, self.problem)?;
        let mut hidden = BTreeMap::new();
        for (name, section) in world.settings.hidden() {
            let signature =
                signature(name, domain).map_err(|why| WorldError::invalid(self.settings_path, why))?;
            let wrong =
                |why: String| WorldError::invalid(self.settings_path, format!("[hidden.{name}] {why}"));
            let mut predicate =
                section.read(signature, listed.remove(&signature.name), world).map_err(wrong)?;
            predicate.seen_when = any([predicate.seen_when].into_iter().chain(self.observed(signature)));
            if predicate.seen_when == any([]) {
                return Err(wrong(section::NO_VIEW.into()));
            }
            if hidden.insert(signature.name.clone(), predicate).is_some() {
                return Err(wrong("appears twice (PDDL names are case-insensitive); remove one".into()));
            }
        }
        for signature in &domain.predicates {
            let Some(Listed { prior, assumption, groups }) = listed.remove(&signature.name) else { continue };
            let name = &signature.name;
            let seen_when = self.observed(signature).ok_or_else(|| {
                let why = format!(
                    "can never be observed: add `:observe ({name} ...)` to an action, or set `seen_when` under \
                     [hidden.{name}] in world.toml"
                );
                self.refusal(world, name, &why)
            })?;
            let params = signature.params.clone();
            let predicate = HiddenPredicate {
                params,
                among: Condition::TRUE,
                prior,
                assumption,
                listed_groups: groups,
                seen_when,
            };
            hidden.insert(name.clone(), predicate);
        }
        let hidden = Hidden(hidden);
        limits::check(&hidden, world).map_err(|(name, why)| self.refusal(world, name, &why))?;
        Ok(hidden)
    }

    /// That an action has observed the fact, if any action observes the predicate.
    fn observed(&self, signature: &Signature) -> Option<Condition> {
        let seen = self.domains.iter().find_map(|file| file.observed.get(&signature.name))?;
        Some(is_seen(seen, signature))
    }

    /// An error in the file that hides the predicate.
    fn refusal(&self, world: &Context<'_>, name: &Name, why: &str) -> WorldError {
        match world.settings.hidden().keys().find(|key| name == key.as_str()) {
            Some(key) => WorldError::invalid(self.settings_path, format!("[hidden.{key}] {why}")),
            None => WorldError::invalid(&*self.problem.name, format!("`{name}`, unknown in :init, {why}")),
        }
    }
}

/// The predicate that a section is about.
fn signature<'a>(name: &str, domain: &'a Domain) -> Result<&'a Signature, String> {
    let section = format!("[hidden.{name}]");
    if domain.functions.iter().any(|function| function.name == name) {
        return Err(format!(
            "{section} names a function, and numbers cannot be hidden: hide a predicate that represents a \
             range of its values"
        ));
    }
    let found = domain.predicates.iter().find(|predicate| predicate.name == name);
    found.ok_or_else(|| unknown(&section, name, "predicate", domain.predicates.iter().map(|p| &p.name)))
}
