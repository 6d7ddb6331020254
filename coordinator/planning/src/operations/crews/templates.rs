//! [`Template`]s: the steps that could change a fact or number, with their robots left open. The conditions of each
//! *seat*, a robot parameter, are judged separately, so the combinations of robots are never enumerated.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lamma_pddl::ast::{Action, Condition, Decimal, Effect, GroundAtom, NumericExpr, Term};
use lamma_pddl::{Name, substitute, terms};
use lamma_planner::{GroundCondition, WorldState};
use lamma_structure::actions::needs_no_robot;
use lamma_structure::{Binding, Join, RobotId, fillers};

use super::actions::{Actions, parts};
use super::schemas::{Achiever, Schema, target};

/// The most instances of an action that are listed for one effect.
const MOST_INSTANCES: usize = 5_000;

/// An effect of an action, with objects for all parameters but the robots that the effect does not name.
#[derive(Clone)]
pub(super) struct Template<'a> {
    actions: &'a Actions<'a>,
    pub schema: &'a Schema<'a>,
    pub achiever: &'a Achiever,
    pub binding: Binding,
}

impl<'a> Template<'a> {
    /// The templates that give a fact this `value`, or that change a number if `value` is `None`.
    pub(crate) fn changing(
        actions: &'a Actions<'a>,
        state: &WorldState,
        fluent: &GroundAtom,
        value: Option<bool>,
    ) -> Vec<Self> {
        let mut all = Vec::new();
        for schema in &actions.schemas {
            for achiever in &schema.achievers {
                let changed =
                    target(&achiever.effect).filter(|it| (it.0, it.2) == (&fluent.predicate, value));
                let Some((_, terms, _)) = changed else { continue };
                let open = Template { actions, schema, achiever, binding: vec![None; achiever.params.len()] };
                all.extend(
                    open.unified(terms, &fluent.args).and_then(|it| it.completed(state)).unwrap_or_default(),
                );
            }
        }
        all
    }

