//! Checks any reader's meaning against what is known before planning: the earliest times in the instruction's words, the
//! abilities of the named robots, and the table of jobs.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::Interpretation;
use super::answers::{is_at_once, split};
use crate::reading::assumption::Assumption;
use crate::world::built_in::grammar::times::{EarliestTime, earliest_times};
use crate::world::effects::{Literal, is_able, is_feasible, literals};
use crate::world::words::words;
use crate::world::{Meaning, Step, WorldRequest};
use crate::{Clarification, Note};

/// A question gives at most so many reasons.
const MOST_REASONS: usize = 3;

impl Interpretation {
    /// A question instead of a meaning that fails a check. Of the readings that a question offers, those that fail go.
    pub(super) fn vetted(self, request: &WorldRequest<'_>) -> Interpretation {
        let is_waived = split(request.instruction).1.last().is_some_and(|answer| is_at_once(answer));
        let times = if is_waived { Vec::new() } else { earliest_times(request) };
        let mut meaning = match self {
            Interpretation::Understood(meaning) => meaning,
            Interpretation::Clarify(question, mut readings) => {
                readings.retain(|reading| {
                    reading.steps.iter().all(|step| !is_inverted(step, &times))
                        && reading.steps.iter().all(|step| !request.vocabulary.is_unfit(&step.goal))
                });
                for reading in &mut readings {
                    release_unable_robots(reading, request);
                }
                return Interpretation::Clarify(question, readings);
            }
        };
        if let Some(why) = lost_time(&meaning, &times, request) {
            return asking(vec![why], Vec::new());
        }
        let mut reasons = release_unable_robots(&mut meaning, request);
        for step in meaning.steps.iter().filter(|step| request.vocabulary.is_unfit(&step.goal)) {
            let why = format!(
                "\"{}\": {} is no job, and such jobs are only for other objects",
                step.text, step.goal
            );
            meaning.assumptions.push(Note::remark(why.clone()));
            reasons.push(why);
        }
        if reasons.is_empty() || request.assume {
            Interpretation::Understood(meaning)
        } else {
            asking(reasons, vec![meaning])
        }
    }
}

fn asking(mut reasons: Vec<String>, readings: Vec<Meaning>) -> Interpretation {
    reasons.dedup();
    reasons.truncate(MOST_REASONS);
    let question = format!("I cannot act on {}. What should be done?", reasons.join("; "));
    Interpretation::Clarify(
        Clarification { question, not_understood: reasons, ..Clarification::default() },
        readings,
    )
}

/// Whether a step is due at a time before which the work must not begin.
fn is_inverted(step: &Step, times: &[EarliestTime]) -> bool {
    times.iter().any(|time| time.value.is_some() && time.value == step.deadline)
        && times.iter().all(|time| time.value != step.earliest)
}

/// Why a meaning does not keep an earliest time, or cannot.
fn lost_time(meaning: &Meaning, times: &[EarliestTime], request: &WorldRequest<'_>) -> Option<String> {
    for step in meaning.steps.iter().filter(|step| step.earliest.is_some()) {
        let has_facts = !literals(&step.goal).is_empty();
        if !request.vocabulary.has_clock || !has_facts && step.goal != Condition::TRUE {
            return Some(format!("\"{}\": the work would start now", step.text));
        } else if step.deadline.is_some_and(|deadline| Some(deadline) <= step.earliest) {
            return Some(format!("\"{}\": it is due before it may begin", step.text));
        }
    }
    let lost = times.iter().find(|time| !meaning.steps.is_empty() && !time.is_kept(meaning))?;
    Some(format!("\"{}\": the work would start now", &request.instruction[lost.bytes.clone()]))
}

/// Opens the steps to all robots that none of their named ones can do, drops named robots that can do none, and says why.
fn release_unable_robots(meaning: &mut Meaning, request: &WorldRequest<'_>) -> Vec<String> {
    let WorldRequest { vocabulary, facts, .. } = *request;
    let mut reasons = Vec::new();
    for step in meaning.steps.iter_mut().filter(|step| !step.robots.is_empty()) {
        let is_beyond_them = |literal| {
            is_feasible(vocabulary, facts, literal, None)
                && !step.robots.iter().any(|robot| is_able(vocabulary, facts, literal, robot))
        };
        if !vocabulary.state(facts).holds(&step.goal) && literals(&step.goal).into_iter().any(is_beyond_them)
        {
            let robots = std::mem::take(&mut step.robots);
            let names = Vec::from_iter(robots.iter().map(Name::as_str)).join(" or ");
            reasons.push(format!("\"{}\": {names} cannot do that", step.text));
        }
    }
    reasons.extend(release_idle_partners(meaning, request));
    reasons.dedup();
    meaning.assumptions.extend(reasons.iter().map(|why| Assumption::LeftOut.note(why)));
    reasons
}

/// Drops each robot that is called by its name, beside others, and can do none of its steps. One that only fits a
/// description may stay idle.
fn release_idle_partners(meaning: &mut Meaning, request: &WorldRequest<'_>) -> Vec<String> {
    let WorldRequest { vocabulary, facts, instruction, .. } = *request;
    let stems = |text: &str| Vec::from_iter(words(text).into_iter().map(|word| word.stem));
    let shared = meaning.steps.iter().filter(|step| step.robots.len() > 1);
    let partners = BTreeSet::from_iter(shared.flat_map(|step| step.robots.iter().cloned()));
    let (said, mut reasons) = (stems(instruction), Vec::new());
    for robot in partners {
        let name = stems(robot.as_str());
        if name.is_empty() || !said.windows(name.len()).any(|words| words == name) {
            continue;
        }
        let mut own = Vec::from_iter(meaning.steps.iter_mut().filter(|step| step.robots.contains(&robot)));
        let is_beyond_it = |literal: Literal<'_>| {
            is_feasible(vocabulary, facts, literal, None) && !is_able(vocabulary, facts, literal, &robot)
        };
        let is_idle_in = |step: &&mut Step| {
            let wanted = literals(&step.goal);
            step.robots.len() > 1 && !wanted.is_empty() && wanted.into_iter().all(is_beyond_it)
        };
        if own.iter().all(is_idle_in) {
            reasons.push(format!("\"{}\": {robot} cannot do that", own[0].text));
            own.iter_mut().for_each(|step| step.robots.retain(|other| *other != robot));
        }
    }
    reasons
}
