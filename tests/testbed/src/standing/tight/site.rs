//! Draws a tight site: its tugs, their batteries, the orders and what goes wrong.

use super::charging::{Charging, Docking};
use super::floor_plan::{FloorPlan, LONGEST_MOVE, name};
use crate::rng::Rng;
use crate::written::{Execution, Setup};

/// The most drain that a team with executors allows for by default, as a multiple of the model's.
const ALLOWED_DRAIN: f64 = 1.5;
/// What a battery that covers the allowances has beyond them, for making way.
const JAM_ENERGY: f64 = 6.0 * LONGEST_MOVE;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Fault {
    None,
    /// Recharging fails there or, if it `is_silent`, is reported as done and leaves the charge as it was.
    DeadCharger {
        place: usize,
        is_silent: bool,
    },
    AllChargersDead,
    /// A move from this cell of the ring to the next is reported as done, with the tug still at its origin.
    FutileMove(usize),
}

#[derive(Debug)]
pub(super) struct Order {
    pub origin: usize,
    pub is_washed: bool,
    pub target: usize,
    /// The pause before it is submitted. Without one, it waits until the team is idle.
    pub after_ms: Option<u64>,
}

pub(super) struct Site {
    pub plan: FloorPlan,
    pub is_exclusive: bool,
    pub execution: Execution,
    /// What a move really takes, as a multiple of the model's energy.
    pub drain: f64,
    pub charging: Charging,
    /// The charge that the orders need, and that the way of charging is sure to give.
    pub needed: f64,
    pub capacity: f64,
    /// Whether a full battery lasts for each order and for all allowances.
    pub covers_allowances: bool,
    /// Each tug's room and charge.
    pub tugs: Vec<(usize, f64)>,
    pub orders: Vec<Order>,
    /// Whether orders are given in English. Unlike a PDDL goal, a sentence puts its parts in order.
    pub is_spoken: bool,
    /// The bound of a rule on all charges, and the order before which the rule is added at the earliest.
    pub rule: Option<(f64, usize)>,
    pub has_idle_rule: bool,
    pub fault: Fault,
    /// The order before which the fault begins.
    pub fault_at: usize,
}

impl Site {
    pub(crate) fn draw(rng: &mut Rng, mut charging: Charging) -> Site {
        let plan = FloorPlan::draw(rng);
        let has_executors = rng.chance(0.75);
        let fault = match rng.range(0, 10) {
            _ if !has_executors => Fault::None,
            0..=4 => Fault::DeadCharger { place: plan.chargers[0], is_silent: rng.chance(0.2) },
            5 | 6 => Fault::AllChargersDead,
            7 => Fault::FutileMove(rng.range(0, plan.ring as u64) as usize),
            _ => Fault::None,
        };
        let orders = Vec::from_iter((0..rng.range(5, 10)).map(|_| Order::draw(&plan, rng)));
        charging.ceiling = charging.ceiling.filter(|_| has_executors);
        let execution = match (has_executors, charging.docking) {
            (false, _) => Execution::Simulated,
            (true, Docking::Station) if charging.has_equipment => Execution::RobotsAndEquipment,
            (true, _) => Execution::Robots,
        };
        let mut site = Site {
            is_exclusive: rng.chance(0.8),
            execution,
            drain: if has_executors { [1.0, 1.25, ALLOWED_DRAIN][rng.range(0, 3) as usize] } else { 1.0 },
            needed: 0.0,
            capacity: 0.0,
            covers_allowances: fault != Fault::None || rng.chance(0.8),
            tugs: Vec::new(),
            is_spoken: false,
            rule: rng.chance(0.35).then(|| (rng.range(8, 30) as f64, rng.range(0, 3) as usize)),
            has_idle_rule: rng.chance(0.5),
            fault_at: rng.range(0, 4) as usize,
            charging,
            fault,
            orders,
            plan,
        };
        // A battery without allowances has nothing to spare for a tug that stands.
        site.covers_allowances |= site.charging.night.is_some();
        site.needed = site.draw_needed_charge(rng);
        site.capacity = site.charging.capacity(site.needed);
        let count = rng.range(1, 5) as usize;
        let rooms = rng.shuffled(site.plan.ring..2 * site.plan.ring);
        site.tugs = rooms[..count].iter().map(|&room| (room, site.draw_charge(room, rng))).collect();
        site
    }

    /// Decides whether the orders are in English, and whether the chargers are occupied.
    pub(crate) fn draw_extras(&mut self, rng: &mut Rng) {
        self.is_spoken = rng.chance(0.5);
        if rng.chance(0.4) {
            self.occupy_chargers();
        }
    }

    /// Puts a further tug with a full battery on each free charger.
    fn occupy_chargers(&mut self) {
        for &charger in &self.plan.chargers {
            if self.tugs.iter().all(|&(room, _)| room != charger) {
                self.tugs.push((charger, self.top()));
            }
        }
    }

    /// The most that a tug's pack really holds.
    pub(crate) fn top(&self) -> f64 {
        (self.capacity * self.charging.ceiling.unwrap_or(1.0)).floor()
    }

    /// The most that a team has to allow a move to take, as a multiple of its lane's energy.
    pub(crate) fn allowed_drain(&self) -> f64 {
        self.charging.towing() * if self.execution == Execution::Simulated { 1.0 } else { ALLOWED_DRAIN }
    }

    /// What a tug at a place needs above its floor to survive a dead charger.
    pub(crate) fn allowances(&self, place: usize) -> f64 {
        self.allowed_drain() * (self.plan.with_fallback(place) + JAM_ENERGY)
    }

