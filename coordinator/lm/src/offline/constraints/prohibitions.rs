//! "Don't open the fridge", "robot1 must not touch the knife", "except the tomato", "leave the mug alone".

use std::ops::Range;

use super::text::{DETERMINERS, Text};
use super::{Constraints, Prohibition};
use crate::ObjectView;
use crate::offline::nouns::Noun;
use crate::offline::states::{holds, states_of};

const NEGATIONS: &str = "don t|dont|doesn t|mustn t|shouldn t|can t|cannot|isn t|aren t|not|never|without|avoid|avoiding|nobody|no one|\
    no need|no|neither|instead of|rather than|forbidden|refrain from|under no circumstances";
const EXCEPTIONS: &str = "except for|except|apart from|aside from|other than|excluding|minus|bar|besides|save for|save|with the exception of|\
    skip|skipping|ignore|leave out|leaving out|hands off|stay away from|stays away from|keep away from|stay out of|keep off|keep out of|steer clear of";
const UNTOUCHED: &str = "alone|untouched|where it is|where they are|as it is|as they are|as is|off limits|out of bounds|stays put|stay put|\
    out of it|in place|stays on|stay on|stays in|stay in|remain on|remain in";
/// They may stand between a negation and its verb.
const BETWEEN: &str = "you to be is are ever even may must should can allowed permitted want let anyone anybody robot robots need \
    try get gets supposed from circumstances do either of";
const IDLE: &str = "use using involve involving move do work help idle anything it this in out at all stay stays put sit sits one leave keep alone";

const MOVING: &[&str] = &["PickupObject", "PushObject", "PullObject"];
const TOUCHING: &[&str] = &[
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
/// Verbs, and the skills that they forbid. `PutObject` is about a place.
const VERBS: [(&str, &[&str]); 12] = [
    ("open", &["OpenObject"]),
    ("close shut", &["CloseObject"]),
    ("switch turn toggle power run start", &["SwitchOn", "SwitchOff"]),
    ("move pick lift carry take taken grab remove hold", MOVING),
    ("put place set store stash drop throw toss", &["PutObject"]),
    ("slice cut chop dice", &["SliceObject"]),
    ("break broken smash crack", &["BreakObject", "ThrowObject"]),
    ("clean wash rinse", &["CleanObject"]),
    ("fill", &["FillObject"]),
    ("empty", &["EmptyObject"]),
    ("use using", &["SwitchOn", "PickupObject", "PutObject"]),
    ("touch handle disturb bother mess go approach operate heat cook toast chill", TOUCHING),
];

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let clauses = text.clauses();
    let has_request = clauses.iter().any(|clause| text.is_request(clause));
    let mut last: Option<Range<usize>> = None;
    for (at, clause) in clauses.iter().enumerate() {
        // "Robot1, don't …"
        let address = at
            .checked_sub(1)
            .map(|at| &clauses[at])
            .filter(|it| text.robot_at(it.start).is_some_and(|(_, end)| end == it.end));
        let clause = address.map_or(clause.start, |address| address.start)..clause.end;
        let continues = last.as_ref().is_some_and(|last| {
            last.end == clause.start && text.gap(clause.start) == "," && text.is(clause.start, "or nor")
        });
        keep_state(text, &clause, found);
        let Some((range, marker)) = marker(text, &clause, has_request, continues) else { continue };
        match restriction(text, &range, marker, has_request) {
            Ok(Some((prohibitions, excepted))) => {
                let is_first = text.nouns_in(0..range.start).next().is_none();
                match is_first.then(|| text.resolve_pronoun(&range)) {
                    Some(Ok(true)) => {}
                    Some(Err(gap)) => found.gaps.push(gap),
                    Some(Ok(false)) | None => found.excepted.extend(excepted),
                }
                found.prohibitions.extend(prohibitions);
                found.notes.push(format!("\"{}\" is kept as a prohibition", text.quote(range.clone())));
                text.remove(range.clone());
                last = Some(range);
            }
            Ok(None) => {}
            Err(why) => found.gaps.push(format!("\"{}\" ({why})", text.quote(range))),
        }
    }
    // "Take the egg out of the fridge" names no place to put it.
    if let [clause] = &clauses[..]
        && let Some((thing, _)) =
            text.past(clause.start, "take|get|remove").and_then(|at| text.noun_at(at)).cloned()
        && text
            .past(thing.end, "out of")
            .and_then(|at| text.noun_at(at))
            .is_some_and(|(place, _)| place.end == clause.end)
    {
        text.replace(clause.start..clause.start + 1, "pick up".to_owned());
        text.replace(thing.end..thing.end + 2, "from".to_owned());
    }
}

