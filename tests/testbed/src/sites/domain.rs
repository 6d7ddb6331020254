//! Writes the PDDL domain of a `Site`, a random delivery world for the testbed's standing teams. It has actions only
//! for the doors, lifts and other features that the site has. The site's `Encoding` decides how each fact is spelled.

use super::encoding::Encoding;
use super::{Arm, Site};

/// A durative action. Facts are written as their predicate and arguments in one text: `"robot-at ?r ?p"`.
struct Action<'a> {
    encoding: &'a Encoding,
    head: String,
    conditions: Vec<String>,
    effects: Vec<String>,
}

impl Action<'_> {
    fn literal(&self, when: &str, fact: &str, holds: bool) -> String {
        let words = Vec::from_iter(fact.split(' '));
        let write = if holds { Encoding::holds } else { Encoding::lacks };
        format!("({when} {})", write(self.encoding, words[0], &words[1..]))
    }

    fn needs(mut self, fact: &str) -> Self {
        self.conditions.push(self.literal("at start", fact, true));
        self
    }

    fn keeps(mut self, fact: &str) -> Self {
        self.conditions.push(self.literal("over all", fact, true));
        self
    }

    fn takes(mut self, fact: &str) -> Self {
        self.effects.push(self.literal("at start", fact, false));
        self.needs(fact)
    }

    fn ends_with(mut self, fact: &str, holds: bool) -> Self {
        self.effects.push(self.literal("at end", fact, holds));
        self
    }

    fn gives(self, fact: &str) -> Self {
        self.ends_with(fact, true)
    }

    fn uses_charge(mut self, amount: u32) -> Self {
        if amount > 0 {
            self.conditions.push(format!("(at start (>= (charge ?r) {amount}))"));
            self.effects.push(format!("(at end (decrease (charge ?r) {amount}))"));
        }
        self
    }

    fn text(&self) -> String {
        let (conditions, effects) = (self.conditions.join(" "), self.effects.join(" "));
        format!(
            "  (:durative-action {}\n    :condition (and {conditions})\n    :effect (and {effects}))\n",
            self.head
        )
    }
}

impl Site {
    pub(super) fn domain(&self) -> String {
        let actions = self.moves().into_iter().chain(self.turn()).chain(self.work());
        let heading = if self.headings.is_some() { " heading" } else { "" };
        format!(
            "(define (domain site)\n  (:requirements :typing :durative-actions :numeric-fluents :negative-preconditions)\n  \
             (:types robot tote place door lift zone{heading} - object carrier arm - robot)\n  (:predicates\n    {})\n  \
             (:functions (length ?from ?to - place) (pace ?r - robot) (charge ?r - robot))\n{}  \
             (:action be-lost :parameters (?r - robot) :effect (and)))\n",
            self.encoding.declarations(),
            String::from_iter(actions.map(|action| action.text())),
        )
    }

