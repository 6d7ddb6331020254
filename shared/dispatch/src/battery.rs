//! What a robot needs of its battery, by the levels of [`lamma_roadmap::energy`], and the reserve that no move may touch.

use lamma_roadmap::Pose;
use lamma_roadmap::energy::{self, covers};

use crate::dispatcher::Dispatcher;
use crate::ids::{Place, RobotId};
use crate::job::{Purpose, Stop, Visit};
use crate::reserves::Reserves;
use crate::roadmap::{Battery, Link, Time};
use crate::robot::Robot;
use crate::route::Action;

/// The charge that a robot is to have at a place.
#[derive(Clone, Copy, Debug, Default)]
pub struct Levels {
    /// For the way to the nearest charger that works.
    pub reserve: f64,
    /// The same with the fallback allowance.
    pub with_fallback: f64,
    /// What work leaves it beyond that, to get out of a jam.
    pub margin: f64,
}

impl Dispatcher {
    pub(crate) fn battery(&self, robot: &Robot) -> Option<&Battery> {
        self.roadmap.graphs[robot.graph].battery.as_ref()
    }

    /// A robot's charge with a full battery.
    pub(crate) fn range(&self, robot: &Robot) -> f64 {
        robot.range.or(self.battery(robot).map(|battery| battery.range)).unwrap_or(f64::INFINITY)
    }

    /// The reserves for the chargers that work. A robot that reaches none keeps what it will need after the repair.
    pub(crate) fn bare_reserves(&self, robot: &Robot) -> &Reserves {
        let graph = &self.roadmap.graphs[robot.graph];
        let present = graph.present_reserves.as_ref().filter(|reserves| self.may_reach(robot, reserves));
        present.unwrap_or(&graph.usual_reserves)
    }

    /// Whether a robot has these reserves. One that is not sure to reach any charger may try with less.
    fn may_reach(&self, robot: &Robot, reserves: &Reserves) -> bool {
        let Some(place) = robot.place else { return false };
        let [way, nearest] =
            [reserves, &self.roadmap.graphs[robot.graph].usual_reserves].map(|it| it.at(place, robot.pose));
        covers(robot.charge, way)
            || !covers(robot.charge, nearest) && self.roadmap.policy.may_reach(robot.charge, way)
    }

    /// The reserves that work should leave a robot.
    pub(crate) fn wanted_reserves(&self, robot: &Robot) -> &Reserves {
        self.roadmap.graphs[robot.graph]
            .fallback_reserves
            .as_ref()
            .unwrap_or_else(|| self.bare_reserves(robot))
    }

    /// The reserves that its moves have to keep.
    fn reserves(&self, robot: &Robot) -> &Reserves {
        if robot.keeps_fallback { self.wanted_reserves(robot) } else { self.bare_reserves(robot) }
    }

    /// What a robot with a battery is to have at a place, if it needs no turn there.
    pub fn levels(&self, robot: RobotId, place: Place) -> Levels {
        let robot = &self.robots[robot.0];
        if self.battery(robot).is_none() {
            return Levels::default();
        }
        let at = |reserves: &Reserves| reserves.at(place, lamma_roadmap::ANY_POSE);
        let margin = self.margin(robot);
        Levels {
            reserve: at(self.bare_reserves(robot)),
            with_fallback: at(self.wanted_reserves(robot)),
            margin,
        }
    }

    /// Whether a robot can get to a charger that works.
    pub(crate) fn has_charger(&self, robot: &Robot) -> bool {
        let graph = &self.roadmap.graphs[robot.graph];
        let Some(battery) = &graph.battery else { return true };
        let is_open = |&charger: &Option<Place>| {
            charger.is_none_or(|place| self.roadmap.closed.is_reliable(place))
                && self.roadmap.energy(robot.graph, robot.place, charger).is_finite()
        };
        let reserves = graph.present_reserves.as_ref().unwrap_or(&graph.usual_reserves);
        (robot.place.is_none() || self.may_reach(robot, reserves)) && battery.chargers.iter().any(is_open)
    }

    /// Whether a robot cannot recharge before a charger is repaired.
    pub(crate) fn awaits_repair(&self, robot: &Robot) -> bool {
        let is_out = |&place: &Place| !self.roadmap.closed.is_reliable(place);
        self.battery(robot).is_some_and(|it| it.chargers.iter().flatten().any(is_out))
            && !self.has_charger(robot)
    }

