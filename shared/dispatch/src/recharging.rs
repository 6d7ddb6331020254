//! Who recharges when, and at which charger.
//!
//! A charger that has failed is *doubtful* until a recharge there succeeds. One robot at a time tries it again: one that stands
//! there, one that could go on to a charger that works, or one that reaches no such charger anyway.

use lamma_roadmap::energy::{self, covers};

use crate::chargers::Queues;
use crate::dispatcher::Dispatcher;
use crate::floor::Floor;
use crate::ids::{JobId, Place, RobotId};
use crate::job::{Purpose, Stop, Visit};
use crate::reserves::Reserves;
use crate::roadmap::{Battery, Link, Retry, Time};
use crate::robot::{Duty, Robot};

impl Dispatcher {
    /// Has a robot recharge before its next job, unless it has ample charge.
    pub fn order_recharge(&mut self, robot: RobotId) {
        self.robots[robot.0].must_recharge = true;
        self.note_change();
    }

    /// Whether a robot has such an order. One that has only chosen a charger may do a job first after all.
    pub fn must_recharge(&self, robot: RobotId) -> bool {
        self.robots[robot.0].must_recharge
    }

    /// Whether a robot is on its way to a charger, or waits for the repair of one.
    pub fn has_recharges(&self) -> bool {
        let mut on_duty = self.robots.iter().filter(|robot| robot.duty.moves());
        on_duty.any(|robot| robot.is_recharging() || self.awaits_repair(robot))
    }

    /// Whether a robot without work would go to recharge if it had this charge at a place.
    pub fn is_due_for_charge(&self, id: RobotId, place: Place, charge: f64) -> bool {
        let robot = &self.robots[id.0];
        !covers(charge, self.idle_level(robot, Some(place))) && !self.is_stranded(id, place, charge)
    }

    /// The charger that a robot has chosen.
    pub fn charger_of(&self, robot: RobotId) -> Option<Place> {
        self.robots[robot.0].charger
    }

    /// Has a robot keep to a charger that it has chosen on an earlier map.
    pub fn keep_charger(&mut self, robot: RobotId, charger: Place) {
        self.robots[robot.0].charger = Some(charger);
    }

    /// Whether a robot cannot recharge before a charger is repaired.
    pub fn lacks_charger(&self, robot: RobotId) -> bool {
        self.awaits_repair(&self.robots[robot.0])
    }

    /// Whether any charger on the map works.
    pub fn has_working_charger(&self) -> bool {
        let batteries = self.roadmap.graphs.iter().filter_map(|graph| graph.battery.as_ref());
        let mut chargers = batteries.flat_map(|battery| battery.chargers.iter().flatten());
        chargers.any(|&charger| self.roadmap.closed.is_reliable(charger))
    }

    /// Whether the way from a robot to every charger that works is closed, or too long for its battery.
    pub fn is_cut_off(&self, robot: RobotId) -> bool {
        !self.has_charger(&self.robots[robot.0])
    }

    /// Sends the robots to recharge that some moves after their routes would leave without their margin. Says whether
    /// there are any that have not been sent before.
    pub(crate) fn recharge_before(&mut self, moves: &[(RobotId, Link)]) -> bool {
        let mut is_any_sent = false;
        for id in self.all_robots() {
            let robot = &self.robots[id.0];
            let own = Vec::from_iter(moves.iter().filter(|(mover, _)| *mover == id).map(|(_, link)| link));
            let Some(last) = own.last() else { continue };
            let charge = self.charge_after_route(robot);
            let left = charge - own.iter().map(|link| link.energy).sum::<f64>();
            let is_short = self.is_low(robot, last.to, left) && charge < energy::ample(self.range(robot));
            if is_short && !robot.must_recharge && !robot.is_recharging() && !self.awaits_repair(robot) {
                self.robots[id.0].must_recharge = true;
                is_any_sent = true;
            }
        }
        is_any_sent
    }

