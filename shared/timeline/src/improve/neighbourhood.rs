//! Which jobs one edit removes, and in which order it offers them again.

use super::Editor;
use super::insert::Offer;
use crate::ids::{Id, JobId, RobotId, Set};
use crate::plan::timeline::Owner;
use crate::value::Ticks;

/// An edit removes a job and up to so many others.
const MOST_OTHERS: usize = 4;
/// The chance that it also removes up to so many of the jobs that start last.
const LAST: f64 = 0.03;
const MOST_LAST: usize = 16;
/// The chance that the first job is the one that ends last, or one that it waits for.
const CRITICAL: f64 = 0.4;
/// The chance of going back one more job from a robot's last.
const EARLIER: f64 = 0.55;

impl Editor<'_> {
    pub(super) fn choose_jobs(&mut self) -> Vec<JobId> {
        let mut chosen = Set::default();
        if self.model.random.unit() < LAST {
            let mut starts = Vec::from_iter(
                self.plan.jobs().iter().filter_map(|(job, work)| Some((work.as_ref()?.start(), job))),
            );
            starts.sort_unstable();
            chosen.extend(
                starts.iter().rev().take(1 + self.model.random.below(MOST_LAST)).map(|(_, job)| *job),
            );
        }
        let first = if self.model.random.unit() < CRITICAL { self.critical_job() } else { self.any_job() };
        chosen.extend(first);
        for _ in 0..self.model.random.below(MOST_OTHERS + 1) {
            let related = chosen.get_index(self.model.random.below(chosen.len())).copied();
            let related =
                related.filter(|_| self.model.random.one_in(2)).and_then(|job| self.related_job(job));
            chosen.extend(related.or_else(|| self.any_job()));
        }
        // A robot can take a job only once it is no longer bound for its final place.
        let leads = Vec::from_iter(chosen.iter().filter_map(|&job| self.plan.jobs()[job].as_ref()?.lead));
        for robot in leads.into_iter().chain([self.any_robot()]) {
            chosen.extend(&self.parking[robot]);
        }
        chosen.into_iter().filter(|&job| !self.is_fixed[job]).collect()
    }

    /// One of the last jobs of a robot.
    fn late_job(&mut self, robot: RobotId) -> Option<JobId> {
        let mut steps = self.plan.timelines.robots[robot].iter().rev().map(|busy| busy.job);
        let mut job = steps.next()?;
        while self.model.random.unit() < EARLIER
            && let Some(earlier) = steps.find(|&other| other != job)
        {
            job = earlier;
        }
        Some(job)
    }

    fn any_job(&mut self) -> Option<JobId> {
        if self.model.random.one_in(4) {
            return Some(JobId::new(self.model.random.below(self.jobs.len())));
        }
        let robot = self.any_robot();
        self.late_job(robot)
    }

    fn critical_job(&mut self) -> Option<JobId> {
        let timelines = &self.plan.timelines;
        // A robot that is only busy with an earlier step has no job to give away.
        let end = |&robot: &RobotId| (!timelines.robots[robot].is_empty(), timelines.free_from(robot));
        let last = timelines.robots.ids().max_by_key(end)?;
        let mut job = match timelines.equipment_ends.last() {
            Some(&(end, job)) if end >= timelines.free_from(last) => job,
            _ => self.late_job(last)?,
        };
        while self.model.random.one_in(2)
            && let Some(blocker) = self.blocker(job)
        {
            job = blocker;
        }
        Some(job)
    }

    /// The other job that one of a job's steps waits for.
    fn blocker(&mut self, job: JobId) -> Option<JobId> {
        let mut blockers = Vec::new();
        for step in &self.plan.jobs()[job].as_ref()?.steps {
            for need in &step.operator.needs {
                let timeline = self.plan.timelines.of(need.fluent);
                let from = step.start + step.operator.span(need.phase).0;
                if let Some(write) = timeline.writes()[..timeline.count_until(from)].last()
                    && let Owner::Step(_, other) = write.owner
                    && other != job
                    && write.time + 2 >= from
                {
                    blockers.push(other);
                }
            }
        }
        blockers.get(self.model.random.below(blockers.len())).copied()
    }

    /// A job that uses something of this one's just before or after it.
    fn related_job(&mut self, job: JobId) -> Option<JobId> {
        let mut related = Vec::new();
        for step in &self.plan.jobs()[job].as_ref()?.steps {
            for need in
                step.operator.needs.iter().filter(|need| self.model.ground.robot_in(need.fluent).is_none())
            {
                let reads = self.plan.timelines.of(need.fluent).reads();
                let own = reads.partition_point(|read| read.until < step.start);
                let near = reads[own.saturating_sub(3)..].iter().take(6);
                related.extend(near.filter_map(|read| match read.owner {
                    Owner::Step(_, other) | Owner::Goal(other) => Some(other).filter(|&other| other != job),
                    Owner::Literal => None,
                }));
            }
        }
        related.get(self.model.random.below(related.len())).copied()
    }

    /// Displaced jobs keep their order, and the others go in between. Jobs that were open before join them.
    pub(super) fn offers(&mut self, mut removed: Vec<(Ticks, Offer)>, open: &[JobId]) -> Vec<Offer> {
        removed.sort_by_key(|(start, _)| *start);
        let frees_all = removed.len() <= 2 * MOST_OTHERS && self.model.random.one_in(2);
        let removed = removed
            .into_iter()
            .map(|(_, offer)| Offer { is_displaced: offer.is_displaced && !frees_all, ..offer });
        let (mut offers, mut free): (Vec<Offer>, Vec<Offer>) = removed.partition(|offer| offer.is_displaced);
        self.model.random.shuffle(&mut free);
        if offers.is_empty() && self.model.random.one_in(2) {
            free.sort_by_key(|offer| self.rank(offer.job));
            offers.append(&mut free);
        }
        for offer in free {
            offers.insert(self.model.random.below(offers.len() + 1), offer);
        }
        for &job in open {
            let offer = Offer { job, lead: None, is_displaced: false };
            if self.jobs[job].penalty.is_none() {
                offers.insert(0, offer);
            } else if self.model.random.below(open.len()) < 2 {
                offers.insert(self.model.random.below(offers.len() + 1), offer);
            }
        }
        offers
    }
}
