//! Runs the event loop of the robots in one process, and connects their state machines to their executors. The
//! connections run on a second thread, and `Channels` passes events and commands between the two threads.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, RandomState};
use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Wake, Waker};

use lamma_bus::Bus;
use lamma_bus::driver::{DriverError, End, Port, Settings, Worker, drive};
use lamma_protocol::Node;
use lamma_protocol::status::Session;
use lamma_robot::executor::wire::{LinkEvent, ToExecutor};
use lamma_robot::executor::{LinkedDone, LinkedRobot};
use lamma_robot::{Robot, RobotDone, RobotJob};
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use super::connection::{Connection, Notice, QUEUE};
use super::endpoint::Endpoint;
use super::vehicles::Site;
use crate::manifest::is_standing;

/// The robots for which a notice may have come. Asking each of a thousand would take longer than their steps.
type Ready = Arc<Mutex<BTreeSet<Node>>>;

fn lock(ready: &Ready) -> MutexGuard<'_, BTreeSet<Node>> {
    ready.lock().unwrap_or_else(PoisonError::into_inner)
}

struct ReadyWaker(Node, Ready);

impl Wake for ReadyWaker {
    fn wake(self: Arc<Self>) {
        lock(&self.1).insert(self.0);
    }
}

/// The robot's end of a [`Connection`].
struct Channel {
    notices: mpsc::Receiver<Notice>,
    commands: Option<mpsc::Sender<ToExecutor>>,
    congested: bool,
    waker: Waker,
}

impl Channel {
    fn next_event(&mut self) -> Option<LinkEvent> {
        let Poll::Ready(notice) = self.notices.poll_recv(&mut Context::from_waker(&self.waker)) else {
            return None;
        };
        let notice = notice?;
        // Another notice may be waiting, so the robot is marked as ready again.
        self.waker.wake_by_ref();
        match notice {
            Notice::Event(event) => Some(event),
            Notice::Connected(commands) => {
                self.commands = Some(commands);
                Some(LinkEvent::Connected)
            }
        }
    }
}

#[derive(Default)]
pub(super) struct Channels {
    all: BTreeMap<Node, Channel>,
    ready: Ready,
}

impl Channels {
    pub fn add(&mut self, node: Node, notices: mpsc::Receiver<Notice>) {
        let waker = Waker::from(Arc::new(ReadyWaker(node, self.ready.clone())));
        waker.wake_by_ref();
        self.all.insert(node, Channel { notices, commands: None, congested: false, waker });
    }
}

impl Port<LinkedRobot> for Channels {
    fn connect(&mut self, _: Waker) {}

    /// At most one event for each robot, since the robot may be too congested for a second.
    fn receive(&mut self) -> Vec<(Node, LinkedDone)> {
        let ready = std::mem::take(&mut *lock(&self.ready));
        let next = |node: Node| {
            let channel = self.all.get_mut(&node).filter(|channel| !channel.congested)?;
            Some((node, LinkedDone::Link(channel.next_event()?)))
        };
        ready.into_iter().filter_map(next).collect()
    }

    fn flush(&mut self, node: Node, robot: &mut LinkedRobot) {
        let Some(channel) = self.all.get_mut(&node) else { return };
        if std::mem::replace(&mut channel.congested, robot.is_congested()) && !channel.congested {
            channel.waker.wake_by_ref();
        }
        while let Some(command) = robot.poll_command() {
            // Dropping the queue ends the connection, which puts the step in doubt.
            channel.commands.take_if(|commands| commands.try_send(command).is_err());
        }
    }
}

/// Drives robots, each with its name, until they finish. Those that `executors` does not name are simulated.
pub fn drive_robots(
    robots: Vec<(Node, String, Robot)>,
    executors: &BTreeMap<String, Endpoint>,
    folder: &Path,
    bus: &mut dyn Bus,
    settings: Settings<'_>,
    mut planner: Worker<RobotJob, RobotDone>,
) -> Result<End, DriverError> {
    let (mut machines, mut channels, mut connections) = (Vec::new(), Channels::default(), Vec::new());
    let is_standing = is_standing(folder);
    // Only a team with vehicles has the file, and only they need it.
    let site = Site::read(folder).map(Arc::new);
    for (node, name, robot) in robots {
        let watched = match (executors.get(&name), &site) {
            (Some(Endpoint::Vehicle { .. }), Ok(site)) => site.watched_predicates(),
            _ => Vec::new(),
        };
        let session = executors.get(&name).map(|endpoint| {
            let (sender, notices) = mpsc::channel(QUEUE);
            channels.add(node, notices);
            let ledger = super::ledger::path(folder, &name);
            let connection = Connection { robot: name, ledger, notices: sender, waker: bus.waker() };
            connections.push(connection.maintain(endpoint.clone(), site.clone()));
            // The standard library seeds its hashers from the operating system's randomness.
            Session(RandomState::new().hash_one(node))
        });
        machines
            .push((node, LinkedRobot::new(robot, session).asking_with_end(is_standing).watching(watched)));
    }
    let plan = move |job, cancel: &AtomicBool| LinkedDone::Planned(planner(job, cancel));
    if connections.is_empty() {
        return drive(&mut machines, bus, settings, vec![Box::new(plan)], None);
    }
    let node = bus.node();
    let no_thread = |error: std::io::Error| DriverError::NoThread { node, reason: error.to_string() };
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    // Like the robots' thread, this one gathers the work of a turn, and is not woken for each line.
    let pause = settings.shortest_turn / 2;
    runtime.on_thread_unpark(move || std::thread::sleep(pause));
    let runtime = runtime.enable_all().build().map_err(no_thread)?;
    let serve = move || runtime.block_on(async { JoinSet::from_iter(connections).join_all().await });
    let thread = std::thread::Builder::new().name("executors".into()).spawn(serve).map_err(no_thread)?;
    let end = drive(&mut machines, bus, settings, vec![Box::new(plan)], Some(&mut channels));
    // Closing the channels ends the connections, and with them the children.
    drop(channels);
    drop(thread.join());
    end
}
