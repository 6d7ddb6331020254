//! One robot's operations in order, as if it never waited for another robot.
//!
//! Each gap between two operations sums up the route before it and after it, so that an insertion is judged in constant
//! time (Vidal et al., "A hybrid genetic algorithm with adaptive diversity management for a large class of vehicle routing
//! problems with time-windows", Comput. Oper. Res. 40, 2013).

use crate::ids::{ANYWHERE, RobotId, Site};
use crate::model::{Model, Outcome, Recharge, resolve};
use crate::problem::{Load, Network, Operation, Time};
use crate::recharging;

/// A robot part of the way along a route, without recharging.
#[derive(Clone, Copy, Default)]
pub(crate) struct Progress {
    pub at: Site,
    pub time: Time,
    pub cost: f64,
    pub energy: f64,
    pub load: Load,
}

impl Progress {
    pub fn start(model: &Model<'_>, robot: RobotId) -> Self {
        let robot = &model.problem.robots[robot];
        Progress { at: robot.start, time: robot.ready, cost: 0.0, energy: 0.0, load: robot.load }
    }

    #[inline]
    pub fn travel(&mut self, network: &Network, to: Site) {
        let leg = network.leg(self.at, to);
        self.at = resolve(to, self.at);
        self.time += leg.ticks();
        self.cost += f64::from(leg.cost);
        self.energy += f64::from(leg.energy);
    }

    /// Goes to the operation and does it. Says whether it starts in time and with a load that it allows.
    #[inline]
    pub(crate) fn visit(&mut self, network: &Network, operation: &Operation) -> bool {
        self.travel(network, operation.site);
        let possible =
            self.time.max(operation.earliest) <= operation.latest && self.load.fits(&operation.most_load);
        self.at = resolve(operation.exit, self.at);
        self.time = self.time.max(operation.earliest) + operation.duration;
        self.cost += operation.cost + operation.urgency * self.time as f64;
        self.energy += operation.energy;
        self.load = self.load + operation.load;
        possible
    }
}

/// The outcome of a route and the recharging that it needs; `None` if it is impossible.
pub(crate) fn evaluate(
    model: &Model<'_>,
    robot: RobotId,
    operations: &[usize],
) -> Option<(Outcome, Vec<Recharge>)> {
    let network = model.network(robot);
    let spec = &model.problem.robots[robot];
    let is_charged = spec.charge.max(0.0) >= spec.final_charge;
    if operations.is_empty() && resolve(spec.end, spec.start) == spec.start && is_charged {
        return Some(Default::default());
    }
    let mut progress = Progress::start(model, robot);
    let mut needed = 0.0_f64;
    for (at, &number) in operations.iter().enumerate() {
        let operation = &model.operations[number].spec;
        let untied = operation.tied && operations.get(at + 1) != Some(&(number + 1));
        if !progress.visit(network, operation) || untied {
            return None;
        }
        needed = needed.max(progress.energy - operation.energy + operation.least_charge);
    }
    progress.travel(network, spec.end);
    if progress.time > spec.horizon {
        return None;
    }
    if spec.charge.is_infinite()
        || needed.max(progress.energy + recharging::reserve(model.problem, robot, progress.at)) <= spec.charge
    {
        return Some((Outcome { end: progress.time, cost: progress.cost }, Vec::new()));
    }
    recharging::plan(model, robot, operations)
}

/// The route before and after a point between two operations.
#[derive(Clone, Copy, Default)]
pub(crate) struct Gap {
    pub before: Progress,
    /// Whether anything may be inserted here.
    pub is_open: bool,
    /// Where the rest of the route begins, and the latest arrival there.
    pub next: Site,
    pub latest: Time,
    /// The time of the rest without waiting, and its earliest end.
    duration: Time,
    earliest_end: Time,
    cost: f64,
    /// The present arrival at the rest, and what each tick of delay costs if the rest has no wait to absorb it.
    arrival: Time,
    urgency: f64,
    /// The greatest load with which the rest is possible.
    most_load: Load,
}

impl Gap {
    /// The outcome, without recharging, if the rest of the route follows `progress`. Loads are not checked.
    #[inline]
    pub(crate) fn finish(&self, network: &Network, progress: &Progress) -> Option<Outcome> {
        let leg = network.leg(progress.at, self.next);
        let arrival = progress.time + leg.ticks();
        (arrival <= self.latest).then(|| Outcome {
            end: (arrival + self.duration).max(self.earliest_end),
            cost: progress.cost
                + f64::from(leg.cost)
                + self.cost
                + self.urgency * (arrival - self.arrival) as f64,
        })
    }

    #[inline]
    pub(crate) fn carries(&self, load: &Load) -> bool {
        load.fits(&self.most_load)
    }
}

pub(crate) struct Route {
    pub robot: RobotId,
    pub operations: Vec<usize>,
    /// One before each operation, and one at the end.
    pub gaps: Vec<Gap>,
    pub outcome: Outcome,
}

impl Clone for Route {
    fn clone(&self) -> Self {
        Route { operations: self.operations.clone(), gaps: self.gaps.clone(), ..*self }
    }

    // The search copies routes back and forth all the time, so their buffers are reused.
    fn clone_from(&mut self, other: &Self) {
        self.operations.clone_from(&other.operations);
        self.gaps.clone_from(&other.gaps);
        self.robot = other.robot;
        self.outcome = other.outcome;
    }
}

impl Route {
    pub fn new(model: &Model<'_>, robot: RobotId, operations: Vec<usize>) -> Option<Self> {
        let mut route = Route { robot, operations, gaps: Vec::new(), outcome: Outcome::default() };
        route.update(model).then_some(route)
    }

    /// Recomputes the route after its operations have changed. Says whether it is possible.
    pub(crate) fn update(&mut self, model: &Model<'_>) -> bool {
        let Some((outcome, _)) = evaluate(model, self.robot, &self.operations) else { return false };
        self.outcome = outcome;
        let network = model.network(self.robot);
        let robot = &model.problem.robots[self.robot];
        let closed = if model.problem.initial_first { robot.initial.len() } else { 0 };
        let mut before = Progress::start(model, self.robot);
        self.gaps.clear();
        self.gaps.push(Gap { before, is_open: closed == 0, ..Gap::default() });
        for (at, &number) in self.operations.iter().enumerate() {
            let operation = &model.operations[number].spec;
            before.visit(network, operation);
            self.gaps.push(Gap { before, is_open: !operation.tied && at + 1 >= closed, ..Gap::default() });
        }
        let last = &mut self.gaps[self.operations.len()];
        last.next = robot.end;
        last.latest = robot.horizon;
        last.most_load = Load::UNLIMITED;
        for (at, &number) in self.operations.iter().enumerate().rev() {
            let operation = &model.operations[number].spec;
            let rest = self.gaps[at + 1];
            let leg = network.leg(rest.before.at, rest.next);
            let span = operation.duration + leg.ticks();
            let gap = &mut self.gaps[at];
            gap.next = if operation.site == ANYWHERE { gap.before.at } else { operation.site };
            gap.latest = operation.latest.min(rest.latest - span);
            gap.duration = span + rest.duration;
            gap.earliest_end = rest.earliest_end.max(operation.earliest + gap.duration);
            gap.cost = operation.cost + f64::from(leg.cost) + rest.cost;
            gap.cost += operation.urgency * rest.before.time as f64;
            gap.arrival = gap.before.time + network.leg(gap.before.at, gap.next).ticks();
            gap.urgency = operation.urgency + rest.urgency;
            gap.most_load = operation.most_load.min(rest.most_load - operation.load);
        }
        true
    }
}
