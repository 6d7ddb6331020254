//! The state machine in virtual time, between a model of the arbiter and a model vehicle. The network delays and loses
//! messages, but keeps their order.

mod cases;
mod factsheets;
mod fuzz;
mod holds;
mod model;
mod shift;
mod staff;

use std::collections::VecDeque;
use std::time::Duration;

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use serde_json::{Value, json};

use super::{Input, Master, Output, Setup};
use crate::message::Publication;
use crate::report::{Reading, Report, Trouble};
use crate::step::{Action, Belief, Command, Drive, Node, Refill, Step, StepKind, Vehicle, Work};
use model::{COLUMNS, Model, position};

const TICK: Duration = Duration::from_millis(100);
const NODES: usize = 3 * COLUMNS;

fn node(number: usize) -> Node {
    let id = format!("n{number}");
    Node {
        place: format!("p{number}"),
        position: Some(position(&id)),
        id,
        map: None,
        tolerance: Node::TOLERANCE,
    }
}

fn number(name: &str) -> usize {
    name[1..].parse().unwrap()
}

fn neighbours(node: usize) -> Vec<usize> {
    let steps = |other: &usize| {
        (node % COLUMNS).abs_diff(other % COLUMNS) + (node / COLUMNS).abs_diff(other / COLUMNS)
    };
    (0..NODES).filter(|other| steps(other) == 1).collect()
}

fn one_way(from: usize, to: usize) -> Drive {
    Drive {
        from: node(from),
        to: node(to),
        edge: format!("e{from}-{to}"),
        loaded_edge: None,
        max_speed: None,
        action: None,
        way_back: None,
    }
}

fn drive(from: usize, to: usize) -> StepKind {
    StepKind::Drive(Drive { way_back: Some(Box::new(one_way(to, from))), ..one_way(from, to) })
}

fn action(action_type: &str) -> Action {
    Action { action_type: action_type.into(), parameters: Default::default(), blocking: None }
}

fn work(action_type: &str, at: usize) -> StepKind {
    let load_change = i64::from(action_type == "pick") - i64::from(action_type == "drop");
    StepKind::Work(Work {
        at: Some(node(at)),
        action: action(action_type),
        refill: Refill::FULL,
        load_change,
    })
}

/// What the arbiter holds of the robot.
#[derive(Default)]
struct World {
    place: usize,
    loads: i64,
    open: VecDeque<Step>,
    stopped: Vec<String>,
    /// The places of other robots.
    occupied: Vec<usize>,
    trouble: Option<Trouble>,
    doubt: Option<Trouble>,
    is_recovering: bool,
    /// A step has failed, and later ones are still open.
    is_voiding: bool,
    is_surveyed: bool,
}

impl World {
    fn belief(&self) -> Belief {
        let place = |number: &usize| format!("p{number}");
        Belief {
            steps: self.open.iter().map(|step| step.id.clone()).collect(),
            places: vec![place(&self.place)],
            loads: Some(self.loads),
            occupied: self.occupied.iter().map(place).collect(),
        }
    }

    /// Ends the first step.
    fn conclude(&mut self, is_done: bool) {
        let step = self.open.pop_front().unwrap();
        if is_done {
            self.place = step.kind.drive().map_or(self.place, |drive| number(&drive.to.place));
            self.loads += step.kind.load_change();
        }
        self.is_voiding = !is_done && !self.open.is_empty();
        if self.open.is_empty() {
            self.doubt = None;
            self.is_recovering = false;
        }
    }

    fn observe(&mut self, reading: &Reading) {
        self.place = reading.place.as_deref().map_or(self.place, number);
    }

    fn hear(&mut self, report: &Report) {
        match report {
            // It has crossed the operator's verdict. A robot finds no attempt for it either.
            Report::Unknown(id, _) | Report::Running(id) if self.open.iter().all(|step| step.id != *id) => {}
            Report::Ended { id, failure, reading } => {
                assert_eq!(self.open[0].id, *id, "steps end in order");
                self.conclude(failure.is_none());
                self.observe(reading);
            }
            Report::Unknown(_, trouble) => self.doubt = Some(trouble.clone()),
            Report::Running(_) => {
                self.doubt = None;
                self.is_recovering = false;
            }
            Report::Observed(reading) => self.observe(reading),
            Report::Available(trouble) => self.trouble.clone_from(trouble),
            Report::Surveyed => self.is_surveyed = true,
            Report::Held(_) => {}
        }
    }
}

struct Bench {
    master: Master,
    model: Model,
    world: World,
    told: Option<Belief>,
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
            world: World::default(),
            told: None,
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

    /// The vehicle is found, and is where the world has it.
    fn ready(version: &'static str, change: impl FnOnce(&mut Model)) -> Bench {
        let mut bench = Bench::new(version, 0);
        change(&mut bench.model);
        bench.run(2.0);
        assert!(bench.world.is_surveyed && bench.said().is_empty());
        bench
    }

    fn draw(&mut self, bound: u64) -> u64 {
        self.random.next_u64() % bound
    }

    fn connect(&mut self) {
        self.to_master.clear();
        self.master.handle(self.now, &Input::Connected);
        self.announce(if self.model.is_off { "OFFLINE" } else { "ONLINE" });
    }

