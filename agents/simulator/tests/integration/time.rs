//! Deadlines, slow robots and the wall clock.

use std::time::Duration;

use lamma_pddl::parse_constraint;
use lamma_protocol::Message;
use lamma_protocol::attempt::ExecutorReport;
use lamma_protocol::message::OperatorInput;
use lamma_protocol::status::Session;
use lamma_protocol::timing::{Slot, Time};
use lamma_simulator::WorldOptions;

use crate::aisle::{Aisle, R};

#[test]
fn without_durations_a_constraint_counts_steps() {
    let from_the_second_step = parse_constraint("(hold-during 2 9 (not (on r c)))").unwrap();
    let mut aisle = Aisle::new(WorldOptions::default().with_constraints(vec![from_the_second_step]), "");
    aisle.ask("enter r z a b");
    aisle.ask("go r b c");
    assert!(aisle.holds("(on r b)"));
}

#[test]
fn a_slow_robot_pauses_the_run_once_when_its_step_has_ended() {
    let mut aisle = Aisle::new(WorldOptions::default(), "");
    aisle.arbiter.set_slowdown(R, 3.0);
    aisle.ask("enter r z a b");
    assert!(!aisle.arbiter.pauses_at(2.0));
    assert!(aisle.arbiter.pauses_at(3.0));
    aisle.input(OperatorInput::GoOn(Time::from_units(3.0)));
    assert!(!aisle.arbiter.pauses_at(4.0));
}

#[test]
fn a_real_step_begins_early_unless_a_timed_literal_falls_into_it() {
    for (literal, begins) in [("(at 5.5 (dark))", 0), ("(at 7 (dark))", 1)] {
        let options = WorldOptions::default().with_executors([R]).with_time_unit(Duration::from_secs(1));
        let mut aisle = Aisle::new(options, literal);
        let [start, duration] = [5.0, 1.0].map(Time::from_units);
        let slot = Slot { rank: 0, start, duration, next: None, overlapped: false, flexible: false };
        let step = Some(aisle.request("enter r z a b", Some(slot)));
        let report = ExecutorReport { session: Session(7), attempt: None, observations: vec![] };
        aisle.send(Message::ExecutorReport { agent: R, report, step, after: None, readiness: None });
        assert_eq!(aisle.arbiter.attempts().count(), begins, "{literal}");
    }
}
