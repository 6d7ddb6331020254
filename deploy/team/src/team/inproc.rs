//! A run on the in-process bus: the state machines of the simulator, the coordinator, the robots and the equipment run
//! as threads of the launcher's process. `InprocHost` starts, watches and ends them.

use std::path::Path;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Instant;

use lamma_bus::Bus;
use lamma_bus::driver::{DriverError, End, Settings, Stop, drive};
use lamma_bus::inproc::{Hub, Inproc};
use lamma_protocol::{EQUIPMENT, Machine, Node, is_channel};

use crate::error::Failure;
use crate::executor::{EquipmentChannel, drive_robots};
use crate::record::{Pen, ProcessRecord};
use crate::run::artefacts::Usage;
use crate::run::spec::RunSpec;
use crate::run::world::World;
use crate::team::host::{Death, Host};
use crate::team::join::behind_faults;
use crate::team::large_result::AnyResult;
use crate::team::machines::{Parts, arbiter_parts, coordinator_parts, planner_of, robot_parts};

/// The threads of a run's state machines, with the launcher's endpoint of the bus.
pub struct InprocHost {
    bus: Inproc,
    stop: Stop,
    threads: Vec<(Node, JoinHandle<Result<End, DriverError>>)>,
    records: Vec<ProcessRecord>,
    pen: Option<Pen>,
    team: Vec<String>,
}

impl InprocHost {
    /// Starts a thread for each machine.
    pub fn start(spec: &Arc<RunSpec>, world: &Arc<World>, folder: &Path) -> Result<Self, Failure> {
        let hub = Hub::new(spec.team_size());
        let endpoint = |node| hub.open(node).ok_or_else(|| Failure::fault(format!("no endpoint for {node}")));
        let mut host = InprocHost {
            bus: endpoint(Node::Supervisor)?,
            stop: Stop::default(),
            threads: Vec::new(),
            records: Vec::new(),
            pen: spec.pen(folder),
            team: spec.source.names().into_iter().map(String::from).collect(),
        };
        let endpoint =
            |node| -> Result<Box<dyn Bus + Send>, Failure> { behind_faults(endpoint(node)?, spec, folder) };
        let parts = arbiter_parts(spec, world, folder, None)?;
        host.run(Node::Simulator, "simulator", endpoint(Node::Simulator)?, parts, folder)?;
        let Parts { machine, workers } = coordinator_parts(spec, folder, None, || Ok(world.clone()))?;
        let parts = Parts { machine: AnyResult::new(machine, folder), workers };
        host.run(Node::Coordinator, "coordinator", endpoint(Node::Coordinator)?, parts, folder)?;
        let executors = spec.endpoints()?;
        for (agent, name) in spec.agents().filter(|(_, name)| !is_channel(name)) {
            let node = Node::Robot(agent);
            let robots = vec![(node, name.to_string(), robot_parts(spec, folder, agent)?.machine)];
            let planner = planner_of(spec, folder, name)?;
            let (mut bus, executors, folder) = (endpoint(node)?, executors.clone(), folder.to_path_buf());
            host.spawn(node, name, move |settings| {
                drive_robots(robots, &executors, &folder, bus.as_mut(), settings, planner)
            })?;
        }
        let robots = host.records.len();
        for channel in EquipmentChannel::all(spec, folder)? {
            let node = channel.node();
            let mut bus = endpoint(node)?;
            host.spawn(node, EQUIPMENT, move |settings| channel.drive(bus.as_mut(), settings))?;
        }
        host.records.truncate(robots + 1);
        Ok(host)
    }

    fn run<M>(
        &mut self,
        node: Node,
        name: &str,
        mut bus: Box<dyn Bus + Send>,
        parts: Parts<M, M::Job, M::Done>,
        folder: &Path,
    ) -> Result<(), Failure>
    where
        M: Machine + Send + 'static,
        M::Job: Send + 'static,
        M::Done: Send + 'static,
    {
        let Parts { machine, workers } = parts;
        let folder = folder.to_path_buf();
        self.spawn(node, name, move |settings| {
            let end = drive(&mut [(bus.node(), machine)], bus.as_mut(), settings, workers, None)?;
            Usage::write(&folder, bus.as_ref());
            Ok(end)
        })
    }

    fn spawn(
        &mut self,
        node: Node,
        name: &str,
        work: impl FnOnce(Settings<'static>) -> Result<End, DriverError> + Send + 'static,
    ) -> Result<(), Failure> {
        let start = Instant::now();
        let sink = self.pen.clone().map(|pen| pen.sink(start, 0, self.team.clone()));
        let settings = Settings { start, stop: self.stop.clone(), sink, ..Settings::default() };
        let thread = std::thread::Builder::new()
            .name(name.to_string())
            .spawn(move || work(settings))
            .map_err(|e| Failure::host(format!("cannot start a thread for {name}: {e}")))?;
        self.threads.push((node, thread));
        let role = match node {
            Node::Robot(agent) if self.team.get(agent.index()).is_some_and(|name| is_channel(name)) => {
                EQUIPMENT
            }
            Node::Robot(_) => "robot",
            Node::Coordinator => "coordinator",
            Node::Simulator | Node::Supervisor => "simulator",
        };
        self.records.push(ProcessRecord { role, name: name.into(), pid: std::process::id(), restarts: 0 });
        Ok(())
    }
}

impl Host for InprocHost {
    fn bus(&mut self) -> &mut dyn Bus {
        &mut self.bus
    }

    fn deaths(&mut self) -> Vec<Death> {
        let (ended, running) = self.threads.drain(..).partition(|(_, thread)| thread.is_finished());
        self.threads = running;
        let ended: Vec<(Node, JoinHandle<_>)> = ended;
        ended
            .into_iter()
            .filter_map(|(node, thread)| {
                let name = thread.thread().name().unwrap_or_default().to_string();
                let how = match thread.join() {
                    // A robot finishes only when it is told to leave: the run is over.
                    Ok(Ok(End::Finished)) if matches!(node, Node::Robot(_)) => return None,
                    Ok(Ok(end)) => format!("{end:?}"),
                    Ok(Err(error)) => error.to_string(),
                    Err(_) => "panicked".into(),
                };
                Some(Death { node, name, how })
            })
            .collect()
    }

    fn interrupted(&mut self) -> bool {
        // The signal ends this one process as a whole.
        false
    }

    fn processes(&self) -> Vec<ProcessRecord> {
        self.records.clone()
    }

    fn end(self: Box<Self>) -> Result<(), Failure> {
        self.stop.stop();
        for (_, thread) in self.threads {
            // What went wrong in a thread before the end was told by `deaths`.
            let _ = thread.join();
        }
        Ok(())
    }
}
