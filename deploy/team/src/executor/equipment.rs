//! The equipment's channels, which take the steps that have no robot, such as those of doors and lifts. Each channel is
//! driven like a robot with an executor. All share one connection to the equipment's executor, whose messages this
//! module routes.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::task::Waker;
use std::thread::JoinHandle;

use lamma_bus::Bus;
use lamma_bus::driver::{DriverError, End, Settings, drive};
use lamma_planning::team::Team;
use lamma_protocol::status::Session;
use lamma_protocol::{AgentId, EQUIPMENT, Node};
use lamma_robot::executor::LinkedRobot;
use lamma_robot::executor::wire::{FromExecutor, LinkEvent, ToExecutor};
use lamma_robot::{Robot, RobotConfig};
use tokio::sync::mpsc;

use super::connection::{Connection, Notice, QUEUE};
use super::endpoint::Endpoint;
use super::ledger::{self, reserve_ledgers};
use super::port::Channels;
use crate::error::Failure;
use crate::manifest::is_standing;

/// One channel, ready for a thread of its own.
pub struct EquipmentChannel {
    agent: AgentId,
    machine: LinkedRobot,
    notices: mpsc::Receiver<Notice>,
    waker: Arc<OnceLock<Waker>>,
    /// Must be dropped after `notices`: the connection's thread ends only once all receivers are gone.
    connection: Option<Arc<ConnectionThread>>,
}

/// Waits for the end of the connection when it is dropped, so that the executor does not outlive the run.
struct ConnectionThread(Option<JoinHandle<()>>);

impl Drop for ConnectionThread {
    fn drop(&mut self) {
        drop(self.0.take().map(JoinHandle::join));
    }
}

impl EquipmentChannel {
    /// The channels with these ids and names. This starts their executor, if they have one.
    pub(crate) fn start<'a>(
        members: impl Iterator<Item = (AgentId, &'a str)>,
        endpoint: Option<Endpoint>,
        folder: &Path,
    ) -> Result<Vec<EquipmentChannel>, Failure> {
        let (mut channels, mut routes) = (Vec::new(), Vec::new());
        for (agent, name) in members {
            // A channel is never asked to plan, so an empty domain will do.
            let domain = Ok(Team::of_names([]).domain);
            let config =
                RobotConfig { id: agent, pid: std::process::id(), domain, expansions: 0, share: None };
            let session = endpoint.as_ref().map(|_| Session(RandomState::new().hash_one(agent)));
            // In a standing team, the report of a step's end also requests the next step, which saves a round trip.
            let machine = LinkedRobot::new(Robot::new(config), session)
                .asking_with_end(is_standing(folder))
                .sharing_executor(!channels.is_empty());
            let (sender, notices) = mpsc::channel(QUEUE);
            let waker = Arc::<OnceLock<Waker>>::default();
            routes.push(Route { id_prefix: format!("{name}-"), notices: sender, waker: waker.clone() });
            channels.push(EquipmentChannel { agent, machine, notices, waker, connection: None });
        }
        if let Some(endpoint) = endpoint.filter(|_| !channels.is_empty()) {
            let thread = Arc::new(connect(endpoint, folder, routes)?);
            channels.iter_mut().for_each(|channel| channel.connection = Some(thread.clone()));
        }
        Ok(channels)
    }

    /// Its name on the bus.
    pub(crate) fn node(&self) -> Node {
        Node::Robot(self.agent)
    }

    /// Drives it until the run is over.
    pub(crate) fn drive(self, bus: &mut dyn Bus, settings: Settings<'_>) -> Result<End, DriverError> {
        let node = self.node();
        self.waker.get_or_init(|| bus.waker());
        let mut port = Channels::default();
        port.add(node, self.notices);
        let end = drive(&mut [(node, self.machine)], bus, settings, Vec::new(), Some(&mut port));
        drop(port);
        drop(self.connection);
        end
    }
}

fn connect(endpoint: Endpoint, folder: &Path, routes: Vec<Route>) -> Result<ConnectionThread, Failure> {
    if is_standing(folder) {
        // Missions are accepted before the executor starts, so the disk space for its ledger is reserved now.
        let executors = BTreeMap::from([(EQUIPMENT.to_owned(), endpoint.clone())]);
        reserve_ledgers([EQUIPMENT].into_iter(), &executors, folder);
    }
    let (sender, notices) = mpsc::channel(QUEUE);
    let ledger = ledger::path(folder, EQUIPMENT);
    let connection =
        Connection { robot: EQUIPMENT.into(), ledger, notices: sender, waker: Waker::noop().clone() };
    let no_thread =
        |error| Failure::fault(format!("cannot start a thread for the equipment's executor: {error}"));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(no_thread)?;
    let serve = move || {
        // The second argument is the site, which only a VDA 5050 endpoint needs. Such an endpoint reports this error.
        let maintained = connection.maintain(
            endpoint,
            Err("the equipment's executor cannot be a VDA 5050 \
            endpoint"
                .into()),
        );
        runtime.block_on(async { tokio::join!(maintained, distribute(notices, &routes)) });
    };
    let thread = std::thread::Builder::new().name("executors".into()).spawn(serve).map_err(no_thread)?;
    Ok(ConnectionThread(Some(thread)))
}

