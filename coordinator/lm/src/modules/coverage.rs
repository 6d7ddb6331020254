//! Whether a chat model's answer about the household accounts for the objects and negations of the instruction.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use lamma_domains::nearest::same;
use lamma_pddl::Name;

use super::facts::Facts;
use crate::completeness::{Account, may_forbid_nothing, not_used};
use crate::household::{HouseholdRequest, Supplement};
use crate::offline::nouns::{Noun, nouns};
use crate::offline::parsed::Prohibition;
use crate::offline::robots::named_robots;
use crate::offline::room::Room;
use crate::offline::states::in_words;
use crate::{Answer, Decomposition, Offline, Request};

/// The type of an object. To people, a sink is its basin, and a stove its burners and knobs.
fn kind(name: &str, room: &Room<'_>) -> Name {
    Name::new(room.kind_of(name).trim_end_matches("Basin").replace("StoveKnob", "StoveBurner"))
}

fn add_goals(entry: &GoalEntry, room: &Room<'_>, account: &mut Account) {
    let own = kind(&entry.object, room);
    for (property, value) in &entry.is {
        account.goals.push(vec![own.clone(), Name::new(in_words(property, value))]);
        account.negated.extend((*value == PropertyValue::Flag(false)).then(|| own.clone()));
        if let PropertyValue::Word(liquid_or_robot) = value {
            account.used.insert(Name::new(liquid_or_robot));
        }
    }
    for content in &entry.contains {
        let inner = match content {
            Content::Named(name) => name,
            Content::With(inner) => {
                add_goals(inner, room, account);
                &inner.object
            }
        };
        account.goals.push(vec![kind(inner, room), Name::new("in"), own.clone()]);
    }
}

fn goals_of(reading: &Decomposition, room: &Room<'_>) -> Account {
    let mut account = Account::default();
    for subtask in &reading.subtasks {
        subtask.goal.iter().for_each(|entry| add_goals(entry, room, &mut account));
        account.used.extend(subtask.robots.iter().map(Name::new));
        account.is_ordered |= !subtask.after.is_empty();
    }
    account.used.extend(account.goals.concat());
    account
}

/// What an answer leaves out, each as a sentence. `reading` is what its `facts` come to. This fills in what the
/// supplement shows as unused.
pub fn omissions(
    asked: &HouseholdRequest<'_>,
    reading: &Decomposition,
    facts: &Facts,
    supplement: &mut Supplement,
) -> Vec<String> {
    let request = asked.request;
    let (text, room) = (request.instruction.as_str(), &Room::new(&request.objects));
    let kinds = |noun: &Noun| BTreeSet::from_iter(noun.candidates(room).into_iter().map(|it| kind(it, room)));
    let robots = |text: &str| {
        let named = named_robots(&Request { instruction: text.to_owned(), ..request.clone() });
        BTreeSet::from_iter(named.into_iter().map(Name::new))
    };
    let named = |text: &str| BTreeSet::from_iter(nouns(text).iter().flat_map(kinds).chain(robots(text)));

    let mut account = goals_of(reading, room);
    account.used.extend(facts.instruments.iter().map(|name| kind(name, room)));
    // One prohibition has a ban for each of its skills and objects.
    let bans = facts.reading.bans.iter().map(|ban| Vec::from_iter(ban.item.iter().chain([&ban.object])));
    let further =
        supplement.prohibitions.iter().map(|it| Vec::from_iter(it.args.iter().flatten().chain(&it.robots)));
    // A state that is forbidden for objects that are not named is one prohibition about anything.
    let said = named(text);
    let is_general = |state: &str| {
        supplement
            .avoided
            .iter()
            .any(|(other, object)| *other == state && !said.contains(&kind(object, room)))
    };
    let avoided = supplement
        .avoided
        .iter()
        .map(|(state, object)| if is_general(state) { Vec::new() } else { vec![object] });
    let about = |names: Vec<&String>| BTreeSet::from_iter(names.into_iter().map(|name| kind(name, room)));
    for names in BTreeSet::from_iter(bans.chain(further).chain(avoided).map(about)) {
        account.restrict(names);
    }
    account.has_bound = supplement.has_deadline();
    let object = |entry: &str| {
        let things = request.objects.iter().flat_map(|object| [&object.kind, &object.name]);
        let mut all = things.chain(request.robots.iter().map(|robot| &robot.name));
        all.find(|name| same(name, entry)).map(|name| kind(name, room))
    };
    supplement.unused = account.list(&facts.unused, text, &object, &named);

    let built_in = LazyCell::new(|| BuiltIn::read(request, room));
    let mut found = Vec::new();
    for noun in nouns(text) {
        let meant = kinds(&noun);
        if meant.is_empty() || meant.iter().chain([&Name::new(noun.name)]).any(|it| account.has(it)) {
            continue;
        }
        // Furniture is also named to say where something is, and a fixture's other names may mean something else.
        let affords = |what: &str| noun.candidates(room).iter().any(|it| room.affords(it, what));
        let is_in_doubt = !affords("pickupable") && (affords("receptacle") || !noun.is_exact());
        if is_in_doubt && (is_source(&noun, &account, room) || built_in.passes_over(&noun, &meant)) {
            continue;
        }
        let meant = Vec::from_iter(meant.iter().map(Name::as_str)).join(" or ");
        found.push(not_used(format!("\"{}\" ({meant})", &text[noun.span])));
    }
    found.extend(robots(text).iter().filter(|robot| !account.has(robot)).map(not_used));
    let negations = account.missing_negations(text, &named);
    let is_vouched = || may_forbid_nothing(text, &named) && built_in.agrees(&account);
    if !negations.is_empty() && !is_vouched() {
        found.extend(negations);
    }
    // "It stays where it is" forbids without a negation. If the object is not named, or is sent somewhere, the grammar
    // has misread that.
    if account.restrictions == 0 && account.unused.is_empty() && account.quoted.is_empty() {
        let is_sent = |name: &Name| account.goals.iter().any(|goal| goal[0] == *name && goal[1] == "in");
        let bans = asked.constraints.prohibitions.iter().filter_map(Prohibition::as_ban);
        let kinds = &BTreeSet::from_iter(bans.map(|ban| kind(&ban.object, room))) & &named(text);
        found.extend(
            kinds.iter().filter(|it| !is_sent(it)).map(|it| format!("nothing is forbidden about the {it}")),
        );
    }
    found
}

