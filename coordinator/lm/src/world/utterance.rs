//! What the grammar makes of an instruction: one reading, or a question with candidates.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};

use super::meaning::Meaning;
use crate::answer::Clarification;

/// One reading of an instruction.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Utterance {
    /// The work. It has no steps if the instruction only cancels or sets a rule.
    pub mission: Meaning,
    /// The prohibitions and invariants after "from now on". They are not repeated in `mission`.
    pub rule: Option<Meaning>,
    /// The earlier mission that is withdrawn.
    pub cancel: Option<Cancel>,
    /// How long the work is to wait, in the world's time.
    pub start: Option<f64>,
}

/// "Cancel that", "abort tote 5 to bay 3".
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cancel {
    /// The objects that the mission's goals name. Without any, the last mission is meant.
    pub objects: Vec<Name>,
}

/// The mission before this one, for "same for tote 2" and "put it back".
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Earlier {
    /// Its lasting goals.
    pub goals: Vec<Condition>,
    /// The state in which it was given. Facts that name no object of the goals may be left out.
    pub facts: BTreeSet<GroundAtom>,
}

/// The result of reading.
#[derive(Clone, Debug, PartialEq)]
pub enum Heard {
    /// Act on this.
    Sure(Utterance),
    /// Ask first.
    Unsure(Question),
}

/// Why no reading is acted on.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Question {
    /// The question in words. Its own `readings` are empty.
    pub clarification: Clarification,
    /// Up to three candidates, the likeliest first.
    pub readings: Vec<Utterance>,
    /// The instruction reports, withdraws, delays or asks something, so no guess at work should be offered.
    pub is_no_command: bool,
}

/// What an object does in a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// The robot that is to act.
    Agent,
    /// What is moved.
    Theme,
    /// Where it is now.
    Source,
    /// Where it is to go.
    Destination,
    /// A place on the way.
    Via,
    /// A place that is not entered, or a robot that is not used.
    Avoided,
}

/// Words of a sentence that name objects.
#[derive(Clone, Debug, PartialEq)]
pub struct Mention {
    /// In bytes.
    pub span: Range<usize>,
    /// More than one if the words are ambiguous.
    pub objects: Vec<Name>,
}

/// A generated sentence.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// The sentence.
    pub text: String,
    /// Each name in it, with its role.
    pub roles: Vec<(Mention, Role)>,
}
