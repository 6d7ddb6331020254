//! Choices that are left to the allocation: which robot goes, and to which of several places.
//!
//! The grammar reads a clause with one *sample*, a provisional object, for each choice, so that pronouns,
//! order and prohibitions have an object to work with. When the mission is complete, the goal is *widened* to
//! all options with `exists` or `or`, unless something else has come to depend on the sample.

use std::collections::BTreeSet;
use std::rc::Rc;

use lamma_pddl::ast::{Atom, Condition, Term, TypedName};
use lamma_pddl::{Name, terms, with_object};

use super::acts::Act;
use super::group::Count;
use super::mission::{Clause, Doubt, Mission};
use super::scope::{Choice, Goal};
use super::world::World;
use crate::Note;
use crate::reading::assumption::Assumption;
use crate::world::words::words;

pub const NEAREST: &str = "I cannot tell which is nearest: specify it by name";

/// The most alternatives that a goal lists one by one. With more, its read-back and its bids would grow too large.
const MOST_OPTIONS: usize = 256;

/// The note on objects that are taken where others would do.
pub fn taken_note(objects: &str) -> Note {
    Assumption::OpenChoice.note(format!("{objects} taken"))
}

/// Whether a condition has an object, in a fact or in a number.
fn names(condition: &Condition, object: &Name) -> bool {
    terms(condition).any(|term| matches!(term, Term::Constant(name) if name == object))
}

/// The objects of a clause's goals: for each argument those that fit, and for each goal those that are taken.
pub struct Selection<'a> {
    pub candidates: &'a [Vec<Name>],
    pub tuples: &'a [Vec<Name>],
}

impl Selection<'_> {
    /// Whether an argument says "the nearest", and a goal does not leave that to the allocation.
    pub(crate) fn guesses_nearest(&self, act: &Act, goal: &Goal, tuple: &[Name]) -> bool {
        let is_left = |at: usize| goal.choices.iter().any(|choice| choice.sample == tuple[at]);
        let mut arguments = act.arguments.iter().enumerate();
        arguments.any(|(at, it)| it.group.has("nearest") && self.candidates[at].len() > 1 && !is_left(at))
    }
}

impl World<'_> {
    /// The choices in the goal that a resolved clause (`act`) has for one tuple of objects.
    pub(crate) fn choices(
        &self,
        act: &Act,
        all: &Selection<'_>,
        tuple: &[Name],
        goal: &Condition,
    ) -> Vec<Choice> {
        let [theme, _] = tuple else { return Vec::new() };
        let is_trip = self.mover(goal).as_ref() == Some(theme);
        let is_move = is_trip || self.moved(goal) == Some(theme);
        if !is_move || act.has("respectively") || self.vocabulary.is_household() {
            return Vec::new();
        }
        let choice = |at: usize| {
            let (group, sample) = (&act.arguments[at].group, &tuple[at]);
            let is_robot = at == 0;
            let is_nearest = group.has("nearest");
            let is_free = match is_robot {
                true => is_trip,
                // "All kegs to a cellar" may mean the same one.
                false => is_trip || is_nearest || all.tuples.len() == 1,
            };
            if group.count != Count::Some(1) || group.has("different") || !is_free {
                return None;
            }
            // "Take it to a cellar" asks for a move. A robot that is there already is the first to be there.
            let must_move = group.has("other") || !is_robot && !is_nearest && !act.has("state");
            let is_option =
                |it: &&Name| *it == sample || !must_move || !self.holds(&with_object(goal, sample, it));
            let options = Vec::from_iter(all.candidates[at].iter().filter(is_option).cloned());
            // One robot that visits several places has to be the same for all.
            let is_route = is_robot && all.tuples.iter().filter(|other| other[0] == *sample).count() > 1;
            (options.len() > 1 && !is_route).then(|| Choice {
                sample: sample.clone(),
                options,
                is_robot,
                is_nearest,
            })
        };
        (0..tuple.len()).filter_map(choice).collect()
    }

    /// A goal for any of its options. `None` if it has no choice, or too many options.
    pub(crate) fn widened(&self, goal: &Goal) -> Option<Condition> {
        let Condition::Atom(atom) = &goal.condition else { return None };
        let mut atoms = vec![atom.clone()];
        let mut variables = Vec::new();
        for Choice { sample, options, .. } in &goal.choices {
            let at = atom.args.iter().position(|arg| *arg == Term::Constant(sample.clone()))?;
            let variable = self.variable_for(atom, at, options);
            let terms = match &variable {
                Some(variable) => vec![Term::Variable(variable.name.clone())],
                None => options.iter().cloned().map(Term::Constant).collect(),
            };
            if atoms.len() * terms.len() > MOST_OPTIONS {
                return None;
            }
            let with = |atom: &Atom, term: &Term| {
                let mut atom = atom.clone();
                atom.args[at] = term.clone();
                atom
            };
            atoms = atoms.iter().flat_map(|atom| terms.iter().map(|term| with(atom, term))).collect();
            variables.extend(variable);
        }
        let options = Vec::from_iter(atoms.into_iter().map(Condition::Atom));
        let body = <[Condition; 1]>::try_from(options).map_or_else(Condition::Or, |[only]| only);
        let widened = if variables.is_empty() { body } else { Condition::Exists(variables, Box::new(body)) };
        (!goal.choices.is_empty()).then_some(widened)
    }

    /// A variable for an argument of an atom whose values are exactly these objects, if they are a whole type.
    fn variable_for(&self, atom: &Atom, at: usize, objects: &[Name]) -> Option<TypedName> {
        let vocabulary = self.vocabulary;
        let predicate = vocabulary.domain.predicates.iter().find(|it| it.name == atom.predicate)?;
        let param = predicate.params.get(at)?;
        let types = vocabulary.objects.types.get(objects.first()?)?;
        let narrower = types.iter().map(|kind| TypedName::new(param.name.clone(), kind.clone()));
        let wanted = BTreeSet::from_iter(objects);
        let mut variables = std::iter::once(param.clone()).chain(narrower);
        variables.find(|variable| BTreeSet::from_iter(vocabulary.values(variable)) == wanted)
    }
}