enum Marker {
    /// It ends here, and a verb may follow.
    Negation(usize),
    /// The nouns of the clause are to be left alone.
    Exception,
    /// The nouns before this word are to stay where they are.
    Stays(usize),
    /// "Only robot2 may", which ends here.
    Only(usize),
}

/// The part of a clause that restricts, and what says so.
fn marker(
    text: &Text<'_>,
    clause: &Range<usize>,
    has_request: bool,
    continues: bool,
) -> Option<(Range<usize>, Marker)> {
    let is_command = text.is_request(clause);
    let own = |start: usize| {
        if is_command
            && (text.nouns_in(clause.start..start).next().is_some()
                || text.has(clause.start..start, "everything"))
        {
            start
        } else {
            clause.start
        }
    };
    // "Put everything except the knife in the sink": the clause goes on after the nouns.
    let list = |start: usize, mut end: usize| {
        end = text.skip(end, "for");
        while let Some((range, _)) = text.noun_at(text.skip(end, "and or not in on")).filter(|(range, _)| {
            range.start < clause.end && (!text.is(end, "in on") || text.is(end - 1, "but except not"))
        }) {
            end = range.end;
        }
        start
            ..if text.is(end, "in into on onto to off from out")
                && text.nouns_in(start..end).next().is_some()
                && is_midway(text, start)
            {
                end
            } else {
                clause.end
            }
    };
    if let Some(word) = text.find(clause.clone(), EXCEPTIONS).filter(|word| {
        has_request
            && (!text.is(word.start, "save besides bar")
                || text.noun_at(word.end).is_some()
                    && text.nouns.iter().all(|(noun, _)| !noun.contains(&word.start)))
    }) {
        return Some((list(own(word.start), word.end), Marker::Exception));
    }
    let is_all = text.has(
        clause.start.saturating_sub(10)..clause.start,
        "all every everything each any anything anywhere",
    );
    let is_phrase = text.is(clause.start, "the number one two three")
        || text.noun_at(text.skip(clause.start, "in on")).is_some();
    if has_request && clause.start > 0 && text.is(clause.start - 1, "but") && is_all && is_phrase {
        let range = list(clause.start, clause.start);
        let is_listed = |at: usize| {
            text.is(at, DETERMINERS)
                || text.is(at, "and or in on")
                || text.nouns.iter().any(|(noun, _)| noun.contains(&at))
        };
        if range.clone().all(is_listed) || text.nouns_in(range.clone()).next().is_none() {
            return Some((range, Marker::Exception));
        }
    }
    let stays = text
        .find(clause.clone(), UNTOUCHED)
        .or(text.find(clause.end - 1..clause.end, "whole|intact"))
        .filter(|word| {
            text.has(
                clause.start..word.end,
                "leave leaving keep keeping stay stays remain limits bounds left kept",
            ) && !text.has(clause.clone(), "i we not t")
        });
    if let Some(word) = stays.filter(|_| has_request) {
        let lies = |(_, noun): &(Range<usize>, _), (_, place): &(Range<usize>, _)| {
            text.objects(noun, false)
                .iter()
                .all(|it| text.objects(place, true).iter().any(|place| it.parents.contains(&place.name)))
        };
        let place = text.noun_at(word.end).filter(|_| text.is(word.end - 1, "on in"));
        let is_so =
            place.zip(text.nouns_in(clause.clone()).next()).is_some_and(|(place, noun)| lies(noun, place));
        return (is_so || !text.is(word.end - 1, "on in"))
            .then(|| (clause.clone(), Marker::Stays(word.start)));
    }
    if let Some(word) = text
        .find(clause.clone(), "only")
        .and_then(|word| text.robot_at(word.end))
        .filter(|(_, end)| text.is(*end, "may can is"))
    {
        return Some((clause.clone(), Marker::Only(word.1)));
    }
    let word = text.find(clause.clone(), NEGATIONS).or(continues.then(|| clause.start..clause.start + 1))?;
    let is_own = text.has(clause.start..word.start, "i we he she they it")
        && !text.is(word.end, "want")
        && !is_command;
    let range = if text.noun_at(word.end).is_some() {
        list(own(word.start), word.end)
    } else {
        own(word.start)..clause.end
    };
    let is_order = text.is(word.end, "before until");
    let is_hint = !has_request && text.has(clause.start..word.start, "why how who what");
    (!is_own && !is_order && !is_hint).then_some((range, Marker::Negation(word.end)))
}