    pub fn name(&self) -> &'a Name {
        &self.schema.action.name
    }

    fn position(&self, variable: &Name) -> Option<usize> {
        self.achiever.params.iter().position(|param| param.name == *variable)
    }

    fn mentions(&self, condition: &Condition, position: usize) -> bool {
        let variable = &self.achiever.params[position].name;
        terms(condition).any(|term| matches!(term, Term::Variable(name) if name == variable))
    }

    /// The template whose effect with these terms is on these objects.
    fn unified(mut self, terms: &[Term], objects: &[Name]) -> Option<Self> {
        for (term, object) in terms.iter().zip(objects) {
            let value = match term {
                Term::Constant(name) => name,
                Term::Variable(name) => {
                    let position = self.position(name)?;
                    &*self.binding[position].get_or_insert_with(|| object.clone())
                }
            };
            if value != object {
                return None;
            }
        }
        Some(self)
    }

    /// Binds the other parameters: by the state of the robots that are named, by static facts, by the rest of the state,
    /// and at last in every way. `None` if there are too many.
    fn completed(self, state: &WorldState) -> Option<Vec<Self>> {
        let (model, params) = (self.actions.model, &self.achiever.params);
        let given = usize::from(needs_no_robot(self.schema.action))..params.len();
        let (seats, open): (Vec<usize>, Vec<usize>) =
            given.filter(|&at| self.binding[at].is_none()).partition(|at| self.schema.seats.contains(at));
        let is_robot = |at: &usize| self.binding[*at].as_ref().is_some_and(|it| model.member(it).is_some());
        let robots = Vec::from_iter((0..params.len()).filter(is_robot));
        let names_any = |part: &Condition, all: &[usize]| all.iter().any(|&at| self.mentions(part, at));
        let usable =
            self.achiever.conditions.iter().filter(|it| names_any(it, &open) && !names_any(it, &seats));
        let (changing, fixed): (Vec<_>, Vec<_>) = usable
            .partition(|it| matches!(it, Condition::Atom(atom) if model.changing.contains(&atom.predicate)));
        let (own, shared): (Vec<_>, Vec<_>) = changing.into_iter().partition(|it| names_any(it, &robots));
        // A fact that does not hold yet binds nothing, since an earlier step may bring it about.
        let by_state = |bindings: Vec<Binding>, atom: &Condition| {
            let binds =
                |binding: &Binding| open.iter().any(|&at| binding[at].is_none() && self.mentions(atom, at));
            if !bindings.iter().any(binds) {
                return bindings;
            }
            self.joined(&[atom], Some(state), &bindings).filter(|all| !all.is_empty()).unwrap_or(bindings)
        };
        let bindings = own.into_iter().fold(vec![self.binding.clone()], by_state);
        let mut bindings = shared.into_iter().fold(self.joined(&fixed, None, &bindings)?, by_state);
        for (at, param) in
            params.iter().enumerate().filter(|(at, _)| open.contains(at) || self.binding[*at].is_some())
        {
            let objects = fillers(&model.interpreter, param);
            let mut filled = Vec::new();
            for binding in &bindings {
                for object in
                    objects.iter().filter(|&it| binding[at].as_ref().is_none_or(|bound| bound == it))
                {
                    let mut binding = binding.clone();
                    binding[at] = Some(object.clone());
                    filled.push(binding);
                }
                if filled.len() > MOST_INSTANCES {
                    return None;
                }
            }
            bindings = filled;
        }
        Some(bindings.into_iter().map(|binding| Template { binding, ..self }).collect())
    }

    fn joined(
        &self,
        conditions: &[&Condition],
        state: Option<&WorldState>,
        bindings: &[Binding],
    ) -> Option<Vec<Binding>> {
        let action = &Action {
            name: self.name().clone(),
            agent: None,
            params: self.achiever.params.clone(),
            precondition: Condition::And(conditions.iter().copied().cloned().collect()),
            effect: Effect::And(Vec::new()),
            duration: None,
        };
        let join = Join {
            world: &self.actions.world,
            action,
            state,
            positions: &BTreeMap::new(),
            most: MOST_INSTANCES,
        };
        let mut all = Vec::new();
        for binding in bindings {
            all.extend(join.extend(binding.clone())?);
            if all.len() > MOST_INSTANCES {
                return None;
            }
        }
        Some(all)
    }

    /// The conditions that name seats in a way that `chosen` accepts, with objects for all that is bound but `open`.
    fn conditions(&self, chosen: impl Fn(&[usize]) -> bool, open: Option<usize>) -> Condition {
        let seats = |part: &Condition| {
            Vec::from_iter(self.schema.seats.iter().copied().filter(|&at| self.mentions(part, at)))
        };
        let mut all = Condition::And(
            self.achiever.conditions.iter().filter(|it| chosen(&seats(it))).cloned().collect(),
        );
        for (at, object) in self.binding.iter().enumerate().filter(|(at, _)| Some(*at) != open) {
            if let Some(object) = object {
                all = substitute(&all, &self.achiever.params[at].name, object);
            }
        }
        all
    }

    /// What it needs of the world beside its robots.
    pub fn shared(&self) -> Rc<GroundCondition> {
        self.actions.ground(&self.conditions(<[usize]>::is_empty, None))
    }

    /// What it needs of several robots together, once all are seated.
    pub(crate) fn mutual(&self) -> Rc<GroundCondition> {
        self.actions.ground(&self.conditions(|seats| seats.len() > 1, None))
    }

    /// What it needs of one seat's robot, whose variable stays free.
    pub fn own(&self, seat: usize) -> Condition {
        self.conditions(|seats| seats == [seat], Some(seat))
    }

    /// Whether some condition relates two seats.
    pub(crate) fn relates(&self, first: usize, second: usize) -> bool {
        self.achiever.conditions.iter().any(|part| self.mentions(part, first) && self.mentions(part, second))
    }

    /// The robots that static facts allow in a seat, each with what else it needs.
    pub(crate) fn seat(&self, position: usize) -> Seat {
        let (actions, model) = (self.actions, self.actions.model);
        let (param, own) = (&self.achiever.params[position], self.own(position));
        let of_type = BTreeSet::from_iter(fillers(&model.interpreter, param));
        let mut seat = Seat { conditions: BTreeMap::new(), is_uneven: false };
        let mut readiness = BTreeSet::new();
        for (robot, &member) in RobotId::each(actions.members) {
            let name = model.name(member);
            if !of_type.contains(name) || position == 0 && !model.team.members[member].can(self.name()) {
                continue;
            }
            let Ok(mut condition) = model.interpreter.ground_condition(&substitute(&own, &param.name, name))
            else {
                continue;
            };
            model.statics().fold(&mut condition);
            actions.define(&mut condition);
            if !condition.is_false() {
                let is_travel =
                    |part: &GroundCondition| part.literals().iter().any(|it| actions.is_position(&it.atom));
                readiness.insert(
                    parts(&condition).into_iter().all(|it| is_travel(it) || actions.holds_at_start(it)),
                );
                seat.conditions.insert(robot, condition);
            }
        }
        Seat { is_uneven: readiness.len() > 1, ..seat }
    }

    /// A fact or number with the objects for its terms. `None` if it names an open seat.
    pub(crate) fn fluent(&self, symbol: &Name, terms: &[Term]) -> Option<GroundAtom> {
        let object = |term: &Term| match term {
            Term::Constant(name) => Some(name.clone()),
            Term::Variable(name) => self.binding[self.position(name)?].clone(),
        };
        Some(GroundAtom { predicate: symbol.clone(), args: terms.iter().map(object).collect::<Option<_>>()? })
    }

    /// `None` if the value depends on an open seat.
    pub fn value(&self, expression: &NumericExpr, state: &WorldState) -> Option<f64> {
        let model = self.actions.model;
        let known = expression.substitute(&|term| {
            let number = self.fluent(&term.function, &term.args)?;
            let value = state.values.get(&number).or_else(|| model.statics.values.get(&number))?;
            Some(NumericExpr::Number(Decimal(value.to_string())))
        });
        model.interpreter.ground_expression(&known).ok()?.value(&BTreeMap::new()).ok()
    }
}

/// One robot of a template.
pub(super) struct Seat {
    /// The robots that qualify, each with what it needs beside static facts.
    pub conditions: BTreeMap<RobotId, GroundCondition>,
    /// Whether some of them start ready for it and others do not. They are then not interchangeable.
    pub is_uneven: bool,
}
