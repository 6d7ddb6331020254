//! The input of the recognition of structure: a [`World`] is a task in one state, with its robots. Also helpers to
//! evaluate the static parts of ground actions, and to compare facts across robots.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Action, Domain, GroundAtom, TypedName};
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::{GroundExpr, Outcome};
use lamma_planner::{GroundAct, GroundAction, GroundCondition, Interpreter, Literal, WorldState};

use crate::actions::fluents;
use crate::clock::{Clock, Time};

/// A robot that can act.
#[derive(Clone, Debug)]
pub struct Robot {
    /// Its object.
    pub name: Name,
    /// The actions that it can do.
    pub skills: BTreeSet<Name>,
}

/// What never changes.
#[derive(Clone, Copy)]
pub struct Statics<'a> {
    /// The static facts and numbers.
    pub state: &'a WorldState,
    /// The predicates and functions that can change.
    pub changing: &'a BTreeSet<Name>,
}

impl Statics<'_> {
    /// The ground action, with what is static evaluated.
    pub fn instantiate(&self, interpreter: &Interpreter, act: &GroundAct) -> Option<GroundAction> {
        let mut action = interpreter.instantiate(act).ok()?;
        self.fold(&mut action.precondition);
        self.fold_number(&mut action.duration);
        action.effects.retain_mut(|effect| {
            self.fold(&mut effect.condition);
            if let Outcome::Assign(_, _, value) = &mut effect.outcome {
                self.fold_number(value);
            }
            !effect.condition.is_false()
        });
        action.effects.shrink_to_fit();
        Some(action)
    }

    /// Evaluates what is static in a condition.
    pub fn fold(&self, condition: &mut GroundCondition) {
        use GroundCondition as C;
        let all = matches!(condition, C::And(_));
        match condition {
            C::And(parts) | C::Or(parts) => {
                let (neutral, deciding) = if all { (C::TRUE, C::FALSE) } else { (C::FALSE, C::TRUE) };
                for part in parts.iter_mut() {
                    self.fold(part);
                    if *part == deciding {
                        return *condition = deciding;
                    }
                }
                parts.retain(|part| *part != neutral);
                parts.shrink_to_fit();
            }
            C::Literal(literal) if !self.changing.contains(&literal.atom.predicate) => {
                let holds = self.state.facts.contains(&literal.atom) == literal.holds;
                *condition = if holds { C::TRUE } else { C::FALSE };
            }
            C::Literal(_) => {}
            C::Compare(comparison, left, right) => {
                self.fold_number(left);
                self.fold_number(right);
                let none = BTreeMap::new();
                if let (Ok(left), Ok(right)) = (left.value(&none), right.value(&none)) {
                    *condition = if comparison.holds(left, right) { C::TRUE } else { C::FALSE };
                }
            }
        }
    }

    fn fold_number(&self, expression: &mut GroundExpr) {
        match expression {
            GroundExpr::Number(_) => {}
            GroundExpr::Operation(_, operands) => {
                for operand in operands {
                    self.fold_number(operand);
                }
            }
            GroundExpr::Value(function) => {
                if let Some(value) = self.state.values.get(function) {
                    *expression = GroundExpr::Number(*value);
                }
            }
        }
    }
}

/// A task at one point in time. The first parameter of each action is its actor.
pub struct World<'a> {
    /// The actions, durative ones flattened.
    pub domain: &'a Domain,
    /// Its durative actions and timed literals.
    pub timing: &'a Timing,
    /// The objects beside the domain's constants.
    pub objects: &'a [TypedName],
    /// The semantics of the domain.
    pub interpreter: &'a Interpreter,
    /// What never changes.
    pub statics: Statics<'a>,
    /// The facts and numbers that can change.
    pub state: &'a WorldState,
    /// The robots that can act.
    pub robots: Vec<Robot>,
    /// The robots whose steps take a multiple of their durations.
    pub paces: BTreeMap<Name, f64>,
    /// The length of a tick.
    pub clock: Clock,
}

