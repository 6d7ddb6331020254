//! The entry point for programs: describe a team and its task, then run it.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use lamma_domains::world::Rules;
use lamma_pddl::ast::Condition;
use lamma_protocol::message::Event;

use crate::error::Failure;
use crate::inject::check::check;
use crate::launch::{Launched, launch};
use crate::run::faults::single_faults;
use crate::run::folder::{RunDir, RunDirError};
use crate::run::members::robots;
use crate::run::spec::RunSpec;
use crate::run::user_world::UserWorld;
use crate::run::world::{Household, Task, World, WorldSource};
use crate::stale_world::refuse_stale;
use crate::team::reader::language_model;
use crate::{Transport, exit, json};

/// Why a team could not run. A goal that was not reached is no error: see the result's `outcome`.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A scene, robot, file, fault or model setting is invalid.
    #[error(transparent)]
    Input(Failure),
    /// There is neither an instruction nor a goal.
    #[error("the team has no task: give it an instruction or a goal")]
    NoTask,
    /// The executable that the processes start from is missing.
    #[error("cannot find `{}`: install lamma, set `Team::executable`, or use `Transport::Inproc`", .0.display())]
    ExecutableNotFound(PathBuf),
    /// The run folder cannot be created.
    #[error(transparent)]
    RunDir(#[from] RunDirError),
    /// The run folder holds another run.
    #[error("{} already contains a run: choose another folder", .0.display())]
    RunDirInUse(PathBuf),
    /// The host, the transport or a process failed.
    #[error(transparent)]
    Runtime(Failure),
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Error {
        if failure.code == exit::BAD_INPUT { Error::Input(failure) } else { Error::Runtime(failure) }
    }
}

/// A team and its task. The defaults are those of `lamma run`.
#[derive(Clone, Debug)]
#[must_use]
pub struct Team {
    spec: RunSpec,
    task: Option<Task>,
    faults: Vec<String>,
    transport: Transport,
    run_dir: Option<PathBuf>,
}

impl From<RunSpec> for Team {
    fn from(spec: RunSpec) -> Team {
        Team { spec, task: None, faults: Vec::new(), transport: Transport::Iceoryx2, run_dir: None }
    }
}

impl Team {
    /// Robots, named as for `--team`, in a household scene.
    pub fn household(scene: &str, team: &[&str]) -> Result<Team, Error> {
        let names: Vec<String> = team.iter().map(ToString::to_string).collect();
        let household = Household {
            scene: scene.into(),
            team: robots(&names, &[])?,
            objects: None,
            rules: Rules::default(),
            task: Task::Goal(Vec::new()),
            score: None,
        };
        Ok(RunSpec::new(WorldSource::Household(household)).into())
    }

    /// The robots of a world folder, with the goal of its problem unless another task is set.
    pub fn world(folder: impl AsRef<Path>) -> Result<Team, Error> {
        refuse_stale(folder.as_ref())?;
        Ok(RunSpec::new(WorldSource::of_world(UserWorld::folder(folder.as_ref())?, None)?).into())
    }

    /// The agents and the goal of a multi-agent PDDL task.
    pub fn pddl(domain: impl AsRef<Path>, problem: impl AsRef<Path>) -> Result<Team, Error> {
        Ok(RunSpec::new(WorldSource::pddl(domain.as_ref(), problem.as_ref())?).into())
    }

    /// Sets the task, in English.
    pub fn instruction(self, text: impl Into<String>) -> Team {
        Team { task: Some(Task::Instruction { text: text.into(), assume: false }), ..self }
    }

    /// Sets the task as a PDDL goal.
    pub fn goal(self, pddl: impl Into<String>) -> Team {
        Team { task: Some(Task::Condition(pddl.into())), ..self }
    }

    /// Sets the transport. Teams of processes take over this program's SIGINT, SIGTERM and SIGHUP.
    pub fn transport(self, transport: Transport) -> Team {
        Team { transport, ..self }
    }

