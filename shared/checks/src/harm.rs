//! What a check fears of an action, as conditions on the states around one of its steps.

use lamma_pddl::ast::{Atom, Condition, FunctionTerm, Term};
use lamma_pddl::{all, not};

use crate::kinds::KindSet;
use crate::schema::Schema;

/// The predicate that holds of a harm's `occupants`. No name in a file has a space.
pub(crate) const OCCUPANT: &str = "an occupant";

/// The conditions may name the action's parameters.
pub(crate) struct Harm<'a> {
    pub schema: &'a Schema<'a>,
    /// What holds when the step starts.
    pub before: Condition,
    pub moment: Moment,
    /// What holds at that moment.
    pub then: Condition,
    /// A number whose values before and then are shown.
    pub number: Option<&'a FunctionTerm>,
    /// The objects of which `OCCUPANT` holds.
    pub occupants: Option<&'a KindSet>,
    /// A harm that is unlikely is sought only with a few robots and loads.
    pub is_likely: bool,
}

#[derive(PartialEq)]
pub(crate) enum Moment {
    /// When the step has ended.
    After,
    /// After any further steps.
    Later,
    /// While the step runs.
    During,
    /// When, while it runs, another robot starts the same action with the same objects for these terms.
    Twice(Vec<Term>),
}

impl<'a> Harm<'a> {
    /// Any step of the action.
    pub fn of(schema: &'a Schema<'a>) -> Self {
        Harm {
            schema,
            before: Condition::TRUE,
            moment: Moment::After,
            then: Condition::TRUE,
            number: None,
            occupants: None,
            is_likely: true,
        }
    }

    pub(crate) fn given(self, before: impl IntoIterator<Item = Condition>) -> Self {
        Harm { before: all(before), ..self }
    }

    pub fn then(self, then: impl IntoIterator<Item = Condition>) -> Self {
        Harm { then: all(then), ..self }
    }

    pub fn at(self, moment: Moment) -> Self {
        Harm { moment, ..self }
    }

    pub(crate) fn showing(self, number: &'a FunctionTerm) -> Self {
        Harm { number: Some(number), ..self }
    }

    pub(crate) fn among(self, occupants: Option<&'a KindSet>) -> Self {
        Harm { occupants, ..self }
    }

    pub(crate) fn unlikely(self) -> Self {
        Harm { is_likely: false, ..self }
    }
}

/// That an atom has this truth value.
pub(crate) fn is(atom: &Atom, holds: bool) -> Condition {
    let condition = Condition::Atom(atom.clone());
    if holds { condition } else { not(condition) }
}
