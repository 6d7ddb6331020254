//! Whether a chat model's answer about the household accounts for the objects and negations of the instruction.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use lamma_domains::nearest::same;
use lamma_pddl::Name;

use super::account;
use super::facts::Facts;
use super::goals::kind;
use super::requested::is_plain_text;
use crate::household::built_in::clauses::{is_remark, segments};
use crate::household::built_in::nouns::{Noun, nouns};
use crate::household::built_in::robots::named_robots;
use crate::household::built_in::room::Room;
use crate::household::built_in::text::{follows, has_word};
use crate::world::completeness::{negations, not_used};
use crate::{Answer, Decomposition, Offline, Request};

/// What an answer leaves out, each as a sentence. `reading` is what its `facts` come to. This fills in what the
/// reading shows as unused. If the model `is_scored`, only the words decide what needs no goal, and not the built-in model.
pub fn omissions(
    request: &Request,
    reading: &mut Decomposition,
    facts: &Facts,
    is_scored: bool,
) -> Vec<String> {
    let (text, room) = (request.instruction.as_str(), &Room::new(&request.objects));
    let kinds = |noun: &Noun| BTreeSet::from_iter(noun.candidates(room).into_iter().map(|it| kind(it, room)));
    let robots = |text: &str| {
        named_robots(&Request { instruction: text.to_owned(), ..request.clone() }).into_iter().map(Name::new)
    };
    let named = |text: &str| BTreeSet::from_iter(nouns(text).iter().flat_map(kinds).chain(robots(text)));
    let object = |entry: &str| {
        let things = request.objects.iter().flat_map(|object| [&object.kind, &object.name]);
        let mut all = things.chain(request.robots.iter().map(|robot| &robot.name));
        all.find(|name| same(name, entry)).map(|name| kind(name, room))
    };
    let mut account = account::of_answer(reading, facts, &named(text), room);
    reading.provenance.unused = account.list(&facts.unused, text, &object, &named);

    let built_in = LazyCell::new(|| if is_scored { None } else { built_in_types(request, room) });
    let mut found = Vec::new();
    let nouns = nouns(text);
    for noun in &nouns {
        // In "the cup and the mug", the cup is no mug.
        let others = nouns.iter().filter(|other| other.name != noun.name).map(kinds);
        let taken = BTreeSet::from_iter(others.filter(|kinds| kinds.len() == 1).flatten());
        let meant = Some(&kinds(noun) - &taken).filter(|own| !own.is_empty()).unwrap_or_else(|| kinds(noun));
        if meant.is_empty() || !meant.is_disjoint(&account.used) || account.used.contains(&noun.name.into()) {
            continue;
        }
        // Furniture is also named to say where something is, and "can" may be no garbage can.
        let candidates = noun.candidates(room);
        let mut used = account.used.iter().flat_map(|name| room.all(name.as_str()));
        let is_source = used.any(|object| candidates.iter().any(|place| room.lies_in(object, place)));
        let is_fixed = !candidates.iter().any(|it| room.affords(it, "pickupable"));
        // A "microwave oven" has the type's own name in it.
        let is_plain = noun.is_exact() || candidates.iter().any(|it| noun.name.contains(&it.to_lowercase()));
        let is_in_doubt = is_fixed && (is_source || !is_plain);
        if is_in_doubt && built_in.as_ref().map_or(!is_plain, |used| used.is_disjoint(&meant)) {
            continue;
        }
        let tells_source = is_source && follows(text, noun.span.start, "from of off");
        let is_measure = measured(noun, text).is_some_and(|liquid| account.used.contains(&liquid));
        if is_scored && (tells_source || is_measure || !is_plain && is_in_hint(noun, text)) {
            continue;
        }
        let meant = Vec::from_iter(meant.iter().map(Name::as_str)).join(" or ");
        found.push(not_used(format!("\"{}\" ({meant})", &text[noun.span.clone()])));
    }
    found.extend(robots(text).filter(|robot| !account.used.contains(robot)).map(not_used));
    if !(is_scored && only_describes(text)) {
        found.extend(account.missing_negations(text, &named));
    }
    found
}

/// The "coffee" of "a cup of coffee", which may come in any vessel.
fn measured(noun: &Noun, text: &str) -> Option<Name> {
    let is_indefinite = text[..noun.span.start].split_whitespace().next_back()?.eq_ignore_ascii_case("a");
    let rest = text[noun.span.end..].strip_prefix(" of ").filter(|_| is_indefinite)?;
    rest.split(|c: char| !c.is_alphabetic()).next().map(Name::new)
}

/// Whether a noun is in a clause in which people speak of themselves, and give no plain command.
fn is_in_hint(noun: &Noun, text: &str) -> bool {
    let mut own = segments(text).into_iter().filter(|it| it.contains(&noun.span.start)).map(|it| &text[it]);
    own.any(|clause| has_word(clause.split(' ').next().unwrap_or_default(), "i we") && !is_plain_text(clause))
}

/// Whether a text only tells how things are, or what is not needed. Its negations are then the reason for the work.
fn only_describes(text: &str) -> bool {
    let denies_need = |clause: &str| {
        has_word(clause, "need needs") && negations::count(clause) > 0 && !has_word(clause, "to")
    };
    let is_description = |clause: &str| is_remark(clause) || denies_need(clause);
    !has_word(text, "be may allowed") && segments(text).into_iter().all(|it| is_description(&text[it]))
}

/// The types in the built-in model's readings, if it has any.
fn built_in_types(request: &Request, room: &Room<'_>) -> Option<BTreeSet<Name>> {
    let readings = match Offline::new().ok()?.read_as_stated(&Request { assume: false, ..request.clone() }) {
        Answer::Understood(reading) => vec![reading],
        Answer::Clarify(question) => question.readings,
    };
    let banned = readings.iter().flat_map(|it| &it.bans).map(|ban| kind(&ban.object, room));
    let wanted = readings.iter().flat_map(|it| account::of_goals(it, room).used);
    (!readings.is_empty()).then(|| wanted.chain(banned).collect())
}