/// Where the executor's messages for one channel are sent.
struct Route {
    /// How the ids of its attempts begin.
    id_prefix: String,
    notices: mpsc::Sender<Notice>,
    /// Set once it is on the bus. Until then it reads its notices without being woken.
    waker: Arc<OnceLock<Waker>>,
}

impl Route {
    async fn tell(&self, notice: Notice) {
        if self.notices.send(notice).await.is_ok() {
            self.waker.get().into_iter().for_each(Waker::wake_by_ref);
        }
    }
}

/// Passes what happens on the connection to the channels, until they are all gone.
async fn distribute(mut notices: mpsc::Receiver<Notice>, routes: &[Route]) {
    let all_gone = async {
        for route in routes {
            route.notices.closed().await;
        }
    };
    let pass_on = async {
        let mut latest = 0;
        while let Some(notice) = notices.recv().await {
            match notice {
                Notice::Connected(executor) => {
                    let (commands, queue) = mpsc::channel(QUEUE);
                    tokio::spawn(forward(queue, executor));
                    for route in routes {
                        route.tell(Notice::Connected(commands.clone())).await;
                    }
                }
                Notice::Event(mut event) => {
                    if let LinkEvent::Message(FromExecutor::Hello(hello)) = &mut event {
                        // `ahead` is how many steps the executor accepts at once. A channel sends one at a time, since
                        // steps that may run together are on different channels.
                        hello.ahead = None;
                    }
                    let addressee = addressee(&event, routes, &mut latest);
                    for (index, route) in routes.iter().enumerate() {
                        let is_meant = addressee.is_none_or(|own| own == index);
                        // Any message is a sign of life for all.
                        let event = if is_meant {
                            event.clone()
                        } else {
                            LinkEvent::Message(FromExecutor::Heartbeat)
                        };
                        route.tell(Notice::Event(event)).await;
                    }
                }
            }
        }
    };
    tokio::select! { () = all_gone => {}, () = pass_on => {} }
}

/// The channel that an event is for, unless it is for all. `latest` is the channel of the last `end`, which gets the
/// observations so that they do not overtake it.
fn addressee(event: &LinkEvent, routes: &[Route], latest: &mut usize) -> Option<usize> {
    let owner = |id: &str| routes.iter().position(|route| id.starts_with(&route.id_prefix)).unwrap_or(0);
    match event {
        LinkEvent::Message(FromExecutor::End { id, .. }) => {
            *latest = owner(id);
            Some(*latest)
        }
        LinkEvent::Message(FromExecutor::Progress { id, .. } | FromExecutor::Unknown { id, .. }) => {
            Some(owner(id))
        }
        LinkEvent::Message(FromExecutor::Observe { .. }) => Some(*latest),
        _ => None,
    }
}

/// Passes the channels' commands to one connection, under the equipment's name.
async fn forward(mut queue: mpsc::Receiver<ToExecutor>, executor: mpsc::Sender<ToExecutor>) {
    while let Some(mut command) = queue.recv().await {
        if let ToExecutor::Start(step) | ToExecutor::Recover(step) = &mut command {
            EQUIPMENT.clone_into(&mut step.robot);
        }
        if executor.send(command).await.is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_observation_follows_the_last_end() {
        let route = |name: &str| Route {
            id_prefix: format!("{name}-"),
            notices: mpsc::channel(1).0,
            waker: Arc::default(),
        };
        let routes = [route("equipment.1"), route("equipment.12")];
        let mut latest = 0;
        let mut to = |line: &str| {
            addressee(&LinkEvent::Message(serde_json::from_str(line).unwrap()), &routes, &mut latest)
        };
        assert_eq!(to(r#"{"type": "end", "id": "equipment.12-7-3fa2c1d0", "ok": true}"#), Some(1));
        assert_eq!(to(r#"{"type": "progress", "id": "equipment.1-8-3fa2c1d0"}"#), Some(0));
        assert_eq!(to(r#"{"type": "observe", "observations": []}"#), Some(1));
        assert_eq!(to(r#"{"type": "available", "ok": false}"#), None);
    }
}
