//! New routes for a few robots, by prioritised planning. Resting robots that are in their way join them.
//!
//! A robot that cannot get out of the way in time goes first instead, and the one that has displaced it is planned again.
//! A robot *rests* where its route ends, and is *displaced* if another's route needs that place. All new routes are kept, or
//! none. A *typical move* is the median duration of a move.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::sipp::{DRIVING, Query};
use crate::dispatcher::Dispatcher;
use crate::effort::STATE;
use crate::ids::RobotId;
use crate::roadmap::{Resource, Time};
use crate::route::Route;

/// The searches for one change, beyond one for each robot that it begins with. More untangle denser crowds, and make each
/// failure dearer.
const FURTHER_SEARCHES: usize = 16;
/// In typical moves: the price of displacing a robot, and what each search that it has had already adds to the price. Higher
/// prices mean longer detours, and fewer robots to plan again.
const DISPLACEMENT: Time = 2.0;
const PER_SEARCH: Time = 6.0;
/// A robot's delay counts once more for so many typical moves since its last work. So none is put off for ever.
const AGEING: Time = 100.0;
/// The delay of a more urgent job counts so many times that of the next less urgent one.
const URGENCY: f64 = 8.0;

/// A robot whose route may change.
struct Member {
    before: Route,
    /// How many of its goals the new route has to reach.
    goals: usize,
    searches: usize,
    displaced_by: Option<RobotId>,
}

#[derive(Default)]
struct Negotiation {
    members: BTreeMap<RobotId, Member>,
    /// The members that have no route at the moment, in the order of planning.
    queue: VecDeque<RobotId>,
    keep_clear: BTreeSet<Resource>,
    effort: Cell<usize>,
}

impl Dispatcher {
    /// Gives a robot a route to so many of its goals, if one is found.
    pub(super) fn extend_route(&mut self, id: RobotId, goals: usize) -> bool {
        let mut negotiation = Negotiation::default();
        self.enlist(&mut negotiation, id, None);
        negotiation.members.entry(id).and_modify(|member| member.goals = goals);
        let is_found = self.negotiate(&mut negotiation);
        self.conclude(negotiation, id, is_found);
        is_found
    }

    /// Plans some robots again in this order, and keeps the result if it is better.
    pub(super) fn improve_routes(&mut self, robots: &[RobotId]) {
        let mut negotiation = Negotiation::default();
        for &id in robots {
            self.enlist(&mut negotiation, id, None);
        }
        let is_better =
            self.negotiate(&mut negotiation) && self.gain(&negotiation) > 1e-6 * self.roadmap.step;
        self.conclude(negotiation, robots[0], is_better);
    }

    /// Replaces a robot's route and its reservations. Gives the old route.
    fn set_route(&mut self, id: RobotId, route: Route) -> Route {
        let robot = &mut self.robots[id.0];
        self.traffic.reservations.withdraw(&self.roadmap, id, robot);
        let before = std::mem::replace(&mut robot.route, route);
        self.traffic.reservations.reserve(&self.roadmap, id, robot);
        before
    }

    /// Takes a robot's route away, and has it planned after the others. Until then it rests after its committed steps.
    fn enlist(&mut self, negotiation: &mut Negotiation, id: RobotId, displaced_by: Option<RobotId>) {
        if negotiation.queue.contains(&id) {
            return;
        }
        negotiation.queue.push_back(id);
        let before = self.set_route(id, Route::default());
        let new = || Member { goals: before.visits().count(), before, searches: 0, displaced_by };
        negotiation.members.entry(id).or_insert_with(new).displaced_by = displaced_by;
    }

    /// Says whether every member has got a route. All routes are then valid together.
    fn negotiate(&mut self, negotiation: &mut Negotiation) -> bool {
        for _ in 0..negotiation.queue.len() + FURTHER_SEARCHES {
            let Some(&id) = negotiation.queue.front() else { break };
            let Some(route) = self.search_for(negotiation, id) else {
                let displacer =
                    negotiation.members.get_mut(&id).and_then(|member| member.displaced_by.take());
                let Some(displacer) = displacer.filter(|other| !negotiation.queue.contains(other)) else {
                    return false;
                };
                let needed = self.robots[displacer.0].route.moves().flat_map(|link| self.roadmap.taken(link));
                negotiation.keep_clear = needed.collect();
                self.enlist(negotiation, displacer, None);
                continue;
            };
            negotiation.queue.pop_front();
            negotiation.members.entry(id).and_modify(|member| member.searches += 1);
            self.set_route(id, route);
            for other in self.traffic.reservations.displaced(&self.roadmap, id, &self.robots[id.0]) {
                self.enlist(negotiation, other, Some(id));
            }
        }
        negotiation.queue.is_empty()
    }

    fn search_for(&self, negotiation: &Negotiation, id: RobotId) -> Option<Route> {
        let price_of = |other: RobotId| {
            let searches = negotiation.members.get(&other).map_or(0, |member| member.searches);
            (DISPLACEMENT + PER_SEARCH * searches as Time) * self.roadmap.step
        };
        // The last one to be planned need not keep anything clear.
        let nothing = BTreeSet::new();
        let keep_clear = if negotiation.queue.len() > 1 { &negotiation.keep_clear } else { &nothing };
        let goals = &self.robots[id.0].goals[..negotiation.members[&id].goals];
        self.find_route(&Query {
            robot: id,
            goals,
            price_of: &price_of,
            keep_clear,
            effort: &negotiation.effort,
        })
    }

    /// Keeps the new routes, which were made for the sake of one robot, or goes back to the old ones.
    fn conclude(&mut self, negotiation: Negotiation, initiator: RobotId, is_kept: bool) {
        let job = self.robots[initiator.0].goals.first().map(|visit| visit.job);
        self.traffic.credit -= negotiation.effort.get() as f64;
        self.roadmap.effort.add(STATE * negotiation.effort.get());
        for (id, member) in negotiation.members {
            if !is_kept {
                self.set_route(id, member.before);
            } else if id != initiator && job.is_some() {
                self.robots[id.0].makes_way_for = job;
            }
        }
    }

    /// By how much the members' new routes are better than the old ones.
    fn gain(&self, negotiation: &Negotiation) -> Time {
        let tier_of = |id: &RobotId| self.tier_of(&self.robots[id.0]);
        let tiers = BTreeSet::from_iter(negotiation.members.keys().filter_map(tier_of));
        let gain = |(id, member): (&RobotId, &Member)| {
            let robot = &self.robots[id.0];
            let lower_tiers = tiers.iter().filter(|tier| Some(**tier) < tier_of(id)).count();
            let age = (self.traffic.now - robot.since).max(0.0) / (AGEING * self.roadmap.step);
            let weight = URGENCY.powi(lower_tiers as i32) * (1.0 + age);
            let cost = |route: &Route| {
                let driving: Time = route.moves().map(|link| link.duration * robot.pace).sum();
                let has_moved = route.steps.last().map_or(robot.has_moved, |step| step.link().is_some());
                let last_place = route.moves().next_back().map(|link| link.to).or(robot.place);
                let rest = last_place.filter(|_| has_moved).map_or(0.0, |place| self.price_of_rest(place));
                weight * route.work_ends().last().map_or(0.0, |end| end - robot.ready)
                    + DRIVING * driving
                    + rest
            };
            cost(&member.before) - cost(&robot.route)
        };
        negotiation.members.iter().map(gain).sum()
    }
}
