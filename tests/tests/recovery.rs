//! A simulator that is started again knows the world it had kept, however long the run.
//!
//! `LAMMA_ACTIONS=100000 cargo test --profile long -p lamma-tests recovery -- --ignored --nocapture` says how long that takes.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::time::Instant;

use lamma_domains::robots::find;
use lamma_domains::world::{Rules, WorldSetup, setup_with};
use lamma_pddl::Name;
use lamma_protocol::journal::{read, write};
use lamma_protocol::message::Step;
use lamma_protocol::message::{Act, Grant, Message, Request};
use lamma_protocol::{AgentId, Envelope, Epoch, Input, Machine, Output, Revision, StepIndex, Tick, Topic};
use lamma_simulator::{AgentSpec, Arbiter, WorldConfig};

fn config(world: &WorldSetup) -> WorldConfig {
    let agents = world.members.iter().map(|m| AgentSpec {
        name: Name::new(&m.name),
        skills: m.domain.actions.iter().map(|a| a.name.clone()).collect(),
    });
    WorldConfig {
        domain: world.domain.clone(),
        objects: world.objects.clone(),
        init: world.init.clone(),
        agents: agents.collect(),
        on_lost: world.on_lost.clone(),
        step_ms: 0,
        events: Vec::new(),
        travel: None,
    }
}

/// Tells the simulator something, and adds what it keeps to the journal.
fn tell(arbiter: &mut Arbiter, journal: &mut (String, u32), number: u64, topic: Topic, message: Message) {
    let revision = Revision { incarnation: 0, number };
    arbiter.handle(Tick(number * 1_000), Input::Message(topic, Envelope { revision, message }));
    while let Some(output) = arbiter.poll_output() {
        if let Output::Persist(record) = output {
            journal.1 = write(&mut journal.0, journal.1, &record);
        }
    }
}

#[test]
#[ignore = "long"]
fn a_simulator_comes_back_from_a_long_run() {
    let actions = std::env::var("LAMMA_ACTIONS").ok().and_then(|n| n.parse().ok()).unwrap_or(1_300u64);
    let team = vec![find("robot1").unwrap().clone()];
    let world = setup_with("FloorPlan6", &team, None, 0, &Rules::default()).unwrap();
    let mut arbiter = Arbiter::resume(config(&world), []).unwrap();
    let head = r#"{"lamma_journal":1,"of":"simulator","began_us":0}"#;
    let mut journal = (String::new(), 0);
    journal.1 = write(&mut journal.0, 0, head);
    let grant = Grant { epoch: Epoch(1), lost: Vec::new() };
    tell(&mut arbiter, &mut journal, 1, Topic::Grant, Message::from(grant));
    let places: Vec<_> = world.things.iter().filter(|thing| !thing.name.starts_with("Floor")).collect();
    for (step, thing) in (0..actions).zip(places.iter().cycle()) {
        let act = Act::new("GoToObject", ["robot1", &thing.name]);
        let request = Request::new(Epoch(1), StepIndex(step as u32), Step::new(act, Vec::new()));
        tell(
            &mut arbiter,
            &mut journal,
            step + 2,
            Topic::Request(AgentId(0)),
            Message::Request(AgentId(0), request),
        );
        assert_eq!(arbiter.progress()[0], StepIndex(step as u32 + 1), "{}", thing.name);
    }
    let start = Instant::now();
    let kept = read(journal.0.as_bytes(), "simulator").unwrap().unwrap();
    let back = Arbiter::resume(config(&world), kept.records).unwrap();
    println!("{actions} actions, {} bytes: {:.0} ms", journal.0.len(), start.elapsed().as_secs_f64() * 1e3);
    // Both go on alike, to the last bit of what they show.
    let mut both = [arbiter, back];
    let next = both.each_mut().map(|arbiter| {
        while arbiter.poll_output().is_some() {}
        let act = Act::new("GoToObject", ["robot1", &places[0].name]);
        let request = Request::new(Epoch(1), StepIndex(actions as u32), Step::new(act, Vec::new()));
        let revision = Revision { incarnation: 1, number: 1 };
        let message = Envelope { revision, message: Message::Request(AgentId(0), request) };
        arbiter.handle(Tick(u64::MAX / 2), Input::Message(Topic::Request(AgentId(0)), message));
        let outputs = std::iter::from_fn(|| arbiter.poll_output());
        let shown =
            outputs.filter(|o| matches!(o, Output::PublishFrame(_) | Output::Publish(Topic::Ack(_), _)));
        shown.collect::<Vec<_>>()
    });
    assert_eq!(next[0].len(), 2);
    assert_eq!(next[0], next[1]);
    assert_eq!(both[0].state(), both[1].state());
}
