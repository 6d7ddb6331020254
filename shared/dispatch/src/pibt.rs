//! The next step of each robot that needs one, by priority inheritance with backtracking (PIBT; Okumura et al., Artificial
//! Intelligence 2022).
//!
//! Robots are at the places that their committed steps lead to. One steps only after the one that it pushes has, so the
//! steps are valid one after the other. Unlike in PIBT, robots need not keep pace: one that has enough steps left sits a
//! round out, and is forced out of its way only shortly before it would stand.

use std::cmp::Reverse;

use crate::areas::Census;
use crate::dispatcher::Dispatcher;
use crate::floor::{Cause, Floor};
use crate::ids::{JobId, Place, RobotId};
use crate::job::Tier;
use crate::roadmap::{Area, Link, Time};

/// Bounds the recursion.
const LONGEST_PUSH: usize = 200;
/// A robot is forced out of its way only if it has fewer steps than this pending.
const FORCED_BELOW: usize = 2;
/// A robot that is pushed may have so many more steps pending than the others.
const EXTRA_STEPS: usize = 2;
/// In mean moves: what it costs to make for a place where another robot is, and to retreat along the pusher's own way.
const OCCUPIED: Time = 0.5;
const IN_THE_WAY: Time = 2.0;
/// More than any way round.
const LAST_RESORT: Time = 1e4;

/// Greater goes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Priority {
    state: State,
    tier: Option<Tier>,
    since: Reverse<u64>,
    robot: RobotId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    /// It has no way to go.
    Idle,
    /// An area on its way is full, and it must not keep those inside from leaving.
    Waiting,
    Driving,
    /// It has been sent out of an area.
    Escaping,
}

/// On whose behalf a robot moves.
#[derive(Clone, Copy)]
struct Push {
    priority: Priority,
    job: JobId,
    /// How many robots push it.
    depth: usize,
    /// The place of the last of them.
    from: Option<Place>,
}

struct Round<'a> {
    dispatcher: &'a mut Dispatcher,
    floor: &'a mut dyn Floor,
    horizon: usize,
    census: Census,
    /// By robot.
    priorities: Vec<Priority>,
    /// By robot: whether it has had its turn, or is having it.
    is_decided: Vec<bool>,
}

impl Dispatcher {
    /// Gives a step to each robot that has fewer than `horizon` pending. Says whether anything has changed.
    pub(crate) fn round(&mut self, floor: &mut dyn Floor, horizon: usize) -> bool {
        let before = self.steps;
        for robot in self.all_robots() {
            self.restrict(robot, floor.restricted_graph(robot));
        }
        let mut priorities = Vec::from_iter(self.all_robots().map(|robot| self.guide(robot)));
        let mut census = self.census(|robot| priorities[robot.0].state != State::Idle);
        let mut order =
            Vec::from_iter(priorities.iter().copied().filter(|priority| priority.state != State::Idle));
        order.sort_unstable_by_key(|&priority| Reverse(priority));
        for priority in order.iter_mut().filter(|priority| priority.state == State::Driving) {
            if self.admit(&mut census, priority.robot, |robot| priorities[robot.0].state == State::Idle) {
                // Waiting for its turn is no stall.
                self.robots[priority.robot.0].closest.iter_mut().for_each(|closest| closest.1 = self.steps);
                priority.state = State::Waiting;
                priorities[priority.robot.0] = *priority;
            }
        }
        order.sort_by_key(|&priority| Reverse(priority));
        let is_decided = vec![false; priorities.len()];
        let mut round = Round { dispatcher: self, floor, horizon, census, priorities, is_decided };
        for priority in order {
            let is_due = round.pending(priority.robot) < horizon;
            if let Some(job) = round.dispatcher.robots[priority.robot.0].cause().filter(|_| is_due) {
                round.turn(priority.robot, Push { priority, job, depth: 0, from: None });
            }
        }
        self.steps > before
    }

    /// Keeps a robot to the lanes for its load. If those do not lead to its target, it is left to stall.
    fn restrict(&mut self, id: RobotId, restricted: Option<usize>) {
        let robot = &mut self.robots[id.0];
        let leads_there =
            |graph: &usize| self.roadmap.distance(*graph, robot.place, robot.target()).is_finite();
        let graph = restricted.filter(leads_there).unwrap_or(robot.graph);
        if graph != robot.open_graph {
            robot.open_graph = graph;
            robot.closest = None;
            if let Some(guide) = robot.guide.take() {
                self.flows.withdraw(&guide);
                robot.permit = None;
            }
        }
    }

