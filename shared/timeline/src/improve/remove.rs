//! Takes jobs out of a plan so that the rest stays valid.
//!
//! What relied on a removed step either goes too, if it continues that step's work or that robot's way, or it takes the
//! step over: the lift still comes for the other passengers.

use super::Editor;
use super::insert::Offer;
use crate::ids::{Fluent, JobId, Set};
use crate::plan::Work;
use crate::plan::timeline::{Owner, Violation};
use crate::plan::timelines::{BEGINNING, Step};
use crate::value::{Change, NEVER, Range, Ticks};

/// Beyond so many removed jobs, steps that others rely on stay.
const MOST_REMOVED: usize = 48;

#[derive(Default)]
struct Removal {
    /// With their starts.
    offers: Vec<(Ticks, Offer)>,
    steps: Vec<Step>,
    /// Fluents whose readers may be broken.
    touched: Set<Fluent>,
}

impl Editor<'_> {
    /// Returns all jobs that are open now, each with the time at which it began.
    pub(super) fn remove(&mut self, jobs: &[JobId]) -> Vec<(Ticks, Offer)> {
        let mut removal = Removal::default();
        for &job in jobs {
            self.take_out(job, false, &mut removal);
        }
        while let Some(&fluent) = removal.touched.last() {
            self.model.ground.effort += 1 + self.plan.timelines.of(fluent).reads().len() as u64 / 4;
            match self.plan.timelines.of(fluent).first_violation(BEGINNING, NEVER) {
                Some(violation) => self.mend(fluent, violation, &mut removal),
                None => removal.touched.truncate(removal.touched.len() - 1),
            }
        }
        removal.offers
    }

    fn take_out(&mut self, job: JobId, is_displaced: bool, removal: &mut Removal) {
        let Some(work) = self.plan.set(&self.model.ground, job, None) else { return };
        removal.offers.push((work.start(), Offer { job, lead: work.lead, is_displaced }));
        for step in &work.steps {
            removal.touched.extend(step.operator.writes.iter().map(|write| write.fluent));
        }
        self.model.ground.effort += 6 * work.steps.len() as u64;
        removal.steps.extend(work.steps);
        for follower in self.jobs[job].followers.clone() {
            self.take_out(follower, true, removal);
        }
    }

    fn mend(&mut self, fluent: Fluent, violation: Violation, removal: &mut Removal) {
        let job = match violation.read.owner {
            Owner::Goal(job) if self.has_open_sibling(job) => return self.lower(job, fluent),
            Owner::Goal(job) => return self.take_out(job, true, removal),
            Owner::Step(_, job) => job,
            Owner::Literal => {
                removal.touched.pop();
                return;
            }
        };
        let is_continued = |step: &Step| step.is_work || self.model.ground.robot_in(fluent).is_some();
        let supplier = self.supplier(fluent, violation, &removal.steps);
        match supplier
            .filter(|&index| !is_continued(&removal.steps[index]) || removal.offers.len() >= MOST_REMOVED)
        {
            Some(index) => {
                let step = removal.steps.swap_remove(index);
                removal.touched.extend(step.operator.needs.iter().map(|need| need.fluent));
                removal.touched.extend(step.operator.writes.iter().map(|write| write.fluent));
                self.plan.adopt(&self.model.ground, job, step);
            }
            None => self.take_out(job, true, removal),
        }
    }

    /// The last removed step that moved a fluent towards what a broken read needs.
    fn supplier(
        &self,
        fluent: Fluent,
        Violation { read, time }: Violation,
        removed: &[Step],
    ) -> Option<usize> {
        let timeline = self.plan.timelines.of(fluent);
        let is_up = read.range.is_above(timeline.value_at(time));
        let since = timeline.last_set(time).unwrap_or(BEGINNING);
        let helps = |change: Change| match change {
            Change::Set(value) => read.range.contains(value) || read.range.low != read.range.high && is_up,
            Change::Shift(amount) => (amount > 0.0) == is_up,
        };
        let times = removed.iter().enumerate().flat_map(|(index, step)| {
            let writes =
                step.operator.writes.iter().filter(|write| write.fluent == fluent && helps(write.change));
            writes.map(move |write| (step.start + step.operator.offset(write.at), index))
        });
        times.filter(|&(written, _)| since < written && written <= time).max().map(|(_, index)| index)
    }

    /// Lets an increment protect no more than is left of its number. The open ones make up for it.
    fn lower(&mut self, job: JobId, fluent: Fluent) {
        let value = self.plan.timelines.final_value(fluent);
        let Some(work) = self.plan.set(&self.model.ground, job, None) else { return };
        let lowered = |&(own, range): &(Fluent, Range)| {
            (own, Range { low: range.low.min(value), high: range.high.max(value) })
        };
        let protected = work.protected.iter().map(lowered).collect();
        self.plan.set(&self.model.ground, job, Some(Work { protected, ..work }));
    }
}
