//! The account of a run: what each robot did when, what became of each job, and what came of each fault.
//!
//! It is computed from the event log, in logical time. The report, the text result, the measures, the exports and the
//! result's JSON all read it, so that they agree. [`History`] collects the log's lines, and [`RunAccount::of`] sums them up.

mod faults;
mod handovers;
mod history;
mod incidents;
mod intervals;
mod names;
mod spans;
mod steps;
mod stored;

use lamma_protocol::is_channel;
use lamma_protocol::record::JobResult;
use lamma_protocol::timing::Time;
use serde::Serialize;

use crate::run::labels::WrittenNames;

pub use faults::{FaultAccount, Strike};
pub use handovers::Handover;
pub use history::{History, Member};
pub use incidents::FaultEvent;
pub use intervals::{Activity, Interval};
pub use names::{Names, words};
pub use spans::{Span, Spans};
pub use steps::{Delay, Kind, SIMULTANEOUS, Step, StepId, Steps, partners};

/// The key `account` of a run's JSON, as `docs/results.md` describes it.
#[derive(Clone, Debug, Serialize)]
pub struct RunAccount {
    /// 0, unless the first steps have been rotated out of the log.
    #[serde(skip)]
    pub start: f64,
    /// The last logical time at which something happened.
    pub end: f64,
    /// When the first plan was to end. `None` for a standing team, which has no such plan.
    pub planned_end: Option<f64>,
    /// The end of the last step that was done. `None` until the run has an outcome.
    #[serde(skip)]
    pub makespan: Option<f64>,
    pub robots: Vec<RobotAccount>,
    /// The result has these rows under its own key.
    #[serde(skip)]
    pub jobs: Vec<JobResult>,
    pub faults: Vec<FaultAccount>,
    /// The plans after the first.
    #[serde(skip)]
    pub replans: Vec<Replan>,
}

#[derive(Clone, Debug, Serialize)]
pub struct RobotAccount {
    pub name: String,
    /// Its index in [`History::members`].
    #[serde(skip)]
    pub member: usize,
    /// From the run's start to its end, without a gap or an overlap.
    pub intervals: Vec<Interval>,
    /// What it does at the end of the log.
    #[serde(skip)]
    pub present: Activity,
    /// The durations of the ended steps that moved it, without their suspensions. `None` in a world without places.
    #[serde(skip)]
    pub travel: Option<f64>,
    /// Whether the team has lost it, and no outage's end has brought it back.
    #[serde(skip)]
    pub is_lost: bool,
}

#[derive(Clone, Debug, Serialize)]
pub struct Replan {
    /// `None` if the log does not give it.
    pub time: Option<f64>,
    pub why: Option<String>,
}

impl RunAccount {
    pub fn of(history: &History) -> RunAccount {
        let (start, end) = (history.start(), history.steps.now());
        let has_places = history.is_household || !history.positions.is_empty();
        let (mut robots, present) = (Vec::new(), history.present());
        for (member, intervals) in intervals::of(history, start, end).into_iter().enumerate() {
            let (name, own) = (history.names.all()[member].clone(), &history.members[member]);
            if !is_channel(&name) {
                let (present, travel) = (present[member], has_places.then(|| own.travel.units()));
                robots.push(RobotAccount { name, member, intervals, present, travel, is_lost: own.is_lost });
            }
        }
        let mut replans = Vec::new();
        for (epoch, plan) in history.plans.iter().skip(1) {
            replans.push(Replan { time: history.steps.stated_start(*epoch), why: plan.why.clone() });
        }
        RunAccount {
            start,
            end,
            planned_end: history.plans.keys().next().and_then(|&first| history.planned_end(first)),
            makespan: history.makespan,
            robots,
            jobs: history.jobs.clone(),
            faults: faults::of(history),
            replans,
        }
    }

    /// Gives its robots, jobs and texts the names that the user wrote.
    pub fn show_names(&mut self, names: &WrittenNames) {
        let mut robots = Vec::from_iter(self.robots.iter_mut().map(|robot| &mut robot.name));
        for fault in &mut self.faults {
            fault.text = names.sentence(&fault.text);
            robots.extend(fault.strikes.iter_mut().filter_map(|strike| strike.member.as_mut()));
            for handover in &mut fault.handovers {
                handover.job = names.job(&handover.job);
                robots.extend(handover.from.iter_mut().chain(&mut handover.to));
            }
        }
        robots.into_iter().for_each(|robot| *robot = names.name(robot).to_owned());
    }
}

impl RobotAccount {
    /// How long it did this in all.
    pub fn time(&self, activity: Activity) -> f64 {
        let own = self.intervals.iter().filter(|interval| interval.state == activity);
        own.fold(0.0, |sum, interval| sum + (interval.end - interval.start))
    }
}

impl History {
    /// `None` for a plan without steps, or one whose start the log does not give.
    fn planned_end(&self, epoch: u64) -> Option<f64> {
        let plan = self.plans.get(&epoch).filter(|plan| plan.makespan > 0.0 && !self.has_missions)?;
        Some(Time::from_units(self.steps.stated_start(epoch)? + plan.makespan).units())
    }

    /// What each member does at the end of the log.
    fn present(&self) -> Vec<Activity> {
        let waits = |robot| if self.next_step(robot).is_some() { Activity::Waiting } else { Activity::Idle };
        let mut all = Vec::from_iter((0..self.members.len()).map(waits));
        for robot in 0..self.members.len() {
            let open = self.last_step(robot).filter(|step| step.kind == Kind::Open);
            let open = open.map(|step| (&step.applied.action, &step.applied.args));
            let held = || self.held_step(robot).map(|(step, _)| (&step.action, &step.args));
            let Some((action, args)) = open.or_else(held) else { continue };
            for member in partners(args, robot, &self.names).into_iter().chain([robot]) {
                all[member] = if self.is_move(action) { Activity::Driving } else { Activity::Working };
            }
        }
        for (activity, member) in all.iter_mut().zip(&self.members) {
            if member.absent.lasts() {
                *activity = Activity::Lost;
            } else if member.silences.contains(self.steps.now()) {
                *activity = Activity::Silent;
            }
        }
        all
    }
}
