//! The coordinator's copy of the world state, put together from the arbiter's fact table and its newest frame.
//!
//! A *frame* is one published version of the world state, with a bit for each fact. The fact table, or *vocabulary*,
//! names the bits. The two arrive separately, so a frame is readable only with a table of the same *generation* (the
//! version of the set of objects) and *numbering* (the assignment of bits).

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::{Literal, WorldState};
use lamma_planning::team::{Numbers, Team};
use lamma_protocol::codec::CodecError;
use lamma_protocol::message::{ObjectChanges, Refusal, Step};
use lamma_protocol::status::Attempt;
use lamma_protocol::timing::Slot;
use lamma_protocol::{AgentId, Awaited, Epoch, Frame, Status, StepIndex, UNRANKED};

use super::fact_table::FactTable;

/// What is known of the world.
#[derive(Debug, Default)]
pub struct WorldView {
    table: FactTable,
    /// `None` before the first fact table.
    objects: Option<ObjectChanges>,
    numbering: u64,
    words: Vec<u64>,
    /// Without the new facts and the edits of objects, which are read from `words` as far as they are needed.
    status: Status,
    /// What the numbers of the last shared state were made of: the team's, and the terms that had changed.
    shared: (Numbers, Vec<String>),
}

fn changed_numbers(status: &Status) -> impl Iterator<Item = (GroundAtom, f64)> {
    status.numbers.iter().filter_map(|(term, value)| Some((parse_ground_atom(term).ok()?, *value)))
}

impl WorldView {
    /// Takes a fact table, of which only the new part is read. True if the objects have changed.
    pub fn learn(&mut self, facts: Vec<String>, numbering: u64, objects: ObjectChanges) -> bool {
        let known = self.generation().unwrap_or(0);
        let is_older = objects.generation < known;
        if numbering != self.numbering && (objects.generation, numbering) < (known, self.numbering) {
            return false;
        }
        if numbering != self.numbering {
            self.table.renumber(facts);
        } else {
            self.table.extend(0, &facts);
        }
        self.numbering = numbering;
        // Frames may have told of later changes.
        if !is_older {
            self.objects = Some(objects);
        }
        self.follow_frame();
        self.generation() > Some(known)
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
        self.is_numbered_alike()
            && self.frame().is_some_and(|frame| frame.facts() as usize <= self.table.len())
    }

    fn is_numbered_alike(&self) -> bool {
        (self.generation().unwrap_or(0), self.numbering) == (self.status.generation, self.status.numbering)
    }

    /// Takes a frame, unless it is older than the one known. True if it is newer.
    pub fn see(&mut self, frame: &Frame<'_>) -> Result<bool, CodecError> {
        if self.frame().is_some_and(|known| frame.version() <= known.version()) {
            return Ok(false);
        }
        let attempts = std::mem::take(&mut self.status.attempts);
        match frame.status_after(self.frame(), attempts) {
            Ok(status) => self.status = status,
            Err(error) => {
                self.status.attempts = self.frame().map(|known| known.status().attempts).unwrap_or_default();
                return Err(error);
            }
        }
        self.words.clear();
        self.words.extend_from_slice(frame.words());
        self.follow_frame();
        Ok(true)
    }

    fn follow_frame(&mut self) {
        let Ok(frame) = Frame::new(&self.words) else { return };
        if let Some(objects) = self.objects.as_mut().filter(|_| self.numbering == self.status.numbering) {
            let missed = self.status.generation.saturating_sub(objects.generation) as usize;
            objects.catch_up(self.status.generation, &frame.last_object_edits(missed).unwrap_or_default());
        }
        if self.objects.is_some() && self.is_numbered_alike() {
            let facts = frame.facts() as usize;
            let new_facts = frame.last_facts(facts.saturating_sub(self.table.len())).unwrap_or_default();
            self.table.extend(facts - new_facts.len(), &new_facts);
        }
        if self.is_readable() {
            self.table.follow(frame.bits());
        }
    }

