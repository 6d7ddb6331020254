//! Turns `[on_request]` into prohibitions: a listed step is forbidden unless a goal has a fact that permits it.

use std::collections::BTreeSet;

use lamma_bidding::schema::atoms;
use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Term};
use lamma_planner::{Interpreter, Literal};
use lamma_structure::fillers;
use lamma_world::{Binding, Conduct, OnRequest};

use crate::mission::bans::Ban;
use crate::mission::understand::MissionSpec;
use crate::team::Team;

/// The steps that none of these goals asks for.
pub fn unrequested<'a>(
    conduct: &Conduct,
    team: &Team,
    interpreter: &Interpreter,
    goals: impl Iterator<Item = &'a Condition>,
) -> Vec<Ban> {
    if conduct.on_request.is_empty() {
        return Vec::new();
    }
    let permits = conduct.on_request.iter().flat_map(|entry| &entry.permits);
    let predicates = BTreeSet::from_iter(permits.map(|permit| &permit.name));
    let mut asked = BTreeSet::new();
    for goal in goals.filter(|goal| atoms(goal).any(|atom| predicates.contains(&atom.predicate))) {
        if let Ok(ground) = interpreter.ground_condition(goal) {
            asked.extend(ground.literals().into_iter().cloned());
        }
    }
    let mut bans = Vec::new();
    for entry in &conduct.on_request {
        let is_gone =
            |arg: &Option<Term>| matches!(arg, Some(Term::Constant(it)) if !interpreter.has_object(it));
        let action = team.domain.actions.iter().find(|action| action.name == entry.step.name);
        let Some(action) = action.filter(|_| !entry.step.args.iter().any(is_gone)) else { continue };
        let objects = |position: usize| fillers(interpreter, &action.params[position]);
        forbid(entry, &Binding::new(), &permitted(entry, &asked), &objects, &mut bans);
    }
    bans
}

/// Adds the steps that a mission does not ask for to its prohibitions, for whoever judges what was possible.
pub fn forbid_unrequested(mission: &mut MissionSpec, conduct: &Conduct, team: &Team) {
    let Ok(interpreter) = team.interpreter() else { return };
    let bans = unrequested(conduct, team, &interpreter, mission.subgoals.iter().map(|subgoal| &subgoal.goal));
    mission.bans.extend(bans);
}

/// The values of the step's variables for which a literal permits it.
fn permitted(entry: &OnRequest, asked: &BTreeSet<Literal>) -> Vec<Binding> {
    let mut bindings = Vec::new();
    for permit in &entry.permits {
        let literals = asked.iter().filter(|it| it.atom.predicate == permit.name && it.holds == permit.holds);
        bindings.extend(literals.filter_map(|literal| permit.bind(&literal.atom.args)));
    }
    bindings
}

/// Forbids the steps with the values in `bound`, except the `permitted` ones, all of which agree with `bound`. A ban
/// has no exceptions, so the objects of a variable are listed where a permission depends on it.
fn forbid(
    entry: &OnRequest,
    bound: &Binding,
    permitted: &[Binding],
    objects: &dyn Fn(usize) -> Vec<Name>,
    bans: &mut Vec<Ban>,
) {
    if permitted.iter().any(|binding| binding.keys().all(|variable| bound.contains_key(variable))) {
        return;
    }
    for (position, arg) in entry.step.args.iter().enumerate() {
        let Some(Term::Variable(variable)) = arg else { continue };
        let is_repeated = entry.step.args[..position].contains(arg);
        let matters = is_repeated || permitted.iter().any(|binding| binding.contains_key(variable));
        if bound.contains_key(variable) || !matters {
            continue;
        }
        for object in objects(position) {
            let agrees = |binding: &&Binding| binding.get(variable).is_none_or(|own| *own == object);
            let permitted = Vec::from_iter(permitted.iter().filter(agrees).cloned());
            let mut bound = bound.clone();
            bound.insert(variable.clone(), object);
            forbid(entry, &bound, &permitted, objects, bans);
        }
        return;
    }
    let args = entry.step.args.iter().map(|arg| match arg.as_ref()? {
        Term::Constant(object) => Some(object),
        Term::Variable(variable) => bound.get(variable),
    });
    bans.push(Ban::matching(entry.step.name.as_str(), &Vec::from_iter(args)));
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

    use std::sync::Arc;

    use lamma_pddl::{Source, parse_condition, parse_domain};

    use super::*;

    fn bans(table: &str, goal: &str) -> Vec<String> {
        let domain = "(define (domain d) (:requirements :adl) (:types robot box bin)
            (:constants r - robot a b - box x y - bin) (:predicates (in ?b - box ?c - bin) (whole ?b - box))
            (:action dump :parameters (?r - robot ?b - box ?c - bin) :effect (and (in ?b ?c) (not (whole ?b)))))";
        let domain = Arc::new(parse_domain(&Source::new("d", domain)).unwrap().value);
        let conduct = Conduct::parse(&format!("[on_request]\n{table}"), &domain, &[]).unwrap();
        let team = Team { domain, ..Team::of_names([]) };
        let goal = parse_condition(goal).unwrap();
        let bans = unrequested(&conduct, &team, &team.interpreter().unwrap(), [&goal].into_iter());
        bans.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn exactly_the_steps_without_a_permitting_literal_are_forbidden() {
        let table = "'(dump * ?b ?c)' = ['(in ?b ?c)', '(not (whole ?b))']";
        assert_eq!(bans(table, "(whole a)"), ["dump (* * *)"]);
        assert_eq!(bans(table, "(not (whole a))"), ["dump (* b *)"]);
        assert_eq!(bans(table, "(in a x)"), ["dump (* a y)", "dump (* b *)"]);
        assert!(bans(table, "(exists (?b - box) (not (whole ?b)))").is_empty());
    }

    #[test]
    fn a_constant_limits_the_ban_and_a_wildcard_widens_the_permission() {
        assert_eq!(bans("'(dump * ?b y)' = '(in ?b y)'", "(in a x)"), ["dump (* * y)"]);
        assert!(bans("'(dump * * *)' = '(in * y)'", "(in a y)").is_empty());
    }
}
