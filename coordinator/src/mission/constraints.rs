//! The deadlines, invariants and preferences of a mission, and how a mission is stored with them.
//!
//! [`Understanding`] is a released struct that cannot gain a field, so in memory they travel among its prohibitions.
//! Only this file knows how.

use std::fmt;

use lamma_pddl::ast::Condition;
use lamma_pddl::internal::{Constraint, Formula, parse_constraint};
use serde::{Deserialize, Serialize};

use super::bans::Ban;
use super::text;
use super::understand::{ScoreGoal, Subgoal, Understanding};

/// The skill of a ban that carries a constraint. No action can have this name.
const CARRIER: &str = ":constraints";

/// What a mission asks for beside its goals and prohibitions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub(crate) enum MissionConstraint {
    /// A goal is reached by this logical time.
    Within {
        time: f64,
        #[serde(with = "text::condition")]
        goal: Condition,
    },
    /// No step makes this false.
    Always {
        #[serde(with = "text::condition")]
        condition: Condition,
    },
    /// A preference of the problem that is planned for, and may be given up.
    Preference {
        name: String,
        #[serde(with = "text::formula")]
        constraint: Formula,
    },
}

impl MissionConstraint {
    pub fn formula(&self) -> Formula {
        match self.clone() {
            Self::Within { time, goal } => Formula::Is(Constraint::Within(time, goal)),
            Self::Always { condition } => Formula::Is(Constraint::Always(condition)),
            Self::Preference { name, constraint } => {
                Formula::Preference(name.as_str().into(), Box::new(constraint))
            }
        }
    }
}

impl fmt::Display for MissionConstraint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.formula().in_words())
    }
}

impl Ban {
    pub(crate) fn carrying(constraint: &MissionConstraint) -> Self {
        Ban { skill: CARRIER.to_owned(), object: constraint.formula().to_string(), item: None }
    }

    pub(crate) fn constraint(&self) -> Option<MissionConstraint> {
        Some(match (self.skill == CARRIER).then(|| parse_constraint(&self.object))?.ok()? {
            Formula::Is(Constraint::Within(time, goal)) => MissionConstraint::Within { time, goal },
            Formula::Is(Constraint::Always(condition)) => MissionConstraint::Always { condition },
            Formula::Preference(name, body) => {
                MissionConstraint::Preference { name: name.to_string(), constraint: *body }
            }
            _ => return None,
        })
    }
}

/// A mission in `mission.json` and in journals. Releases up to adcfa98 wrote the constraints among the bans.
#[derive(Serialize, Deserialize)]
pub(super) struct StoredMission {
    subgoals: Vec<Subgoal>,
    goal: ScoreGoal,
    assumptions: Vec<String>,
    bans: Vec<Ban>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    constraints: Vec<MissionConstraint>,
}

#[doc(hidden)]
impl From<Understanding> for StoredMission {
    fn from(Understanding { subgoals, goal, assumptions, mut bans }: Understanding) -> Self {
        let constraints = bans.iter().filter_map(Ban::constraint).collect();
        bans.retain(|ban| ban.constraint().is_none());
        StoredMission { subgoals, goal, assumptions, bans, constraints }
    }
}

#[doc(hidden)]
impl From<StoredMission> for Understanding {
    fn from(StoredMission { subgoals, goal, assumptions, mut bans, constraints }: StoredMission) -> Self {
        bans.extend(constraints.iter().map(Ban::carrying));
        Understanding { subgoals, goal, assumptions, bans }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_released_mission_is_read_and_stored_again_with_typed_constraints() {
        let ban = json!({"skill": ":constraints", "object": "(within 5 (lit a))", "item": null});
        let old = json!({"subgoals": [], "goal": {"groups": []}, "assumptions": [], "bans": [ban]});
        let mission: Understanding = serde_json::from_value(old).unwrap();
        assert_eq!(mission.bans[0].to_string(), "(lit a) holds by time 5");
        let new = json!(mission);
        assert_eq!(new["bans"], json!([]));
        assert_eq!(new["constraints"], json!([{"kind": "within", "time": 5.0, "goal": "(lit a)"}]));
        assert_eq!(serde_json::from_value::<Understanding>(new).unwrap(), mission);
    }
}
