//! One story for each thing that staff, obstacles and unusual vehicles do.

use serde_json::json;

use super::model::{FirstNode, Obstacle};
use super::{Bench, action, drive, node, one_way, work};
use crate::machine::Output;
use crate::message::Publication;
use crate::step::{Action, Drive, Node, StepKind, Work};

const MANUAL: &str = "the vehicle is in operating mode MANUAL";
const OFF_NODE: &str = "the vehicle is not at any node";

fn with_loads(version: &'static str) -> Bench {
    Bench::ready(version, |model| model.reports_loads = true)
}

#[test]
fn the_survey_ends_after_the_vehicles_place_is_observed() {
    let mut bench = Bench::new("2.1.0", 0);
    bench.model.put_at(2);
    while !bench.world.is_surveyed {
        bench.tick();
    }
    assert_eq!(bench.world.place, 2);
    // Not even an operator overrules the vehicle.
    bench.world.place = 1;
    bench.expect(0.2, &["at p2", "at p2"]);
}

#[test]
fn a_vehicle_that_is_taken_over_is_followed_to_where_it_is_parked() {
    let mut bench = Bench::ready("2.1.0", |_| {});
    bench.start("a", drive(0, 1));
    bench.run(0.3);
    bench.switch_to("MANUAL");
    bench.expect(1.0, &[MANUAL, "a unknown"]);
    // Between the nodes 6 and 7, the nearer one is closed.
    bench.change(|model| model.position = [11.0, 4.0]);
    bench.expect(0.2, &["at p7"]);
    bench.world.occupied = vec![7];
    bench.expect(0.2, &["at p6"]);
    bench.change(|model| model.put_at(8));
    bench.expect(0.2, &["a failed: the vehicle is stopped at p8"]);
    assert_eq!(bench.world.place, 8);
    // Far from every lane, it keeps its place.
    bench.change(|model| model.position = [40.0, 40.0]);
    bench.expect(0.2, &[]);
}

#[test]
fn a_vehicle_that_drives_without_a_step_is_followed_from_node_to_node() {
    let mut bench = Bench::ready("2.1.0", |_| {});
    for (node, expected) in [(1, "at p1"), (2, "at p2")] {
        bench.model.put_at(node);
        let mut state = bench.model.state();
        state["driving"] = json!(true);
        bench.publish(bench.model.topic("state"), &state);
        bench.expect(0.2, &[expected]);
    }
}

#[test]
fn nothing_is_concluded_from_a_vehicle_that_starts_or_is_not_localised() {
    for (mode, is_unlocalised, expected) in [
        ("STARTUP", false, "the vehicle is in operating mode STARTUP"),
        ("AUTOMATIC", true, "the vehicle is not localised"),
    ] {
        let mut bench = Bench::ready("3.0.0", |_| {});
        bench.change(|model| model.put_at(2));
        bench.expect(0.2, &["at p2"]);
        bench.change(|model| (model.mode, model.is_unlocalised) = (mode, is_unlocalised));
        bench.expect(1.0, &[expected]);
        bench.start("a", drive(2, 3));
        bench.expect(1.0, &["a failed"]);
        assert!(bench.orders.is_empty() && bench.world.place == 2);
    }
}

#[test]
fn a_move_is_not_done_if_the_position_contradicts_the_last_node() {
    let mut bench = Bench::ready("2.1.0", |_| {});
    bench.start("a", drive(0, 1));
    bench.run(0.2);
    while !bench.model.is_idle() {
        bench.model.tick();
    }
    bench.change(|model| model.position = [2.5, 0.0]);
    bench.expect(1.0, &[OFF_NODE, "a unknown"]);
}

#[test]
fn a_pick_that_staff_complete_is_done_and_one_that_they_leave_fails() {
    for (loads, expected) in [(1, "a done"), (0, "a failed: the vehicle says: FAILED")] {
        let mut bench = with_loads("2.1.0");
        bench.start("a", work("pick", 0));
        while bench.model.begun.is_empty() {
            bench.tick();
        }
        bench.switch_to("MANUAL");
        bench.expect(2.0, &[MANUAL, "a unknown"]);
        bench.model.loads = loads;
        bench.switch_to("AUTOMATIC");
        bench.expect(2.0, &[expected, "available"]);
    }
}

