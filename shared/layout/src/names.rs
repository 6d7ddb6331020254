//! PDDL names for the file's ids, which may be any text.

use std::collections::{BTreeMap, BTreeSet};

const MAX_LENGTH: usize = 40;
/// The world's types, words of PDDL, and lamma's own processes.
const RESERVED: &str = "robot tote place zone crossing door lift level object number either and or not imply exists \
                        forall when at over start end all coordinator simulator";

/// Gives out each name once.
pub(crate) struct Namer {
    taken: BTreeSet<String>,
    /// For each name that was wanted twice: the last number put behind it.
    numbers: BTreeMap<String, usize>,
}

impl Namer {
    pub fn new() -> Namer {
        Namer { taken: RESERVED.split_whitespace().map(String::from).collect(), numbers: BTreeMap::new() }
    }

    /// The id in lower case, with hyphens for other characters. `prefix` goes before one that begins with no letter.
    pub fn name(&mut self, id: &str, prefix: &str) -> String {
        let words =
            id.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').filter(|word| !word.is_empty());
        let mut stem = Vec::from_iter(words).join("-").to_ascii_lowercase();
        if !stem.starts_with(|c: char| c.is_ascii_alphabetic()) {
            stem.insert_str(0, prefix);
        }
        stem.truncate(MAX_LENGTH);
        let stem = stem.trim_end_matches('-');
        let mut name = stem.to_owned();
        while !self.taken.insert(name.clone()) {
            let number = self.numbers.entry(stem.to_owned()).or_insert(1);
            *number += 1;
            name = format!("{stem}-{number}");
        }
        name
    }
}

#[cfg(test)]
mod tests {
    use super::Namer;

    #[test]
    fn any_id_gets_a_name_of_its_own() {
        let mut namer = Namer::new();
        let ids = ["Point 01", "point-01", "POINT.01", "7", "入口", "", "Lift", "a) (b; c"];
        let expected = ["point-01", "point-01-2", "point-01-3", "n7", "n", "n-2", "lift-2", "a-b-c"];
        assert_eq!(ids.map(|id| namer.name(id, "n")), expected);
    }
}
