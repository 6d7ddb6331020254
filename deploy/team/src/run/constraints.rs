//! The constraints and preferences of a run's PDDL problem.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use lamma_pddl::ast::{Condition, Init, Problem};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Formula, Name, TaskConstraints, Timing, all};
use lamma_planning::team::Team;

use crate::error::Failure;
use lamma_planning::central::constrained_task::{ConstrainedTask, WrittenTask};
use lamma_planning::central::preferences::{MOST_ROBOTS, choose};

/// A problem's goal, and those of its preferences that are worth keeping.
#[derive(Clone, Debug)]
pub struct PreferredGoal {
    pub(crate) required: Condition,
    pub(crate) kept: Vec<(Name, Formula)>,
}

impl PreferredGoal {
    /// All that is planned for in the last state.
    pub(crate) fn whole(&self) -> Condition {
        let required = BTreeSet::from_iter(self.required.conjuncts());
        let kept = self.kept.iter().filter_map(|(_, kept)| kept.as_goal());
        all(std::iter::once(self.required.clone()).chain(kept.filter(|goal| !required.contains(&goal))))
    }
}

/// The task of the team as one actor. A team does not plan for preferences in actions.
fn joint_task(task: &TeamTask, timing: &Timing, constraints: &TaskConstraints) -> WrittenTask {
    let team = Team::of_world(task);
    // Packed, the durative actions get the conditions on skills too.
    let (mut packed, mut literals) = ((*team.domain).clone(), Vec::new());
    timing.pack(&mut packed, &mut literals);
    let everybody = Vec::from_iter(0..team.members.len());
    let (mut domain, skills) = Team { domain: Arc::new(packed), ..team }.joint(&everybody);
    let overlapping_steps = timing.overlapping_steps;
    let mut timing = Timing::unpack(&mut domain, &mut literals);
    timing.overlapping_steps = overlapping_steps;
    let problem = Problem {
        name: domain.name.clone(),
        domain: domain.name.clone(),
        objects: task.objects.clone(),
        init: task.init.iter().cloned().chain(skills.into_iter().map(Init::Fact)).collect(),
        goal: task.goal.clone(),
        metric: task.metric.clone(),
    };
    WrittenTask { domain, problem, timing, constraints: constraints.clone().without_action_preferences() }
}

/// The goal with the preferences that are worth keeping; `None` if the problem has no preference, or if
/// there is no `time` for the choice because a given plan makes it.
pub(super) fn preferred_goal(
    task: &TeamTask,
    timing: &Timing,
    constraints: &TaskConstraints,
    time: Option<Duration>,
) -> Result<Option<PreferredGoal>, Failure> {
    let Some(time) = time.filter(|_| constraints.has_preferences()) else { return Ok(None) };
    let written = joint_task(task, timing, constraints);
    let mut joint = ConstrainedTask::new(&written).map_err(Failure::bad_input)?;
    joint.robots = task.agents.iter().map(|agent| agent.name.clone()).collect();
    // The team's own search weighs preferences about the last state. Central searches do so better only for a few robots,
    // and never for jobs with durations and rewards.
    let are_goals = joint.preferences.iter().all(|preference| preference.formula.as_goal().is_some());
    let kept = if constraints.has_timed_rewards(timing) || are_goals && task.agents.len() > MOST_ROBOTS {
        joint.worthwhile()
    } else {
        chosen(&joint, time)
    };
    let kept = joint.preferences.into_iter().zip(kept).filter(|(_, kept)| *kept);
    let kept = kept.map(|(preference, _)| (preference.name, preference.formula)).collect();
    Ok(Some(PreferredGoal { required: task.goal.clone(), kept }))
}

/// For each preference, whether the team plans for it.
fn chosen(joint: &ConstrainedTask<'_>, time: Duration) -> Vec<bool> {
    let choice = choose(joint, time, &mut |_| {});
    // The auction takes on worlds that are too large for central search.
    let mut kept = choice.kept;
    choice.untried.iter().for_each(|&at| kept[at] = true);
    if !choice.untried.is_empty() {
        let count = choice.untried.len();
        eprintln!(
            "note: the central search did not finish for {count} of the preferences, so the team will try to \
             satisfy those preferences too"
        );
    } else if choice.is_cut_short {
        eprintln!(
            "note: choosing preferences timed out, so the team will plan for the best set found so far"
        );
    }
    kept
}

/// A line for each constraint and preference.
pub(super) fn in_words(
    task: &TeamTask,
    timing: &Timing,
    constraints: &TaskConstraints,
    kept: &[(Name, Formula)],
) -> Result<Vec<String>, Failure> {
    if constraints.is_empty() {
        return Ok(Vec::new());
    }
    let written = joint_task(task, timing, constraints);
    let joint = ConstrainedTask::new(&written).map_err(Failure::bad_input)?;
    let hard = constraints.formulas.iter().flat_map(Formula::hard);
    let mut lines = Vec::from_iter(hard.map(|formula| format!("constraint: {}", formula.in_words())));
    // The result lists the jobs that have rewards.
    let are_listed = constraints.has_timed_rewards(timing);
    for preference in joint.preferences.into_iter().filter(|_| !are_listed) {
        let is_kept =
            kept.iter().any(|(name, formula)| *name == preference.name && *formula == preference.formula);
        let how = if is_kept { "kept" } else { "left out" };
        lines.push(format!("preference {}, {how}: {}", preference.name, preference.formula.in_words()));
    }
    for preference in &constraints.in_actions {
        let names = preference.formula.preferences().into_iter().map(|(_, name, _)| name);
        lines.extend(names.map(|name| {
            format!(
                "preference {name}, left out: it is part of a condition of the action \
                    {}",
                preference.action
            )
        }));
    }
    Ok(lines)
}
