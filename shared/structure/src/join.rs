//! The instances of an action that facts allow, by joining the atoms of its precondition.
//!
//! This is a join as in a database. It lists the instances of one action, such as a robot's moves, without grounding
//! the task. Negative and numeric conditions are ignored, so callers check each instance. A method returns `None` if
//! there are too many.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition, Effect, GroundAtom, Term, TypedName};
use lamma_planner::{GroundAct, WorldState};

use crate::world::{World, fillers};

/// With more bindings than this, the facts are indexed instead of scanned for each.
const SCANNED: usize = 8;

/// A value for some parameters of an action, by position.
pub type Binding = Vec<Option<Name>>;

/// A join over one action.
pub struct Join<'a> {
    /// The task.
    pub world: &'a World<'a>,
    /// The action.
    pub action: &'a Action,
    /// The state for changing atoms. Without one, only static atoms are joined.
    pub state: Option<&'a WorldState>,
    /// Predicates that locate a robot, each with the index of the robot's argument. Their changing atoms about the
    /// actor are not joined, so the actor may be anywhere.
    pub positions: &'a BTreeMap<Name, usize>,
    /// With more bindings than this, the join fails.
    pub most: usize,
}

/// An atom, or a function that must have a value.
#[derive(Clone, Copy)]
struct Pattern<'a> {
    symbol: &'a Name,
    terms: &'a [Term],
    is_function: bool,
}

impl<'a> Join<'a> {
    /// The acts of one robot. Parameters that no atom binds take every value of their type.
    pub fn acts_of(&self, robot: &Name) -> Option<Vec<GroundAct>> {
        let bindings = self.complete(self.extend(self.with_actor(robot)?)?, 0..self.action.params.len())?;
        let act = |binding: Binding| GroundAct {
            action: self.action.name.clone(),
            args: binding.into_iter().flatten().collect(),
        };
        Some(bindings.into_iter().map(act).collect())
    }

