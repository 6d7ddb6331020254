//! Has an item brought to a worktop before it is worked on. The domain allows slicing a tomato inside the fridge, lighting
//! a candle in its cabinet and serving toast on a plate that stands in the sink, and those make the shortest plans.

use std::collections::{BTreeMap, BTreeSet};

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use lamma_domains::world::{Member, Thing, WorldSetup};
use lamma_lm::{Decomposition, Subtask};
use lamma_pddl::ast::GroundAtom;

use super::rinsing::only;

/// Where an item is taken if the instruction names no open surface for it, the best first.
const WORKTOPS: [&str; 6] = ["CounterTop", "DiningTable", "Desk", "SideTable", "CoffeeTable", "Dresser"];
/// Places without a door that are unfit for food.
const UNFIT_FOR_FOOD: [&str; 4] = ["Sink", "SinkBasin", "GarbageCan", "Floor"];
const CARRYING: [&str; 2] = ["PickupObject", "PutObject"];

/// Work on an item that a goal asks for.
struct Work<'a> {
    item: &'a Thing,
    skill: &'static str,
    is_with_food: bool,
    /// Where the same goal wants the item.
    destination: Option<&'a str>,
}

/// The reading with an intermediate sub-task before each one that would work on an item in an unfit place.
pub(super) fn with_worktops(
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    reading: &Decomposition,
) -> Decomposition {
    let scene = Scene { world, facts, reading };
    let mut subtasks = Vec::new();
    // Where the sub-tasks so far have put each item.
    let mut places: BTreeMap<&str, &str> = BTreeMap::new();
    for subtask in &reading.subtasks {
        let mut works = Vec::new();
        subtask.goal.iter().for_each(|entry| scene.find_work(entry, None, &mut works));
        let mut after = subtask.after.clone();
        for work in works {
            let place = places.get(work.item.name.as_str()).copied();
            let Some(worktop) = scene.worktop_for(&work, place) else { continue };
            let id = format!("{}-{}", subtask.id, work.item.name.to_lowercase());
            let contains = vec![Content::Named(work.item.name.clone())];
            subtasks.push(Subtask {
                id: id.clone(),
                text: format!("bring {} to a worktop", work.item.name),
                goal: vec![GoalEntry { object: worktop.to_owned(), contains, ..GoalEntry::default() }],
                lasting: false,
                words: Vec::new(),
                ..subtask.clone()
            });
            places.insert(&work.item.name, worktop);
            after.push(id);
        }
        for (name, place) in subtask.goal.iter().flat_map(contents) {
            places.extend(only(world, name).map(|item| (item.name.as_str(), place)));
        }
        subtasks.push(Subtask { after, ..subtask.clone() });
    }
    Decomposition { subtasks, ..reading.clone() }
}

/// The names of all that an entry wants in its object, at any depth, each with that of its own container.
fn contents(entry: &GoalEntry) -> Vec<(&str, &str)> {
    let mut pairs = Vec::new();
    for content in &entry.contains {
        match content {
            Content::Named(name) => pairs.push((name.as_str(), entry.object.as_str())),
            Content::With(inner) => {
                pairs.push((&inner.object, &entry.object));
                pairs.extend(contents(inner));
            }
        }
    }
    pairs
}

fn asks(entry: &GoalEntry, property: &str) -> bool {
    entry.is.get(property) == Some(&PropertyValue::Flag(true))
}

struct Scene<'a> {
    world: &'a WorldSetup,
    facts: &'a BTreeSet<GroundAtom>,
    reading: &'a Decomposition,
}

impl<'a> Scene<'a> {
    fn find_work(&self, entry: &'a GoalEntry, destination: Option<&'a str>, found: &mut Vec<Work<'a>>) {
        for content in &entry.contains {
            if let Content::With(inner) = content {
                self.find_work(inner, Some(&entry.object), found);
            }
        }
        let Some(item) = only(self.world, &entry.object).filter(|item| item.can("pickupable")) else {
            return;
        };
        let lacks = |state: &str| !self.facts.contains(&GroundAtom::new(state, [item.name.as_str()]));
        let is_cut_to_cook = self.is_static("cooks-when-cut", &[&item.name]);
        let must_be_cut = is_cut_to_cook && asks(entry, "isCooked") && lacks("sliced") && lacks("broken");
        let is_cracked = must_be_cut || is_cut_to_cook && asks(entry, "isBroken") && lacks("broken");
        let (skill, is_with_food) = if is_cracked && item.can("breakable") {
            ("BreakObject", true)
        } else if must_be_cut || asks(entry, "isSliced") && lacks("sliced") {
            ("SliceObject", true)
        } else if asks(entry, "isToggled") && lacks("toggled") {
            ("SwitchOn", false)
        } else if contents(entry).into_iter().any(|(name, _)| self.is_prepared(name)) && !self.has_place(item)
        {
            ("PutObject", true)
        } else {
            return;
        };
        found.push(Work { item, skill, is_with_food, destination });
    }

