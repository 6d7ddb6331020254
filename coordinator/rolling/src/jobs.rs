//! The jobs of the rolling plan, which can also be found by their missions.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;

use lamma_dispatch::JobId;
use lamma_planning::mission::bans::Ban;
use lamma_planning::operations::Offer;

/// An offer that the dispatcher has.
#[derive(Debug)]
pub(super) struct Job {
    pub mission: u64,
    pub offer: Offer,
    /// What its mission forbids.
    pub bans: Vec<Ban>,
    /// Its member, its recipe, and how many stages of that are committed.
    pub begun: Option<Begun>,
    /// The jobs whose steps have to be committed before the dispatcher gets it.
    pub after: BTreeSet<JobId>,
    /// The other moving robot that its first stage needs.
    pub partner: Option<Partner>,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Partner {
    /// It is the one that does this job.
    Coming(JobId),
    /// This member stands at its place.
    Waiting(usize),
}

impl Job {
    pub(crate) fn may_need(&self, member: usize) -> bool {
        match self.begun {
            Some(begun) => begun.member == member,
            None => self.offer.members.as_ref().is_none_or(|members| members.contains(&member)),
        }
    }

    pub(crate) fn only_member(&self) -> Option<usize> {
        self.offer.members.as_ref().filter(|members| members.len() == 1)?.first().copied()
    }

    /// The member that waits for it to begin.
    pub(crate) fn waiter(&self) -> Option<usize> {
        match self.partner {
            Some(Partner::Waiting(member)) if self.begun.is_none() => Some(member),
            _ => None,
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Begun {
    pub member: usize,
    pub recipe: usize,
    pub stages: usize,
}

/// They are read as a map by id.
#[derive(Debug, Default)]
pub(super) struct Jobs {
    all: BTreeMap<JobId, Job>,
    by_mission: BTreeSet<(u64, JobId)>,
}

impl Deref for Jobs {
    type Target = BTreeMap<JobId, Job>;

    fn deref(&self) -> &Self::Target {
        &self.all
    }
}

impl Jobs {
    pub(crate) fn insert(&mut self, id: JobId, job: Job) {
        self.by_mission.insert((job.mission, id));
        self.all.insert(id, job);
    }

    pub fn remove(&mut self, id: JobId) -> Option<Job> {
        let job = self.all.remove(&id)?;
        self.by_mission.remove(&(job.mission, id));
        Some(job)
    }

    /// To change anything but its mission.
    pub(crate) fn get_mut(&mut self, id: JobId) -> Option<&mut Job> {
        self.all.get_mut(&id)
    }

    /// The same for all.
    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (&JobId, &mut Job)> {
        self.all.iter_mut()
    }

    pub fn of(&self, mission: u64) -> impl Iterator<Item = (JobId, &Job)> {
        self.by_mission
            .range((mission, JobId(0))..=(mission, JobId::NONE))
            .map(|(_, id)| (*id, &self.all[id]))
    }

    /// The mission of each job, in the order of the missions.
    pub fn missions(&self) -> impl Iterator<Item = u64> {
        self.by_mission.iter().map(|(mission, _)| *mission)
    }

    pub(crate) fn has_mission(&self, mission: u64) -> bool {
        self.of(mission).next().is_some()
    }
}

#[test]
fn a_mission_has_the_jobs_that_were_inserted_for_it_and_not_removed() {
    let (objects, after) = Default::default();
    let offer = Offer { recipes: Vec::new(), members: None, carrier: None, objects, after, partner: None };
    let job = |mission| Job {
        mission,
        offer: offer.clone(),
        bans: Vec::new(),
        begun: None,
        after: BTreeSet::new(),
        partner: None,
    };
    let mut jobs = Jobs::default();
    [(0, 7), (1, 8), (2, 7), (3, 7)]
        .into_iter()
        .for_each(|(id, mission)| jobs.insert(JobId(id), job(mission)));
    [1, 2].into_iter().for_each(|id| drop(jobs.remove(JobId(id))));
    assert_eq!(Vec::from_iter(jobs.of(7).map(|(id, _)| id.0)), [0, 3]);
    assert!(!jobs.has_mission(8) && jobs.len() == 2);
}
