//! Numbers that a problem sets and no domain declares. Other planners accept them, and nothing can read them.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Domain, Init, Problem};
use lamma_pddl::suggest::did_you_mean;
use lamma_pddl::{Diagnostic, Report, Source, codes};

/// Removes such numbers before the problem is checked, and returns a warning for each function. `source` is the problem's text.
pub fn drop_undeclared_numbers(problem: &mut Problem, domain: &Domain, source: &Source) -> Report {
    let functions = BTreeSet::from_iter(domain.functions.iter().map(|function| &function.name));
    let mut report = Report::new(source);
    let mut reported = BTreeSet::new();
    problem.init.retain(|item| {
        let Init::Value(term, _) = item else { return true };
        let name = &term.predicate;
        // Two cases are left to the problem's type check: it accepts an undeclared `total-cost`, and has its
        // own message for a predicate that is given a value.
        let is_predicate = || domain.predicates.iter().any(|predicate| predicate.name == *name);
        if functions.contains(name) || *name == "total-cost" || is_predicate() {
            return true;
        }
        if reported.insert(name.clone()) {
            let message =
                format!("the domain does not declare the function `{name}`, so its values are ignored");
            let otherwise = "remove them, or declare it in the domain's (:functions ...)";
            let help = did_you_mean(name.as_str(), functions.iter().copied(), otherwise);
            report.push(Diagnostic::warning(codes::UNKNOWN_FUNCTION, name.span(), message).help(help));
        }
        false
    });
    report
}
