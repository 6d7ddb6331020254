//! The measures of one `lamma run`, as in a row of a study.
//!
//! A study audits each run, which takes longer than a large run itself. Here the recorded changes are taken on trust.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::{Interpreter, WorldState};
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::record::{Change, Entry};
use lamma_team::account::{History, RunAccount};
use lamma_team::error::Failure;
use lamma_team::inject::RunLog;
use lamma_team::launch::Launched;
use lamma_team::run::artefacts;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use serde::Serialize;

use crate::mission::{mission, optional_facts};
use crate::monitor::{Monitor, Part, atoms};
use crate::replay::{Replay, time_of};
use crate::response::step_ends;
use crate::run::RunMeasures;
use crate::running::impose;
use crate::service::EndedRun;

/// The key `measures` of a run's JSON, as `docs/results.md` describes it.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct SingleRunMeasures {
    makespan: Option<f64>,
    steps: usize,
    #[serde(flatten)]
    further: RunMeasures,
}

impl SingleRunMeasures {
    /// Reads the event log of a run that has ended, and gives its account too.
    pub fn of(spec: &RunSpec, world: &World, launched: &Launched) -> Result<(Self, RunAccount), Failure> {
        let (result, folder) = (&launched.result, &launched.folder);
        let log = RunLog::read(folder, &spec.source.names())
            .map_err(|e| Failure::io("read the record in", folder, &e))?;
        let mission = &mission(spec, world, artefacts::mission(folder))?;
        let replay = Replay::new(spec, world, &log.unrecorded).map_err(Failure::fault)?;
        let optional = optional_facts(spec, world, mission);
        let (parts, optional) = &parts(replay, mission, &optional, &log).map_err(Failure::fault)?;
        let is_completed = result.outcome == OutcomeKind::Success;
        let steps = step_ends(&log.lines).len();
        let account = RunAccount::of(&History::of(log.lines));
        let run = EndedRun { result, account: &account, parts, optional };
        let further = RunMeasures::of(&run, is_completed, folder)?;
        Ok((
            SingleRunMeasures { makespan: is_completed.then_some(result.plan.makespan), steps, further },
            account,
        ))
    }

    /// The mean and the longest service time, if any goal was reached.
    pub fn service_times(&self) -> Option<(f64, f64)> {
        self.further.service_time.zip(self.further.service_time_max)
    }
}

/// Whether and when each part of the mission was achieved, and each optional job.
fn parts(
    mut replay: Replay<'_>,
    mission: &MissionSpec,
    optional: &[&Condition],
    log: &RunLog,
) -> Result<(Vec<Part>, Vec<Part>), String> {
    let mut monitor = Monitor::new(mission, optional, replay.interpreter()).map_err(|e| e.to_string())?;
    let watched = watched_facts(mission, optional, replay.interpreter());
    let mut state = replay.state().clone();
    monitor.observe(replay.interpreter(), &state, false);
    let predicates = BTreeSet::from_iter(watched.iter().flatten().map(|fact| &fact.predicate));
    for line in log.lines.iter().filter(|line| line.by == "simulator") {
        monitor.now = time_of(&line.entry).unwrap_or(monitor.now);
        let by_robot = matches!(line.entry, Entry::Applied(_));
        if !log.unrecorded.is_empty() {
            // The effects of the steps that a killed simulator has not recorded follow only from the domain.
            replay.follow(line)?;
            state.clone_from(replay.state());
            monitor.observe(replay.interpreter(), &state, by_robot);
        } else if let Some(watched) = &watched {
            let mut changed = apply_facts(&line.entry, &mut state, &predicates)?;
            changed.retain(|fact| watched.contains(fact));
            if !changed.is_empty() {
                monitor.observe_facts(replay.interpreter(), &state, by_robot, &changed);
            }
        } else if apply(&line.entry, &mut state)? {
            monitor.observe(replay.interpreter(), &state, by_robot);
        }
    }
    let required = monitor.parts(replay.interpreter(), &state).map_err(|e| e.to_string())?;
    Ok((required, monitor.optional_parts(replay.interpreter(), &state)))
}

/// The facts that the mission's goals read. `None` if any change may concern them, through a number or a derived fact.
fn watched_facts(
    mission: &MissionSpec,
    optional: &[&Condition],
    interpreter: &Interpreter,
) -> Option<BTreeSet<GroundAtom>> {
    let finals = mission.goal.groups.iter().flat_map(|group| &group.items).map(|item| &item.condition);
    let mut facts = BTreeSet::new();
    for goal in
        mission.subgoals.iter().map(|subgoal| &subgoal.goal).chain(finals).chain(optional.iter().copied())
    {
        if interpreter.has_axioms() || goal.leaves().iter().any(|it| matches!(it, Condition::Compare(..))) {
            return None;
        }
        facts.extend(atoms(&interpreter.ground_condition(goal).ok()?));
    }
    Some(facts)
}

fn change_of(entry: &Entry) -> Option<&Change> {
    match entry {
        Entry::Applied(step) | Entry::Begun { step, .. } | Entry::Aborted { step, .. } => Some(&step.change),
        Entry::Happened { event, .. } => Some(&event.change),
        Entry::Observed { change, .. } => Some(change),
        _ => None,
    }
}

/// Applies what an entry has changed, and says whether it is one that changes anything.
fn apply(entry: &Entry, state: &mut WorldState) -> Result<bool, String> {
    // Continuous change shows only in these samples.
    if let Entry::Numbers { values, .. } = entry {
        for (term, value) in values {
            state.values.insert(parse_ground_atom(term).map_err(|e| e.to_string())?, *value);
        }
        return Ok(true);
    }
    let Some(change) = change_of(entry) else { return Ok(false) };
    impose(state, change)?;
    Ok(true)
}

/// Applies only the changes to facts of these predicates, and returns those facts. Most steps change none, and parsing
/// their facts would take a tenth of a large run.
fn apply_facts(
    entry: &Entry,
    state: &mut WorldState,
    predicates: &BTreeSet<&Name>,
) -> Result<Vec<GroundAtom>, String> {
    let mut changed = Vec::new();
    let Some(change) = change_of(entry) else { return Ok(changed) };
    for (facts, holds) in [(&change.deleted, false), (&change.added, true)] {
        for text in facts {
            let predicate = text.trim_start_matches('(').split([' ', ')']).next().unwrap_or_default();
            if !predicates.iter().any(|wanted| wanted.as_str().eq_ignore_ascii_case(predicate)) {
                continue;
            }
            let fact = parse_ground_atom(text).map_err(|e| e.to_string())?;
            if holds {
                state.facts.insert(fact.clone());
            } else {
                state.facts.remove(&fact);
            }
            changed.push(fact);
        }
    }
    Ok(changed)
}
