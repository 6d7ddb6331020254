//! A state for trying work steps out: robots and their loads are wherever a step needs them, batteries are full, the set-ups
//! of a project are made, and changes can be undone.
//!
//! Bids are replayed here without their travel, to learn what each step changes and which other robots, slots or
//! stations could serve. An *act* is an action's name with its arguments, the actor first.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::Outcome;
use lamma_planner::{GroundAct, GroundAction, Literal, WorldState};
use lamma_structure::{Join, Place, RobotId, World, personal, requirements};

use super::analysis::Analysis;

/// A battery's level that no job uses up.
pub const FULL: f64 = 1e7;
/// The most instances of a step that are looked at.
const MOST_INSTANCES: usize = 5_000;

/// A fact's truth as 0 or 1, or a number, before and after.
#[derive(Clone, Debug)]
pub(super) struct Delta {
    pub atom: GroundAtom,
    pub is_number: bool,
    pub before: f64,
    pub after: f64,
}

impl Delta {
    /// The change by which a literal comes to hold.
    pub fn of(Literal { atom, holds }: Literal) -> Self {
        let after = f64::from(u8::from(holds));
        Delta { atom, is_number: false, before: 1.0 - after, after }
    }
}

pub(super) struct Sandbox<'a> {
    analysis: &'a Analysis<'a>,
    pub state: WorldState,
    /// Every change so far. Its length is a point to return to.
    pub log: Vec<Delta>,
}

impl<'a> Sandbox<'a> {
    pub fn new(analysis: &'a Analysis<'a>) -> Self {
        let mut state = analysis.world.state.clone();
        for robot in analysis.all_robots() {
            if let Some(battery) = &analysis.map.graph(robot).battery {
                state.values.insert(personal(&battery.function, analysis.name(robot)), battery.sign * FULL);
            }
        }
        Sandbox { analysis, state, log: Vec::new() }
    }

    /// Does a step, and gives what it has changed other than positions, postures and batteries.
    pub fn apply(&mut self, action: &GroundAction) -> Option<Vec<Delta>> {
        let analysis = self.analysis;
        let start = self.log.len();
        if analysis.moves_take_loads() {
            for robot in action.act.args.iter().filter_map(|arg| analysis.robot(arg)) {
                if let Some(place) = analysis.place_in(requirements(&action.precondition), robot) {
                    self.bring_loads(robot, place);
                }
            }
        }
        let positions = requirements(&action.precondition).into_iter().filter(|literal| literal.holds);
        let positions =
            positions.map(|literal| &literal.atom).filter(|fact| analysis.traveller(fact).is_some());
        let borrowed: Vec<&GroundAtom> =
            positions.filter(|&fact| self.state.facts.insert(fact.clone())).collect();
        let numbers = action.effects.iter().filter_map(|effect| match &effect.outcome {
            Outcome::Assign(_, function, _) => Some((function, self.state.values.get(function).copied())),
            Outcome::Literal(_) => None,
        });
        let numbers: Vec<_> = numbers.collect();
        let roles = &analysis.map.roles;
        let mut turned = analysis.map.has_poses().then(|| roles.postures.assumed_in(action));
        if !analysis.tooling.actions.is_empty() {
            let assumed = turned.get_or_insert_with(|| action.clone());
            assumed.precondition = analysis.tooling.assumed_in(&assumed.precondition);
        }
        let change =
            analysis.model.interpreter.apply(&mut self.state, turned.as_ref().unwrap_or(action)).ok();
        let mut deltas = Vec::new();
        if let Some(change) = &change {
            let facts = change
                .added
                .iter()
                .map(|fact| (fact, 1.0))
                .chain(change.deleted.iter().map(|fact| (fact, 0.0)));
            deltas.extend(facts.map(|(atom, after)| Delta {
                atom: atom.clone(),
                is_number: false,
                before: 1.0 - after,
                after,
            }));
            for (atom, after) in &change.values {
                let before =
                    numbers.iter().find(|(function, _)| *function == atom).and_then(|(_, value)| *value);
                deltas.push(Delta {
                    atom: atom.clone(),
                    is_number: true,
                    before: before.unwrap_or(f64::NAN),
                    after: *after,
                });
            }
        }
        let (ignored, deltas): (Vec<Delta>, Vec<Delta>) = deltas.into_iter().partition(|delta| {
            delta.before == delta.after
                || analysis.traveller(&delta.atom).is_some()
                || roles.postures.has(&delta.atom.predicate)
                || roles.batteries.contains_key(&delta.atom.predicate)
        });
        for delta in &ignored {
            self.set(delta, delta.before);
        }
        for fact in borrowed {
            self.state.facts.remove(fact);
        }
        self.log.extend(deltas);
        if change.is_none() {
            self.roll_back(start);
        }
        change.map(|_| self.log[start..].to_vec())
    }

    /// Moves the loads that a robot carries to a place.
    pub(crate) fn bring_loads(&mut self, robot: RobotId, place: Place) {
        let analysis = self.analysis;
        let arrivals = analysis.arrivals(robot, place, |fact, carried| {
            !self.state.facts.contains(fact) && analysis.model.interpreter.holds(&self.state, carried)
        });
        for fact in arrivals.into_iter().map(|arrival| arrival.fact) {
            let is_of_load = |other: &&GroundAtom| {
                let mut pairs = fact.args.iter().zip(&other.args);
                other.predicate == fact.predicate
                    && pairs.all(|(new, old)| new == old || analysis.places.contains(new))
            };
            for atom in Vec::from_iter(self.state.facts.iter().filter(is_of_load).cloned()) {
                self.redo(&Delta::of(Literal { atom, holds: false }));
            }
            self.redo(&Delta::of(Literal { atom: fact, holds: true }));
        }
    }

