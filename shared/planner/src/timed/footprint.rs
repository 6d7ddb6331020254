//! What a happening reads and writes, and which happenings may share a moment ("no moving targets": Fox & Long 2003,
//! section 6).

use std::collections::BTreeSet;

use lamma_pddl::TimedLiteral;
use lamma_pddl::ast::{AssignOp, GroundAtom};
use lamma_pddl::durative::{DURATION, ELAPSED, Moment};

use super::action::{TimedAction, TimedInterpreter};
use super::clock::Ticks;
use crate::interpreter::{GroundCondition, GroundExpr, Outcome, WorldState};
use crate::plan::Literal;

/// What is done with a fact or a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Use {
    /// Reads it at this moment.
    Reads,
    /// Reads it throughout the action.
    Holds,
    /// Makes a fact true.
    Adds,
    /// Makes a fact false.
    Deletes,
    /// Increases or decreases a number: in any order the result is the same.
    Shifts,
    /// Changes a number in another way.
    Sets,
}

impl Use {
    const ALL: [Use; 6] = [Use::Reads, Use::Holds, Use::Adds, Use::Deletes, Use::Shifts, Use::Sets];

    /// Whether it changes the target.
    pub fn writes(self) -> bool {
        !matches!(self, Use::Reads | Use::Holds)
    }

    /// Whether the order of two happenings that use the same target like this matters.
    pub fn clashes(self, other: Use) -> bool {
        (self.writes() || other.writes()) && (self != other || self == Use::Sets)
    }

    pub(super) fn making(holds: bool) -> Use {
        if holds { Use::Adds } else { Use::Deletes }
    }
}

/// A part of the state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Target {
    /// A fact.
    Fact(GroundAtom),
    /// A numeric fluent.
    Number(GroundAtom),
}

impl Target {
    /// Its name and arguments.
    pub fn atom(&self) -> &GroundAtom {
        let (Target::Fact(atom) | Target::Number(atom)) = self;
        atom
    }
}

/// What a happening uses.
pub type Footprint = BTreeSet<(Target, Use)>;

fn has_disjunction(condition: &GroundCondition) -> bool {
    match condition {
        GroundCondition::And(parts) => parts.iter().any(has_disjunction),
        GroundCondition::Or(parts) => parts.len() > 1 || parts.iter().any(has_disjunction),
        GroundCondition::Literal(_) | GroundCondition::Compare(..) => false,
    }
}

/// Whether the order of two steps matters.
pub fn clash(a: &Footprint, b: &Footprint) -> bool {
    // Both are sorted by target.
    let mut own = a.iter().peekable();
    b.iter().any(|(target, how)| {
        while own.next_if(|(other, _)| other < target).is_some() {}
        own.clone().take_while(|(other, _)| other == target).any(|(_, other)| how.clashes(*other))
    })
}

/// Stands for all derived facts: whoever reads one is ordered with whoever writes a premise of any.
pub(super) const DERIVED: &str = "derived facts";

/// The earliest time for each further use of one target.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Release([Ticks; 6]);

impl Release {
    #[inline]
    pub(crate) fn earliest(&self, how: Use) -> Ticks {
        self.0[how as usize]
    }

    /// Invariants hold on open intervals, so they need no separation.
    #[inline]
    pub(crate) fn record(&mut self, how: Use, time: Ticks) {
        for (earliest, next) in self.0.iter_mut().zip(Use::ALL) {
            if how.clashes(next) {
                *earliest = (*earliest).max(time + Ticks::from(how != Use::Holds && next != Use::Holds));
            }
        }
    }
}

impl TimedInterpreter {
    /// What a start or end uses if it happens in `state`. The invariant and continuous effects count for both.
    pub fn footprint(&self, state: &WorldState, action: &TimedAction, at: Moment) -> Footprint {
        self.footprint_in(Some(state), action, at)
    }

    /// Without a state, every conditional effect counts.
    pub(super) fn footprint_in(
        &self,
        state: Option<&WorldState>,
        action: &TimedAction,
        at: Moment,
    ) -> Footprint {
        self.footprint_with(state.filter(|_| !action.reads_duration), state, action, at)
    }

    /// `state` decides the conditional effects, and the static facts of `statics` what the invariant depends on.
    pub(super) fn footprint_with(
        &self,
        state: Option<&WorldState>,
        statics: Option<&WorldState>,
        action: &TimedAction,
        at: Moment,
    ) -> Footprint {
        let mut uses = self.discrete_footprint(state, action, at);
        if let Some(during) = &action.during {
            self.depends_on(statics, &during.precondition, Use::Holds, &mut uses);
            during.effects.iter().for_each(|effect| writes(&effect.outcome, Use::Holds, &mut uses));
        }
        self.with_derived(uses)
    }

