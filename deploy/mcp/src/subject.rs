//! What a server is about, and the state from which its tools describe and plan.

use std::path::Path;

use lamma_pddl::ast::Condition;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::user_world::UserWorld;
use lamma_team::run::world::{Task, WorldSource};
use lamma_team::standing::internal::write_present_world;
use lamma_team::standing::{Answer, Client, ClientError, Request, RobotState, TeamDir};
use tempfile::TempDir;

use crate::call::Refusal;

/// What a server is about.
#[derive(Clone, Debug)]
pub enum Subject {
    /// A world's files, which are read for each call.
    World(UserWorld),
    /// A standing team.
    Team(TeamDir),
}

/// A world in one state.
pub struct Snapshot {
    /// A run in it that would act on nothing.
    pub spec: RunSpec,
    /// Whether the state is a team's present one, or else the initial one.
    pub is_present: bool,
    /// How it differs from what the team would plan with.
    pub notes: Vec<String>,
    scratch: TempDir,
}

impl Snapshot {
    /// A folder that is removed with the snapshot.
    pub fn scratch(&self) -> &Path {
        self.scratch.path()
    }

    pub fn state(&self) -> &'static str {
        if self.is_present { "the team's present state" } else { "the world's initial state" }
    }
}

/// With a task, so that no time goes into a choice among the problem's preferences.
fn source_of(world: UserWorld) -> Result<WorldSource, Failure> {
    WorldSource::of_world(world, Some(Task::Condition(Condition::TRUE.to_string())))
}

impl Subject {
    pub(crate) fn client(&self) -> Result<Client, Refusal> {
        match self {
            Subject::World(_) => Err(Refusal::NoTeam),
            Subject::Team(team) => Ok(Client::new(team.clone())),
        }
    }

    pub(crate) fn snapshot(&self) -> Result<Snapshot, Refusal> {
        let scratch = tempfile::Builder::new().prefix("lamma-mcp-").tempdir();
        let scratch = scratch.map_err(|error| Failure::io("write", &std::env::temp_dir(), &error))?;
        let team = match self {
            Subject::Team(team) => team,
            Subject::World(world) => {
                let spec = RunSpec::new(source_of(world.clone())?);
                return Ok(Snapshot { spec, is_present: false, notes: Vec::new(), scratch });
            }
        };
        let own = RunSpec::read(team.path())?;
        let present = write_present_world(team, &scratch.path().join("world"))?;
        let is_present = present.is_some();
        let spec = with_settings_of(&own, present.map_or_else(|| Ok(own.source.clone()), source_of)?);
        let notes = match self.client()?.call(&Request::Status { id: None }) {
            _ if !is_present => vec![
                "This is not the team's present state, which is known only for a world folder: what the team has done \
                 and its rules are left out."
                    .into(),
            ],
            Ok(status) => differences(&status, &spec)?,
            Err(ClientError::Down(_)) => {
                vec!["The team is down. This is its last state, without rules that forbid actions.".into()]
            }
            Err(error) => return Err(error.into()),
        };
        Ok(Snapshot { spec, is_present, notes, scratch })
    }
}

/// Only how the team reads and plans: no executors, hosts or faults.
fn with_settings_of(team: &RunSpec, source: WorldSource) -> RunSpec {
    let mut spec = RunSpec::new(source);
    spec.seed = team.seed;
    spec.allocator = team.allocator;
    spec.method = team.method;
    spec.options.objective = team.options.objective;
    spec.options.effort = team.options.effort;
    spec.lm = team.lm.clone();
    spec.lm.timeout_ms = None;
    if spec.lm.spec.starts_with("record:") {
        // The cassette is the team's.
        spec.lm.spec = "openai".into();
    }
    spec
}

fn differences(status: &Answer, spec: &RunSpec) -> Result<Vec<String>, Failure> {
    let mut notes = Vec::new();
    let open = status.missions.iter().filter(|mission| !mission.state.is_final()).count();
    if open > 0 {
        notes.push(format!("The team's open missions ({open}) are left out, and will change this state."));
    }
    let is_simulating = status.robots.iter().any(|robot| robot.step.is_some() && robot.attempt.is_none());
    if is_simulating && !spec.timing()?.durative.is_empty() {
        notes.push(
            "Simulated steps are running and have had only their start effects, so a goal may wrongly seem \
             infeasible. Ask again when the robots are idle."
                .into(),
        );
    }
    let mut note = |what: &str, names: Vec<&str>| {
        if !names.is_empty() {
            notes.push(format!("{what}: {}", names.join(", ")));
        }
    };
    let forbidding = status.rules.iter().filter(|rule| !rule.forbids.is_empty());
    note(
        "`plan` ignores these rules, which the team keeps",
        forbidding.map(|rule| rule.instruction.as_deref().unwrap_or(&rule.id)).collect(),
    );
    let planned = spec.source.names();
    let (with, without): (Vec<_>, Vec<_>) = status
        .robots
        .iter()
        .partition(|robot| planned.iter().any(|name| name.eq_ignore_ascii_case(&robot.name)));
    let unavailable =
        with.into_iter().filter(|robot| !matches!(robot.state, RobotState::Idle | RobotState::Busy));
    note(
        "`plan` may use these robots, which get no work now",
        unavailable.map(|it| it.name.as_str()).collect(),
    );
    note("`plan` does not use these added robots", without.into_iter().map(|it| it.name.as_str()).collect());
    Ok(notes)
}
