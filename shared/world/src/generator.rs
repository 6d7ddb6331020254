//! Writing generated problems.

use std::borrow::Borrow;
use std::path::Path;

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

use crate::error::WorldError;

/// The robots of a new world without `--robots`.
pub const DEFAULT_ROBOTS: usize = 4;
/// In a generated problem.
pub const MAX_ROBOTS: usize = 10_000;
/// In a generated problem.
pub const MAX_JOBS: usize = 100_000;

/// The lines of a problem. Frozen fault suites depend on what a seed gives.
pub struct Generator {
    random: SplitMix64,
    /// The lines of `:objects`.
    pub objects: Vec<String>,
    /// The lines of `:init`.
    pub init: Vec<String>,
    /// The conjuncts of `:goal`.
    pub goal: Vec<String>,
}

impl Generator {
    /// An empty problem.
    pub fn new(seed: u64) -> Self {
        let random = SplitMix64::seed_from_u64(seed);
        Generator { random, objects: Vec::new(), init: Vec::new(), goal: Vec::new() }
    }

    /// From 1 to `most`.
    pub fn draw(&mut self, most: usize) -> usize {
        (self.random.next_u64() % most as u64) as usize + 1
    }

    /// Two different ones from 1 to `most`.
    pub(crate) fn pair(&mut self, most: usize) -> (usize, usize) {
        let first = self.draw(most);
        (first, (first - 1 + self.draw(most - 1)) % most + 1)
    }

    /// Declares objects that are numbered from 1.
    pub fn declare(&mut self, prefix: &str, count: usize, kind: &str) {
        self.declare_named(&Vec::from_iter((1..=count).map(|n| format!("{prefix}{n}"))), kind);
    }

    /// Declares objects of one type.
    pub fn declare_named<S: Borrow<str>>(&mut self, names: &[S], kind: &str) {
        self.objects.extend(names.chunks(10).map(|names| format!("{} - {kind}", names.join(" "))));
    }

    /// The problem, for the domain with this name.
    pub fn text(&self, world: &str) -> String {
        let [objects, init, goal] = [&self.objects, &self.init, &self.goal].map(|lines| lines.join("\n    "));
        format!(
            "; The objects, robots among them, and the initial state.\n(define (problem day) (:domain {world})\n  \
             (:objects\n    {objects})\n  (:init\n    {init})\n  \
             ; Optional: an instruction or --goal takes its place.\n  (:goal (and\n    {goal})))\n"
        )
    }
}

/// Writes files into a folder. One that is there with other content is an error, and nothing is written.
pub fn write_new(folder: &Path, files: &[(&str, &str)]) -> Result<(), WorldError> {
    let files: Vec<_> = files.iter().map(|(name, text)| (folder.join(name), *text)).collect();
    let differs =
        |path: &Path, text: &str| path.exists() && !std::fs::read(path).is_ok_and(|b| b == text.as_bytes());
    if let Some((path, _)) = files.iter().find(|(path, text)| differs(path, text)) {
        return Err(WorldError::invalid(path, "it already exists: remove it, or specify a different folder"));
    }
    for (path, text) in files.iter().filter(|(path, _)| !path.exists()) {
        std::fs::create_dir_all(path.parent().unwrap_or(folder)).map_err(WorldError::io(folder))?;
        std::fs::write(path, text).map_err(WorldError::io(path))?;
    }
    Ok(())
}
