//! `domain.pddl`, and with several fleets a domain for each in `robots/`. They have only the equipment that the site has.

use std::collections::BTreeSet;

use super::draft::Draft;
use super::kinds::station_predicate;
use super::moves::Move;
use crate::site::{Load, Service};

/// Assumed for picking and for dropping, in seconds.
const HANDLING_TIME: u32 = 5;
/// Assumed for the door of a room or a lift to open, in seconds.
const OPENING_TIME: u32 = 3;
const HEAD: &str =
    "; Robots deliver totes on a site. A place holds one robot, and a robot holds both places while it moves.
; Times are seconds.
";

/// The action that does it.
pub(super) fn action_for(service: Service) -> &'static str {
    match service {
        Service::Pick => "load",
        Service::Drop => "unload",
        Service::Charge => "recharge",
    }
}

/// Which parts the domain of a fleet has.
struct Domain<'a> {
    draft: &'a Draft,
    fleet: usize,
    moves: BTreeSet<Move>,
    pick_stations: bool,
    drop_stations: bool,
    batteries: bool,
    parking: bool,
    doors: bool,
    lifts: bool,
    controlled: bool,
    zones: bool,
    crossings: bool,
    guards: bool,
    empty_only: bool,
    loaded_only: bool,
}

impl Draft {
    /// Each file's name and text.
    pub fn domains(&self) -> Vec<(String, String)> {
        let domains = Vec::from_iter((0..self.site.fleet_count()).map(|fleet| Domain::of(self, fleet)));
        let common = format!("{}{}{}", domains[0].equipment(), domains[0].parked(), domains[0].clear_away());
        if let [only] = &domains[..] {
            return vec![(
                "domain.pddl".to_owned(),
                text(HEAD, &domains, &format!("{}\n{common}", only.actions())),
            )];
        }
        let head = format!("{HEAD}; Each kind of robot has its actions in robots/.\n");
        let mut files = vec![("domain.pddl".to_owned(), text(&head, &domains, &common))];
        for (domain, kind) in domains.iter().zip(&self.names.kinds) {
            let head = format!("; The actions of the robots of the type {kind}.\n");
            files.push((
                format!("robots/{kind}.pddl"),
                text(&head, std::slice::from_ref(domain), &domain.actions()),
            ));
        }
        files
    }
}

