//! The queries of `ServiceView`, through which a standing team sees its coordinator: time, roster, world state and the
//! running plan. A *frame* is one published version of the world state.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom, TypedName};
use lamma_pddl::durative::DurativeAction;
use lamma_planner::WorldState;
use lamma_planner::interpreter::Interpreter;
use lamma_planning::auction::{KeptStep, Request};
use lamma_planning::mission::Mission;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::allocation::Cut;
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_planning::team::Team;
use lamma_protocol::message::{OperatorInput, Step};
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Epoch, StepIndex, Tick, encloses_steps, is_channel};
use lamma_structure::energy::EnergyPolicy;

use super::ServiceView;
use crate::fleet::members::Members;
use crate::fleet::tempo::Tempo;
use crate::fleet::world_view::WorldView;
use crate::machine::phase::Phase;

/// What the coordinator is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    Joining,
    /// It waits for the next epoch.
    Granting,
    /// An epoch is open, and nothing is planned in it.
    Idle,
    Planning,
    Executing,
    /// Steps are handed out a few at a time.
    Dispatching,
}

impl Activity {
    /// Whether steps are handed out, or are being planned.
    pub fn has_plan(self) -> bool {
        matches!(self, Activity::Planning | Activity::Executing | Activity::Dispatching)
    }
}

/// How far the running plan is with its envelopes: the steps of the equipment that enclose others, as the time for which an
/// oven is hot does. A new epoch would end one without the steps inside it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Envelopes {
    /// None is left.
    None,
    /// One has been handed out, and has not begun.
    Ahead,
    /// One runs, or is about to begin.
    Running,
}

/// The settings that a standing team shares with its coordinator, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub struct Durations {
    /// The limit of planning for one mission.
    pub planning_ms: u64,
    /// A simulated step.
    pub step_ms: u64,
    /// How long a lost robot is waited for.
    pub return_ms: u64,
}

/// Time and the fleet.
impl ServiceView {
    pub fn now(&self) -> Tick {
        self.core.now
    }

    /// The newest frame's logical time, plus the time since that frame if logical time follows the wall clock.
    pub fn logical_time(&self) -> f64 {
        let (core, status) = (&self.core, self.view().status());
        let since_frame =
            status.time_unit_us.map(|unit| core.now.since_us(core.fleet.seen_at) as f64 / unit as f64);
        status.time + since_frame.unwrap_or(0.0)
    }

    pub fn next_timeout(&self) -> Option<Tick> {
        self.core.next_timeout()
    }

    pub fn durations(&self) -> Durations {
        Durations {
            planning_ms: self.planning_limit_ms,
            step_ms: self.core.config.step_ms,
            return_ms: self.core.options.return_timeout_ms,
        }
    }

    pub fn team(&self) -> &Arc<Team> {
        &self.core.config.team
    }

    pub fn name_of(&self, agent: AgentId) -> String {
        self.core.name_of(agent)
    }

    /// The robots that exist.
    pub fn agents(&self) -> Vec<AgentId> {
        let slots = (0..).map(AgentId).zip(&self.team().members);
        // Before the first fact table, vacant slots are those without a name.
        let named =
            slots.filter(|(_, member)| !member.name.as_str().is_empty() && !is_channel(member.name.as_str()));
        named.map(|(agent, _)| agent).filter(|agent| !self.roster().is_vacant(*agent)).collect()
    }

    pub fn has_attempt(&self, agent: AgentId) -> bool {
        self.running_attempts().any(|attempt| attempt.agent == agent)
    }

    /// The members for which [`Self::has_attempt`] holds.
    pub fn members_in_step(&self) -> BTreeSet<AgentId> {
        self.running_attempts().map(|attempt| attempt.agent).collect()
    }

    /// A number that changes whenever robots have been added or removed.
    pub fn roster_revision(&self) -> u64 {
        self.core.objects.rebuilds
    }

    pub fn roster(&self) -> &Members {
        &self.core.fleet.roster
    }

    pub fn tempo(&self) -> &Tempo {
        &self.core.fleet.tempo
    }

