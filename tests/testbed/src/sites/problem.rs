//! Writes the PDDL problem of a `Site`, a random delivery world for the testbed's standing teams: its objects, and all
//! that holds at the start. The goal is empty, since orders come as missions. `Encoding::initially` gives `None` for a
//! fact that need not be stated.

use super::Site;
use super::headings::HEADINGS;
use super::map::{Passage, Way};

fn place(number: usize) -> String {
    format!("p{number}")
}

impl Site {
    pub(super) fn problem(&self) -> String {
        let objects = [
            ("r", self.starts.len(), "carrier"),
            ("a", usize::from(self.features.arm.is_some()), "arm"),
            ("t", self.orders.len(), "tote"),
            ("p", self.map.places, "place"),
            ("d", self.map.doors, "door"),
            ("l", self.map.lifts.len(), "lift"),
            ("z", self.map.zones.len(), "zone"),
            ("h", if self.headings.is_some() { HEADINGS } else { 0 }, "heading"),
        ];
        let objects = objects.into_iter().flat_map(|(prefix, count, kind)| {
            (0..count).map(move |number| format!("{prefix}{number} - {kind}"))
        });
        let facts = [self.map_facts(), self.robot_facts(), self.tote_facts(), self.heading_facts()].concat();
        format!(
            "(define (problem day) (:domain site)\n  (:objects {})\n  (:init {})\n  (:goal (and)))\n",
            Vec::from_iter(objects).join(" "),
            Vec::from_iter(facts.into_iter().flatten()).join(" "),
        )
    }

    fn map_facts(&self) -> Vec<Option<String>> {
        let (map, encoding) = (&self.map, &self.encoding);
        let mut facts = Vec::new();
        for &Way { from, to, time, passage } in &map.ways {
            let (predicate, equipment) = match (passage, map.zone_of(from), map.zone_of(to)) {
                (Passage::Door(door), ..) => ("doorway", Some(format!("d{door}"))),
                (Passage::Lift(lift), ..) => ("shaft", Some(format!("l{lift}"))),
                (Passage::Lane, None, Some(zone)) => ("entry", Some(format!("z{zone}"))),
                (Passage::Lane, Some(zone), None) => ("exit", Some(format!("z{zone}"))),
                (Passage::Lane, ..) => ("lane", None),
            };
            let args = Vec::from_iter(equipment.into_iter().chain([place(from), place(to)]));
            facts.push(encoding.initially(predicate, &args, true));
            facts.push(Some(format!("(= (length p{from} p{to}) {time})")));
        }
        facts.extend(
            (0..map.places).map(|it| encoding.initially("free", &[place(it)], !self.starts.contains(&it))),
        );
        for door in (0..map.doors).map(|door| [format!("d{door}")]) {
            facts.extend([
                encoding.initially("open", &door, false),
                encoding.initially("closed", &door, true),
            ]);
        }
        facts.extend(
            (0..map.zones.len()).map(|zone| encoding.initially("clear", &[format!("z{zone}")], true)),
        );
        for (lift, lobbies) in map.lifts.iter().enumerate() {
            facts.push(encoding.initially("lift-at", &[format!("l{lift}"), place(lobbies[0])], true));
        }
        facts.extend(self.chargers.iter().map(|&it| encoding.initially("charger", &[place(it)], true)));
        facts.push(encoding.initially("wrapper", &[place(self.wrapper)], true));
        facts
    }

    fn robot_facts(&self) -> Vec<Option<String>> {
        let encoding = &self.encoding;
        let mut facts = Vec::new();
        for (number, &start) in self.starts.iter().enumerate() {
            let robot = format!("r{number}");
            let is_wide = self.features.kinds && number % 2 == 1;
            facts.push(encoding.initially("robot-at", &[robot.clone(), place(start)], true));
            facts.push(encoding.initially("empty", &[&robot], true));
            facts.push(Some(format!("(= (pace {robot}) {})", 1 + usize::from(is_wide))));
            // Every third robot has to recharge soon.
            let charge = if number % 3 == 0 { self.range / 3 } else { self.range };
            facts.push(Some(format!("(= (charge {robot}) {charge})")));
            for other in (0..self.map.places).filter(|_| self.features.kinds) {
                let may_use = !is_wide || !self.narrow.contains(&other);
                facts.push(encoding.initially("may-use", &[robot.clone(), place(other)], may_use));
            }
        }
        facts.push(self.features.arm.and(encoding.initially(
            "mounted",
            &["a0".into(), place(self.shelf)],
            true,
        )));
        facts
    }

    fn tote_facts(&self) -> Vec<Option<String>> {
        let fact = |(number, order): (usize, &super::Order)| {
            let is_shelved = self.features.arm.is_some() && order.from == self.shelf;
            let predicate = if is_shelved { "on-shelf" } else { "tote-at" };
            self.encoding.initially(predicate, &[format!("t{number}"), place(order.from)], true)
        };
        self.orders.iter().enumerate().map(fact).collect()
    }
}
