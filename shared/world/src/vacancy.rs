//! Frees the places of robots that are taken out of a world.
//!
//! A place that holds one robot has a fact or a counter that says so, such as `(free ?p)`. A move changes it at its origin,
//! and changes it the other way at its target. Without the change at the origin, the place would stay blocked for good.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{
    Action, AssignOp, Atom, Decimal, Domain, Effect, GroundAtom, Init, NumericExpr, Term, TypedName,
};
use lamma_pddl::multi_agent::TeamTask;

use crate::hierarchy::Hierarchy;

/// What an effect does to a fact or a counter.
#[derive(Clone, Copy, PartialEq)]
enum Change {
    Set(bool),
    Add(f64),
}

impl Change {
    fn of(effect: &Effect) -> Option<(Atom, Change)> {
        match effect {
            Effect::Add(atom) => Some((atom.clone(), Change::Set(true))),
            Effect::Delete(atom) => Some((atom.clone(), Change::Set(false))),
            Effect::Assign(op, term, NumericExpr::Number(amount)) => {
                let sign = match op {
                    AssignOp::Increase => 1.0,
                    AssignOp::Decrease => -1.0,
                    _ => return None,
                };
                let counter = Atom { predicate: term.function.clone(), args: term.args.clone() };
                Some((counter, Change::Add(sign * amount.value())))
            }
            _ => None,
        }
    }

    fn opposite(self) -> Change {
        match self {
            Change::Set(holds) => Change::Set(!holds),
            Change::Add(amount) => Change::Add(-amount),
        }
    }
}

/// What a move changes about the place that it leaves.
struct Departure<'a> {
    action: &'a Action,
    /// The robot's position before the move.
    origin: &'a Atom,
    /// The index of the robot in that position.
    robot: usize,
    changes: Vec<(Atom, Change)>,
}

impl<'a> Departure<'a> {
    fn of(action: &'a Action) -> Option<Departure<'a>> {
        let actor = Term::Variable(action.params.first()?.name.clone());
        let effects = action.effect.conjuncts();
        let all = Vec::from_iter(effects.iter().filter_map(|effect| Change::of(effect)));
        effects.iter().find_map(|effect| {
            let Effect::Delete(origin) = effect else { return None };
            let robot = origin.args.iter().position(|term| *term == actor)?;
            let (target, _) = all.iter().find(|(atom, change)| {
                *change == Change::Set(true)
                    && atom.predicate == origin.predicate
                    && atom.args[robot] == actor
                    && atom != origin
            })?;
            let ends = BTreeMap::from_iter(origin.args.iter().zip(&target.args));
            let is_mirrored = |(atom, change): &&(Atom, Change)| {
                let args = atom.args.iter().map(|term| ends.get(term).map(|&it| it.clone()));
                let Some(args) = args.collect::<Option<Vec<Term>>>() else { return false };
                args != atom.args
                    && !args.contains(&actor)
                    && all.contains(&(Atom { predicate: atom.predicate.clone(), args }, change.opposite()))
            };
            let changes = Vec::from_iter(all.iter().filter(is_mirrored).cloned());
            (!changes.is_empty()).then_some(Departure { action, origin, robot, changes })
        })
    }

    /// The robot of a position from which this move can start, and the changes at its place.
    fn at<'f>(
        &self,
        position: &'f GroundAtom,
        is_of: impl Fn(&Name, &[Name]) -> bool,
    ) -> Option<(&'f Name, Vec<(GroundAtom, Change)>)> {
        if position.predicate != self.origin.predicate {
            return None;
        }
        let objects = BTreeMap::from_iter(self.origin.args.iter().zip(&position.args));
        let fits = objects.iter().all(|(term, object)| match term {
            Term::Constant(name) => name == *object,
            Term::Variable(name) => {
                self.action.params.iter().any(|param| param.name == *name && is_of(object, &param.types))
            }
        });
        let ground = |(atom, change): &(Atom, Change)| {
            let args = atom.args.iter().map(|term| objects[term].clone());
            (GroundAtom::new(atom.predicate.clone(), args), *change)
        };
        fits.then(|| (&position.args[self.robot], self.changes.iter().map(ground).collect()))
    }
}

/// The facts that hold or fail, and the amounts that counters gain, once the robots that are `gone` have driven off. A
/// fact stays as it is where another robot stays.
fn departures<'f>(
    domain: &Domain,
    objects: &[TypedName],
    positions: &(impl Iterator<Item = &'f GroundAtom> + Clone),
    gone: &BTreeSet<Name>,
) -> (BTreeMap<GroundAtom, bool>, BTreeMap<GroundAtom, f64>) {
    let hierarchy = Hierarchy::new(&domain.types);
    let objects = objects.iter().chain(&domain.constants);
    let types = BTreeMap::from_iter(objects.map(|object| (&object.name, &object.types)));
    let is_of =
        |object: &Name, wanted: &[Name]| types.get(object).is_some_and(|own| hierarchy.fits(own, wanted));
    // By fact or counter, and by robot: several moves may lead away from one place.
    let mut changes: BTreeMap<GroundAtom, BTreeMap<Name, Change>> = BTreeMap::new();
    for departure in domain.actions.iter().filter_map(Departure::of) {
        for position in positions.clone() {
            let Some((robot, own)) = departure.at(position, is_of) else { continue };
            for (atom, change) in own {
                changes.entry(atom).or_default().insert(robot.clone(), change);
            }
        }
    }
    let (mut facts, mut amounts) = (BTreeMap::new(), BTreeMap::new());
    for (atom, by_robot) in changes {
        let is_deserted = by_robot.keys().all(|robot| gone.contains(robot));
        for (robot, change) in by_robot {
            match change {
                Change::Set(holds) if is_deserted => drop(facts.insert(atom.clone(), holds)),
                Change::Add(amount) if gone.contains(&robot) => {
                    *amounts.entry(atom.clone()).or_insert(0.0) += amount;
                }
                _ => {}
            }
        }
    }
    (facts, amounts)
}

/// What each counter of a place gains when a robot with these facts is taken off the map.
pub fn vacated_counters(
    domain: &Domain,
    objects: &[TypedName],
    robot: &Name,
    facts: &[GroundAtom],
) -> BTreeMap<GroundAtom, f64> {
    departures(domain, objects, &facts.iter(), &BTreeSet::from([robot.clone()])).1
}

/// Changes the initial state as if these robots had driven off.
pub(crate) fn vacate(task: &mut TeamTask, gone: &BTreeSet<Name>) {
    let initial =
        task.init.iter().filter_map(|item| if let Init::Fact(fact) = item { Some(fact) } else { None });
    let (facts, amounts) = departures(&task.domain, &task.objects, &initial, gone);
    task.init.retain(|item| !matches!(item, Init::Fact(fact) if facts.contains_key(fact)));
    task.init.extend(facts.into_iter().filter(|(_, holds)| *holds).map(|(fact, _)| Init::Fact(fact)));
    for item in &mut task.init {
        if let Init::Value(counter, value) = item
            && let Some(amount) = amounts.get(counter)
        {
            *value = Decimal((value.value() + amount).to_string());
        }
    }
}
