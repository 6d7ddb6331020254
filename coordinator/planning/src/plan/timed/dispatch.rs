//! From a timed plan to each robot's steps, with their precedence constraints and time slots.
//!
//! A *happening* is the start or the end of a step, or a timed literal. A step's *rank* is its position in the order of
//! starts. A *gate* makes a step wait until another robot has ended so many steps, and *waits* order the starts and
//! ends of steps that overlap. This file is unrelated to a standing team's dispatcher.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use lamma_pddl::ast::Condition;
use lamma_pddl::durative::Moment;
use lamma_planner::partial_order::TeamStep;
use lamma_planner::plan::TimedStep;
use lamma_planner::timed::{Constraints, Event, Happening, SEPARATION};
use lamma_planner::{GroundAct, WorldState};
use lamma_protocol::message::{Act, Gate, Step};
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Awaited, StepIndex, Waits};

use super::network::{Network, endangered};
use super::task::{ScheduleError, TimedTask};
use crate::plan::team_plan::{self, TeamPlan};

/// Gives the steps of a sequential plan their earliest times from the start of a task. Of each pair in `keep`, the first
/// step ends before the second begins.
///
/// Each robot's steps keep their order. The plan's times count from that start. [`TeamPlan::ends`], which says after
/// which steps the sub-goals are done, is left empty.
pub fn earliest(
    task: &TimedTask<'_>,
    steps: &[TeamStep],
    keep: &[(usize, usize)],
    goal: &Condition,
) -> Result<TeamPlan, ScheduleError> {
    earliest_under(task, steps, Constraints::default().orderings(keep), goal)
}

/// Like [`earliest`], with the `orderings` among constraints.
pub(crate) fn earliest_under(
    task: &TimedTask<'_>,
    steps: &[TeamStep],
    orderings: Constraints<'_>,
    goal: &Condition,
) -> Result<TeamPlan, ScheduleError> {
    let actors = |act: &GroundAct| task.actors(act);
    let constraints = orderings.actors(&actors).instant(task.instant()).running(&task.running);
    let acts: Vec<_> = steps.iter().map(|step| (step.action.act.clone(), None)).collect();
    let steps = task.timed.schedule(&task.start, task.now, &acts, &constraints)?;
    Ok(divide(task, &steps, &constraints, goal)?.0)
}

/// Validates a timed plan and divides it among the robots. Also gives the state at its end.
///
/// Steps are delayed where they would start in the past, or depend on a step that is still running.
pub(crate) fn dispatch(
    task: &TimedTask<'_>,
    steps: &[TimedStep],
    constraints: &Constraints<'_>,
    goal: &Condition,
) -> Result<(TeamPlan, WorldState), ScheduleError> {
    let constraints = constraints.running(&task.running);
    let first = steps.iter().map(|step| step.start).fold(task.now, f64::min);
    let mut delayed = None;
    if first < task.now || !task.running.is_empty() {
        let happenings = task.timed.happenings(&task.start, first, steps, &constraints)?;
        let mut network = Network::new(steps, &happenings);
        network.wait_for_running(&happenings, task.now);
        delayed = network.delayed_steps();
    }
    divide(task, delayed.as_deref().unwrap_or(steps), &constraints, goal)
}

/// [`dispatch`] for steps that allow for the running ones already.
fn divide(
    task: &TimedTask<'_>,
    steps: &[TimedStep],
    constraints: &Constraints<'_>,
    goal: &Condition,
) -> Result<(TeamPlan, WorldState), ScheduleError> {
    let happenings_of = |steps| task.timed.happenings(&task.start, task.now, steps, constraints);
    let validated = |steps: &[TimedStep], happenings: &[Happening]| {
        let (end, interpreter) = (task.replay(steps, happenings)?, task.timed.interpreter());
        if !interpreter.holds(&end, &interpreter.ground_condition(goal)?) {
            return Err(ScheduleError::Goal);
        }
        Ok((team_plan(task, &place(task, steps, happenings)?), end))
    };
    let happenings = happenings_of(steps)?;
    let safer = if task.channels.have_executor { for_executors(task, steps, &happenings)? } else { None };
    // If the delays make the plan invalid, the domain requires the overlaps.
    let safer = safer.as_deref().and_then(|steps| validated(steps, &happenings_of(steps).ok()?).ok());
    safer.map_or_else(|| validated(steps, &happenings), Ok)
}

/// The steps, each delayed until its end can no longer break another's `over all` condition. `None` if none has to be.
fn for_executors(
    task: &TimedTask<'_>,
    steps: &[TimedStep],
    happenings: &[Happening],
) -> Result<Option<Vec<TimedStep>>, ScheduleError> {
    let pairs = endangered(task, steps, happenings)?;
    if pairs.is_empty() {
        return Ok(None);
    }
    let mut network = Network::new(steps, happenings);
    pairs.into_iter().for_each(|(step, threat)| network.try_to_order(step, threat));
    Ok(network.delayed_steps())
}

