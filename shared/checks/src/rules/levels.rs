//! A check of a world's *levels*: the numbers that stand for a resource, such as a charge or a payload. It warns if one
//! is used without being compared, is compared but never used up, takes room that no action gives back, or is
//! unloaded and does not fall.
//!
//! A `Schema` is an action's conditions and effects. A *position* is a fact that says where a robot or a load is.

use std::collections::BTreeSet;

use lamma_pddl::ast::{ArithmeticOp, AssignOp, Comparison, Condition, Decimal, FunctionTerm, NumericExpr};
use lamma_pddl::{Name, reads};
use lamma_world::Check;

use crate::harm::Harm;
use crate::positions::{Placed, Positions};
use crate::schema::{Schema, Update};
use crate::site::Site;
use crate::warning::Warnings;

#[derive(Clone, Copy, PartialEq)]
enum Direction {
    Up,
    Down,
}

impl Direction {
    fn reversed_if(self, is_reversed: bool) -> Direction {
        if (self == Direction::Up) == is_reversed { Direction::Down } else { Direction::Up }
    }
}

/// An action's comparison of a number.
struct Limit<'a> {
    schema: &'a Schema<'a>,
    term: &'a FunctionTerm,
    /// The other side of the comparison.
    bound: &'a NumericExpr,
    /// The way in which the number has to move for the comparison to fail.
    towards: Direction,
}

/// An action's change of a number.
struct Step<'a> {
    schema: &'a Schema<'a>,
    update: &'a Update<'a>,
    /// `None` for an assignment.
    direction: Option<Direction>,
}

/// Every use of one function.
struct Level<'a> {
    positions: &'a Positions<'a>,
    limits: Vec<Limit<'a>>,
    steps: Vec<Step<'a>>,
    /// Whether a duration or the change of some number depends on it.
    is_in_formula: bool,
}

pub(super) fn check(site: &Site<'_>, positions: &Positions<'_>, found: &mut Warnings<'_>) {
    let updates = site.schemas.iter().flat_map(|schema| &schema.updates);
    let in_rules = site.world.task.domain.axioms.iter().flat_map(|axiom| axiom.body.leaves()).flat_map(reads);
    let in_rules = BTreeSet::from_iter(in_rules.map(|(name, _)| name));
    for function in BTreeSet::from_iter(updates.map(|update| &update.target.function)) {
        let Some(level) = Level::of(site, positions, function).filter(|_| !in_rules.contains(function))
        else {
            continue;
        };
        if !site.wanted.contains(function) || !level.limits.is_empty() {
            level.check_is_compared(site.wanted.contains(function), found);
        }
        level.check_is_used_up(found);
        level.check_is_given_back(found);
        level.check_is_emptied(site, found);
    }
}

impl<'a> Level<'a> {
    /// Collects the uses of a function. `None` if the direction of some use is unknown, as in an equation.
    fn of(site: &'a Site<'a>, positions: &'a Positions<'a>, function: &Name) -> Option<Self> {
        let is_in_formula = site.is_in_formula(function);
        let mut level = Level { positions, limits: Vec::new(), steps: Vec::new(), is_in_formula };
        for schema in &site.schemas {
            for test in &schema.tests {
                let Condition::Compare(op, left, right) = test.leaf else { continue };
                let is_upper = matches!(op, Comparison::Less | Comparison::LessEqual) == test.holds;
                let sides = occurrences(left, false).into_iter().chain(occurrences(right, true));
                for (term, is_negated) in sides.filter(|(term, _)| term.function == *function) {
                    if *op == Comparison::Equal {
                        return None;
                    }
                    level.limits.push(Limit {
                        schema,
                        term,
                        bound: if left.functions().contains(&term) { right } else { left },
                        towards: Direction::Up.reversed_if(is_upper == is_negated),
                    });
                }
            }
            for update in schema.updates.iter().filter(|update| update.target.function == *function) {
                let is_negative = matches!(update.value, NumericExpr::Number(number) if number.value() < 0.0);
                let direction = match update.op {
                    AssignOp::Increase => Some(Direction::Up.reversed_if(is_negative)),
                    AssignOp::Decrease => Some(Direction::Down.reversed_if(is_negative)),
                    AssignOp::Assign if !update.value.functions().contains(&update.target) => None,
                    AssignOp::Assign | AssignOp::ScaleUp | AssignOp::ScaleDown => return None,
                };
                level.steps.push(Step { schema, update, direction });
            }
        }
        Some(level)
    }