#[test]
fn a_pick_that_the_vehicle_fails_by_itself_is_not_done_although_it_has_a_load() {
    let mut bench = with_loads("2.1.0");
    bench.start("a", work("pick", 0));
    while bench.model.begun.is_empty() {
        bench.tick();
    }
    (bench.model.loads, bench.model.fails_actions) = (1, true);
    bench.expect(2.0, &["a failed: the vehicle says: FAILED", "the vehicle reports that it is carrying"]);
}

#[test]
fn a_vehicle_whose_load_differs_is_off_duty_until_either_side_is_corrected() {
    for (action_type, believed, listed) in [("pick", 0, 1), ("drop", 1, 0)] {
        let mut bench = with_loads("3.0.0");
        bench.world.loads = believed;
        bench.change(|model| model.loads = believed as usize);
        bench.run(0.5);
        bench.reports.clear();
        // The state with the change is lost.
        bench.model.loads = listed as usize;
        bench.start("a", work(action_type, 0));
        bench.expect(
            1.0,
            &["the vehicle reports that it is carrying", "a failed: the vehicle reports that it is carrying"],
        );
        assert!(bench.orders.is_empty());
        bench.world.loads = listed;
        bench.expect(0.2, &["available"]);
    }
}

#[test]
fn an_answer_from_just_before_a_pick_says_nothing_about_the_load() {
    let mut bench = with_loads("2.1.0");
    // A request of this very moment is answered. Then a load is added, and the state with that is lost.
    bench.master.contact.require_current(bench.now, bench.now);
    let Some(Output::Publish(Publication { topic, payload })) = bench.master.poll_output() else { panic!() };
    bench.model.receive(&topic, &serde_json::from_slice(&payload).unwrap());
    bench.publish_state();
    bench.model.loads = 1;
    bench.start("a", work("pick", 0));
    bench.expect(
        2.0,
        &["the vehicle reports that it is carrying", "a failed: the vehicle reports that it is carrying"],
    );
    assert!(bench.orders.is_empty());
}

#[test]
fn a_finished_pick_without_a_load_is_left_to_a_person() {
    let mut bench = with_loads("2.1.0");
    bench.start("a", work("pick", 0));
    while bench.model.loads == 0 {
        bench.tick();
    }
    bench.to_master.clear();
    bench.change(|model| model.loads = 0);
    bench.expect(6.0, &["a unknown"]);
    bench.world.conclude(false);
    bench.start("b", work("pick", 0));
    bench.expect(2.0, &["b done"]);
}

fn blocked(distance: f64, level: &'static str, kind: StepKind) -> Bench {
    let mut bench = Bench::ready("3.0.0", |model| {
        model.obstacle = Some(Obstacle { before: "n2".into(), distance, level })
    });
    bench.start("a", drive(0, 1));
    bench.start("b", kind);
    bench.start("c", drive(2, 3));
    bench
}

const BLOCKED: &str = "the vehicle cannot continue: pathBlocked";
const CANCELLED: &str = "b failed: the order was cancelled, since the vehicle reports pathBlocked";

#[test]
fn the_order_of_a_vehicle_that_cannot_leave_a_node_is_cancelled() {
    for level in ["WARNING", "CRITICAL"] {
        let mut bench = blocked(4.0, level, drive(1, 2));
        bench.run(5.0);
        let mut said = bench.said();
        said.retain(|it| it != BLOCKED && it != "available");
        assert_eq!(said[..2], ["a done", CANCELLED]);
        bench.start("d", drive(1, 5));
        bench.expect(2.0, &["d done"]);
    }
}

#[test]
fn a_vehicle_that_is_blocked_on_a_lane_returns_while_its_move_holds_the_lane() {
    let mut bench = blocked(2.0, "WARNING", drive(1, 2));
    bench.expect(8.0, &["a done", BLOCKED]);
    bench.run(12.0);
    assert!(bench.said().contains(&CANCELLED.to_owned()));
    assert_eq!(bench.model.entered, ["e0-1", "e1-2", "e2-1"]);
    assert!(bench.world.place == 1 && bench.world.open.is_empty() && bench.world.trouble.is_none());
}

#[test]
fn on_a_one_way_lane_a_vehicle_waits_for_the_obstacle_to_go() {
    let mut bench = blocked(2.0, "WARNING", StepKind::Drive(one_way(1, 2)));
    bench.expect(100.0, &["a done", BLOCKED]);
    bench.model.obstacle = None;
    bench.expect(2.0, &["available", "b done", "c done"]);
}

