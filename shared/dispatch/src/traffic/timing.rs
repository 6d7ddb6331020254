//! Gives each step the earliest time that the order of the steps allows, from what has ended so far.
//!
//! The same pass cuts the routes that have become impossible, and then those that relied on them. A *resource* is a place,
//! lane or zone that holds only so many robots. The *floor* is the dispatcher's caller, which knows which steps have ended.

use super::KeptTimes;
use crate::dispatcher::{Dispatcher, LARGE_TEAM};
use crate::effort::ITEM;
use crate::floor::Floor;
use crate::ids::{Place, RobotId};
use crate::roadmap::{Link, Resource, Roadmap, Time};
use crate::route::Step;

/// In a large team, times are kept while each robot takes one step for each so many planned steps, up to `LONGEST_KEPT`. Old
/// times still give a valid order, but new routes then expect late robots to be on time.
const PLANNED_PER_KEPT_STEP: usize = 16_384;
const LONGEST_KEPT: usize = 4;

/// The resources, while the steps are gone through in their order.
struct Occupancy<'a> {
    roadmap: &'a Roadmap,
    /// By resource: how many robots are in it, and when the last one has begun to enter.
    robots: Vec<usize>,
    entered_at: Vec<Time>,
    /// By resource: when those that leave it give back room that no other robot has taken over.
    exits: Vec<Vec<Time>>,
}

impl<'a> Occupancy<'a> {
    fn new(roadmap: &'a Roadmap, places: impl Iterator<Item = Place>) -> Self {
        let count = roadmap.resource_count();
        let mut robots = vec![0; count];
        for &resource in places.flat_map(|place| roadmap.resources(place)) {
            robots[resource] += 1;
        }
        Occupancy { roadmap, robots, entered_at: vec![0.0; count], exits: vec![Vec::new(); count] }
    }

    fn has_room(&self, link: &Link) -> bool {
        self.roadmap.taken(link).all(|resource| self.robots[resource] < self.roadmap.capacity(resource))
    }

    /// Takes room in a resource, and says from when there is some.
    fn enter(&mut self, resource: Resource) -> Time {
        let exits = &mut self.exits[resource];
        exits.sort_by(|a, b| b.total_cmp(a));
        let mut time = self.entered_at[resource];
        // More than one exit is awaited where steps have ended out of their order.
        while self.robots[resource] + exits.len() >= self.roadmap.capacity(resource)
            && let Some(exit) = exits.pop()
        {
            time = time.max(exit);
        }
        self.robots[resource] += 1;
        time
    }

    /// Gives a step its times.
    fn schedule(&mut self, step: &mut Step, earliest: Time, duration: Time, now: Time) {
        let roadmap = self.roadmap;
        let link = step.link().copied();
        let taken = || link.iter().flat_map(|link| roadmap.taken(link));
        step.start = taken().map(|resource| self.enter(resource)).fold(earliest, Time::max);
        // A step that is late is taken to end at once.
        step.end = now.max(step.start + duration);
        for resource in taken() {
            self.entered_at[resource] = step.start;
        }
        for resource in link.iter().flat_map(|link| roadmap.released(link)) {
            self.robots[resource] -= 1;
            self.exits[resource].push(step.end);
        }
    }
}

impl Dispatcher {
    /// Forgets all steps and routes, since the robots will be elsewhere than they lead.
    pub fn forget_steps(&mut self) {
        self.traffic.pending.clear();
        self.traffic.invalidate_times();
        for robot in &mut self.robots {
            robot.route.steps.clear();
            robot.review_at = 0.0;
        }
    }

    /// Takes note of the steps that have ended.
    pub(crate) fn follow(&mut self, floor: &dyn Floor) {
        let now = &mut self.traffic.now;
        self.traffic.pending.retain(|pending| {
            let has_ended = floor.progress(pending.robot).done >= pending.count;
            if has_ended {
                *now = now.max(pending.step.end);
            }
            !has_ended
        });
        for id in self.all_robots() {
            let robot = &mut self.robots[id.0];
            (robot.charge, robot.range, robot.pose) = (floor.charge(id), floor.range(id), floor.pose(id));
            robot.limits = floor.limits(id);
        }
    }

