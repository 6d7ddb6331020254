//! From the syntax tree to [`super::lifted`].

use std::collections::BTreeMap;
use std::rc::Rc;

use lamma_pddl::ast::{self, ArithmeticOp, AssignOp, Comparison, Condition, NumericExpr, TypedName};
use lamma_pddl::durative::{Around, DURATION, ELAPSED, Moment};
use lamma_pddl::{DurativeAction, Name, Objects};

use super::lifted::{Arguments, Atom, Effect, Expression, Formula, Outcome, Parameter, Phase, Schema, Term};
use crate::ids::{Id, Object, Set, Symbol};
use crate::task::{Failure, Task};

/// Competition domains use this function without declaring it.
pub(super) const TOTAL_COST: &str = "total-cost";
/// The most leaves that one action or goal may have.
const MOST_LEAVES: usize = 200_000;

/// The numbers of objects and symbols.
pub(crate) struct Names {
    pub objects: Set<Name>,
    pub symbols: Set<Name>,
}

impl Names {
    pub fn object(&self, name: &Name) -> Result<Object, Failure> {
        self.objects.get_index_of(name).map(Object::new).ok_or_else(|| Failure::Undeclared(name.clone()))
    }

    pub(crate) fn symbol(&self, name: &Name) -> Result<Symbol, Failure> {
        self.symbols.get_index_of(name).map(Symbol::new).ok_or_else(|| Failure::Undeclared(name.clone()))
    }

    pub(crate) fn atom(&self, atom: &ast::GroundAtom) -> Result<(Symbol, Arguments), Failure> {
        let args = atom.args.iter().map(|arg| self.object(arg)).collect::<Result<_, _>>()?;
        Ok((self.symbol(&atom.predicate)?, args))
    }
}

pub(super) struct Translator<'a> {
    task: &'a Task,
    pub names: Names,
    typed: Objects,
    by_type: BTreeMap<Vec<Name>, Rc<[Object]>>,
    /// The variables in reach, the innermost last.
    scope: Vec<(Name, Term)>,
    slots: usize,
    /// The derived predicates whose definitions are being put in.
    unfolding: Vec<Name>,
}

impl<'a> Translator<'a> {
    pub fn new(task: &'a Task) -> Self {
        let domain = &task.domain;
        let typed = Objects::new(&domain.types, domain.constants.iter().chain(&task.objects));
        let declared =
            domain.predicates.iter().chain(&domain.functions).map(|signature| signature.name.clone());
        let symbols = declared.chain([Name::new(TOTAL_COST)]).collect();
        let objects = typed.declared.iter().map(|object| object.name.clone()).collect();
        let names = Names { objects, symbols };
        Translator {
            task,
            names,
            typed,
            by_type: BTreeMap::new(),
            scope: Vec::new(),
            slots: 0,
            unfolding: Vec::new(),
        }
    }

    pub(crate) fn objects_of(&mut self, variable: &TypedName) -> Rc<[Object]> {
        let fitting = || {
            let names = self.names.objects.iter().enumerate();
            names.filter(|(_, name)| self.typed.fits(name, variable)).map(|(at, _)| Object::new(at)).collect()
        };
        self.by_type.entry(variable.types.clone()).or_insert_with(fitting).clone()
    }

    /// A closed condition, with the length of a binding for it.
    pub fn goal(&mut self, condition: &Condition) -> Result<(Formula, usize), Failure> {
        self.scope.clear();
        self.slots = 0;
        let formula = self.formula(condition, true)?;
        if formula.size() > MOST_LEAVES {
            return Err(Failure::TooLarge(Name::new(":goal")));
        }
        Ok((formula, self.slots))
    }

    pub(crate) fn schema(&mut self, action: &ast::Action) -> Result<Schema, Failure> {
        self.scope.clear();
        self.slots = 0;
        let durative = self.task.timing.durative.iter().find(|durative| durative.name == action.name);
        let parameters = durative.map_or(&action.params, |durative| &durative.params);
        let mut schema = Schema {
            name: action.name.clone(),
            parameters: parameters.iter().map(|parameter| self.bind(parameter)).collect(),
            slots: 0,
            conditions: Vec::new(),
            duration: None,
            effects: Vec::new(),
            is_skill_of: self.task.robots.iter().map(|robot| robot.skills.contains(&action.name)).collect(),
            is_equipment: self.task.equipment_actions.contains(&action.name),
        };
        let plain = Effect { variables: Vec::new(), conditions: Vec::new(), outcomes: Vec::new() };
        if let Some(durative) = durative {
            self.durative(durative, &plain, &mut schema)?;
        } else {
            schema.conditions = self.conjuncts(Phase::Start, &action.precondition)?;
            self.effects(&action.effect, Moment::Start, plain, &mut schema.effects)?;
        }
        schema.slots = self.slots;
        if schema.size() > MOST_LEAVES {
            return Err(Failure::TooLarge(action.name.clone()));
        }
        Ok(schema)
    }

