//! Makes one run of a fault experiment or a study (a `Trial`), and audits it by replaying its event log (`RunLog`)
//! against the mission. The judge then gives the verdict, against the clean run of the same task and seed (the `Twin`).

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use lamma_measures::constraints::{Deadline, Watch};
use lamma_measures::mission::{mission, optional_facts};
use lamma_measures::monitor::{Monitor, Part, atoms};
use lamma_measures::replay::{Replay, time_of};
use lamma_measures::response::{Faults, Response};
use lamma_measures::service::EndedRun;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::Snapshot;
use lamma_planning::mission::result::{Deviation, DeviationCode, OutcomeKind, RunResult};
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::message::Act;
use lamma_protocol::record::{Entry, Line};
use lamma_team::account::{History, RunAccount};
use lamma_team::error::Failure;
use lamma_team::fault::grammar::Fault;
use lamma_team::fault::sweep::Course;
use lamma_team::inject::RunLog;
use lamma_team::inject::evidence::{Evidence, gather};
use lamma_team::job_totals::JobTotals;
use lamma_team::run::artefacts;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use lamma_team::text::plain;
use lamma_team::watch::Silent;
use lamma_team::{Transport, exit};
use serde::{Deserialize, Serialize};

use super::proof::Situation;
use crate::engine::deviations::{ATTEMPTS, RunRecord};
use crate::engine::launch::{Cost, Measured, measured, result_of};
use crate::engine::method::{Repeatable, figures_of};
use crate::result_log::fresh_run_folder;

/// A run without faults that reached its goal.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Twin {
    /// In logical time.
    pub makespan: f64,
    /// The steps of each robot.
    pub course: Course,
    /// What it picked up.
    pub handled: Vec<String>,
    /// When it first changed each object.
    pub first_changes: BTreeMap<String, u64>,
    /// Steps that it did twice.
    pub repeated: u64,
    /// Sub-goals that hold before their predecessors even without faults, as side effects of the predecessors' steps.
    pub early: BTreeSet<usize>,
    /// How long it took, in milliseconds.
    pub took_ms: f64,
    /// The mission, for faulty runs that end before their coordinator has understood the instruction.
    pub mission: MissionSpec,
    /// What it collected, in a world with rewards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reward: Option<f64>,
}

/// Why no faults are tried on a task: nothing could be learned from them.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct NoTwin {
    /// The exit code of its run without faults.
    pub code: u8,
    /// In words.
    pub text: String,
}

/// A run that has ended, however it did.
pub(super) struct Trial {
    pub spec: RunSpec,
    pub world: Arc<World>,
    pub result: RunResult,
    pub story: RunLog,
    pub history: History,
    pub account: RunAccount,
    pub cost: Cost,
    pub evidence: Vec<Evidence>,
    pub mission: MissionSpec,
    pub audit: Audit,
}

/// What the replay of a record shows.
pub(super) struct Audit {
    /// The first invariant or prohibition that was broken.
    pub violation: Option<String>,
    pub parts: Vec<Part>,
    /// The optional jobs, on which it does not depend whether the mission was completed.
    pub optional: Vec<Part>,
    /// See [`Monitor::early`].
    pub early: BTreeSet<usize>,
    /// The deadlines that were not met.
    pub missed: Vec<Deadline>,
    /// The facts that missed deadlines are about, also those of the problem.
    pub overdue: BTreeSet<GroundAtom>,
    pub after_faults: Situation,
    /// A constraint of the problem that was not kept.
    broken: Option<String>,
}

/// Runs without faults.
pub fn clean(spec: &RunSpec, bus: Transport, folder: &Path) -> Result<Result<Twin, NoTwin>, Failure> {
    let mut trial = Trial::run(spec, bus, folder, &[], None)?;
    // A `Twin` has no field for deviations, so they are dealt with here.
    for _ in 1..ATTEMPTS {
        let Some(cause) = trial.disturbance().filter(|_| !trial.result.is_interrupted) else { break };
        eprintln!("warning: repeating a clean run: {}", plain(&cause.to_string()));
        trial = Trial::run(spec, bus, folder, &[], None)?;
    }
    for deviation in trial.deviations() {
        eprintln!("warning: deviation in a clean run: {}", plain(&deviation.to_string()));
    }
    if let Some(why) = trial.failure(&trial.audit.early) {
        let code = exit::of(trial.result.outcome).max(exit::NOT_REACHED);
        return Ok(Err(NoTwin {
            code,
            text: format!("the goal was not reached even without faults: {why}"),
        }));
    }
    Ok(match trial.disturbance() {
        Some(cause) => Err(NoTwin {
            code: exit::FAULT,
            text: format!("the clean run was disturbed repeatedly: {cause}"),
        }),
        None => Ok(trial.as_twin()),
    })
}

