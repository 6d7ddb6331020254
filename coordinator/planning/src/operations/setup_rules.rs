//! How set-ups change the state of one robot. A *set-up* is a step that changes only a state which work needs, such as a tool.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, GroundAtom};
use lamma_planner::{GroundAction, Literal};
use lamma_structure::{Join, RobotId, requirements};

use super::analysis::Analysis;

/// The most instances of one set-up action.
const MOST_INSTANCES: usize = 5_000;

/// A robot's facts that set-ups change.
pub(super) type Setup = BTreeSet<GroundAtom>;

pub(super) struct SetupRules<'a> {
    pub analysis: &'a Analysis<'a>,
    pub robot: RobotId,
    pub actions: &'a [&'a Action],
    pub predicates: &'a BTreeSet<&'a Name>,
}

impl SetupRules<'_> {
    fn is_part(&self, fact: &GroundAtom) -> bool {
        self.predicates.contains(&fact.predicate) && fact.args.contains(self.analysis.name(self.robot))
    }

    /// The robot's set-up at the start of the plan.
    pub fn start(&self) -> Setup {
        self.analysis.world.state.facts.iter().filter(|it| self.is_part(it)).cloned().collect()
    }

    /// The robot's set-up after a step; `None` if `setup` does not allow the step.
    pub fn after(&self, setup: &Setup, action: &GroundAction) -> Option<Setup> {
        let mut needed = requirements(&action.precondition).into_iter().filter(|it| self.is_part(&it.atom));
        let mut after = needed.all(|it| setup.contains(&it.atom) == it.holds).then(|| setup.clone())?;
        let made = || action.literal_effects().map(|(_, it)| it).filter(|it| self.is_part(&it.atom));
        after.retain(|fact| !made().any(|Literal { atom, holds }| !holds && atom == fact));
        after.extend(made().filter(|it| it.holds).map(|it| it.atom.clone()));
        Some(after)
    }

    /// The set-ups that static facts allow the robot.
    pub fn instances(&self) -> Vec<GroundAction> {
        let (world, positions) = (&self.analysis.world, &self.analysis.map.roles.positions);
        let acts = self.actions.iter().filter_map(|action| {
            Join { world, action, state: None, positions, most: MOST_INSTANCES }
                .acts_of(self.analysis.name(self.robot))
        });
        acts.flatten().filter_map(|act| self.analysis.action(&act, self.robot)).collect()
    }
}
