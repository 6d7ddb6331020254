//! Pairs a switch with the fixture that it acts on: a knob with its burner, and a tap with its basin.
//!
//! A reading of "put the pot on the stove and turn it on" has two unrelated goals, a burner with the pot and a knob that
//! is on. Language models are not told which knob belongs to which burner, so both are chosen here.

use std::collections::BTreeSet;

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use lamma_domains::world::{Thing, WorldSetup};
use lamma_lm::Note;
use lamma_lm::{Assumption, Decomposition, named_types};
use lamma_pddl::ast::GroundAtom;

/// The reading in which each switch that is turned on acts on what the instruction is about.
pub(super) fn with_paired_switches(
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    instruction: &str,
    reading: &Decomposition,
) -> Decomposition {
    let mut reading = reading.clone();
    let remote = world.things.iter().filter(|thing| targets(thing).any(|target| *target != thing.name));
    for kind in BTreeSet::from_iter(remote.map(|switch| switch.kind.as_str())) {
        let switches = Vec::from_iter(world.things.iter().filter(|thing| thing.kind == kind));
        if switches.len() > 1 {
            Panel { world, facts, instruction, kind, switches }.pair(&mut reading);
        }
    }
    reading
}

/// The names of what a switch acts on.
pub(super) fn targets(switch: &Thing) -> impl Iterator<Item = &String> {
    switch.controls.iter().chain(&switch.fills)
}

fn entries(reading: &Decomposition) -> impl Iterator<Item = &GoalEntry> {
    reading.subtasks.iter().flat_map(|subtask| &subtask.goal)
}

pub(super) fn name_of(content: &Content) -> &str {
    match content {
        Content::Named(name) => name,
        Content::With(entry) => &entry.object,
    }
}

/// The switches of one type in a scene.
struct Panel<'a> {
    world: &'a WorldSetup,
    facts: &'a BTreeSet<GroundAtom>,
    instruction: &'a str,
    kind: &'a str,
    switches: Vec<&'a Thing>,
}

impl<'a> Panel<'a> {
    fn pair(&self, reading: &mut Decomposition) {
        let is_on =
            |entry: &&GoalEntry| !entry.all && entry.is.get("isToggled") == Some(&PropertyValue::Flag(true));
        let turned_on = entries(reading).filter(is_on).map(|entry| entry.object.clone());
        let turned_on =
            BTreeSet::from_iter(turned_on.filter(|name| self.switches.iter().any(|it| is_meant(it, name))));
        let is_open = |name: &String| name == self.kind || was_chosen(reading, name);
        let open = turned_on.first().filter(|only| turned_on.len() == 1 && is_open(only)).cloned();
        let usable = self.switches.iter().filter(|switch| open.is_some() || turned_on.contains(&switch.name));
        let usable = Vec::from_iter(usable.copied());
        let mut used = self.place_loads(reading, &usable);
        wait_for_loads(reading, &used, |entry| is_on(&entry) && turned_on.contains(&entry.object));
        let Some(open) = open else { return };
        if used.is_empty() {
            used.extend(self.spoken_of(reading));
        }
        if used.is_empty() {
            return;
        }
        for subtask in &mut reading.subtasks {
            let for_each_used = |entry: GoalEntry| match entry.object == open && !entry.all {
                true => used
                    .iter()
                    .map(|it| GoalEntry { object: it.name.clone(), same: None, ..entry.clone() })
                    .collect(),
                false => vec![entry],
            };
            subtask.goal = std::mem::take(&mut subtask.goal).into_iter().flat_map(for_each_used).collect();
        }
        let names = Vec::from_iter(used.iter().map(|switch| switch.name.as_str())).join(", ");
        match reading.assumptions.iter_mut().find(|note| names_choice(note, &open)) {
            Some(note) => note.text = note.text.replacen(&open, &names, 1),
            None => reading.assumptions.push(Assumption::OpenChoice.note(format!("{names} taken"))),
        }
    }

