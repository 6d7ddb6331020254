//! The load of a mission that has failed or is cancelled goes back to where it came from.
//!
//! A standing team notes the *origins* of a mission's objects when it begins. A *return* is the mission `ID/return`
//! that restores them. The ended mission's goal facts about the load are *revoked*. A return that is impossible is
//! *diverted* to any place but the revoked destination.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::ServiceView;
use lamma_machine::machine::tally;
use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term, TypedName};
use lamma_pddl::{Name, all, not, parse_condition, parse_ground_atom};
use lamma_planner::Literal;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::constraints::MissionConstraint;
use lamma_planning::mission::parts::condition_of;
use lamma_planning::mission::result::OutcomeKind;

use super::goals::{ground_goals, understand};
use crate::api::{Objective, State, Submission};
use crate::missions::escalation::Escalation;
use crate::missions::{Event, Key, Mission, Missions};
use crate::vocabulary::Vocabulary;

/// Begins the reason why a load stays on its robot.
pub(crate) const NO_PLACE: &str = "the load cannot be returned or set down elsewhere (submit a mission for it, or report its \
     location with `lamma observe`)";

/// Notes where the objects of these missions' goals are: for each argument of each goal fact, the present fact of that
/// predicate about it, if there is exactly one. This does not ask the table of roles, since "put it back" also undoes
/// changes of objects that are no loads.
pub(crate) fn note_origins(
    core: &ServiceView,
    missions: &mut Missions,
    keys: &[Key],
    facts: &BTreeSet<GroundAtom>,
) {
    let new = keys.iter().filter_map(|key| missions.get(*key)).filter(|mission| mission.origins.is_none());
    let wanted = Vec::from_iter(new.map(|mission| (mission.key, goal_arguments(core, mission))));
    let mut found =
        BTreeMap::from_iter(wanted.iter().flat_map(|(_, own)| own).map(|it| (it.clone(), Vec::new())));
    // One pass over the facts of each predicate serves all missions.
    for predicate in BTreeSet::from_iter(found.keys().map(|(predicate, ..)| predicate.clone())) {
        let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
        for fact in facts.range(first..).take_while(|fact| fact.predicate == predicate).map(tally::visit) {
            for (at, object) in fact.args.iter().enumerate() {
                found.entry((predicate.clone(), at, object.clone())).and_modify(|own| own.push(fact));
            }
        }
    }
    for (key, own) in wanted {
        let single = own.iter().map(|argument| &found[argument]).filter(|facts| facts.len() == 1);
        let origins = BTreeSet::from_iter(single.map(|facts| facts[0].to_string()));
        missions.edit(key, |mission| mission.origins = Some(origins.into_iter().collect()));
    }
}

/// The predicate, position and object of each argument of the goal facts that have several.
fn goal_arguments(core: &ServiceView, mission: &Mission) -> Vec<(Name, usize, Name)> {
    let goals = ground_goals(core, mission).unwrap_or_default();
    let atoms = goals.iter().flat_map(|goal| goal.literals()).map(|literal| &literal.atom);
    let mut arguments = Vec::new();
    for GroundAtom { predicate, args } in atoms.filter(|atom| atom.args.len() > 1) {
        arguments.extend(args.iter().enumerate().map(|(at, object)| (predicate.clone(), at, object.clone())));
    }
    arguments
}

