//! Selects from the table of jobs by work, object and place: "the jobs", "all the painting at the café", "everything but
//! the deliveries". The rules `Jobs` of `english.txt` give the *parts* of such a phrase.

use std::collections::BTreeSet;
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::acts::Act;
use super::frames::{Frame, Source};
use super::group::{Count, Group, listed};
use super::scope::{Effects, Goal, Scope};
use super::tree::Node;
use super::world::{Unread, World};
use crate::Note;
use crate::world::forbidden::against_effects;
use crate::world::job::Job;
use crate::world::stem::stem;
use crate::world::words::Word;

/// Positions in the table.
type Jobs = BTreeSet<usize>;

/// Whether a word is a verb, or a noun that is made from it: "installations".
fn is_made_from(word: &Word, verb: &Word) -> bool {
    let singular = word.text.strip_suffix('s').unwrap_or(&word.text);
    let mut roots = ["ion", "ation", "ment", "al", "age", "ance", "up"]
        .into_iter()
        .filter_map(|it| singular.strip_suffix(it));
    word.stem == verb.stem || roots.any(|root| root.len() > 3 && stem(root) == verb.stem)
}

impl World<'_> {
    /// The frames that ask for listed work other than deliveries.
    pub(super) fn listed_frames(&self) -> impl Iterator<Item = &Frame> {
        let is_work = |predicate: &Name| {
            self.vocabulary.load_position(predicate).is_none()
                && self.vocabulary.listed_predicates().any(|it| it == predicate)
        };
        self.frames.iter().filter(move |frame| {
            frame.source != Source::Comment
                && frame.literals.iter().any(|(atom, set)| *set && is_work(&atom.predicate))
        })
    }

    /// Whether a word may name a kind of work.
    pub(super) fn is_task(&self, word: &Word) -> bool {
        !word.is_a("function") && (self.is_haulage(word) || self.is_listed_work(word))
    }

    /// Whether a word may name work other than a delivery.
    pub(super) fn is_listed_work(&self, word: &Word) -> bool {
        let names = |key: &Word| is_made_from(word, key) || word.agreement(key) == Some(true);
        self.listed_frames().flat_map(|it| &it.keys).filter(|key| !key.is_a("particle")).any(names)
    }

    fn is_haulage(&self, word: &Word) -> bool {
        word.is_a("haulage") || self.is_delivering(word) && !word.is_a("light")
    }

    /// The effects of a clause that asks for a selection of jobs, or that spares one.
    pub(super) fn selected_work(&self, phrase: &Node, act: Act, scope: &Scope) -> Result<Effects, Unread> {
        let (mut found, table) =
            (Effects { cost: act.cost, ..Effects::default() }, &self.vocabulary.jobs.all);
        let mut jobs = self.selection(phrase, scope, &mut found)?;
        if act.has("skipped") {
            found.unwanted.extend(jobs.iter().map(|&at| table[at].goal.clone()));
            found
                .forbidden
                .extend(found.unwanted.iter().flat_map(|it| against_effects(it, &[], self.vocabulary)));
            return Ok(found);
        }
        if let Some(exception) = phrase.get("except") {
            let spared = &self.selection(exception, scope, &mut found)? & &jobs;
            if spared.is_empty() || spared == jobs {
                return Err("it is not clear what the exception is from".into());
            }
            jobs = &jobs - &spared;
            found.doubts.extend(self.lacking(&jobs, &spared));
        }
        let agent = act.agent.as_ref().or(scope.agent.as_ref());
        let is_anyone = |it: &&Group| it.is_described && it.objects.len() == self.vocabulary.robots.len();
        let robots = agent.filter(|it| !is_anyone(it)).map(|it| it.objects.clone()).unwrap_or_default();
        if let Some(agent) = agent {
            found.idle.extend(agent.excepted.iter().cloned());
            let others = self.robots().into_iter().filter(|it| !agent.objects.contains(it));
            found.idle.extend(others.filter(|_| agent.has("only") || act.has("only")));
        }
        let mut subjects = Vec::new();
        for job in jobs.into_iter().map(|at| &table[at]) {
            let (condition, robots) = (job.goal.clone(), robots.clone());
            found.goals.push(Goal { condition, robots, stage: 0, is_described: true, choices: Vec::new() });
            subjects.extend(self.subject_of(job).cloned());
        }
        let mut seen = BTreeSet::new();
        subjects.retain(|it| seen.insert(it.clone()));
        found.referents.push(Group { kind: subjects.clone().into(), ..Group::of(subjects) });
        found.doubts.extend(act.doubts.iter().cloned());
        // No fragment can repeat it for other objects.
        found.act = Some(Rc::new(Act { marks: [&act.marks[..], &["selected"]].concat(), ..act }));
        Ok(found)
    }

    /// The doubt about some jobs that need a spared one, which would be done all the same.
    fn lacking(&self, jobs: &Jobs, spared: &Jobs) -> Option<String> {
        let table = &self.vocabulary.jobs.all;
        jobs.iter().map(|&at| &table[at]).find_map(|job| {
            let needed = job.after.iter().find(|at| spared.contains(at))?;
            Some(format!("{} needs {}", job.name, table[*needed].name))
        })
    }

    fn subject_of<'j>(&self, job: &'j Job) -> Option<&'j Name> {
        self.vocabulary.subject(job.fact()?)
    }

    fn delivery_of<'j>(&self, job: &'j Job) -> Option<(&'j Name, &'j Name)> {
        self.vocabulary.delivery(job.fact()?)
    }

    fn selection(&self, phrase: &Node, scope: &Scope, found: &mut Effects) -> Result<Jobs, Unread> {
        let mut all = Jobs::new();
        for part in phrase.all("part") {
            // In "everything at the café but the bench", any job of the bench is meant.
            let is_exception = phrase.label == "except";
            all.extend(self.part(part, scope, is_exception || phrase.has("whole"), found)?);
        }
        Ok(all)
    }

    fn part(&self, part: &Node, scope: &Scope, is_whole: bool, found: &mut Effects) -> Result<Jobs, Unread> {
        let table = &self.vocabulary.jobs.all;
        let mut jobs = Jobs::from_iter(0..table.len());
        if part.has("work") {
            jobs = Jobs::new();
            for work in part.all("work") {
                jobs.extend(self.jobs_of_work(&Vec::from_iter(work.words()))?);
            }
        }
        if part.has("other") {
            if scope.is_trial {
                return Err(Unread::Context);
            }
            let earlier =
                Vec::from_iter(scope.earlier.iter().flat_map(|it| &it.goals).map(|it| &it.condition));
            let needed =
                self.with_predecessors(jobs.iter().copied().filter(|&at| earlier.contains(&&table[at].goal)));
            jobs = &jobs - &needed;
        }
        for needed in part.all("needed") {
            let needing = self.jobs_of_work(&Vec::from_iter(needed.words()))?;
            let subjects = BTreeSet::from_iter(needing.iter().map(|&at| self.subject_of(&table[at])));
            jobs.retain(|&at| subjects.contains(&self.subject_of(&table[at])));
        }
        for unwanted in part.all("without") {
            let spared = self.jobs_of_work(&Vec::from_iter(unwanted.words()))?;
            jobs = &jobs - &spared;
            found.doubts.extend(self.lacking(&jobs, &spared));
        }
        for restriction in part.children.iter().filter(|it| ["about", "from", "to"].contains(&it.label)) {
            let group = self.group(restriction, scope)?;
            found.cost += group.cost;
            found.doubts.extend(group.doubt.clone());
            jobs = self.restricted_to(&jobs, restriction.label, &group, found)?;
        }
        let is_one = part.has("single") && !part.has("every") && !is_whole;
        let is_single = is_one || !part.has("every") && !part.has("work") && !part.has("plural") && !is_whole;
        let subjects = BTreeSet::from_iter(jobs.iter().filter_map(|&at| self.subject_of(&table[at])));
        let asked = jobs.iter().filter(|&&at| !table[at].is_implied).count();
        if is_single && asked > if is_one { 1 } else { subjects.len() } {
            found.doubts.push("there are several such jobs: say which, or \"all\"".to_owned());
        }
        if jobs.is_empty() { Err("no job fits that".into()) } else { Ok(jobs) }
    }

    fn with_predecessors(&self, jobs: impl Iterator<Item = usize>) -> Jobs {
        let (mut open, mut all) = (Vec::from_iter(jobs), Jobs::new());
        while let Some(at) = open.pop() {
            if all.insert(at) {
                open.extend(&self.vocabulary.jobs.all[at].after);
            }
        }
        all
    }

    /// The jobs of the work that some words name. A synonym counts only if no verb of the world is said.
    fn jobs_of_work(&self, words: &[&Word]) -> Result<Jobs, Unread> {
        let table = self.vocabulary.jobs.all.iter().enumerate();
        let is_synonym = |word: &Word, key: &Word| word.agreement(key) == Some(true);
        for names in [&is_made_from as &dyn Fn(&Word, &Word) -> bool, &is_synonym] {
            let is_named = |frame: &&Frame| {
                frame.keys.iter().all(|key| words.iter().any(|word| names(word, key)))
                    && words
                        .iter()
                        .all(|word| word.is_a("particle") || frame.keys.iter().any(|key| names(word, key)))
            };
            let literals = self.listed_frames().filter(is_named).flat_map(|frame| &frame.literals);
            let predicates = BTreeSet::from_iter(literals.map(|(atom, _)| &atom.predicate));
            let own = table
                .clone()
                .filter(|(_, job)| job.fact().is_some_and(|it| predicates.contains(&it.predicate)));
            let own = Jobs::from_iter(own.map(|(at, _)| at));
            if !own.is_empty() {
                return Ok(own);
            }
            if words.first().is_some_and(|it| self.is_haulage(it))
                && words.iter().all(|it| it.is_a("particle") || self.is_haulage(it))
            {
                return Ok(table
                    .filter(|(_, job)| self.delivery_of(job).is_some())
                    .map(|(at, _)| at)
                    .collect());
            }
        }
        Err(Unread::Unlikely)
    }

    /// The jobs that are about a group's objects, or at its places. Each named one must have some.
    fn restricted_to(
        &self,
        jobs: &Jobs,
        role: &str,
        group: &Group,
        found: &mut Effects,
    ) -> Result<Jobs, Unread> {
        if matches!(group.count, Count::Some(_)) || group.has("none") || group.has("bare") {
            return Err(Unread::Unlikely);
        }
        let table = &self.vocabulary.jobs.all;
        // By object: the work on it or at it, the loads that leave it, and those that arrive.
        let mut by_object = std::collections::BTreeMap::<&Name, [Jobs; 3]>::new();
        for &at in jobs {
            let Some(subject) = self.subject_of(&table[at]) else { continue };
            by_object.entry(subject).or_default()[0].insert(at);
            let delivery = self.delivery_of(&table[at]);
            for place in self.containers(subject) {
                by_object.entry(place).or_default()[usize::from(delivery.is_some())].insert(at);
            }
            if let Some((_, destination)) = delivery {
                by_object.entry(destination).or_default()[2].insert(at);
            }
        }
        let (mut kept, mut meant) = (Jobs::new(), Vec::new());
        for object in &group.objects {
            let [work, leaving, arriving] = by_object.remove(object).unwrap_or_default();
            let own = match role {
                "from" => leaving,
                "to" => arriving,
                _ if work.is_empty() => {
                    if !leaving.is_empty() && !arriving.is_empty() {
                        found.doubts.push(format!("say whether the loads from {object} or to it are meant"));
                    }
                    &leaving | &arriving
                }
                _ => {
                    if !leaving.is_empty() || !arriving.is_empty() {
                        found
                            .notes
                            .push(Note::remark(format!("no load from or to {object} is work at {object}")));
                    }
                    work
                }
            };
            if own.is_empty() && !group.is_described {
                return Err(format!("there is no such job for {object}").into());
            }
            meant.extend((!own.is_empty()).then(|| object.clone()));
            kept.extend(own);
            if group.count == Count::First && !kept.is_empty() {
                break;
            }
        }
        if group.count == Count::One && meant.len() > 1 {
            found.doubts.push(format!("say which of {}", listed(&meant)));
        }
        Ok(kept)
    }

    /// One sentence for each of the first kinds of listed work, checked by reading it.
    pub(super) fn listed_examples(&self, most: usize) -> Vec<String> {
        let (mut seen, mut examples) = (BTreeSet::new(), Vec::new());
        for job in &self.vocabulary.jobs.all {
            if examples.len() == most || !job.fact().is_some_and(|fact| seen.insert(&fact.predicate)) {
                continue;
            }
            let text = match self.delivery_of(job) {
                Some((load, place)) => format!("move {load} to {place}"),
                None => job.name.clone(),
            };
            let is_it = |goals: Vec<Condition>| goals == [job.goal.clone()];
            if self.sure(&text).is_some_and(|it| is_it(it.steps.into_iter().map(|step| step.goal).collect()))
            {
                examples.push(text);
            }
        }
        examples
    }

    /// The open jobs of some objects.
    pub(super) fn open_jobs(&self, objects: &BTreeSet<Name>) -> Vec<&Job> {
        let jobs = objects.iter().flat_map(|object| self.vocabulary.jobs_of(object));
        jobs.filter(|job| !self.holds(&job.goal)).collect()
    }
}
