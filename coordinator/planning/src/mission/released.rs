//! A mission as the public API has it. The state machines convert it to a [`MissionSpec`] when they take it.
//!
//! [`Understanding`] cannot gain a field without breaking callers. So `carrier::encode` stores each constraint as PDDL
//! text in a ban with the skill `:constraints`, and `carrier::decode` reads it back.

use lamma_lm::internal::Note;
use lamma_lm::{Clarification, LmError};
use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Domain};
use lamma_pddl::internal::{Constraint, Formula};
use lamma_structure::Subjects;
use serde::{Deserialize, Serialize};

use super::action_ban::Ban;
use super::understand::{Extent, MissionSpec, ScoreGoal, Subgoal};
use super::{bans, carrier};

/// An understood instruction.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "MissionSpec", into = "MissionSpec")]
pub struct Understanding {
    /// The sub-tasks, every `after` pointing backwards.
    pub subgoals: Vec<Subgoal>,
    /// The goal in words and PDDL.
    pub goal: ScoreGoal,
    /// What was taken for granted.
    pub assumptions: Vec<String>,
    /// What nobody may do on the way. Entries with the skill `:constraints` hold the mission's deadlines, invariants
    /// and preferences.
    pub bans: Vec<Ban>,
}

#[doc(hidden)]
impl From<Understanding> for MissionSpec {
    fn from(Understanding { subgoals, goal, assumptions, bans }: Understanding) -> Self {
        let bans = bans.into_iter().map(carrier::decode).collect();
        let assumptions = Note::decode_all(&assumptions);
        MissionSpec { subgoals, goal, assumptions, bans, extent: Extent::default() }
    }
}

#[doc(hidden)]
impl From<MissionSpec> for Understanding {
    fn from(MissionSpec { subgoals, goal, assumptions, bans, .. }: MissionSpec) -> Self {
        let assumptions = Note::encode_all(&assumptions);
        // This drops the `Extent`: how often a standing team does the mission, and how long its robots stay.
        // `Interpreted` keeps it beside the `Understanding`, and restores it.
        Understanding { subgoals, goal, assumptions, bans: bans.into_iter().map(carrier::encode).collect() }
    }
}

/// The parts of an instruction that led to nothing, each with the reason. They are stored among the assumptions.
pub fn ignored(assumptions: &[String]) -> Vec<String> {
    MissionSpec::ignored_among(&Note::decode_all(assumptions))
}

impl Understanding {
    /// A goal as one task of the whole team; each of its conjuncts counts as a fact of the goal.
    pub fn of_goal(goal: &Condition) -> Self {
        MissionSpec::of_goal(goal).into()
    }

    /// A goal with a sub-task for each conjunct. Facts with the same first argument stay together.
    pub fn of_parts(goal: &Condition) -> Self {
        MissionSpec::of_parts(goal, &Subjects::default()).into()
    }

    /// Like [`Self::of_parts`], but facts about one object stay together whatever the order of their arguments.
    #[doc(hidden)]
    pub fn of_parts_in(goal: &Condition, domain: &Domain) -> Self {
        MissionSpec::of_parts(goal, &Subjects::of(domain)).into()
    }

    /// The parts of the instruction that led to nothing.
    pub fn ignored(&self) -> Vec<String> {
        ignored(&self.assumptions)
    }

    /// The mission as a single sub-task. Intermediate goals and their order are lost.
    pub fn undivided(self) -> Self {
        MissionSpec::from(self).undivided().into()
    }

    /// Everything that shall hold at the end.
    pub fn final_goal(&self) -> Condition {
        MissionSpec::from(self.clone()).final_goal()
    }

    /// Replaces `goal`, by which success is judged, with `required`, and adds the `preferences` to `bans`. The
    /// sub-goals stay as they are.
    #[doc(hidden)]
    pub fn preferring(self, required: &Condition, preferences: &[(Name, Formula)]) -> Self {
        MissionSpec::from(self).preferring(required, preferences).into()
    }

    /// Its deadlines and invariants.
    #[doc(hidden)]
    pub fn constraints(&self) -> Vec<Constraint> {
        let hard = |ban: bans::Ban| match ban.constraint()?.formula() {
            Formula::Is(constraint) => Some(constraint),
            _ => None,
        };
        carrier::decode_all(&self.bans).into_iter().filter_map(hard).collect()
    }

    /// The actions that it forbids, without its constraints.
    #[doc(hidden)]
    pub fn prohibitions(&self) -> Vec<Ban> {
        carrier::decode_all(&self.bans).iter().filter_map(bans::Ban::action).cloned().collect()
    }
}

/// The domain in which forbidden actions are inapplicable. Its preconditions name objects of the problem.
pub fn restrict(domain: &Domain, bans: &[Ban]) -> Domain {
    bans::restrict(domain, &carrier::decode_all(bans))
}

/// How the attempt to understand ended.
#[derive(Clone, Debug, PartialEq)]
pub enum Understood {
    /// Act on this.
    Yes(Understanding),
    /// Ask first.
    Ask(Clarification),
    /// The model gave no usable answer within its limits, and no fall-back is to replace it.
    NoAnswer(String),
    /// Neither model nor fall-back could be asked.
    Failed(String),
}

impl From<LmError> for Understood {
    fn from(error: LmError) -> Self {
        match error {
            LmError::Unusable { .. } | LmError::Deadline(_) | LmError::Budget(_) => {
                Self::NoAnswer(error.to_string())
            }
            _ => Self::Failed(error.to_string()),
        }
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

    #[test]
    fn constraints_are_typed_inside_and_come_back_as_they_were() {
        let carried =
            ["(within 5 (lit a))", "(always (not (lit b)))", "(preference p (at end (lit c)))", "(no"];
        let carrier = |text: &str| Ban { skill: ":constraints".into(), object: text.into(), item: None };
        let bans = [&[Ban::matching("light", &[Some("r1")])][..], &carried.map(carrier)].concat();
        let released = Understanding { bans, ..Understanding::of_goal(&Condition::TRUE) };
        let typed = MissionSpec::from(released.clone());
        let kinds =
            typed.bans.iter().map(|ban| [ban.is_deadline(), ban.invariant().is_some(), ban.is_preference()]);
        let kinds = Vec::from_iter(kinds.map(|kind| kind.iter().position(|&is| is)));
        assert_eq!(kinds, [None, Some(0), Some(1), Some(2), None]);
        assert_eq!(Understanding::from(typed), released);
    }
}
