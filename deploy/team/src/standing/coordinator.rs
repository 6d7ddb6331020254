//! The coordinator process of a standing team.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use lamma_bus::Bus;
use lamma_bus::driver::{Settings, Worker, drive_with_port};
use lamma_coordinator::Understood;
use lamma_coordinator::decompose::{Instruction, decompose, in_world};
use lamma_coordinator::standing::{Standing, StandingDone, StandingJob, Submission};
use lamma_lm::LanguageModel;
use lamma_lm::world::Vocabulary;
use lamma_pddl::ast::GroundAtom;
use lamma_protocol::Node;

use super::folder::TeamDir;
use super::port::ControlPort;
use crate::error::Failure;
use crate::record::recorded;
use crate::run::spec::RunSpec;
use crate::run::user_world::vocabulary;
use crate::run::world::World;
use crate::team::journals::Kept;
use crate::team::machines::{Parts, coordinator_parts, language_model};

/// Runs the coordinator and its control socket until the team goes down.
pub fn coordinate(
    team: TeamDir,
    spec: &RunSpec,
    kept: Kept,
    bus: &mut dyn Bus,
    settings: Settings<'_, StandingDone>,
) -> Result<(), Failure> {
    let world = Arc::new(spec.world()?);
    let Parts { machine, mut workers } = coordinator_parts(spec, team.path(), None, || Ok(world.clone()))?;
    let planner = workers.pop().ok_or_else(|| Failure::fault("the coordinator has no worker"))?;
    let machine = Standing::resume(machine.0, kept.lines(), kept.now()).map_err(Failure::fault)?;
    let shared = Arc::new((Mutex::new(planner), Mutex::new(Decomposer::new(spec, team.path(), world)?)));
    let worker = || -> Worker<StandingJob, StandingDone> {
        let shared = shared.clone();
        Box::new(move |job, cancel| match job {
            StandingJob::Core(job) => {
                StandingDone::Core(shared.0.lock().unwrap_or_else(PoisonError::into_inner)(job, cancel))
            }
            StandingJob::Read(submission, facts) => {
                let mut decomposer = shared.1.lock().unwrap_or_else(PoisonError::into_inner);
                StandingDone::Read(Box::new(decomposer.read(&submission, &facts, cancel)))
            }
            StandingJob::Check(check) => StandingDone::Checked(check.run(cancel)),
        })
    };
    let socket = team.socket();
    let mut port = ControlPort::open(team, &machine).map_err(|e| Failure::io("open", &socket, &e))?;
    drop(kept.records);
    let settings = Settings { journal: Some(kept.journal), ..settings };
    drive_with_port(&mut [(Node::Coordinator, machine)], bus, settings, vec![worker(), worker()], &mut port)
        .map(drop)
        .map_err(Failure::fault)
}

/// Reads the instructions of all missions with one language model.
struct Decomposer {
    model: Box<dyn LanguageModel>,
    world: Arc<World>,
    /// With the names and phrases of a world folder.
    vocabulary: Option<Vocabulary>,
    deadline: Duration,
    assume: bool,
}

impl Decomposer {
    fn new(spec: &RunSpec, folder: &Path, world: Arc<World>) -> Result<Self, Failure> {
        let mut model = language_model(&spec.lm, spec.seed)?;
        if let Some(pen) = spec.pen(folder) {
            model = recorded(model, pen);
        }
        let deadline = Duration::from_millis(spec.lm.timeout_ms.unwrap_or(spec.time_limit_ms / 2));
        Ok(Decomposer {
            model,
            world,
            vocabulary: spec.source.user_world()?.map(|world| vocabulary(&world)).transpose()?,
            deadline,
            assume: spec.instruction().is_some_and(|given| given.assume),
        })
    }

    fn read(
        &mut self,
        submission: &Submission,
        facts: &BTreeSet<GroundAtom>,
        cancel: &AtomicBool,
    ) -> Understood {
        let instruction = Instruction {
            text: submission.objective.text().trim().into(),
            assume: self.assume || submission.assume,
            deadline: self.deadline,
        };
        match &*self.world {
            World::Household(setup) => decompose(self.model.as_mut(), setup, facts, &instruction, cancel),
            World::Team(task) => {
                let vocabulary = self.vocabulary.get_or_insert_with(|| {
                    let robots: Vec<_> = task.agents.iter().map(|agent| agent.name.clone()).collect();
                    Vocabulary::new(&task.domain, &task.objects, &robots)
                });
                in_world(self.model.as_mut(), vocabulary, facts, &instruction, cancel)
            }
        }
    }
}
