//! Steps that began before a plan. The plan starts from the state after their ends, and each of its happenings waits for
//! those that it depends on.

use std::collections::BTreeMap;

use lamma_pddl::durative::Moment;

use super::action::{TimedAction, TimedInterpreter};
use super::clock::{Ticks, seconds, ticks_above};
use super::footprint::{Footprint, Release, Target, Use};
use crate::interpreter::WorldState;
use crate::plan::GroundAct;

/// A step that began before the plan.
#[derive(Clone, Debug)]
pub struct Running {
    /// What is done.
    pub act: GroundAct,
    /// When it began.
    pub start: f64,
    /// When it is expected to end.
    pub end: f64,
}

/// A happening's dependency on the start or the end of a [`Running`] step.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AfterRunning {
    /// The position of that step.
    pub step: usize,
    /// Which of its happenings.
    pub moment: Moment,
    /// The earliest time that it allows.
    pub earliest: f64,
}

impl Running {
    pub(super) fn ticks(&self) -> [Ticks; 2] {
        [ticks_above(self.start), ticks_above(self.end)]
    }
}

impl TimedInterpreter {
    /// What the start and the end of a running step use. `state` is that after its end, which no longer tells which
    /// conditional effects it has, so all count.
    pub fn running_footprints(&self, state: &WorldState, action: &TimedAction) -> [Footprint; 2] {
        let moot = self.moot_reads(state, action);
        let last = if action.is_durative() { Moment::End } else { Moment::Start };
        [Moment::Start, last].map(|at| &self.footprint_with(None, Some(state), action, at) - &moot)
    }
}

/// The running steps' happenings, by what they use.
#[derive(Default)]
pub(super) struct RunningUses(BTreeMap<Target, Vec<(usize, Moment, Release)>>);

impl RunningUses {
    /// `occupied` gives the robots of an action, as targets.
    pub fn of<I: Iterator<Item = (Target, Use)>>(
        timed: &TimedInterpreter,
        state: &WorldState,
        running: &[Running],
        occupied: impl Fn(&GroundAct) -> I,
    ) -> Self {
        let mut all = RunningUses::default();
        for (position, step) in running.iter().enumerate() {
            let Ok(action) = timed.action(&step.act) else { continue };
            let ([at_start, mut at_end], [start, end]) =
                (timed.running_footprints(state, &action), step.ticks());
            at_end.extend(occupied(&step.act));
            for (uses, moment, time) in [(at_start, Moment::Start, start), (at_end, Moment::End, end)] {
                for (target, how) in uses {
                    let mut release = Release::default();
                    release.record(how, time);
                    all.0.entry(target).or_default().push((position, moment, release));
                }
            }
        }
        all
    }

    /// What a happening with this footprint depends on.
    pub fn before(&self, uses: &Footprint) -> Vec<AfterRunning> {
        let mut all = Vec::new();
        for (target, how) in uses {
            for &(step, moment, release) in self.0.get(target).into_iter().flatten() {
                let earliest = release.earliest(*how);
                all.extend((earliest > 0).then(|| AfterRunning {
                    step,
                    moment,
                    earliest: seconds(earliest),
                }));
            }
        }
        all
    }
}