    fn bound(&self) -> f64 {
        self.rule.map_or(0.0, |(bound, _)| bound + 1.0)
    }

    fn draw_needed_charge(&self, rng: &mut Rng) -> f64 {
        let plan = &self.plan;
        let needed = |order: &Order, charger: usize| {
            let washer = if order.is_washed { plan.washer } else { order.origin };
            let job = plan.way(&[charger, order.origin, washer, order.target]);
            let back = plan.way(&[order.target, charger]);
            let spare =
                if self.covers_allowances { plan.with_fallback(order.target) + JAM_ENERGY } else { 0.0 };
            job + back.max(spare)
        };
        let all = self.orders.iter().flat_map(|order| plan.chargers.iter().map(move |&it| needed(order, it)));
        // The way round a closed lane may be the whole ring.
        let detours = if matches!(self.fault, Fault::FutileMove(_)) { 3.0 } else { 1.0 };
        let most = all.fold(0.0, f64::max) * detours * (1.05 + rng.fraction(0.5));
        (self.bound() + self.allowed_drain() * most).ceil()
    }

    /// Half of the tugs start just above the least charge with which they are sure to get by.
    fn draw_charge(&self, room: usize, rng: &mut Rng) -> f64 {
        let nearest = self.plan.to_nearest(room, self.plan.chargers.iter().copied());
        let least = match self.fault {
            Fault::DeadCharger { .. } => self.allowances(room),
            Fault::FutileMove(_) => self.capacity / 2.0,
            Fault::None | Fault::AllChargersDead => self.allowed_drain() * (nearest + LONGEST_MOVE),
        };
        let above = if rng.chance(0.5) { JAM_ENERGY } else { self.capacity };
        // The first report of standby drain may come before the team has set out.
        let standby = if self.charging.night.is_some() { 0.05 * self.capacity } else { 0.0 };
        (self.bound() + least + standby + rng.fraction(above)).ceil().min(self.top())
    }

    pub fn setup(&self) -> Setup {
        let lines = include_str!("../../../domains/tugs.pddl").lines();
        let domain = Vec::from_iter(lines.filter(|line| self.is_exclusive || !line.ends_with("exclusive")));
        let mut settings = "agent_types = [\"tug\"]\n".to_owned();
        if self.has_idle_rule {
            let [low, high] = [0.4, 0.9].map(|share| (share * self.capacity).round());
            settings +=
                &format!("[idle]\nwhen = \"(< (charge ?r) {low})\"\ngoal = \"(>= (charge ?r) {high})\"\n");
        }
        let domain = self.charging.rewrite(&domain.join("\n"), self.needed);
        Setup { execution: self.execution, ..Setup::of_texts(&domain, &self.problem(), &settings) }
    }

    fn problem(&self) -> String {
        let plan = &self.plan;
        let mut objects =
            String::from_iter((0..plan.places()).map(|place| format!("{} - place ", name(place))));
        let mut facts = format!("(= (capacity) {}) (washer {})", self.capacity, name(plan.washer));
        for &(a, b, energy) in &plan.lanes {
            for [from, to] in [[a, b], [b, a]].map(|ends| ends.map(name)) {
                facts += &format!(" (lane {from} {to}) (= (energy {from} {to}) {energy})");
            }
        }
        let is_free = |place: &usize| self.is_exclusive && self.tugs.iter().all(|(room, _)| room != place);
        facts.extend((0..plan.places()).filter(is_free).map(|place| format!(" (free {})", name(place))));
        facts.extend(plan.chargers.iter().map(|&place| format!(" (charger {})", name(place))));
        facts.extend(plan.stops.iter().map(|&place| format!(" (stop {})", name(place))));
        for (n, (room, charge)) in self.tugs.iter().enumerate() {
            objects += &format!("tug{n} - tug ");
            facts +=
                &format!(" (tug-at tug{n} {}) (unhitched tug{n}) (= (charge tug{n}) {charge})", name(*room));
        }
        for (n, order) in self.orders.iter().enumerate() {
            objects += &format!("cart{n} - cart ");
            facts += &format!(" (cart-at cart{n} {})", name(order.origin));
        }
        let docked = |&place: &usize| (name(place), self.tugs.iter().position(|(room, _)| *room == place));
        let docks = self.charging.docks(&Vec::from_iter(plan.chargers.iter().map(docked)), self.tugs.len());
        let (objects, facts) = (objects + &docks.0, facts + &docks.1);
        format!("(define (problem shift) (:domain tugs) (:objects {objects}) (:init {facts}))")
    }
}

impl Order {
    fn draw(plan: &FloorPlan, rng: &mut Rng) -> Order {
        let stops = rng.shuffled(plan.stops.iter().copied());
        let after_ms = rng.chance(0.6).then(|| rng.range(0, 1_500));
        Order { origin: stops[0], target: stops[1], is_washed: rng.chance(0.35), after_ms }
    }

    pub(crate) fn sentence(&self, cart: usize) -> String {
        let target = name(self.target);
        if self.is_washed {
            format!("Wash cart{cart} and bring it to {target}")
        } else {
            format!("Bring cart{cart} to {target}")
        }
    }

    pub fn goal(&self, cart: usize) -> String {
        let there = format!("(cart-at cart{cart} {})", name(self.target));
        if self.is_washed { format!("(and (clean cart{cart}) {there})") } else { there }
    }
}
