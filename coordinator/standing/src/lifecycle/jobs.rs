//! The team's table of jobs: the rows of each mission, with the times of the steps that do them.
//!
//! A simulated team's times are logical. With executors they are real, in the world's unit of time since the team's first start.

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_planning::jobs::index::{JobIndex, only_literal};
use lamma_planning::mission::result::{JobResult, JobState};
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::AgentId;
use lamma_protocol::message::Act;
use lamma_protocol::timing::Time;

use crate::missions::rows::{Row, Rows};
use crate::missions::{Key, Mission, Missions, Phase};
use crate::progress::{PlannedStep, Progress};

/// Gives a mission the rows of the goal that it has now.
pub(crate) fn list(core: &ServiceView, missions: &mut Missions, key: Key) {
    let Some(mission) = missions.get(key).filter(|mission| !mission.is_chore()) else { return };
    let mut rows = Vec::new();
    for (goal, mut result) in mission.understanding.iter().flat_map(|task| core.jobs_of(task)) {
        (result.mission, result.arrived) = (Some(mission.id().to_owned()), Some(rounded(core.site_time())));
        // A row of the book may change while the work goes on.
        let known = mission.jobs.0.iter().find(|row| mission.status.row.is_some() && row.goal == goal);
        if let Some(Row { result: old, .. }) = known {
            (result.arrived, result.start, result.end) = (old.arrived, old.start, old.end);
            result.robots.clone_from(&old.robots);
        }
        rows.push(Row { goal, result, attempts: known.map_or_default(|row| row.attempts.clone()) });
    }
    missions.keep(key, |mission| mission.jobs = Rows(rows));
}

fn rounded(time: f64) -> f64 {
    Time::from_units((time * 1e3).round() / 1e3).units()
}

/// The positions of the rows whose job a step does: it achieves the job, or handles its load.
fn served(index: &JobIndex, rows: &Rows, act: &Act) -> Vec<usize> {
    let act = ground_act(act);
    let (effects, handles_loads) = (index.sure_effects(&act), index.handles_loads(&act.action));
    let is_served = |row: &Row| match only_literal(&row.goal) {
        Some(literal) => {
            let load = index.load(&literal.atom).filter(|_| handles_loads && literal.holds);
            effects.contains(&literal) || load.is_some_and(|load| act.args.contains(load))
        }
        None => !index.is_move(&act.action),
    };
    (0..rows.0.len()).filter(|&at| is_served(&rows.0[at])).collect()
}

/// Enters a step that has begun. An executor's step has an `attempt` until it ends.
pub(super) fn note_step(
    core: &ServiceView,
    progress: &Progress,
    missions: &mut Missions,
    step: &PlannedStep,
    attempt: Option<&str>,
) {
    let now = core.site_time();
    let (start, end) = match () {
        () if core.view().status().has_executors => (now, now),
        () if progress.is_dispatched() => (now - (step.end - step.start), now),
        () => (progress.began + step.start, progress.began + step.end),
    };
    for &key in step.owners.iter().filter(|_| !step.gives_way) {
        let rows =
            missions.get(key).map_or_default(|mission| served(core.job_index(), &mission.jobs, &step.act));
        if rows.is_empty() {
            continue;
        }
        let robots = core.robots_in(&step.act);
        missions.keep(key, |mission| {
            for at in rows {
                let Row { result, attempts, .. } = &mut mission.jobs.0[at];
                result.start.get_or_insert(rounded(start));
                result.end = Some(rounded(end));
                attempts.extend(attempt.map(str::to_owned));
                let new = robots.iter().map(Name::to_string).filter(|robot| !result.robots.contains(robot));
                result.robots.extend(Vec::from_iter(new));
            }
        });
    }
}

/// Enters the ends of a mission's attempts that are no longer open.
pub(super) fn note_ends(core: &ServiceView, mission: &mut Mission) {
    for row in &mut mission.jobs.0 {
        if !row.attempts.is_subset(&mission.attempts) {
            row.attempts.retain(|attempt| mission.attempts.contains(attempt));
            row.result.end = Some(rounded(core.site_time()));
        }
    }
}

