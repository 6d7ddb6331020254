//! Vehicles that charge unasked, and vehicles whose factsheets restrict their orders.

use serde_json::{Value, json};

use super::model::{Obstacle, Supply};
use super::{Bench, action, drive, one_way, work};
use crate::step::{Drive, Refill, StepKind, Work};

fn with_factsheet(version: &'static str, sheet: Value) -> Bench {
    Bench::ready(version, |model| model.factsheet = Some(sheet))
}

fn with_fields(version: &'static str, support: &str, fields: &[&str]) -> Bench {
    let listed = Vec::from_iter(fields.iter().map(|name| json!({"parameter": name, "support": support})));
    let features = json!({"optionalParameters": listed});
    with_factsheet(version, json!({"protocolFeatures": features, "physicalParameters": {"speedMax": 1.5}}))
}

fn declaring(actions: &Value) -> Value {
    json!({"protocolFeatures": {"agvActions": actions}})
}

#[test]
fn a_vehicle_that_charges_unasked_is_asked_to_stop_and_gets_its_order_either_way() {
    for (supply, seconds, requests) in
        [(Supply::Switched, 2.0, 1), (Supply::RefusesStop, 2.0, 1), (Supply::IgnoresStop, 12.0, 3)]
    {
        let mut bench = Bench::ready("3.0.0", |model| (model.supply, model.is_charging) = (supply, true));
        bench.start("a", work("pick", 0));
        bench.expect(seconds, &["a done"]);
        bench.start("b", drive(0, 1));
        bench.expect(2.0, &["b done"]);
        assert_eq!((bench.model.count("stopCharging"), bench.orders.len()), (requests, 2));
    }
}

#[test]
fn a_vehicle_on_a_charging_lane_is_not_told_to_stop() {
    let mut bench = Bench::ready("2.1.0", |model| model.supply = Supply::Lane);
    bench.start("a", drive(0, 1));
    bench.run(0.3);
    bench.change(|model| model.is_charging = true);
    bench.start("b", drive(1, 2));
    bench.expect(3.0, &["a done", "b done"]);
    bench.start("c", drive(2, 3));
    bench.expect(2.0, &["c done"]);
    assert!(bench.model.is_charging && bench.model.count("stopCharging") == 0);
}

#[test]
fn a_vehicle_that_has_docked_in_motion_is_told_to_stop_once_it_rejects_an_order() {
    let mut bench = Bench::ready("2.1.0", |_| {});
    bench.start("a", drive(0, 1));
    bench.run(0.2);
    bench.change(|model| model.is_charging = true);
    bench.expect(2.0, &["a done"]);
    bench.start("b", drive(1, 2));
    bench.expect(2.0, &["b failed: the vehicle has rejected"]);
    bench.start("c", drive(1, 2));
    bench.expect(2.0, &["c done"]);
}

#[test]
fn a_charge_ends_at_its_level_although_the_vehicle_charges_on() {
    let mut bench = Bench::ready("3.0.0", |model| model.supply = Supply::RefusesStop);
    bench.start("a", work("startCharging", 0));
    bench.expect(3.0, &[]);
    bench.expect(5.0, &["a done"]);
}

#[test]
fn a_vehicle_without_charging_actions_gets_none() {
    let mut bench = with_factsheet("2.1.0", declaring(&json!([{"actionType": "pick"}])));
    bench.change(|model| (model.supply, model.is_charging) = (Supply::RefusesStop, true));
    bench.start("a", work("startCharging", 0));
    bench.expect(3.0, &[]);
    bench.expect(4.0, &["a done"]);
    assert!(bench.model.begun.is_empty() && bench.model.count("stopCharging") == 0);
}

#[test]
fn the_first_order_has_only_the_listed_fields() {
    let mut bench = Bench::new("2.1.0", 0);
    let listed = json!([{"parameter": "order.edges.maxSpeed"}]);
    bench.model.factsheet = Some(json!({"protocolFeatures": {"optionalParameters": listed}}));
    bench.start("a", drive(0, 1));
    bench.start("b", work("pick", 1));
    bench.expect(5.0, &["a done", "b done"]);
    let sent = json!(bench.orders).to_string();
    assert!(!sent.contains("nodePosition") && !sent.contains("actionParameters"), "{sent}");
}

