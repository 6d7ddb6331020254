//! What a reading in the household does with the objects, by their types.

use std::collections::BTreeSet;

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use lamma_pddl::Name;

use super::facts::Facts;
use super::goals::kind;
use crate::Decomposition;
use crate::household::built_in::room::Room;
use crate::household::built_in::states::in_words;
use crate::world::completeness::{Account, Role};

fn add_goals(entry: &GoalEntry, room: &Room<'_>, account: &mut Account) {
    let own = kind(&entry.object, room);
    for (property, value) in &entry.is {
        account.add(Role::Goal, [own.clone(), Name::new(in_words(property, value))], "");
        match value {
            PropertyValue::Flag(false) => {
                let unwanted = Name::new(in_words(property, &PropertyValue::Flag(true)));
                account.add(Role::Limit, [own.clone(), unwanted], "");
            }
            PropertyValue::Word(liquid_or_robot) => account.used.extend([Name::new(liquid_or_robot)]),
            _ => {}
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
        account.add(Role::Goal, [kind(inner, room), Name::new("in"), own.clone()], "");
    }
}

/// Its goals, their order and their robots.
pub fn of_goals(reading: &Decomposition, room: &Room<'_>) -> Account {
    let mut account = Account::default();
    for subtask in &reading.subtasks {
        let earlier = account.all(Role::Goal).count();
        subtask.goal.iter().for_each(|entry| add_goals(entry, room, &mut account));
        account.used.extend(subtask.robots.iter().map(Name::new));
        if !subtask.after.is_empty() {
            let names = Vec::from_iter(account.all(Role::Goal).skip(earlier).flatten().cloned());
            account.add(Role::Order, names, "");
        }
    }
    account
}

/// A chat model's whole answer, with what the grammar has added to its restrictions. The instruction names `said`.
pub fn of_answer(reading: &Decomposition, facts: &Facts, said: &BTreeSet<Name>, room: &Room<'_>) -> Account {
    let mut account = of_goals(reading, room);
    let kind = |name: &String| kind(name, room);
    account.used.extend(facts.instruments.iter().map(kind));
    for (names, source) in &facts.restrictions {
        account.add(Role::Restriction, names.iter().map(kind), source);
    }
    for steps in reading.restrictions.deadline.iter().chain(reading.restrictions.deadlines.values()) {
        account.add(Role::Limit, [Name::new(steps.to_string())], "");
    }
    // One prohibition of the grammar's has an entry for each of its skills and objects.
    let mut added = BTreeSet::new();
    for prohibition in &reading.restrictions.prohibitions[facts.prohibitions.len()..] {
        added
            .insert(said & &prohibition.args.iter().flatten().chain(&prohibition.robots).map(kind).collect());
    }
    let avoided =
        BTreeSet::from_iter(reading.restrictions.avoided[facts.avoided.len()..].iter().map(|it| kind(&it.1)));
    if !avoided.is_empty() {
        // "Don't heat anything" does not use what it covers.
        added.insert(if avoided.is_subset(said) { avoided } else { BTreeSet::new() });
    }
    added.into_iter().for_each(|names| account.add(Role::Restriction, names, ""));
    account
}
