//! What a domain's actions can make true or false, and which goals undo each other.
//!
//! These are syntactic tests on the lifted domain. The grammar and the check of a chat model's answer use
//! them to interpret an instruction, without grounding or planning.

use std::collections::BTreeSet;

use lamma_pddl::ast::{
    Action, AssignOp, Atom, Comparison, Condition, Domain, Effect, GroundAtom, Term, TypedName,
};
use lamma_pddl::{Name, ground, substitute, terms};

use super::vocabulary::Vocabulary;

/// An atom and its truth value.
pub type Literal<'a> = (&'a Atom, bool);

/// A predicate and one of its argument positions.
type Slot<'a> = (&'a Name, usize);

/// The add and delete effects, conditional ones included.
pub fn effects(effect: &Effect) -> Vec<Literal<'_>> {
    match effect {
        Effect::And(parts) => parts.iter().flat_map(effects).collect(),
        Effect::Forall(_, inner) | Effect::When(_, inner) => effects(inner),
        Effect::Add(atom) => vec![(atom, true)],
        Effect::Delete(atom) => vec![(atom, false)],
        Effect::Assign(..) => Vec::new(),
    }
}

/// The literals that a condition requires outright, with its variables left free.
pub fn literals(condition: &Condition) -> Vec<Literal<'_>> {
    match condition {
        Condition::And(parts) => parts.iter().flat_map(literals).collect(),
        Condition::Exists(_, inner) | Condition::Forall(_, inner) => literals(inner),
        Condition::Atom(atom) => vec![(atom, true)],
        Condition::Not(inner) => match inner.as_ref() {
            Condition::Atom(atom) => vec![(atom, false)],
            _ => Vec::new(),
        },
        _ => Vec::new(),
    }
}

/// Whether some action or axiom can give atoms of a predicate this value.
pub fn achievable(domain: &Domain, predicate: &Name, value: bool) -> bool {
    let mut all = domain.actions.iter().flat_map(|action| effects(&action.effect));
    all.any(|(atom, set)| atom.predicate == *predicate && set == value)
        || domain.axioms.iter().any(|axiom| axiom.head.name == *predicate)
}

/// Whether one of these effects, each with its action's parameters, may add the fact, and none may delete it. `fits` says whether
/// an object is of a parameter's type. The fact's own variables, and quantified ones, may have any value.
pub fn is_only_added<'a>(
    actions: impl IntoIterator<Item = (&'a [TypedName], &'a Effect)>,
    fact: &Atom,
    fits: impl Fn(&Name, &TypedName) -> bool,
) -> bool {
    let mut is_added = false;
    for (params, effect) in actions {
        let may_match = |terms: (&Term, &Term)| match terms {
            (_, Term::Variable(_)) => true,
            (Term::Constant(name), Term::Constant(object)) => name == object,
            (Term::Variable(name), Term::Constant(object)) => {
                params.iter().find(|param| param.name == *name).is_none_or(|param| fits(object, param))
            }
        };
        for (atom, adds) in effects(effect) {
            if atom.predicate == fact.predicate && atom.args.iter().zip(&fact.args).all(may_match) {
                if !adds {
                    return false;
                }
                is_added = true;
            }
        }
    }
    is_added
}

/// Whether reaching `later` ends `earlier`. Only the first `arguments` of `earlier` count as shared objects.
pub fn undoes(domain: &Domain, later: Literal<'_>, earlier: Literal<'_>, arguments: usize) -> bool {
    if later.0 == earlier.0 || !later.1 || !earlier.1 {
        return later.0 == earlier.0 && later.1 != earlier.1;
    }
    let shared = earlier.0.args.iter().enumerate().take(arguments);
    shared.filter(|(_, term)| matches!(term, Term::Constant(_))).any(|(at, object)| {
        slots(&[later], object, true).into_iter().any(|to| replaces(domain, to, (&earlier.0.predicate, at)))
    })
}

fn slots<'a>(literals: &[Literal<'a>], term: &Term, value: bool) -> Vec<Slot<'a>> {
    let slot =
        |(atom, _): &Literal<'a>| Some((&atom.predicate, atom.args.iter().position(|arg| arg == term)?));
    literals.iter().filter(|(_, set)| *set == value).filter_map(slot).collect()
}

