//! Checks a problem together with its constraints.

use crate::ast::{Condition, Domain, Problem};
use crate::constraints::{ConstrainedProblem, Formula, with_violations};
use crate::diagnostic::Report;
use crate::source::Source;

impl ConstrainedProblem {
    /// [`check_timed_problem`](crate::check_timed_problem), including the constraints.
    pub fn check(&self, domain: &Domain, source: &Source) -> Report {
        if self.constraints.is_empty() {
            return crate::check_timed_problem(domain, &self.timed, source);
        }
        let Problem { goal, metric, .. } = &self.timed.problem;
        let mut plain = self.timed.clone();
        let conditions = self.constraints.iter().map(Formula::conditions);
        plain.problem.goal = Condition::And(std::iter::once(goal.clone()).chain(conditions).collect());
        plain.problem.metric = metric.as_ref().map(|metric| with_violations(metric, &|_| 0));
        crate::check_timed_problem(domain, &plain, source)
    }
}
