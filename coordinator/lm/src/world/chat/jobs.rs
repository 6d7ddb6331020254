//! The table of jobs in a chat model's prompt, as the commands that ask for them.

use lamma_pddl::Name;
use lamma_pddl::ast::Term;

use super::commands::Command;
use super::objects::shown;
use super::prompt::Prompt;
use crate::world::job::Job;

/// A prompt lists at most so many jobs, for a large and for a small model.
const MOST_JOBS: [usize; 2] = [500, 40];

const MEANING: &str = r#"These are what "the jobs", "everything", a kind of work and the work at a place refer to, and they say where a load belongs. Give only those that are asked for"#;

/// The objects with which a command asks for a job.
fn objects<'j>(command: &Command, job: &'j Job) -> Option<Vec<&'j Name>> {
    let fact = job.fact().filter(|fact| command.asks_for((fact, true)))?;
    let object = |variable: &Name| {
        let at =
            command.atom.args.iter().position(|it| matches!(it, Term::Variable(own) if own == variable))?;
        if let Term::Constant(object) = &fact.args[at] { Some(object) } else { None }
    };
    command.slots.iter().map(|(_, param)| object(&param.name)).collect()
}

impl<'a> Prompt<'a> {
    /// The objects of each job that a command asks for.
    pub(super) fn listed_objects(&self, command: &Command) -> Vec<Vec<&'a Name>> {
        self.request.vocabulary.jobs.all.iter().filter_map(|job| objects(command, job)).collect()
    }

    /// In a world with jobs, a place that the work on some objects does not need, and where no robot stands.
    pub(super) fn idle_place(&self, objects: &[&str]) -> Option<&'a str> {
        let vocabulary = self.request.vocabulary;
        let position = vocabulary.domain.predicates.iter().find(|it| vocabulary.is_position(&it.name))?;
        let is_busy = |it: &Name| vocabulary.robots.contains(it) || objects.contains(&it.as_str());
        let is_needed = |place: &Name| {
            let mut there = self.request.facts.iter().filter(|fact| fact.args.get(1) == Some(place));
            is_busy(place) || there.any(|fact| is_busy(&fact.args[0]))
        };
        let places = || position.params.last().into_iter().flat_map(|param| vocabulary.values(param));
        let place = places().find(|it| !is_needed(it)).or_else(|| places().last());
        place.filter(|_| vocabulary.has_jobs()).map(|it| shown(vocabulary, it))
    }

    /// The line with the jobs, if there are any.
    pub(super) fn jobs(&self) -> Option<String> {
        let vocabulary = self.request.vocabulary;
        let (all, most) = (&vocabulary.jobs.all, MOST_JOBS[usize::from(!self.profile.is_large())]);
        let text = |job: &Job| {
            let command = self.goals.commands.iter().find_map(|(command, _)| {
                Some(command.text(&Vec::from_iter(
                    objects(command, job)?.into_iter().map(|it| shown(vocabulary, it)),
                )))
            });
            command.unwrap_or_else(|| job.goal.to_string())
        };
        let mut listed = Vec::from_iter(all.iter().take(most).map(text));
        listed.extend((all.len() > most).then(|| format!("… (incomplete: {} in all)", all.len())));
        vocabulary.has_jobs().then(|| format!("\nJobs. {MEANING}: {}\n", listed.join("; ")))
    }
}
