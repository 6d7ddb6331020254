//! A world's [`Actions`] as the trials of tasks use them: with the start and the end of each step apart, and with
//! static and derived facts evaluated away.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition, Domain, Effect, GroundAtom};
use lamma_planner::{GroundAct, GroundAction, GroundCondition, Interpreter, cut};
use lamma_structure::actions::{atoms, fluents as changed_by};
use lamma_structure::{RobotId, Statics, World, compared};

use super::schemas::Schema;
use crate::operations::analysis::world;
use crate::plan::lots::{UNFOLDINGS, definition};
use crate::plan::model::Model;

pub(super) struct Actions<'a> {
    pub model: &'a Model,
    /// The member that each robot is.
    pub members: &'a [usize],
    pub world: World<'a>,
    /// The predicates that say where a robot is, and all those that moves read.
    pub positions: BTreeSet<&'a Name>,
    pub read_by_moves: BTreeSet<&'a Name>,
    pub schemas: Vec<Schema<'a>>,
    /// Has each action's start under the action's name. `later` names a durative one's invariant and end.
    halves: Interpreter,
    later: BTreeMap<&'a Name, [Name; 2]>,
    changing: BTreeSet<Name>,
    /// Conditions on all tasks are large, and are asked for at every step.
    conditions: RefCell<BTreeMap<Condition, Rc<GroundCondition>>>,
    steps: RefCell<BTreeMap<GroundAct, Rc<Step>>>,
}

pub(super) struct Step {
    pub start: GroundAction,
    pub invariant: GroundCondition,
    /// `None` for an instantaneous step.
    pub end: Option<GroundAction>,
}

impl Step {
    pub fn name(&self) -> &Name {
        &self.start.act.action
    }

    /// The conjuncts of all its conditions.
    pub(crate) fn conditions(&self) -> impl Iterator<Item = &GroundCondition> {
        let at_end = self.end.iter().map(|end| &end.precondition);
        [&self.start.precondition, &self.invariant].into_iter().chain(at_end).flat_map(parts)
    }
}

/// The conjuncts of a condition whose static parts are evaluated.
pub(super) fn parts(condition: &GroundCondition) -> Vec<&GroundCondition> {
    match condition {
        GroundCondition::And(all) => all.iter().flat_map(parts).collect(),
        GroundCondition::Or(only) if only.len() == 1 => parts(&only[0]),
        other => vec![other],
    }
}

/// The facts and numbers in a condition.
pub(super) fn fluents(condition: &GroundCondition) -> Vec<GroundAtom> {
    match condition {
        GroundCondition::And(all) | GroundCondition::Or(all) => all.iter().flat_map(fluents).collect(),
        GroundCondition::Literal(literal) => vec![literal.atom.clone()],
        GroundCondition::Compare(..) => compared(condition).collect(),
    }
}

