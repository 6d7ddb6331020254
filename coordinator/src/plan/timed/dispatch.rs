//! From a timed plan to each robot's steps, with their precedence constraints and time slots.

use std::collections::BTreeMap;

use lamma_pddl::Timing;
use lamma_pddl::ast::Condition;
use lamma_planner::partial_order::TeamStep;
use lamma_planner::plan::TimedStep;
use lamma_planner::timed::{Constraints, Event, Happening};
use lamma_planner::{GroundAct, WorldState};
use lamma_protocol::message::{Act, Gate, Step};
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, StepIndex};

use super::task::{ScheduleError, TimedTask};
use crate::plan::team_plan::{self, TeamPlan};
use crate::team::Team;

/// Gives the steps of a sequential plan their earliest times from `start` at `now`. Of each pair in `keep`, the first
/// step ends before the second begins.
///
/// Each robot's steps keep their order. The plan's times count from `now`, and its `ends` are left empty.
pub fn schedule(
    team: &Team,
    timing: &Timing,
    start: &WorldState,
    now: f64,
    steps: &[TeamStep],
    keep: &[(usize, usize)],
    goal: &Condition,
) -> Result<TeamPlan, ScheduleError> {
    let task = TimedTask::new(team, timing, start, now)?;
    let actors = |act: &GroundAct| task.actors(act);
    let constraints = Constraints::default().actors(&actors).orderings(keep).instant(task.instant());
    let acts: Vec<_> = steps.iter().map(|step| (step.action.act.clone(), None)).collect();
    let steps = task.timed.schedule(&task.start, now, &acts, &constraints)?;
    Ok(dispatch(&task, &steps, &constraints, goal)?.0)
}

/// Validates a timed plan and divides it among the robots. Also gives the state at its end.
pub(crate) fn dispatch(
    task: &TimedTask<'_>,
    steps: &[TimedStep],
    constraints: &Constraints<'_>,
    goal: &Condition,
) -> Result<(TeamPlan, WorldState), ScheduleError> {
    let happenings = task.timed.happenings(&task.start, task.now, steps, constraints)?;
    let (end, interpreter) = (task.replay(steps, &happenings)?, task.timed.interpreter());
    if !interpreter.holds(&end, &interpreter.ground_condition(goal)?) {
        return Err(ScheduleError::Goal);
    }
    Ok((team_plan(task, &place(task, steps, &happenings)?), end))
}

/// A step in the order of starts.
struct Placed {
    act: Act,
    member: usize,
    index: StepIndex,
    start: Time,
    end: Time,
    overlapped: bool,
    /// The ranks of the steps whose start or end it depends on.
    after: Vec<usize>,
}

fn place(
    task: &TimedTask<'_>,
    steps: &[TimedStep],
    happenings: &[Happening],
) -> Result<Vec<Placed>, ScheduleError> {
    let (mut placed, mut rank_of) = (Vec::<Placed>::new(), vec![0; steps.len()]);
    // Of each robot, the rank of its latest step and when it is free again.
    let mut latest: BTreeMap<usize, (usize, Time)> = BTreeMap::new();
    for happening in happenings {
        if let Event::Start(step) = happening.event {
            let TimedStep { start, act, duration } = &steps[step];
            let member = act.args.first().and_then(|name| task.team.member(name));
            let member = member.ok_or_else(|| ScheduleError::NoActor(act.clone()))?;
            let start = Time::from_units(*start);
            let end = start + Time::from_units(duration.unwrap_or(task.instant()));
            let (index, free) = latest.get(&member).map_or((StepIndex(0), end), |&(rank, free)| {
                placed[rank].overlapped = free > start;
                (placed[rank].index.next(), free.max(end))
            });
            rank_of[step] = placed.len();
            latest.insert(member, (placed.len(), free));
            let act = Act::new(&act.action, &act.args);
            placed.push(Placed { act, member, index, start, end, overlapped: false, after: Vec::new() });
        }
        let Some((step, _)) = happening.event.step() else { continue };
        let earlier = happening.after.iter().filter_map(|&before| happenings[before].event.step());
        placed[rank_of[step]]
            .after
            .extend(earlier.filter(|(other, _)| *other != step).map(|(other, _)| rank_of[other]));
    }
    Ok(placed)
}

fn team_plan(task: &TimedTask<'_>, placed: &[Placed]) -> TeamPlan {
    // A gate says that one step has ended before another begins. The arbiter's clock keeps all other dependencies.
    let sequential = !placed.iter().any(|step| step.overlapped);
    let is_gate = |before: usize, rank: usize| {
        !task.temporal || sequential && before < rank && placed[before].end <= placed[rank].start
    };
    let flexible = sequential
        && task.timed.literals().is_empty()
        && placed
            .iter()
            .enumerate()
            .all(|(rank, step)| step.after.iter().all(|&before| is_gate(before, rank)));
    let now = Time::from_units(task.now);
    let makespan = placed.iter().map(|step| step.end - now).max().unwrap_or_default().units();
    let steps = vec![Vec::new(); task.team.members.len()];
    let mut plan = TeamPlan { steps, timeline: Vec::new(), ends: Vec::new(), makespan };
    for (rank, step) in placed.iter().enumerate() {
        let Placed { member, index, start, end, overlapped, .. } = *step;
        let mut awaited: BTreeMap<usize, StepIndex> = BTreeMap::new();
        for before in
            step.after.iter().filter(|&&before| is_gate(before, rank)).map(|&before| &placed[before])
        {
            let done = awaited.entry(before.member).or_default();
            *done = before.index.next().max(*done);
        }
        awaited.remove(&member);
        let gates =
            awaited.into_iter().map(|(other, done)| Gate { agent: AgentId(other as u16), done }).collect();
        let next = placed.get(rank + 1).map(|next| next.start);
        let slot = Slot { rank: rank as u32, start, duration: end - start, next, overlapped, flexible };
        let act = if task.temporal { step.act.clone().in_slot(slot) } else { step.act.clone() };
        plan.steps[member].push(Step { act, gates });
        let (start, duration) = ((start - now).units(), slot.duration.units());
        plan.timeline.push(team_plan::TimedStep { start, duration, member, index, act: step.act.clone() });
    }
    plan
}
