//! Faults of the world as actions that only the simulator has. The household's domain brings its own; for any other
//! world they are generated, so that the simulator checks, journals and records them like every action.

use lamma_domains::seed::Seed;
use lamma_domains::world::WorldSetup;
use lamma_pddl::ast::{
    Action, AssignOp, Atom, Comparison, Condition, Domain, Effect, GroundAtom, NumericExpr, Term, TypedName,
};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Name, parse_condition};
use lamma_planner::{GroundAct, Interpreter};
use lamma_simulator::Happening;

use crate::error::Failure;
use crate::fault::capability;
use crate::fault::grammar::{Fault, Mishap};
use crate::run::events;
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// Draws from which nothing possible has come before the search is given up.
const DRAWS: u64 = 5_000;

/// The name of the action generated for the fault of that number.
pub fn action_name(id: u32) -> String {
    format!("injected-fault-{id}")
}

/// What the simulator does for each world fault of the run, by the fault's number. Adds the actions needed to `domain`.
pub fn compile(spec: &RunSpec, world: &World, domain: &mut Domain) -> Result<Vec<(u32, Happening)>, Failure> {
    let mut happenings = Vec::new();
    for (id, fault) in (1u32..).zip(spec.injected()?) {
        let Fault::World(robot, _, mishap) = &fault else { continue };
        let wrong = |why: String| Failure::bad_input(format!("`{fault}`: {why}"));
        let drawn =
            (*mishap == Mishap::Any).then(|| draw(world, spec.seed.wrapping_add(id.into()), &[])).flatten();
        let act = |action: &str, args: &[&str]| Happening::Act(GroundAct::new(action, args.iter().copied()));
        let mut generated = |(precondition, effect)| {
            let (name, params) = (action_name(id), vec![TypedName::new("r", "object")]);
            domain.actions.push(Action {
                name: Name::new(&name),
                agent: None,
                params,
                precondition,
                effect,
                duration: None,
            });
            act(&name, &[robot])
        };
        let happening = match (drawn.as_ref().unwrap_or(mishap), world) {
            (Mishap::Fail, _) => Happening::Fail,
            (Mishap::Set(facts), _) => generated(set(facts).map_err(wrong)?),
            (Mishap::Move(thing, to), World::Household(_)) => act("ObjectMoved", &[thing, to]),
            (Mishap::Close(door), World::Household(_)) => act("DoorClosed", &[door]),
            (Mishap::Unable(skill), World::Household(_)) => act("SkillLost", &[robot, skill]),
            (Mishap::Move(thing, to), World::Team(task)) => generated(moved(task, thing, to).map_err(wrong)?),
            (Mishap::Unable(skill), World::Team(_)) => {
                let able =
                    Atom { predicate: capability::predicate(skill), args: vec![Term::Variable("r".into())] };
                generated((Condition::Atom(able.clone()), Effect::Delete(able)))
            }
            (Mishap::Close(_) | Mishap::Any, _) => {
                return Err(wrong(
                    "in this world, say which facts change: `set (not (door-open d1))`".into(),
                ));
            }
        };
        happenings.push((id, happening));
    }
    Ok(happenings)
}

/// Precondition and effect of `set`. A change that changes nothing does not count as a fault.
fn set(facts: &str) -> Result<(Condition, Effect), String> {
    let facts = parse_condition(&format!("(and {facts})")).map_err(|report| report.to_string())?;
    let effect = effect_of(&facts).ok_or("`set` takes (FACT), (not (FACT)) and (= (FUNCTION) NUMBER)")?;
    Ok((Condition::Not(Box::new(facts)), effect))
}

fn effect_of(facts: &Condition) -> Option<Effect> {
    match facts {
        Condition::And(parts) => parts.iter().map(effect_of).collect::<Option<_>>().map(Effect::And),
        Condition::Atom(atom) => Some(Effect::Add(atom.clone())),
        Condition::Not(inner) => match &**inner {
            Condition::Atom(atom) => Some(Effect::Delete(atom.clone())),
            _ => None,
        },
        Condition::Compare(Comparison::Equal, NumericExpr::Function(function), value) => {
            Some(Effect::Assign(AssignOp::Assign, function.clone(), value.clone()))
        }
        _ => None,
    }
}

