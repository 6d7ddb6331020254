//! What the instruction means: sub-goals with their order, and the goal that shall hold at the end.
//!
//! `MissionSpec` is what the readers of instructions produce and what planning takes. A *ban* is a prohibition or a
//! constraint.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

pub use lamma_lm::Extent;
use lamma_lm::{Assumption, Clarification, LmError, Note};
use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_pddl::ast::{Domain, Term};
use lamma_pddl::{Constraint, Formula};
use lamma_roles::{Role, Roles};
use lamma_structure::actions::atoms;
use serde::{Deserialize, Serialize};

use crate::mission::bans::Ban;
use crate::mission::reading::Reading;
use crate::mission::result::GoalResult;

/// A sub-task with its goal in PDDL.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Subgoal {
    /// `s1`, `s2`, …
    pub id: String,
    /// In words.
    pub text: String,
    /// What holds when it is done.
    pub goal: Condition,
    /// Sub-goals, by index, that are reached before this one.
    pub after: Vec<usize>,
    /// Whether it shall still hold at the end.
    pub lasting: bool,
    /// Robots that a language model named, as advice.
    pub advice: Vec<String>,
    /// Robots that the person has named for it: nobody else does it as long as they can.
    pub meant_for: Vec<String>,
    /// Words of the instruction that speak of it, where they are known.
    #[serde(default)]
    pub words: Vec<String>,
    /// The robot whose final place it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub final_place: Option<Name>,
}

impl Subgoal {
    /// One that lasts, waits for no other, and is open to any robot.
    pub fn new(id: impl Into<String>, text: impl Into<String>, goal: Condition) -> Self {
        Subgoal {
            id: id.into(),
            text: text.into(),
            goal,
            after: Vec::new(),
            lasting: true,
            advice: Vec::new(),
            meant_for: Vec::new(),
            words: Vec::new(),
            final_place: None,
        }
    }
}

/// One fact of the goal, for counting.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct GoalItem {
    /// In words.
    pub text: String,
    /// In PDDL, closed.
    pub condition: Condition,
}

impl GoalItem {
    /// False if its text is only its PDDL.
    pub fn is_in_words(&self) -> bool {
        !self.text.starts_with('(')
    }
}

/// Facts that speak of the same objects.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct GoalGroup {
    /// Each by itself.
    pub items: Vec<GoalItem>,
    /// All of them together, of the same objects.
    pub joint: Condition,
}

/// What the outcome is judged by.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ScoreGoal {
    /// Its independent parts.
    pub groups: Vec<GoalGroup>,
}

impl ScoreGoal {
    /// The whole goal.
    pub fn joint(&self) -> Condition {
        Condition::And(self.groups.iter().map(|g| g.joint.clone()).collect())
    }

    /// Counts what holds. Where each fact of a group holds, but of different objects, one is missing: the
    /// count is full exactly when the goal is reached.
    pub fn judge(&self, holds: impl Fn(&Condition) -> bool) -> GoalResult {
        let mut result = GoalResult::default();
        for group in &self.groups {
            let missing: Vec<&GoalItem> = group.items.iter().filter(|i| !holds(&i.condition)).collect();
            result.total += group.items.len();
            result.reached += group.items.len() - missing.len();
            result.missing.extend(missing.iter().map(|i| i.text.clone()));
            if missing.is_empty() && !holds(&group.joint) {
                result.reached = result.reached.saturating_sub(1);
                let texts: Vec<&str> = group.items.iter().map(|i| i.text.as_str()).collect();
                result.missing.push(format!("of the same objects: {}", texts.join(", ")));
            }
        }
        result
    }
}

/// An understood instruction.
#[derive(Clone, Debug, PartialEq)]
pub struct MissionSpec {
    /// Every `after` points backwards.
    pub subgoals: Vec<Subgoal>,
    pub goal: ScoreGoal,
    /// What was taken for granted.
    pub assumptions: Vec<Note>,
    pub bans: Vec<Ban>,
    /// The problem's preferences that are planned for, each with its name. The sub-goals have those about the last state too.
    pub preferences: Vec<(Name, Formula)>,
    /// Empty unless the mission comes from an instruction to a standing team.
    pub extent: Extent,
}

impl Reading {
    pub fn new(text: &str, mission: Option<&MissionSpec>) -> Self {
        let subgoals = mission.into_iter().flat_map(|mission| &mission.subgoals);
        Reading { text: text.to_owned(), goal: subgoals.map(|subgoal| subgoal.goal.to_string()).collect() }
    }
}

