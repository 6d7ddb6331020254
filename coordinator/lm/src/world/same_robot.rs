//! Which robot is meant by a clause that only says where to go. It is applied to the steps of every reader.
//!
//! Such a clause is about the robot that has done the work before it, and a verb such as "fly" leaves only the robots
//! that have this action. A *step* here is a sub-goal, and a *trip* is a goal that wants a robot at a place.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Action, Atom, Condition, GroundAtom, Term, TypedName};
use lamma_pddl::{Name, all, any, ground, substitute};

use super::effects::{is_feasible, is_static, literals, mentions};
use super::meaning::{MOST_GOALS, Step};
use super::sequence::waits_for;
use super::vocabulary::Vocabulary;
use super::words::{Word, words};

/// Words that may stand before the verb of a clause without naming a robot.
const OPENERS: &str =
    ", and then finally lastly afterwards after that next now please also just you should must";
/// Words with which a destination begins.
const DIRECTIONS: &str = "to into onto in at on back home over up down across towards toward through via straight round around along out";
/// Verbs that say nothing of how a robot travels, even where an action has their name.
const GENERAL_VERBS: &str = "go move travel navigate return come head get proceed";

/// Whose goal it is if it has one of these variables. The coordinator replaces the variable with the robots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Follows {
    /// `?same-robot`: the robots that have done the sub-goals directly before it.
    LastWork,
    /// `?earlier-robot`: those that have done any sub-goal before it.
    AllWork,
}

impl Follows {
    /// What the first variable of a goal's `exists` says.
    pub fn of(goal: &Condition) -> Option<Follows> {
        let Condition::Exists(variables, _) = goal else { return None };
        let first = variables.first()?;
        [Follows::LastWork, Follows::AllWork].into_iter().find(|it| first.name == it.variable())
    }

    fn variable(self) -> &'static str {
        match self {
            Follows::LastWork => "same-robot",
            Follows::AllWork => "earlier-robot",
        }
    }

    /// A goal of the form `(exists (?robot) atom)` with this variable in the place of its own.
    pub fn in_goal(self, goal: &Condition) -> Option<Condition> {
        let Condition::Exists(variables, body) = goal else { return None };
        let ([variable], Condition::Atom(atom)) = (&variables[..], &**body) else { return None };
        let own = TypedName { name: Name::new(self.variable()), ..variable.clone() };
        let atom = replaced(atom, &Term::Variable(variable.name.clone()), &Term::Variable(own.name.clone()));
        Some(Condition::Exists(vec![own], Box::new(Condition::Atom(atom))))
    }
}

fn replaced(atom: &Atom, old: &Term, new: &Term) -> Atom {
    let args = atom.args.iter().map(|arg| if arg == old { new } else { arg }.clone());
    Atom { predicate: atom.predicate.clone(), args: args.collect() }
}

/// Whether a clause says "the same robot" before it says where to go.
pub(super) fn says_same(clause: &str) -> bool {
    words(clause).iter().take_while(|word| !word.is(DIRECTIONS)).any(|word| word.is("same"))
}

/// Whether the words of a trip leave open who goes: "return to the dock", but not "send a robot to the dock".
pub fn has_no_subject(clause: &str) -> bool {
    let said = words(clause);
    let mut rest = said.iter().skip_while(|word| word.is(OPENERS));
    let Some(verb) = rest.next() else { return false };
    let takes_place = verb.is_a("enter") || verb.is_form_of("patrol revisit");
    let is_verb = verb.is_a("move") || verb.is_a("halt") || verb.is("stay");
    takes_place
        || verb.is(DIRECTIONS)
        || is_verb && rest.next().is_none_or(|it| it.is(DIRECTIONS))
        || says_same(clause)
}

/// For each robot that can meet a trip, the facts of which it needs one.
pub(super) type Trip = BTreeMap<Name, Vec<Atom>>;

/// A world, for the choice of its robots.
#[derive(Clone, Copy)]
pub(super) struct Robots<'a> {
    pub vocabulary: &'a Vocabulary,
    pub facts: &'a BTreeSet<GroundAtom>,
}

