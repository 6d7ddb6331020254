//! The constraints and preferences of a run's PDDL problem.

use lamma_coordinator::Team;
use lamma_pddl::Timing;
use lamma_pddl::ast::{Init, Problem};
use lamma_pddl::internal::{Compiled, Preferences};
use lamma_pddl::multi_agent::TeamTask;

use crate::preferences::{choose, keeping, kept_by};

/// The goal with the preferences that are worth keeping; `None` if the problem has no preference.
pub(super) fn preferred_goal(task: &TeamTask, timing: &Timing, preferences: &Preferences) -> Option<String> {
    if preferences.all.is_empty() {
        return None;
    }
    let team = Team::of_world(task);
    let (domain, skills) = team.joint(&Vec::from_iter(0..team.members.len()));
    let problem = Problem {
        name: domain.name.clone(),
        domain: domain.name.clone(),
        objects: task.objects.clone(),
        init: task.init.iter().cloned().chain(skills.into_iter().map(Init::Fact)).collect(),
        goal: task.goal.clone(),
        metric: task.metric.clone(),
    };
    let kept = choose(&domain, &problem, timing, preferences);
    Some(keeping(&problem, preferences, &kept).goal.to_string())
}

/// Counts as violated the preferences that the task's goal leaves out.
pub(super) fn settle_metric(task: &mut TeamTask, preferences: &Preferences) {
    if !preferences.all.is_empty() {
        let kept = kept_by(&task.goal, preferences);
        task.metric = preferences.metric(&|at| kept[at]);
    }
}

/// A line for each constraint and preference.
pub(super) fn in_words(task: &TeamTask, compiled: &Compiled) -> Vec<String> {
    let kept = kept_by(&task.goal, &compiled.preferences);
    let preferences = compiled.preferences.all.iter().zip(kept).map(|(preference, kept)| {
        format!(
            "preference {}, {}: {}",
            preference.name,
            if kept { "kept" } else { "left out" },
            preference.text
        )
    });
    compiled
        .constraints
        .iter()
        .map(|constraint| format!("constraint: {}", constraint.in_words()))
        .chain(preferences)
        .collect()
}
