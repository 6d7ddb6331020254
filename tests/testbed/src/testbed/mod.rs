//! The deterministic simulation of one run, for `lamma fault sim` and the tests: coordinator, robots and simulator in
//! one thread, under virtual time, over a bad network, with processes that die, pause and come back, and a supervisor
//! that starts them again.
//!
//! The state machines are the ones that run as real processes, and the `Checker` tests the invariants after each input.
//! The same seed gives the same run, with the same trace hash.

mod life;
mod speech;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use lamma_machine::machine::Coordinator;
use lamma_machine::machine::work::Done;
use lamma_planning::mission::result::RunResult;
use lamma_protocol::{AgentId, Frame, Input, JobId, Machine, Message, Node, Revision, Tick, Topic};
use lamma_robot::{Robot, RobotDone};
use lamma_simulator::Simulator;

use crate::bugs::Bug;
use crate::checker::{Checker, Given};
use crate::faults::{Back, FaultPlan};
pub use crate::jobs::PlanCache;
use crate::network::{Content, corruption_is_noticed};
use crate::process::{Disk, Process};
use crate::rng::Rng;
use crate::scenario::Scenario;
use crate::tap::ScheduleTap;
use crate::trace::Trace;

/// When a run that has not ended counts as stuck, in virtual microseconds after its last fault.
const HORIZON_US: u64 = 60_000_000;

/// How a run ended.
#[derive(Clone, Debug)]
pub enum End {
    /// With a result.
    Told(Box<RunResult>),
    /// With the reason why a process could not go on: its journal was damaged on purpose.
    Refused(String),
}

/// What came of a run.
#[derive(Clone, Debug)]
pub struct Run {
    /// The seed it was drawn from.
    pub seed: u64,
    /// Its faults.
    pub faults: FaultPlan,
    /// How it ended, or what was violated.
    pub end: Result<End, String>,
    /// Hash over all inputs of all machines, in order, and the result.
    pub trace_hash: u64,
    /// Inputs handled.
    pub inputs: u64,
    /// Virtual time at the end.
    pub ended_us: u64,
    /// Processes that were started again.
    pub restarts: u32,
    /// What happened, line by line; empty unless it was asked for.
    pub story: Vec<String>,
}

enum Delivery {
    Content(Content),
    /// A finished job, with the incarnation of the process that asked for it, which may have died since.
    RobotDone(u32, JobId, RobotDone),
    CoordinatorDone(u32, JobId, Box<Done>),
    Timer,
    Kill(Back),
    Start,
    Noticed(AgentId),
}

struct Queued {
    at: Tick,
    order: u64,
    to: Node,
    what: Delivery,
}

impl PartialEq for Queued {
    fn eq(&self, other: &Self) -> bool {
        (self.at, self.order) == (other.at, other.order)
    }
}
impl Eq for Queued {}
impl PartialOrd for Queued {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
impl Ord for Queued {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        (self.at, self.order).cmp(&(other.at, other.order))
    }
}

struct Testbed<'a> {
    scenario: &'a Scenario,
    faults: FaultPlan,
    bug: Option<Bug>,
    rng: Rng,
    now: Tick,
    order: u64,
    queue: BinaryHeap<Reverse<Queued>>,
    coordinator: Process<Coordinator>,
    coordinator_disk: Disk,
    arbiter: Process<Simulator>,
    arbiter_disk: Disk,
    /// How many of the simulator's records the checker has seen.
    checked_records: usize,
    schedules: ScheduleTap,
    robots: Vec<Process<Robot>>,
    /// Processes that die at their next output, and whether they come back.
    doomed: BTreeMap<Node, Back>,
    /// The newest message on each topic, which a restarted process receives.
    newest: BTreeMap<Topic, Content>,
    /// What the simulator was given last.
    given: Given,
    /// Whether the coordinator has the language model's answer.
    understood: bool,
    supervisor: Supervisor,
    checker: Checker<'a>,
    trace: Trace,
    plans: &'a mut PlanCache,
    restarts: u32,
}

/// What the launcher of a run knows.
#[derive(Default)]
struct Supervisor {
    dead: BTreeSet<AgentId>,
    revision: Revision,
    heard: Revision,
    end: Option<End>,
}

/// Runs a scenario under the faults that the seed draws.
pub fn run_seed(scenario: &Scenario, seed: u64, plans: &mut PlanCache) -> Run {
    run_with_bug(scenario, seed, None, plans)
}

/// As [`run_seed`], with a bug put in on purpose, to show that the checker finds it.
pub fn run_with_bug(scenario: &Scenario, seed: u64, bug: Option<Bug>, plans: &mut PlanCache) -> Run {
    let mut rng = Rng::new(seed);
    let faults = FaultPlan::draw(&mut rng, scenario.team.members.len());
    run_with(scenario, seed, rng, faults, bug, plans)
}

