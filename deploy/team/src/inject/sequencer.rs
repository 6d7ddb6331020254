//! Connects the simulator's sequencer to a run: its faults come from the run's settings, each epoch's schedule from a
//! file that the coordinator writes, and a victim learns of its death from a mark on the `Board` in the run's folder.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use lamma_bus::faulty::Board;
use lamma_domains::seed::Seed;
use lamma_pddl::ast::GroundAtom;
use lamma_protocol::internal::{Input, Output, released_methods};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Machine, Node, Tick};
use lamma_simulator::internal::{
    FaultTimes, OneOffFault, Outage, Simulator, SlowSpell, StepFault, StepMoment, StepTrigger, TimedFaults,
};
use lamma_simulator::{Arbiter, Event, Happening, WorldConfig};

use super::clock::{has_timed_events, is_at_step, orders_discoveries, sequences_step_faults};
use super::{arrivals, disturbance, schedule};
use crate::error::Failure;
use crate::fault::grammar::{Fault, Mishap, Moment, Point, Trigger, Whom};
use crate::fault::internal::{Onset, failure_rates, numbered, outages, slowdowns};
use crate::fault::rate::PoissonProcess;
use crate::manifest::is_standing;
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// The household's predicate for `holder of`.
const HOLDING: &str = "holding";

/// How often the coordinator's schedule file is looked for while it is missing. Requests are held meanwhile.
const POLL_MS: u64 = 2;
/// The same before any request: no request tells of an empty plan.
const IDLE_POLL_MS: u64 = 10;

/// The name of the mark on the board that tells a robot to kill its own process for this fault.
pub fn kill_mark(fault: u32) -> String {
    format!("fault-{fault}-due")
}

/// The same for a fault that may strike any of several processes.
pub(super) fn own_kill_mark(fault: u32, victim: Node) -> String {
    format!("{}-{victim}", kill_mark(fault))
}

/// A fault that waits for its logical time.
pub struct TimedFault(Timed);

