//! How the planned missions of a world without a map enter and leave the plan's `Sequence`.

use std::collections::BTreeSet;

use super::{MissionKey, RollingPlan};
use crate::jobs::Job;
use crate::projection::Semantics;

impl RollingPlan {
    pub fn has_map(&self) -> bool {
        self.site.robot_ids().any(|robot| !self.site.graph(robot).edges.is_empty())
    }

    pub fn sequenced(&self) -> BTreeSet<MissionKey> {
        self.sequence.jobs().filter_map(|id| Some(self.jobs.get(&id)?.mission)).collect()
    }

    /// Puts the new jobs of a mission behind those that its plan has counted on. False if the plan no longer fits there.
    pub fn join_sequence(&mut self, semantics: Semantics<'_>, mission: MissionKey) -> bool {
        let mut left = BTreeSet::from_iter(self.jobs.of(mission).map(|(id, _)| id));
        let uses = self.after_jobs(semantics, |floor, trial| {
            let mut uses = Vec::new();
            while let Some(&id) = left.iter().find(|id| floor.jobs[id].after.is_disjoint(&left)) {
                left.remove(&id);
                uses.push((id, floor.suppose_job(trial, id)?));
            }
            left.is_empty().then_some(uses)
        });
        let Some(uses) = uses else { return false };
        for (id, uses) in uses {
            let earlier = self.sequence.push(id, mission, uses);
            if !earlier.is_empty() {
                self.dispatcher.remove(id);
            }
            if let Some(job) = self.jobs.get_mut(id) {
                job.after.extend(earlier);
            }
        }
        true
    }

    /// The missions that have counted on this one have to be planned again.
    pub(super) fn leave_sequence(&mut self, mission: MissionKey) {
        for follower in self.sequence.remove(mission) {
            self.withdraw(follower);
        }
    }

    /// No mission waits behind one whose robot hangs or is out.
    pub(super) fn pass_stuck_missions(&mut self) {
        let is_stuck = |job: &&Job| job.only_member().is_some_and(|it| !self.availability[it].duty.moves());
        let stuck = self.sequence.jobs().filter_map(|id| self.jobs.get(&id)).filter(is_stuck);
        for mission in BTreeSet::from_iter(stuck.map(|job| job.mission)) {
            self.leave_sequence(mission);
        }
    }
}
