//! Starts one run of an experiment, and measures it.

use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use lamma_bus::process::cpu_time;
use lamma_planning::mission::result::{OutcomeKind, RunResult};
use lamma_protocol::Node;
use lamma_team::error::Failure;
use lamma_team::fault::grammar::Fault;
use lamma_team::launch::{Launched, launch};
use lamma_team::run::artefacts::Usage;
use lamma_team::run::folder::claim;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use lamma_team::watch::Watcher;
use lamma_team::{Transport, exit};
use serde::{Deserialize, Serialize};

use super::orphans;
use crate::result_log::unwritable;

/// What a run has used, from the start of its processes to the end of the teardown.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Cost {
    /// Time on the clock.
    pub wall_ms: f64,
    /// CPU time of all processes. It is the run's own only if this process does nothing else meanwhile.
    pub cpu_ms: f64,
    /// Published and received by the coordinator and the simulator, each since its last start.
    pub messages: Option<u64>,
}

/// A run that has ended.
pub struct Measured {
    /// An error if the run could not be started, or not be ended in order.
    pub launched: Result<Launched, Failure>,
    /// What the run has used, also if it ended with an error.
    pub cost: Cost,
}

/// Runs the spec in `folder`. A run that is refused as bad input has no result, so its refusal is the error.
pub fn measured(
    spec: RunSpec,
    world: Arc<World>,
    bus: Transport,
    folder: &Path,
    watcher: &mut dyn Watcher,
) -> Result<Measured, Failure> {
    claim(folder).map_err(|e| unwritable(folder, &e))?;
    // A run must not go on from the journals of an earlier attempt. As a rule there are none.
    let _ = std::fs::remove_dir_all(folder.join("journal"));
    let spec = without_stand_in(spec)?;
    let (began, cpu_before) = (Instant::now(), cpu_time());
    let launched = launch(spec, world, bus, folder, watcher);
    let wall = began.elapsed();
    orphans::reap();
    if let Err(refusal @ Failure { code: exit::BAD_INPUT, .. }) = launched {
        return Err(refusal);
    }
    let cpu = cpu_time().saturating_sub(cpu_before);
    let messages = |node| Usage::read(folder, node).map(|usage| usage.messages);
    let cost = Cost {
        wall_ms: wall.as_micros() as f64 / 1e3,
        cpu_ms: cpu.as_micros() as f64 / 1e3,
        messages: [Node::Coordinator, Node::Simulator].into_iter().map(messages).sum(),
    };
    Ok(Measured { launched, cost })
}

/// The result of a run, also of one that could not be started or not be ended in order.
pub fn result_of(launched: Result<Launched, Failure>) -> RunResult {
    match launched {
        Ok(launched) => launched.result,
        Err(failure) => {
            let mut result = RunResult::unfinished(OutcomeKind::Error, &failure.text);
            result.deviations = failure.deviations.clone();
            result
        }
    }
}

/// The spec in which nothing stands in for a chat model, unless its failure is the injected fault.
fn without_stand_in(mut spec: RunSpec) -> Result<RunSpec, Failure> {
    let is_injected = spec.inject.iter().any(|fault| matches!(fault, Fault::Model(_)));
    spec.lm.alone |= !is_injected && !spec.options.falls_back;
    Ok(spec)
}
