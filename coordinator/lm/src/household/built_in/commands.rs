//! The plain command for each skill. These have one meaning, so the network is not asked.

use lamma_domains::goal::PropertyValue;

use super::clauses::{Clause, Reference};
use super::reading::Wish;
use super::room::Room;
use super::states::{REACHED, states_of};
use super::text::{listed, stems};

/// A state, and the commands for it besides [`ANY_STATE`].
const COMMANDS: [(&str, &str); 19] = [
    ("open", "open X"),
    ("closed", "close X|shut X"),
    ("on", "switch on X|turn on X|toggle on X|switch X on|turn X on|toggle X on|activate X"),
    ("off", "switch off X|turn off X|toggle off X|switch X off|turn X off|toggle X off|deactivate X|stop X"),
    ("clean", "clean X|wash X|launder X|rinse X"),
    ("dirty", "dirty X|dirty up X|soil X|stain X"),
    ("sliced", "slice X|halve X|chop X|cut up X"),
    ("broken", "break X|smash X"),
    ("cooked", "cook X"),
    ("hot", "heat X"),
    ("cold", "cool X|chill X"),
    ("full of water", "fill X|fill X with water"),
    ("full of coffee", "fill X with coffee"),
    ("full of wine", "fill X with wine"),
    ("empty", "empty X"),
    ("held", "pick up X|pick X up|lift X"),
    ("used up", "use up X|use X up"),
    ("moved", "push X|pull X"),
    ("reached", "go to X|walk to X|move to X|navigate to X"),
];
const ANY_STATE: [&str; 7] =
    ["make X", "get X", "X be", "make sure X is", "ensure X is", "ensure that X is", "set X to"];
const DISCARDING: &str = "bin X|throw away X|throw X away|throw out X|throw X out|discard X";

/// "Put X in X", "X goes on X", "take X over to X"
fn is_placing(pattern: &str, has_pronoun: bool) -> bool {
    let [verb, between, end] = pattern.split('X').map(str::trim).collect::<Vec<_>>()[..] else {
        return false;
    };
    let (particle, to) = between.rsplit_once(' ').unwrap_or(("", between));
    let is_one_of = |phrases: &str, said: &str| phrases.split('|').any(|phrase| phrase == said);
    let is_command = listed("put place move bring", verb)
        || !has_pronoun
            && is_one_of("set|lay|stick|pop|stash|store|transfer|toss|i want|i need|i d like", verb)
        || !has_pronoun && listed("take carry get fetch", verb) && listed("to into onto", to);
    let is_wish = verb.is_empty() && is_one_of("|go|goes|belong|belongs|needs to go|need to go", particle);
    (is_command && is_one_of("|over|down|away|back", particle) || is_wish)
        && listed("in into inside on onto to", to)
        && is_one_of("|too|as well", end)
}

