//! Proof that a fault has landed: what its own process noted, and what others saw of it.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_bus::faulty::Board;
use lamma_protocol::record::{Entry, Happened, Injected};
use serde::{Deserialize, Serialize};

use super::clock::Clock;
use super::disturbance::is_logged_as;
use super::noise::Scope;
use super::run_log::RunLog;
use crate::error::Failure;
use crate::fault::grammar::{Blow, Fault, Mishap, Moment, Point, Trigger};
use crate::fault::{FailureRate, Onset, Outage, Robots, Slowdown, Variation};
use crate::record::Chronicle;
use crate::run::spec::RunSpec;

/// What is known of one fault of a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Evidence {
    /// The fault, as it is written.
    pub fault: String,
    /// Whether it happened.
    pub landed: bool,
    /// Whom it hit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub who: Option<String>,
    /// What shows that it did, or why it did not: the same whenever the run is repeated.
    pub proof: String,
    /// When it landed, in milliseconds since the run began.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_ms: Option<f64>,
    /// Its process.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pid: Option<u32>,
    /// How many statements each endpoint lost, got twice, late or wrong.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub statements: Vec<(String, u64)>,
}

/// What is known of the faults of a run that is over. Those that never came get their line in the record now; the others
/// have it from when they landed.
pub fn injected(spec: &RunSpec, folder: &Path, chronicle: &Chronicle) -> Result<Vec<Evidence>, Failure> {
    let faults = spec.injected();
    if spec.inject.is_empty() {
        return Ok(Vec::new());
    }
    // A run may have no record.
    let story = RunLog::read(folder, &spec.source.names()).unwrap_or_default();
    let all = gather(spec, &faults, folder, &story);
    for ((number, fault), one) in (1..).zip(&faults).zip(&all) {
        let is_unsignalled = matches!(fault, Fault::Process(..)) && one.pid.is_none();
        if !one.landed || is_unsignalled || fault.is_ongoing() || matches!(fault, Fault::World(..)) {
            chronicle.write(&Entry::Injected(Injected {
                fault: one.fault.clone(),
                number: Some(number),
                time: fault.onset(),
                target: one.who.clone(),
                landed: one.landed,
                evidence: one.proof.clone(),
            }));
        }
    }
    Ok(all)
}

/// What is known of the first faults of the run in `folder`, which are given in the order of their numbers.
pub fn gather(spec: &RunSpec, faults: &[Fault], folder: &Path, story: &RunLog) -> Vec<Evidence> {
    let board = Board::of(folder).ok();
    let name = |node: &str| name_of(spec, node);
    let mut used = BTreeSet::new();
    // The faults were checked before the run began.
    let clock = Clock::of(spec, folder).ok();
    let one = |(id, fault): (u32, &Fault)| {
        match fault {
            Fault::Slowdown(slowdown) => return slowed(spec, story, slowdown),
            Fault::Failures(failures) => return failed(spec, story, &used, failures),
            Fault::Variation(variation) => return varied(spec, story, variation),
            Fault::Outage(outage) => return silenced(story, id, outage),
            _ => {}
        }
        let not = |proof: String| Evidence { fault: fault.to_string(), proof, ..Evidence::default() };
        let Some(board) = &board else { return not("the run folder cannot be read".into()) };
        if let Fault::World(robot, trigger, mishap) = fault {
            return happened(story, &mut used, id, robot, *trigger, mishap).map_or_else(not, |(t, proof)| {
                Evidence { landed: true, who: Some(robot.clone()), at_ms: Some(t as f64 / 1e3), ..not(proof) }
            });
        }
        if matches!(fault, Fault::Link(_, weather, ..) if weather.is_calm()) {
            return Evidence { landed: true, ..not("the links are not affected".into()) };
        }
        // The process lives until its death is detected, which may be never.
        if let Some((t, who, ..)) = outages_of(story, id).next() {
            let (proof, pid) = (format!("{who} {}", kill_text(fault)), board.landing(id).map(|it| it.pid));
            return Evidence {
                landed: true,
                who: Some(who.into()),
                at_ms: Some(t as f64 / 1e3),
                pid,
                ..not(proof)
            };
        }
        let Some(landing) = board.landing(id) else { return not("its trigger was never reached".into()) };
        let who = name(&landing.node);
        let seen = match fault {
            Fault::Process(_, Blow::Kill(_), _) => {
                story.ending(&who).map(|how| how.trim_start_matches("was killed by ").to_owned())
            }
            Fault::Process(_, Blow::Pause(_), _) => board.confirmation(id),
            _ => None,
        };
        let what = if clock.as_ref().is_some_and(|it| it.strikes_at_step(fault)) {
            kill_text(fault)
        } else {
            landing.what.clone()
        };
        let proof = match (fault, seen) {
            (Fault::Link(..), _) => "messages were affected".into(),
            (Fault::Model(_), _) => landing.what.clone(),
            _ if fault.time().is_some() => format!("{who} {}", kill_text(fault)),
            (_, Some(seen)) => format!("{who} {what} ({seen})"),
            (_, None) => format!("{who} {what}"),
        };
        Evidence {
            landed: true,
            at_ms: Some(story.time_of(landing.at_us) as f64 / 1e3),
            pid: Some(landing.pid),
            statements: board.tolls(id).into_iter().map(|toll| (name(&toll.node), toll.statements)).collect(),
            who: matches!(fault, Fault::Process(..)).then_some(who),
            ..not(proof)
        }
    };
    (1..).zip(faults).map(one).collect()
}

