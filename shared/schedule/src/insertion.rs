//! The best place for a job in the routes.

use crate::Random;
use crate::classes::Classes;
use crate::ids::{ANYWHERE, JobId, RobotId, Site};
use crate::model::{FlatMode, Model, Outcome};
use crate::problem::{NEVER, Network, Robot, Time};
use crate::route::{Progress, Route, evaluate};

/// The share of positions that are overlooked, so that the same jobs are not always put back in the same way.
const BLINK: f64 = 0.01;
/// The work of evaluating one operation of a route without and with recharging, in positions looked at.
const OPERATION_WORK: u64 = 2;
const RECHARGING_WORK: u64 = 20;

/// What a route's outcome counts for. The makespan is replaced by a sum of powers of all ends, which has no plateaus.
#[derive(Clone, Copy)]
pub(crate) struct Weighing {
    inverse_scale: f64,
    weight: f64,
    squarings: u32,
}

impl Weighing {
    /// Ends are raised to the power `2 ^ squarings`. At `makespan`, a tick counts as much as in the objective.
    pub fn new(model: &Model<'_>, makespan: Time, squarings: u32) -> Self {
        let scale = makespan.max(1) as f64;
        let weight = model.problem.makespan_weight * scale / f64::from(1 << squarings);
        Weighing { inverse_scale: 1.0 / scale, weight, squarings }
    }

    #[inline]
    fn of(&self, outcome: Outcome) -> f64 {
        let share = outcome.end as f64 * self.inverse_scale;
        outcome.cost + self.weight * (0..self.squarings).fold(share, |power, _| power * power)
    }
}

/// A mode's operations in a route: those before its split in one gap, the others in the same or a later one.
#[derive(Clone, Copy)]
pub(crate) struct Insertion {
    pub robot: RobotId,
    mode: usize,
    first: usize,
    second: usize,
    /// What it adds to the weighed objective.
    increase: f64,
    pub outcome: Outcome,
}

impl Insertion {
    /// Whether the route that it has been applied to has the expected end. Gaps are only estimates around an operation that
    /// is done anywhere.
    pub(crate) fn has_predicted(&self, model: &Model<'_>, route: &Route) -> bool {
        let is_anywhere = |&number: &usize| model.operations[number].spec.site == crate::ids::ANYWHERE;
        route.outcome.end == self.outcome.end || route.operations.iter().any(is_anywhere)
    }

    pub fn apply(&self, model: &Model<'_>, operations: &mut Vec<usize>) {
        let mode = &model.modes[self.mode];
        operations.splice(self.second..self.second, mode.split..mode.operations.end);
        operations.splice(self.first..self.first, mode.operations.start..mode.split);
    }
}

/// Finds insertions, and counts the positions that it looks at.
#[derive(Default)]
pub(crate) struct Inserter {
    pub work: u64,
    until_blink: u64,
    /// Whether the present route may get a further visit to the site where the job begins.
    may_reload: bool,
    /// The best insertion into each route with a battery, before recharging is planned.
    optimistic: Vec<Insertion>,
    operations: Vec<usize>,
}

impl Inserter {
    /// The best insertion of a job that one robot does alone, into the routes of the robots that are tried.
    pub fn best(
        &mut self,
        model: &Model<'_>,
        routes: &[Route],
        job: JobId,
        weighing: &Weighing,
        is_tried: impl Fn(RobotId) -> bool,
        random: Option<&mut Random>,
    ) -> Option<Insertion> {
        self.best_among(model, routes, job, weighing, |mode| (model.robots_of(mode), &is_tried), random)
    }

    /// The best insertion into the route of a representative.
    pub(crate) fn best_of_classes(
        &mut self,
        model: &Model<'_>,
        routes: &[Route],
        job: JobId,
        weighing: &Weighing,
        classes: &Classes,
    ) -> Option<Insertion> {
        let candidates = |mode| (classes.representatives(model, mode), |_| true);
        self.best_among(model, routes, job, weighing, candidates, None)
    }

    /// `candidates` gives the robots of a mode, and which of them are tried.
    fn best_among<'r, F: Fn(RobotId) -> bool>(
        &mut self,
        model: &Model<'_>,
        routes: &[Route],
        job: JobId,
        weighing: &Weighing,
        candidates: impl Fn(usize) -> (&'r [RobotId], F),
        mut random: Option<&mut Random>,
    ) -> Option<Insertion> {
        let mut best: Option<Insertion> = None;
        let least = |best: &Option<Insertion>| best.map_or(f64::INFINITY, |best| best.increase);
        for &mode in &model.jobs[job].solo_modes {
            let site = model.operations[model.modes[mode].operations.start].spec.site;
            let (robots, is_tried) = candidates(mode);
            let spare = spare_robot(model, routes, robots, mode, site);
            for &robot in robots.iter().filter(|&&robot| is_tried(robot)) {
                let spec = &model.problem.robots[robot];
                self.may_reload = spec.end != site || spare.is_none_or(|spare| spare.ready > spec.ready);
                let found = self.in_route(model, &routes[robot], mode, weighing, least(&best), &mut random);
                if model.problem.robots[robot].charge.is_finite() {
                    self.optimistic.extend(found);
                } else {
                    best = found.or(best);
                }
            }
        }
        self.optimistic.sort_by(|a, b| a.increase.total_cmp(&b.increase));
        for insertion in self.optimistic.drain(..) {
            if insertion.increase >= least(&best) {
                break;
            }
            let route = &routes[insertion.robot];
            self.operations.clone_from(&route.operations);
            insertion.apply(model, &mut self.operations);
            let Some((outcome, recharges)) = evaluate(model, route.robot, &self.operations) else {
                self.work += RECHARGING_WORK * self.operations.len() as u64;
                continue;
            };
            let per_operation = if recharges.is_empty() { OPERATION_WORK } else { RECHARGING_WORK };
            self.work += per_operation * self.operations.len() as u64;
            let increase = weighing.of(outcome) - weighing.of(route.outcome);
            if increase < least(&best) {
                best = Some(Insertion { increase, outcome, ..insertion });
            }
        }
        best
    }

