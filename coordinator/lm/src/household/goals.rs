//! The goals of a reading as a flat list, one for each object.

use lamma_domains::goal::{Content, GoalEntry};

use crate::Decomposition;

/// What one sub-task asks of one object or type.
pub struct ObjectGoal {
    /// The index of the sub-task.
    pub subtask: usize,
    pub is_lasting: bool,
    /// Its contents have goals of their own.
    pub entry: GoalEntry,
    pub place: Option<String>,
}

/// The goals of a reading, with nested ones taken out.
pub fn goals(reading: &Decomposition) -> Vec<ObjectGoal> {
    let mut found = Vec::new();
    for (at, subtask) in reading.subtasks.iter().enumerate() {
        let mut open = Vec::from_iter(subtask.goal.iter().rev().map(|entry| (entry.clone(), None)));
        while let Some((mut entry, place)) = open.pop() {
            for content in std::mem::take(&mut entry.contains).into_iter().rev() {
                let inner = match content {
                    Content::Named(object) => GoalEntry { object, ..GoalEntry::default() },
                    Content::With(inner) => *inner,
                };
                open.push((inner, Some(entry.object.clone())));
            }
            found.push(ObjectGoal { subtask: at, is_lasting: subtask.lasting, entry, place });
        }
    }
    found
}