impl<'a> World<'a> {
    /// Lets `read` look at the world that is in this state, static facts included; `None` if the domain is not valid.
    pub fn at_start<T>(
        domain: &Domain,
        timing: &Timing,
        objects: &[TypedName],
        state: &WorldState,
        robots: Vec<Robot>,
        read: impl FnOnce(&World<'_>) -> T,
    ) -> Option<T> {
        let interpreter = &Interpreter::new(domain, objects).ok()?;
        let mut changing = fluents(&domain.actions);
        changing.extend(domain.axioms.iter().map(|axiom| axiom.head.name.clone()));
        changing.extend(timing.literals.iter().map(|literal| literal.atom.predicate.clone()));
        let mut fixed = state.clone();
        fixed.facts.retain(|fact| !changing.contains(&fact.predicate));
        fixed.values.retain(|function, _| !changing.contains(&function.predicate));
        let statics = Statics { state: &fixed, changing: &changing };
        let clock = Clock::of(domain, timing, state, &[]);
        let paces = BTreeMap::new();
        Some(read(&World { domain, timing, objects, interpreter, statics, state, robots, paces, clock }))
    }

    /// The action of this name.
    pub fn action(&self, name: &Name) -> Option<&'a Action> {
        self.domain.actions.iter().find(|action| action.name == *name)
    }

    /// The ground action, unless static facts rule it out.
    pub fn instantiate(&self, act: &GroundAct) -> Option<GroundAction> {
        self.statics.instantiate(self.interpreter, act).filter(|action| !action.precondition.is_false())
    }

    /// How long a step keeps its robot from the next; `None` if it has no duration in this state.
    pub fn ticks(&self, action: &GroundAction, state: &WorldState) -> Option<Time> {
        let is_durative = self.action(&action.act.action)?.duration.is_some();
        let units = action.duration.value(&state.values).ok().filter(|units| units.is_finite())?;
        // A crew works at the pace of its slowest member.
        let pace = action.act.args.iter().filter_map(|arg| self.paces.get(arg)).fold(1.0, |a, &b| b.max(a));
        let ticks = self.clock.ticks(units * pace).max(1);
        Some(match (self.timing.is_empty(), is_durative) {
            (true, _) => ticks,
            (false, true) => ticks + 1,
            (false, false) => 1,
        })
    }
}

/// The objects that can be the value of a parameter.
pub fn fillers(interpreter: &Interpreter, param: &TypedName) -> Vec<Name> {
    let any = [Name::new("object")];
    let types = if param.types.is_empty() { &any[..] } else { &param.types };
    types.iter().flat_map(|name| interpreter.objects_of(name)).cloned().collect()
}

/// The literals that a condition cannot hold without.
pub fn requirements(condition: &GroundCondition) -> Vec<&Literal> {
    match condition {
        GroundCondition::And(parts) => parts.iter().flat_map(requirements).collect(),
        GroundCondition::Or(parts) if parts.len() == 1 => requirements(&parts[0]),
        GroundCondition::Literal(literal) => vec![literal],
        GroundCondition::Or(_) | GroundCondition::Compare(..) => Vec::new(),
    }
}

/// A fact about a robot with the robot's name left out, so that robots can be compared.
pub fn anonymous(fact: &GroundAtom, robot: &Name) -> GroundAtom {
    let args = fact.args.iter().map(|arg| if arg == robot { Name::new("") } else { arg.clone() });
    GroundAtom { predicate: fact.predicate.clone(), args: args.collect() }
}

/// The facts of a predicate whose argument at this position is the robot.
pub(crate) fn facts_about<'a>(
    state: &'a WorldState,
    predicate: &'a Name,
    at: usize,
    robot: &'a Name,
) -> impl Iterator<Item = &'a GroundAtom> {
    let prefix = if at == 0 { std::slice::from_ref(robot) } else { &[] };
    let from = state.facts.range(GroundAtom { predicate: predicate.clone(), args: prefix.to_vec() }..);
    let candidates =
        from.take_while(move |fact| fact.predicate == *predicate && fact.args.starts_with(prefix));
    candidates.filter(move |fact| fact.args.get(at) == Some(robot))
}

/// An anonymous fact as one about this robot.
pub fn personal(fact: &GroundAtom, robot: &Name) -> GroundAtom {
    let args = fact.args.iter().map(|arg| if arg.as_str().is_empty() { robot } else { arg });
    GroundAtom { predicate: fact.predicate.clone(), args: args.cloned().collect() }
}
