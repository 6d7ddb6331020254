//! Turns a chat model's checked answer about the household into a mission, and lists the *omissions*: what
//! the instruction says and the answer passes over.

use std::collections::BTreeSet;

use super::coverage;
use super::facts::Facts;
use crate::Restrictions;
use crate::household::HouseholdRequest;
use crate::household::built_in::answer::answer;
use crate::household::built_in::instruments;
use crate::household::built_in::parsed::Constraints;
use crate::household::built_in::reading::Reading;
use crate::household::built_in::room::Room;
use crate::household::built_in::states::states_of;
use crate::household::built_in::subtasks::deadlines;
use crate::prompting::checks::Check;
use crate::reading::assumption::Assumption;
use crate::world::completeness::Checked;
use crate::{Answer, Ban, Clarification, Decomposition, Request};

/// The mission for an answer that lists facts for each part of the instruction.
pub fn of_facts(facts: &Facts, asked: &HouseholdRequest<'_>, is_scored: bool) -> Checked<Answer> {
    let (request, room) = (asked.request, Room::of(asked.request));
    let names = Vec::from_iter(request.robots.iter().map(|robot| robot.name.clone()));
    let mut answer = answer(facts.reading.clone(), Vec::new(), request, &names, &room);
    if let Answer::Understood(reading) = &mut answer {
        // The answer's own list `unused` replaces these notes.
        reading.assumptions.retain(|note| note.kind != Some(Assumption::Unused));
    }
    checked(answer, facts, asked, is_scored)
}

/// The mission for an answer that gives sub-tasks with their goals directly.
pub fn of_subtasks(answer: Answer, asked: &HouseholdRequest<'_>, is_scored: bool) -> Checked<Answer> {
    let bans = if let Answer::Understood(reading) = &answer { reading.bans.clone() } else { Vec::new() };
    let names = |ban: &Ban| ban.item.iter().chain([&ban.object]).cloned().collect();
    // One prohibition has a ban for each of its skills.
    let distinct: BTreeSet<Vec<String>> = bans.iter().map(names).collect();
    let restrictions = distinct.into_iter().map(|names| (names, String::new())).collect();
    let reading = Reading { bans, ..Reading::default() };
    checked(answer, &Facts { reading, restrictions, ..Facts::default() }, asked, is_scored)
}

/// A user's own prompt may not ask for deadlines and all kinds of prohibitions. So the grammar adds those that the answer
/// neither states nor lists as unused.
fn checked(
    mut answer: Answer,
    facts: &Facts,
    asked: &HouseholdRequest<'_>,
    is_scored: bool,
) -> Checked<Answer> {
    let stated = stated(facts, asked.request);
    let Answer::Understood(reading) = &mut answer else {
        for reading in answer.readings_mut() {
            reading.restrictions = stated.clone();
            add_missing(&mut reading.restrictions, asked.constraints, facts, asked.request);
        }
        return Checked::whole(answer);
    };
    reading.restrictions = stated;
    let mut omissions = coverage::omissions(asked.request, reading, facts, is_scored);
    let grammar = asked.constraints.without(&reading.provenance.unused, asked.request);
    if add_missing(&mut reading.restrictions, &grammar, facts, asked.request) {
        reading.provenance.is_completed_by_grammar = true;
        reading
            .assumptions
            .push(Assumption::Guessed.note("a prohibition or deadline that only the grammar detected"));
        omissions = coverage::omissions(asked.request, reading, facts, is_scored);
    }
    let omissions = Check::Accounting.run(|| omissions);
    Checked { answer, omissions, doubts: facts.doubts.clone() }
}

fn stated(facts: &Facts, request: &Request) -> Restrictions {
    let room = Room::of(request);
    let due = (1..).zip(deadlines(&facts.reading, &room));
    Restrictions {
        instruments: instruments::enforced(&facts.reading, &room),
        prohibitions: facts.prohibitions.clone(),
        avoided: facts.avoided.clone(),
        deadline: facts.deadline.map(f64::from),
        deadlines: due
            .filter_map(|(number, steps)| Some((format!("s{number}"), f64::from(steps?))))
            .collect(),
        ..Restrictions::default()
    }
}

/// Adds the grammar's restrictions of the kinds on which the answer is silent. False if there are none.
fn add_missing(own: &mut Restrictions, grammar: &Constraints, facts: &Facts, request: &Request) -> bool {
    let mut grammar = Restrictions::of(grammar);
    let has_work = |robot: &String| {
        let named = facts.reading.wishes.iter().flat_map(|wish| &wish.robots);
        named.filter_map(|&at| request.robots.get(at)).any(|it| it.name == *robot)
    };
    let forbids = !facts.reading.bans.is_empty() || !facts.prohibitions.is_empty();
    grammar.prohibitions.retain(|read| {
        let is_answered = |robot: &String| {
            facts.prohibitions.iter().any(|it| it.robots.contains(robot))
                || read.skill.is_none() && has_work(robot)
        };
        // A prohibition of every skill for every robot is a misreading.
        let is_about_anything = read.skill.is_some() && read.args.iter().all(Option::is_none);
        if read.robots.is_empty() {
            is_about_anything && !forbids
        } else {
            !read.robots.iter().any(is_answered)
        }
    });
    let room = Room::of(request);
    let is_wanted = |state: &str, object: &str| {
        let mut wishes =
            facts.reading.wishes.iter().filter(|it| room.kind_of(&it.kind) == room.kind_of(object));
        wishes.any(|wish| states_of(state).iter().all(|(property, it)| wish.states.get(property) == Some(it)))
    };
    grammar.avoided.retain(|(state, object)| facts.avoided.is_empty() && !is_wanted(state, object));
    grammar.deadline.take_if(|_| own.has_deadline());
    let is_added = !grammar.prohibitions.is_empty() || !grammar.avoided.is_empty() || grammar.has_deadline();
    own.prohibitions.extend(grammar.prohibitions);
    own.avoided.extend(grammar.avoided);
    own.deadline = own.deadline.or(grammar.deadline);
    own.unread_deadline = grammar.unread_deadline;
    is_added
}

/// Turns a reading with flaws into a question that offers it, and after it the `rival` reading.
pub fn offered(
    checked: Checked<Decomposition>,
    rival: Option<Decomposition>,
    is_scored: bool,
    request: &Request,
) -> Answer {
    let (question, assumptions) = (checked.question(is_scored), checked.assumptions());
    let mut reading = checked.answer;
    reading.assumptions.extend(assumptions);
    let Some(question) = question.filter(|_| !request.assume) else { return Answer::Understood(reading) };
    Answer::Clarify(Clarification {
        understood: reading.subtasks.iter().map(|subtask| subtask.text.clone()).collect(),
        readings: [reading].into_iter().chain(rival).collect(),
        ..question
    })
}