/// Runs a scenario under given faults.
pub fn run_with(
    scenario: &Scenario,
    seed: u64,
    rng: Rng,
    faults: FaultPlan,
    bug: Option<Bug>,
    plans: &mut PlanCache,
) -> Run {
    let mut bed = Testbed::new(scenario, rng, faults, bug, plans);
    bed.begin();
    let end = bed.run_to_end();
    bed.over(seed, end)
}

/// As [`run_seed`], with its story.
pub fn retell(scenario: &Scenario, seed: u64) -> Run {
    let mut rng = Rng::new(seed);
    let faults = FaultPlan::draw(&mut rng, scenario.team.members.len());
    let mut plans = PlanCache::new();
    let mut bed = Testbed::new(scenario, rng, faults, None, &mut plans);
    bed.trace.story = Some(Vec::new());
    bed.begin();
    let end = bed.run_to_end();
    bed.over(seed, end)
}

impl<'a> Testbed<'a> {
    fn new(
        scenario: &'a Scenario,
        rng: Rng,
        faults: FaultPlan,
        bug: Option<Bug>,
        plans: &'a mut PlanCache,
    ) -> Self {
        Testbed {
            scenario,
            rng,
            now: Tick(0),
            order: 0,
            queue: BinaryHeap::new(),
            coordinator: Process::new(scenario.coordinator(bug, &[], Tick(0))),
            coordinator_disk: Disk::new("coordinator"),
            arbiter: Process::new(scenario.arbiter(bug, &[]).expect("the world can be set up")),
            arbiter_disk: Disk::new("simulator"),
            checked_records: 0,
            schedules: ScheduleTap::default(),
            robots: (0..scenario.team.members.len()).map(|r| Process::new(scenario.robot(r))).collect(),
            doomed: BTreeMap::new(),
            newest: BTreeMap::new(),
            given: Given::Other,
            understood: false,
            supervisor: Supervisor::default(),
            checker: Checker::new(scenario),
            trace: Trace::default(),
            plans,
            restarts: 0,
            faults,
            bug,
        }
    }

    fn over(self, seed: u64, end: Result<End, String>) -> Run {
        let Testbed { faults, trace, now, restarts, .. } = self;
        let (trace_hash, inputs, story) = (trace.hash, trace.inputs, trace.story.unwrap_or_default());
        Run { seed, faults, end, trace_hash, inputs, ended_us: now.0, restarts, story }
    }

    fn begin(&mut self) {
        for kill in self.faults.kills.clone() {
            self.push(Tick(kill.at_us), kill.node, Delivery::Kill(kill.back));
        }
        for node in Topic::nodes(self.robots.len() as u16) {
            self.drain(node);
        }
    }

    fn run_to_end(&mut self) -> Result<End, String> {
        let pauses = self.faults.pauses.iter().map(|span| span.until_us).max().unwrap_or_default();
        let horizon = self.faults.quiet_us.max(pauses) + HORIZON_US;
        while let Some(Reverse(next)) = self.queue.pop() {
            if next.at.0 > horizon {
                break;
            }
            self.now = next.at;
            self.deliver(next.to, next.what);
            if let Some(violation) = self.checker.violation() {
                return Err(violation.to_owned());
            }
            if let Some(end) = self.supervisor.end.take() {
                return Ok(end);
            }
        }
        let phase = self.coordinator.machine.as_ref().map_or("dead", Coordinator::phase);
        let seconds = HORIZON_US / 1_000_000;
        Err(format!("ENDS: the coordinator is still {phase}, {seconds} s after the last fault"))
    }

    fn push(&mut self, at: Tick, to: Node, what: Delivery) {
        self.order += 1;
        self.queue.push(Reverse(Queued { at, order: self.order, to, what }));
    }

    fn deliver(&mut self, to: Node, what: Delivery) {
        match what {
            // Kills, starts and notices of a death take effect also while the process is paused.
            Delivery::Kill(back) => drop(self.doomed.insert(to, back)),
            Delivery::Start => self.start_again(to),
            Delivery::Noticed(agent) => self.notice(agent),
            Delivery::Timer if self.timer(to) != Some(self.now) => {}
            what => match self.faults.paused_until_us(to, self.now.0) {
                // A stopped process finds what came meanwhile when it wakes, and looks at it before the clock.
                Some(until) if matches!(what, Delivery::Timer) => {
                    self.set_timer(to, Some(Tick(until + 1_000)));
                }
                Some(until) => self.push(Tick(until), to, what),
                None => self.feed(to, what),
            },
        }
    }

