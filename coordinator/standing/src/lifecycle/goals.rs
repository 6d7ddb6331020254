//! The goals of a standing team's missions: parsed, checked against the world, and stored with their *subjects*, the
//! state variables that they prescribe. Admission uses the subjects to find missions that conflict.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_bidding::schema::named_objects;
use lamma_lm::Note;
use lamma_machine::machine::service::ServiceView;
use lamma_pddl::ast::{Condition, GroundAtom, Problem, TypedName};
use lamma_pddl::{Name, Report, Source, check_problem, parse_condition};
use lamma_planner::interpreter::InterpretError;
use lamma_planner::{GroundCondition, WorldState};
use lamma_planning::mission::bans::deadlines;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::lots::parts;
use lamma_protocol::message::OperatorInput;

use crate::Rules;
use crate::api::Rejection;
use crate::missions::{Event, Key, Mission, Missions, Reason};
use crate::vocabulary::Vocabulary;

/// What a unit of time in an instruction stands for where `time_unit` is not set.
pub const SPOKEN_UNIT: Duration = Duration::from_secs(1);

/// Why a goal or a rule in PDDL is not accepted. `what` says which of the two it is.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ConditionError {
    #[error(transparent)]
    Syntax(#[from] Report),
    #[error("in the {what}: {message}{}", .help.as_ref().map(|help| format!("; {help}")).unwrap_or_default())]
    Invalid { what: &'static str, message: String, help: Option<String> },
    #[error("in the {what}: {object} is being removed")]
    BeingRemoved { what: &'static str, object: Name },
    #[error(transparent)]
    Grounding(#[from] InterpretError),
    #[error(
        "a rule consists of `always`, `at-most-once` and `sometime-before`, combined with `and` and \
         `forall`; to get something done, submit a mission with `lamma submit`"
    )]
    NoRule,
}

impl From<ConditionError> for Rejection {
    fn from(error: ConditionError) -> Rejection {
        Rejection::BadRequest(error.to_string())
    }
}

/// Parses a condition and checks it against the world.
pub(crate) fn parse_goal(core: &ServiceView, text: &str) -> Result<Condition, ConditionError> {
    let goal = parse_condition(text)?;
    check_condition(core, &goal, text, "goal")?;
    core.interpreter().ground_condition(&goal)?;
    Ok(goal)
}

/// Checks the names and types in a condition of the `text`, which is a goal or a rule.
pub(crate) fn check_condition(
    core: &ServiceView,
    condition: &Condition,
    text: &str,
    what: &'static str,
) -> Result<(), ConditionError> {
    let team = core.team();
    let check = |objects: Vec<TypedName>| {
        let problem = Problem {
            name: Name::new(what),
            domain: team.domain.name.clone(),
            objects,
            init: Vec::new(),
            goal: condition.clone(),
            metric: None,
        };
        check_problem(&team.domain, &problem, &Source::new(format!("<{what}>"), text))
    };
    // The other objects of a large world are needed only for the advice in a message.
    let named = named_objects(condition);
    let mut report = check(named.iter().filter_map(|name| core.declaration_of(name)).cloned().collect());
    if report.errors().next().is_some() {
        report = check(team.objects.clone());
    }
    if let Some(error) = report.errors().next() {
        return Err(ConditionError::Invalid {
            what,
            message: error.message.clone(),
            help: error.help.clone(),
        });
    }
    if let Some(gone) = pending_removals(core).find(|name| named.contains(name)) {
        return Err(ConditionError::BeingRemoved { what, object: gone });
    }
    Ok(())
}

/// The objects that the arbiter has been asked to remove.
pub(crate) fn pending_removals(core: &ServiceView) -> impl Iterator<Item = Name> {
    core.pending_inputs().filter_map(|input| match input {
        OperatorInput::Remove { name } => Some(Name::new(name)),
        _ => None,
    })
}

pub(crate) fn ground_goals(
    core: &ServiceView,
    mission: &Mission,
) -> Result<Vec<GroundCondition>, InterpretError> {
    mission.subgoals().map(|subgoal| core.interpreter().ground_condition(&subgoal.goal)).collect()
}

/// The facts that a mission's goal asks for, in any of its alternatives.
pub(crate) fn goal_facts(core: &ServiceView, mission: &Mission) -> Vec<GroundAtom> {
    let goals = ground_goals(core, mission).unwrap_or_default();
    goals.iter().flat_map(|goal| goal.literals()).filter(|it| it.holds).map(|it| it.atom.clone()).collect()
}

/// Has the plans for other missions leave this one's goal true. That begins when it is read, since a plan may start
/// from the state after its steps, and is renewed when it is done.
pub(super) fn note_goal_facts(core: &ServiceView, missions: &mut Missions, key: Key) {
    let facts = missions.get(key).filter(|it| !it.is_chore()).map(|mission| goal_facts(core, mission));
    missions.leftovers.goal_facts.extend(facts.into_iter().flatten());
}

/// How many parts a mission's goals have that different robots could do.
pub(crate) fn parts_of(core: &ServiceView, vocabulary: &Vocabulary, mission: &Mission) -> usize {
    let goals = ground_goals(core, mission).unwrap_or_default();
    goals.iter().map(|goal| parts(goal, &vocabulary.structure.variables.subjects).len()).sum()
}

/// Whether an open step of a mission affects its goal. A move of a robot that has since lost the job does not
/// count.
pub(crate) fn has_open_work(core: &ServiceView, mission: &Mission) -> bool {
    if mission.attempts.is_empty() {
        return false;
    }
    let Ok(goals) = ground_goals(core, mission) else { return true };
    let is_derived = |goal: &GroundCondition| {
        let axioms = &core.team().domain.axioms;
        goal.literals().iter().any(|it| axioms.iter().any(|axiom| axiom.head.name == it.atom.predicate))
    };
    let mut own = core.view().status().attempts.iter().filter(|it| mission.attempts.contains(&it.id));
    own.any(|attempt| goals.iter().any(|goal| is_derived(goal) || core.affects(&attempt.act, goal)))
}

/// The facts of a goal that hold in a state. Of its alternatives, only those count that hold as a whole.
pub(crate) fn supporting_facts<'a>(
    core: &ServiceView,
    state: &WorldState,
    goal: &'a GroundCondition,
) -> Vec<&'a GroundAtom> {
    match goal {
        GroundCondition::And(parts) => {
            parts.iter().flat_map(|part| supporting_facts(core, state, part)).collect()
        }
        GroundCondition::Or(parts) => {
            let reached = parts.iter().filter(|part| core.interpreter().holds(state, part));
            reached.flat_map(|part| supporting_facts(core, state, part)).collect()
        }
        GroundCondition::Literal(literal) if literal.holds && state.facts.contains(&literal.atom) => {
            vec![&literal.atom]
        }
        GroundCondition::Literal(_) | GroundCondition::Compare(..) => Vec::new(),
    }
}