    /// Whether a visit brings a robot back to a charger that works, and that it has used since its last job ended. That is no
    /// progress: a robot that cannot get to its stop might drive there and back for ever.
    pub(crate) fn returns_to_charger(&self, robot: &Robot, visit: &Visit) -> bool {
        visit.purpose == Purpose::Recharge
            && robot.has_moved
            && robot.recharged_to.contains_key(&visit.stop.place)
            && visit.stop.place.is_some_and(|place| self.roadmap.closed.is_reliable(place))
    }

    /// Puts the recharges that are needed at the head of the agendas.
    pub(crate) fn plan_recharging(&mut self, floor: &dyn Floor) {
        let mut queues = self.queues();
        for id in self.all_robots() {
            // A planner's steps or staff may have recharged it.
            let robot = &self.robots[id.0];
            self.robots[id.0].must_recharge &= robot.charge < energy::ample(self.range(robot));
            match self.recharge_for(&queues, id).filter(|_| floor.may_recharge(id)) {
                Some(visit) => self.recharge_first(&mut queues, id, visit),
                None if self.robots[id.0].is_recharging() => {}
                None => self.robots[id.0].charger = None,
            }
        }
        for (charger, retry) in self.roadmap.closed.doubtful_chargers.clone() {
            if let Some((id, visit)) = self.trial_of(floor, &queues, charger, retry) {
                self.recharge_first(&mut queues, id, visit);
            }
        }
    }

    fn recharge_first(&mut self, queues: &mut Queues, id: RobotId, visit: Visit) {
        queues.join(visit.stop.place);
        let robot = &mut self.robots[id.0];
        robot.agenda.insert(0, visit);
        robot.charger = visit.stop.place;
        if robot.charger_ahead().is_some_and(|stop| stop.place == visit.stop.place) {
            robot.route.replace_first_visit(visit);
        }
    }

    /// The battery of a robot that may be sent to recharge, and the job that this would be for.
    fn may_recharge(&self, robot: &Robot) -> Option<(&Battery, JobId)> {
        // A fixed robot refills on the spot, as a doser does with its tips.
        let can_refill =
            |it: &&Battery| robot.duty.moves() && (robot.place.is_some() || it.chargers.contains(&None));
        let job = match robot.agenda.first() {
            Some(first) if first.purpose != Purpose::Recharge => first.job,
            None if robot.duty == Duty::Working => JobId::NONE,
            _ => return None,
        };
        Some((self.battery(robot).filter(can_refill)?, job))
    }

    /// What a robot should have at a place for the work of its first job, or for standing there without one.
    fn needed_for(&self, robot: &Robot, job: JobId, from: Option<Place>) -> f64 {
        let count = robot.agenda.iter().rposition(|visit| visit.job == job).map_or(0, |last| last + 1);
        let work = robot.agenda[..count].iter().filter(|visit| visit.purpose != Purpose::Recharge);
        let needed = self.energy_for(robot, from, work.map(|visit| &visit.stop));
        if job == JobId::NONE { needed.max(self.idle_level(robot, from)) } else { needed }
    }

    /// The least that a robot should have after a recharge.
    pub(crate) fn wanted_charge(&self, robot: &Robot, recharge: &Visit) -> f64 {
        energy::with_detours(self.needed_for(robot, recharge.job, robot.place))
    }

    /// Whether a recharge can start after a way that takes so much.
    fn can_start(&self, robot: &Robot, way: f64) -> bool {
        let policy = self.roadmap.policy;
        covers(policy.level(robot.limits.start), policy.level(robot.charge) - way)
    }

    /// Whether it would also add more than a little.
    fn gains_much(&self, robot: &Robot, way: f64) -> bool {
        let full = self.range(robot).min(robot.limits.ceiling);
        self.can_start(robot, way) && robot.charge - way < energy::nearly_full(full)
    }

