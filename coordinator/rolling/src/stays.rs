//! The robots that are to stay at a mission's goal.
//!
//! Steps are committed ahead of their execution. So such a robot is *kept*, which means given no further steps, as soon as its
//! last step for the mission is committed. By the time that this step ends, it would otherwise have been sent elsewhere.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(super) struct Stays {
    /// The missions whose robots stay.
    pub missions: BTreeSet<u64>,
    /// The members that have been given their last step for a mission whose robots stay, perhaps by an earlier process.
    pub arriving: BTreeSet<usize>,
    /// By member: the mission for which it has been given its last step.
    kept: BTreeMap<usize, u64>,
}

impl Stays {
    /// A member has been given its last step for a mission.
    pub(crate) fn arrive(&mut self, member: usize, mission: u64) {
        if self.missions.contains(&mission) {
            self.kept.insert(member, mission);
        }
    }

    pub(crate) fn release(&mut self, mission: u64) {
        self.kept.retain(|_, own| *own != mission);
    }

    pub fn keeps(&self, member: usize) -> bool {
        self.kept.contains_key(&member) || self.arriving.contains(&member)
    }

    pub fn count(&self) -> usize {
        self.kept.len()
    }

    pub(crate) fn members_of(&self, mission: u64) -> impl Iterator<Item = usize> {
        self.kept.iter().filter(move |(_, own)| **own == mission).map(|(member, _)| *member)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_robots_of_a_staying_mission_are_kept_until_it_is_withdrawn() {
        let mut stays = Stays { missions: [7].into(), ..Stays::default() };
        stays.arrive(0, 7);
        stays.arrive(1, 8);
        assert_eq!((Vec::from_iter(stays.members_of(7)), stays.keeps(1)), (vec![0], false));
        stays.release(7);
        assert_eq!(stays.count(), 0);
    }
}
