//! When each object on the map counts as delivered: it is where a goal has asked for it, and no goal about it is open.

use lamma_team::account::{Spans, words};

use super::motion::Motion;
use super::run::Run;

/// For each of `motion.things`.
pub(crate) fn deliveries(run: &Run, motion: &Motion) -> Vec<Spans> {
    let mut reached = vec![Vec::new(); motion.things.len()];
    let mut open = reached.clone();
    let mut otherwise_reached = reached.clone();
    let find = |name: &str| motion.thing_names.find(name);
    for (goal, spans) in run.facts.goals() {
        if let Some(thing) = words(&goal.fact).1.into_iter().find_map(find) {
            open[thing].push(spans);
            if goal.positive {
                otherwise_reached[thing].push(run.facts.held_on_request(goal));
            }
        }
        let located = motion.relation(&goal.fact, &run.history.names).and_then(|(name, _)| find(name));
        if let Some(thing) = located.filter(|_| goal.positive) {
            reached[thing].push(run.facts.held_on_request(goal));
        }
    }
    // A goal such as `(served meal)` names no place. It counts for a load that is carried and has no goal that does.
    for (thing, spans) in otherwise_reached.into_iter().enumerate() {
        if reached[thing].is_empty() && motion.things[thing].history.len() > 1 {
            reached[thing] = spans;
        }
    }
    let delivered = reached.iter().zip(&open).map(|(reached, open)| {
        let changes = reached.iter().chain(open).flat_map(Spans::changes);
        let any = |all: &[Spans], time: f64| all.iter().any(|spans| spans.contains(time));
        Spans::wherever(changes, |time| any(reached, time) && !any(open, time))
    });
    delivered.collect()
}

#[cfg(test)]
mod tests {
    use lamma_protocol::record::RawLine;
    use serde_json::{Value, json};

    use super::*;

    fn order(place: &str) -> Value {
        json!({"kind": "understood", "subtasks": [{"id": "m/s1", "text": "", "goal": format!("(on box {place})")}]})
    }

    fn carry(step: u32, from: &str, to: &str) -> Value {
        json!({"kind": "applied", "robot": "r", "epoch": 1, "step": step, "action": "carry", "args": [],
               "start": step - 1, "end": step,
               "deleted": [format!("(on box {from})")], "added": [format!("(on box {to})")]})
    }

    /// Whether the box, which begins at `a`, is delivered at the times 0 to 4.
    fn delivered(lines: impl IntoIterator<Item = Value>) -> [bool; 5] {
        let map =
            json!({"kind": "map", "places": ["a", "b", "c"], "object_at": ["on"], "facts": ["(on box a)"]});
        let mut run = Run::default();
        for mut line in [map].into_iter().chain(lines) {
            line["t"] = json!(0);
            run.learn(&RawLine::new(&line.to_string()).unwrap()).unwrap();
        }
        let spans = deliveries(&run, run.motion.as_ref().unwrap()).remove(0);
        [0.0, 1.0, 2.0, 3.0, 4.0].map(|time| spans.contains(time))
    }

    #[test]
    fn a_load_is_not_delivered_before_its_order_nor_after_a_cancelled_one() {
        let no_order = || json!({"kind": "understood", "subtasks": []});
        let returned = [carry(1, "a", "b"), order("a"), carry(2, "b", "a"), no_order(), carry(4, "a", "c")];
        assert_eq!(delivered(returned), [false, false, true, true, false]);
        assert_eq!(delivered([order("c"), carry(1, "a", "b"), no_order(), carry(3, "b", "c")]), [false; 5]);
    }

    #[test]
    fn a_load_that_is_ordered_again_is_not_delivered_while_its_mission_is_blocked() {
        let blocked = json!({"kind": "mission", "id": "m", "state": "blocked"});
        let unplanned = json!({"kind": "understood", "subtasks": []});
        assert_eq!(delivered([order("b"), carry(1, "a", "b"), order("c"), blocked, unplanned]), [false; 5]);
    }

    #[test]
    fn a_cancelled_order_is_no_longer_open_while_other_missions_go_on() {
        let mission = |id: &str, state: &str| json!({"kind": "mission", "id": id, "state": state});
        let lines = [
            mission("stay", "running"),
            order("b"),
            carry(1, "a", "b"),
            order("c"),
            mission("m", "cancelled"),
        ];
        assert_eq!(delivered(lines), [false, true, true, true, true]);
    }

    #[test]
    fn a_goal_without_a_place_delivers_its_load_once_it_holds() {
        let order =
            json!({"kind": "understood", "subtasks": [{"id": "s1", "text": "", "goal": "(served box)"}]});
        let served = json!({"kind": "observed", "source": "r", "added": ["(served box)"]});
        assert_eq!(delivered([order, carry(2, "a", "b"), served]), [false, false, true, true, true]);
    }

    #[test]
    fn a_goal_that_arrives_counts_from_its_arrival() {
        let arrival = json!({"kind": "arrived", "time": 3, "subtask": "s1", "goal": "(on box a)"});
        assert_eq!(delivered([order("a"), arrival]), [false, false, false, true, true]);
    }
}
