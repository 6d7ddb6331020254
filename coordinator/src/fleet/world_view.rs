//! The world as the coordinator sees it: the arbiter's vocabulary and the newest frame.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Decimal, GroundAtom, Init};
use lamma_pddl::parse_ground_atom;
use lamma_planner::WorldState;
use lamma_protocol::internal::{Awaited, ObjectChanges};
use lamma_protocol::message::Step;
use lamma_protocol::status::Attempt;
use lamma_protocol::timing::Slot;
use lamma_protocol::{AgentId, Epoch, Frame, Status, StepIndex};

use crate::team::Team;

/// What is known of the world.
#[derive(Debug, Default)]
pub(crate) struct WorldView {
    facts: Vec<Option<GroundAtom>>,
    /// As the arbiter has written them.
    texts: Vec<String>,
    /// `None` before the first fact table.
    objects: Option<ObjectChanges>,
    numbering: u64,
    words: Vec<u64>,
    status: Status,
}

impl WorldView {
    /// Takes a fact table, of which only the new part is read. True if the objects have changed.
    pub fn learn(&mut self, facts: &[String], numbering: u64, objects: ObjectChanges) -> bool {
        let known = self.generation().unwrap_or(0);
        if (objects.generation, numbering) < (known, self.numbering) {
            return false;
        }
        let changed = objects.generation > known;
        let mut old = Vec::new().into_iter();
        if changed || numbering > self.numbering {
            old = Vec::from_iter(self.texts.drain(..).zip(self.facts.drain(..))).into_iter();
        }
        self.numbering = numbering;
        self.objects = Some(objects);
        for text in facts.iter().skip(self.facts.len()) {
            // The facts that stay keep their order, and need not be parsed again.
            let known = old.find(|(other, _)| other == text);
            let (text, fact) = known.unwrap_or_else(|| (text.clone(), parse_ground_atom(text).ok()));
            self.texts.push(text);
            self.facts.push(fact);
        }
        changed
    }

    /// How the objects differ from the declared ones.
    pub fn objects(&self) -> Option<&ObjectChanges> {
        self.objects.as_ref()
    }

    /// The generation of the fact table.
    pub fn generation(&self) -> Option<u64> {
        self.objects().map(|objects| objects.generation)
    }

    /// Whether the fact table covers the newest frame.
    pub fn is_readable(&self) -> bool {
        self.generation().unwrap_or(0) == self.status.generation
            && self.numbering == self.status.numbering
            && self.frame().is_some_and(|frame| frame.facts() as usize <= self.facts.len())
    }

    /// Takes a frame, unless it is older than the one known. True if it is newer.
    pub fn see(&mut self, frame: &Frame<'_>) -> bool {
        if self.frame().is_some_and(|known| frame.version() <= known.version()) {
            return false;
        }
        self.words.clear();
        self.words.extend_from_slice(frame.words());
        self.status = frame.status();
        true
    }

    /// The newest frame.
    pub fn frame(&self) -> Option<Frame<'_>> {
        Frame::new(&self.words).ok()
    }

    /// What holds, once the vocabulary covers the frame.
    pub fn state(&self) -> Option<BTreeSet<GroundAtom>> {
        let frame = self.frame().filter(|_| self.is_readable())?;
        Some(frame.true_facts().filter_map(|bit| self.facts.get(bit as usize)?.clone()).collect())
    }

    /// Facts and numbers, once the vocabulary covers the frame. Numbers that never changed come from `team`.
    pub fn world_state(&self, team: &Team) -> Option<WorldState> {
        let mut state = team.state(self.state()?);
        let changed = self.status.numbers.iter();
        state
            .values
            .extend(changed.filter_map(|(term, value)| Some((parse_ground_atom(term).ok()?, *value))));
        Some(state)
    }

    /// Time, numbers and open attempts of the newest frame.
    pub fn status(&self) -> &Status {
        &self.status
    }

    /// The logical time from which a new plan starts.
    pub fn time(&self) -> f64 {
        self.status.time
    }

    /// When the last applied step ended.
    pub fn makespan(&self) -> f64 {
        self.status.makespan
    }

    /// Whether an executor's step is running or in doubt. Any other step may be waiting for it.
    pub fn has_open_attempts(&self) -> bool {
        !self.status.attempts.is_empty()
    }

    /// The robots whose step is in doubt.
    pub fn in_doubt(&self) -> impl Iterator<Item = AgentId> {
        self.status.attempts.iter().filter(|attempt| attempt.doubt.is_some()).map(|attempt| attempt.agent)
    }

    /// Whether a robot's next step waits for nothing but the robot's request.
    pub fn is_ready(&self, step: &Step) -> bool {
        let Some(frame) = self.frame() else { return false };
        let has_happened = |awaited: &Awaited| match *awaited {
            Awaited::End(gate) => frame.open(gate),
            Awaited::Begin(gate) => {
                let is_it =
                    |a: &Attempt| (a.epoch, a.agent, a.step.next()) == (frame.epoch(), gate.agent, gate.done);
                frame.open(gate) || self.status.attempts.iter().any(is_it)
            }
            Awaited::Literal(_) => true,
        };
        let is_due = |slot: Slot| match slot.flexible && self.status.has_executors {
            true => step.act.waits().begin.iter().all(has_happened),
            false => slot.rank == self.status.next_rank,
        };
        step.gates.iter().all(|gate| frame.open(*gate)) && step.act.slot().is_none_or(is_due)
    }

    /// The open epoch.
    pub fn epoch(&self) -> Epoch {
        self.frame().map_or(Epoch(0), |f| f.epoch())
    }

    /// Steps of the open epoch that `agent` has done.
    pub fn progress(&self, agent: AgentId) -> StepIndex {
        self.frame().map_or(StepIndex(0), |f| f.progress(agent))
    }
}

impl Team {
    /// The state with these facts and the team's numbers.
    pub fn state(&self, facts: BTreeSet<GroundAtom>) -> WorldState {
        let value = |item: &Init| match item {
            Init::Value(function, value) => Some((function.clone(), value.value())),
            Init::Fact(_) => None,
        };
        WorldState { facts, values: self.numbers.iter().filter_map(value).collect() }
    }

    /// The same team, planning from the numbers of `state`.
    pub fn with_numbers(&self, state: &WorldState) -> Team {
        let numbers =
            state.values.iter().map(|(term, value)| Init::Value(term.clone(), Decimal(value.to_string())));
        Team { numbers: numbers.collect(), ..self.clone() }
    }
}
