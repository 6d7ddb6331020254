//! What a mission demands of the steps that work on a sub-goal, as further preconditions:
//!
//! - The work does not begin before its earliest time.
//! - In a task with durations, a load is not picked up before the sub-goals that its delivery follows.
//! - A robot that is named for a crew's work takes one of the crew's seats.
//!
//! Like the hints of constraints, guards may exclude valid plans, so no proof rests on them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_bidding::schema::{atoms, effects};
use lamma_pddl::ast::{Action, Atom, Condition, Domain, Effect, GroundAtom, Signature, Term};
use lamma_pddl::{Name, Objects, TimedLiteral, Timing, all, any};
use lamma_roles::{Role, Roles};
use lamma_schedule::Matching;

use super::model::Model;
use super::prerequisites::is_possible;
use super::request::Request;
use crate::mission::bans::Ban;
use crate::mission::understand::Subgoal;

/// The values that some parameters of an action have, by their positions.
type Binding = Vec<Option<Name>>;

#[derive(Clone, Default)]
pub(crate) struct Guards {
    /// By action.
    required: Vec<(Name, Condition)>,
    /// Those that give way if no plan keeps them.
    preferred: Vec<(Name, Condition)>,
    /// Those of the preferred ones that seat every one of several named robots. Without them, one would be left out.
    firm: Vec<(Name, Condition)>,
    /// The facts that say that an earliest time has come.
    releases: BTreeMap<Name, f64>,
    /// By sub-goal: the members that are named for its crew.
    pub crews: BTreeMap<usize, BTreeSet<usize>>,
    /// The loads that wait for earlier sub-goals.
    pub loads: BTreeSet<Name>,
}

impl Guards {
    pub fn of(request: &Request) -> Self {
        let mut guards = Guards::default();
        let earliest = Vec::from_iter(request.bans.iter().filter_map(Ban::earliest));
        let has_order = request.subgoals.iter().any(|subgoal| !subgoal.after.is_empty());
        if !request.timing.durative.is_empty() && (has_order || !earliest.is_empty()) {
            let roles = Roles::of(&request.team.domain);
            for (time, goal) in earliest.into_iter().filter(|(time, _)| *time > request.now) {
                guards.delay(request, &roles, goal, time);
            }
            guards.order_loading(request, &roles);
        }
        if may_name_a_crew(request)
            && let Ok(model) = Model::new(request)
        {
            for (index, subgoal) in request.subgoals.iter().enumerate() {
                guards.seat(request, &model, index, subgoal);
            }
        }
        guards
    }

    pub fn is_empty(&self) -> bool {
        self.required.is_empty() && self.preferred.is_empty()
    }

    /// Those that never give way. `None` if there are no others.
    pub fn relaxed(&self) -> Option<Guards> {
        let (required, releases) = ([&self.required[..], &self.firm].concat(), self.releases.clone());
        (!self.preferred.is_empty()).then_some(Guards { required, releases, ..Guards::default() })
    }

    /// Adds the guards to a request's actions, and returns its new domain.
    pub(super) fn add_to(&self, request: &mut Request) -> Domain {
        let (mut domain, mut timing) = (Domain::clone(&request.team.domain), Timing::clone(&request.timing));
        let added = |action: &Name| {
            let own = self.required.iter().chain(&self.preferred).filter(|(name, _)| name == action);
            Vec::from_iter(own.map(|(_, condition)| condition.clone()))
        };
        let extend = |condition: &mut Condition, added: Vec<Condition>| {
            *condition = Condition::And(condition.conjuncts().into_iter().cloned().chain(added).collect());
        };
        for action in &mut domain.actions {
            extend(&mut action.precondition, added(&action.name));
        }
        for action in &mut timing.durative {
            extend(&mut action.at_start, added(&action.name));
        }
        for (name, &time) in &self.releases {
            domain.predicates.push(Signature { name: name.clone(), params: Vec::new(), private_to: None });
            let atom = GroundAtom { predicate: name.clone(), args: Vec::new() };
            timing.literals.push(TimedLiteral { time, atom, holds: true });
        }
        // The other seats are open to all.
        for &subgoal in self.crews.keys() {
            request.subgoals[subgoal].meant_for.clear();
            request.subgoals[subgoal].advice.clear();
        }
        request.timing = Arc::new(timing);
        domain
    }

