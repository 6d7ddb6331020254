//! The one executor of a written scenario's robots and equipment.

use lamma_protocol::{AgentId, EQUIPMENT, Tick};
use lamma_robot::executor::wire::{Assignment, FromExecutor};

/// What the executor does with a step when its time is over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conduct {
    Succeeds,
    Fails,
    Hangs,
    /// It says that it does not know the outcome.
    Doubts,
}

/// A step that the executor has been given.
#[derive(Clone, Debug)]
pub struct Step {
    pub robot: String,
    pub action: String,
    pub args: Vec<String>,
    /// In the world's unit.
    pub duration: f64,
    pub began: Tick,
    /// `None` until its time is over.
    pub conduct: Option<Conduct>,
    pub(super) agent: AgentId,
    pub(super) attempt: String,
}

impl Step {
    pub(super) fn new(agent: AgentId, is_equipment: bool, assignment: Assignment, began: Tick) -> Step {
        let Assignment { id, robot, action, args, duration, .. } = assignment;
        let robot = if is_equipment { EQUIPMENT.into() } else { robot };
        Step { robot, action, args, duration, began, conduct: None, agent, attempt: id }
    }

    /// Whether each of these words is its robot, its action or an argument.
    pub fn has(&self, words: &str) -> bool {
        let own = || [&self.robot, &self.action].into_iter().chain(&self.args);
        words.split_whitespace().all(|word| own().any(|it| it.eq_ignore_ascii_case(word)))
    }

    /// What the executor reports of it, if anything.
    pub(super) fn report(&self, observations: Vec<String>) -> Option<FromExecutor> {
        let id = self.attempt.clone();
        let reason = match self.conduct? {
            Conduct::Hangs => return None,
            Conduct::Doubts => return Some(FromExecutor::Unknown { id, reason: None }),
            Conduct::Fails => Some("jammed".into()),
            Conduct::Succeeds => None,
        };
        Some(FromExecutor::End { id, ok: reason.is_none(), reason, observations })
    }
}

impl std::fmt::Display for Step {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {} {}", self.robot, self.action, self.args.join(" "))
    }
}
