//! Turns the restrictions of a household reading into a mission's bans.

use std::collections::BTreeSet;

use lamma_bidding::schema::{atoms, named_objects};
use lamma_domains::world::WorldSetup;
use lamma_lm::Restrictions;
use lamma_lm::{Assumption, Prohibition};
use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term};
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::constraints::MissionConstraint;
use lamma_planning::mission::understand::{MissionSpec, Subgoal};

pub(super) fn further_bans(
    world: &WorldSetup,
    restrictions: &Restrictions,
    subgoals: &[Subgoal],
) -> Vec<Ban> {
    let has_crews = world.objects.iter().any(|object| object.types.iter().any(|kind| kind == "crew"));
    let mut bans = Vec::new();
    for Prohibition { robots, skill, args } in &restrictions.prohibitions {
        let actions = world.domain.actions.iter().map(|action| action.name.as_str());
        for actor in robots.iter().cloned().map(Some).chain(robots.is_empty().then_some(None)) {
            let ban = |action: &str, crew: &[Option<String>]| {
                Ban::matching(action, &[std::slice::from_ref(&actor), crew, args].concat())
            };
            let own = actions.clone().filter(|action| skill.is_none_or(|skill| skill == *action));
            bans.extend(own.map(|action| ban(action, &[])));
            // What a robot may not carry alone, it may not carry in a crew either.
            match skill.filter(|_| has_crews) {
                Some("PickupObject") => {
                    bans.extend([ban("PickupTogether", &[None]), ban("SupportObject", &[])])
                }
                Some("PutObject") => bans.push(ban("PutTogether", &[None])),
                _ => {}
            }
        }
    }
    for subgoal in subgoals {
        let due = restrictions.deadlines.get(&subgoal.id).copied().into_iter().chain(restrictions.deadline);
        let within = |time| Ban::from(MissionConstraint::Within { time, goal: subgoal.goal.clone() });
        bans.extend(due.reduce(f64::min).map(within));
    }
    bans
}

/// "Don't cook the egg" is read as a ban on taking it, which is cheap to plan with. For an object that has a goal, that
/// forbids too much, and the state itself is forbidden instead.
pub(super) fn keep_states(
    mission: &mut MissionSpec,
    restrictions: &Restrictions,
    facts: &BTreeSet<GroundAtom>,
) {
    for (predicate, object) in &restrictions.avoided {
        let name = Name::new(object);
        let goals = || mission.subgoals.iter().map(|subgoal| &subgoal.goal);
        let state = Atom { predicate: Name::new(predicate), args: vec![Term::Constant(name.clone())] };
        let has_goal = goals().any(|goal| named_objects(goal).contains(&name));
        // Then the instruction contradicts itself, and the planner says so.
        let is_wanted = goals().flat_map(atoms).any(|atom| *atom == state);
        let takes_it = |ban: &Ban| {
            let Ban::Action(ban) = ban else { return false };
            let pattern = ban.pattern();
            ban.skill.starts_with("Pickup")
                && pattern.first() == Some(&None)
                && pattern.contains(&Some(object.as_str()))
        };
        if restrictions.has_stand_ins && has_goal && !is_wanted {
            mission.bans.retain(|ban| !takes_it(ban));
        }
        if !mission.bans.iter().any(takes_it) && !facts.contains(&GroundAtom::new(*predicate, [name])) {
            let condition = Condition::Not(Box::new(Condition::Atom(state)));
            mission.bans.push(Ban::from(MissionConstraint::Always { condition }));
        }
    }
    let mut forbidden = mission.bans.iter().filter_map(Ban::action);
    if restrictions.is_widened && forbidden.any(|ban| ban.skill.starts_with("Pickup")) {
        mission
            .assumptions
            .push(Assumption::Widened.note("picking up items that must not be cooked, heated or chilled"));
    }
}
