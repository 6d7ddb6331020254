//! Which operators change a fluent or a state variable.

use std::ops::ControlFlow;
use std::rc::Rc;

use super::join::{Join, unbound};
use super::lifted::{Atom, Binding, Formula, Outcome, Term};
use super::operator::Operator;
use super::{FluentInfo, Grounder};
use crate::ids::{Fluent, Object, RobotId, SchemaId, Symbol, VariableId};
use crate::value::{Change, Range};

/// The most operators that one effect gives for one question.
const MOST_BINDINGS: usize = 30_000;
const MANY_BINDINGS: usize = 256;

/// Which transitions are listed.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Scope {
    All,
    /// Of many, those that need no thing at an unusual place.
    Usual,
    /// The same, without stopovers between two values.
    Between([Fluent; 2]),
}

/// An operator as it takes a variable from one value to another.
#[derive(Clone)]
pub(crate) struct Transition {
    pub from: Fluent,
    pub to: Fluent,
    pub operator: Rc<Operator>,
}

/// What an effect has to do.
struct Query<'a> {
    symbol: Symbol,
    /// Positions of arguments, with their objects.
    known: &'a [(usize, Object)],
    is_up: bool,
    actor: Option<RobotId>,
    /// Whether quantified and conditional effects count.
    is_conditional: bool,
    /// Actions that change these predicates do not count.
    avoided: &'a [Symbol],
}

/// A binding under which an effect does what a query asks.
struct Match {
    schema: SchemaId,
    binding: Binding,
    /// The effect, if it has conditions.
    firing: Option<usize>,
}

impl Grounder {
    /// Whether some action can raise a fluent, or else lower it, as far as static facts tell.
    pub(crate) fn can_change(&mut self, fluent: Fluent, is_up: bool) -> bool {
        if let Some(known) = self.fluents[fluent].can_change[usize::from(is_up)] {
            return known;
        }
        let has_value =
            self.fluents[fluent].variables.iter().all(|&variable| self.variables.all[variable].has_value);
        let can_change = has_value && !self.matches_on(fluent, is_up, 1).is_empty();
        self.fluents[fluent].can_change[usize::from(is_up)] = Some(can_change);
        can_change
    }

    /// The operators of all robots that can raise a fluent, or else lower it.
    pub(crate) fn changers(&mut self, fluent: Fluent, is_up: bool) -> Rc<[Rc<Operator>]> {
        if let Some(known) = self.changers.get(&(fluent, is_up)) {
            return known.clone();
        }
        let search_effort = self.search_effort();
        let matches = self.matches_on(fluent, is_up, MOST_BINDINGS);
        let operators: Rc<[_]> = self.operators(matches).into();
        self.setup_effort = self.effort - search_effort;
        self.changers.insert((fluent, is_up), operators.clone());
        operators
    }

    pub(crate) fn forget_changers(&mut self) {
        self.changers.clear();
    }

    /// A few of them.
    pub(crate) fn sample_changers(&mut self, fluent: Fluent, is_up: bool) -> Vec<Rc<Operator>> {
        let matches = self.matches_on(fluent, is_up, 8);
        self.operators(matches)
    }

    /// Whether a thing can be put down in ways that are of no use to a robot that moves it alone.
    pub(crate) fn has_stopovers(&self, variable: VariableId) -> bool {
        let own = &self.variables.all[variable];
        own.is_thing() && !self.variables.groups[own.group].stopovers.is_empty()
    }

