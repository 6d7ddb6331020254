//! The entry points of a team's processes: `lamma robot`, `lamma coordinator` and `lamma simulator`. Each reads the
//! run's settings from its folder, builds its state machine, joins the bus and runs the event loop.
//!
//! The launcher starts them as a rule; over Zenoh they can be started by hand. A *seat* is the range of robots that
//! share one process, and `Kept` is the journal from which a restarted process continues.

use std::ops::Range;
use std::sync::Arc;
use std::time::Instant;

use lamma_bus::Bus;
use lamma_bus::driver::{Settings, birth_by_clock, drive};
use lamma_bus::journal::Journal;
#[cfg(feature = "zenoh")]
use lamma_coordinator::{Responsive, Work, WorkDone};
use lamma_protocol::{AgentId, Machine, Node, Revision};
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::executor::{drive_robots, reserve_ledgers};
use lamma_team::exit;
use lamma_team::run::artefacts::Usage;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::{TeamDir, coordinate};
use lamma_team::team::join::{join, seat};
use lamma_team::team::journals::Kept;
use lamma_team::team::large_result::AnyResult;
use lamma_team::team::machines::{Parts, arbiter_parts, coordinator_parts, planner_of, robot_parts};

use crate::cli::{ChildArgs, CoordinatorArgs};

/// A robot, or all that share its process, until the run is over.
pub fn robot(args: &ChildArgs) -> Result<u8, Failure> {
    let (first, seat) = (AgentId(args.agent), seat(&args.member()));
    if seat.len() == 1 {
        lamma_bus::process::use_one_heap();
    }
    let mut spec = RunSpec::read(&args.run_dir)?;
    if let Some(name) = &args.name {
        spec = Arc::new(spec.with_robots([(args.agent, name.clone())]));
    }
    let (mut robots, names) = (Vec::new(), spec.source.names());
    for agent in seat.clone().map(AgentId) {
        let mut robot = robot_parts(&spec, &args.run_dir, agent)?.machine;
        if let Some(name) = &args.name {
            robot = robot.only_as(name);
        }
        if seat.len() > 1 {
            robot = robot.keeping_no_frame();
        }
        robots.push((Node::Robot(agent), names[agent.index()].to_string(), robot));
    }
    let planner = planner_of(&spec, &args.run_dir, names.get(first.index()).copied().unwrap_or_default())?;
    let executors = spec.endpoints()?;
    if TeamDir::at(&args.run_dir).is_some() {
        reserve_ledgers(robots.iter().map(|(_, name, _)| name.as_str()), &executors, &args.run_dir);
    }
    let mut bus = enter(args, &spec, Node::Robot(first))?;
    let settings = settings(args, &spec, Instant::now(), seat);
    // The spec holds the names of the whole team, so it is freed before the long run.
    drop(spec);
    drive_robots(robots, &executors, &args.run_dir, bus.as_mut(), settings, planner)
        .map_err(Failure::fault)?;
    Ok(exit::SUCCESS)
}

/// The coordinator, until the run is over. Without a launcher it watches over the run itself.
pub fn coordinator(args: &CoordinatorArgs) -> Result<u8, Failure> {
    if !args.child.launched && args.child.bus != Transport::Zenoh {
        return Err(Failure::bad_input(
            "without a launcher a coordinator needs --bus zenoh; see `lamma run`",
        ));
    }
    #[cfg(feature = "zenoh")]
    if let Some(team) = TeamDir::at(&args.child.run_dir).filter(|_| !args.child.launched) {
        let lost_after = std::time::Duration::from_secs_f64(args.lost_after);
        return lamma_team::standing::internal::coordinate_by_hand(&team, &args.child.member(), lost_after)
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
    parts: Parts<Responsive, Work, WorkDone>,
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

/// The simulator, until it is told to end.
pub fn simulator(args: &ChildArgs) -> Result<u8, Failure> {
    let spec = RunSpec::read(&args.run_dir)?;
    let kept = Kept::open(&spec, &args.run_dir, "simulator")?;
    let parts = arbiter_parts(&spec, &spec.world()?, &args.run_dir, Some(&kept))?;
    serve(args, &spec, Node::Simulator, parts, kept.journal)
}

/// The settings of the process's event loop. Its messages supersede those of earlier starts of the process, and its
/// tick 0 was at `start`. Its events go into the run's event log under the names of its `robots`.
fn settings<Done>(
    args: &ChildArgs,
    spec: &RunSpec,
    start: Instant,
    robots: Range<u16>,
) -> Settings<'static, Done> {
    let birth = birth(args, spec);
    let first = usize::from(robots.start);
    let names = spec.source.names().into_iter().skip(first).take(robots.len()).map(String::from).collect();
    let sink = spec.pen(&args.run_dir).map(|pen| pen.sink_from(start, first, names));
    Settings { start, sink, incarnation: birth.incarnation, number: birth.number, ..Settings::default() }
}

/// The revision with which this start of the process begins to number its messages. It exceeds those of earlier starts.
pub(super) fn birth(args: &ChildArgs, spec: &RunSpec) -> Revision {
    let counted = |incarnation| Revision { incarnation, number: 0 };
    // A host of a standing team may restart, and count from zero again, while the other hosts remember it.
    let outlives_hosts = !spec.away.is_empty() && TeamDir::at(&args.run_dir).is_some();
    match args.launched {
        true if outlives_hosts => birth_by_clock(),
        true => counted(args.incarnation.unwrap_or_default()),
        false => args.incarnation.map_or_else(birth_by_clock, counted),
    }
}

/// Joins the run.
fn enter(args: &ChildArgs, spec: &RunSpec, node: Node) -> Result<Box<dyn Bus>, Failure> {
    set_up_process(args)?;
    join(&args.member(), spec, node)
}

/// Ties the process to the launcher if there is one, and lets it open enough files.
pub(super) fn set_up_process(args: &ChildArgs) -> Result<(), Failure> {
    if args.launched {
        lamma_bus::process::tie_self_to_parent().map_err(Failure::fault)?;
        // The second line of defence, should the parent die without the kernel telling us.
        lamma_bus::process::exit_when_stdin_closes().map_err(Failure::fault)?;
    }
    lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
    Ok(())
}

fn serve<M>(
    args: &ChildArgs,
    spec: &RunSpec,
    node: Node,
    parts: Parts<M, M::Job, M::Done>,
    journal: Journal,
) -> Result<u8, Failure>
where
    M: Machine,
    M::Job: Send + 'static,
    M::Done: Send + 'static,
{
    let mut bus = enter(args, spec, node)?;
    let Parts { mut machine, workers } = parts;
    let start = journal.start();
    let settings = Settings { journal: Some(journal), ..settings(args, spec, start, 0..0) };
    drive(&mut machine, bus.as_mut(), settings, workers).map_err(Failure::fault)?;
    Usage::write(&args.run_dir, bus.as_ref());
    Ok(exit::SUCCESS)
}