    /// Sets the folder for logs and results, instead of a new one in `.lamma/runs`.
    pub fn run_dir(self, folder: impl Into<PathBuf>) -> Team {
        Team { run_dir: Some(folder.into()), ..self }
    }

    /// Sets the executable that the processes start from, instead of `lamma` on the `PATH`.
    pub fn executable(self, path: impl Into<PathBuf>) -> Team {
        self.configure(|spec| spec.executable = Some(path.into()))
    }

    /// Sets the time limit of the whole run.
    pub fn time_limit(self, limit: Duration) -> Team {
        self.configure(|spec| {
            spec.time_limit_ms = u32::try_from(limit.as_millis()).unwrap_or(u32::MAX).into()
        })
    }

    /// Injects a fault, such as `kill robot2 before 3`.
    pub fn fault(mut self, fault: impl Into<String>) -> Team {
        self.faults.push(fault.into());
        self
    }

    /// Changes any other setting: the seed, the language model, timeouts.
    pub fn configure(mut self, change: impl FnOnce(&mut RunSpec)) -> Team {
        change(&mut self.spec);
        self
    }

    /// Starts the team, waits for the outcome and stops all its processes.
    pub fn run(self) -> Result<Launched, Error> {
        self.run_with(|_| {})
    }

    /// Like [`Team::run`], and calls `progress` for each phase, step and fault.
    pub fn run_with(self, mut progress: impl FnMut(&Event)) -> Result<Launched, Error> {
        let Team { mut spec, task, faults, transport, run_dir } = self;
        spec.source.forget_files();
        set_task(&mut spec.source, task)?;
        let faults = single_faults(&faults, &spec)?;
        spec.inject.extend(faults);
        let world = Arc::new(spec.world()?);
        if spec.source.task().is_none()
            && matches!(&*world, World::Team(task) if task.goal == Condition::TRUE)
        {
            return Err(Error::NoTask);
        }
        check(&spec, &world)?;
        if !spec.lm.is_built_in() {
            language_model(&spec.lm, spec.seed)?;
        }
        if transport != Transport::Inproc {
            spec.executable = Some(locate(spec.executable.unwrap_or_else(|| "lamma".into()))?);
        }
        let folder = RunDir::create(run_dir.as_deref())?;
        if folder.path().join("run.json").exists() {
            return Err(Error::RunDirInUse(folder.path().into()));
        }
        spec.id = folder.id().into();
        let (seed, lm) = (spec.seed, spec.lm.spec.clone());
        let launched = launch(spec, world, transport, folder.path(), &mut progress)?;
        json::save(&launched, transport, seed, &lm)?;
        Ok(launched)
    }
}

fn set_task(source: &mut WorldSource, task: Option<Task>) -> Result<(), Error> {
    match (source, task) {
        (_, Some(Task::Instruction { text, .. })) if text.trim().is_empty() => return Err(Error::NoTask),
        (WorldSource::Household(Household { task: Task::Goal(goal), .. }), None) if goal.is_empty() => {
            return Err(Error::NoTask);
        }
        (_, None) => {}
        (WorldSource::Household(household), Some(task)) => household.task = task,
        (WorldSource::Pddl(files), Some(task))
            if files.world.is_some() || matches!(task, Task::Condition(_)) =>
        {
            files.task = Some(task);
        }
        (_, Some(_)) => {
            return Err(Failure::bad_input(
                "this PDDL task already has its own goal: to set a different \
                task, use `Team::world`",
            )
            .into());
        }
    }
    Ok(())
}

/// Finds an executable as a shell does.
fn locate(program: PathBuf) -> Result<PathBuf, Error> {
    let candidates = match std::env::var_os("PATH").filter(|_| program.components().count() == 1) {
        Some(path) => std::env::split_paths(&path).map(|folder| folder.join(&program)).collect(),
        None => vec![program.clone()],
    };
    candidates.into_iter().find(|file| file.is_file()).ok_or(Error::ExecutableNotFound(program))
}