/// What a kill on the logical clock has done to its victim.
pub(super) fn kill_text(kill: &Fault) -> String {
    let done = match (kill.time(), kill) {
        (Some(time), _) => return format!("was killed at logical time {time}"),
        (_, Fault::Process(_, _, Point::Step(Moment::After, step))) => *step,
        (_, Fault::Process(_, _, Point::Step(_, step))) => step.saturating_sub(1),
        _ => return "was killed as soon as it held the object".into(),
    };
    if done == 0 {
        "was killed before step 1 finished".into()
    } else {
        format!("was killed after step {done}")
    }
}

/// The outages that a fault has begun: the time of each one's line, its member, its start and its end.
fn outages_of(story: &RunLog, id: u32) -> impl Iterator<Item = (u64, &str, f64, Option<f64>)> {
    story.lines.iter().filter_map(move |line| match &line.entry {
        Entry::Outage { member, fault, start, end, .. } if *fault == id => {
            Some((line.t, member.as_str(), *start, *end))
        }
        _ => None,
    })
}

/// A rate that has drawn no outage is a sample like any other, and so has landed.
fn silenced(story: &RunLog, id: u32, outage: &Outage) -> Evidence {
    let (all, is_rate) = (Vec::from_iter(outages_of(story, id)), matches!(outage.onset, Onset::Rate(_)));
    let (who, proof) = match all[..] {
        [] if !is_rate => (None, "its trigger was never reached".into()),
        [(_, who, start, Some(end))] => {
            (Some(who), format!("{who} was silent from logical time {start} to {end}"))
        }
        [(_, who, start, None)] => (Some(who), format!("{who} was silent from logical time {start} on")),
        _ => (None, format!("{} outages began", all.len())),
    };
    Evidence {
        fault: outage.to_string(),
        landed: is_rate || !all.is_empty(),
        who: who.map(String::from),
        proof,
        at_ms: all.first().map(|(t, ..)| *t as f64 / 1e3),
        ..Evidence::default()
    }
}

/// A rate has landed with the first failure of its robots that no other fault has `used`.
fn failed(spec: &RunSpec, story: &RunLog, used: &BTreeSet<usize>, failures: &FailureRate) -> Evidence {
    let robots = BTreeSet::from_iter(failures.robots(&Robots::of(&spec.source), spec.seed));
    let times =
        Vec::from_iter(story.lines.iter().enumerate().filter_map(|(index, line)| match &line.entry {
            Entry::Happened { event: Happened { what, before: Some(robot), .. }, .. }
                if what == "fail" && robots.contains(robot.as_str()) && !used.contains(&index) =>
            {
                Some(line.t)
            }
            _ => None,
        }));
    Evidence {
        fault: failures.to_string(),
        landed: !times.is_empty() || robots.is_empty() || failures.rate == 0.0,
        proof: format!("{} step{} failed", times.len(), if times.len() == 1 { "" } else { "s" }),
        at_ms: times.first().map(|t| *t as f64 / 1e3),
        ..Evidence::default()
    }
}

