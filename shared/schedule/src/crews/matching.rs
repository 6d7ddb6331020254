//! Fills the needs of one task by augmenting paths.
//!
//! The sets of robots that can be matched form a matroid. So taking robots in any order of preference, each if it can be
//! added, gives the best crew by that order.
//!
//! A *need* asks for a number of robots from a given set, and each of those positions in the crew is a *place*. The
//! timetable calls [`Matching::fill`] twice for each task: with the robots in order of arrival, to find the start, and
//! then with those that arrive by then, in order of how little the other tasks need them.

use super::project::Need;
use crate::ids::RobotId;

/// A set of a task's needs, one bit for each. `solve` rejects a project in which a task has more than 64.
pub(super) type Needs = u64;

#[derive(Default)]
pub(super) struct Matching {
    /// Each chosen robot, with the needs that it can fill and the need that it is matched to.
    members: Vec<(RobotId, Needs, usize)>,
    /// For each need, its places that are still open.
    open: Vec<usize>,
    missing: usize,
    /// The needs from which no path leads to an open place.
    closed: Needs,
}

impl Matching {
    /// Takes the first robots that fill all needs together, and says whether there are such.
    pub fn fill(&mut self, needs: &[Need], robots: impl IntoIterator<Item = (RobotId, Needs)>) -> bool {
        debug_assert!(needs.len() <= Needs::BITS as usize, "each need takes one bit");
        self.members.clear();
        self.open.clear();
        self.open.extend(needs.iter().map(|need| need.count));
        self.missing = self.open.iter().sum();
        self.closed = 0;
        for (robot, can_fill) in robots {
            if self.missing == 0 {
                break;
            }
            let mut visited = self.closed;
            match self.make_room(can_fill, &mut visited) {
                Some(need) => {
                    self.members.push((robot, can_fill, need));
                    self.missing -= 1;
                }
                None => self.closed = visited,
            }
        }
        self.missing == 0
    }

    pub fn crew(&self) -> impl Iterator<Item = (RobotId, usize)> {
        self.members.iter().map(|&(robot, _, need)| (robot, need))
    }

    /// Takes a place of one of these needs, for which members may move to other needs.
    fn make_room(&mut self, needs: Needs, visited: &mut Needs) -> Option<usize> {
        let unvisited = needs & !*visited;
        if unvisited == 0 {
            return None;
        }
        *visited |= unvisited;
        let is_unvisited = |need: usize| unvisited >> need & 1 == 1;
        if let Some(need) = (0..self.open.len()).find(|&need| is_unvisited(need) && self.open[need] > 0) {
            self.open[need] -= 1;
            return Some(need);
        }
        for member in 0..self.members.len() {
            let (_, can_fill, need) = self.members[member];
            if is_unvisited(need)
                && let Some(other) = self.make_room(can_fill, visited)
            {
                self.members[member].2 = other;
                return Some(need);
            }
        }
        None
    }
}
