//! Ways that avoid oncoming traffic (after Chen, Harabor, Li and Stuckey, "Traffic flow optimisation for lifelong
//! multi-agent path finding", AAAI 2024).
//!
//! Each robot announces a path. A move costs more where other paths run against it, so wide aisles sort themselves into
//! lanes, and narrow ones are driven round while they are in use.

use crate::ids::Place;
use crate::roadmap::{Link, Roadmap, Table, Time};

/// What one oncoming path and one path through the same place add to a move, as shares of its duration.
const ONCOMING: Time = 0.5;
const CROWDING: Time = 0.02;
/// The moves after which a robot looks at the traffic again.
const RENEWAL: usize = 6;

/// The way of one robot to its target.
#[derive(Debug)]
pub(crate) struct Guide {
    pub target: Place,
    pub costs: Table,
    path: Vec<Link>,
    /// The moves made since.
    pub age: usize,
}

impl Guide {
    pub fn is_current(&self, target: Place) -> bool {
        self.target == target && self.age < RENEWAL
    }
}

/// The announced paths of all robots.
#[derive(Debug)]
pub(crate) struct Flows {
    /// By place: where paths go from it, and how many.
    leaving: Vec<Vec<(Place, u32)>>,
    /// By place.
    entering: Vec<u32>,
}

impl Flows {
    pub fn new(places: usize) -> Flows {
        Flows { leaving: vec![Vec::new(); places], entering: vec![0; places] }
    }

    /// How many paths lead through a place.
    pub fn through(&self, place: Place) -> u32 {
        self.entering[place]
    }

    pub fn cost(&self, roadmap: &Roadmap, link: &Link) -> Time {
        if roadmap.capacity(link.to) > 1 {
            return link.duration;
        }
        let oncoming = self.leaving[link.to].iter().find(|(to, _)| *to == link.from).map_or(0, |flow| flow.1);
        link.duration * (1.0 + ONCOMING * oncoming as Time + CROWDING * self.entering[link.to] as Time)
    }

    /// Finds the cheapest way among the others, and announces it.
    pub fn announce(&mut self, roadmap: &Roadmap, graph: usize, from: Place, target: Place) -> Guide {
        let costs = roadmap.costs(graph, target, |link| self.cost(roadmap, link));
        let mut path: Vec<Link> = Vec::new();
        let mut place = from;
        while place != target {
            let total = |link: &Link| self.cost(roadmap, link) + costs[link.to];
            let onward = roadmap.moves(graph, place).filter(|link| costs[link.to] < costs[place]);
            let Some(link) = onward.min_by(|a, b| total(a).total_cmp(&total(b))) else { break };
            path.push(*link);
            place = link.to;
        }
        for link in &path {
            self.entering[link.to] += 1;
            match self.leaving[link.from].iter_mut().find(|(to, _)| *to == link.to) {
                Some((_, count)) => *count += 1,
                None => self.leaving[link.from].push((link.to, 1)),
            }
        }
        Guide { target, costs, path, age: 0 }
    }

    pub fn withdraw(&mut self, guide: &Guide) {
        for link in &guide.path {
            self.entering[link.to] -= 1;
            self.leaving[link.from].iter_mut().filter(|(to, _)| *to == link.to).for_each(|flow| flow.1 -= 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::grid;

    #[test]
    fn oncoming_robots_take_different_lanes() {
        let roadmap = grid(&[".........."; 2]);
        let mut flows = Flows::new(roadmap.places());
        let east = flows.announce(&roadmap, 0, 0, 9);
        let west = flows.announce(&roadmap, 0, 9, 0);
        assert!(east.path.iter().all(|link| link.to < 10));
        assert!(west.path.iter().any(|link| link.to == 15));
        flows.withdraw(&east);
        flows.withdraw(&west);
        assert!((0..20).all(|place| flows.through(place) == 0));
    }
}
