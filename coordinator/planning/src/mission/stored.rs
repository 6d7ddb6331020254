//! A mission as `mission.json` and journals store it.

use lamma_lm::{Extent, Note};
use lamma_pddl::{Constraint, Formula, parse_constraint};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::action_ban::ActionBan;
use super::bans::Ban;
use super::constraints::MissionConstraint;
use super::understand::{MissionSpec, ScoreGoal, Subgoal};

/// Releases up to adcfa98 wrote each constraint as PDDL text in a ban with this skill, which no action can have.
const CARRIER: &str = ":constraints";

#[derive(Serialize, Deserialize)]
struct StoredMission {
    subgoals: Vec<Subgoal>,
    goal: ScoreGoal,
    assumptions: Vec<Note>,
    bans: Vec<ActionBan>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    constraints: Vec<MissionConstraint>,
    #[serde(default, skip_serializing_if = "Extent::is_empty")]
    extent: Extent,
}

impl Serialize for MissionSpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let MissionSpec { subgoals, goal, assumptions, bans, extent } = self.clone();
        let constraints = bans.iter().filter_map(Ban::constraint).cloned().collect();
        let bans = bans.iter().filter_map(Ban::action).cloned().collect();
        StoredMission { subgoals, goal, assumptions, bans, constraints, extent }.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for MissionSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let StoredMission { subgoals, goal, assumptions, bans, constraints, extent } =
            StoredMission::deserialize(deserializer)?;
        let bans = bans.into_iter().map(decode).chain(constraints.into_iter().map(Ban::from));
        Ok(MissionSpec { subgoals, goal, assumptions, bans: bans.collect(), extent })
    }
}

fn decode(ban: ActionBan) -> Ban {
    let formula = if ban.skill == CARRIER { parse_constraint(&ban.object).ok() } else { None };
    match formula {
        Some(Formula::Is(Constraint::Within(time, goal))) => MissionConstraint::Within { time, goal }.into(),
        Some(Formula::Is(Constraint::Always(condition))) => MissionConstraint::Always { condition }.into(),
        Some(Formula::Preference(name, body)) => {
            MissionConstraint::Preference { name: name.to_string(), constraint: *body }.into()
        }
        _ => Ban::Action(ban),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn constraints_among_the_bans_are_read_and_stored_as_constraints() {
        let carried =
            ["(within 5 (lit a))", "(always (not (lit b)))", "(preference p (at end (lit c)))", "(no"];
        let bans = carried.map(|text| json!({"skill": CARRIER, "object": text, "item": null}));
        let old = json!({"subgoals": [], "goal": {"groups": []}, "assumptions": [], "bans": bans});
        let mission: MissionSpec = serde_json::from_value(old).unwrap();
        let kinds = mission
            .bans
            .iter()
            .map(|ban| [ban.is_deadline(), ban.invariant().is_some(), ban.is_preference()]);
        let kinds = Vec::from_iter(kinds.map(|kind| kind.iter().position(|&is| is)));
        assert_eq!(kinds, [Some(0), Some(1), Some(2), None]);
        let new = json!(mission);
        assert_eq!(new["bans"], json!([bans[3]]));
        assert_eq!(new["constraints"][0], json!({"kind": "within", "time": 5.0, "goal": "(lit a)"}));
    }
}
