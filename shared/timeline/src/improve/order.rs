//! Jobs that follow others. Only the steps that reach a goal wait: a robot may fetch its load meanwhile.

use super::Editor;
use crate::ids::{JobId, Set};
use crate::plan::Work;
use crate::plan::timelines::Step;
use crate::value::Ticks;

impl Editor<'_> {
    /// The steps that reach the goals which a job follows. A goal that needs no step passes on those that it follows.
    fn awaited_steps(&self, job: JobId) -> Vec<&Step> {
        let mut earlier = Set::from_iter(self.jobs[job].follows.iter().copied());
        let mut steps = Vec::new();
        let mut next = 0;
        while let Some(&other) = earlier.get_index(next) {
            next += 1;
            let count = steps.len();
            let own = self.plan.jobs()[other].iter().flat_map(|work| &work.steps);
            steps.extend(own.filter(|step| self.jobs[other].is_changed_by(&step.operator)));
            if steps.len() == count {
                earlier.extend(&self.jobs[other].follows);
            }
        }
        steps
    }

    /// From when on a job may reach its goal. `None` while one that it follows is open.
    pub(super) fn release(&self, job: JobId) -> Option<Ticks> {
        let is_due = self.jobs[job].follows.iter().all(|&other| self.plan.jobs()[other].is_some());
        is_due.then(|| self.awaited_steps(job).iter().map(|step| step.end() + 1).max().unwrap_or(0))
    }

    /// Whether this work reaches a job's goal before one that it follows.
    pub(super) fn is_early(&self, job: JobId, work: &Work) -> bool {
        let Some(release) = self.release(job) else { return true };
        work.steps.iter().any(|step| step.start < release && self.jobs[job].holds_back(&step.operator))
    }

    /// The work with the orderings that keep it behind what its job follows.
    pub(super) fn in_order(&self, job: JobId, mut work: Work) -> Work {
        let own = &self.jobs[job];
        if !own.is_lasting {
            work.protected.clear();
        }
        for earlier in self.awaited_steps(job) {
            let waiting = work.steps.iter().filter(|step| own.holds_back(&step.operator));
            let later = waiting.filter(|step| step.start > earlier.end());
            work.orderings.extend(later.map(|step| (earlier.id, step.id)));
        }
        work
    }
}
