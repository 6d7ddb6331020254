//! Links the words of a clause with a frame, and its objects with the frame's parameters, which gives a condition.

use std::cell::RefCell;
use std::collections::HashMap;
use std::rc::Rc;

use lamma_pddl::ast::{Atom, Condition, Term};
use lamma_pddl::{Name, all};

use super::acts::Act;
use super::frames::{Fit, Frame, Source};
use super::group::{Count, only};
use super::numbers::Measure;
use super::senses::phrasal_readings;
use super::tree::Cost;
use super::world::{Unread, World};
use crate::world::effects::achievable;
use crate::world::words::Word;

/// The meaning of a clause for objects of certain types.
enum Link<'a> {
    Facts(Binding<'a>),
    Number(Measure),
}

struct Binding<'a> {
    frame: &'a Frame,
    /// The parameter of each object.
    places: Vec<usize>,
    /// The parameter that any robot may fill.
    actor: Option<usize>,
    literals: Vec<(&'a Atom, bool)>,
    cost: Cost,
}

pub struct Linker<'a> {
    world: &'a World<'a>,
    act: &'a Act,
    /// The condition need not be one that an action can bring about.
    is_test: bool,
    fits: Vec<Fit<'a>>,
    links: RefCell<HashMap<Vec<usize>, Result<Rc<Link<'a>>, Unread>>>,
}

impl<'a> Linker<'a> {
    pub fn new(world: &'a World<'a>, act: &'a Act, is_test: bool) -> Self {
        let mut fits = Vec::new();
        for (rank, said) in phrasal_readings(&act.words).iter().enumerate().filter(|_| act.amount.is_none()) {
            for frame in &world.frames {
                let fit = match frame.is_place() {
                    true => fit_place(world, frame, act, said),
                    false => frame.fit(said, &|word| world.is_own_verb(word) && !frame.is_action),
                };
                fits.extend(fit.map(|fit| Fit { cost: fit.cost + 2 * Cost::from(rank > 0), ..fit }));
            }
        }
        Linker { world, act, is_test, fits, links: RefCell::default() }
    }

    /// The condition for these objects, one for each argument, and the cost of the reading.
    pub fn condition(&self, objects: &[&Name]) -> Result<(Cost, Condition), Unread> {
        match &*self.link(objects)? {
            Link::Facts(binding) => Ok((binding.cost, self.instance(binding, objects)?)),
            Link::Number(measure) => {
                Ok((measure.cost, self.world.compared(measure, self.act, objects, self.is_test)?))
            }
        }
    }

    pub fn cost(&self, objects: &[&Name]) -> Result<Cost, Unread> {
        self.link(objects).map(|link| match &*link {
            Link::Facts(binding) => binding.cost,
            Link::Number(measure) => measure.cost,
        })
    }

