//! `domain.pddl`, with only the equipment that the site has.

use std::collections::BTreeSet;

use super::draft::Draft;
use super::moves::Move;
use crate::site::{Load, Service};

/// Assumed for picking and for dropping, in seconds.
const HANDLING_TIME: u32 = 5;

/// The action that does it.
pub(super) fn action_for(service: Service) -> &'static str {
    match service {
        Service::Pick => "load",
        Service::Drop => "unload",
        Service::Charge => "recharge",
    }
}

/// Which parts the domain has.
struct Domain {
    moves: BTreeSet<Move>,
    pick_stations: bool,
    drop_stations: bool,
    batteries: bool,
    doors: bool,
    lifts: bool,
    zones: bool,
    crossings: bool,
    guards: bool,
    empty_only: bool,
    loaded_only: bool,
}

impl Draft {
    pub fn domain(&self) -> String {
        let moves = Move::all(self);
        let domain = Domain {
            pick_stations: self.stations.picks.is_some(),
            drop_stations: self.stations.drops.is_some(),
            batteries: self.site.has_chargers(),
            doors: !self.names.doors.is_empty(),
            lifts: !self.names.lifts.is_empty(),
            zones: !self.names.zones.is_empty(),
            crossings: !self.names.crossings.is_empty(),
            guards: moves.iter().any(|kind| kind.is_guarded()),
            empty_only: self.site.has_lanes_for(Load::EmptyOnly),
            loaded_only: self.site.has_lanes_for(Load::LoadedOnly),
            moves,
        };
        domain.text()
    }
}

/// The texts whose conditions hold.
fn those<const N: usize>(texts: [(bool, &str); N]) -> Vec<String> {
    texts.into_iter().filter(|text| text.0).map(|text| text.1.to_owned()).collect()
}

impl Domain {
    fn text(&self) -> String {
        let requirements = those([
            (true, ":typing :durative-actions :numeric-fluents :conditional-effects"),
            (self.guards || self.loaded_only, ":negative-preconditions"),
            (self.empty_only || self.loaded_only, ":disjunctive-preconditions"),
        ]);
        let types = those([
            (true, "robot tote place"),
            (self.doors, "door"),
            (self.lifts, "lift level"),
            (self.zones, "zone"),
            (self.crossings, "crossing"),
        ]);
        let mut actions = Vec::from_iter(self.moves.iter().map(|&kind| self.movement(kind)));
        actions.extend(self.lifts.then(call_lift));
        actions.extend([self.load(), self.unload()]);
        actions.extend(self.batteries.then(recharge));
        let actions = Vec::from_iter(actions.iter().map(Action::text));
        format!(
            "; Robots deliver totes on a site. A place holds one robot, and a robot holds both places while it moves.\n\
             ; Times are seconds.\n\
             (define (domain site)\n  (:requirements {})\n  (:types {})\n  (:predicates\n    {}\n  )\n  \
             (:functions\n    {}\n  )\n\n{}\n{})\n",
            requirements.join(" "),
            types.join(" "),
            self.predicates().join("\n    "),
            self.functions().join("\n    "),
            actions.join("\n"),
            self.clear_away(),
        )
    }