    fn durative(
        &mut self,
        action: &DurativeAction,
        plain: &Effect,
        schema: &mut Schema,
    ) -> Result<(), Failure> {
        let phases = [
            (Phase::Start, &action.at_start),
            (Phase::During, &action.over_all),
            (Phase::End, &action.at_end),
        ];
        for (phase, condition) in phases {
            schema.conditions.extend(self.conjuncts(phase, condition)?);
        }
        let planned = action.planned_duration();
        schema.duration = Some(self.expression(&planned)?);
        for bound in action.durations.iter().filter(|bound| bound.value != planned) {
            let is_kept = Condition::Compare(bound.is, planned.clone(), bound.value.clone());
            schema.conditions.extend(self.conjuncts(phase(bound.at), &is_kept)?);
        }
        for timed in &action.effects {
            let outer = self.scope.len();
            let mut context = plain.clone();
            for around in &timed.around {
                match around {
                    Around::Forall(variables) => {
                        context.variables.extend(variables.iter().map(|v| self.bind(v)))
                    }
                    Around::When(at, condition) => {
                        context.conditions.extend(self.conjuncts(phase(*at), condition)?)
                    }
                }
            }
            // A continuous effect counts as its total: a drain from the start, a gain from the end.
            let is_drain = timed.continuous().is_some()
                && matches!(timed.effect, ast::Effect::Assign(AssignOp::Decrease, ..));
            let at = if is_drain { Moment::Start } else { timed.at };
            self.effects(&timed.effect, at, context, &mut schema.effects)?;
            self.scope.truncate(outer);
        }
        Ok(())
    }

    /// Adds an effect that stands under the quantifiers and conditions of `context`.
    fn effects(
        &mut self,
        effect: &ast::Effect,
        at: Moment,
        mut context: Effect,
        all: &mut Vec<Effect>,
    ) -> Result<(), Failure> {
        for part in effect.conjuncts() {
            let nested = || Effect { outcomes: Vec::new(), ..context.clone() };
            match part {
                ast::Effect::And(_) => self.effects(part, at, nested(), all)?,
                ast::Effect::Forall(variables, body) => {
                    let outer = self.scope.len();
                    let mut nested = nested();
                    nested.variables.extend(variables.iter().map(|variable| self.bind(variable)));
                    self.effects(body, at, nested, all)?;
                    self.scope.truncate(outer);
                }
                ast::Effect::When(condition, body) => {
                    let mut nested = nested();
                    nested.conditions.extend(self.conjuncts(phase(at), condition)?);
                    self.effects(body, at, nested, all)?;
                }
                ast::Effect::Add(atom) | ast::Effect::Delete(atom) => {
                    let outcome = Outcome::Fact(matches!(part, ast::Effect::Add(_)));
                    context.outcomes.push((at, self.atom(&atom.predicate, &atom.args)?, outcome));
                }
                ast::Effect::Assign(op, target, amount) => {
                    let outcome = Outcome::Number(*op, self.expression(amount)?);
                    context.outcomes.push((at, self.atom(&target.function, &target.args)?, outcome));
                }
            }
        }
        if !context.outcomes.is_empty() {
            all.push(context);
        }
        Ok(())
    }

    fn bind(&mut self, variable: &TypedName) -> Parameter {
        let slot = self.slots;
        self.slots += 1;
        self.scope.push((variable.name.clone(), Term::Slot(slot)));
        Parameter { slot, objects: self.objects_of(variable) }
    }

    fn conjuncts(&mut self, phase: Phase, condition: &Condition) -> Result<Vec<(Phase, Formula)>, Failure> {
        Ok(self.formula(condition, true)?.into_conjuncts().into_iter().map(|part| (phase, part)).collect())
    }

