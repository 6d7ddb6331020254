//! Collects the declarations, actions and facts of a world, and lays them out as text.

use std::collections::BTreeSet;
use std::fmt::Write;

use indexmap::{IndexMap, IndexSet};
use lamma_pddl::source::MAX_SOURCE_BYTES;

const LINE_WIDTH: usize = 110;
const METRIC: &str = "\n  ; The reward of the optional jobs that are left out.\n  (:metric minimize";

#[derive(Default)]
pub(super) struct Pddl {
    requirements: IndexSet<&'static str>,
    predicates: IndexSet<String>,
    functions: IndexSet<String>,
    actions: Vec<String>,
    /// The initial facts under their predicate or function.
    init: IndexMap<String, Vec<String>>,
    /// Their length in bytes.
    size: usize,
    /// Whether robots act only while they are `on-shift`.
    pub has_shifts: bool,
    /// The objects that actions name, which must be constants of the domain.
    pub constants: BTreeSet<String>,
}

#[derive(Default)]
pub(super) struct Goal {
    pub parts: Vec<String>,
    /// The terms of the metric, whose sum is the reward that a plan forgoes.
    pub penalties: Vec<String>,
}

/// A durative action. Its conditions and effects include their `at start`, `over all` or `at end`.
pub(super) struct Action {
    pub comment: String,
    pub name: String,
    pub parameters: String,
    pub duration: String,
    pub conditions: Vec<String>,
    pub effects: Vec<String>,
}

pub(super) fn at_start(formula: impl AsRef<str>) -> String {
    format!("(at start {})", formula.as_ref())
}

pub(super) fn over_all(formula: impl AsRef<str>) -> String {
    format!("(over all {})", formula.as_ref())
}

pub(super) fn at_end(formula: impl AsRef<str>) -> String {
    format!("(at end {})", formula.as_ref())
}

