//! What the steps of a plan take from the batteries, and whether each step leaves its robot the reserve.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_planner::{GroundAct, Interpreter, WorldState};
use lamma_roadmap::energy::{EnergyPolicy, covers, keeps_reserve};

use crate::ids::{Place, RobotId};
use crate::map::Map;
use crate::world::personal;

/// What one step does to a robot that moves and can recharge.
#[derive(Clone, Copy, Debug)]
pub struct Drain {
    /// The step's position in the plan.
    pub step: usize,
    /// The robot.
    pub robot: RobotId,
    /// By how much its level falls. It is negative for a refill.
    pub used: f64,
    /// Whether the battery is full afterwards.
    pub is_full: bool,
    /// The robot's places before and after the step.
    pub places: [Option<Place>; 2],
}

/// A robot's charge, as [`EnergyPolicy::charge`] counts it.
#[derive(Clone, Copy, Debug)]
pub struct Gauge {
    /// What it has.
    pub charge: f64,
    /// What it has with a full battery.
    pub full: f64,
}

impl Gauge {
    /// Goes through a step, and says whether that keeps the reserve of the places.
    pub fn follow(
        &mut self,
        policy: EnergyPolicy,
        drain: &Drain,
        reserve: impl Fn(Option<Place>) -> f64,
    ) -> bool {
        let before = self.charge;
        if drain.used < 0.0 {
            self.charge = if drain.is_full { self.full } else { before + policy.charge(-drain.used, 0.0) };
            return true;
        }
        self.charge -= drain.used;
        let [from, to] = drain.places.map(reserve);
        keeps_reserve(before, drain.used, from, to)
    }
}

impl Map {
    /// The steps of a plan that move these robots or change their levels. Conditions are not looked at, so the steps may
    /// overlap.
    pub fn drains(
        &self,
        robots: &[&Name],
        interpreter: &Interpreter,
        state: &WorldState,
        acts: &[GroundAct],
    ) -> Vec<Drain> {
        let battery = |robot: RobotId| {
            let graph = self.graph(robot);
            graph.battery.as_ref().filter(|it| !it.refills.is_empty() && !graph.edges.is_empty())
        };
        let ids = robots.iter().enumerate().map(|(robot, name)| (*name, RobotId(robot)));
        let ids = BTreeMap::from_iter(ids.filter(|(_, robot)| battery(*robot).is_some()));
        if ids.is_empty() {
            return Vec::new();
        }
        let (mut places, mut values) = (self.locate(robots, state), state.values.clone());
        let mut drains = Vec::new();
        for (step, act) in acts.iter().enumerate() {
            let Ok(action) = interpreter.instantiate(act) else { continue };
            for (name, &robot) in act.args.iter().filter_map(|arg| ids.get_key_value(arg)) {
                let Some(battery) = battery(robot) else { continue };
                let function = personal(&battery.function, name);
                let change = -battery.sign * battery.most_use(&function, &action, &values);
                let value = values.entry(function).or_default();
                *value += change;
                let mut added = action.literal_effects().filter(|(_, literal)| literal.holds);
                let from = places[robot.0];
                let to = added.find_map(|(_, literal)| self.place_of(&literal.atom, name)).or(from);
                places[robot.0] = to;
                if change != 0.0 || from != to {
                    let is_full = covers(battery.sign * *value, battery.full());
                    drains.push(Drain {
                        step,
                        robot,
                        used: -battery.sign * change,
                        is_full,
                        places: [from, to],
                    });
                }
            }
        }
        drains
    }
}

#[test]
fn only_a_full_battery_ends_the_doubt_about_the_drain() {
    let policy = EnergyPolicy::of_team(true, None);
    let drain =
        |used, is_full| Drain { step: 0, robot: RobotId(0), used, is_full, places: [None, Some(Place(1))] };
    let reserve = |place: Option<Place>| place.map_or(0.0, |_| 5.0);
    let mut gauge = Gauge { charge: 6.0, full: 60.0 };
    assert!(!gauge.follow(policy, &drain(2.0, false), reserve));
    assert!(gauge.follow(policy, &drain(-15.0, false), reserve) && gauge.charge == 14.0);
    assert!(gauge.follow(policy, &drain(-15.0, true), reserve) && gauge.charge == 60.0);
}
