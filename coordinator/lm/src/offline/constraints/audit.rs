//! Compares a reading with the text that the passes have left. A word that signals a constraint and is still there was not
//! understood by them, so the reading has to account for it; otherwise it is asked about.

use super::markers::EXCEPTIONS;
use super::order::wishes;
use super::past::{is_past, statements};
use super::text::{Objects, Text, Words};
use super::{Constraints, prohibitions};
use crate::offline::commands::states_named;
use crate::offline::reading::{Count, Reading, Wish};
use crate::offline::room::spaced;
use crate::offline::states::{holds, states_of};
use crate::offline::text::stems;

const NEGATIONS: &str =
    "not t never no nobody nothing none neither nor without dont cant cannot mustnt shouldnt";
const RESTRICTIONS: &str = "avoid|avoiding|refrain|forbid|forbidden|banned|barred|prohibited|off limits|out of bounds|untouched|\
    undisturbed|alone|hands off|away from|clear of|stay|stays|remain|remains|exception|exempt|excluded|excepted|taboo|can wait|\
    out of order|unavailable|reserved|other way|another way|something else|somewhere else|anywhere else|elsewhere|anywhere but|anything but";
/// A negation in these is part of a goal, an order or a courtesy.
const HARMLESS: &str = "forget|why not|t you|t mind|not only|not before|not until|until|no longer|no matter|no wait|no sorry|no actually|\
    or not|if not|if|unless|leave";
/// After "stay" they name a goal, and forbid nothing.
const KEPT_STATES: &str = "on off open closed shut cold cool chilled fresh warm hot";
const NARRATORS: &str = "i we he she they there it that where";
const PREFERS: &str = "want rather like prefer wish you sure ensure allowed permitted supposed";
/// They say where things go without a noun.
const IMPLIED_PLACES: &str = "away out bin trash toss throw chuck ditch discard dispose rid refrigerate shelve hang hung store stow \
    tidy box plate microwave drop back";

impl Constraints {
    pub(super) fn audit(&self, text: &Text<'_>, reading: &mut Reading) {
        let mut gaps = Vec::new();
        for statement in statements(text) {
            drop_fulfilled(text, &statement, reading);
            gaps.extend(repeated(text, &statement, reading));
        }
        if !reading.hint || text.clauses.iter().any(|clause| text.is_command(clause)) {
            gaps.extend(text.clauses.iter().filter_map(|clause| self.unread(text, clause, reading)));
            gaps.extend(unassigned(text, reading));
        }
        // The network has not been trained on what the passes leave, so its goals must be those of the nouns.
        if !self.notes.is_empty() && !reading.plain && !text.has(text.all(), "if unless") {
            gaps.extend(self.ungrounded(text, reading));
        }
        if !reading.wishes.is_empty() && self.gaps.is_empty() {
            reading.gaps.extend(gaps);
        }
    }

