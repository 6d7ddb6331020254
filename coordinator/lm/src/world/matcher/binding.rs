//! Binds the objects of a clause to a frame's parameters by type, which gives a goal.

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Term};

use super::frames::{Frame, Source};
use crate::world::effects::achievable;
use crate::world::vocabulary::Vocabulary;
use crate::world::words::words;

/// Every goal that the frame gives for these objects, each with a cost: the lower, the more direct the reading.
pub fn goals(
    frame: &Frame,
    wanted: bool,
    objects: &[&Name],
    robot: Option<&Name>,
    vocabulary: &Vocabulary,
) -> Vec<(usize, Condition)> {
    let mut assignments: Vec<Vec<usize>> = vec![Vec::new()];
    for object in objects {
        let extend = |taken: &Vec<usize>| -> Vec<Vec<usize>> {
            let free = (0..frame.params.len())
                .filter(|at| !taken.contains(at) && vocabulary.fits(object, &frame.params[*at]));
            free.map(|at| [taken.as_slice(), &[at]].concat()).collect()
        };
        assignments = assignments.iter().flat_map(extend).collect();
    }
    assignments.iter().filter_map(|places| goal(frame, wanted, places, objects, robot, vocabulary)).collect()
}

fn goal(
    frame: &Frame,
    wanted: bool,
    places: &[usize],
    objects: &[&Name],
    robot: Option<&Name>,
    vocabulary: &Vocabulary,
) -> Option<(usize, Condition)> {
    let params = &frame.params;
    let uses = |atom: &Atom, at: usize| atom.args.contains(&Term::Variable(params[at].name.clone()));
    let takes_robot = |at: &usize| {
        robot.map_or_else(
            || vocabulary.values(&params[*at]).all(|value| vocabulary.robots.contains(value)),
            |robot| vocabulary.fits(robot, &params[*at]),
        )
    };
    let actor = (0..params.len()).filter(|at| !places.contains(at)).find(takes_robot);
    let mut values: Vec<Option<&Name>> =
        (0..params.len()).map(|at| robot.filter(|_| Some(at) == actor)).collect();
    places.iter().zip(objects).for_each(|(at, object)| values[*at] = Some(object));
    let free = |atom: &Atom| {
        (0..params.len()).filter(|at| uses(atom, *at) && values[*at].is_none()).collect::<Vec<_>>()
    };

    // An action is asked for because of its effects on what is named, not for its bookkeeping.
    let rank = |(atom, set): &(Atom, bool)| {
        let named = words(atom.predicate.as_str()).iter().any(|word| frame.knows(word));
        let open = free(atom).into_iter().filter(|at| Some(*at) != actor).count();
        (!set, !named, open, achievable(&vocabulary.domain, &atom.predicate, !set))
    };
    let covers = |(atom, _): &&(Atom, bool)| places.iter().all(|at| uses(atom, *at));
    // "Inspect tote 1 at bay 2" must not come out as the bookkeeping delete that happens to have both.
    let adds =
        frame.literals.iter().any(|(atom, set)| *set && places.first().is_some_and(|at| uses(atom, *at)));
    let candidates = || frame.literals.iter().filter(covers).filter(|(_, set)| *set || !adds);
    let best = candidates().map(rank).min()?;
    let mut parts = Vec::new();
    for (atom, set) in candidates().filter(|literal| rank(literal) == best) {
        let (open, value) = (free(atom), *set == wanted);
        let vague = !open.is_empty() && (objects.is_empty() || !value) || best.2 > 0 && frame.is_place();
        if vague || !achievable(&vocabulary.domain, &atom.predicate, value) {
            return None;
        }
        let only = |at: usize| {
            vocabulary.values(&params[at]).next().filter(|_| vocabulary.values(&params[at]).count() == 1)
        };
        let term = |term: &Term| {
            let at = params.iter().position(|p| matches!(term, Term::Variable(name) if *name == p.name));
            at.and_then(|at| values[at].or_else(|| only(at)))
                .map_or(term.clone(), |object| Term::Constant(object.clone()))
        };
        let atom = Condition::Atom(Atom {
            predicate: atom.predicate.clone(),
            args: atom.args.iter().map(term).collect(),
        });
        let literal = if value { atom } else { Condition::Not(Box::new(atom)) };
        let variables: Vec<_> =
            open.into_iter().filter(|at| only(*at).is_none()).map(|at| params[at].clone()).collect();
        parts.push(if variables.is_empty() {
            literal
        } else {
            Condition::Exists(variables, Box::new(literal))
        });
    }
    let swapped = !places.is_sorted() || frame.is_place() && places == [0];
    if swapped && (frame.source == Source::Phrase || frame.is_place() && places.len() < 2) {
        return None;
    }
    let cost = 4 * best.2 + 2 * usize::from(best.0) + usize::from(swapped);
    Some((cost, if parts.len() == 1 { parts.pop()? } else { Condition::And(parts) }))
}