    /// Whether the epoch last requested names exactly the robots that are lost.
    pub fn has_granted_losses(&self) -> bool {
        self.roster().lost() == self.core.fleet.granted_lost
    }
}

/// The world.
impl ServiceView {
    pub fn interpreter(&self) -> &Interpreter {
        &self.core.interpreter
    }

    /// One of the team's objects, with its type.
    pub fn declaration_of(&self, name: &Name) -> Option<&TypedName> {
        self.core.declaration_of(name)
    }

    pub fn view(&self) -> &WorldView {
        &self.core.fleet.view
    }

    /// The state of the newest frame, once it can be read.
    pub fn world_state(&self) -> Option<WorldState> {
        self.view().world_state(self.team())
    }

    /// The state after the steps that were carried over from earlier epochs.
    pub fn expected_state(&self) -> Option<WorldState> {
        self.core.expected_state()
    }

    /// The state after all running steps, of this epoch and of earlier ones.
    pub fn state_after_open_steps(&self) -> Option<WorldState> {
        let mut state = self.expected_state()?;
        for attempt in self.running_attempts().filter(|attempt| attempt.epoch == self.view().epoch()) {
            self.core.conclude(&mut state, attempt);
        }
        Some(state)
    }

    /// The marker of each unknown fact.
    pub fn markers(&self) -> Vec<GroundAtom> {
        self.core.markers()
    }

    pub fn unconfirmed(&self, goal: &Condition) -> Option<String> {
        self.core.unconfirmed(goal)
    }

    /// The predicates that timed literals change.
    pub fn timed_predicates(&self) -> impl Iterator<Item = &Name> {
        self.core.timing.literals.iter().map(|literal| &literal.atom.predicate)
    }

    pub fn durative_actions(&self) -> impl Iterator<Item = &DurativeAction> {
        self.core.timing.durative.iter()
    }

    pub fn reaches(&self, state: &WorldState, goal: &Condition) -> bool {
        self.core.reaches(state, goal)
    }

    pub fn running_attempts(&self) -> impl Iterator<Item = &Attempt> {
        self.core.running_attempts()
    }

    /// The running attempts that began in an earlier epoch.
    pub fn carried_attempts(&self) -> impl Iterator<Item = &Attempt> {
        self.running_attempts().filter(|attempt| attempt.epoch < self.epoch())
    }

    /// Describes the first of the `wanted` attempts that is in doubt.
    pub fn doubt(&self, wanted: impl Fn(&Attempt) -> bool) -> Option<String> {
        self.core.doubt(wanted)
    }

    /// Input that the arbiter has not acknowledged.
    pub fn pending_inputs(&self) -> impl Iterator<Item = &OperatorInput> {
        self.core.fleet.interventions.iter().map(|(_, input)| input)
    }
}

/// Plans.
impl ServiceView {
    /// The journal record of the present state.
    pub fn snapshot(&self) -> String {
        self.core.snapshot()
    }

    pub fn activity(&self) -> Activity {
        match &self.core.phase {
            Phase::Joining => Activity::Joining,
            Phase::Idle => Activity::Idle,
            Phase::Executing(_) => Activity::Executing,
            Phase::Dispatching(_) => Activity::Dispatching,
            phase if phase.has_plan() => Activity::Planning,
            _ => Activity::Granting,
        }
    }

    /// Whether the frame may show simulated steps half done. Their ends are not known here, so its state proves nothing.
    pub fn may_be_mid_step(&self) -> bool {
        let is_simulated = !self.view().status().has_executors;
        is_simulated && !self.core.timing.durative.is_empty() && self.activity() == Activity::Executing
    }

    /// The epoch last requested.
    pub fn epoch(&self) -> Epoch {
        self.core.fleet.epoch
    }

    /// The plan that is being carried out.
    pub fn running_plan(&self) -> Option<&TeamPlan> {
        let Phase::Executing(following) = &self.core.phase else { return None };
        Some(&following.plan)
    }

