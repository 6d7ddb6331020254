//! Connects the simulator's sequencer to a run: its faults come from the run's settings, each epoch's schedule from a
//! file that the coordinator writes, and a victim learns of its death from a mark on the `Board` in the run's folder.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use lamma_bus::faulty::Board;
use lamma_domains::seed::Seed;
use lamma_pddl::Name;
use lamma_pddl::ast::{Domain, Effect, GroundAtom};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Input, Machine, Node, Output, Tick};
use lamma_roles::Roles;
use lamma_simulator::{
    Arbiter, Event, OneOffFault, Outage, Simulator, SlowSpell, StepFault, StepMoment, StepTrigger,
    TimedFaults, WorldConfig,
};
use lamma_structure::actions::effects;

use super::clock::{Clock, Sequencing};
use super::grip::HOLDING;
use super::noise::{Draws, variations};
use super::{arrivals, disturbance, schedule};
use crate::error::Failure;
use crate::fault::grammar::{Fault, Mishap, Moment, Point, Trigger, Whom};
use crate::fault::rate::PoissonProcess;
use crate::fault::{self, Onset, Robots};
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

/// The same for a fault that may strike any of several processes.
pub(super) fn own_kill_mark(fault: u32, victim: Node) -> String {
    format!("{}-{victim}", kill_mark(fault))
}

/// Adds the faults that the arbiter brings about by itself to its configuration, and returns those for the sequencer.
pub(crate) fn configure(
    spec: &RunSpec,
    clock: &Clock<'_>,
    world: &World,
    config: &mut WorldConfig,
) -> Result<TimedFaults, Failure> {
    let mut happenings = BTreeMap::from_iter(disturbance::compile(spec, world, &mut config.domain)?);
    let (mut timed, team) = (TimedFaults::default(), Robots::of(&spec.source));
    // Each draws by its place among the faults of its kind.
    let (mut outages, mut rates) = (0, 0);
    for (id, fault) in clock.numbered() {
        let happening = happenings.remove(&id);
        match fault {
            Fault::Outage(outage) => {
                add_outages(&mut timed, spec, id, outage, outages);
                outages += 1;
            }
            Fault::Slowdown(slowdown) => {
                let robots = slowdown.robots(&team, spec.seed);
                for (agent, _) in spec.agents().filter(|(_, name)| robots.contains(name)) {
                    timed.add_slow_spell(SlowSpell {
                        agent,
                        starts: slowdown.starts(),
                        factor: slowdown.factor,
                    });
                }
            }
            Fault::Failures(failures) => {
                let robots = failures.robots(&team, spec.seed);
                for (agent, name) in spec.agents().filter(|(_, name)| robots.contains(name)) {
                    let random = Seed::new(spec.seed, &["failures", name, &rates.to_string()]);
                    timed.add_failures(agent, Box::new(PoissonProcess::new(failures.rate, random)));
                }
                rates += 1;
            }
            Fault::Variation(_) => {}
            // A failure does not stop the clock, so the arbiter can bring it about by itself.
            _ if clock.strikes_at_step(fault) && !matches!(fault, Fault::World(_, _, Mishap::Fail)) => {
                for trigger in triggers(spec, fault) {
                    timed.add_at_step(StepFault { id, trigger, happening: happening.clone() });
                }
            }
            _ => {
                let Some((agent, _)) = spec.agents().find(|(_, name)| fault.robot() == Some(name)) else {
                    continue;
                };
                if let Some(time) = fault.time() {
                    timed.add(OneOffFault { id, time, agent, happening });
                } else if let (Fault::World(_, Trigger::Step(step), _), Some(what)) = (fault, happening) {
                    config.events.push(Event { agent, step: *step, what });
                }
            }
        }
    }
    if spec.options.detection_delay > 0.0 && !spec.inject.is_empty() {
        timed.set_detection_delay(Time::from_units(spec.options.detection_delay));
    }
    if let Some(draws) = Draws::of(spec, config)? {
        // A constraint may be the reason for a step's planned time.
        timed.set_noise(Box::new(draws), spec.source.has_at_most_rewards()?);
    }
    for time in arrivals::of_run(spec, world)? {
        timed.add_arrival(time);
    }
    Ok(timed)
}

