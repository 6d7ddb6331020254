//! Loads that are too late to be unloaded in the ordinary way, which a timed literal ends.
//!
//! A domain may have a *last resort* for them: an action that unloads at any time, and after which nothing can be done
//! with the load. To a planner that only wants a free robot, it is as good as the ordinary one. So the team forbids it for
//! all other loads, unless a mission asks for its result.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Domain, Effect, Term};
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::mission::bans::Ban;
use lamma_roles::Role;
use lamma_structure::requirements;

use crate::missions::{Mission, Missions};
use crate::vocabulary::{Load, Vocabulary};

/// An action that ends a hold.
#[derive(Clone, Debug)]
struct Unloading {
    action: Action,
    hold: Atom,
    /// The load's position among the action's parameters.
    load: usize,
}

#[derive(Debug)]
struct LastResort {
    unloading: Unloading,
    /// The predicates that say where it has left a load.
    results: BTreeSet<Name>,
    ordinary: Vec<Unloading>,
}

fn read_by(condition: &Condition) -> impl Iterator<Item = &Atom> {
    condition
        .leaves()
        .into_iter()
        .filter_map(|it| if let Condition::Atom(atom) = it { Some(atom) } else { None })
}

impl Unloading {
    fn of(action: &Action, vocabulary: &Vocabulary) -> Option<Unloading> {
        for effect in action.effect.leaves() {
            let Effect::Delete(hold) = effect else { continue };
            let mut entries = vocabulary.roles.entries_of(&hold.predicate);
            if let Some(entry) = entries.find(|entry| matches!(entry.role, Role::Carried(_)))
                && let Term::Variable(variable) = &hold.args[entry.subject]
                && let Some(load) = action.params.iter().position(|param| param.name == *variable)
            {
                return Some(Unloading { action: action.clone(), hold: hold.clone(), load });
            }
        }
        None
    }

    /// The predicates of the facts about the load that it adds.
    fn results(&self) -> BTreeSet<Name> {
        let load = Term::Variable(self.action.params[self.load].name.clone());
        let mut results = BTreeSet::new();
        for effect in self.action.effect.leaves() {
            if let Effect::Add(atom) = effect
                && atom.args.contains(&load)
            {
                results.insert(atom.predicate.clone());
            }
        }
        results
    }

    /// Its conditions about the load and its holder alone that timed literals change.
    fn windows<'a>(&'a self, timed: &'a BTreeSet<&Name>) -> impl Iterator<Item = &'a Atom> {
        read_by(&self.action.precondition).filter(|atom| {
            timed.contains(&atom.predicate) && atom.args.iter().all(|arg| self.hold.args.contains(arg))
        })
    }

    /// Its step for a load. Any object stands for the place, on which the window does not depend.
    fn step_for(&self, core: &ServiceView, load: &Load) -> Option<GroundAct> {
        let held =
            BTreeMap::from_iter(self.hold.args.iter().zip(&load.fact.args).filter_map(|(term, object)| {
                if let Term::Variable(name) = term { Some((name, object)) } else { None }
            }));
        let mut args = Vec::new();
        for param in &self.action.params {
            let any = || core.interpreter().objects_of(param.types.first()?).next();
            args.push(held.get(&param.name).copied().or_else(any)?.clone());
        }
        Some(GroundAct { action: self.action.name.clone(), args })
    }

    /// Whether a window closes for good before this could end.
    fn is_too_late(&self, core: &ServiceView, state: &WorldState, load: &Load) -> Option<bool> {
        let (semantics, act) = (core.semantics()?, self.step_for(core, load)?);
        let action = semantics.interpreter.instantiate(&act).ok()?;
        let end = semantics.now + semantics.interpreter.duration(state, &action).unwrap_or(0.0);
        let timed = BTreeSet::from_iter(semantics.timing.literals.iter().map(|it| &it.atom.predicate));
        let windows = BTreeSet::from_iter(self.windows(&timed).map(|atom| &atom.predicate));
        for needed in requirements(&action.precondition) {
            let own = semantics.timed.literals().iter().rfind(|literal| literal.atom == needed.atom);
            if windows.contains(&needed.atom.predicate)
                && own.is_some_and(|last| last.holds != needed.holds && last.time <= end)
            {
                return Some(true);
            }
        }
        Some(false)
    }
}

