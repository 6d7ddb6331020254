//! A robot's battery, and the steps that fill it.
//!
//! A *level* is the function's value, negated if it counts what is used. So more is always better.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, GroundAtom};
use lamma_planner::interpreter::{GroundEffect, Outcome};
use lamma_planner::{GroundAct, GroundAction, Literal, WorldState};

use crate::consumption::uses;
use crate::docks::{Dock, Docks};
use crate::join::Join;
use crate::linear::{Linear, margins, shift};
use crate::objective::Objective;
use crate::roles::Roles;
use crate::world::{Robot, World, anonymous, personal, requirements};

/// The most instances of one action.
const MOST: usize = 20_000;
/// A smaller factor of the level is a remainder of rounding.
const ROUNDING: f64 = 1e-9;

/// A number of a robot that its steps use up.
#[derive(Clone, Debug)]
pub struct Battery {
    /// The function, anonymous.
    pub function: GroundAtom,
    /// 1 if it counts what is left, -1 if what is used.
    pub sign: f64,
    /// The level that is left after a move at least, if no move is to fail.
    pub floor: f64,
    /// How it is filled.
    pub refills: Vec<Refill>,
    /// For each place: the least energy that gets a robot to a refill if nobody is in its way; 0 if nothing does.
    pub reserves: Vec<f64>,
    /// A refill that was left out, and the condition of it that the robot cannot meet.
    pub(crate) unmet: Option<(Name, Literal)>,
}

/// A step that fills a battery, with the steps around it. Pairs are a constant and a factor of the level before.
#[derive(Clone, Debug)]
pub struct Refill {
    /// With any robot of the kind as its actor.
    pub act: GroundAct,
    /// How the robot docks and undocks for it.
    pub dock: Dock,
    /// Where the robot must be, as an anonymous fact.
    pub place: Option<GroundAtom>,
    /// The greatest level at which it can start.
    pub most: f64,
    /// The level afterwards.
    pub level: (f64, f64),
    /// In ticks, with the docking.
    pub duration: (f64, f64),
    /// What it adds to the objective.
    pub cost: f64,
    /// What it shares with other robots meanwhile.
    pub holds: Vec<GroundAtom>,
    /// The anonymous literals that it requires of its robot's load, such as having none.
    pub restrictions: Vec<Literal>,
}

impl Refill {
    /// The level after it, if it can start at this level and adds something.
    pub fn raises(&self, level: f64) -> Option<f64> {
        let after = self.level.0 + self.level.1 * level;
        (level <= self.most && after > level + ROUNDING.sqrt()).then_some(after)
    }

    /// The highest level that repeating it can lead to.
    fn full(&self) -> f64 {
        let (constant, factor) = self.level;
        if factor == 0.0 {
            return constant;
        }
        // One that adds a share of what is missing approaches a limit.
        let limit = if (0.0..1.0).contains(&factor) { constant / (1.0 - factor) } else { f64::INFINITY };
        limit.min(constant + factor * self.most)
    }
}

impl Battery {
    /// The battery of a robot, if it has one. Its floor is still to be set.
    pub(crate) fn of(
        world: &World<'_>,
        roles: &Roles,
        objective: &Objective,
        robot: &Robot,
    ) -> Option<Battery> {
        let own = |function: &&GroundAtom| {
            function.args.contains(&robot.name) && roles.batteries.contains_key(&function.predicate)
        };
        let function = world.state.values.keys().find(own)?;
        let sign = roles.batteries[&function.predicate];
        let mut battery = Battery {
            function: anonymous(function, &robot.name),
            sign,
            floor: f64::NEG_INFINITY,
            refills: Vec::new(),
            reserves: Vec::new(),
            unmet: None,
        };
        let docks = Docks::new(world, roles, robot);
        for action in roles.refills.intersection(&robot.skills).filter_map(|name| world.action(name)) {
            let join = Join { world, action, state: None, positions: &roles.positions, most: MOST };
            let actions: Vec<GroundAction> =
                join.acts_of(&robot.name).iter().flatten().filter_map(|act| world.instantiate(act)).collect();
            for action in &actions {
                let Some(refill) = battery.refill(world, roles, objective, action) else { continue };
                match prepared(refill, world, roles, objective, &docks, action) {
                    Ok(refill) => battery.refills.push(refill),
                    Err(missing) => battery.unmet = missing.map(|it| (action.act.action.clone(), it)),
                }
            }
        }
        Some(battery)
    }