    /// The recharge of a robot that would otherwise fall below its working level before its first job is done. One without a job
    /// goes before standing takes it there, or once it has made way: it could not do so for much longer.
    fn recharge_for(&self, queues: &Queues, id: RobotId) -> Option<Visit> {
        let robot = &self.robots[id.0];
        let (battery, job) = self.may_recharge(robot)?;
        let needed = |from| self.needed_for(robot, job, from);
        let shortfall = needed(robot.place) - robot.charge;
        let chosen = robot.charger.map(Some).or(robot.charger_ahead().map(|stop| stop.place));
        let is_needed = job != JobId::NONE
            || robot.makes_way_for.is_some()
            || chosen.is_some()
            || !covers(robot.charge, self.idle_level(robot, robot.place));
        if !(shortfall > 0.0 && is_needed || robot.must_recharge) {
            return None;
        }
        let way = |charger: &Option<Place>| self.roadmap.energy(robot.graph, robot.place, *charger);
        // Where even a full battery leaves less to spare than is wanted, the robot would turn back again and again. It would
        // also if its pack holds a little less than the model says.
        let helps = |charger: &Option<Place>| {
            let known = robot.recharged_to.get(charger).filter(|_| job != JobId::NONE);
            let level =
                known.map_or(self.range(robot), |it| energy::nearly_full(*it)).min(robot.limits.ceiling);
            let is_of_use = if job == JobId::NONE { Self::gains_much } else { Self::can_start };
            is_of_use(self, robot, way(charger))
                && !covers(needed(charger.or(robot.place)) - level, shortfall)
        };
        let is_usable =
            |charger: &&Option<Place>| charger.is_none_or(|place| self.is_usable(queues, id, place));
        let usable = Vec::from_iter(battery.chargers.iter().filter(is_usable).copied());
        // It keeps to the charger that it has chosen, however the queues at the others change.
        let is_available = |charger: &Option<Place>| {
            usable.contains(charger)
                && (robot.charger_ahead().is_some_and(|it| it.place == *charger)
                    || covers(robot.charge, way(charger)))
        };
        let place = match chosen.filter(is_available) {
            Some(place) => Some(place).filter(helps)?,
            None => {
                let near = self.within_reach(robot, &self.chargers_near(robot, robot.place, usable));
                self.quickest(queues, robot, battery, near.into_iter().filter(helps))?
            }
        };
        Some(Visit {
            job,
            purpose: Purpose::Recharge,
            stop: Stop { place, duration: battery.duration, energy: 0.0 },
        })
    }

    /// Whether a robot that needs charge may go to a charger.
    fn is_usable(&self, queues: &Queues, id: RobotId, charger: Place) -> bool {
        let (robot, closed) = (&self.robots[id.0], &self.roadmap.closed);
        match closed.doubtful_chargers.get(&charger) {
            _ if closed.chargers.contains(&charger) => false,
            None => true,
            Some(_) if robot.place == Some(charger) => true,
            Some(Retry::InPlace) => false,
            Some(_) => self.can_go_on_from(robot, charger) && queues.at(Some(charger)).coming == 0,
        }
    }

    /// Whether a robot could drive to a doubtful charger, and from there to one that works.
    fn can_go_on_from(&self, robot: &Robot, charger: Place) -> bool {
        let way = energy::with_detours(self.roadmap.energy(robot.graph, robot.place, Some(charger)));
        self.has_charger(robot) && !self.is_low(robot, charger, robot.charge - way)
    }

    /// The robot that is to find out whether a doubtful charger works again, if missions or robots wait for that. The others
    /// stay where they are, and keep their reserve.
    fn trial_of(
        &self,
        floor: &dyn Floor,
        queues: &Queues,
        charger: Place,
        retry: Retry,
    ) -> Option<(RobotId, Visit)> {
        let queue = queues.at(Some(charger));
        if queue.coming > 0 || self.roadmap.closed.chargers.contains(&charger) {
            return None;
        }
        // While a robot tries it, that one counts as full. Another would set out each time, and then turn back.
        let is_occupied = queue.taken_until.is_some();
        let trial = |id: RobotId| {
            let robot = &self.robots[id.0];
            let (battery, job) =
                self.may_recharge(robot).filter(|(it, _)| it.chargers.contains(&Some(charger)))?;
            let way = self.roadmap.energy(robot.graph, robot.place, Some(charger));
            let is_free = job == JobId::NONE || self.is_stopped_by_chargers(robot);
            let may_go = if self.has_charger(robot) {
                retry == Retry::Awaited
                    && (robot.place == Some(charger) || self.can_go_on_from(robot, charger))
            } else {
                // Driving from one dead charger to another would use up its battery.
                let is_at_another =
                    robot.place.is_some_and(|at| at != charger && battery.chargers.contains(&Some(at)));
                !is_at_another && (robot.place == Some(charger) || covers(robot.charge, way))
            };
            let stop = Stop { place: Some(charger), duration: battery.duration, energy: 0.0 };
            // A battery that is nearly full shows nothing.
            let has_room = self.gains_much(robot, way) && floor.may_recharge(id);
            let can_enter = robot.place == Some(charger) || !is_occupied;
            (is_free && may_go && has_room && can_enter).then_some((
                way,
                id,
                Visit { job, purpose: Purpose::Recharge, stop },
            ))
        };
        let (_, id, visit) = self.all_robots().filter_map(trial).min_by(|a, b| a.0.total_cmp(&b.0))?;
        Some((id, visit))
    }