/// Whether a noun means furniture that holds an object of a goal, and has no door or switch that it could ask for.
fn is_source(noun: &Noun, account: &Account, room: &Room<'_>) -> bool {
    let mut used = account.goals.iter().flatten().flat_map(|name| room.all(name.as_str()));
    let is_plain = |place: &&str| !room.has(place, "isOpen") && !room.has(place, "isToggled");
    let places = Vec::from_iter(noun.candidates(room).into_iter().filter(is_plain));
    used.any(|object| places.iter().any(|place| room.lies_in(object, place)))
}

/// The built-in model's reading. It can only vouch for an answer, and never rejects one.
#[derive(Default)]
struct BuiltIn {
    /// The types in any of its readings.
    used: Option<BTreeSet<Name>>,
    /// Its goals, if it is sure of them and forbids nothing.
    goals: Option<BTreeSet<Vec<Name>>>,
}

impl BuiltIn {
    fn read(request: &Request, room: &Room<'_>) -> Self {
        let (readings, is_sure) =
            match Offline::new().map(|it| it.read(&Request { assume: false, ..request.clone() })) {
                Ok(Answer::Understood(reading)) => (vec![reading], true),
                Ok(Answer::Clarify(question)) => (question.readings, false),
                Err(_) => return BuiltIn::default(),
            };
        let used = |reading: &Decomposition| {
            let banned = BTreeSet::from_iter(reading.bans.iter().map(|ban| kind(&ban.object, room)));
            &goals_of(reading, room).used | &banned
        };
        let sure = readings.first().filter(|reading| is_sure && reading.bans.is_empty());
        BuiltIn {
            used: (!readings.is_empty()).then(|| readings.iter().flat_map(used).collect()),
            goals: sure.map(|reading| goals_of(reading, room).goals.into_iter().collect()),
        }
    }

    /// Without a reading, only a type's own name is taken for one: "can" may be no garbage can.
    fn passes_over(&self, noun: &Noun, meant: &BTreeSet<Name>) -> bool {
        self.used.as_ref().map_or(!noun.is_exact(), |used| used.is_disjoint(meant))
    }

    fn agrees(&self, answer: &Account) -> bool {
        self.goals == Some(answer.goals.iter().cloned().collect())
    }
}
