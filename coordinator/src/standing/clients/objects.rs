//! Objects that come and go, as they concern the missions. The arbiter keeps the objects themselves.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::GroundCondition;
use lamma_planner::interpreter::InterpretError;
use lamma_protocol::AgentId;
use lamma_protocol::internal::OperatorInput;

use crate::machine::service::Activity;
use crate::mission::result::OutcomeKind;
use crate::mission::understand::MissionSpec;
use crate::standing::Standing;
use crate::standing::api::{Rejection, Request, State};
use crate::standing::state::store::{Key, Open, idle_key};

impl Standing {
    pub(crate) fn ground_goals(&self, mission: &Open) -> Result<Vec<GroundCondition>, InterpretError> {
        let subgoals = mission.understanding.iter().flat_map(|task| &task.subgoals);
        subgoals.map(|subgoal| self.core.interpreter().ground_condition(&subgoal.goal)).collect()
    }

    /// A goal as a task, with a sub-task for each thing that it is about.
    pub(crate) fn parts_task(&self, goal: &Condition) -> MissionSpec {
        MissionSpec::of_parts(goal, &self.structure.variables.subjects)
    }

    /// Notes what a mission means.
    pub(crate) fn understand(&mut self, key: Key, understanding: MissionSpec) {
        self.store.edit(key, |mission| {
            mission.status.assumptions.clone_from(&understanding.assumptions);
            mission.understanding = Some(understanding);
        });
        self.note_subjects(key);
    }

    fn note_subjects(&mut self, key: Key) {
        let Some(mission) = self.store.get(key) else { return };
        let goals = match self.ground_goals(mission) {
            Ok(goals) => goals,
            Err(error) => {
                return self.withdraw(key, Some(format!("its goal no longer fits the world: {error}")));
            }
        };
        let mut subjects = BTreeSet::new();
        for goal in &goals {
            self.structure.variables.collect(goal, &mut subjects);
        }
        if subjects != mission.subjects {
            self.store.edit(key, |mission| mission.subjects = subjects);
        }
    }

    /// A quantified goal means something else among other objects.
    pub(crate) fn follow_objects(&mut self) {
        let generation = self.core.view().generation();
        if std::mem::replace(&mut self.generation, generation) == generation {
            return;
        }
        for agent in (0..self.core.team().members.len() as u16).map(AgentId) {
            if self.core.roster().is_vacant(agent) {
                self.forget_robot(agent);
            }
        }
        for key in self.store.keys(|mission| !mission.is(State::Cancelling)) {
            self.note_subjects(key);
        }
        let off_duty = &self.core.roster().off_duty;
        if *off_duty != self.journalled.off_duty {
            self.duty_changed();
        }
    }

    /// The next robot in this slot inherits nothing.
    fn forget_robot(&mut self, agent: AgentId) {
        if self.leaving.remove(&agent) {
            self.duty_changed();
        }
        self.failures.pardon(agent);
        self.setbacks.remove(&agent);
        self.ranges.forget(agent);
        if self.store.is(idle_key(agent), State::Running) {
            self.core.interrupt();
        }
        self.store.end(idle_key(agent), State::Cancelled, OutcomeKind::GaveUp, None, self.core.now());
    }

    /// Whether a request has to wait until the arbiter has said which objects exist. A slot is seen vacant before it is
    /// filled again.
    pub(super) fn must_defer(&self, request: &Request) -> bool {
        let is_robot = |name: Name| self.core.team().member(&name).is_some();
        match request {
            Request::Add { .. } | Request::Remove { .. } if !self.deferred.is_empty() => true,
            Request::Add { .. } => self.generation.is_none() || self.pending_removals().any(is_robot),
            // What is carried must be known, also after the last steps of a plan that is being closed.
            Request::Remove { .. } => {
                self.generation.is_none()
                    || !self.core.view().is_readable()
                    || self.core.activity() == Activity::Granting
            }
            Request::AddRule { .. } | Request::RemoveRule { .. } => {
                !self.deferred.is_empty() || self.must_defer_rule()
            }
            Request::Rules => self.core.view().frame().is_none(),
            Request::Submit(_) | Request::Answer { .. } | Request::Leave { .. } | Request::Join { .. } => {
                self.generation.is_none()
            }
            _ => false,
        }
    }

    /// The objects that the arbiter has been asked to remove.
    pub(super) fn pending_removals(&self) -> impl Iterator<Item = Name> {
        self.core.pending_inputs().filter_map(|input| match input {
            OperatorInput::Remove { name } => Some(Name::new(name)),
            _ => None,
        })
    }

    /// Refuses to remove what a mission, a step or a carrier needs.
    pub(super) fn may_remove(&self, text: &str) -> Result<(), Rejection> {
        let name = Name::new(text);
        let team = self.core.team();
        let refuse = |why: String| Err(Rejection::BadRequest(format!("{text} cannot be removed: {why}")));
        if !team.objects.iter().chain(&team.domain.constants).any(|object| object.name == name) {
            let hint = crate::standing::robots::hint(text, team.objects.iter().map(|object| &object.name));
            return Err(Rejection::NotFound(format!("the world has no object {text:?}{hint}")));
        }
        if let Some(mission) = self.store.submitted().find(|mission| mission.names(&name)) {
            return refuse(format!("the mission {} names it; wait for it, or cancel it", mission.id()));
        }
        let mut steps = (0..team.members.len() as u16).map(AgentId).flat_map(|agent| self.steps_ahead(agent));
        if let Some(step) = steps.find(|step| step.args.iter().any(|arg| name == arg.as_str())) {
            return refuse(format!(
                "the step {step} is planned; wait for it, after `lamma leave` for a robot"
            ));
        }
        // It might end before the arbiter has the request, and leave a load that this check has not seen.
        let mut open = self.core.view().status().attempts.iter().map(|attempt| &attempt.act);
        if let Some(step) = open.find(|step| step.args.iter().any(|arg| name == arg.as_str())) {
            return refuse(format!("the step {step} is open"));
        }
        let loads = self.loads(self.core.view().last_known_facts());
        match loads.iter().find(|(carrier, load)| *load == name || team.members[carrier.index()].name == name)
        {
            Some((carrier, load)) => refuse(format!(
                "{} carries {load}; have it put down, or say where it is with `lamma observe`",
                self.core.name_of(*carrier)
            )),
            None => Ok(()),
        }
    }
}
