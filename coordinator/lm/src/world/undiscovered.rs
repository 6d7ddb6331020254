//! Lets an instruction select jobs that the team has yet to discover, without showing them to its reader.
//!
//! One *placeholder*, such as `undiscovered-victim`, stands for all objects of a kind that have such a job. It has no place
//! and no times, so the reader learns only which work may turn up. An object that the instruction names is shown as it is.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term, TypedName};
use lamma_pddl::{Name, Objects};

use super::chat::objects::type_of;
use super::effects::mentions;
use super::job::Job;
use super::meaning::{Meaning, Step, step};
use super::vocabulary::Vocabulary;
use super::words::words;

const REFUSAL: &str = "Jobs that the team has yet to discover can only be selected by their kind: without a count, a time, \
    a condition or work that follows them. With --reveal, the team knows all jobs from the start. What should be done?";

struct HiddenJob {
    fact: Atom,
    /// The fact as the reader sees it.
    veiled: Atom,
    finder: Condition,
}

/// The hidden jobs of a world, for one instruction.
#[derive(Default)]
pub struct Undiscovered {
    jobs: Vec<HiddenJob>,
    /// The placeholder of each object that a veiled job is about.
    replaced: BTreeMap<Name, Name>,
    placeholders: BTreeMap<Name, TypedName>,
    /// The objects that the reader is not shown, and all their types.
    unseen: BTreeSet<Name>,
    unseen_types: BTreeSet<Name>,
    /// The known jobs of each kind that discovers others.
    searches: Vec<Condition>,
}

fn atom(fact: &GroundAtom) -> Atom {
    Atom { predicate: fact.predicate.clone(), args: fact.args.iter().cloned().map(Term::Constant).collect() }
}

/// "victim" for `victim3`. A name of one word may be a proper name, so its type is taken.
fn kind(object: &TypedName) -> String {
    let name = words(object.name.as_str());
    let noun = name.iter().rfind(|word| word.number().is_none() && word.text.len() > 1);
    noun.filter(|_| name.len() > 1).map_or(type_of(object), |word| &word.text).to_owned()
}

impl Undiscovered {
    /// `found_by` has the finder of each hidden job, and `named` the objects that the instruction names.
    pub fn new(
        vocabulary: &Vocabulary,
        found_by: &BTreeMap<GroundAtom, GroundAtom>,
        named: &BTreeSet<Name>,
    ) -> Self {
        let mut all = Undiscovered::default();
        let declared = BTreeMap::from_iter(vocabulary.objects.declared.iter().map(|it| (&it.name, it)));
        for (job, finder) in found_by {
            let (fact, mut veiled) = (atom(job), atom(job));
            let subject = vocabulary.subject(&fact).filter(|it| !named.contains(*it));
            for (object, term) in job.args.iter().zip(&mut veiled.args).filter(|_| subject.is_some()) {
                let Some(&own) = declared.get(object) else { continue };
                let is_subject = subject == Some(object);
                let name = if is_subject {
                    format!("undiscovered-{}", kind(own))
                } else {
                    format!("unknown-{}", type_of(own))
                };
                let name = Name::new(name);
                all.placeholders
                    .entry(name.clone())
                    .or_insert(TypedName { name: name.clone(), ..own.clone() });
                if is_subject {
                    all.replaced.insert(object.clone(), name.clone());
                }
                *term = Term::Constant(name);
            }
            all.jobs.push(HiddenJob { fact, veiled, finder: Condition::Atom(atom(finder)) });
        }
        for object in all.replaced.keys() {
            if vocabulary.jobs_of(object).next().is_none() && !vocabulary.robots.contains(object) {
                all.unseen.insert(object.clone());
                all.unseen_types.extend(vocabulary.objects.types[object].iter().cloned());
            }
        }
        let finding = BTreeSet::from_iter(found_by.values().map(|finder| &finder.predicate));
        let is_search = |job: &&Job| job.fact().is_some_and(|fact| finding.contains(&fact.predicate));
        all.searches = vocabulary.jobs.all.iter().filter(is_search).map(|job| job.goal.clone()).collect();
        all
    }