    fn predicates(&self) -> Vec<String> {
        let mut predicates = those([
            (true, "(robot-at ?r - robot ?p - place)"),
            (true, "(tote-at ?t - tote ?p - place)"),
            (true, "(carries ?r - robot ?t - tote)"),
            (true, "(empty ?r - robot)                 ; carries nothing"),
            (true, "(free ?p - place)                  ; no robot is there"),
            (self.pick_stations, "(can-load ?p - place)"),
            (self.drop_stations, "(can-unload ?p - place)"),
            (self.batteries, "(charger ?p - place)"),
            (self.doors, "(open ?d - door)                   ; only an observation changes it"),
            (self.lifts, "(lift-at ?l - lift ?v - level)"),
            (self.lifts, "(lobby ?p - place ?l - lift)"),
            (self.lifts, "(on-level ?p - place ?v - level)"),
            (self.zones, "(in-zone ?p - place ?z - zone)     ; places that hold one robot together"),
            (self.zones, "(clear ?z - zone)                  ; no robot is in it"),
            (self.crossings, "(unused ?x - crossing)             ; no robot is on its lanes"),
            (true, "(lane ?from ?to - place)           ; a robot can drive this way"),
            (self.empty_only, "(empty-only ?from ?to - place)"),
            (self.loaded_only, "(loaded-only ?from ?to - place)"),
            (
                self.guards,
                "(guarded ?from ?to - place)        ; the lane needs what one of the `lane-` facts names",
            ),
        ]);
        let special = self.moves.iter().filter(|&&kind| kind != Move::default());
        predicates.extend(special.map(|&kind| format!("({} {})", kind.predicate(), typed_way(kind))));
        predicates
    }

    fn functions(&self) -> Vec<String> {
        those([
            (true, "(travel-time ?from ?to - place)"),
            (self.lifts, "(ride-time ?from ?to - place ?l - lift)"),
            (self.lifts, "(call-time ?from ?to - level)"),
            (self.batteries, "(charge ?r - robot)                ; in percent"),
            (self.batteries, "(drain)                            ; percent for a second of travel"),
            (self.batteries, "(charging-time)                    ; seconds for one percent"),
        ])
    }

    fn movement(&self, kind: Move) -> Action {
        let time = if kind.is_ride { "(ride-time ?from ?to ?l)" } else { "(travel-time ?from ?to)" };
        let mut action = Action::new(&kind.action(), &typed_way(kind), time);
        action.needs("(robot-at ?r ?from)");
        if !kind.is_ride {
            action.needs("(lane ?from ?to)");
        }
        if kind != Move::default() {
            let equipment = Vec::from_iter(kind.equipment().into_iter().map(|(variable, _)| variable));
            action.needs(&format!("({} ?from ?to {})", kind.predicate(), equipment.join(" ")));
        } else if self.guards {
            action.needs("(not (guarded ?from ?to))");
        }
        action.at_start("(not (robot-at ?r ?from))");
        action.takes("(free ?to)");
        action.at_end("(robot-at ?r ?to)");
        action.at_end("(free ?from)");
        if kind.is_ride {
            action.parameters += " ?here ?there - level";
            action.needs("(on-level ?from ?here)");
            action.needs("(on-level ?to ?there)");
            action.takes("(lift-at ?l ?here)");
            action.at_end("(lift-at ?l ?there)");
        }
        for door in kind.door_variables() {
            action.needs(&format!("(open {door})"));
        }
        if kind.crosses {
            action.takes("(unused ?x)");
            action.at_end("(unused ?x)");
        }
        if kind.enters_zone {
            action.takes("(clear ?new)");
        }
        if kind.leaves_zone {
            action.at_end("(clear ?old)");
        }
        if self.empty_only {
            action.needs("(imply (empty-only ?from ?to) (empty ?r))");
        }
        if self.loaded_only {
            action.needs("(imply (loaded-only ?from ?to) (not (empty ?r)))");
        }
        if self.batteries {
            action.needs(&format!("(>= (charge ?r) (* {time} (drain)))"));
            action.at_end(&format!("(decrease (charge ?r) (* {time} (drain)))"));
        }
        action
    }

    fn load(&self) -> Action {
        let mut action = Action::handling(Service::Pick);
        if self.pick_stations {
            action.needs("(can-load ?p)");
        }
        action.takes("(tote-at ?t ?p)");
        action.takes("(empty ?r)");
        action.at_end("(carries ?r ?t)");
        action
    }

