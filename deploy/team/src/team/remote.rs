//! A run whose processes were started by hand, on this host or others, seen from the coordinator's process: the
//! coordinator's machine in a thread, and beside it the supervisor's part, over the network.

use std::collections::BTreeSet;
use std::sync::mpsc::Receiver;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use lamma_bus::Bus;
use lamma_bus::driver::{DriverError, End, Settings, Stop, birth_by_clock, drive};
use lamma_bus::journal::Journal;
use lamma_bus::zenoh::Endpoint;
use lamma_coordinator::{Responsive, Work, WorkDone};
use lamma_protocol::Node;

use crate::error::Failure;
use crate::record::ProcessRecord;
use crate::run::spec::RunSpec;
use crate::team::host::{Death, Host};
use crate::team::join::{Member, Place, behind_faults, network};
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
    coordinator: Option<JoinHandle<Result<End, DriverError>>>,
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
        parts: Parts<Responsive, Work, WorkDone>,
        journal: Journal,
    ) -> Result<Self, Failure> {
        let open = |node| network::open(&member.network, Place::of(spec), node);
        let (bus, own) = (open(Node::Supervisor)?, open(Node::Coordinator)?);
        let mut own = behind_faults(own, spec, &member.run_dir)?;
        let (supervisor, events) = Supervisor::start(Some(bus.waker())).map_err(Failure::fault)?;
        let stop = Stop::default();
        let birth = birth_by_clock();
        let (incarnation, number) = (birth.incarnation, birth.number);
        let (start, journal) = (journal.start(), Some(journal));
        let team = spec.source.names().into_iter().map(String::from).collect();
        let sink = spec.pen(&member.run_dir).map(|pen| pen.sink(start, team));
        let stopped = stop.clone();
        let settings =
            Settings { stop: stopped, start, journal, sink, incarnation, number, ..Settings::default() };
        let waker = bus.waker();
        let Parts { mut machine, workers } = parts;
        let work = move || {
            let end = drive(&mut machine, own.as_mut(), settings, workers);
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
            Ok(Ok(end)) => format!("{end:?}"),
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
