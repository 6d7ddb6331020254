//! Runs of which not all processes are on this host, or that were started by hand.

use std::path::Path;
use std::time::Instant;

use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::inject::evidence::injected;
use lamma_team::json;
use lamma_team::launch::{Launched, supervise_run};
use lamma_team::record::Chronicle;
use lamma_team::run::labels::WrittenNames;
use lamma_team::run::spec::RunSpec;
use lamma_team::team::host::Host;

use super::measures::add_measures;
use crate::cli::Format;
use crate::console::progress::Progress;
use crate::console::summary::{ending, summary};
use crate::out::{say, say_fitted};

/// Starts a run whose processes are not all on this host, watches over it, writes and prints its outcome, and gives
/// the exit code.
pub fn see_through(
    start: impl FnOnce() -> Result<Box<dyn Host>, Failure>,
    spec: &RunSpec,
    bus: Transport,
    folder: &Path,
    format: Format,
) -> Result<u8, Failure> {
    let started = Instant::now();
    let world = spec.world()?;
    let chronicle = Chronicle::begin(spec, &world, bus.name(), folder);
    let mut progress = Progress::new(format, spec, &world);
    let (mut result, processes) = supervise_run(start()?, spec, &mut progress, &chronicle)?;
    WrittenNames::of(&spec.source).show_in(&mut result);
    let is_brief = progress.is_brief(result.plan.actions.len());
    // This removes the bar.
    drop(progress);
    let injected = injected(spec, folder, &chronicle)?;
    let (folder, elapsed) = (folder.to_path_buf(), started.elapsed());
    let launched = Launched { result, processes, folder, elapsed, injected };
    let mut json = json::save(&launched, bus, spec.seed, &spec.lm.spec)?;
    let findings = add_measures(&mut json, spec, &world, &launched)?;
    match format {
        Format::Json => say(serde_json::to_string(&json).map_err(Failure::fault)?),
        Format::Text if is_brief => say_fitted(&summary(&launched, &findings)),
        Format::Text => say_fitted(&ending(&launched, &findings, false)),
    }
    Ok(exit::of(launched.result.outcome))
}