    fn action(&self, name: &str, parameters: &str, duration: &str) -> Action<'_> {
        let head = format!("{name} :parameters ({parameters}) :duration (= ?duration {duration})");
        Action { encoding: &self.encoding, head, conditions: Vec::new(), effects: Vec::new() }
    }

    fn movement(&self, name: &str, equipment: &str, way: &str) -> Action<'_> {
        // A lift takes a robot whichever way it faces.
        let needs_heading = self.headings.is_some() && name != "ride";
        let heading = if needs_heading { " ?h - heading" } else { "" };
        let parameters = format!("?r - carrier {equipment} ?from ?to - place{heading}");
        let action = self.action(name, &parameters, "(* (pace ?r) (length ?from ?to))").needs(way);
        let action =
            action.takes("robot-at ?r ?from").takes("free ?to").gives("robot-at ?r ?to").gives("free ?from");
        let action = action.uses_charge(u32::from(self.features.recharge.is_some()));
        let action =
            if needs_heading { action.needs("bearing ?from ?to ?h").keeps("faces ?r ?h") } else { action };
        if self.features.kinds { action.needs("may-use ?r ?to") } else { action }
    }

    fn turn(&self) -> Option<Action<'_>> {
        let headings = self.headings.as_ref()?;
        let place = if headings.turn_names_place { " ?p - place" } else { "" };
        let parameters = format!("?r - carrier ?g ?h - heading{place}");
        let turn = self.action("turn", &parameters, &headings.turn_time.to_string());
        let turn = turn.needs("beside ?g ?h").takes("faces ?r ?g").gives("faces ?r ?h");
        Some(if headings.turn_names_place { turn.keeps("robot-at ?r ?p") } else { turn })
    }

    fn moves(&self) -> Vec<Action<'_>> {
        let mut actions = vec![self.movement("drive", "", "lane ?from ?to")];
        if self.map.doors > 0 {
            let pass = self.movement("pass", "?d - door", "doorway ?d ?from ?to").needs("open ?d");
            let open = self.action("open-door", "?r - carrier ?d - door ?from ?to - place", "2");
            let open = open.needs("doorway ?d ?from ?to").keeps("robot-at ?r ?from").gives("open ?d");
            actions.push(if self.features.closed_facts { open.takes("closed ?d") } else { open });
            actions.push(match (self.features.closing_doors, self.features.closed_facts) {
                (true, true) => pass.ends_with("open ?d", false).gives("closed ?d"),
                (true, false) => pass.ends_with("open ?d", false),
                (false, _) => pass,
            });
        }
        if !self.map.lifts.is_empty() {
            let ride = self.movement("ride", "?l - lift", "shaft ?l ?from ?to");
            let call = self.action("call", "?r - carrier ?l - lift ?from ?to - place", "3");
            let call = call.needs("shaft ?l ?from ?to").keeps("robot-at ?r ?to");
            actions
                .extend([ride, call].map(|action| action.takes("lift-at ?l ?from").gives("lift-at ?l ?to")));
        }
        if !self.map.zones.is_empty() {
            actions.push(self.movement("enter", "?z - zone", "entry ?z ?from ?to").takes("clear ?z"));
            actions.push(self.movement("leave", "?z - zone", "exit ?z ?from ?to").gives("clear ?z"));
        }
        actions
    }

    fn work(&self) -> Vec<Action<'_>> {
        let handling =
            |name| self.action(name, "?r - carrier ?t - tote ?p - place", "2").keeps("robot-at ?r ?p");
        let lifting = if self.features.recharge.is_some() && self.features.draining_work { 5 } else { 0 };
        let mut actions = vec![
            handling("pick-up")
                .uses_charge(lifting)
                .takes("tote-at ?t ?p")
                .takes("empty ?r")
                .gives("carries ?r ?t"),
            handling("put-down").takes("carries ?r ?t").gives("tote-at ?t ?p").gives("empty ?r"),
        ];
        if self.features.wrapping {
            actions.push(handling("wrap").needs("wrapper ?p").keeps("carries ?r ?t").gives("wrapped ?t"));
        }
        if let Some(arm) = self.features.arm {
            let carrier = if arm == Arm::OntoRobot { "?r - carrier" } else { "" };
            let take =
                self.action("take-off-shelf", &format!("?a - arm {carrier} ?t - tote ?p - place"), "3");
            let take = take.needs("mounted ?a ?p").takes("on-shelf ?t ?p");
            actions.push(match arm {
                Arm::OntoFloor => take.gives("tote-at ?t ?p"),
                Arm::OntoRobot => take.keeps("robot-at ?r ?p").takes("empty ?r").gives("carries ?r ?t"),
            });
        }
        if let Some(time) = self.features.recharge {
            let recharge = self.action("recharge", "?r - carrier ?p - place", &time.to_string());
            let mut recharge = recharge.needs("charger ?p").keeps("robot-at ?r ?p");
            recharge.effects.push(format!("(at end (assign (charge ?r) {}))", self.range));
            actions.push(recharge);
        }
        actions
    }
}
