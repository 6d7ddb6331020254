//! The robots that a fault can name: one by its name, or several by their *kind*, which is a PDDL type or supertype.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use lamma_domains::nearest;

/// Each kind in lower case, with its robots in roster order.
pub type Kinds<'a> = BTreeMap<String, Vec<&'a str>>;

/// Gives a fault PDDL names in place of those that the user wrote.
pub type Resolver = Box<dyn Fn(&str) -> String>;

/// What knows a team's robots.
pub trait RobotSource {
    /// In roster order.
    fn names(&self) -> Vec<&str>;
    /// This may parse a world.
    fn kinds(&self) -> Kinds<'_>;
    /// The kinds that the user has not written, which no message offers.
    fn generated_kinds(&self) -> Vec<String>;
    /// This may parse a world too.
    fn resolver(&self) -> Resolver;
}

/// A team's robots with their kinds.
pub struct Robots<'a> {
    names: Vec<&'a str>,
    source: Option<&'a dyn RobotSource>,
    /// Read when a fault needs them, since that parses the world.
    kinds: OnceCell<Kinds<'a>>,
    resolver: OnceCell<Resolver>,
}

impl<'a> Robots<'a> {
    /// The robots of a run.
    pub fn of(source: &'a dyn RobotSource) -> Self {
        Robots {
            names: source.names(),
            source: Some(source),
            kinds: OnceCell::new(),
            resolver: OnceCell::new(),
        }
    }

    /// Robots without kinds.
    pub fn named(names: &[&'a str]) -> Self {
        Robots { names: names.to_vec(), source: None, kinds: OnceCell::new(), resolver: OnceCell::new() }
    }

    /// In roster order.
    pub fn names(&self) -> &[&'a str] {
        &self.names
    }

    pub(super) fn resolved(&self, fault: &str) -> String {
        self.source.map_or_else(|| fault.to_owned(), |it| self.resolver.get_or_init(|| it.resolver())(fault))
    }

    /// The robots of the kind that a word is the plural of. A robot's own name comes first.
    pub(crate) fn of_plural(&self, word: &str) -> Option<&[&'a str]> {
        if self.names.contains(&word) {
            return None;
        }
        let word = word.to_lowercase();
        let is_it = |kind: &str| word == plural(kind) || word.strip_suffix('s') == Some(kind);
        let found = self.kinds().iter().find(|(kind, _)| is_it(kind));
        // A type may have a plural as its name.
        let found = found.or_else(|| self.kinds().get_key_value(&word).filter(|_| word.ends_with('s')));
        found.map(|(_, robots)| robots.as_slice())
    }

    /// The robots of the kind that follows `any` or `each`, or what is wrong with the word.
    pub(super) fn of_kind(&self, word: &str) -> Result<&[&'a str], String> {
        let singular = self.kinds().get(&word.to_lowercase()).map(Vec::as_slice);
        singular.or_else(|| self.of_plural(word)).ok_or_else(|| {
            let known = self.written_kinds();
            if known.is_empty() {
                return format!(
                    "the team has no kind of robot named `{word}`, since its robots have no types"
                );
            }
            let hint = nearest::hint(word, known.iter().copied());
            format!("the team has no kind of robot named `{word}`; its kinds are {}{hint}", known.join(", "))
        })
    }

    /// The word for all robots of a kind, which may be given in the plural already.
    pub(super) fn plural_of(&self, kind: &str) -> String {
        let kind = kind.to_lowercase();
        if self.kinds().contains_key(&kind) { plural(&kind) } else { kind }
    }

    /// What is wrong with a word that names none of the `members`, which include the equipment.
    pub(crate) fn unknown(&self, word: &str, members: &[&str]) -> String {
        let kind = word.to_lowercase();
        if self.kinds().contains_key(&kind) {
            return format!(
                "`{word}` is a kind of robot: write `any {word}` for one of them, or `{}` for all",
                plural(&kind)
            );
        }
        let plurals = Vec::from_iter(self.written_kinds().into_iter().map(plural));
        let hint = nearest::hint(word, members.iter().copied().chain(plurals.iter().map(String::as_str)));
        let kinds = if plurals.is_empty() {
            String::new()
        } else {
            format!("; its kinds are {}", plurals.join(", "))
        };
        format!("the team has no member named `{word}`; its members are {}{kinds}{hint}", members.join(", "))
    }

    fn written_kinds(&self) -> Vec<&str> {
        let generated = self.source.map_or_default(RobotSource::generated_kinds);
        self.kinds().keys().filter(|kind| !generated.contains(kind)).map(String::as_str).collect()
    }

    fn kinds(&self) -> &Kinds<'a> {
        self.kinds.get_or_init(|| self.source.map(RobotSource::kinds).unwrap_or_default())
    }
}

fn plural(kind: &str) -> String {
    match kind.strip_suffix('y') {
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{stem}ies"),
        _ if ["s", "x", "z", "ch", "sh"].iter().any(|end| kind.ends_with(end)) => format!("{kind}es"),
        _ => format!("{kind}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plural_names_its_kind_unless_a_robot_has_that_name() {
        let robots = Robots::named(&["a", "b", "drones"]);
        let kinds = ["lorry", "trolley", "bus", "crews", "drone"].map(|kind| (kind.to_string(), vec!["a"]));
        robots.kinds.set(kinds.into()).unwrap();
        for word in ["lorries", "Trolleys", "buses", "crews"] {
            assert_eq!(robots.of_plural(word), Some(&["a"][..]), "{word}");
        }
        for word in ["drones", "lorry", "b", "cars"] {
            assert_eq!(robots.of_plural(word), None, "{word}");
        }
    }
}
