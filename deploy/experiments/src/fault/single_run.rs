//! The measures of one `lamma run`, as in a row of a study.
//!
//! A study audits each run, which takes longer than a large run itself. Here the recorded changes are taken on trust.

use std::collections::BTreeSet;

use lamma_coordinator::Understanding;
use lamma_coordinator::result::OutcomeKind;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::parse_ground_atom;
use lamma_planner::{Interpreter, WorldState};
use lamma_protocol::internal::Entry;
use lamma_team::error::Failure;
use lamma_team::inject::internal::RunLog;
use lamma_team::launch::Launched;
use lamma_team::run::artefacts;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use serde::Serialize;

use super::measures::RunMeasures;
use super::monitor::{Monitor, Part, atoms};
use super::replay::Replay;
use super::response::step_ends;
use super::running::impose;
use super::service::EndedRun;
use super::trial::{mission, time_of};

/// The key `measures` of a run's JSON, as `docs/results.md` describes it.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct SingleRunMeasures {
    makespan: Option<f64>,
    steps: usize,
    #[serde(flatten)]
    further: RunMeasures,
}

impl SingleRunMeasures {
    /// Reads the event log of a run that has ended.
    pub fn of(spec: &RunSpec, world: &World, launched: &Launched) -> Result<Self, Failure> {
        let (result, folder) = (&launched.result, &launched.folder);
        let log = RunLog::read(folder, &spec.source.names())
            .map_err(|e| Failure::io("read the record in", folder, &e))?;
        let mission = &mission(spec, world, artefacts::mission(folder))?;
        let replay = Replay::new(spec, world, &log.unrecorded).map_err(Failure::fault)?;
        let parts = &parts(replay, mission, &log).map_err(Failure::fault)?;
        let is_completed = result.outcome == OutcomeKind::Success;
        let run = EndedRun { spec, world, result, lines: &log.lines, mission, parts };
        Ok(SingleRunMeasures {
            makespan: is_completed.then_some(result.plan.makespan),
            steps: step_ends(&log.lines).len(),
            further: RunMeasures::of(&run, is_completed, folder)?,
        })
    }

    /// The mean and the longest service time, if all goals were reached.
    pub fn service_times(&self) -> Option<(f64, f64)> {
        self.further.service_time.zip(self.further.service_time_max)
    }
}

/// Whether and when each part of the mission was achieved.
fn parts(mut replay: Replay<'_>, mission: &Understanding, log: &RunLog) -> Result<Vec<Part>, String> {
    let mut monitor = Monitor::new(mission, replay.interpreter()).map_err(|e| e.to_string())?;
    let watched = watched_facts(mission, replay.interpreter());
    let mut state = replay.state().clone();
    monitor.observe(replay.interpreter(), &state, false);
    for line in log.lines.iter().filter(|line| line.by == "simulator") {
        monitor.now = time_of(&line.entry).unwrap_or(monitor.now);
        let is_news = if log.unrecorded.is_empty() {
            apply(&line.entry, &mut state, watched.as_ref())?
        } else {
            // The effects of the steps that a killed simulator has not recorded follow only from the domain.
            replay.follow(line)?;
            state.clone_from(replay.state());
            true
        };
        if is_news {
            monitor.observe(replay.interpreter(), &state, matches!(line.entry, Entry::Applied(_)));
        }
    }
    monitor.parts(replay.interpreter(), &state).map_err(|e| e.to_string())
}

/// The facts that the mission's goals read. `None` if any change may concern them, through a number or a derived fact.
fn watched_facts(mission: &Understanding, interpreter: &Interpreter) -> Option<BTreeSet<GroundAtom>> {
    let finals = mission.goal.groups.iter().flat_map(|group| &group.items).map(|item| &item.condition);
    let mut facts = BTreeSet::new();
    for goal in mission.subgoals.iter().map(|subgoal| &subgoal.goal).chain(finals) {
        if interpreter.has_axioms() || goal.leaves().iter().any(|it| matches!(it, Condition::Compare(..))) {
            return None;
        }
        facts.extend(atoms(&interpreter.ground_condition(goal).ok()?));
    }
    Some(facts)
}

/// Applies what an entry has changed, and says whether that may concern a goal.
fn apply(
    entry: &Entry,
    state: &mut WorldState,
    watched: Option<&BTreeSet<GroundAtom>>,
) -> Result<bool, String> {
    let change = match entry {
        Entry::Applied(step) | Entry::Begun { step, .. } | Entry::Aborted { step, .. } => &step.change,
        Entry::Happened { event, .. } => &event.change,
        Entry::Observed { change, .. } => change,
        // Continuous change shows only in these samples.
        Entry::Numbers { values, .. } if watched.is_none() => {
            for (term, value) in values {
                state.values.insert(parse_ground_atom(term).map_err(|e| e.to_string())?, *value);
            }
            return Ok(true);
        }
        _ => return Ok(false),
    };
    impose(state, change)?;
    let mut changed = change.added.iter().chain(&change.deleted).filter_map(|it| parse_ground_atom(it).ok());
    Ok(watched.is_none_or(|watched| changed.any(|fact| watched.contains(&fact))))
}