    /// The floor of a battery that no move uses. One that counts what is used, such as a bin, has the limit that work sets.
    pub(crate) fn floor_of_work(&self, world: &World<'_>, roles: &Roles, robot: &Robot) -> f64 {
        if self.sign > 0.0 {
            return 0.0;
        }
        let is_user =
            |action: &&Action| uses(action).iter().any(|it| *it.function == self.function.predicate);
        let mut floor: f64 = 0.0;
        for action in robot.skills.iter().filter_map(|name| world.action(name)).filter(is_user) {
            let join = Join { world, action, state: None, positions: &roles.positions, most: MOST };
            for step in join.acts_of(&robot.name).iter().flatten().filter_map(|act| world.instantiate(act)) {
                let (used, least) = self.demand(&robot.name, &step, world.state);
                if least.is_finite() {
                    floor = floor.min(least - used);
                }
            }
        }
        floor
    }

    /// The level of a full battery. A refill that adds to the level can be repeated up to the greatest level at which it starts.
    pub fn full(&self) -> f64 {
        self.refills.iter().map(Refill::full).fold(f64::NEG_INFINITY, f64::max)
    }

    /// The level with which a robot has to arrive at a charger in order to dock.
    pub(crate) fn level_for_docking(&self, world: &World<'_>, robot: &Name) -> f64 {
        let needed = |refill: &Refill| {
            let steps = refill.dock.before.iter().rev().filter_map(|act| world.instantiate(act));
            steps.fold(f64::NEG_INFINITY, |later, step| {
                let (used, least) = self.demand(robot, &step, world.state);
                least.max(if used > 0.0 { used + later.max(self.floor) } else { later })
            })
        };
        self.refills.iter().map(needed).fold(f64::NEG_INFINITY, f64::max)
    }

    /// The refill at which a robot is docked in a state.
    pub fn dock_of(&self, robot: &Name, state: &WorldState) -> Option<&Refill> {
        let holds = |fact: &GroundAtom| state.facts.contains(&personal(fact, robot));
        let docks =
            self.refills.iter().filter(|it| !it.dock.engaged.is_empty() && it.place.iter().all(holds));
        let counted =
            docks.map(|it| (it.dock.engaged.iter().filter(|own| holds(&own.atom) == own.holds).count(), it));
        counted.filter(|(count, _)| *count > 0).max_by_key(|(count, _)| *count).map(|(_, refill)| refill)
    }

    /// The level of a robot's battery.
    pub fn level(&self, robot: &Name, state: &WorldState) -> Option<f64> {
        Some(self.sign * state.values.get(&personal(&self.function, robot))?)
    }

    /// What a step uses of a robot's battery at most, and the least level at which it can start.
    pub fn demand(&self, robot: &Name, action: &GroundAction, state: &WorldState) -> (f64, f64) {
        let function = personal(&self.function, robot);
        let bounds = self.bounds(&function, action, state).into_iter();
        (
            self.most_use(&function, action, &state.values),
            bounds.filter(|bound| bound.0).map(|bound| bound.1).fold(f64::NEG_INFINITY, f64::max),
        )
    }

    /// What a step uses of a robot's battery without its conditional effects.
    pub(crate) fn certain_use(&self, robot: &Name, action: &GroundAction, state: &WorldState) -> f64 {
        let certain = action.effects.iter().filter(|effect| effect.condition.is_true());
        self.use_by(certain, &personal(&self.function, robot), &state.values)
    }

    /// What a step uses of a battery's function, with the dearest conditional effects that may happen together.
    pub(crate) fn most_use(
        &self,
        function: &GroundAtom,
        action: &GroundAction,
        values: &BTreeMap<GroundAtom, f64>,
    ) -> f64 {
        let with = |chosen: &GroundEffect| {
            let assumed = requirements(&chosen.condition);
            let is_excluded =
                |it: &&Literal| assumed.iter().any(|own| own.atom == it.atom && own.holds != it.holds);
            let possible =
                action.effects.iter().filter(|it| !requirements(&it.condition).iter().any(is_excluded));
            self.use_by(possible, function, values)
        };
        let is_case = |effect: &&GroundEffect| {
            !effect.condition.is_true()
                && matches!(&effect.outcome, Outcome::Assign(_, it, _) if it == function)
        };
        let cases = action.effects.iter().filter(is_case).map(with);
        cases.reduce(f64::max).unwrap_or_else(|| self.use_by(action.effects.iter(), function, values))
    }

