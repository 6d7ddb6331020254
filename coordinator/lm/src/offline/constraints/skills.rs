//! The steps that a forbidden verb and its nouns stand for.

use super::text::{Objects, Text, Words};
use super::{Constraints, Prohibition};
use crate::offline::nouns::Noun;
use crate::offline::states::{holds, states_of};

const MOVING: &[&str] = &["PickupObject", "PushObject", "PullObject"];
pub const TOUCHING: &[&str] = &[
    "BreakObject",
    "CleanObject",
    "CloseObject",
    "EmptyObject",
    "FillObject",
    "OpenObject",
    "PickupObject",
    "PullObject",
    "PushObject",
    "PutObject",
    "SliceObject",
    "SwitchOff",
    "SwitchOn",
    "ThrowObject",
];
const USING: &[&str] = &["SwitchOn", "PickupObject", "PutObject"];
/// Verbs, and the skills that they forbid. `PutObject` is about a place.
const VERBS: [(&str, &[&str]); 12] = [
    ("open", &["OpenObject"]),
    ("close shut", &["CloseObject"]),
    ("switch turn toggle power run start", &["SwitchOn", "SwitchOff"]),
    ("move pick lift carry take taken grab remove hold held shift fetch bring", MOVING),
    ("put place set store stash drop throw toss thrown", &["PutObject"]),
    ("slice cut chop dice", &["SliceObject"]),
    ("break broken smash crack", &["BreakObject", "ThrowObject"]),
    ("clean wash rinse wipe scrub", &["CleanObject"]),
    ("fill water", &["FillObject"]),
    ("empty", &["EmptyObject"]),
    ("use using used", USING),
    ("touch handle disturb bother mess go going near approach operate heat cook toast chill", TOUCHING),
];

/// The skills of the verb here, in any form.
pub fn skills_of(text: &Text<'_>, at: usize) -> Option<&'static [&'static str]> {
    let is_verb = text.noun_of(at).is_none() || text.is(at, "switch");
    VERBS.iter().find(|(verbs, _)| is_verb && text.is_form(at, verbs)).map(|(_, skills)| *skills)
}

/// Forbids skills on the nouns among some words of a clause.
pub fn about(
    text: &Text<'_>,
    clause: &Words,
    words: Words,
    skills: &[&'static str],
    robots: &[String],
) -> Result<Vec<Prohibition>, &'static str> {
    if text.has(words.clone(), "else other others") && text.find(words.clone(), "other than").is_none() {
        return Err("name the objects that are meant");
    }
    let before_noun = |prepositions: &str| {
        words
            .clone()
            .skip(1)
            .find_map(|at| Some(at..text.past(at, prepositions).filter(|end| text.noun_at(*end).is_some())?))
    };
    // "Don't slice it with the butter knife" forbids that knife.
    let is_heating = text.is_form(words.start, "heat cook toast warm");
    let tool = before_noun(if is_heating { "in|on|with|using" } else { "with|using" });
    if let Some(word) = tool
        .filter(|word| text.has_noun(words.start..word.start) || text.has(words.start..word.start, "it them"))
    {
        return about(text, clause, word.end..words.end, USING, robots);
    }
    let split = before_noun("in|into|on|onto|inside|to|from|off|out of").filter(|word| {
        (skills == MOVING || skills == ["PutObject"])
            && !(text.is(word.start, "to") && text.is(word.end, "be"))
    });
    let objects = |range: Words| -> Objects<'_> {
        let is_wide = |(words, noun): &(Words, Noun)| {
            !robots.is_empty() || noun.plural || text.follows(words.start, "a any no")
        };
        text.nouns_in(range).flat_map(|noun| text.objects(&noun.1, is_wide(noun))).collect()
    };
    let own = words.start..split.as_ref().map_or(words.end, |word| word.start);
    let is_any = !text.has_noun(own.clone()) && text.has(own.clone(), "anything nothing any things");
    let mut things = match is_any || text.has_noun(own.clone()) {
        true => objects(own.clone()),
        false => referents(text, clause, &own, skills).ok_or("I cannot tell which objects that means")?,
    };
    // To switch a burner is to switch its knob.
    if skills.iter().any(|skill| skill.starts_with("Switch"))
        && things.iter().any(|it| it.kind == "StoveBurner")
    {
        things.extend(text.room.all("StoveKnob"));
    }
    let names =
        |objects: &Objects<'_>| Vec::from_iter(objects.iter().map(|object| Some(object.name.clone())));
    let subjects = if is_any { vec![None] } else { names(&things) };
    let mut prohibitions = Vec::new();
    let mut add =
        |skill, args| prohibitions.push(Prohibition { robots: robots.to_vec(), skill: Some(skill), args });
    for subject in &subjects {
        match (&split, skills) {
            (Some(word), _) => {
                let skill = if text.is(word.start, "from out off") { "PickupObject" } else { "PutObject" };
                names(&objects(word.end..words.end))
                    .into_iter()
                    .for_each(|place| add(skill, vec![subject.clone(), place]));
            }
            (_, ["PutObject"]) => {
                let puts = !text.is_form(words.start, "drop throw") || text.has(words.clone(), "away out");
                let skills = ["DropHandObject", "ThrowObject"].into_iter().chain(puts.then_some("PutObject"));
                skills.for_each(|skill| add(skill, vec![subject.clone()]));
            }
            _ => {
                for &skill in skills {
                    add(
                        skill,
                        if skill == "PutObject" {
                            vec![None, subject.clone()]
                        } else {
                            vec![subject.clone()]
                        },
                    );
                }
            }
        }
        if text.has(clause.start..words.end, "go goes going near approach clear")
            || text.find(words.clone(), "away from").is_some()
        {
            add("GoToObject", vec![subject.clone()]);
        }
    }
    Ok(prohibitions)
}

