//! From the facts of an answer to a mission, with what the answer leaves out.

use super::facts::Facts;
use super::format::Format;
use super::{coverage, v4};
use crate::answer::{LEFT_OUT, incomplete};
use crate::completeness::Checked;
use crate::household::{HouseholdAnswer, HouseholdRequest, Supplement};
use crate::offline::answer::{UNUSED, answer};
use crate::offline::parsed::Prohibition;
use crate::offline::reading::Reading;
use crate::offline::room::Room;
use crate::offline::subtasks::deadlines;
use crate::{Answer, Clarification, Decomposition, Request};

pub fn of_facts(facts: &Facts, asked: &HouseholdRequest<'_>, format: Format) -> Checked<HouseholdAnswer> {
    let (request, room) = (asked.request, Room::of(asked.request));
    let names = Vec::from_iter(request.robots.iter().map(|robot| robot.name.clone()));
    let mut answer = answer(facts.reading.clone(), Vec::new(), request, &names, &room);
    let mut supplement = supplement(facts, asked, format);
    let omissions = match (&mut answer, format) {
        (Answer::Understood(reading), Format::Current) => {
            // `unused` says this better.
            reading.assumptions.retain(|note| !note.starts_with(UNUSED));
            coverage::omissions(asked, reading, facts, &mut supplement)
        }
        (Answer::Understood(reading), Format::V4) => v4::omissions(request, reading),
        _ => Vec::new(),
    };
    Checked { answer: (answer, supplement), omissions }
}

/// The same for sub-tasks with their goals, as a model may answer that knows the one question of the first release.
pub fn of_subtasks(answer: Answer, asked: &HouseholdRequest<'_>, format: Format) -> Checked<HouseholdAnswer> {
    let mut supplement = supplement(&Facts::default(), asked, format);
    let omissions = match (&answer, format) {
        (Answer::Understood(reading), Format::Current) => {
            let bans = Reading { bans: reading.bans.clone(), ..Reading::default() };
            coverage::omissions(asked, reading, &Facts { reading: bans, ..Facts::default() }, &mut supplement)
        }
        _ => Vec::new(),
    };
    Checked { answer: (answer, supplement), omissions }
}

/// What the answer states. A user's own prompt may not ask for deadlines and single robots' prohibitions, so where the
/// answer is silent on them, they are the grammar's.
fn supplement(facts: &Facts, asked: &HouseholdRequest<'_>, format: Format) -> Supplement {
    let grammar = Supplement::of(asked.constraints);
    if format != Format::Current {
        return grammar;
    }
    let due = (1..).zip(deadlines(&facts.reading, &Room::of(asked.request)));
    let mut own = Supplement {
        prohibitions: facts.prohibitions.clone(),
        deadline: facts.deadline.map(f64::from),
        deadlines: due
            .filter_map(|(number, steps)| Some((format!("s{number}"), f64::from(steps?))))
            .collect(),
        unused: Vec::new(),
    };
    let wishes = &facts.reading.wishes;
    let has_work = |robot: &String| {
        let mut named =
            wishes.iter().flat_map(|wish| &wish.robots).filter_map(|&at| asked.request.robots.get(at));
        named.any(|it| it.name == *robot)
    };
    let is_open = |read: &Prohibition| {
        let is_answered = |robot: &String| {
            facts.prohibitions.iter().any(|it| it.robots.contains(robot))
                || read.skill.is_none() && has_work(robot)
        };
        // An answer has no word for "anything".
        if read.robots.is_empty() {
            return read.args.iter().all(Option::is_none);
        }
        !read.robots.iter().any(is_answered)
    };
    own.prohibitions.extend(grammar.prohibitions.into_iter().filter(is_open));
    if !own.has_deadline() {
        own.deadline = grammar.deadline;
    }
    own
}

/// An answer that passes something over is only offered.
pub fn offered(mut reading: Decomposition, omissions: Vec<String>, request: &Request) -> Answer {
    reading.assumptions.retain(|note| !omissions.contains(note));
    reading.assumptions.extend(omissions.iter().map(|omission| format!("{LEFT_OUT}{omission}")));
    if omissions.is_empty() || request.assume {
        return Answer::Understood(reading);
    }
    Answer::Clarify(Clarification {
        understood: reading.subtasks.iter().map(|subtask| subtask.text.clone()).collect(),
        readings: vec![reading],
        ..incomplete(omissions)
    })
}
