//! Symmetry reduction for large teams: of idle robots that are alike, only one is tried for a job.

use std::collections::BTreeMap;

use crate::ids::{JobId, RobotId};
use crate::model::Model;
use crate::route::Route;

/// For each group of the problem, its robots in classes. A job gives all robots of a class the same route.
pub(crate) struct Classes {
    /// The last robot of a class is its representative.
    members: Vec<Vec<Vec<RobotId>>>,
    representatives: Vec<Vec<RobotId>>,
}

impl Classes {
    /// A robot that has operations or a battery is a class of its own.
    pub fn new(model: &Model<'_>, routes: &[Route]) -> Self {
        let classes_of = |group: &Vec<RobotId>| {
            let mut classes: BTreeMap<_, Vec<RobotId>> = BTreeMap::new();
            for &robot in group.iter().rev() {
                let spec = &model.problem.robots[robot];
                let is_unique = spec.charge.is_finite() || !routes[robot].operations.is_empty();
                let way = (spec.network, spec.start, spec.end, spec.ready, spec.horizon);
                let key = (is_unique.then_some(robot), way, spec.load.0.map(f64::to_bits));
                classes.entry(key).or_default().push(robot);
            }
            Vec::from_iter(classes.into_values())
        };
        let members = Vec::from_iter(model.problem.groups.iter().map(classes_of));
        let representatives = members.iter().map(|classes| last_of_each(classes).collect()).collect();
        Classes { members, representatives }
    }

    /// One robot of each class that may work in a mode.
    pub(crate) fn representatives(&self, model: &Model<'_>, mode: usize) -> &[RobotId] {
        &self.representatives[model.modes[mode].group]
    }

    /// Makes only idle robots represent the classes that may do a job.
    pub(crate) fn drop_busy(&mut self, model: &Model<'_>, routes: &[Route], job: JobId) {
        for &mode in &model.jobs[job].solo_modes {
            let group = model.modes[mode].group;
            let classes = &mut self.members[group];
            for class in classes.iter_mut() {
                while class.pop_if(|robot| !routes[*robot].operations.is_empty()).is_some() {}
            }
            classes.retain(|class| !class.is_empty());
            self.representatives[group].clear();
            self.representatives[group].extend(last_of_each(classes));
        }
    }
}

fn last_of_each(classes: &[Vec<RobotId>]) -> impl Iterator<Item = RobotId> {
    classes.iter().filter_map(|class| class.last().copied())
}
