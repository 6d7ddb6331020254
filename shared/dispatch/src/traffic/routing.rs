//! Which robots get new routes, and when.
//!
//! A robot without a route stays where it is and is displaced like an idle one, so a narrow part lets in only those that
//! get through. A delayed robot is planned again together with some that delay it, which is a large neighbourhood search
//! (Li, Chen, Harabor, Stuckey and Koenig, IJCAI 2021).
//!
//! A robot's *goals* are the first visits of its agenda, which its route has to reach. Its *rivals* are the robots that delay
//! it. A *typical move* is the median duration of a move.

use std::cmp::Reverse;

use crate::dispatcher::{CROWD, Dispatcher};
use crate::floor::Floor;
use crate::ids::{Place, RobotId};
use crate::job::{Obstruction, Purpose, Visit};
use crate::roadmap::{Link, Resource, Time};
use crate::robot::Robot;
use crate::route::{Action, Route, Step};

/// The most visits in a route. More foresee traffic further ahead, and make each search longer.
const MOST_GOALS: usize = 3;
/// In typical moves: how often the routes are looked at. Each look goes through every robot; a longer interval leaves the
/// times stale for longer.
const INTERVAL: Time = 0.5;
/// In typical moves: how often a route is looked at again, and how soon a robot without one tries again. Shorter intervals
/// use gaps sooner, and cost more searches.
const REVIEW: Time = 4.0;
pub(super) const RETRY: Time = 3.0;
/// In typical moves: for how long a robot waits for a gap before the others are moved for it, which holds them all up.
const PATIENCE: Time = 12.0;
/// A smaller delay, in typical moves, is not worth a search.
const NOTABLE: Time = 1.5;
/// How many groups are tried for a delayed robot, and the most other robots in one. Higher values remove more delay,
/// and take more searches.
const GROUPS: usize = 4;
const MOST_RIVALS: usize = 4;
/// The states that searches may expand in the time of a typical move, and for how many moves they can be saved up. Beyond that,
/// routes are found but not improved: a large team then loses a little to traffic, and not much more by waiting for its steps.
const CREDIT_PER_MOVE: f64 = 40_000.0;
const CREDIT_PER_MOVE_IN_CROWD: f64 = 15_000.0;
const SAVED_MOVES: f64 = 3.0;

impl Dispatcher {
    /// Routing goes through every robot, so it is not done each time that a step ends.
    pub(crate) fn needs_routing(&self) -> bool {
        let is_old = |time| self.traffic.now >= time + INTERVAL * self.roadmap.step;
        self.traffic.routed_at.is_none_or(is_old) || self.traffic.is_behind() || self.is_quiet()
    }

    /// While no step is about to end, waiting brings nothing, and the time does not advance.
    pub(super) fn is_quiet(&self) -> bool {
        let soon = self.traffic.now + PATIENCE * self.roadmap.step;
        self.traffic.pending.iter().all(|pending| pending.step.end > soon)
    }

    /// Brings the routes into line with the agendas, and improves those that are due. No robot's review begins once the
    /// `allowance` is spent.
    pub(crate) fn route(&mut self, floor: &dyn Floor, allowance: usize) {
        let mut order = Vec::from_iter(self.all_robots());
        for &id in &order {
            self.set_goals(id, floor.restricted_graph(id));
            self.robots[id.0].keeps_fallback = self.can_keep_fallback(&self.robots[id.0]);
        }
        order.sort_by_cached_key(|id| {
            let robot = &self.robots[id.0];
            // One that needs charge may be unable to make way for the others.
            (!robot.is_recharging(), Reverse(self.tier_of(robot)), robot.since.to_bits())
        });
        self.traffic.routed_at = Some(self.traffic.now);
        let is_quiet = self.is_quiet();
        let traffic = &mut self.traffic;
        let moves =
            (traffic.now - std::mem::replace(&mut traffic.credited_at, traffic.now)) / self.roadmap.step;
        let per_move = if self.robots.len() < CROWD { CREDIT_PER_MOVE } else { CREDIT_PER_MOVE_IN_CROWD };
        traffic.credit = (traffic.credit.max(0.0) + per_move * moves).min(SAVED_MOVES * per_move);
        self.roadmap.effort.allow(allowance);
        self.drop_stale_moves();
        let mut reviewed = self.traffic.reviewed.take().unwrap_or_default();
        for id in order {
            let robot = &self.robots[id.0];
            let is_due =
                robot.review_at <= self.traffic.now || is_quiet && robot.lacks_route() && !robot.is_refused;
            if !is_due || reviewed.contains(&id) {
                continue;
            }
            if !self.roadmap.effort.is_exhausted() {
                self.review(floor, id, is_quiet);
                reviewed.insert(id);
            } else if robot.lacks_route() {
                // A better route can wait for the usual time, but a first one is worth a further call.
                self.traffic.reviewed = Some(reviewed);
                return;
            }
        }
    }