/// Whether an object gains one property by giving up another, directly or through others: the property spaces of Fox
/// and Long, "The automatic inference of state invariants in TIM", JAIR 9, 1998.
fn replaces<'a>(domain: &'a Domain, new: Slot<'a>, old: Slot<'a>) -> bool {
    let (mut open, mut seen) = (vec![new], BTreeSet::new());
    while let Some(gained) = open.pop() {
        for Action { effect, precondition, .. } in &domain.actions {
            let all = effects(effect);
            let adds = all.iter().filter(|(atom, set)| *set && atom.predicate == *gained.0);
            for term in adds.filter_map(|(atom, _)| atom.args.get(gained.1)) {
                let lost = slots(&all, term, false);
                let kept = slots(&all, term, true).contains(&old)
                    || slots(&literals(precondition), term, true).contains(&old) && !lost.contains(&old);
                if gained == new && (lost.is_empty() || new != old && kept) {
                    return false;
                }
                open.extend(lost.into_iter().filter(|slot| seen.insert(*slot)));
            }
        }
    }
    seen.contains(&old)
}

/// Whether nothing changes a predicate or a function.
pub fn is_static(domain: &Domain, name: &Name) -> bool {
    let changes = |effect: &Effect| match effect {
        Effect::Add(atom) | Effect::Delete(atom) => atom.predicate == *name,
        Effect::Assign(_, target, _) => target.function == *name,
        _ => false,
    };
    !domain
        .actions
        .iter()
        .any(|action| action.name == *name || action.effect.leaves().into_iter().any(changes))
        && domain.axioms.iter().all(|axiom| axiom.head.name != *name)
}

/// Whether a goal is a bound on a number that later work moves the other way.
pub fn is_used_up(domain: &Domain, goal: &Condition) -> bool {
    let Condition::Compare(by, left, _) = goal else { return false };
    let against = |op: &AssignOp| match by {
        Comparison::Greater | Comparison::GreaterEqual => *op == AssignOp::Decrease,
        Comparison::Less | Comparison::LessEqual => *op == AssignOp::Increase,
        Comparison::Equal => false,
    };
    let is_read = |name: &Name| left.functions().iter().any(|term| term.function == *name);
    let mut all = domain.actions.iter().flat_map(|action| action.effect.leaves());
    all.any(
        |effect| matches!(effect, Effect::Assign(op, target, _) if against(op) && is_read(&target.function)),
    )
}

/// Whether an atom of a condition has this object.
pub fn mentions(condition: &Condition, object: &Name) -> bool {
    literals(condition).iter().any(|(atom, _)| atom.args.contains(&Term::Constant(object.clone())))
}

/// An action with its effect that may be a wanted atom.
pub struct Achiever<'a> {
    pub action: &'a Action,
    effect: &'a Atom,
    wanted: &'a Atom,
}

/// The actions that have an effect of the literal's predicate and value.
pub fn achievers<'a>(domain: &'a Domain, (wanted, value): Literal<'a>) -> impl Iterator<Item = Achiever<'a>> {
    domain.actions.iter().flat_map(move |action| {
        let all = effects(&action.effect).into_iter();
        let own = all.filter(move |(effect, set)| *set == value && effect.predicate == wanted.predicate);
        own.map(move |(effect, _)| Achiever { action, effect, wanted })
    })
}

