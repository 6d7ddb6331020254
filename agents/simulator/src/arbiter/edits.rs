//! Edits of the world's files while a team is down, carried over to the state that the team has reached.
//!
//! When a standing team restarts, `lamma-team` calls [`apply_edits`] with arbiters of the old and of the
//! edited files, and replaces the journal with the resulting snapshot. A *slot* is a robot's index in the
//! roster.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Decimal, GroundAtom, Init, TypedName};
use lamma_planner::WorldState;
use lamma_protocol::MonitorRecord;
use lamma_protocol::message::{AddedRobot, ObjectChanges};
use thiserror::Error;

use super::Arbiter;
use super::objects::Declared;
use crate::observation::Observation;
use crate::open_step::ground_act;
use crate::variables::Variables;

/// An edit that cannot be applied.
#[derive(Debug, Error)]
#[error("{why}")]
pub struct EditError {
    /// The fact, term or name that it is about, to look for in the files.
    pub subject: Option<String>,
    why: String,
}

impl EditError {
    fn about(subject: impl ToString, why: String) -> Self {
        EditError { subject: Some(subject.to_string()), why }
    }

    fn of(why: impl ToString) -> Self {
        EditError { subject: None, why: why.to_string() }
    }
}

/// What a state says of a fact or a function term.
#[derive(Clone, Copy, PartialEq)]
enum Value {
    Absent,
    Holds,
    Number(f64),
}

impl Value {
    fn of(atom: &GroundAtom, state: &WorldState) -> Value {
        match state.values.get(atom) {
            Some(number) => Value::Number(*number),
            None if state.facts.contains(atom) => Value::Holds,
            None => Value::Absent,
        }
    }

    fn set(self, atom: &GroundAtom, state: &mut WorldState) {
        state.facts.remove(atom);
        state.values.remove(atom);
        match self {
            Value::Absent => {}
            Value::Holds => state.facts.extend([atom.clone()]),
            Value::Number(number) => state.values.extend([(atom.clone(), number)]),
        }
    }
}

fn atoms(state: &WorldState) -> impl Iterator<Item = &GroundAtom> {
    state.facts.iter().chain(state.values.keys())
}

/// What a team goes on from in its edited world.
#[derive(Debug)]
pub struct Edited {
    /// The snapshot of the state before the edits. Unlike a journal, it stays valid if robots that are added
    /// later get other slots.
    pub before: String,
    /// The snapshot that replaces the arbiter's journal.
    pub record: String,
    /// The robots that the files still do not declare, with their skills now.
    pub added_robots: Vec<AddedRobot>,
}

/// The objects and the state of the edited world, in which a rule's prohibitions are stated anew.
#[derive(Debug)]
pub struct EditedWorld<'a> {
    /// Those that are declared or added, and not removed.
    pub objects: Vec<TypedName>,
    /// The robots among them that the files do not declare.
    pub added_robots: &'a [AddedRobot],
    /// The team's state after the edits.
    pub state: &'a WorldState,
}