    /// Brings a robot's guide up to date, and gives its priority.
    fn guide(&mut self, id: RobotId) -> Priority {
        self.check_escape(id);
        let robot = &mut self.robots[id.0];
        let mut target = robot.target().filter(|_| robot.duty.moves());
        let mut distance = self.roadmap.distance(robot.open_graph, robot.place, target);
        // One whose own target is out of reach still has to make way.
        if let Some(escape) = robot.escape.filter(|_| distance.is_infinite()) {
            target = Some(escape.exit);
            distance = self.roadmap.distance(robot.open_graph, robot.place, target);
        }
        if let Some(old) = robot.guide.take_if(|guide| target.is_none_or(|target| !guide.is_current(target)))
        {
            self.flows.withdraw(&old);
            if target != Some(old.target) {
                robot.closest = None;
                robot.permit = None;
            }
        }
        if let (None, Some(place), Some(target)) = (&robot.guide, robot.place, target) {
            robot.guide = Some(self.flows.announce(&self.roadmap, robot.open_graph, place, target));
        }
        let state = match robot.escape {
            _ if robot.cause().is_none() || !robot.duty.moves() || distance.is_infinite() => State::Idle,
            Some(_) => State::Escaping,
            None => State::Driving,
        };
        if state == State::Idle {
            robot.since = self.steps;
            robot.closest = None;
        } else if robot.closest.is_none_or(|(least, _)| distance < least) {
            robot.closest = Some((distance, self.steps));
        }
        let robot = &self.robots[id.0];
        Priority { state, tier: self.tier_of(robot), since: Reverse(robot.since), robot: id }
    }
}

