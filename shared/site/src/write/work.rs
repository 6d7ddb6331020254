//! Writes one action for each verb, and up to three for `carry`.

use std::collections::{BTreeMap, BTreeSet};

use super::durations::DurationWriter;
use super::offers::{Offer, common, offers};
use super::pddl::{Action, Pddl, at_end, at_start, over_all};
use super::symbols::Symbols;
use super::{Form, order};
use crate::names::pddl_name;
use crate::site::{Job, Kind, Location, Robot, Site, Verb};

pub(super) const ON_LOST: &str = "drop-load";
const DROP_LOAD: &str = "  ; The simulator applies this action to a lost robot (see on_lost in world.toml).
  (:action drop-load
    :parameters (?r - robot)
    :effect (and
      (assign (carried-weight ?r) 0)
      (forall (?x - item ?p - place)
        (when (and (carries ?r ?x) (robot-at ?r ?p))
          (and (not (carries ?r ?x)) (item-at ?x ?p))))))";
/// A robot that is lost at a load's destination does not deliver it after its deadline.
const DROP_TIMED_LOAD: &str =
    "  ; The simulator applies this action to a lost robot (see on_lost in world.toml).
  (:action drop-load
    :parameters (?r - robot)
    :effect (and
      (assign (carried-weight ?r) 0)
      (forall (?x - item ?p - place)
        (when (and (carries ?r ?x) (robot-at ?r ?p) (may-put-down ?x))
          (and (not (carries ?r ?x)) (item-at ?x ?p))))
      (forall (?x - item ?p - place)
        (when (and (carries ?r ?x) (robot-at ?r ?p) (not (may-put-down ?x)))
          (and (not (carries ?r ?x)) (item-left ?x ?p))))))";

pub(super) struct WorkWriter<'a> {
    pddl: &'a mut Pddl,
    site: &'a Site,
    symbols: &'a mut Symbols,
    /// The predicate of each skill that has been written.
    skills: BTreeMap<&'a str, String>,
    stations: BTreeSet<usize>,
    form: Option<&'a Form>,
}

/// The fact that holds once the job is done.
pub(crate) fn result(site: &Site, symbols: &Symbols, job: &Job) -> String {
    let object = site.object_name(job.object);
    match site.objects[job.object].location {
        Location::Carried { to, .. } => format!("(item-at {object} {})", site.place_name(to)),
        _ => format!("({} {object})", symbols.done[job.verb]),
    }
}

impl<'a> WorkWriter<'a> {
    pub fn write(pddl: &'a mut Pddl, site: &'a Site, symbols: &'a mut Symbols, form: Option<&'a Form>) {
        let mut writer =
            WorkWriter { pddl, site, symbols, skills: BTreeMap::new(), stations: BTreeSet::new(), form };
        if form.is_some() {
            writer.pddl.predicate("target-at", "?x - target ?p - place");
        }
        for object in &site.objects {
            if let Location::At(place) = object.location {
                writer.pddl.predicate("target-at", "?x - target ?p - place");
                writer.pddl.fact("target-at", &[&object.label.name, site.place_name(place)]);
            }
        }
        for (index, jobs) in
            site.jobs_by_verb().iter().enumerate().filter(|(_, jobs)| form.is_some() || !jobs.is_empty())
        {
            if site.verbs[index].is_carry() {
                writer.carry(index, jobs);
            } else {
                writer.work(index, jobs);
            }
        }
    }

    fn is_general(&self) -> bool {
        self.form.is_some_and(|form| form.is_general)
    }

    /// Whether later jobs of a verb may have any duration.
    fn takes_any_time(&self, verb: usize) -> bool {
        self.form.is_some_and(|form| form.is_general || !form.is_used[verb])
    }

