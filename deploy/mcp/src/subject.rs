//! What a server is about, and the state from which its tools describe and plan.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use lamma_pddl::ast::Condition;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::user_world::UserWorld;
use lamma_team::run::world::{Task, WorldSource};
use lamma_team::standing::{
    Answer, Client, ClientError, PresentWorld, Request, RobotState, TeamDir, write_present_world,
};
use tempfile::TempDir;

use crate::call::Refusal;

const NOT_PRESENT: &str = "This is not the team's present state: it does not reflect the team's past \
    actions or rules. The present state is only available for teams started from a world folder.";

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
    /// `None` if the state is the initial one.
    pub present: Option<PresentWorld>,
    /// How it differs from what the team would plan with.
    pub notes: Vec<String>,
    scratch: TempDir,
}

impl Snapshot {
    /// A folder that is removed with the snapshot.
    pub(crate) fn scratch(&self) -> &Path {
        self.scratch.path()
    }

    pub fn state(&self) -> &'static str {
        if self.present.is_some() { "the team's present state" } else { "the world's initial state" }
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
        let private = Permissions::from_mode(0o700);
        let scratch = tempfile::Builder::new().prefix("lamma-mcp-").permissions(private).tempdir();
        let scratch = scratch.map_err(|error| Failure::io("write", &std::env::temp_dir(), &error))?;
        let team = match self {
            Subject::Team(team) => team,
            Subject::World(world) => {
                let spec = RunSpec::new(source_of(world.clone())?);
                return Ok(Snapshot { spec, present: None, notes: Vec::new(), scratch });
            }
        };
        let own = RunSpec::read(team.path())?;
        let Some(present) = write_present_world(team, &scratch.path().join("world"))? else {
            let spec = with_settings_of(&own, own.source.clone());
            return Ok(Snapshot { spec, present: None, notes: vec![NOT_PRESENT.into()], scratch });
        };
        let spec = with_settings_of(&own, source_of(present.world.clone())?);
        let mut notes = match self.client()?.call(&Request::Status { id: None }) {
            Ok(status) => differences(&status, &spec),
            Err(ClientError::Down(_)) => vec!["The team is down, and this is its last known state.".into()],
            Err(error) => return Err(error.into()),
        };
        notes.extend(listing(
            "`plan` checks its result against these rules, but cannot take them into account while \
             searching",
            present.prohibitions(),
        ));
        notes.extend(listing(
            "These constraints are violated or still pending, so `plan` and the team may evaluate them \
             differently",
            present.unsettled.iter().map(String::as_str).collect(),
        ));
        if present.is_belief {
            notes.push(
                "This state reflects the team's belief: assumed values are used for facts that have not \
                 been observed yet."
                    .into(),
            );
        }
        Ok(Snapshot { spec, present: Some(present), notes, scratch })
    }
}

/// Only how the team reads and plans: no executors, hosts or faults.
fn with_settings_of(team: &RunSpec, source: WorldSource) -> RunSpec {
    let mut spec = RunSpec::new(source);
    spec.seed = team.seed;
    spec.allocator = team.allocator;
    spec.method = team.method;
    spec.options.coordinator.objective = team.options.coordinator.objective;
    spec.options.coordinator.tidy = team.options.coordinator.tidy;
    spec.options.coordinator.effort = team.options.coordinator.effort;
    spec.options.coordinator.own_methods = team.options.coordinator.own_methods.clone();
    spec.lm = team.lm.clone();
    spec.lm.timeout_ms = None;
    if spec.lm.spec.starts_with("record:") {
        // The cassette is the team's.
        spec.lm.spec = "openai".into();
    }
    spec
}

fn differences(status: &Answer, spec: &RunSpec) -> Vec<String> {
    let mut notes = Vec::new();
    let open = status.missions.iter().filter(|mission| !mission.state.is_final()).count();
    if open > 0 {
        notes
            .push(format!("The team's open missions ({open}) are not included, and will change this state."));
    }
    let planned = spec.source.robot_names();
    let (mut unavailable, mut unused) = (Vec::new(), Vec::new());
    for robot in &status.robots {
        if !planned.iter().any(|name| name.eq_ignore_ascii_case(&robot.name)) {
            unused.push(robot.name.as_str());
        } else if !matches!(robot.state, RobotState::Idle | RobotState::Busy) {
            unavailable.push(robot.name.as_str());
        }
    }
    notes.extend(listing(
        "`plan` may use these robots, although the team is not currently assigning \
            work to them",
        unavailable,
    ));
    notes.extend(listing(
        "`plan` does not use these robots, because they were added after the \
        team started",
        unused,
    ));
    notes
}

fn listing(what: &str, items: Vec<&str>) -> Option<String> {
    (!items.is_empty()).then(|| format!("{what}: {}", items.join("; ")))
}
