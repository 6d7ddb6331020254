//! A run as processes: one for the simulator, one for the coordinator, one for each robot.

mod renewal;
mod roster_changes;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use lamma_bus::Bus;
use lamma_protocol::{AgentId, EQUIPMENT, Node};
use rustix::process::Signal;
use tracing::Level;
use tracing::level_filters::LevelFilter;

use crate::Transport;
use crate::error::Failure;
use crate::permissions::Permissions;
use crate::record::{Chronicle, ProcessRecord};
use crate::run::folder::log_file;
use crate::run::spec::RunSpec;
use crate::team::comeback::Comebacks;
use crate::team::host::{Death, Host};
use crate::team::journals::is_standing;
use crate::team::meeting::Meeting;
use crate::team::seating::seats;
use crate::team::standstill::{PATIENCE, Standstill};
use crate::team::supervise::{Ending, Event, Grace, Spec, Supervisor};
use roster_changes::Followed;

const BRIDGE: &str = "bridge";
/// How long after its end the bridge is started again, and how long in a standing team once it keeps failing.
#[cfg(feature = "zenoh")]
const BRIDGE_BACK: Duration = Duration::from_millis(200);
const BRIDGE_BACK_AT_LAST: Duration = Duration::from_secs(5);

pub use renewal::{REMOVED, replace_last_memory};

/// The processes of a run and the place they meet in.
pub struct ProcessHost {
    // Order matters when this is dropped: first the processes end, then their place goes.
    supervisor: Supervisor,
    events: Receiver<Event>,
    bus: Box<dyn Bus>,
    meeting: Meeting,
    /// Which members of the team a process is, by its name.
    nodes: BTreeMap<String, Vec<Node>>,
    records: Vec<ProcessRecord>,
    comebacks: Comebacks,
    /// How long after its death a robot is started again, if nothing else is said.
    robots_back: Option<Duration>,
    standstill: Standstill,
    deaths: Vec<Death>,
    /// Members whose death was told.
    dead: BTreeSet<Node>,
    returned: Vec<Node>,
    interrupted: bool,
    /// Why the run cannot go on.
    failure: Option<Failure>,
    chronicle: Chronicle,
    spec: Arc<RunSpec>,
    transport: Transport,
    folder: PathBuf,
    /// In a standing team.
    roster: Option<Followed>,
}

impl ProcessHost {
    /// Creates the place, then starts the processes.
    pub fn start(spec: &Arc<RunSpec>, bus: Transport, folder: &Path) -> Result<Self, Failure> {
        let mut host = ProcessHost::with_authorities(spec, bus, folder)?;
        host.seat(&BTreeSet::new())?;
        Ok(host)
    }

    /// As [`ProcessHost::start`], without the robots that live on other hosts, and with a bridge to these, which is
    /// told where it can be joined.
    #[cfg(feature = "zenoh")]
    pub fn start_hub(spec: &Arc<RunSpec>, folder: &Path, listen: Vec<OsString>) -> Result<Self, Failure> {
        let mut host = ProcessHost::with_authorities(spec, Transport::Iceoryx2, folder)?;
        let join =
            [host.meeting.arguments(), vec!["--host".into(), crate::run::spec::HUB.into()], listen].concat();
        let bridge = member(BRIDGE, BRIDGE, folder, join, None);
        let pid = host.supervisor.spawn(bridge.clone()).map_err(Failure::host)?;
        host.comebacks.started(bridge, pid, Some(BRIDGE_BACK));
        host.records.push(ProcessRecord { role: BRIDGE, name: BRIDGE.into(), pid, restarts: 0 });
        host.seat(&spec.away.values().flatten().copied().collect())?;
        Ok(host)
    }

