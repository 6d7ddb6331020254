//! One round of steps for all robots, by priority inheritance with backtracking (PIBT; Okumura et al., Artificial
//! Intelligence 2022), with swaps in corridors (Okumura, IJCAI 2023).
//!
//! Durations are ignored. A robot steps only after the one it pushes has, so the steps are valid one after the other.
//!
//! LaCAM calls this to get from one configuration of the robots to the next. A *stop* is work that a robot does at a
//! place, and a *link* is a move or a stop. A robot's *turn* here is its time to choose, not a rotation.

use lamma_roadmap::Random;

use crate::action::{Action, Link, State};
use crate::model::Model;
use crate::problem::Time;

/// The longest chain of robots that push each other, which bounds the recursion. Also the longest corridor that is
/// followed to a junction.
const LONGEST_PUSH: usize = 200;

pub(crate) struct Round<'m> {
    model: &'m Model<'m>,
    pub states: Vec<State>,
    /// The steps so far, each with its robot.
    pub steps: Vec<(usize, &'m Link)>,
    /// The robots at each place.
    occupants: Vec<Vec<usize>>,
    /// By robot: whether it has had its turn, or is having it.
    decided: Vec<bool>,
}

impl<'m> Round<'m> {
    pub fn new(model: &'m Model) -> Self {
        let occupants = vec![Vec::new(); model.capacity.len()];
        Round { model, states: Vec::new(), steps: Vec::new(), occupants, decided: Vec::new() }
    }

    pub(crate) fn begin(&mut self, states: &[State]) {
        debug_assert_eq!(states.len(), self.model.robots.len(), "each robot needs a state");
        self.states.drain(..).for_each(|state| self.occupants[state.place].clear());
        self.states.extend(states);
        states.iter().enumerate().for_each(|(robot, state)| self.occupants[state.place].push(robot));
        self.decided = vec![false; states.len()];
        self.steps.clear();
    }

    /// Whether the robot is done, or waits for other robots' stops.
    pub(crate) fn is_idle(&self, robot: usize) -> bool {
        let State { leg, place, .. } = self.states[robot];
        match self.model.robots[robot].stops.get(leg) {
            Some(stop) => stop.after.iter().any(|id| self.states[id.robot].leg <= id.stop),
            None => self.model.is_done(robot, leg, place),
        }
    }

