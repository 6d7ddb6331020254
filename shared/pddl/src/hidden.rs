//! Hidden state: which facts a team does not know at the start, and when it sees them.

use std::collections::BTreeMap;

use crate::ast::{Condition, FunctionTerm, GroundAtom, Term, TypedName};
use crate::formula::substitute;
use crate::name::Name;
use crate::parse::parse_ground_atom;

/// What the predicate of a [`marker`] begins with. No name in PDDL does.
const MARK: &str = "?";

/// The hidden predicates of a world, by name.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Hidden(pub BTreeMap<Name, HiddenPredicate>);

/// What is unknown of one predicate. The conditions and the prior name its parameters.
#[derive(Clone, Debug, PartialEq)]
pub struct HiddenPredicate {
    /// As the domain declares them.
    pub params: Vec<TypedName>,
    /// Only facts for which this holds are candidates. It reads no hidden predicate.
    pub among: Condition,
    /// Which of those are candidates, and how likely each is.
    pub prior: Prior,
    /// What plans take for granted.
    pub assumption: Assumption,
    /// Groups that are listed fact by fact: the name of each fact's group. Of each group one fact holds, and
    /// [`Assumption::Each`] is about the facts that are in none.
    pub listed_groups: BTreeMap<GroundAtom, GroundAtom>,
    /// While this holds, the team sees whether the fact does. It reads only facts, and no derived ones.
    pub seen_when: Condition,
}

/// The weights of facts. One without a positive weight is no candidate.
#[derive(Clone, Debug, PartialEq)]
pub enum Prior {
    /// All weigh the same.
    Uniform,
    /// A function that has every parameter among its arguments.
    Function(FunctionTerm),
    /// Each with its weight.
    Listed(BTreeMap<GroundAtom, f64>),
}

/// What plans take for granted until it is seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assumption {
    /// Facts that differ only in this argument are a group, of which one holds: the likeliest.
    OneOf(usize),
    /// Each fact is independent, and has this value.
    Each(bool),
}

impl Hidden {
    /// Whether the team sees everything.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// How the fact's predicate is hidden, if it is.
    pub fn of(&self, fact: &GroundAtom) -> Option<&HiddenPredicate> {
        self.0.get(&fact.predicate)
    }

    /// The name of the fact's group, such as `(tote-at t1 ?p)`.
    pub fn group(&self, fact: &GroundAtom) -> Option<GroundAtom> {
        let hidden = self.of(fact)?;
        let Assumption::OneOf(position) = hidden.assumption else {
            return hidden.listed_groups.get(fact).cloned();
        };
        let mut group = fact.clone();
        *group.args.get_mut(position)? = Name::new(format!("?{}", hidden.params.get(position)?.name));
        Some(group)
    }

    /// Whether this is the name of a group.
    pub fn is_group(&self, name: &GroundAtom) -> bool {
        let is_listed = |hidden: &HiddenPredicate| hidden.listed_groups.values().any(|group| group == name);
        self.group(name).as_ref() == Some(name) || self.of(name).is_some_and(is_listed)
    }
}

impl HiddenPredicate {
    /// One of its conditions, for this fact.
    pub fn bound(&self, condition: &Condition, fact: &GroundAtom) -> Condition {
        let bindings = self.params.iter().zip(&fact.args);
        bindings
            .fold(condition.clone(), |condition, (param, object)| substitute(&condition, &param.name, object))
    }

    /// The weight of a fact, given the values of the functions.
    pub fn weight(&self, fact: &GroundAtom, values: &BTreeMap<GroundAtom, f64>) -> f64 {
        let object = |term: &Term| match term {
            Term::Constant(name) => Some(name.clone()),
            Term::Variable(name) => {
                fact.args.get(self.params.iter().position(|param| param.name == *name)?).cloned()
            }
        };
        let weight = match &self.prior {
            Prior::Uniform => Some(1.0),
            Prior::Listed(weights) => weights.get(fact).copied(),
            Prior::Function(term) => {
                let args: Option<Vec<Name>> = term.args.iter().map(object).collect();
                args.and_then(|args| values.get(&GroundAtom::new(term.function.clone(), args)).copied())
            }
        };
        weight.unwrap_or(0.0)
    }
}

/// The entry of a fact table which says that the fact is unknown.
pub fn marker(fact: &GroundAtom) -> GroundAtom {
    GroundAtom { predicate: Name::new(format!("{MARK}{}", fact.predicate)), args: fact.args.clone() }
}

/// The fact that the text of a [`marker`] is about.
pub fn marked(text: &str) -> Option<GroundAtom> {
    let rest = text.strip_prefix('(')?.strip_prefix(MARK)?;
    parse_ground_atom(&format!("({rest}")).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::parse_condition;

    #[test]
    fn a_fact_has_a_group_a_weight_a_view_and_a_marker() {
        let variable = |name: &str| Term::Variable(Name::new(name));
        let at = HiddenPredicate {
            params: vec![TypedName::new("t", "tote"), TypedName::new("p", "place")],
            among: Condition::TRUE,
            prior: Prior::Function(FunctionTerm {
                function: "odds".into(),
                args: vec![variable("p"), variable("t")],
            }),
            assumption: Assumption::OneOf(1),
            listed_groups: BTreeMap::new(),
            seen_when: parse_condition("(lit ?p)").unwrap(),
        };
        let fact = GroundAtom::new("at", ["t1", "a"]);
        let values = [(GroundAtom::new("odds", ["a", "t1"]), 0.5)].into();
        assert_eq!(at.weight(&fact, &values), 0.5);
        assert_eq!(at.weight(&GroundAtom::new("at", ["t1", "b"]), &values), 0.0);
        assert_eq!(at.bound(&at.seen_when, &fact).to_string(), "(lit a)");
        let hidden = Hidden([("at".into(), at)].into());
        assert_eq!(hidden.group(&fact).unwrap().to_string(), "(at t1 ?p)");
        assert_eq!(marked(&marker(&fact).to_string()), Some(fact.clone()));
        assert_eq!(marked(&fact.to_string()), None);
    }
}
