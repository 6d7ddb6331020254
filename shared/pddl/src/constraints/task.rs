//! What a domain and a problem state in PDDL 3, beside their plain parts.

use std::collections::BTreeMap;

use super::{Constraint, Formula, IS_VIOLATED, metric};
use crate::ast::{ArithmeticOp, Condition, Decimal, FunctionTerm, Metric, NumericExpr, Term};
use crate::durative::{Moment, TimedDomain};
use crate::name::Name;
use crate::timing::{TimedProblem, Timing};

/// A domain with its constraints.
#[derive(Clone, Debug, PartialEq)]
pub struct ConstrainedDomain {
    /// The rest of it.
    pub timed: TimedDomain,
    /// Its `:constraints`, and the preferences in the conditions of its actions.
    pub constraints: TaskConstraints,
}

/// A problem with its constraints.
#[derive(Clone, Debug, PartialEq)]
pub struct ConstrainedProblem {
    /// The rest of it. Its metric may count violations.
    pub timed: TimedProblem,
    /// Empty for a problem without PDDL 3.
    pub constraints: Vec<Formula>,
}

/// Preferences in the condition of an action. Each step that does not meet one is a violation.
#[derive(Clone, Debug, PartialEq)]
pub struct ActionPreference {
    /// The action, whose parameters it may use.
    pub action: Name,
    /// When it is looked at; `None` for `over all`.
    pub at: Option<Moment>,
    /// The preferences, each with its condition as an `at end`.
    pub formula: Formula,
}

/// All constraints and preferences of a task.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TaskConstraints {
    /// Those of the domains, then those of the problem.
    pub formulas: Vec<Formula>,
    /// Those in the conditions of actions.
    pub in_actions: Vec<ActionPreference>,
    /// The metric as written, if there are any.
    pub metric: Option<Metric>,
}

impl TaskConstraints {
    /// Those of a checked task, and its problem with the metric of a plan that violates nothing. An error says what is
    /// wrong with the metric.
    pub fn split<'d>(
        domains: impl IntoIterator<Item = &'d TaskConstraints>,
        problem: ConstrainedProblem,
    ) -> Result<(TaskConstraints, TimedProblem), String> {
        let mut all = TaskConstraints::default();
        for domain in domains {
            // The domains of several robots may repeat what they share.
            let (formulas, in_actions) = (all.formulas.clone(), all.in_actions.clone());
            all.formulas.extend(domain.formulas.iter().filter(|it| !formulas.contains(it)).cloned());
            all.in_actions.extend(domain.in_actions.iter().filter(|it| !in_actions.contains(it)).cloned());
        }
        all.formulas.extend(problem.constraints);
        let mut timed = problem.timed;
        if let Some(written) = &timed.problem.metric {
            let formulas = all.formulas.iter().chain(all.in_actions.iter().map(|it| &it.formula));
            metric::check(
                written,
                &formulas.flat_map(Formula::preferences).map(|(_, name, _)| name).collect(),
            )?;
        }
        if !all.is_empty() {
            all.metric = timed.problem.metric.take();
            timed.problem.metric = all.metric_with([]);
        }
        Ok((all, timed))
    }

    /// Those of a task whose only preferences are these goals, each with what it costs to leave it out.
    pub fn of_rewards(rewards: impl IntoIterator<Item = (Condition, f64)>) -> Self {
        let (mut formulas, mut terms) = (Vec::new(), Vec::new());
        for (goal, reward) in rewards {
            let name = Name::new(goal.to_string().trim_matches(['(', ')']).replace(' ', "_"));
            let count =
                FunctionTerm { function: Name::new(IS_VIOLATED), args: vec![Term::Constant(name.clone())] };
            let factors =
                vec![NumericExpr::Number(Decimal(reward.to_string())), NumericExpr::Function(count)];
            terms.push(NumericExpr::Operation(ArithmeticOp::Multiply, factors));
            formulas.push(Formula::Preference(name, Box::new(Formula::Is(Constraint::AtEnd(goal)))));
        }
        let sum = if terms.len() > 1 {
            Some(NumericExpr::Operation(ArithmeticOp::Add, terms))
        } else {
            terms.pop()
        };
        let metric = sum.map(|expression| Metric { minimize: true, expression });
        TaskConstraints { formulas, in_actions: Vec::new(), metric }
    }

    /// Whether the task has nothing of PDDL 3.
    pub fn is_empty(&self) -> bool {
        self.formulas.is_empty() && self.in_actions.is_empty()
    }

    /// Whether the task has a preference of any kind.
    pub fn has_preferences(&self) -> bool {
        !self.in_actions.is_empty() || self.formulas.iter().any(|formula| !formula.preferences().is_empty())
    }

    /// Whether its preferences are *rewards*: each asks for one fact at the end, and the metric counts nothing else.
    pub fn has_only_rewards(&self) -> bool {
        let is_reward = |(_, _, formula): (_, _, &Formula)| {
            formula.as_goal().is_some_and(|goal| matches!(goal.conjuncts()[..], [Condition::Atom(_)]))
        };
        self.has_preferences()
            && self.in_actions.is_empty()
            && self.formulas.iter().flat_map(Formula::preferences).all(is_reward)
            && self.metric_with([]).is_some_and(|metric| metric.expression.functions().is_empty())
    }

    /// Whether the scheduler chooses among the preferences. It never lets a robot's steps overlap, so its choice is not the
    /// best in a world that allows that.
    pub fn has_scheduled_rewards(&self, timing: &Timing) -> bool {
        !timing.overlapping_steps && self.has_only_rewards()
    }

    /// Whether they are also the rewards of jobs with durations, so that no other search weighs them.
    pub fn has_timed_rewards(&self, timing: &Timing) -> bool {
        !timing.is_empty() && self.has_scheduled_rewards(timing)
    }

    /// The plain metric of the plans with these violations.
    pub fn metric_with<'n>(&self, violated: impl IntoIterator<Item = &'n Name>) -> Option<Metric> {
        let mut counts: BTreeMap<&Name, usize> = BTreeMap::new();
        for name in violated {
            *counts.entry(name).or_default() += 1;
        }
        let count = |name: &Name| counts.get(name).copied().unwrap_or(0);
        self.metric.as_ref().map(|written| metric::with_violations(written, &count))
    }

    /// The same without the preferences in actions, which the metric then counts as kept.
    pub fn without_action_preferences(mut self) -> Self {
        let names = self.formulas.iter().flat_map(Formula::preferences).map(|(_, name, _)| name).collect();
        self.metric = self.metric.as_ref().map(|written| metric::counting_only(written, &names));
        self.in_actions.clear();
        self
    }

    /// What one violation costs, by the name of the preference.
    pub fn prices(&self) -> BTreeMap<&Name, f64> {
        self.metric.as_ref().map(metric::prices).unwrap_or_default()
    }
}
