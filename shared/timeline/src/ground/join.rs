//! The initial state as relations, and the bindings of a schema that they allow.

use std::ops::ControlFlow;

use super::lifted::{Arguments, Atom, Binding, Parameter, Term};
use crate::ids::{Id, Map, Object, Symbol, Table};

/// The value of a slot that is not bound yet.
pub(super) fn unbound() -> Object {
    Object::new(u32::MAX as usize)
}

#[derive(Default)]
struct Relation {
    values: Map<Arguments, f64>,
    /// The rows that have an object at a position.
    rows: Map<(usize, Object), Vec<usize>>,
}

/// The facts and numbers at the start, and the facts that timed literals add.
pub(crate) struct Relations(Table<Symbol, Relation>);

impl Relations {
    pub fn new(symbols: usize) -> Self {
        Relations((0..symbols).map(|_| Relation::default()).collect())
    }

    pub fn insert(&mut self, symbol: Symbol, args: Arguments, value: f64) {
        let relation = &mut self.0[symbol];
        let row = relation.values.len();
        if relation.values.insert(args.clone(), value).is_none() {
            for key in args.into_iter().enumerate() {
                relation.rows.entry(key).or_default().push(row);
            }
        }
    }

    pub fn value(&self, symbol: Symbol, args: &[Object]) -> Option<f64> {
        self.0[symbol].values.get(args).copied()
    }

    pub fn entries(&self, symbol: Symbol) -> impl Iterator<Item = (&Arguments, f64)> {
        self.0[symbol].values.iter().map(|(args, value)| (args, *value))
    }

    /// The fewest rows among which an atom's matches are; `None` for all.
    fn candidates(&self, atom: &Atom, binding: &Binding) -> Option<&[usize]> {
        let known = atom.args.iter().map(|term| term.object(binding)).enumerate();
        let known = known.filter(|(_, object)| *object != unbound());
        let rows = known.map(|key| self.0[atom.symbol].rows.get(&key).map_or(&[][..], Vec::as_slice));
        rows.min_by_key(|rows| rows.len())
    }
}

/// A conjunctive query.
pub(super) struct Join<'a> {
    pub relations: &'a Relations,
    /// They must be in the relations.
    pub atoms: Vec<&'a Atom>,
    /// They must be bound.
    pub parameters: Vec<&'a Parameter>,
}

impl Join<'_> {
    /// Binds a term. `false` if it has another object already, or the object is of another type.
    pub(crate) fn unify(&self, term: Term, object: Object, binding: &mut Binding) -> bool {
        match term {
            Term::Slot(slot) if binding[slot] == unbound() => {
                binding[slot] = object;
                let parameter = self.parameters.iter().find(|parameter| parameter.slot == slot);
                parameter.is_some_and(|parameter| parameter.objects.binary_search(&object).is_ok())
            }
            _ => term.object(binding) == object,
        }
    }

    /// Visits each way to complete the binding.
    pub(crate) fn extend(
        &self,
        binding: &Binding,
        visit: &mut dyn FnMut(&Binding) -> ControlFlow<()>,
    ) -> ControlFlow<()> {
        let mut narrowest: Option<(usize, &Atom, Option<&[usize]>)> = None;
        for atom in &self.atoms {
            let args = atom.arguments(binding);
            if !args.contains(&unbound()) {
                if self.relations.value(atom.symbol, &args).is_none() {
                    return ControlFlow::Continue(());
                }
                continue;
            }
            let rows = self.relations.candidates(atom, binding);
            let count = rows.map_or(self.relations.0[atom.symbol].values.len(), <[usize]>::len);
            if narrowest.is_none_or(|(fewest, ..)| count < fewest) {
                narrowest = Some((count, atom, rows));
            }
        }
        if let Some((count, atom, rows)) = narrowest {
            let values = &self.relations.0[atom.symbol].values;
            for (args, _) in (0..count).filter_map(|at| values.get_index(rows.map_or(at, |rows| rows[at]))) {
                let mut longer = binding.clone();
                if atom.args.iter().zip(args).all(|(term, object)| self.unify(*term, *object, &mut longer)) {
                    self.extend(&longer, visit)?;
                }
            }
            return ControlFlow::Continue(());
        }
        let Some(free) = self.parameters.iter().find(|parameter| binding[parameter.slot] == unbound()) else {
            return visit(binding);
        };
        let mut longer = binding.clone();
        for &object in free.objects.iter() {
            longer[free.slot] = object;
            self.extend(&longer, visit)?;
        }
        ControlFlow::Continue(())
    }
}