impl Achiever<'_> {
    /// Whether it has no precondition on its objects that can never hold, with the robot as the parameter `seat`.
    pub fn is_feasible(
        &self,
        vocabulary: &Vocabulary,
        facts: &BTreeSet<GroundAtom>,
        seat: usize,
        robot: Option<&Name>,
    ) -> bool {
        let (Achiever { action, effect, wanted }, domain) = (self, &vocabulary.domain);
        let bound = effect.args.iter().zip(&wanted.args).filter_map(|pair| match pair {
            (Term::Variable(variable), Term::Constant(object)) => Some((variable, object)),
            _ => None,
        });
        let mut precondition = action.precondition.clone();
        for (variable, object) in bound.chain(action.params.get(seat).map(|actor| &actor.name).zip(robot)) {
            if action.params.iter().any(|param| param.name == *variable && !vocabulary.fits(object, param)) {
                return false;
            }
            precondition = substitute(&precondition, variable, object);
        }
        let can_hold = |(needed, set): Literal<'_>| {
            let fact = ground(&needed.predicate, &needed.args);
            let comes =
                |fact: &GroundAtom| vocabulary.timed.iter().any(|it| it.atom == *fact && it.holds == set);
            achievable(domain, &needed.predicate, set)
                || fact.is_none_or(|fact| facts.contains(&fact) == set || comes(&fact))
        };
        literals(&precondition).into_iter().all(can_hold)
            && robot.is_none_or(|robot| seat > 0 || vocabulary.can(robot, &action.name))
    }
}

/// Whether some action has this effect and no precondition on its objects that can never hold. It guides a choice
/// and proves nothing.
pub fn is_feasible(
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
    literal: Literal<'_>,
    robot: Option<&Name>,
) -> bool {
    achievers(&vocabulary.domain, literal).any(|achiever| {
        let fits = |seat: usize| achiever.is_feasible(vocabulary, facts, seat, robot);
        fits(0) || robot.is_some() && vocabulary.seats(achiever.action).into_iter().any(fits)
    })
}

/// [`is_feasible`] for a robot, which must also be able to lift a load. A standing team's robot may be loaded now.
pub fn is_able(
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
    literal: Literal<'_>,
    robot: &Name,
) -> bool {
    let state = vocabulary.state(facts);
    let is_too_heavy = |action: &Action, lifted: &Name, load: &Name| {
        let Some(actor) = action.params.first() else { return false };
        let bound = substitute(&substitute(&action.precondition, lifted, load), &actor.name, robot);
        bound.conjuncts().into_iter().any(|condition| {
            let Condition::Compare(_, left, right) = condition else { return false };
            let names =
                |object: &Name| terms(condition).any(|it| matches!(it, Term::Constant(own) if own == object));
            let is_known = state.value(left).is_some() && state.value(right).is_some();
            names(load) && names(robot) && is_known && !state.holds(condition)
        })
    };
    let mut liftings = Vec::new();
    if let Some((load, _)) =
        vocabulary.delivery(literal.0).filter(|_| literal.1 && !vocabulary.is_for_standing_team)
    {
        for action in vocabulary.domain.actions.iter().filter(|it| vocabulary.can(robot, &it.name)) {
            for (atom, _) in effects(&action.effect).into_iter().filter(|(_, set)| !set) {
                if let Some(Term::Variable(lifted)) =
                    vocabulary.load_position(&atom.predicate).map(|at| &atom.args[at])
                    && atom.predicate == literal.0.predicate
                {
                    liftings.push(is_too_heavy(action, lifted, load));
                }
            }
        }
    }
    is_feasible(vocabulary, facts, literal, Some(robot)) && (liftings.is_empty() || liftings.contains(&false))
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain};

    use super::*;

    #[test]
    fn an_effect_concerns_only_facts_of_its_constants_and_types() {
        let text =
            "(define (domain d) (:types bed pot mark) (:constants wet dry - mark) (:predicates (is ?x ?m))
            (:action water :parameters (?b - bed) :effect (is ?b wet))
            (:action drain :parameters (?p - pot) :effect (not (is ?p wet))))";
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let fits = |object: &Name, param: &TypedName| object.as_str().starts_with(param.types[0].as_str());
        let is_kept = |args: [&str; 2]| {
            let args = args.into_iter().map(|arg| Term::Constant(Name::new(arg))).collect();
            let actions = domain.actions.iter().map(|it| (it.params.as_slice(), &it.effect));
            is_only_added(actions, &Atom { predicate: Name::new("is"), args }, fits)
        };
        assert_eq!([["bed1", "wet"], ["bed1", "dry"], ["pot1", "wet"]].map(is_kept), [true, false, false]);
    }
}
