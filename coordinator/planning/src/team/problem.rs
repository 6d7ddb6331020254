//! The team's PDDL problem, written from the state of the world.
//!
//! `:init` always comes from the world, never from a language model.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom, Init, Problem};
use lamma_planner::{Limits, Outcome};

use crate::team::Team;

/// The problem of the whole team as one actor; `skills` are the facts of [`Team::joint`].
pub fn joint_problem(
    team: &Team,
    facts: &BTreeSet<GroundAtom>,
    skills: &[GroundAtom],
    goal: &Condition,
) -> Problem {
    Problem {
        name: Name::new("for-the-team"),
        domain: team.domain.name.clone(),
        objects: team.objects.clone(),
        init: facts
            .iter()
            .chain(skills)
            .map(|f| Init::Fact(f.clone()))
            .chain(team.numbers.items().iter().cloned())
            .collect(),
        goal: goal.clone(),
        metric: None,
    }
}

/// Plans the goal for the team as one actor.
pub fn team_plan(
    team: &Team,
    available: &[usize],
    facts: &BTreeSet<GroundAtom>,
    extra: &[GroundAtom],
    goal: &Condition,
    limits: &Limits,
    cancel: &AtomicBool,
) -> Result<Outcome, String> {
    let (domain, mut skills) = team.joint(available);
    skills.extend(extra.iter().cloned());
    let problem = joint_problem(team, facts, &skills, goal);
    lamma_planner::plan(&domain, &problem, limits, cancel).map_err(|e| e.to_string())
}
