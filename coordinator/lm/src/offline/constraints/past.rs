//! "I already sliced the bread": beside a request, a statement asks for nothing.

use super::Constraints;
use super::clauses::{PLACING, POLITE, STATES, VERBS};
use super::prohibitions::has_skill;
use super::references::{Antecedent, resolve};
use super::text::{Text, Words};
use crate::offline::room::spaced;

/// Their past is their imperative too.
const UNCHANGED: &str = "put cut shut set";
const SUBJECTS: &str = "i we he she they someone somebody";
const ADVERBS: &str = "already just also only earlier never even both all accidentally finally recently";
const INTERJECTIONS: &str =
    "pls plz hey hi yo right quick alright someone somebody anyone everyone robot robots guys u meanwhile";
const DONE_OR_NOT: &str = "is that done, or to be done?";
const DATES: &str = "already|earlier|yesterday|ago|previously|last night|last week|last time|last month|last year|this morning";
const SETTLED: &str = "was|were|been|had|did|used to|done with|finished with|thanks for|thank you for|s done|is done|are done|\
    taken care of|is sorted|are sorted|s sorted|dealt with";
const WISHES: &str = "should must need needs want wants wanted like please hoping wondering thinking could would if unless \
    supposed meant forgot forgotten asked told said";

/// The words of a clause before a subordinate one.
fn main_part(text: &Text<'_>, clause: &Words) -> Words {
    let start = text.skip(clause.start, "as now that given seeing well ok okay oh").min(clause.end - 1);
    let is_subordinate = |at: &usize| {
        text.is(*at, "which where wherever whatever who when before after once until as")
            || text.noun_of(at - 1).is_some() && text.is(*at, "that i we you")
    };
    start..(start + 1..clause.end).find(is_subordinate).unwrap_or(clause.end)
}

/// Whether a clause tells what has happened, and does not negate it.
pub fn is_past(text: &Text<'_>, clause: &Words) -> bool {
    let main = main_part(text, clause);
    let is_dated = text.find(main.clone(), DATES).is_some_and(|date| !text.is(date.end, "s"));
    let is_verb = |at: usize| {
        let subject = (main.start..at).rfind(|at| !text.is(*at, ADVERBS));
        let has_subject = subject.is_some_and(|at| text.is(at, SUBJECTS) || text.is(at, "ve has have d"));
        let is_anyone = subject.is_some_and(|at| text.is(at, "someone somebody"));
        if text.is(at, UNCHANGED) {
            let is_named =
                subject.is_some_and(|at| text.follows(at, "my our the") && text.noun_of(at).is_none());
            return has_subject && !is_anyone && !text.follows(at, "have")
                || is_named
                || is_dated && (subject.is_some() || !text.has(at..main.end, "already"));
        }
        // "Plant watered" and "the sliced tomato" tell nothing.
        let has_object = text.is(at + 1, "the a an my our your it them all some everything both every")
            && at + 1 < main.end;
        let has_particle = text.is(at + 1, "on off up out away down over")
            && subject.is_some_and(|at| {
                at < main.start + 2 && text.noun_of(at).is_none() && !text.is_function_word(at)
            });
        text.is_past_form(at)
            && !text.follows(at, "the a an my be get gets being kept")
            && (has_subject || has_object || has_particle || is_dated)
    };
    let is_subordinate =
        text.is(main.start, "once after before when until whenever") && !text.is(main.start + 1, "i we");
    let is_command = text.is_request(&main)
        && !(text.is(text.skip(main.start, POLITE), UNCHANGED) && main.clone().any(is_verb))
        && !text.has(main.clone(), "you robot");
    let is_addressed = text.is_request(&main) && text.has(main.clone(), "you robot") && !is_dated;
    let is_checked = text.has(text.sentence(clause.start).start..clause.start, "sure ensure");
    let is_settled = text.find(main.clone(), SETTLED).is_some()
        || is_result(text, &main)
        || is_dated && text.has(main.clone(), "is are s re");
    (is_settled || main.clone().any(is_verb))
        && !(is_subordinate || is_command || is_addressed || is_checked)
        && !text.has(main.clone(), WISHES)
        && !text.has(main.clone(), "not t never no without nothing neither")
        && !text.is(main.start, "have with get let make keep leave can except what who why")
        && (is_dated || !text.is(main.start, "having"))
}

/// "The bread is sliced", as a sentence or at the start of one.
fn is_result(text: &Text<'_>, clause: &Words) -> bool {
    let verb = text.noun_at(clause.start).map(|(noun, _)| noun.end).filter(|verb| text.is(*verb, "is are s"));
    let state = verb.map(|verb| text.skip(verb + 1, "all now"));
    text.opens_sentence(clause.start)
        && state.is_some_and(|state| {
            state + 1 == clause.end && text.ends_in(state, "ed") && text.is(state, STATES)
        })
}

/// "There's a vase on the dresser", if that is so.
fn is_true_location(text: &Text<'_>, clause: &Words) -> bool {
    let [(thing, noun), (_, place)] = Vec::from_iter(text.nouns_in(clause.clone()))[..] else { return false };
    let is_plain = |at: usize| {
        text.is_in_list(at)
            || text.is(at, "there is are s in on inside one now currently sitting lying somewhere")
    };
    let places = text.objects(place, true);
    clause.clone().all(is_plain)
        && (text.is(thing.end, "is are s") || text.is(clause.start, "there"))
        && !text.has(
            text.sentence(clause.start).start..clause.start,
            "sure ensure if unless once when until after before",
        )
        && text
            .objects(noun, true)
            .iter()
            .any(|it| places.iter().any(|place| it.parents.contains(&place.name)))
}

