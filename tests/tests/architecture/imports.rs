//! Which file imports from which, read off the source, and the circles among them.
//!
//! A name that is re-exported counts as imported from each module on its way, up to where it is defined. What a module
//! takes from those it is a part of is no arrow: a module and its parts are one room.

use std::collections::{BTreeMap, BTreeSet};

/// A module's place in its crate: `["phase", "joining"]`; empty for the root.
type Place = Vec<String>;

/// The modules of one crate.
#[derive(Default)]
pub struct Crate {
    modules: BTreeMap<Place, Module>,
}

#[derive(Default)]
struct Module {
    file: String,
    /// Paths that it names.
    names: Vec<Vec<String>>,
    /// What it hands on, by name.
    hands_on: BTreeMap<String, Vec<String>>,
}

impl Crate {
    /// Takes in a file: its name from the crate's `src`, without comments and tests.
    pub fn add(&mut self, name: &str, file: &str, code: &str) {
        let mut place: Place = name.trim_end_matches(".rs").split('/').map(str::to_owned).collect();
        if matches!(place.last().map(String::as_str), Some("mod" | "lib" | "main")) {
            place.pop();
        }
        let mut module = Module { file: file.to_owned(), ..Module::default() };
        for (public, tree) in uses(code) {
            for path in spread(&tree) {
                if let (true, Some(last)) = (public, path.last()) {
                    module.hands_on.insert(last.clone(), path.clone());
                }
                module.names.push(path);
            }
        }
        module.names.extend(paths(code));
        self.modules.insert(place, module);
    }

    /// The module that a path means when `from` names it, after those from which that one re-exports the name.
    fn resolve(&self, from: &Place, path: &[String], depth: usize) -> Option<Vec<Place>> {
        let (first, mut rest) = path.split_first()?;
        let mut place = match first.as_str() {
            "crate" => Place::new(),
            "self" => from.clone(),
            "super" => {
                let mut place = from.clone();
                place.pop();
                while rest.first().is_some_and(|name| name == "super") {
                    place.pop();
                    rest = &rest[1..];
                }
                place
            }
            name => {
                let child = [from.as_slice(), &[name.to_owned()]].concat();
                if !self.modules.contains_key(&child) {
                    return None;
                }
                child
            }
        };
        while let Some((next, after)) = rest.split_first() {
            let child = [place.as_slice(), std::slice::from_ref(next)].concat();
            if !self.modules.contains_key(&child) {
                break;
            }
            (place, rest) = (child, after);
        }
        let handed_on = rest.first().and_then(|name| self.modules.get(&place)?.hands_on.get(name));
        let further = handed_on.filter(|_| depth < 8).and_then(|path| self.resolve(&place, path, depth + 1));
        let mut places = further.unwrap_or_default();
        places.push(place);
        Some(places)
    }

    fn arrows(&self) -> BTreeMap<&Place, BTreeSet<Place>> {
        let to = |place: &Place, module: &Module| {
            let named = module.names.iter().filter_map(|path| self.resolve(place, path, 0)).flatten();
            named.filter(|to| !place.starts_with(to) && self.modules.contains_key(to)).collect()
        };
        self.modules.iter().map(|(place, module)| (place, to(place, module))).collect()
    }

    /// The files that import each other in a circle, each with one on its way round.
    pub fn circles(&self) -> Vec<String> {
        self.cycles(&self.arrows())
    }

    /// The same among the folders of one folder, each taken as a whole.
    pub fn folder_circles(&self) -> Vec<String> {
        let deepest = self.modules.keys().map(Vec::len).max().unwrap_or(0);
        (1..deepest).flat_map(|depth| self.folder_circles_at(depth)).collect()
    }

    fn folder_circles_at(&self, depth: usize) -> Vec<String> {
        let is_folder = |top: &&Place| {
            top.len() == depth && self.modules.keys().any(|p| p.len() > depth && p.starts_with(top))
        };
        let folders: Vec<&Place> = self.modules.keys().filter(is_folder).collect();
        let folder_of = |place: &Place| folders.iter().copied().find(|folder| place.starts_with(folder));
        let mut arrows: BTreeMap<_, _> = folders.iter().map(|folder| (*folder, BTreeSet::new())).collect();
        for (from, targets) in self.arrows() {
            if let Some(from) = folder_of(from) {
                let others = targets.iter().filter_map(folder_of).filter(|to| *to != from);
                arrows.entry(from).or_default().extend(others.cloned());
            }
        }
        self.cycles(&arrows)
    }

    fn cycles(&self, arrows: &BTreeMap<&Place, BTreeSet<Place>>) -> Vec<String> {
        let reached = |from: &Place| {
            let mut open: Vec<&Place> = arrows[from].iter().collect();
            let mut seen: BTreeSet<&Place> = BTreeSet::new();
            while let Some(place) = open.pop() {
                if seen.insert(place) {
                    open.extend(&arrows[place]);
                }
            }
            seen
        };
        let all: BTreeMap<&Place, BTreeSet<&Place>> = arrows.keys().map(|p| (*p, reached(p))).collect();
        let back = |from: &Place| {
            let next = arrows[from].iter().find(|next| all[*next].contains(from));
            next.map(|next| format!("{} imports from {}", self.modules[from].file, self.modules[next].file))
        };
        all.iter().filter(|(place, reached)| reached.contains(*place)).filter_map(|(p, _)| back(p)).collect()
    }
}

