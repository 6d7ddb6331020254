//! Skills that can be lost in a PDDL world: the action gets a precondition that the simulator can delete.

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, GroundAtom, Init, Signature, Term};
use lamma_pddl::multi_agent::TeamTask;

use super::grammar::{Fault, Mishap};

/// The predicate that holds of the robots that can still do the action.
pub fn predicate(action: &str) -> Name {
    Name::new(format!("still-able-to-{action}"))
}

/// Guards the actions that `unable` faults name.
pub fn guard(task: &mut TeamTask, faults: &[Fault]) {
    for action in &mut task.domain.actions {
        let names_it = |fault: &Fault| matches!(fault, Fault::World(_, _, Mishap::Unable(skill)) if action.name == skill.as_str());
        let Some(actor) = action.params.first().filter(|_| faults.iter().any(names_it)) else { continue };
        let name = predicate(action.name.as_str());
        let able = Atom { predicate: name.clone(), args: vec![Term::Variable(actor.name.clone())] };
        let rest = std::mem::replace(&mut action.precondition, Condition::TRUE);
        action.precondition = Condition::And(vec![Condition::Atom(able), rest]);
        let agents = task.agents.iter().filter(|agent| agent.actions.contains(&action.name));
        task.init.extend(agents.map(|agent| Init::Fact(GroundAtom::new(name.clone(), [agent.name.clone()]))));
        task.domain.predicates.push(Signature { name, params: vec![actor.clone()], private_to: None });
    }
}