impl<'a> Actions<'a> {
    /// `None` unless the actions could make up a crew.
    pub fn new(model: &'a Model, members: &'a [usize]) -> Option<Self> {
        let domain = &*model.team.domain;
        let (moves, others): (Vec<_>, Vec<_>) =
            domain.actions.iter().partition(|it| model.roles.moves().contains(&it.name));
        let about_robots =
            model.start.facts.iter().filter(|fact| model.members_in(&fact.args).next().is_some());
        let stated = about_robots.map(|fact| &fact.predicate).collect();
        let schemas = Vec::from_iter(others.into_iter().map(|action| Schema::new(model, action, &stated)));
        let may_join = |it: &Schema<'_>| {
            it.seats.len() > 1 || it.occupies || schemas.iter().any(|other| it.runs_within(other))
        };
        if !schemas.iter().any(may_join) {
            return None;
        }
        let (mut halves, mut later) = (Domain { actions: Vec::new(), ..domain.clone() }, BTreeMap::new());
        for &Schema { action, durative, .. } in &schemas {
            let Some(durative) = durative.map(|it| it.with_planned_duration()) else {
                halves.actions.push(action.clone());
                continue;
            };
            let (start, end) = cut(&durative, &mut halves.predicates);
            let name = Name::new(format!("{} invariant", action.name));
            later.insert(&action.name, [name.clone(), end.name.clone()]);
            let invariant = Action {
                name,
                precondition: durative.over_all,
                effect: Effect::And(Vec::new()),
                ..start.clone()
            };
            halves.actions.extend([start, invariant, end]);
        }
        Some(Actions {
            model,
            members,
            world: world(model, &model.start),
            positions: moves
                .iter()
                .flat_map(|it| model.roles.switches(&it.name))
                .map(|to| &to.predicate)
                .collect(),
            read_by_moves: moves
                .into_iter()
                .flat_map(|it| atoms(&it.precondition))
                .map(|it| &it.predicate)
                .collect(),
            schemas,
            changing: &model.changing | &changed_by(&halves.actions),
            halves: Interpreter::new(&halves, &model.team.objects).ok()?,
            later,
            conditions: RefCell::default(),
            steps: RefCell::default(),
        })
    }

    pub fn name(&self, robot: RobotId) -> &'a Name {
        self.model.name(self.members[robot])
    }

    pub fn robot(&self, name: &Name) -> Option<RobotId> {
        self.members.binary_search(&self.model.member(name)?).ok().map(RobotId)
    }

    /// The robot that a fact or number is about.
    pub(crate) fn subject(&self, fluent: &GroundAtom) -> Option<RobotId> {
        fluent.args.iter().find_map(|arg| self.robot(arg))
    }

    pub(crate) fn is_position(&self, fact: &GroundAtom) -> bool {
        self.positions.contains(&fact.predicate) && self.subject(fact).is_some()
    }

    pub(crate) fn holds_at_start(&self, condition: &GroundCondition) -> bool {
        self.model.interpreter.holds(&self.model.start, condition)
    }

    /// A closed condition. One that is too large counts as false.
    pub(crate) fn ground(&self, condition: &Condition) -> Rc<GroundCondition> {
        if let Some(known) = self.conditions.borrow().get(condition) {
            return Rc::clone(known);
        }
        let mut ground = self.model.interpreter.ground_condition(condition).unwrap_or(GroundCondition::FALSE);
        self.model.statics().fold(&mut ground);
        self.define(&mut ground);
        Rc::clone(self.conditions.borrow_mut().entry(condition.clone()).or_insert(Rc::new(ground)))
    }

    /// Replaces derived facts by their definitions.
    pub(crate) fn define(&self, condition: &mut GroundCondition) {
        if !self.model.derived.is_empty() {
            self.unfold(condition, UNFOLDINGS);
            self.model.statics().fold(condition);
        }
    }

    fn unfold(&self, condition: &mut GroundCondition, depth: usize) {
        match condition {
            GroundCondition::And(all) | GroundCondition::Or(all) => {
                all.iter_mut().for_each(|part| self.unfold(part, depth));
            }
            GroundCondition::Literal(literal)
                if depth > 0 && self.model.derived.contains(&literal.atom.predicate) =>
            {
                if let Some(body) = definition(self.model, literal) {
                    *condition = body;
                    self.unfold(condition, depth - 1);
                }
            }
            GroundCondition::Literal(_) | GroundCondition::Compare(..) => {}
        }
    }

    pub fn step(&self, act: &GroundAct) -> Option<Rc<Step>> {
        if let Some(known) = self.steps.borrow().get(act) {
            return Some(Rc::clone(known));
        }
        let statics = Statics { state: &self.model.statics, changing: &self.changing };
        let half = |action: &Name| {
            let act = GroundAct { action: action.clone(), args: act.args.clone() };
            let mut half = statics.instantiate(&self.halves, &act)?;
            self.define(&mut half.precondition);
            Some(half)
        };
        let (invariant, end) = match self.later.get(&act.action) {
            Some([invariant, end]) => (half(invariant)?.precondition, Some(half(end)?)),
            None => (GroundCondition::TRUE, None),
        };
        let step = Rc::new(Step { start: half(&act.action)?, invariant, end });
        self.steps.borrow_mut().insert(act.clone(), Rc::clone(&step));
        Some(step)
    }
}
