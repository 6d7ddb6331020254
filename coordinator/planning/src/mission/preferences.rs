//! Preferred goals are planned for like any other, but the outcome does not depend on them.

use lamma_pddl::ast::Condition;
use lamma_pddl::{Formula, Name, all};

use super::bans::{Ban, preferences};
use super::constraints::MissionConstraint;
use super::understand::MissionSpec;

impl MissionSpec {
    /// The same mission, judged by `required` alone. The rest of its goals are those of the preferences.
    pub fn preferring(mut self, required: &Condition, preferences: &[(Name, Formula)]) -> Self {
        self.goal = MissionSpec::of_goal(required).goal;
        for (name, formula) in preferences {
            let preference =
                MissionConstraint::Preference { name: name.to_string(), constraint: formula.clone() };
            self.bans.push(Ban::from(preference));
        }
        self
    }

    /// The same mission with only its required goals. `None` if it has no others.
    pub fn without_preferences(&self) -> Option<Self> {
        let goals =
            Vec::from_iter(preferences(&self.bans).into_iter().filter_map(|(_, formula)| formula.as_goal()));
        let required = self.goal.joint();
        let is_optional = |part: &Condition| {
            !required.conjuncts().contains(&part) && goals.iter().any(|kept| kept.conjuncts().contains(&part))
        };
        let mut rest = self.clone();
        for subgoal in
            rest.subgoals.iter_mut().filter(|subgoal| subgoal.goal.conjuncts().into_iter().any(is_optional))
        {
            subgoal.goal =
                all(subgoal.goal.conjuncts().into_iter().filter(|part| !is_optional(part)).cloned());
        }
        (rest != *self).then_some(rest)
    }
}