    /// What one robot can do to a variable. `None` if that is too much to list.
    pub(crate) fn transitions(
        &mut self,
        variable: VariableId,
        actor: RobotId,
        scope: Scope,
    ) -> Option<Vec<Transition>> {
        let ends = if let Scope::Between(ends) = scope { Some(ends) } else { None };
        let own = &self.variables.all[variable];
        let group = &self.variables.groups[own.group];
        let stopovers = if ends.is_some() { &group.stopovers[..] } else { &[] };
        let mut matches = Vec::new();
        let actor = Some(actor);
        for (symbol, positions) in &group.parts {
            let known = Vec::from_iter(positions.iter().copied().zip(own.key.iter().copied()));
            let query = Query {
                symbol: *symbol,
                known: &known,
                is_up: true,
                actor,
                is_conditional: false,
                avoided: stopovers,
            };
            matches.extend(self.matches(&query, MOST_BINDINGS));
        }
        for (end, is_up) in ends.into_iter().flatten().zip([false, true]) {
            let FluentInfo { symbol, args, .. } = &self.fluents[end];
            if stopovers.contains(symbol) {
                let known = &Vec::from_iter(args.iter().copied().enumerate());
                let query =
                    Query { symbol: *symbol, known, is_up, actor, is_conditional: false, avoided: &[] };
                matches.extend(self.matches(&query, MOST_BINDINGS));
            }
        }
        self.effort += matches.len() as u64;
        if matches.len() >= MOST_BINDINGS {
            return None;
        }
        if scope != Scope::All
            && matches.len() > MANY_BINDINGS
            && matches.iter().any(|it| self.is_in_place(it))
        {
            matches.retain(|it| self.is_in_place(it));
        }
        let transitions = self.operators(matches).into_iter().filter_map(|operator| {
            let value = |change: Change| {
                let mut writes = operator.writes.iter().filter(|write| write.change == change);
                writes
                    .find(|write| self.fluents[write.fluent].variables.contains(&variable))
                    .map(|write| write.fluent)
            };
            let from = value(Change::DELETE)?;
            let to = value(Change::ADD).filter(|to| *to != from)?;
            Some(Transition { from, to, operator })
        });
        Some(transitions.collect())
    }

    /// Whether the things that a step needs, but does not move, are where they start or shall end.
    fn is_in_place(&self, Match { schema, binding, .. }: &Match) -> bool {
        let schema = &self.schemas[*schema];
        schema.conditions.iter().all(|(_, formula)| {
            let Formula::Literal(atom, true) = formula else { return true };
            let is_resting = self.variables.groups.iter().any(|group| group.stopovers.contains(&atom.symbol))
                && schema.outcomes().all(|(_, changed, _)| changed != atom);
            !is_resting
                || self.fluent_ids.get(&(atom.symbol, atom.arguments(binding))).is_some_and(|&fluent| {
                    self.fluents[fluent].initial == 1.0 || self.fluents[fluent].is_in_goal
                })
        })
    }

    /// The first operators of an action.
    pub(super) fn instances(&mut self, schema: SchemaId, most: usize) -> Vec<Rc<Operator>> {
        let mut matches = Vec::new();
        let binding = Binding::from_iter(std::iter::repeat_n(unbound(), self.schemas[schema].slots));
        self.complete(&self.join(schema, None), Match { schema, binding, firing: None }, most, &mut matches);
        self.operators(matches)
    }

    /// The operator of an action with these arguments.
    pub(crate) fn instance(&mut self, schema: SchemaId, args: &[Object]) -> Option<Operator> {
        let mut binding = Binding::from_iter(std::iter::repeat_n(unbound(), self.schemas[schema].slots));
        let join = self.join(schema, None);
        let fits = args.len() == join.parameters.len()
            && args
                .iter()
                .enumerate()
                .all(|(slot, &object)| join.unify(Term::Slot(slot), object, &mut binding));
        if fits { self.operator(schema, binding, None) } else { None }
    }

    fn operators(&mut self, matches: Vec<Match>) -> Vec<Rc<Operator>> {
        let mut operators = Vec::with_capacity(matches.len());
        for Match { schema, binding, firing } in matches {
            let Some(operator) = self.operator(schema, binding, firing) else { continue };
            let mut facts = operator.needs.iter().filter(|need| need.range == Range::TRUE);
            if facts.all(|need| self.can_hold(need.fluent)) {
                operators.push(Rc::new(operator));
            }
        }
        operators
    }

    fn can_hold(&mut self, fluent: Fluent) -> bool {
        let info = &self.fluents[fluent];
        info.initial != 0.0 || info.is_timed || self.can_change(fluent, true)
    }