#[test]
fn required_fields_are_sent_or_named() {
    let fields =
        ["nodePosition.allowedDeviationXY", "nodePosition.allowedDeviationTheta", "maxSpeed", "length"];
    let mut bench = with_fields("2.1.0", "REQUIRED", &fields);
    bench.start("a", drive(0, 1));
    bench.expect(2.0, &["a done"]);
    let (position, edge) = (&bench.orders[0]["nodes"][1]["nodePosition"], &bench.orders[0]["edges"][0]);
    assert!(position["allowedDeviationXY"] == 0.0 && position["allowedDeviationTheta"].is_f64());
    assert!(edge["maxSpeed"] == 1.5 && edge["length"] == 4.0, "{edge}");

    let mut bench = with_fields("2.1.0", "REQUIRED", &["order.edges.trajectory"]);
    bench.start("a", drive(0, 1));
    bench.expect(1.0, &["a failed: no order was sent, since the vehicle's factsheet requires `trajectory`"]);
    assert!(bench.orders.is_empty());
}

#[test]
fn actions_keep_to_their_declarations() {
    let actions = json!([
        {"actionType": "pick", "blockingTypes": ["SOFT"], "actionParameters": [{"key": "loadType"}]},
        {"actionType": "drop", "actionParameters": [{"key": "height", "isOptional": false}]},
        {"actionType": "light", "actionScopes": ["NODE"]},
    ]);
    let mut bench = with_factsheet("2.1.0", declaring(&actions));
    bench.start("a", work("pick", 0));
    bench.expect(2.0, &["a done"]);
    let pick = &bench.orders[0]["nodes"][0]["actions"][0];
    assert_eq!(pick["actionParameters"], json!([{"key": "loadType", "value": "EPAL"}]));
    assert_eq!(pick["blockingType"], "SOFT");

    let lit = StepKind::Drive(Drive { action: Some(action("light")), ..one_way(0, 1) });
    for (id, kind, why) in [
        ("b", work("drop", 0), "requires the parameter `height` of `drop`"),
        ("c", work("weigh", 0), "does not list the action `weigh` for nodes"),
        ("d", lit, "does not list the action `light` for edges"),
    ] {
        bench.start(id, kind);
        bench.expect(1.0, &[&format!("{id} failed: no order was sent, since the vehicle's factsheet {why}")]);
    }
    assert_eq!(bench.orders.len(), 1);
}

#[test]
fn short_ids_keep_to_the_limit_and_survive_a_restart() {
    for (version, limits) in [
        ("2.1.0", json!({"maxStringLens": {"idLen": 12}})),
        ("3.0.0", json!({"maximumStringLengths": {"maximumIdLength": 8, "idNumericalOnly": true}})),
    ] {
        let mut bench = with_factsheet(version, json!({"protocolLimits": limits}));
        bench.start("r1-1-3fa2c1d0", drive(0, 1));
        bench.expect(2.0, &["r1-1-3fa2c1d0 done"]);
        bench.start("r1-2-3fa2c1d0", work("pick", 1));
        bench.run_unheard(2.0);
        bench.restart_master();
        bench.reports.clear();
        bench.expect(2.0, &["r1-2-3fa2c1d0 done"]);

        bench.model.obstacle = Some(Obstacle { before: "n2".into(), distance: 2.0, level: "CRITICAL" });
        bench.start("r1-3-3fa2c1d0", drive(1, 2));
        bench.run(5.0);
        assert_eq!(bench.model.count("cancelOrder"), 1);
        assert_eq!((bench.model.begun.len(), bench.orders.len()), (1, 4), "the last order leads back");
        let orders = bench.orders.iter().map(|order| order["orderId"].as_str().unwrap());
        for id in orders.chain(bench.model.begun.iter().map(String::as_str)) {
            assert!(id.len() <= 12 && id.parse::<u64>().is_ok(), "{id}");
        }
    }
}

