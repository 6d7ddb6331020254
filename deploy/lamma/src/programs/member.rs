//! What the programs share: setting the process up, joining the bus, and the event loop.

use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lamma_bus::Bus;
use lamma_bus::driver::{Settings, birth_by_clock, drive};
use lamma_bus::journal::Journal;
use lamma_protocol::{Machine, Node, Revision};
use lamma_team::error::Failure;
use lamma_team::launch::lossless_repeat_ms;
use lamma_team::run::artefacts::Usage;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::TeamDir;
use lamma_team::team::join::join;
use lamma_team::team::machines::Parts;
use lamma_team::{Transport, exit};

use crate::cli::ChildArgs;

/// The least pause between two repetitions in a large team with executors, where no message gets lost. It is well below
/// the silence after which a step is in doubt.
const LOSSLESS_REPEAT_MS: u64 = 1_000;

/// A turn of a process that serves many robots lasts at least this long for each of them, up to [`LONGEST_TURN`].
const TURN_PER_ROBOT: Duration = Duration::from_micros(4);
const LONGEST_TURN: Duration = Duration::from_millis(4);
/// A process with no more robots than this answers each input at once.
pub(super) const FEW_ROBOTS: usize = 100;

/// The run's settings, for the simulator or for robots.
pub(super) fn read_spec(args: &ChildArgs) -> Result<Arc<RunSpec>, Failure> {
    let mut spec = RunSpec::read(&args.run_dir)?;
    let is_lossless = args.bus == Transport::Iceoryx2
        && spec.away.is_empty()
        && spec.fault_bus.is_none()
        && spec.inject.is_empty();
    if is_lossless
        && spec.options.coordinator.repeat_ms.is_none()
        && lossless_repeat_ms(spec.team_size()).is_some()
    {
        Arc::make_mut(&mut spec).options.coordinator.repeat_ms = Some(LOSSLESS_REPEAT_MS);
    }
    Ok(spec)
}

/// How long a process that serves so many robots gathers inputs.
fn shortest_turn(robots: usize) -> Duration {
    if robots > FEW_ROBOTS { LONGEST_TURN.min(TURN_PER_ROBOT * robots as u32) } else { Duration::ZERO }
}

/// The settings of the process's event loop. Its messages supersede those of earlier starts of the process, and its
/// tick 0 was at `start`. Its events go into the run's event log under the names of its `robots`.
pub(super) fn settings(
    args: &ChildArgs,
    spec: &RunSpec,
    start: Instant,
    robots: Range<u16>,
) -> Settings<'static> {
    let birth = birth(args, spec);
    let first = usize::from(robots.start);
    let names = spec.source.names().into_iter().skip(first).take(robots.len()).map(String::from).collect();
    let sink = spec.pen(&args.run_dir).map(|pen| pen.sink(start, first, names));
    let (Revision { incarnation, number }, shortest_turn) = (birth, shortest_turn(robots.len()));
    Settings { start, sink, incarnation, number, shortest_turn, ..Settings::default() }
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
pub(super) fn enter(args: &ChildArgs, spec: &RunSpec, node: Node) -> Result<Box<dyn Bus>, Failure> {
    set_up_process(args)?;
    join(&args.member(), spec, node)
}

/// Ties the process to the launcher if there is one, and lets it open enough files.
pub(super) fn set_up_process(args: &ChildArgs) -> Result<(), Failure> {
    if args.launched {
        lamma_bus::process::restore_own_name();
        lamma_bus::process::tie_self_to_parent().map_err(Failure::fault)?;
        // The second line of defence, should the parent die without the kernel telling us.
        lamma_bus::process::exit_when_stdin_closes().map_err(Failure::fault)?;
    }
    lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
    Ok(())
}

pub(super) fn serve<M>(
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
    let Parts { machine, workers } = parts;
    let start = journal.start();
    let shortest_turn = shortest_turn(if node == Node::Simulator { spec.team_size().into() } else { 0 });
    let settings = Settings { journal: Some(journal), shortest_turn, ..settings(args, spec, start, 0..0) };
    drive(&mut [(bus.node(), machine)], bus.as_mut(), settings, workers, None).map_err(Failure::fault)?;
    Usage::write(&args.run_dir, bus.as_ref());
    Ok(exit::SUCCESS)
}