/// Whether the command before this word still lacks its destination.
fn is_midway(text: &Text<'_>, at: usize) -> bool {
    let verb = (0..at)
        .rfind(|at| text.is(*at, "put place move bring take carry throw toss stash store set transfer"));
    verb.is_some_and(|verb| {
        !text.has(verb..at, "to into onto")
            && (text.has(verb..at, "everything") || !text.has(verb..at, "in on"))
    })
}

/// The prohibitions of a clause and the objects that it excepts. `None` leaves it to the network.
type Restriction = Option<(Vec<Prohibition>, Vec<String>)>;

fn restriction(
    text: &Text<'_>,
    range: &Range<usize>,
    marker: Marker,
    has_request: bool,
) -> Result<Restriction, &'static str> {
    let named = Vec::from_iter(
        range.clone().filter_map(|at| text.robot_at(at).filter(|_| !text.is(at, "number unit"))),
    );
    let mut robots = Vec::from_iter(named.iter().map(|(name, _)| name.clone()));
    let is_robot = |at: usize| {
        named.iter().any(|(_, end)| at + 1 == *end || at + 2 == *end && text.robot_at(at).is_some())
    };
    let after = match marker {
        Marker::Stays(_) if text.has(range.clone(), "with") => {
            return Err("say that in a sentence of its own");
        }
        Marker::Stays(end) if robots.is_empty() => {
            let words = range.start
                ..if text.nouns_in(range.start..end).next().is_some()
                    || text.has(range.start..end, "it they them")
                {
                    end
                } else {
                    range.end
                };
            return about(text, range, words.clone(), TOUCHING, &[])
                .or_else(|_| about(text, range, words, MOVING, &[]))
                .map(Some);
        }
        Marker::Exception | Marker::Stays(_) => None,
        Marker::Negation(end) => Some(end),
        Marker::Only(end) => {
            robots = text
                .team()
                .filter(|robot| !robots.iter().any(|own| own == robot))
                .map(str::to_owned)
                .collect();
            Some(end)
        }
    };
    let verb = after.and_then(|end| (end..range.end).find(|at| !text.is(*at, BETWEEN) && !is_robot(*at)));
    // "I don't want the fridge opened"
    let is_wanted = verb.is_some_and(|verb| {
        text.is(verb - 1, "want") && text.noun_at(verb).is_some_and(|(noun, _)| noun.end + 1 == range.end)
    });
    let is_passive = is_wanted && text.words[range.end - 1].ends_with("ed");
    let verb = if is_passive { Some(range.end - 1) } else { verb };
    let skills = |at: usize| {
        VERBS
            .iter()
            .find(|(verbs, _)| {
                text.is_form(at, verbs) && text.nouns.iter().all(|(noun, _)| !noun.contains(&at))
            })
            .map(|(_, skills)| *skills)
    };
    let nouns = Vec::from_iter(text.nouns_in(range.clone()));
    if nouns.is_empty()
        && !robots.is_empty()
        && verb.is_none_or(|verb| (verb..range.end).all(|at| text.is(at, IDLE) || is_robot(at)))
    {
        return Ok(Some((vec![Prohibition { robots, skill: None, args: Vec::new() }], Vec::new())));
    }
    let Some(verb) = verb.filter(|verb| skills(*verb).is_some()) else {
        let is_bare = after.is_none_or(|end| {
            text.noun_at(text.skip(end, "in on with")).is_some_and(|(noun, _)| {
                noun.start < range.end && text.nouns_in(range.start..end).next().is_none()
            })
        });
        // "Don't leave the tap running" and "the tap must not be on" are goals.
        let is_goal = text.has(range.clone(), "forget leave be let is are isn aren want longer should")
            || after.is_some_and(|end| text.is(end - 1, "no"));
        return match (has_request, nouns.is_empty(), is_bare) {
            (true, false, true) if after.is_none() || !is_goal => {
                about(text, range, range.start..range.end, TOUCHING, &robots).map(Some)
            }
            (true, true, _) if after.is_none() => Err("I cannot tell which objects that means"),
            (true, false, false) if !is_goal || !robots.is_empty() => Err("I cannot tell what that forbids"),
            _ => Ok(None),
        };
    };
    // "The fridge isn't open" tells how things are.
    let is_told = text.has(range.start..verb, "isn aren is are doesn can cannot")
        && !text.has(range.start..verb, "to")
        && robots.is_empty()
        && !text.has(range.start..verb, "nobody one");
    let is_state = text.is(verb, "open closed shut clean empty running") && text.has(range.start..verb, "be")
        || text.is(verb, "go get") && !text.has(verb..range.end, "near to into");
    if is_told || is_state || !has_request && text.has(range.start..verb, "without no let") {
        return Ok(None);
    }
    // "Don't switch it off until …" is an order.
    if text.has(verb..range.end, "until") && robots.is_empty() {
        return Ok(None);
    }
    if text.has(verb..range.end, "until unless before after if while") {
        return Err("a prohibition holds for the whole run");
    }
    // "Don't open the fridge or use the microwave", "don't move or slice the apple"
    let verbs = Vec::from_iter(
        (verb..range.end).filter(|at| *at == verb || text.is(at - 1, "or nor") && skills(*at).is_some()),
    );
    let (mut prohibitions, mut excepted) = (Vec::new(), Vec::new());
    for (number, &verb) in verbs.iter().enumerate() {
        let end = verbs[number + 1..]
            .iter()
            .copied()
            .find(|next| text.nouns_in(verb..*next).next().is_some())
            .unwrap_or(range.end);
        let start = if is_passive || text.has(range.start..verb, "be") { range.start } else { verb };
        let mut skills = skills(verb).unwrap_or_default();
        if skills[0] == "SwitchOn" && skills.len() == 2 {
            skills = if text.has(verb..end, "off") {
                &skills[1..]
            } else if text.has(verb..end, "on run start") {
                &skills[..1]
            } else {
                skills
            };
        }
        let (more, objects) = about(text, range, start..end, skills, &robots)?;
        prohibitions.extend(more);
        excepted.extend(objects);
    }
    Ok(Some((prohibitions, excepted)))
}

