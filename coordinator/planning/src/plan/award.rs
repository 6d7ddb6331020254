//! Why a robot was given a part of a sub-task: who could have done it, and who could not.
//!
//! The auction makes an [`Award`] for each winner, and [`Award::tell`] words it for the event log.

use lamma_pddl::ast::Condition;
use lamma_protocol::record::{Awarded, Bid, Unable};

use crate::team::Team;

/// The reason of an award under `--allocator lm`, where no other robot was asked.
pub(crate) const MODELS_CHOICE: &str = "the chat model chose this robot, acting as the Task Allocator";

/// A part of a sub-task, given out.
#[derive(Clone, Debug, PartialEq)]
pub struct Award {
    /// The sub-task, by index.
    pub subgoal: usize,
    /// The part.
    pub goal: Condition,
    /// Who does it, by index.
    pub winner: usize,
    /// Whether the person has named who does it: nobody else was asked.
    pub named: bool,
    /// What it would cost each who can do it alone, in steps or time units.
    pub bids: Vec<(usize, u64)>,
    /// Who cannot, and why.
    pub unable: Vec<Unable>,
}

impl Award {
    /// The award as an entry of the event log.
    pub fn tell(&self, team: &Team, subtask: &str) -> Awarded {
        let name = |member: usize| team.members[member].name.to_string();
        let durative = team.domain.actions.iter().any(|action| action.duration.is_some());
        Awarded {
            subtask: subtask.into(),
            goal: self.goal.to_string(),
            winner: name(self.winner),
            bids: self.bids.iter().map(|&(member, cost)| Bid { robot: name(member), cost }).collect(),
            unable: self.unable.clone(),
            why: self.why(name, if durative { "time unit" } else { "step" }),
        }
    }

    fn why(&self, name: impl Fn(usize) -> String, unit: &str) -> String {
        if self.named {
            return "the instruction names this robot".into();
        }
        let Some(&(_, own)) = self.bids.iter().find(|(member, _)| *member == self.winner) else {
            return "no robot can do it alone; this is the robot's part of the joint plan".into();
        };
        if own == 0 {
            return "the goal already holds by then, so no steps are needed".into();
        }
        let steps = |n: u64| if n == 1 { format!("1 {unit}") } else { format!("{n} {unit}s") };
        let others = self.bids.iter().filter(|(member, _)| *member != self.winner);
        match others.min_by_key(|(_, cost)| *cost) {
            None => "no other robot can do it".into(),
            Some(&(next, cost)) if cost > own => {
                format!("it needs {}; the next best robot, {}, needs {cost}", steps(own), name(next))
            }
            Some(&(next, cost)) if cost == own => {
                format!(
                    "it needs {}, the same as {}, and the team as a whole finishes no later",
                    steps(own),
                    name(next)
                )
            }
            Some(&(next, cost)) => format!(
                "{} would need {} instead of {own}, but this assignment lets the whole team finish sooner",
                name(next),
                steps(cost)
            ),
        }
    }
}
