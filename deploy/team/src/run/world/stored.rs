//! A run's task as `run.json` stores it. There, a goal with preferences is a condition in PDDL 3.

use lamma_domains::goal::GoalEntry;
use lamma_pddl::{Constraint, Formula, parse_constraint};
use serde::{Deserialize, Serialize};

use super::Task;
use crate::run::constraints::PreferredGoal;

#[derive(Serialize, Deserialize)]
pub(super) enum StoredTask {
    Instruction { text: String, assume: bool },
    Goal(Vec<GoalEntry>),
    Condition(String),
}

impl From<Task> for StoredTask {
    fn from(task: Task) -> Self {
        match task {
            Task::Instruction { text, assume } => StoredTask::Instruction { text, assume },
            Task::Goal(entries) => StoredTask::Goal(entries),
            Task::Condition(text) => StoredTask::Condition(text),
            Task::OwnGoal(PreferredGoal { required, kept }) => {
                let mut parts = vec![Formula::Is(Constraint::AtEnd(required))];
                parts.extend(
                    kept.into_iter().map(|(name, formula)| Formula::Preference(name, Box::new(formula))),
                );
                StoredTask::Condition(Formula::And(parts).to_string())
            }
        }
    }
}

impl From<StoredTask> for Task {
    fn from(task: StoredTask) -> Self {
        match task {
            StoredTask::Instruction { text, assume } => Task::Instruction { text, assume },
            StoredTask::Goal(entries) => Task::Goal(entries),
            StoredTask::Condition(text) => preferred_goal(&text).map_or(Task::Condition(text), Task::OwnGoal),
        }
    }
}

/// `None` for an ordinary goal.
fn preferred_goal(text: &str) -> Option<PreferredGoal> {
    let Ok(Formula::And(parts)) = parse_constraint(text) else { return None };
    let mut parts = parts.into_iter();
    let mut goal = PreferredGoal { required: parts.next()?.as_goal()?, kept: Vec::new() };
    for part in parts {
        let Formula::Preference(name, body) = part else { return None };
        goal.kept.push((name, *body));
    }
    Some(goal)
}