/// Forbids skills on the nouns among some words of a clause.
fn about(
    text: &Text<'_>,
    clause: &Range<usize>,
    words: Range<usize>,
    skills: &[&'static str],
    robots: &[String],
) -> Result<(Vec<Prohibition>, Vec<String>), &'static str> {
    let is_exception = skills == TOUCHING;
    let preposition = text
        .find(words.clone(), "in|into|on|onto|inside|to|from|out of")
        .filter(|word| word.start > words.start && text.noun_at(word.end).is_some());
    let split = preposition.filter(|_| skills == MOVING || skills == ["PutObject"]);
    let objects = |range: Range<usize>| -> Vec<&ObjectView> {
        text.nouns_in(range).flat_map(|(_, noun)| text.objects(noun, !robots.is_empty())).collect()
    };
    let own = words.start..split.as_ref().map_or(words.end, |word| word.start);
    let (mut things, places) =
        (objects(own.clone()), split.as_ref().map(|word| objects(word.end..words.end)).unwrap_or_default());
    let is_any = text.has(own.clone(), "anything");
    let is_pronoun = text.nouns_in(own.clone()).next().is_none() && !is_any;
    if is_pronoun {
        let mut earlier = text.nouns_in(0..clause.start).filter(|(range, _)| {
            range.start < 2 || !text.has(range.start - 2..range.start, "in into on onto to off from of")
        });
        // "Put the mug in the microwave but don't switch it on"
        let property = match skills {
            ["OpenObject" | "CloseObject"] => "isOpen",
            ["SwitchOn" | "SwitchOff"] | ["SwitchOn", "SwitchOff"] => "isToggled",
            _ => "",
        };
        let can = |(_, noun): &&(Range<usize>, Noun)| {
            noun.candidates(text.room).iter().any(|kind| text.room.has(kind, property))
        };
        let noun = text
            .nouns_in(0..clause.start)
            .rfind(can)
            .or_else(|| earlier.next_back())
            .filter(|_| text.has(own.clone(), "it them they"));
        things = text.objects(&noun.ok_or("I cannot tell which objects that means")?.1, false);
    }
    if text.has(words.clone(), "else other others") {
        return Err("name the objects that are meant");
    }
    let names =
        |objects: &[&ObjectView]| Vec::from_iter(objects.iter().map(|object| Some(object.name.clone())));
    let subjects = if is_any { vec![None] } else { names(&things) };
    let is_source = split.as_ref().is_some_and(|word| text.is(word.start, "from out"));
    let mut prohibitions = Vec::new();
    let mut add =
        |skill, args| prohibitions.push(Prohibition { robots: robots.to_vec(), skill: Some(skill), args });
    for subject in &subjects {
        match (&split, skills) {
            (Some(_), _) => {
                let skill = if is_source { "PickupObject" } else { "PutObject" };
                names(&places).into_iter().for_each(|place| add(skill, vec![subject.clone(), place]));
            }
            (_, ["PutObject"]) => ["PutObject", "DropHandObject", "ThrowObject"]
                .into_iter()
                .for_each(|skill| add(skill, vec![subject.clone()])),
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
    }
    if text.has(words.clone(), "go near approach away") {
        subjects.iter().for_each(|subject| add("GoToObject", vec![subject.clone()]));
    }
    // An object that is asked for by name elsewhere is no exception to a plural.
    let is_asked = |object: &ObjectView| {
        let mut others = text.nouns.iter().filter(|(range, _)| !clause.contains(&range.start));
        others.any(|(_, noun)| matches!(text.objects(noun, false)[..], [one] if one.name == object.name))
    };
    if is_exception && robots.is_empty() && things.iter().any(|object| is_asked(object)) {
        return Err("another part of the instruction is about the same object");
    }
    let excepted = if split.is_some() && !is_source { &places } else { &things };
    let is_general = robots.is_empty() && (split.is_none() || is_source || is_any || is_pronoun);
    Ok((
        prohibitions,
        excepted
            .iter()
            .filter(|object| is_general && !is_asked(object))
            .map(|object| object.name.clone())
            .collect(),
    ))
}

/// "Keep the fridge closed": what is so now stays so. The clause is a goal as well.
fn keep_state(text: &Text<'_>, clause: &Range<usize>, found: &mut Constraints) {
    const UNDONE_BY: [(&str, &str, &str); 4] = [
        ("closed shut", "closed", "OpenObject"),
        ("open", "open", "CloseObject"),
        ("off", "off", "SwitchOn"),
        ("on", "on", "SwitchOff"),
    ];
    let Some(verb) = text.find(clause.clone(), "keep|keeping|stay|stays|remain|remains") else { return };
    let said = (verb.end..clause.end).rfind(|at| {
        UNDONE_BY.iter().any(|(words, ..)| text.is(*at, words)) && text.noun_at(at + 1).is_none()
    });
    let Some((at, (_, state, skill))) =
        said.and_then(|at| Some((at, UNDONE_BY.iter().find(|(words, ..)| text.is(at, words))?)))
    else {
        return;
    };
    let objects = text.nouns_in(clause.start..at).flat_map(|(_, noun)| text.objects(noun, false));
    for object in
        objects.filter(|object| holds(object, &states_of(state)) && !text.has(clause.clone(), "not t never"))
    {
        found.prohibitions.push(Prohibition {
            robots: Vec::new(),
            skill: Some(skill),
            args: vec![Some(object.name.clone())],
        });
    }
}
