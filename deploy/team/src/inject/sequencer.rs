//! Connects the simulator's sequencer to a run: its faults come from the run's settings, each epoch's schedule from a
//! file that the coordinator writes, and a victim learns of its death from a mark on the `Board` in the run's folder.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_bus::faulty::Board;
use lamma_domains::seed::Seed;
use lamma_protocol::internal::{Input, Output, released_methods};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Machine, Tick};
use lamma_simulator::internal::{self as simulator, OneOffFault, Sequencing, SlowSpell, TimedFaults};
use lamma_simulator::{Arbiter, Event, Happening, WorldConfig};

use super::{arrivals, disturbance, schedule};
use crate::error::Failure;
use crate::fault::grammar::{Fault, Trigger};
use crate::fault::internal::{failure_rates, ongoing, slowdowns};
use crate::fault::rate::PoissonProcess;
use crate::manifest::is_standing;
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// How often the coordinator's schedule file is looked for while it is missing. Requests are held meanwhile.
const POLL_MS: u64 = 2;
/// The same before any request: no request tells of an empty plan.
const IDLE_POLL_MS: u64 = 10;

/// The name of the mark on the board that tells a robot to kill its own process for this fault.
pub fn kill_mark(fault: u32) -> String {
    format!("fault-{fault}-due")
}

/// A fault that waits for its logical time.
pub struct TimedFault(Timed);

enum Timed {
    Once(OneOffFault),
    Slow(SlowSpell),
    Failures(AgentId, PoissonProcess),
    Arrival(Time),
    /// The user's allocator may want to give a robot more work when it has finished its list.
    IdleRobots,
}

/// Adds the run's world faults to the simulator's configuration, and returns the faults that need a [`Sequencer`].
pub fn configure(
    spec: &RunSpec,
    world: &World,
    config: &mut WorldConfig,
) -> Result<Vec<TimedFault>, Failure> {
    let mut happenings: BTreeMap<u32, Happening> =
        disturbance::compile(spec, world, &mut config.domain)?.into_iter().collect();
    let mut timed = Vec::new();
    for (id, fault) in (1..).zip(spec.injected()?) {
        let Some((agent, _)) = spec.agents().find(|(_, name)| fault.robot() == Some(name)) else { continue };
        let happening = happenings.remove(&id);
        if let Some(time) = fault.time() {
            timed.push(OneOffFault { id, time: time as f64, agent, happening });
        } else if let (Fault::World(_, Trigger::Step(step), _), Some(what)) = (fault, happening) {
            config.events.push(Event { agent, step, what });
        }
    }
    let mut all: Vec<TimedFault> = timed.into_iter().map(Timed::Once).map(TimedFault).collect();
    for slowdown in slowdowns(&spec.inject).map_err(Failure::bad_input)? {
        let robots = slowdown.robots(&spec.source.robot_names(), spec.seed);
        let slow = spec.agents().filter(|(_, name)| robots.contains(name));
        let spell = |(agent, _)| SlowSpell { agent, starts: slowdown.starts(), factor: slowdown.factor };
        all.extend(slow.map(spell).map(Timed::Slow).map(TimedFault));
    }
    for (number, failures) in failure_rates(&spec.inject).map_err(Failure::bad_input)?.iter().enumerate() {
        let robots = failures.robots(&spec.source.robot_names(), spec.seed);
        for (agent, name) in spec.agents().filter(|(_, name)| robots.contains(name)) {
            let random = Seed::new(spec.seed, &["failures", name, &number.to_string()]);
            all.push(TimedFault(Timed::Failures(agent, PoissonProcess::new(failures.rate, random))));
        }
    }
    all.extend(arrivals::of_run(spec, world)?.into_iter().map(Timed::Arrival).map(TimedFault));
    all.extend(spec.options.own_methods.allocator.as_ref().map(|_| TimedFault(Timed::IdleRobots)));
    Ok(all)
}

/// Whether a run is sequenced for its faults, its arrivals, or the jobs that its allocator may defer.
pub(crate) fn has_timed_events(spec: &RunSpec, folder: &Path) -> Result<bool, Failure> {
    let is_plain = spec.inject.is_empty() && spec.events.is_empty() && spec.random_events == 0;
    let is_simulated = spec.executors.is_empty() && !spec.solve_only && !is_standing(folder);
    let may_defer = spec.options.own_methods.allocator.is_some() && spec.options.steps_continue;
    Ok(has_timed_faults(spec)? || may_defer && is_plain && is_simulated && spec.hidden()?.is_empty())
}

