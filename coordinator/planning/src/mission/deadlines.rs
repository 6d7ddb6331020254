//! Whether a plan keeps the deadlines of a mission, and an order that may help it to.

use std::collections::BTreeSet;

use lamma_pddl::ast::{AssignOp, Condition};
use lamma_planner::interpreter::Outcome;
use lamma_planner::{GroundAct, Interpreter};

use crate::mission::bans::{Ban, deadlines};
use crate::mission::understand::MissionSpec;

/// Dependent steps of a timed plan are a thousandth apart, which makes no plan late.
const TOLERANCE: f64 = 0.05;

/// A deadline that is missed.
#[derive(Clone, Debug)]
pub struct Late {
    pub goal: Condition,
    pub deadline: f64,
    pub reached: f64,
}

impl std::fmt::Display for Late {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "{} is reached at time {:.1}, after its deadline of {}",
            self.goal, self.reached, self.deadline
        )
    }
}

/// A goal counts as reached when the last step ends that may contribute to it, so none is called early that is not.
pub fn late(
    understanding: &MissionSpec,
    interpreter: &Interpreter,
    steps: impl Iterator<Item = (GroundAct, f64)>,
) -> Vec<Late> {
    late_under(&understanding.bans, interpreter, steps)
}

/// As [`late`], for the deadlines among these bans.
pub(crate) fn late_under(
    bans: &[Ban],
    interpreter: &Interpreter,
    steps: impl Iterator<Item = (GroundAct, f64)>,
) -> Vec<Late> {
    let deadlines = deadlines(bans);
    if deadlines.is_empty() {
        return Vec::new();
    }
    let steps = steps.filter(|(_, end)| deadlines.iter().any(|(time, _)| *end > time + TOLERANCE));
    let actions = Vec::from_iter(steps.map(|(act, end)| (interpreter.instantiate(&act).ok(), end)));
    let check = |(deadline, goal): &(f64, Condition)| {
        let ground = interpreter.ground_condition(goal).ok()?;
        let literals = ground.literals();
        let contributes = |outcome: &Outcome| match outcome {
            Outcome::Literal(literal) => literals.contains(&literal),
            Outcome::Assign(op, function, _) => {
                goal.leaves().into_iter().any(|leaf| helps(leaf, *op, &function.to_string()))
            }
        };
        let writers = actions.iter().filter(|(action, _)| {
            action
                .as_ref()
                .is_none_or(|action| action.effects.iter().any(|effect| contributes(&effect.outcome)))
        });
        let reached = writers.map(|(_, end)| *end).fold(0.0, f64::max);
        (reached > deadline + TOLERANCE).then(|| Late { goal: goal.clone(), deadline: *deadline, reached })
    };
    deadlines.iter().filter_map(check).collect()
}

/// Whether a change of a function may make a comparison true.
fn helps(leaf: &Condition, op: AssignOp, function: &str) -> bool {
    use lamma_pddl::ast::Comparison::{Greater, GreaterEqual, Less, LessEqual};
    let Condition::Compare(by, left, _) = leaf else { return false };
    let harms = matches!(
        (by, op),
        (Greater | GreaterEqual, AssignOp::Decrease) | (Less | LessEqual, AssignOp::Increase)
    );
    let function = function.to_lowercase();
    leaf.to_string().to_lowercase().contains(&function)
        && !(harms && left.to_string().to_lowercase() == function)
}

impl MissionSpec {
    /// Whether every sub-goal is due before this time.
    pub fn is_due_before(&self, time: f64) -> bool {
        let deadlines = deadlines(&self.bans);
        let is_due =
            |goal: &Condition| deadlines.iter().any(|(due, own)| own == goal && due + TOLERANCE < time);
        self.subgoals.iter().all(|subgoal| is_due(&subgoal.goal))
    }

    /// The same mission with all other sub-goals waiting for the late ones. `None` if they do already.
    pub fn with_priority_for(&self, late: &[Late]) -> Option<MissionSpec> {
        let count = self.subgoals.len();
        let is_late = |at: &usize| late.iter().any(|late| late.goal == self.subgoals[*at].goal);
        let urgent = Vec::from_iter((0..count).filter(is_late));
        let mut early = BTreeSet::from_iter(urgent.iter().copied());
        for at in (0..count).rev() {
            if early.contains(&at) {
                early.extend(&self.subgoals[at].after);
            }
        }
        let rest = Vec::from_iter((0..count).filter(|at| !early.contains(at)));
        if rest.iter().all(|at| urgent.iter().all(|late| self.subgoals[*at].after.contains(late))) {
            return None;
        }
        let order = Vec::from_iter(early.iter().copied().chain(rest));
        let reordered = |at: &usize| {
            let mut subgoal = self.subgoals[*at].clone();
            let waits: BTreeSet<&usize> =
                subgoal.after.iter().chain(urgent.iter().filter(|_| !early.contains(at))).collect();
            subgoal.after = (0..count).filter(|new| waits.contains(&order[*new])).collect();
            subgoal
        };
        Some(MissionSpec { subgoals: order.iter().map(reordered).collect(), ..self.clone() })
    }
}
