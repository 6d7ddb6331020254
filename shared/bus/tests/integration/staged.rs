//! Faults at their moment: steps are counted as people do, whatever the epochs, and a fault lands once.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::path::PathBuf;
use std::time::Duration;

use lamma_bus::faulty::{Board, Grip, Harm, Life, Moment, Plan, StagedBus, Trap, When};
use lamma_bus::inproc::{Hub, Inproc};
use lamma_bus::{Bus, Received};
use lamma_protocol::frame::write_frame;
use lamma_protocol::message::Step;
use lamma_protocol::message::{Ack, Act, Cause, Outcome, Refusal, Request, Verdict};
use lamma_protocol::{AgentId, Envelope, Epoch, FrameHeader, Message, Node, Revision, StepIndex, Topic};

const ROBOT: AgentId = AgentId(0);

/// A robot behind its traps, and the others by hand.
struct Run {
    folder: PathBuf,
    robot: StagedBus<Inproc>,
    simulator: Inproc,
    coordinator: StagedBus<Inproc>,
    number: u64,
}

impl Run {
    fn new(name: &str, traps: Vec<Trap>) -> Run {
        let folder = std::env::temp_dir().join(format!("lamma-staged-{name}-{}", std::process::id()));
        let hub = Hub::new(1);
        let board = Board::of(&folder).unwrap();
        let staged =
            |node, traps| StagedBus::new(hub.open(node).unwrap(), 7, traps, board.clone(), Life::Machine);
        Run {
            robot: staged(Node::Robot(ROBOT), traps),
            coordinator: staged(Node::Coordinator, Vec::new()),
            simulator: hub.open(Node::Simulator).unwrap(),
            number: 0,
            folder,
        }
    }

    fn envelope(&mut self, message: Message) -> Envelope {
        self.number += 1;
        Envelope { revision: Revision { incarnation: 0, number: self.number }, message }
    }

    fn frame(&mut self, epoch: u64, progress: u32, closed: u32) {
        self.number += 1;
        let header = FrameHeader {
            epoch: Epoch(epoch),
            version: self.number,
            progress: vec![StepIndex(progress)],
            closed: vec![StepIndex(closed)],
            ..FrameHeader::default()
        };
        self.simulator.publish_frame(&write_frame(&header, &[])).unwrap();
        self.robot.receive(&mut |_| {});
    }

    /// The robot asks for a step of an epoch, from 0; true if that reaches the simulator.
    fn asks(&mut self, epoch: u64, step: u32, action: &str) -> bool {
        let act = Act::new(action, ["robot1", "Apple_1"]);
        let request = Request::new(Epoch(epoch), StepIndex(step), Step::new(act, Vec::new()));
        let envelope = self.envelope(Message::Request(AgentId(0), request));
        self.robot.publish(Topic::Request(ROBOT), &envelope).unwrap();
        let mut heard = false;
        self.simulator.receive(&mut |received| heard |= matches!(received, Received::Message(..)));
        heard
    }

    fn refuses(&mut self, epoch: u64, step: u32) {
        let (step, act) = (StepIndex(step), Act::new("X", ["robot1"]));
        let refusal = Refusal { step, act, cause: Cause::Precondition, details: String::new() };
        let ack = Ack { epoch: Epoch(epoch), step, verdict: Verdict::Refused(refusal) };
        let envelope = self.envelope(Message::Ack(AgentId(0), ack));
        self.simulator.publish(Topic::Ack(ROBOT), &envelope).unwrap();
        self.robot.receive(&mut |_| {});
    }

