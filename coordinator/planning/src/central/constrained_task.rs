//! Central planning for a task with constraints and preferences: hints for search, and the validator for what it finds.

use std::borrow::Cow;

use lamma_pddl::ast::{Condition, Domain, Problem};
use lamma_pddl::durative::Moment;
use lamma_pddl::{
    ActionPreference, Clock, Compiled, Hints, Name, Preference, Task, TaskConstraints, Timing, all, compile,
};
use lamma_planner::interpreter::InterpretError;
use lamma_planner::{PlanSteps, TimedStep, Validator};
pub use lamma_structure::Occupancy;

/// A task as the user wrote it.
pub struct WrittenTask {
    /// With every action as one step.
    pub domain: Domain,
    /// Its metric counts no violation.
    pub problem: Problem,
    /// The durative actions and timed literals.
    pub timing: Timing,
    /// What the files state in PDDL 3.
    pub constraints: TaskConstraints,
}

impl WrittenTask {
    /// The validator of its plans.
    pub fn validator(&self) -> Result<Validator<'_>, InterpretError> {
        Validator::new(&self.domain, &self.problem, &self.timing, &self.constraints)
    }
}

/// A task in plain PDDL, for search. Its plans are plans of the written task only if the validator says so.
pub struct SearchTask<'a> {
    /// With every action as one step.
    pub domain: Cow<'a, Domain>,
    /// Its metric counts the preferences that are not planned for as violated.
    pub problem: Cow<'a, Problem>,
    /// The durative actions and timed literals.
    pub timing: Cow<'a, Timing>,
    /// What the hints are worth.
    pub compiled: Compiled,
}

/// A task with its validator and its preferences.
pub struct ConstrainedTask<'a> {
    /// As written.
    pub task: &'a WrittenTask,
    /// Judges its plans.
    pub validator: Validator<'a>,
    /// Those of its goal and its constraints. A choice has an entry for each, and then for each of those in actions.
    pub preferences: Vec<Preference>,
    /// The objects that do one thing at a time. Only a team's task has any.
    pub robots: Vec<Name>,
}

impl<'a> ConstrainedTask<'a> {
    /// Looks at the initial state.
    pub fn new(task: &'a WrittenTask) -> Result<Self, InterpretError> {
        let validator = task.validator()?;
        let preferences = validator.monitors().preferences(validator.start());
        Ok(ConstrainedTask { task, validator, preferences, robots: Vec::new() })
    }

    /// For each entry of a choice, whether keeping it can pay.
    pub fn worthwhile(&self) -> Vec<bool> {
        let prices = self.task.constraints.prices();
        let is_priced = |name: &Name| prices.get(name).is_some_and(|price| *price > 0.0);
        let in_actions = self.task.constraints.in_actions.iter();
        let in_actions =
            in_actions.map(|it| it.formula.preferences().iter().any(|(_, name, _)| is_priced(name)));
        self.preferences.iter().map(|it| !it.is_lost && is_priced(&it.name)).chain(in_actions).collect()
    }

    /// The task in which the hard constraints and the `kept` preferences are required.
    pub fn for_search(&self, kept: &[bool], hints: Hints) -> SearchTask<'a> {
        let WrittenTask { domain, problem, timing, constraints } = self.task;
        let (mut domain, mut problem, mut timing) =
            (Cow::Borrowed(domain), Cow::Borrowed(problem), Cow::Borrowed(timing));
        if constraints.is_empty() {
            return SearchTask { domain, problem, timing, compiled: Compiled::default() };
        }
        let is_kept = |at: usize| kept.get(at) == Some(&true);
        let start = self.validator.start();
        let mut tracked = self.validator.monitors().tracked(start);
        let mut left_out = Vec::new();
        for (at, preference) in self.preferences.iter().enumerate() {
            match is_kept(at) {
                true => tracked.extend(preference.parts.iter().cloned()),
                false => left_out.push(&preference.name),
            }
        }
        for (at, preference) in (self.preferences.len()..).zip(&constraints.in_actions) {
            if is_kept(at) {
                require(preference, domain.to_mut(), timing.to_mut());
            }
        }
        let clock = if timing.is_empty() { Clock::Steps(0.0) } else { Clock::Time(0.0) };
        let (objects, facts) = (&self.task.problem.objects, &start.state.facts);
        let mut compiled = compile(
            &tracked,
            hints,
            Task { domain: domain.to_mut(), timing: timing.to_mut(), objects, facts, clock },
        );
        compiled.loses_plans |= kept.contains(&true);
        let own = problem.to_mut();
        own.init.extend(compiled.init.iter().cloned());
        own.goal = all([own.goal.clone(), all(compiled.goals.clone())]);
        own.metric = constraints.metric_with(left_out);
        SearchTask { domain, problem, timing, compiled }
    }

    /// Whether a timed plan that search has found keeps the constraints too.
    pub fn accepts(&self, steps: &[TimedStep]) -> bool {
        self.task.constraints.is_empty()
            || self.validator.judge(PlanSteps::Timed(steps)).is_ok_and(|it| it.verdict.is_ok())
    }
}

/// Makes a preference in an action one of its conditions.
fn require(preference: &ActionPreference, domain: &mut Domain, timing: &mut Timing) {
    let add =
        |condition: &mut Condition| *condition = all([condition.clone(), preference.formula.conditions()]);
    for action in domain.actions.iter_mut().filter(|action| action.name == preference.action) {
        let Some(durative) = timing.durative.iter_mut().find(|durative| durative.name == action.name) else {
            add(&mut action.precondition);
            continue;
        };
        add(match preference.at {
            Some(Moment::Start) => &mut durative.at_start,
            Some(Moment::End) => &mut durative.at_end,
            None => &mut durative.over_all,
        });
        *action = durative.flat();
    }
}
