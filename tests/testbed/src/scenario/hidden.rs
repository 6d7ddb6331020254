//! Scenarios in which the team does not know where things are.

use lamma_pddl::ast::{Condition, GroundAtom, Init, TypedName};
use lamma_pddl::{Assumption, Hidden, HiddenPredicate, Prior, parse_condition};

use super::Scenario;

impl Scenario {
    /// In each, one item is where the team expects it, so that its discovery leaves the plan as it is, and one is not.
    pub fn with_hidden_state() -> Vec<Scenario> {
        let robots: [(&str, &[&str]); 3] = [
            ("opener", &["Go", "Open", "Darken"]),
            ("left", &["Go", "Pick", "Put"]),
            ("right", &["Go", "Open", "Pick", "Put", "Darken"]),
        ];
        let kitchen = Scenario::two_into_the_cupboard(&robots, &super::own_facts(&robots, &["wall"]));
        let workshop = Scenario::workshop(5);
        vec![
            kitchen.hiding(&[("apple", &["table", "floor"]), ("pear", &["floor", "cupboard", "table"])]),
            workshop
                .hiding(&[("lid", &["store", "dock"]), ("door", &["dock", "store"])])
                .starting_at("booth"),
        ]
    }

    /// Each item is at one of its places, the likeliest first, and is seen by a robot that is there.
    fn hiding(self, items: &[(&str, &[&str])]) -> Scenario {
        let mut weights = Vec::new();
        for &(item, places) in items {
            let weighed = places.iter().rev().zip(1_u8..);
            weights.extend(
                weighed.map(|(&place, weight)| (GroundAtom::new("in", [item, place]), weight.into())),
            );
        }
        let predicate = HiddenPredicate {
            params: vec![TypedName::new("x", "item"), TypedName::new("p", "place")],
            among: Condition::TRUE,
            prior: Prior::Listed(weights.into_iter().collect()),
            assumption: Assumption::OneOf(1),
            listed_groups: [].into(),
            seen_when: parse_condition("(exists (?r - robot) (at ?r ?p))").expect("the condition parses"),
        };
        Scenario { hidden: Hidden([("in".into(), predicate)].into()), ..self }
    }

    /// With all robots at one place, from which they see nothing.
    fn starting_at(mut self, place: &str) -> Scenario {
        for item in &mut self.init {
            if let Init::Fact(fact) = item
                && fact.predicate == "at"
            {
                fact.args[1] = place.into();
            }
        }
        self
    }

    pub(crate) fn has_hidden_state(&self) -> bool {
        !self.hidden.is_empty()
    }
}
