//! The work that a run has done twice, or has planned anew.

use std::collections::{BTreeMap, BTreeSet};

use super::history::History;

impl History {
    /// The steps that did again what any robot had done before. Moves do not count.
    pub fn repeated_steps(&self) -> usize {
        let mut seen = BTreeSet::new();
        let done = self.steps.all.iter().filter(|step| step.is_done()).map(|step| &step.applied);
        done.filter(|step| !self.is_move(&step.action) && !seen.insert((&step.action, &step.args))).count()
    }

    /// How many robots were given steps other than the rest of their previous plan.
    pub fn replanned_robots(&self) -> usize {
        let mut changed = BTreeSet::new();
        let mut before: Option<BTreeMap<usize, Vec<_>>> = None;
        for plan in self.plans.values() {
            let mut now: BTreeMap<usize, Vec<_>> = BTreeMap::new();
            for id in &plan.steps {
                let step = &self.steps.planned[id];
                now.entry(id.robot).or_default().push((&step.action, &step.args));
            }
            for (robot, steps) in &now {
                if before.as_ref().is_some_and(|it| !it.get(robot).is_some_and(|old| old.ends_with(steps))) {
                    changed.insert(*robot);
                }
            }
            before = Some(now);
        }
        changed.len()
    }
}