    /// The newest frame.
    pub fn frame(&self) -> Option<Frame<'_>> {
        Frame::new(&self.words).ok()
    }

    /// What holds, once the vocabulary covers the frame.
    pub fn facts(&self) -> Option<&BTreeSet<GroundAtom>> {
        self.is_readable().then(|| self.table.holding())
    }

    /// A copy of the facts that hold, once the vocabulary covers the frame.
    pub fn state(&self) -> Option<BTreeSet<GroundAtom>> {
        self.facts().cloned()
    }

    /// What held in the last frame that the vocabulary covered.
    pub fn last_known_facts(&self) -> &BTreeSet<GroundAtom> {
        self.table.holding()
    }

    /// The hidden facts that nobody had seen in the last readable frame. Those of them that hold are only assumed to.
    pub fn unknown(&self) -> &BTreeSet<GroundAtom> {
        self.table.unknown()
    }

    /// Facts and numbers, once the vocabulary covers the frame. Numbers that never changed come from `team`.
    pub fn world_state(&self, team: &Team) -> Option<WorldState> {
        let mut state = team.state(self.state()?);
        state.values.extend(changed_numbers(&self.status));
        Some(state)
    }

    /// Like `world_state`, but without a copy of the facts and numbers, for a reader that is done before the next frame.
    pub fn shared_state(&mut self, team: &Team) -> Option<Arc<WorldState>> {
        self.is_readable().then_some(())?;
        let terms = self.status.numbers.iter().map(|(term, _)| term);
        let is_alike = self.shared.0.is_copy_of(&team.numbers) && terms.clone().eq(&self.shared.1);
        if !is_alike {
            self.shared = (team.numbers.clone(), terms.cloned().collect());
        }
        Some(self.table.share(|values| {
            if !is_alike {
                values.clone_from(team.numbers.values());
            }
            values.extend(changed_numbers(&self.status));
        }))
    }

    /// A counter that rises whenever a fact of this predicate becomes true or false.
    pub fn changes_of(&self, predicate: &Name) -> u64 {
        self.table.changes_of(predicate)
    }

    /// The present values of the facts that the disturbances after this one have changed. `None` unless the frame tells that
    /// they have changed nothing else.
    pub fn differences_since(&self, disturbances: u64) -> Option<Vec<Literal>> {
        let all = self.is_readable().then_some(&self.status.differences)?;
        let count = usize::try_from(self.status.disturbances.checked_sub(disturbances)?).ok()?;
        all[all.len().checked_sub(count)?..].iter().flatten().map(|bit| self.table.literal(*bit)).collect()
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
    pub(crate) fn has_open_attempts(&self) -> bool {
        !self.status.attempts.is_empty()
    }

    /// The robots whose step is in doubt.
    pub fn in_doubt(&self) -> impl Iterator<Item = AgentId> {
        self.status.attempts.iter().filter(|attempt| attempt.doubt.is_some()).map(|attempt| attempt.agent)
    }

    /// The steps that were refused for good in the last closed epoch.
    pub fn refusals(&self) -> Vec<(AgentId, Refusal)> {
        self.status.refused.clone()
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
            Awaited::Literal(_) | Awaited::LiteralsUntil(_) | Awaited::Earlier(_) => true,
        };
        let is_due = |slot: Slot| match slot.flexible && self.status.has_executors || slot.rank == UNRANKED {
            true => step.waits.begin.iter().all(has_happened),
            false => slot.rank == self.status.next_rank,
        };
        step.gates.iter().all(|gate| frame.open(*gate)) && step.slot.is_none_or(is_due)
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

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

    use lamma_protocol::FrameHeader;
    use lamma_protocol::frame::write_frame;

    use super::*;

    /// Shows a frame of so many facts, of which only the last holds.
    fn see(view: &mut WorldView, facts: u32, new_facts: &[&str]) {
        let header = FrameHeader { version: facts.into(), facts, ..FrameHeader::default() };
        let mut words = write_frame(&header, &[1 << (facts - 1)]);
        let status =
            Status { new_facts: new_facts.iter().map(ToString::to_string).collect(), ..Status::default() };
        status.append_to(&mut words);
        assert!(view.see(&Frame::new(&words).unwrap()).unwrap());
    }

    fn holding(view: &WorldView) -> Option<Vec<String>> {
        Some(view.facts()?.iter().map(ToString::to_string).collect())
    }

    #[test]
    fn differences_are_known_only_as_far_back_as_the_frame_tells() {
        let mut view = WorldView::default();
        view.learn(vec!["(at a)".into(), "(at b)".into()], 0, ObjectChanges::default());
        see(&mut view, 2, &[]);
        (view.status.disturbances, view.status.differences) = (5, vec![vec![0], vec![1]]);
        let at = |place: &str, holds: bool| Literal { atom: GroundAtom::new("at", [place]), holds };
        assert_eq!(view.differences_since(4), Some(vec![at("b", true)]));
        assert_eq!(view.differences_since(3), Some(vec![at("a", false), at("b", true)]));
        assert_eq!([view.differences_since(2), view.differences_since(6)], [None, None]);
    }

    #[test]
    fn the_shared_state_follows_the_numbers_of_frames_and_of_the_team() {
        let team_with = |value: f64| {
            let values = [(GroundAtom::new("charge", ["a"]), value)].into();
            Team::of_names([]).with_numbers(&WorldState { values, ..WorldState::default() })
        };
        let (mut view, first, second) = (WorldView::default(), team_with(9.0), team_with(7.0));
        view.learn(vec!["(at a)".into()], 0, ObjectChanges::default());
        see(&mut view, 1, &[]);
        for (team, changed) in [(&first, Some(5.0)), (&first, Some(4.0)), (&first, None), (&second, None)] {
            view.status.numbers = Vec::from_iter(changed.map(|value| ("(charge a)".into(), value)));
            assert_eq!(view.shared_state(team).as_deref(), view.world_state(team).as_ref());
        }
    }

    #[test]
    fn a_frame_that_brings_its_new_facts_is_readable_unless_a_table_was_missed() {
        let table = |names: &str| Vec::from_iter(names.chars().map(|name| format!("(at {name})")));
        let mut view = WorldView::default();
        view.learn(table("a"), 0, ObjectChanges::default());
        see(&mut view, 2, &["(at b)"]);
        assert_eq!(holding(&view), Some(table("b")));
        see(&mut view, 4, &["(at d)"]);
        assert_eq!(holding(&view), None);
        view.learn(table("abc"), 0, ObjectChanges::default());
        assert_eq!(holding(&view), Some(table("d")));
    }
}