impl Pddl {
    pub(crate) fn require(&mut self, requirements: &[&'static str]) {
        self.requirements.extend(requirements);
    }

    pub(crate) fn predicate(&mut self, name: &str, parameters: &str) {
        self.predicates.insert(format!("({name} {parameters})"));
    }

    pub(crate) fn function(&mut self, name: &str, parameters: &str) {
        self.functions.insert(format!("({name} {parameters})"));
    }

    pub(crate) fn fact(&mut self, predicate: &str, args: &[&str]) {
        self.initially(predicate, format!("({predicate} {})", args.join(" ")));
    }

    pub fn value(&mut self, function: &str, args: &[&str], value: f64) {
        self.initially(function, format!("(= ({function} {}) {value})", args.join(" ")));
    }

    /// Makes a fact about one object hold from `opens` until `closes`.
    pub(crate) fn window(&mut self, predicate: &str, object: &str, opens: Option<f64>, closes: Option<f64>) {
        self.require(&[":timed-initial-literals"]);
        let fact = format!("({predicate} {object})");
        self.initially(predicate, opens.map_or(fact.clone(), |time| format!("(at {time} {fact})")));
        if let Some(time) = closes {
            self.initially(predicate, format!("(at {time} (not {fact}))"));
        }
    }

    fn initially(&mut self, group: &str, item: String) {
        if !self.is_too_large() {
            self.size += item.len();
            self.init.entry(group.to_owned()).or_default().push(item);
        }
    }

    pub(crate) fn init(&self) -> impl Iterator<Item = &String> {
        self.init.values().flatten()
    }

    /// Whether no parser would read the problem. Further facts are then dropped.
    pub(crate) fn is_too_large(&self) -> bool {
        self.size > MAX_SOURCE_BYTES
    }

    /// Adds an action that keeps these robots at `?p`, and from doing anything else there. Moves need no such condition, since a
    /// robot that moves is at no place.
    pub(crate) fn stationary_action(&mut self, mut action: Action, robots: &[impl AsRef<str>]) {
        let (mut conditions, mut effects) = (Vec::new(), Vec::new());
        for robot in robots.iter().map(AsRef::as_ref) {
            let free = format!("(robot-free {robot})");
            conditions.extend([over_all(format!("(robot-at {robot} ?p)")), at_start(&free)]);
            effects.extend([at_start(format!("(not {free})")), at_end(&free)]);
        }
        action.conditions.splice(..0, conditions);
        action.effects.splice(..0, effects);
        self.action(action, robots);
    }

    /// Adds an action of these robots.
    pub fn action(&mut self, action: Action, robots: &[impl AsRef<str>]) {
        let Action { comment, name, parameters, duration, mut conditions, effects } = action;
        if self.has_shifts {
            conditions.extend(robots.iter().map(|robot| over_all(format!("(on-shift {})", robot.as_ref()))));
        }
        let (conditions, effects) = (conditions.join("\n      "), effects.join("\n      "));
        self.actions.push(format!(
            "  ; {comment}\n  (:durative-action {name}\n    :parameters ({parameters})\n    :duration (= ?duration \
             {duration})\n    :condition (and\n      {conditions})\n    :effect (and\n      {effects}))"
        ));
    }

    pub(crate) fn verbatim_action(&mut self, text: &str) {
        self.actions.push(text.to_owned());
    }

    /// `types` and `objects` pair each name with its type.
    pub fn domain(&self, types: &[(String, String)], objects: &[(String, String)]) -> String {
        let mut requirements = Vec::from_iter(self.requirements.iter().copied());
        // As the last one, it leaves the domain together with the action for a lost robot.
        requirements.sort_by_key(|requirement| *requirement == ":conditional-effects");
        let requirements = requirements.join(" ");
        let mut text =
            String::from("; What the robots can do. Distances are in metres, and times are in seconds.\n");
        let _ = write!(
            text,
            "(define (domain site)\n  (:requirements {requirements})\n  (:types{})\n",
            typed(types.iter())
        );
        if !self.constants.is_empty() {
            let constants = objects.iter().filter(|(name, _)| self.constants.contains(name));
            let _ = writeln!(text, "  (:constants{})", typed(constants));
        }
        for (section, items) in [("predicates", &self.predicates), ("functions", &self.functions)] {
            let _ = writeln!(
                text,
                "  (:{section}\n    {})",
                Vec::from_iter(items.iter().map(String::as_str)).join("\n    ")
            );
        }
        format!("{text}\n{})\n", self.actions.join("\n\n"))
    }

    pub fn problem(&self, objects: &[(String, String)], goal: &Goal) -> String {
        let objects = typed(objects.iter().filter(|(name, _)| !self.constants.contains(name)));
        let init =
            String::from_iter(self.init.values().map(|items| wrapped(items.iter().map(String::as_str))));
        let metric = match &goal.penalties[..] {
            [] => String::new(),
            [only] => format!("{METRIC} {only})"),
            terms => format!("{METRIC} (+{}))", wrapped(terms.iter().map(String::as_str))),
        };
        let goal = wrapped(goal.parts.iter().map(String::as_str));
        format!(
            "; The places, robots and objects, and the initial state.\n(define (problem jobs) (:domain site)\n  \
             (:objects{objects})\n  (:init{init})\n  ; One fact for each job. An instruction or --goal takes the \
             place of this goal.\n  (:goal (and{goal})){metric})\n"
        )
    }
}

/// Indented lines, each of which begins with a line break.
fn wrapped<'a>(items: impl Iterator<Item = &'a str>) -> String {
    let (mut text, mut column) = (String::new(), LINE_WIDTH);
    for item in items {
        if column + 1 + item.len() > LINE_WIDTH {
            text.push_str("\n   ");
            column = 3;
        }
        text.extend([" ", item]);
        column += 1 + item.len();
    }
    text
}

/// A typed list, with the names of each type together.
fn typed<'a>(names: impl Iterator<Item = &'a (String, String)>) -> String {
    let mut by_type: IndexMap<&str, Vec<&str>> = IndexMap::new();
    for (name, kind) in names {
        by_type.entry(kind).or_default().push(name);
    }
    by_type.into_iter().map(|(kind, names)| format!("{} - {kind}", wrapped(names.into_iter()))).collect()
}
