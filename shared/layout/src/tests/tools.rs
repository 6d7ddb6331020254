//! Importing a text, and reading the world back.

use std::collections::BTreeSet;

use lamma_world::{Disconnected, World};

use crate::import::{Options, import};

pub const HALL: &str = include_str!("../../tests/data/hall.xml");
pub const RACK: &str = include_str!("../../tests/data/rack.json");
pub const TOWER: &str = include_str!("../../tests/data/tower.building.yaml");
pub const CORRIDOR: &str = include_str!("../../tests/data/corridor.yaml");

pub fn options() -> Options {
    Options {
        is_controlled: false,
        robots: None,
        jobs: None,
        seed: 0,
        robot_size: None,
        fleets: Vec::new(),
        disconnected: Disconnected::Refuse,
    }
}

pub struct Written {
    pub world: World,
    /// The summary and the files.
    pub text: String,
}

impl Written {
    #[track_caller]
    pub fn has(&self, parts: &[&str]) -> &Written {
        parts.iter().for_each(|part| assert!(self.text.contains(part), "no {part} in\n{}", self.text));
        self
    }

    #[track_caller]
    pub(crate) fn lacks(&self, parts: &[&str]) -> &Written {
        parts.iter().for_each(|part| assert!(!self.text.contains(part), "{part} in\n{}", self.text));
        self
    }
}

/// Whatever is written must be a valid world, and after an error there must be no files.
pub fn try_import(text: impl AsRef<[u8]>, options: &Options) -> Result<Written, String> {
    let home = tempfile::tempdir().unwrap();
    let (file, folder) = (home.path().join("layout"), home.path().join("world"));
    std::fs::write(&file, text).unwrap();
    let imported = import(&file, &folder, options).map_err(|error| error.to_string());
    assert_eq!(folder.exists(), imported.is_ok());
    let mut text = imported?.summary.join("\n");
    for name in ["world.toml", "domain.pddl", "problem.pddl"] {
        text += &std::fs::read_to_string(folder.join(name)).unwrap();
    }
    for file in BTreeSet::from_iter(
        std::fs::read_dir(folder.join("robots")).into_iter().flatten().map(|it| it.unwrap().path()),
    ) {
        text += &std::fs::read_to_string(file).unwrap();
    }
    let world = World::load(&folder).unwrap_or_else(|error| panic!("{error}\n{text}"));
    Ok(Written { world, text })
}

#[track_caller]
pub fn written(text: &str) -> Written {
    try_import(text, &options()).unwrap()
}

#[track_caller]
pub fn edited(text: &str, edits: &[(&str, &str)]) -> String {
    let mut text = text.to_owned();
    for (old, new) in edits {
        assert!(text.contains(old), "{old}");
        text = text.replace(old, new);
    }
    text
}