    /// A question if the clause restricts something and the reading does not.
    fn unread(&self, text: &Text<'_>, clause: &Words, reading: &Reading) -> Option<String> {
        let objects = named(text, clause);
        let has_robot = text.robots_in(clause.clone()).next().is_some();
        let is_banned = !has_robot
            && objects
                .iter()
                .any(|it| reading.bans.iter().any(|ban| text.room.all(&ban.object).contains(it)));
        let is_request = text.is_request(clause);
        let signal = text.find(clause.clone(), EXCEPTIONS).filter(|word| {
            text.noun_of(word.start).is_none()
                && (!text.is(word.start, "save besides bar") || text.is(word.end, "for the"))
        });
        if signal.is_some() && (!objects.is_empty() || text.has(clause.clone(), "one ones those except")) {
            return Some(text.question(clause.clone(), "I cannot tell what that leaves out"));
        }
        let is_all = text.has(
            clause.start.saturating_sub(12)..clause.start,
            "all every everything each any anything anywhere",
        );
        if is_all
            && text.follows(clause.start, "but")
            && text.is(clause.start, "the one two three number those")
            && !is_request
            && !text.has(clause.clone(), "is are s")
        {
            return Some(text.question(clause.clone(), "I cannot tell what that leaves out"));
        }
        let is_narrated = |signal: usize| {
            let before = clause.start..signal + 1;
            // "Nobody needs it" is "it isn't needed".
            let is_unneeded = text.is(signal + 1, "needs") && text.noun_at(signal + 2).is_some();
            let is_stative = is_unneeded
                || text.has(before.clone(), "is isn are aren s was wasn has hasn doesn does won didn ll")
                    && !text.is(signal + 1, "to");
            (text.has(before, NARRATORS) || is_stative) && !text.has(clause.clone(), PREFERS) && !has_robot
        };
        let is_signal = |at: &usize| {
            let is_negation = text.is(*at, NEGATIONS)
                && !text.ends_clause(at + 1)
                && text.find(clause.clone(), HARMLESS).is_none();
            let is_kept_state = text.is(*at, "stay stays remain remains")
                && text.is(at + 1, KEPT_STATES)
                && text.noun_at(at + 2).is_none();
            let is_restriction = text.past(*at, RESTRICTIONS).is_some()
                && !is_kept_state
                && !(text.is(*at, "away") && is_request && !text.has(clause.clone(), "keep stay"))
                && !(text.follows(*at, "let") && text.is(*at, "alone"));
            is_negation && !is_narrated(*at) || is_restriction && !text.has(clause.start..*at, NARRATORS)
        };
        let has_target = !objects.is_empty()
            || has_robot
            || text.has(clause.clone(), "it them anything") && prohibitions::has_skill(text, clause);
        if has_target
            && !is_banned
            && !is_negated_state(text, clause, reading)
            && clause.clone().any(|at| is_signal(&at))
        {
            return Some(text.question(clause.clone(), "I cannot tell what that forbids"));
        }
        if let Some(word) =
            text.find(clause.clone(), "the other").filter(|word| self.is_other_unknown(text, word.end))
        {
            return Some(text.question(word.start..word.end + 1, "name the object that is meant"));
        }
        let is_for_some =
            reading.wishes.iter().any(|wish| wish.count == Count::All) || !self.members.is_empty();
        if let Some(word) = text
            .find(clause.clone(), "the one|the ones")
            .filter(|word| is_for_some && text.noun_of(word.end).is_none() && !text.is(word.end, "to who"))
        {
            return Some(text.question(word.start..clause.end, "I cannot tell whether that is an exception"));
        }
        if is_request && !text.is_form(clause.start, "leave keep") {
            return None;
        }
        if !is_request
            && text.has(clause.clone(), NEGATIONS)
            && text.find(clause.clone(), HARMLESS).is_none()
            && !reading.hint
            && !text.has(clause.clone(), "should must")
            && !is_negated_state(text, clause, reading)
            && only_here(text, clause, reading).any(|wish| !is_fulfilled(text, wish))
        {
            return Some(text.question(clause.clone(), "I cannot tell whether that asks for something"));
        }
        // "Move everything from the desk to the bed. The laptop is Sam's."
        let is_member = |noun: &(Words, crate::offline::nouns::Noun)| {
            let own = text.objects(&noun.1, false);
            let is_of_all = |wish: &Wish| {
                wish.count == Count::All
                    && text.room.all(&wish.kind).len() > own.len()
                    && own.iter().all(|it| it.kind == wish.kind)
            };
            let is_place = |wish: &Wish| {
                !is_request
                    && !noun.1.numbers.is_empty()
                    && own.iter().all(|it| wish.place.as_ref() == Some(&it.kind))
            };
            let mentions = text.nouns.iter().filter(|(_, other)| text.objects(other, false) == own).count();
            !own.is_empty()
                && (reading.wishes.iter().any(|wish| is_of_all(wish) || is_place(wish))
                    || mentions > 1 && own.iter().all(|it| self.members.contains(&it.name)))
        };
        text.nouns_in(clause.clone())
            .any(is_member)
            .then(|| text.question(clause.clone(), "I cannot tell whether that is an exception"))
    }

    /// Whether "the other" before this noun has nothing to differ from.
    fn is_other_unknown(&self, text: &Text<'_>, at: usize) -> bool {
        let Some((_, noun)) = text.noun_of(at) else { return false };
        let objects = text.objects(noun, false);
        objects.len() > 1
            && self.excepted.is_empty()
            && self.prohibitions.is_empty()
            && !named(text, &(0..at)).iter().any(|it| objects.contains(it))
    }