    /// Whether the charge is enough for the fallback allowance all along a robot's goals. If not, the allowance is dropped.
    pub(crate) fn can_keep_fallback(&self, robot: &Robot) -> bool {
        let Some((reserves, mut place)) =
            self.roadmap.graphs[robot.graph].fallback_reserves.as_ref().zip(robot.place)
        else {
            return false;
        };
        let mut charge = robot.charge;
        let mut is_kept = !robot.waives_fallback && covers(charge, reserves.at(place, robot.pose));
        for visit in &robot.goals {
            charge -= self.roadmap.energy(robot.graph, Some(place), visit.stop.place);
            place = visit.stop.place.unwrap_or(place);
            is_kept &= covers(charge, reserves.in_worst_pose(place));
            charge = self.charge_after(robot, charge, visit);
        }
        is_kept
    }

    /// Whether a robot with this charge and pose can still reach a charger after a move, or at least gets closer to one.
    pub(crate) fn keeps_reserve(&self, robot: &Robot, charge: f64, pose: Pose, link: &Link) -> bool {
        if self.battery(robot).is_none() {
            return true;
        }
        let Some(turn) = self.roadmap.turn(robot.graph, link, pose) else { return true };
        let reserves = self.reserves(robot);
        let (before, after) = (reserves.at(link.from, pose), reserves.at(link.to, turn.arrival));
        energy::keeps_reserve(charge, turn.energy + link.energy, before, after)
    }

    /// A robot's [jam margin](energy::jam_margin).
    pub(crate) fn margin(&self, robot: &Robot) -> f64 {
        if self.battery(robot).is_none() || !self.has_traffic {
            return 0.0;
        }
        let typical = self.roadmap.graphs[robot.graph].typical_energy;
        energy::jam_margin(typical, self.roadmap.longest_dead_end, self.range(robot))
    }

    /// Whether a robot with this charge at a place has used some of its margin.
    pub(crate) fn is_low(&self, robot: &Robot, place: Place, charge: f64) -> bool {
        self.battery(robot).is_some()
            && !covers(charge, self.reserves(robot).in_worst_pose(place) + self.margin(robot))
    }

    /// The [charge](energy::idle_level) below which a robot without work at a place goes to recharge.
    pub(crate) fn idle_level(&self, robot: &Robot, place: Option<Place>) -> f64 {
        let Some(place) = self.battery(robot).and(place) else { return 0.0 };
        let working_level = self.wanted_reserves(robot).in_worst_pose(place) + self.margin(robot);
        let full = self.range(robot);
        let usual = if full.is_finite() { full } else { robot.limits.usual.max(working_level) };
        energy::idle_level(working_level, usual, full)
    }

    /// Whether a robot with this charge at a place reaches no charger, even if all work and it uses only what the model says.
    pub fn is_stranded(&self, id: RobotId, place: Place, charge: f64) -> bool {
        let robot = &self.robots[id.0];
        let way = |_| self.roadmap.graphs[robot.graph].usual_reserves.at(place, lamma_roadmap::ANY_POSE);
        self.battery(robot)
            .map(way)
            .is_some_and(|way| way > 0.0 && !self.roadmap.policy.may_reach(charge, way))
    }

    pub(crate) fn charge_after_route(&self, robot: &Robot) -> f64 {
        robot.route.steps.iter().fold(robot.charge, |charge, step| match &step.action {
            Action::Move(link) => charge - link.energy,
            Action::Work(visit) => self.charge_after(robot, charge, visit),
        })
    }

    /// What a robot has left after a visit's work.
    pub(crate) fn charge_after(&self, robot: &Robot, charge: f64, visit: &Visit) -> f64 {
        match self.battery(robot) {
            Some(_) if visit.purpose == Purpose::Recharge => self.range(robot).max(charge),
            _ => charge - visit.stop.energy,
        }
    }

    /// What a robot has left after its whole agenda, without traffic.
    pub(crate) fn final_charge(&self, robot: &Robot) -> f64 {
        let mut charge = robot.charge;
        let mut place = robot.place;
        for visit in robot.agenda.iter().filter(|_| self.battery(robot).is_some()) {
            charge -= self.roadmap.energy(robot.graph, place, visit.stop.place);
            charge = self.charge_after(robot, charge, visit);
            place = visit.stop.place.or(place);
        }
        charge
    }

