//! The process of the equipment: `lamma robot` under the name of its first channel.

use std::sync::Arc;
use std::time::Instant;

use lamma_bus::driver::{Settings, birth_by_clock};
use lamma_protocol::Revision;
use lamma_protocol::internal::is_channel;
use lamma_team::error::Failure;
use lamma_team::executor::EquipmentChannel;
use lamma_team::exit;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::TeamDir;
use lamma_team::team::join::join;

use crate::cli::ChildArgs;

pub fn is_meant(args: &ChildArgs) -> bool {
    args.name.as_deref().is_some_and(is_channel)
}

/// Drives each channel on a thread, until the run is over or one fails.
pub fn serve(args: &ChildArgs) -> Result<u8, Failure> {
    if args.launched {
        lamma_bus::process::tie_self_to_parent().map_err(Failure::fault)?;
        lamma_bus::process::exit_when_stdin_closes().map_err(Failure::fault)?;
    }
    lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
    let spec = RunSpec::read(&args.run_dir)?;
    let (start, birth) = (Instant::now(), birth(args, &spec));
    let (ends, ended) = std::sync::mpsc::channel();
    for channel in EquipmentChannel::all(&spec, &args.run_dir)? {
        let (member, spec, ends) = (args.member(), Arc::clone(&spec), ends.clone());
        let drive = move || {
            let mut bus = join(&member, &spec, channel.node())?;
            let team = spec.source.names().into_iter().map(String::from).collect();
            let sink = spec.pen(&member.run_dir).map(|pen| pen.sink(start, team));
            let Revision { incarnation, number } = birth;
            let settings = Settings { start, sink, incarnation, number, ..Settings::default() };
            channel.drive(bus.as_mut(), settings).map_err(Failure::fault)
        };
        std::thread::Builder::new().spawn(move || drop(ends.send(drive()))).map_err(Failure::fault)?;
    }
    drop(ends);
    ended.into_iter().try_for_each(|end| end.map(drop))?;
    Ok(exit::SUCCESS)
}

/// The first revision of this start of the process, by the same rule as a robot's.
fn birth(args: &ChildArgs, spec: &RunSpec) -> Revision {
    let outlives_hosts = args.launched && !spec.away.is_empty() && TeamDir::at(&args.run_dir).is_some();
    let counted = args.incarnation.or(args.launched.then_some(0)).filter(|_| !outlives_hosts);
    counted.map_or_else(birth_by_clock, |incarnation| Revision { incarnation, number: 0 })
}