    /// The new one knows only what the world and the marker of a pause say. What the old one has sent is still on its way.
    fn restart_master(&mut self) {
        let owned_pause = self.master.owns_pause();
        self.master = master(self.random.next_u32());
        if owned_pause {
            self.master.inherit_pause();
        }
        self.now = Duration::ZERO;
        self.connect();
        self.told = None;
        self.tell_world();
        self.world.is_surveyed = false;
        self.world.trouble = None;
        self.world.is_recovering = !self.world.open.is_empty();
        let mut after = None;
        for step in &self.world.open {
            self.master.command(self.now, Command::Recover(Step { after, ..step.clone() }));
            after = Some(step.id.clone());
        }
        for id in &self.world.stopped {
            self.master.command(self.now, Command::Stop(id.clone()));
        }
    }

    fn tell_world(&mut self) {
        let belief = self.world.belief();
        if self.told.as_ref() != Some(&belief) {
            self.told = Some(belief.clone());
            self.master.command(self.now, Command::World(belief));
        }
    }

    fn announce(&mut self, connection_state: &str) {
        let message = json!({"version": self.model.version, "connectionState": connection_state});
        self.publish(self.model.topic("connection"), &message);
    }

    fn publish(&mut self, topic: String, message: &Value) {
        self.to_master.push_back(Publication { topic, payload: serde_json::to_vec(message).unwrap() });
    }

    fn publish_state(&mut self) {
        if self.draw(100) >= self.loss && !self.model.is_off {
            self.publish(self.model.topic("state"), &self.model.state());
        }
    }

    /// Something happens to the vehicle, and it says so.
    fn change(&mut self, change: impl FnOnce(&mut Model)) {
        change(&mut self.model);
        self.publish_state();
    }

    fn switch_to(&mut self, mode: &'static str) {
        self.change(|model| {
            model.clear_order();
            model.mode = mode;
        });
    }

    /// Grants a step behind the open ones.
    fn start(&mut self, id: &str, kind: StepKind) {
        let step = Step { id: id.into(), after: self.world.open.back().map(|last| last.id.clone()), kind };
        self.world.open.push_back(step.clone());
        self.tell_world();
        self.master.command(self.now, Command::Start(step));
    }

    fn stop(&mut self, id: &str) {
        self.world.stopped.push(id.into());
        self.tell_world();
        self.master.command(self.now, Command::Stop(id.into()));
    }

    fn tick(&mut self) {
        self.now += TICK;
        self.tell_world();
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
            if self.draw(100) >= self.loss && !self.model.is_off {
                self.to_vehicle.push_back(publication);
            }
        }
        while let Some(report) = self.master.poll_report() {
            self.world.hear(&report);
            self.reports.push(report);
        }
        if self.model.tick() {
            self.publish_state();
        }
        while self.draw(100) >= self.delay
            && let Some(Publication { topic, payload }) = self.to_vehicle.pop_front()
        {
            let requests = self.model.count("factsheetRequest");
            self.model.receive(&topic, &serde_json::from_slice(&payload).unwrap());
            if let Some(sheet) =
                self.model.factsheet.clone().filter(|_| self.model.count("factsheetRequest") > requests)
            {
                self.publish(self.model.topic("factsheet"), &sheet);
            }
            self.publish_state();
        }
    }

    fn run(&mut self, seconds: f64) {
        (0..(seconds / TICK.as_secs_f64()).round() as u32).for_each(|_| self.tick());
    }

    /// Runs, and nothing that the master control reports reaches the world.
    fn run_unheard(&mut self, seconds: f64) {
        let World { place, loads, .. } = self.world;
        let open = self.world.open.clone();
        self.run(seconds);
        self.world = World { place, loads, open, ..World::default() };
    }

    /// The reports since the last call in few words, without those of the battery and the survey.
    fn said(&mut self) -> Vec<String> {
        let words = |report| match report {
            Report::Ended { id, failure: None, .. } => Some(format!("{id} done")),
            Report::Ended { id, failure: Some(failure), .. } => Some(format!("{id} failed: {failure}")),
            Report::Running(id) => Some(format!("{id} running")),
            Report::Unknown(id, _) => Some(format!("{id} unknown")),
            Report::Observed(reading) => reading.place.map(|place| format!("at {place}")),
            Report::Available(None) => Some("available".into()),
            Report::Available(Some(trouble)) => Some(trouble.to_string()),
            Report::Surveyed => None,
            Report::Held(Ok(())) => Some("held".into()),
            Report::Held(Err(why)) => Some(format!("not held: {why}")),
        };
        self.reports.drain(..).filter_map(words).collect()
    }

    /// Runs, and checks how each report begins.
    #[track_caller]
    fn expect(&mut self, seconds: f64, expected: &[&str]) {
        self.run(seconds);
        let said = self.said();
        let fits = said.len() == expected.len() && said.iter().zip(expected).all(|(a, b)| a.starts_with(b));
        assert!(fits, "{said:#?}");
    }
}

fn master(session: u32) -> Master {
    let lanes = (0..NODES).flat_map(|from| neighbours(from).into_iter().map(move |to| [from, to]));
    let nodes = (0..NODES).map(node).collect();
    let vehicle =
        Vehicle { manufacturer: None, serial: "r1".into(), nodes, lanes: lanes.collect(), can_charge: true };
    Master::new(&vehicle, Setup { interface: "+".into(), session, epoch: Duration::ZERO })
}
