//! What the table of jobs tells the readers: where a load belongs, and which work is meant for which objects.

use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Term};

use super::job::{Job, Table};
use super::vocabulary::Vocabulary;
use super::words::words;

fn constant(term: &Term) -> Option<&Name> {
    if let Term::Constant(object) = term { Some(object) } else { None }
}

/// The "panel" of `panel3`, and the "floor" of `lobby-floor`.
fn noun(object: &Name) -> Option<String> {
    let is_noun = |word: &super::words::Word| word.number().is_none() && word.text.len() > 1;
    words(object.as_str()).into_iter().rfind(is_noun).map(|word| word.stem)
}

impl Vocabulary {
    /// Adds the table of jobs. It must not have a job that the team has yet to discover.
    #[must_use]
    pub fn with_jobs(mut self, jobs: Vec<Job>) -> Self {
        let mut table = Table::default();
        for (at, job) in jobs.iter().enumerate() {
            let Some((fact, subject)) = job.fact().and_then(|it| Some((it, self.subject(it)?))) else {
                continue;
            };
            table.by_subject.entry(subject.clone()).or_default().push(at);
            let subjects = table.subjects.entry(fact.predicate.clone()).or_default();
            subjects.types.extend(self.objects.types.get(subject).cloned());
            subjects.nouns.extend(noun(subject));
        }
        self.jobs = Arc::new(Table { all: jobs, ..table });
        self
    }

    pub(super) fn has_jobs(&self) -> bool {
        !self.jobs.all.is_empty()
    }

    /// The predicates of the jobs' goals.
    pub(super) fn listed_predicates(&self) -> impl Iterator<Item = &Name> {
        self.jobs.subjects.keys()
    }

    /// The load that a fact is about, or else its first object.
    pub(super) fn subject<'a>(&self, fact: &'a Atom) -> Option<&'a Name> {
        constant(fact.args.get(self.load_position(&fact.predicate).unwrap_or(0))?)
    }

    /// The load and the place of a fact that says where a load is.
    pub(super) fn delivery<'a>(&self, fact: &'a Atom) -> Option<(&'a Name, &'a Name)> {
        let (at, [_, _]) = (self.load_position(&fact.predicate)?, &fact.args[..]) else { return None };
        let load = constant(&fact.args[at]).filter(|it| !self.robots.contains(*it))?;
        Some((load, constant(&fact.args[1 - at])?))
    }

    pub(super) fn jobs_of<'a>(&'a self, object: &Name) -> impl Iterator<Item = &'a Job> + use<'a> {
        self.jobs.by_subject.get(object).into_iter().flatten().map(|&at| &self.jobs.all[at])
    }

    pub(super) fn is_listed(&self, goal: &Condition) -> bool {
        let Condition::Atom(fact) = goal else { return false };
        self.subject(fact).is_some_and(|object| self.jobs_of(object).any(|job| job.goal == *goal))
    }

    /// Where a job takes a load. A place on the way, which another job implies, is not where it belongs.
    pub(super) fn destination(&self, load: &Name) -> Option<&Name> {
        let deliveries =
            self.jobs_of(load).filter_map(|job| Some((job.is_implied, self.delivery(job.fact()?)?.1)));
        Some(deliveries.min_by_key(|(is_implied, _)| *is_implied)?.1)
    }

    /// Whether the table lists a goal's work only for other kinds of object.
    pub(super) fn is_unfit(&self, goal: &Condition) -> bool {
        let Condition::Atom(fact) = goal else { return false };
        let (Some(listed), Some(object)) = (self.jobs.subjects.get(&fact.predicate), self.subject(fact))
        else {
            return false;
        };
        let is_place = self.load_position(&fact.predicate).is_some() || self.robots.contains(object);
        if is_place || self.is_listed(goal) {
            return false;
        }
        let Some(types) = self.objects.types.get(object).filter(|own| listed.types.contains(*own)) else {
            return true;
        };
        // A type that takes several kinds of work and has no narrower name says nothing, so the object's name decides.
        let predicate = self.domain.predicates.iter().find(|it| it.name == fact.predicate);
        let is_widest = predicate.and_then(|it| it.params.first()).is_some_and(|param| {
            self.values(param).all(|other| self.objects.types[other].is_superset(types))
        });
        is_widest
            && self.jobs_of(object).next().is_some()
            && noun(object).is_none_or(|noun| !listed.nouns.contains(&noun))
    }
}
