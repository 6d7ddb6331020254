//! The short plan around a refill. The planner finds it in the robot's own domain, cut down to the docking actions and to
//! the objects at the charger.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::Name;
use lamma_pddl::ast::{
    Action, Atom, Condition, Decimal, Domain, Effect, GroundAtom, Init, Problem, Signature, Term,
};
use lamma_planner::{
    GroundAct, GroundAction, Limits, Literal, Outcome, SearchOptions, WorldState, ground, solve,
};

use crate::actions::{atoms, objects_in, symbols};
use crate::roles::Roles;
use crate::world::{Robot, World, anonymous, personal, requirements};

/// The action, and the fact, that say that the robot could drive off.
const FREE: &str = "lamma-free-to-move";
/// A plan has a handful of steps.
const EXPANSIONS: u64 = 2_000;
/// Objects belong to a charger if so many facts lead to them, as from a place to its station and on to a socket.
const HOPS: usize = 2;
/// A battery's level that no docking uses up.
const PLENTY: f64 = 1e6;

/// The steps around a refill, with any robot of the kind as their actor. Without docking there are none.
#[derive(Clone, Debug, Default)]
pub struct Dock {
    /// Those that make the refill possible.
    pub before: Vec<GroundAct>,
    /// Those that free the robot and the station again.
    pub after: Vec<GroundAct>,
    /// The anonymous literals about the robot that `before` brings about.
    pub(crate) engaged: Vec<Literal>,
}

/// Plans for the refills of one robot.
pub(crate) struct Docks<'a> {
    world: &'a World<'a>,
    roles: &'a Roles,
    robot: &'a Robot,
    /// The facts and numbers that docking reads or changes, static ones included.
    state: WorldState,
}

impl<'a> Docks<'a> {
    pub fn new(world: &'a World<'a>, roles: &'a Roles, robot: &'a Robot) -> Self {
        let actions = roles.docking.actions.iter().filter_map(|name| world.action(name));
        let mut used = BTreeSet::from_iter(actions.flat_map(symbols));
        let mut state = WorldState::default();
        if !used.is_empty() {
            used.extend(roles.docking.predicates.iter().chain(roles.positions.keys()));
            for part in [world.statics.state, world.state] {
                state.facts.extend(part.facts.iter().filter(|fact| used.contains(&fact.predicate)).cloned());
                for (term, value) in part.values.iter().filter(|(term, _)| used.contains(&term.predicate)) {
                    let level = roles.batteries.get(&term.predicate).map_or(*value, |sign| sign * PLENTY);
                    state.values.insert(term.clone(), level);
                }
            }
        }
        Docks { world, roles, robot, state }
    }

    /// The steps around a refill at a place, given as an anonymous fact. They are those for a station that nobody uses.
    pub fn around(&self, refill: &GroundAction, place: Option<&GroundAtom>) -> Option<Dock> {
        let (name, docking) = (&self.robot.name, &self.roles.docking);
        let mut needed = requirements(&refill.precondition);
        needed.retain(|literal| docking.has(&literal.atom.predicate));
        if needed.is_empty() {
            return Some(Dock::default());
        }
        let is_there =
            |robot: &&Robot| place.is_some_and(|it| self.state.facts.contains(&personal(it, &robot.name)));
        let others = self.world.robots.iter().filter(|robot| robot.name != *name).filter(is_there);
        let robots = Vec::from_iter(others.chain([self.robot]));
        let named = refill.act.args.iter().chain(place.iter().flat_map(|fact| &fact.args));
        let mut scene = self.scene(&robots, named.cloned().collect());
        for robot in robots {
            scene.reach(robot, &Condition::Atom(flag()));
        }
        if let Some(place) = place {
            scene.state.facts.retain(|fact| !self.roles.positions.contains_key(&fact.predicate));
            scene.state.facts.insert(personal(place, name));
        }

        let at_rest = scene.state.clone();
        let before = scene.reach(self.robot, &all_of(needed.into_iter().cloned()))?;
        let is_own = |literal: &Literal| literal.atom.args.contains(name);
        let engaged = changes(&at_rest, &scene.state).filter(is_own);
        let engaged = engaged.map(|it| Literal { atom: anonymous(&it.atom, name), ..it }).collect();
        for (_, made) in refill.literal_effects().filter(|(_, made)| docking.has(&made.atom.predicate)) {
            scene.state.facts.remove(&made.atom);
            scene.state.facts.extend(made.holds.then(|| made.atom.clone()));
        }
        let restored = all_of(changes(&scene.state, &at_rest));
        // A robot may leave its dock just by driving off.
        let after = scene
            .reach(self.robot, &restored)
            .or_else(|| scene.reach(self.robot, &Condition::Atom(flag())))?;
        Some(Dock { before, after, engaged })
    }