    fn limit_in(&self, schema: &Schema<'_>, towards: Direction) -> Option<&Limit<'a>> {
        self.limits.iter().find(|limit| std::ptr::eq(limit.schema, schema) && limit.towards == towards)
    }

    /// The position that the action fills, or leaves, at the place or robot that the number belongs to.
    fn position_at(
        &self,
        schema: &'a Schema<'a>,
        term: &FunctionTerm,
        is_filled: bool,
    ) -> Option<Placed<'a>> {
        self.positions
            .changed(schema, is_filled)
            .find(|placed| !term.args.is_empty() && placed.is_at(&term.args))
    }

    fn is_own_move(&self, schema: &Schema<'_>, term: &FunctionTerm) -> bool {
        self.positions.is_move(schema) && schema.actor.as_ref().is_some_and(|actor| term.args.contains(actor))
    }

    fn check_is_compared(&self, is_wanted: bool, found: &mut Warnings<'_>) {
        // A count such as a payload has an upper limit, and falling to zero needs no test.
        let is_count = self.limits.iter().any(|limit| limit.towards == Direction::Up);
        let has_lower_limit = self.limits.iter().any(|limit| limit.towards == Direction::Down);
        // A count of loads that only sets the speed, or the use of fuel, needs no limit.
        let limits_room = self.limits.is_empty() && !self.is_in_formula
            || self.limits.iter().any(|limit| self.position_at(limit.schema, limit.term, true).is_some());
        for Step { schema, update, direction } in self.steps.iter().filter(|step| step.update.is_certain) {
            let Some(direction) = *direction else { continue };
            let (target, value) = (update.target, update.value);
            let is_given_back = |step: &Step<'a>| {
                step.direction != Some(direction)
                    && self.position_at(step.schema, step.update.target, false).is_some()
            };
            let takes_room =
                self.position_at(schema, target, true).is_some() && self.steps.iter().any(is_given_back);
            let uses_up = direction == Direction::Down
                && self.position_at(schema, target, false).is_none()
                && (self.is_own_move(schema, target) || !is_count)
                && (has_lower_limit || !is_wanted);
            let is_compared = match takes_room {
                true => self.limits.iter().any(|limit| std::ptr::eq(limit.schema, *schema)),
                false => self.limit_in(schema, direction).is_some(),
            };
            if is_compared || !(if takes_room { limits_room } else { uses_up }) {
                continue;
            }
            let level = NumericExpr::Function(target.clone());
            // The limit that another action keeps, or else a single load.
            let is_known = |limit: &&Limit<'_>| {
                limit.towards == Direction::Up
                    && limit
                        .bound
                        .functions()
                        .iter()
                        .flat_map(|it| &it.args)
                        .all(|arg| target.args.contains(arg))
            };
            let most = self.limits.iter().find(is_known).map_or(value, |limit| limit.bound);
            let excess = match direction {
                Direction::Down => Condition::Compare(Comparison::Less, level, zero()),
                Direction::Up => Condition::Compare(Comparison::Greater, level, most.clone()),
            };
            let (verb, result, test) = match direction {
                Direction::Down => ("lowers", "can fall below zero", format!("(>= {target} {value})")),
                Direction::Up => ("raises", "has no limit", format!("(<= (+ {target} {value}) LIMIT)")),
            };
            let problem =
                format!("`{}` {verb} {target} without checking its value, so it {result}", schema.name);
            let remedy = schema.add_to_condition("at start", &test);
            let harm = Harm::of(schema).then([excess]).showing(target);
            found.suspect(&harm, Check::ResourceNotRequired, schema.at(&target.function), problem, remedy);
        }
    }

    fn check_is_used_up(&self, found: &mut Warnings<'_>) {
        for Limit { schema, term, bound, towards } in &self.limits {
            let own = self.steps.iter().find(|step| std::ptr::eq(step.schema, *schema));
            let is_use = self.is_own_move(schema, term) || self.position_at(schema, term, true).is_some();
            // An action that refills the number tests that there is room in it, which does not consume it. An action
            // that needs an amount and then adds the same amount has the wrong sign.
            let is_reversed = own.is_some_and(|step| {
                *towards == Direction::Down
                    && step.direction == Some(Direction::Up)
                    && step.update.value == *bound
            });
            let is_consumer = is_use
                || is_reversed
                || own.is_none() && self.limits.len() == 1 && self.is_refilled_actor(schema, term);
            let is_used_up = self.steps.iter().any(|step| step.direction == Some(*towards));
            if !is_consumer || is_used_up || own.is_some_and(|step| step.direction.is_none()) {
                continue;
            }
            let (verb, op) =
                if *towards == Direction::Down { ("lowers", "decrease") } else { ("raises", "increase") };
            let problem =
                format!("`{}` checks {term}, but no action {verb} it, so it never runs out", schema.name);
            let (at, remedy) = match own {
                Some(Step { update, .. }) => (update.target, format!("write ({op} {term} {})", update.value)),
                None => (*term, schema.add_to_effect("at start", &format!("({op} {term} AMOUNT)"))),
            };
            let harm = Harm::of(schema).showing(term);
            found.suspect(&harm, Check::ResourceNotTaken, schema.at(&at.function), problem, remedy);
        }
    }

    /// Whether the number is the actor's, and one action's only effect is to set it, as in filling a tank.
    fn is_refilled_actor(&self, schema: &Schema<'_>, term: &FunctionTerm) -> bool {
        let is_refill = |step: &Step<'_>| step.direction.is_none() && step.schema.changes_only_locks();
        schema.actor.as_ref().is_some_and(|actor| term.args == [actor.clone()])
            && matches!(&self.steps[..], [only] if is_refill(only))
    }

    fn check_is_given_back(&self, found: &mut Warnings<'_>) {
        let [first, ..] = &self.steps[..] else { return };
        let Some(direction) = first.direction else { return };
        let (taker, target) = (first.schema, first.update.target);
        let takes_room = |step: &Step<'a>| {
            step.direction == Some(direction)
                && self.position_at(step.schema, step.update.target, true).is_some()
        };
        let Some(filled) = self.position_at(taker, target, true) else { return };
        if self.limit_in(taker, direction).is_none() || !self.steps.iter().all(takes_room) {
            return;
        }
        let (verb, op) =
            if direction == Direction::Up { ("raises", "decrease") } else { ("lowers", "increase") };
        let problem = format!("`{}` {verb} {target}, but no action restores it", taker.name);
        let remedy =
            format!("add ({op} {target} {}) to the action that deletes {}", first.update.value, filled.atom);
        let harm = Harm::of(taker).showing(target);
        found.suspect(&harm, Check::NeverGivenBack, taker.at(&target.function), problem, remedy);
    }

    /// Warns if a robot's number only rises, up to a limit, although another action counts it into a total.
    fn check_is_emptied(&self, site: &Site<'_>, found: &mut Warnings<'_>) {
        let [first, ..] = &self.steps[..] else { return };
        let only_rises = self.steps.iter().all(|step| step.direction == Some(Direction::Up));
        if !only_rises || self.limit_in(first.schema, Direction::Up).is_none() {
            return;
        }
        let function = &first.update.target.function;
        for schema in &site.schemas {
            let Some(actor) = &schema.actor else { continue };
            // An action that changes a fact or uses a number up may be possible only once, as a final report is.
            let only_counts =
                |update: &Update<'_>| update.op == AssignOp::Increase && update.target.function != *function;
            if !schema.changes_only_locks() || !schema.updates.iter().all(only_counts) {
                continue;
            }
            let load = FunctionTerm { function: function.clone(), args: vec![actor.clone()] };
            let whole = NumericExpr::Function(load.clone());
            let part = self.limit_in(schema, Direction::Down).filter(|limit| *limit.term == load);
            for Update { target, value, .. } in &schema.updates {
                let effect = if **value == whole {
                    format!("(assign {load} 0)")
                } else if part.is_some_and(|limit| limit.bound == *value) {
                    format!("(decrease {load} {value})")
                } else {
                    continue;
                };
                let problem = format!(
                    "`{}` adds {load} to {target} but no action decreases the load, so the same load is \
                    counted repeatedly",
                    schema.name
                );
                let remedy = schema.add_to_effect("at end", &effect);
                let harm = Harm::of(schema)
                    .given([Condition::Compare(Comparison::Greater, whole.clone(), zero())])
                    .showing(&load);
                found.suspect(&harm, Check::ResourceNotTaken, schema.at(&target.function), problem, remedy);
            }
        }
    }
}

fn zero() -> NumericExpr {
    NumericExpr::Number(Decimal("0".to_owned()))
}

/// The numbers in an expression, each with whether the expression falls when it rises. Factors are taken to be positive.
fn occurrences(expression: &NumericExpr, is_negated: bool) -> Vec<(&FunctionTerm, bool)> {
    match expression {
        NumericExpr::Number(_) => Vec::new(),
        NumericExpr::Function(term) => vec![(term, is_negated)],
        NumericExpr::Operation(op, operands) => {
            let is_inverse = matches!(op, ArithmeticOp::Subtract | ArithmeticOp::Divide);
            let is_reversed = |index: usize| is_inverse && (index > 0 || operands.len() == 1);
            let each = operands.iter().enumerate();
            each.flat_map(|(index, operand)| occurrences(operand, is_negated != is_reversed(index))).collect()
        }
    }
}