fn last_resorts(domain: &Domain, vocabulary: &Vocabulary, timed: &BTreeSet<&Name>) -> Vec<LastResort> {
    let conditions = domain.actions.iter().map(|it| &it.precondition);
    let conditions = conditions.chain(domain.axioms.iter().map(|axiom| &axiom.body));
    let read = BTreeSet::from_iter(conditions.flat_map(read_by).map(|atom| &atom.predicate));
    let all = domain.actions.iter().filter_map(|action| Unloading::of(action, vocabulary));
    let (lasting, others): (Vec<_>, Vec<_>) =
        all.partition(|it| it.results().iter().all(|name| !read.contains(name)));
    let mut resorts = Vec::new();
    for unloading in lasting.into_iter().filter(|it| it.windows(timed).next().is_none()) {
        let ordinary = others.iter().filter(|it| it.hold.predicate == unloading.hold.predicate);
        let (ordinary, results) = (Vec::from_iter(ordinary.cloned()), unloading.results());
        let has_deadlines =
            !ordinary.is_empty() && ordinary.iter().all(|it| it.windows(timed).next().is_some());
        if has_deadlines && !results.is_empty() {
            resorts.push(LastResort { unloading, results, ordinary });
        }
    }
    resorts
}

#[derive(Debug, Default)]
pub(super) struct LateLoads {
    /// `None` until the world is known.
    resorts: Option<Vec<LastResort>>,
    late: BTreeSet<Name>,
    bans: Vec<Ban>,
}

impl LateLoads {
    /// Finds the late loads among the carried ones, and what is forbidden for the others.
    pub fn look(&mut self, core: &ServiceView, vocabulary: &Vocabulary, missions: &Missions) {
        let Some(semantics) = core.semantics() else { return };
        let resorts = self.resorts.get_or_insert_with(|| {
            let timed = BTreeSet::from_iter(semantics.timing.literals.iter().map(|it| &it.atom.predicate));
            last_resorts(&core.team().domain, vocabulary, &timed)
        });
        if resorts.is_empty() {
            return;
        }
        let loads = vocabulary.loads(core, core.view().last_known_facts());
        let goals = missions.submitted().flat_map(Mission::subgoals).flat_map(|it| read_by(&it.goal));
        let wanted = BTreeSet::from_iter(goals.map(|atom| &atom.predicate));
        let state = if loads.is_empty() { None } else { core.world_state() };
        let before = std::mem::take(&mut self.late);
        self.bans.clear();
        for LastResort { unloading, results, ordinary } in resorts {
            let is_late = |load: &&Load| {
                before.contains(&load.object)
                    || ordinary.iter().all(|it| {
                        state.as_ref().and_then(|state| it.is_too_late(core, state, load)) == Some(true)
                    })
            };
            let own = loads.iter().filter(|load| load.fact.predicate == unloading.hold.predicate);
            let (late, timely): (Vec<_>, Vec<_>) = own.partition(is_late);
            self.late.extend(late.iter().map(|load| load.object.clone()));
            if results.iter().any(|result| wanted.contains(result)) {
                continue;
            }
            // Each change of the bans opens an epoch, so they name loads only while they have to.
            let mut banned = Vec::from_iter(timely.iter().map(|load| Some(load.object.as_str())));
            if late.is_empty() {
                banned = vec![None];
            }
            for load in banned {
                let mut args = vec![None; unloading.action.params.len()];
                args[unloading.load] = load;
                self.bans.push(Ban::matching(unloading.action.name.as_str(), &args));
            }
        }
    }

    pub fn contains(&self, load: &Name) -> bool {
        self.late.contains(load)
    }

    pub fn bans(&self) -> &[Ban] {
        &self.bans
    }
}
