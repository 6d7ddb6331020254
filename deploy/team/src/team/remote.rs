//! A run whose processes were started by hand, on this host or others, seen from the coordinator's process: the
//! coordinator's machine in a thread, and beside it the supervisor's part, over the network.

use std::collections::BTreeSet;
use std::sync::mpsc::Receiver;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use lamma_bus::Bus;
use lamma_bus::driver::{Settings, Stop, birth_by_clock, drive};
use lamma_bus::journal::Journal;
use lamma_bus::zenoh::Endpoint;
use lamma_machine::machine::Coordinator;
use lamma_machine::machine::work::{Done, Work};
use lamma_protocol::Node;

use crate::error::Failure;
use crate::record::ProcessRecord;
use crate::run::spec::RunSpec;
use crate::team::host::{Death, Host};
use crate::team::join::{Member, Place, behind_faults, network};
use crate::team::large_result::AnyResult;
use crate::team::machines::Parts;
use crate::team::supervise::{Event, Grace, Supervisor};

/// How long the others have to hear that the run is over.
const FAREWELL: Duration = Duration::from_secs(3);

/// See the module.
pub struct RemoteHost {
    bus: Endpoint,
    supervisor: Supervisor,
    events: Receiver<Event>,
    stop: Stop,
    coordinator: Option<JoinHandle<Result<(), Failure>>>,
    lost_after: Duration,
    told: BTreeSet<Node>,
    interrupted: bool,
}

impl RemoteHost {
    /// Starts the coordinator in a thread, and joins the run as its supervisor.
    pub fn start(
        member: &Member,
        lost_after: Duration,
        spec: &RunSpec,
        parts: Parts<Coordinator, Work, Done>,
        journal: Journal,
    ) -> Result<Self, Failure> {
        let (machine, workers) = (AnyResult::new(parts.machine, &member.run_dir), parts.workers);
        RemoteHost::beside(member, lost_after, spec, journal.start(), move |bus, settings| {
            let settings = Settings { journal: Some(journal), ..settings };
            drive(&mut [(bus.node(), machine)], bus, settings, workers, None)
                .map(drop)
                .map_err(Failure::fault)
        })
    }

    /// As [`RemoteHost::start`], for any coordinator. Its tick 0 was at `start`.
    pub(crate) fn beside(
        member: &Member,
        lost_after: Duration,
        spec: &RunSpec,
        start: Instant,
        coordinate: impl FnOnce(&mut dyn Bus, Settings<'static>) -> Result<(), Failure> + Send + 'static,
    ) -> Result<Self, Failure> {
        let open = |node| network::open(&member.network, Place::of(spec), node);
        let (bus, own) = (open(Node::Supervisor)?, open(Node::Coordinator)?);
        let mut own = behind_faults(own, spec, &member.run_dir)?;
        let (supervisor, events) = Supervisor::start(Some(bus.waker())).map_err(Failure::fault)?;
        let stop = Stop::default();
        let birth = birth_by_clock();
        let (incarnation, number) = (birth.incarnation, birth.number);
        let team = spec.source.names().into_iter().map(String::from).collect();
        let sink = spec.pen(&member.run_dir).map(|pen| pen.sink(start, 0, team));
        let settings =
            Settings { stop: stop.clone(), start, sink, incarnation, number, ..Settings::default() };
        let waker = bus.waker();
        let work = move || {
            let end = coordinate(own.as_mut(), settings);
            waker.wake();
            end
        };
        let thread = std::thread::Builder::new().name("coordinator".into()).spawn(work);
        Ok(RemoteHost {
            bus,
            supervisor,
            events,
            stop,
            coordinator: Some(thread.map_err(Failure::fault)?),
            lost_after,
            told: BTreeSet::new(),
            interrupted: false,
        })
    }

    /// The coordinator's thread, if it has ended.
    fn ended(&mut self) -> Option<Death> {
        let thread = self.coordinator.take_if(|thread| thread.is_finished())?;
        let how = match thread.join() {
            Ok(Ok(())) => "finished".into(),
            Ok(Err(error)) => error.to_string(),
            Err(_) => "panicked".into(),
        };
        Some(Death { node: Node::Coordinator, name: "coordinator".into(), how })
    }
}

impl Host for RemoteHost {
    fn bus(&mut self) -> &mut dyn Bus {
        &mut self.bus
    }

    fn deaths(&mut self) -> Vec<Death> {
        let mut deaths: Vec<Death> = self.ended().into_iter().collect();
        for (node, time) in self.bus.absent() {
            if node != Node::Coordinator && time > self.lost_after && self.told.insert(node) {
                let how = format!("no message for {:.0} s", time.as_secs_f64());
                deaths.push(Death { node, name: node.to_string(), how });
            }
        }
        deaths
    }

    fn returned(&mut self) -> Vec<Node> {
        let absent = self.bus.absent();
        let back: Vec<Node> = self.told.iter().copied().filter(|node| !absent.contains_key(node)).collect();
        self.told.retain(|node| absent.contains_key(node));
        back
    }

    fn interrupted(&mut self) -> bool {
        self.interrupted |= self.events.try_iter().any(|e| matches!(e, Event::Interrupted { .. }));
        self.interrupted
    }

    fn processes(&self) -> Vec<ProcessRecord> {
        // The others were not started here.
        let pid = std::process::id();
        vec![ProcessRecord { role: "coordinator", name: "coordinator".into(), pid, restarts: 0 }]
    }

    fn end(mut self: Box<Self>) -> Result<(), Failure> {
        let until = Instant::now() + FAREWELL;
        while !self.bus.present().is_empty() && Instant::now() < until {
            self.bus.wait(Some(Duration::from_millis(20))).map_err(Failure::fault)?;
            self.bus.receive(&mut |_| {});
        }
        self.stop.stop();
        if let Some(thread) = self.coordinator.take() {
            // How it ended was told, or is of no interest any more.
            let _ = thread.join();
        }
        self.supervisor.end(Grace::NONE);
        Ok(())
    }
}
