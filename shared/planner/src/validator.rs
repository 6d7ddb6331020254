//! Validates a plan of any kind against the task as written: its steps, its goal, its constraints and its metric.

mod action_preferences;

use std::borrow::Cow;
use std::fmt;

use lamma_pddl::ast::{Domain, GroundAtom, Problem};
use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, TaskConstraints, Timing};

use crate::interpreter::monitor::{Breach, Monitors, PROBLEM, Snapshot};
use crate::interpreter::{InterpretError, WorldState};
use crate::plan::{GroundAct, TimedStep};
use crate::rounding::tidy;
use crate::timed::{Progress, SEPARATION, TimedInterpreter, TimedVerdict, Validation};
use crate::validate::{CostKind, Verdict, execute_all};
use action_preferences::ActionPreferences;

/// A plan as it is written.
#[derive(Clone, Copy, Debug)]
pub enum PlanSteps<'a> {
    /// One action after the other.
    Sequence(&'a [GroundAct]),
    /// Actions with their times.
    Timed(&'a [TimedStep]),
}

/// What a valid plan is worth.
#[derive(Clone, Debug, PartialEq)]
pub struct Valid {
    /// The metric's value, or without a metric the number of actions.
    pub cost: f64,
    /// Which of the two it is.
    pub kind: CostKind,
    /// When the last action ends; `None` for a sequence in a classical task.
    pub makespan: Option<f64>,
    /// The name of a preference for each violation.
    pub violated: Vec<Name>,
}

/// Why a plan is not valid.
#[derive(Clone, Debug, PartialEq)]
pub enum Invalid {
    /// A step of a sequence in a classical task is not possible, or the goal is not reached.
    Sequence(Verdict),
    /// The same of any other plan.
    Timed(Validation),
    /// A hard constraint is broken; with the index and action of a step that breaks it, if one does.
    Constraint(Breach, Option<(usize, GroundAct)>),
}

impl Invalid {
    /// The index of the step that is at fault.
    pub fn step(&self) -> Option<usize> {
        match self {
            Invalid::Sequence(Verdict::Impossible { step, .. })
            | Invalid::Timed(Validation { verdict: TimedVerdict::Impossible { step, .. }, .. })
            | Invalid::Constraint(_, Some((step, _))) => Some(*step),
            _ => None,
        }
    }
}

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Invalid::Sequence(verdict) => verdict.fmt(f),
            Invalid::Timed(validation) => validation.fmt(f),
            Invalid::Constraint(breach, Some((step, act))) => write!(f, "step {} {act}: {breach}", step + 1),
            Invalid::Constraint(breach, None) => breach.fmt(f),
        }
    }
}

impl fmt::Display for Valid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Valid { cost, kind, makespan, .. } = *self;
        match makespan {
            Some(makespan) => TimedVerdict::Valid { cost, kind, makespan }.fmt(f),
            None => Verdict::Valid { cost, kind }.fmt(f),
        }
    }
}

/// The validator's answer, and the monitors after the last state that it has looked at.
pub struct Judgement {
    /// Whether the plan is valid.
    pub verdict: Result<Valid, Invalid>,
    /// They tell which preferences the plan keeps.
    pub monitors: Monitors,
    /// The last state, if every step is possible.
    pub end: Option<WorldState>,
}

/// Judges any number of plans for one task.
pub struct Validator<'a> {
    domain: &'a Domain,
    problem: &'a Problem,
    constraints: &'a TaskConstraints,
    timed: TimedInterpreter,
    is_temporal: bool,
    start: WorldState,
    now: f64,
    /// The number of actions before the plan.
    steps: f64,
    tolerance: f64,
    monitors: Monitors,
    /// What the first state breaks.
    broken: Option<Breach>,
}