/// Applies the difference between two initial states to the present one. `before` has replayed the journal in the world
/// whose initial state was `initial`, and `after` is a new arbiter of the edited one. `restate` brings the rules up to date
/// with the edited actions, or says why it cannot.
///
/// Applying the same edits to the result changes nothing, so a crash while the files are replaced does no harm.
pub fn apply_edits(
    before: &Arbiter,
    initial: &WorldState,
    mut after: Arbiter,
    restate: impl FnOnce(&mut [MonitorRecord], EditedWorld<'_>) -> Result<(), String>,
) -> Result<Edited, EditError> {
    let (Some(old), Some(new)) = (&before.declared, &after.declared) else {
        return Err(EditError::of("this team's world cannot be edited"));
    };
    let mut changes = carried_changes(&before.objects, old, new)?;
    let names = |declared: &Declared, changes: &ObjectChanges| -> BTreeSet<Name> {
        let objects = declared.living(changes).into_iter().chain(declared.domain.constants.clone());
        objects.map(|object| object.name).collect()
    };
    let objects = new.living(&changes);
    let (known, living) = (names(old, &before.objects), names(new, &changes));
    for act in before.open.iter().map(|open| ground_act(&open.begun.request.act)) {
        if let Some(gone) = act.args.iter().find(|name| !living.contains(name)) {
            return Err(EditError::about(
                gone,
                format!("{gone} has been removed, but the step {act} is still open"),
            ));
        }
    }
    let interpreters = new.interpreters(&changes).map_err(EditError::of)?;
    let happened = before.steps.literals_ahead.last().map_or(before.steps.literals, |last| last + 1);
    if let Some(literal) =
        (0..happened).find(|&i| interpreters.timed.literals().get(i) != before.timed.literals().get(i))
    {
        let literal = &before.timed.literals()[literal];
        let why = format!(
            "the timed literals up to and including {} at time {} have already taken effect",
            literal.atom, literal.time
        );
        return Err(EditError::about(&literal.atom, why));
    }
    let signatures = || new.domain.predicates.iter().chain(&new.domain.functions);
    let exists = |atom: &GroundAtom| {
        atom.args.iter().all(|name| living.contains(name)) && signatures().any(|s| s.name == atom.predicate)
    };
    let mut state = before.state.clone();
    state.facts.retain(&exists);
    state.values.retain(|term, _| exists(term));
    let values = state.values.keys().map(|term| Init::Value(term.clone(), Decimal("0".into())));
    let items: Vec<Init> = state.facts.iter().cloned().map(Init::Fact).chain(values).collect();
    let misfit = |error| EditError::of(format!("the team's state does not match the domain: {error}"));
    interpreters.flat.initial(&items).map_err(misfit)?;

    let edited: BTreeSet<&GroundAtom> = atoms(initial)
        .chain(atoms(&after.state))
        .filter(|atom| exists(atom) && Value::of(atom, initial) != Value::of(atom, &after.state))
        .collect();
    let is_tracked = |atom: &GroundAtom| {
        before.start.changing.contains(&atom.predicate) && atom.args.iter().all(|name| known.contains(name))
    };
    // The team knows better than the file where an object is that it has had since `lamma add`.
    let is_adopted = |name: &Name| {
        known.contains(name)
            && !old.objects.iter().any(|o| o.name == *name)
            && new.objects.iter().any(|o| o.name == *name)
    };
    let edited = edited.into_iter().filter(|atom| !(is_tracked(atom) && atom.args.iter().any(is_adopted)));
    let edited: Vec<&GroundAtom> = edited.collect();
    let differs_from = |file: &WorldState| {
        edited.iter().find(|atom| is_tracked(atom) && Value::of(atom, &state) != Value::of(atom, file))
    };
    if let (Some(moved), Some(pending)) = (differs_from(initial), differs_from(&after.state)) {
        let why = format!(
            "cannot apply the edit to {pending}, because {moved} has changed since the team started; \
             report the current state \
             with `lamma observe`"
        );
        return Err(EditError::about(pending, why));
    }
    for atom in edited {
        Value::of(atom, &after.state).set(atom, &mut state);
    }
    if after.completes_observations {
        let robots = Vec::from_iter(before.ids.keys().chain(after.ids.keys()).cloned());
        if let Some(variables) = after.variables.get_mut() {
            variables.zones.set_robots(robots.iter());
        }
        settle_variables(after.variables(), &before.state, &mut state)?;
    }
    if changes.book.serial > 0 {
        let order = state.facts.iter().filter(|fact| new.domain.relations.has(&fact.predicate));
        changes.book.order = order.map(GroundAtom::to_string).collect();
    }
    let added_robots = changes.robots.clone();
    let mut monitors = after.carried_records(before);
    restate(&mut monitors, EditedWorld { objects, added_robots: &added_robots, state: &state })
        .map_err(EditError::of)?;
    let record = after.continue_from(before, &state, changes, monitors).map_err(EditError::of)?;
    Ok(Edited { before: before.snapshot().map_err(EditError::of)?, record, added_robots })
}

/// Gives each state variable one value again, as an observation does. A new place may be a robot's start in the file, or a new
/// zone may be clear there, while the team knows the robot to be elsewhere, or in that zone.
///
/// A fact with more arguments, such as a robot's position, overrides one that only says that a place or a
/// zone is vacant. Among equals, what the team has `known` overrides the file.
fn settle_variables(
    variables: &Variables,
    known: &WorldState,
    state: &mut WorldState,
) -> Result<(), EditError> {
    for is_known in [true, false] {
        let mut observation = Observation::default();
        for fact in state.facts.iter().filter(|fact| known.facts.contains(fact) == is_known) {
            let rivals = variables.rivals(fact, &state.facts);
            let is_old =
                |rival: &GroundAtom| known.facts.contains(rival) && rival.args.len() == fact.args.len();
            // Two values that the team had already are not the edit's doing.
            let has_new_rival = rivals.iter().any(|rival| !is_known || !is_old(rival));
            if has_new_rival && rivals.iter().all(|rival| rival.args.len() <= fact.args.len()) {
                observation.imply(fact);
            }
        }
        let Some(first) = observation.facts.keys().next().cloned() else { continue };
        let settled =
            variables.check(&observation).and_then(|()| variables.complete(&mut observation, &state.facts));
        settled.map_err(|error| {
            EditError::about(first, format!("the edit conflicts with the team's current state: {error}"))
        })?;
        observation.apply(state);
    }
    Ok(())
}

/// The name in each slot that the team has used; empty where an added robot has been removed.
pub fn slots(arbiter: &Arbiter) -> Vec<Name> {
    arbiter.agents.iter().map(|robot| robot.name.clone()).collect()
}

/// The additions and removals that still differ from the edited files.
fn carried_changes(
    changes: &ObjectChanges,
    old: &Declared,
    new: &Declared,
) -> Result<ObjectChanges, EditError> {
    let has = |declared: &Declared, name: &str| declared.objects.iter().any(|object| object.name == name);
    let mut changes = changes.clone();
    changes.generation += 1;
    changes.removed.retain(|name| has(new, name));
    changes.added.retain(|object| has(old, &object.name) || !has(new, &object.name));
    changes.book.objects.retain(|name| !has(new, name));
    for mut robot in std::mem::take(&mut changes.robots) {
        if let Some(object) =
            changes.added.iter().find(|object| object.name.eq_ignore_ascii_case(&robot.name))
        {
            let lacking = |_| {
                EditError::of(format!(
                    "the world's files must declare \
                     a robot of the same type as {}",
                    robot.name
                ))
            };
            robot.skills = new.skills_of(object).map_err(lacking)?;
            changes.robots.push(robot);
        }
    }
    Ok(changes)
}
