//! The committed steps of one epoch, and the state that they lead to.

use std::collections::{BTreeSet, VecDeque};

use lamma_bidding::schema::fluents;
use lamma_dispatch::Progress;
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, Timing};
use lamma_planner::internal::{UndoLog, clash};
use lamma_planner::interpreter::{Change, Outcome};
use lamma_planner::timed::{Footprint, TimedInterpreter};
use lamma_planner::{GroundAct, GroundAction, Interpreter, WorldState};
use lamma_protocol::message::{Act, Gate, Step};
use lamma_protocol::{AgentId, StepIndex};
use lamma_structure::{Clock, Statics, World};

use super::order::Order;
use crate::mission::bans::Ban;
use crate::plan::team_plan::ground_act;
use crate::team::Team;

/// What the actions of a team mean, among its present objects.
#[derive(Clone, Copy)]
pub(crate) struct Semantics<'a> {
    pub team: &'a Team,
    pub timing: &'a Timing,
    pub interpreter: &'a Interpreter,
    pub timed: &'a TimedInterpreter,
}

/// A step that a robot is given.
#[derive(Clone, Debug)]
pub(crate) struct Committed {
    pub agent: AgentId,
    pub index: StepIndex,
    pub step: Step,
    /// In logical time since the epoch began.
    pub start: f64,
    pub duration: f64,
    /// The mission that it serves.
    pub mission: Option<u64>,
    pub kind: Kind,
}

/// How a step serves its mission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Work,
    Travel,
    /// Its robot has no part in the mission.
    MakingWay,
}

/// Steps that are applied to the projection, and are then either committed or taken back.
#[derive(Default)]
pub(super) struct Trial {
    pub steps: Vec<(GroundAct, Footprint, f64)>,
    undo: UndoLog,
    /// The facts that hold only because they were assumed.
    pub assumed: Vec<GroundAtom>,
}

impl Trial {
    /// The facts that it has changed.
    pub fn changed(&self) -> impl Iterator<Item = &GroundAtom> {
        self.undo.facts()
    }
}

#[derive(Debug, Default)]
pub(super) struct Projection {
    pub state: WorldState,
    pub bans: Vec<Ban>,
    /// What steps use that hang or are in doubt. A step that clashed with it would only wait at the arbiter.
    pub reserved: Footprint,
    /// The predicates and functions that actions change.
    changing: BTreeSet<Name>,
    order: Order,
    /// By member: when each step ends, and how many have.
    ends: Vec<Vec<f64>>,
    done: Vec<usize>,
    /// The steps that have not ended, in the order of their commitment.
    pub pending: VecDeque<Committed>,
}

impl Projection {
    /// Only a state, to compare another one with.
    pub fn at(state: WorldState) -> Projection {
        Projection { state, ..Projection::default() }
    }

    /// Without any step.
    pub fn new(semantics: Semantics<'_>, state: WorldState, bans: Vec<Ban>) -> Projection {
        let domain = &semantics.team.domain;
        let mut changing = fluents(&domain.actions);
        changing.extend(domain.axioms.iter().map(|axiom| axiom.head.name.clone()));
        let members = semantics.team.members.len();
        let ends = vec![Vec::new(); members];
        Projection { state, bans, changing, ends, done: vec![0; members], ..Projection::default() }
    }

    pub fn progress(&self, member: usize) -> Progress {
        let committed = self.ends.get(member).map_or(0, Vec::len);
        Progress { done: self.done.get(member).copied().unwrap_or(0), committed }
    }

    /// Takes note of how many steps each member has done.
    pub fn follow(&mut self, done: impl Fn(AgentId) -> StepIndex) {
        (0..).map(AgentId).zip(&mut self.done).for_each(|(agent, own)| *own = done(agent).index());
        self.pending.retain(|step| step.index.index() >= self.done[step.agent.index()]);
    }

    /// The state that the steps which have not `begun` lead to from this one; `None` if one of them fails.
    pub fn replay(
        &self,
        semantics: Semantics<'_>,
        mut state: WorldState,
        begun: impl Fn(&Committed) -> bool,
    ) -> Option<WorldState> {
        for committed in self.pending.iter().filter(|step| !begun(step)) {
            let action = semantics.interpreter.instantiate(&ground_act(&committed.step.act)).ok()?;
            semantics.interpreter.apply(&mut state, &action).ok()?;
        }
        Some(state)
    }