/// Whether a clause goes on with the statement before it: "… and put it away", "… and it is on the counter now".
fn continues(text: &Text<'_>, last: &Words, clause: &Words) -> bool {
    let verb = text.skip(clause.start, ADVERBS);
    let is_joined = text.is(last.end, "and but") && text.gap(last.end).is_empty();
    !text.has(clause.clone(), WISHES)
        && !text.opens_sentence(last.end)
        && (text.is_past_form(verb)
            || is_joined
                && (text.is(verb, UNCHANGED)
                    || text.is_fragment(clause)
                    || !text.has_noun(clause.clone()) && text.is(verb, "on off"))
            || text.past(clause.start, "it s|it is|they re|they are").is_some()
                && !text.has(clause.clone(), "not t never to"))
}

/// Neighbouring statements as one.
pub fn statements(text: &Text<'_>) -> Vec<Words> {
    let mut found: Vec<Words> = Vec::new();
    for (at, clause) in text.clauses.iter().enumerate() {
        let is_own = is_past(text, clause) || is_true_location(text, clause);
        match found.last_mut().filter(|last| last.end == text.clauses[at.saturating_sub(1)].end) {
            Some(last) if is_own && !text.opens_sentence(last.end) || continues(text, last, clause) => {
                last.end = clause.end
            }
            _ => found.extend(is_own.then(|| clause.clone())),
        }
    }
    found
}

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let statements = statements(text);
    let is_told = |clause: &Words| statements.iter().any(|statement| statement.contains(&clause.start));
    let requests = Vec::from_iter(text.requests().filter(|clause| !is_told(clause)).cloned());
    // "Tom put the fork in the drawer" may lack a comma.
    let has_name = |clause: &&Words| {
        let at = clause.start;
        let is_word = text.is_function_word(at)
            || [POLITE, VERBS, INTERJECTIONS].iter().any(|list| text.is(at, list))
            || text.ends_in(at, "ly");
        text.quote(at..at + 1).starts_with(char::is_uppercase)
            && !is_word
            && text.noun_of(at).is_none()
            && text.robot_at(at).is_none()
            && text.is(at + 1, UNCHANGED)
            && text.noun_at(at + 2).is_some()
            && clause.len() > 2
            && !is_told(clause)
            && !requests.is_empty()
    };
    found.gaps.extend(
        text.clauses.iter().filter(has_name).map(|clause| text.question(clause.clone(), DONE_OR_NOT)),
    );
    for statement in statements.iter().filter(|_| !requests.is_empty()) {
        let is_about_a_pronoun = text.has(statement.clone(), "it them") && has_skill(text, statement);
        if !text.has_noun(statement.clone()) && !is_about_a_pronoun {
            continue;
        }
        if let Some(next) = requests.iter().find(|next| next.start == statement.end + 1)
            && text.is(statement.end, "and")
            && text.is(next.start, UNCHANGED)
            && requests.len() > 1
        {
            found.gaps.push(text.question(next.clone(), DONE_OR_NOT));
        }
        let antecedent = Antecedent::of(text, statement);
        let result = leave_out_what_is_done(text, &antecedent, &requests, found)
            .and_then(|()| resolve(text, &antecedent, &statements));
        match result {
            Ok(true) => {
                found.notes.push(format!("\"{}\" asks for nothing", text.quote(statement.clone())));
                text.remove(statement.clone());
            }
            // The network reads it, and `audit` sees that it becomes no goal.
            Ok(false) => {}
            Err(question) => found.gaps.push(question),
        }
    }
}

/// "I opened drawer 1; open the others."
fn leave_out_what_is_done(
    text: &mut Text<'_>,
    done: &Antecedent<'_>,
    requests: &[Words],
    found: &mut Constraints,
) -> Result<(), String> {
    let word = requests
        .iter()
        .find_map(|request| text.find(request.clone(), "other|others|rest|remaining|else|another"));
    let (Some(word), Some(first)) = (word, done.things.first()) else { return Ok(()) };
    let clause = text.clause(word.start);
    let is_known = done.things.iter().all(|thing| thing.objects.len() == 1 || thing.is_exact);
    let is_place = text.is_oblique(word.start) && text.has(clause.clone(), PLACING);
    let kind = first.objects.first().map(|object| object.kind.as_str()).filter(|_| is_known && !is_place);
    let kind = kind.ok_or_else(|| text.question(clause.clone(), "name the objects that are meant"))?;
    found
        .excepted
        .extend(done.things.iter().flat_map(|thing| &thing.objects).map(|object| object.name.clone()));
    let is_headless =
        text.is(word.start, "others rest") && !text.is(word.end, "of") || text.is(word.end, "one ones");
    if is_headless && first.objects.len() == text.room.all(kind).len() {
        return Err(text.question(clause, "name the objects that are meant"));
    }
    let others =
        Vec::from_iter(text.room.all(kind).iter().copied().filter(|it| !found.excepted.contains(&it.name)));
    if text.is(word.end, "one") && others.len() > 1 && !text.is(word.start, "another") {
        return Err(text.question(clause, "name the objects that are meant"));
    }
    if is_headless && !text.is(word.start, "another") {
        text.replace(word.start..text.skip(word.end, "one ones"), format!("{}s", spaced(kind)));
    }
    Ok(())
}
