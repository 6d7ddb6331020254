//! Names with an index each. As in PDDL, letter case does not matter.

use std::collections::HashMap;

#[derive(Default)]
pub struct Names {
    names: Vec<String>,
    index: HashMap<String, usize>,
}

impl Names {
    pub fn find(&self, name: &str) -> Option<usize> {
        let in_lower_case =
            || name.contains(char::is_uppercase).then(|| self.index.get(&name.to_lowercase()))?;
        self.index.get(name).or_else(in_lower_case).copied()
    }

    /// The name's index; a new name is added.
    pub fn insert(&mut self, name: &str) -> usize {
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
pub fn words(fact: &str) -> (&str, Vec<&str>) {
    let mut words = fact.trim_matches(['(', ')']).split_whitespace();
    (words.next().unwrap_or_default(), words.collect())
}