    /// Makes these literals hold.
    pub fn suppose<'l>(&mut self, literals: impl IntoIterator<Item = &'l Literal>) {
        for literal in literals {
            if self.state.facts.contains(&literal.atom) != literal.holds {
                self.redo(&Delta::of(literal.clone()));
            }
        }
    }

    /// Makes a change again.
    pub(crate) fn redo(&mut self, delta: &Delta) {
        self.set(delta, delta.after);
        self.log.push(delta.clone());
    }

    /// Undoes all but the first `length` changes.
    pub(crate) fn roll_back(&mut self, length: usize) {
        for delta in self.log.split_off(length).iter().rev() {
            self.set(delta, delta.before);
        }
    }

    fn set(&mut self, delta: &Delta, value: f64) {
        match delta.is_number {
            true if value.is_nan() => drop(self.state.values.remove(&delta.atom)),
            true => drop(self.state.values.insert(delta.atom.clone(), value)),
            false if value > 0.0 => drop(self.state.facts.insert(delta.atom.clone())),
            false => drop(self.state.facts.remove(&delta.atom)),
        }
    }

    /// Does a step, if need be with other values for the parameters that are not `fixed`.
    pub(crate) fn apply_like(
        &mut self,
        act: &GroundAct,
        robot: RobotId,
        fixed: impl Fn(&Name) -> bool,
    ) -> Option<Vec<Delta>> {
        let analysis = self.analysis;
        let acts = self.instances(act, robot, fixed);
        acts.iter().find_map(|act| self.apply(&analysis.action(act, robot)?))
    }

    /// The [`instances`] of an act, once the robot has brought its loads to the act's place.
    pub fn instances(
        &mut self,
        act: &GroundAct,
        robot: RobotId,
        fixed: impl Fn(&Name) -> bool,
    ) -> Vec<GroundAct> {
        let start = self.log.len();
        if self.analysis.moves_take_loads()
            && let Some(place) = self.analysis.place_of(act, robot)
        {
            self.bring_loads(robot, place);
        }
        let acts = instances(self.analysis, &self.state, act, robot, fixed);
        self.roll_back(start);
        acts
    }
}

/// The acts of a robot that are like `act` and whose positive preconditions hold, wherever the robot is: with another
/// slot, station or dock, for example. The `fixed` objects stay, and so does what no precondition binds. The act that is
/// most like the given one comes first.
pub(super) fn instances(
    analysis: &Analysis<'_>,
    state: &WorldState,
    act: &GroundAct,
    robot: RobotId,
    fixed: impl Fn(&Name) -> bool,
) -> Vec<GroundAct> {
    let world = &analysis.world;
    let own = analysis.by(act, robot);
    if !world.robots[robot].skills.contains(&act.action) {
        return Vec::new();
    }
    let mut positions =
        if analysis.map.is_mobile(robot) { analysis.map.roles.left_to_travel() } else { BTreeMap::new() };
    positions.extend(analysis.tooling.predicates.clone());
    like(world, state, &own, &positions, |arg| fixed(arg) || analysis.model.member(arg).is_some())
}

/// Whether static facts alone leave a robot no act like `act` in which the `fixed` objects stay.
pub(super) fn is_ruled_out(
    analysis: &Analysis<'_>,
    act: &GroundAct,
    robot: RobotId,
    fixed: impl Fn(&Name) -> bool,
) -> bool {
    let world = &analysis.world;
    let Some(action) = world.action(&act.action) else { return false };
    let stays = |arg: &Name| fixed(arg) || analysis.model.member(arg).is_some();
    let binding = analysis.by(act, robot).args.into_iter().map(|arg| stays(&arg).then_some(arg)).collect();
    let join =
        Join { world, action, state: None, positions: &analysis.map.roles.positions, most: MOST_INSTANCES };
    join.extend(binding).is_some_and(|bindings| bindings.is_empty())
}

/// The variants of the act `own` whose positive preconditions hold in a state, the most similar first. Arguments for
/// which `stays` is true are kept, and the actor's facts of the predicates in `positions` are not checked.
pub fn like(
    world: &World<'_>,
    state: &WorldState,
    own: &GroundAct,
    positions: &BTreeMap<Name, usize>,
    stays: impl Fn(&Name) -> bool,
) -> Vec<GroundAct> {
    let Some(action) = world.action(&own.action) else { return Vec::new() };
    if own.args.iter().all(&stays) {
        return vec![own.clone()];
    }
    let join = Join { world, action, state: Some(state), positions, most: MOST_INSTANCES };
    let binding = own.args.iter().map(|arg| stays(arg).then(|| arg.clone())).collect();
    let Some(bindings) = join.extend(binding) else { return vec![own.clone()] };
    let complete = |binding: Vec<Option<Name>>| GroundAct {
        action: own.action.clone(),
        args: binding
            .into_iter()
            .zip(&own.args)
            .map(|(value, arg)| value.unwrap_or_else(|| arg.clone()))
            .collect(),
    };
    let mut acts: Vec<GroundAct> = bindings.into_iter().map(complete).collect();
    acts.sort_by_cached_key(|other| other.args.iter().zip(&own.args).filter(|(a, b)| a != b).count());
    acts
}
