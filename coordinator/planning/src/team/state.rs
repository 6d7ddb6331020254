//! The team's numbers as part of a world state.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use lamma_pddl::ast::{Decimal, GroundAtom, Init};
use lamma_planner::WorldState;

use super::Team;

/// The values of numeric functions. A table of distances is large, so copies share it, and it is converted only once.
#[derive(Clone, Debug, Default)]
pub struct Numbers(Arc<Forms>);

/// Either form is made from the other on demand.
#[derive(Debug, Default)]
struct Forms {
    items: OnceLock<Vec<Init>>,
    values: OnceLock<BTreeMap<GroundAtom, f64>>,
}

impl Numbers {
    /// As a problem states them.
    pub fn items(&self) -> &[Init] {
        self.0.items.get_or_init(|| {
            let values = self.0.values.get().into_iter().flatten();
            values.map(|(term, value)| Init::Value(term.clone(), Decimal(value.to_string()))).collect()
        })
    }

    /// As a state has them.
    pub fn values(&self) -> &BTreeMap<GroundAtom, f64> {
        let value = |item: &Init| match item {
            Init::Value(function, value) => Some((function.clone(), value.value())),
            Init::Fact(_) => None,
        };
        self.0.values.get_or_init(|| self.0.items.get().into_iter().flatten().filter_map(value).collect())
    }

    /// Whether one is a copy of the other.
    pub fn is_copy_of(&self, other: &Numbers) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

/// Leaves out the facts.
impl FromIterator<Init> for Numbers {
    fn from_iter<I: IntoIterator<Item = Init>>(items: I) -> Numbers {
        let items = Vec::from_iter(items.into_iter().filter(|item| matches!(item, Init::Value(..))));
        Numbers(Arc::new(Forms { items: items.into(), ..Forms::default() }))
    }
}

impl Team {
    /// The state with these facts and the team's numbers.
    pub fn state(&self, facts: BTreeSet<GroundAtom>) -> WorldState {
        WorldState { facts, values: self.numbers.values().clone() }
    }

    /// The same team, planning from the numbers of `state`.
    pub fn with_numbers(&self, state: &WorldState) -> Team {
        let forms = Forms { values: state.values.clone().into(), ..Forms::default() };
        Team { numbers: Numbers(Arc::new(forms)), ..self.clone() }
    }
}
