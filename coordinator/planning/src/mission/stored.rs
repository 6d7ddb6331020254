//! A mission as `mission.json` and journals store it.

use lamma_lm::{Extent, Note};
use lamma_pddl::{Constraint, Formula, Name, parse_constraint};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::action_ban::ActionBan;
use super::bans::Ban;
use super::constraints::MissionConstraint;
use super::understand::{MissionSpec, ScoreGoal, Subgoal};

/// Releases up to adcfa98 wrote each constraint as PDDL text in a ban with this skill, which no action can have.
const CARRIER: &str = ":constraints";

/// Releases up to edec5973 told a final place only by its id, which is this and then the robot's name.
const FINAL_PLACE: &str = "end-";

/// A preference is stored among the constraints.
#[derive(Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
enum StoredConstraint {
    Preference {
        name: Name,
        constraint: Formula,
    },
    #[serde(untagged)]
    Hard(MissionConstraint),
}

#[derive(Serialize, Deserialize)]
struct StoredMission {
    subgoals: Vec<Subgoal>,
    goal: ScoreGoal,
    assumptions: Vec<Note>,
    bans: Vec<ActionBan>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    constraints: Vec<StoredConstraint>,
    #[serde(default, skip_serializing_if = "Extent::is_empty")]
    extent: Extent,
}

impl Serialize for MissionSpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let MissionSpec { subgoals, goal, assumptions, bans, preferences, extent } = self.clone();
        let mut constraints =
            Vec::from_iter(bans.iter().filter_map(Ban::constraint).cloned().map(StoredConstraint::Hard));
        for (name, constraint) in preferences {
            constraints.push(StoredConstraint::Preference { name, constraint });
        }
        let bans = bans.iter().filter_map(Ban::action).cloned().collect();
        StoredMission { subgoals, goal, assumptions, bans, constraints, extent }.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for MissionSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let StoredMission { mut subgoals, goal, assumptions, bans, constraints, extent } =
            StoredMission::deserialize(deserializer)?;
        for subgoal in subgoals.iter_mut().filter(|subgoal| subgoal.final_place.is_none()) {
            // A standing team puts a mission's id, which its user chooses, before a slash.
            subgoal.final_place =
                subgoal.id.strip_prefix(FINAL_PLACE).filter(|it| !it.contains('/')).map(Name::new);
        }
        let mut mission =
            MissionSpec { subgoals, goal, assumptions, bans: Vec::new(), preferences: Vec::new(), extent };
        let mut carried = Vec::new();
        for ban in bans {
            match carried_constraint(&ban) {
                Some(constraint) => carried.push(constraint),
                None => mission.bans.push(Ban::Action(ban)),
            }
        }
        carried.into_iter().chain(constraints).for_each(|constraint| constraint.add_to(&mut mission));
        Ok(mission)
    }
}

impl StoredConstraint {
    fn add_to(self, mission: &mut MissionSpec) {
        match self {
            StoredConstraint::Preference { name, constraint } => mission.preferences.push((name, constraint)),
            StoredConstraint::Hard(constraint) => mission.bans.push(constraint.into()),
        }
    }
}

fn carried_constraint(ban: &ActionBan) -> Option<StoredConstraint> {
    if ban.skill != CARRIER {
        return None;
    }
    Some(match parse_constraint(&ban.object).ok()? {
        Formula::Is(Constraint::Within(time, goal)) => {
            StoredConstraint::Hard(MissionConstraint::Within { time, goal })
        }
        Formula::Is(Constraint::Always(condition)) => {
            StoredConstraint::Hard(MissionConstraint::Always { condition })
        }
        Formula::Preference(name, body) => StoredConstraint::Preference { name, constraint: *body },
        _ => return None,
    })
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
        let kinds = mission.bans.iter().map(|ban| [ban.is_deadline(), ban.invariant().is_some()]);
        let kinds = Vec::from_iter(kinds.map(|kind| kind.iter().position(|&is| is)));
        assert_eq!(kinds, [None, Some(0), Some(1)]);
        assert_eq!(mission.preferences.len(), 1);
        let new = json!(mission);
        assert_eq!(new["bans"], json!([bans[3]]));
        assert_eq!(new["constraints"][0], json!({"kind": "within", "time": 5.0, "goal": "(lit a)"}));
        assert_eq!(new["constraints"][2]["kind"], "preference");
        assert_eq!(serde_json::from_value::<MissionSpec>(new).unwrap(), mission);
    }
}
