//! The energy policy for the plan as a whole: the check of whole plans, and what the team may ask about its batteries.

use std::collections::BTreeMap;

use lamma_dispatch::{self as dispatch, Levels, Retry, RobotId};
use lamma_pddl::Name;
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::operations::Stage;
use lamma_structure::energy::{EnergyPolicy, ample, covers};
use lamma_structure::{Drain, Gauge, Place};

use super::RollingPlan;
use crate::charges::policy_of;
use crate::outage::{FailingStep, Outage};
use crate::projection::Semantics;
use crate::whole_plan::{Thrift, WholePlan};

impl RollingPlan {
    /// Says how much charge the robots keep from now on.
    pub fn set_energy_policy(&mut self, policy: EnergyPolicy) {
        if std::mem::replace(&mut self.site.policy, policy) != policy {
            self.resurvey(self.site.survey.clone());
        }
    }

    /// Whether a step recharges a moving robot at a place of the map.
    pub fn is_charging(&self, act: &GroundAct) -> bool {
        let step = FailingStep::by_anyone(act);
        self.is_refill(&act.action)
            && self.has_map()
            && !self.site.chargers_where(|it| step.is(it)).is_empty()
    }

    /// Whether the robots have something to do for their batteries, even without a mission.
    pub fn has_recharges(&self) -> bool {
        let roles = &self.site.map().roles;
        let is_refill = |action: &str| roles.refills.iter().any(|refill| *refill == action);
        !roles.refills.is_empty()
            && (self.dispatcher.has_recharges()
                || self.failed_chargers.values().any(|retry| *retry == Some(Retry::Awaited))
                || self.pending().any(|it| it.mission.is_none() && is_refill(&it.step.act.action)))
    }

    /// Whether a member cannot recharge before a charger is repaired.
    pub fn lacks_charger(&self, member: usize) -> bool {
        self.site.robot(member).is_some_and(|robot| self.dispatcher.lacks_charger(robot))
    }

    /// Whether any charger on the map works.
    pub fn has_working_charger(&self) -> bool {
        self.dispatcher.has_working_charger()
    }

    /// Whether a member cannot get to a charger that works.
    pub fn is_cut_off(&self, member: usize) -> bool {
        self.site.robot(member).is_some_and(|robot| self.dispatcher.is_cut_off(robot))
    }

    /// Has a member recharge before its next job.
    pub fn order_recharge(&mut self, member: usize) {
        if let Some(robot) = self.site.robot(member) {
            self.dispatcher.order_recharge(robot);
        }
    }

    /// By member: the value of its battery that takes it from its place in a state to a charger that works.
    pub fn reserves(&self, state: &WorldState) -> BTreeMap<usize, f64> {
        let site = &self.site;
        let reserve = |(robot, place): (RobotId, Option<dispatch::Place>)| {
            let battery = site.graph(robot).battery.as_ref().filter(|it| !it.refills.is_empty())?;
            let way = policy_of(site, robot).level(self.dispatcher.levels(robot, place?).reserve);
            let level = self.charges.floor(site, robot, battery) + way;
            level.is_finite().then_some((site.member(robot), battery.sign * level))
        };
        site.robot_ids().zip(site.places(state)).filter_map(reserve).collect()
    }

    /// Adds the chargers that have failed to what the dispatcher has to avoid.
    pub(super) fn close_chargers(&self, closures: &mut dispatch::Closures) {
        for (step, retry) in &self.failed_chargers {
            for charger in self.site.chargers_where(|act| step.is(act)) {
                match retry {
                    Some(retry) => drop(closures.doubtful_chargers.insert(charger, *retry)),
                    None => drop(closures.chargers.insert(charger)),
                }
            }
        }
    }

    pub(super) fn is_failed_charger(&self, stage: &Stage) -> bool {
        let Some(cell) = stage.place.as_ref().and_then(|fact| self.site.cell(fact)) else { return false };
        self.failed_chargers.keys().any(|step| self.site.chargers_where(|act| step.is(act)).contains(&cell))
    }

