//! A team's task at one point in time, and what a timed plan does to it.
//!
//! [`TimedTask`] wraps the validator's timed interpreter for the code that gives steps their times. A *happening* is
//! the start or the end of a step, or a timed literal.

use std::collections::BTreeMap;

use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::{ActError, InterpretError, Violation, WorldState};
use lamma_planner::plan::TimedStep;
use lamma_planner::timed::{Constraints, Event, Happening, StepFault, TimedInterpreter};
use lamma_planner::{GroundAct, Running};
use thiserror::Error;

use crate::plan::task::DecomposedTask;
use crate::plan::team_plan::{TeamPlan, ground_act};
use crate::team::Team;
use crate::team::equipment::Channels;

/// Why steps make no valid timed plan.
#[derive(Debug, Error)]
pub enum ScheduleError {
    /// The domain or the goal is not understood.
    #[error(transparent)]
    Task(#[from] InterpretError),
    /// A step names no action.
    #[error(transparent)]
    Act(#[from] ActError),
    /// A step is not applicable.
    #[error(transparent)]
    Condition(#[from] Violation),
    /// A step has no possible time.
    #[error(transparent)]
    Step(#[from] StepFault),
    /// A step's first argument is no robot.
    #[error("the first argument of {0} is not a team member")]
    NoActor(GroundAct),
    /// Every step is possible, and yet the goal is not reached.
    #[error("the goal does not hold at the end of the timed plan")]
    Goal,
}

pub struct TimedTask<'a> {
    pub team: &'a Team,
    pub timed: TimedInterpreter,
    /// Whether the task has durative actions or timed literals. If not, every action takes one time step.
    pub temporal: bool,
    /// See [`Timing::is_amendable`].
    pub is_amendable: bool,
    pub start: WorldState,
    pub now: f64,
    pub channels: Channels,
    /// The steps of earlier plans that count as done in `start`.
    pub running: Vec<Running>,
    members: BTreeMap<&'a Name, usize>,
}

impl<'a> TimedTask<'a> {
    pub fn new(team: &'a Team, timing: &Timing, start: &WorldState, now: f64) -> Result<Self, ScheduleError> {
        let timed = TimedInterpreter::new(&team.domain, &team.objects, timing)?;
        let mut start = start.clone();
        // `(total-cost)` has a value even where the problem gives none.
        for (function, value) in timed.interpreter().initial(&[])?.values {
            start.values.entry(function).or_insert(value);
        }
        let (temporal, channels) = (!timing.is_empty(), Channels::of(team));
        let members = team.members.iter().enumerate().map(|(at, member)| (&member.name, at)).collect();
        Ok(TimedTask {
            team,
            timed,
            temporal,
            is_amendable: timing.is_amendable,
            start,
            now,
            channels,
            running: Vec::new(),
            members,
        })
    }

    /// The task at the state and time from which the request wants a plan.
    pub fn of(task: &DecomposedTask<'a>) -> Result<Self, ScheduleError> {
        let (model, request) = (task.model, task.request);
        let timed = TimedTask::new(&model.team, &model.timing, &request.state, request.now)?;
        // A sequential plan gets its waits from `Plan::new`.
        let running = request.running.iter().filter(|_| timed.temporal);
        let running = running.map(|step| Running { act: step.act.clone(), start: step.start, end: step.end });
        Ok(TimedTask { channels: request.channels.clone(), running: running.collect(), ..timed })
    }

    /// [`Team::member`] without a search of the team.
    pub fn member(&self, name: &Name) -> Option<usize> {
        self.members.get(name).copied()
    }

    /// The robots that an action occupies.
    pub fn actors(&self, act: &GroundAct) -> Vec<Name> {
        self.team.participants(act).iter().filter(|arg| self.member(arg).is_some()).cloned().collect()
    }

    /// How long an instantaneous action takes.
    pub fn instant(&self) -> f64 {
        if self.temporal { 0.0 } else { 1.0 }
    }

    /// The state after the happenings of these steps.
    pub fn replay(&self, steps: &[TimedStep], happenings: &[Happening]) -> Result<WorldState, ScheduleError> {
        self.replay_with(steps, happenings, |_, _| {})
    }

    /// Like [`TimedTask::replay`]. `look` gets the index of each happening, and the state before it.
    pub(super) fn replay_with(
        &self,
        steps: &[TimedStep],
        happenings: &[Happening],
        mut look: impl FnMut(usize, &WorldState),
    ) -> Result<WorldState, ScheduleError> {
        let actions = steps.iter().map(|step| self.timed.action(&step.act)).collect::<Result<Vec<_>, _>>()?;
        let (mut state, mut time, mut running) = (self.start.clone(), self.now, BTreeMap::new());
        for (at, happening) in happenings.iter().enumerate() {
            if happening.time > time {
                let running: Vec<_> = running.values().copied().collect();
                self.timed
                    .advance(&mut state, &running, happening.time - time)
                    .map_err(|(_, broken)| broken)?;
                time = happening.time;
            }
            look(at, &state);
            if let Event::Literal(index) = happening.event {
                let literal = &self.timed.literals()[index];
                state.facts.remove(&literal.atom);
                state.facts.extend(literal.holds.then(|| literal.atom.clone()));
            }
            let Some((step, at)) = happening.event.step() else { continue };
            let (action, duration) = (&actions[step], steps[step].duration.unwrap_or(0.0));
            self.timed.apply(&mut state, action, at, duration)?;
            match at {
                Moment::Start if action.is_continuous() => running.insert(step, (action, duration)),
                _ => running.remove(&step),
            };
        }
        Ok(state)
    }
}

/// The facts and numbers after a plan that begins in `start` at the time `now`.
pub fn end_state(
    team: &Team,
    timing: &Timing,
    start: &WorldState,
    now: f64,
    plan: &TeamPlan,
) -> Result<WorldState, ScheduleError> {
    let task = TimedTask::new(team, timing, start, now)?;
    let steps = plan.timeline.iter().enumerate().map(|(position, step)| {
        // Steps of a classical plan that share a time step need only be valid one after the other.
        let start = now + if task.temporal { step.start } else { position as f64 };
        let duration = (task.temporal && step.duration > 0.0).then_some(step.duration);
        TimedStep { start, act: ground_act(&step.act), duration }
    });
    let steps: Vec<_> = steps.collect();
    task.replay(&steps, &task.timed.happenings(&task.start, now, &steps, &Constraints::default())?)
}