    fn formula(&mut self, condition: &Condition, holds: bool) -> Result<Formula, Failure> {
        let join =
            |is_and: bool, parts| if is_and == holds { Formula::And(parts) } else { Formula::Or(parts) };
        Ok(match condition {
            Condition::And(parts) | Condition::Or(parts) => {
                let parts = parts.iter().map(|part| self.formula(part, holds)).collect::<Result<_, _>>()?;
                join(matches!(condition, Condition::And(_)), parts)
            }
            Condition::Not(inner) => self.formula(inner, !holds)?,
            Condition::Imply(left, right) => {
                join(false, vec![self.formula(left, !holds)?, self.formula(right, holds)?])
            }
            Condition::Forall(variables, body) | Condition::Exists(variables, body) => {
                let outer = self.scope.len();
                let variables = Vec::from_iter(variables.iter().map(|variable| self.bind(variable)));
                let body = self.formula(body, holds)?;
                self.scope.truncate(outer);
                let is_universal = matches!(condition, Condition::Forall(..)) == holds;
                let quantifier = if is_universal { Formula::Forall } else { Formula::Exists };
                variables.into_iter().rev().fold(body, |body, variable| quantifier(variable, Box::new(body)))
            }
            Condition::Atom(atom)
                if self.task.domain.axioms.iter().any(|axiom| axiom.head.name == atom.predicate) =>
            {
                join(false, self.definitions(atom, holds)?)
            }
            Condition::Atom(atom) => Formula::Literal(self.atom(&atom.predicate, &atom.args)?, holds),
            Condition::Equal(left, right) => Formula::Equal(self.term(left)?, self.term(right)?, holds),
            Condition::Compare(by, left, right) => {
                let operands = vec![self.expression(left)?, self.expression(right)?];
                let difference = Expression::Operation(ArithmeticOp::Subtract, operands);
                let cases = if holds { vec![*by] } else { opposites(*by) };
                Formula::Or(cases.into_iter().map(|by| Formula::Compare(by, difference.clone())).collect())
            }
        })
    }

    /// The bodies of the rules for a derived fact.
    fn definitions(&mut self, atom: &ast::Atom, holds: bool) -> Result<Vec<Formula>, Failure> {
        if self.unfolding.contains(&atom.predicate) {
            return Err(Failure::RecursivePredicate(atom.predicate.clone()));
        }
        self.unfolding.push(atom.predicate.clone());
        let args: Vec<Term> = atom.args.iter().map(|arg| self.term(arg)).collect::<Result<_, _>>()?;
        let mut bodies = Vec::new();
        for axiom in self.task.domain.axioms.iter().filter(|axiom| axiom.head.name == atom.predicate) {
            let own =
                axiom.head.params.iter().map(|parameter| parameter.name.clone()).zip(args.iter().copied());
            let outer = std::mem::replace(&mut self.scope, own.collect());
            bodies.push(self.formula(&axiom.body, holds)?);
            self.scope = outer;
        }
        self.unfolding.pop();
        Ok(bodies)
    }

    fn expression(&self, expression: &NumericExpr) -> Result<Expression, Failure> {
        Ok(match expression {
            NumericExpr::Number(number) => Expression::Number(number.value()),
            NumericExpr::Function(term) if term.function == DURATION || term.function == ELAPSED => {
                Expression::Duration
            }
            NumericExpr::Function(term) => Expression::Function(self.atom(&term.function, &term.args)?),
            NumericExpr::Operation(op, operands) => {
                let operands = operands.iter().map(|operand| self.expression(operand));
                Expression::Operation(*op, operands.collect::<Result<_, _>>()?)
            }
        })
    }

    fn atom(&self, symbol: &Name, args: &[ast::Term]) -> Result<Atom, Failure> {
        let args = args.iter().map(|arg| self.term(arg)).collect::<Result<_, _>>()?;
        Ok(Atom { symbol: self.names.symbol(symbol)?, args })
    }

    fn term(&self, term: &ast::Term) -> Result<Term, Failure> {
        match term {
            ast::Term::Constant(name) => self.names.object(name).map(Term::Object),
            ast::Term::Variable(name) => {
                let bound = self.scope.iter().rev().find(|(own, _)| own == name);
                bound.map(|(_, term)| *term).ok_or_else(|| Failure::Undeclared(name.clone()))
            }
        }
    }
}

fn phase(at: Moment) -> Phase {
    match at {
        Moment::Start => Phase::Start,
        Moment::End => Phase::End,
    }
}

/// The comparisons of which one holds where this one does not.
fn opposites(by: Comparison) -> Vec<Comparison> {
    match by {
        Comparison::Less => vec![Comparison::GreaterEqual],
        Comparison::LessEqual => vec![Comparison::Greater],
        Comparison::Equal => vec![Comparison::Less, Comparison::Greater],
        Comparison::GreaterEqual => vec![Comparison::Less],
        Comparison::Greater => vec![Comparison::LessEqual],
    }
}
