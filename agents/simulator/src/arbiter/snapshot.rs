//! The arbiter's whole state as one record of its journal.
//!
//! The journal writes such a snapshot now and then, and a restart restores the last one before it replays the
//! later records.

use std::collections::BTreeSet;

use lamma_pddl::{Name, marked, marker, parse_ground_atom};
use lamma_planner::interpreter::WorldState;
use lamma_protocol::message::{Ack, ObjectChanges};
use lamma_protocol::{AgentId, Epoch, MonitorRecord, Stage, StepIndex, Tick};
use serde::{Deserialize, Serialize};

use super::hidden::StoredHidden;
use super::inputs::Injection;
use super::paces::Paces;
use super::{Arbiter, StepState};
use crate::clock::ClockMemory;
use crate::open_step::{Begun, OpenStep, ground_act};
use crate::reservation::Reservation;
use crate::vocabulary::FactTable;

/// A snapshot of the arbiter. Bit `i` of `words` says whether `facts[i]` holds.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Whole {
    at: Tick,
    pub version: u64,
    epoch: Epoch,
    lost: BTreeSet<AgentId>,
    progress: Vec<StepIndex>,
    closed: Vec<StepIndex>,
    acks: Vec<Option<Ack>>,
    requested: u64,
    applied: u64,
    clock: ClockMemory,
    /// Steps of each agent that were judged for good in the whole run.
    judged: Vec<u64>,
    facts: Vec<String>,
    #[serde(default)]
    numbering: u64,
    words: Vec<u64>,
    /// The value of each function term, as the bits of its `f64`, so that it is restored exactly.
    values: Vec<(String, u64)>,
    #[serde(default)]
    steps: StepState,
    #[serde(default)]
    open: Vec<Begun>,
    #[serde(default)]
    pub objects: ObjectChanges,
    #[serde(default)]
    monitors: Option<Vec<MonitorRecord>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    hidden: Option<StoredHidden>,
    #[serde(default)]
    paces: Option<Paces>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    keeps_clock: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    injected: Vec<Injection>,
    /// The robots whose next step fails.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    failing: Vec<AgentId>,
}

impl Arbiter {
    pub(super) fn whole(&self) -> Whole {
        // Every field is named, so that a new one does not compile until it is stored or known not to need it.
        #[rustfmt::skip]
        let Arbiter {
            now, version, epoch, lost, progress, closed, requested, applied, clock, events, facts, state, steps,
            publisher, open, objects, paces, keeps_clock, injected, agents,
            // Stored by methods of their own.
            belief: _, watched: _,
            // Given by the world's files, or derived from what is stored.
            interpreter: _, timed: _, temporal: _, time_unit_us: _, declared: _, observable: _, domain: _, moves: _,
            variables: _, sight: _, numbers: _, start: _, ids: _, executors: _, on_lost: _, reset_on_return: _,
            step_ms: _, reviewed: _, gap_allowance: _,
            // Rebuilt from the messages that the other processes repeat.
            reported_at: _, heard: _, granted: _, held: _,
            // Only for publishing, logging and journalling.
            changed_at: _, repeat_at: _, listen_at: _, release_at: _, outputs: _, since_whole: _,
            completes_observations: _, follows_loads: _, completes_objects: _, undoes_losses: _,
            // Found again when it is needed.
            predicates_of_added: _, prepared: _,
        } = self;
        Whole {
            at: *now,
            version: version.get(),
            epoch: *epoch,
            lost: lost.clone(),
            progress: progress.clone(),
            closed: closed.clone(),
            acks: (0..agents.len() as u16)
                .map(|agent| publisher.acks.last(AgentId(agent)).cloned())
                .collect(),
            requested: *requested,
            applied: *applied,
            clock: clock.memory(),
            judged: events.counts().to_vec(),
            facts: facts.facts().to_vec(),
            numbering: facts.numbering(),
            words: facts.words().to_vec(),
            values: bits_of(state),
            steps: steps.clone(),
            open: open.iter().map(|open| open.begun.clone()).collect(),
            objects: objects.clone(),
            monitors: Some(self.monitor_records()),
            hidden: self.stored_hidden(),
            paces: Some(paces.clone()),
            keeps_clock: *keeps_clock,
            injected: injected.clone(),
            failing: events.failing.clone(),
        }
    }