    fn work(&mut self, index: usize, jobs: &[&'a Job]) {
        let site = self.site;
        let (verb, done) = (&site.verbs[index], self.symbols.done[index].clone());
        let name = &verb.label.name;
        let robots: Vec<String> = Vec::from_iter(
            (1..=verb.crew.len()).map(|n| if n == 1 { "?r".into() } else { format!("?r{n}") }),
        );
        let (mut conditions, mut effects) = (Vec::new(), Vec::new());
        for (position, (robot, skill)) in robots.iter().zip(&verb.crew).enumerate() {
            conditions.push(at_start(format!("({} {robot})", self.skill(skill))));
            for other in robots[..position].iter().filter(|_| !verb.shares_robots) {
                self.pddl.require(&[":negative-preconditions", ":equality"]);
                conditions.push(at_start(format!("(not (= {other} {robot}))")));
            }
        }
        if let Some(tool) = verb.tool {
            conditions.push(over_all(format!("(has-tool ?r {})", site.tools[tool].label.name)));
        }
        let comment = if verb.stations.is_empty() {
            conditions.push(at_start("(target-at ?x ?p)"));
            match (robots.len(), verb.shares_robots) {
                (1, _) => "A robot works on ?x at its place.",
                (_, false) => "A crew works on ?x at its place.",
                (_, true) => {
                    "Robots work on ?x at its place. One robot may stand for several of the parameters."
                }
            }
            .to_owned()
        } else {
            conditions
                .extend([at_start(format!("({} ?p)", self.stations(verb))), at_start("(station-free ?p)")]);
            effects.extend([at_start("(not (station-free ?p))"), at_end("(station-free ?p)")]);
            "A robot works on ?x at a station, which serves one robot at a time.".to_owned()
        };
        let offers = offers(site, self.symbols, verb, jobs, self.form);
        conditions.extend(self.permissions(verb, &offers, &robots));
        // Without a place or a common duration, nothing else would tell which objects the verb applies to.
        if self.takes_any_time(index)
            || !verb.stations.is_empty()
            || common(&offers, |offer| offer.takes).is_none()
        {
            let predicate = self.symbols.claim(&format!("to-{name}"), "job");
            self.pddl.predicate(&predicate, "?x - target");
            for offer in &offers {
                self.pddl.fact(&predicate, &[offer.object]);
            }
            conditions.push(at_start(format!("({predicate} ?x)")));
        }
        conditions.extend(order::conditions(
            self.pddl,
            site,
            self.symbols,
            (index, jobs),
            &offers,
            self.form,
        ));
        if self.is_general() || offers.iter().any(|offer| offer.earliest.or(offer.deadline).is_some()) {
            let predicate = self.symbols.claim(&format!("may-{name}"), "now");
            self.pddl.predicate(&predicate, "?x - target");
            for offer in &offers {
                self.pddl.window(&predicate, offer.object, offer.earliest, offer.deadline);
            }
            conditions.push(over_all(format!("({predicate} ?x)")));
            self.symbols.windows.insert(index, predicate);
        }
        self.pddl.predicate(&done, "?x - target");
        effects.push(at_end(format!("({done} ?x)")));
        let parameters = format!("{} - robot ?x - target ?p - place", robots.join(" "));
        let duration = self.duration(index, &offers, &robots);
        let work = Action { comment, name: name.clone(), parameters, duration, conditions, effects };
        self.pddl.stationary_action(work, &robots);
    }

    fn carry(&mut self, index: usize, jobs: &[&'a Job]) {
        let (site, verb) = (self.site, &self.site.verbs[index]);
        self.pddl.predicate("item-at", "?x - item ?p - place");
        self.pddl.predicate("carries", "?r - robot ?x - item");
        self.pddl.function("weight", "?x - item");
        self.pddl.function("payload", "?r - robot");
        self.pddl.function("carried-weight", "?r - robot");
        for (robot, kind) in site.team() {
            self.pddl.value("payload", &[&robot.label.name], kind.payload);
            self.pddl.value("carried-weight", &[&robot.label.name], 0.0);
        }
        for object in &site.objects {
            if let Location::Carried { from, weight, .. } = object.location {
                self.pddl.fact("item-at", &[&object.label.name, site.place_name(from)]);
                self.pddl.value("weight", &[&object.label.name], weight);
            }
        }
        let (offers, robots) = (offers(site, self.symbols, verb, jobs, self.form), [String::from("?r")]);
        let fits = "(<= (+ (carried-weight ?r) (weight ?x)) (payload ?r))";
        let mut to_load = vec![at_start("(item-at ?x ?p)"), at_start(fits)];
        let mut to_unload = vec![at_start("(carries ?r ?x)")];
        to_load.extend(self.permissions(verb, &offers, &robots));
        to_load.extend(order::conditions(self.pddl, site, self.symbols, (index, jobs), &offers, self.form));
        if self.is_general() || offers.iter().any(|offer| offer.earliest.is_some()) {
            self.pddl.predicate("may-pick-up", "?x - item");
            for offer in &offers {
                self.pddl.window("may-pick-up", offer.object, offer.earliest, None);
            }
            to_load.push(over_all("(may-pick-up ?x)"));
        }
        let has_deadlines = self.is_general() || offers.iter().any(|offer| offer.deadline.is_some());
        if has_deadlines {
            self.pddl.predicate("may-put-down", "?x - item");
            for offer in &offers {
                self.pddl.window("may-put-down", offer.object, None, offer.deadline);
            }
            to_unload.push(over_all("(may-put-down ?x)"));
        }
        let parameters = String::from("?r - robot ?x - item ?p - place");
        let duration = self.duration(index, &offers, &robots);
        let pick_up = Action {
            comment: "A robot can carry several items, up to its payload.".into(),
            name: "pick-up".into(),
            parameters: parameters.clone(),
            duration: duration.clone(),
            conditions: to_load,
            effects: vec![
                at_start("(not (item-at ?x ?p))"),
                at_start("(increase (carried-weight ?r) (weight ?x))"),
                at_end("(carries ?r ?x)"),
            ],
        };
        let unload = |name: &str, comment: &str, conditions: Vec<String>, position: &str| {
            let effects = vec![
                at_start("(not (carries ?r ?x))"),
                at_end("(decrease (carried-weight ?r) (weight ?x))"),
                at_end(format!("({position} ?x ?p)")),
            ];
            let (parameters, duration) = (parameters.clone(), duration.clone());
            Action { comment: comment.into(), name: name.into(), parameters, duration, conditions, effects }
        };
        self.pddl.stationary_action(pick_up, &robots);
        self.pddl.stationary_action(unload("put-down", "Unload one item.", to_unload, "item-at"), &robots);
        if has_deadlines {
            self.pddl.require(&[":negative-preconditions"]);
            self.pddl.predicate("item-left", "?x - item ?p - place");
            let comment = "Unload an item that is too late. This never delivers it.";
            let name = self.symbols.claim("set-down", "late");
            let set_down = unload(&name, comment, vec![at_start("(carries ?r ?x)")], "item-left");
            self.pddl.stationary_action(set_down, &robots);
        }
        self.pddl.require(&[":conditional-effects"]);
        self.pddl.verbatim_action(if has_deadlines { DROP_TIMED_LOAD } else { DROP_LOAD });
    }

    /// The duration of an action with these robot parameters.
    fn duration(&mut self, index: usize, offers: &[Offer<'_>], seats: &[String]) -> String {
        let verb = &self.site.verbs[index];
        let usual = self.takes_any_time(index).then_some(&verb.takes);
        let (stem, object_type) =
            if verb.is_carry() { ("handling", "item") } else { (verb.label.name.as_str(), "target") };
        let objects = offers.iter().map(|offer| (offer.object, offer.takes)).collect();
        let robots = self.candidates(verb).map(|(_, robot)| robot).collect();
        DurationWriter {
            pddl: &mut *self.pddl,
            symbols: &mut *self.symbols,
            stem,
            object_type,
            objects,
            robots,
            usual,
        }
        .write(seats)
    }

    /// The robots that have one of the verb's skills, with their indices.
    fn candidates(&self, verb: &Verb) -> impl Iterator<Item = (usize, &'a Robot)> + use<'a> {
        let suits =
            |kind: &Kind| verb.is_carry() || verb.crew.iter().any(|skill| kind.skills.contains(skill));
        let kinds = Vec::from_iter(self.site.kinds.iter().map(suits));
        self.site.robots.iter().enumerate().filter(move |(_, robot)| kinds[robot.kind])
    }

    /// The conditions for `by`, if some offer has it.
    fn permissions(&mut self, verb: &Verb, offers: &[Offer<'_>], seats: &[String]) -> Vec<String> {
        if self.is_general() {
            return self.restrictions(verb, offers, seats);
        }
        let shared = common(offers, |offer| offer.by);
        if shared == Some(None) || offers.is_empty() {
            return Vec::new();
        }
        let predicate = self.symbols.claim(&format!("{}-by", verb.label.name), "job");
        let (offers, arity, parameter, argument) = match (shared, verb.is_carry()) {
            (Some(_), _) => (&offers[..1], 1, "", ""),
            (None, true) => (offers, 2, " ?x - item", " ?x"),
            (None, false) => (offers, 2, " ?x - target", " ?x"),
        };
        self.pddl.predicate(&predicate, &format!("?r - robot{parameter}"));
        let anyone = BTreeSet::from_iter(self.candidates(verb).map(|(index, _)| index));
        for offer in offers {
            if self.pddl.is_too_large() {
                break;
            }
            for &robot in offer.by.map_or(&anyone, |crowd| &**crowd) {
                self.pddl.fact(&predicate, &[&self.site.robots[robot].label.name, offer.object][..arity]);
            }
        }
        seats.iter().map(|seat| at_start(format!("({predicate} {seat}{argument})"))).collect()
    }

    /// The conditions for `by`, in a form in which an offer without it needs no facts.
    fn restrictions(&mut self, verb: &Verb, offers: &[Offer<'_>], seats: &[String]) -> Vec<String> {
        let by = self.symbols.claim(&format!("{}-by", verb.label.name), "job");
        let restricted = self.symbols.claim(&format!("{}-restricted", verb.label.name), "job");
        let object = if verb.is_carry() { "?x - item" } else { "?x - target" };
        self.pddl.require(&[":disjunctive-preconditions"]);
        self.pddl.predicate(&by, &format!("?r - robot {object}"));
        self.pddl.predicate(&restricted, object);
        for offer in offers {
            let Some(crowd) = offer.by.filter(|_| !self.pddl.is_too_large()) else { continue };
            self.pddl.fact(&restricted, &[offer.object]);
            for &robot in &**crowd {
                self.pddl.fact(&by, &[&self.site.robots[robot].label.name, offer.object]);
            }
        }
        seats.iter().map(|seat| at_start(format!("(imply ({restricted} ?x) ({by} {seat} ?x))"))).collect()
    }

    fn skill(&mut self, skill: &'a str) -> String {
        if let Some(predicate) = self.skills.get(skill) {
            return predicate.clone();
        }
        let predicate = self.symbols.claim(&format!("can-{}", pddl_name(skill)), "skill");
        self.pddl.predicate(&predicate, "?r - robot");
        for (robot, _) in self.site.team().filter(|(_, kind)| kind.skills.iter().any(|own| own == skill)) {
            self.pddl.fact(&predicate, &[&robot.label.name]);
        }
        self.skills.insert(skill, predicate.clone());
        predicate
    }

    /// Writes the verb's stations, and returns their predicate.
    fn stations(&mut self, verb: &Verb) -> String {
        let predicate = self.symbols.claim(&format!("{}-station", verb.label.name), "at");
        self.pddl.predicate(&predicate, "?p - place");
        self.pddl.predicate("station-free", "?p - place");
        for &place in &verb.stations {
            self.pddl.fact(&predicate, &[self.site.place_name(place)]);
            if self.stations.insert(place) {
                self.pddl.fact("station-free", &[self.site.place_name(place)]);
            }
        }
        predicate
    }
}