    fn with_authorities(spec: &Arc<RunSpec>, transport: Transport, folder: &Path) -> Result<Self, Failure> {
        lamma_bus::process::raise_open_files_limit().map_err(Failure::host)?;
        let meeting = renewal::meeting(spec, transport, folder, spec.team_size())?;
        let bus = meeting.open(Node::Supervisor)?;
        let (supervisor, events) = Supervisor::start(Some(bus.waker())).map_err(Failure::host)?;
        let mut host = ProcessHost {
            supervisor,
            events,
            bus,
            meeting,
            nodes: BTreeMap::new(),
            records: Vec::new(),
            comebacks: Comebacks::default(),
            robots_back: spec.back_ms.map(Duration::from_millis),
            standstill: Standstill::default(),
            deaths: Vec::new(),
            dead: BTreeSet::new(),
            returned: Vec::new(),
            interrupted: false,
            failure: None,
            chronicle: Chronicle::of(spec, folder),
            spec: spec.clone(),
            transport,
            folder: folder.into(),
            roster: is_standing(folder).then(|| Followed::new(spec, folder)),
        };
        host.comebacks.standing = is_standing(folder);
        for (role, node) in [("simulator", Node::Simulator), ("coordinator", Node::Coordinator)] {
            let process = host.process(role, role, None);
            let pid = host.supervisor.spawn(process.clone()).map_err(Failure::host)?;
            // They go on from their journals.
            host.comebacks.started(process, pid, Some(Duration::ZERO));
            host.records.push(ProcessRecord { role, name: role.into(), pid, restarts: 0 });
            host.nodes.insert(role.into(), vec![node]);
        }
        Ok(host)
    }

    /// One process for each seat of robots that is not away. Those that a standing team has got later follow its roster.
    fn seat(&mut self, away: &BTreeSet<u16>) -> Result<(), Failure> {
        let spec = self.spec.clone();
        let team: Vec<(AgentId, &str)> = spec.agents().take(spec.first_slots().into()).collect();
        let is_removed = |roster: &Option<Followed>, agent| roster.as_ref().is_some_and(|r| !r.wants(agent));
        for (worker, slots) in seats(&spec)?.ranges(spec.first_slots()).enumerate() {
            let seat = &team[slots.start.into()..slots.end.into()];
            let name = match seat {
                [(agent, _)] if away.contains(&agent.0) || is_removed(&self.roster, *agent) => continue,
                [(_, one)] => (*one).to_owned(),
                _ => format!("worker{worker}"),
            };
            let process = self.process("robot", &name, Some(seat[0].0));
            let pid = self.supervisor.spawn(process.clone()).map_err(Failure::host)?;
            self.seated(process, pid, seat);
        }
        self.start_equipment()
    }

    /// One process for all channels. No other can take over its work, so it is always started again.
    fn start_equipment(&mut self) -> Result<(), Failure> {
        let Some((_, first)) = self.spec.channels().next() else { return Ok(()) };
        let mut process = self.process("robot", EQUIPMENT, None);
        process.args.push(format!("--name={first}").into());
        let pid = self.supervisor.spawn(process.clone()).map_err(Failure::host)?;
        self.nodes
            .insert(EQUIPMENT.into(), self.spec.channels().map(|(agent, _)| Node::Robot(agent)).collect());
        self.comebacks.started(process, pid, self.robots_back.or(Some(Duration::ZERO)));
        self.records.push(ProcessRecord { role: EQUIPMENT, name: EQUIPMENT.into(), pid, restarts: 0 });
        Ok(())
    }

    /// Notes that the process of these robots has started.
    fn seated(&mut self, process: Spec, pid: u32, robots: &[(AgentId, &str)]) {
        self.nodes
            .insert(process.name.clone(), robots.iter().map(|&(agent, _)| Node::Robot(agent)).collect());
        self.comebacks.started(process, pid, self.robots_back);
        let record = |name: &str| ProcessRecord { role: "robot", name: name.into(), pid, restarts: 0 };
        self.records.extend(robots.iter().map(|(_, name)| record(name)));
    }

    fn process(&self, role: &str, name: &str, agent: Option<AgentId>) -> Spec {
        Spec {
            env: self.meeting.environment(),
            ties_itself: true,
            program: self.spec.executable.clone(),
            ..member(role, name, &self.folder, self.meeting.arguments(), agent)
        }
    }

    fn is_of_robots(&self, process: &str) -> bool {
        matches!(self.nodes.get(process).and_then(|nodes| nodes.first()), Some(Node::Robot(_)))
    }