/// The initial facts that give something a position: two arguments, and a predicate that actions delete.
fn positions(task: &TeamTask) -> impl Iterator<Item = &GroundAtom> {
    fn deletes(effect: &Effect, predicate: &Name) -> bool {
        match effect {
            Effect::And(parts) => parts.iter().any(|part| deletes(part, predicate)),
            Effect::Forall(_, inner) | Effect::When(_, inner) => deletes(inner, predicate),
            Effect::Delete(atom) => atom.predicate == *predicate,
            Effect::Add(_) | Effect::Assign(..) => false,
        }
    }
    task.facts().filter(|fact| {
        fact.args.len() == 2 && task.domain.actions.iter().any(|a| deletes(&a.effect, &fact.predicate))
    })
}

/// Precondition and effect of `move`: the object has a position, which is replaced.
fn moved(task: &TeamTask, thing: &str, to: &str) -> Result<(Condition, Effect), String> {
    let interpreter = Interpreter::new(&task.domain, &task.objects).map_err(|e| e.to_string())?;
    let found = positions(task).filter(|fact| fact.args[0] == thing).find_map(|fact| {
        let place =
            task.domain.predicates.iter().find(|known| known.name == fact.predicate)?.params.get(1)?;
        let fits = place.types.is_empty()
            || place.types.iter().any(|of| interpreter.objects_of(of).any(|name| *name == to));
        fits.then(|| (&fact.predicate, vec![TypedName { name: "from".into(), ..place.clone() }]))
    });
    let (predicate, places) = found.ok_or_else(|| {
        format!(
            "no initial fact gives `{thing}` a position like `{to}`: check the names, or write `set (FACT)`"
        )
    })?;
    let at = |place| Atom { predicate: predicate.clone(), args: vec![Term::Constant(thing.into()), place] };
    let from = at(Term::Variable("from".into()));
    let leave = Effect::Forall(places.clone(), Box::new(Effect::Delete(from.clone())));
    let effect = Effect::And(vec![leave, Effect::Add(at(Term::Constant(to.into())))]);
    Ok((Condition::Exists(places, Box::new(Condition::Atom(from))), effect))
}

/// A disturbance that is possible at the start, drawn by the seed: of one of `among`, unless that is empty.
pub fn draw(world: &World, seed: u64, among: &[String]) -> Option<Mishap> {
    match world {
        World::Household(setup) => draw_in_household(setup, seed, among),
        World::Team(task) => draw_in_task(task, seed, among),
    }
}

/// Moves an object to where another one is at the start.
fn draw_in_task(task: &TeamTask, seed: u64, among: &[String]) -> Option<Mishap> {
    let all: Vec<&GroundAtom> = positions(task).collect();
    let is_meant = |fact: &&&GroundAtom| {
        let thing = &fact.args[0];
        task.agents.iter().all(|agent| agent.name != *thing)
            && (among.is_empty() || among.iter().any(|name| *thing == name.as_str()))
    };
    let things: Vec<&&GroundAtom> = all.iter().filter(is_meant).collect();
    let mut random = Seed::new(seed, &["disturb"]);
    (0..DRAWS).take_while(|_| !things.is_empty()).find_map(|_| {
        let (thing, other) = (things[random.below(things.len())], all[random.below(all.len())]);
        (thing.predicate == other.predicate && !thing.args.contains(&other.args[1]))
            .then(|| Mishap::Move(thing.args[0].to_string(), other.args[1].to_string()))
    })
}

fn draw_in_household(setup: &WorldSetup, seed: u64, among: &[String]) -> Option<Mishap> {
    let interpreter = Interpreter::new(&setup.domain, &setup.objects).ok()?;
    let start = interpreter.initial(&setup.init).ok()?;
    let draw = |more: u64| {
        let line = events::random(setup, 1, seed.rotate_left(8).wrapping_add(more));
        let event = events::resolve(&line, setup).ok()?.pop()?;
        let Happening::Act(act) = event.what else { return None };
        let thing = act.args.first()?.to_string();
        let is_meant = among.is_empty() || among.contains(&thing);
        let action = interpreter.instantiate(&act).ok().filter(|_| is_meant)?;
        interpreter.check(&start, &action).ok()?;
        Some(match act.args.get(1) {
            Some(to) => Mishap::Move(thing, to.to_string()),
            None => Mishap::Close(thing),
        })
    };
    (0..DRAWS).find_map(draw)
}