    /// The bindings for one robot under which the precondition's atoms hold, with a value for each of these terms.
    pub(crate) fn binding<'t>(
        &self,
        robot: &Name,
        terms: impl Iterator<Item = &'t Term>,
    ) -> Option<Vec<Binding>> {
        let variables = terms.filter(|term| matches!(term, Term::Variable(_)));
        let wanted: BTreeSet<usize> = variables.map(|term| self.parameter(term)).collect::<Option<_>>()?;
        self.complete(self.condition(&self.action.precondition, vec![self.with_actor(robot)?])?, wanted)
    }

    /// A predicate or function with the values of its terms, if all have one.
    pub(crate) fn ground(&self, symbol: &Name, terms: &[Term], binding: &Binding) -> Option<GroundAtom> {
        let args = terms.iter().map(|term| self.value(term, binding).cloned()).collect::<Option<_>>()?;
        Some(GroundAtom { predicate: symbol.clone(), args })
    }

    fn with_actor(&self, robot: &Name) -> Option<Binding> {
        let mut binding: Binding = vec![None; self.action.params.len()];
        *binding.first_mut()? = Some(robot.clone());
        Some(binding)
    }

    /// Gives those of the parameters that have no value every value of their type.
    fn complete(
        &self,
        mut bindings: Vec<Binding>,
        params: impl IntoIterator<Item = usize>,
    ) -> Option<Vec<Binding>> {
        for at in params {
            if bindings.iter().all(|binding| binding[at].is_some()) {
                continue;
            }
            let objects = fillers(self.world.interpreter, &self.action.params[at]);
            let (bound, open): (Vec<_>, Vec<_>) =
                bindings.into_iter().partition(|binding| binding[at].is_some());
            if open.len() * objects.len() > self.most {
                return None;
            }
            bindings = bound;
            for mut binding in open {
                for object in &objects {
                    binding[at] = Some(object.clone());
                    bindings.push(binding.clone());
                }
            }
        }
        Some(bindings)
    }

    /// The extensions of a binding under which the positive atoms hold and the static functions have values.
    pub fn extend(&self, binding: Binding) -> Option<Vec<Binding>> {
        let amounts = self.action.effect.conjuncts().into_iter().filter_map(|effect| match effect {
            Effect::Assign(_, _, amount) => Some(amount),
            _ => None,
        });
        let functions =
            self.action.duration.iter().chain(amounts).flat_map(|expression| expression.functions());
        let functions = functions.filter(|term| !self.world.statics.changing.contains(&term.function));
        let mut bindings = self.condition(&self.action.precondition, vec![binding])?;
        for term in functions {
            let pattern = Pattern { symbol: &term.function, terms: &term.args, is_function: true };
            if bindings.first().is_some_and(|binding| self.open(pattern, binding) > 0) {
                bindings = self.pattern(pattern, bindings)?;
            }
        }
        Some(bindings)
    }

    fn condition(&self, condition: &'a Condition, mut bindings: Vec<Binding>) -> Option<Vec<Binding>> {
        let conjuncts = condition.conjuncts();
        let mut patterns: Vec<Pattern<'a>> =
            conjuncts.iter().filter_map(|conjunct| self.joinable(conjunct)).collect();
        // An atom that shares a parameter with what is bound goes before one that would multiply the bindings.
        while let Some(first) = bindings.first().filter(|_| !patterns.is_empty()) {
            let rank = |pattern: &Pattern<'_>| {
                let open = self.open(*pattern, first);
                (open > 0, open == pattern.terms.len(), std::cmp::Reverse(pattern.terms.len()))
            };
            let next = (0..patterns.len()).min_by_key(|&at| rank(&patterns[at]))?;
            bindings = self.pattern(patterns.remove(next), bindings)?;
        }
        for conjunct in conjuncts {
            if let Condition::Exists(variables, body) = conjunct {
                bindings = self.exists(variables, body, bindings);
            } else if let Condition::Or(parts) = conjunct
                && parts.iter().all(|part| part.conjuncts().iter().any(|atom| self.joinable(atom).is_some()))
            {
                let each = parts
                    .iter()
                    .map(|part| self.condition(part, bindings.clone()))
                    .collect::<Option<Vec<_>>>()?;
                bindings = each.into_iter().flatten().collect::<BTreeSet<_>>().into_iter().collect();
            }
        }
        Some(bindings)
    }

    /// Binds the parameters that only a quantified condition names. They would otherwise take every value of their type.
    fn exists(&self, variables: &[TypedName], body: &Condition, bindings: Vec<Binding>) -> Vec<Binding> {
        let own = &self.action.params;
        let is_bound = bindings.iter().flatten().all(Option::is_some);
        let shadows = variables.iter().any(|variable| own.iter().any(|param| param.name == variable.name));
        if is_bound || shadows {
            return bindings;
        }
        let params = own.iter().chain(variables).cloned().collect();
        let action = Action { params, ..self.action.clone() };
        let join = Join { action: &action, ..*self };
        let mut longer = bindings.clone();
        longer.iter_mut().for_each(|binding| binding.resize(action.params.len(), None));
        // The variables may multiply the bindings beyond the limit.
        let Some(mut joined) = join.condition(body, longer) else { return bindings };
        joined.iter_mut().for_each(|binding| binding.truncate(own.len()));
        BTreeSet::from_iter(joined).into_iter().collect()
    }

    fn joinable(&self, condition: &'a Condition) -> Option<Pattern<'a>> {
        let Condition::Atom(atom) = condition else { return None };
        let is_static = !self.world.statics.changing.contains(&atom.predicate);
        let located = self.positions.get(&atom.predicate).and_then(|&at| atom.args.get(at));
        let is_own_position = located.is_some_and(|term| self.parameter(term) == Some(0));
        let is_derived = self.world.domain.axioms.iter().any(|axiom| axiom.head.name == atom.predicate);
        (is_static || self.state.is_some() && !is_own_position && !is_derived).then_some(Pattern {
            symbol: &atom.predicate,
            terms: &atom.args,
            is_function: false,
        })
    }

    fn open(&self, pattern: Pattern<'_>, binding: &Binding) -> usize {
        pattern.terms.iter().filter(|term| self.value(term, binding).is_none()).count()
    }

    fn pattern(&self, pattern: Pattern<'_>, bindings: Vec<Binding>) -> Option<Vec<Binding>> {
        let mut joined = Vec::new();
        if bindings.len() <= SCANNED {
            for binding in &bindings {
                let prefix =
                    pattern.terms.iter().map_while(|term| self.value(term, binding)).cloned().collect();
                joined.extend(
                    self.facts(pattern, prefix).filter_map(|fact| self.unify(pattern, fact, binding)),
                );
            }
            return (joined.len() <= self.most).then_some(joined);
        }
        let is_bound =
            |at: &usize| bindings.iter().all(|binding| self.value(&pattern.terms[*at], binding).is_some());
        let bound: Vec<usize> = (0..pattern.terms.len()).filter(is_bound).collect();
        let mut index: BTreeMap<Vec<&Name>, Vec<&GroundAtom>> = BTreeMap::new();
        for fact in self.facts(pattern, Vec::new()) {
            index.entry(bound.iter().filter_map(|&at| fact.args.get(at)).collect()).or_default().push(fact);
        }
        for binding in &bindings {
            let key: Vec<&Name> =
                bound.iter().filter_map(|&at| self.value(&pattern.terms[at], binding)).collect();
            joined.extend(
                index.get(&key).into_iter().flatten().filter_map(|fact| self.unify(pattern, fact, binding)),
            );
            if joined.len() > self.most {
                return None;
            }
        }
        Some(joined)
    }

    /// The facts, or the functions with a value, whose arguments begin like this.
    fn facts(
        &self,
        pattern: Pattern<'_>,
        prefix: Vec<Name>,
    ) -> impl Iterator<Item = &'a GroundAtom> + use<'a> {
        let statics = self.world.statics;
        let state = self.state.filter(|_| statics.changing.contains(pattern.symbol)).unwrap_or(statics.state);
        let first = GroundAtom { predicate: pattern.symbol.clone(), args: prefix };
        let facts = (!pattern.is_function).then(|| state.facts.range(&first..));
        let functions =
            pattern.is_function.then(|| state.values.range(&first..).map(|(function, _)| function));
        let all = facts.into_iter().flatten().chain(functions.into_iter().flatten());
        all.take_while(move |fact| fact.predicate == first.predicate && fact.args.starts_with(&first.args))
    }

    fn unify(&self, pattern: Pattern<'_>, fact: &GroundAtom, binding: &Binding) -> Option<Binding> {
        let pairs = || pattern.terms.iter().zip(&fact.args);
        if pairs().any(|(term, object)| self.value(term, binding).is_some_and(|value| value != object)) {
            return None;
        }
        let mut binding = binding.clone();
        for (at, object) in pairs().filter_map(|(term, object)| Some((self.parameter(term)?, object))) {
            if binding[at].get_or_insert_with(|| object.clone()) != object {
                return None;
            }
        }
        Some(binding)
    }

    fn parameter(&self, term: &Term) -> Option<usize> {
        let Term::Variable(name) = term else { return None };
        self.action.params.iter().position(|param| param.name == *name)
    }

    fn value<'b>(&self, term: &'b Term, binding: &'b Binding) -> Option<&'b Name> {
        match term {
            Term::Constant(name) => Some(name),
            Term::Variable(_) => binding[self.parameter(term)?].as_ref(),
        }
    }
}
