//! The order among the jobs of planned missions in a world without a map.
//!
//! Such missions pass through the same nests and machines. Each is planned for the state after those before it, so that
//! it takes none of their loads for an obstacle. A job then waits only for the earlier jobs that use the same facts, and
//! the missions overlap as on a flow line.

use std::collections::{BTreeMap, BTreeSet};

use lamma_dispatch::JobId;
use lamma_pddl::ast::GroundAtom;

/// The facts and numbers that a job uses, and those of them that another job could find changed.
#[derive(Debug, Default)]
pub(super) struct Uses {
    pub all: BTreeSet<GroundAtom>,
    pub changed: BTreeSet<GroundAtom>,
}

impl Uses {
    fn clashes(&self, other: &Uses) -> bool {
        !self.changed.is_disjoint(&other.all) || !other.changed.is_disjoint(&self.all)
    }
}

/// Jobs that have steps left to commit, with their missions, in an order in which they can be done.
#[derive(Debug, Default)]
pub(super) struct Sequence(Vec<(JobId, u64, Uses)>);

impl Sequence {
    pub(crate) fn jobs(&self) -> impl Iterator<Item = JobId> {
        self.0.iter().map(|(job, ..)| *job)
    }

    pub fn has(&self, job: JobId) -> bool {
        self.jobs().any(|other| other == job)
    }

    /// Adds a job, and gives those of other missions that it has to wait for.
    pub(crate) fn push(&mut self, job: JobId, mission: u64, uses: Uses) -> Vec<JobId> {
        let earlier = self.0.iter().filter(|(_, other, used)| *other != mission && uses.clashes(used));
        let earlier = earlier.map(|(job, ..)| *job).collect();
        self.0.push((job, mission, uses));
        earlier
    }

    pub(crate) fn retain<T>(&mut self, jobs: &BTreeMap<JobId, T>) {
        self.0.retain(|(job, ..)| jobs.contains_key(job));
    }

    /// Takes a mission out, and gives the later ones whose plans have counted on its jobs.
    pub fn remove(&mut self, mission: u64) -> BTreeSet<u64> {
        let (mut own, mut followers) = (Vec::new(), BTreeSet::new());
        for (_, other, uses) in &self.0 {
            if *other == mission {
                own.push(uses);
            } else if own.iter().any(|earlier| uses.clashes(earlier)) {
                followers.insert(*other);
            }
        }
        self.0.retain(|(_, other, _)| *other != mission);
        followers
    }
}

#[test]
fn a_job_follows_only_those_that_change_what_it_uses() {
    let filling = |nest: &str| {
        let (vacant, arm) = (GroundAtom::new("vacant", [nest]), GroundAtom::new("unladen", ["arm"]));
        Uses { all: [vacant.clone(), arm].into(), changed: [vacant].into() }
    };
    let mut sequence = Sequence::default();
    let earlier = [(0, "a"), (1, "b"), (2, "a")].map(|(n, nest)| sequence.push(JobId(n), n, filling(nest)));
    assert_eq!(earlier, [vec![], vec![], vec![JobId(0)]]);
    assert_eq!([1, 0].map(|mission| sequence.remove(mission)), [[].into(), [2].into()]);
}
