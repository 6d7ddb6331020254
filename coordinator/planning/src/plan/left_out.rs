//! The parts of the goal that a plan does not reach, and the robots that a cause names.

use lamma_pddl::ast::{Action, Condition, GroundAtom};
use lamma_pddl::{Name, substitute};

use super::prerequisites::{bindings_achieving, is_possible};
use crate::jobs::Cause;
use crate::jobs::index::JobIndex;
use crate::plan::model::Model;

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

/// Whether a robot's type and fixed traits let it take part in a step that achieves a fact. For a load, it must also be able
/// to pick that up.
pub(super) fn is_able(model: &Model, index: &JobIndex, member: usize, fact: &GroundAtom) -> bool {
    let robot = model.name(member);
    let takes_part = |action: &Action| {
        bindings_achieving(action, fact, true).into_iter().any(|binding| {
            model.seats(action).into_iter().any(|seat| {
                let mut values = binding.clone();
                (seat > 0 || model.team.members[member].can(&action.name))
                    && values[seat].get_or_insert_with(|| robot.clone()) == robot
                    && is_possible(model, action, &values)
            })
        })
    };
    model.team.domain.actions.iter().any(takes_part)
        && index.load(fact).is_none_or(|load| can_pick_up(model, member, load))
}

fn can_pick_up(model: &Model, member: usize, load: &Name) -> bool {
    let robot = model.name(member);
    let picks_up = |action: &&Action| model.roles.handling(&action.name).is_some_and(|it| it.picked > 0);
    for action in model.skills(member).filter(picks_up) {
        for position in 1..action.params.len() {
            let mut values = vec![None; action.params.len()];
            (values[0], values[position]) = (Some(robot.clone()), Some(load.clone()));
            let is_too_heavy = |condition: &Condition| {
                let bound = substitute(condition, &action.params[0].name, robot);
                let bound = substitute(&bound, &action.params[position].name, load);
                let Ok(mut ground) = model.interpreter.ground_condition(&bound) else { return false };
                model.statics().fold(&mut ground);
                !model.interpreter.holds(&model.start, &ground)
            };
            let mut limits = action.precondition.conjuncts();
            limits.retain(|condition| matches!(condition, Condition::Compare(..)));
            if is_possible(model, action, &values) && !limits.into_iter().any(is_too_heavy) {
                return true;
            }
        }
    }
    false
}
