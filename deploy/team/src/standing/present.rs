//! A team's present state as a world of its own, for planning beside the team. It is read from the arbiter's journal,
//! so the team does no work for it and may be down.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lamma_pddl::ast::{Condition, Decimal, Init, Problem, TypedName};
use lamma_pddl::{Constraint, Name, Phase, Source, TimedLiteral, Timing, Tracked, without_constraints};
use lamma_planner::WorldState;
use lamma_planner::interpreter::Interpreter;
use lamma_planning::mission::result::ActionResult;
use lamma_protocol::message::ObjectChanges;
use lamma_protocol::{Act, Frame, Machine, Message, MonitorRecord, Output, Status};
use lamma_simulator::{after_open_steps, fits_description};
use lamma_world::World;

use super::edits::arbiter;
use super::folder::TeamDir;
use crate::error::Failure;
use crate::run::equipment::recorded_act;
use crate::run::spec::{RunSpec, stored_world};
use crate::run::user_world::UserWorld;
use crate::run::world::WorldSource;
use crate::team::integrity::{Integrity, JournalFile};

/// The keys of `world.toml` that planning reads. Others may name objects that have been removed.
const PLANNING_SETTINGS: [&str; 9] =
    ["version", "agent_types", "on_lost", "phrases", "names", "labels", "time_unit", "on_request", "restore"];

/// What the journal leads to.
struct Replayed {
    /// Once the open steps have ended, since a robot in a move is at no place.
    state: WorldState,
    constraints: Vec<Tracked>,
    status: Status,
    changes: ObjectChanges,
}

/// A team's world in its present state.
#[derive(Debug)]
pub struct PresentWorld {
    /// Its files.
    pub world: UserWorld,
    /// The constraints that are broken or wait for something, which a problem cannot say.
    pub unsettled: Vec<String>,
    /// Whether its state is the team's belief about hidden state, in which assumptions pass for facts.
    pub is_belief: bool,
    /// The actions that they forbid are not in the files.
    rules: Vec<MonitorRecord>,
    /// Their descriptions are evaluated in it, as when the team plans.
    state: WorldState,
}

impl PresentWorld {
    /// The words or else the ids of the rules that forbid actions.
    pub fn prohibitions(&self) -> Vec<&str> {
        self.rules.iter().filter(|rule| !rule.prohibitions.is_empty()).map(in_words).collect()
    }

    /// The first step that one of them forbids, with that rule.
    pub fn forbidden_step<'a>(
        &self,
        steps: &'a [ActionResult],
    ) -> Result<Option<(&'a ActionResult, &str)>, Failure> {
        if self.prohibitions().is_empty() {
            return Ok(None);
        }
        let task = self.world.load()?.task;
        let interpreter = Interpreter::new(&task.domain, &task.objects).map_err(Failure::fault)?;
        let is_of_type =
            |object: &str, kind: &str| interpreter.objects_of(&Name::new(kind)).any(|it| it == object);
        let fits =
            |object: &str, condition: &str| fits_description(&interpreter, &self.state, object, condition);
        let with_rule = |step: &'a ActionResult| {
            let (action, args) = recorded_act(&task, &step.robot, &step.action, &step.args);
            let act = Act::new(action.as_str(), args.iter().map(Name::as_str));
            let forbids =
                |rule: &&MonitorRecord| rule.prohibitions.iter().any(|it| it.forbids(&act, is_of_type, fits));
            self.rules.iter().find(forbids).map(|rule| (step, in_words(rule)))
        };
        Ok(steps.iter().find_map(with_rule))
    }
}

fn in_words(rule: &MonitorRecord) -> &str {
    rule.source.as_deref().unwrap_or(&rule.id)
}

/// Writes the team's world into an empty folder, with the present objects, state and constraints as its problem.
/// `None` if the team was not started from a user's world.
pub fn write_present_world(team: &TeamDir, folder: &Path) -> Result<Option<PresentWorld>, Failure> {
    let spec = RunSpec::read(team.path())?;
    let (WorldSource::Pddl(files), Some(world)) = (&spec.source, spec.source.user_world()?) else {
        return Ok(None);
    };
    let present = replay(team, &spec)?;
    let objects = living_objects(&world, &present.changes);
    let mut gone = BTreeSet::from_iter(present.changes.removed.iter().map(Name::new));
    gone.retain(|name| objects.iter().all(|object| object.name != *name));

    let stored = stored_world::read(files).map_err(|error| Failure::io("read", team.path(), &error))?;
    for (name, bytes) in stored {
        let owner = Name::new(name.file_stem().unwrap_or_default().to_string_lossy());
        let bytes = match name.to_string_lossy().to_lowercase().as_str() {
            "problem.pddl" => problem_text(&world, &present, &objects, &gone).into_bytes(),
            "world.toml" => settings_text(&bytes, &gone)?.into_bytes(),
            lamma_site::KEPT_SITE_FILE => continue,
            path if path.starts_with("robots/") && gone.contains(&owner) => continue,
            // A domain. What is left of its constraints is in the problem.
            path => without_constraints(&Source::from_bytes(path, &bytes)).into_bytes(),
        };
        let path = folder.join(name);
        let written =
            fs::create_dir_all(path.parent().unwrap_or(folder)).and_then(|()| fs::write(&path, bytes));
        written.map_err(|error| Failure::io("write", &path, &error))?;
    }
    let mut copy = files.clone();
    stored_world::point_to(&mut copy, folder);
    let agent_types = Vec::from_iter(world.agent_types.iter().map(Name::to_string));
    let rules = present.status.monitors;
    let is_unsettled = |tracked: &&Tracked| matches!(tracked.phase, Phase::Broken | Phase::Pending(_));
    let unsettled =
        present.constraints.iter().filter(is_unsettled).map(|it| it.constraint.to_string()).collect();
    let is_belief = !world.hidden.is_empty();
    Ok(copy.world.map(|world| PresentWorld {
        world: world.with_agent_types(&agent_types),
        unsettled,
        is_belief,
        rules,
        state: present.state,
    }))
}