/// A file that declares all that these domains use.
fn text(head: &str, domains: &[Domain<'_>], body: &str) -> String {
    let union = |part: &dyn Fn(&Domain<'_>) -> Vec<String>, separator: &str| {
        let mut seen = BTreeSet::new();
        Vec::from_iter(domains.iter().flat_map(part).filter(|line| seen.insert(line.clone()))).join(separator)
    };
    format!(
        "{head}(define (domain site)\n  (:requirements {})\n  (:types {})\n  (:predicates\n    {}\n  )\n  \
         (:functions\n    {}\n  )\n\n{body})\n",
        union(&|domain| domain.requirements(), " "),
        domains[0].types().join(" "),
        union(&|domain| domain.predicates(), "\n    "),
        union(&|domain| domain.functions(), "\n    "),
    )
}

/// The texts whose conditions hold.
fn those<const N: usize>(texts: [(bool, &str); N]) -> Vec<String> {
    texts.into_iter().filter(|text| text.0).map(|text| text.1.to_owned()).collect()
}

impl<'a> Domain<'a> {
    fn of(draft: &'a Draft, fleet: usize) -> Domain<'a> {
        let Draft { site, names, stations, .. } = draft;
        let moves = Move::all(draft, fleet);
        Domain {
            draft,
            fleet,
            pick_stations: stations.picks.is_some(),
            drop_stations: stations.drops.is_some(),
            batteries: !site.offering_to(fleet, Service::Charge).is_empty(),
            parking: !draft.parking_places().is_empty(),
            doors: !names.doors.is_empty(),
            lifts: !names.lifts.is_empty(),
            controlled: site.is_controlled,
            zones: !names.zones.is_empty(),
            crossings: !names.crossings.is_empty(),
            guards: moves.iter().any(|kind| kind.is_guarded()),
            empty_only: site.has_lanes_for(fleet, Load::EmptyOnly),
            loaded_only: site.has_lanes_for(fleet, Load::LoadedOnly),
            moves,
        }
    }

    fn own(&self, name: &str) -> String {
        self.draft.own(name, self.fleet)
    }

    fn requirements(&self) -> Vec<String> {
        those([
            (true, ":typing :durative-actions :numeric-fluents :conditional-effects"),
            (
                self.guards || self.loaded_only || self.controlled && (self.doors || self.lifts),
                ":negative-preconditions",
            ),
            (self.empty_only || self.loaded_only, ":disjunctive-preconditions"),
            (self.parking, ":derived-predicates :existential-preconditions"),
        ])
    }

    fn types(&self) -> Vec<String> {
        let kinds = &self.draft.names.kinds;
        those([
            (!kinds.is_empty(), &format!("{} - robot", kinds.join(" "))),
            (true, "robot tote place"),
            (self.doors, "door"),
            (self.lifts, "lift level"),
            (self.zones, "zone"),
            (self.crossings, "crossing"),
        ])
    }

    fn actions(&self) -> String {
        let mut actions = Vec::from_iter(self.moves.iter().map(|&kind| self.movement(kind)));
        actions.extend((!self.controlled && self.moves.iter().any(|kind| kind.is_ride)).then(call_lift));
        // A fleet whose lanes lead to no station handles no totes.
        let has = |service: Service| {
            !self.draft.stations.restricts(service)
                || !self.draft.site.offering_to(self.fleet, service).is_empty()
        };
        actions.extend(has(Service::Pick).then(|| self.load()));
        actions.extend(has(Service::Drop).then(|| self.unload()));
        actions.extend(self.batteries.then(|| self.recharge()));
        Vec::from_iter(actions.iter().map(Action::text)).join("\n")
    }

    /// The actions without a robot.
    fn equipment(&self) -> String {
        let mut actions = Vec::new();
        if self.controlled && self.doors {
            actions.push(Action::opening("open-door", "?d - door", "(open ?d)"));
        }
        if self.controlled && self.lifts {
            let mut call =
                Action::without_robot("call-lift", "?l - lift ?from ?to - level", "(call-time ?from ?to)");
            call.needs("(stops-at ?l ?to)");
            call.takes("(lift-at ?l ?from)");
            call.at_start("(not (lift-open ?l ?from))");
            // An unused opening is left there if someone else has taken the cabin away.
            call.at_start("(not (lift-open ?l ?to))");
            call.at_end("(lift-at ?l ?to)");
            let mut open = Action::opening("open-lift", "?l - lift ?v - level", "(lift-open ?l ?v)");
            open.keeps("(lift-at ?l ?v)");
            actions.extend([call, open]);
        }
        String::from_iter(actions.iter().map(|action| action.text() + "\n"))
    }

    fn parked(&self) -> &'static str {
        match self.parking {
            true => {
                "  (:derived (parked ?r - robot)\n    (exists (?p - place) (and (robot-at ?r ?p) (parking ?p))))\n\n"
            }
            false => "",
        }
    }

    fn predicates(&self) -> Vec<String> {
        let way = self.draft.way(self.fleet);
        let mut predicates = those([
            (true, "(robot-at ?r - robot ?p - place)"),
            (true, "(tote-at ?t - tote ?p - place)"),
            (true, "(carries ?r - robot ?t - tote)"),
            (true, "(empty ?r - robot)                 ; carries nothing"),
            (true, "(free ?p - place)                  ; no robot is there"),
            (self.pick_stations, &format!("({} ?p - place)", self.own("can-load"))),
            (self.drop_stations, &format!("({} ?p - place)", self.own("can-unload"))),
            (self.batteries, &format!("({} ?p - place)", self.own("charger"))),
            (self.parking, "(parking ?p - place)"),
            (self.parking, "(parked ?r - robot)"),
            (
                self.doors && !self.controlled,
                "(open ?d - door)                   ; only an observation changes it",
            ),
            (self.doors && self.controlled, "(open ?d - door)                   ; until a robot has passed"),
            (self.lifts, "(lift-at ?l - lift ?v - level)"),
            (self.lifts && !self.controlled, "(lobby ?p - place ?l - lift)"),
            (
                self.lifts && self.controlled,
                "(lift-open ?l - lift ?v - level)   ; until a robot has entered or left",
            ),
            (self.lifts && self.controlled, "(stops-at ?l - lift ?v - level)"),
            (self.lifts, "(on-level ?p - place ?v - level)"),
            (self.zones, "(in-zone ?p - place ?z - zone)     ; places that hold one robot together"),
            (self.zones, "(clear ?z - zone)                  ; no robot is in it"),
            (self.crossings, "(unused ?x - crossing)             ; no robot is on its lanes"),
            (true, "(lane ?from ?to - place)           ; a robot can drive this way"),
            (way.is_some(), &format!("({} ?from ?to - place)", way.as_deref().unwrap_or_default())),
            (self.empty_only, &format!("({} ?from ?to - place)", self.own("empty-only"))),
            (self.loaded_only, &format!("({} ?from ?to - place)", self.own("loaded-only"))),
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
            (true, &format!("({} ?from ?to - place)", self.own("travel-time"))),
            (self.lifts, &format!("({} ?from ?to - place ?l - lift)", self.own("ride-time"))),
            (self.lifts, "(call-time ?from ?to - level)"),
            (self.batteries, "(charge ?r - robot)                ; in percent"),
            (self.batteries, "(drain)                            ; percent for a second of travel"),
            (self.batteries, "(charging-time)                    ; seconds for one percent"),
        ])
    }

    fn movement(&self, kind: Move) -> Action {
        let time = match kind.is_ride {
            true => format!("({} ?from ?to ?l)", self.own("ride-time")),
            false => format!("({} ?from ?to)", self.own("travel-time")),
        };
        let mut action = Action::new(&kind.action(), &typed_way(kind), &time);
        action.needs("(robot-at ?r ?from)");
        if !kind.is_ride {
            action.needs("(lane ?from ?to)");
        }
        if let Some(way) = self.draft.way(self.fleet) {
            action.needs(&format!("({way} ?from ?to)"));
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
        if kind.is_ride && self.controlled {
            // The equipment has moved the cabin, and the vehicle in it only changes its map.
            action.parameters += " ?there - level";
            action.needs("(on-level ?to ?there)");
            action.keeps("(lift-at ?l ?there)");
        } else if kind.is_ride {
            action.parameters += " ?here ?there - level";
            action.needs("(on-level ?from ?here)");
            action.needs("(on-level ?to ?there)");
            action.takes("(lift-at ?l ?here)");
            action.at_end("(lift-at ?l ?there)");
        }
        if kind.is_landing {
            action.keeps("(lift-at ?l ?v)");
            action.passes("(lift-open ?l ?v)");
        }
        for door in kind.door_variables() {
            match self.controlled {
                true => action.passes(&format!("(open {door})")),
                false => action.needs(&format!("(open {door})")),
            }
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
            action.needs(&format!("(imply ({} ?from ?to) (empty ?r))", self.own("empty-only")));
        }
        if self.loaded_only {
            action.needs(&format!("(imply ({} ?from ?to) (not (empty ?r)))", self.own("loaded-only")));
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
            action.needs(&self.station(Service::Pick));
        }
        action.takes("(tote-at ?t ?p)");
        action.takes("(empty ?r)");
        action.at_end("(carries ?r ?t)");
        action
    }

    fn unload(&self) -> Action {
        let mut action = Action::handling(Service::Drop);
        if self.drop_stations {
            action.needs(&self.station(Service::Drop));
        }
        action.takes("(carries ?r ?t)");
        action.at_end("(tote-at ?t ?p)");
        action.at_end("(empty ?r)");
        action
    }

    fn recharge(&self) -> Action {
        let duration = "(+ 1 (* (- 100 (charge ?r)) (charging-time)))";
        let mut action = Action::at_place(action_for(Service::Charge), "?p - place", duration);
        action.needs(&self.station(Service::Charge));
        action.at_end("(assign (charge ?r) 100)");
        action
    }

    fn station(&self, service: Service) -> String {
        format!("({} ?p)", self.own(station_predicate(service)))
    }

    fn clear_away(&self) -> String {
        let fleets = (0..self.draft.site.fleet_count()).filter(|_| self.pick_stations);
        let station =
            BTreeSet::from_iter(fleets.map(|fleet| format!(" ({} ?p)", self.draft.own("can-load", fleet))));
        let station = String::from_iter(station);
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

/// A durative action.
struct Action {
    name: String,
    parameters: String,
    duration: String,
    conditions: Vec<String>,
    start_effects: Vec<String>,
    end_effects: Vec<String>,
}

impl Action {
    /// One of the robot `?r`.
    fn new(name: &str, parameters: &str, duration: &str) -> Action {
        Action::without_robot(name, &format!("?r - robot {parameters}"), duration)
    }

    fn without_robot(name: &str, parameters: &str, duration: &str) -> Action {
        Action {
            name: name.to_owned(),
            parameters: parameters.to_owned(),
            duration: duration.to_owned(),
            conditions: Vec::new(),
            start_effects: Vec::new(),
            end_effects: Vec::new(),
        }
    }

    /// One during which the robot stays at `?p`.
    fn at_place(name: &str, parameters: &str, duration: &str) -> Action {
        let mut action = Action::new(name, parameters, duration);
        action.keeps("(robot-at ?r ?p)");
        action
    }

    fn opening(name: &str, parameters: &str, fact: &str) -> Action {
        let mut action = Action::without_robot(name, parameters, &OPENING_TIME.to_string());
        action.needs(&format!("(not {fact})"));
        action.at_end(fact);
        action
    }

    fn handling(service: Service) -> Action {
        Action::at_place(action_for(service), "?t - tote ?p - place", &HANDLING_TIME.to_string())
    }

    fn needs(&mut self, condition: &str) {
        self.conditions.push(format!("(at start {condition})"));
    }

    fn keeps(&mut self, condition: &str) {
        self.conditions.push(format!("(over all {condition})"));
    }

    /// Needs a door open throughout. It may close behind the robot, so the next one needs the equipment's word again.
    fn passes(&mut self, fact: &str) {
        self.keeps(fact);
        self.at_end(&format!("(not {fact})"));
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