    /// The projection as a world in which instances of actions can be looked for.
    pub fn world<'a>(&'a self, semantics: Semantics<'a>) -> World<'a> {
        World {
            domain: &semantics.team.domain,
            timing: semantics.timing,
            objects: &semantics.team.objects,
            interpreter: semantics.interpreter,
            statics: Statics { state: &self.state, changing: &self.changing },
            state: &self.state,
            robots: Vec::new(),
            paces: Default::default(),
            clock: Clock::default(),
        }
    }

    /// What both ends of a step read and write in the projection.
    pub fn footprint(&self, semantics: Semantics<'_>, act: &GroundAct) -> Option<Footprint> {
        let action = semantics.timed.action(act).ok()?;
        let at = |moment| semantics.timed.footprint(&self.state, &action, moment);
        let mut footprint = at(Moment::Start);
        footprint.append(&mut at(Moment::End));
        let domain = &semantics.team.domain;
        let is_static = |symbol: &Name| {
            let mut declared = domain.predicates.iter().chain(&domain.functions);
            !self.changing.contains(symbol) && declared.any(|signature| signature.name == *symbol)
        };
        footprint.retain(|(target, _)| !is_static(&target.atom().predicate));
        Some(footprint)
    }

    /// Applies a step that may be committed afterwards, unless it is impossible.
    pub fn attempt(
        &mut self,
        semantics: Semantics<'_>,
        trial: &mut Trial,
        action: &GroundAction,
    ) -> Option<()> {
        let footprint = self.footprint(semantics, &action.act).filter(|it| !clash(it, &self.reserved))?;
        let duration = semantics.interpreter.duration(&self.state, action).ok()?;
        self.suppose(semantics, trial, action)?;
        trial.steps.push((action.act.clone(), footprint, duration));
        Some(())
    }

    /// Applies a step that will be taken back, unless it is impossible.
    pub fn suppose(
        &mut self,
        semantics: Semantics<'_>,
        trial: &mut Trial,
        action: &GroundAction,
    ) -> Option<()> {
        let GroundAct { action: name, args } = &action.act;
        if !self.bans.is_empty() && self.bans.iter().any(|ban| ban.forbids(&Act::new(name, args))) {
            return None;
        }
        for effect in &action.effects {
            if let Outcome::Assign(_, function, _) = &effect.outcome {
                trial.undo.note_number(&self.state, function.clone());
            }
        }
        trial.undo.note_facts(&semantics.interpreter.apply(&mut self.state, action).ok()?);
        Some(())
    }

    /// Makes a fact hold until the trial is taken back.
    pub fn assume(&mut self, trial: &mut Trial, fact: GroundAtom) {
        if self.state.facts.insert(fact.clone()) {
            trial.undo.note_facts(&Change { added: vec![fact.clone()], ..Change::default() });
            trial.assumed.push(fact);
        }
    }

    pub fn take_back(&mut self, trial: Trial) {
        trial.undo.revert(&mut self.state);
    }

    /// Gives a robot the steps of a trial.
    pub fn commit(
        &mut self,
        trial: Trial,
        agent: AgentId,
        mission: Option<u64>,
        kind: Kind,
    ) -> Vec<Committed> {
        let mut committed = Vec::new();
        for (act, footprint, duration) in trial.steps {
            let index = StepIndex(self.ends[agent.index()].len() as u32);
            let gates = self.order.append(&footprint, Gate { agent, done: index.next() });
            let awaited =
                gates.iter().filter_map(|gate| self.ends[gate.agent.index()].get(gate.done.index() - 1));
            let start = awaited.chain(self.ends[agent.index()].last()).copied().fold(0.0, f64::max);
            self.ends[agent.index()].push(start + duration);
            committed.push(Committed {
                agent,
                index,
                step: Step { act: Act::new(&act.action, &act.args), gates },
                start,
                duration,
                mission,
                kind,
            });
        }
        self.pending.extend(committed.iter().cloned());
        committed
    }
}