    fn matches_on(&mut self, fluent: Fluent, is_up: bool, most: usize) -> Vec<Match> {
        let info = &self.fluents[fluent];
        let known = Vec::from_iter(info.args.iter().copied().enumerate());
        let query = Query {
            symbol: info.symbol,
            known: &known,
            is_up,
            actor: None,
            is_conditional: true,
            avoided: &[],
        };
        let matches = self.matches(&query, most);
        self.effort += 8 + matches.len() as u64;
        matches
    }

    /// At most so many for each effect.
    fn matches(&self, query: &Query<'_>, most: usize) -> Vec<Match> {
        let mut matches = Vec::new();
        for (id, schema) in self.schemas.iter() {
            if schema.outcomes().any(|(_, atom, _)| query.avoided.contains(&atom.symbol)) {
                continue;
            }
            for (index, effect) in schema.effects.iter().enumerate() {
                let is_plain = effect.variables.is_empty() && effect.conditions.is_empty();
                let suits = |(_, atom, outcome): &&(_, Atom, Outcome)| {
                    atom.symbol == query.symbol
                        && outcome.moves(query.is_up)
                        && (is_plain || query.is_conditional)
                };
                for (_, atom, _) in effect.outcomes.iter().filter(suits) {
                    let firing = (!is_plain).then_some(index);
                    let join = self.join(id, firing);
                    let mut binding = Binding::from_iter(std::iter::repeat_n(unbound(), schema.slots));
                    let known = query.known.iter().map(|&(position, object)| (atom.args[position], object));
                    let actor = query.actor.map(|robot| (Term::Slot(0), self.robots[robot]));
                    let equated = firing.into_iter().flat_map(|_| equalities(&effect.conditions));
                    if known
                        .chain(actor)
                        .chain(equated)
                        .all(|(term, object)| join.unify(term, object, &mut binding))
                    {
                        self.complete(&join, Match { schema: id, binding, firing }, most, &mut matches);
                    }
                }
            }
        }
        matches
    }

    /// Adds at most so many completions of a partial match.
    fn complete(&self, join: &Join<'_>, partial: Match, most: usize, matches: &mut Vec<Match>) {
        let limit = matches.len() + most;
        let schema = &self.schemas[partial.schema];
        let actors = self.robots.iter().filter(|&(robot, _)| schema.is_skill_of[robot]);
        for (_, &actor) in actors {
            let mut binding = partial.binding.clone();
            if !join.unify(Term::Slot(0), actor, &mut binding) {
                continue;
            }
            let outcome = join.extend(&binding, &mut |binding| {
                matches.push(Match { binding: binding.clone(), ..partial });
                if matches.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            });
            if outcome.is_break() {
                return;
            }
        }
    }

    /// A fact that nothing adds must hold at the start, so the initial state binds its arguments.
    pub(super) fn join(&self, schema: SchemaId, firing: Option<usize>) -> Join<'_> {
        let schema = &self.schemas[schema];
        let effect = firing.map(|index| &schema.effects[index]);
        let conditions =
            schema.conditions.iter().chain(effect.into_iter().flat_map(|effect| &effect.conditions));
        let atoms = conditions.filter_map(|(_, formula)| match formula {
            Formula::Literal(atom, true) if !self.symbols[atom.symbol].can_rise => Some(atom),
            _ => None,
        });
        let parameters =
            schema.parameters.iter().chain(effect.into_iter().flat_map(|effect| &effect.variables));
        Join { relations: &self.initial, atoms: atoms.collect(), parameters: parameters.collect() }
    }
}

/// The variables that conditions equate with objects.
fn equalities<P>(conditions: &[(P, Formula)]) -> impl Iterator<Item = (Term, Object)> {
    conditions.iter().filter_map(|(_, formula)| match *formula {
        Formula::Equal(term, Term::Object(object), true)
        | Formula::Equal(Term::Object(object), term, true) => Some((term, object)),
        _ => None,
    })
}