    /// The snapshot of this new arbiter once it has taken over from `before`, with another state and other objects.
    pub(super) fn continue_from(
        &mut self,
        before: &Arbiter,
        state: &WorldState,
        objects: ObjectChanges,
        monitors: Vec<MonitorRecord>,
    ) -> Result<String, String> {
        let table = FactTable::of(state);
        let mut whole = before.whole();
        whole.version += 1;
        whole.steps.disturbances += 1;
        // Robots may be gone, and the others' executors will report their readiness again.
        whole.steps.readiness.clear();
        whole.facts = table.facts().to_vec();
        whole.numbering += 1;
        whole.words = table.words().to_vec();
        whole.values = bits_of(state);
        whole.objects = objects;
        whole.monitors = Some(monitors);
        whole.hidden = whole.hidden.map(|stored| stored.with_truth(state, &before.belief.hidden));
        self.restore(whole)?;
        if self.hides() {
            let objects = state.facts.iter().chain(state.values.keys()).flat_map(|atom| &atom.args);
            self.hide_new_objects(
                &objects.filter(|name| !before.interpreter.has_object(name)).cloned().collect(),
            );
            self.facts = FactTable::again(Vec::new(), self.facts.numbering(), &self.published_state());
        }
        self.snapshot()
    }

    pub(super) fn become_whole(&mut self, whole: Whole) -> Result<(), String> {
        if let Some(declared) = &self.declared {
            let interpreters = declared.interpreters(&whole.objects).map_err(|e| e.to_string())?;
            let removed = BTreeSet::from_iter(whole.objects.removed.iter().map(Name::new));
            self.numbers.forget(|name| removed.contains(name));
            let slots = whole.progress.len().min(declared.site.robot_slots.into());
            self.grow_roster(slots);
            self.interpreter = interpreters.flat;
            self.timed = interpreters.timed;
            self.adopt(whole.objects);
            self.follow_book(&[], &[]).map_err(|e| e.to_string())?;
        }
        let agents = self.agents.len();
        let sizes = [whole.progress.len(), whole.closed.len(), whole.acks.len(), whole.judged.len()];
        let may_grow = self.declared.is_some();
        if sizes.iter().any(|&size| size > agents || size < agents && !may_grow) {
            return Err(format!("it belongs to a different team, not to this team of {agents} agents"));
        }
        let atom = |text: &String| parse_ground_atom(text).map_err(|e| e.to_string());
        let entry = |text: &String| marked(text).map_or_else(|| atom(text), |fact| Ok(marker(&fact)));
        let facts = whole.facts.iter().map(entry).collect::<Result<Vec<_>, String>>()?;
        let is_fact = |bit: usize| marked(&whole.facts[bit]).is_none();
        let holds = |bit: usize| whole.words.get(bit / 64).is_some_and(|word| word >> (bit % 64) & 1 == 1);
        let values = whole.values.iter().map(|(function, bits)| Ok((atom(function)?, f64::from_bits(*bits))));
        self.state = WorldState {
            facts: facts
                .iter()
                .enumerate()
                .filter(|(bit, _)| holds(*bit) && is_fact(*bit))
                .map(|(_, f)| f.clone())
                .collect(),
            values: values.collect::<Result<_, String>>()?,
        };
        if let Some(hidden) = &whole.hidden {
            hidden.correct(&mut self.state.facts)?;
        }
        self.restore_belief(whole.hidden.as_ref())?;
        self.facts = FactTable::again(facts, whole.numbering, &self.published_state());
        (self.now, self.epoch, self.lost) = (whole.at, whole.epoch, whole.lost);
        (self.progress, self.closed) = (whole.progress, whole.closed);
        (self.requested, self.applied) = (whole.requested, whole.applied);
        self.steps = whole.steps;
        // A snapshot may have them in any order.
        self.steps.observed.sort_by_key(|(agent, ..)| *agent);
        self.paces = whole.paces.unwrap_or_else(|| Paces::unrecorded(self.hides()));
        self.keeps_clock = whole.keeps_clock;
        self.injected = whole.injected;
        self.events.failing = whole.failing;
        for begun in whole.open {
            let act = ground_act(&begun.request.act);
            let action =
                self.timed.action(&act).map_err(|e| format!("cannot restore the open step {act}: {e}"))?;
            let reserved = self.try_out(|arbiter, trial| {
                if begun.stage != Stage::Running {
                    arbiter.steps_of(begun.agent).for_each(|earlier| trial.finish(&arbiter.timed, earlier));
                }
                Reservation::of(&arbiter.timed, trial.state(), &action)
            });
            self.open.push(OpenStep { begun, action, reserved });
        }
        self.clock.remember(whole.clock);
        self.restore_monitors(whole.monitors)?;
        self.numbers.restore(&self.state);
        self.events.skip_to(whole.judged);
        self.fit_roster();
        self.publisher.acks.forget();
        for (agent, ack) in (0..).map(AgentId).zip(whole.acks) {
            if let Some(ack) = ack {
                self.publisher.acks.news(agent, ack, self.now);
            }
        }
        Ok(())
    }
}

fn bits_of(state: &WorldState) -> Vec<(String, u64)> {
    state.values.iter().map(|(function, value)| (function.to_string(), value.to_bits())).collect()
}
