//! Recharging on the way, and the reserve that no move may touch.

use crate::dispatcher::Dispatcher;
use crate::floor::Floor;
use crate::ids::{Place, RobotId};
use crate::job::{Purpose, Stop, Visit};
use crate::roadmap::{Link, Time};
use crate::robot::Robot;

/// What traffic may add to the energy for a way: a share of it, and so many mean moves.
const DETOURS: f64 = 0.2;
const SPARE_MOVES: f64 = 6.0;
/// Absorbs rounding in sums of energies.
const TOLERANCE: f64 = 1e-6;

impl Dispatcher {
    /// Whether a robot can still reach a charger after this move, or at least gets closer to one.
    pub(crate) fn keeps_reserve(&self, floor: &dyn Floor, id: RobotId, link: &Link) -> bool {
        let Some(battery) = &self.roadmap.graphs[self.robots[id.0].graph].battery else { return true };
        let needed = link.energy + battery.reserves[link.to];
        needed <= floor.charge(id).max(battery.reserves[link.from]) + TOLERANCE
    }

    /// Sends a robot to a charger first if it would otherwise run short before its first job is done.
    pub(crate) fn plan_recharging(&mut self, floor: &dyn Floor) {
        for id in self.all_robots() {
            let robot = &self.robots[id.0];
            let Some(first) = robot.agenda.first().filter(|_| robot.duty.moves() && robot.place.is_some())
            else {
                continue;
            };
            if first.purpose == Purpose::Recharge
                || robot.recharged_at.is_some_and(|at| Some(at) == robot.place)
            {
                continue;
            }
            let last = robot.agenda.iter().rposition(|visit| visit.job == first.job).unwrap_or(0);
            if self.energy_for(robot, &robot.agenda[..=last]) <= floor.charge(id) {
                continue;
            }
            if let Some(stop) = self.charger_for(robot, floor.charge(id)) {
                let visit = Visit { job: first.job, purpose: Purpose::Recharge, stop };
                self.robots[id.0].agenda.insert(0, visit);
            }
        }
    }

    /// Whether a robot can drive a job's length without recharging in between, at once or after recharging first.
    pub(crate) fn is_in_range(&self, robot: &Robot, stops: &[Stop], approach: Time, length: Time) -> bool {
        let graph = &self.roadmap.graphs[robot.graph];
        let Some(battery) = &graph.battery else { return true };
        let reserve = |place: Option<Place>| place.map_or(0.0, |place| battery.reserves[place]);
        let driving =
            f64::from(length) / robot.pace - stops.iter().map(|it| f64::from(it.duration)).sum::<f64>();
        let needed = graph.power * driving + reserve(stops.iter().rev().find_map(|stop| stop.place));
        let can_recharge = robot.charge + TOLERANCE >= reserve(robot.place);
        can_recharge
            && needed + reserve(stops.iter().find_map(|stop| stop.place)) <= battery.range + TOLERANCE
            || needed + graph.power * f64::from(approach) <= robot.charge + TOLERANCE
    }

    /// What a robot needs for some visits, and to reach a charger afterwards.
    fn energy_for(&self, robot: &Robot, visits: &[Visit]) -> f64 {
        let graph = &self.roadmap.graphs[robot.graph];
        let Some(battery) = &graph.battery else { return 0.0 };
        let (time, end) = self.travel(robot, robot.place, visits);
        let driving =
            f64::from(time) / robot.pace - visits.iter().map(|it| f64::from(it.stop.duration)).sum::<f64>();
        let spare = if self.has_traffic {
            DETOURS * driving + SPARE_MOVES * f64::from(self.roadmap.step)
        } else {
            0.0
        };
        graph.power * (driving + spare) + end.map_or(0.0, |place| battery.reserves[place])
    }

    /// Of the chargers within a robot's range, the one that delays it least. Other robots on their way there count.
    fn charger_for(&self, robot: &Robot, charge: f64) -> Option<Stop> {
        let graph = &self.roadmap.graphs[robot.graph];
        let battery = graph.battery.as_ref()?;
        let distance = |place: Option<Place>| self.roadmap.distance(robot.graph, robot.place, place);
        let nearest = battery.chargers.iter().map(|&place| distance(place)).reduce(Time::min)?;
        let is_in_range = |place: &Option<Place>| {
            let time = distance(*place);
            time.is_finite() && (time <= nearest || graph.power * f64::from(time) * (1.0 + DETOURS) <= charge)
        };
        let delay = |place: Option<Place>| {
            let firsts = self.robots.iter().filter_map(|other| other.agenda.first());
            let queue = firsts.filter(|it| it.purpose == Purpose::Recharge && it.stop.place == place).count();
            let onward = self.roadmap.distance(robot.graph, place.or(robot.place), robot.target());
            distance(place) + onward + queue as Time * battery.duration
        };
        let in_range = battery.chargers.iter().copied().filter(is_in_range);
        let place = in_range.min_by(|a, b| delay(*a).total_cmp(&delay(*b)))?;
        Some(Stop { place, duration: battery.duration })
    }
}
