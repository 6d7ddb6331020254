//! Binds the objects of a clause to a frame's parameters by type, which gives a goal.

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Term, TypedName};

use super::context::Matcher;
use super::frames::{Fit, Source};
use super::lexicon::is_akin;
use crate::world::effects::{achievable, is_position};
use crate::world::words::words;

impl Matcher<'_> {
    /// Every way to give the objects to parameters of their types.
    pub(super) fn bindings(&self, params: &[TypedName], objects: &[&Name]) -> Vec<Vec<usize>> {
        let Some((last, earlier)) = objects.split_last() else { return vec![Vec::new()] };
        let fits = |at: &usize| self.vocabulary.fits(last, &params[*at]);
        let extend = |taken: Vec<usize>| {
            let free = (0..params.len()).filter(fits).filter(|at| !taken.contains(at));
            Vec::from_iter(free.map(|at| [&taken[..], &[at]].concat()))
        };
        self.bindings(params, earlier).into_iter().flat_map(extend).collect()
    }

    /// The goal of a binding, with a cost: the lower, the more direct the reading.
    pub(super) fn goal(
        &self,
        fit: &Fit<'_>,
        places: &[usize],
        objects: &[&Name],
        robot: Option<&Name>,
    ) -> Option<(u8, Condition)> {
        let (frame, params, vocabulary) = (fit.frame, &fit.frame.params, self.vocabulary);
        let place = |term: &Term| params.iter().position(|p| *term == Term::Variable(p.name.clone()));
        let uses = |atom: &Atom, at: &usize| atom.args.iter().any(|term| place(term) == Some(*at));
        let takes_robot = |at: &usize| match robot {
            Some(robot) => vocabulary.fits(robot, &params[*at]),
            None => vocabulary.values(&params[*at]).all(|value| vocabulary.robots.contains(value)),
        };
        // Where one predicate locates robots and things, it is the robots that go somewhere.
        let goer = self.robot_type().filter(|_| frame.is_place() && places == [1]);
        let goer = goer.filter(|_| vocabulary.robots.iter().all(|robot| vocabulary.fits(robot, &params[0])));
        let actor = (0..params.len()).filter(|at| !places.contains(at)).find(takes_robot);
        let goer = goer.filter(|_| actor.is_none());
        let actor = actor.or(goer.map(|_| 0));
        let is_open = |term: &Term| place(term).is_some_and(|at| !places.contains(&at));

        // An action is asked for because of its effects on what is named, not for its bookkeeping.
        // Of the words of `ride-lift`, only the verb singles out an add effect.
        let is_named = |atom: &Atom, set: bool| {
            let (keys, own) = (if set { 1 } else { usize::MAX }, words(atom.predicate.as_str()));
            frame.keys.iter().take(keys).any(|key| own.iter().any(|word| is_akin(key, word)))
        };
        let rank = |(atom, set): &(Atom, bool)| {
            let open = atom.args.iter().filter(|term| is_open(term) && place(term) != actor).count();
            (!is_named(atom, *set), !set, open, achievable(&vocabulary.domain, &atom.predicate, !set))
        };
        // "Unload" asks for the end of a relation, wherever the object is then.
        let undoes = frame.source == Source::Action && frame.words.first()?.text.starts_with("un");
        let counts = |(atom, set): &&(Atom, bool)| !(undoes && *set && atom.args.iter().any(is_open));
        let effects = || frame.literals.iter().filter(counts);
        // "Inspect tote 1 at bay 2" must not come out as the delete effect that happens to have both.
        let adds = effects().any(|(atom, set)| *set && places.first().is_some_and(|at| uses(atom, at)));
        let covers = |(atom, set): &&(Atom, bool)| {
            places.iter().all(|at| uses(atom, at)) && (*set || !adds || is_named(atom, false))
        };
        let best = effects().filter(covers).map(rank).min()?;
        let mut parts = Vec::new();
        for (atom, set) in effects().filter(covers).filter(|literal| rank(literal) == best) {
            let (mut atom, value, mut variables) = (atom.clone(), *set == fit.wanted, Vec::new());
            for (at, term) in atom.args.iter_mut().filter_map(|term| Some((place(term)?, term))) {
                let named = places.iter().position(|known| *known == at).map(|n| objects[n]);
                let sole = only(vocabulary.values(&params[at])).filter(|_| value && !frame.is_place());
                match named.or(robot.filter(|_| Some(at) == actor)).or(sole) {
                    Some(object) => *term = Term::Constant(object.clone()),
                    // Any robot will do, but any other object would be a guess.
                    None if value
                        && Some(at) != actor
                        && (frame.source != Source::Phrase || at < frame.required) =>
                    {
                        return None;
                    }
                    None => variables.push(match goer {
                        Some(kind) => TypedName::new(params[at].name.clone(), kind.clone()),
                        None => params[at].clone(),
                    }),
                }
            }
            parts.push(match (value, variables.is_empty()) {
                _ if !achievable(&vocabulary.domain, &atom.predicate, value) => return None,
                (_, false) if objects.is_empty() => return None,
                (true, true) => Condition::Atom(atom),
                (true, false) => Condition::Exists(variables, Box::new(Condition::Atom(atom))),
                (false, true) => Condition::Not(Box::new(Condition::Atom(atom))),
                (false, false) => Condition::Not(Box::new(Condition::Atom(self.holding(&atom)?))),
            });
        }
        let swapped = !places.is_sorted();
        // To go to a tote is not to hold it.
        let holds = frame.source == Source::Relation
            && places == [1]
            && !is_position(&vocabulary.domain, &frame.name);
        let refused = swapped && frame.source == Source::Phrase || frame.is_place() && places == [0] || holds;
        let cost = 4 * u8::from(best.2 > 0) + 2 * u8::from(best.1) + u8::from(swapped);
        (!refused).then_some((cost, if parts.len() == 1 { parts.pop()? } else { Condition::And(parts) }))
    }

    /// A type of all robots and of nothing else.
    fn robot_type(&self) -> Option<&Name> {
        let (types, robots) = (&self.vocabulary.objects.types, &self.vocabulary.robots);
        let is_theirs =
            |kind: &&Name| types.iter().all(|(it, own)| own.contains(*kind) == robots.contains(it));
        types.get(robots.first()?)?.iter().find(is_theirs)
    }

    /// The one instance of an atom that holds now.
    fn holding(&self, atom: &Atom) -> Option<Atom> {
        let facts = self.facts.iter().filter(|fact| fact.predicate == atom.predicate);
        let all = facts.map(|fact| Vec::from_iter(fact.args.iter().cloned().map(Term::Constant)));
        let agrees = |(term, own): (&Term, &Term)| term == own || matches!(own, Term::Variable(_));
        Some(Atom { args: only(all.filter(|args| args.iter().zip(&atom.args).all(agrees)))?, ..atom.clone() })
    }
}

pub(super) fn only<T>(mut all: impl Iterator<Item = T>) -> Option<T> {
    all.next().filter(|_| all.next().is_none())
}
