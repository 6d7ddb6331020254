//! Damaged messages.

use serde_json::{Value, json};

use super::{Bench, drive, work};
use crate::machine::Input;
use crate::message::Publication;

/// Replaces a random value somewhere in the message.
fn mutate(value: &mut Value, bench: &mut Bench) {
    let children: Vec<&mut Value> = match value {
        Value::Object(keys) => keys.values_mut().collect(),
        Value::Array(items) => items.iter_mut().collect(),
        _ => Vec::new(),
    };
    let at = bench.draw(children.len() as u64 + 1) as usize;
    if let Some(child) = children.into_iter().nth(at) {
        return mutate(child, bench);
    }
    let odd = [
        json!(null),
        json!(-1),
        json!(u64::MAX),
        json!(1e308),
        json!(""),
        json!("é\n"),
        json!([{}]),
        json!({}),
    ];
    *value = odd[bench.draw(odd.len() as u64) as usize].clone();
}

#[test]
#[ignore = "on demand: a fuzz run"]
fn no_message_of_a_vehicle_or_url_causes_a_panic() {
    for seed in 0..2_000 {
        let mut bench = Bench::new(["2.0.0", "3.0.0"][seed as usize % 2], seed);
        bench.start("a", drive(0, 1));
        bench.start("b", work("startCharging", 1));
        for _ in 0..40 {
            let limits = json!({"maxArrayLens": {"order.nodes": 1}, "timing": {"minOrderInterval": 0.1}});
            let (kind, mut message) = match bench.draw(8) {
                0 => ("factsheet", json!({"protocolLimits": limits})),
                1 => ("connection", json!({"version": bench.model.version, "connectionState": "ONLINE"})),
                _ => ("state", bench.model.state()),
            };
            mutate(&mut message, &mut bench);
            let publication =
                Publication { topic: bench.model.topic(kind), payload: message.to_string().into() };
            bench.master.handle(bench.now, &Input::Message { publication, is_retained: false });
            bench.tick();
            let parts = ["mqtt://", "[", "]", ":", "/", "?", "ahead=", "1", "é", "a"];
            let url = String::from_iter((0..6).map(|_| parts[bench.draw(parts.len() as u64) as usize]));
            let _ = url.parse::<crate::Broker>();
        }
    }
}