impl Robots<'_> {
    /// `None` if the goal is no trip.
    pub(crate) fn trip(&self, goal: &Condition) -> Option<Trip> {
        let mut trip = Trip::new();
        let is_small = self.vocabulary.objects.size(goal) <= 16 * MOST_GOALS;
        (is_small && self.add_cases(goal, &mut trip) && !trip.is_empty()).then_some(trip)
    }

    fn add_cases(&self, goal: &Condition, trip: &mut Trip) -> bool {
        let vocabulary = self.vocabulary;
        match goal {
            Condition::Exists(variables, body) => {
                vocabulary.objects.instances(variables, body).iter().all(|case| self.add_cases(case, trip))
            }
            Condition::Or(cases) => cases.iter().all(|case| self.add_cases(case, trip)),
            Condition::And(parts) => {
                let is_fixed = |part: &&Condition| match part {
                    Condition::Atom(atom) => is_static(&vocabulary.domain, &atom.predicate),
                    other => matches!(other, Condition::Equal(..)),
                };
                let (fixed, rest): (Vec<_>, Vec<_>) = parts.iter().partition(is_fixed);
                let [only] = rest[..] else { return false };
                !fixed.iter().all(|part| vocabulary.state(self.facts).holds(part))
                    || self.add_cases(only, trip)
            }
            Condition::Atom(atom) if vocabulary.is_position(&atom.predicate) => {
                let robot = atom.args.iter().find_map(|term| match term {
                    Term::Constant(object) if vocabulary.robots.contains(object) => Some(object),
                    _ => None,
                });
                robot.map(|robot| trip.entry(robot.clone()).or_default().push(atom.clone())).is_some()
            }
            _ => false,
        }
    }

    /// Applies both rules to the steps of an instruction. `named` has the objects that it names. `may_order` says whether a
    /// step may be put after the clause before it.
    pub(crate) fn assign(
        &self,
        steps: &mut [Step],
        named: &dyn Fn(&Name) -> bool,
        may_order: &dyn Fn(&Step) -> bool,
    ) {
        for at in 0..steps.len() {
            let able = self.selected_by_verb(&steps[at].text);
            let is_bare = has_no_subject(&steps[at].text) && Follows::of(&steps[at].goal).is_none();
            if able.is_none() && !is_bare {
                continue;
            }
            let Some(mut trip) = self.trip(&steps[at].goal) else {
                // "Fly the parcel to the hill"
                let step = &mut steps[at];
                if step.robots.is_empty() && !is_bare {
                    step.robots
                        .extend(able.into_iter().flatten().filter(|robot| self.may_reach(robot, &step.goal)));
                }
                continue;
            };
            let leaders = if is_bare { leaders(steps, at, may_order(&steps[at])) } else { Vec::new() };
            if let Some(guessed) = guessed_robot(steps, at, &leaders, &trip).filter(|robot| !named(robot)) {
                trip = self.for_anyone(&trip[&guessed], &guessed);
            }
            let count = trip.len();
            if let Some(able) = able.filter(|able| trip.keys().any(|robot| able.contains(robot))) {
                trip.retain(|robot, _| able.contains(robot));
            }
            // A robot that stands there at the start has not returned there.
            if count > 1 || !steps[at].lasting {
                for &leader in leaders.iter().rev() {
                    if !waits_for(steps, at, leader) {
                        steps[at].after.push(leader);
                    }
                }
                steps[at].after.sort_unstable();
            }
            let follows = self.keep_leaders_to(steps, &leaders, &trip, count > 1);
            let step = &mut steps[at];
            match follows.filter(|_| trip.len() > 1) {
                Some(follows) => {
                    let is_unchanged = trip.len() == count && self.trip(&step.goal).as_ref() == Some(&trip);
                    let renamed = follows.in_goal(&step.goal).filter(|_| is_unchanged);
                    step.goal = renamed.unwrap_or_else(|| self.for_follower(&trip, follows));
                    step.robots.clear();
                }
                None if trip.len() < count => {
                    step.goal = self.for_any_of(&trip);
                    step.robots = trip.keys().filter(|_| trip.len() == 1).cloned().collect();
                }
                None => {}
            }
        }
    }

    /// Leaves the leaders to the robots of a trip, where others could do them too: "inspect it, then fly back".
    fn keep_leaders_to(
        &self,
        steps: &mut [Step],
        leaders: &[usize],
        trip: &Trip,
        is_choice: bool,
    ) -> Option<Follows> {
        let mut follows = Follows::AllWork;
        for &leader in leaders {
            let step = &mut steps[leader];
            let own_trip = self.trip(&step.goal);
            let can = |robot: &&Name| match &own_trip {
                Some(own) => own.contains_key(*robot),
                None if !step.robots.is_empty() => step.robots.contains(robot),
                None => self.may_reach(robot, &step.goal),
            };
            let is_for_all = trip.len() == self.vocabulary.robots.len();
            let able = Vec::from_iter(self.vocabulary.robots.iter().filter(|_| !is_for_all).filter(can));
            let own = Vec::from_iter(able.iter().copied().filter(|robot| trip.contains_key(*robot)).cloned());
            if is_for_all || able.is_empty() || !own.is_empty() {
                follows = Follows::LastWork;
            }
            if is_choice && own_trip.is_none() && !own.is_empty() && own.len() < able.len() {
                step.robots = own;
            }
        }
        (!leaders.is_empty()).then_some(follows)
    }

    fn may_reach(&self, robot: &Name, goal: &Condition) -> bool {
        literals(goal).into_iter().all(|it| is_feasible(self.vocabulary, self.facts, it, Some(robot)))
    }

    /// The robots that have the move which a clause's verb names. `None` if that is all of them, or none.
    pub(super) fn selected_by_verb(&self, clause: &str) -> Option<BTreeSet<Name>> {
        let vocabulary = self.vocabulary;
        let verb = words(clause).into_iter().find(|word| !word.is(OPENERS))?;
        let is_named = |action: &&Action| {
            vocabulary.is_move(&action.name)
                && words(action.name.as_str()).first().is_some_and(|own: &Word| own.stem == verb.stem)
        };
        let moves = Vec::from_iter(vocabulary.domain.actions.iter().filter(is_named));
        let able = vocabulary.robots.iter().filter(|robot| moves.iter().any(|it| self.has_action(robot, it)));
        let able = BTreeSet::from_iter(able.cloned());
        (!verb.is_form_of(GENERAL_VERBS) && (1..vocabulary.robots.len()).contains(&able.len()))
            .then_some(able)
    }

    /// Whether a robot has an action by its type, its own domain and fixed facts such as `(can-fly ?robot)`.
    fn has_action(&self, robot: &Name, action: &Action) -> bool {
        let vocabulary = self.vocabulary;
        let Some(actor) = action.params.first() else { return false };
        let precondition = substitute(&action.precondition, &actor.name, robot);
        let may_hold = |(atom, set): (&Atom, bool)| {
            let fact =
                ground(&atom.predicate, &atom.args).filter(|it| is_static(&vocabulary.domain, &it.predicate));
            fact.is_none_or(|fact| self.facts.contains(&fact) == set)
        };
        vocabulary.fits(robot, actor)
            && vocabulary.can(robot, &action.name)
            && literals(&precondition).into_iter().all(may_hold)
    }

    /// The trip of one robot as a trip of any robot that can be in its facts.
    fn for_anyone(&self, atoms: &[Atom], sample: &Name) -> Trip {
        let (vocabulary, old) = (self.vocabulary, Term::Constant(sample.clone()));
        let fits = |robot: &&Name| {
            atoms
                .iter()
                .all(|atom| self.parameter_of(atom, &old).is_some_and(|it| vocabulary.fits(robot, it)))
        };
        let own = |robot: &Name| {
            atoms.iter().map(|it| replaced(it, &old, &Term::Constant(robot.clone()))).collect()
        };
        vocabulary.robots.iter().filter(fits).map(|robot| (robot.clone(), own(robot))).collect()
    }

    fn parameter_of(&self, atom: &Atom, argument: &Term) -> Option<&TypedName> {
        let predicate = self.vocabulary.domain.predicates.iter().find(|it| it.name == atom.predicate)?;
        predicate.params.get(atom.args.iter().position(|arg| arg == argument)?)
    }

    /// The trip as an `exists`, if its robots are a whole type and have the same places.
    fn over_type(&self, trip: &Trip, variable: Option<&str>) -> Option<Condition> {
        let (vocabulary, (first, atoms)) = (self.vocabulary, trip.first_key_value()?);
        let declared = self.parameter_of(atoms.first()?, &Term::Constant(first.clone()))?;
        let name = variable.map_or_else(|| declared.name.clone(), Name::new);
        let open = |robot: &Name, atoms: &[Atom]| {
            let (old, new) = (Term::Constant(robot.clone()), Term::Variable(name.clone()));
            any(atoms.iter().map(|atom| Condition::Atom(replaced(atom, &old, &new))))
        };
        let body = open(first, atoms);
        let kinds = vocabulary.objects.types.get(first).filter(|_| !vocabulary.domain.types.is_empty())?;
        let mut variables = kinds.iter().map(|kind| TypedName::new(name.clone(), kind.clone()));
        let variable =
            variables.find(|it| BTreeSet::from_iter(vocabulary.values(it)).into_iter().eq(trip.keys()))?;
        let is_uniform = trip.iter().all(|(robot, atoms)| open(robot, atoms) == body);
        is_uniform.then(|| Condition::Exists(vec![variable], Box::new(body)))
    }

    fn for_any_of(&self, trip: &Trip) -> Condition {
        let listed = || any(trip.values().flatten().cloned().map(Condition::Atom));
        self.over_type(trip, None).filter(|_| trip.len() > 1).unwrap_or_else(listed)
    }

    fn for_follower(&self, trip: &Trip, follows: Follows) -> Condition {
        self.over_type(trip, Some(follows.variable())).unwrap_or_else(|| {
            let mut variable = TypedName::new(follows.variable(), "object");
            let case = |(robot, atoms): (&Name, &Vec<Atom>)| {
                let is_it = Condition::Equal(
                    Term::Variable(Name::new(follows.variable())),
                    Term::Constant(robot.clone()),
                );
                all([is_it, any(atoms.iter().cloned().map(Condition::Atom))])
            };
            let declared = trip
                .iter()
                .find_map(|(robot, atoms)| self.parameter_of(atoms.first()?, &Term::Constant(robot.clone())));
            if let Some(declared) = declared.filter(|_| !self.vocabulary.domain.types.is_empty()) {
                variable.types.clone_from(&declared.types);
            }
            Condition::Exists(vec![variable], Box::new(any(trip.iter().map(case))))
        })
    }
}

