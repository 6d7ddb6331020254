//! Maps the steps of a standing team's round to the missions that they serve, and compares the plan with their
//! deadlines.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::ServiceView;
use lamma_planning::plan::team_plan::TeamPlan;

use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::Cause;
use crate::missions::{Event, Key, Mission, Missions};
use crate::progress::{PlannedStep, Progress};
use crate::vocabulary::Vocabulary;

/// A mission gets the first choice of robots if this multiple of its remaining planned time would make it late. A
/// larger margin protects deadlines earlier, but preempts other missions more often.
const MARGIN: f64 = 1.25;

/// By member: its steps, each with the missions that it serves.
pub(super) fn steps_of(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    progress: &Progress,
    missions: &Missions,
    plan: &TeamPlan,
) -> Vec<Vec<PlannedStep>> {
    let mut steps = vec![Vec::new(); plan.steps.len()];
    for step in &plan.timeline {
        let later = || plan.ends.iter().filter(|end| end.member == step.member && end.done > step.index);
        let next = later().map(|end| end.done).min();
        let ends = later().filter(|end| Some(end.done) == next && !end.idle);
        let owners = ends.flat_map(|end| progress.lineup.owners(&end.subgoals)).collect();
        let start = step.start;
        let end = step.start + step.duration;
        steps[step.member].push(PlannedStep {
            act: step.act.clone(),
            owners,
            gives_way: false,
            is_transient: false,
            start,
            end,
        });
    }
    mark_giving_way(core, vocabulary, missions, &mut steps);
    steps
}

/// A robot makes way if it only moves for missions that do not name it, and for which other robots do more.
fn mark_giving_way(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &Missions,
    steps: &mut [Vec<PlannedStep>],
) {
    let is_move = |step: &PlannedStep| vocabulary.is_move(&step.act.action);
    let mut workers: BTreeMap<Key, BTreeSet<usize>> = BTreeMap::new();
    for (member, own) in steps.iter().enumerate() {
        for key in own.iter().filter(|step| !is_move(step)).flat_map(|step| &step.owners) {
            workers.entry(*key).or_default().insert(member);
        }
    }
    for (member, (own, robot)) in steps.iter_mut().zip(&core.team().members).enumerate() {
        let is_bystander = |key: &Key| {
            workers.get(key).is_some_and(|workers| !workers.contains(&member))
                && missions.get(*key).is_none_or(|mission| !mission.names(&robot.name))
        };
        for step in own {
            step.gives_way = step.owners.iter().all(is_bystander);
        }
    }
}

/// Compares the plan with the deadlines. A mission that the plan may make late is queued again with the first choice of
/// robots. This is checked for a new plan, and later for missions that have not begun. A mission that is late all the
/// same reports that, and goes on.
pub(super) fn judge_deadlines(
    cx: &Context,
    missions: &mut Missions,
    unit_ms: f64,
    is_new_plan: bool,
) -> Commands {
    let mut commands = Commands::default();
    let is_due =
        |it: &Mission| it.status.submission.deadline_ms.is_some() && (is_new_plan || !it.has_begun());
    let cause = if is_new_plan { Cause::Round } else { Cause::Admission };
    let is_judged = is_new_plan || !cx.core.is_project();
    for key in missions.keys(|mission| is_judged && mission.is_running() && is_due(mission)) {
        let Some(mission) = missions.get(key) else { continue };
        let age = cx.age_ms(mission);
        let left = unit_ms * cx.progress.time_left(key);
        let is_at_risk = mission.lateness(age + MARGIN * left).is_some();
        let is_in_the_way = |other: &Mission| {
            let same_priority = other.status.submission.priority == mission.status.submission.priority;
            other.key != key && other.is_running() && same_priority && !other.ageing.is_pressed
        };
        let may_preempt =
            !cx.core.is_project() && !mission.ageing.is_pressed && cx.epochs.allows(&cx.core, cause);
        if is_at_risk && may_preempt && missions.submitted().any(is_in_the_way) {
            missions.apply(key, Event::Waits(None));
            missions.edit(key, |mission| mission.ageing.is_pressed = true);
            commands.request_epoch(cause);
        } else if is_new_plan {
            missions.edit(key, |mission| mission.status.expected_ms = Some((age + left).round()));
        }
    }
    commands
}