    fn use_by<'a>(
        &self,
        effects: impl Iterator<Item = &'a GroundEffect>,
        function: &GroundAtom,
        values: &BTreeMap<GroundAtom, f64>,
    ) -> f64 {
        -self.sign * change_by(effects, function, values).unwrap_or(0.0)
    }

    /// The levels that a step's precondition compares with, each with whether it is a lower bound.
    fn bounds(&self, function: &GroundAtom, action: &GroundAction, state: &WorldState) -> Vec<(bool, f64)> {
        let bounds = margins(&action.precondition).into_iter().filter_map(|margin| {
            let (constant, factor) = self.of_level(function, margin, state)?;
            (factor != 0.0).then(|| (factor > 0.0, -constant / factor))
        });
        bounds.collect()
    }

    /// An expression as a constant and a factor of the level, with other functions as they are now.
    fn of_level(&self, function: &GroundAtom, mut linear: Linear, state: &WorldState) -> Option<(f64, f64)> {
        let factor = linear.factors.remove(function).unwrap_or(0.0) * self.sign;
        Some((linear.value(&state.values)?, factor))
    }

    /// A step as a refill, without regard to what it needs beside its place and a level.
    fn refill(
        &self,
        world: &World<'_>,
        roles: &Roles,
        objective: &Objective,
        action: &GroundAction,
    ) -> Option<Refill> {
        let robot = action.act.args.first()?;
        let state = world.state;
        let function = personal(&self.function, robot);
        let (gain, factor) = self.of_level(&function, shift(action, &function)?.times(self.sign), state)?;
        let (units, per_level) = self.of_level(&function, Linear::of(&action.duration)?, state)?;
        let duration = if per_level == 0.0 {
            (world.ticks(action, state)? as f64, 0.0)
        } else {
            (world.clock.exact_ticks(units) + 1.0, world.clock.exact_ticks(per_level))
        };
        let place = requirements(&action.precondition).into_iter().find(|it| roles.locates(&it.atom, robot));
        let upper = self.bounds(&function, action, state).into_iter().filter(|bound| !bound.0);
        Some(Refill {
            act: action.act.clone(),
            dock: Dock::default(),
            place: place.map(|literal| anonymous(&literal.atom, robot)),
            most: upper.map(|bound| bound.1).fold(f64::INFINITY, f64::min),
            level: (gain, Some(1.0 + factor).filter(|it| it.abs() > ROUNDING).unwrap_or(0.0)),
            duration,
            cost: objective.cost(action),
            holds: Vec::new(),
            restrictions: Vec::new(),
        })
    }
}

/// What some effects add to a function at these values. They need not be linear: an interpreter that leaves the static
/// functions in place gives a distance times a drain.
fn change_by<'a>(
    effects: impl Iterator<Item = &'a GroundEffect>,
    function: &GroundAtom,
    values: &BTreeMap<GroundAtom, f64>,
) -> Option<f64> {
    let mut change = 0.0;
    for effect in effects {
        let Outcome::Assign(op, target, operand) = &effect.outcome else { continue };
        if target != function {
            continue;
        }
        let (operand, before) = (operand.value(values).ok()?, values.get(function));
        change = match op {
            AssignOp::Increase => change + operand,
            AssignOp::Decrease => change - operand,
            AssignOp::Assign => operand - before?,
            AssignOp::ScaleUp => before? * (operand - 1.0),
            AssignOp::ScaleDown => before? * (operand.recip() - 1.0),
        };
    }
    change.is_finite().then_some(change)
}

/// A refill with the steps around it and what they share, or else a condition that its robot cannot meet.
fn prepared(
    mut refill: Refill,
    world: &World<'_>,
    roles: &Roles,
    objective: &Objective,
    docks: &Docks<'_>,
    action: &GroundAction,
) -> Result<Refill, Option<Literal>> {
    let robot = action.act.args.first().ok_or(None)?;
    let mut required = requirements(&action.precondition);
    required.retain(|it| !roles.locates(&it.atom, robot) && !roles.postures.has(&it.atom.predicate));
    let (docking, others): (Vec<_>, Vec<_>) =
        required.into_iter().partition(|it| roles.docking.has(&it.atom.predicate));
    for literal in others {
        if literal.atom.args.contains(robot) && roles.cargo.contains(&literal.atom.predicate) {
            refill.restrictions.push(Literal { atom: anonymous(&literal.atom, robot), ..*literal });
        } else if world.state.facts.contains(&literal.atom) != literal.holds {
            return Err(Some(literal.clone()));
        }
    }
    refill.dock =
        docks.around(action, refill.place.as_ref()).ok_or_else(|| docking.first().copied().cloned())?;
    let around = refill.dock.before.iter().chain(&refill.dock.after).filter_map(|act| world.instantiate(act));
    let around = Vec::from_iter(around);
    for step in &around {
        refill.duration.0 += world.ticks(step, world.state).unwrap_or(0) as f64;
        refill.cost += objective.cost(step);
    }
    let written =
        around.iter().chain([action]).flat_map(|step| &step.effects).map(|effect| match &effect.outcome {
            Outcome::Literal(literal) => &literal.atom,
            Outcome::Assign(_, target, _) => target,
        });
    let shared =
        written.filter(|atom| !atom.args.contains(robot) && !roles.tallies.contains(&atom.predicate));
    refill.holds = shared.cloned().collect();
    refill.holds.sort();
    refill.holds.dedup();
    Ok(refill)
}
