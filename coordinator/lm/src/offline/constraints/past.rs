//! "I already sliced the bread": beside a request, a statement asks for nothing.

use std::ops::Range;

use super::Constraints;
use super::text::{POLITE, Text};
use crate::offline::room::spaced;

const IRREGULAR: &str = "did done took taken put left made got brought cut shut broke broken threw thrown had set ate used was were went bought ran took";
/// Their past is their imperative too.
const UNCHANGED: &str = "put cut shut set";
const SUBJECTS: &str = "i|we|you|he|she|they|someone|somebody|who|mom|mum|dad|grandma|grandpa";
const BEFORE_VERB: &str = "m re am are ve have has had already just s d also only earlier";
const PASSIVE: &str = "was|were|has been|have been|s been|got|has already|have already|is already|are already|s already|is done|\
                       are done|is taken care of|is sorted|wasn t|weren t";

fn is_statement(text: &Text<'_>, clause: &Range<usize>, follows_one: bool) -> bool {
    let start = text.skip(
        clause.start,
        "as now that yesterday earlier this morning last night today well ok okay oh given",
    );
    let is_past = |at: usize| {
        text.is(at, IRREGULAR)
            || text
                .words
                .get(at)
                .is_some_and(|word| word.len() > 4 && word.ends_with("ed") && !word.ends_with("eed"))
    };
    let subject = text
        .robot_at(start)
        .map(|(_, end)| end)
        .or_else(|| text.past(start, SUBJECTS))
        .or(text.is(start, "my our the").then_some(start + 2));
    // "Robot 2 put the mug away" may be a command.
    let is_dated = text.has(clause.clone(), "already earlier yesterday ago has have ve just")
        || !text.is(start, "you") && text.robot_at(start).is_none();
    let has_subject = subject.is_some_and(|end| {
        let verb = text.skip(end, BEFORE_VERB);
        is_past(verb)
            && (is_dated || !text.is(verb, UNCHANGED))
            && text.nouns_in(start..verb).next().is_none()
    }) || (start..start + 3)
        .any(|at| text.is(at, "already") && at > start && is_past(at + 1));
    let is_passive = text.noun_at(start).is_some()
        && (text.find(clause.clone(), PASSIVE).is_some() || text.is(clause.end - 1, "already"));
    let continues = follows_one && is_past(text.skip(start, BEFORE_VERB)) && !text.is(start, UNCHANGED);
    let is_wish = text.has(
        clause.clone(),
        "should must need needs want like please if unless once after before when until not never without",
    ) || text.is(start, "have get let make keep leave can could would don avoid except");
    (has_subject || is_passive || continues)
        && !is_wish
        && !text.is_request(clause)
        && text.nouns_in(clause.clone()).next().is_some()
}

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let (clauses, mut statements) = (text.clauses(), Vec::<Range<usize>>::new());
    for (at, clause) in clauses.iter().enumerate() {
        let follows_one =
            at > 0 && statements.last() == Some(&clauses[at - 1]) && text.is(clause.start - 1, "and");
        statements.extend(is_statement(text, clause, follows_one).then(|| clause.clone()));
    }
    let requests = Vec::from_iter(clauses.iter().filter(|clause| text.is_request(clause)).cloned());
    for statement in statements {
        let said = text.quote(statement.clone()).to_owned();
        let is_settled = text.has(statement.clone(), "already");
        let is_elliptic =
            requests.iter().any(|request| text.is(text.skip(request.start, POLITE), "do finish handle undo"));
        if requests.is_empty() || is_elliptic {
            let has_more = clauses
                .iter()
                .any(|other| *other != statement && text.nouns_in(other.clone()).next().is_some());
            if is_elliptic || is_settled && has_more {
                found.gaps.push(format!("\"{said}\" (it tells what was done: say what is left to do)"));
            }
            continue;
        }
        let nouns = Vec::from_iter(text.nouns_in(statement.clone()).cloned());
        if requests
            .iter()
            .any(|request| text.has(request.clone(), "other others rest remaining else another"))
        {
            let done = nouns.iter().take_while(|(range, _)| {
                !text.has(statement.start..range.start, "in into on onto from") || range == &nouns[0].0
            });
            let done =
                done.map(|(_, noun)| (text.objects(noun, false), noun.plural || !noun.numbers.is_empty()));
            for (objects, _) in
                Vec::from_iter(done).into_iter().filter(|(objects, is_exact)| *is_exact || objects.len() == 1)
            {
                found.excepted.extend(objects.iter().map(|object| object.name.clone()));
            }
        }
        found.gaps.extend(text.resolve_pronoun(&statement).err());
        // "I opened drawer 1; open the others."
        let rest = requests.iter().find_map(|request| {
            text.find(request.clone(), "others|rest").filter(|word| text.noun_at(word.end).is_none())
        });
        if let Some(word) = rest {
            let kind = nouns[0].1.kinds[0];
            match text.objects(&nouns[0].1, false).len() < text.room.all(kind).len() {
                true => text.replace(word, format!("{}s", spaced(kind))),
                false => found.gaps.push(format!("\"{}\" (name the objects)", text.quote(word))),
            }
        }
        found.notes.push(format!("\"{said}\" asks for nothing"));
        text.remove(statement);
    }
}