impl Round<'_> {
    fn pending(&self, robot: RobotId) -> usize {
        self.floor.progress(robot).pending()
    }

    fn is_idle(&self, robot: RobotId) -> bool {
        self.priorities[robot.0].state == State::Idle
    }

    fn can_move(&self, robot: RobotId) -> bool {
        !self.is_decided[robot.0]
            && self.dispatcher.robots[robot.0].duty.moves()
            && self.floor.takes_steps(robot)
            && self.pending(robot) < self.horizon + EXTRA_STEPS
    }

    /// Whether a robot that is pushed has to take any move, and not only one that it would take anyway.
    fn must_leave(&self, id: RobotId, push: Push) -> bool {
        let is_outranked = push.priority.state >= State::Driving && self.priorities[id.0] < push.priority;
        push.depth > 0 && (self.is_idle(id) || is_outranked && self.pending(id) < FORCED_BELOW)
    }

    /// Gives a robot its turn. Says whether it has left its place.
    fn turn(&mut self, id: RobotId, push: Push) -> bool {
        if push.depth > LONGEST_PUSH || !self.can_move(id) {
            return false;
        }
        self.is_decided[id.0] = true;
        let robot = &self.dispatcher.robots[id.0];
        let has_arrived =
            !self.is_idle(id) && robot.target().is_none_or(|target| Some(target) == robot.place);
        let place = robot.place;
        if has_arrived && self.dispatcher.work(self.floor, id) {
            return false;
        }
        let Some(place) = place else { return false };
        let must_leave = self.must_leave(id, push);
        let options = self.options(id, place, push);
        if must_leave && options.iter().all(|link| self.full_zone(id, link).is_some()) {
            let pocket = self.dispatcher.roadmap.pockets.around(place).next();
            self.dispatcher.send_out(id, pocket.map_or(Area::Place(place), Area::Pocket), push.job);
        }
        for link in &options {
            let advances = self.advances(id, link);
            if advances && let Some(zone) = self.full_zone(id, link) {
                self.make_room(zone, link.from, push);
            }
            let is_allowed = match self.dispatcher.full_area(&self.census, id, link) {
                None => must_leave || advances,
                Some(area) if advances && !must_leave => self.wait_for(id, area, push.job),
                Some(area) => must_leave && matches!(area, Area::Pocket(_)),
            };
            if is_allowed && self.step(id, link, push) {
                return true;
            }
        }
        // A robot that stays may still have to make way for another one.
        self.is_decided[id.0] =
            must_leave || push.depth == 0 && self.priorities[id.0].state != State::Waiting;
        false
    }

    fn full_zone(&self, id: RobotId, link: &Link) -> Option<Area> {
        self.dispatcher.full_area(&self.census, id, link).filter(|area| matches!(area, Area::Zone(_)))
    }

    /// Lets the robots in a zone go on first, with the priority of the one that waits at this place. Those that are idle,
    /// or outranked and stuck, are sent out by another way.
    fn make_room(&mut self, zone: Area, waits_at: Place, push: Push) {
        for other in self.dispatcher.robots_in(zone) {
            let steps = self.dispatcher.steps;
            let gives_way = self.is_idle(other) || {
                if self.priorities[other.0].state != State::Waiting {
                    self.turn(other, Push { depth: 0, from: Some(waits_at), ..push });
                }
                let is_stuck = self.dispatcher.steps == steps && self.pending(other) < FORCED_BELOW;
                is_stuck && self.priorities[other.0] < push.priority
            };
            if gives_way && self.dispatcher.robots[other.0].duty.moves() {
                self.dispatcher.send_back(other, zone, push.job, waits_at);
            }
        }
    }

    /// Has a robot wait outside a full area, which the idle robots leave. One that escapes itself goes in if it can.
    fn wait_for(&mut self, id: RobotId, area: Area, job: JobId) -> bool {
        if self.priorities[id.0].state == State::Escaping && matches!(area, Area::Pocket(_)) {
            return true;
        }
        self.priorities[id.0].state = State::Waiting;
        let priorities = &self.priorities;
        self.dispatcher.clear(area, job, |robot| priorities[robot.0].state == State::Idle);
        false
    }

    /// What is left of a robot's way from a place; 0 everywhere if it is idle.
    fn cost_to_go(&self, robot: RobotId, place: Place) -> Time {
        let guide = self.dispatcher.robots[robot.0].guide.as_ref().filter(|_| !self.is_idle(robot));
        guide.map_or(0.0, |guide| guide.costs[place])
    }

    fn advances(&self, robot: RobotId, link: &Link) -> bool {
        self.cost_to_go(robot, link.to) < self.cost_to_go(robot, link.from)
    }

    /// A robot's moves, the best first.
    fn options(&mut self, id: RobotId, place: Place, push: Push) -> Vec<Link> {
        let dispatcher = &*self.dispatcher;
        let moves = dispatcher.roadmap.moves(dispatcher.robots[id.0].open_graph, place);
        let moves =
            moves.filter(|link| Some(link.to) != push.from && dispatcher.keeps_reserve(self.floor, id, link));
        let mut options = Vec::from_iter(moves.map(|link| (self.cost(id, link, push), *link)));
        self.dispatcher.random.shuffle(&mut options);
        options.sort_by(|a, b| a.0.total_cmp(&b.0));
        options.into_iter().map(|(_, link)| link).collect()
    }

    /// What it costs to go on by this move. An idle robot looks for a quiet place.
    fn cost(&self, id: RobotId, link: &Link, push: Push) -> Time {
        let Dispatcher { roadmap, flows, .. } = &*self.dispatcher;
        let mut moves = self.wait(id, link.to);
        if self.is_idle(id) {
            moves += flows.through(link.to) as Time;
        }
        if self.dispatcher.full_area(&self.census, id, link).is_some() {
            moves += LAST_RESORT;
        }
        if !self.advances(id, link) && self.advances(push.priority.robot, link) {
            let is_dead_end = roadmap
                .moves(self.dispatcher.robots[id.0].open_graph, link.to)
                .all(|next| next.to == link.from);
            let is_trap = is_dead_end || roadmap.entered(link.from, link.to).next().is_some();
            moves += if is_trap { LAST_RESORT } else { IN_THE_WAY };
        }
        moves * roadmap.step + flows.cost(roadmap, link) + self.cost_to_go(id, link.to)
    }

    /// For about how many moves a robot would wait until a place is free.
    fn wait(&self, id: RobotId, place: Place) -> Time {
        let Dispatcher { roadmap, occupants, departures, .. } = &*self.dispatcher;
        let until = |steps: usize| steps.saturating_sub(self.pending(id)) as Time;
        match (occupants[place].first(), departures[place]) {
            (Some(&other), _) if self.is_full(place) => until(self.pending(other) + 1) + OCCUPIED,
            (_, Some((other, count))) if roadmap.capacity(place) == 1 => {
                until(count.saturating_sub(self.floor.progress(other).done))
            }
            _ => 0.0,
        }
    }

    fn is_full(&self, place: Place) -> bool {
        self.dispatcher.occupants[place].len() >= self.dispatcher.roadmap.capacity(place)
    }

    /// Commits a move, after pushing a robot from its target if that is full.
    fn step(&mut self, id: RobotId, link: &Link, push: Push) -> bool {
        if self.is_full(link.to) {
            let push = Push { depth: push.depth + 1, from: Some(link.from), ..push };
            if !self.dispatcher.occupants[link.to].clone().into_iter().any(|other| self.turn(other, push)) {
                return false;
            }
        }
        let has_work = !self.is_idle(id);
        let own = self.dispatcher.agenda(id).first().filter(|_| has_work).map(|visit| visit.job);
        let cause = Cause { job: own.unwrap_or(push.job), is_making_way: own.is_none() };
        if self.is_full(link.to) || !self.floor.drive(id, link, cause) {
            return false;
        }
        let dispatcher = &mut *self.dispatcher;
        dispatcher.count(&mut self.census, id, has_work, -1);
        dispatcher.steps += 1;
        dispatcher.occupants[link.from].retain(|&other| other != id);
        dispatcher.occupants[link.to].push(id);
        dispatcher.departures[link.from] = Some((id, self.floor.progress(id).committed));
        let robot = &mut dispatcher.robots[id.0];
        robot.place = Some(link.to);
        robot.recharged_at = None;
        robot.guide.iter_mut().for_each(|guide| guide.age += 1);
        dispatcher.count(&mut self.census, id, has_work, 1);
        true
    }
}
