//! Where a robot recharges on a given route, by labelling: of the ways to get to each operation, those are kept that no
//! other beats in both time and charge (the fixed-route vehicle charging problem: Montoya et al., "The electric vehicle
//! routing problem with nonlinear charging function", Transp. Res. B 103, 2017).
//!
//! The scheduler's searches call [`plan`] for the routes of robots with batteries. A *route* is one robot's sequence of
//! operations, and a *leg* is the way between two of them. A *label* is the time, cost and charge of one way to get so
//! far.

use crate::ids::{RobotId, Site};
use crate::model::{Model, Outcome, Planned, Recharge, resolve};
use crate::problem::{Charger, NEVER, Network, Operation, Problem, Time};

/// The most labels that are kept at each operation. More can find better recharging, and slow each evaluation of a
/// route.
const MOST_LABELS: usize = 6;
/// How many chargers are tried on each leg, those with the least detour first. Each adds labels.
const NEAREST: usize = 3;
/// How often a charger's action is repeated in one stay, at most.
const MOST_REPEATS: usize = 64;
/// Energies are single-precision sums.
const TOLERANCE: f64 = 1e-6;
/// Room for the recharges that are tried before one operation, so that the lists seldom grow.
const USUAL_RECHARGES: usize = MOST_LABELS * NEAREST;

#[derive(Clone, Copy)]
struct Label {
    at: Site,
    time: Time,
    cost: f64,
    charge: f64,
    /// Its latest recharge, as an index into the history.
    last: Option<usize>,
}

impl Label {
    fn travel(self, network: &Network, to: Site) -> Option<Label> {
        let leg = network.leg(self.at, to);
        let arrived = Label {
            at: resolve(to, self.at),
            time: self.time + leg.ticks(),
            cost: self.cost + f64::from(leg.cost),
            charge: self.charge - f64::from(leg.energy),
            last: self.last,
        };
        (arrived.time <= NEVER && (leg.energy == 0.0 || arrived.charge >= -TOLERANCE)).then_some(arrived)
    }

    fn visit(self, network: &Network, operation: &Operation, latest: Time) -> Option<Label> {
        let arrived = self.travel(network, operation.site)?;
        let start = arrived.time.max(operation.earliest);
        let charged = operation.least_charge == 0.0 || arrived.charge >= operation.least_charge - TOLERANCE;
        (start <= latest && charged).then(|| Label {
            at: resolve(operation.exit, arrived.at),
            time: start + operation.duration,
            cost: arrived.cost + operation.cost + operation.urgency * (start + operation.duration) as f64,
            charge: arrived.charge - operation.energy,
            last: arrived.last,
        })
    }

    fn refill(self, charger: &Charger) -> Option<Label> {
        let charge = charger.charge.at(self.charge);
        (self.charge <= charger.most_charge && charge > self.charge + TOLERANCE).then(|| Label {
            // `round` would be a call into the C library.
            time: self.time + ((charger.duration.at(self.charge) + 0.5) as Time).max(1),
            cost: self.cost + charger.cost,
            charge,
            ..self
        })
    }
}

/// The energy that a robot keeps at the end of its route.
pub(crate) fn reserve(problem: &Problem, robot: RobotId, at: Site) -> f64 {
    let spec = &problem.robots[robot];
    let network = &problem.networks[spec.network];
    let way = if spec.keeps_reserve { to_charger(network, at) + spec.spare } else { 0.0 };
    way.max(spec.final_charge)
}

/// The energy of the way to the nearest charger.
fn to_charger(network: &Network, at: Site) -> f64 {
    let legs = network.chargers.iter().map(|charger| network.leg(at, charger.site));
    let energies = legs.filter(|leg| leg.ticks() <= NEVER).map(|leg| f64::from(leg.energy));
    energies.min_by(f64::total_cmp).unwrap_or(0.0)
}

/// The best recharging for a route, with at most two chargers between two operations.
pub(crate) fn plan(model: &Model<'_>, robot: RobotId, operations: &[usize]) -> Planned {
    let specs = operations.iter().map(|&number| &model.operations[number].spec);
    let label = || label_route(model.problem, robot, specs.map(|spec| (spec, spec.latest)));
    model.recharging.borrow_mut().get_or_insert_with(robot, operations, label)
}