    /// Sends what goes onto a burner or into a basin to that of a `usable` switch. Returns the switches that got something.
    fn place_loads(&self, reading: &mut Decomposition, usable: &[&'a Thing]) -> Vec<&'a Thing> {
        let mut used: Vec<&Thing> = Vec::new();
        for subtask in &mut reading.subtasks {
            for entry in std::mem::take(&mut subtask.goal) {
                let options = self.fixtures(usable, &entry.object);
                if options.is_empty() || entry.contains.is_empty() || entry.all || entry.at_least.is_some() {
                    subtask.goal.push(entry);
                    continue;
                }
                // A burner takes one pot, and a basin all the dishes.
                let room = if options[0].0.controls.is_empty() { entry.contains.len() } else { 1 };
                for load in entry.contains.chunks(room) {
                    let rank = |(switch, fixture): &&(&Thing, &Thing)| {
                        let holds_it = self.contents(fixture).any(|it| is_meant(it, name_of(&load[0])));
                        let is_taken = !switch.controls.is_empty() && used.contains(switch);
                        (!holds_it, is_taken, self.contents(fixture).next().is_some())
                    };
                    let Some(&(switch, fixture)) = options.iter().min_by_key(rank) else { continue };
                    // A basin stays as it was said: "the sink" may be the sink or its basin.
                    let is_settled =
                        options.iter().all(|(other, _)| *other == switch) && switch.controls.is_empty();
                    let object = if is_settled { entry.object.clone() } else { fixture.name.clone() };
                    subtask.goal.push(GoalEntry {
                        object,
                        contains: load.to_vec(),
                        same: None,
                        ..entry.clone()
                    });
                    if !used.contains(&switch) {
                        used.push(switch);
                    }
                }
            }
        }
        used
    }

    /// The switch of the fixture that the instruction names ("the bath's tap"), or that holds what it names ("the burner
    /// under the kettle").
    fn spoken_of(&self, reading: &Decomposition) -> Option<&'a Thing> {
        let mut named = named_types(self.instruction);
        named.extend(entries(reading).map(|entry| entry.object.as_str()));
        let is_named = |thing: &Thing| named.iter().any(|name| is_meant(thing, name));
        let with = |test: &dyn Fn(&Thing) -> bool| {
            let fits = |switch: &&&Thing| targets(switch).filter_map(|name| self.world.thing(name)).any(test);
            let fitting = Vec::from_iter(self.switches.iter().filter(fits).copied());
            fitting.first().copied().filter(|_| fitting.len() < self.switches.len())
        };
        with(&is_named).or_else(|| with(&|fixture| self.contents(fixture).any(is_named)))
    }

    /// The fixtures of these switches that a name may mean, each after its switch.
    fn fixtures(&self, switches: &[&'a Thing], name: &str) -> Vec<(&'a Thing, &'a Thing)> {
        let mut found = Vec::new();
        for &switch in switches {
            let own = targets(switch).filter_map(|target| self.world.thing(target));
            found.extend(own.filter(|fixture| is_meant(fixture, name)).map(|fixture| (switch, fixture)));
        }
        found
    }

    fn contents(&self, fixture: &Thing) -> impl Iterator<Item = &'a Thing> {
        let is_inside = |thing: &&Thing| {
            self.facts.contains(&GroundAtom::new("in", [thing.name.as_str(), fixture.name.as_str()]))
        };
        self.world.things.iter().filter(is_inside)
    }
}

/// Has a burner lit only when its pot is there, if the instruction speaks of the pot first.
fn wait_for_loads(reading: &mut Decomposition, used: &[&Thing], lights: impl Fn(&GoalEntry) -> bool) {
    let is_load = |entry: &GoalEntry| used.iter().any(|switch| switch.controls.contains(&entry.object));
    let mut loading: Vec<String> = Vec::new();
    for subtask in &mut reading.subtasks {
        if subtask.goal.iter().any(&lights) {
            let missing = Vec::from_iter(loading.iter().filter(|id| !subtask.after.contains(id)).cloned());
            subtask.after.extend(missing);
        }
        if subtask.goal.iter().any(is_load) {
            loading.push(subtask.id.clone());
        }
    }
}

/// Whether a name is a thing's own or that of its type. A basin also goes by the name of its sink or tub.
pub(super) fn is_meant(thing: &Thing, name: &str) -> bool {
    thing.name == name || thing.kind == name || thing.kind.strip_suffix("Basin") == Some(name)
}

/// Whether the reader has picked an object where any other of its type would do.
fn was_chosen(reading: &Decomposition, name: &str) -> bool {
    reading.assumptions.iter().any(|note| names_choice(note, name))
}

fn names_choice(note: &Note, name: &str) -> bool {
    note.kind == Some(Assumption::OpenChoice) && note.text.split([' ', ',']).any(|it| it == name)
}