fn replay(team: &TeamDir, spec: &RunSpec) -> Result<Replayed, Failure> {
    let journal = JournalFile { folder: team.path(), of: "simulator" };
    let records = journal.records();
    // Otherwise a damaged journal would pass for the initial state.
    if records.is_empty() && !matches!(journal.examine()?, Integrity::Whole) {
        let path = journal.path();
        return Err(Failure::fault(format!(
            "{} is damaged: run `lamma up` for recovery instructions",
            path.display()
        )));
    }
    let replayed = arbiter(spec, true)?.replay(records.iter().map(String::as_str));
    let mut arbiter = replayed.map_err(Failure::fault)?;
    let (state, constraints) = after_open_steps(&arbiter).map_err(Failure::fault)?;
    let mut present =
        Replayed { state, constraints, status: Status::default(), changes: ObjectChanges::default() };
    while let Some(output) = arbiter.poll_output() {
        match output {
            Output::Publish(_, Message::FactTable { objects, .. }) => present.changes = objects,
            Output::PublishFrame(words) => {
                present.status =
                    Frame::new(&words).map_err(Failure::fault)?.checked_status().map_err(Failure::fault)?
            }
            _ => {}
        }
    }
    Ok(present)
}

fn living_objects(world: &World, changes: &ObjectChanges) -> Vec<TypedName> {
    let removed = BTreeSet::from_iter(changes.removed.iter().map(Name::new));
    let kept = world.task.objects.iter().filter(|object| !removed.contains(&object.name)).cloned();
    kept.chain(changes.added.iter().map(|object| TypedName::new(&object.name, &object.object_type))).collect()
}

fn problem_text(world: &World, present: &Replayed, objects: &[TypedName], gone: &BTreeSet<Name>) -> String {
    let Replayed { state, status, .. } = present;
    let domain = &world.task.domain;
    let is_derived = |predicate: &Name| domain.axioms.iter().any(|axiom| axiom.head.name == *predicate);
    let facts = state.facts.iter().filter(|fact| !is_derived(&fact.predicate)).cloned().map(Init::Fact);
    let values =
        state.values.iter().map(|(term, value)| Init::Value(term.clone(), Decimal(value.to_string())));
    let problem = Problem {
        name: Name::new("present"),
        domain: domain.name.clone(),
        objects: objects.to_vec(),
        init: facts.chain(values).collect(),
        goal: Condition::TRUE,
        metric: None,
    };
    let timing = world.timing.with_windows(present.changes.book.literals());
    let to_come = timing.literals.iter().filter(|literal| literal.time > status.time);
    let to_come = to_come.filter(|literal| !literal.atom.args.iter().any(|object| gone.contains(object)));
    let literals =
        to_come.map(|literal| TimedLiteral { time: literal.time - status.time, ..literal.clone() });
    let text = Timing::new(Vec::new(), literals.collect()).problem_text(&problem);

    let constraints =
        Vec::from_iter(present.constraints.iter().filter_map(restated).map(|it| it.to_string()));
    let mut sections = Vec::from_iter(text.trim_end().strip_suffix(')').map(String::from));
    if !constraints.is_empty() {
        sections.push(format!("(:constraints (and {}))", constraints.join(" ")));
    }
    sections.extend(world.task.metric.iter().map(ToString::to_string));
    sections.join("\n  ") + ")\n"
}

/// What a constraint still asks for, as one whose history begins with the present state.
fn restated(tracked: &Tracked) -> Option<Constraint> {
    match (tracked.constraint.clone(), tracked.phase) {
        // A team goes on with a broken constraint, but a problem that begins with one has no plan.
        (_, Phase::Met | Phase::Broken) => None,
        (Constraint::AtMostOnce(seen), Phase::Ended) => {
            Some(Constraint::Always(Condition::Not(Box::new(seen))))
        }
        (Constraint::HoldDuring(from, until, held), _) => {
            (until > 0.0).then_some(Constraint::HoldDuring(from.max(0.0), until, held))
        }
        (Constraint::HoldAfter(from, held), _) => Some(Constraint::HoldAfter(from.max(0.0), held)),
        (unchanged, _) => Some(unchanged),
    }
}

fn settings_text(stored: &[u8], gone: &BTreeSet<Name>) -> Result<String, Failure> {
    let text = Source::from_bytes("world.toml", stored).text;
    let mut settings: toml::Table = text.parse().map_err(Failure::fault)?;
    settings.retain(|key, _| PLANNING_SETTINGS.contains(&key));
    for table in ["names", "labels"] {
        if let Some(toml::Value::Table(names)) = settings.get_mut(table) {
            names.retain(|name, _| !gone.contains(&Name::new(name)));
        }
    }
    let names_gone =
        |text: &str| text.split(['(', ')', ' ', '\t', '\n']).any(|word| gone.contains(&Name::new(word)));
    if let Some(toml::Value::Table(steps)) = settings.get_mut("on_request") {
        steps.retain(|step, _| !names_gone(step));
        for (_, permits) in steps.iter_mut() {
            let mut kept = permits.as_array().cloned().unwrap_or_else(|| vec![permits.clone()]);
            kept.retain(|fact| !fact.as_str().is_some_and(names_gone));
            *permits = kept.into();
        }
    }
    if let Some(toml::Value::Table(literals)) = settings.get_mut("restore") {
        literals
            .retain(|literal, condition| !names_gone(literal) && !condition.as_str().is_some_and(names_gone));
    }
    Ok(settings.to_string())
}