impl Repeatable for Result<Twin, NoTwin> {
    fn figures(&self) -> Option<String> {
        match self {
            Ok(twin) => {
                Some(format!("{} with {} steps", figures_of(Some(twin.makespan)), twin.course.of("the team")))
            }
            Err(failure) => (failure.code != exit::FAULT).then(|| figures_of(None)),
        }
    }
}

impl RunRecord for Trial {
    fn deviations(&self) -> Vec<Deviation> {
        self.result.deviations.clone()
    }

    fn is_unsafe(&self) -> bool {
        self.audit.violation.is_some()
    }
}

impl Trial {
    pub(super) fn ended(&self) -> EndedRun<'_> {
        let Trial { result, account, audit, .. } = self;
        EndedRun { result, account, parts: &audit.parts, optional: &audit.optional }
    }

    /// What other runs need to know of this one, to be judged against it.
    pub(crate) fn as_twin(&self) -> Twin {
        let story = &self.story;
        Twin {
            makespan: self.result.plan.makespan,
            course: story.course(self.spec.source.robot_names()),
            handled: story.handled(),
            first_changes: story.first_changes(),
            repeated: self.history.repeated_steps() as u64,
            early: self.audit.early.clone(),
            took_ms: self.cost.wall_ms,
            mission: self.mission.clone(),
            reward: JobTotals::of(&self.result.jobs).collected(),
        }
    }

    /// How the team responded to the faults; None if none has landed.
    pub fn response(&self, is_completed: bool) -> Option<Response> {
        let faults = Faults { faults: &self.spec.injected(), evidence: &self.evidence };
        faults.response(
            &self.story.lines,
            |onset| self.account.first_reaction(&self.history, onset),
            is_completed,
        )
    }

    /// Runs with these faults.
    pub fn run(
        spec: &RunSpec,
        bus: Transport,
        folder: &Path,
        faults: &[Fault],
        twin: Option<&Twin>,
    ) -> Result<Trial, Failure> {
        // Concurrent runs need different ids.
        let id = format!("fault-{}-{}", std::process::id(), folder.file_name().unwrap_or_default().display());
        let spec = RunSpec { id, inject: faults.to_vec(), unrecorded: false, ..spec.clone() };
        let world = Arc::new(spec.world()?);
        fresh_run_folder(folder)?;
        let Measured { launched, cost } = measured(spec.clone(), world.clone(), bus, folder, &mut Silent)?;
        // A run that the software cannot end in order is a result too.
        let result = result_of(launched);
        // The event log may have gaps then, so nothing can be judged.
        if let Some(lack) = result.deviations.iter().find(|it| it.code == DeviationCode::Host) {
            return Err(Failure::of(lack.clone()));
        }
        let story = RunLog::read(folder, &spec.source.names())
            .map_err(|e| Failure::io("read the record in", folder, &e))?;
        let faults = &spec.injected();
        let evidence = gather(&spec, faults, folder, &story);
        let understood = artefacts::mission(folder).or_else(|| twin.map(|twin| twin.mission.clone()));
        let mission = mission(&spec, &world, understood)?;
        let replay = Replay::new(&spec, &world, &story.unrecorded).map_err(Failure::fault)?;
        let audit = audit(&spec, &world, replay, &story, &mission, faults, &evidence)?;
        let history = History::of(story.lines.clone());
        let account = RunAccount::of(&history);
        Ok(Trial { spec, world, result, story, history, account, cost, evidence, mission, audit })
    }

    /// Whether parts of the mission are open, and every unmet condition names lost robots and no other robot.
    pub(crate) fn only_lost_goals_open(&self) -> bool {
        let team = self.spec.source.robot_names();
        let is_own = |unmet: &String| {
            let words = unmet.split([' ', '(', ')']);
            let robots: Vec<&&str> =
                words.filter_map(|word| team.iter().find(|robot| robot.eq_ignore_ascii_case(word))).collect();
            !robots.is_empty() && robots.iter().all(|robot| self.audit.after_faults.gone.contains(**robot))
        };
        let open: Vec<&Part> = self.audit.parts.iter().filter(|part| !part.reached).collect();
        !open.is_empty() && open.iter().all(|part| !part.unmet.is_empty() && part.unmet.iter().all(is_own))
    }

    /// Why the run did not complete its mission. Sub-goals in `excused` may hold before their predecessors.
    pub(crate) fn failure(&self, excused: &BTreeSet<usize>) -> Option<String> {
        let Audit { violation, parts, early, missed, broken, .. } = &self.audit;
        let ended = (self.result.outcome != OutcomeKind::Success)
            .then(|| self.result.reason.clone().unwrap_or_default());
        let missing =
            parts.iter().find(|part| !part.reached).map(|part| format!("\"{}\" was not achieved", part.text));
        let early = early
            .difference(excused)
            .next()
            .map(|s| format!("\"{}\" was done out of order", self.mission.subgoals[*s].text));
        let late =
            missed.first().map(|Deadline { time, goal }| format!("{goal} did not hold by time {time}"));
        violation.clone().or(ended).or(missing).or(early).or(late).or(broken.clone())
    }
}