/// A slowdown has landed if one of its robots began a step while it lasted. It has no moment to recover from.
fn slowed(spec: &RunSpec, story: &RunLog, slowdown: &Slowdown) -> Evidence {
    let robots = slowdown.robots(&Robots::of(&spec.source), spec.seed);
    let mut steps = BTreeSet::new();
    for line in &story.lines {
        let (Entry::Applied(step) | Entry::Begun { step, .. }) = &line.entry else { continue };
        if robots.contains(&step.robot.as_str()) && slowdown.covers(step.start) {
            steps.insert((&step.robot, step.epoch, step.step));
        }
    }
    let (who, factor) = (robots.join(", "), slowdown.factor);
    let proof = match steps.len() {
        _ if robots.is_empty() => "no robot was slowed down".into(),
        0 => format!("{who} did not start a step during that period"),
        1 => format!("1 step of {who} took {factor} times as long"),
        count => format!("{count} steps of {who} took {factor} times as long"),
    };
    Evidence {
        fault: slowdown.to_string(),
        landed: robots.is_empty() || !steps.is_empty(),
        who: (robots.len() == 1).then_some(who),
        proof,
        ..Evidence::default()
    }
}

/// Noise is a sample like any other, and so has landed even if it has met no step.
fn varied(spec: &RunSpec, story: &RunLog, variation: &Variation) -> Evidence {
    let scope = Scope::of(spec, variation);
    let robots = spec.agents().filter(|(agent, _)| scope.robots.contains(agent)).map(|(_, name)| name);
    let (robots, mut steps) = (BTreeSet::from_iter(robots), 0);
    for line in &story.lines {
        let Entry::Applied(step) = &line.entry else { continue };
        let mut named = std::iter::once(&step.robot).chain(&step.args);
        steps += usize::from(scope.has_action(&step.action) || named.any(|it| robots.contains(it.as_str())));
    }
    let proof = format!("the duration was drawn for {}", lamma_protocol::counted(steps, "completed step"));
    Evidence { fault: variation.to_string(), landed: true, proof, ..Evidence::default() }
}

/// When a mishap happened, and what the simulator says of it; or why it did not. A line is `used` for one fault only.
fn happened(
    story: &RunLog,
    used: &mut BTreeSet<usize>,
    id: u32,
    robot: &str,
    trigger: Trigger,
    mishap: &Mishap,
) -> Result<(u64, String), String> {
    let found = story.lines.iter().enumerate().find_map(|(index, line)| match &line.entry {
        Entry::Happened { event: Happened { what, before: Some(before), impossible, .. }, .. }
            if before == robot && is_logged_as(mishap, Some(id), what) && used.insert(index) =>
        {
            Some((line.t, what, impossible))
        }
        _ => None,
    });
    let step = match trigger {
        Trigger::Step(step) => format!("step {step}"),
        Trigger::Time(time) => format!("a step at or after time {time}"),
    };
    match (found, trigger) {
        (None, _) => Err(format!("{robot} never reached {step}")),
        (Some((_, _, Some(why))), _) => Err(why.clone()),
        (Some((t, what, None)), _) if what == "fail" => {
            Ok((t, format!("the simulator rejected {step} of {robot}")))
        }
        (Some((t, what, None)), Trigger::Step(_)) => Ok((t, format!("{what} before {step} of {robot}"))),
        (Some((t, what, None)), Trigger::Time(time)) => Ok((t, format!("{what} at logical time {time}"))),
    }
}

/// The name that people know a node by.
pub fn name_of(spec: &RunSpec, node: &str) -> String {
    let index = node.strip_prefix("robot-").and_then(|index| index.parse::<usize>().ok());
    let names = spec.source.names();
    index.and_then(|index| names.get(index)).map_or(node, |name| name).to_string()
}

impl Evidence {
    /// The robot that is gone for good with this.
    pub fn gone<'a>(&'a self, fault: &'a Fault) -> Option<&'a str> {
        self.who.as_deref().or(fault.robot()).filter(|_| self.landed && fault.loses_a_robot())
    }
}
