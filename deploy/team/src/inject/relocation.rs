//! The disturbance that moves an object to another place, in a world of the user's.

use std::collections::BTreeSet;

use lamma_domains::seed::Seed;
use lamma_pddl::ast::{Atom, Condition, Effect, GroundAtom, Term, TypedName};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Name, all, not};
use lamma_planner::Interpreter;
use lamma_roles::{Holder, Placed, Role, Roles};

use crate::fault::grammar::Mishap;

/// Draws from which nothing possible has come before the search is given up.
pub(super) const DRAWS: u64 = 5_000;

/// Moves a load to where another load, or a robot with the same predicate, is at the start. A world without loads has
/// another object's state changed instead, such as the floor of a lift.
pub(super) fn draw(task: &TeamTask, seed: u64, among: &[String]) -> Option<Mishap> {
    let roles = Roles::of(&task.domain);
    let robots = BTreeSet::from_iter(task.agents.iter().map(|agent| &agent.name));
    let is_robot = |name: &Name| robots.contains(name);
    let pairs = || task.facts().filter(|fact| fact.args.len() == 2);
    let mut things = Vec::from_iter(pairs().filter_map(|fact| roles.lying(fact, is_robot)));
    if things.is_empty() {
        things.extend(pairs().filter_map(|fact| state(&roles, fact)));
    }
    things.retain(|thing| among.is_empty() || among.iter().any(|name| *thing.object() == name.as_str()));
    let placed = Vec::from_iter(pairs().filter_map(|fact| {
        roles.position(fact, is_robot).or_else(|| roles.lying(fact, is_robot)).or_else(|| state(&roles, fact))
    }));
    let mut random = Seed::new(seed, &["disturb"]);
    (0..DRAWS).take_while(|_| !things.is_empty()).find_map(|_| {
        let (thing, other) = (things[random.below(things.len())], placed[random.below(placed.len())]);
        let place = other.place()[0];
        (thing.fact.predicate == other.fact.predicate && !thing.fact.args.contains(place))
            .then(|| Mishap::Move(thing.object().to_string(), place.to_string()))
    })
}

fn state<'f>(roles: &Roles, fact: &'f GroundAtom) -> Option<Placed<'f>> {
    Some(Placed { fact, subject: roles.subject(&fact.predicate, &Role::ObjectState)? })
}

/// Precondition and effect of `move`: the object has a place, which is replaced. A load must not be on a robot.
pub(super) fn moved(task: &TeamTask, thing: &str, to: &str) -> Result<(Condition, Effect), String> {
    let interpreter = Interpreter::new(&task.domain, &task.objects).map_err(|e| e.to_string())?;
    let roles = Roles::of(&task.domain);
    let fits = |object: &str, predicate: &Name, at: usize| {
        let has_it = |of: &Name| interpreter.objects_of(of).any(|name| *name == object);
        params(task, predicate).get(at).is_some_and(|it| it.types.is_empty() || it.types.iter().any(has_it))
    };
    let places = Vec::from_iter(task.facts().filter(|fact| fact.args.len() == 2).filter_map(|fact| {
        let subject = fact.args.iter().position(|object| *object == thing)?;
        // The user has said which object moves, so a predicate whose role is unknown will do.
        let is_about_it = roles.entries_of(&fact.predicate).any(|entry| entry.subject == subject)
            || roles.unknown().contains(&fact.predicate);
        (is_about_it && fits(to, &fact.predicate, 1 - subject)).then_some(Placed { fact, subject })
    }));
    let is_lying = |it: &&Placed<'_>| roles.subject(&it.fact.predicate, &Role::Lying) == Some(it.subject);
    let first = places.iter().find(is_lying).or(places.first()).ok_or_else(|| {
        format!(
            "cannot move `{thing}` to `{to}`, because it does not start at a location of that \
             kind: check the names, or write `set (FACT)`"
        )
    })?;
    let (mut conditions, mut effects) = (Vec::new(), Vec::new());
    // Several predicates may say where a load lies.
    for place in places.iter().filter(|it| *it == first || is_lying(it) && it.place() == first.place()) {
        let (origins, from) = about(task, &place.fact.predicate, place.subject, thing);
        effects.push(Effect::Forall(origins.clone(), Box::new(Effect::Delete(from.clone()))));
        effects.push(Effect::Add(with_object(&from, 1 - place.subject, to)));
        conditions.push(Condition::Exists(origins, Box::new(Condition::Atom(from))));
    }
    // A carried load still has such a fact if it rides along, or if the same predicate puts it on a robot.
    for entry in roles.entries().filter(|entry| fits(thing, &entry.predicate, entry.subject)) {
        let (holders, held) = about(task, &entry.predicate, entry.subject, thing);
        match entry.role {
            Role::Carried(Holder::Robot(at)) if entry.predicate == first.fact.predicate => {
                let robots = task.agents.iter().map(|agent| agent.name.as_str());
                let carriers = robots.filter(|robot| fits(robot, &entry.predicate, at));
                conditions.extend(carriers.map(|robot| not(Condition::Atom(with_object(&held, at, robot)))));
            }
            Role::Carried(_) if !roles.riding().is_empty() => {
                conditions.push(not(Condition::Exists(holders, Box::new(Condition::Atom(held)))));
            }
            _ => {}
        }
    }
    Ok((all(conditions), Effect::And(effects)))
}

fn with_object(atom: &Atom, at: usize, object: &str) -> Atom {
    let mut atom = atom.clone();
    atom.args[at] = Term::Constant(object.into());
    atom
}

fn params<'t>(task: &'t TeamTask, predicate: &Name) -> &'t [TypedName] {
    let declared = task.domain.predicates.iter().find(|declared| declared.name == *predicate);
    declared.map_or(&[], |declared| &declared.params)
}

/// An atom about an object, and the variables that stand for its other arguments.
fn about(task: &TeamTask, predicate: &Name, subject: usize, object: &str) -> (Vec<TypedName>, Atom) {
    let (mut variables, mut args) = (Vec::new(), Vec::new());
    for (at, param) in params(task, predicate).iter().enumerate() {
        if at == subject {
            args.push(Term::Constant(object.into()));
        } else {
            let name = Name::new(format!("from-{at}"));
            args.push(Term::Variable(name.clone()));
            variables.push(TypedName { name, ..param.clone() });
        }
    }
    (variables, Atom { predicate: predicate.clone(), args })
}
