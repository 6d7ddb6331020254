//! Numbers on ground level: which there are, how they compare, and how operators change them.

use std::collections::HashMap;

use lamma_pddl::ast::AssignOp;

use super::literal::Stretch;
use super::world::World;
use crate::lifted::sign;
use crate::numeric::{Comparison, Expression};

/// Changes a number where its condition held before.
#[derive(Clone, Debug)]
pub(crate) struct GroundNumericEffect {
    pub condition: Stretch,
    pub op: AssignOp,
    pub target: u32,
    pub value: Expression,
}

/// The numbers that change, and what is asked of them.
#[derive(Debug, Default)]
pub(crate) struct Numbers {
    /// The text of each number: `(fuel truck1)`.
    pub names: Vec<String>,
    /// Their values at first; NaN: none.
    pub initial: Vec<f64>,
    ids: HashMap<Vec<u32>, u32>,
    /// Each with the atom that stands for it, and its text.
    pub comparisons: Vec<(u32, Comparison, String)>,
    /// The atom of each comparison, by its text.
    pub atoms: HashMap<String, u32>,
    /// Grouped by operator.
    pub effects: Vec<GroundNumericEffect>,
    /// What to say of numbers without values, noted before anything is simplified away.
    pub missing: Option<String>,
}

impl Numbers {
    /// The number of a function's value under these arguments.
    pub fn number(&mut self, world: &World<'_>, key: Vec<u32>) -> u32 {
        if let Some(&id) = self.ids.get(&key) {
            return id;
        }
        let id = self.initial.len() as u32;
        self.initial.push(world.initial.get(&key).unwrap_or(f64::NAN));
        let symbols = &world.lifted.symbols;
        let mut name = String::from("(");
        name.push_str(symbols.functions[key[0] as usize].name.as_str());
        for &arg in &key[1..] {
            name.push(' ');
            name.push_str(symbols.objects[arg as usize].as_str());
        }
        name.push(')');
        self.names.push(name);
        self.ids.insert(key, id);
        id
    }

    /// What to say of numbers that are asked for, that an action would change, and that never get a value.
    pub(crate) fn warning(&self) -> Option<String> {
        let mut missing = vec![false; self.initial.len()];
        for effect in self.effects.iter().filter(|effect| effect.op != AssignOp::Assign) {
            missing[effect.target as usize] = self.initial[effect.target as usize].is_nan();
        }
        for effect in self.effects.iter().filter(|effect| effect.op == AssignOp::Assign) {
            missing[effect.target as usize] = false;
        }
        let mut names: Vec<&str> = Vec::new();
        for (_, comparison, _) in &self.comparisons {
            comparison.for_each_variable(&mut |number| {
                if std::mem::replace(&mut missing[number as usize], false) {
                    names.push(&self.names[number as usize]);
                }
            });
        }
        let (first, more) = (names.first()?, names.len() - 1);
        let others = if more > 0 { format!(" (and {more} more)") } else { String::new() };
        Some(format!(
            "{first}{others} is used but has no value in `:init`: comparisons with it are false, and \
             actions that increase or decrease it are not applicable"
        ))
    }

    pub fn text(&self, of: &Expression) -> String {
        match of {
            Expression::Constant(value) => value.to_string(),
            Expression::Variable(variable) => self.names[*variable as usize].clone(),
            Expression::Operation(op, parts) => {
                let parts: String = parts.iter().map(|part| format!(" {}", self.text(part))).collect();
                format!("({}{parts})", sign(*op))
            }
        }
    }

    /// Whether an effect has a result wherever its numbers have the values they start with.
    pub(crate) fn is_safe(&self, effect: &GroundNumericEffect) -> bool {
        let mut defined = !effect.value.divides() && effect.op != AssignOp::ScaleDown;
        let mut check = |variable: u32| defined &= !self.initial[variable as usize].is_nan();
        effect.value.for_each_variable(&mut check);
        if effect.op != AssignOp::Assign {
            check(effect.target);
        }
        defined && !effect.value.constant().is_some_and(f64::is_nan)
    }
}
