//! The grammar's steps as wishes, and as plain commands.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Term};

use super::scene::STATES;
use crate::household::built_in::commands::plain_command;
use crate::household::built_in::descriptions::FOOD;
use crate::household::built_in::nouns::nouns;
use crate::household::built_in::reading::{Count, Reading, Wish};
use crate::household::built_in::room::{Room, spaced};
use crate::household::built_in::sequence::{Stage, join};
use crate::household::built_in::states::states_of;
use crate::household::built_in::text::listed;
use crate::world::Step;

/// What a step asks of one object.
#[derive(Clone, PartialEq)]
enum Change {
    State(&'static str),
    Place(String),
}

pub struct Steps<'a> {
    pub text: &'a str,
    pub room: &'a Room<'a>,
    pub team: &'a [String],
    pub all: &'a [Step],
    /// The objects for which any other of their type would do.
    pub arbitrary: &'a BTreeSet<Name>,
}

impl Steps<'_> {
    /// `None` if a step asks for what the scene does not allow, or sends a robot somewhere.
    pub fn reading(&self) -> Option<Reading> {
        let mut stages = Vec::new();
        let mut stage_of = Vec::new();
        for alike in self.all.chunk_by(|one, other| self.are_alike(one, other)) {
            let after = Vec::from_iter(alike[0].after.iter().map(|step| stage_of[*step]));
            stage_of.extend(alike.iter().map(|_| stages.len()));
            let reading = Reading { wishes: self.wishes(alike)?, ..Reading::default() };
            stages.push(Stage { reading, then: false, after });
        }
        Some(Reading { plain: true, ..join(stages, self.room) }).filter(|it| !it.wishes.is_empty())
    }

    /// The steps of some clauses as plain commands, with the objects' own names.
    pub(crate) fn commands(&self, is_own: impl Fn(&Step) -> bool) -> Option<String> {
        let first = self.all.iter().position(&is_own)?;
        let own = Vec::from_iter(self.all.iter().filter(|step| is_own(step)).cloned());
        let mut text = String::new();
        for alike in own.chunk_by(|one, other| self.are_alike(one, other)) {
            let objects: Option<Vec<_>> =
                alike.iter().map(|step| Some(self.noun(&self.change(step)?.0))).collect();
            let objects = objects?.join(" and ");
            let command = match self.change(&alike[0])?.1 {
                Change::State(state) => plain_command(state)?.replace('X', &objects),
                Change::Place(place) => format!("put {objects} in {}", self.noun(&place)),
            };
            if !text.is_empty() {
                text.push_str(if alike[0].after.iter().any(|step| *step >= first) {
                    ", then "
                } else {
                    ", and "
                });
            }
            if let [robot] = &alike[0].robots[..] {
                text.push_str(&format!("{robot}, "));
            }
            text.push_str(&command);
        }
        Some(text)
    }

    /// Words that mean an object, or any of its type if that will do.
    pub(crate) fn noun(&self, object: &str) -> String {
        match self.general(object) {
            kind if kind == object => kind,
            kind => format!("the {}", spaced(kind.trim_end_matches("Basin"))),
        }
    }

    /// Whether one clause asks the same of two objects of a type.
    fn are_alike(&self, one: &Step, other: &Step) -> bool {
        let wanted =
            |step| self.change(step).map(|(object, change)| (self.room.kind_of(&object).to_owned(), change));
        (&one.text, &one.after, &one.robots) == (&other.text, &other.after, &other.robots)
            && wanted(one) == wanted(other)
    }

    fn change(&self, step: &Step) -> Option<(String, Change)> {
        let (atom, is_set) = match &step.goal {
            Condition::Not(inner) => (inner.as_ref(), false),
            Condition::Exists(_, inner) => (inner.as_ref(), true),
            other => (other, true),
        };
        let Condition::Atom(atom) = atom else { return None };
        let (object, change) = match (atom.predicate.as_str(), &atom.args[..], is_set) {
            ("in", [object, Term::Constant(place)], true) => (object, Change::Place(place.to_string())),
            ("discarded", [object], true) => (object, Change::Place("GarbageCan".to_owned())),
            ("rehomed", [object @ Term::Constant(name)], true) => (object, Change::Place(self.home(name)?)),
            ("holding", [_, object], true) => (object, Change::State("held")),
            (predicate, [object], _) => {
                let (_, set, unset) = STATES.iter().find(|(name, ..)| *name == predicate)?;
                (object, Change::State(if is_set { set } else { unset }))
            }
            _ => return None,
        };
        let Term::Constant(object) = object else { return None };
        let object = object.as_str();
        let applies = match &change {
            Change::Place(place) => self.room.affords(place, "receptacle"),
            // To switch a burner is to switch its knob.
            Change::State("on" | "off") if self.room.kind_of(object) == "StoveBurner" => false,
            Change::State(state) => {
                !state.is_empty() && states_of(state).keys().all(|it| self.room.has(object, it))
            }
        };
        applies.then(|| (object.to_owned(), change))
    }

    /// The type of place where an object is put away.
    fn home(&self, object: &Name) -> Option<String> {
        let kind = self.room.kind_of(object.as_str());
        let homes: &[&str] = if listed(FOOD, kind) { &["Fridge"] } else { &["Drawer", "Cabinet", "Shelf"] };
        let takes_it = |home: &&&str| !self.room.all(home).is_empty() && self.room.accepts(home, kind);
        homes.iter().find(takes_it).map(|home| (*home).to_owned())
    }

    /// The objects of a type that any step is about.
    fn used(&self, kind: &str) -> BTreeSet<&Name> {
        let terms = self.all.iter().flat_map(|step| lamma_pddl::terms(&step.goal));
        let objects =
            terms.filter_map(|term| if let Term::Constant(object) = term { Some(object) } else { None });
        objects.filter(|object| self.room.kind_of(object.as_str()) == kind).collect()
    }

    /// An object's type, if it has no other objects or the choice is the planner's.
    fn general(&self, object: &str) -> String {
        let kind = self.room.kind_of(object);
        let is_open = self.arbitrary.contains(&Name::new(object)) && self.used(kind).len() == 1;
        if is_open || self.room.all(kind).len() == 1 { kind } else { object }.to_owned()
    }

    fn wishes(&self, alike: &[Step]) -> Option<Vec<Wish>> {
        let changes: Vec<_> = alike.iter().map(|step| self.change(step)).collect::<Option<_>>()?;
        let (step, (object, change)) = (&alike[0], &changes[0]);
        let kind = self.room.kind_of(object);
        let mut wish = Wish::new(kind);
        match change {
            Change::State(state) => wish.states = states_of(state),
            Change::Place(place) if self.room.accepts(place, kind) => wish.place = Some(self.general(place)),
            // The network may know a way: "put the egg on the stove" needs a pan.
            Change::Place(_) => return None,
        }
        wish.robots =
            (0..self.team.len()).filter(|at| step.robots.contains(&Name::from(&self.team[*at]))).collect();
        let start = self.text.find(&step.text).unwrap_or(0);
        let noun = nouns(&step.text).into_iter().find(|noun| noun.candidates(self.room).contains(&kind));
        wish.said = vec![start + noun.map_or(0, |noun| noun.span.end - 1)];

        let are_arbitrary = changes.iter().all(|(object, _)| self.arbitrary.contains(&Name::from(object)));
        Some(match alike.len() {
            count @ 2.. if count == self.room.all(kind).len() => vec![Wish { count: Count::All, ..wish }],
            count @ 2.. if are_arbitrary && count == self.used(kind).len() => {
                vec![Wish { count: Count::Some(count), ..wish }]
            }
            _ => changes
                .iter()
                .map(|(object, _)| Wish { kind: self.general(object), ..wish.clone() })
                .collect(),
        })
    }
}
