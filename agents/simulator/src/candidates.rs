//! The facts of a hidden predicate that may hold, as far as the team can tell.

use lamma_pddl::ast::{Condition, GroundAtom, Term, TypedName};
use lamma_pddl::{HiddenPredicate, Name, Prior};
use lamma_planner::interpreter::{Interpreter, WorldState};
use lamma_structure::actions::conjuncts;
use lamma_structure::fillers;

/// The candidates among the `wanted` facts, the likeliest first. The state's hidden facts are not read.
pub(crate) fn candidates(
    predicate: &Name,
    hidden: &HiddenPredicate,
    interpreter: &Interpreter,
    state: &WorldState,
    wanted: impl Fn(&GroundAtom) -> bool,
) -> Vec<GroundAtom> {
    let is_among = |fact: &GroundAtom| {
        let among = interpreter.ground_condition(&hidden.bound(&hidden.among, fact));
        fact.args.iter().all(|arg| interpreter.has_object(arg))
            && among.is_ok_and(|among| interpreter.holds(state, &among))
    };
    let facts = arguments(hidden, interpreter, state).into_iter();
    let facts = facts.map(|args| GroundAtom { predicate: predicate.clone(), args });
    let facts = facts.filter(|fact| wanted(fact) && is_among(fact));
    let mut weighed = Vec::from_iter(facts.map(|fact| (hidden.weight(&fact, &state.values), fact)));
    weighed.retain(|(weight, _)| *weight > 0.0);
    weighed.sort_by(|a, b| b.0.total_cmp(&a.0).then_with(|| a.1.cmp(&b.1)));
    weighed.dedup();
    weighed.into_iter().map(|(_, fact)| fact).collect()
}

/// The arguments of all candidates, and perhaps of other facts. All combinations of objects are the last resort.
fn arguments(hidden: &HiddenPredicate, interpreter: &Interpreter, state: &WorldState) -> Vec<Vec<Name>> {
    let from_among = |conjunct: &Condition| match conjunct {
        Condition::Atom(atom) => matching(&hidden.params, &atom.predicate, &atom.args, &state.facts),
        _ => None,
    };
    let found = match &hidden.prior {
        Prior::Listed(weights) => Some(weights.keys().map(|fact| fact.args.clone()).collect()),
        Prior::Function(term) => matching(&hidden.params, &term.function, &term.args, state.values.keys()),
        Prior::Uniform => conjuncts(&hidden.among).into_iter().find_map(from_among),
    };
    found.unwrap_or_else(|| product(&hidden.params, interpreter))
}

/// What the atoms of that name have in the places of the parameters; `None` unless the terms name them all.
fn matching<'a>(
    params: &[TypedName],
    name: &Name,
    terms: &[Term],
    atoms: impl IntoIterator<Item = &'a GroundAtom>,
) -> Option<Vec<Vec<Name>>> {
    let position =
        |param: &TypedName| terms.iter().position(|term| *term == Term::Variable(param.name.clone()));
    let positions: Vec<usize> = params.iter().map(position).collect::<Option<_>>()?;
    let args = |atom: &GroundAtom| positions.iter().map(|&at| atom.args.get(at).cloned()).collect();
    Some(atoms.into_iter().filter(|atom| atom.predicate == *name).filter_map(args).collect())
}

fn product(params: &[TypedName], interpreter: &Interpreter) -> Vec<Vec<Name>> {
    let mut rows = vec![Vec::new()];
    for param in params {
        let objects = fillers(interpreter, param);
        let extended = |row: &Vec<Name>| {
            Vec::from_iter(
                objects.iter().map(|object| [row.as_slice(), std::slice::from_ref(object)].concat()),
            )
        };
        rows = rows.iter().flat_map(extended).collect();
    }
    rows
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::FunctionTerm;
    use lamma_pddl::{Assumption, Source, parse_condition, parse_domain};

    use super::*;

    #[test]
    fn candidates_come_from_the_prior_from_among_or_from_the_types() {
        let text = "(define (domain d) (:types place) (:constants a b c - place)
            (:predicates (at ?p - place) (shelf ?p - place)) (:functions (odds ?p - place)))";
        let interpreter =
            Interpreter::new(&parse_domain(&Source::new("d", text)).unwrap().value, &[]).unwrap();
        let state = WorldState {
            facts: [GroundAtom::new("shelf", ["b"])].into(),
            values: [("a", 1.0), ("b", 0.0), ("c", 2.0)]
                .map(|(p, odds)| (GroundAtom::new("odds", [p]), odds))
                .into(),
        };
        let places = |among: &str, prior: Prior| -> String {
            let hidden = HiddenPredicate {
                params: vec![TypedName::new("p", "place")],
                among: parse_condition(among).unwrap(),
                prior,
                assumption: Assumption::OneOf(0),
                listed_groups: [].into(),
                seen_when: Condition::TRUE,
            };
            let found = candidates(&"at".into(), &hidden, &interpreter, &state, |_| true);
            found.iter().map(|fact| fact.args[0].as_str()).collect()
        };
        let odds = FunctionTerm { function: "odds".into(), args: vec![Term::Variable("p".into())] };
        assert_eq!(places("(and)", Prior::Function(odds)), "ca");
        assert_eq!(places("(shelf ?p)", Prior::Uniform), "b");
        assert_eq!(places("(not (shelf ?p))", Prior::Uniform), "ac");
    }
}
