//! The work for one step, observation or added load does not grow with the team.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use lamma_pddl::{Name, Source, parse_domain, parse_problem};
use lamma_protocol::attempt::{AttemptState, Ending, ExecutorReport};
use lamma_protocol::message::{Grant, Object, OperatorInput, Request, Step};
use lamma_protocol::status::Session;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{
    Act, AgentId, Envelope, Epoch, Frame, Input, Machine, Message, Output, Revision, Status, StepIndex, Tick,
};

use crate::arbiter::Arbiter;
use crate::config::{AgentSpec, Site, WorldConfig, WorldOptions};
use crate::work;

const DOMAIN: &str = "(define (domain d) (:requirements :typing :fluents) (:types robot tote place)
  (:predicates (at ?r - robot ?p - place) (lies ?t - tote ?p - place) (carries ?r - robot ?t - tote)
    (lane ?a ?b - place) (free ?p - place))
  (:functions (charge ?r - robot))
  (:action drive :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b) (free ?b))
    :effect (and (not (at ?r ?a)) (at ?r ?b) (not (free ?b)) (free ?a)))
  (:action load :parameters (?r - robot ?t - tote ?p - place) :precondition (and (at ?r ?p) (lies ?t ?p))
    :effect (and (not (lies ?t ?p)) (carries ?r ?t)))
  (:action unload :parameters (?r - robot ?t - tote ?p - place) :precondition (and (at ?r ?p) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (lies ?t ?p))))";

const SIZES: [u16; 2] = [40, 500];

/// A standing team's arbiter. Each robot carries a tote, and has a lane of its own between two places.
struct Team {
    arbiter: Arbiter,
    revision: Revision,
    now: Tick,
    tables: usize,
    /// Of the last frame.
    status: Status,
}

impl Team {
    fn new(robots: u16, has_executors: bool) -> Team {
        let each = |text: &str| String::from_iter((0..robots).map(|n| text.replace('#', &n.to_string())));
        let problem = format!(
            "(define (problem p) (:domain d) (:objects {}) (:init {}) (:goal (and)))",
            each("r# - robot t# - tote a# b# - place "),
            each("(at r# a#) (carries r# t#) (lane a# b#) (lane b# a#) (free b#) (= (charge r#) 9) ")
        );
        let problem = parse_problem(&Source::new("problem", problem)).unwrap().value;
        let skills = || ["drive", "load", "unload"].map(Name::new).into();
        let config = WorldConfig {
            domain: parse_domain(&Source::new("domain", DOMAIN)).unwrap().value,
            objects: problem.objects,
            init: problem.init,
            agents: (0..robots)
                .map(|n| AgentSpec { name: Name::new(format!("r{n}")), skills: skills() })
                .collect(),
            on_lost: None,
            step_ms: 0,
            events: vec![],
            travel: None,
        };
        let site =
            Site { agent_types: vec![Name::new("robot")], robot_slots: robots, executor_for_all: false };
        let executors = (0..robots).map(AgentId).filter(|_| has_executors);
        let options = WorldOptions::default().with_executors(executors).with_site(site);
        let arbiter = Arbiter::with_options(config, options).unwrap().with_batched_frames();
        let (revision, status) = Default::default();
        let mut team = Team { arbiter, revision, now: Tick(0), tables: 0, status };
        team.control(Vec::new());
        team
    }

    fn handle(&mut self, input: Input<'_, ()>) {
        self.arbiter.handle(self.now, input);
        while let Some(output) = self.arbiter.poll_output() {
            match output {
                Output::PublishFrame(words) => self.status = Frame::new(&words).unwrap().status(),
                Output::Publish(_, Message::FactTable { .. }) => self.tables += 1,
                _ => {}
            }
        }
        self.arbiter.poll_timeout();
    }

    fn send(&mut self, message: Message) {
        self.revision = self.revision.next();
        self.handle(Input::Message(message.topic(), Envelope { revision: self.revision, message }));
    }

    fn wait_ms(&mut self, ms: u64) {
        self.now = self.now.after_ms(ms);
        self.handle(Input::Timeout);
    }

    fn control(&mut self, inputs: Vec<(u64, OperatorInput)>) {
        self.send(Message::Control {
            grant: Grant { epoch: Epoch(1), lost: vec![] },
            carry_over: true,
            inputs,
        });
    }

    fn input(&mut self, input: OperatorInput) {
        self.control(vec![(self.revision.number, input)]);
    }

    fn add_tote(&mut self, name: &str) {
        let object = Object { name: name.into(), object_type: "tote".into() };
        self.input(OperatorInput::Add { object, facts: vec![format!("(lies {name} a0)")] });
    }

