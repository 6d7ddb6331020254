//! The process of the equipment: `lamma robot` under the name of its first channel.

use lamma_protocol::is_channel;
use lamma_team::error::Failure;
use lamma_team::executor::EquipmentChannel;
use lamma_team::exit;
use lamma_team::run::spec::RunSpec;

use super::member::{birth, set_up_process};
use crate::cli::ChildArgs;

pub fn is_meant(args: &ChildArgs) -> bool {
    args.name.as_deref().is_some_and(is_channel)
}

/// All channels, until the run is over or one fails.
pub fn serve(args: &ChildArgs) -> Result<u8, Failure> {
    set_up_process(args)?;
    let spec = RunSpec::read(&args.run_dir)?;
    EquipmentChannel::drive_all(&args.member(), birth(args, &spec))?;
    Ok(exit::SUCCESS)
}
