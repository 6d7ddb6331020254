//! `[final_places]` in `world.toml`: where robots end. PDDL cannot tell such a place from a position that is the real goal.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_pddl::multi_agent::TeamTask;

use crate::error::unknown;
use crate::goal::parse_goal;

/// For each robot that has a final place: the fact that it is there.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FinalPlaces(pub BTreeMap<Name, Condition>);

impl FinalPlaces {
    pub(crate) fn read(table: &BTreeMap<String, String>, task: &TeamTask) -> Result<Self, String> {
        let robots = || task.agents.iter().map(|agent| &agent.name);
        let mut places = BTreeMap::new();
        for (name, text) in table {
            let robot = Name::new(name);
            if !robots().any(|known| *known == robot) {
                return Err(unknown("[final_places]", name, "robot", robots()));
            }
            let goal = parse_goal(text, &task.domain, &task.objects)
                .map_err(|error| format!("[final_places] {name}: {error}"))?;
            let [fact @ Condition::Atom(_)] = goal.conjuncts()[..] else {
                return Err(format!(
                    "[final_places] {name}: expected one fact, such as \"(at {name} dock)\""
                ));
            };
            places.insert(robot, fact.clone());
        }
        Ok(FinalPlaces(places))
    }

    /// The jobs of a goal: all of it but the final places.
    pub fn removed_from(&self, goal: &Condition) -> Condition {
        if self.0.is_empty() {
            return goal.clone();
        }
        let is_job = |part: &&Condition| !self.0.values().any(|place| place == *part);
        Condition::And(goal.conjuncts().into_iter().filter(is_job).cloned().collect())
    }
}
