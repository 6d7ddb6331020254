//! The checker's own account of the world.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_planner::interpreter::WorldState;
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::{Act, AgentId, Epoch, Frame, StepIndex};
use lamma_simulator::Arbiter;

use crate::scenario::Scenario;

/// What is wrong: the name of what must hold, and what happened.
type Wrong = (&'static str, String);

/// See the module.
pub(super) struct World<'a> {
    scenario: &'a Scenario,
    state: WorldState,
    pub epoch: Epoch,
    progress: Vec<StepIndex>,
    lost: BTreeSet<AgentId>,
}

impl<'a> World<'a> {
    pub fn new(scenario: &'a Scenario) -> Self {
        let progress = vec![StepIndex(0); scenario.team.members.len()];
        let (epoch, lost) = (Epoch(0), BTreeSet::new());
        World { scenario, state: scenario.start(), epoch, progress, lost }
    }

    pub fn state(&self) -> &WorldState {
        &self.state
    }

    pub(crate) fn progress(&self, agent: AgentId) -> StepIndex {
        self.progress.get(agent.index()).copied().unwrap_or_default()
    }

    pub(crate) fn has_done_at_least(&self, frame: &Frame<'_>) -> bool {
        (0..).map(AgentId).zip(&self.progress).all(|(agent, done)| frame.progress(agent) <= *done)
    }

    /// An epoch is opened. Who is newly lost lets go of what it holds.
    pub fn open(&mut self, epoch: Epoch, lost: &[AgentId], arbiter: &Arbiter) -> Result<(), Wrong> {
        let before = std::mem::replace(&mut self.lost, lost.iter().copied().collect());
        for agent in self.lost.difference(&before) {
            let name = self.scenario.team.members[agent.index()].name.clone();
            self.scenario
                .apply(&mut self.state, &GroundAct::new(self.scenario.on_lost.clone(), [name]))
                .map_err(|e| ("PRE-HOLDS", e))?;
        }
        for agent in Vec::from_iter(before.difference(&self.lost).copied()) {
            self.put_back(agent, arbiter)?;
        }
        self.epoch = epoch;
        self.progress.fill(StepIndex(0));
        Ok(())
    }

    /// A robot that was cleared away returns to a free cell, which the simulator chooses.
    fn put_back(&mut self, agent: AgentId, arbiter: &Arbiter) -> Result<(), Wrong> {
        let name = &self.scenario.team.members[agent.index()].name;
        let is_its = |fact: &&GroundAtom| fact.predicate == "robot-at" && fact.args[0] == *name;
        let Some(position) = arbiter.state().facts.iter().find(is_its) else { return Ok(()) };
        let free = GroundAtom::new("free", [position.args[1].clone()]);
        if self.state.facts.insert(position.clone()) && !self.state.facts.remove(&free) {
            return Err(("ONE-PLACE", format!("{name} has returned to a cell that is taken")));
        }
        self.one_place()
    }

    /// A robot's next step is applied.
    pub(crate) fn act(&mut self, agent: AgentId, act: &Act) -> Result<(), Wrong> {
        let member = &self.scenario.team.members[agent.index()];
        let act = ground_act(act);
        if !member.can(&act.action) || act.args.first() != Some(&member.name) || self.lost.contains(&agent) {
            return Err(("CAPABLE", format!("{} has done {act}", member.name)));
        }
        self.scenario.apply(&mut self.state, &act).map_err(|why| ("PRE-HOLDS", format!("{act}: {why}")))?;
        self.progress[agent.index()] = self.progress[agent.index()].next();
        self.one_place()
    }

    /// Whether the simulator is where this account is; `name` is what is violated if not.
    pub(crate) fn is_that_of(&self, arbiter: &Arbiter, name: &'static str) -> Result<(), Wrong> {
        let counts = (arbiter.epoch(), arbiter.progress());
        if counts != (self.epoch, &self.progress) {
            return Err((name, format!("{counts:?} and not {:?}", (self.epoch, &self.progress))));
        }
        if *arbiter.state() != self.state {
            let other = arbiter.state().facts.symmetric_difference(&self.state.facts);
            let other: Vec<String> = other.map(ToString::to_string).collect();
            return Err((name, format!("the world differs in {}", other.join(" "))));
        }
        Ok(())
    }

    fn one_place(&self) -> Result<(), Wrong> {
        let (mut things, mut hands) = (BTreeSet::new(), BTreeSet::new());
        for fact in &self.state.facts {
            let (thing, hand) = match (fact.predicate.as_str(), &fact.args[..]) {
                ("in" | "tote-at", [thing, _]) => (Some(thing), None),
                // A cell holds one robot as a hand holds one thing.
                ("holding" | "carries", [hand, thing]) | ("robot-at", [thing, hand]) => {
                    (Some(thing), Some(hand))
                }
                _ => (None, None),
            };
            if thing.is_some_and(|thing| !things.insert(thing))
                || hand.is_some_and(|hand| !hands.insert(hand))
            {
                return Err(("ONE-PLACE", format!("{fact} and something else")));
            }
        }
        Ok(())
    }
}