    /// The outage of a charger that has failed.
    pub(super) fn failed_charger(&self) -> Option<Outage> {
        self.failed_chargers.keys().next().cloned().map(Outage::Charger)
    }

    /// What a whole plan takes from the batteries, or else the first member that it would leave with too little.
    pub(super) fn check_charges(
        &self,
        semantics: Semantics<'_>,
        plan: &WholePlan,
    ) -> Result<Vec<Drain>, usize> {
        let (site, state) = (&self.site, &self.projection.state);
        let names: Vec<&Name> = site.robot_ids().map(|robot| site.name(robot)).collect();
        let drains = site.map().drains(&names, semantics.interpreter, state, &plan.acts);
        let mut by_robot: BTreeMap<RobotId, Vec<&Drain>> = BTreeMap::new();
        drains.iter().for_each(|drain| by_robot.entry(RobotId(drain.robot.0)).or_default().push(drain));
        let mut ends = Vec::new();
        for (robot, own) in by_robot {
            let left = self.charge_left(robot, &own, plan).ok_or(site.member(robot))?;
            ends.extend(own.last().and_then(|it| it.places[1]).map(|end| (robot, site.cell_of(end), left)));
        }
        match self.dispatcher.first_cut_off(&ends) {
            Some(robot) => Err(site.member(robot)),
            None => Ok(drains),
        }
    }

    /// A robot's charge after its steps of a whole plan; `None` if that is too little.
    fn charge_left(&self, robot: RobotId, drains: &[&Drain], plan: &WholePlan) -> Option<f64> {
        let site = &self.site;
        let charge = self.charges.charge(site, robot, &self.projection.state);
        let (mut policy, mut gauge) =
            (site.policy, Gauge { charge, full: self.charges.range(site, robot).unwrap_or(charge) });
        if plan.thrift == Thrift::ModelsReserve {
            gauge = Gauge { charge: policy.level(gauge.charge), full: policy.level(gauge.full) };
            policy = EnergyPolicy::EXACT;
        }
        let levels = |place: Option<Place>| {
            place.map_or_else(Levels::default, |it| self.dispatcher.levels(robot, site.cell_of(it)))
        };
        let reserve = |place: Option<Place>| match plan.thrift {
            Thrift::WorkingLevel => levels(place).with_fallback,
            Thrift::Reserve | Thrift::ModelsReserve => levels(place).reserve,
        };
        let (Some(first), Some(last)) = (drains.first(), drains.last()) else { return Some(charge) };
        let spare_before = gauge.charge - reserve(first.places[0]);
        let relies_on_failed_charger =
            |drain: &&Drain| self.failed_chargers.keys().any(|it| it.is(&plan.acts[drain.step]));
        if drains.iter().any(relies_on_failed_charger)
            || !drains.iter().all(|drain| gauge.follow(policy, drain, reserve))
        {
            return None;
        }
        let end = last.places[1];
        let is_enough = plan.thrift != Thrift::WorkingLevel
            || covers(gauge.charge - reserve(end), levels(end).margin.min(spare_before))
            || covers(gauge.charge, ample(gauge.full));
        is_enough.then_some(gauge.charge)
    }

    /// Takes note of what a whole plan uses, whose steps have been committed.
    pub(super) fn note_drains(&mut self, drains: &[Drain], plan: &WholePlan, before: &[usize]) {
        for drain in drains {
            let robot = RobotId(drain.robot.0);
            let (member, name) = (self.site.member(robot), self.site.name(robot));
            let own = plan.acts[..=drain.step].iter().filter(|act| act.args.first() == Some(name)).count();
            let count = (before[member] + own).min(self.projection.progress(member).committed);
            self.charges.note(member, count, drain.used, drain.used < 0.0 && drain.is_full);
        }
    }
}
