//! Moves the steps of another planner's plan apart, where dependent ones are closer than [`SEPARATION`].

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::durative::Moment;

use super::action::{TimedInterpreter, set_fact};
use super::clock::{SEPARATION, Ticks, seconds, ticks, ticks_above};
use super::execution::{Event, millionths};
use super::footprint::{Footprint, Release, Target, Use};
use crate::interpreter::WorldState;
use crate::plan::TimedStep;

/// A delayed end delays its start, which takes another pass. Steps that must fit into another without room never settle.
const MOST_PASSES: usize = 64;
/// Rounding can put the start of a step this long before the end that it waits for.
const ROUNDING: f64 = 0.9 * SEPARATION;

/// An event at its written time.
struct Written {
    event: Event,
    time: f64,
    uses: Footprint,
}

/// The plan with its dependent events in their order and at least [`SEPARATION`] apart, for each order that its times
/// may mean. Nothing unless two such events are less than `least_gap` apart. The results have not been validated.
pub fn spaced_out(
    timed: &TimedInterpreter,
    start: &WorldState,
    steps: &[TimedStep],
    least_gap: f64,
) -> Vec<Vec<TimedStep>> {
    let orders = [0.0, ROUNDING].into_iter().filter_map(|rounding| in_order(timed, start, steps, rounding));
    orders
        .filter(|events| is_crowded(events, least_gap))
        .filter_map(|events| spread(&events, steps))
        .collect()
}

/// The events by time, with ends counted as earlier by `rounding`. At equal times, ends come first and starts last, in the
/// order of the text. `None` if the domain lacks a step's action or duration.
fn in_order(
    timed: &TimedInterpreter,
    start: &WorldState,
    steps: &[TimedStep],
    rounding: f64,
) -> Option<Vec<Written>> {
    let starts = steps.iter().enumerate().map(|(at, step)| (millionths(step.start), 2, Event::Start(at)));
    let literals = timed.literals().iter().enumerate();
    let mut agenda = BTreeSet::from_iter(
        starts.chain(literals.map(|(at, it)| (millionths(it.time), 1, Event::Literal(at)))),
    );
    let (mut state, mut durations, mut events) = (start.clone(), vec![0.0; steps.len()], Vec::new());
    while let Some((.., event)) = agenda.pop_first() {
        let (step, at) = match event {
            Event::Start(step) => (step, Moment::Start),
            Event::End(step) => (step, Moment::End),
            Event::Literal(index) => {
                let literal = &timed.literals()[index];
                set_fact(&mut state, &literal.atom, literal.holds);
                events.push(Written { event, time: literal.time, uses: timed.literal_footprint(literal) });
                continue;
            }
        };
        let TimedStep { start, act, duration } = &steps[step];
        let action = timed.action(act).ok()?;
        if at == Moment::Start && action.is_durative() {
            durations[step] = duration.or_else(|| timed.duration(&state, &action).ok())?;
            agenda.insert((millionths(start + durations[step] - rounding), 0, Event::End(step)));
        }
        let time = if at == Moment::Start { *start } else { start + durations[step] };
        events.push(Written { event, time, uses: timed.footprint(&state, &action, at) });
        // The state only decides durations and conditional effects. The validator reports an impossible step.
        let _ = timed.apply(&mut state, &action, at, durations[step]);
    }
    Some(events)
}

/// Whether an event follows another that it depends on too closely.
fn is_crowded(events: &[Written], least_gap: f64) -> bool {
    let mut latest: BTreeMap<&Target, BTreeMap<Use, i64>> = BTreeMap::new();
    for Written { time, uses, .. } in events {
        let time = millionths(*time);
        for (target, how) in uses {
            let is_too_close = |(other, before): (&Use, &i64)| {
                let gap = if [*how, *other].contains(&Use::Holds) { 0 } else { millionths(least_gap) };
                how.clashes(*other) && time - before < gap
            };
            if latest.get(target).into_iter().flatten().any(is_too_close) {
                return true;
            }
        }
        for (target, how) in uses {
            latest.entry(target).or_default().insert(*how, time);
        }
    }
    false
}

/// Delays steps to the next thousandth at which they are far enough from the events before them.
fn spread(events: &[Written], steps: &[TimedStep]) -> Option<Vec<TimedStep>> {
    let mut starts = Vec::from_iter(steps.iter().map(|step| ticks(step.start)));
    for _ in 0..MOST_PASSES {
        if !delay(events, steps, &mut starts) {
            let moved =
                |(step, start): (&TimedStep, Ticks)| TimedStep { start: seconds(start), ..step.clone() };
            return Some(steps.iter().zip(starts).map(moved).collect());
        }
    }
    None
}

/// One pass over the events. Returns whether an end was delayed.
fn delay(events: &[Written], steps: &[TimedStep], starts: &mut [Ticks]) -> bool {
    let mut releases: BTreeMap<&Target, Release> = BTreeMap::new();
    // A robot's steps must not come to overlap, even if they share no fact.
    let mut last_ends: BTreeMap<&Name, Ticks> = BTreeMap::new();
    let mut has_delayed_end = false;
    for Written { event, time, uses } in events {
        let released =
            uses.iter().filter_map(|(target, how)| Some(releases.get(target)?.earliest(*how))).max();
        let now = match event.step() {
            None => ticks_above(*time),
            Some((step, Moment::Start)) => {
                let ended = steps[step].act.args.iter().filter_map(|arg| last_ends.get(arg).copied());
                starts[step] = ended.chain(released).fold(starts[step], Ticks::max);
                starts[step]
            }
            Some((step, Moment::End)) => {
                let duration = time - steps[step].start;
                let earliest = released.map_or(0, |end| ticks_above(seconds(end) - duration));
                has_delayed_end |= earliest > starts[step];
                starts[step] = starts[step].max(earliest);
                let end = starts[step] + ticks_above(duration);
                for arg in &steps[step].act.args {
                    last_ends.entry(arg).and_modify(|last| *last = end.max(*last)).or_insert(end);
                }
                end
            }
        };
        for (target, how) in uses {
            releases.entry(target).or_default().record(*how, now);
        }
    }
    has_delayed_end
}
