//! Where a robot recharges on a given route, by labelling: of the ways to get to each operation, those are kept that no
//! other beats in both time and charge (the fixed-route vehicle charging problem: Montoya et al., "The electric vehicle
//! routing problem with nonlinear charging function", Transp. Res. B 103, 2017).

use crate::ids::{RobotId, Site};
use crate::model::{Model, Outcome, resolve};
use crate::problem::{Charger, NEVER, Network, Operation, Time};

/// Labels that are kept at each operation.
const MOST_LABELS: usize = 6;
/// Chargers that are tried on each leg.
const NEAREST: usize = 3;
/// How often a charger's action is repeated in one stay, at most.
const MOST_REPEATS: usize = 64;
/// Energies are single-precision sums.
const TOLERANCE: f64 = 1e-6;

/// A stay at a charger.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Recharge {
    /// The position in the route of the operation that follows it.
    pub before: usize,
    pub charger: usize,
    pub repeats: usize,
    pub duration: Time,
    /// The charge afterwards.
    pub charge: f64,
}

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
            time: self.time + Time::from(leg.time),
            cost: self.cost + f64::from(leg.cost),
            charge: self.charge - f64::from(leg.energy),
            last: self.last,
        };
        (arrived.time <= NEVER && (leg.energy == 0.0 || arrived.charge >= -TOLERANCE)).then_some(arrived)
    }

    fn visit(self, network: &Network, operation: &Operation) -> Option<Label> {
        let arrived = self.travel(network, operation.site)?;
        let start = arrived.time.max(operation.earliest);
        let charged = operation.least_charge == 0.0 || arrived.charge >= operation.least_charge - TOLERANCE;
        (start <= operation.latest && charged).then(|| Label {
            at: resolve(operation.exit, arrived.at),
            time: start + operation.duration,
            cost: arrived.cost + operation.cost,
            charge: arrived.charge - operation.energy,
            last: arrived.last,
        })
    }

    fn refill(self, charger: &Charger) -> Option<Label> {
        let charge = charger.charge.at(self.charge);
        (self.charge <= charger.most_charge && charge > self.charge + TOLERANCE).then(|| Label {
            time: self.time + (charger.duration.at(self.charge).round() as Time).max(1),
            cost: self.cost + charger.cost,
            charge,
            ..self
        })
    }
}

/// The energy that a robot keeps at the end of its route.
pub(crate) fn reserve(model: &Model<'_>, robot: RobotId, at: Site) -> f64 {
    let spec = &model.problem.robots[robot];
    let way = if spec.keeps_reserve { to_charger(model.network(robot), at) + spec.spare } else { 0.0 };
    way.max(spec.final_charge)
}

/// The energy of the way to the nearest charger.
fn to_charger(network: &Network, at: Site) -> f64 {
    let legs = network.chargers.iter().map(|charger| network.leg(at, charger.site));
    let energies = legs.filter(|leg| Time::from(leg.time) <= NEVER).map(|leg| f64::from(leg.energy));
    energies.min_by(f64::total_cmp).unwrap_or(0.0)
}

/// The best recharging for a route, with at most two chargers between two operations.
pub(crate) fn plan(
    model: &Model<'_>,
    robot: RobotId,
    operations: &[usize],
) -> Option<(Outcome, Vec<Recharge>)> {
    let network = model.network(robot);
    let spec = &model.problem.robots[robot];
    let value = |label: &Label| label.cost + model.problem.makespan_weight * label.time as f64;
    let end = Operation { latest: spec.horizon, ..Operation::at(spec.end, 0) };
    let first_spare = spec.spare.min(spec.charge - to_charger(network, spec.start));
    let mut search = Search { network, history: Vec::new(), spare: spec.spare, first_spare };
    let mut labels =
        vec![Label { at: spec.start, time: spec.ready, cost: 0.0, charge: spec.charge, last: None }];
    let mut next: Vec<Label> = Vec::new();
    for before in 0..=operations.len() {
        let operation = operations.get(before).map_or(&end, |&number| &model.operations[number].spec);
        let arrives = |label: &Label| {
            let done = label.visit(network, operation)?;
            let is_last = before == operations.len();
            (!is_last || done.charge.max(0.0) + TOLERANCE >= reserve(model, robot, done.at)).then_some(done)
        };
        let direct = labels.len();
        let mut ready = labels;
        search.recharge(&mut ready, 0, before, operation.site);
        next.extend(ready.iter().filter_map(arrives));
        if next.is_empty() {
            let once = ready.len();
            search.recharge(&mut ready, direct, before, operation.site);
            next.extend(ready[once..].iter().filter_map(arrives));
        }
        next.sort_by(|a, b| value(a).total_cmp(&value(b)).then(b.charge.total_cmp(&a.charge)));
        next.dedup_by(|later, earlier| later.charge <= earlier.charge);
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

struct Search<'a> {
    network: &'a Network,
    /// Every recharge that was tried, with the one before it.
    history: Vec<(Recharge, Option<usize>)>,
    /// The least charge on arrival at a charger, and at the first one: the robot may have less to spare by now.
    spare: f64,
    first_spare: f64,
}

impl Search<'_> {
    /// Adds the labels that those from `first` on become at a charger on the way to `target`.
    fn recharge(&mut self, labels: &mut Vec<Label>, first: usize, before: usize, target: Site) {
        for at in first..labels.len() {
            let label = labels[at];
            for (number, arrived) in self.nearest(&label, target).into_iter().flatten() {
                let charger = &self.network.chargers[number];
                let refills = std::iter::successors(arrived.refill(charger), |label| label.refill(charger));
                let mut refills = refills.take(MOST_REPEATS).zip(1_usize..).peekable();
                while let Some((full, repeats)) = refills.next() {
                    if repeats.is_power_of_two() || refills.peek().is_none() {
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

    /// The chargers within reach that make the shortest detours, with the arrival there.
    fn nearest(&self, label: &Label, target: Site) -> [Option<(usize, Label)>; NEAREST] {
        let mut best = [(Time::MAX, None); NEAREST];
        let spare = if label.last.is_some() { self.spare } else { self.first_spare };
        for (number, charger) in self.network.chargers.iter().enumerate() {
            let Some(arrived) = label.travel(self.network, charger.site) else { continue };
            if spare > 0.0 && arrived.charge + TOLERANCE < spare {
                continue;
            }
            let time = arrived.time + Time::from(self.network.leg(arrived.at, target).time);
            if let Some(rank) = best
                .iter()
                .position(|(other, _)| time < *other)
                .filter(|_| arrived.charge <= charger.most_charge)
            {
                best[rank..].rotate_right(1);
                best[rank] = (time, Some((number, arrived)));
            }
        }
        best.map(|(_, charger)| charger)
    }
}
