//! `[labels]` in `world.toml`: names as the user wrote them, where PDDL has to spell them differently.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use serde::Deserialize;

/// The written names of objects, types and actions.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(from = "BTreeMap<String, String>")]
pub struct Labels(pub BTreeMap<Name, String>);

impl From<BTreeMap<String, String>> for Labels {
    fn from(table: BTreeMap<String, String>) -> Self {
        Labels(table.into_iter().map(|(name, label)| (Name::new(name), label)).collect())
    }
}

impl Labels {
    /// How the user wrote a PDDL name.
    pub fn of<'a>(&'a self, name: &'a str) -> &'a str {
        self.0.get(&Name::new(name)).map_or(name, String::as_str)
    }

    /// How the user wrote a list of PDDL names with spaces between them, such as the name of a job.
    pub fn of_words(&self, names: &str) -> String {
        Vec::from_iter(names.split(' ').map(|name| self.of(name))).join(" ")
    }

    /// The labels that differ from their names by more than letter case, and spaces for hyphens.
    pub fn respelled(&self) -> impl Iterator<Item = (&Name, &String)> {
        self.0.iter().filter(|(name, label)| **name != label.replace(' ', "-").as_str())
    }
}
