//! Syntax trees as PDDL text, for what the coordinator keeps.

use lamma_protocol::message::Act;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Actions, if there are any.
pub(crate) mod acts {
    use lamma_planner::GroundAct;

    use super::{Act, Deserialize, Deserializer, Serialize, Serializer};

    pub fn serialize<S: Serializer>(acts: &Option<Vec<GroundAct>>, serializer: S) -> Result<S::Ok, S::Error> {
        let named = |acts: &Vec<GroundAct>| -> Vec<Act> {
            acts.iter().map(|act| Act::new(&act.action, &act.args)).collect()
        };
        acts.as_ref().map(named).serialize(serializer)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<Vec<GroundAct>>, D::Error> {
        let acts: Option<Vec<Act>> = Deserialize::deserialize(deserializer)?;
        let ground = |act: Act| GroundAct::new(act.action, act.args);
        Ok(acts.map(|acts| acts.into_iter().map(ground).collect()))
    }
}

/// A set of literals, each as its fact and whether that holds.
pub mod literals {
    use std::collections::BTreeSet;

    use lamma_pddl::parse_ground_atom;
    use lamma_planner::Literal;

    use super::{Deserialize, Deserializer, Error, Serializer};

    pub fn serialize<S: Serializer>(literals: &BTreeSet<Literal>, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(literals.iter().map(|literal| (literal.atom.to_string(), literal.holds)))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeSet<Literal>, D::Error> {
        let literal = |(fact, holds): (String, bool)| {
            Ok(Literal { atom: parse_ground_atom(&fact).map_err(D::Error::custom)?, holds })
        };
        Vec::deserialize(deserializer)?.into_iter().map(literal).collect()
    }
}