/// Stores what a mission's instruction or goal means, which makes the mission ready.
pub(crate) fn understand(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    key: Key,
    understanding: MissionSpec,
) {
    missions.edit(key, |mission| {
        mission.status.assumptions = understanding.assumptions.iter().map(Note::to_string).collect();
        mission.understanding = Some(understanding);
    });
    super::jobs::list(core, missions, key);
    missions.apply(key, Event::Understood);
    note_goal_facts(core, missions, key);
    if let Err(why) = note_subjects(core, vocabulary, missions, key) {
        // It has no steps for this goal, so none have to be taken back.
        missions.apply(key, Event::Withdrawn(Some(why)));
    }
}

/// Finds the state variables that a mission's goal prescribes. Fails if the goal no longer fits the world.
pub(crate) fn note_subjects(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    key: Key,
) -> Result<(), Reason> {
    let Some(mission) = missions.get(key) else { return Ok(()) };
    let goals = ground_goals(core, mission)
        .map_err(|error| Reason::Invalid(format!("its goal is no longer valid in this world: {error}")))?;
    let mut subjects = BTreeSet::new();
    for goal in &goals {
        subjects.extend(vocabulary.subjects_of(goal));
    }
    if subjects != mission.subjects {
        missions.edit(key, |mission| mission.subjects = subjects);
    }
    Ok(())
}

/// Moves the earliest deadline in `task` to the mission, counted from its submission, and drops the other deadlines.
pub(crate) fn take_deadline(settings: &Rules, missions: &mut Missions, key: Key, task: &mut MissionSpec) {
    let spoken = deadlines(&task.bans);
    let Some(units) = spoken.iter().map(|(time, _)| *time).reduce(f64::min) else { return };
    task.bans.retain(|ban| !ban.is_deadline());
    let ms = (units * settings.time_unit.unwrap_or(SPOKEN_UNIT).as_secs_f64() * 1e3).round() as u64;
    missions.edit(key, |mission| {
        let deadline = &mut mission.status.submission.deadline_ms;
        let ms = *deadline.insert(deadline.map_or(ms, |given| given.min(ms)));
        task.assumptions
            .push(Note::remark(format!("the whole mission is due {} s after submission", ms as f64 / 1e3)));
    });
}