    /// A question if a goal is about what is not named, or a named object is in no goal.
    fn ungrounded(&self, text: &Text<'_>, reading: &Reading) -> Option<String> {
        let is_wished = |object: &&crate::ObjectView| {
            let is_it = |name: &String| text.room.all(name).contains(object);
            reading
                .wishes
                .iter()
                .any(|wish| wish.place.iter().chain(&wish.tool).chain([&wish.kind]).any(is_it))
        };
        for request in text.requests() {
            for (words, noun) in
                text.nouns_in(request.clone()).filter(|(words, _)| !text.is_oblique(words.start))
            {
                let objects = text.objects(noun, true);
                let is_member =
                    !objects.is_empty() && objects.iter().all(|it| self.members.contains(&it.name));
                if is_member && !objects.iter().any(is_wished) {
                    return Some(text.question(
                        request.clone(),
                        &format!("I cannot tell what to do with the {}", text.quote(words.clone())),
                    ));
                }
            }
        }
        let all = named(text, &text.all());
        let is_named = |name: &str| {
            text.room.all(name).iter().any(|it| {
                all.iter().any(|own| own.kind.trim_end_matches("Basin") == it.kind.trim_end_matches("Basin"))
            })
        };
        let implies_place = text.all().any(|at| {
            text.is_form(at, IMPLIED_PLACES)
                || text.is(at, "in into on onto to by") && text.noun_at(at + 1).is_none()
        });
        let guessed = reading
            .wishes
            .iter()
            .find(|wish| wish.place.as_deref().is_some_and(|place| !is_named(place) && !implies_place))?;
        Some(format!("\"{}\" (name its place)", spaced(text.room.kind_of(&guessed.kind))))
    }
}

fn named<'a>(text: &Text<'a>, words: &Words) -> Objects<'a> {
    text.nouns_in(words.clone()).flat_map(|(_, noun)| text.objects(noun, true)).collect()
}

/// Whether a negation is about a state, and a goal ends it: "the tap must not be on", "the keys shouldn't be there, bin them".
fn is_negated_state(text: &Text<'_>, clause: &Words, reading: &Reading) -> bool {
    let objects = named(text, clause);
    let opposites = [
        ("on running burning run lit", "off"),
        ("off", "on"),
        ("open", "closed"),
        ("closed shut", "open"),
        ("dirty", "clean"),
    ];
    let is_ended = |wish: &Wish| {
        let is_opposite =
            |(words, state): &(&str, &str)| text.is(clause.end - 1, words) && wish.states == states_of(state);
        text.room.all(&wish.kind).iter().any(|it| objects.contains(it)) && opposites.iter().any(is_opposite)
    };
    let is_moved_away = |wish: &Wish| {
        let is_here = |name: &str| text.room.all(name).iter().any(|it| objects.contains(it));
        is_here(&wish.kind) && wish.place.as_deref().is_some_and(|place| !is_here(place))
    };
    let is_about_a_place = text.nouns_in(clause.clone()).any(|(noun, _)| text.is_oblique(noun.start))
        && !prohibitions::has_skill(text, clause);
    reading.wishes.iter().any(is_ended) && !text.has_form(clause.clone(), "turn switch")
        || is_about_a_place && is_referred_to(text, clause) && reading.wishes.iter().any(is_moved_away)
        || text.has(clause.clone(), "be")
            && !text.is_past_form(clause.end - 1)
            && is_referred_to(text, clause)
}

/// Whether what follows has a pronoun for the nouns among these words, or no object of its own.
fn is_referred_to(text: &Text<'_>, words: &Words) -> bool {
    let later = words.end..text.words.len();
    match text.nouns_in(later.clone()).find(|(noun, _)| !text.is_oblique(noun.start)) {
        Some((noun, _)) => (words.end..noun.start).any(|at| {
            text.is(at, "it them those both one they")
                || text.is(at, "that") && text.is(at + 1, "can goes in on should")
        }),
        None => {
            !later.is_empty()
                && !text.has(later, "same likewise")
                && text.requests().all(|request| request.start >= words.end)
        }
    }
}

fn is_fulfilled(text: &Text<'_>, wish: &Wish) -> bool {
    let is_so = |it: &&crate::ObjectView| {
        holds(it, &wish.states) && wish.place.as_ref().is_none_or(|place| text.room.lies_in(it, place))
    };
    wish.first.is_empty() && text.room.all(&wish.kind).iter().all(is_so)
}

/// The wishes that would change an object which only these words name, and which no request refers to.
fn only_here<'r>(text: &'r Text<'_>, words: &Words, reading: &'r Reading) -> impl Iterator<Item = &'r Wish> {
    let (here, elsewhere) = (
        named(text, words),
        [named(text, &(0..words.start)), named(text, &(words.end..text.words.len()))].concat(),
    );
    let is_referred_to = is_referred_to(text, words);
    let is_only_here = move |wish: &&Wish| {
        let objects = text.room.all(&wish.kind);
        !is_referred_to
            && objects.iter().any(|it| here.contains(it))
            && !objects.iter().any(|it| elsewhere.contains(it))
    };
    reading.wishes.iter().filter(is_only_here)
}

/// "I washed the mug" asks for no clean mug.
fn drop_fulfilled(text: &Text<'_>, statement: &Words, reading: &mut Reading) {
    let told = Vec::from_iter(
        only_here(text, statement, reading).filter(|wish| is_fulfilled(text, wish) && !reading.hint).cloned(),
    );
    let origins = Vec::from_iter((0..reading.wishes.len()).filter(|at| !told.contains(&reading.wishes[*at])));
    reading.wishes.retain(|wish| !told.contains(wish));
    reading.renumber(&origins);
}