    /// What the robot may do if there is room. `None` is to stay.
    pub(crate) fn options(&self, robot: usize) -> Vec<Option<&'m Link>> {
        let state = &self.states[robot];
        let legs = &self.model.legs[robot];
        let stop =
            legs[state.leg].stop.iter().filter(|stop| stop.from == state.place && !self.is_idle(robot));
        let links = stop.chain(self.model.moves_from(robot, state)).filter(|&link| {
            let next = state.after(&Action { link, start: 0 });
            legs[next.leg].is_feasible(&next)
        });
        links.map(Some).chain([None]).collect()
    }

    /// Makes the robot take one of its options. Returns false if it cannot.
    pub(crate) fn force(&mut self, robot: usize, option: Option<&'m Link>, random: &mut Random) -> bool {
        !std::mem::replace(&mut self.decided[robot], true)
            && option.is_none_or(|link| self.step(robot, link, 0, random))
    }

    /// Gives the robot its turn, unless it has had it. With a `depth` above 0 it is pushed and must leave.
    /// Returns whether it took a step.
    pub(crate) fn turn(&mut self, robot: usize, depth: usize, random: &mut Random) -> bool {
        if depth > LONGEST_PUSH || std::mem::replace(&mut self.decided[robot], true) {
            return false;
        }
        let place = self.states[robot].place;
        let mut options = self.options(robot);
        random.shuffle(&mut options);
        options.sort_by_key(|&option| self.rank(robot, option));
        let partner = options[0].and_then(|best| self.swap_partner(robot, best));
        if partner.is_some() {
            options.reverse();
        }
        for option in options {
            let leaves = option.is_some_and(|link| link.to != place);
            if !leaves && (depth > 0 || partner.is_some()) {
                continue;
            }
            let Some(link) = option else { break };
            if self.step(robot, link, depth, random) {
                if let Some(partner) = partner.filter(|_| depth == 0) {
                    self.pull(partner, place, random);
                }
                return true;
            }
        }
        false
    }

    /// Smaller is better: the stop, then moves towards it, then staying, then other moves, to vacant places first.
    fn rank(&self, robot: usize, option: Option<&Link>) -> (u8, Time, bool) {
        let Some(link) = option else { return (2, 0, false) };
        let distance = self.distance(robot, link.to);
        let class = match (Action { link, start: 0 }).stop() {
            Some(_) => 0,
            None if distance < self.distance(robot, link.from) => 1,
            None => 3,
        };
        (class, if class == 1 { link.turning + link.duration + distance } else { 0 }, self.is_full(link.to))
    }

    /// The travel time from a place to the robot's next stop or its end; 0 everywhere while it waits for other robots'
    /// stops.
    fn distance(&self, robot: usize, place: usize) -> Time {
        let leg = &self.model.legs[robot][self.states[robot].leg];
        if leg.stop.is_some() && self.is_idle(robot) { 0 } else { leg.time_from(place) }
    }

    fn is_full(&self, place: usize) -> bool {
        self.occupants[place].len() >= self.model.capacity[place] as usize
    }

    /// Takes the link, after pushing a robot from its target if that is full.
    fn step(&mut self, robot: usize, link: &'m Link, depth: usize, random: &mut Random) -> bool {
        if link.to != link.from && self.is_full(link.to) {
            let occupants = self.occupants[link.to].clone();
            if !occupants.into_iter().any(|other| self.turn(other, depth + 1, random)) {
                return false;
            }
        }
        if let (_, Some(zone)) = self.model.crossing(link) {
            let inside = self.states.iter().filter(|state| self.model.zones[state.place] == Some(zone));
            if inside.count() >= self.model.capacity[zone] as usize {
                return false;
            }
        }
        self.occupants[link.from].retain(|&other| other != robot);
        self.occupants[link.to].push(robot);
        self.states[robot] = self.states[robot].after(&Action { link, start: 0 });
        self.steps.push((robot, link));
        true
    }

    fn pull(&mut self, robot: usize, place: usize, random: &mut Random) {
        if let Some(link) = self.options(robot).into_iter().flatten().find(|link| link.to == place) {
            self.force(robot, Some(link), random);
        }
    }

    /// A neighbour that the robot must change places with. It then backs out to a junction, and the neighbour follows.
    fn swap_partner(&self, robot: usize, best: &Link) -> Option<usize> {
        let (here, ahead) = (best.from, best.to);
        let occupant = |place: usize| self.occupants[place].first().copied().filter(|_| self.is_full(place));
        let is_move = Action { link: best, start: 0 }.stop().is_none();
        let in_front = occupant(ahead)
            .filter(|&other| !self.decided[other] && self.must_swap(robot, other, here, ahead));
        let behind = || {
            let neighbours = self.model.moves(robot, here).iter().filter(|link| link.to != ahead);
            neighbours
                .filter_map(|link| occupant(link.to))
                .find(|&other| self.must_swap(other, robot, here, ahead))
        };
        in_front.or_else(behind).filter(|_| is_move && self.reaches_junction(robot, ahead, here))
    }

    /// Whether pushing `other` along the corridor from `back` through `front` would trap it.
    fn must_swap(&self, pusher: usize, other: usize, mut back: usize, mut front: usize) -> bool {
        let advances = |back, front| self.distance(pusher, front) < self.distance(pusher, back);
        while advances(back, front) {
            match self.onward(other, back, front) {
                Onward::Junction => return false,
                Onward::DeadEnd => return true,
                Onward::Corridor(next) => (back, front) = (front, next),
            }
        }
        let has_goal_here = self.distance(pusher, back) == 0 && self.distance(pusher, front) > 0;
        has_goal_here && self.distance(other, back) < self.distance(other, front)
    }

    fn reaches_junction(&self, robot: usize, mut back: usize, mut front: usize) -> bool {
        for _ in 0..LONGEST_PUSH {
            match self.onward(robot, back, front) {
                Onward::Junction => return true,
                Onward::DeadEnd => return false,
                Onward::Corridor(next) => (back, front) = (front, next),
            }
        }
        false
    }

    /// Where a robot that came from `back` can go from `front`. Dead ends where robots rest at their ends do not count.
    fn onward(&self, robot: usize, back: usize, front: usize) -> Onward {
        let is_taken = |place: usize| {
            let rests = |&other: &usize| self.is_idle(other);
            self.model.moves(robot, place).len() == 1
                && self.is_full(place)
                && self.occupants[place].iter().all(rests)
        };
        let targets = self.model.moves(robot, front).iter().map(|link| link.to);
        let mut exits = targets.filter(|&place| place != back && !is_taken(place));
        match (exits.next(), exits.next()) {
            _ if self.model.capacity[front] > 1 => Onward::Junction,
            (None, _) => Onward::DeadEnd,
            (Some(next), None) => Onward::Corridor(next),
            (Some(_), Some(_)) => Onward::Junction,
        }
    }
}

enum Onward {
    DeadEnd,
    Corridor(usize),
    Junction,
}
