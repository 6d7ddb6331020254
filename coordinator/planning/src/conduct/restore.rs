//! Which literals `[restore]` covers, and which of them a goal has asked for and so takes out of its hands.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::ast::{Condition, Domain, GroundAtom, Term};
use lamma_pddl::{Name, substitute};
use lamma_planner::{Interpreter, Literal, WorldState};
use lamma_roles::{Role, Roles};
use lamma_structure::fillers;
use lamma_world::{Conduct, RestoreRule};

use crate::mission::understand::Subgoal;

/// The most instances of one negative literal that are listed.
const MOST_INSTANCES: usize = 10_000;

/// What a plan is to put back.
#[derive(Clone, Debug, Default)]
pub struct Restore {
    pub conduct: Arc<Conduct>,
    /// The literals that held before the steps of earlier plans.
    pub owed: BTreeSet<Literal>,
    /// Whether what this plan itself undoes stays so. Robots that look into a cupboard may need it open.
    pub is_only_owed: bool,
    /// The sub-goals of missions that do not tidy. What their steps undo stays so.
    pub literal_subgoals: BTreeSet<usize>,
    /// What earlier missions have asked for, which no restoring step may undo.
    pub spared: BTreeSet<Literal>,
}

/// A literal that a plan leaves undone.
#[derive(Clone, Debug)]
pub struct Unrestored {
    pub literal: Literal,
    pub reason: String,
    /// Pairs of a sub-goal and the member that has undone the literal for it. Another might be able to put it back.
    pub culprits: BTreeSet<(usize, usize)>,
}

pub fn holds(literal: &Literal, facts: &BTreeSet<GroundAtom>) -> bool {
    facts.contains(&literal.atom) == literal.holds
}

/// The object that a fact is about, such as the load whose place it gives. Without a role, that is its first argument.
pub(crate) fn subject<'f>(roles: &Roles, fact: &'f GroundAtom) -> Option<&'f Name> {
    let other = || roles.entries_of(&fact.predicate).next().map(|entry| entry.subject);
    fact.args.get(roles.subject(&fact.predicate, &Role::Lying).or_else(other).unwrap_or(0))
}

/// Whether two facts put one object into different places. Only the place where it was found is restored.
pub(crate) fn are_rivals(roles: &Roles, one: &Literal, other: &Literal) -> bool {
    let (a, b) = (&one.atom, &other.atom);
    one.holds && other.holds && a != b && a.predicate == b.predicate && subject(roles, a) == subject(roles, b)
}

fn rules_for<'a>(conduct: &'a Conduct, literal: &'a Literal) -> impl Iterator<Item = &'a RestoreRule> {
    let is_like = |rule: &&RestoreRule| {
        rule.literal.name == literal.atom.predicate && rule.literal.holds == literal.holds
    };
    conduct.restore.iter().filter(is_like)
}

/// Whether an entry has this literal, whatever its condition.
pub(crate) fn is_listed(conduct: &Conduct, literal: &Literal) -> bool {
    rules_for(conduct, literal).any(|rule| rule.literal.bind(&literal.atom.args).is_some())
}

/// Whether an entry has this literal, and its condition holds in the state after the work.
pub fn covers(conduct: &Conduct, interpreter: &Interpreter, state: &WorldState, literal: &Literal) -> bool {
    let applies = |rule: &RestoreRule| {
        let Some(binding) = rule.literal.bind(&literal.atom.args) else { return false };
        let mut condition = rule.condition.clone();
        for (variable, object) in &binding {
            condition = substitute(&condition, variable, object);
        }
        interpreter.ground_condition(&condition).is_ok_and(|ground| interpreter.holds(state, &ground))
    };
    literal.atom.args.iter().all(|object| interpreter.has_object(object))
        && rules_for(conduct, literal).any(applies)
}

/// The listed literals that hold in a state.
pub(crate) fn listed_in(
    conduct: &Conduct,
    domain: &Domain,
    interpreter: &Interpreter,
    state: &WorldState,
) -> BTreeSet<Literal> {
    let mut literals = BTreeSet::new();
    for RestoreRule { literal: pattern, .. } in &conduct.restore {
        if pattern.holds {
            let facts = state.facts.iter().filter(|fact| fact.predicate == pattern.name);
            literals.extend(facts.map(|fact| Literal { atom: fact.clone(), holds: true }));
            continue;
        }
        let Some(predicate) = domain.predicates.iter().find(|it| it.name == pattern.name) else { continue };
        let mut tuples: Vec<Vec<Name>> = vec![Vec::new()];
        for (param, arg) in predicate.params.iter().zip(&pattern.args) {
            let objects = match arg {
                Some(Term::Constant(object)) => vec![object.clone()],
                _ => fillers(interpreter, param),
            };
            let longer = tuples.iter().flat_map(|tuple| {
                objects.iter().map(move |object| [tuple.as_slice(), std::slice::from_ref(object)].concat())
            });
            tuples = longer.take(MOST_INSTANCES).collect();
        }
        let atoms = tuples.into_iter().map(|args| GroundAtom::new(pattern.name.clone(), args));
        literals.extend(atoms.map(|atom| Literal { atom, holds: false }));
    }
    literals.retain(|literal| holds(literal, &state.facts) && is_listed(conduct, literal));
    literals
}

/// The literals of a mission's lasting goals.
#[derive(Clone, Debug, Default)]
pub struct Asked(pub BTreeSet<Literal>);

impl Asked {
    /// Of a goal that holds in `state`, only the alternative that makes it hold counts: "open a drawer" leaves one open.
    pub fn in_state<'a>(
        subgoals: impl IntoIterator<Item = &'a Subgoal>,
        interpreter: &Interpreter,
        state: &WorldState,
    ) -> Asked {
        Asked::of(subgoals, interpreter, Some(state))
    }

    /// With the literals of all alternatives.
    pub(crate) fn in_any_way(subgoals: &[Subgoal], interpreter: &Interpreter) -> Asked {
        Asked::of(subgoals, interpreter, None)
    }

    fn of<'a>(
        subgoals: impl IntoIterator<Item = &'a Subgoal>,
        interpreter: &Interpreter,
        state: Option<&WorldState>,
    ) -> Asked {
        let mut literals = BTreeSet::new();
        let lasting = subgoals.into_iter().filter(|it| it.lasting && it.goal != Condition::TRUE);
        for ground in lasting.filter_map(|subgoal| interpreter.ground_condition(&subgoal.goal).ok()) {
            match state.and_then(|state| ground.witness(state)) {
                Some(witness) => literals.extend(witness),
                None => literals.extend(ground.literals().into_iter().cloned()),
            }
        }
        Asked(literals)
    }

    /// Whether the goal decides about a literal: it names the fact, or the object whose place the literal gives.
    pub fn overrides(&self, roles: &Roles, literal: &Literal) -> bool {
        let subject = subject(roles, &literal.atom).filter(|_| literal.holds && literal.atom.args.len() > 1);
        let decides = |asked: &Literal| {
            asked.atom == literal.atom || subject.is_some_and(|subject| asked.atom.args.contains(subject))
        };
        self.0.iter().any(decides)
    }
}
