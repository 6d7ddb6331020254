//! No truth leaves the arbiter: worlds that differ only in unseen facts give the same messages until one is seen.

use lamma_pddl::ast::{Condition, TypedName};
use lamma_pddl::{
    Assumption, Hidden, HiddenPredicate, Name, Prior, Source, parse_condition, parse_domain, parse_problem,
};
use lamma_protocol::codec::encode;
use lamma_protocol::message::{Grant, OperatorInput, Request, Step};
use lamma_protocol::{Act, AgentId, Envelope, Epoch, Input, Machine, Message, Output, Revision, Tick};
use lamma_simulator::{AgentSpec, Arbiter, WorldConfig, WorldOptions};

const DOMAIN: &str = "(define (domain d) (:requirements :typing) (:types robot tote place)
  (:predicates (at ?r - robot ?p - place) (lies ?t - tote ?p - place) (has ?r - robot ?t - tote) (open ?p - place))
  (:action go :parameters (?r - robot ?a ?b - place) :precondition (at ?r ?a) :effect (and (not (at ?r ?a)) (at ?r ?b)))
  (:action grab :parameters (?r - robot ?t - tote ?p - place) :precondition (and (lies ?t ?p) (open ?p))
    :effect (and (not (lies ?t ?p)) (has ?r ?t))))";
const PLACES: [&str; 5] = ["a", "b", "c", "d", "e"];
const ROBOT: AgentId = AgentId(0);

fn arbiter(truth: &str, journal: &[String]) -> Arbiter {
    let problem = format!(
        "(define (problem p) (:domain d) (:objects r - robot t - tote a b c d e - place) (:init (at r a) {truth}) (:goal (and)))"
    );
    let problem = parse_problem(&Source::new("problem", problem)).unwrap().value;
    let predicate = |params: Vec<TypedName>, assumption| HiddenPredicate {
        params,
        among: Condition::TRUE,
        prior: Prior::Uniform,
        assumption,
        listed_groups: [].into(),
        seen_when: parse_condition("(exists (?r - robot) (at ?r ?p))").unwrap(),
    };
    let place = TypedName::new("p", "place");
    let lies = predicate(vec![TypedName::new("t", "tote"), place.clone()], Assumption::OneOf(1));
    let hidden = Hidden(
        [("lies".into(), lies), ("open".into(), predicate(vec![place], Assumption::Each(true)))].into(),
    );
    let config = WorldConfig {
        domain: parse_domain(&Source::new("domain", DOMAIN)).unwrap().value,
        objects: problem.objects,
        init: problem.init,
        agents: vec![AgentSpec { name: Name::new("r"), skills: ["go", "grab"].map(Name::new).into() }],
        on_lost: None,
        step_ms: 0,
        events: vec![],
        travel: None,
    };
    let arbiter = Arbiter::with_options(config, WorldOptions::default().with_hidden(hidden)).unwrap();
    arbiter.replay(journal.iter().map(String::as_str)).unwrap()
}

/// What the other processes get.
#[derive(Debug, PartialEq)]
enum Sent {
    Message(Vec<u8>),
    Frame(Vec<u64>),
}

struct Run {
    arbiter: Arbiter,
    truth: String,
    revision: Revision,
    journal: Vec<String>,
}

impl Run {
    fn new(truth: &str) -> Run {
        Run {
            arbiter: arbiter(truth, &[]),
            truth: truth.into(),
            revision: Revision::default(),
            journal: Vec::new(),
        }
    }

    fn send(&mut self, message: Message) -> Vec<Sent> {
        self.revision = self.revision.next();
        let topic = message.topic();
        self.arbiter.handle(Tick(0), Input::Message(topic, Envelope { revision: self.revision, message }));
        let mut sent = Vec::new();
        while let Some(output) = self.arbiter.poll_output() {
            match output {
                Output::Publish(_, message) => {
                    sent.push(Sent::Message(encode(&Envelope { revision: self.revision, message }).unwrap()));
                }
                Output::PublishFrame(words) => sent.push(Sent::Frame(words)),
                Output::Persist(record) => self.journal.push(record),
                _ => {}
            }
        }
        sent
    }

    fn control(&mut self, inputs: Vec<(u64, OperatorInput)>) -> Vec<Sent> {
        let grant = Grant { epoch: Epoch(self.arbiter.epoch().0 + 1), lost: Vec::new() };
        self.send(Message::Control { grant, carry_over: false, inputs })
    }

    /// One step, in an epoch of its own.
    fn step(&mut self, action: &str, args: [&str; 3]) -> Vec<Sent> {
        let mut sent = self.control(Vec::new());
        let (epoch, step) = (self.arbiter.epoch(), self.arbiter.progress()[0]);
        let request = Request::new(epoch, step, Step::new(Act::new(action, args), Vec::new()));
        sent.extend(self.send(Message::Request(ROBOT, request)));
        sent
    }

    fn restart(&mut self) {
        self.arbiter = arbiter(&self.truth, &self.journal);
    }

    fn has_tote(&self) -> bool {
        self.arbiter.state().facts.iter().any(|fact| fact.predicate == "has")
    }
}

#[test]
fn two_worlds_give_the_same_messages_until_their_difference_is_seen() {
    let near = ["(lies t c) (open c)", "(lies t c) (open c) (open e)"];
    for (one, other) in [
        (near[0], "(lies t d) (open c)"),
        (near[1], "(lies t e) (open c)"),
        ("(lies t d)", "(lies t d) (open c)"),
    ] {
        let mut runs = [Run::new(one), Run::new(other)];
        let mut both = |work: &dyn Fn(&mut Run) -> Vec<Sent>| runs.each_mut().map(work);
        let same: [&dyn Fn(&mut Run) -> Vec<Sent>; 5] = [
            &|run| run.step("go", ["r", "a", "b"]),
            // A step on an assumption is refused, in the same words, whether that is right or wrong.
            &|run| run.step("grab", ["r", "t", "c"]),
            &|run| run.step("grab", ["r", "t", "d"]),
            &|run| run.control(vec![(1, OperatorInput::Observe(vec!["(open a)".into()]))]),
            &|run| {
                run.restart();
                run.control(Vec::new())
            },
        ];
        for work in same {
            let [first, second] = both(work);
            assert!(!first.is_empty());
            assert_eq!(first, second, "{one} against {other}");
        }
        let [first, second] = both(&|run| run.step("go", ["r", "b", "c"]));
        assert_ne!(first, second, "{one} against {other}");
        assert!(runs.iter().all(|run| !run.has_tote()));
    }
}

#[test]
fn a_belief_outlives_restarts_from_a_snapshot() {
    let truth = "(lies t d) (open d)";
    let [mut steady, mut restarted] = [Run::new(truth), Run::new(truth)];
    for run in [&mut steady, &mut restarted] {
        for _ in 0..130 {
            run.step("go", ["r", "a", "b"]);
            run.step("go", ["r", "b", "a"]);
        }
    }
    assert!(restarted.journal.iter().any(|record| Arbiter::is_snapshot(record)));
    restarted.restart();
    restarted.control(Vec::new());
    steady.control(Vec::new());
    let frames = |sent: Vec<Sent>| Vec::from_iter(sent.into_iter().filter(|it| matches!(it, Sent::Frame(_))));
    for way in PLACES.windows(2).take(3) {
        assert_eq!(
            frames(restarted.step("go", ["r", way[0], way[1]])),
            frames(steady.step("go", ["r", way[0], way[1]]))
        );
    }
    restarted.step("grab", ["r", "t", "d"]);
    assert!(restarted.has_tote());
}