/// Hands in a mission that takes the loads of an ended one back, unless another open mission is about them. A load whose
/// origin is not known is set down instead.
pub(crate) fn return_loads(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    ended: &Mission,
    facts: &BTreeSet<GroundAtom>,
) {
    let mut loads = vocabulary.loads(core, facts);
    loads.retain(|load| {
        ended.status.robots.contains(&core.name_of(load.carrier))
            && missions.naming(&load.object).next().is_none()
    });
    let strays = stray_loads(core, vocabulary, missions, ended, facts);
    let is_of_load = |origin: &&String| {
        let mut objects = loads.iter().map(|load| &load.object).chain(&strays);
        parse_ground_atom(origin).is_ok_and(|fact| objects.any(|object| fact.args.contains(object)))
    };
    let origins = ended.origins.iter().flatten().filter(is_of_load);
    let mut parts: Vec<Condition> = origins.filter_map(|origin| parse_condition(origin).ok()).collect();
    let id = format!("{}/return", ended.id());
    if parts.is_empty() || missions.find(&id).is_some() {
        // An operator who cancels a return wants the load left alone.
        if !ended.is_withdrawing() {
            let own = loads.into_iter().map(|load| load.object).filter(|object| ended.names(object));
            missions.leftovers.abandoned_loads.extend(own);
        }
        return;
    }
    // A load that rides along is at its origin as soon as its robot is, and still has to be unloaded.
    if !vocabulary.roles.riding().is_empty() {
        parts.extend(
            loads.iter().map(|load| condition_of(&Literal { atom: load.fact.clone(), holds: false })),
        );
    }
    let goal = if parts.len() == 1 { parts.remove(0) } else { Condition::And(parts) };
    let mut submission = Submission::new(id, Objective::Goal(goal.to_string()));
    submission.priority = ended.status.submission.priority;
    submission.tidy = ended.status.submission.tidy;
    let key = missions.add(submission);
    understand(core, vocabulary, missions, key, vocabulary.parts_task(&goal));
    let goals = ground_goals(core, ended).unwrap_or_default();
    let wanted =
        goals.iter().flat_map(|goal| goal.literals()).filter(|it| it.holds && it.atom.args.len() > 1);
    let revoked = wanted.map(|literal| literal.atom.to_string()).filter(|fact| is_of_load(&fact)).collect();
    // The return goes on where the ended mission has stopped, so it waits for no free robot.
    missions.edit(key, |mission| {
        mission.status.robots.clone_from(&ended.status.robots);
        mission.revoked = revoked;
    });
}

/// The loads of an ended mission that were set down on the way, and lie neither at their origins nor where its goal wants them.
fn stray_loads(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &Missions,
    ended: &Mission,
    facts: &BTreeSet<GroundAtom>,
) -> Vec<Name> {
    if !ended.has_set_down || !ended.revoked.is_empty() {
        return Vec::new();
    }
    let goals = ground_goals(core, ended).unwrap_or_default();
    let wanted = BTreeSet::from_iter(goals.iter().flat_map(|goal| goal.literals()).map(|it| &it.atom));
    let origins = ended.origins.iter().flatten().filter_map(|origin| parse_ground_atom(origin).ok());
    let lying = |fact: &GroundAtom| {
        Some(vocabulary.roles.lying(fact, |name| core.team().member(name).is_some())?.object().clone())
    };
    let delivered =
        BTreeSet::from_iter(wanted.into_iter().filter(|fact| facts.contains(fact)).filter_map(lying));
    let moved = origins.filter(|origin| !facts.contains(origin)).filter_map(|origin| lying(&origin));
    let strays = moved.filter(|load| !delivered.contains(load));
    strays.filter(|load| missions.naming(load).next().is_none()).collect()
}

/// Sends a load that cannot go back to any other place that takes it. Says whether the mission is such a return.
pub(crate) fn divert_load(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    key: Key,
) -> bool {
    let Some(mission) = missions.get(key).filter(|it| !it.revoked.is_empty() && !it.is_diverted) else {
        return false;
    };
    let revoked = Vec::from_iter(mission.revoked_facts());
    let goals = ground_goals(core, mission).unwrap_or_default();
    let origins = goals.iter().flat_map(|goal| goal.literals());
    let goal = all(origins.map(|origin| {
        if origin.holds { elsewhere(core, vocabulary, &origin.atom, &revoked) } else { condition_of(origin) }
    }));
    missions.edit(key, |mission| {
        mission.status.submission.objective = Objective::Goal(goal.to_string());
        mission.is_diverted = true;
        mission.escalation = Escalation::default();
    });
    understand(core, vocabulary, missions, key, vocabulary.parts_task(&goal));
    missions.apply(key, Event::Released);
    missions.apply(key, Event::Waits(None));
    true
}