    /// The robot ends its open step, if it has one, and asks for the next.
    fn report(&mut self, robot: u16, step: u32, observed: &[&str]) {
        let agent = AgentId(robot);
        let after = self.status.attempts.iter().find(|it| it.agent == agent).map(|it| it.id.clone());
        let ending = Ending { failure: None, observed: observed.iter().map(ToString::to_string).collect() };
        let attempt = after.clone().map(|id| (id, AttemptState::Ended(ending)));
        let report = ExecutorReport { session: Session(1), attempt, observations: Vec::new() };
        let step = Some(drive(robot, step, None));
        self.send(Message::ExecutorReport { agent, report, step, after, readiness: None });
    }

    fn at_work(robots: u16) -> Team {
        let mut team = Team::new(robots, true);
        (0..robots).for_each(|robot| team.report(robot, 0, &[]));
        team.wait_ms(50);
        assert_eq!(team.status.attempts.len(), usize::from(robots));
        team
    }

    fn work_for(&mut self, task: impl FnOnce(&mut Team)) -> usize {
        work::take();
        task(self);
        work::take()
    }
}

fn drive(robot: u16, step: u32, slot: Option<Slot>) -> Request {
    let names = if step.is_multiple_of(2) { ["r", "a", "b"] } else { ["r", "b", "a"] };
    let act = Act::new("drive", names.map(|name| format!("{name}{robot}")));
    Request::new(Epoch(1), StepIndex(step), Step { slot, ..Step::new(act, Vec::new()) })
}

#[test]
fn an_executors_step_is_the_same_work_in_a_large_team() {
    for observed in [&[][..], &["(= (charge r7) 8)"]] {
        let [small, large] = SIZES.map(|robots| {
            let mut team = Team::at_work(robots);
            let work = team.work_for(|team| team.report(7, 1, observed));
            team.wait_ms(50);
            assert_eq!(
                team.status.attempts.last().map(|it| (it.agent, it.step)),
                Some((AgentId(7), StepIndex(1)))
            );
            work
        });
        assert!(small > 0 && small == large, "{small} and {large} with {observed:?}");
    }
}

#[test]
fn a_step_of_a_temporal_plan_is_the_same_work_in_a_large_team() {
    let [small, large] = SIZES.map(|robots| {
        let mut team = Team::new(robots, false);
        let ask = |team: &mut Team, robot: u16| {
            let (start, duration) = (Time::default(), Time::from_units(1.0));
            let slot = Slot {
                rank: robot.into(),
                start,
                duration,
                next: Some(start),
                overlapped: false,
                flexible: false,
            };
            team.send(Message::Request(AgentId(robot), drive(robot, 0, Some(slot))));
        };
        // The steps before this one are running, and all but the next one wait behind it.
        let own = robots / 2;
        (0..own).chain(own + 2..robots).for_each(|robot| ask(&mut team, robot));
        let work = team.work_for(|team| ask(team, own));
        ask(&mut team, own + 1);
        team.wait_ms(50);
        assert_eq!(team.status.next_rank, u32::from(robots));
        work
    });
    assert!(small > 0 && small == large, "{small} and {large}");
}

#[test]
fn an_added_load_is_the_same_work_in_a_large_team() {
    let [small, large] = SIZES.map(|robots| {
        let mut team = Team::at_work(robots);
        let work = team.work_for(|team| team.add_tote("new"));
        assert!(team.arbiter.state().facts.iter().any(|fact| fact.to_string() == "(lies new a0)"));
        work
    });
    assert_eq!(small, large);
}

#[test]
fn frames_carry_a_stream_of_orders_without_the_whole_table() {
    let mut team = Team::at_work(SIZES[1]);
    team.tables = 0;
    (0..100).for_each(|number| team.add_tote(&format!("new{number}")));
    team.wait_ms(10);
    assert_eq!((team.tables, team.status.new_facts.len(), team.status.object_edits.len()), (0, 100, 100));
    team.wait_ms(1000);
    assert_eq!(team.tables, 1);
}

#[test]
fn an_observation_stops_only_the_steps_that_it_invalidates() {
    let mut team = Team::at_work(SIZES[0]);
    team.input(OperatorInput::Observe(vec!["(not (lane a3 b3))".into(), "(not (lane b4 a4))".into()]));
    team.wait_ms(50);
    assert_eq!(
        Vec::from_iter(team.status.attempts.iter().filter(|it| it.stop).map(|it| it.agent)),
        [AgentId(3)]
    );
}