/// The actions after which the coordinator may want a new plan: those that can discover a job, and with noise all but moves.
pub(crate) fn reviewed_actions(spec: &RunSpec, domain: &Domain) -> Result<BTreeSet<Name>, Failure> {
    let finders = BTreeSet::from_iter(spec.found_by()?.0.into_values().map(|fact| fact.predicate));
    let roles = variations(spec).next().map(|_| Roles::of(domain));
    let mut reviewed = BTreeSet::new();
    for action in &domain.actions {
        let may_find =
            |effect: &Effect| matches!(effect, Effect::Add(atom) if finders.contains(&atom.predicate));
        if roles.as_ref().is_some_and(|roles| !roles.moves().contains(&action.name))
            || effects(&action.effect).into_iter().any(may_find)
        {
            reviewed.insert(action.name.clone());
        }
    }
    Ok(reviewed)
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

fn add_outages(timed: &mut TimedFaults, spec: &RunSpec, fault: u32, written: &fault::Outage, place: usize) {
    let mut silent = BTreeSet::from_iter(written.robots(&Robots::of(&spec.source), spec.seed));
    silent.extend(written.robot());
    let robots = spec.agents().filter(|(_, name)| silent.contains(name));
    let coordinator = written.hits_coordinator().then_some((Node::Coordinator, "coordinator"));
    for (member, name) in robots.map(|(agent, name)| (Node::Robot(agent), name)).chain(coordinator) {
        let outage =
            Outage { fault, member, cause: written.cause, length: written.length.map(Time::from_units) };
        match (written.onset, member) {
            (Onset::Time(time), _) => timed.add_outages(outage, Box::new(std::iter::once(time))),
            (Onset::Rate(rate), _) => {
                let random = Seed::new(spec.seed, &["outages", name, &place.to_string()]);
                // Whole thousandths, like the other times of a plan.
                let starts = PoissonProcess::new(rate, random).map(|time| (time * 1e3).ceil() / 1e3);
                // An outage without an end happens only once.
                let most = if written.length.is_some() { usize::MAX } else { 1 };
                timed.add_outages(outage, Box::new(starts.take(most)));
            }
            (Onset::Step(moment, step), Node::Robot(agent)) => {
                timed.add_outage_at_step(outage, trigger(agent, moment, step));
            }
            (Onset::Step(..), _) => {}
        }
    }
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
    /// Changes of the world at time 0 happen now, before anybody plans.
    pub(crate) fn new(
        arbiter: Arbiter,
        mut faults: TimedFaults,
        spec: &RunSpec,
        clock: &Clock<'_>,
        folder: &Path,
    ) -> Result<Self, Failure> {
        let inner = match clock.sequencing()? {
            Sequencing::None => Simulator::unsequenced(arbiter),
            Sequencing::Halting => Simulator::halting(arbiter, faults),
            Sequencing::Continuing => {
                // The user's allocator may want to give a robot more work when it has finished its list.
                if spec.options.coordinator.own_methods.allocator.is_some() {
                    faults.pause_for_idle_robots();
                }
                Simulator::continuing(arbiter, faults)
            }
        };
        let board = (!matches!(inner, Simulator::Unsequenced(_))).then(|| Board::of(folder)).transpose();
        let board = board.map_err(|e| Failure::io("create", folder, &e))?;
        Ok(Sequencer { inner, folder: folder.into(), board, kills: Vec::new(), now: Tick(0) })
    }
}

impl Machine for Sequencer {
    type Job = ();
    type Done = ();
    fn handle(&mut self, now: Tick, input: Input<'_, ()>) {
        self.now = now;
        let is_timeout = matches!(input, Input::Timeout);
        self.inner.handle(now, input);
        if let Some(steps) = self.inner.missing_schedule().and_then(|it| schedule::read(&self.folder, it)) {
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

    fn poll_output(&mut self) -> Option<Output<()>> {
        self.inner.poll_output()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        let pause = if self.inner.holds_requests() { POLL_MS } else { IDLE_POLL_MS };
        let poll = self.inner.missing_schedule().map(|_| self.now.after_ms(pause));
        let marks = (!self.kills.is_empty()).then_some(self.now);
        [self.inner.poll_timeout(), poll, marks].into_iter().flatten().min()
    }
}
