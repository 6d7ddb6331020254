//! Constraints that bound a time, among other missions.

use lamma_protocol::record::Entry;
use lamma_standing::Request;
use lamma_testbed::{Conduct, Execution};

use crate::map::{Map, corridor, grid, wrap};
use crate::operator::{Team, strings};
use crate::pddl::numbered;

/// These totes may be carried for only so long.
fn with_bound(map: Map, time: u32, totes: &[usize]) -> Map {
    let bound = format!(
        "(always-within {time} (exists (?r - carrier) (carries ?r t#)) (exists (?p - place) (tote-at t# ?p)))"
    );
    Map { constraint: Some(format!("(and {})", numbered(totes.iter().copied(), &bound).concat())), ..map }
}

fn two_corridors(execution: Execution) -> Map {
    let map = Map::new([corridor("a", 3), corridor("b", 40)].concat(), 0, 2);
    Map {
        starts: strings(&["a0", "b0"]),
        facts: strings(&["(tote-at t0 a0) (tote-at t1 b0)"]),
        execution,
        ..map
    }
}

#[track_caller]
fn assert_no_fault(team: &Team) {
    assert_eq!(team.entries().find(|entry| matches!(entry, Entry::Fault { .. })), None);
}

#[test]
#[ignore = "long"]
fn loads_with_a_time_bound_among_others() {
    let map = with_bound(Map::new(grid(), 5, 8), 16, &[0, 2, 4, 6]);
    assert_no_fault(&map.serve(map.up()));
}

#[test]
#[ignore = "long"]
fn a_bound_that_counts_the_steps_of_all_robots() {
    let mut map = with_bound(Map::new(grid(), 5, 8), 24, &[0, 2, 4, 6]);
    map.rewrite = |text| {
        let text = text.replace(":duration (= ?duration 1)", "").replace(" :durative-actions", "");
        let text = text.replace(":durative-action", ":action").replace(":condition", ":precondition");
        ["(at start ", "(at end ", "(over all "].iter().fold(text, |text, time| text.replace(time, "(and "))
    };
    assert_no_fault(&map.serve(map.up()));
}

#[test]
#[ignore = "long"]
fn one_mission_for_two_robots() {
    let mut team = with_bound(two_corridors(Execution::Simulated), 4, &[0]).up();
    team.submit("both", "(and (tote-at t0 a2) (tote-at t1 b39))");
    team.done(&["both"]);
    assert_no_fault(&team);
}

#[test]
#[ignore = "long"]
fn a_window_of_time_in_which_a_place_is_kept_clear() {
    let at = |places: [&str; 8]| (0..8).map(|n| format!("(tote-at t{n} {})", places[n])).collect();
    let map = Map {
        starts: strings(&["p0-4", "p4-4", "p6-3", "p6-2"]),
        facts: at(["p0-2", "p0-3", "p6-2", "p3-4", "p3-1", "p1-2", "p3-4", "p6-4"]),
        goals: at(["p2-0", "p3-4", "p3-3", "p5-2", "p6-3", "p0-3", "p0-0", "p3-1"]),
        ..with_window()
    };
    assert_no_fault(&map.serve(map.up()));
}

/// When the window ends, the logical time of some robots is still within it.
#[test]
#[ignore = "long"]
fn no_step_is_refused_at_the_end_of_a_window() {
    let map = with_window();
    let team = map.serve(map.up());
    assert_no_fault(&team);
    let entries = team.applied().filter(|step| step.args.last().is_some_and(|to| to == "p3-2"));
    let starts = Vec::from_iter(entries.map(|step| step.start));
    assert!(!starts.is_empty() && starts.iter().all(|start| *start >= 30.0), "{starts:?}");
}

fn with_window() -> Map {
    Map { constraint: Some("(hold-during 10 30 (free p3-2))".into()), ..Map::new(grid(), 4, 8) }
}

#[test]
#[ignore = "long"]
fn the_others_drive_on_and_leave_time_for_a_new_epoch() {
    for ends_in_pause in [true, false] {
        let mut map = with_bound(two_corridors(Execution::Robots), 424, &[0]);
        map.actions += &wrap(400);
        map.facts.push("(wrapper a1)".into());
        let mut team = map.up();
        team.submit("bounded", "(and (wrapped t0) (tote-at t0 a2))");
        team.until(|team| !team.taken("wrap").is_empty());
        team.submit("near", "(tote-at t1 b2)");
        team.done(&["near"]);
        team.submit("far", "(tote-at t1 b39)");
        team.until(|team| team.applied().any(|step| step.args == ["b5", "b6"]));
        let is_wrapped = |team: &mut Team| team.applied().any(|step| step.action == "wrap");
        assert!(!is_wrapped(&mut team));
        team.request(Request::Pause);
        if ends_in_pause {
            team.until(is_wrapped);
        }
        team.request(Request::Resume);
        team.done(&["bounded", "far"]);
        assert_no_fault(&team);
        team.assert_no_round();
    }
}

#[test]
#[ignore = "long"]
fn a_whole_plan_waits_for_its_overdue_step_while_the_others_drive_on() {
    let mut team = with_bound(two_corridors(Execution::Robots), 100, &[0]).up();
    team.set_fault("drive a1 a2", Conduct::Hangs);
    team.submit("bounded", "(tote-at t0 a2)");
    team.until(|team| team.reason("bounded").contains("waits for"));
    team.submit("other", "(tote-at t1 b2)");
    team.done(&["other"]);
    team.repair();
    team.done(&["bounded"]);
}