    fn landed(&self) -> bool {
        Board::of(&self.folder).unwrap().has_landed(1)
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

fn kill(when: When) -> Vec<Trap> {
    vec![Trap { id: 1, harm: Harm::Kill, when, holding: None }]
}

#[test]
fn before_a_step_the_request_never_leaves_and_steps_count_over_all_epochs() {
    let mut run = Run::new("before", kill(When::Step(Moment::Before, 4)));
    run.frame(1, 0, 0);
    assert!(run.asks(1, 0, "GoToObject"));
    assert!(run.asks(1, 0, "GoToObject"), "said again it is no other step");
    run.frame(1, 1, 0);
    assert!(run.asks(1, 1, "PickupObject"));
    run.refuses(1, 1);
    // The refused step was the second. The third is the first of the next epoch.
    run.frame(2, 0, 1);
    assert!(run.asks(2, 0, "GoToObject"));
    run.frame(2, 1, 1);
    assert!(!run.landed());
    assert!(!run.asks(2, 1, "PutObject") && run.landed());
    assert!(run.robot.wait(Some(Duration::ZERO)).is_err(), "its machine ends");
}

#[test]
fn during_a_step_the_request_has_left_and_after_it_the_answer_is_known() {
    let mut run = Run::new("during", kill(When::Step(Moment::During, 1)));
    run.frame(1, 0, 0);
    assert!(run.asks(1, 0, "GoToObject") && run.landed());

    let mut run = Run::new("after", kill(When::Step(Moment::After, 1)));
    run.frame(1, 0, 0);
    assert!(run.asks(1, 0, "GoToObject") && !run.landed());
    run.frame(1, 1, 0);
    assert!(run.landed());
}

#[test]
fn who_holds_a_thing_is_hit_and_nobody_else() {
    let set = |names: &[&str]| names.iter().map(|name| (name.to_string(), 1)).collect();
    let grip = Grip { thing: "Apple_1".into(), takes: set(&["PickupObject"]), leaves: set(&["PutObject"]) };
    let trap = Trap { id: 1, harm: Harm::Kill, when: When::At(Duration::ZERO), holding: Some(grip) };
    let mut run = Run::new("holder", vec![trap]);
    run.frame(1, 0, 0);
    assert!(run.asks(1, 0, "PickupObject") && !run.landed(), "it has only asked");
    run.frame(1, 1, 0);
    assert!(run.landed());
}

#[test]
fn a_phase_of_the_coordinator_is_known_to_all_and_a_fault_follows_another() {
    let second = Trap {
        id: 2,
        harm: Harm::Pause(Some(Duration::from_millis(1))),
        when: When::Following(1, Duration::ZERO),
        holding: None,
    };
    let first = Trap { id: 1, harm: Harm::Cut(None), when: When::Phase("planning".into()), holding: None };
    let mut run = Run::new("phase", vec![second, first]);
    run.frame(1, 0, 0);
    assert!(run.asks(1, 0, "GoToObject"));
    let outcome = Outcome { phase: "planning".into(), first_event: 0, events: Vec::new(), result: None };
    let envelope = run.envelope(Message::Outcome(outcome));
    run.coordinator.publish(Topic::Outcome, &envelope).unwrap();
    run.robot.receive(&mut |_| {});
    assert!(!run.asks(1, 0, "GoToObject"), "it is cut off");
    run.robot.receive(&mut |_| {});
    run.robot.receive(&mut |_| {});
    let board = Board::of(&run.folder).unwrap();
    assert!(board.has_landed(1) && board.has_landed(2));
    assert!(board.landing(1).unwrap().what.contains("1 cut off"), "{:?}", board.landing(1));
}

#[test]
fn losses_come_in_bursts_of_the_asked_length_at_the_asked_rate() {
    use lamma_bus::faulty::FaultyBus;
    let hub = Hub::new(1);
    let plan = Plan { loss: 0.3, burst: 4.0, ..Plan::default() };
    let mut bus = FaultyBus::new(hub.open(Node::Robot(ROBOT)).unwrap(), plan, 11);
    let (mut lost, mut runs, mut before) = (0, 0, false);
    const ALL: u64 = 40_000;
    for _ in 0..ALL {
        let known = bus.faults().lost;
        bus.publish_bytes(Topic::Request(ROBOT), b"x").unwrap();
        let hit = bus.faults().lost > known;
        lost += u64::from(hit);
        runs += u64::from(hit && !before);
        before = hit;
    }
    let (rate, length) = (lost as f64 / ALL as f64, lost as f64 / runs as f64);
    assert!((rate - 0.3).abs() < 0.02 && (length - 4.0).abs() < 0.2, "{rate}, {length}");
}