/// The kind of goal that a plain command asks for.
#[derive(Clone, Copy, PartialEq)]
pub enum Asked {
    State(&'static str),
    /// The place that its verb implies.
    Place(&'static str),
    NamedPlace,
}

/// The kind of goal that a clause asks for if it has the form of a plain command, even about something that the scene
/// lacks or that cannot be so.
pub fn asked(clause: &Clause) -> Option<Asked> {
    let mut pattern = clause.pattern();
    // An unknown plural may be a class of things, and "clean the kitchen" is about all that is in it.
    let words = Vec::from_iter(pattern.split(' '));
    if let Some(at) =
        words.windows(2).position(|pair| listed("the a an my", pair[0]) && !pair[1].ends_with('s'))
        && !listed("clean wash", words[0])
    {
        pattern = [&words[..at], &["X"], &words[at + 2..]].concat().join(" ");
    }
    if is_placing(&pattern, false) {
        Some(Asked::NamedPlace)
    } else if DISCARDING.split('|').any(|known| known == pattern) {
        Some(Asked::Place("GarbageCan"))
    } else {
        state(&pattern).map(Asked::State)
    }
}

/// What a clause asks for, if it is a plain command that applies to its objects.
pub fn command(clause: &Clause, room: &Room<'_>, robots: &[String]) -> Option<Vec<Wish>> {
    let (mut pattern, lists) = (clause.pattern(), clause.lists().collect::<Vec<_>>());
    if lists.get(1).is_some_and(|list| list.iter().all(|liquid| liquid.noun.name == "wine")) {
        pattern = pattern.replace("with X", "with wine");
    }
    let (verb, rest) = pattern.split_once(' ')?;
    // "robot1 slices", "by placing"; but "sliced bread" is no command.
    let mut forms = stems(verb)
        .filter(|_| !verb.ends_with('d'))
        .map(|verb| format!("{verb} {rest}"))
        .chain([pattern.clone()]);
    forms.find_map(|pattern| {
        let (state, place) = match pattern.split(' ').collect::<Vec<_>>()[..] {
            _ if is_placing(&pattern, clause.references().any(|it| it.implied)) => {
                let [place] = &lists[1][..] else { return None };
                let [name] = &names(place, room)?[..] else { return None };
                ("", Some((name.clone(), place.other)))
            }
            ["drop" | "throw", "X"] => ("", Some(("Floor".to_owned(), false))),
            _ if DISCARDING.split('|').any(|known| known == pattern) => {
                ("", Some(("GarbageCan".to_owned(), false)))
            }
            ["X", state @ ("on" | "off")] => (state, None),
            _ => (state(&pattern)?, None),
        };
        let mut wishes = Vec::new();
        for reference in *lists.first()? {
            for name in names(reference, room)? {
                let mut wish = Wish { states: states_of(state), count: reference.count, ..Wish::new(&name) };
                wish.place = place.clone().map(|(place, _)| place);
                wish.others.extend(reference.other.then_some(name.clone()));
                wish.others.extend(place.clone().and_then(|(place, other)| other.then_some(place)));
                (wish.said, wish.robots) = (
                    vec![reference.span.end.saturating_sub(1).max(clause.span.start)],
                    clause.robots.clone(),
                );
                // To switch a burner is to switch its knob.
                let applies = wish.states.keys().all(|property| room.has(&name, property))
                    && !(name == "StoveBurner" && listed("on off", state));
                if !applies || wish.place.as_ref().is_some_and(|place| !room.accepts(place, &name)) {
                    return None;
                }
                wishes.extend(for_each_visitor(wish, robots));
            }
        }
        Some(wishes)
    })
}

/// The first command for a state, with `X` for its objects.
pub fn plain_command(state: &str) -> Option<&'static str> {
    COMMANDS.iter().find(|(own, _)| *own == state)?.1.split('|').next()
}

fn state(pattern: &str) -> Option<&'static str> {
    let asks = |(state, commands): &&(&str, &str)| {
        commands.split('|').any(|command| command == pattern)
            || pattern.strip_suffix(state).is_some_and(|frame| ANY_STATE.contains(&frame.trim_end()))
    };
    COMMANDS.iter().find(asks).map(|(state, _)| *state)
}

/// Of several robots named for a task one is enough, but each that is sent somewhere has to go.
pub fn for_each_visitor(wish: Wish, robots: &[String]) -> Vec<Wish> {
    if !wish.states.contains_key(REACHED) || wish.robots.is_empty() {
        return vec![wish];
    }
    let of = |&robot: &usize| {
        let states = [(REACHED.to_owned(), PropertyValue::Word(robots.get(robot)?.clone()))].into();
        Some(Wish { states, robots: vec![robot], ..wish.clone() })
    };
    wish.robots.iter().filter_map(of).collect()
}

/// The type, or the numbered objects, if the scene has them.
pub fn names(reference: &Reference, room: &Room<'_>) -> Option<Vec<String>> {
    let kind = reference.noun.kind(room)?;
    let numbered: Vec<String> =
        reference.noun.numbers.iter().map(|number| format!("{kind}_{number}")).collect();
    let exist = numbered.iter().all(|name| !room.all(name).is_empty());
    exist.then(|| if numbered.is_empty() { vec![kind.to_owned()] } else { numbered })
}

/// The states for which one of these words is the adjective, or which have a command made of them.
pub fn states_named(words: &[String]) -> impl Iterator<Item = &'static str> {
    let is_said =
        |phrase: &str| phrase.split(' ').all(|word| word == "X" || words.iter().any(|said| said == word));
    COMMANDS
        .iter()
        .filter(move |(state, commands)| *state != "on" && is_said(state) || commands.split('|').any(is_said))
        .map(|(state, _)| *state)
}
