//! Names with an index each. As in PDDL, letter case does not matter.

use std::collections::HashMap;

#[derive(Default)]
pub(crate) struct Names {
    names: Vec<String>,
    index: HashMap<String, usize>,
}

impl Names {
    pub fn find(&self, name: &str) -> Option<usize> {
        self.index.get(name).or_else(|| self.index.get(&name.to_lowercase())).copied()
    }

    /// The name's index; a new name is added.
    pub(crate) fn insert(&mut self, name: &str) -> usize {
        self.find(name).unwrap_or_else(|| {
            self.index.insert(name.to_lowercase(), self.names.len());
            self.names.push(name.to_owned());
            self.names.len() - 1
        })
    }

    pub fn all(&self) -> &[String] {
        &self.names
    }
}

/// The predicate and the arguments of `(in apple fridge)`.
pub(crate) fn words(fact: &str) -> (&str, Vec<&str>) {
    let mut words = fact.trim_matches(['(', ')']).split_whitespace();
    (words.next().unwrap_or_default(), words.collect())
}
