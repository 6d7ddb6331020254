//! Orders the steps that people list without "then", where a passing state makes sense only in that order.
//!
//! Goals that all last need no order, since they hold together at the end.

use std::collections::BTreeSet;

use lamma_domains::goal::{GoalEntry, PropertyValue};
use lamma_domains::world::WorldSetup;
use lamma_lm::{Decomposition, Subtask};
use lamma_pddl::ast::GroundAtom;

use super::switches::{is_meant, name_of, targets};

/// Has appliances run while they are loaded, and doors closed only after their use.
pub(super) fn add_implied_order(
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    reading: &mut Decomposition,
) {
    let orders = [around_switches(world, &reading.subtasks), around_doors(world, facts, &reading.subtasks)];
    for (first, second) in orders.concat() {
        let id = reading.subtasks[first].id.clone();
        if !reading.subtasks[second].after.contains(&id) {
            reading.subtasks[second].after.push(id);
        }
    }
}

/// The objects or types for which a sub-task gives a property this value.
fn set<'a>(subtask: &'a Subtask, property: &str, value: bool) -> Vec<&'a str> {
    let entries =
        subtask.goal.iter().filter(|entry| entry.is.get(property) == Some(&PropertyValue::Flag(value)));
    entries.map(|entry| entry.object.as_str()).collect()
}

/// The items that a sub-task puts somewhere or has picked up.
fn moved(subtask: &Subtask) -> Vec<&str> {
    let placed = subtask.goal.iter().flat_map(|entry| &entry.contains).map(name_of);
    placed.chain(set(subtask, "isPickedUp", true)).collect()
}

/// In "put the mug in the sink, turn on the tap, put the mug on the table", the tap runs while the mug is there.
fn around_switches(world: &WorldSetup, subtasks: &[Subtask]) -> Vec<(usize, usize)> {
    let mut orders = Vec::new();
    for (at, switching) in subtasks.iter().enumerate() {
        let turned_on = set(switching, "isToggled", true);
        let switches = world.things.iter().filter(|thing| turned_on.iter().any(|name| is_meant(thing, name)));
        let fixtures = Vec::from_iter(switches.flat_map(targets).filter_map(|name| world.thing(name)));
        let is_fixture = |entry: &&GoalEntry| fixtures.iter().any(|it| is_meant(it, &entry.object));
        for (earlier, loading) in subtasks[..at].iter().enumerate() {
            let loads = Vec::from_iter(
                loading.goal.iter().filter(is_fixture).flat_map(|it| &it.contains).map(name_of),
            );
            if loads.is_empty() || loading.lasting && switching.lasting {
                continue;
            }
            orders.push((earlier, at));
            let unloads = |later: &usize| moved(&subtasks[*later]).iter().any(|item| loads.contains(item));
            orders.extend((at + 1..subtasks.len()).find(unloads).map(|later| (at, later)));
        }
    }
    orders
}

/// In "open the drawer, put the keys in it and close it", the keys go in while the drawer is open.
fn around_doors(
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    subtasks: &[Subtask],
) -> Vec<(usize, usize)> {
    let mut orders = Vec::new();
    for (opening, subtask) in subtasks.iter().enumerate().filter(|(_, subtask)| !subtask.lasting) {
        for container in set(subtask, "isOpen", true) {
            let closes = |at: &usize| set(&subtasks[*at], "isOpen", false).contains(&container);
            let Some(closing) = (opening + 1..subtasks.len()).find(closes) else { continue };
            let objects = |name: &str| Vec::from_iter(world.things.iter().filter(|it| is_meant(it, name)));
            let is_inside = |item: &&str| {
                let places = objects(container);
                objects(item).iter().any(|item| {
                    places.iter().any(|place| {
                        facts.contains(&GroundAtom::new("in", [item.name.as_str(), place.name.as_str()]))
                    })
                })
            };
            for (at, between) in subtasks.iter().enumerate().take(closing).skip(opening + 1) {
                let fills =
                    between.goal.iter().any(|entry| entry.object == container && !entry.contains.is_empty());
                if fills || moved(between).iter().any(is_inside) {
                    orders.extend([(opening, at), (at, closing)]);
                }
            }
        }
    }
    orders
}
