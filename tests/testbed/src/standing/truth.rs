//! The true world. Only executors change it, and it knows nothing of the arbiter's reservations.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_planner::interpreter::{GroundAction, Interpreter, WorldState};

use super::invariants::{Invariant, Violation};

pub(super) struct Truth<'a> {
    pub interpreter: &'a Interpreter,
    pub state: WorldState,
    /// By attempt.
    pub running: BTreeMap<String, GroundAction>,
}

impl Truth<'_> {
    pub fn start(&mut self, id: &str, act: &GroundAct) -> Result<(), Violation> {
        let action = self.interpreter.instantiate(act).map_err(false_belief)?;
        let conflicts = |other: &&GroundAction| {
            other.act.args[0] == act.args[0] || disturbs(other, &action) || disturbs(&action, other)
        };
        if let Some(other) = self.running.values().find(conflicts) {
            return Err((Invariant::NoOverlap, format!("{act} starts during {}", other.act)));
        }
        self.interpreter.check(&self.state, &action).map_err(false_belief)?;
        self.running.insert(id.into(), action);
        Ok(())
    }

    /// Ends a step and gives what can be observed beyond its outcome: a failed `Put` drops the item on the floor.
    pub(crate) fn finish(&mut self, id: &str, ok: bool) -> Result<Vec<String>, Violation> {
        let Some(action) = self.running.remove(id) else { return Ok(Vec::new()) };
        if ok {
            self.interpreter.apply(&mut self.state, &action).map_err(false_belief)?;
        }
        if ok || action.act.action != "Put" {
            return Ok(Vec::new());
        }
        let drop = GroundAct::new("Lost", [action.act.args[0].clone()]);
        let drop = self.interpreter.instantiate(&drop).map_err(false_belief)?;
        let change = self.interpreter.apply(&mut self.state, &drop).map_err(false_belief)?;
        let deleted = change.deleted.iter().map(|fact| format!("(not {fact})"));
        Ok(change.added.iter().map(GroundAtom::to_string).chain(deleted).collect())
    }

    pub(crate) fn compare(
        &self,
        belief: &WorldState,
        is_exempt: impl Fn(&str) -> bool,
    ) -> Result<(), Violation> {
        let counts = |fact: &&GroundAtom| fact.args.iter().all(|arg| !is_exempt(arg.as_str()));
        match belief.facts.symmetric_difference(&self.state.facts).find(counts) {
            Some(fact) => Err(false_belief(format!("the arbiter is wrong about {fact}"))),
            None => Ok(()),
        }
    }
}

fn disturbs(writer: &GroundAction, other: &GroundAction) -> bool {
    let read = other.precondition.literals();
    writer.literal_effects().any(|(_, written)| {
        read.iter().any(|literal| literal.atom == written.atom)
            || other.effects_on(&written.atom).any(|(_, literal)| literal.holds != written.holds)
    })
}

fn false_belief(why: impl ToString) -> Violation {
    (Invariant::BeliefIsTruth, why.to_string())
}
