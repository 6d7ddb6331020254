//! Chooses the names of the types and predicates. They give way to the user's verbs and objects.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;

use crate::names::{Namer, pddl_name};
use crate::site::{Location, Object, Site};

/// The types, predicates and functions whose names do not derive from the user's words.
const FIXED: &str = "aerial ground place target item tool robot-at speed distance air-distance lane airway charge drain \
                     recharge-time charger-free rack-at change-time has-tool item-at carries weight payload \
                     carried-weight target-at station-free may-pick-up may-put-down robot-free item-left on-shift";
/// The most types that derive from the names of objects. A domain can have 1,024 types in all.
const MOST_STEMS: usize = 750;

#[derive(Clone)]
pub(crate) struct Symbols {
    /// Each type with its supertype.
    pub types: Vec<(String, String)>,
    /// The type of each kind that has a robot.
    pub kinds: BTreeMap<usize, String>,
    /// The type of each job's object.
    pub objects: Vec<String>,
    /// The types of objects that PDDL spells differently, each with the user's spelling.
    pub respelled: Vec<(String, String)>,
    /// For each verb, the predicate of its result.
    pub done: Vec<String>,
    /// By verb, once its action is written: the predicates of its window, and of the end of its wait.
    pub windows: BTreeMap<usize, String>,
    pub waits: BTreeMap<usize, String>,
    /// The type and its supertype, for the objects whose names have this stem.
    stems: BTreeMap<String, (String, &'static str)>,
    /// The fixed symbols whose names the user has taken, each with its replacement.
    replaced: BTreeMap<&'static str, String>,
    namer: Namer,
}

pub(super) fn robot_type(flies: bool) -> &'static str {
    if flies { "aerial" } else { "ground" }
}

impl Symbols {
    /// `namer` has the names of the site's verbs and objects.
    pub fn of(site: &Site, mut namer: Namer) -> Symbols {
        let lost = Vec::from_iter(FIXED.split(' ').filter(|symbol| !namer.take(symbol)));
        let replaced = lost.into_iter().map(|it| (it, namer.claim(&format!("site-{it}"), "own"))).collect();
        let done = site.verbs.iter().map(|verb| namer.claim(&pddl_name(&verb.done), "done")).collect();
        let mut symbols = Symbols {
            types: vec![("place".into(), "object".into()), ("robot".into(), "object".into())],
            kinds: BTreeMap::new(),
            objects: Vec::new(),
            respelled: Vec::new(),
            done,
            windows: BTreeMap::new(),
            waits: BTreeMap::new(),
            stems: BTreeMap::new(),
            replaced,
            namer,
        };
        for (robot, kind) in site.team() {
            if !symbols.kinds.contains_key(&robot.kind) {
                let name = symbols.claim(&kind.label.name, "kind");
                symbols.declare(robot_type(kind.flies), "robot");
                symbols.declare(&name, robot_type(kind.flies));
                symbols.kinds.insert(robot.kind, name);
            }
        }
        symbols.type_objects(site);
        symbols
    }

    pub fn declare(&mut self, name: &str, parent: &str) {
        if self.types.iter().all(|(known, _)| known != name) {
            self.types.push((name.into(), parent.into()));
        }
    }

    /// `panel3` is a `panel`, so that "every panel" is understood.
    fn type_objects(&mut self, site: &Site) {
        let mut counts: IndexMap<&str, usize> = IndexMap::new();
        for object in &site.objects {
            *counts.entry(stem(&object.label.key)).or_default() += 1;
        }
        if counts.len() > MOST_STEMS {
            counts.retain(|_, count| *count > 1);
            counts.sort_by_cached_key(|_, count| Reverse(*count));
            counts.truncate(MOST_STEMS);
        }
        // An instruction could not tell a type from an object with the same name.
        let places = site.places.iter().map(|it| &it.label);
        let others = site.robots.iter().map(|it| &it.label).chain(site.tools.iter().map(|it| &it.label));
        let labels = places.chain(others).chain(site.objects.iter().map(|it| &it.label));
        let mut unusable = BTreeSet::from_iter(labels.map(|label| label.key.as_str()));
        unusable.extend(FIXED.split(' ').chain(["robot", "object"]));
        unusable.extend(self.kinds.keys().map(|&kind| site.kinds[kind].label.key.as_str()));
        let mut generals = BTreeSet::new();
        for object in &site.objects {
            let (key, general) = (stem(&object.label.key), general(object));
            if generals.insert(general) {
                self.declare(general, "object");
            }
            if counts.contains_key(key) && !unusable.contains(key) && !self.stems.contains_key(key) {
                let (name, written) = (self.claim(&pddl_name(key), "type"), stem(&object.label.text));
                if name != key {
                    self.respelled.push((name.clone(), written.to_owned()));
                }
                self.declare(&name, general);
                self.stems.insert(key.to_owned(), (name, general));
            }
        }
        self.retype(&site.objects);
    }

    /// Gives these objects the types that there are.
    pub fn retype(&mut self, objects: &[Object]) {
        let type_of = |object: &Object| match self.stems.get(stem(&object.label.key)) {
            Some((name, parent)) if *parent == general(object) => name.clone(),
            _ => general(object).to_owned(),
        };
        self.objects = objects.iter().map(type_of).collect();
    }

    pub fn is_free(&self, name: &str) -> bool {
        self.namer.is_free(name)
    }

    /// The wanted name, or else one with the suffix.
    pub(crate) fn claim(&mut self, wanted: &str, suffix: &str) -> String {
        self.namer.claim(wanted, suffix)
    }

    /// The name of a fixed symbol in this world.
    pub fn own<'a>(&'a self, symbol: &'a str) -> &'a str {
        self.replaced.get(symbol).map_or(symbol, String::as_str)
    }

    /// PDDL with the fixed symbols under their names in this world. A symbol follows `(` or `- `, and an object or an action
    /// never does.
    pub(crate) fn with_own_names(&self, mut text: String) -> String {
        for (symbol, name) in &self.replaced {
            text = text.replace(&format!("({symbol} "), &format!("({name} "));
            for end in [' ', ')', '\n'] {
                text = text.replace(&format!(" - {symbol}{end}"), &format!(" - {name}{end}"));
            }
        }
        text
    }
}

fn general(object: &Object) -> &'static str {
    if matches!(object.location, Location::Carried { .. }) { "item" } else { "target" }
}

/// A name without the number at its end, and without that number's sign.
fn stem(name: &str) -> &str {
    let stem = name.trim_end_matches(|it: char| it.is_ascii_digit() || "-+_ ".contains(it));
    let unsigned = stem.strip_suffix("-minus").or(stem.strip_suffix("-plus"));
    unsigned.filter(|_| stem != name).unwrap_or(stem)
}
