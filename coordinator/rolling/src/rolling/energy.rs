//! The energy policy for the plan as a whole: the check of whole plans, and what the team may ask about its batteries.

use std::collections::BTreeMap;

use lamma_dispatch::{self as dispatch, JobId, Levels, Prospect, Retry, RobotId};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::operations::Stage;
use lamma_structure::energy::{EnergyPolicy, ample, covers, nearly_full};
use lamma_structure::{Drain, Gauge, Place, personal};

use super::RollingPlan;
use crate::charges::policy_of;
use crate::jobs::Job;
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

    /// Whether an action only prepares a refill, or undoes that.
    pub fn is_docking(&self, action: &Name) -> bool {
        self.site.map().roles.docking.actions.contains(action)
    }

    /// Whether a step recharges a moving robot at a place of the map, or docks it there.
    pub fn is_charging(&self, act: &GroundAct) -> bool {
        let step = FailingStep::by_anyone(act);
        // A docking step that names only its robot says nothing about a charger.
        let docks = self.is_docking(&act.action) && !step.args.is_empty();
        (self.is_refill(&act.action) || docks)
            && self.has_map()
            && !self.site.chargers_where(|it| step.is(it)).is_empty()
    }

    /// Whether the robots have something to do for their batteries, even without a mission.
    pub fn has_recharges(&self) -> bool {
        let roles = &self.site.map().roles;
        let is_refill =
            |action: &str| roles.refills.iter().chain(&roles.docking.actions).any(|it| *it == action);
        !roles.refills.is_empty()
            && (self.dispatcher.has_recharges()
                || self.failed_chargers.values().any(|retry| *retry == Some(Retry::Awaited))
                || self.pending().any(|it| it.mission.is_none() && is_refill(&it.step.act.action)))
    }

    /// Whether the robots' places and charges in a state are a reason to dispatch: one is due for a recharge, or has become
    /// stranded or been rescued.
    pub fn has_news_of_batteries(&self, state: &WorldState) -> bool {
        let site = &self.site;
        site.robot_ids().zip(site.places(state)).any(|(robot, place)| {
            let (Some(place), charge) = (place, self.charges.charge(site, robot, state)) else {
                return false;
            };
            let was_stranded = self.stranded.contains_key(&site.member(robot));
            self.dispatcher.is_due_for_charge(robot, place, charge)
                || self.dispatcher.is_stranded(robot, place, charge) != was_stranded
        })
    }

    /// The level of a member's battery, if that explains why a refill has added nothing. `ceiling` is where the battery has
    /// stopped before, and `is_silent` says that the refill has reported no error.
    pub fn full_level(
        &self,
        member: usize,
        state: &WorldState,
        ceiling: Option<f64>,
        is_silent: bool,
    ) -> Option<f64> {
        let (site, robot) = (&self.site, self.site.robot(member)?);
        let (battery, level) = site.graph(robot).battery.as_ref().zip(site.level(robot, state))?;
        let is_near = |full: f64| level - battery.floor >= nearly_full(full - battery.floor);
        // Refills that add to the level do not tell how much a battery holds. It is no less than a robot has had, than the
        // level at which they still start, and than a round trip takes.
        let round_trip = battery.floor + 2.0 * battery.reserves.iter().copied().fold(0.0, f64::max);
        let known = [self.charges.usual_level(member), site.start_level(robot), round_trip]
            .into_iter()
            .chain(ceiling);
        let may_be_full = is_silent
            && battery.refills.iter().all(|refill| refill.level.1 > 0.0)
            && known.filter(|it| it.is_finite()).all(is_near);
        (!battery.refills.is_empty() && is_near(site.full_level(robot)) || may_be_full).then_some(level)
    }

    /// The level of a member's battery in a state.
    pub fn level(&self, member: usize, state: &WorldState) -> Option<f64> {
        self.site.level(self.site.robot(member)?, state)
    }

    /// A member's battery with its value in a state.
    pub fn battery_of(&self, member: usize, state: &WorldState) -> Option<(GroundAtom, f64)> {
        let robot = self.site.robot(member)?;
        let function = personal(&self.site.graph(robot).battery.as_ref()?.function, self.site.name(robot));
        state.values.get(&function).map(|value| (function, *value))
    }

    /// The members that reach no charger, each with the reason.
    pub fn stranded(&self) -> BTreeMap<usize, String> {
        let reason = |&member: &usize| {
            let (robot, (function, value)) =
                self.site.robot(member).zip(self.battery_of(member, self.state()))?;
            let battery = self.site.graph(robot).battery.as_ref()?;
            let has_rule = self.charges.floor(&self.site, robot, battery) > battery.floor;
            let within = if has_rule { " within the rules" } else { "" };
            Some((member, format!("{function} is {value}: too low to reach a refill point{within}")))
        };
        self.stranded.keys().filter_map(reason).collect()
    }

    /// A robot with steps that have not ended is judged once its true charge is known.
    pub(super) fn find_stranded(&mut self) {
        let site = &self.site;
        let stranded = |robot: RobotId| {
            let (member, place) = (site.member(robot), self.dispatcher.place(robot)?);
            let progress = self.projection.progress(member);
            let stands = progress.done >= progress.committed && !self.availability[member].has_carried_step;
            let charge = stands.then(|| self.charges.charge(site, robot, &self.projection.state))?;
            self.dispatcher.is_stranded(robot, place, charge).then_some((member, place))
        };
        self.stranded = site.robot_ids().filter_map(stranded).collect();
    }

    /// The stranded member that closes the only way for a job, or has to take its load elsewhere.
    pub(super) fn stranded_in_way_of(&self, id: JobId, job: &Job, prospect: Prospect) -> Option<usize> {
        self.stranded.first_key_value()?;
        if let Some((begun, &place)) = job.begun.and_then(|it| Some((it, self.stranded.get(&it.member)?))) {
            let mut stops =
                job.offer.recipes[begun.recipe][begun.stages..].iter().filter_map(|it| it.place.as_ref());
            return stops.any(|fact| self.site.cell(fact) != Some(place)).then_some(begun.member);
        }
        let closed = (prospect == Prospect::Closed).then(|| self.dispatcher.barrier(id))??;
        self.stranded.iter().find(|(_, place)| **place == closed.to).map(|(member, _)| *member)
    }

    /// By member: the charger that it has chosen, as an anonymous fact, which outlasts the numbering of a map.
    pub(super) fn chosen_chargers(&self) -> Vec<(usize, GroundAtom)> {
        let chosen = |robot: RobotId| {
            let place = Place(self.dispatcher.charger_of(robot)?);
            Some((self.site.member(robot), self.site.map().places[place].clone()))
        };
        self.site.robot_ids().filter_map(chosen).collect()
    }

    pub(super) fn keep_chargers(&mut self, chargers: Vec<(usize, GroundAtom)>) {
        for (member, place) in chargers {
            if let Some((robot, cell)) = self.site.robot(member).zip(self.site.cell(&place)) {
                self.dispatcher.keep_charger(robot, cell);
            }
        }
    }

    /// Whether a member has chosen a charger, and is yet to recharge there.
    pub fn is_bound_for_charger(&self, member: usize) -> bool {
        self.site.robot(member).is_some_and(|robot| self.dispatcher.charger_of(robot).is_some())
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

    /// Whether a robot's committed steps leave it at its critical level.
    fn is_critical(&self, robot: RobotId) -> bool {
        let critical = self.availability[self.site.member(robot)].critical_level;
        self.site
            .level(robot, &self.projection.state)
            .zip(critical)
            .is_some_and(|(level, most)| level <= most)
    }

    /// Has the robots recharge that are at their critical level.
    pub(super) fn recharge_critical(&mut self) {
        for robot in self.site.robot_ids() {
            let member = self.site.member(robot);
            if !self.is_critical(robot) || self.dispatcher.lacks_charger(robot) {
                self.turned_back.remove(&member);
                continue;
            }
            // The dispatcher would keep the moves that it has planned, and go to the charger from where they end.
            let is_new = self.turned_back.insert(member);
            if is_new {
                self.dispatcher.drop_route(robot);
            }
            if is_new || !self.dispatcher.must_recharge(robot) {
                self.dispatcher.order_recharge(robot);
            }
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

    /// Adds the chargers that have failed, or that a robot holds which takes no steps, to what the dispatcher has to avoid.
    pub(super) fn close_chargers(&self, closures: &mut dispatch::Closures) {
        let site = &self.site;
        let stuck = site.robot_ids().filter(|&it| !self.availability[site.member(it)].duty.moves());
        let held =
            stuck.filter_map(|it| site.dock_of(it, &self.projection.state)).filter(|it| !it.holds.is_empty());
        closures.chargers.extend(held.filter_map(|refill| site.cell(refill.place.as_ref()?)));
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
        // A planner does not know the critical level, and would put a recharge after other work, if anywhere.
        if self.is_critical(robot)
            || drains.iter().any(relies_on_failed_charger)
            || !drains.iter().all(|drain| gauge.follow(policy, drain, reserve))
        {
            return None;
        }
        let end = last.places[1];
        // A robot that has to wait for a repair away from the chargers uses charge meanwhile.
        let needs_margin =
            plan.thrift == Thrift::WorkingLevel || self.dispatcher.lacks_charger(robot) && reserve(end) > 0.0;
        let is_enough = !needs_margin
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
