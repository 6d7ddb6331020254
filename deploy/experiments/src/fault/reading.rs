//! Tells whether two runs have taken an instruction to mean the same.

use std::collections::BTreeSet;

use lamma_domains::seed::Seed;
use lamma_planning::mission::understand::MissionSpec;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::WorldSource;

/// A hash of what the mission demands, if the run is judged by its own reading of an instruction.
pub fn own_reading(spec: &RunSpec, mission: &MissionSpec) -> Option<u64> {
    let has_goal = matches!(&spec.source, WorldSource::Household(household) if household.score.is_some());
    if has_goal || spec.options.judged_by.is_some() || spec.instruction().is_none() {
        return None;
    }
    Some(Seed::new(0, &Vec::from_iter(demands(mission).iter().map(String::as_str))).next_u64())
}

/// Goals, their order, named robots and prohibitions, however they are divided into sub-tasks.
fn demands(mission: &MissionSpec) -> BTreeSet<String> {
    let mut demands = BTreeSet::from_iter(mission.bans.iter().map(|ban| format!("never {ban}")));
    for subgoal in &mission.subgoals {
        for fact in subgoal.goal.conjuncts() {
            let when = if subgoal.lasting { "at the end" } else { "on the way" };
            demands.insert(format!("{fact} {when}"));
            demands.extend(subgoal.meant_for.iter().map(|robot| format!("{fact} by {robot}")));
            let earlier = subgoal.after.iter().flat_map(|before| mission.subgoals[*before].goal.conjuncts());
            demands.extend(earlier.map(|before| format!("{fact} after {before}")));
        }
    }
    demands
}

#[cfg(test)]
mod tests {
    use lamma_pddl::parse_condition;
    use lamma_planning::mission::Subjects;

    use super::*;

    #[test]
    fn the_division_into_sub_tasks_does_not_matter_but_their_order_does() {
        let whole = MissionSpec::of_goal(&parse_condition("(and (on a) (on b))").unwrap());
        let mut parts =
            MissionSpec::of_parts(&parse_condition("(and (on b) (on a))").unwrap(), &Subjects::default());
        assert_eq!(demands(&whole), demands(&parts));
        parts.subgoals[1].after.push(0);
        assert_ne!(demands(&whole), demands(&parts));
    }
}