#[test]
fn a_vehicle_that_cannot_be_sent_back_waits_for_the_obstacle_to_go() {
    let sheet =
        json!({"protocolFeatures": {"optionalParameters": [{"parameter": "order.nodes.nodePosition"}]}});
    for (lacks_position, factsheet) in [(true, None), (false, Some(sheet))] {
        let mut bench = Bench::ready("2.1.0", |model| {
            (model.lacks_position, model.factsheet) = (lacks_position, factsheet);
            model.obstacle = Some(Obstacle { before: "n1".into(), distance: 2.0, level: "WARNING" });
        });
        bench.start("a", drive(0, 1));
        bench.expect(30.0, &[BLOCKED]);
        bench.model.obstacle = None;
        bench.expect(2.0, &["available", "a done"]);
    }
}

/// The vehicle has taken the move `a`, stays at its origin, and reports this error.
fn halted(error_type: &'static str, level: &'static str) -> Bench {
    let mut bench = Bench::ready("3.0.0", |model| {
        model.obstacle = Some(Obstacle { before: "n1".into(), distance: 4.0, level });
        model.obstacle_error = error_type;
    });
    bench.start("a", drive(0, 1));
    bench.run(0.5);
    bench
}

#[test]
fn an_order_for_which_the_vehicle_finds_no_route_after_all_is_cancelled() {
    for (error_type, level) in [("noRouteError", "WARNING"), ("NO_ROUTE_TO_TARGET", "CRITICAL")] {
        let failed = |id: &str| {
            format!("{id} failed: the order was cancelled, since the vehicle reports {error_type}")
        };
        let mut bench = halted(error_type, level);
        bench.run(5.0);
        assert!(bench.said().contains(&failed("a")));
        // The state without the error is lost, so it seems older than the second order.
        bench.start("b", drive(0, 1));
        bench.tick();
        bench.to_master.clear();
        bench.run(65.0);
        assert!(bench.said().contains(&failed("b")));
    }
}

/// The vehicle has begun the pick `a`, and gets no further.
fn jammed(warning: Option<&str>) -> Bench {
    let mut bench = Bench::ready("2.1.0", |model| model.is_jammed = true);
    bench.start("a", work("pick", 0));
    bench.run(1.0);
    let errors = warning.map(|kind| json!({"errorType": kind, "errorLevel": "WARNING"}));
    bench.change(|model| model.errors.extend(errors));
    bench.expect(55.0, &[]);
    bench
}

#[test]
fn the_warning_of_an_action_that_does_not_end_is_shown_and_a_stop_cancels_it() {
    let blocked = "the vehicle cannot continue: loadNotFound";
    let mut bench = jammed(Some("loadNotFound"));
    bench.expect(100.0, &[blocked]);
    bench.model.is_jammed = false;
    bench.expect(1.0, &["a done", "available"]);

    let mut bench = jammed(Some("loadNotFound"));
    bench.expect(10.0, &[blocked]);
    bench.stop("a");
    bench.expect(
        1.0,
        &["a failed: the order was cancelled, since the vehicle reports loadNotFound", "available"],
    );
}

#[test]
fn the_warning_of_a_ride_that_does_not_end_is_shown() {
    let mut bench = Bench::ready("2.1.0", |model| {
        model.obstacle = Some(Obstacle { before: "n1".into(), distance: 4.0, level: "WARNING" });
    });
    let upstairs = Node { map: Some("roof".into()), ..node(1) };
    bench.start("a", StepKind::Drive(Drive { to: upstairs, ..one_way(0, 1) }));
    bench.expect(55.0, &[]);
    bench.expect(100.0, &[BLOCKED]);
    assert_eq!(bench.model.count("cancelOrder"), 0);
}

#[test]
fn a_long_action_without_a_warning_is_left_to_end() {
    let mut bench = jammed(None);
    bench.stop("a");
    bench.expect(100.0, &[]);
    assert_eq!(bench.model.count("cancelOrder"), 0);
}

