//! Skills that can be lost in a PDDL world: the action gets a precondition that the simulator can delete.

use lamma_pddl::ast::{Atom, Condition, GroundAtom, Init, Signature, Term, TypedName};
use lamma_pddl::multi_agent::{TeamTask, own_name};
use lamma_pddl::{Name, Timing};

use super::grammar::{Fault, Mishap};

/// The predicate that holds of the robots that can still do the action.
pub fn predicate(action: &str) -> Name {
    Name::new(format!("still-able-to-{action}"))
}

/// Guards the actions that `unable` faults name.
pub fn guard(task: &mut TeamTask, faults: &[Fault]) {
    for action in &mut task.domain.actions {
        let Some(actor) = action.params.first() else { continue };
        let Some(name) = guard_of(&action.name, faults) else { continue };
        let able = Atom { predicate: name.clone(), args: vec![Term::Variable(actor.name.clone())] };
        let rest = std::mem::replace(&mut action.precondition, Condition::TRUE);
        action.precondition = Condition::And(vec![Condition::Atom(able), rest]);
        let agents = task.agents.iter().filter(|agent| agent.actions.contains(&action.name));
        task.init.extend(agents.map(|agent| Init::Fact(GroundAtom::new(name.clone(), [agent.name.clone()]))));
        if task.domain.predicates.iter().all(|known| known.name != name) {
            task.domain.predicates.push(Signature {
                name,
                params: vec![TypedName::new("r", "object")],
                private_to: None,
            });
        }
    }
}

/// The same for the starts of durative actions.
pub(crate) fn guard_durative(timing: &mut Timing, faults: &[Fault]) {
    for action in &mut timing.durative {
        if let Some((predicate, actor)) = guard_of(&action.name, faults).zip(action.params.first()) {
            let able = Condition::Atom(Atom { predicate, args: vec![Term::Variable(actor.name.clone())] });
            action.at_start = Condition::And(vec![able, action.at_start.clone()]);
        }
    }
}

/// The predicate that guards an action, however a robot's domain defines it, if a fault names it.
fn guard_of(action: &Name, faults: &[Fault]) -> Option<Name> {
    faults.iter().find_map(|fault| match fault {
        Fault::World(_, _, Mishap::Unable(skill))
            if own_name(action.as_str(), "").eq_ignore_ascii_case(skill) =>
        {
            Some(predicate(skill))
        }
        _ => None,
    })
}