    fn listen(&mut self) {
        let events = Vec::from_iter(self.events.try_iter());
        if let Some(memory) = self.meeting.memory().filter(|_| !self.interrupted) {
            memory.note_deaths(events.iter().filter(|event| ProcessHost::leaves_remains(event)).count());
        }
        for event in events {
            match event {
                Event::Interrupted { .. } => self.interrupted = true,
                // All are told to end then.
                Event::Ended { .. } if self.interrupted => {}
                Event::Ended { name, pid, .. } if self.comebacks.pid(&name) != Some(pid) => {
                    self.retired(&name)
                }
                // A robot ends in good order only when it was told to leave: the run is over, whether or not that is
                // known here yet.
                Event::Ended { name, how: Ending::Exited(0), .. } if self.is_of_robots(&name) => {}
                Event::Ended { how, .. } if how.is_memory_fault() => {
                    self.failure = Some(Failure::host(lamma_bus::iceoryx::FULL));
                }
                Event::Ended { name, how, .. } => self.ended(&name, how),
            }
        }
        if !self.interrupted {
            self.follow_roster();
            self.start_again();
            self.replace_the_stopped();
            if let Some(memory) = self.meeting.memory() {
                memory.poll_cleanup();
            }
        }
    }

    /// Whether a process has ended that may still hold shared memory.
    fn leaves_remains(event: &Event) -> bool {
        matches!(event, Event::Ended { how, .. } if *how != Ending::Exited(0) && !how.is_memory_fault())
    }

    fn ended(&mut self, name: &str, how: Ending) {
        // The others of a standing team do not wait for a robot's restart.
        let replaced = self.comebacks.standing && self.is_of_robots(name);
        if self.comebacks.ended(name, how) && !replaced {
            self.chronicle.died(name, &how.to_string());
            return tracing::warn!("the {name} {how}: restarting it");
        }
        match self.nodes.get(name) {
            Some(nodes) => tell_deaths(&mut self.deaths, &mut self.dead, name, nodes, &how.to_string()),
            // Those behind the bridge are late then, and are given up by the coordinator in time.
            None => {
                tracing::error!("the {name} {how}; see its log in the run folder");
                self.comebacks.set(name, self.comebacks.standing.then_some(BRIDGE_BACK_AT_LAST), false);
            }
        }
    }

    /// Who was stopped and does not go on is given up; one that is to come back is killed for that, since there can be
    /// but one. If others take its place it may wake late: nothing it then asks for is done.
    fn replace_the_stopped(&mut self) {
        let overdue = self.standstill.overdue(self.comebacks.living().map(|(_, pid, _)| pid));
        for (name, pid, back) in self.comebacks.living().filter(|(_, pid, _)| overdue.contains(pid)) {
            let how = format!("has been suspended for {} s", PATIENCE.as_secs());
            tracing::warn!("the {name} (process {pid}) {how}");
            if back {
                // If it has ended meanwhile, that is what was wanted.
                let _ = self.supervisor.signal(name, Signal::KILL);
            } else {
                self.chronicle.died(name, &how);
            }
        }
    }

    /// Starts again who is due.
    fn start_again(&mut self) {
        if !self.comebacks.is_any_due() {
            return;
        }
        self.renew_if_removed();
        for due in self.comebacks.due() {
            let name = due.spec.name.clone();
            match self.supervisor.spawn(due.spec) {
                Ok(pid) => {
                    self.comebacks.lives(&name, pid);
                    for record in self.records.iter_mut().filter(|record| record.pid == due.pid) {
                        (record.pid, record.restarts) = (pid, due.restarts);
                        self.chronicle.started(std::slice::from_ref(record));
                    }
                    let nodes = self.nodes.get(&name).into_iter().flatten();
                    self.returned.extend(nodes.filter(|node| self.dead.remove(node)));
                }
                Err(error) => {
                    let nodes = self.nodes.get(&name).into_iter().flatten();
                    let death = |&node| Death { node, name: name.clone(), how: error.to_string() };
                    self.deaths.extend(nodes.map(death));
                }
            }
        }
    }

