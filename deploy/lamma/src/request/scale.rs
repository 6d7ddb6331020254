//! The runs that `lamma scale` measures.

use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;

use super::campaign::run_of;
use crate::cli::ScaleArgs;

/// The run of one size and seed.
pub fn spec(args: &ScaleArgs, robots: u16, seed: u64) -> Result<RunSpec, Failure> {
    let mut line =
        vec!["run".to_string(), format!("--seed={seed}"), format!("--time-limit={}", args.time_limit)];
    line.extend(args.workers.map(|workers| format!("--workers={workers}")));
    line.extend(args.no_record.then(|| "--no-record".into()));
    if let Some(scene) = &args.scene {
        line.extend([format!("--scene={scene}"), format!("--team={robots}")]);
    }
    line.extend(args.options.iter().cloned());
    line.extend(args.instruction.iter().flat_map(|text| ["--".into(), text.clone()]));
    Ok(run_of(&line)?.0)
}
