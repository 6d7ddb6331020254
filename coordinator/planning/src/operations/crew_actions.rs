//! The actions that take several robots, and their seats.
//!
//! A *seat* is the parameters that one robot stands for. Where no condition relates two robot parameters, one robot may be
//! both, as when it has two of the skills that a job needs. The action then has one entry for each way to share them out.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Action, Condition, Effect, Term};
use lamma_pddl::{Name, substitute};
use lamma_planner::GroundCondition;
use lamma_structure::actions::{conjuncts, needs_no_robot};
use lamma_structure::{Binding, fillers, requirements};

use super::analysis::Goal;
use crate::plan::model::Model;
use crate::plan::prerequisites::{bindings_achieving, is_possible};

/// With more robot parameters, each has a robot of its own. Four can be shared out in 15 ways, and five in 52.
const MOST_SHARED: usize = 4;

/// An action for several robots, with one way to share its parameters out among them.
pub(crate) struct CrewAction<'a> {
    pub(super) action: &'a Action,
    /// The actor's seat is the first.
    pub(super) seats: Vec<Seat<'a>>,
    /// The pairs of seats that one robot could fill together, in both orders.
    pub(super) mergeable: Vec<(usize, usize)>,
    /// The action with only the atoms about no robot as its precondition.
    pub(super) shared: Action,
    /// Whether its duration depends on its robots.
    pub(super) is_timed_by_robots: bool,
}

#[derive(Clone)]
pub(super) struct Seat<'a> {
    /// Its positions among the parameters.
    pub positions: Vec<usize>,
    /// The objects of its types.
    pub fillers: BTreeSet<Name>,
    /// The conditions on it and no other seat.
    pub conditions: Vec<&'a Condition>,
}

impl<'a> Seat<'a> {
    pub fn bind(&self, binding: &mut Binding, robot: &Name) {
        for &position in &self.positions {
            binding[position] = Some(robot.clone());
        }
    }

    /// The seat of a robot that fills both. `None` if a condition relates them, or if no robot has both types.
    fn merged(&self, other: &Seat<'a>, related: &[Vec<usize>]) -> Option<Seat<'a>> {
        let has =
            |positions: &[usize], seat: &Seat<'_>| seat.positions.iter().any(|it| positions.contains(it));
        let is_related = related.iter().any(|positions| has(positions, self) && has(positions, other));
        let fillers = &self.fillers & &other.fillers;
        let positions = [&self.positions[..], &other.positions].concat();
        let conditions = [&self.conditions[..], &other.conditions].concat();
        (!is_related && !fillers.is_empty()).then_some(Seat { positions, fillers, conditions })
    }
}

/// The actions of a world that take several robots. Of one action's entries, those with fewer seats come first.
pub(crate) fn crew_actions(model: &Model) -> Vec<CrewAction<'_>> {
    let mut all = Vec::new();
    for action in model.team.domain.actions.iter().filter(|it| model.partners_are_busy && !needs_no_robot(it))
    {
        let positions = model.seats(action);
        if positions.len() > 1 {
            all.extend(entries(model, action, &positions));
        }
    }
    all
}

/// `positions` are those of the action's robot parameters.
fn entries<'a>(model: &Model, action: &'a Action, positions: &[usize]) -> Vec<CrewAction<'a>> {
    let seat = |&position: &usize| Seat {
        positions: vec![position],
        fillers: fillers(&model.interpreter, &action.params[position]).into_iter().collect(),
        conditions: Vec::new(),
    };
    let mut singles = Vec::from_iter(positions.iter().map(seat));
    let (mut shared, mut related) = (Vec::new(), Vec::new());
    for condition in conjuncts(&action.precondition) {
        let is_about = |&seat: &usize| {
            substitute(condition, &action.params[positions[seat]].name, &Name::new("")) != *condition
        };
        match Vec::from_iter((0..positions.len()).filter(is_about))[..] {
            [] => shared.extend(matches!(condition, Condition::Atom(_)).then(|| condition.clone())),
            [only] => singles[only].conditions.push(condition),
            ref several => related.push(several.iter().map(|&seat| positions[seat]).collect()),
        }
    }
    if positions.len() > MOST_SHARED {
        related.push(positions.to_vec());
    }
    let (precondition, effect) = (Condition::And(shared), Effect::And(Vec::new()));
    let (name, params) = (action.name.clone(), action.params.clone());
    let shared = Action { name, agent: None, params, precondition, effect, duration: None };
    let is_robot =
        |term: &Term| positions.iter().any(|&at| *term == Term::Variable(action.params[at].name.clone()));
    let is_timed_by_robots =
        action.duration.iter().flat_map(|it| it.functions()).flat_map(|it| &it.args).any(is_robot);
    let mut entries = Vec::new();
    for seats in partitions(singles, &related) {
        let pairs = (0..seats.len()).flat_map(|a| (0..seats.len()).map(move |b| (a, b)));
        let mergeable =
            pairs.filter(|&(a, b)| a != b && seats[a].merged(&seats[b], &related).is_some()).collect();
        entries.push(CrewAction { action, seats, mergeable, shared: shared.clone(), is_timed_by_robots });
    }
    entries.sort_by_key(|entry| entry.seats.len());
    entries
}

/// All ways to merge seats that no condition relates.
fn partitions<'a>(singles: Vec<Seat<'a>>, related: &[Vec<usize>]) -> Vec<Vec<Seat<'a>>> {
    let mut all: Vec<Vec<Seat<'a>>> = vec![Vec::new()];
    for single in singles {
        for mut seats in std::mem::take(&mut all) {
            for (at, seat) in seats.iter().enumerate() {
                if let Some(merged) = seat.merged(&single, related) {
                    let mut fewer = seats.clone();
                    fewer[at] = merged;
                    all.push(fewer);
                }
            }
            seats.push(single.clone());
            all.push(seats);
        }
    }
    all
}

impl CrewAction<'_> {
    /// `None` if the binding leaves a parameter of the condition open.
    pub(super) fn ground(
        &self,
        model: &Model,
        condition: &Condition,
        binding: &Binding,
    ) -> Option<GroundCondition> {
        let mut condition = condition.clone();
        for (param, object) in self.action.params.iter().zip(binding) {
            if let Some(object) = object {
                condition = substitute(&condition, &param.name, object);
            }
        }
        model.interpreter.ground_condition(&condition).ok()
    }
}

/// For each effect of an action that can be the first fact of a goal: the values that this gives the parameters.
pub(super) fn bindings_for(action: &Action, goal: &Goal) -> Vec<Binding> {
    let Some(wanted) = requirements(&goal.lot.ground).into_iter().next() else { return Vec::new() };
    bindings_achieving(action, &wanted.atom, wanted.holds)
}

/// Whether some action can reach a goal, and each that does takes several robots.
pub(crate) fn needs_crew(model: &Model, crews: &[CrewAction<'_>], goal: &Goal) -> bool {
    let reaches =
        |action: &Action| bindings_for(action, goal).iter().any(|it| is_possible(model, action, it));
    let is_for_crew = |action: &Action| crews.iter().any(|crew| crew.action.name == action.name);
    crews.iter().any(|crew| reaches(crew.action))
        && model.team.domain.actions.iter().all(|action| is_for_crew(action) || !reaches(action))
}