/// A question if a goal is what a statement says was done.
fn repeated(text: &Text<'_>, statement: &Words, reading: &Reading) -> Option<String> {
    let (here, later) = (named(text, statement), statement.end..text.words.len());
    let states = |words: &Words| {
        let said = text.words[words.clone()].iter().map(|word| if word == "broke" { "break" } else { word });
        let forms = Vec::from_iter(said.flat_map(|word| stems(word).chain([word.to_owned()])));
        Vec::from_iter(states_named(&forms).flat_map(states_of))
    };
    let (told, asked) = (states(statement), [states(&(0..statement.start)), states(&later)].concat());
    let is_repeated = |wish: &&Wish| {
        let has_state = wish.states.iter().any(|(property, value)| {
            [&told, &asked].map(|all| all.contains(&(property.clone(), value.clone()))) == [true, false]
        });
        let has_place = wish.place.as_ref().is_some_and(|place| {
            text.room.all(place).iter().any(|it| here.contains(it) && !named(text, &later).contains(it))
        }) && !text.has(later.clone(), "there back")
            && !text.has(statement.clone(), "from out off")
            && (text.has_form(statement.clone(), "put place move store")
                || text.has(statement.clone(), "left took brought threw"));
        text.room.all(&wish.kind).iter().any(|it| here.contains(it))
            && (has_state || has_place)
            && !is_fulfilled(text, wish)
    };
    let is_settled = text.has(statement.clone(), "already earlier yesterday ago");
    let has_others = reading.wishes.len() > only_here(text, statement, reading).count() && !reading.hint;
    let is_goal = reading.wishes.iter().any(|wish| is_repeated(&wish))
        || is_settled && *statement == text.all()
        || (is_settled && !reading.hint || has_others)
            && only_here(text, statement, reading).next().is_some();
    is_goal.then(|| text.question(statement.clone(), "it tells what was done: say what is left to do"))
}

/// Gives a robot the wishes of the clause that it is the subject of. A question for one that is named and gets none.
fn unassigned(text: &Text<'_>, reading: &mut Reading) -> Option<String> {
    // Here the robots are called by their position in the text.
    let index = |name: &str| name.strip_prefix("robot")?.parse::<usize>().ok()?.checked_sub(1);
    let robots =
        Vec::from_iter(text.robots_in(text.all()).filter_map(|(name, words)| Some((index(&name)?, words))));
    for (robot, words) in &robots {
        let clause = text.clause(words.start);
        let next =
            text.clauses.iter().find(|next| next.start >= clause.end).cloned().unwrap_or(clause.clone());
        let is_described = text.is(words.end, "is s isn has was")
            && words.end + 1 < clause.end
            && !text.has(clause.start..words.start, "once after before when until soon")
            && !text.has(words.end..clause.end, "to job task tasks turn one responsible charge duty on")
            || text.has(clause.clone(), "too") && text.follows(words.start, "for");
        if is_described
            && text
                .find(next.clone(), "it should|it can|let it|have it|it must|it gets|it does")
                .is_none_or(|_| text.has(next.clone(), "not t never"))
        {
            return Some(text.question(clause, "say what that robot is to do, or must not do"));
        }
        let sentence = text.sentence(words.start);
        let is_corrected = text.has(words.end..text.words.len(), "no sorry actually otherwise")
            || text.has(sentence.clone(), "if");
        let first_noun = text
            .nouns_in(words.end..sentence.end)
            .map(|(noun, _)| text.clause(noun.start))
            .find(|own| !text.has(own.clone(), "once after before when"));
        // "Wash the mug, robot 1"
        let last_noun = || {
            text.nouns_in(sentence.start..words.start).next_back().map(|(noun, _)| text.clause(noun.start))
        };
        let own = if clause == *words {
            first_noun.or_else(last_noun)
        } else {
            Some(clause.clone()).filter(|own| text.is_request(own))
        };
        let is_only = robots.iter().all(|(_, other)| other == words || !sentence.contains(&other.start));
        for wish in own
            .filter(|_| is_only && !is_corrected)
            .map(|own| wishes(text, &own, reading))
            .unwrap_or_default()
        {
            reading.wishes[wish].robots = vec![*robot];
        }
        if !is_corrected
            && !is_past(text, &clause)
            && reading.wishes.iter().all(|wish| !wish.robots.contains(robot))
        {
            return Some(text.question(clause, "I cannot tell what that robot is to do"));
        }
    }
    None
}