    /// The name of the process that the node lives in.
    fn process_of(&self, node: Node) -> Result<String, Failure> {
        let process = self.nodes.iter().find(|(_, nodes)| nodes.contains(&node));
        process
            .map(|(name, _)| name.clone())
            .ok_or_else(|| Failure::bad_input(format!("{node} has no process on this host")))
    }
}

/// Notes the end of a process for each of its nodes, once.
fn tell_deaths(deaths: &mut Vec<Death>, dead: &mut BTreeSet<Node>, name: &str, nodes: &[Node], how: &str) {
    let new = nodes.iter().filter(|node| dead.insert(**node));
    deaths.extend(new.map(|&node| Death { node, name: name.into(), how: how.into() }));
}

/// How a process of the run in `folder` is started: its role first, then where it joins.
pub fn member(role: &str, name: &str, folder: &Path, join: Vec<OsString>, agent: Option<AgentId>) -> Spec {
    let mut args: Vec<OsString> = vec![role.into(), "--run-dir".into(), folder.into()];
    args.extend(join);
    args.push("--launched".into());
    args.extend(verbosity());
    args.extend(Permissions::current().arguments().into_iter().map(OsString::from));
    if let Some(agent) = agent {
        args.extend(["--agent".into(), agent.0.to_string().into()]);
    }
    Spec { name: name.into(), args, log: log_file(folder, name), ..Spec::default() }
}

/// The `-v`s that this process was given: its children say as much in their logs.
pub(crate) fn verbosity() -> Option<OsString> {
    match LevelFilter::current().into_level()? {
        Level::ERROR | Level::WARN => None,
        Level::INFO => Some("-v".into()),
        Level::DEBUG => Some("-vv".into()),
        Level::TRACE => Some("-vvv".into()),
    }
}

/// How long a bridge may take to bring the last word to other hosts: a link may lose it several times.
const LAST_WORD: Duration = Duration::from_secs(10);

impl Host for ProcessHost {
    fn bus(&mut self) -> &mut dyn Bus {
        self.bus.as_mut()
    }

    fn deaths(&mut self) -> Vec<Death> {
        self.listen();
        std::mem::take(&mut self.deaths)
    }

    fn returned(&mut self) -> Vec<Node> {
        std::mem::take(&mut self.returned)
    }

    fn paused(&self) -> BTreeSet<AgentId> {
        let paused =
            self.comebacks.living().filter(|(_, pid, back)| !back && self.standstill.paused.contains(pid));
        let nodes = paused.filter_map(|(name, ..)| self.nodes.get(name)).flatten();
        nodes.filter_map(|node| if let Node::Robot(agent) = node { Some(*agent) } else { None }).collect()
    }

    fn bring_back(&mut self, node: Node, after: Option<Duration>) -> Result<(), Failure> {
        self.listen();
        let process = self.process_of(node)?;
        let lives = !self.dead.contains(&node);
        self.comebacks.set(&process, after, lives);
        Ok(())
    }

    fn signal(&mut self, node: Node, signal: Signal) -> Result<u32, Failure> {
        let process = self.process_of(node)?;
        self.supervisor.signal(&process, signal).map_err(Failure::fault)?;
        self.comebacks.pid(&process).ok_or_else(|| Failure::fault(format!("{process} was never started")))
    }

    fn failure(&mut self) -> Option<Failure> {
        self.failure.take()
    }

    fn interrupted(&mut self) -> bool {
        self.listen();
        self.interrupted
    }

    fn processes(&self) -> Vec<ProcessRecord> {
        self.records.clone()
    }

    fn end(self: Box<Self>) -> Result<(), Failure> {
        let ProcessHost { supervisor, bus, meeting, records, .. } = *self;
        let mut patience = Grace::default();
        if records.iter().any(|record| record.role == BRIDGE) {
            // It ends when the other hosts have the last word. Without that their robots would wait for ever.
            patience.ask = LAST_WORD;
        }
        supervisor.end(patience);
        drop(bus);
        meeting.end()
    }
}
