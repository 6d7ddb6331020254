//! When each resource was held. A resource is a fact or a number that steps take and give back, or a set of facts of
//! which one holds at a time, such as the floor that a lift is at.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::Change;
use lamma_team::account::{Names, words};

/// Parts of a predicate's name that tell the state of a resource, and not what it is.
const STATE_WORDS: [&str; 12] =
    ["at", "available", "busy", "empty", "free", "idle", "in", "is", "occupied", "on", "use", "used"];

pub(crate) struct Hold {
    /// The step that took it.
    pub step: usize,
    /// The step that gave it back.
    pub last_step: usize,
    pub from: f64,
    pub to: f64,
}

#[derive(Default)]
pub(crate) struct Resource {
    pub name: String,
    pub holds: Vec<Hold>,
    /// The step that has taken it, and when.
    taken: Option<(usize, f64)>,
}

/// A predicate or function and its arguments, without robots.
type Key = (String, Vec<String>);

#[derive(Default)]
pub(crate) struct Resources {
    /// Predicates and functions, in lower case.
    kinds: BTreeSet<String>,
    /// At the start, when nothing is held; a true fact is 1.
    initial: BTreeMap<Key, f64>,
    /// For each key without its last argument, the initial facts that begin so.
    siblings: BTreeMap<Key, usize>,
    used: BTreeMap<Key, Resource>,
}

impl Resources {
    pub fn new(kinds: &[String]) -> Resources {
        Resources { kinds: kinds.iter().map(|kind| kind.to_lowercase()).collect(), ..Resources::default() }
    }

    pub fn all(&self) -> impl Iterator<Item = &Resource> {
        self.used.values()
    }

    pub(crate) fn start_with_fact(&mut self, fact: &str, robots: &Names) {
        if let Some(key) = self.key(fact, robots)
            && self.initial.insert(key.clone(), 1.0).is_none()
        {
            *self.siblings.entry(family(key)).or_default() += 1;
        }
    }

    /// Only a number's first value counts.
    pub(crate) fn start_with_number(&mut self, term: &str, value: f64, robots: &Names) {
        if let Some(key) = self.key(term, robots) {
            self.initial.entry(key).or_insert(value);
        }
    }

    /// Follows a change by `step`: it takes at `start` and gives back at `end`.
    pub fn apply(&mut self, step: usize, start: f64, end: f64, change: &Change, robots: &Names) {
        let deleted = change.deleted.iter().map(|fact| (fact.as_str(), 0.0));
        for (term, value) in
            deleted.chain(change.added.iter().map(|fact| assignment(fact).unwrap_or((fact, 1.0))))
        {
            let Some(key) = self.key(term, robots) else { continue };
            let is_initial = self.initial.contains_key(&key);
            let name = name(&key);
            let moves_about = self.siblings.get(&family(key.clone())) == Some(&1);
            let at_rest = if moves_about { 1.0 } else { self.initial.get(&key).copied().unwrap_or(0.0) };
            let key = if moves_about { family(key) } else { key };
            // Where a lift is does not name it.
            let elsewhere = (moves_about && !is_initial).then(|| self::name(&key));
            let resource = self.used.entry(key).or_insert_with(|| Resource { name, ..Resource::default() });
            if let Some(name) = elsewhere {
                resource.name = name;
            }
            if value != at_rest {
                resource.taken.get_or_insert((step, start));
            } else if let Some((first, from)) = resource.taken.take() {
                resource.holds.push(Hold { step: first, last_step: step, from, to: end });
            }
        }
    }

    /// `None` for what is no resource, or a robot's own.
    fn key(&self, term: &str, robots: &Names) -> Option<Key> {
        let (kind, args) = words(term);
        let kind = Some(kind.to_lowercase()).filter(|kind| self.kinds.contains(kind))?;
        let others: Vec<String> =
            args.iter().filter(|arg| robots.find(arg).is_none()).map(|arg| (*arg).into()).collect();
        (args.is_empty() || !others.is_empty()).then_some((kind, others))
    }
}

/// The term and the value of `(= (slots dock) 2)`.
fn assignment(fact: &str) -> Option<(&str, f64)> {
    let (term, value) = fact.strip_prefix("(= ")?.strip_suffix(')')?.rsplit_once(' ')?;
    Some((term, value.parse().ok()?))
}

fn family((kind, mut args): Key) -> Key {
    args.pop();
    (kind, args)
}

/// Its objects, or else what its predicate is about: `lift-at` gives "the lift".
fn name((kind, args): &Key) -> String {
    let nouns: Vec<&str> = kind.split(['-', '_']).filter(|word| !STATE_WORDS.contains(word)).collect();
    if !args.is_empty() {
        args.join(" ")
    } else if nouns.is_empty() {
        format!("({kind})")
    } else {
        format!("the {}", nouns.join(" "))
    }
}