    /// The world as the reader may see it.
    pub fn veil(
        &self,
        mut vocabulary: Vocabulary,
        facts: &BTreeSet<GroundAtom>,
    ) -> (Vocabulary, BTreeSet<GroundAtom>) {
        let is_seen = |fact: &GroundAtom| !fact.args.iter().any(|it| self.unseen.contains(it));
        let mut shown = BTreeSet::from_iter(facts.iter().filter(|it| is_seen(it)).cloned());
        if self.jobs.is_empty() {
            return (vocabulary, shown);
        }
        // Without its members' properties, the work on a placeholder would look impossible.
        let goals = BTreeSet::from_iter(self.jobs.iter().map(|job| &job.fact.predicate));
        let coming = vocabulary.timed.iter().filter(|it| it.holds).map(|it| &it.atom);
        for fact in facts.iter().chain(coming).filter(|it| !goals.contains(&it.predicate)) {
            if let [object] = &fact.args[..]
                && let Some(placeholder) = self.replaced.get(object)
            {
                shown.insert(GroundAtom {
                    predicate: fact.predicate.clone(),
                    args: vec![placeholder.clone()],
                });
            }
        }
        let seen = vocabulary.objects.declared.iter().filter(|it| !self.unseen.contains(&it.name));
        vocabulary.objects = Objects::new(&vocabulary.domain.types, seen.chain(self.placeholders.values()));
        vocabulary.values.retain(|term, _| is_seen(term));
        vocabulary.timed.retain(|literal| is_seen(&literal.atom));
        vocabulary.aliases.retain(|name, _| !self.unseen.contains(name));
        vocabulary.comments.retain(|name, _| !self.unseen.contains(name));
        let mut jobs = vocabulary.jobs.all.clone();
        for goal in BTreeSet::from_iter(self.jobs.iter().map(|job| Condition::Atom(job.veiled.clone()))) {
            jobs.push(Job { name: goal.to_string(), goal, after: Vec::new(), is_implied: false });
        }
        (vocabulary.with_jobs(jobs), shown)
    }

    /// The hidden jobs that a goal asks for.
    fn selected_by(&self, goal: &Condition) -> Vec<&HiddenJob> {
        let Condition::Atom(goal) = goal else { return Vec::new() };
        let is_selected = |job: &&HiddenJob| {
            let mut args = goal.args.iter().zip(job.fact.args.iter().zip(&job.veiled.args));
            goal.predicate == job.fact.predicate
                && args.all(|(it, (real, veiled))| it == real || it == veiled)
        };
        self.jobs.iter().filter(is_selected).collect()
    }

    fn has_placeholder(&self, goal: &Condition) -> bool {
        self.placeholders.keys().any(|placeholder| mentions(goal, placeholder))
    }

    /// Whether a condition would let the planners see a hidden object.
    fn ranges_over_unseen(&self, condition: &Condition) -> bool {
        match condition {
            Condition::Exists(variables, inner) | Condition::Forall(variables, inner) => {
                let mut types = variables.iter().flat_map(|variable| &variable.types);
                types.any(|it| self.unseen_types.contains(it)) || self.ranges_over_unseen(inner)
            }
            Condition::And(parts) | Condition::Or(parts) => {
                parts.iter().any(|it| self.ranges_over_unseen(it))
            }
            Condition::Imply(test, inner) => self.ranges_over_unseen(test) || self.ranges_over_unseen(inner),
            Condition::Not(inner) => self.ranges_over_unseen(inner),
            _ => false,
        }
    }

