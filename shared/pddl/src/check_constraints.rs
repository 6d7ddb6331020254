//! Checks a domain or a problem together with its constraints.

use crate::ast::{Action, Condition, Domain, Effect, Problem};
use crate::constraints::{ConstrainedDomain, ConstrainedProblem, Formula, with_violations};
use crate::diagnostic::Report;
use crate::source::Source;

impl ConstrainedProblem {
    /// [`check_timed_problem`](crate::check_timed_problem), including the constraints.
    pub fn check(&self, domain: &Domain, source: &Source) -> Report {
        let Problem { goal, metric, .. } = &self.timed.problem;
        let counted = metric.as_ref().map(|metric| with_violations(metric, &|_| 0));
        if self.constraints.is_empty() && counted == *metric {
            return crate::check_timed_problem(domain, &self.timed, source);
        }
        let mut plain = self.timed.clone();
        let conditions = self.constraints.iter().map(Formula::conditions);
        plain.problem.goal = Condition::And(std::iter::once(goal.clone()).chain(conditions).collect());
        plain.problem.metric = counted;
        crate::check_timed_problem(domain, &plain, source)
    }
}

impl ConstrainedDomain {
    /// [`check_domain`](crate::check_domain), including the constraints and preferences.
    pub fn check(&self, source: &Source) -> Report {
        let report = crate::check_domain(&self.timed.domain, source);
        if report.has_errors() || self.constraints.is_empty() {
            return report;
        }
        let mut plain = self.timed.domain.clone();
        for preference in &self.constraints.in_actions {
            for action in plain.actions.iter_mut().filter(|action| action.name == preference.action) {
                action.precondition =
                    Condition::And(vec![action.precondition.clone(), preference.formula.conditions()]);
            }
        }
        plain.actions.push(Action {
            name: ":constraints".into(),
            agent: None,
            params: Vec::new(),
            precondition: Condition::And(self.constraints.formulas.iter().map(Formula::conditions).collect()),
            effect: Effect::And(Vec::new()),
            duration: None,
        });
        // Warnings about that action would confuse.
        let whole = crate::check_domain(&plain, source);
        if whole.has_errors() { whole } else { report }
    }
}
