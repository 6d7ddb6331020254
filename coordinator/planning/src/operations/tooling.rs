//! The states of a robot that the scheduler plans for, such as its tool, and the actions that change them.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::Action;
use lamma_planner::{GroundAction, GroundCondition, Literal};
use lamma_structure::{anonymous, requirements};

/// Empty where set-ups are left in the bids.
#[derive(Default)]
pub(crate) struct Tooling<'a> {
    pub actions: Vec<&'a Action>,
    /// Each with the position of the robot among its arguments.
    pub predicates: BTreeMap<Name, usize>,
}

impl Tooling<'_> {
    pub(crate) fn is_setup(&self, action: &Name) -> bool {
        self.actions.iter().any(|setup| setup.name == *action)
    }

    pub fn has(&self, predicate: &Name) -> bool {
        self.predicates.contains_key(predicate)
    }

    /// What a step needs of one robot's state, as anonymous literals.
    pub(crate) fn needs(&self, action: &GroundAction, robot: &Name) -> Vec<Literal> {
        let mut needs = Vec::new();
        for Literal { atom, holds } in requirements(&action.precondition) {
            if self.predicates.get(&atom.predicate).is_some_and(|&at| atom.args.get(at) == Some(robot)) {
                needs.push(Literal { atom: anonymous(atom, robot), holds: *holds });
            }
        }
        needs
    }

    /// A condition for robots that are set up as it requires.
    pub(crate) fn assumed_in(&self, condition: &GroundCondition) -> GroundCondition {
        match condition {
            GroundCondition::And(parts) => {
                GroundCondition::And(parts.iter().map(|it| self.assumed_in(it)).collect())
            }
            GroundCondition::Or(parts) if parts.len() == 1 => self.assumed_in(&parts[0]),
            GroundCondition::Literal(literal) if self.has(&literal.atom.predicate) => GroundCondition::TRUE,
            other => other.clone(),
        }
    }
}
