//! The state machine against a model vehicle, on a network that delays and loses messages but keeps their order.

mod cases;
mod model;
mod property;

use std::collections::VecDeque;
use std::time::Duration;

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{RngCore, SeedableRng};
use serde_json::{Value, json};

use super::{Input, Master, Output, Setup};
use crate::message::Publication;
use crate::report::Report;
use crate::step::{Action, Command, Drive, Node, Refill, Step, StepKind, Vehicle, Work};
use model::{Model, position};

const TICK: Duration = Duration::from_millis(100);
const NODES: usize = 6;

fn node(number: usize) -> Node {
    let id = format!("n{number}");
    Node { place: format!("p{number}"), position: Some(position(&id)), id, map: None }
}

fn drive(from: usize, to: usize) -> StepKind {
    StepKind::Drive(Drive {
        from: node(from),
        to: node(to),
        edge: format!("e{from}{to}"),
        loaded_edge: None,
        max_speed: None,
        action: None,
    })
}

fn work(action_type: &str, at: usize) -> StepKind {
    let action = Action { action_type: action_type.into(), parameters: Default::default() };
    StepKind::Work(Work { at: Some(node(at)), action, refill: Refill::FULL })
}

fn step(id: &str, after: Option<&str>, kind: StepKind) -> Step {
    Step { id: id.into(), after: after.map(String::from), kind }
}

struct Bench {
    master: Master,
    model: Model,
    now: Duration,
    random: SplitMix64,
    /// In percent: of a message being lost, and of a direction standing still for a tick.
    loss: u64,
    delay: u64,
    to_vehicle: VecDeque<Publication>,
    to_master: VecDeque<Publication>,
    orders: Vec<Value>,
    reports: Vec<Report>,
}

impl Bench {
    fn new(version: &'static str, seed: u64) -> Bench {
        let mut bench = Bench {
            master: master(0),
            model: Model::new(version),
            now: Duration::ZERO,
            random: SplitMix64::seed_from_u64(seed),
            loss: 0,
            delay: 0,
            to_vehicle: VecDeque::new(),
            to_master: VecDeque::new(),
            orders: Vec::new(),
            reports: Vec::new(),
        };
        bench.connect();
        bench
    }

    fn draw(&mut self, bound: u64) -> u64 {
        self.random.next_u64() % bound
    }

    fn connect(&mut self) {
        self.to_master.clear();
        self.master.handle(self.now, &Input::Connected);
        self.announce("ONLINE");
    }

    /// The new one knows nothing. What the old one has sent is still on its way.
    fn restart_master(&mut self) {
        self.master = master(self.random.next_u32());
        self.now = Duration::ZERO;
        self.connect();
    }

    fn announce(&mut self, connection_state: &str) {
        let message = json!({"version": self.model.version, "connectionState": connection_state});
        self.publish(self.model.topic("connection"), &message);
    }

    fn publish(&mut self, topic: String, message: &Value) {
        self.to_master.push_back(Publication { topic, payload: message.to_string().into_bytes() });
    }

    fn publish_state(&mut self) {
        if self.draw(100) >= self.loss {
            self.publish(self.model.topic("state"), &self.model.state());
        }
    }

    fn start(&mut self, id: &str, after: Option<&str>, kind: StepKind) {
        self.master.command(self.now, Command::Start(step(id, after, kind)));
    }

    fn tick(&mut self) {
        self.now += TICK;
        self.master.tick(self.now);
        while self.draw(100) >= self.delay
            && let Some(publication) = self.to_master.pop_front()
        {
            self.master.handle(self.now, &Input::Message { publication, is_retained: false });
        }
        while let Some(output) = self.master.poll_output() {
            let Output::Publish(publication) = output else { continue };
            if publication.topic.ends_with("/order") {
                self.orders.push(serde_json::from_slice(&publication.payload).unwrap());
            }
            if self.draw(100) >= self.loss {
                self.to_vehicle.push_back(publication);
            }
        }
        self.reports.extend(std::iter::from_fn(|| self.master.poll_report()));
        if self.model.tick() {
            self.publish_state();
        }
        while self.draw(100) >= self.delay
            && let Some(Publication { topic, payload }) = self.to_vehicle.pop_front()
        {
            self.model.receive(&topic, &serde_json::from_slice(&payload).unwrap());
            self.publish_state();
        }
    }

    fn run(&mut self, seconds: f64) {
        (0..(seconds / TICK.as_secs_f64()) as u32).for_each(|_| self.tick());
    }

    /// The reports since the last call, in few words.
    fn said(&mut self) -> Vec<String> {
        let words = |report| match report {
            Report::Ended { id, failure: None, .. } => format!("{id} done"),
            Report::Ended { id, failure: Some(failure), .. } => format!("{id} failed: {failure}"),
            Report::Running(id) => format!("{id} running"),
            Report::Unknown(id, _) => format!("{id} unknown"),
            Report::Observed(reading) => format!("at {}", reading.place.unwrap_or("the same place".into())),
            Report::Available(None) => "available".into(),
            Report::Available(Some(trouble)) => trouble.to_string(),
        };
        self.reports.drain(..).map(words).collect()
    }
}

fn master(session: u32) -> Master {
    let vehicle = Vehicle { manufacturer: None, serial: "r1".into(), nodes: (0..NODES).map(node).collect() };
    Master::new(&vehicle, Setup { interface: "+".into(), session, epoch: Duration::ZERO })
}
