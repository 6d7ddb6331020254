//! A standing team's missions, each in its last state.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lamma_protocol::is_channel;
use lamma_protocol::record::{JobResult, JobState, Subtask, Understood};
use lamma_team::account::Steps;
use serde::Serialize;
use serde_json::{Value, json};

/// Rows of the table, for missions that succeeded and for the others.
const MOST_DONE: usize = 200;
const MOST_OTHERS: usize = 5_000;
/// Rows of the table of jobs for finished missions.
const MOST_ENDED_JOBS: usize = 5_000;

struct Mission {
    state: String,
    is_final: bool,
    /// Of its last event; 0 if the log no longer has one.
    t: u64,
    /// Its status as JSON text, which is smaller than a parsed value.
    status: String,
    /// Once it has ended.
    jobs: Vec<JobResult>,
}

#[derive(Default)]
pub(crate) struct Missions {
    by_id: BTreeMap<String, Mission>,
    open: usize,
    /// By id, which begins with that of the mission.
    subtasks: BTreeMap<String, Subtask>,
    /// As the team has last written them. Some may have ended since.
    pub open_jobs: Vec<JobResult>,
}

#[derive(Serialize)]
pub(crate) struct MissionTable<'a> {
    total: usize,
    states: BTreeMap<&'a str, usize>,
    rows: Vec<Value>,
}

impl Missions {
    /// Those of the team's archive, which outlasts the rotations of the log.
    pub(crate) fn archived(folder: &Path) -> Missions {
        let mut missions = Missions::default();
        for file in std::fs::read_dir(folder.join("missions")).into_iter().flatten().flatten() {
            let text = std::fs::read(file.path()).unwrap_or_default();
            let lines = text.split(|byte| *byte == b'\n');
            lines
                .filter_map(|line| serde_json::from_slice(line).ok())
                .for_each(|status| missions.update(&status));
        }
        missions
    }

    pub(crate) fn update(&mut self, status: &Value) {
        let (Some(id), Some(state)) = (status["id"].as_str(), status["state"].as_str()) else { return };
        let is_final = ["done", "failed", "cancelled"].contains(&state);
        let t = status["t"].as_u64().unwrap_or(0);
        let mut status = status.clone();
        let jobs = status.as_object_mut().and_then(|keys| keys.remove("jobs"));
        let jobs = jobs.and_then(|jobs| serde_json::from_value(jobs).ok()).unwrap_or_default();
        let mission = Mission { state: state.into(), is_final, t, status: status.to_string(), jobs };
        let was_open = self.by_id.insert(id.into(), mission).is_some_and(|old| !old.is_final);
        self.open = self.open + usize::from(!is_final) - usize::from(was_open);
    }

    /// The sub-tasks that are pursued now, and the earlier ones of open missions. A mission that waits for a door is in no
    /// plan, but its goal is still wanted.
    pub(crate) fn wanted(&mut self, pursued: Understood) -> Understood {
        self.subtasks.retain(|id, _| {
            let mission = id.rsplit_once('/').and_then(|(mission, _)| self.by_id.get(mission));
            mission.is_some_and(|mission| !mission.is_final)
        });
        // The team's own chores, such as parking, are no missions.
        let is_chore = |it: &Subtask| {
            let mission = it.id.rsplit_once('/').map_or("", |(mission, _)| mission);
            (mission.starts_with("idle/") || mission.starts_with("set-down/"))
                && !self.by_id.contains_key(mission)
        };
        let ordered = pursued.subtasks.into_iter().filter(|subtask| !is_chore(subtask));
        self.subtasks.extend(ordered.map(|subtask| (subtask.id.clone(), subtask)));
        Understood { subtasks: self.subtasks.values().cloned().collect(), ..Understood::default() }
    }

    /// What is still wanted, if this is the status of a mission that has ended without reaching its goal.
    pub(crate) fn wanted_after(&mut self, status: &Value) -> Option<Understood> {
        let is_given_up = status["state"] == "cancelled" || status["state"] == "failed";
        is_given_up.then(|| self.wanted(Understood::default()))
    }

    /// The table of jobs: those that need attention, the open ones, and then the others from the newest.
    pub(crate) fn jobs(&self) -> Vec<JobResult> {
        let mut jobs = Vec::from_iter(self.by_id.values().flat_map(|mission| &mission.jobs));
        let time = |job: &JobResult| job.end.or(job.deadline).or(job.arrived).unwrap_or(0.0);
        jobs.sort_by(|one, other| time(other).total_cmp(&time(one)));
        jobs.truncate(MOST_ENDED_JOBS);
        let has_ended = |job: &JobResult| {
            job.mission.as_ref().and_then(|id| self.by_id.get(id)).is_some_and(|it| it.is_final)
        };
        jobs.extend(self.open_jobs.iter().filter(|job| !has_ended(job)));
        jobs.sort_by_key(|job| (job.reason.is_none(), job.state != JobState::Open));
        jobs.into_iter().cloned().collect()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    pub(crate) fn any_open(&self) -> bool {
        self.open > 0
    }

    /// A status is written only when the state changes, so the robots of a running mission are taken from the plan.
    pub(crate) fn table(&self, steps: &Steps) -> MissionTable<'_> {
        let mut states = BTreeMap::new();
        for mission in self.by_id.values() {
            *states.entry(mission.state.as_str()).or_default() += 1;
        }
        let mut all: Vec<&Mission> = self.by_id.values().collect();
        all.sort_by_key(|mission| (mission.is_final, mission.state != "failed", Reverse(mission.t)));
        let (done, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|mission| mission.state == "done");
        let listed = others.into_iter().take(MOST_OTHERS).chain(done.into_iter().take(MOST_DONE));
        let mut rows: Vec<Value> =
            listed.filter_map(|mission| serde_json::from_str(&mission.status).ok()).collect();
        let planned = if self.any_open() { robots_by_mission(steps) } else { BTreeMap::new() };
        for row in rows.iter_mut().filter(|row| row["state"] == "running") {
            let Some(planned) = row["id"].as_str().and_then(|id| planned.get(id)) else { continue };
            let known = row["robots"].as_array().into_iter().flatten().filter_map(Value::as_str);
            row["robots"] = json!(BTreeSet::from_iter(known.chain(planned.iter().copied())));
        }
        MissionTable { total: self.by_id.len(), states, rows }
    }
}

/// The robots that have taken a step for each mission, or have one in the newest plan.
fn robots_by_mission(steps: &Steps) -> BTreeMap<&str, BTreeSet<&str>> {
    let newest = steps.planned.keys().map(|id| id.epoch).max();
    let mut robots: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (id, step) in steps.planned.iter().filter(|(_, step)| !is_channel(&step.robot)) {
        if Some(id.epoch) == newest || steps.find(*id).is_some() {
            for (mission, _) in step.subtasks.iter().filter_map(|subtask| subtask.rsplit_once('/')) {
                robots.entry(mission).or_default().insert(&step.robot);
            }
        }
    }
    robots
}
