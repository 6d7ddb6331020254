//! `lamma new --map`: a world on an imported layout.

use std::path::Path;

use lamma_layout::{Options, import};
use lamma_team::error::Failure;
use lamma_world::Disconnected;

use crate::cli::NewArgs;
use crate::out::say;

/// Writes the world, and says what it is.
pub fn world_on_map(args: &NewArgs, file: &Path, folder: &Path) -> Result<String, Failure> {
    let options = Options {
        robots: args.robots,
        jobs: args.goals,
        seed: args.seed,
        robot_size: args.robot_size,
        fleets: args.fleet.clone(),
        is_controlled: args.controlled,
        disconnected: if args.largest_part { Disconnected::KeepLargestPart } else { Disconnected::Refuse },
    };
    let imported = import(file, folder, &options)?;
    imported.summary.iter().for_each(say);
    Ok(format!("a world with {} places and {} lanes", imported.places, imported.lanes))
}
