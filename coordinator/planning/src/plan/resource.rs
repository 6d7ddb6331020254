//! What steps contend for, and how.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;

/// What steps can contend for. `A` identifies an atom, by its names or by its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Resource<A = GroundAtom> {
    /// A fact or a number.
    Atom(A),
    Robot(usize),
    /// All derived facts together.
    Derived,
}

/// How a step uses a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mode {
    Read,
    Add,
    Delete,
    /// Increases and decreases commute.
    Shift,
    Exclusive,
}

impl Mode {
    pub const ALL: [Mode; 5] = [Mode::Read, Mode::Add, Mode::Delete, Mode::Shift, Mode::Exclusive];

    pub(crate) fn conflicts(self, other: Mode) -> bool {
        self != other || self == Mode::Exclusive
    }
}

pub(crate) type Accesses<A = GroundAtom> = BTreeSet<(Resource<A>, Mode)>;

/// What a step of an earlier plan still uses.
pub(crate) struct Occupation {
    /// The time from the plan's start to that step's end.
    pub left: f64,
    pub accesses: Accesses,
}
