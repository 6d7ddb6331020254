//! The names by which a world can be spoken of.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Domain, Signature, TypedName};
use lamma_pddl::suggest::did_you_mean;

use crate::LmError;

/// A world's types, objects, predicates and actions, with optional comments, aliases and phrases.
#[derive(Clone, Debug)]
pub struct Vocabulary {
    pub(super) domain: Domain,
    /// The domain's constants included.
    pub(super) objects: Vec<TypedName>,
    pub(super) robots: BTreeSet<Name>,
    /// Of each object: its types and all their supertypes.
    pub(super) types: BTreeMap<Name, BTreeSet<Name>>,
    pub(super) comments: BTreeMap<Name, String>,
    pub(super) aliases: BTreeMap<Name, Vec<String>>,
    pub(super) phrases: Vec<(Signature, String)>,
}

impl Vocabulary {
    /// From the union of the robots' domains, in which the actor is each action's first parameter.
    pub fn new(domain: &Domain, objects: &[TypedName], robots: &[Name]) -> Self {
        let mut types = BTreeMap::new();
        let mut objects: Vec<TypedName> = objects.iter().chain(&domain.constants).cloned().collect();
        objects.retain(|object| {
            let (mut open, mut all) = (object.types.clone(), BTreeSet::from([Name::new("object")]));
            while let Some(kind) = open.pop() {
                if all.insert(kind.clone()) {
                    open.extend(domain.types.iter().filter(|t| t.name == kind).flat_map(|t| t.types.clone()));
                }
            }
            types.insert(object.name.clone(), all).is_none()
        });
        Self {
            domain: domain.clone(),
            objects,
            robots: robots.iter().cloned().collect(),
            types,
            comments: BTreeMap::new(),
            aliases: BTreeMap::new(),
            phrases: Vec::new(),
        }
    }

    /// Adds the comments of a PDDL file. Each describes the name that its line, or the next line, begins with.
    #[must_use]
    pub fn with_comments(mut self, pddl: &str) -> Self {
        const LONGEST: usize = 160;
        let (mut above, mut in_body) = ("", false);
        for line in pddl.lines() {
            let (code, comment) = line.split_once(';').unwrap_or((line, ""));
            let (code, comment) = (code.to_lowercase(), comment.trim_matches([';', '-', ' ', '\t']));
            let is_action = code.contains(":action") || code.contains(":durative-action");
            in_body |= is_action || code.contains(":init");
            let name =
                code.split(['(', ')', ' ', '\t']).find(|word| !word.is_empty() && !word.starts_with(':'));
            let text = if comment.is_empty() { above } else { comment };
            if let Some(name) = name.filter(|_| !text.is_empty() && (is_action || !in_body)) {
                self.comments.entry(Name::new(name)).or_insert_with(|| text.chars().take(LONGEST).collect());
            }
            above = if name.is_none() { comment } else { "" };
        }
        self
    }

    /// Adds other names of objects and types: the `[names]` of `world.toml`.
    pub fn with_names(mut self, names: &BTreeMap<String, Vec<String>>) -> Result<Self, LmError> {
        for (name, aliases) in names {
            let known = || self.objects.iter().chain(&self.domain.types).map(|known| &known.name);
            if !known().any(|known| known == name.as_str()) {
                let help = did_you_mean(name, known(), "declare it or remove the entry");
                return Err(LmError::Configuration(format!(
                    "[names]: `{name}` is no object or type; {help}"
                )));
            }
            self.aliases.entry(Name::new(name)).or_default().extend(aliases.iter().cloned());
        }
        Ok(self)
    }

    /// Adds ways to ask for a predicate, with `{0}` for its first argument: the `[phrases]` of `world.toml`.
    pub fn with_phrases(mut self, phrases: &BTreeMap<String, Vec<String>>) -> Result<Self, LmError> {
        let wrong = |what: String| LmError::Configuration(format!("[phrases]: {what}"));
        for (name, phrases) in phrases {
            let known = || self.domain.predicates.iter();
            let predicate = known().find(|known| known.name == name.as_str()).ok_or_else(|| {
                let help = did_you_mean(name, known().map(|p| &p.name), "declare it or remove the entry");
                wrong(format!("`{name}` is no predicate; {help}"))
            })?;
            for phrase in phrases {
                let count = predicate.params.len();
                let rest =
                    (0..count).fold(phrase.clone(), |rest, at| rest.replacen(&format!("{{{at}}}"), "", 1));
                if rest.contains(['{', '}']) {
                    return Err(wrong(format!(
                        "\"{phrase}\": `{name}` has {count} arguments; number them from {{0}} and use each at most once"
                    )));
                }
                self.phrases.push((predicate.clone(), phrase.clone()));
            }
        }
        Ok(self)
    }

    /// Whether an object can be the value of a parameter.
    pub(super) fn fits(&self, object: &Name, parameter: &TypedName) -> bool {
        let is_of = |all: &BTreeSet<Name>| parameter.types.iter().any(|kind| all.contains(kind));
        parameter.types.is_empty() || self.types.get(object).is_some_and(is_of)
    }

    pub(super) fn values(&self, parameter: &TypedName) -> impl Iterator<Item = &Name> {
        self.objects.iter().map(|object| &object.name).filter(|object| self.fits(object, parameter))
    }

    /// A name and its aliases.
    pub(super) fn spellings<'a>(&'a self, name: &'a Name) -> impl Iterator<Item = &'a str> {
        std::iter::once(name.as_str()).chain(self.aliases.get(name).into_iter().flatten().map(String::as_str))
    }
}