    /// The steps of all routes that start by a time, in order, each as its robot and its position in the route.
    pub(super) fn steps_in_order(&self, latest: Time) -> Vec<(RobotId, usize)> {
        let mut steps = Vec::new();
        for (id, robot) in self.all_robots().zip(&self.robots) {
            let early = robot.route.steps.iter().take_while(|step| step.start <= latest);
            steps.extend(early.enumerate().map(|(index, step)| (step.start.to_bits(), id, index)));
        }
        // Stable, so that equal times keep the order of the robots. Most times are shared, which makes this sort fast.
        steps.sort_by_key(|&(start, ..)| start);
        steps.into_iter().map(|(_, id, index)| (id, index)).collect()
    }

    /// Renews all times if that is due. Otherwise only the robots that stand still learn how late it is.
    pub(crate) fn update_times(&mut self, floor: &dyn Floor) {
        let Some(kept) = self.traffic.kept_times.filter(|kept| self.steps < kept.until && !self.is_quiet())
        else {
            return self.retime(floor);
        };
        let Dispatcher { roadmap, robots, traffic, steps, .. } = self;
        // The traffic's clock follows the robot that is farthest ahead of its old times, and most are not.
        let passed = steps.saturating_sub(kept.steps) as Time / robots.len() as Time * roadmap.step;
        let now = traffic.now.min(kept.at + passed);
        for (index, robot) in robots.iter_mut().enumerate() {
            if robot.route.steps.is_empty() && robot.ready < now {
                traffic.reservations.withdraw(roadmap, RobotId(index), robot);
                robot.ready = now;
                traffic.reservations.reserve(roadmap, RobotId(index), robot);
            }
        }
    }

    /// Renews the times of all pending and planned steps, and rebuilds the reservations from them.
    pub(crate) fn retime(&mut self, floor: &dyn Floor) {
        let order = self.steps_in_order(Time::INFINITY);
        let Dispatcher { roadmap, robots, traffic, steps, .. } = self;
        let now = traffic.now;
        roadmap.effort.add(ITEM * (order.len() + traffic.pending.len()));
        traffic.reservations.reset(roadmap);
        let kept = (robots.len() * (order.len() / PLANNED_PER_KEPT_STEP).min(LONGEST_KEPT)) as u64;
        let is_kept = robots.len() >= LARGE_TEAM && kept > 0;
        traffic.kept_times = is_kept.then_some(KeptTimes { at: now, steps: *steps, until: *steps + kept });

        let mut origins = Vec::from_iter(robots.iter().map(|robot| robot.place));
        for pending in traffic.pending.iter().rev() {
            let origin = &mut origins[pending.robot.0];
            *origin = pending.step.link().map(|link| link.from).or(*origin);
        }
        let mut occupancy = Occupancy::new(roadmap, origins.into_iter().flatten());
        let mut ready = vec![0.0; robots.len()];
        for pending in &mut traffic.pending {
            let id = pending.robot.0;
            // It may be running, so it keeps its start unless it has to wait.
            let earliest = pending.step.start.max(ready[id] + pending.step.turning);
            occupancy.schedule(&mut pending.step, earliest, pending.duration * robots[id].pace, now);
            ready[id] = pending.step.end;
            for resource in pending.step.link().into_iter().flat_map(|link| roadmap.taken(link)) {
                traffic.reservations.note_committed_entry(resource, pending.step.start);
            }
        }
        for (resource, exits) in occupancy.exits.iter().enumerate() {
            exits.iter().for_each(|&exit| traffic.reservations.note_committed_exit(resource, exit));
        }
        for (index, robot) in robots.iter_mut().enumerate() {
            ready[index] = ready[index].max(now + floor.busy_for(RobotId(index)));
            robot.ready = ready[index];
        }

        for (id, index) in order {
            let robot = &mut robots[id.0];
            let Some(step) = robot.route.steps.get_mut(index) else { continue };
            let is_open = |link: &Link| roadmap.is_open(link) && occupancy.has_room(link);
            if robot.duty.moves() && step.link().is_none_or(is_open) {
                let duration = step.action.duration() * robot.pace;
                occupancy.schedule(step, ready[id.0] + step.turning, duration, now);
                ready[id.0] = step.end;
            } else {
                robot.route.steps.truncate(index);
                robot.review_at = 0.0;
            }
        }
        for (index, robot) in robots.iter().enumerate() {
            traffic.reservations.reserve(roadmap, RobotId(index), robot);
        }
    }
}