    /// The surface to which the item is brought. `None` if it is fine where it is, or if moving it might make a possible
    /// mission impossible. `put_in` is where an earlier sub-task has put it.
    fn worktop_for(&self, work: &Work<'a>, put_in: Option<&str>) -> Option<&'a str> {
        let item = work.item;
        let is_unfit = |place: &Thing| {
            self.is_static("encloses", &[&place.name]) && !place.can("pickupable")
                || work.is_with_food && UNFIT_FOR_FOOD.contains(&place.kind.as_str())
        };
        let holds_item = |place: &&Thing| {
            self.facts.contains(&GroundAtom::new("in", [item.name.as_str(), place.name.as_str()]))
        };
        let has = |robot: &Member, skill: &str| robot.skills.iter().any(|own| own == skill);
        // The work itself may fall to any of them after a fault.
        let workers = Vec::from_iter(self.world.members.iter().filter(|robot| has(robot, work.skill)));
        let carries = |robot: &&Member| {
            CARRYING.iter().all(|skill| has(robot, skill)) && robot.capacity_kg >= item.mass_kg
        };
        let is_banned = |name: &str| {
            let mut names = self.reading.bans.iter().flat_map(|ban| ban.item.iter().chain([&ban.object]));
            names.any(|banned| self.all(banned).any(|thing| thing.name == name))
        };
        let place = match put_in {
            Some(name) => self.all(name).next()?,
            None => self.world.things.iter().find(holds_item)?,
        };
        if !is_unfit(place) || workers.is_empty() || !workers.iter().all(carries) {
            return None;
        }
        let suits = |surface: &Thing| {
            let is_table = !surface.can("pickupable") && !surface.can("toggleable") && !is_unfit(surface);
            is_table && self.is_static("accepts", &[&surface.name, &item.name]) && !is_banned(&surface.name)
        };
        let is_forbidden = |ban: &lamma_lm::Ban| {
            ban.item.is_none() && self.all(&ban.object).any(|thing| thing.name == item.name)
        };
        let named = work.destination.filter(|name| !work.is_with_food || self.is_worktop(name));
        let mut surfaces = named.into_iter().chain(WORKTOPS);
        let surface = surfaces.find(|name| self.all(name).next().is_some() && self.all(name).all(suits));
        surface.filter(|_| !self.reading.bans.iter().any(is_forbidden))
    }

    fn is_worktop(&self, name: &str) -> bool {
        self.all(name).all(|thing| WORKTOPS.contains(&thing.kind.as_str()))
    }

    /// Whether the instruction has this food sliced or cooked.
    fn is_prepared(&self, name: &str) -> bool {
        fn prepares(entry: &GoalEntry, name: &str) -> bool {
            let has_it = |content: &Content| matches!(content, Content::With(inner) if prepares(inner, name));
            entry.object == name && (asks(entry, "isSliced") || asks(entry, "isCooked"))
                || entry.contains.iter().any(has_it)
        }
        self.entries().any(|entry| prepares(entry, name))
    }

    /// Whether the instruction says where the item goes.
    fn has_place(&self, item: &Thing) -> bool {
        self.entries().flat_map(contents).any(|(name, _)| name == item.name || name == item.kind)
    }

    fn entries(&self) -> impl Iterator<Item = &'a GoalEntry> {
        self.reading.subtasks.iter().flat_map(|subtask| &subtask.goal)
    }

    /// The objects of a type, or the one of that name.
    fn all(&self, name: &str) -> impl Iterator<Item = &'a Thing> {
        self.world.things.iter().filter(move |thing| thing.name == name || thing.kind == name)
    }

    fn is_static(&self, predicate: &str, args: &[&str]) -> bool {
        let wanted = GroundAtom::new(predicate, args.iter().copied());
        self.world.facts().any(|fact| *fact == wanted)
    }
}