    /// Drops the work on placeholders that no hidden job is, and adds the jobs that discover the others. Returns the goals of
    /// these finders, or the question about a meaning that cannot wait for discoveries.
    pub fn complete(&self, meaning: &mut Meaning) -> Result<BTreeSet<Condition>, String> {
        let is_plain = |goal: &Condition| matches!(goal, Condition::Atom(_));
        let is_veiled = |goal: &Condition| self.has_placeholder(goal) || self.ranges_over_unseen(goal);
        let awaited = BTreeSet::from_iter(meaning.steps.iter().flat_map(|step| &step.after).copied());
        let (mut open, mut is_refused) = (Vec::new(), meaning.invariants.iter().any(is_veiled));
        for (at, step) in meaning.steps.iter().enumerate() {
            let selected = self.selected_by(&step.goal);
            let is_bound = awaited.contains(&at) || step.deadline.or(step.earliest).is_some();
            is_refused |= !is_plain(&step.goal) && is_veiled(&step.goal) || !selected.is_empty() && is_bound;
            open.extend(selected);
        }
        if is_refused || !open.is_empty() && meaning.steps.iter().any(|step| !step.lasting) {
            return Err(REFUSAL.to_owned());
        }
        let is_void = |goal: &Condition| self.has_placeholder(goal) && self.selected_by(goal).is_empty();
        replace_steps(meaning, |step| if is_void(&step.goal) { Vec::new() } else { vec![step] });

        let mut finders = BTreeSet::new();
        while let Some(HiddenJob { finder, .. }) = open.pop() {
            if finders.insert(finder.clone()) {
                open.extend(self.selected_by(finder));
            }
        }
        // To search only where something will be found would take knowledge that the team lacks.
        let predicate =
            |goal: &Condition| if let Condition::Atom(it) = goal { Some(it.predicate.clone()) } else { None };
        let kinds = BTreeSet::from_iter(finders.iter().map(predicate));
        finders.extend(self.searches.iter().filter(|it| kinds.contains(&predicate(it))).cloned());
        let mut asked = BTreeSet::from_iter(meaning.steps.iter().map(|step| step.goal.clone()));
        for finder in &finders {
            let veiled = self.selected_by(finder).first().map(|job| Condition::Atom(job.veiled.clone()));
            let goal = veiled.unwrap_or_else(|| finder.clone());
            if asked.insert(goal.clone()) {
                meaning.steps.push(step(goal));
            }
        }
        Ok(finders)
    }

    /// Whether a meaning has a job that must be discovered first.
    pub fn are_selected(&self, meaning: &Meaning) -> bool {
        meaning.steps.iter().any(|step| !self.selected_by(&step.goal).is_empty())
    }

    /// Puts the real jobs and objects in the place of the placeholders.
    pub fn unveil(&self, meaning: &mut Meaning) {
        let mut asked = BTreeSet::from_iter(meaning.steps.iter().map(|step| step.goal.clone()));
        replace_steps(meaning, |step| {
            if !self.has_placeholder(&step.goal) {
                return vec![step];
            }
            let goals = self.selected_by(&step.goal).into_iter().map(|job| Condition::Atom(job.fact.clone()));
            goals
                .filter(|goal| asked.insert(goal.clone()))
                .map(|goal| Step { goal, ..step.clone() })
                .collect()
        });
        let mut open = std::mem::take(&mut meaning.forbidden);
        while let Some(ban) = open.pop() {
            let is_placeholder =
                |arg: &Option<Name>| arg.as_ref().is_some_and(|it| self.placeholders.contains_key(it));
            let Some(at) = ban.args.iter().position(is_placeholder) else {
                meaning.forbidden.push(ban);
                continue;
            };
            for (object, _) in self.replaced.iter().filter(|(_, it)| Some(*it) == ban.args[at].as_ref()) {
                let mut real = ban.clone();
                real.args[at] = Some(object.clone());
                open.push(real);
            }
        }
        meaning.forbidden.reverse();
    }
}

/// Replaces each step by any number of steps, and keeps their order.
fn replace_steps(meaning: &mut Meaning, mut replace: impl FnMut(Step) -> Vec<Step>) {
    let mut places: Vec<std::ops::Range<usize>> = Vec::new();
    for mut step in std::mem::take(&mut meaning.steps) {
        step.after = step.after.iter().flat_map(|&earlier| places[earlier].clone()).collect();
        let first = meaning.steps.len();
        meaning.steps.extend(replace(step));
        places.push(first..meaning.steps.len());
    }
}
