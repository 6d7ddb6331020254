//! A team of a thousand: a statement has room for the largest message, so a process maps far more than it ever uses.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use lamma_bus::Bus;
use lamma_bus::iceoryx::Run;
use lamma_protocol::{AgentId, Node, Topic};

#[test]
#[ignore = "needs 1 GiB of shared memory"]
fn the_address_space_is_large_enough_for_a_thousand_robots() {
    lamma_bus::process::raise_open_files_limit().unwrap();
    let run = Run::create(1000).unwrap();
    let mut simulator = run.open(Node::Simulator).unwrap();
    let _coordinator = run.open(Node::Coordinator).unwrap();
    let last = AgentId(999);
    let mut robot = run.open(Node::Robot(last)).unwrap();
    simulator.publish_bytes(Topic::Ack(last), b"x").unwrap();
    robot.receive(&mut |_| {});
    assert_eq!(robot.stats().refused, 1, "it has arrived, and is no message");
    drop((simulator, robot));
}