/// The steps whose robot a trip without a subject is about: the stop before it on a route, or else the clause before it.
fn leaders(steps: &[Step], at: usize, may_order: bool) -> Vec<usize> {
    let Some(previous) = at.checked_sub(1) else { return Vec::new() };
    let step = &steps[at];
    if !may_order || steps[previous].text == step.text {
        return step.after.clone();
    }
    let clause = (0..at).rev().take_while(|&earlier| steps[earlier].text == steps[previous].text);
    Vec::from_iter(clause).into_iter().rev().collect()
}

/// The one robot of a trip, if nothing that it follows is for this robot alone. A chat model has then guessed it, or the
/// grammar has taken it as a sample.
fn guessed_robot(steps: &[Step], at: usize, leaders: &[usize], trip: &Trip) -> Option<Name> {
    let robot = trip.keys().next().filter(|_| trip.len() == 1 && !leaders.is_empty())?;
    let is_its_own = |step: &Step| step.robots == [robot.clone()] || mentions(&step.goal, robot);
    let is_one_of_several = |(other, step): (usize, &Step)| other != at && step.text == steps[at].text;
    let is_meant = steps[..at].iter().any(is_its_own) || steps.iter().enumerate().any(is_one_of_several);
    (!is_meant).then(|| robot.clone())
}