    /// What an action's conditions mention only in disjunctions that a static fact makes true. PDDL forbids writing these at
    /// the very moment of the action's start or end, but their values make no difference to it.
    pub(super) fn moot_reads(&self, state: &WorldState, action: &TimedAction) -> Footprint {
        let (mut mentioned, mut needed) = (Footprint::new(), Footprint::new());
        let halves = [Moment::Start, Moment::End].into_iter().filter_map(|at| action.half(at));
        if !halves.clone().any(|half| has_disjunction(&half.precondition)) {
            return mentioned;
        }
        for half in halves {
            reads(&half.precondition, Use::Reads, &mut mentioned);
            self.depends_on(Some(state), &half.precondition, Use::Reads, &mut needed);
            half.effects.iter().for_each(|effect| reads(&effect.condition, Use::Reads, &mut needed));
        }
        mentioned.retain(|used| matches!(used.0, Target::Fact(_)) && !needed.contains(used));
        mentioned
    }

    /// What a condition reads. A disjunction that a static fact makes true depends on nothing else. Otherwise a step with
    /// `(forall (?p) (imply (post-of ?p ?task) (manned ?p)))` would depend on the posts of all other tasks.
    fn depends_on(
        &self,
        state: Option<&WorldState>,
        condition: &GroundCondition,
        how: Use,
        into: &mut Footprint,
    ) {
        let is_settled = |part: &&GroundCondition| {
            let (Some(state), GroundCondition::Literal(Literal { atom, holds })) = (state, part) else {
                return false;
            };
            !self.changing.contains(&atom.predicate)
                && !self.derived.contains(&atom.predicate)
                && state.facts.contains(atom) == *holds
        };
        match condition {
            GroundCondition::And(parts) => {
                parts.iter().for_each(|part| self.depends_on(state, part, how, into))
            }
            GroundCondition::Or(parts) => {
                reads(parts.iter().find(is_settled).unwrap_or(condition), how, into)
            }
            GroundCondition::Literal(_) | GroundCondition::Compare(..) => reads(condition, how, into),
        }
    }

    /// The conditions, duration constraints and discrete effects, which decide whether happenings may be simultaneous.
    pub(super) fn discrete_footprint(
        &self,
        state: Option<&WorldState>,
        action: &TimedAction,
        at: Moment,
    ) -> Footprint {
        let mut uses = Footprint::new();
        for (.., value) in action.bounds.iter().filter(|bound| bound.0 == at) {
            reads_number(value, Use::Reads, &mut uses);
        }
        let Some(half) = action.half(at) else { return uses };
        reads(&half.precondition, Use::Reads, &mut uses);
        for effect in &half.effects {
            reads(&effect.condition, Use::Reads, &mut uses);
            if effect.condition.is_true()
                || state.is_none_or(|state| self.interpreter().holds(state, &effect.condition))
            {
                writes(&effect.outcome, Use::Reads, &mut uses);
            }
        }
        uses
    }

    pub(super) fn literal_footprint(&self, literal: &TimedLiteral) -> Footprint {
        self.with_derived([(Target::Fact(literal.atom.clone()), Use::making(literal.holds))].into())
    }

    fn with_derived(&self, mut uses: Footprint) -> Footprint {
        let indirect = uses.iter().filter_map(|(target, how)| match how.writes() {
            true => self.premises.contains(&target.atom().predicate).then_some(Use::Shifts),
            false => self.derived.contains(&target.atom().predicate).then_some(*how),
        });
        for how in indirect.collect::<Vec<_>>() {
            uses.insert((Target::Fact(GroundAtom { predicate: DERIVED.into(), args: Vec::new() }), how));
        }
        uses
    }
}

fn writes(outcome: &Outcome, operands: Use, into: &mut Footprint) {
    match outcome {
        Outcome::Literal(Literal { atom, holds }) => {
            into.insert((Target::Fact(atom.clone()), Use::making(*holds)));
        }
        Outcome::Assign(op, function, value) => {
            let shifts = matches!(op, AssignOp::Increase | AssignOp::Decrease);
            into.insert((Target::Number(function.clone()), if shifts { Use::Shifts } else { Use::Sets }));
            reads_number(value, operands, into);
        }
    }
}

pub(super) fn reads(condition: &GroundCondition, how: Use, into: &mut Footprint) {
    match condition {
        GroundCondition::And(parts) | GroundCondition::Or(parts) => {
            parts.iter().for_each(|part| reads(part, how, into));
        }
        GroundCondition::Literal(literal) => {
            into.insert((Target::Fact(literal.atom.clone()), how));
        }
        GroundCondition::Compare(_, left, right) => {
            reads_number(left, how, into);
            reads_number(right, how, into);
        }
    }
}

pub(super) fn reads_number(value: &GroundExpr, how: Use, into: &mut Footprint) {
    match value {
        GroundExpr::Number(_) => {}
        GroundExpr::Value(function) if function.predicate == DURATION || function.predicate == ELAPSED => {}
        GroundExpr::Value(function) => {
            into.insert((Target::Number(function.clone()), how));
        }
        GroundExpr::Operation(_, operands) => operands.iter().for_each(|o| reads_number(o, how, into)),
    }
}