    pub fn envelopes(&self) -> Envelopes {
        let mut left = self.team().channels().flat_map(|channel| self.steps_left(AgentId(channel as u16)));
        if !left.any(|step| encloses_steps(step.slot, &step.waits)) {
            Envelopes::None
        } else if self.core.has_open_envelope(|channel| self.next_step(channel)) {
            Envelopes::Running
        } else {
            Envelopes::Ahead
        }
    }

    /// The first step of a robot that has not ended.
    pub fn next_step(&self, agent: AgentId) -> Option<&Step> {
        self.steps_left(agent).first()
    }

    fn steps_left(&self, agent: AgentId) -> &[Step] {
        let steps = match &self.core.phase {
            Phase::Executing(following) => &following.plan.steps,
            Phase::Dispatching(handed_out) => &handed_out.steps,
            _ => return &[],
        };
        steps
            .get(agent.index())
            .and_then(|own| own.get(self.view().progress(agent).index()..))
            .unwrap_or_default()
    }

    /// The plan of the epoch that is being closed.
    pub fn closing_plan(&self) -> Option<&TeamPlan> {
        self.core.mission.closing.as_ref()
    }

    /// The sub-goals for which the running plan has steps left.
    pub fn open_subgoals(&self) -> Option<Vec<usize>> {
        let Phase::Executing(following) = &self.core.phase else { return None };
        let open = following.plan.ends.iter().filter(|end| following.told[end.member] < end.done);
        Some(open.flat_map(|end| end.subgoals.iter().copied()).collect())
    }

    /// A plan that was made beside the running one, as steps for a round to keep.
    pub fn steps_to_keep(&self, plan: &TeamPlan) -> Vec<KeptStep> {
        self.core.steps_left(plan, &vec![StepIndex(0); plan.steps.len()])
    }

    /// The steps of the running plan that have not begun.
    pub fn steps_ahead(&self) -> Vec<KeptStep> {
        self.running_plan().map_or_default(|plan| self.core.steps_left(plan, &self.core.progress()))
    }

    /// Weakens a search's verdict to "gave up" where it is no proof, as when a step is in doubt, a failing action was
    /// left out, or an executor takes no steps.
    pub fn qualify(&self, kind: OutcomeKind, why: String) -> (OutcomeKind, String) {
        let (kind, why) = self.core.qualify(kind, Some(why));
        (kind, why.unwrap_or_default())
    }

    /// How much charge the robots keep.
    pub fn energy_policy(&self) -> EnergyPolicy {
        EnergyPolicy::of_team(self.view().status().has_executors, self.drain_factor)
    }

    /// The planning request for a task from the state after all running steps, with all available robots.
    pub fn request_for(&self, task: &MissionSpec, reached: &BTreeSet<usize>) -> Option<Request> {
        // Beside a running plan: what a durative step has taken at its start is not gone for good.
        Some(self.request_from(self.state_after_open_steps()?, task, reached))
    }

    /// The planning request for a task from `state`. The sub-goals in `reached` count as done.
    pub fn request_from(&self, state: WorldState, task: &MissionSpec, reached: &BTreeSet<usize>) -> Request {
        let core = &self.core;
        let mut subgoals = task.subgoals.clone();
        for &index in reached {
            subgoals[index].goal = Condition::TRUE;
            subgoals[index].after.clear();
        }
        let left = |agent: AgentId| Some((agent.index(), self.tempo().time_left(agent, core.now)?));
        Request {
            constraints: core.active_constraints(&state),
            busy_for: self.running_attempts().filter_map(|attempt| left(attempt.agent)).collect(),
            timing: core.timing.clone(),
            uncertainty: core.uncertainty(),
            available: self.roster().available(),
            channels: core.channels(),
            now: self.logical_time(),
            subgoals,
            bans: [task.bans.clone(), self.rule_bans()].concat(),
            on_request: self.unrequested().to_vec(),
            goal_facts: self.goal_facts.clone(),
            is_online: true,
            energy: Some(self.energy_policy()),
            rule: core.config.rule,
            cut: if core.config.method.divide { Cut::Parts } else { Cut::Whole },
            ma_pddl: !matches!(core.config.mission, Mission::Divide(_)),
            expansions: core.config.expansions,
            ..Request::new(self.team().clone(), state)
        }
    }
}
