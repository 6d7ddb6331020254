//! The data that the grammar passes from clause to clause: the [`Scope`] is the context in which a clause is
//! read, and the [`Effects`] are the goals and prohibitions that it asks for. They are not PDDL effects.
//!
//! A `Group` is the objects of a noun phrase, and an `Act` is a clause with its phrases resolved. A *sample*
//! is the provisional object for a choice such as "any cellar".

use std::collections::BTreeSet;
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::acts::Act;
use super::group::Group;
use super::tree::{Cost, Node};
use crate::Note;
use crate::world::forbidden::Forbidden;

/// What has been said before a clause.
#[derive(Clone, Debug, Default)]
pub struct Scope {
    /// What pronouns may stand for, the likeliest first.
    pub referents: Vec<Group>,
    /// How many `referents` are from the last clause.
    pub recent: usize,
    pub mentioned: BTreeSet<Name>,
    /// The robots that were addressed.
    pub agent: Option<Group>,
    pub previous: Option<Rc<Act>>,
    /// The clauses so far that are to be carried out.
    pub earlier: Rc<[Rc<Effects>]>,
    /// The clause follows the previous one in time, or takes its place.
    pub is_sequel: bool,
    pub is_correction: bool,
    /// Objects that a phrase such as "two kegs" takes only if no others are left.
    pub untouched: BTreeSet<Name>,
    /// The exception that leads the sentence: "apart from keg 1, …".
    pub exception: Option<Rc<Node>>,
    /// The group from which an exception is made.
    pub within: Option<Vec<Name>>,
    /// Which candidate to take where the words leave a choice.
    pub pick: usize,
    /// The parser is only asking whether the phrase can mean anything.
    pub is_trial: bool,
    pub is_test: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Goal {
    pub condition: Condition,
    pub robots: Vec<Name>,
    /// Goals of one clause are reached in the order of their stages.
    pub stage: usize,
    /// It comes from a plural, from which a later clause may take it out.
    pub is_described: bool,
    /// Its objects for which the allocation may take others.
    pub choices: Vec<Choice>,
}

/// An object of a goal for which others would do.
#[derive(Clone, Debug, PartialEq)]
pub struct Choice {
    pub sample: Name,
    /// All objects that would do, the sample included, in the order of the phrase.
    pub options: Vec<Name>,
    /// It is the robot that goes, and not the destination.
    pub is_robot: bool,
    /// The phrase asks for the nearest, so keeping the sample may be wrong, and not merely narrower.
    pub is_nearest: bool,
}

/// What a clause comes to.
#[derive(Clone, Debug, Default)]
pub struct Effects {
    pub goals: Vec<Goal>,
    pub forbidden: Vec<Forbidden>,
    /// Conditions that hold now, and must hold at all times.
    pub invariants: Vec<Condition>,
    /// Goals that no plural may be taken to include. Nor may it include goals about the `untouched` objects.
    pub unwanted: Vec<Condition>,
    pub untouched: Vec<Name>,
    /// Robots that are not to work, unless another clause gives them work.
    pub idle: Vec<Name>,
    /// The objects for which any other of their kind would do.
    pub arbitrary: Vec<Name>,
    pub notes: Vec<Note>,
    /// Why the user has to confirm it.
    pub doubts: Vec<String>,
    pub referents: Vec<Group>,
    pub act: Option<Rc<Act>>,
    pub cost: Cost,
}

impl Effects {
    pub(crate) fn absorb(&mut self, other: Effects, stage: usize) {
        self.goals.extend(other.goals.into_iter().map(|goal| Goal { stage: goal.stage + stage, ..goal }));
        self.forbidden.extend(other.forbidden);
        self.invariants.extend(other.invariants);
        self.unwanted.extend(other.unwanted);
        self.untouched.extend(other.untouched);
        self.idle.extend(other.idle);
        self.arbitrary.extend(other.arbitrary);
        self.notes.extend(other.notes);
        self.doubts.extend(other.doubts);
        self.referents = other.referents;
        self.act = other.act.or(self.act.take());
        self.cost += other.cost;
    }

    pub fn means(&self, other: &Effects) -> bool {
        let goals = |it: &Effects| {
            Vec::from_iter(it.goals.iter().map(|it| (it.condition.clone(), it.robots.clone(), it.stage)))
        };
        goals(self) == goals(other)
            && (&self.forbidden, &self.invariants, &self.idle)
                == (&other.forbidden, &other.invariants, &other.idle)
    }

    pub(crate) fn next_stage(&self) -> usize {
        self.goals.iter().map(|goal| goal.stage + 1).max().unwrap_or(0)
    }
}