    fn set_goals(&mut self, id: RobotId, restricted: Option<usize>) {
        let robot = &self.robots[id.0];
        // If the lanes for its load do not lead to its target, it is refused on the way and its job stalls.
        let leads_there =
            |graph: &usize| self.roadmap.distance(*graph, robot.place, robot.target()).is_finite();
        let open_graph = restricted.filter(leads_there).unwrap_or(robot.graph);
        // Work may change which lanes it can take.
        let most = if restricted.is_some() { 1 } else { MOST_GOALS };
        let count =
            (1..=most.min(robot.agenda.len())).take_while(|&count| self.can_plan_for(robot, count)).count();
        let robot = &mut self.robots[id.0];
        if robot.goals != robot.agenda[..count] {
            let is_rest_of_route = robot.route.visits().eq(&robot.agenda[..count]);
            robot.goals = robot.agenda[..count].to_vec();
            robot.route.keep_visits(&robot.goals);
            if !is_rest_of_route {
                robot.review_at = 0.0;
            }
        }
        robot.open_graph = open_graph;
        if robot.goals.is_empty() {
            robot.since = self.traffic.now;
            robot.waits_since = None;
        }
    }

    /// Whether a robot's route should go on to the last of so many visits.
    fn can_plan_for(&self, robot: &Robot, count: usize) -> bool {
        let visits = &robot.agenda[..count];
        // A later job may need a recharge first, which is decided when its turn comes.
        let has_charge = count == 1
            || visits[0].purpose == Purpose::Recharge && visits[count - 1].job == visits[0].job
            || self.energy_for(robot, robot.place, visits.iter().map(|visit| &visit.stop)) <= robot.charge;
        // The load's own visits are void once it is set down.
        let is_void = visits[..count - 1].iter().any(|visit| visit.purpose == Purpose::SetDown);
        robot.duty.moves() && has_charge && !is_void && self.travel(robot, robot.place, visits).0.is_finite()
    }

    fn review(&mut self, floor: &dyn Floor, id: RobotId, is_quiet: bool) {
        let now = self.traffic.now;
        let robot = &mut self.robots[id.0];
        robot.review_at = now + REVIEW * self.roadmap.step;
        robot.is_refused = false;
        let (reached, wanted) = (robot.route.visits().count(), robot.goals.len());
        if robot.place.is_none() {
            return self.work_in_place(id);
        }
        let is_new = (reached + 1..=wanted).rev().any(|goals| self.extend_route(id, goals));
        if !is_new && reached == 0 && wanted > 0 {
            let robot = &self.robots[id.0];
            // A robot that is too low to make way holds up the others for as long as it waits.
            let is_urgent = is_quiet || robot.place.is_some_and(|at| self.is_low(robot, at, robot.charge));
            let robot = &mut self.robots[id.0];
            robot.review_at = now + RETRY * self.roadmap.step;
            let waited = now - *robot.waits_since.get_or_insert(now);
            if waited < PATIENCE * self.roadmap.step && !is_urgent || !self.force_way(floor, id) {
                return;
            }
        }
        let robot = &mut self.robots[id.0];
        robot.waits_since = None;
        if let Some(entry) = robot.goals.first().and_then(|visit| self.jobs.get_mut(&visit.job)) {
            entry.obstruction = None;
        }
        if self.traffic.credit <= 0.0 || self.roadmap.effort.is_exhausted() {
            return;
        }
        if !is_new && self.has_slack(id) {
            self.improve_routes(&[id]);
        }
        for attempt in 0..GROUPS {
            let rivals = self.rivals(id, attempt);
            if rivals.is_empty() || self.roadmap.effort.is_exhausted() {
                break;
            }
            self.improve_routes(&[&[id], &rivals[..]].concat());
        }
    }

    /// The route of a robot that is not on the map, such as a fixed arm.
    fn work_in_place(&mut self, id: RobotId) {
        let robot = &mut self.robots[id.0];
        let mut end = robot.ready;
        let step = |visit: &Visit| {
            let start = end;
            end += visit.stop.duration * robot.pace;
            Step::new(Action::Work(*visit), start, end)
        };
        robot.route = Route { steps: robot.goals.iter().map(step).collect() };
    }

