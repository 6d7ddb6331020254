//! The parts of the goal that a plan does not reach.

use lamma_pddl::ast::Condition;

use crate::jobs::Cause;

#[derive(Clone, Debug, Default)]
pub struct LeftOut {
    pub cause: Cause,
    /// Whether it is proved that no plan reaches the whole goal.
    pub proved: bool,
    /// Those of its facts that have causes of their own. The auction enters the others that the plan misses when it is done.
    pub facts: Vec<(Condition, Cause)>,
    /// The auction enters these too: what the part is called, the id of its sub-goal, and whether the goal is reached without it.
    pub name: String,
    pub subgoal: String,
    pub is_optional: bool,
}

impl LeftOut {
    pub(crate) fn new(cause: Cause, proved: bool) -> Self {
        LeftOut { cause, proved, ..LeftOut::default() }
    }

    /// With a planner's own explanation.
    pub(crate) fn explained(text: String, proved: bool) -> Self {
        LeftOut::new(Cause::Explained { text }, proved)
    }

    /// Rewrites the planner's explanations in it.
    pub(crate) fn reword(&mut self, rewrite: impl Fn(&str) -> String) {
        self.cause.reword(&rewrite);
        self.facts.iter_mut().for_each(|(_, cause)| cause.reword(&rewrite));
    }

    /// Replaces all its causes.
    pub(crate) fn set_cause(&mut self, cause: &Cause) {
        self.cause.clone_from(cause);
        self.facts.iter_mut().for_each(|(_, own)| own.clone_from(cause));
    }
}

/// Why a run does not begin that would miss required jobs, and what to do about it. Each reason says whether it is proved.
pub fn refusal(reasons: &[(String, bool)]) -> String {
    let first = reasons.iter().find(|(_, proved)| *proved).or(reasons.first()).map_or("", |(why, _)| why);
    let others = match reasons.len() {
        0 | 1 => String::new(),
        2 => ", and 1 more job does not fit".to_owned(),
        count => format!(", and {} more jobs do not fit", count - 1),
    };
    format!(
        "{first}{others}. Pass --best-effort to do the jobs that fit, or make jobs optional with a `reward`"
    )
}
