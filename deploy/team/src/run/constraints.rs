//! The constraints and preferences of a run's PDDL problem.

use lamma_coordinator::Team;
use lamma_pddl::ast::{Condition, Init, Problem};
use lamma_pddl::internal::{Compiled, Constraint, Formula, Preferences, all, parse_constraint};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Name, Timing};

use crate::preferences::{choose, kept_by};

/// A problem's goal, and those of its preferences that are worth keeping.
pub(crate) struct PreferredGoal {
    pub required: Condition,
    pub kept: Vec<(Name, Condition)>,
}

impl PreferredGoal {
    /// Reads what [`preferred_goal`] has written; `None` for any other goal.
    pub fn parse(text: &str) -> Option<Self> {
        let at_end = |formula: Formula| {
            if let Formula::Is(Constraint::AtEnd(goal)) = formula { Some(goal) } else { None }
        };
        let preference = |formula: Formula| {
            if let Formula::Preference(name, body) = formula { Some((name, at_end(*body)?)) } else { None }
        };
        let Ok(Formula::And(parts)) = parse_constraint(text) else { return None };
        let mut parts = parts.into_iter();
        Some(PreferredGoal {
            required: at_end(parts.next()?)?,
            kept: parts.map(preference).collect::<Option<_>>()?,
        })
    }

    /// All that is planned for.
    pub fn whole(&self) -> Condition {
        all(std::iter::once(&self.required).chain(self.kept.iter().map(|(_, kept)| kept)).cloned())
    }
}

/// The goal with the preferences that are worth keeping, in PDDL 3; `None` if the problem has no preference.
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
    let kept = preferences.all.iter().zip(kept).filter(|(_, kept)| *kept);
    let kept =
        String::from_iter(kept.map(|(it, _)| format!(" (preference {} (at end {}))", it.name, it.kept)));
    Some(format!("(and (at end {}){kept})", task.goal))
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