    fn delay(&mut self, request: &Request, roles: &Roles, goal: &Condition, time: f64) {
        let predicate = Name::new(format!("time-{time}-has-come").replace('.', "_"));
        let released = Condition::Atom(Atom { predicate: predicate.clone(), args: Vec::new() });
        self.releases.insert(predicate, time);
        for (atom, holds) in literals(goal) {
            for action in &request.team.domain.actions {
                let loading = load(roles, atom, request).map(|load| picking_up(action, roles, load));
                for binding in achieving(action, atom, holds).into_iter().chain(loading.unwrap_or_default()) {
                    self.required.push(guard(action, &binding, released.clone()));
                }
            }
        }
    }

    /// A load that an earlier sub-goal is about may have to be moved for that.
    fn order_loading(&mut self, request: &Request, roles: &Roles) {
        let mut mentioned = BTreeSet::new();
        for subgoal in &request.subgoals {
            for (atom, _) in literals(&subgoal.goal).into_iter().filter(|(_, holds)| *holds) {
                let Some(load) = load(roles, atom, request).filter(|it| !mentioned.contains(it)) else {
                    continue;
                };
                // Only what lasts is sure to hold when the load is picked up.
                let earlier = subgoal.after.iter().filter_map(|&at| request.subgoals.get(at));
                let lasting = earlier.filter(|it| it.lasting).map(|it| &it.goal);
                let awaited = all(lasting.filter(|goal| is_about_work(goal, request)).cloned());
                for action in request.team.domain.actions.iter().filter(|_| awaited != Condition::TRUE) {
                    for binding in picking_up(action, roles, load) {
                        self.preferred.push(guard(action, &binding, awaited.clone()));
                        self.loads.insert(load.clone());
                    }
                }
            }
            mentioned.extend(atoms(&subgoal.goal).flat_map(|atom| &atom.args).filter_map(constant));
        }
    }

    /// Keeps as many seats as possible to the named robots, if only crews can reach the sub-goal.
    fn seat(&mut self, request: &Request, model: &Model, index: usize, subgoal: &Subgoal) {
        let is_named = |member: &usize| model.team.members[*member].is_one_of(&subgoal.meant_for);
        let named = Vec::from_iter(request.available.iter().copied().filter(is_named));
        let ([(atom, holds)], false) = (&literals(&subgoal.goal)[..], named.is_empty()) else { return };
        let (mut guards, mut seats_all) = (Vec::new(), named.len() > 1);
        for action in &model.team.domain.actions {
            for binding in achieving(action, atom, *holds) {
                let mut seats = model.seats(action);
                if seats.len() < 2 {
                    return;
                }
                let able = |seat: usize, among: &[usize]| {
                    let can_sit = |member: &usize| {
                        let mut binding = binding.clone();
                        binding[seat] = Some(model.name(*member).clone());
                        (seat > 0 || model.team.members[*member].can(&action.name))
                            && is_possible(model, action, &binding)
                    };
                    Vec::from_iter(among.iter().copied().filter(can_sit))
                };
                // A robot with several skills takes the seat that the fewest others can.
                seats.sort_by_cached_key(|&seat| able(seat, &request.available).len());
                let options = Vec::from_iter(seats.iter().map(|&seat| able(seat, &named)));
                let mut matching = Matching::default();
                matching.reset(seats.len(), model.team.members.len());
                let robots_for = |at: usize| options[at].iter().copied();
                let filled = Vec::from_iter((0..seats.len()).filter(|&at| matching.fill(at, &robots_for)));
                if filled.is_empty() {
                    return;
                }
                seats_all &= filled.len() == named.len();
                // Where one robot may take several seats, each named robot is given its own.
                let is_pinned = seats_all && !has_distinct_parameters(action);
                for at in filled {
                    let own = matching.option(at).filter(|_| is_pinned);
                    let robots = own.map_or(&options[at][..], |own| &options[at][own..=own]);
                    let robots = robots.iter().map(|&it| equal(action, seats[at], model.name(it)));
                    guards.push(guard(action, &binding, any(robots)));
                }
            }
        }
        if !guards.is_empty() {
            self.firm.extend(guards.iter().filter(|_| seats_all).cloned());
            self.preferred.extend(guards);
            self.crews.insert(index, named.into_iter().collect());
        }
    }
}

fn has_distinct_parameters(action: &Action) -> bool {
    let is_equality = |it: &Condition| matches!(it, Condition::Equal(Term::Variable(_), Term::Variable(_)));
    action
        .precondition
        .conjuncts()
        .into_iter()
        .any(|it| matches!(it, Condition::Not(inner) if is_equality(inner)))
}