    /// The part of the world around some robots and objects.
    fn scene(&self, robots: &[&Robot], mut objects: BTreeSet<Name>) -> Scene<'_> {
        let is_position = |fact: &&GroundAtom| self.roles.positions.contains_key(&fact.predicate);
        let is_own = |fact: &&GroundAtom| robots.iter().any(|robot| self.roles.locates(fact, &robot.name));
        objects.extend(self.state.facts.iter().filter(is_own).flat_map(|fact| &fact.args).cloned());
        for _ in 0..HOPS {
            let links = self.state.facts.iter().filter(|fact| !is_position(fact));
            let links = links.filter(|fact| fact.args.iter().any(|arg| objects.contains(arg)));
            objects.extend(Vec::from_iter(links.flat_map(|fact| &fact.args).cloned()));
        }
        objects.extend(self.world.domain.constants.iter().map(|constant| constant.name.clone()));
        objects.extend(objects_in(self.world.domain));
        let is_local = |atom: &GroundAtom| atom.args.iter().all(|arg| objects.contains(arg));
        let values = self.state.values.iter().filter(|(term, _)| is_local(term));
        let state = WorldState {
            facts: self.state.facts.iter().filter(|fact| is_local(fact)).cloned().collect(),
            values: values.map(|(term, value)| (term.clone(), *value)).collect(),
        };
        Scene { docks: self, objects, state }
    }

    /// A robot's docking actions, and one that makes the fact [`FREE`] true if docking does not keep it from moving.
    fn domain_of(&self, robot: &Robot) -> Domain {
        let (world, roles) = (self.world, self.roles);
        let skills = |names: &BTreeSet<Name>| {
            Vec::from_iter(names.intersection(&robot.skills).filter_map(|name| world.action(name)))
        };
        let mut actions = Vec::from_iter(skills(&roles.docking.actions).into_iter().cloned());
        actions.extend(skills(&roles.moves).into_iter().min_by_key(|it| it.params.len()).map(|action| {
            let is_kept = |part: &&Condition| {
                atoms(part).any(|atom| roles.docking.has(&atom.predicate))
                    || matches!(part, Condition::Atom(atom) if roles.positions.contains_key(&atom.predicate))
            };
            let kept = action.precondition.conjuncts().into_iter().filter(is_kept).cloned().collect();
            let (precondition, effect) = (Condition::And(kept), Effect::Add(flag()));
            Action { name: Name::new(FREE), precondition, effect, ..action.clone() }
        }));
        for action in &mut actions {
            let actor = action.params.first().map(|actor| Term::Variable(actor.name.clone()));
            let is_robot = actor.map(|actor| Condition::Equal(actor, Term::Constant(robot.name.clone())));
            action.precondition =
                Condition::And(is_robot.into_iter().chain([action.precondition.clone()]).collect());
            action.duration = None;
        }
        let mut domain = Domain { actions, axioms: Vec::new(), ..world.domain.clone() };
        domain.predicates.push(Signature { name: Name::new(FREE), params: Vec::new(), private_to: None });
        domain
    }
}

/// A few objects with their facts and numbers.
struct Scene<'a> {
    docks: &'a Docks<'a>,
    objects: BTreeSet<Name>,
    state: WorldState,
}

impl Scene<'_> {
    /// Has a robot reach a goal by docking steps, and gives them.
    fn reach(&mut self, robot: &Robot, goal: &Condition) -> Option<Vec<GroundAct>> {
        let (world, domain) = (self.docks.world, self.docks.domain_of(robot));
        let numbers =
            self.state.values.iter().map(|(term, it)| Init::Value(term.clone(), Decimal(it.to_string())));
        let problem = Problem {
            name: Name::new("docking"),
            domain: domain.name.clone(),
            objects: world.objects.iter().filter(|it| self.objects.contains(&it.name)).cloned().collect(),
            init: self.state.facts.iter().cloned().map(Init::Fact).chain(numbers).collect(),
            goal: goal.clone(),
            metric: None,
        };
        let (limits, cancel) =
            (Limits { expansions: Some(EXPANSIONS), ..Limits::default() }, AtomicBool::new(false));
        let task = ground(&domain, &problem, &limits.for_grounding(&cancel)).ok()?;
        let Outcome::Found(mut plan) = solve(&task, &SearchOptions::default(), &limits, &cancel) else {
            return None;
        };
        plan.acts.retain(|act| act.action != FREE);
        for act in &plan.acts {
            world.interpreter.apply(&mut self.state, &world.instantiate(act)?).ok()?;
        }
        Some(plan.acts)
    }
}

fn flag() -> Atom {
    Atom { predicate: Name::new(FREE), args: Vec::new() }
}

/// The literals that hold in the second state and not in the first.
fn changes<'a>(from: &'a WorldState, to: &'a WorldState) -> impl Iterator<Item = Literal> + 'a {
    let changed = from.facts.symmetric_difference(&to.facts);
    changed.map(|fact| Literal { atom: fact.clone(), holds: to.facts.contains(fact) })
}

fn all_of(literals: impl Iterator<Item = Literal>) -> Condition {
    let condition = |Literal { atom, holds }| {
        let args = atom.args.into_iter().map(Term::Constant).collect();
        let atom = Condition::Atom(Atom { predicate: atom.predicate, args });
        if holds { atom } else { Condition::Not(Box::new(atom)) }
    };
    Condition::And(literals.map(condition).collect())
}
