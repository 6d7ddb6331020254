//! Drives the robots of one process together with their executors.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::task::Waker;

use lamma_bus::Bus;
use lamma_bus::driver::{DriverError, End, Port, Settings, Worker, drive_with_port};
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

/// The robot's end of a [`Connection`].
pub(super) struct Channel {
    notices: mpsc::Receiver<Notice>,
    commands: Option<mpsc::Sender<ToExecutor>>,
    congested: bool,
}

impl Channel {
    pub fn new(notices: mpsc::Receiver<Notice>) -> Self {
        Channel { notices, commands: None, congested: false }
    }
}

pub(super) struct Channels(pub BTreeMap<Node, Channel>);

impl Port<LinkedRobot> for Channels {
    fn connect(&mut self, _: Waker) {}

    /// One event for each robot, which may be congested after it.
    fn receive(&mut self) -> Vec<(Node, LinkedDone)> {
        let ready = self.0.iter_mut().filter(|(_, channel)| !channel.congested);
        let next = |(node, channel): (&Node, &mut Channel)| match channel.notices.try_recv().ok()? {
            Notice::Event(event) => Some((*node, LinkedDone::Link(event))),
            Notice::Connected(commands) => {
                channel.commands = Some(commands);
                Some((*node, LinkedDone::Link(LinkEvent::Connected)))
            }
        };
        ready.filter_map(next).collect()
    }

    fn flush(&mut self, node: Node, robot: &mut LinkedRobot) {
        let Some(channel) = self.0.get_mut(&node) else { return };
        channel.congested = robot.is_congested();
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
    settings: Settings<'_, LinkedDone>,
    mut planner: Worker<RobotJob, RobotDone>,
) -> Result<End, DriverError> {
    let (mut machines, mut channels, mut connections) = (Vec::new(), Channels(BTreeMap::new()), Vec::new());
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
            channels.0.insert(node, Channel::new(notices));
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
        return lamma_bus::driver::drive_crowd(&mut machines, bus, settings, vec![Box::new(plan)]);
    }
    let node = bus.node();
    let no_thread = |error: std::io::Error| DriverError::NoThread { node, reason: error.to_string() };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(no_thread)?;
    let serve = move || runtime.block_on(async { JoinSet::from_iter(connections).join_all().await });
    let thread = std::thread::Builder::new().name("executors".into()).spawn(serve).map_err(no_thread)?;
    let end = drive_with_port(&mut machines, bus, settings, vec![Box::new(plan)], &mut channels);
    // Closing the channels ends the connections, and with them the children.
    drop(channels);
    drop(thread.join());
    end
}