    /// Those of some chargers that a robot is sure to reach, with its fallback allowance if it has that for any. If there are
    /// none, the one that it reaches with the least charge.
    fn within_reach(&self, robot: &Robot, chargers: &[Option<Place>]) -> Vec<Option<Place>> {
        let way = |charger: Option<Place>| self.roadmap.energy(robot.graph, robot.place, charger);
        for reserves in [self.wanted_reserves(robot), self.bare_reserves(robot)] {
            let is_reliable = |place: &Place| self.roadmap.closed.is_reliable(*place);
            let onward = |charger: Option<Place>| reserves.on_arrival(charger.filter(is_reliable));
            let least = chargers.iter().map(|&it| way(it) + onward(it)).fold(f64::INFINITY, f64::min);
            let is_within_reach = |&charger: &Option<Place>| {
                let with_spare = energy::with_detours(way(charger)) + onward(charger) + self.margin(robot);
                way(charger) + onward(charger) <= least || with_spare <= robot.charge
            };
            if covers(robot.charge, least) {
                return chargers.iter().copied().filter(is_within_reach).collect();
            }
            // The quickest way may take more than the thriftiest.
            let has_enough =
                robot.place.is_some_and(|place| covers(robot.charge, reserves.at(place, robot.pose)));
            if let Some(nearest) = self.charger_by(robot, reserves, chargers).filter(|_| has_enough) {
                return vec![Some(nearest)];
            }
        }
        let nearest = self.charger_by(robot, self.bare_reserves(robot), chargers).map(Some);
        let nearest = nearest.or_else(|| chargers.iter().copied().min_by(|a, b| way(*a).total_cmp(&way(*b))));
        nearest.filter(|&charger| way(charger).is_finite() && self.has_charger(robot)).into_iter().collect()
    }

    /// The one of some chargers that these reserves are for.
    fn charger_by(&self, robot: &Robot, reserves: &Reserves, chargers: &[Option<Place>]) -> Option<Place> {
        let next = |&place: &Place| {
            let left = |place: Place| reserves.at(place, lamma_roadmap::ANY_POSE);
            let closer = self.roadmap.moves(robot.graph, place).filter(|link| left(link.to) < left(place));
            closer
                .min_by(|a, b| (a.energy + left(a.to)).total_cmp(&(b.energy + left(b.to))))
                .map(|link| link.to)
        };
        std::iter::successors(robot.place, next).find(|&place| chargers.contains(&Some(place)))
    }

    /// The charger that delays a robot least. Other robots on their way there count.
    fn quickest(
        &self,
        queues: &Queues,
        robot: &Robot,
        battery: &Battery,
        chargers: impl Iterator<Item = Option<Place>>,
    ) -> Option<Option<Place>> {
        let delay = |place: Option<Place>| {
            let queue = queues.at(place);
            let way = self.roadmap.distance(robot.graph, robot.place, place);
            let taken_for = queue.taken_until.map_or(0.0, |until| until - robot.ready - way).max(0.0);
            let onward = self.roadmap.distance(robot.graph, place.or(robot.place), robot.target());
            way + taken_for + queue.coming as Time * battery.duration + onward
        };
        chargers.min_by(|a, b| delay(*a).total_cmp(&delay(*b)))
    }
}
