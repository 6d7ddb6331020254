//! A robot's battery, and the steps that fill it.
//!
//! A *level* is the function's value, negated if it counts what is used. So more is always better.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, GroundAtom};
use lamma_planner::interpreter::Outcome;
use lamma_planner::{GroundAct, GroundAction, WorldState};

use crate::consumption::uses;
use crate::join::Join;
use crate::linear::{Linear, margins, shift};
use crate::objective::Objective;
use crate::roles::Roles;
use crate::world::{Robot, World, anonymous, personal, requirements};

/// The most instances of one action.
const MOST: usize = 20_000;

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
}

/// A step that fills a battery. Pairs are a constant and a factor of the level before.
#[derive(Clone, Debug)]
pub struct Refill {
    /// With any robot of the kind as its actor.
    pub act: GroundAct,
    /// Where the robot must be, as an anonymous fact.
    pub place: Option<GroundAtom>,
    /// The greatest level at which it can start.
    pub most: f64,
    /// The level afterwards.
    pub level: (f64, f64),
    /// In ticks.
    pub duration: (f64, f64),
    /// What it adds to the objective.
    pub cost: f64,
    /// What it shares with other robots meanwhile.
    pub holds: Vec<GroundAtom>,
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
        };
        for action in roles.refills.intersection(&robot.skills).filter_map(|name| world.action(name)) {
            let join = Join { world, action, state: None, positions: &roles.positions, most: MOST };
            let actions: Vec<GroundAction> =
                join.acts_of(&robot.name).iter().flatten().filter_map(|act| world.instantiate(act)).collect();
            let refills: Vec<Refill> =
                actions.iter().filter_map(|action| battery.refill(world, roles, objective, action)).collect();
            battery.refills.extend(refills);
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
        let after =
            |it: &Refill| if it.level.1 == 0.0 { it.level.0 } else { it.level.0 + it.level.1 * it.most };
        self.refills.iter().map(after).fold(f64::NEG_INFINITY, f64::max)
    }

    /// The level of a robot's battery.
    pub fn level(&self, robot: &Name, state: &WorldState) -> Option<f64> {
        Some(self.sign * state.values.get(&personal(&self.function, robot))?)
    }

    /// What a step uses of a robot's battery, and the least level at which it can start.
    pub fn demand(&self, robot: &Name, action: &GroundAction, state: &WorldState) -> (f64, f64) {
        let function = personal(&self.function, robot);
        let used = shift(action, &function).and_then(|change| change.value(&state.values)).unwrap_or(0.0);
        let bounds = self.bounds(&function, action, state).into_iter();
        (
            -self.sign * used,
            bounds.filter(|bound| bound.0).map(|bound| bound.1).fold(f64::NEG_INFINITY, f64::max),
        )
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
        let (place, others): (Vec<_>, Vec<_>) = requirements(&action.precondition)
            .into_iter()
            .partition(|literal| roles.locates(&literal.atom, robot));
        let written = action.effects.iter().map(|effect| match &effect.outcome {
            Outcome::Literal(literal) => &literal.atom,
            Outcome::Assign(_, target, _) => target,
        });
        let mut holds: Vec<GroundAtom> = written
            .filter(|atom| !atom.args.contains(robot) && !roles.tallies.contains(&atom.predicate))
            .cloned()
            .collect();
        holds.sort();
        holds.dedup();
        let upper = self.bounds(&function, action, state).into_iter().filter(|bound| !bound.0);
        others.iter().all(|literal| state.facts.contains(&literal.atom) == literal.holds).then(|| Refill {
            act: action.act.clone(),
            place: place.first().map(|literal| anonymous(&literal.atom, robot)),
            most: upper.map(|bound| bound.1).fold(f64::INFINITY, f64::min),
            level: (gain, 1.0 + factor),
            duration,
            cost: objective.cost(action),
            holds,
        })
    }
}
