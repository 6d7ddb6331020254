//! The requests that a study sends to its worker processes as JSON, one per process. Paths are relative to the study's
//! folder.

use lamma_planning::mission::method::Steps;
use lamma_planning::mission::result::Deviation;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{PddlFiles, WorldSource};
use serde::{Deserialize, Serialize};

use crate::fault::campaign::{Campaign, Resolve};
use crate::study::design::ToDraw;
use crate::study::design::task::{Source, Task};

/// Each variant names the type of its answer.
#[derive(Serialize, Deserialize)]
pub enum Order {
    /// Tests these runs without starting them, each with a description for messages. The answer is `()`.
    Check(Vec<(String, RunOrder)>),
    /// Writes the world, and draws each level of the faults from the seed. The answer is a [`Case`](super::case::Case).
    Draw { subject: Subject, wanted: ToDraw, seed: u64 },
    /// The answer is an [`Observation`](crate::fault::observation::Observation). The run's folder is kept at the path.
    Run { run: RunOrder, folder: String, is_kept_if_completed: bool },
    /// The transport benchmark. The answer is a [`Spread`](crate::scale::Spread) of the barrier latency.
    Barrier { is_zenoh: bool, robots: u16, seed: u64 },
}

/// A task with its seed.
#[derive(Clone, Serialize, Deserialize)]
pub struct Subject {
    pub task: Task,
    /// The task's id, if it comes from a file of tasks.
    pub id: Option<String>,
    pub seed: u64,
    /// Where its world goes, if that is generated.
    pub folder: String,
}

#[derive(Serialize, Deserialize)]
pub struct RunOrder {
    pub subject: Subject,
    pub options: Vec<String>,
    pub faults: Vec<String>,
}

/// A [`Failure`] as it leaves a worker.
#[derive(Serialize, Deserialize)]
pub struct Refusal {
    pub code: u8,
    pub text: String,
    pub deviations: Vec<Deviation>,
}

impl Subject {
    /// Its run with these options of `lamma run`, without faults.
    pub(crate) fn spec(&self, options: &[String], resolve: Resolve) -> Result<(RunSpec, Transport), Failure> {
        let task = &self.task;
        let agent_types = task.agent_types.iter().map(|name| format!("--agent-type={name}"));
        let mut campaign = Campaign {
            instruction: task.instruction.clone(),
            goal: task.goal.clone(),
            options: agent_types.chain(options.iter().cloned()).collect(),
            ..Campaign::default()
        };
        // With both, the team gets the instruction, and all methods are judged by the goal.
        let is_instructed_scene = task.instruction.is_some() && matches!(task.source, Source::Scene { .. });
        let judged_by = campaign.goal.take_if(|_| task.instruction.is_some());
        match task.source.clone() {
            Source::Example { .. } | Source::Map(_) | Source::Site(_) | Source::Generator { .. } => {
                campaign.world = Some(self.folder.clone());
            }
            Source::World(folder) => campaign.world = Some(folder),
            Source::Scene { name, team, robot } => {
                campaign = Campaign { scene: Some(name), team, robot, ..campaign };
            }
            Source::Tasks { file, goals_given, .. } => {
                campaign = Campaign {
                    tasks: Some(format!("./{file}")),
                    only: self.id.clone(),
                    goals_given,
                    ..campaign
                };
            }
        }
        let tasks = resolve(&campaign)?;
        let subject =
            tasks.subjects.into_iter().find(|subject| self.id.as_ref().is_none_or(|id| *id == subject.name));
        let mut spec = subject.ok_or_else(|| Failure::bad_input("the task is no longer in its file"))?.spec;
        spec.seed = self.seed;
        if spec.method.steps == Steps::Written && is_instructed_scene && judged_by.is_none() {
            return Err(Failure::bad_input(
                "--method cot does not produce a goal to check its steps against: add a PDDL `goal` under \
                 [task], or use `tasks`",
            ));
        }
        spec.options.judged_by = judged_by.or(spec.options.judged_by);
        Ok((task.first_robots.map_or(Ok(spec.clone()), |robots| with_first_robots(spec, robots))?, tasks.bus))
    }
}

/// The run of a world in which only the first robots take part.
pub fn with_first_robots(mut spec: RunSpec, robots: usize) -> Result<RunSpec, Failure> {
    let WorldSource::Pddl(PddlFiles { world: Some(mut world), task, .. }) = spec.source.clone() else {
        return Ok(spec);
    };
    let most = spec.source.robot_names().len();
    if most < robots {
        return Err(Failure::bad_input(format!(
            "the world has {most} robots; use team sizes of up to {most}"
        )));
    }
    world.first = Some(robots);
    spec.source = WorldSource::of_world(world, task)?;
    spec.with_equipment()
}
