//! Jobs of a user's allocator that have prerequisites: how robots bid for them, and in which order they are planned.
//!
//! The allocator assigns all of them in one request. A project schedules them together. Otherwise they are planned in
//! *stages*, each after the stages before it.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use lamma_planner::WorldState;
use lamma_structure::JobId;

use super::exchange::Assigned;
use super::market::Market;
use crate::plan::prerequisites::literals_of;

impl Market<'_> {
    /// The lots that must be reached before this one, and are not yet.
    pub(crate) fn awaited_by(&self, lot: usize) -> impl Iterator<Item = usize> {
        let earlier = self.order.get(lot).into_iter().flatten().copied();
        earlier.filter(|&other| !self.task.lots[other].holds(self.model, &self.draft.state))
    }

    /// The state from which robots bid for a lot: as if its prerequisites were reached.
    pub(super) fn state_before(&self, lot: usize) -> WorldState {
        let mut state = self.draft.state.clone();
        for literal in self.awaited_by(lot).flat_map(|other| literals_of(&self.task.lots[other])) {
            if literal.holds {
                state.facts.insert(literal.atom);
            } else {
                state.facts.remove(&literal.atom);
            }
        }
        state
    }

    /// Divides lots that are due into stages. Each lot follows its prerequisites, and those that the allocator has listed
    /// before it for the same robot.
    pub async fn stages(&mut self, mut lots: Vec<usize>) -> Vec<Vec<usize>> {
        if self.order.is_empty() {
            return vec![lots];
        }
        self.assign_lots(&lots).await;
        lots.retain(|&lot| self.withheld(lot).is_none());
        lots.sort_by_cached_key(|&lot| self.turn(lot));
        let mut stages = Vec::new();
        while !lots.is_empty() {
            let open = BTreeSet::from_iter(lots.iter().copied());
            let is_ready = |lot: usize| !self.awaited_by(lot).any(|other| open.contains(&other));
            let (mut stage, mut waiting_robots) = (Vec::new(), BTreeSet::new());
            for &lot in &lots {
                let robot = self.turn(lot).and(self.assignee(lot));
                if is_ready(lot) && robot.is_none_or(|robot| !waiting_robots.contains(&robot)) {
                    stage.push(lot);
                } else {
                    waiting_robots.extend(robot);
                }
            }
            if stage.is_empty() {
                let lot = lots.iter().copied().find(|&lot| is_ready(lot)).unwrap_or(lots[0]);
                self.take_out_of_turn(lot);
                stage.push(lot);
            }
            let planned = BTreeSet::from_iter(stage.iter().copied());
            lots.retain(|lot| !planned.contains(lot));
            stages.push(stage);
        }
        stages
    }

    /// No plan can keep an order that contradicts the prerequisites, as that of an allocator which ignores them may.
    fn take_out_of_turn(&mut self, lot: usize) {
        let Some(assigned) = self.assigned(lot).filter(|it| it.turn.is_some()) else { return };
        self.task.notes.push(self.out_of_turn(assigned.member, lot));
        self.exchange.assign(&self.task.lots[lot], Ok(Assigned { turn: None, ..assigned }));
    }

    fn out_of_turn(&self, member: usize, lot: usize) -> String {
        let (robot, goal) = (self.model.name(member), &self.task.lots[lot].goal);
        format!("{robot} does {goal} earlier than the allocator has listed it, since other jobs wait for it")
    }

    /// For each job of a project: those that the allocator has listed just before it. A job that these wait for is taken out
    /// of its turn, with a note. `lots` and `order` are by job.
    pub(crate) fn listed_order(
        &self,
        lots: &[usize],
        order: &[Vec<JobId>],
    ) -> (Vec<Vec<JobId>>, Vec<String>) {
        let mut turns = Vec::new();
        for (job, &lot) in JobId::each(lots) {
            let members = self.assigned(lot).into_iter().flat_map(Assigned::turns);
            turns.extend(members.filter_map(|(member, turn)| Some((turn?, member, job))));
        }
        turns.sort_unstable();
        let (mut follows, mut notes, mut latest) =
            (vec![Vec::new(); lots.len()], Vec::new(), BTreeMap::new());
        for (_, member, job) in turns {
            let Some(previous) = latest.insert(member, job) else { continue };
            let (mut open, mut awaited) = (vec![previous], BTreeSet::new());
            while let Some(later) = open.pop() {
                open.extend(
                    order[later].iter().chain(&follows[later]).filter(|&&earlier| awaited.insert(earlier)),
                );
            }
            if awaited.contains(&job) {
                latest.insert(member, previous);
                notes.push(self.out_of_turn(member, lots[job]));
            } else {
                follows[job].push(previous);
            }
        }
        (follows, notes)
    }
}