impl<'a> Validator<'a> {
    /// For plans from the problem's initial state at time 0.
    pub fn new(
        domain: &'a Domain,
        problem: &'a Problem,
        timing: &Timing,
        constraints: &'a TaskConstraints,
    ) -> Result<Self, InterpretError> {
        let relations = lamma_pddl::relations_of(domain, timing, &problem.objects, &problem.init);
        let timed = TimedInterpreter::new(&Domain { relations, ..domain.clone() }, &problem.objects, timing)?;
        let start = timed.interpreter().initial(&problem.init)?;
        let mut monitors = Monitors::default();
        let first = Snapshot { interpreter: timed.interpreter(), state: &start, time: 0.0 };
        let broken = monitors.add(PROBLEM, &constraints.formulas, first)?.into_iter().next();
        Ok(Validator {
            domain,
            problem,
            constraints,
            timed,
            is_temporal: !timing.is_empty(),
            start,
            now: 0.0,
            steps: 0.0,
            tolerance: SEPARATION,
            monitors,
            broken,
        })
    }

    /// For plans that go on from a state at the time `now`, which these monitors have seen at the time `clock`. The two
    /// differ in a classical task, whose constraints count actions.
    pub fn resumed(mut self, state: &WorldState, now: f64, clock: f64, monitors: Monitors) -> Self {
        self.start.facts.clone_from(&state.facts);
        self.start.values.extend(state.values.clone());
        Validator { now, steps: clock, monitors, broken: None, ..self }
    }

    /// Happenings less than this apart are simultaneous, and a duration may be off by that much.
    pub fn tolerance(self, tolerance: f64) -> Self {
        Validator { tolerance, ..self }
    }

    /// The first state.
    pub fn start(&self) -> Snapshot<'_> {
        let time = if self.is_temporal { self.now } else { self.steps };
        Snapshot { interpreter: self.timed.interpreter(), state: &self.start, time }
    }

    /// The monitors in the first state.
    pub fn monitors(&self) -> &Monitors {
        &self.monitors
    }

    /// A hard constraint that the first state breaks, so that no plan is valid.
    pub fn broken_at_start(&self) -> Option<&Breach> {
        self.broken.as_ref()
    }

    /// An error is a limit of the interpreter or a metric without a value, and says nothing about the plan.
    pub fn judge(&self, plan: PlanSteps<'_>) -> Result<Judgement, InterpretError> {
        let mut watch = Watch {
            validator: self,
            plan,
            monitors: self.monitors.clone(),
            clock: self.start().time,
            in_actions: ActionPreferences::new(self.domain, self.constraints, &self.start),
            broken: self.broken.clone().map(|breach| Invalid::Constraint(breach, None)),
        };
        let (start, observe) = (self.start.clone(), &mut |progress: Progress<'_>| watch.observe(progress));
        let is_classical = !self.is_temporal && matches!(plan, PlanSteps::Sequence(_));
        let ended = match plan {
            PlanSteps::Sequence(acts) if is_classical => self.run_classical(start, acts, observe)?,
            PlanSteps::Sequence(acts) => {
                self.timed.run_sequence(start, self.now, acts, observe)?.map_err(Invalid::Timed)
            }
            PlanSteps::Timed(steps) => {
                self.timed.run(start, self.now, steps, self.tolerance, observe)?.map_err(Invalid::Timed)
            }
        };
        let verdict = match (watch.broken.take(), &ended) {
            (Some(broken), _) => Err(broken),
            (None, Err(invalid)) => Err(invalid.clone()),
            (None, Ok((state, time))) => watch.conclude(state, tidy(*time), is_classical)?,
        };
        Ok(Judgement { verdict, monitors: watch.monitors, end: ended.ok().map(|(state, _)| state) })
    }

    fn run_classical(
        &self,
        state: WorldState,
        acts: &[GroundAct],
        observe: &mut dyn FnMut(Progress<'_>),
    ) -> Result<Result<(WorldState, f64), Invalid>, InterpretError> {
        let ended = execute_all(self.timed.interpreter(), state, acts, &mut |step, state, change| {
            let values = change.values.iter().map(|(term, _)| term);
            let written = change.added.iter().chain(&change.deleted).chain(values).collect();
            observe(Progress {
                state,
                time: 0.0,
                events: vec![(step, Moment::Start, written)],
                others: Vec::new(),
            });
        });
        Ok(ended?.map_err(Invalid::Sequence))
    }
}

/// Shows the states of one plan to the monitors.
struct Watch<'v> {
    validator: &'v Validator<'v>,
    plan: PlanSteps<'v>,
    monitors: Monitors,
    clock: f64,
    in_actions: ActionPreferences<'v>,
    broken: Option<Invalid>,
}