fn audit(
    spec: &RunSpec,
    world: &World,
    mut replay: Replay<'_>,
    story: &RunLog,
    mission: &MissionSpec,
    faults: &[Fault],
    evidence: &[Evidence],
) -> Result<Audit, Failure> {
    let optional = optional_facts(spec, world, mission);
    let mut monitor = Monitor::new(mission, &optional, replay.interpreter()).map_err(Failure::fault)?;
    monitor.observe(replay.interpreter(), replay.state(), false);
    let first = Snapshot { interpreter: replay.interpreter(), state: replay.state(), time: 0.0 };
    let (constraints, is_temporal) = (spec.source.task_constraints()?.formulas, !spec.timing()?.is_empty());
    let mut watch = Watch::new(mission, &constraints, is_temporal, first).map_err(Failure::fault)?;
    let (before, after) = story.lines.split_at(end_of_faults(story, faults, evidence));
    let violation = follow(&mut replay, &mut monitor, &mut watch, mission, before).err();
    let killed = evidence.iter().zip(faults).filter_map(|(one, fault)| one.gone(fault));
    // A robot whose outage ends is a survivor.
    let silenced = story.lines.iter().filter_map(|line| match &line.entry {
        Entry::Outage { member, end: None, .. } => Some(member.as_str()),
        _ => None,
    });
    let gone = killed.chain(silenced).map(String::from).collect();
    let snapshot = replay.without(&gone).map_err(Failure::fault)?;
    let after_faults = Situation {
        obligations: watch.obligations(replay.interpreter(), &snapshot.state),
        snapshot,
        reached: monitor.reached.clone(),
        gone,
        deadlines: watch.open(),
        clocks: watch.clocks.clone(),
    };
    let violation = violation.or_else(|| follow(&mut replay, &mut monitor, &mut watch, mission, after).err());
    let parts = monitor.parts(replay.interpreter(), replay.state()).map_err(Failure::fault)?;
    let mut overdue = BTreeSet::new();
    for goal in watch.overdue(replay.interpreter()) {
        overdue.extend(atoms(&replay.interpreter().ground_condition(&goal).map_err(Failure::fault)?));
    }
    Ok(Audit {
        violation,
        parts,
        optional: monitor.optional_parts(replay.interpreter(), replay.state()),
        early: monitor.early,
        missed: watch.open(),
        overdue,
        broken: watch.failure(replay.interpreter()),
        after_faults,
    })
}

fn follow(
    replay: &mut Replay<'_>,
    monitor: &mut Monitor<'_>,
    watch: &mut Watch,
    mission: &MissionSpec,
    lines: &[Line],
) -> Result<(), String> {
    for line in lines.iter().filter(|line| line.by == "simulator") {
        replay.follow(line)?;
        monitor.now = time_of(&line.entry).unwrap_or(monitor.now);
        monitor.observe(replay.interpreter(), replay.state(), matches!(line.entry, Entry::Applied(_)));
        let step = if let Entry::Applied(step) = &line.entry { Some(step) } else { None };
        watch.observe(replay.interpreter(), replay.state(), &line.entry)?;
        if let Some(step) = step {
            let act = Act::new(&step.action, std::iter::once(&step.robot).chain(&step.args));
            if let Some(ban) = mission.bans.iter().find(|ban| ban.forbids(&act)) {
                return Err(format!("PROHIBITED: {act} was applied although the instruction forbids {ban}"));
            }
        }
    }
    Ok(())
}

/// The index of the first line of the simulator that follows all faults.
fn end_of_faults(story: &RunLog, faults: &[Fault], evidence: &[Evidence]) -> usize {
    let outside = evidence
        .iter()
        .zip(faults)
        .filter(|(_, fault)| !matches!(fault, Fault::World(..)) && !fault.is_ongoing());
    let last_us = outside.filter_map(|(one, _)| one.at_ms).fold(0.0, f64::max) * 1e3;
    let is_earlier = |line: &Line| match &line.entry {
        Entry::Happened { event, .. } if event.before.is_some() => true,
        _ => line.by == "simulator" && line.t as f64 <= last_us,
    };
    // The losses and returns of outages take effect when the next epoch opens.
    let is_news = |line: &Line| matches!(line.entry, Entry::Detected { .. } | Entry::Returned { .. });
    let epoch = story.lines.iter().rposition(is_news).and_then(|news| {
        Some(news + story.lines[news..].iter().position(|line| matches!(line.entry, Entry::Epoch { .. }))?)
    });
    story.lines.iter().rposition(is_earlier).max(epoch).map_or(0, |at| at + 1)
}