/// The rows of a mission as they stand. If it ends now, `ending` has the reason, unless it has succeeded.
pub(crate) fn rows_of(core: &ServiceView, mission: &Mission, ending: Option<Option<&str>>) -> Vec<JobResult> {
    let is_blocked = matches!(mission.phase(), Phase::Blocked { .. });
    let goals = Vec::from_iter(mission.jobs.0.iter().map(|row| &row.goal));
    let is_done = if ending == Some(None) { vec![true; goals.len()] } else { core.hold_now(&goals) };
    let mut results = Vec::new();
    for (row, is_done) in mission.jobs.0.iter().zip(is_done) {
        let mut result = row.result.clone();
        let due = mission.status.submission.deadline_ms.zip(result.arrived);
        let due = due.map(|(ms, arrived)| rounded(arrived + ms as f64 / core.site_unit_ms()));
        result.due = due.into_iter().chain(result.due).reduce(f64::min);
        if is_done {
            (result.state, result.reason) = (JobState::Done, None);
            result.reason = core.lateness_of(&result);
        } else {
            if is_blocked || ending.is_some() {
                result.state = if result.reward.is_some() { JobState::Skipped } else { JobState::Missed };
                (result.start, result.robots) = (None, Vec::new());
            }
            result.expected_end = end_of_running_step(core, row).filter(|_| result.state == JobState::Open);
            result.end = None;
            let if_blocked = || mission.status.reason.clone().filter(|_| is_blocked || ending.is_some());
            let of_mission = ending.flatten().map(str::to_owned).or_else(if_blocked);
            result.reason = result.reason.take().or_else(|| core.lateness_of(&result));
            result.reason = result.reason.or(of_mission);
        }
        results.push(result);
    }
    results
}

/// A step of an earlier plan may still be at work on a job.
fn end_of_running_step(core: &ServiceView, row: &Row) -> Option<f64> {
    let now = core.site_time();
    match core.running_attempts().find(|attempt| row.attempts.contains(&attempt.id)) {
        Some(attempt) => Some(rounded(now + core.tempo().time_left(attempt.agent, core.now())?)),
        None => row.result.end.filter(|end| *end > now),
    }
}

/// The jobs of the finished missions in the order of their ends, then of those that did nothing, and then of the open ones.
pub(crate) fn table(core: &ServiceView, progress: &Progress, missions: &Missions) -> Vec<JobResult> {
    let finished = missions.all().filter(|status| status.state.is_final());
    let mut finished = Vec::from_iter(finished.map(|status| &status.jobs[..]));
    // A quick team learns of several ends at once, so the order in which its missions finish varies.
    let end = |jobs: &[JobResult]| jobs.iter().filter_map(|job| job.end).reduce(f64::max).unwrap_or(f64::MAX);
    finished.sort_by(|one, other| end(one).total_cmp(&end(other)));
    [finished.concat(), open_rows(core, progress, missions)].concat()
}

pub(crate) fn open_rows(core: &ServiceView, progress: &Progress, missions: &Missions) -> Vec<JobResult> {
    let mut table = Vec::new();
    let mut first_rows = std::collections::BTreeMap::new();
    for mission in missions.submitted() {
        first_rows.insert(mission.key, table.len());
        table.extend(rows_of(core, mission, None));
    }
    for agent in progress.members().filter(|_| core.activity().has_plan()) {
        let (rest, offset) = (progress.rest(agent), offset(core, progress, agent));
        for (step, mission) in
            rest.iter().flat_map(|it| it.owners.iter().map(move |key| (it, missions.get(*key))))
        {
            let Some((mission, &first)) = mission.and_then(|it| Some((it, first_rows.get(&it.key)?))) else {
                continue;
            };
            for at in served(core.job_index(), &mission.jobs, &step.act) {
                let row = &mut table[first + at];
                if row.state == JobState::Open {
                    row.expected_end = Some(rounded(offset + step.end).max(row.expected_end.unwrap_or(0.0)));
                    row.reason = core.lateness_of(row).or(row.reason.take());
                }
            }
        }
    }
    table
}

/// What turns the planned times of a robot's remaining steps into expected ones.
fn offset(core: &ServiceView, progress: &Progress, agent: AgentId) -> f64 {
    let Some(next) = progress.rest(agent).first() else { return progress.began };
    let now = core.site_time();
    match core.tempo().time_left(agent, core.now()).filter(|_| core.has_attempt(agent)) {
        _ if !core.view().status().has_executors && !progress.is_dispatched() => progress.began,
        Some(left) if core.carried_attempts().all(|attempt| attempt.agent != agent) => now + left - next.end,
        _ if progress.is_dispatched() => now - next.start,
        _ => progress.began.max(now - next.start),
    }
}