/// [`plan`] without a cache, for operations with their latest starts.
pub(crate) fn label_route<'a>(
    problem: &Problem,
    robot: RobotId,
    mut operations: impl ExactSizeIterator<Item = (&'a Operation, Time)>,
) -> Planned {
    let (spec, count) = (&problem.robots[robot], operations.len());
    let network = &problem.networks[spec.network];
    let value = |label: &Label| label.cost + problem.makespan_weight * label.time as f64;
    let end = Operation::at(spec.end, 0);
    let first_spare = spec.spare.min(spec.charge - to_charger(network, spec.start));
    let mut search = Search {
        network,
        history: Vec::with_capacity(USUAL_RECHARGES * (count + 1)),
        spare: spec.spare,
        first_spare,
        leg: None,
        detours: Vec::with_capacity(network.chargers.len()),
    };
    let mut labels: Vec<Label> = Vec::with_capacity(MOST_LABELS + USUAL_RECHARGES);
    let mut next: Vec<Label> = Vec::with_capacity(MOST_LABELS + USUAL_RECHARGES);
    labels.push(Label { at: spec.start, time: spec.ready, cost: 0.0, charge: spec.charge, last: None });
    for before in 0..=count {
        let (operation, latest) = operations.next().unwrap_or((&end, spec.horizon));
        let arrives = |label: &Label| {
            let done = label.visit(network, operation, latest)?;
            let is_last = before == count;
            (!is_last || done.charge.max(0.0) + TOLERANCE >= reserve(problem, robot, done.at)).then_some(done)
        };
        let direct = labels.len();
        let mut ready = labels;
        search.recharge(&mut ready, 0, before, operation.site);
        for label in ready.iter().filter_map(arrives) {
            add_unless_beaten(&mut next, label, value);
        }
        if next.is_empty() {
            let once = ready.len();
            search.recharge(&mut ready, direct, before, operation.site);
            for label in ready[once..].iter().filter_map(arrives) {
                add_unless_beaten(&mut next, label, value);
            }
        }
        if next.len() > MOST_LABELS {
            next.drain(MOST_LABELS - 1..next.len() - 1);
        }
        ready.clear();
        labels = std::mem::replace(&mut next, ready);
        labels.first()?;
    }
    let best = labels.first()?;
    let stays = std::iter::successors(best.last, |&at| search.history[at].1);
    let mut recharges: Vec<Recharge> = stays.map(|at| search.history[at].0).collect();
    recharges.reverse();
    Some((Outcome { end: best.time, cost: best.cost }, recharges))
}

/// Keeps the labels that no other beats in both value and charge, in ascending order of both.
fn add_unless_beaten(labels: &mut Vec<Label>, new: Label, value: impl Fn(&Label) -> f64) {
    let own = value(&new);
    if labels.iter().any(|other| other.charge >= new.charge && value(other) <= own) {
        return;
    }
    labels.retain(|other| other.charge > new.charge || value(other) < own);
    let position = labels.iter().take_while(|other| other.charge < new.charge).count();
    labels.insert(position, new);
}

struct Search<'a> {
    network: &'a Network,
    /// Every recharge that was tried, with the one before it.
    history: Vec<(Recharge, Option<usize>)>,
    /// The least charge on arrival at a charger, and at the first one: the robot may have less to spare by now.
    spare: f64,
    first_spare: f64,
    /// The latest leg, and its time by way of each charger, the shortest first. Most labels of an operation share it.
    leg: Option<(Site, Site)>,
    detours: Vec<(Time, usize)>,
}

impl Search<'_> {
    /// For each of `labels[first..]`, appends the labels that result from recharging on the way to `target`.
    fn recharge(&mut self, labels: &mut Vec<Label>, first: usize, before: usize, target: Site) {
        let network = self.network;
        for at in first..labels.len() {
            let label = labels[at];
            self.rank_chargers(label.at, target);
            let spare = if label.last.is_some() { self.spare } else { self.first_spare };
            let within_reach = self.detours.iter().filter_map(|&(_, number)| {
                let charger = &network.chargers[number];
                let arrived = label.travel(network, charger.site)?;
                let keeps_spare = spare <= 0.0 || arrived.charge + TOLERANCE >= spare;
                (keeps_spare && arrived.charge <= charger.most_charge).then_some((number, arrived))
            });
            for (number, arrived) in within_reach.take(NEAREST) {
                let charger = &network.chargers[number];
                let mut refilled = arrived.refill(charger);
                for repeats in 1..=MOST_REPEATS {
                    let Some(full) = refilled else { break };
                    refilled = full.refill(charger);
                    if repeats.is_power_of_two() || repeats == MOST_REPEATS || refilled.is_none() {
                        let duration = full.time - arrived.time;
                        let stay =
                            Recharge { before, charger: number, repeats, duration, charge: full.charge };
                        labels.push(Label { last: Some(self.history.len()), ..full });
                        self.history.push((stay, label.last));
                    }
                }
            }
        }
    }

    fn rank_chargers(&mut self, from: Site, to: Site) {
        if self.leg.replace((from, to)) == Some((from, to)) {
            return;
        }
        let network = self.network;
        self.detours.clear();
        for (number, charger) in network.chargers.iter().enumerate() {
            let there = network.leg(from, charger.site);
            let onward = network.leg(resolve(charger.site, from), to);
            self.detours.push((there.ticks() + onward.ticks(), number));
        }
        self.detours.sort_unstable();
    }
}
