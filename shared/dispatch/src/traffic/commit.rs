//! Hands the steps that are due to the floor, in their planned order, and learns from those that it refuses.
//!
//! The *floor* is the dispatcher's caller, which judges and commits each step. The *horizon* is the most steps that a robot
//! may have pending. A *typical move* is the median duration of a move.

use super::Pending;
use super::routing::RETRY;
use crate::dispatcher::Dispatcher;
use crate::floor::{Cause, Floor, Refusal};
use crate::ids::RobotId;
use crate::job::BeforeWork;
use crate::roadmap::{Time, Zone};
use crate::route::{Action, Step};

/// A step is due if it starts within the horizon, counted in typical moves. Committed any earlier, it would keep its
/// robot from making way, and other robots out of its place. A robot that drives on without waiting gets its steps so many
/// horizons ahead, so that it need not brake.
const WHILE_DRIVING: Time = 3.0;

impl Dispatcher {
    /// Commits the steps that are due, as many as are `left`. Says whether the routes have to be looked at again.
    pub(crate) fn commit(&mut self, floor: &mut dyn Floor, horizon: usize, left: &mut usize) -> bool {
        let now = self.traffic.now;
        let window = horizon as Time * self.roadmap.step;
        // The robots and resources with a step that is held back. Their later steps have to wait for it.
        let mut is_held = vec![false; self.robots.len()];
        let mut is_awaited = vec![false; self.roadmap.resource_count()];
        let (mut has_worked, mut has_slow_step) = (false, false);
        let steps = self.steps_in_order(now + WHILE_DRIVING * window + self.roadmap.longest_turn);
        for (id, step) in
            Vec::from_iter(steps.iter().map(|&(id, at)| (id, self.robots[id.0].route.steps[at])))
        {
            if *left == 0 {
                break;
            }
            let mut taken = step.link().into_iter().flat_map(|link| self.roadmap.taken(link));
            let is_due = !is_held[id.0]
                && !taken.any(|resource| is_awaited[resource])
                && step.begin() <= self.robots[id.0].ready.max(now + window)
                && floor.takes_steps(id)
                && floor.progress(id).pending() < horizon;
            drop(taken);
            // The recharge that a route has counted on may have left the agenda with its job.
            let robot = &self.robots[id.0];
            if is_due
                && step.link().is_some_and(|link| !self.keeps_reserve(robot, robot.charge, robot.pose, link))
            {
                self.drop_route(id);
                return true;
            }
            match if is_due { self.hand_over(floor, id, step) } else { Err(Refusal::NotYet) } {
                Ok(duration) => {
                    // The routes that wait for a step which takes far longer than was planned may be better off another way.
                    let is_slow = duration > step.action.duration() + RETRY * self.roadmap.step;
                    if is_slow && !std::mem::replace(&mut has_slow_step, true) {
                        self.robots.iter_mut().for_each(|robot| robot.review_at = 0.0);
                        self.traffic.routed_at = None;
                    }
                    has_worked |= step.visit().is_some();
                    // After some work its agenda may be another.
                    is_held[id.0] = step.visit().is_some();
                    *left -= 1;
                }
                Err(Refusal::NotYet) => {
                    is_held[id.0] = true;
                    if let Some(link) = step.link() {
                        let used = self.roadmap.taken(link).chain(self.roadmap.released(link));
                        used.for_each(|resource| is_awaited[resource] = true);
                    }
                }
                Err(refusal) => {
                    self.learn(floor, id, step, refusal);
                    return true;
                }
            }
        }
        has_worked
    }

    /// Commits the first step of a robot's route, and says how long it takes.
    fn hand_over(&mut self, floor: &mut dyn Floor, id: RobotId, step: Step) -> Result<Time, Refusal> {
        let (duration, before) = match step.action {
            Action::Work(visit) => self.work(floor, id, &visit)?,
            Action::Move(link) => {
                let robot = &mut self.robots[id.0];
                let own = robot.route.visits().next().map(|visit| visit.job);
                let cause = Cause { job: own.or(robot.makes_way_for), is_making_way: own.is_none() };
                let duration = floor.drive(id, &link, cause)?;
                robot.place = Some(link.to);
                robot.has_moved = true;
                if own.is_some() {
                    self.traffic.count_entry(link.to);
                }
                if let Some(entry) = cause.job.and_then(|job| self.jobs.get_mut(&job)) {
                    entry.moves += 1;
                }
                (duration, BeforeWork::default())
            }
        };
        let duration = (duration - step.turning / self.robots[id.0].pace).max(0.0);
        self.traffic.reservations.commit(&self.roadmap, id, &step);
        let robot = &mut self.robots[id.0];
        robot.route.steps.remove(0);
        robot.ready = step.end;
        robot.charge = floor.charge(id);
        robot.pose = floor.pose(id);
        self.steps += 1;
        let count = floor.progress(id).committed;
        self.traffic.pending.push(Pending { robot: id, step, duration, count, before });
        Ok(duration)
    }

    /// Clears a robot's route. The routes that have relied on it are cut before any further step is committed.
    pub fn drop_route(&mut self, id: RobotId) {
        self.robots[id.0].route.steps.clear();
        self.robots[id.0].review_at = 0.0;
        self.traffic.invalidate_times();
    }

    /// Drops a robot's route at a refused step, and keeps the next route from repeating the step.
    fn learn(&mut self, floor: &mut dyn Floor, id: RobotId, step: Step, refusal: Refusal) {
        // Routes can only be found from a state that keeps every limit.
        let is_kept = matches!(&refusal, Refusal::Crowded(zone) if self.robots_in(zone) <= zone.capacity);
        let robot = &self.robots[id.0];
        let job = robot.route.visits().next().map(|visit| visit.job).or(robot.makes_way_for);
        self.drop_route(id);
        let robot = &mut self.robots[id.0];
        match (step.action, refusal) {
            // What is learnt here holds for all robots from now on, so the job has lost nothing.
            (Action::Move(_), Refusal::Crowded(zone)) if is_kept => {
                self.roadmap.add_zone(&zone);
                self.has_traffic = true;
                return;
            }
            (Action::Move(_), Refusal::Forbidden(places)) => {
                robot.barred.extend(places.into_iter().map(|place| (place, None)));
            }
            (Action::Move(link), _) => {
                robot.barred.insert((link.to, Some(link.from)));
            }
            (Action::Work(visit), _) => {
                // Another robot's work may make it possible.
                robot.review_at = self.traffic.now + RETRY * self.roadmap.step;
                robot.is_refused = true;
                if !self.can_do(floor, id, &[visit]) {
                    self.give_back(id, &visit);
                }
            }
        }
        if let Some(job) = job {
            self.note_setback(job);
        }
    }

    fn robots_in(&self, zone: &Zone) -> usize {
        self.robots
            .iter()
            .filter(|robot| robot.place.is_some_and(|place| zone.places.contains(&place)))
            .count()
    }
}
