//! What the steps that have not ended may do to the goals of a standing team's missions.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Action, Condition, Effect, GroundAtom};
use lamma_planner::interpreter::Outcome;
use lamma_planner::{GroundCondition, WorldState, compares};
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::AgentId;
use lamma_protocol::message::Act;
use lamma_protocol::status::Attempt;

use super::ServiceView;
use crate::machine::tally;

/// What some conditions read.
struct Reads<'a> {
    core: &'a ServiceView,
    atoms: BTreeSet<&'a GroundAtom>,
    has_numbers: bool,
    /// The actions that write none of it, whatever their arguments. That rules out most steps of a large team.
    harmless: Vec<&'a Action>,
}

impl<'a> Reads<'a> {
    fn of(core: &'a ServiceView, conditions: &[&'a GroundCondition]) -> Reads<'a> {
        let atoms = BTreeSet::from_iter(conditions.iter().flat_map(|it| it.literals()).map(|it| &it.atom));
        let has_numbers = conditions.iter().any(|condition| compares(condition));
        let may_write = |effect: &Effect| match effect {
            Effect::Add(atom) | Effect::Delete(atom) => atoms.iter().any(|it| it.predicate == atom.predicate),
            _ => has_numbers,
        };
        let actions = core.team().domain.actions.iter();
        let harmless = actions.filter(|action| !action.effect.leaves().into_iter().any(may_write)).collect();
        Reads { core, atoms, has_numbers, harmless }
    }

    fn are_written_by(&self, act: &Act) -> bool {
        if self.harmless.iter().any(|action| action.name == act.action.as_str()) {
            return false;
        }
        let Ok(action) = self.core.interpreter().instantiate(&ground_act(act)) else { return true };
        action.effects.iter().any(|effect| match &effect.outcome {
            Outcome::Literal(literal) => self.atoms.contains(&literal.atom),
            Outcome::Assign(..) => self.has_numbers,
        })
    }
}

impl ServiceView {
    /// For each goal: whether it holds in the present state, and also while any one robot goes on with its open steps.
    pub fn hold_despite_open_steps(&self, state: &WorldState, goals: &[Condition]) -> Vec<bool> {
        let (interpreter, attempts) = (self.interpreter(), &self.view().status().attempts);
        let goals = Vec::from_iter(goals.iter().map(|goal| interpreter.ground_condition(goal).ok()));
        let may_undo = |reads: &Reads<'_>, attempt: &Attempt| {
            interpreter.has_axioms() || reads.are_written_by(&attempt.act)
        };
        // One pass over the open steps serves all goals.
        let of_all = Reads::of(self, &Vec::from_iter(goals.iter().flatten()));
        let suspects = Vec::from_iter(attempts.iter().map(tally::visit).filter(|it| may_undo(&of_all, it)));
        let holds = |goal: &GroundCondition| {
            let keeps = |agent: AgentId| {
                let mut after = state.clone();
                let mut own = attempts.iter().filter(|attempt| attempt.agent == agent);
                own.all(|attempt| !self.core.conclude(&mut after, attempt) || interpreter.holds(&after, goal))
            };
            let reads = Reads::of(self, &[goal]);
            self.core.is_certain(state, goal)
                && suspects.iter().filter(|it| may_undo(&reads, it)).map(|attempt| attempt.agent).all(keeps)
        };
        goals.iter().map(|goal| goal.as_ref().is_some_and(holds)).collect()
    }

    /// Whether a step writes a fact that a condition names, or a number while the condition compares any.
    pub fn affects(&self, act: &Act, condition: &GroundCondition) -> bool {
        Reads::of(self, &[condition]).are_written_by(act)
    }
}
