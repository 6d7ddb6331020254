//! An arbiter with one robot before an aisle, and all that it publishes.

use lamma_pddl::{Name, Source, Timing, parse_domain, parse_timed_problem};
use lamma_protocol::message::{Grant, OperatorInput, Request, Step};
use lamma_protocol::timing::Slot;
use lamma_protocol::{
    Act, AgentId, Envelope, Epoch, Frame, Input, Machine, Message, Output, Revision, Status, Tick, Waits,
};
use lamma_simulator::{AgentSpec, Arbiter, WorldConfig, WorldOptions};

const DOMAIN: &str = "(define (domain d) (:requirements :typing :timed-initial-literals) (:types robot spot aisle)
  (:predicates (on ?r - robot ?p - spot) (way ?a ?b - spot) (door ?z - aisle ?a ?b - spot) (vacant ?z - aisle) (dark))
  (:action go :parameters (?r - robot ?a ?b - spot) :precondition (and (on ?r ?a) (way ?a ?b))
    :effect (and (not (on ?r ?a)) (on ?r ?b)))
  (:action enter :parameters (?r - robot ?z - aisle ?a ?b - spot) :precondition (and (on ?r ?a) (door ?z ?a ?b) (vacant ?z))
    :effect (and (not (on ?r ?a)) (on ?r ?b) (not (vacant ?z))))
  (:action leave :parameters (?r - robot ?z - aisle ?a ?b - spot) :precondition (and (on ?r ?a) (door ?z ?b ?a))
    :effect (and (not (on ?r ?a)) (on ?r ?b) (vacant ?z))))";

pub const R: AgentId = AgentId(0);

pub struct Aisle {
    pub arbiter: Arbiter,
    revision: Revision,
    now: Tick,
    /// Of the last frame.
    pub status: Status,
    pub requested: u64,
    /// How many of each have been published.
    pub frames: usize,
    pub tables: usize,
    pub acks: usize,
}

impl Aisle {
    /// The aisle `z` has the spots `b` and `c`, and `r` is at `a`.
    pub fn new(options: WorldOptions, more_init: &str) -> Aisle {
        let problem = format!(
            "(define (problem p) (:domain d) (:objects r - robot a b c d - spot z - aisle)
               (:init (door z a b) (door z d c) (way b c) (way c b) (on r a) (vacant z) {more_init}) (:goal (and)))"
        );
        let timed = parse_timed_problem(&Source::new("problem", problem)).unwrap().value;
        let config = WorldConfig {
            domain: parse_domain(&Source::new("domain", DOMAIN)).unwrap().value,
            objects: timed.problem.objects,
            init: timed.problem.init,
            agents: vec![AgentSpec {
                name: Name::new("r"),
                skills: ["go", "enter", "leave"].map(Name::new).into(),
            }],
            on_lost: None,
            step_ms: 0,
            events: vec![],
            travel: None,
        };
        let arbiter =
            Arbiter::with_options(config, options.with_timing(Timing::new(vec![], timed.literals))).unwrap();
        let (revision, status) = Default::default();
        let mut aisle =
            Aisle { arbiter, revision, now: Tick(0), status, requested: 0, frames: 0, tables: 0, acks: 0 };
        aisle.wait_until(0);
        aisle.control(vec![]);
        aisle
    }

    fn handle(&mut self, input: Input<'_, ()>) {
        self.arbiter.handle(self.now, input);
        while let Some(output) = self.arbiter.poll_output() {
            match output {
                Output::PublishFrame(words) => {
                    let frame = Frame::new(&words).unwrap();
                    (self.status, self.requested) = (frame.status(), frame.requested());
                    self.frames += 1;
                }
                Output::Publish(_, Message::FactTable { .. }) => self.tables += 1,
                Output::Publish(_, Message::Ack(..)) => self.acks += 1,
                _ => {}
            }
        }
    }

    pub fn send(&mut self, message: Message) {
        self.revision = self.revision.next();
        self.handle(Input::Message(message.topic(), Envelope { revision: self.revision, message }));
    }

    pub fn wait_until(&mut self, us: u64) {
        self.now = Tick(us);
        self.handle(Input::Timeout);
    }

    fn control(&mut self, inputs: Vec<(u64, OperatorInput)>) {
        self.send(Message::Control {
            grant: Grant { epoch: Epoch(1), lost: vec![] },
            carry_over: true,
            inputs,
        });
    }

    pub fn input(&mut self, input: OperatorInput) {
        self.control(vec![(self.status.handled + 1, input)]);
    }

    /// The request for the robot's next step, such as `go r b c`.
    pub fn request(&self, step: &str, slot: Option<Slot>) -> Request {
        let (action, args) = step.split_once(' ').unwrap();
        let step =
            Step { act: Act::new(action, args.split(' ')), slot, waits: Waits::default(), gates: vec![] };
        Request::new(self.arbiter.epoch(), self.arbiter.progress()[0], step)
    }

    pub fn ask(&mut self, step: &str) {
        self.send(Message::Request(R, self.request(step, None)));
    }

    pub fn holds(&self, fact: &str) -> bool {
        self.arbiter.state().facts.iter().any(|it| it.to_string() == fact)
    }
}
