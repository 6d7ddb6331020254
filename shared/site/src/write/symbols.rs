//! Chooses the names of the types and predicates that derive from the user's words.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;

use crate::names::is_reserved;
use crate::site::{Location, Site};

/// The predicates and functions with fixed names.
const FIXED: &str = "robot-at speed distance lane airway charge drain recharge-time charger-free rack-at \
                     change-time has-tool item-at carries weight payload carried-weight target-at station-free \
                     may-pick-up may-put-down robot-free item-left";

pub(super) struct Symbols {
    /// Each type with its supertype.
    pub types: Vec<(String, String)>,
    /// The type of each kind that has a robot.
    pub kinds: BTreeMap<usize, String>,
    /// The type of each job's object.
    pub objects: Vec<String>,
    /// For each verb, the predicate of its result.
    pub done: Vec<String>,
    taken: BTreeSet<String>,
}

pub(super) fn robot_type(flies: bool) -> &'static str {
    if flies { "aerial" } else { "ground" }
}

impl Symbols {
    pub fn of(site: &Site) -> Symbols {
        let taken = FIXED.split_whitespace().map(String::from).collect();
        let mut symbols = Symbols {
            types: Vec::new(),
            kinds: BTreeMap::new(),
            objects: Vec::new(),
            done: Vec::new(),
            taken,
        };
        symbols.done = site.verbs.iter().map(|verb| symbols.claim(&verb.done, "done")).collect();
        // Some planners keep types and objects in one namespace, and an instruction could not tell them apart either.
        let places = site.places.iter().map(|it| &it.label);
        let others = site.robots.iter().map(|it| &it.label).chain(site.tools.iter().map(|it| &it.label));
        let labels = places.chain(others).chain(site.objects.iter().map(|it| &it.label));
        symbols.taken.extend(labels.map(|label| label.name.clone()));
        let mut types =
            IndexMap::<String, &str>::from_iter([("place".into(), "object"), ("robot".into(), "object")]);
        for (robot, kind) in site.team() {
            if !symbols.kinds.contains_key(&robot.kind) {
                let name = symbols.claim(&kind.label.name, "kind");
                types.insert(robot_type(kind.flies).into(), "robot");
                types.insert(name.clone(), robot_type(kind.flies));
                symbols.kinds.insert(robot.kind, name);
            }
        }
        for object in &site.objects {
            let general = if matches!(object.location, Location::Carried { .. }) { "item" } else { "target" };
            types.entry(general.into()).or_insert("object");
            // `panel3` is a `panel`, so that "every panel" is understood.
            let stem =
                object.label.name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '-' || c == '_');
            let is_free = !is_reserved(stem) && !symbols.taken.contains(stem);
            let has_own_type = is_free && *types.entry(stem.into()).or_insert(general) == general;
            symbols.objects.push(if has_own_type { stem } else { general }.into());
        }
        symbols.taken.extend(types.keys().cloned());
        symbols.types = types.into_iter().map(|(name, parent)| (name, parent.into())).collect();
        symbols
    }

    /// The wanted name, with the suffix added until it is unused.
    pub(crate) fn claim(&mut self, wanted: &str, suffix: &str) -> String {
        let mut name = wanted.to_owned();
        while is_reserved(&name) || !self.taken.insert(name.clone()) {
            name = format!("{name}-{suffix}");
        }
        name
    }
}