#[test]
fn a_vehicle_whose_position_advances_has_not_halted() {
    let mut bench = halted("batteryLow", "WARNING");
    for _ in 0..13 {
        bench.change(|model| model.position[0] += 0.25);
        bench.expect(1.0, &[]);
    }
    // Jitter is no advance.
    bench.change(|model| model.position[0] += 0.1);
    bench.expect(1.5, &["the vehicle cannot continue: batteryLow"]);
    assert_eq!(bench.model.count("cancelOrder"), 0);
}

#[test]
fn the_rest_of_an_order_is_cancelled_although_the_position_advances() {
    let mut bench = halted("batteryLow", "WARNING");
    bench.world.conclude(false);
    for _ in 0..10 {
        bench.change(|model| model.position[0] += 0.25);
        bench.tick();
    }
    assert_eq!(bench.model.count("cancelOrder"), 1);
}

#[test]
fn an_order_is_cancelled_before_a_place_that_another_vehicle_has_taken() {
    for (occupied, cancellations) in [(vec![3], 1), (vec![7], 0)] {
        let mut bench = Bench::ready("2.1.0", |_| {});
        [("a", 0), ("b", 1), ("c", 2)]
            .into_iter()
            .for_each(|(id, from)| bench.start(id, drive(from, from + 1)));
        bench.run(0.6);
        bench.world.occupied = occupied;
        bench.stop("c");
        bench.run(15.0);
        assert_eq!(bench.model.count("cancelOrder"), cancellations);
        assert!(bench.world.open.is_empty() && (bench.model.at == "n3") == (cancellations == 0));
    }
}

#[test]
fn the_rest_of_an_order_is_cancelled_when_a_person_has_settled_its_steps() {
    let mut bench = Bench::ready("2.1.0", |_| {});
    bench.start("a", drive(0, 1));
    bench.tick();
    bench.change(|model| model.is_field_violated = true);
    bench.run(1.0);
    bench.world.conclude(false);
    bench.run(1.0);
    assert!(bench.model.is_idle());
}

#[test]
fn charging_ends_on_a_plateau_and_when_it_is_stopped_but_not_while_the_level_rises() {
    let mut bench = Bench::ready("2.1.0", |model| (model.charging_rate, model.top_level) = (100.0, 80.0));
    bench.start("a", work("startCharging", 0));
    bench.expect(35.0, &["a done"]);
    bench.start("b", work("startCharging", 0));
    bench.expect(35.0, &["b failed: the vehicle's battery did not charge above 80 %"]);

    // One percent in 100 s.
    let mut bench = Bench::ready("2.1.0", |model| model.charging_rate = 0.001);
    bench.start("a", work("startCharging", 0));
    bench.expect(900.0, &[]);
    bench.stop("a");
    bench.expect(1.0, &["a failed: the vehicle's battery did not charge above 59 %"]);
}

#[test]
fn a_dead_charger_does_not_shorten_the_next_charge() {
    let mut bench = Bench::ready("2.1.0", |model| model.charging_rate = 0.0);
    bench.start("a", work("startCharging", 0));
    bench.expect(610.0, &["a failed: the vehicle's battery did not charge above 50 %"]);
    bench.model.charging_rate = 0.001;
    bench.start("b", work("startCharging", 0));
    bench.expect(120.0, &[]);
    assert!(bench.model.is_charging);
}

#[test]
fn a_slow_acceptance_is_no_rejection() {
    for thinking_ticks in [30, 200] {
        let mut bench = Bench::ready("2.1.0", |model| {
            model.errors = vec![json!({"errorType": "orderError", "errorLevel": "WARNING"})];
            model.thinking_ticks = thinking_ticks;
        });
        bench.start("a", work("pick", 0));
        bench.expect(25.0, &["a done"]);
        assert_eq!(bench.model.loads, 1);
    }
}

#[test]
fn a_rejection_counts_only_when_the_later_copies_are_decided_too() {
    let mut bench = Bench::ready("2.1.0", |model| model.thinking_ticks = 30);
    bench.start("z", work("beep", 0));
    bench.expect(10.0, &["z done"]);
    bench.model.rejects = Some("orderError");
    bench.model.rejects_once = true;
    bench.start("a", work("pick", 0));
    bench.expect(15.0, &["a done"]);
}

#[test]
fn a_rejection_of_3_0_needs_no_order_id() {
    let mut bench = Bench::ready("3.0.0", |model| {
        (model.rejects, model.is_terse) = (Some("UNSUPPORTED_PARAMETER"), true)
    });
    bench.start("a", drive(0, 1));
    bench.expect(1.0, &["a failed: the vehicle has rejected the order: UNSUPPORTED_PARAMETER"]);
}

