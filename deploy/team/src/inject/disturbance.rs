//! Faults of the world as actions that only the simulator has. The household's domain brings its own; for any other
//! world they are generated, so that the simulator checks, journals and records them like every action.

use lamma_domains::world::WorldSetup;
use lamma_pddl::ast::{
    Action, AssignOp, Atom, Comparison, Condition, Domain, Effect, NumericExpr, Term, TypedName,
};
use lamma_pddl::{Name, parse_condition};
use lamma_planner::{GroundAct, Interpreter};
use lamma_simulator::Happening;

use super::relocation::{self, DRAWS};
use crate::error::Failure;
use crate::fault::capability;
use crate::fault::grammar::{Fault, Mishap};
use crate::run::events;
use crate::run::spec::RunSpec;
use crate::run::world::World;

const ACTION_PREFIX: &str = "injected-fault-";

/// The name of the action generated for the fault of that number.
pub(crate) fn action_name(id: u32) -> String {
    format!("{ACTION_PREFIX}{id}")
}

/// Whether a `happened` event says `what` of this mishap. `id` is the number of its fault, if that is known.
pub(crate) fn is_logged_as(mishap: &Mishap, id: Option<u32>, what: &str) -> bool {
    let words = Vec::from_iter(what.trim_matches(['(', ')']).split_whitespace());
    let number = words.first().and_then(|action| action.strip_prefix(ACTION_PREFIX));
    let with = |name: &str| words.iter().skip(1).any(|word| word.eq_ignore_ascii_case(name));
    match mishap {
        _ if let Some(number) = number => id.map_or(*mishap != Mishap::Fail, |id| number == id.to_string()),
        Mishap::Set(_) => false,
        Mishap::Fail => what == "fail",
        Mishap::Move(thing, to) => with(thing) && with(to),
        Mishap::Close(door) => words.len() == 2 && with(door),
        Mishap::Unable(skill) => with(skill),
        Mishap::Any => what != "fail",
    }
}

/// What the simulator does for each world fault of the run, by the fault's number. Adds the actions needed to `domain`.
pub fn compile(spec: &RunSpec, world: &World, domain: &mut Domain) -> Result<Vec<(u32, Happening)>, Failure> {
    let mut happenings = Vec::new();
    for (id, fault) in (1u32..).zip(spec.faults()?) {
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
        let mishap = drawn.as_ref().unwrap_or(mishap);
        if let (Some(act), World::Household(_)) = (household_act(mishap), world) {
            happenings.push((id, Happening::Act(act)));
            continue;
        }
        let happening = match (mishap, world) {
            (Mishap::Fail, _) => Happening::Fail,
            (Mishap::Set(facts), _) => generated(set(facts).map_err(wrong)?),
            (Mishap::Unable(skill), World::Household(_)) => act("SkillLost", &[robot, skill]),
            (Mishap::Move(thing, to), World::Team(task)) => {
                generated(relocation::moved(task, thing, to).map_err(wrong)?)
            }
            (Mishap::Unable(skill), World::Team(_)) => {
                let able =
                    Atom { predicate: capability::predicate(skill), args: vec![Term::Variable("r".into())] };
                generated((Condition::Atom(able.clone()), Effect::Delete(able)))
            }
            (Mishap::Move(..) | Mishap::Close(_) | Mishap::Any, _) => {
                return Err(wrong(
                    "in this world, specify which facts change, as in `set (not (door-open d1))`".into(),
                ));
            }
        };
        happenings.push((id, happening));
    }
    Ok(happenings)
}

/// The household's own action for moving a thing or closing a door.
fn household_act(mishap: &Mishap) -> Option<GroundAct> {
    match mishap {
        Mishap::Move(thing, to) => Some(GroundAct::new("ObjectMoved", [thing.as_str(), to])),
        Mishap::Close(door) => Some(GroundAct::new("DoorClosed", [door.as_str()])),
        _ => None,
    }
}

/// Precondition and effect of `set`. A change that changes nothing does not count as a fault.
fn set(facts: &str) -> Result<(Condition, Effect), String> {
    let facts = parse_condition(&format!("(and {facts})")).map_err(|report| report.to_string())?;
    let effect = effect_of(&facts).ok_or("`set` accepts (FACT), (not (FACT)) and (= (FUNCTION) NUMBER)")?;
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

/// A disturbance that is possible at the start, drawn by the seed: of one of `among`, unless that is empty.
pub fn draw(world: &World, seed: u64, among: &[String]) -> Option<Mishap> {
    match world {
        World::Household(setup) => draw_in_household(setup, seed, among),
        World::Team(task) => relocation::draw(task, seed, among),
    }
}

fn draw_in_household(setup: &WorldSetup, seed: u64, among: &[String]) -> Option<Mishap> {
    let interpreter = Interpreter::new(&setup.domain, &setup.objects).ok()?;
    let start = interpreter.initial(&setup.init).ok()?;
    let draw = |more: u64| {
        let line = events::random(setup, 1, seed.rotate_left(8).wrapping_add(more)).pop()?;
        let Fault::World(_, _, mishap) = line.fault(setup).ok()? else { return None };
        let act = household_act(&mishap)?;
        let is_meant = among.is_empty() || among.contains(&act.args.first()?.to_string());
        let action = interpreter.instantiate(&act).ok().filter(|_| is_meant)?;
        interpreter.check(&start, &action).ok().map(|_| mishap)
    };
    (0..DRAWS).find_map(draw)
}