    fn unload(&self) -> Action {
        let mut action = Action::handling(Service::Drop);
        if self.drop_stations {
            action.needs("(can-unload ?p)");
        }
        action.takes("(carries ?r ?t)");
        action.at_end("(tote-at ?t ?p)");
        action.at_end("(empty ?r)");
        action
    }

    fn clear_away(&self) -> String {
        let station = if self.pick_stations { " (can-load ?p)" } else { "" };
        let zone = match self.zones {
            true => {
                "
                 (forall (?p - place ?z - zone)
                   (when (and (robot-at ?r ?p) (in-zone ?p ?z)) (clear ?z)))"
            }
            false => "",
        };
        format!(
            "  ; `on_lost`: staff put the load down for another robot, and take this one off the map.
  (:action clear-away
    :parameters (?r - robot)
    :effect (and (forall (?t - tote ?p - place)
                   (when (and (carries ?r ?t) (robot-at ?r ?p))
                     (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?p){station}))){zone}
                 (forall (?p - place)
                   (when (robot-at ?r ?p) (and (not (robot-at ?r ?p)) (free ?p))))))"
        )
    }
}

fn typed_way(kind: Move) -> String {
    let equipment = kind.equipment().into_iter().map(|(variable, kind)| format!(" {variable} - {kind}"));
    format!("?from ?to - place{}", String::from_iter(equipment))
}

fn call_lift() -> Action {
    let mut action =
        Action::at_place("call-lift", "?p - place ?l - lift ?from ?to - level", "(call-time ?from ?to)");
    action.needs("(lobby ?p ?l)");
    action.needs("(on-level ?p ?to)");
    action.takes("(lift-at ?l ?from)");
    action.at_end("(lift-at ?l ?to)");
    action
}

fn recharge() -> Action {
    let duration = "(+ 1 (* (- 100 (charge ?r)) (charging-time)))";
    let mut action = Action::at_place(action_for(Service::Charge), "?p - place", duration);
    action.needs("(charger ?p)");
    action.at_end("(assign (charge ?r) 100)");
    action
}

/// A durative action of the robot `?r`.
struct Action {
    name: String,
    parameters: String,
    duration: String,
    conditions: Vec<String>,
    start_effects: Vec<String>,
    end_effects: Vec<String>,
}

impl Action {
    fn new(name: &str, parameters: &str, duration: &str) -> Action {
        Action {
            name: name.to_owned(),
            parameters: format!("?r - robot {parameters}"),
            duration: duration.to_owned(),
            conditions: Vec::new(),
            start_effects: Vec::new(),
            end_effects: Vec::new(),
        }
    }

    /// One during which the robot stays at `?p`.
    fn at_place(name: &str, parameters: &str, duration: &str) -> Action {
        let mut action = Action::new(name, parameters, duration);
        action.conditions.push("(over all (robot-at ?r ?p))".to_owned());
        action
    }

    fn handling(service: Service) -> Action {
        Action::at_place(action_for(service), "?t - tote ?p - place", &HANDLING_TIME.to_string())
    }

    fn needs(&mut self, condition: &str) {
        self.conditions.push(format!("(at start {condition})"));
    }

    /// Needs a fact, and deletes it at the start.
    fn takes(&mut self, fact: &str) {
        self.needs(fact);
        self.at_start(&format!("(not {fact})"));
    }

    fn at_start(&mut self, effect: &str) {
        self.start_effects.push(format!("(at start {effect})"));
    }

    fn at_end(&mut self, effect: &str) {
        self.end_effects.push(format!("(at end {effect})"));
    }

    fn text(&self) -> String {
        let Action { name, parameters, duration, .. } = self;
        let conditions = self.conditions.join("\n                    ");
        let effects = [&self.start_effects[..], &self.end_effects].concat().join("\n                 ");
        format!(
            "  (:durative-action {name}\n    :parameters ({parameters})\n    :duration (= ?duration {duration})\n    \
             :condition (and {conditions})\n    :effect (and {effects}))\n"
        )
    }
}