    fn feed(&mut self, to: Node, what: Delivery) {
        let revision = match &what {
            Delivery::Content(Content::Message(_, envelope)) => envelope.revision,
            _ => Revision::default(),
        };
        let kind = match &what {
            Delivery::Content(content) => match content {
                Content::Message(..) => 1,
                Content::Frame(words) => words[2] << 8,
            },
            Delivery::RobotDone(_, job, _) | Delivery::CoordinatorDone(_, job, _) => job.0 << 8 | 2,
            _ => 3,
        };
        self.trace.input(self.now, to, kind, revision);
        self.trace.tell(self.now, to, || match &what {
            Delivery::Content(content) => format!("hears {content}"),
            Delivery::RobotDone(_, _, done) => format!("has planned: {:?}", done.answer),
            Delivery::CoordinatorDone(..) => "has worked something out".into(),
            _ => "looks at the clock".into(),
        });
        let corrupt = self.now.0 < self.faults.quiet_us && self.rng.chance(self.faults.corruption);
        if let (true, Delivery::Content(content)) = (corrupt, &what) {
            if !corruption_is_noticed(content, &mut self.rng) {
                self.checker.violated("CHECKSUM", format!("a changed `{}` was read", content.topic()));
            }
            return;
        }
        match to {
            Node::Supervisor => return self.hear(&what),
            Node::Simulator => self.feed_arbiter(what),
            Node::Coordinator => self.feed_coordinator(what),
            Node::Robot(agent) => self.feed_robot(agent, what),
        }
        self.drain(to);
    }

    fn feed_arbiter(&mut self, what: Delivery) {
        let Some(arbiter) = &mut self.arbiter.machine else { return };
        self.given = Given::Other;
        let Delivery::Content(Content::Message(topic, envelope)) = what else {
            arbiter.handle(self.now, Input::Timeout);
            return self.schedules.supply(arbiter);
        };
        let (mut envelope, epoch) = ((*envelope).clone(), arbiter.arbiter().epoch());
        self.given = match &envelope.message {
            Message::Request(agent, request) => Given::Request(*agent, request.clone()),
            Message::Control { grant, inputs, .. } if !inputs.is_empty() && grant.epoch <= epoch => {
                Given::Other
            }
            Message::Control { grant, .. } => Given::Grant(grant.epoch, grant.lost.clone()),
            _ => Given::Other,
        };
        if let (Some(Bug::FenceIgnored), Message::Request(_, request)) = (self.bug, &mut envelope.message) {
            request.epoch = epoch;
        }
        arbiter.handle(self.now, Input::Message(topic, envelope.clone()));
        if let (Some(Bug::AppliedTwice), Message::Request(_, request)) = (self.bug, &mut envelope.message) {
            request.step = request.step.next();
            arbiter.handle(self.now, Input::Message(topic, envelope));
        }
        self.schedules.supply(arbiter);
    }

    fn feed_coordinator(&mut self, what: Delivery) {
        let (now, start) = (self.now, self.coordinator.revision.incarnation);
        let Some(coordinator) = &mut self.coordinator.machine else { return };
        match what {
            Delivery::Content(Content::Message(topic, envelope)) => {
                coordinator.handle(now, Input::Message(topic, (*envelope).clone()));
            }
            Delivery::Content(Content::Frame(words)) => {
                if let Ok(frame) = Frame::new(&words) {
                    coordinator.handle(now, Input::Frame(frame));
                }
            }
            Delivery::CoordinatorDone(of, job, done) if of == start => {
                self.understood |= done.understood().is_some();
                coordinator.handle(now, Input::Done(job, *done));
            }
            // The result of a job of an earlier incarnation is dropped.
            Delivery::CoordinatorDone(..) => {}
            _ => coordinator.handle(now, Input::Timeout),
        }
    }

    fn feed_robot(&mut self, agent: AgentId, what: Delivery) {
        let now = self.now;
        let process = &mut self.robots[agent.index()];
        let start = process.revision.incarnation;
        let Some(robot) = &mut process.machine else { return };
        match what {
            Delivery::Content(Content::Message(topic, envelope)) => {
                let mut envelope = (*envelope).clone();
                if let (Some(Bug::GateSkipped), Message::Directive(_, directive)) =
                    (self.bug, &mut envelope.message)
                    && let lamma_protocol::message::Order::Execute(steps) = &mut directive.order
                {
                    steps.iter_mut().for_each(|step| step.gates.clear());
                }
                robot.handle(now, Input::Message(topic, envelope));
            }
            Delivery::Content(Content::Frame(words)) => {
                if let Ok(frame) = Frame::new(&words) {
                    robot.handle(now, Input::Frame(frame));
                }
            }
            Delivery::RobotDone(of, job, done) if of == start => robot.handle(now, Input::Done(job, done)),
            Delivery::RobotDone(..) => {}
            _ => robot.handle(now, Input::Timeout),
        }
    }

    fn timer(&self, node: Node) -> Option<Tick> {
        match node {
            Node::Supervisor => None,
            Node::Simulator => self.arbiter.timer,
            Node::Coordinator => self.coordinator.timer,
            Node::Robot(agent) => self.robots[agent.index()].timer,
        }
    }

    fn set_timer(&mut self, node: Node, at: Option<Tick>) {
        let slot = match node {
            Node::Supervisor => return,
            Node::Simulator => &mut self.arbiter.timer,
            Node::Coordinator => &mut self.coordinator.timer,
            Node::Robot(agent) => &mut self.robots[agent.index()].timer,
        };
        if std::mem::replace(slot, at) != at
            && let Some(at) = at
        {
            self.push(at, node, Delivery::Timer);
        }
    }
}