    /// Has the other robots make way, after their routes, for one to reach its next goal. Says whether they can.
    fn force_way(&mut self, floor: &dyn Floor, id: RobotId) -> bool {
        let goal = self.robots[id.0].goals[0];
        let Some(target) = goal.stop.place.or(self.robots[id.0].last_place()) else { return false };
        let moves = self.pebble_motion(id, target);
        let wanted = moves.clone().or_else(|| self.pebble_motion_without_batteries(id, target));
        if wanted.is_some_and(|moves| self.recharge_before(&moves)) {
            self.note_change();
            return false;
        }
        let Some(moves) = moves.or_else(|| self.pebble_motion_without_fallback(id, target)) else {
            let obstruction = Obstruction { robot: id, target, blockers: self.blockers(id, target) };
            self.jobs.entry(goal.job).and_modify(|entry| entry.obstruction = Some(obstruction));
            self.note_setback(goal.job);
            self.give_back(id, &goal);
            // What it was refused may be possible by the next try.
            self.robots[id.0].barred.clear();
            // A charger to which no way can be made is not available.
            self.robots[id.0].charger = None;
            return false;
        };
        let ends = self.robots.iter().map(|robot| robot.route.steps.last().map_or(robot.ready, |it| it.end));
        let mut time = ends.fold(0.0, Time::max);
        let actions = moves.into_iter().map(|(robot, link)| (robot, Action::Move(link)));
        // These times only give the order. Each step is then moved to the earliest time that the order allows.
        for (mover, action) in actions.chain([(id, Action::Work(goal))]) {
            let robot = &mut self.robots[mover.0];
            robot.route.steps.push(Step::new(action, time, time + self.roadmap.step));
            robot.makes_way_for = Some(goal.job);
            time += self.roadmap.step;
        }
        self.retime(floor);
        true
    }

    /// The moves for a way on which robots use up their fallback allowance. Those that take part give it up.
    fn pebble_motion_without_fallback(&mut self, id: RobotId, target: Place) -> Option<Vec<(RobotId, Link)>> {
        let keeping = Vec::from_iter(self.all_robots().filter(|it| self.robots[it.0].keeps_fallback));
        keeping.first()?;
        keeping.iter().for_each(|it| self.robots[it.0].keeps_fallback = false);
        let moves = self.pebble_motion(id, target);
        for other in keeping {
            let takes_part = moves.iter().flatten().any(|(mover, _)| *mover == other);
            let robot = &mut self.robots[other.0];
            (robot.keeps_fallback, robot.waives_fallback) = (!takes_part, takes_part);
        }
        moves
    }

    /// By how much traffic delays the last of so many visits on a robot's agenda, as far as its route tells.
    pub(crate) fn delay(&self, robot: &Robot, visits: usize) -> Time {
        let planned = robot.route.visits().zip(&robot.agenda[..visits.min(robot.agenda.len())]);
        let count = planned.take_while(|(own, visit)| own == visit).count();
        let Some(end) = robot.route.work_ends().take(count).last() else { return 0.0 };
        let steps = robot.route.steps.iter().take_while(|step| step.end <= end);
        let turning: Time = steps.map(|step| step.turning).sum();
        (end - robot.ready - turning - self.travel(robot, robot.place, &robot.agenda[..count]).0).max(0.0)
    }

    fn is_delayed(&self, id: RobotId) -> bool {
        self.delay(&self.robots[id.0], MOST_GOALS) >= NOTABLE * self.roadmap.step
    }

    /// Whether a robot is delayed or makes way, the reason for which may have gone.
    fn has_slack(&self, id: RobotId) -> bool {
        self.is_delayed(id) || self.robots[id.0].route.steps.last().is_some_and(|step| step.link().is_some())
    }

    /// A few of the robots that a delayed one waits for, or would meet on its shortest way.
    fn rivals(&mut self, id: RobotId, attempt: usize) -> Vec<RobotId> {
        if !self.is_delayed(id) {
            return Vec::new();
        }
        let robot = &self.robots[id.0];
        let roadmap = &self.roadmap;
        let mut rivals = Vec::new();
        let mut meet = |place: Place, lane: Option<Resource>, from: Time, until: Time| {
            for resource in roadmap.resources(place).iter().copied().chain(lane) {
                let all = self.traffic.reservations.of(resource).iter();
                for other in all.filter(|it| it.from < until && from < it.until).filter_map(|it| it.robot) {
                    if other != id && !rivals.contains(&other) && !self.robots[other.0].route.steps.is_empty()
                    {
                        rivals.push(other);
                    }
                }
            }
        };
        let (mut time, mut place) = (robot.ready, robot.place);
        for Visit { stop, .. } in robot.route.visits() {
            let Some((from, to)) = place.zip(stop.place) else { continue };
            for link in &roadmap.path(robot.open_graph, from, to) {
                let duration = link.duration * robot.pace;
                meet(link.to, roadmap.lane(link), time, time + duration + roadmap.step);
                time += duration;
            }
            meet(to, None, time, time + stop.duration * robot.pace + roadmap.step);
            time += stop.duration * robot.pace;
            place = Some(to);
        }
        let mut time = robot.ready;
        for step in &robot.route.steps {
            if let Some(link) = step.link().filter(|_| time < step.begin()) {
                meet(link.to, roadmap.lane(link), time, step.start);
            }
            time = step.end;
        }
        // The first ones that it meets are the surest cause.
        if attempt > 0 {
            self.random.shuffle(&mut rivals);
        }
        rivals.truncate(if attempt == 0 { MOST_RIVALS } else { 1 + self.random.below(MOST_RIVALS) });
        rivals
    }
}