fn has_timed_faults(spec: &RunSpec) -> Result<bool, Failure> {
    let has_ongoing = !ongoing(&spec.inject).map_err(Failure::bad_input)?.is_empty();
    Ok(has_ongoing
        || spec.options.arrivals.is_some()
        || spec.injected()?.iter().any(|fault| fault.time().is_some()))
}

/// Whether a run is sequenced for its hidden state: otherwise a robot whose process is quick would act on what another
/// sees later in logical time. Executors and standing teams keep to the wall clock instead.
pub(crate) fn orders_discoveries(spec: &RunSpec, folder: &Path) -> Result<bool, Failure> {
    Ok(spec.executors.is_empty() && !spec.solve_only && !is_standing(folder) && !spec.hidden()?.is_empty())
}

/// How the steps of a run are ordered.
pub(crate) fn sequencing(spec: &RunSpec, folder: &Path) -> Result<Sequencing, Failure> {
    Ok(match has_timed_events(spec, folder)? {
        true if !spec.options.steps_continue => Sequencing::Frozen,
        true if spec.executors.is_empty() && !is_standing(folder) => Sequencing::Continuing,
        true => Sequencing::Halting,
        false if orders_discoveries(spec, folder)? => Sequencing::Halting,
        false => Sequencing::Off,
    })
}

/// The arbiter, behind the run's logical-time faults. Without any it forwards everything.
pub struct Sequencer {
    inner: simulator::Sequencer,
    folder: PathBuf,
    /// None where nothing is sequenced.
    board: Option<Board>,
    /// The faults whose victims are told at the next timeout, by which the event loop has journalled the kill.
    kills: Vec<u32>,
    now: Tick,
}

impl Sequencer {
    /// Changes of the world at time 0 happen now, before anybody plans. A new plan starts when all running steps have
    /// ended; [`arbiter_parts`](crate::team::machines::arbiter_parts) follows the run's settings instead.
    pub fn new(arbiter: Arbiter, faults: Vec<TimedFault>, folder: &Path) -> Result<Self, Failure> {
        let is_calm = faults.iter().all(|fault| matches!(fault.0, Timed::IdleRobots));
        let sequencing = if is_calm { Sequencing::Off } else { Sequencing::Halting };
        Sequencer::with_sequencing(arbiter, faults, folder, sequencing)
    }

    pub(crate) fn with_sequencing(
        arbiter: Arbiter,
        faults: Vec<TimedFault>,
        folder: &Path,
        sequencing: Sequencing,
    ) -> Result<Self, Failure> {
        let board = (sequencing != Sequencing::Off).then(|| Board::of(folder)).transpose();
        let board = board.map_err(|e| Failure::io("create", folder, &e))?;
        let mut all = TimedFaults::default();
        for TimedFault(fault) in faults {
            match fault {
                Timed::Once(fault) => all.add(fault),
                Timed::Slow(spell) => all.add_slow_spell(spell),
                Timed::Failures(agent, process) => all.add_failures(agent, Box::new(process)),
                Timed::Arrival(time) => all.add_arrival(time),
                Timed::IdleRobots if sequencing == Sequencing::Continuing => all.pause_for_idle_robots(),
                Timed::IdleRobots => {}
            }
        }
        let inner = simulator::Sequencer::new(arbiter, all, sequencing);
        Ok(Sequencer { inner, folder: folder.into(), board, kills: Vec::new(), now: Tick(0) })
    }
}

impl Machine for Sequencer {
    type Job = ();
    type Done = ();

    released_methods!();

    fn handle_typed(&mut self, now: Tick, input: Input<'_, ()>) {
        self.now = now;
        let is_timeout = matches!(input, Input::Timeout);
        self.inner.handle_typed(now, input);
        if let Some(steps) =
            self.inner.missing_schedule().and_then(|it| schedule::read_steps(&self.folder, it))
        {
            self.inner.set_schedule(steps);
        }
        if let Some(board) = self.board.as_ref().filter(|_| is_timeout) {
            let journalled = std::mem::replace(&mut self.kills, self.inner.take_kills());
            journalled.into_iter().for_each(|fault| board.enter(&kill_mark(fault)));
        }
    }

    fn poll_typed(&mut self) -> Option<Output<()>> {
        self.inner.poll_typed()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        let pause = if self.inner.holds_requests() { POLL_MS } else { IDLE_POLL_MS };
        let poll = self.inner.missing_schedule().map(|_| self.now.after_ms(pause));
        let marks = (!self.kills.is_empty()).then_some(self.now);
        [self.inner.poll_timeout(), poll, marks].into_iter().flatten().min()
    }
}