/// Each path that a file imports, written out: `use std::{fs, thread}` gives `std::fs` and `std::thread`.
pub fn imported_paths(code: &str) -> Vec<String> {
    uses(code).iter().flat_map(|(_, tree)| spread(tree)).map(|path| path.join("::")).collect()
}

/// The `use` declarations of a file, and whether each hands on what it names.
fn uses(code: &str) -> Vec<(bool, String)> {
    let mut found = Vec::new();
    let mut rest = code;
    while let Some(at) = rest.find("use ") {
        let before = rest[..at].rsplit('\n').next().unwrap_or_default().trim();
        let declared =
            before.is_empty() || before == "pub" || before.starts_with("pub(") && before.ends_with(')');
        rest = &rest[at + 4..];
        if declared && let Some(end) = rest.find(';') {
            found.push((!before.is_empty(), rest[..end].to_owned()));
            rest = &rest[end..];
        }
    }
    found
}

/// The paths of a tree: `a::{b, c::d}` is `a::b` and `a::c::d`.
fn spread(tree: &str) -> Vec<Vec<String>> {
    let split = |path: &str| -> Vec<String> {
        let path = path.split(" as ").next().unwrap_or_default();
        path.split("::").map(|part| part.trim().to_owned()).filter(|part| !part.is_empty()).collect()
    };
    let Some((head, inner)) = tree.split_once('{') else { return vec![split(tree)] };
    let inner = inner.rsplit_once('}').map_or(inner, |(inner, _)| inner);
    let (mut depth, mut start, mut parts) = (0usize, 0, Vec::new());
    for (at, c) in inner.char_indices() {
        match c {
            '{' => depth += 1,
            '}' => depth -= 1,
            ',' if depth == 0 => {
                parts.push(&inner[start..at]);
                start = at + 1;
            }
            _ => {}
        }
    }
    parts.push(&inner[start..]);
    let head = split(head);
    let parts = parts.into_iter().filter(|part| !part.trim().is_empty());
    parts.flat_map(spread).map(|path| [head.as_slice(), &path].concat()).collect()
}

/// Paths that stand in the code itself: `super::layout::Line`.
fn paths(code: &str) -> Vec<Vec<String>> {
    let part_of_path = |c: char| c.is_alphanumeric() || c == '_' || c == ':';
    let words = code.split(|c: char| !part_of_path(c)).filter(|word| word.contains("::"));
    words.map(|word| word.split("::").map(str::to_owned).collect()).collect()
}

#[test]
fn a_circle_is_found_and_a_module_with_its_parts_is_none() {
    let mut one = Crate::default();
    one.add("lib.rs", "lib.rs", "mod a;\nmod b;\npub use b::B;\n");
    one.add("a.rs", "a.rs", "use crate::B;\n");
    one.add("b.rs", "b.rs", "mod part;\nuse part::Part;\n");
    one.add("b/part.rs", "b/part.rs", "use super::B;\n");
    assert!(one.circles().is_empty(), "{:?}", one.circles());
    one.add("b.rs", "b.rs", "mod part;\nfn f() { crate::a::g(); }\n");
    assert_eq!(one.circles(), ["a.rs imports from b.rs", "b.rs imports from a.rs"]);
}

#[test]
fn a_circle_through_a_re_export_is_found() {
    let mut one = Crate::default();
    one.add("a.rs", "a.rs", "use crate::b::C;\n");
    one.add("b.rs", "b.rs", "pub use crate::c::C;\nuse crate::a::A;\n");
    one.add("c.rs", "c.rs", "");
    assert_eq!(one.circles(), ["a.rs imports from b.rs", "b.rs imports from a.rs"]);
}

#[test]
fn folders_can_form_a_circle_where_files_do_not() {
    let mut one = Crate::default();
    for (file, code) in
        [("a/mod.rs", ""), ("b/mod.rs", ""), ("a/x.rs", "use crate::b::y;"), ("a/z.rs", ""), ("b/y.rs", "")]
    {
        one.add(file, file, code);
    }
    assert!(one.folder_circles().is_empty());
    one.add("b/y.rs", "b/y.rs", "use crate::a::z;");
    assert_eq!((one.circles().len(), one.folder_circles().len()), (0, 2));
}

#[test]
fn so_can_the_folders_within_a_folder() {
    let mut one = Crate::default();
    for file in ["top/mod.rs", "top/a/mod.rs", "top/b/mod.rs", "top/a/z.rs"] {
        one.add(file, file, "");
    }
    one.add("top/a/x.rs", "top/a/x.rs", "use crate::top::b::y;");
    one.add("top/b/y.rs", "top/b/y.rs", "use crate::top::a::z;");
    assert_eq!((one.circles().len(), one.folder_circles().len()), (0, 2));
}