#[test]
fn a_step_is_refused_if_no_id_fits() {
    let mut bench = with_factsheet("2.1.0", json!({"protocolLimits": {"maxStringLens": {"idLen": 4}}}));
    bench.start("a", drive(0, 1));
    bench.expect(1.0, &["a failed: no order was sent, since the vehicle's factsheet limits ids to 4"]);
}

fn with_charging(wishes: &Value) -> Bench {
    with_factsheet("3.0.0", json!({"mobileRobotConfiguration": {"batteryCharging": wishes}}))
}

/// A charge that adds ten percent.
fn top_up() -> StepKind {
    let StepKind::Work(charge) = work("startCharging", 0) else { unreachable!() };
    StepKind::Work(Work { refill: Refill { constant: 10.0, factor: 1.0 }, ..charge })
}

#[test]
fn a_charge_ends_between_the_desired_levels() {
    let mut bench =
        with_charging(&json!({"minimumDesiredChargingLevel": 70, "maximumDesiredChargingLevel": 80}));
    for (id, charge, level) in [("a", top_up(), 70.0), ("b", work("startCharging", 0), 80.0)] {
        bench.start(id, charge);
        bench.expect(5.0, &[&format!("{id} done")]);
        assert!((level..level + 3.0).contains(&bench.model.battery), "{}", bench.model.battery);
    }
    bench.start("c", work("startCharging", 0));
    bench.expect(1.0, &["c failed: the vehicle's battery has reached the desired maximum of 80 %"]);
    assert_eq!(bench.orders.len(), 2);
}

#[test]
fn a_charge_lasts_for_the_minimum_time_unless_the_battery_is_full() {
    let mut bench = with_charging(&json!({"minimumChargingTime": 20}));
    bench.model.charging_rate = 0.1;
    bench.start("a", top_up());
    bench.expect(19.0, &[]);
    bench.expect(3.0, &["a done"]);
    bench.model.charging_rate = 1.0;
    bench.start("b", top_up());
    bench.expect(5.0, &["b done"]);
    assert!(bench.model.battery >= 100.0);
}

#[test]
fn a_vehicle_at_its_critical_level_says_so_and_picks_nothing_until_it_has_charged() {
    let mut bench = with_charging(&json!({"criticalLowChargingLevel": 50}));
    let refusal = "failed: the vehicle's battery is not above the critical level of 50 %";
    for (id, step, outcome) in [
        ("a", drive(0, 1), refusal),
        ("b", drive(0, 1), "done"),
        ("c", work("pick", 1), refusal),
        ("d", work("startCharging", 1), "done"),
        ("e", work("pick", 1), "done"),
    ] {
        bench.start(id, step);
        bench.expect(8.0, &[&format!("{id} {outcome}")]);
    }
    assert_eq!(bench.orders.len(), 3);
}

#[test]
fn a_charge_that_ends_at_the_critical_level_frees_no_vehicle() {
    let mut bench = with_charging(&json!({"criticalLowChargingLevel": 70}));
    let refusal = "failed: the vehicle's battery is not above the critical level of 70 %";
    for (id, step, outcome) in
        [("a", drive(0, 1), refusal), ("b", top_up(), "done"), ("c", drive(0, 1), refusal)]
    {
        bench.start(id, step);
        bench.expect(8.0, &[&format!("{id} {outcome}")]);
    }
}

#[test]
fn a_vehicle_that_no_step_can_charge_is_unavailable_at_its_critical_level() {
    let mut bench = with_charging(&json!({"criticalLowChargingLevel": 50}));
    bench.master.can_charge = false;
    bench.expect(2.0, &["the vehicle's battery is not above the critical level of 50 %"]);
    bench.model.battery = 80.0;
    bench.expect(40.0, &["available"]);
}

#[test]
fn an_action_that_waits_for_an_intervention_is_cancelled_and_fails() {
    let mut bench = Bench::ready("3.0.0", |model| (model.is_retriable, model.finds_load) = (true, false));
    bench.start("a", work("pick", 0));
    bench.expect(2.0, &[]);
    bench.expect(2.0, &["a failed: the vehicle says"]);
    assert_eq!(bench.model.count("cancelOrder"), 1);
    bench.model.finds_load = true;
    bench.start("b", work("pick", 0));
    bench.expect(2.0, &["b done"]);
}
