//! What the arbiter publishes, and how often.

use lamma_pddl::Name;
use lamma_protocol::Message;
use lamma_protocol::message::{Object, OperatorInput};
use lamma_simulator::{Site, WorldOptions};

use crate::aisle::{Aisle, R};

fn standing() -> Aisle {
    let site = Site { agent_types: vec![Name::new("robot")], robot_slots: 2, executor_for_all: false };
    Aisle::new(WorldOptions::default().with_site(site), "")
}

#[test]
fn frames_tables_and_answers_are_repeated_in_case_they_were_lost() {
    let mut aisle = Aisle::new(WorldOptions::default(), "");
    aisle.ask("enter r z a b");
    aisle.wait_until(1_000);
    (aisle.frames, aisle.tables, aisle.acks) = (0, 0, 0);
    for tenth in 1..20 {
        aisle.wait_until(tenth * 100_000);
    }
    assert_eq!([aisle.frames, aisle.tables, aisle.acks].map(|count| count > 0), [true; 3]);
}

#[test]
fn a_refused_step_counts_as_requested_and_a_repeated_request_does_not() {
    let mut aisle = Aisle::new(WorldOptions::default(), "");
    let request = aisle.request("enter r z a b", None);
    aisle.send(Message::Request(R, request.clone()));
    aisle.send(Message::Request(R, request));
    aisle.ask("go r b d");
    aisle.wait_until(1_000_000);
    assert_eq!(aisle.requested, 2);
}

#[test]
fn only_a_standing_teams_frames_carry_the_facts_that_the_table_lacks() {
    for (mut aisle, carried) in
        [(standing(), &["(dark)"][..]), (Aisle::new(WorldOptions::default(), ""), &[])]
    {
        aisle.input(OperatorInput::Observe(vec!["(dark)".into()]));
        assert_eq!(aisle.status.new_facts, carried);
    }
}

#[test]
fn an_added_robot_is_shown_to_fill_the_zone_in_which_it_is_observed() {
    let mut aisle = standing();
    let object = Object { name: "s".into(), object_type: "robot".into() };
    aisle.input(OperatorInput::Add { object, facts: vec!["(on s d)".into()] });
    aisle.input(OperatorInput::Observe(vec!["(on s c)".into()]));
    assert!(aisle.holds("(on s c)") && !aisle.holds("(vacant z)"), "{:?}", aisle.status.rejected);
}