/// What "it" stands for: "put the mug in the microwave but don't switch it on", "without opening it, put the book away".
fn referents<'a>(text: &Text<'a>, clause: &Words, words: &Words, skills: &[&str]) -> Option<Objects<'a>> {
    text.find(words.clone(), "it|them|they|that")?;
    let property = match skills {
        ["OpenObject" | "CloseObject"] => "isOpen",
        ["SwitchOn" | "SwitchOff"] | ["SwitchOn", "SwitchOff"] => "isToggled",
        _ => "",
    };
    let can = |(_, noun): &&(Words, Noun)| {
        noun.candidates(text.room).iter().any(|kind| text.room.has(kind, property))
    };
    let is_direct = |(words, _): &&(Words, Noun)| !text.is_oblique(words.start);
    let earlier = || text.nouns_in(0..clause.start);
    let later = || text.nouns_in(clause.end..text.sentence(clause.start).end).find(is_direct);
    let (last, noun) = earlier().rfind(can).or_else(|| earlier().rfind(is_direct)).or_else(later)?;
    let list =
        if text.has(words.clone(), "them they") { text.clause(last.start).start..last.start } else { 0..0 };
    let others = text.nouns_in(list).filter(is_direct).map(|(_, noun)| noun);
    Some(others.chain([noun]).flat_map(|noun| text.objects(noun, false)).collect())
}

/// "Keep the fridge closed": what is so now stays so. The clause is a goal as well, unless it picks one object of several.
pub fn keep_state(text: &mut Text<'_>, clause: &Words, found: &mut Constraints) {
    const UNDONE_BY: [(&str, &str, &str); 4] = [
        ("closed shut unopened", "closed", "OpenObject"),
        ("open", "open", "CloseObject"),
        ("off", "off", "SwitchOn"),
        ("on", "on", "SwitchOff"),
    ];
    let Some(verb) = text.find(clause.clone(), "keep|keeping|kept|stay|stays|remain|remains|leave|leaving")
    else {
        return;
    };
    let undone = |at: usize| {
        Some((
            at,
            UNDONE_BY.iter().find(|(words, ..)| {
                text.is(at, words) && text.noun_at(at + 1).is_none_or(|_| !text.gap(at + 1).is_empty())
            })?,
        ))
    };
    let Some((at, (_, state, skill))) = (verb.end..clause.end).rev().find_map(undone) else { return };
    let states = states_of(state);
    let mut objects =
        Vec::from_iter(text.nouns_in(clause.start..at).flat_map(|(_, noun)| text.objects(noun, false)));
    let count = objects.len();
    // "Put the egg in the fridge and leave the fridge closed" is about the end.
    let others = text.nouns.iter().filter(|(words, noun)| !clause.contains(&words.start) && !noun.plural);
    let needed = Vec::from_iter(
        others.flat_map(|(_, noun)| Some(text.objects(noun, false)).filter(|all| all.len() == 1)).flatten(),
    );
    let is_needed = |name: &String| needed.iter().any(|it| it.name == *name || it.parents.contains(name));
    objects
        .retain(|it| holds(it, &states) && states.keys().all(|property| text.room.has(&it.kind, property)));
    objects.retain(|it| !(text.is_form(verb.start, "leave") && is_needed(&it.name)));
    if objects.is_empty() || text.has(clause.clone(), "not t never until i we") {
        return;
    }
    let robots = Vec::from_iter(text.robots_in(clause.clone()).map(|(name, _)| name));
    let ban = |object: &&crate::ObjectView| Prohibition {
        robots: robots.clone(),
        skill: Some(skill),
        args: vec![Some(object.name.clone())],
    };
    found.prohibitions.extend(objects.iter().map(ban));
    if objects.len() == count
        && text.nouns_in(clause.clone()).all(|(_, noun)| !noun.numbers.is_empty())
        && text.has_noun(0..clause.start)
    {
        found.notes.push(format!("\"{}\" is kept as a prohibition", text.quote(clause.clone())));
        text.remove(clause.clone());
    }
}