enum Timed {
    Once(OneOffFault),
    AtStep(StepFault),
    Outages(Outage, FaultTimes),
    OutageAtStep(Outage, StepTrigger),
    DetectionDelay(Time),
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
    let (mut timed, sequences_steps) = (Vec::new(), sequences_step_faults(spec)?);
    for (id, injection) in (1..).zip(numbered(&spec.inject).map_err(Failure::bad_input)?) {
        let Some(fault) = injection.fault() else { continue };
        let happening = happenings.remove(&id);
        // A failure does not stop the clock, so the arbiter can bring it about by itself.
        if sequences_steps && is_at_step(spec, fault) && !matches!(fault, Fault::World(_, _, Mishap::Fail)) {
            let at_step = |trigger| Timed::AtStep(StepFault { id, trigger, happening: happening.clone() });
            timed.extend(triggers(spec, fault).into_iter().map(at_step));
            continue;
        }
        let Some((agent, _)) = spec.agents().find(|(_, name)| fault.robot() == Some(name)) else { continue };
        if let Some(time) = injection.time() {
            timed.push(Timed::Once(OneOffFault { id, time, agent, happening }));
        } else if let (Fault::World(_, Trigger::Step(step), _), Some(what)) = (fault, happening) {
            config.events.push(Event { agent, step: *step, what });
        }
    }
    timed.extend(outages_of(spec)?);
    let mut all: Vec<TimedFault> = timed.into_iter().map(TimedFault).collect();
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

fn trigger(agent: AgentId, moment: Moment, step: u64) -> StepTrigger {
    let moment = match moment {
        Moment::Before => StepMoment::Before,
        Moment::During => StepMoment::During,
        Moment::After => StepMoment::After,
    };
    StepTrigger { agent, moment, step, condition: None }
}

/// The triggers of a fault at a step: one for each robot that it may strike.
fn triggers(spec: &RunSpec, fault: &Fault) -> Vec<StepTrigger> {
    let (moment, step) = match fault {
        Fault::World(_, Trigger::Step(step), _) => (Moment::Before, *step),
        Fault::Process(_, _, Point::Step(moment, step)) => (*moment, *step),
        // A holder without a step is killed as soon as it holds the object.
        _ => (Moment::After, 0),
    };
    let of_robot = |(agent, name): (AgentId, &str)| match fault {
        Fault::Process(Whom::Holder(thing), ..) => {
            let condition = Some(GroundAtom::new(HOLDING, [name, thing.as_str()]));
            Some(StepTrigger { condition, ..trigger(agent, moment, step) })
        }
        _ => (fault.robot() == Some(name)).then(|| trigger(agent, moment, step)),
    };
    spec.agents().filter_map(of_robot).collect()
}

fn outages_of(spec: &RunSpec) -> Result<Vec<Timed>, Failure> {
    let mut all = Vec::new();
    for (number, (fault, it)) in outages(&spec.inject).map_err(Failure::bad_input)?.into_iter().enumerate() {
        let silent = BTreeSet::from_iter(
            it.robots(&spec.source.robot_names(), spec.seed).into_iter().chain(it.robot()),
        );
        let robots = spec.agents().filter(|(_, name)| silent.contains(name));
        let coordinator = it.hits_coordinator().then_some((Node::Coordinator, "coordinator"));
        for (member, name) in robots.map(|(agent, name)| (Node::Robot(agent), name)).chain(coordinator) {
            let outage = Outage { fault, member, cause: it.cause, length: it.length.map(Time::from_units) };
            match (it.onset, member) {
                (Onset::Time(time), _) => all.push(Timed::Outages(outage, Box::new(std::iter::once(time)))),
                (Onset::Rate(rate), _) => {
                    let random = Seed::new(spec.seed, &["outages", name, &number.to_string()]);
                    // Whole thousandths, like the other times of a plan.
                    let starts = PoissonProcess::new(rate, random).map(|time| (time * 1e3).ceil() / 1e3);
                    all.push(Timed::Outages(outage, Box::new(starts)));
                }
                (Onset::Step(moment, step), Node::Robot(agent)) => {
                    all.push(Timed::OutageAtStep(outage, trigger(agent, moment, step)));
                }
                (Onset::Step(..), _) => {}
            }
        }
    }
    let delay = spec.options.detection_delay;
    all.extend(
        (delay > 0.0 && !spec.inject.is_empty()).then(|| Timed::DetectionDelay(Time::from_units(delay))),
    );
    Ok(all)
}

fn collected(timed: Vec<TimedFault>, steps_continue: bool) -> TimedFaults {
    let mut all = TimedFaults::default();
    for TimedFault(fault) in timed {
        match fault {
            Timed::Once(fault) => all.add(fault),
            Timed::AtStep(fault) => all.add_at_step(fault),
            Timed::Outages(outage, starts) => all.add_outages(outage, starts),
            Timed::OutageAtStep(outage, trigger) => all.add_outage_at_step(outage, trigger),
            Timed::DetectionDelay(delay) => all.set_detection_delay(delay),
            Timed::Slow(spell) => all.add_slow_spell(spell),
            Timed::Failures(agent, process) => all.add_failures(agent, Box::new(process)),
            Timed::Arrival(time) => all.add_arrival(time),
            Timed::IdleRobots if steps_continue => all.pause_for_idle_robots(),
            Timed::IdleRobots => {}
        }
    }
    all
}

/// The arbiter, behind the run's logical-time faults. Without any it forwards everything.
pub struct Sequencer {
    inner: Simulator,
    folder: PathBuf,
    /// None where nothing is sequenced.
    board: Option<Board>,
    /// The faults whose victims are told at the next timeout, by which the event loop has journalled the kill.
    kills: Vec<(u32, Node)>,
    now: Tick,
}

impl Sequencer {
    /// Changes of the world at time 0 happen now, before anybody plans. A new plan starts when all running steps have
    /// ended, unless the faults need them to continue; [`arbiter_parts`](crate::team::machines::arbiter_parts) follows the
    /// run's settings instead.
    pub fn new(arbiter: Arbiter, faults: Vec<TimedFault>, folder: &Path) -> Result<Self, Failure> {
        let is_calm = faults.iter().all(|fault| matches!(fault.0, Timed::IdleRobots));
        let continues = faults.iter().any(|fault| {
            matches!(
                fault.0,
                Timed::AtStep(_) | Timed::Outages(..) | Timed::OutageAtStep(..) | Timed::DetectionDelay(_)
            )
        });
        let faults = collected(faults, continues);
        let inner = match () {
            () if is_calm => Simulator::unsequenced(arbiter),
            () if continues => Simulator::continuing(arbiter, faults),
            () => Simulator::halting(arbiter, faults),
        };
        Sequencer::around(inner, folder)
    }

    /// With the sequencer that the run's settings call for.
    pub(crate) fn of_run(
        arbiter: Arbiter,
        faults: Vec<TimedFault>,
        spec: &RunSpec,
        folder: &Path,
    ) -> Result<Self, Failure> {
        let (is_timed, is_frozen) = (has_timed_events(spec, folder)?, !spec.options.steps_continue);
        let inner = if is_timed && !is_frozen && spec.executors.is_empty() && !is_standing(folder) {
            Simulator::continuing(arbiter, collected(faults, true))
        } else if is_timed || orders_discoveries(spec, folder)? {
            let mut faults = collected(faults, false);
            if is_frozen {
                faults.kill_singly();
            }
            Simulator::halting(arbiter, faults)
        } else {
            Simulator::unsequenced(arbiter)
        };
        Sequencer::around(inner, folder)
    }

    fn around(inner: Simulator, folder: &Path) -> Result<Self, Failure> {
        let board = (!matches!(inner, Simulator::Unsequenced(_))).then(|| Board::of(folder)).transpose();
        let board = board.map_err(|e| Failure::io("create", folder, &e))?;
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
            for (fault, victim) in journalled {
                board.enter(&kill_mark(fault));
                board.enter(&own_kill_mark(fault, victim));
            }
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
