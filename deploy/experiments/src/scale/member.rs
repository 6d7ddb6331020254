//! The processes of a rally: machines, driver and bus are the ones of every run.

use std::sync::Arc;
use std::time::Instant;

use lamma_bus::Bus;
use lamma_bus::driver::{Settings, drive};
use lamma_protocol::{AgentId, Envelope, Input, Machine, Message, Node, Output, Tick};
use lamma_robot::{Robot, RobotConfig};
use lamma_simulator::Arbiter;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::launch::lossless_repeat_ms;
use lamma_team::record::Pen;
use lamma_team::run::spec::EXPANSIONS;
use lamma_team::team::join::{Member, Place, open, seat};
use lamma_team::team::machines::planner;

use super::coordinator::RallyCoordinator;
use super::task::{RUN, Rally};

/// One process of a scaling measurement.
pub struct RallyProcess {
    /// Its role.
    pub role: RallyRole,
    /// How it joins.
    pub child: Member,
    /// The coordinator's time limit.
    pub limit_ms: u64,
}

/// What a process of `lamma scale` is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RallyRole {
    /// The coordinator.
    Coordinator,
    /// The simulator.
    Simulator,
    /// One robot, or all that share a process.
    Robots,
}

/// Where the simulator writes when each step of the lead was asked for first, in microseconds.
pub(crate) const LEAD_FILE: &str = "lead.json";

/// One process of a rally, until it is over.
pub fn member(args: &RallyProcess) -> Result<u8, Failure> {
    lamma_bus::process::tie_self_to_parent().map_err(Failure::fault)?;
    // The second line of defence, should the parent die without the kernel telling us.
    lamma_bus::process::exit_when_stdin_closes().map_err(Failure::fault)?;
    lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
    match args.role {
        RallyRole::Coordinator => coordinator(args)?,
        RallyRole::Simulator => simulator(args)?,
        RallyRole::Robots => robots(args)?,
    }
    Ok(exit::SUCCESS)
}

fn join(args: &RallyProcess, rally: &Rally, node: Node) -> Result<Box<dyn Bus>, Failure> {
    open(&args.child, Place { run: RUN, agents: rally.agents }, node)
}

/// What happens goes into the record of the rally, if it has one.
fn settings(args: &RallyProcess, rally: &Rally) -> Settings<'static> {
    let start = Instant::now();
    let team = (0..rally.agents).map(|agent| Rally::name(AgentId(agent))).collect();
    let sink = Pen::join(&args.child.run_dir).map(|pen| pen.sink(start, 0, team));
    Settings { start, sink, ..Settings::default() }
}

fn coordinator(args: &RallyProcess) -> Result<(), Failure> {
    let rally = Rally::read(&args.child.run_dir)?;
    let machine = RallyCoordinator::new(rally, args.limit_ms);
    let mut bus = join(args, &rally, Node::Coordinator)?;
    drive(&mut [(bus.node(), machine)], bus.as_mut(), settings(args, &rally), Vec::new(), None)
        .map_err(Failure::fault)?;
    Ok(())
}

/// Notes when each step of the lead is first asked for. A driver's recorder would copy and convert every message.
struct TimedArbiter {
    arbiter: Arbiter,
    asked: Vec<u64>,
}

impl Machine for TimedArbiter {
    type Job = ();
    type Done = ();
    fn handle(&mut self, now: Tick, input: Input<'_, ()>) {
        if let Input::Message(_, Envelope { message: Message::Request(Rally::LEAD, request), .. }) = &input
            && request.step.index() == self.asked.len()
        {
            self.asked.push(now.0);
        }
        self.arbiter.handle(now, input);
    }

    fn poll_output(&mut self) -> Option<Output<()>> {
        self.arbiter.poll_output()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        self.arbiter.poll_timeout()
    }
}

fn simulator(args: &RallyProcess) -> Result<(), Failure> {
    let rally = Rally::read(&args.child.run_dir)?;
    let domain = Rally::domain(&args.child.run_dir).map_err(Failure::fault)?;
    let arbiter = Arbiter::new(rally.world(domain)).map_err(Failure::fault)?.with_batched_frames();
    let arbiter = arbiter.repeating_after(lossless_repeat_ms(rally.agents).unwrap_or(0));
    let mut machines = [(Node::Simulator, TimedArbiter { arbiter, asked: Vec::new() })];
    let mut bus = join(args, &rally, Node::Simulator)?;
    drive(&mut machines, bus.as_mut(), settings(args, &rally), Vec::new(), None).map_err(Failure::fault)?;
    let [(_, machine)] = machines;
    let path = args.child.run_dir.join(LEAD_FILE);
    let text = serde_json::to_string(&machine.asked).map_err(Failure::fault)?;
    std::fs::write(&path, text).map_err(|e| Failure::io("write", &path, &e))
}

/// All robots of one seat: one, or as many as a worker hosts.
fn robots(args: &RallyProcess) -> Result<(), Failure> {
    let rally = Rally::read(&args.child.run_dir)?;
    let first = AgentId(args.child.agent);
    let domain = Rally::domain(&args.child.run_dir).map(Arc::new);
    let robot = |id| {
        let config = RobotConfig {
            id,
            pid: std::process::id(),
            domain: domain.clone(),
            expansions: EXPANSIONS,
            share: None,
        };
        (Node::Robot(id), Robot::new(config).repeating_after(lossless_repeat_ms(rally.agents).unwrap_or(0)))
    };
    let mut robots: Vec<(Node, Robot)> = seat(&args.child).map(AgentId).map(robot).collect();
    let mut bus = join(args, &rally, Node::Robot(first))?;
    let workers = vec![planner()];
    drive(&mut robots, bus.as_mut(), settings(args, &rally), workers, None).map_err(Failure::fault)?;
    Ok(())
}
