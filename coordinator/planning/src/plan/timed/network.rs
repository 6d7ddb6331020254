//! Delays steps of a timed plan, and with them all that depend on them: a simple temporal network (Dechter, Meiri and
//! Pearl, "Temporal constraint networks", 1991) whose points are the steps' starts.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::durative::Moment;
use lamma_planner::WorldState;
use lamma_planner::plan::TimedStep;
use lamma_planner::timed::{Event, Happening, SEPARATION, Use};
use lamma_protocol::timing::Time;

use super::task::{ScheduleError, TimedTask};

pub(super) struct Network<'a> {
    steps: &'a [TimedStep],
    starts: Vec<Time>,
    /// For each step: its successors, each with the least time between the two starts.
    successors: Vec<Vec<(usize, Time)>>,
    /// The latest start of each step that a timed literal allows.
    latest: Vec<Option<Time>>,
}

impl<'a> Network<'a> {
    pub fn new(steps: &'a [TimedStep], happenings: &[Happening]) -> Self {
        let starts = Vec::from_iter(steps.iter().map(|step| Time::from_units(step.start)));
        let (successors, latest) = (vec![Vec::new(); steps.len()], vec![None; steps.len()]);
        let mut network = Network { steps, starts, successors, latest };
        for later in happenings {
            for earlier in later.after.iter().map(|&at| &happenings[at]) {
                let Some((step, offset)) = network.point(earlier.event) else { continue };
                let point = network.point(later.event);
                let time =
                    point.map_or(Time::from_units(later.time), |(other, own)| network.starts[other] + own);
                // No gap exceeds the plan's own, so the network is consistent and every delay settles.
                let gap = (time - network.starts[step]).min(offset + Time::from_units(SEPARATION));
                match point {
                    Some((other, _)) if other == step => {}
                    Some((other, own)) => network.successors[step].push((other, gap - own)),
                    None => network.latest[step] = network.latest[step].into_iter().chain([time - gap]).min(),
                }
            }
        }
        network
    }

    /// An event's step, and the time from that step's start to it.
    fn point(&self, event: Event) -> Option<(usize, Time)> {
        let (step, moment) = event.step()?;
        Some((step, if moment == Moment::End { self.duration(step) } else { Time::default() }))
    }

    fn duration(&self, step: usize) -> Time {
        Time::from_units(self.steps[step].duration.unwrap_or(0.0))
    }

    /// The steps at their new times; `None` if none has moved.
    pub(crate) fn delayed_steps(&self) -> Option<Vec<TimedStep>> {
        let pairs = || self.steps.iter().zip(&self.starts);
        pairs().any(|(step, start)| Time::from_units(step.start) != *start).then(|| {
            pairs().map(|(step, start)| TimedStep { start: start.units(), ..step.clone() }).collect()
        })
    }

    /// Starts no step before `now`, and lets each happening wait for the running steps that it depends on.
    pub(crate) fn wait_for_running(&mut self, happenings: &[Happening], now: f64) {
        // Plans have whole thousandths, which the end of a slow step may lie between.
        let now = ((now / SEPARATION) - 1e-6).ceil() * SEPARATION;
        let mut bounds = Vec::new();
        for happening in happenings {
            let Some((step, offset)) = self.point(happening.event) else { continue };
            let earliest = happening.after_running.iter().map(|after| after.earliest).fold(now, f64::max);
            bounds.push((step, Time::from_units(earliest) - offset));
        }
        self.push(bounds, |_, _| true);
    }

    /// Lets a step start only after the end of another, unless that contradicts the plan's order or a timed literal.
    pub(crate) fn try_to_order(&mut self, earlier: usize, later: usize) {
        let gap = self.duration(earlier) + Time::from_units(SEPARATION);
        let latest = std::mem::take(&mut self.latest);
        let is_allowed =
            |step: usize, start| step != earlier && latest[step].is_none_or(|latest| start <= latest);
        if self.push(vec![(later, self.starts[earlier] + gap)], is_allowed) {
            self.successors[earlier].push((later, gap));
        }
        self.latest = latest;
    }

    /// Raises starts to these bounds, and their successors' starts with them. If a new start is not allowed, nothing
    /// changes and the result is false.
    fn push(&mut self, bounds: Vec<(usize, Time)>, is_allowed: impl Fn(usize, Time) -> bool) -> bool {
        let mut before = BTreeMap::new();
        // Taking the steps in the order of their old starts moves most of them only once.
        let rank = |step: usize| (Time::from_units(self.steps[step].start), step);
        let mut open = BTreeSet::from_iter(
            bounds.into_iter().map(|(step, bound)| (rank(step), std::cmp::Reverse(bound))),
        );
        while let Some(((_, step), std::cmp::Reverse(bound))) = open.pop_first() {
            if bound <= self.starts[step] {
                continue;
            }
            if !is_allowed(step, bound) {
                before.into_iter().for_each(|(step, start)| self.starts[step] = start);
                return false;
            }
            before.entry(step).or_insert(self.starts[step]);
            self.starts[step] = bound;
            open.extend(
                self.successors[step].iter().map(|&(next, gap)| (rank(next), std::cmp::Reverse(bound + gap))),
            );
        }
        true
    }
}

/// Pairs of steps that overlap, where the end of the second would break an `over all` condition of the first. A real step
/// cannot be kept from ending, so it must not start while the first may still be running.
pub(super) fn endangered(
    task: &TimedTask<'_>,
    steps: &[TimedStep],
    happenings: &[Happening],
) -> Result<Vec<(usize, usize)>, ScheduleError> {
    // By the happening that ends the first step.
    let mut suspects: BTreeMap<usize, Vec<(usize, usize)>> = BTreeMap::new();
    for later in happenings {
        let Event::End(threat) = later.event else { continue };
        for &at in &later.after {
            if let Event::End(step) = happenings[at].event
                && happenings[at].time > steps[threat].start
            {
                suspects.entry(at).or_default().push((step, threat));
            }
        }
    }
    let mut pairs = Vec::new();
    if !suspects.is_empty() {
        task.replay_with(steps, happenings, |at, state| {
            let own = suspects.remove(&at).into_iter().flatten();
            pairs.extend(own.filter(|&(step, threat)| breaks(task, state, &steps[threat], &steps[step])));
        })?;
    }
    Ok(pairs)
}

/// Whether the invariant of `step` fails if `threat` ends in this state.
fn breaks(task: &TimedTask<'_>, state: &WorldState, threat: &TimedStep, step: &TimedStep) -> bool {
    let timed = &task.timed;
    let (Ok(ending), Ok(running)) = (timed.action(&threat.act), timed.action(&step.act)) else {
        return false;
    };
    if timed.footprint(state, &running, Moment::End).iter().all(|(_, how)| *how != Use::Holds) {
        return false;
    }
    let mut after = state.clone();
    timed.force(&mut after, &ending, Moment::End, threat.duration.unwrap_or(0.0)).is_ok()
        && timed.invariant(&after, &running).is_err()
}
