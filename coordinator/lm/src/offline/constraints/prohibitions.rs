//! "Don't open the fridge", "robot1 must not touch the knife", "not the tomato", "leave the mug alone".

use super::markers::EXCEPTIONS;
use super::references::{Antecedent, resolve};
use super::skills::{TOUCHING, about, keep_state, skills_of};
use super::text::{Text, Words};
use super::{Constraints, Prohibition};

const NEGATIONS: &str = "don t|dont|doesn t|didn t|mustn t|mustnt|shouldn t|needn t|won t|can t|cant|cannot|isn t|aren t|not|never|without|\
    avoid|avoiding|nobody|no one|no robot|no need|under no circumstances|on no account|at no point|at no time|no|nothing|none|neither|\
    instead of|rather than|forbidden|forbid|banned|barred|prohibited|refrain from";
const FORBIDDEN: &str = "forbidden|banned|prohibited|not allowed|isn t allowed|not permitted|can wait";
const KEEPS_OFF: &str =
    "hands off|away from|stay out of|stays out of|keep off|keep out of|clear of|never mind|forget about";
const UNTOUCHED: &str = "alone|untouched|where it is|where they are|as it is|as they are|as is|off limits|out of bounds|stays put|stay put|\
    out of it|in place|undisturbed|stays on|stay on|stays in|stay in|remain on|remain in";
/// They may stand between a negation and its verb.
const BETWEEN: &str = "you to be is are ever even may must should can allowed permitted want let anyone anybody robot robots need \
    try get gets supposed from circumstances do either of dare should it them one nowhere shall will";
