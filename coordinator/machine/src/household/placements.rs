//! The ordinary places that an instruction names for its items, beyond the placement table.

use lamma_domains::goal::{Content, GoalEntry};
use lamma_domains::is_allowed_beyond_table;
use lamma_domains::world::WorldSetup;
use lamma_lm::{Decomposition, ObjectView, named_placements};

/// Tells the readers of the places that the instruction names and the world allows.
pub(super) fn offer_named(world: &WorldSetup, instruction: &str, objects: &mut [ObjectView]) {
    for (place, item) in named_placements(instruction, objects) {
        if is_allowed_beyond_table(world, &place, &item) {
            for object in objects.iter_mut().filter(|object| object.kind == place) {
                object.accepts.push(item.clone());
            }
        }
    }
}

/// A note for each goal that relies on such a place.
pub(super) fn notes(world: &WorldSetup, reading: &Decomposition) -> Vec<String> {
    let mut notes = Vec::new();
    let mut open: Vec<&GoalEntry> = reading.subtasks.iter().flat_map(|subtask| &subtask.goal).rev().collect();
    while let Some(entry) = open.pop() {
        for content in &entry.contains {
            let name = match content {
                Content::Named(name) => name,
                Content::With(inner) => {
                    open.push(inner);
                    &inner.object
                }
            };
            let [place, item] =
                [&entry.object, name].map(|it| world.thing(it).map_or(it, |thing| &thing.kind));
            let note = format!(
                "{place} may hold {item} as requested, although the placement table does not list this"
            );
            if is_allowed_beyond_table(world, place, item) && !notes.contains(&note) {
                notes.push(note);
            }
        }
    }
    notes
}
