//! The account of a run: what each robot did when, what became of each job, and what came of each fault.
//!
//! It is computed from the event log, in logical time. The report, the text result, the measures, the fault experiments,
//! the exports and the result's JSON all read it, so that they agree.
//!
//! [`History`] collects the log's lines, and [`RunAccount::of`] sums them up.

mod answers;
mod faults;
mod handovers;
mod history;
mod incidents;
mod intervals;
mod names;
mod reaction;
mod rework;
mod spans;
mod steps;
mod stored;

use std::collections::BTreeSet;

use lamma_protocol::is_channel;
use lamma_protocol::record::{JobResult, JobState};
use lamma_protocol::timing::Time;
use serde::Serialize;

use self::faults::add_lost_rewards;
use self::reaction::Reactions;
use crate::run::labels::WrittenNames;

pub use faults::{FaultAccount, Strike};
pub use handovers::Handover;
pub use history::{History, Member};
pub use incidents::FaultEvent;
pub use intervals::{Activity, Interval};
pub use names::{Names, words};
pub use reaction::{Detector, Reaction};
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
    /// The same, unless the run's makespan says nothing beside it: the first plan lacked jobs that were to come later, or
    /// the faults have cost reward instead of time.
    #[serde(skip)]
    pub comparable_end: Option<f64>,
    /// The end of the last step that was done. `None` until the run has an outcome.
    #[serde(skip)]
    pub makespan: Option<f64>,
    pub robots: Vec<RobotAccount>,
    /// The result has these rows under its own key.
    #[serde(skip)]
    pub jobs: Vec<JobResult>,
    pub faults: Vec<FaultAccount>,
    /// Of all faults together.
    #[serde(skip)]
    pub lost_reward: f64,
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
            let why = plan.replanning.as_ref().map(|replanning| replanning.why.clone());
            replans.push(Replan { time: history.steps.stated_start(*epoch), why });
        }
        let mut faults = faults::of(history);
        let lost_reward = add_lost_rewards(&mut faults, &history.jobs);
        let planned_end = history.plans.keys().next().and_then(|&first| history.planned_end(first));
        let is_other_work = history.has_arrivals
            || history.jobs.iter().any(|job| job.state == JobState::Undiscovered)
            || lost_reward > 0.0;
        RunAccount {
            start,
            end,
            planned_end,
            comparable_end: planned_end.filter(|_| !is_other_work),
            makespan: history.makespan,
            robots,
            jobs: history.jobs.clone(),
            faults,
            lost_reward,
            replans,
        }
    }

    /// How many jobs its faults have passed to other robots.
    pub fn reassigned_jobs(&self) -> usize {
        let handovers = self.faults.iter().flat_map(|fault| &fault.handovers);
        BTreeSet::from_iter(handovers.filter(|it| !it.to.is_empty()).map(|it| &it.job)).len()
    }

    /// The team's first reaction to the injected faults, which began `onset` microseconds after the start of the run.
    ///
    /// Some show only in what follows from them: a bad link in a lost robot, or a change of the world in a reported error.
    pub fn first_reaction(&self, history: &History, onset: u64) -> Option<Reaction> {
        let reactions = Reactions::new(history);
        let mut all = Vec::from_iter(reactions.to_error(onset, false));
        for fault in &self.faults {
            all.extend(fault.reaction.filter(|reaction| fault.fault.is_some() || reaction.noticed >= onset));
        }
        // The coordinator also reports every incident as an error, so its reports count only if there is none.
        all.into_iter().min_by_key(|reaction| reaction.noticed).or_else(|| reactions.to_error(onset, true))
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