#[test]
fn a_protective_field_holds_an_order_back_and_is_named_if_it_stays_violated() {
    let field = "the vehicle's protective field has been violated";
    let mut bench = Bench::ready("2.1.0", |model| model.is_field_violated = true);
    bench.start("a", drive(0, 1));
    bench.expect(6.0, &[field, "a failed: the vehicle's protective field"]);
    bench.change(|model| model.is_field_violated = false);
    bench.expect(1.0, &["available"]);
}

#[test]
fn work_has_one_node_unless_the_vehicle_begins_no_action_there() {
    let mut bench = Bench::ready("2.1.0", |model| model.checks_edges = true);
    bench.start("a", work("pick", 0));
    bench.expect(2.0, &["a done"]);
    for first_node in [FirstNode::Waits, FirstNode::Ignores] {
        let mut bench = Bench::ready("2.1.0", |model| model.first_node = first_node);
        bench.start("a", work("pick", 0));
        bench.expect(4.0, &["a failed: the vehicle did not start the action on the order's first node"]);
        bench.start("b", work("pick", 0));
        bench.expect(2.0, &["b done"]);
        assert_eq!(bench.model.loads, 1);
    }
}

#[test]
fn each_required_parameter_has_a_default() {
    let StepKind::Work(pick) = work("pick", 0) else { unreachable!() };
    let action = Action { parameters: [("loadType".to_owned(), json!("cage"))].into(), ..action("pick") };
    let mut bench = Bench::ready("2.1.0", |_| {});
    bench.start("a", StepKind::Work(Work { action, ..pick }));
    bench.tick();
    let expected = json!([{"key": "loadType", "value": "cage"}, {"key": "stationType", "value": "floor"}]);
    assert_eq!(bench.orders[0]["nodes"][0]["actions"][0]["actionParameters"], expected);
}

#[test]
fn a_vehicle_goes_on_from_inside_the_station_of_its_pick() {
    let mut bench = Bench::ready("2.1.0", |model| model.docking = -0.8);
    bench.start("a", work("pick", 0));
    bench.expect(2.0, &["a done"]);
    bench.start("b", drive(0, 1));
    bench.expect(2.0, &["b done"]);
}

#[test]
fn a_node_may_have_a_wider_tolerance() {
    let mut bench = Bench::ready("2.1.0", |_| {});
    let station = Node { place: "p99".into(), tolerance: 3.0, ..node(12) };
    bench.master.floor.add(&station);
    bench.change(|model| {
        model.put_at(12);
        model.position[1] += 2.5;
    });
    bench.expect(0.2, &["at p99"]);
}

#[test]
fn the_factsheet_is_asked_for_and_spares_the_vehicle_fields_that_it_lacks() {
    let sheet = json!({
        "physicalParameters": {"speedMax": 1.0},
        "protocolFeatures": {"optionalParameters": [{"parameter": "order.nodes.nodePosition", "support": "REQUIRED"}]},
    });
    let mut bench = Bench::ready("2.1.0", |model| model.factsheet = Some(sheet));
    let light = Some(Action { blocking: Some("NONE".into()), ..action("light") });
    bench.start("a", StepKind::Drive(Drive { max_speed: Some(1.5), action: light, ..one_way(0, 1) }));
    bench.start("b", StepKind::Drive(Drive { max_speed: Some(0.5), ..one_way(1, 2) }));
    bench.expect(30.0, &["a done", "b done"]);
    let edges = Vec::from_iter(bench.orders.iter().map(|order| &order["edges"][0]));
    assert_eq!([&edges[0]["maxSpeed"], &edges[1]["maxSpeed"]], [&json!(null), &json!(0.5)]);
    assert_eq!(edges[0]["actions"][0]["blockingType"], "NONE");
    assert_eq!(bench.model.count("factsheetRequest"), 1);
}

#[test]
fn a_load_that_is_gone_after_both_sides_were_restarted_is_no_delivery() {
    let mut bench = with_loads("2.1.0");
    bench.world.loads = 1;
    bench.start("a", work("drop", 0));
    bench.model.restart();
    bench.restart_master();
    bench.expect(7.0, &["a unknown"]);
}
