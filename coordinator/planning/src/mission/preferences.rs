//! Preferred goals are planned for like any other, but the outcome does not depend on them.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;
use lamma_pddl::{Formula, Name, all};

use super::understand::{MissionSpec, Subgoal};

impl MissionSpec {
    /// The same mission, judged by `required` alone. The rest of its goals are those of the preferences.
    pub fn preferring(mut self, required: &Condition, preferences: &[(Name, Formula)]) -> Self {
        self.goal = MissionSpec::of_goal(required).goal;
        self.preferences = preferences.to_vec();
        self
    }

    /// The sub-goals that only the preferences ask for.
    pub fn optional_subgoals(&self) -> impl Iterator<Item = &Subgoal> {
        let mut optional = BTreeSet::from_iter(self.preferences.iter().filter_map(|(_, it)| it.as_goal()));
        for group in &self.goal.groups {
            optional.remove(&group.joint);
        }
        self.subgoals.iter().filter(move |subgoal| optional.contains(&subgoal.goal))
    }

    /// Removes from some of its sub-goals what only the preferences ask for.
    pub fn drop_preferred(&self, subgoals: &mut [Subgoal]) {
        let preferred = Vec::from_iter(self.preferences.iter().filter_map(|(_, formula)| formula.as_goal()));
        let mut optional = BTreeSet::from_iter(preferred.iter().flat_map(Condition::conjuncts));
        for required in self.goal.joint().conjuncts() {
            optional.remove(required);
        }
        for subgoal in subgoals {
            let parts = subgoal.goal.conjuncts();
            if parts.iter().any(|part| optional.contains(part)) {
                subgoal.goal = all(parts.into_iter().filter(|part| !optional.contains(part)).cloned());
            }
        }
    }
}
