//! What each robot did at each logical time.

use std::collections::HashMap;

use lamma_protocol::timing::Time;
use serde::Serialize;

use super::history::History;
use super::steps::{Kind, partners};

/// A robot does one of these at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Activity {
    Working,
    Driving,
    /// The current plan has a step for it that has not begun, or a silent partner holds its step up.
    Waiting,
    Idle,
    /// It has an outage, and does not count as lost.
    Silent,
    Lost,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Interval {
    pub state: Activity,
    pub start: f64,
    pub end: f64,
}

/// What may be true of a robot. Where several are, the last decides.
#[derive(Clone, Copy)]
enum Layer {
    HasSteps,
    Driving,
    Working,
    HeldUp,
    Silent,
    Lost,
}

const ACTIVITY_OF_LAYER: [Activity; 6] = [
    Activity::Waiting,
    Activity::Driving,
    Activity::Working,
    Activity::Waiting,
    Activity::Silent,
    Activity::Lost,
];

/// For each member, the times at which a layer begins (1) or ends (-1).
struct Edges {
    of_members: Vec<Vec<(Time, Layer, i8)>>,
    start: Time,
    end: Time,
}

impl Edges {
    fn add(&mut self, member: usize, layer: Layer, (from, to): (f64, f64)) {
        let (from, to) = (Time::from_units(from).max(self.start), Time::from_units(to).min(self.end));
        if from < to {
            self.of_members[member].extend([(from, layer, 1), (to, layer, -1)]);
        }
    }
}

/// For each member, intervals from `start` to `end` without a gap or an overlap.
pub(super) fn of(history: &History, start: f64, end: f64) -> Vec<Vec<Interval>> {
    let of_members = vec![Vec::new(); history.members.len()];
    let mut edges = Edges { of_members, start: Time::from_units(start), end: Time::from_units(end) };
    add_steps(&mut edges, history, end);
    add_plans(&mut edges, history, end);
    for (index, member) in history.members.iter().enumerate() {
        member.silences.within(start, end).for_each(|span| edges.add(index, Layer::Silent, span));
        member.absent.within(start, end).for_each(|span| edges.add(index, Layer::Lost, span));
    }
    edges.of_members.into_iter().map(|own| sweep(own, edges.start, edges.end)).collect()
}

fn add_steps(edges: &mut Edges, history: &History, run_end: f64) {
    for step in &history.steps.all {
        let span = (step.applied.start, if step.kind == Kind::Open { run_end } else { step.applied.end });
        let drives = step.kind == Kind::Driving || !step.is_done() && history.is_move(&step.applied.action);
        step.passengers.iter().for_each(|&robot| edges.add(robot, Layer::Driving, span));
        for robot in step.crew().filter(|robot| !step.passengers.contains(robot)) {
            edges.add(robot, if drives { Layer::Driving } else { Layer::Working }, span);
            for standstill in history.members[robot].standstills.within(span.0, span.1) {
                step.crew().for_each(|other| edges.add(other, Layer::HeldUp, standstill));
            }
        }
    }
}

/// A robot has steps from the start of a plan until its last one begins, or until the next plan.
fn add_plans(edges: &mut Edges, history: &History, run_end: f64) {
    let steps = &history.steps;
    let mut last_starts: HashMap<(u64, usize), f64> = HashMap::new();
    for (id, planned) in &steps.planned {
        let mut note = |robot: usize, start: f64| {
            let last = last_starts.entry((id.epoch, robot)).or_insert(start);
            *last = last.max(start);
        };
        match steps.find(*id) {
            Some(step) => step.crew().for_each(|robot| note(robot, step.applied.start)),
            None => {
                let crew = partners(&planned.args, id.robot, &history.names).into_iter().chain([id.robot]);
                crew.for_each(|robot| note(robot, run_end));
            }
        }
    }
    for ((epoch, robot), last_start) in last_starts {
        let next = steps.epochs.range(epoch + 1..).next().map_or(run_end, |(_, next)| next.start);
        edges.add(robot, Layer::HasSteps, (steps.epoch_start(epoch), last_start.min(next)));
    }
}

fn sweep(mut edges: Vec<(Time, Layer, i8)>, start: Time, end: Time) -> Vec<Interval> {
    edges.sort_by_key(|(time, ..)| *time);
    edges.push((end, Layer::HasSteps, 0));
    let (mut intervals, mut depths, mut since) =
        (Vec::<Interval>::new(), [0; ACTIVITY_OF_LAYER.len()], start);
    for (time, layer, step) in edges {
        if time > since {
            let state = depths
                .iter()
                .rposition(|&depth| depth > 0)
                .map_or(Activity::Idle, |at| ACTIVITY_OF_LAYER[at]);
            match intervals.last_mut().filter(|last| last.state == state) {
                Some(last) => last.end = time.units(),
                None => intervals.push(Interval { state, start: since.units(), end: time.units() }),
            }
            since = time;
        }
        depths[layer as usize] += i32::from(step);
    }
    intervals
}