    /// What some stops and the shortest ways through them take, and where they end.
    fn way<'a>(
        &self,
        robot: &Robot,
        from: Option<Place>,
        stops: impl Iterator<Item = &'a Stop>,
    ) -> (f64, Option<Place>) {
        let mut energy = 0.0;
        let mut place = from;
        for stop in stops {
            energy += self.roadmap.energy(robot.graph, place, stop.place) + stop.energy;
            place = stop.place.or(place);
        }
        (energy, place)
    }

    /// What a robot should have for some stops in traffic, and for its working level afterwards.
    pub(crate) fn energy_for<'a>(
        &self,
        robot: &Robot,
        from: Option<Place>,
        stops: impl Iterator<Item = &'a Stop>,
    ) -> f64 {
        if self.battery(robot).is_none() {
            return 0.0;
        }
        let reserves = self.wanted_reserves(robot);
        let (way, last) = self.way(robot, from, stops);
        let least = way + reserves.on_arrival(last);
        let typical = self.roadmap.graphs[robot.graph].typical_energy;
        let spare = self.roadmap.policy.traffic_spare(way, typical, self.range(robot));
        let needed = least + if self.has_traffic { spare } else { 0.0 };
        // Work on the way to a charger leaves as much to spare as going there at once.
        if from.is_none() || way > 0.0 && covers(reserves.on_arrival(from), least) {
            return needed;
        }
        // With a battery that lasts for few jobs, the margin would send it to a charger before each.
        (needed + self.margin(robot)).min(needed.max(energy::ample(self.range(robot))))
    }

    /// How long a robot has to recharge before a job, with its detour, if it sets out from a place with this charge.
    pub(crate) fn recharging_time(
        &self,
        robot: &Robot,
        from: Option<Place>,
        charge: f64,
        stops: &[Stop],
    ) -> Time {
        let is_short = |_: &&Battery| self.energy_for(robot, from, stops.iter()) > charge;
        let Some(battery) = self.battery(robot).filter(is_short) else { return 0.0 };
        let first = stops.iter().find_map(|stop| stop.place);
        let distance = |from, to| self.roadmap.distance(robot.graph, from, to);
        let detour =
            |&at: &Option<Place>| distance(from, at) + distance(at.or(from), first) - distance(from, first);
        let chargers = self.chargers_near(robot, from, battery.chargers.clone());
        let least = chargers.iter().map(detour).filter(|time| time.is_finite()).reduce(Time::min);
        (battery.duration + least.unwrap_or(0.0)) * robot.pace
    }

    /// Whether a robot that sets out with a full battery gets through some stops, if it may recharge between them.
    fn lasts_with_recharges(&self, robot: &Robot, stops: &[Stop]) -> bool {
        let reliable = || {
            let chargers = self.battery(robot).into_iter().flat_map(|it| it.chargers.iter().flatten());
            Vec::from_iter(chargers.copied().filter(|&it| self.roadmap.closed.is_reliable(it)))
        };
        // Most jobs need none, which spares the ways to and from every charger.
        self.lasts_with(robot, stops, &[]) || self.lasts_with(robot, stops, &reliable())
    }

    fn lasts_with(&self, robot: &Robot, stops: &[Stop], chargers: &[Place]) -> bool {
        let (reserves, range) = (self.bare_reserves(robot), self.range(robot));
        let energy = |from, to| self.roadmap.energy(robot.graph, from, to);
        let mut place = stops.iter().find_map(|stop| stop.place);
        let mut charge = range - reserves.on_arrival(place);
        for stop in stops {
            let next = stop.place.or(place);
            let mut best = charge - energy(place, next);
            for &charger in chargers {
                if next != place && covers(charge, energy(place, Some(charger))) {
                    best = best.max(range - energy(Some(charger), next));
                }
            }
            (place, charge) = (next, best - stop.energy);
            if !covers(charge, reserves.on_arrival(place)) {
                return false;
            }
        }
        true
    }

    /// Whether a robot's battery lasts for a job, at once or with recharges. It may have to do without its allowance and its
    /// margin for that.
    pub(crate) fn is_in_range(&self, robot: &Robot, stops: &[Stop]) -> bool {
        if self.battery(robot).is_none() {
            return true;
        }
        let reserves = self.bare_reserves(robot);
        let has_charger = self.has_charger(robot);
        if has_charger && self.lasts_with_recharges(robot, stops) {
            return true;
        }
        let (approach, last) = self.way(robot, robot.place, stops.iter());
        // Once a charger can be used again, another robot may have to be let out of it.
        let margin = if !has_charger && reserves.on_arrival(last) > 0.0 { self.margin(robot) } else { 0.0 };

        covers(robot.charge, approach + reserves.on_arrival(last) + margin)
    }

    /// Whether a robot cannot finish its agenda before a charger is repaired.
    pub(crate) fn is_stopped_by_chargers(&self, robot: &Robot) -> bool {
        if !self.awaits_repair(robot) {
            return false;
        }
        let work = robot.agenda.iter().filter(|visit| visit.purpose != Purpose::Recharge);
        let (way, last) = self.way(robot, robot.place, work.map(|visit| &visit.stop));
        !covers(robot.charge, way + self.bare_reserves(robot).on_arrival(last))
    }
}