/// A step in the order of starts.
struct Placed<'a> {
    step: &'a TimedStep,
    member: usize,
    index: StepIndex,
    start: Time,
    end: Time,
    overlapped: bool,
    /// What its start and its end depend on.
    after: Vec<(Moment, Source)>,
    /// Finding out grounds the action, and many steps may ask.
    is_continuous: OnceCell<bool>,
}

impl Placed<'_> {
    /// The gate that opens when this step ends.
    fn gate(&self) -> Gate {
        Gate { agent: AgentId(self.member as u16), done: self.index.next() }
    }
}

/// What a happening can depend on.
#[derive(Clone, Copy)]
enum Source {
    /// The start or the end of the step of this rank.
    Step(usize, Moment),
    Literal(usize),
    /// The end of the running step at this position.
    Running(usize),
}

fn place<'a>(
    task: &TimedTask<'_>,
    steps: &'a [TimedStep],
    happenings: &[Happening],
) -> Result<Vec<Placed<'a>>, ScheduleError> {
    let (mut placed, mut rank_of) = (Vec::<Placed<'_>>::new(), vec![0; steps.len()]);
    // Of each robot, the rank of its latest step and when it is free again.
    let mut latest: BTreeMap<usize, (usize, Time)> = BTreeMap::new();
    // For the happening of each timed literal, the last happening of each robot that must precede it.
    let mut preceding: BTreeMap<usize, BTreeMap<usize, usize>> = BTreeMap::new();
    for (at, happening) in happenings.iter().enumerate() {
        if let Event::Start(number) = happening.event {
            let step @ TimedStep { start, act, duration } = &steps[number];
            let start = Time::from_units(*start);
            let member = match task.team.is_equipment_action(&act.action) {
                true => {
                    // The steps of one door or oven follow each other anyway, and read best on one channel. The first
                    // argument is the robot that needs the step, so the second is taken to name the device.
                    let is_its_own = |&(&member, &(rank, free)): &(&usize, &(usize, Time))| {
                        task.team.is_channel(member)
                            && free <= start
                            && placed[rank].step.act.args.get(1) == act.args.get(1)
                    };
                    let own = latest.iter().find(is_its_own).map(|(&channel, _)| channel);
                    own.or_else(|| {
                        task.channels.choose(start, |channel| latest.get(&channel).map(|&(_, free)| free))
                    })
                }
                false => act.args.first().and_then(|name| task.member(name)),
            };
            let member = member.ok_or_else(|| ScheduleError::NoActor(act.clone()))?;
            let end = start + Time::from_units(duration.unwrap_or(task.instant()));
            let (index, free) = latest.get(&member).map_or((StepIndex(0), end), |&(rank, free)| {
                // An executor runs a channel's steps one at a time, so they queue. Only simulated ones can overlap.
                let waits_its_turn = task.channels.have_executor && task.team.is_channel(member);
                placed[rank].overlapped = free > start && !waits_its_turn;
                (placed[rank].index.next(), free.max(end))
            });
            rank_of[number] = placed.len();
            latest.insert(member, (placed.len(), free));
            placed.push(Placed {
                step,
                member,
                index,
                start,
                end,
                overlapped: false,
                after: Vec::new(),
                is_continuous: OnceCell::new(),
            });
        }
        // Whoever needs a literal also waits for what precedes it.
        let indirect = happening.after.iter().filter_map(|before| preceding.get(before));
        let mut earlier = happening.after.clone();
        earlier.extend(indirect.flat_map(BTreeMap::values));
        let Some((own, moment)) = happening.event.step() else {
            earlier.sort_unstable();
            let by_member =
                |before: usize| Some((placed[rank_of[happenings[before].event.step()?.0]].member, before));
            preceding.insert(at, earlier.into_iter().filter_map(by_member).collect());
            continue;
        };
        let sources = earlier.into_iter().map(|before| match happenings[before].event {
            Event::Literal(index) => Source::Literal(index),
            Event::Start(step) if steps[step].duration.is_some() => {
                Source::Step(rank_of[step], Moment::Start)
            }
            // A real robot's instantaneous action takes effect when it is done.
            Event::Start(step) | Event::End(step) => Source::Step(rank_of[step], Moment::End),
        });
        let running = happening.after_running.iter().filter(|after| after.moment == Moment::End);
        // Steps that borrow from one number need not wait for each other.
        let running = running.filter(|after| after.earliest <= happening.time + SEPARATION / 2.0);
        let sources = sources.chain(running.map(|after| Source::Running(after.step)));
        placed[rank_of[own]].after.extend(sources.map(|source| (moment, source)));
    }
    Ok(placed)
}

