//! Support for domains in which a move also changes the place of the loads that its robot carries.
//!
//! Bids replace moves by direct *ways*, and the sandbox, in which work steps are tried, has no moves at all. So the
//! functions here restate a move's effect on loads: a load goes wherever its robot works next.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Effect, GroundAtom, Term};
use lamma_planner::{GroundAct, GroundCondition, Literal};
use lamma_structure::{Place, RobotId, requirements};

use super::analysis::{Analysis, Goal, conjuncts};
use crate::mission::parts::condition_from;

/// A load that comes to a place with a robot.
pub(super) struct Arrival {
    /// The fact that puts it there.
    pub fact: GroundAtom,
    /// What says that the robot carries it.
    carried: GroundCondition,
}

impl Analysis<'_> {
    /// Whether moves change the places of loads.
    pub(crate) fn moves_take_loads(&self) -> bool {
        !self.map.roles.load_positions.is_empty()
    }

    /// The loads that may come to a place with a robot, as far as their facts and conditions are wanted.
    pub(super) fn arrivals(
        &self,
        robot: RobotId,
        place: Place,
        is_wanted: impl Fn(&GroundAtom, &GroundCondition) -> bool,
    ) -> Vec<Arrival> {
        if !self.moves_take_loads() {
            return Vec::new();
        }
        let is_position = |fact: &GroundAtom| self.map.roles.load_positions.contains(&fact.predicate);
        let is_arrival = |made: &Literal| made.holds && is_position(&made.atom) && self.is_shared(&made.atom);
        let graph = self.map.graph(robot);
        let acts = graph.incoming[place].iter().filter_map(|&edge| graph.edges[edge].acts().last());
        let mut moves = acts.filter_map(|act| self.model.step(&self.by(act, robot)));
        let Some(step) = moves.find(|step| step.action.literal_effects().any(|(_, made)| is_arrival(made)))
        else {
            return Vec::new();
        };
        // A condition may also ask that the load is at the move's origin, which it is if it is carried.
        let is_origin =
            |part: &GroundCondition| matches!(part, GroundCondition::Literal(it) if is_position(&it.atom));
        let arrival = |(condition, made): (&GroundCondition, &Literal)| {
            if !is_arrival(made) {
                return None;
            }
            let parts = conjuncts(condition).into_iter().filter(|part| !is_origin(part));
            let carried = GroundCondition::And(parts.cloned().collect());
            is_wanted(&made.atom, &carried).then(|| Arrival { fact: made.atom.clone(), carried })
        };
        step.action.literal_effects().filter_map(arrival).collect()
    }

    /// The loads that may come to a place with a robot, among the objects that a call for bids shows.
    pub(super) fn arrivals_among(
        &self,
        robot: RobotId,
        place: Place,
        shown: &BTreeSet<&Name>,
    ) -> Vec<Arrival> {
        let is_shown = |fact: &GroundAtom| fact.args.iter().all(|arg| shown.contains(arg));
        self.arrivals(robot, place, |fact, carried| {
            is_shown(fact) && carried.literals().iter().all(|literal| is_shown(&literal.atom))
        })
    }

    /// Whether a step such as putting down names one of the job's objects and no place. Where the robot is then decides
    /// where the load stays.
    pub(super) fn needs_visit(&self, goal: &Goal, act: &GroundAct, robot: RobotId) -> bool {
        self.moves_take_loads()
            && self.map.is_mobile(robot)
            && act.args.iter().any(|arg| goal.things.contains(arg))
            && self.place_of(act, robot).is_none()
    }

    /// Where a robot must be for an act, whether or not static facts let it do that.
    pub(super) fn place_of(&self, act: &GroundAct, robot: RobotId) -> Option<Place> {
        let action = self.model.interpreter.instantiate(&self.by(act, robot)).ok()?;
        self.place_in(requirements(&action.precondition), robot)
    }
}

/// The effect that a way has on loads, from those at its two ends.
pub(super) fn effect_of_way(origin: &[Arrival], target: &[Arrival]) -> Effect {
    let when = |arrival: &Arrival, change: fn(Atom) -> Effect| {
        let GroundAtom { predicate, args } = arrival.fact.clone();
        let atom = Atom { predicate, args: args.into_iter().map(Term::Constant).collect() };
        Effect::When(condition_from(&arrival.carried), Box::new(change(atom)))
    };
    let deletes = origin.iter().map(|arrival| when(arrival, Effect::Delete));
    Effect::And(deletes.chain(target.iter().map(|arrival| when(arrival, Effect::Add))).collect())
}

/// A goal that also asks for each delivered load to be put down, unless the goal wants it carried. Otherwise the load
/// would leave again with its robot's next job.
pub(super) fn with_loads_put_down<'a>(goal: &Goal, arrivals: impl Iterator<Item = &'a Arrival>) -> Condition {
    let wanted = goal.lot.ground.literals();
    let delivered = arrivals.filter(|Arrival { fact, carried }| {
        wanted.iter().any(|literal| literal.holds && literal.atom == *fact)
            && !carried.literals().iter().any(|literal| wanted.contains(literal))
    });
    let put_down = delivered.map(|arrival| Condition::Not(Box::new(condition_from(&arrival.carried))));
    put_down.fold(goal.lot.goal.clone(), |goal, part| {
        Condition::And(goal.conjuncts().into_iter().cloned().chain([part]).collect())
    })
}