impl Goal {
    /// The robots that are named for the goal once it is widened.
    pub(crate) fn robots_when_widened(&self) -> Vec<Name> {
        if self.choices.iter().any(|choice| choice.is_robot) { Vec::new() } else { self.robots.clone() }
    }

    /// The notes on its samples, which no longer hold once it is widened.
    pub(crate) fn sample_notes(&self) -> impl Iterator<Item = Note> {
        self.choices.iter().map(|choice| taken_note(choice.sample.as_str()))
    }

    fn depends_on(&self, object: &Name) -> bool {
        let is_own_sample = self.choices.iter().any(|choice| choice.sample == *object);
        !is_own_sample && (names(&self.condition, object) || self.robots.contains(object))
    }
}

impl Clause {
    fn depends_on(&self, object: &Name) -> bool {
        let effects = &self.effects;
        effects.goals.iter().any(|goal| goal.depends_on(object))
            || effects.forbidden.iter().any(|ban| ban.args.iter().flatten().any(|it| it == object))
            || effects.invariants.iter().any(|it| names(it, object))
    }
}

impl Mission {
    /// The choices of the clauses that are carried out, each with the index of its clause and with its goal.
    fn choices(&self) -> impl Iterator<Item = (usize, &Goal, &Choice)> {
        let live = self.clauses.iter().enumerate().filter(|(_, clause)| !clause.is_void);
        let goals = live.flat_map(|(at, clause)| clause.effects.goals.iter().map(move |goal| (at, goal)));
        goals.flat_map(|(at, goal)| goal.choices.iter().map(move |choice| (at, goal, choice)))
    }

    /// Whether a clause from this one on, or a condition, is about an object.
    fn depends_on(&self, from: usize, object: &Name) -> bool {
        self.tested.contains(object)
            || self.clauses[from..].iter().any(|it| !it.is_void && it.depends_on(object))
    }

    /// How many choices have a sample on which something depends.
    pub(crate) fn bound_choices(&self) -> usize {
        self.choices().filter(|(at, _, choice)| self.depends_on(*at, &choice.sample)).count()
    }

    /// The options on which something would depend if they were taken as samples.
    pub(crate) fn bound_options(&self) -> BTreeSet<Name> {
        let options =
            self.choices().flat_map(|(at, _, choice)| choice.options.iter().map(move |it| (at, it)));
        options
            .filter(|(at, option)| self.depends_on(*at, option))
            .map(|(_, option)| option.clone())
            .collect()
    }

    /// Whether another goal wants a further robot at the same place. One robot would meet both, were they widened.
    fn has_twin(&self, goal: &Goal, choice: &Choice) -> bool {
        let goals = self.clauses.iter().filter(|it| !it.is_void).flat_map(|it| &it.effects.goals);
        let is_twin = |other: &Goal| {
            let mut robots = other.robots.iter().filter(|robot| **robot != choice.sample);
            robots.any(|robot| with_object(&goal.condition, &choice.sample, robot) == other.condition)
        };
        choice.is_robot && goals.into_iter().any(is_twin)
    }

    /// Whether a later clause chooses in contrast to this one's samples: "…, and keg 2 in a different cellar".
    fn is_contrasted(&self, at: usize) -> bool {
        let mut later = self.clauses[at + 1..].iter().filter(|it| !it.is_void).flat_map(|it| words(&it.text));
        later.any(|word| word.is("different other another separate distinct"))
    }

    /// Keeps to the sample wherever a goal cannot be widened.
    pub(crate) fn settle_choices(&mut self, world: &World<'_>) {
        for at in 0..self.clauses.len() {
            let clause = &self.clauses[at];
            if clause.is_void || clause.effects.goals.iter().all(|goal| goal.choices.is_empty()) {
                continue;
            }
            let mut goals = clause.effects.goals.clone();
            let nearest =
                |goals: &[Goal]| goals.iter().flat_map(|it| &it.choices).filter(|it| it.is_nearest).count();
            for (goal, before) in goals.iter_mut().zip(&clause.effects.goals) {
                goal.choices.retain(|it| !self.depends_on(at, &it.sample) && !self.has_twin(before, it));
                if world.widened(goal).is_none() || self.is_contrasted(at) {
                    goal.choices.clear();
                }
            }
            if nearest(&goals) < nearest(&clause.effects.goals) {
                let text = format!("\"{}\": {NEAREST}", clause.text);
                self.doubts.push(Doubt { text, is_no_command: false });
            }
            Rc::make_mut(&mut self.clauses[at].effects).goals = goals;
        }
    }
}