impl Watch<'_> {
    fn act(&self, step: usize) -> &GroundAct {
        match self.plan {
            PlanSteps::Sequence(acts) => &acts[step],
            PlanSteps::Timed(steps) => &steps[step].act,
        }
    }

    fn observe(&mut self, Progress { state, time, events, others }: Progress<'_>) {
        let interpreter = self.validator.timed.interpreter();
        self.clock = if self.validator.is_temporal { time } else { self.clock + events.len() as f64 };
        for (step, at, _) in &events {
            let act = self.act(*step).clone();
            self.in_actions.happen(*step, &act, *at, interpreter);
        }
        self.in_actions.enter(state, interpreter);
        if self.broken.is_some() {
            return;
        }
        let written: Vec<&GroundAtom> =
            events.iter().flat_map(|event| &event.2).chain(&others).copied().collect();
        let overdue = self.monitors.pass_time(self.clock).into_iter().next();
        let breaches =
            self.monitors.advance_over(Snapshot { interpreter, state, time: self.clock }, &written);
        let by_step = breaches.into_iter().next().map(|breach| {
            let step = events
                .iter()
                .filter(|event| !event.2.is_empty())
                .max_by_key(|event| blame(&breach, &event.2));
            let step = step.filter(|event| others.is_empty() || blame(&breach, &event.2) > 0);
            Invalid::Constraint(breach, step.map(|event| (event.0, self.act(event.0).clone())))
        });
        self.broken = overdue.map(|breach| Invalid::Constraint(breach, None)).or(by_step);
    }

    fn conclude(
        &mut self,
        state: &WorldState,
        time: f64,
        is_classical: bool,
    ) -> Result<Result<Valid, Invalid>, InterpretError> {
        let Validator { problem, constraints, timed, .. } = self.validator;
        let interpreter = timed.interpreter();
        let missing = interpreter.missing(state, &interpreter.ground_condition(&problem.goal)?);
        if !missing.is_empty() {
            return Ok(Err(match is_classical {
                true => Invalid::Sequence(Verdict::GoalNotReached { missing }),
                false => Invalid::Timed(TimedVerdict::GoalNotReached { missing }.into()),
            }));
        }
        let last = Snapshot { interpreter, state, time: self.clock };
        if let Some(breach) = self.monitors.unmet(last).into_iter().next() {
            return Ok(Err(Invalid::Constraint(breach, None)));
        }
        let mut violated = self.monitors.violated_preferences(last);
        violated.extend(self.in_actions.violated()?);
        let metric = constraints.metric_with(&violated).map(Cow::Owned);
        let (cost, kind) = match (metric.or(problem.metric.as_ref().map(Cow::Borrowed)), self.plan) {
            (Some(metric), _) => {
                (tidy(interpreter.metric_value(state, &metric.expression, time)?), CostKind::Metric)
            }
            (None, PlanSteps::Sequence(acts)) => (acts.len() as f64, CostKind::Unit),
            (None, PlanSteps::Timed(steps)) => (steps.len() as f64, CostKind::Unit),
        };
        Ok(Ok(Valid { cost, kind, makespan: (!is_classical).then_some(time), violated }))
    }
}

/// How much of a breach is about what a step writes. It only chooses which of several simultaneous steps is named.
fn blame(breach: &Breach, written: &[&GroundAtom]) -> usize {
    let constraint = breach.constraint.to_string().to_lowercase();
    let words = Vec::from_iter(constraint.split([' ', '(', ')']));
    let is_named = |name: &&Name| {
        words.iter().any(|word| **name == *word) || breach.objects.iter().any(|(_, object)| object == *name)
    };
    let read = written.iter().filter(|atom| is_named(&&atom.predicate));
    read.map(|atom| 1 + atom.args.iter().filter(is_named).count()).max().unwrap_or(0)
}
