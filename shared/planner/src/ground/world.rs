//! The task as instances see it: what can become true, what numbers there are at first, and what a formula comes to.

use super::literal::Lit;
use super::reach::Reached;
use crate::id_table::{IdTable, Slot, hash_words};
use crate::lifted::{Lifted, LiftedAtom, Role, Term};

/// What a literal comes to.
pub(super) enum Value {
    Constant(bool),
    Open(Lit),
}

/// The reached facts with their numbers as atoms, and the numbers that never change.
pub(super) struct World<'a> {
    pub lifted: &'a Lifted,
    pub reached: &'a Reached,
    /// The number of each predicate's first atom.
    pub base: Vec<u32>,
    pub initial: InitialValues,
}

impl World<'_> {
    /// The atom of a fluent or derived predicate, if it can become true.
    pub(crate) fn atom(&self, predicate: u32, args: &[u32]) -> Option<u32> {
        let role = self.lifted.symbols.predicates[predicate as usize].role;
        if !matches!(role, Role::Fluent | Role::Derived) {
            return None;
        }
        self.reached.relations[predicate as usize].find(args).map(|row| self.base[predicate as usize] + row)
    }

    /// What a literal comes to under a full binding of its variables.
    pub(crate) fn literal(&self, atom: &LiftedAtom, positive: bool, binding: &[u32]) -> Value {
        let mut buffer = [0u32; 16];
        let mut large = Vec::new();
        let args: &[u32] = if atom.args.len() <= buffer.len() {
            for (arg, &term) in buffer.iter_mut().zip(&atom.args) {
                *arg = object(term, binding);
            }
            &buffer[..atom.args.len()]
        } else {
            large.extend(atom.args.iter().map(|&term| object(term, binding)));
            &large
        };
        let relation = &self.reached.relations[atom.predicate as usize];
        match (relation.find(args), self.lifted.symbols.predicates[atom.predicate as usize].role) {
            (None, _) => Value::Constant(!positive),
            (Some(_), Role::Static) => Value::Constant(positive),
            (Some(row), _) => Value::Open(Lit::new(self.base[atom.predicate as usize] + row, positive)),
        }
    }

    /// A goal atom for people.
    pub(crate) fn describe(&self, atom: &LiftedAtom) -> String {
        let explained = &self.lifted.explained;
        if let Some((_, text)) = explained.iter().find(|(predicate, _)| *predicate == atom.predicate) {
            return text.clone();
        }
        let symbols = &self.lifted.symbols;
        let args: String =
            atom.args.iter().map(|&t| format!(" {}", symbols.objects[object(t, &[]) as usize])).collect();
        format!("({}{args})", symbols.predicates[atom.predicate as usize].name)
    }
}

/// The object a term stands for.
pub(super) fn object(term: Term, binding: &[u32]) -> u32 {
    match term {
        Term::Object(object) => object,
        Term::Variable(slot) => binding[slot as usize],
    }
}

/// The numbers that the problem gives at first.
#[derive(Default)]
pub(super) struct InitialValues {
    /// Rows of function and arguments.
    keys: Vec<Vec<u32>>,
    values: Vec<f64>,
    table: IdTable,
}

impl InitialValues {
    pub fn new(lifted: &Lifted) -> Self {
        let mut known = InitialValues::default();
        for (function, args, value) in &lifted.values {
            known.set(*function, args, *value);
        }
        for (id, function) in lifted.symbols.functions.iter().enumerate() {
            // Where nothing is said, costs start at zero.
            if function.name == "total-cost" && function.arity == 0 && known.get(&[id as u32]).is_none() {
                known.set(id as u32, &[], 0.0);
            }
        }
        known
    }

    fn set(&mut self, function: u32, args: &[u32], value: f64) {
        let key: Vec<u32> = std::iter::once(function).chain(args.iter().copied()).collect();
        let hash = hash_words(&key);
        match self.table.find(hash, |id| self.keys[id as usize] == key) {
            Slot::Found(id) => self.values[id as usize] = value,
            Slot::Free(at) => {
                let id = self.values.len() as u32;
                self.keys.push(key);
                self.values.push(value);
                let keys = &self.keys;
                self.table.insert(at, hash, id, |id| hash_words(&keys[id as usize]));
            }
        }
    }

    pub fn get(&self, key: &[u32]) -> Option<f64> {
        match self.table.find(hash_words(key), |id| self.keys[id as usize] == key) {
            Slot::Found(id) => Some(self.values[id as usize]),
            Slot::Free(_) => None,
        }
    }
}