/// They may stand in a list of exceptions.
const BESIDE_LIST: &str = "for not nor in on please though too today now course altogether";
const IDLE: &str = "use using involve involving move do work help idle anything it this in out at all stay stays put sit sits one leave keep alone take part touch lift for job task any the of today please involved used s";

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let clauses = text.clauses.clone();
    let has_request = text.requests().next().is_some();
    let mut last: Option<Words> = None;
    for (at, clause) in clauses.iter().enumerate() {
        // "Robot1, don't …"
        let address = at.checked_sub(1).map(|at| &clauses[at]).filter(|it| {
            text.robot_at(it.start).is_some_and(|(_, end)| end == it.end) && !text.opens_sentence(it.end)
        });
        let clause = address.map_or(clause.start, |address| address.start)..clause.end;
        // "Don't open the fridge, slice the bread or move the pot"
        let is_listed =
            last.as_ref().is_some_and(|last| last.end == clause.start && text.gap(clause.start) == ",");
        let is_alternative = |at: usize| text.is(at, "or nor") && skills_of(text, at + 1).is_some();
        if is_listed
            && !text.is(clause.start, "or nor")
            && (clause.start..text.sentence(clause.start).end).any(is_alternative)
        {
            found.gaps.push(
                text.question(clause.clone(), "is that forbidden too? Say it in a sentence of its own"),
            );
        }
        keep_state(text, &clause, found);
        let continues = is_listed && text.is(clause.start, "or nor");
        let Some((range, marker)) = marker(text, &clause, has_request, continues) else { continue };
        match restriction(text, &range, marker, has_request) {
            Ok(Some(prohibitions)) => {
                found.prohibitions.extend(prohibitions);
                found.notes.push(format!("\"{}\" is kept as a prohibition", text.quote(range.clone())));
                let antecedent = Antecedent::of(text, &range);
                match if text.has_noun(0..range.start) { Ok(true) } else { resolve(text, &antecedent, &[]) } {
                    Ok(true) => text.remove(range.clone()),
                    // What follows needs its words.
                    Ok(false) => {}
                    Err(question) => found.gaps.push(question),
                }
                last = Some(range);
            }
            Ok(None) => {}
            Err(_) if !has_request && !text.has_noun(range.clone()) => {}
            Err(why) => found.gaps.push(text.question(range, why)),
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
    /// The nouns from here on are to be left alone.
    Exception(usize),
    /// Nobody goes near the nouns after this word.
    KeepsAway(usize),
    /// The nouns before this word are to stay where they are.
    Stays(usize),
    /// "Only robot2 may", which ends here.
    Only(usize),
}

/// The part of a clause that restricts, and what says so.
fn marker(text: &Text<'_>, clause: &Words, has_request: bool, continues: bool) -> Option<(Words, Marker)> {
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
            range.start < clause.end && (!text.is(end, "in on") || text.follows(end, "but except not"))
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
    if let Some(word) =
        text.find(clause.clone(), EXCEPTIONS).or(text.find(clause.clone(), KEEPS_OFF)).filter(|word| {
            let is_source = text.is(word.start, "away clear")
                && !(clause.start..word.start).any(|at| text.is_form(at, "keep stay steer"));
            has_request
                && !is_source
                && (!text.is(word.start, "save besides bar")
                    || text.noun_at(word.end).is_some()
                        && text.nouns.iter().all(|(noun, _)| !noun.contains(&word.start)))
        })
    {
        if text.is(word.start, "away clear") {
            return Some((clause.clone(), Marker::KeepsAway(word.start)));
        }
        let start = if text.is(word.start, "hands") { clause.start } else { own(word.start) };
        // "Except don't open the fridge"
        if text.past(word.end, NEGATIONS).is_none() {
            return Some((list(start, word.end), Marker::Exception(word.end)));
        }
    }
    let is_all = text.has(
        clause.start.saturating_sub(10)..clause.start,
        "all every everything each any anything anywhere",
    );
    let is_phrase = text.is(clause.start, "the number one two three")
        || text.noun_at(text.skip(clause.start, "in on")).is_some();
    if has_request && clause.start > 0 && text.is(clause.start - 1, "but") && is_all && is_phrase {
        let range = list(clause.start, clause.start);
        let is_listed = |at: usize| text.is_in_list(at) || text.is(at, "in on");
        if range.clone().all(is_listed) || text.nouns_in(range.clone()).next().is_none() {
            return Some((range.clone(), Marker::Exception(range.start)));
        }
    }
    // "Touching the knife is forbidden", "the apple can wait"
    if let Some(words) =
        text.find(clause.clone(), FORBIDDEN).filter(|words| words.end == clause.end && has_request)
    {
        let marker = if skills_of(text, clause.start).is_some() {
            Marker::Negation(clause.start)
        } else {
            Marker::Stays(words.start)
        };
        return Some((clause.clone(), marker)).filter(|_| text.has_noun(clause.start..words.start));
    }
    // "… and leave the spoon."
    let is_left = text.is(clause.start, "leave")
        && text.has_noun(clause.clone())
        && (clause.start + 1..clause.end).all(|at| text.is_in_list(at))
        && (!text.is(clause.end, "and") || text.is_command(&text.clause(clause.end + 1)));
    let stays = text
        .find(clause.clone(), UNTOUCHED)
        .or(text.find(clause.end - 1..clause.end, "whole|intact|stays|stay|be"))
        .or(is_left.then_some(clause.end..clause.end))
        .filter(|word| {
            text.has(
                clause.start..word.end,
                "leave leaving keep keeping stay stays remain remains limits bounds left kept let",
            ) && !text.has(clause.clone(), "i we not t")
        });
    if let Some(word) = stays.filter(|_| has_request) {
        let lies = |(_, noun): &(Words, _), (_, place): &(Words, _)| {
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
    if let Some(word) =
        text.find(clause.clone(), "only").and_then(|word| text.robot_at(word.end)).filter(|(_, end)| {
            text.is(*end, "may can is should must gets allowed") || skills_of(text, *end).is_some()
        })
    {
        return Some((clause.clone(), Marker::Only(word.1)));
    }
    let word = text.find(clause.clone(), NEGATIONS).or(continues.then(|| clause.start..clause.start + 1))?;
    let is_own = text.has(clause.start..word.start, "i we he she they it")
        && !text.is(word.end, "want")
        && !text.has(clause.start..word.end, "you robot forbid")
        && text.robots_in(clause.clone()).next().is_none()
        && !is_command;
    let range = if text.noun_at(word.end).is_some() {
        list(own(word.start), word.end)
    } else {
        own(word.start)..clause.end
    };
    let is_order =
        text.is(word.end, "before until") || text.is(word.start, "nothing") && text.is(word.end, "to");
    let is_hint = text.follows(word.start, "why")
        || !has_request && text.has(clause.start..word.start, "why how who what");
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

/// The prohibitions of a clause. `None` leaves it to the network and to `audit`.
fn restriction(
    text: &Text<'_>,
    range: &Words,
    marker: Marker,
    has_request: bool,
) -> Result<Option<Vec<Prohibition>>, &'static str> {
    let named = Vec::from_iter(text.robots_in(range.clone()));
    let mut robots = Vec::from_iter(named.iter().map(|(name, _)| name.clone()));
    let is_robot = |at: usize| named.iter().any(|(_, words)| words.contains(&at));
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
            let skills =
                if text.is(end, "whole intact") { &["SliceObject", "BreakObject"] } else { TOUCHING };
            return about(text, range, words, skills, &[]).map(Some);
        }
        Marker::KeepsAway(word) if text.has_noun(range.start..word) => {
            return Err("say what must not be done with it");
        }
        Marker::Exception(start)
            if !(start..range.end).all(|at| {
                text.is_in_list(at)
                    || is_robot(at)
                    || text.is(at, BESIDE_LIST)
                    || text.follows(at, "the my") && text.noun_of(at + 1).is_some()
            }) =>
        {
            return Err("I cannot tell which objects that means");
        }
        Marker::Exception(_) | Marker::KeepsAway(_) | Marker::Stays(_) => None,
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
        text.follows(verb, "want") && text.noun_at(verb).is_some_and(|(noun, _)| noun.end + 1 == range.end)
    });
    let is_passive = is_wanted && text.words[range.end - 1].ends_with("ed");
    let verb = if is_passive { Some(range.end - 1) } else { verb };
    let skills = |at: usize| skills_of(text, at);
    let nouns = Vec::from_iter(text.nouns_in(range.clone()));
    if nouns.is_empty()
        && !robots.is_empty()
        && verb.is_none_or(|verb| (verb..range.end).all(|at| text.is(at, IDLE) || is_robot(at)))
    {
        return Ok(Some(vec![Prohibition { robots, skill: None, args: Vec::new() }]));
    }
    let Some(verb) = verb.filter(|verb| skills(*verb).is_some()) else {
        let is_bare = after.is_none_or(|end| {
            text.noun_at(text.skip(end, "in on with")).is_some_and(|(noun, _)| {
                noun.start < range.end && text.nouns_in(range.start..end).next().is_none()
            })
        });
        // "Don't leave the tap running" and "the tap must not be on" are goals.
        let is_goal = text.has(range.clone(), "forget leave be let is are isn aren want needs longer should")
            || after.is_some_and(|end| {
                text.follows(end, "no nothing")
                    && !(end..range.end).all(|at| {
                        text.is_in_list(at)
                            || is_robot(at)
                            || text.is(at, BESIDE_LIST) && !text.is(at, "in on")
                    })
            });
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
    let is_told = text.has(range.start..verb, "isn aren is are doesn can cannot didn won")
        && !text.has(range.start..verb, "to you sure ensure nothing")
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
    if text.has(verb..range.end, "until unless before after if") {
        return Err("a prohibition holds for the whole run");
    }
    // "Don't open the fridge or use the microwave", "don't move or slice the apple"
    let verbs = Vec::from_iter(
        (verb..range.end).filter(|at| *at == verb || text.is(at - 1, "or nor") && skills(*at).is_some()),
    );
    let mut prohibitions = Vec::new();
    for (number, &verb) in verbs.iter().enumerate() {
        let end = verbs[number + 1..]
            .iter()
            .copied()
            .find(|next| text.nouns_in(verb..*next).next().is_some())
            .unwrap_or(range.end);
        let start = if is_passive
            || text.has(range.start..verb, "be get gets is nothing") && text.is_past_form(verb)
            || text.follows(verb, "be")
            || text.is(range.start, "nothing")
        {
            range.start
        } else {
            verb - usize::from(text.follows(verb, "it them"))
        };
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
        prohibitions.extend(about(text, range, start..end, skills, &robots)?);
    }
    Ok(Some(prohibitions))
}

/// Whether a clause has a verb for a skill.
pub fn has_skill(text: &Text<'_>, clause: &Words) -> bool {
    clause.clone().any(|at| skills_of(text, at).is_some())
}