    /// The best insertion into one route, if it adds less than `least`.
    fn in_route(
        &mut self,
        model: &Model<'_>,
        route: &Route,
        number: usize,
        weighing: &Weighing,
        mut least: f64,
        random: &mut Option<&mut Random>,
    ) -> Option<Insertion> {
        let network = model.network(route.robot);
        let mode = &model.modes[number];
        let FlatMode { operations, split, .. } = mode;
        let head = operations.start..*split;
        let tail = *split..operations.end;
        let opening = &model.operations[head.start].spec;
        let base = weighing.of(route.outcome);
        let mut best = None;
        for (first, gap) in route.gaps.iter().enumerate() {
            self.work += 1;
            if gap.before.time > opening.latest {
                break;
            }
            // Among several operations at one site, such as loading at a depot, the last position is as good as any.
            let among_peers = gap.next == opening.site
                && route.gaps.get(first + 1).is_some_and(|next| {
                    next.is_open
                        && next.before.at == gap.next
                        && next.latest <= opening.latest
                        && opening.earliest == 0
                })
                && !tail.is_empty();
            let is_reload = first > 0
                && (first + 1 == route.gaps.len()
                    || gap.next != opening.site && gap.before.at != opening.site);
            if is_reload && !self.may_reload {
                continue;
            }
            if !gap.is_open || among_peers || self.blinks(random) {
                continue;
            }
            let mut progress = gap.before;
            if !visit_all(model, network, &mut progress, head.clone()) {
                continue;
            }
            // By the triangle inequality, the rest of the subjob makes nothing better.
            if gap.finish(network, &progress).is_none_or(|outcome| weighing.of(outcome) - base >= least) {
                continue;
            }
            for (second, later) in route.gaps.iter().enumerate().skip(first) {
                self.work += 1;
                let mut done = progress;
                if later.is_open
                    && visit_all(model, network, &mut done, tail.clone())
                    && later.carries(&done.load)
                    && let Some(outcome) = later.finish(network, &done)
                    && weighing.of(outcome) - base < least
                {
                    least = weighing.of(outcome) - base;
                    best = Some(Insertion {
                        robot: route.robot,
                        mode: number,
                        first,
                        second,
                        increase: least,
                        outcome,
                    });
                }
                let Some(&passed) = route.operations.get(second).filter(|_| !tail.is_empty()) else { break };
                if !progress.visit(network, &model.operations[passed].spec)
                    || progress.time > model.operations[tail.start].spec.latest
                {
                    break;
                }
            }
        }
        best
    }

    #[inline]
    fn blinks(&mut self, random: &mut Option<&mut Random>) -> bool {
        let Some(random) = random else { return false };
        if self.until_blink > 0 {
            self.until_blink -= 1;
            return false;
        }
        self.until_blink = random.tolerance(1.0 / BLINK) as u64;
        true
    }
}

/// An idle robot without limits whose base is the site where a mode's load is picked up. A trip from there is as good for it
/// as for a robot that has to come back first, and routes of single trips are much easier to improve.
fn spare_robot<'a>(
    model: &Model<'a>,
    routes: &[Route],
    robots: &[RobotId],
    mode: usize,
    site: Site,
) -> Option<&'a Robot> {
    let FlatMode { operations, split, .. } = &model.modes[mode];
    if site == ANYWHERE || *split == operations.end {
        return None;
    }
    let is_spare = |&&robot: &&RobotId| {
        let spec = &model.problem.robots[robot];
        let is_unlimited = spec.charge.is_infinite() && spec.horizon >= NEVER;
        spec.start == site && spec.end == site && is_unlimited && routes[robot].operations.is_empty()
    };
    robots.iter().find(is_spare).map(|&robot| &model.problem.robots[robot])
}

#[inline]
fn visit_all(
    model: &Model<'_>,
    network: &Network,
    progress: &mut Progress,
    operations: std::ops::Range<usize>,
) -> bool {
    model.operations[operations].iter().all(|operation| progress.visit(network, &operation.spec))
}