/// A quick test by types, which spares most requests a model of their own.
fn may_name_a_crew(request: &Request) -> bool {
    let mut named = request.subgoals.iter().filter(|it| !it.meant_for.is_empty()).peekable();
    if request.ma_pddl || named.peek().is_none() {
        return false;
    }
    let team = &request.team;
    let members = BTreeSet::from_iter(team.members.iter().map(|member| &member.name));
    let declared = team.objects.iter().chain(&team.domain.constants);
    let robots = Objects::new(&team.domain.types, declared.filter(|it| members.contains(&it.name)));
    let has_partner =
        |action: &&Action| action.params.iter().skip(1).any(|param| robots.values(param).next().is_some());
    let joint = Vec::from_iter(team.domain.actions.iter().filter(has_partner));
    let mut wanted = named.flat_map(|subgoal| literals(&subgoal.goal));
    wanted.any(|(atom, holds)| joint.iter().any(|action| !achieving(action, atom, holds).is_empty()))
}

/// The literals that a goal requires, with its variables left free.
fn literals(goal: &Condition) -> Vec<(&Atom, bool)> {
    match goal {
        Condition::And(parts) => parts.iter().flat_map(literals).collect(),
        Condition::Exists(_, inner) => literals(inner),
        Condition::Atom(atom) => vec![(atom, true)],
        Condition::Not(inner) => atoms(inner).map(|atom| (atom, false)).collect(),
        _ => Vec::new(),
    }
}

fn constant(term: &Term) -> Option<&Name> {
    if let Term::Constant(object) = term { Some(object) } else { None }
}

/// Whether a goal is one fact about no robot.
fn is_about_work(goal: &Condition, request: &Request) -> bool {
    let is_object = |term: &Term| constant(term).is_some_and(|it| request.team.member(it).is_none());
    matches!(goal, Condition::Atom(atom) if atom.args.iter().all(is_object))
}

/// The load that an atom is the place of.
fn load<'a>(roles: &Roles, atom: &'a Atom, request: &Request) -> Option<&'a Name> {
    let subject = constant(atom.args.get(roles.subject(&atom.predicate, &Role::Lying)?)?)?;
    request.team.member(subject).is_none().then_some(subject)
}

/// The instances of an action in which these terms stand for these objects. `None` if there are none.
fn bind<'a>(action: &Action, pairs: impl Iterator<Item = (&'a Term, &'a Name)>) -> Option<Binding> {
    let mut binding = vec![None; action.params.len()];
    for (term, object) in pairs {
        match term {
            Term::Constant(own) => (own == object).then_some(())?,
            Term::Variable(variable) => {
                if let Some(at) = action.params.iter().position(|param| param.name == *variable) {
                    binding[at] = Some(object.clone());
                }
            }
        }
    }
    Some(binding)
}

fn achieving(action: &Action, wanted: &Atom, holds: bool) -> Vec<Binding> {
    let mut all = Vec::new();
    for effect in effects(&action.effect) {
        if let (Effect::Add(atom), true) | (Effect::Delete(atom), false) = (effect, holds)
            && atom.predicate == wanted.predicate
        {
            let pairs = atom.args.iter().zip(&wanted.args);
            all.extend(bind(action, pairs.filter_map(|(own, term)| Some((own, constant(term)?)))));
        }
    }
    all
}

fn picking_up(action: &Action, roles: &Roles, load: &Name) -> Vec<Binding> {
    let mut all = Vec::new();
    for effect in effects(&action.effect) {
        if let Effect::Delete(atom) = effect
            && let Some(subject) = roles.subject(&atom.predicate, &Role::Lying)
        {
            let binding = bind(action, [(&atom.args[subject], load)].into_iter());
            // One predicate may give the places of robots too, and the first parameter is a robot.
            all.extend(binding.filter(|it| it.first() == Some(&None) && it.iter().any(Option::is_some)));
        }
    }
    all
}

fn equal(action: &Action, position: usize, object: &Name) -> Condition {
    Condition::Equal(Term::Variable(action.params[position].name.clone()), Term::Constant(object.clone()))
}

/// The precondition that a condition holds for these instances. It has the form of a site's `after`, which the scheduler
/// and the bidders know.
fn guard(action: &Action, binding: &Binding, condition: Condition) -> (Name, Condition) {
    let tests = binding.iter().enumerate().filter_map(|(at, it)| Some(equal(action, at, it.as_ref()?)));
    let guarded = match all(tests) {
        test if test == Condition::TRUE => condition,
        test => Condition::Imply(Box::new(test), Box::new(condition)),
    };
    (action.name.clone(), guarded)
}
