//! Follows a run against the constraints of its problem, and the deadlines and invariants of its instruction.

use std::collections::BTreeMap;

use lamma_pddl::ast::Condition;
use lamma_pddl::{Constraint, Formula, Tracked};
use lamma_planner::interpreter::{Change, InterpretError};
use lamma_planner::{Breach, GroundCondition, Interpreter, Monitors, PROBLEM, Snapshot, WorldState};
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::record::{Applied, Entry};

/// As in the coordinator: the thousandths between dependent steps make no run late.
pub const TOLERANCE: f64 = 0.05;

/// The id of the monitor for the instruction's invariants.
const INSTRUCTION: &str = "of the instruction";

/// A goal that has not held yet, and the logical time by which it must.
#[derive(Clone)]
pub struct Deadline {
    pub time: f64,
    pub goal: Condition,
}

/// What is left of the constraints at some point of a run.
#[derive(Clone, Default)]
pub struct Obligations {
    /// The hard constraints with their phases.
    pub tracked: Vec<Tracked>,
    /// The steps so far, which are the time of a task without durations.
    pub steps: f64,
    /// A constraint of the problem that is broken for good.
    pub broken: Option<String>,
}

/// See the module.
pub struct Watch {
    open: Vec<(Deadline, GroundCondition)>,
    monitors: Monitors,
    /// The last state, if there are monitors.
    last: WorldState,
    is_temporal: bool,
    /// The time of that state as constraints count it.
    time: f64,
    /// When each robot's last step has ended.
    pub clocks: BTreeMap<String, f64>,
}

impl Watch {
    /// In the first state.
    pub fn new(
        mission: &MissionSpec,
        constraints: &[Formula],
        is_temporal: bool,
        first: Snapshot<'_>,
    ) -> Result<Self, InterpretError> {
        let (mut open, mut invariants) = (Vec::new(), Vec::new());
        for constraint in mission.constraints() {
            match constraint {
                Constraint::Within(time, goal) => {
                    let ground = first.interpreter.ground_condition(&goal)?;
                    open.push((Deadline { time, goal }, ground));
                }
                invariant => invariants.push(Formula::Is(invariant)),
            }
        }
        open.retain(|(_, goal)| !first.interpreter.holds(first.state, goal));
        let mut monitors = Monitors::default();
        monitors.add(PROBLEM, constraints, first)?;
        monitors.add(INSTRUCTION, &invariants, first)?;
        let last = if monitors.is_empty() { WorldState::default() } else { first.state.clone() };
        Ok(Watch { open, monitors, last, is_temporal, time: 0.0, clocks: BTreeMap::new() })
    }

    /// The state after an entry of the record. It is an error if a step breaks a constraint.
    pub fn observe(
        &mut self,
        interpreter: &Interpreter,
        state: &WorldState,
        entry: &Entry,
    ) -> Result<(), String> {
        let step = if let Entry::Applied(step) = entry { Some(step) } else { None };
        self.clocks.extend(step.map(|step| (step.robot.clone(), step.end)));
        let now = step.map_or_else(|| self.clocks.values().copied().fold(0.0, f64::max), |step| step.end);
        self.open
            .retain(|(deadline, goal)| now > deadline.time + TOLERANCE || !interpreter.holds(state, goal));
        if self.monitors.is_empty() {
            return Ok(());
        }
        let change = difference(&std::mem::replace(&mut self.last, state.clone()), state);
        let (actor, time, is_excused) = match entry {
            Entry::Applied(step) => (Some(step.clone()), step.end, false),
            Entry::Begun { step, .. } => (Some(step.clone()), step.start, false),
            Entry::Aborted { .. } | Entry::Epoch { .. } => (None, self.time, true),
            Entry::Happened { event: happened, .. } => match literal_time(&happened.what) {
                Some(time) => (None, time, false),
                None => (None, self.time, happened.before.is_none()),
            },
            _ => (None, self.time, false),
        };
        self.time = if self.is_temporal { time } else { self.time + f64::from(step.is_some()) };
        let now = Snapshot { interpreter, state, time: self.time };
        self.monitors.pass_time(self.time);
        if is_excused {
            self.monitors.advance_excused(now, &change);
        }
        match (self.monitors.advance(now, &change).first(), actor) {
            (Some(breach), Some(Applied { robot, action, .. })) => {
                Err(format!("PROHIBITED: {robot} {action} was applied, and {breach}"))
            }
            _ => Ok(()),
        }
    }

    /// The deadlines that have not been met so far.
    pub fn open(&self) -> Vec<Deadline> {
        self.open.iter().map(|(deadline, _)| deadline.clone()).collect()
    }

    /// The goals of all deadlines, the problem's too, that the run has missed if it ends here.
    pub fn overdue(&self, interpreter: &Interpreter) -> Vec<Condition> {
        let last = Snapshot { interpreter, state: &self.last, time: self.time };
        let breaches = self.monitors.violations().chain(self.monitors.unmet(last));
        let of_problem = breaches.filter_map(|breach| match breach.constraint {
            Constraint::Within(_, goal) => Some(goal),
            _ => None,
        });
        self.open().into_iter().map(|deadline| deadline.goal).chain(of_problem).collect()
    }

    /// What is left once the last state has become this one, by the ends of running steps and by what lost robots release.
    pub fn obligations(&self, interpreter: &Interpreter, state: &WorldState) -> Obligations {
        let (mut monitors, now) = (self.monitors.clone(), Snapshot { interpreter, state, time: self.time });
        if !monitors.is_empty() {
            monitors.advance_excused(now, &difference(&self.last, state));
        }
        Obligations { tracked: monitors.tracked(now), steps: self.time, broken: self.broken() }
    }

    fn broken(&self) -> Option<String> {
        self.monitors.violations().find(|breach| breach.id == PROBLEM).as_ref().map(Breach::without_time)
    }

    /// A constraint of the problem that the run has not kept, if it ends here.
    pub fn failure(&self, interpreter: &Interpreter) -> Option<String> {
        let last = Snapshot { interpreter, state: &self.last, time: self.time };
        self.broken().or_else(|| self.monitors.unmet(last).first().map(Breach::to_string))
    }
}

/// The time in the record of a timed literal, `at 15 (open d1)`.
fn literal_time(what: &str) -> Option<f64> {
    what.strip_prefix("at ")?.split(' ').next()?.parse().ok()
}

fn difference(before: &WorldState, after: &WorldState) -> Change {
    let values = after.values.iter().filter(|(term, value)| before.values.get(term) != Some(value));
    Change {
        added: after.facts.difference(&before.facts).cloned().collect(),
        deleted: before.facts.difference(&after.facts).cloned().collect(),
        values: values.map(|(term, value)| (term.clone(), *value)).collect(),
    }
}
