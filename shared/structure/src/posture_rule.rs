//! One robot's posture in a state, and what a step needs of it and does to it. Both leave the robot's name out.
//!
//! A *posture* is a robot's state beside its place that moves depend on, such as its heading. The exploration of poses
//! applies each [`Rule`] to each [`Posture`], and so needs no whole states.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{AssignOp, GroundAtom};
use lamma_planner::interpreter::{GroundEffect, GroundExpr, Outcome};
use lamma_planner::{GroundAction, GroundCondition, Literal, WorldState};

use crate::postures::{Postures, only};
use crate::world::{anonymous, facts_about};

/// The facts that hold, and the bits of the numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Posture {
    pub facts: BTreeSet<GroundAtom>,
    numbers: BTreeMap<GroundAtom, u64>,
}

impl Posture {
    pub fn of(postures: &Postures, robot: &Name, state: &WorldState) -> Posture {
        let mut posture = Posture::default();
        for (symbol, &at) in &postures.symbols {
            posture.facts.extend(facts_about(state, symbol, at, robot).map(|fact| anonymous(fact, robot)));
            let own = GroundAtom { predicate: symbol.clone(), args: vec![robot.clone()] };
            posture
                .numbers
                .extend(state.values.get(&own).map(|value| (anonymous(&own, robot), value.to_bits())));
        }
        posture
    }

    fn value(&self, expression: &GroundExpr) -> Option<f64> {
        let values = self.numbers.iter().map(|(number, bits)| (number.clone(), f64::from_bits(*bits)));
        expression.value(&values.collect()).ok()
    }

    /// Whether a condition may hold in this posture. A comparison with a number outside the posture counts as true.
    fn meets(&self, condition: &GroundCondition) -> bool {
        match condition {
            GroundCondition::And(parts) => parts.iter().all(|part| self.meets(part)),
            GroundCondition::Or(parts) => parts.iter().any(|part| self.meets(part)),
            GroundCondition::Literal(literal) => self.facts.contains(&literal.atom) == literal.holds,
            GroundCondition::Compare(op, left, right) => {
                self.value(left).zip(self.value(right)).is_none_or(|(left, right)| op.holds(left, right))
            }
        }
    }
}

/// A step, as far as it reads and changes the posture.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Rule {
    pub condition: GroundCondition,
    effects: Vec<GroundEffect>,
}

fn unnamed_number(expression: &GroundExpr, robot: &Name) -> GroundExpr {
    match expression {
        GroundExpr::Number(_) => expression.clone(),
        GroundExpr::Value(number) => GroundExpr::Value(anonymous(number, robot)),
        GroundExpr::Operation(op, operands) => {
            GroundExpr::Operation(*op, operands.iter().map(|it| unnamed_number(it, robot)).collect())
        }
    }
}

fn unnamed(condition: &GroundCondition, robot: &Name) -> GroundCondition {
    let all = |parts: &[GroundCondition]| parts.iter().map(|part| unnamed(part, robot)).collect();
    match condition {
        GroundCondition::And(parts) => GroundCondition::And(all(parts)),
        GroundCondition::Or(parts) => GroundCondition::Or(all(parts)),
        GroundCondition::Literal(it) => {
            GroundCondition::Literal(Literal { atom: anonymous(&it.atom, robot), ..*it })
        }
        GroundCondition::Compare(op, left, right) => {
            GroundCondition::Compare(*op, unnamed_number(left, robot), unnamed_number(right, robot))
        }
    }
}

impl Rule {
    /// What a condition asks of a robot's posture.
    pub(crate) fn asking(postures: &Postures, robot: &Name, condition: &GroundCondition) -> Rule {
        let condition = unnamed(&only(condition, &|leaf| postures.is_tested_by(leaf)), robot);
        Rule { condition, effects: Vec::new() }
    }

    pub fn of(postures: &Postures, robot: &Name, action: &GroundAction) -> Rule {
        let own = |condition| Rule::asking(postures, robot, condition).condition;
        let effects = action.effects.iter().filter_map(|effect| {
            let outcome = match &effect.outcome {
                Outcome::Literal(it) if postures.has(&it.atom.predicate) => {
                    Outcome::Literal(Literal { atom: anonymous(&it.atom, robot), ..*it })
                }
                Outcome::Assign(op, number, value) if postures.has(&number.predicate) => {
                    Outcome::Assign(*op, anonymous(number, robot), unnamed_number(value, robot))
                }
                _ => return None,
            };
            Some(GroundEffect { condition: own(&effect.condition), outcome })
        });
        Rule { effects: effects.collect(), condition: own(&action.precondition) }
    }

    /// The posture after the step; `None` if `before` does not allow the step.
    pub fn after(&self, before: &Posture) -> Option<Posture> {
        let mut after = before.meets(&self.condition).then(|| before.clone())?;
        let mut added = Vec::new();
        for effect in self.effects.iter().filter(|effect| before.meets(&effect.condition)) {
            match &effect.outcome {
                Outcome::Literal(Literal { atom, holds: true }) => added.push(atom.clone()),
                Outcome::Literal(Literal { atom, holds: false }) => drop(after.facts.remove(atom)),
                Outcome::Assign(op, number, amount) => {
                    let (old, amount) =
                        (after.numbers.get(number).copied().map(f64::from_bits), before.value(amount)?);
                    let new = match op {
                        AssignOp::Assign => amount,
                        AssignOp::Increase => old? + amount,
                        AssignOp::Decrease => old? - amount,
                        AssignOp::ScaleUp => old? * amount,
                        AssignOp::ScaleDown => old? / amount,
                    };
                    // Adding 0.0 turns -0.0 into 0.0, so that equal numbers have equal bits.
                    after.numbers.insert(number.clone(), (new + 0.0).to_bits());
                }
            }
        }
        after.facts.extend(added);
        Some(after)
    }
}