    fn link(&self, objects: &[&Name]) -> Result<Rc<Link<'a>>, Unread> {
        let sorts = objects.iter().map(|object| self.world.names.sort(object)).collect();
        self.links.borrow_mut().entry(sorts).or_insert_with(|| self.search(objects).map(Rc::new)).clone()
    }

    fn search(&self, objects: &[&Name]) -> Result<Link<'a>, Unread> {
        let mut found = Vec::new();
        for fit in &self.fits {
            let placings = self.world.placings(&fit.frame.params, objects);
            found.extend(placings.into_iter().filter_map(|places| self.bind(fit, places)));
        }
        found.sort_by_key(|binding| (binding.cost, binding.frame.source));
        let predicates = |binding: &Binding<'a>| {
            Vec::from_iter(binding.literals.iter().map(|(it, set)| (&it.predicate, *set)))
        };
        if let [best, next, ..] = &found[..]
            && (best.cost, best.frame.source) == (next.cost, next.frame.source)
            && predicates(best) != predicates(next)
        {
            return Err(format!("it may refer to `{}` or `{}`", best.frame.name, next.frame.name).into());
        }
        match (found.into_iter().next(), self.world.measure(self.act, objects, self.is_test)) {
            (Some(binding), Ok(measure)) if measure.cost < binding.cost => Ok(Link::Number(measure)),
            (Some(binding), _) => Ok(Link::Facts(binding)),
            (None, Ok(measure)) => Ok(Link::Number(measure)),
            (None, Err(why)) if self.act.amount.is_some() => Err(why),
            (None, Err(_)) => Err("no action of this world does that".into()),
        }
    }

    fn bind(&self, fit: &Fit<'a>, places: Vec<usize>) -> Option<Binding<'a>> {
        let (frame, vocabulary) = (fit.frame, self.world.vocabulary);
        let takes_robots =
            |at: &usize| vocabulary.values(&frame.params[*at]).all(|it| self.world.is_robot(it));
        let mut free = (0..frame.params.len()).filter(|at| !places.contains(at));
        let actor = if frame.is_action { free.next().filter(|at| *at == 0) } else { free.find(takes_robots) };
        let (literals, open) = self.asked_for(fit, &places, actor)?;
        let is_possible = |(atom, set): &(&Atom, bool)| achievable(&vocabulary.domain, &atom.predicate, *set);
        let ends = literals.iter().all(|(_, set)| !set);
        let arguments = &self.act.arguments;
        let is_swapped = !places.is_sorted();
        let is_ordered = frame.is_place() || frame.source == Source::Phrase;
        // In "bring me the mug", the mug is what moves.
        let is_dative = frame.is_place() && arguments.iter().all(|argument| argument.role == "arg");
        let is_reversible =
            frame.source == Source::Relation && !(takes_robots(&0) && self.act.has("moves_itself"));
        // To go to a tote is not to hold it.
        let holds =
            frame.source == Source::Relation && !vocabulary.is_robots_value(&frame.name) && takes_robots(&0);
        let is_misordered = if is_swapped { is_ordered && !is_dative && !is_reversible } else { holds };
        let has_described_receiver = is_dative && {
            let receiver = &arguments[usize::from(!is_swapped)].group;
            receiver.is_described && receiver.count != Count::First
        };
        let lacks_object = (0..frame.required).any(|at| !places.contains(&at) && Some(at) != actor)
            || places.is_empty()
                && literals.iter().any(|(atom, _)| !atom.args.is_empty())
                && (open > 0 || actor.is_some());
        let is_impossible = !self.is_test && !literals.iter().all(is_possible);
        if is_impossible
            || is_misordered
            || has_described_receiver
            || lacks_object
            || self.has_stray_role(frame, ends)
        {
            return None;
        }
        let is_static = !literals.iter().all(is_possible) && frame.is_place();
        let cost = fit.cost
            + open * if ends || self.is_test { 2 } else { 6 }
            + Cost::from(ends && frame.is_action)
            + Cost::from(is_swapped)
            + Cost::from(is_static)
            + 4 * Cost::from(is_dative && !is_swapped && !self.is_test);
        Some(Binding { frame, places, actor, literals, cost })
    }

    /// Whether the act has a phrase that no parameter of a frame stands for. `ends`: the frame only makes facts false.
    fn has_stray_role(&self, frame: &Frame, ends: bool) -> bool {
        let has = |role: &str| self.act.arguments.iter().any(|argument| argument.role == role);
        let takes_from =
            ends || frame.source == Source::Comment || frame.words.iter().any(|word| word.text == "from");
        let begins_with_tool = self.act.arguments.first().is_some_and(|it| it.role == "with");
        ["via", "near", "between", "is"].into_iter().any(has)
            || !self.is_test && (has("from") && !takes_from || begins_with_tool)
    }

    /// An action is asked for because of its effects on what is named, not for its bookkeeping. Also gives the number of
    /// their parameters that are left open.
    fn asked_for(
        &self,
        fit: &Fit<'a>,
        places: &[usize],
        actor: Option<usize>,
    ) -> Option<(Vec<(&'a Atom, bool)>, Cost)> {
        let frame = fit.frame;
        let uses =
            |atom: &Atom, at: &usize| atom.args.contains(&Term::Variable(frame.params[*at].name.clone()));
        let is_open = |at: &usize| !places.contains(at) && Some(*at) != actor;
        let open =
            |atom: &Atom| (0..frame.params.len()).filter(|at| is_open(at) && uses(atom, at)).count() as Cost;
        // Of the words of `ride-lift`, only the verb singles out an add effect.
        let is_named = |atom: &Atom, set: bool| {
            let own = self.world.words_of(&atom.predicate);
            let keys = frame.keys.iter().take(if set { 1 } else { usize::MAX });
            keys.into_iter().any(|key| own.iter().any(|word| key.agreement(word).is_some()))
        };
        // "Unload" asks for the end of a relation, wherever the object is then.
        let undoes = frame.is_action
            && frame.words.first().is_some_and(|verb| verb.text.starts_with("un") || verb.is_a("remove"));
        let counts = |(atom, set): &&(Atom, bool)| {
            !(undoes && *set && (open(atom) > 0 || atom.args.len() > places.len()))
        };
        let effects = || frame.literals.iter().filter(counts);
        // "Inspect tote 1 at bay 2" must not come out as the delete effect that happens to have both.
        let adds = effects().any(|(atom, set)| *set && places.first().is_some_and(|at| uses(atom, at)));
        let covers = |(atom, set): &&(Atom, bool)| {
            places.iter().all(|at| uses(atom, at)) && (*set || !adds || is_named(atom, false))
        };
        let rank = |(atom, set): &(Atom, bool)| {
            let is_bookkeeping = achievable(&self.world.vocabulary.domain, &atom.predicate, !set);
            (!is_named(atom, *set), !set, open(atom), is_bookkeeping)
        };
        let best = effects().filter(covers).map(rank).min()?;
        let chosen = effects().filter(covers).filter(|literal| rank(literal) == best);
        // That a repair uses up the fuse in the robot's hand does not make "repair the fuse" ask for an empty hand.
        let lets_go = frame.words.first().is_some_and(|verb| verb.is_a("move") || verb.is("release"));
        let is_used_up = |(atom, set): &(Atom, bool)| {
            !set && !is_named(atom, false) && actor.is_some_and(|actor| uses(atom, &actor))
        };
        if frame.is_action && !undoes && !lets_go && chosen.clone().all(is_used_up) {
            return None;
        }
        Some((chosen.map(|(atom, set)| (atom, *set == fit.wanted)).collect(), best.2))
    }

    fn instance(&self, binding: &Binding<'_>, objects: &[&Name]) -> Result<Condition, Unread> {
        let params = &binding.frame.params;
        let mut parts = Vec::new();
        for &(atom, set) in &binding.literals {
            let mut atom = atom.clone();
            let mut variables = Vec::new();
            for term in &mut atom.args {
                let Term::Variable(name) = &*term else { continue };
                let Some(at) = params.iter().position(|param| param.name == *name) else { continue };
                let named = binding.places.iter().position(|place| *place == at).map(|at| objects[at]);
                let robot = self.act.sole_robot().filter(|robot| {
                    binding.actor == Some(at) && self.world.vocabulary.fits(robot, &params[at])
                });
                match named
                    .or(robot.filter(|_| set))
                    .or_else(|| only(self.world.vocabulary.values(&params[at])))
                {
                    Some(object) => *term = Term::Constant(object.clone()),
                    // Any robot will do, but any other object would be a guess.
                    None if set
                        && !self.is_test
                        && binding.actor != Some(at)
                        && binding.frame.source != Source::Phrase =>
                    {
                        let kind = params[at].types.first().map_or("object", Name::as_str);
                        return Err(format!("say which {kind}").into());
                    }
                    None => variables.push(params[at].clone()),
                }
            }
            parts.push(match (set, variables.is_empty()) {
                (true, true) => Condition::Atom(atom),
                (true, false) => Condition::Exists(variables, Box::new(Condition::Atom(atom))),
                (false, true) => Condition::Not(Box::new(Condition::Atom(atom))),
                (false, false) => match self.holding(&atom) {
                    Some(atom) => Condition::Not(Box::new(Condition::Atom(atom))),
                    None if self.is_test => Condition::Forall(
                        variables,
                        Box::new(Condition::Not(Box::new(Condition::Atom(atom)))),
                    ),
                    None => {
                        return Err(format!(
                            "I cannot tell which `{}` fact should become false",
                            atom.predicate
                        )
                        .into());
                    }
                },
            });
        }
        Ok(all(parts))
    }

    /// The one instance of an atom that holds now.
    fn holding(&self, atom: &Atom) -> Option<Atom> {
        let all = self
            .world
            .facts_of(&atom.predicate)
            .map(|fact| Vec::from_iter(fact.args.iter().cloned().map(Term::Constant)));
        let agrees = |(term, own): (&Term, &Term)| term == own || matches!(own, Term::Variable(_));
        Some(Atom { args: only(all.filter(|args| args.iter().zip(&atom.args).all(agrees)))?, ..atom.clone() })
    }
}

/// Whether a clause only moves something, or says where it is to be. No unknown verb does.
fn fit_place<'a>(world: &World<'_>, frame: &'a Frame, act: &Act, said: &[Word]) -> Option<Fit<'a>> {
    let [theme, place] = &act.arguments[..] else { return None };
    let has = |class: &str| said.iter().any(|word| word.is_a(class));
    let is_robot = theme.group.objects.iter().all(|it| world.is_robot(it));
    let mut cost = 1;
    let mut has_vehicle = false;
    for word in said.iter().filter(|word| !word.is_a("particle")) {
        let is_verb_of = |other: &&Frame| other.keys.first().is_some_and(|key| key.stem == word.stem);
        let actions =
            Vec::from_iter(world.frames.iter().filter(|it| it.is_action || it.is_place()).filter(is_verb_of));
        let takes_hold = |action: &&Frame| {
            let moves =
                |atom: &Atom| world.frames.iter().any(|it| it.is_place() && it.name == atom.predicate);
            action.literals.iter().any(|(atom, set)| *set && moves(atom))
        };
        let is_moving = word.is_a("move")
            || word.is_a("halt") && act.has("moves_itself")
            || word.is_a("remove") && place.role == "from";
        // "Take the lift to lobby 2"
        let rides = |other: &Frame| {
            other.is_action
                && other.keys.iter().skip(1).any(|key| key.agreement(word) == Some(true))
                && takes_hold(&other)
        };
        if act.has("moves_itself") && said[0].is_a("board") && world.frames.iter().any(rides) {
            has_vehicle = true;
            continue;
        }
        cost += match (actions.iter().any(takes_hold), is_moving, place.role) {
            (true, true, _) => 0,
            (true, false, "to") => 1,
            (false, true, _) if actions.is_empty() || has("light") || is_robot => 0,
            (false, true, "to") => 2,
            _ => return None,
        };
    }
    let is_off = said.iter().any(|word| word.text == "off");
    // "Take the camera off the telescope"
    if place.role == "from" || is_off && place.role == "arg" {
        return (frame.source == Source::Relation && (has("move") || has("remove"))).then_some(Fit {
            frame,
            cost: cost + 3,
            wanted: false,
        });
    }
    let describes = has("transport") && theme.group.is_described && theme.group.count != Count::First;
    let is_directed = match place.role {
        "to" => true,
        "in" => !describes || said.iter().any(|word| word.is("load unload")),
        "arg" => has("carry") || has("light") || has("transport"),
        _ => false,
    };
    let lacks_load = act.has("moves_itself") && has("carry") && !act.is_negated && !has_vehicle;
    let is_stray = said.iter().any(|word| word.is("off on")) && !has("move");
    cost += Cost::from(place.role == "arg") + Cost::from(frame.keys.iter().any(|key| !key.is_a("location")));
    (theme.role == "arg" && is_directed && !lacks_load && !is_stray).then_some(Fit {
        frame,
        cost,
        wanted: true,
    })
}