/// The condition that a fact's predicate holds of its subject and of any other objects than in the `revoked` facts.
fn elsewhere(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    fact: &GroundAtom,
    revoked: &[GroundAtom],
) -> Condition {
    let subject = vocabulary.structure.variables.subjects.among(&fact.predicate, &fact.args);
    let predicates = &core.team().domain.predicates;
    let params = predicates.iter().filter(|it| it.name == fact.predicate).flat_map(|it| &it.params);
    let mut variables: Vec<TypedName> = Vec::new();
    let mut args = Vec::new();
    for (param, object) in params.zip(&fact.args) {
        if Some(object) == subject {
            args.push(Term::Constant(object.clone()));
        } else {
            args.push(Term::Variable(param.name.clone()));
            variables.push(param.clone());
        }
    }
    let differs = |other: &GroundAtom| {
        let pairs = args.iter().zip(&other.args);
        not(all(pairs.map(|(own, object)| Condition::Equal(own.clone(), Term::Constant(object.clone())))))
    };
    let mut parts = Vec::from_iter(revoked.iter().filter(|it| it.predicate == fact.predicate).map(differs));
    parts.push(Condition::Atom(Atom { predicate: fact.predicate.clone(), args }));
    Condition::Exists(variables, Box::new(all(parts)))
}

/// Keeps other missions from unloading a load that cannot go back at its revoked destination, just to free its robot.
/// A diverted return that is blocked ends once the operator has dealt with its load. Gives the bans that guard the loads.
///
/// While the load is aboard, the guard stays when the return is tried again. Setting it changes the circumstances, which
/// is a reason for the next try, so a guard that came and went with each try would open epochs without end.
pub(crate) fn guard_diverted_loads(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
) -> Vec<Ban> {
    let mut bans = Vec::new();
    let is_held_up = |it: &Mission| !it.revoked.is_empty() && (!it.is_active() || it.history.is_guarded);
    for key in missions.unusual_keys(|it| it.is_diverted || is_held_up(it) && !it.is_withdrawing()) {
        missions.note(key, |mission| mission.history.is_guarded = true);
        let Some(mission) = missions.get(key) else { continue };
        let loads = vocabulary.loads(core, core.view().last_known_facts());
        let load = loads.iter().map(|load| &load.object).find(|load| mission.names(load));
        let successor = load.and_then(|load| missions.naming(load).find(|it| it.key != key));
        if load.is_some() && successor.is_none() {
            for atom in facts_to_prevent(core, mission) {
                let condition = condition_of(&Literal { atom, holds: false });
                bans.push(Ban::from(MissionConstraint::Always { condition }));
            }
        } else if mission.is_diverted && mission.status.state == State::Blocked && core.view().is_readable() {
            let why = match successor {
                Some(other) => format!("{} takes over its load", other.id()),
                None => "its load has been removed".into(),
            };
            missions.end(key, State::Cancelled, OutcomeKind::GaveUp, Some(why));
        }
    }

    bans
}

/// The revoked facts of a return, but for those that hold already and those that it has to restore, as after a round trip.
fn facts_to_prevent(core: &ServiceView, mission: &Mission) -> Vec<GroundAtom> {
    let goals = ground_goals(core, mission).unwrap_or_default();
    let wanted = BTreeSet::from_iter(goals.iter().flat_map(|goal| goal.literals()).map(|it| &it.atom));
    let present = core.view().last_known_facts();
    mission.revoked_facts().filter(|fact| !wanted.contains(fact) && !present.contains(fact)).collect()
}