/// What one step waits for.
#[derive(Default)]
struct Precedence {
    /// Steps that end before it begins: the last of each robot.
    gates: BTreeMap<AgentId, StepIndex>,
    waits: Waits,
    /// It overlaps with a step that it depends on, and one of them changes a number continuously.
    needs_clock: bool,
}

impl Precedence {
    /// What the step of this rank waits for, in a plan in which each robot does one step at a time.
    fn of(task: &TimedTask<'_>, placed: &[Placed<'_>], rank: usize) -> Self {
        let (own, mut all) = (&placed[rank], Precedence::default());
        let is_continuous = |placed: &Placed<'_>| {
            let ask = || task.timed.action(&placed.step.act).is_ok_and(|action| action.is_continuous());
            *placed.is_continuous.get_or_init(ask)
        };
        for &(moment, source) in &own.after {
            let (before, at) = match source {
                Source::Step(before, _) if placed[before].member == own.member => continue,
                Source::Step(before, at) => (before, at),
                Source::Literal(index) => {
                    let time = Time::from_units(task.timed.literals()[index].time);
                    let awaited = if task.is_amendable {
                        Awaited::LiteralsUntil(time)
                    } else {
                        Awaited::Literal(index)
                    };
                    all.wait(if time < own.start { Moment::Start } else { moment }, awaited);
                    continue;
                }
                Source::Running(position) => {
                    let is_earlier = Time::from_units(task.running[position].end) <= own.start;
                    all.wait(if is_earlier { Moment::Start } else { moment }, Awaited::Earlier(position));
                    continue;
                }
            };
            let (other, gate) = (&placed[before], placed[before].gate());
            if !task.temporal
                || (at, moment) == (Moment::End, Moment::Start)
                || before < rank && other.end <= own.start
            {
                all.follow(gate);
                continue;
            }
            if before > rank {
                // This step must not end before `other` begins, but a real step cannot be held once it runs. If it
                // started while `other` is delayed, it could end too soon. So it also waits for the earlier steps that
                // `other` waits for.
                let earlier = other.after.iter().filter_map(|after| match *after {
                    (Moment::Start, Source::Step(earlier, _)) if earlier < rank => Some(&placed[earlier]),
                    _ => None,
                });
                let ended =
                    earlier.filter(|earlier| earlier.member != own.member && earlier.end <= own.start);
                ended.for_each(|earlier| all.follow(earlier.gate()));
            }
            all.needs_clock |= is_continuous(own) || is_continuous(other);
            all.wait(if before < rank { Moment::Start } else { Moment::End }, Awaited::Begin(gate));
            if at == Moment::End {
                all.wait(Moment::End, Awaited::End(gate));
            }
        }
        all
    }

    fn follow(&mut self, gate: Gate) {
        let done = self.gates.entry(gate.agent).or_default();
        *done = gate.done.max(*done);
    }

    fn wait(&mut self, moment: Moment, awaited: Awaited) {
        let list = if moment == Moment::Start { &mut self.waits.begin } else { &mut self.waits.end };
        if !list.contains(&awaited) {
            list.push(awaited);
        }
    }
}

fn team_plan(task: &TimedTask<'_>, placed: &[Placed<'_>]) -> TeamPlan {
    // Gates count a robot's steps as they end one after the other. Where they do not, only the arbiter's clock keeps order.
    let sequential = !task.temporal || !placed.iter().any(|step| step.overlapped);
    let precedence =
        |rank| if sequential { Precedence::of(task, placed, rank) } else { Precedence::default() };
    let precedences: Vec<Precedence> = (0..placed.len()).map(precedence).collect();
    let flexible = sequential && !precedences.iter().any(|precedence| precedence.needs_clock);
    let now = Time::from_units(task.now);
    let makespan = placed.iter().map(|step| step.end - now).max().unwrap_or_default().units();
    let steps = vec![Vec::new(); task.team.members.len()];
    let mut plan = TeamPlan { steps, timeline: Vec::new(), ends: Vec::new(), makespan };
    for (rank, Precedence { gates, waits, .. }) in precedences.into_iter().enumerate() {
        let Placed { step, member, index, start, end, overlapped, .. } = placed[rank];
        let gates = gates.into_iter().map(|(agent, done)| Gate { agent, done }).collect();
        let next = placed.get(rank + 1).map(|next| next.start);
        let slot = Slot { rank: rank as u32, start, duration: end - start, next, overlapped, flexible };
        let act = Act::new(&step.act.action, &step.act.args);
        let waits = if task.temporal && flexible { waits } else { Waits::default() };
        plan.steps[member].push(Step { act: act.clone(), slot: task.temporal.then_some(slot), waits, gates });
        let (start, duration) = ((start - now).units(), slot.duration.units());
        plan.timeline.push(team_plan::TimedStep { start, duration, member, index, act });
    }
    plan
}