impl MissionSpec {
    /// Adds the final place of each robot whose position the mission leaves open. The outcome's facts do not count them.
    pub fn end_at(&mut self, places: &BTreeMap<Name, Condition>, domain: &Domain) {
        if places.is_empty() {
            return;
        }
        let (roles, mut placed) = (Roles::of(domain), BTreeSet::new());
        for atom in self.subgoals.iter().filter(|it| it.lasting).flat_map(|it| atoms(&it.goal)) {
            match roles.subject(&atom.predicate, &Role::Position).and_then(|at| atom.args.get(at)) {
                Some(Term::Constant(robot)) => drop(placed.insert(robot.clone())),
                // Any robot may be the one that has to be elsewhere.
                Some(Term::Variable(_)) => return,
                None => {}
            }
        }
        for (robot, goal) in places.iter().filter(|(robot, _)| !placed.contains(*robot)) {
            let subgoal = Subgoal::new(format!("end-{robot}"), goal.to_string(), goal.clone());
            self.subgoals.push(Subgoal { final_place: Some(robot.clone()), ..subgoal });
        }
    }

    /// Its deadlines and invariants.
    pub fn constraints(&self) -> Vec<Constraint> {
        let hard = |ban: &Ban| match ban.constraint()?.formula() {
            Formula::Is(constraint) => Some(constraint),
            _ => None,
        };
        self.bans.iter().filter_map(hard).collect()
    }

    /// The parts of the instruction that led to nothing.
    pub fn ignored(&self) -> Vec<String> {
        let left_out = self.assumptions.iter().filter(|note| note.kind == Some(Assumption::LeftOut));
        left_out.map(|note| note.text.clone()).collect()
    }

    /// The reason to give up, if `proof` shows the mission impossible but not its instruction: the mission is narrower
    /// than the instruction, by a choice of objects, a wider prohibition or a guess.
    pub fn unproved(&self, proof: &str) -> Option<String> {
        let note = self.assumptions.iter().find(|note| note.narrows())?;
        Some(format!(
            "{note}. No other interpretation was tried, so specify which objects or actions you mean. \
             With this interpretation, {proof}"
        ))
    }

    /// Whether two missions have the same goals, order, robots and prohibitions. Deadlines do not count, since a standing
    /// team keeps them elsewhere.
    pub fn asks_the_same(&self, other: &MissionSpec) -> bool {
        let is_same = |(a, b): (&Subgoal, &Subgoal)| {
            a.goal == b.goal && a.after == b.after && a.meant_for == b.meant_for
        };
        let is_lasting = |ban: &&Ban| !ban.is_deadline();
        self.subgoals.len() == other.subgoals.len()
            && self.subgoals.iter().zip(&other.subgoals).all(is_same)
            && self.bans.iter().filter(is_lasting).eq(other.bans.iter().filter(is_lasting))
    }

    /// Copies the model's choice of robots from the first of `others` that has equal goals, order, named robots and
    /// bans, deadlines aside.
    pub fn take_allocation(&mut self, others: impl IntoIterator<Item = MissionSpec>) {
        let mut forms = others.into_iter().flat_map(|other| [other.clone(), other.undivided()]);
        let Some(same) = forms.find(|other| self.asks_the_same(other)) else { return };
        for (own, other) in self.subgoals.iter_mut().zip(same.subgoals) {
            own.advice = other.advice;
        }
    }

    /// The mission as a single sub-task. Intermediate goals and their order are lost.
    pub fn undivided(self) -> Self {
        let lasting = || self.subgoals.iter().filter(|s| s.lasting);
        let texts: Vec<&str> = lasting().map(|s| s.text.as_str()).collect();
        let all_of = |named: fn(&Subgoal) -> &Vec<String>| -> Vec<String> {
            lasting().flat_map(named).cloned().collect::<BTreeSet<_>>().into_iter().collect()
        };
        let (advice, mut meant_for) = (all_of(|s| &s.advice), all_of(|s| &s.meant_for));
        if lasting().any(|s| s.meant_for.is_empty()) {
            // A part that any robot may do opens the whole to any robot.
            meant_for.clear();
        }
        let whole = Subgoal {
            id: "s1".into(),
            text: texts.join(", "),
            goal: self.final_goal(),
            after: Vec::new(),
            lasting: true,
            advice,
            meant_for,
            words: all_of(|s| &s.words),
            final_place: None,
        };
        MissionSpec { subgoals: vec![whole], ..self }
    }

    /// Everything that shall hold at the end.
    pub fn final_goal(&self) -> Condition {
        Condition::And(self.subgoals.iter().filter(|s| s.lasting).map(|s| s.goal.clone()).collect())
    }
}

/// How the attempt to understand ended.
#[derive(Clone, Debug, PartialEq)]
pub enum Understood {
    /// Act on this.
    Yes(MissionSpec),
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
