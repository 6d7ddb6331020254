//! Copies the worlds that a task file names along with it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use lamma_domains::records::records;
use lamma_team::error::Failure;

use super::suite::read_text;
use super::task::world_of;
use crate::engine::inputs::{Inputs, below};

impl Inputs {
    /// Adds the worlds that a task file names, beside its copy, and gives the paths of their copies.
    pub(crate) fn add_worlds_of(&mut self, tasks: &Path, copy: &Path) -> Result<Vec<PathBuf>, Failure> {
        let mut copies = Vec::new();
        for world in BTreeSet::from_iter(records(&read_text(tasks)?).iter().filter_map(world_of)) {
            let Some(relative) = below(&world) else {
                return Err(Failure::bad_input(format!(
                    "the world {} cannot be copied with {}: give it a relative path within that file's folder",
                    world.display(),
                    tasks.display()
                )));
            };
            // Reading the tasks reports a world that is missing, with its line.
            if tasks.with_file_name(&relative).is_dir() {
                self.add_world(&tasks.with_file_name(&relative), &copy.with_file_name(&relative))?;
                copies.push(copy.with_file_name(relative));
            }
        }
        Ok(copies)
    }
}
