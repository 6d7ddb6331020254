//! `lamma coordinator` begins here. Its state machine is in `coordinator/machine`, and that of a standing team in
//! `coordinator/standing`.

use std::sync::Arc;

#[cfg(feature = "zenoh")]
use lamma_bus::journal::Journal;
#[cfg(feature = "zenoh")]
use lamma_machine::machine::Coordinator;
#[cfg(feature = "zenoh")]
use lamma_machine::machine::work::{Done, Work};
use lamma_protocol::Node;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::{TeamDir, coordinate};
use lamma_team::team::journals::Kept;
use lamma_team::team::large_result::AnyResult;
use lamma_team::team::machines::{Parts, coordinator_parts};
use lamma_team::{Transport, exit};

use super::member::{enter, serve, settings};
use crate::cli::CoordinatorArgs;

/// The coordinator, until the run is over. Without a launcher it watches over the run itself.
pub fn main(args: &CoordinatorArgs) -> Result<u8, Failure> {
    if !args.child.launched && args.child.bus != Transport::Zenoh {
        return Err(Failure::bad_input(
            "a coordinator that is started manually needs --bus zenoh; to start a whole team, use `lamma run`",
        ));
    }
    #[cfg(feature = "zenoh")]
    if let Some(team) = TeamDir::at(&args.child.run_dir).filter(|_| !args.child.launched) {
        let lost_after = std::time::Duration::from_secs_f64(args.lost_after);
        return lamma_team::standing::coordinate_by_hand(&team, &args.child.member(), lost_after)
            .map(|()| exit::SUCCESS);
    }
    let spec = RunSpec::read(&args.child.run_dir)?;
    let kept = Kept::open(&spec, &args.child.run_dir, "coordinator")?;
    if let Some(team) = TeamDir::at(&args.child.run_dir) {
        let mut bus = enter(&args.child, &spec, Node::Coordinator)?;
        let settings = settings(&args.child, &spec, kept.journal.start(), 0..0);
        return coordinate(team, &spec, kept, bus.as_mut(), settings).map(|()| exit::SUCCESS);
    }
    let parts = coordinator_parts(&spec, &args.child.run_dir, Some(&kept), || spec.world().map(Arc::new))?;
    #[cfg(feature = "zenoh")]
    if !args.child.launched {
        return by_hand(args, &spec, parts, kept.journal);
    }
    let parts = Parts { machine: AnyResult::new(parts.machine, &args.child.run_dir), workers: parts.workers };
    serve(&args.child, &spec, Node::Coordinator, parts, kept.journal)
}

/// Runs the coordinator beside the launcher's part, and prints the outcome as `lamma run` does.
#[cfg(feature = "zenoh")]
fn by_hand(
    args: &CoordinatorArgs,
    spec: &RunSpec,
    parts: Parts<Coordinator, Work, Done>,
    journal: Journal,
) -> Result<u8, Failure> {
    use crate::commands::by_hand::see_through;
    use lamma_team::team::host::Host;
    use lamma_team::team::remote::RemoteHost;

    let lost_after = std::time::Duration::from_secs_f64(args.lost_after);
    let start = || -> Result<Box<dyn Host>, Failure> {
        Ok(Box::new(RemoteHost::start(&args.child.member(), lost_after, spec, parts, journal)?))
    };
    see_through(start, spec, Transport::Zenoh, &args.child.run_dir, args.format)
}
