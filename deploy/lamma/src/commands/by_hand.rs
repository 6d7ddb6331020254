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
use lamma_team::run::spec::RunSpec;
use lamma_team::team::host::Host;

use crate::cli::Format;
use crate::console::show;
use crate::console::watch::lines;
use crate::out::say;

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
    let chronicle = Chronicle::begin(spec, &spec.world()?, bus.name(), folder);
    let (result, processes) = supervise_run(start()?, spec, lines(format).as_mut(), &chronicle)?;
    let injected = injected(spec, folder, &chronicle)?;
    let (folder, elapsed) = (folder.to_path_buf(), started.elapsed());
    let launched = Launched { result, processes, folder, elapsed, injected };
    let json = json::save(&launched, bus, spec.seed, &spec.lm.spec)?;
    match format {
        Format::Json => say(serde_json::to_string(&json).map_err(Failure::fault)?),
        Format::Text => say(show::result(&launched.result).trim_end()),
    }
    Ok(exit::of(launched.result.outcome))
}
