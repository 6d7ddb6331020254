//! Journals with an action that takes its robot off the map, which robots had as a skill in earlier releases.

use lamma_pddl::{Name, Source, parse_domain, parse_problem};
use lamma_protocol::message::Step;
use lamma_protocol::message::{Grant, Request};
use lamma_protocol::{
    Act, AgentId, Envelope, Epoch, Input, Machine, Message, Output, Revision, StepIndex, Tick, Topic,
};
use lamma_simulator::{AgentSpec, Arbiter, WorldConfig};

const DOMAIN: &str = "(define (domain d) (:requirements :adl) (:predicates (at ?r ?p))
  (:action go :parameters (?r ?a ?b) :precondition (at ?r ?a) :effect (and (not (at ?r ?a)) (at ?r ?b)))
  (:action clear-away :parameters (?r) :effect (forall (?p) (not (at ?r ?p)))))";
const PROBLEM: &str = "(define (problem p) (:domain d) (:objects r a) (:init (at r a)) (:goal (and)))";

fn arbiter(skills: &[&str], journal: &[String]) -> Arbiter {
    let domain = parse_domain(&Source::new("domain", DOMAIN)).unwrap().value;
    let problem = parse_problem(&Source::new("problem", PROBLEM)).unwrap().value;
    let agents = vec![AgentSpec { name: Name::new("r"), skills: skills.iter().map(Name::new).collect() }];
    let (objects, init) = (problem.objects, problem.init);
    let config = WorldConfig {
        domain,
        objects,
        init,
        agents,
        on_lost: None,
        step_ms: 0,
        events: vec![],
        travel: None,
    };
    Arbiter::resume(config, journal.iter().map(String::as_str)).unwrap()
}

/// The journal once the robot has asked to be cleared away in a new epoch.
fn ask(arbiter: &mut Arbiter) -> Vec<String> {
    let epoch = Epoch(arbiter.epoch().0 + 1);
    let request = Request::new(epoch, StepIndex(0), Step::new(Act::new("clear-away", ["r"]), Vec::new()));
    let grant = Message::from(Grant { epoch, lost: vec![] });
    for (topic, message) in
        [(Topic::Grant, grant), (Topic::Request(AgentId(0)), Message::Request(AgentId(0), request))]
    {
        arbiter.handle(Tick(0), Input::Message(topic, Envelope { revision: Revision::default(), message }));
    }
    let record = |output| if let Output::Persist(record) = output { Some(record) } else { None };
    std::iter::from_fn(|| arbiter.poll_output()).filter_map(record).collect()
}

#[test]
fn a_removal_is_replayed_as_it_was_judged_and_is_refused_from_then_on() {
    for (skills, facts_left) in [(&["go", "clear-away"][..], 0), (&["go"], 1)] {
        let journal = ask(&mut arbiter(skills, &[]));
        let mut resumed = arbiter(&["go"], &journal);
        assert_eq!(resumed.state().facts.len(), facts_left, "{journal:?}");
        ask(&mut resumed);
        assert_eq!(resumed.progress(), [StepIndex(0)]);
    }
}
