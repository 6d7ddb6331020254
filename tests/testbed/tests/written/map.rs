//! A delivery world on any lanes, which a scenario changes before it starts the team.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::{Applied, Entry};
use lamma_testbed::rng::Rng;
use lamma_testbed::{Execution, Setup};

use crate::operator::Team;
use crate::pddl::{Action, action, both_ways, numbered};

const PREDICATES: &str = "(robot-at ?r - robot ?p - place) (tote-at ?t - tote ?p - place) (carries ?r - robot ?t - tote)
    (lane ?a ?b - place) (free ?p - place) (empty ?r - robot) (doorway ?d - door ?a ?b - place) (open ?d - door)
    (shaft ?l - lift ?a ?b - place) (lift-at ?l - lift ?p - place) (on-shelf ?t - tote ?p - place)
    (mounted ?r - robot ?p - place) (wrapper ?p - place) (wrapped ?t - tote) (hatch ?a ?b - place)
    (on-cart ?t - tote ?p - place) (posts ?a ?b ?c - place) (passable ?a ?b - place) (sound ?t - tote)";

pub type Lane = (String, String);

pub fn lane(a: &str, b: &str) -> Lane {
    (a.into(), b.into())
}

/// Three rows and three columns of corridors, from p0-0 to p6-4.
pub fn grid() -> Vec<Lane> {
    let rows = (0..6).flat_map(|x| [0, 2, 4].map(|y| (format!("p{x}-{y}"), format!("p{}-{y}", x + 1))));
    let columns = (0..4).flat_map(|y| [0, 3, 6].map(|x| (format!("p{x}-{y}"), format!("p{x}-{}", y + 1))));
    rows.chain(columns).collect()
}

pub fn corridor(prefix: &str, places: usize) -> Vec<Lane> {
    (1..places).map(|n| (format!("{prefix}{}", n - 1), format!("{prefix}{n}"))).collect()
}

pub fn movement(name: &str, further: &str, duration: u32) -> Action {
    action(name, &format!("?r - carrier {further} ?a ?b - place"), duration).moves()
}

pub fn handling(name: &str, duration: u32) -> Action {
    action(name, "?r - carrier ?t - tote ?p - place", duration).keeps("(robot-at ?r ?p)")
}

pub fn wrap(duration: u32) -> String {
    handling("wrap", duration).needs("(wrapper ?p)").keeps("(carries ?r ?t)").gives("(wrapped ?t)")
}

pub fn names(step: &Applied, object: &str) -> bool {
    step.args.iter().any(|arg| arg == object)
}

pub fn of_action<'a>(team: &'a Team, action: &str) -> Vec<&'a Applied> {
    team.applied().filter(|step| step.action == action).collect()
}

pub struct Map {
    pub lanes: Vec<Lane>,
    pub places: Vec<String>,
    /// Of r0, r1 and so on.
    pub starts: Vec<String>,
    /// The origins and destinations of t0, t1 and so on, of which the first `facts` and the `goals` speak.
    pub trips: Vec<Lane>,
    pub actions: String,
    pub objects: String,
    pub facts: Vec<String>,
    pub goals: Vec<String>,
    pub constraint: Option<String>,
    pub settings: &'static str,
    pub execution: Execution,
    /// Applied to the domain, the problem and the goals.
    pub rewrite: fn(&str) -> String,
    pub seed: u64,
}

impl Map {
    pub fn new(lanes: Vec<Lane>, robots: usize, orders: usize) -> Map {
        let places = Vec::from_iter(BTreeSet::from_iter(lanes.iter().cloned().flat_map(|(a, b)| [a, b])));
        let mut rng = Rng::new(1);
        let mut sample = |count: usize| {
            let mut left = places.clone();
            Vec::from_iter((0..count).map(|_| left.remove(rng.range(0, left.len() as u64) as usize)))
        };
        let starts = sample(robots);
        let trips = Vec::from_iter((0..orders).map(|_| sample(2)).map(|ends| lane(&ends[0], &ends[1])));
        let actions = [
            movement("drive", "", 1).needs("(lane ?a ?b)").gives(""),
            handling("pick-up", 1).takes("(tote-at ?t ?p) (empty ?r)").gives("(carries ?r ?t)"),
            handling("put-down", 1).takes("(carries ?r ?t)").gives("(tote-at ?t ?p) (empty ?r)"),
        ];
        Map {
            actions: actions.concat(),
            objects: numbered(0..orders, " t# - tote").concat(),
            facts: (0..orders).map(|n| format!("(tote-at t{n} {})", trips[n].0)).collect(),
            goals: (0..orders).map(|n| format!("(tote-at t{n} {})", trips[n].1)).collect(),
            lanes,
            places,
            starts,
            trips,
            constraint: None,
            settings: "",
            execution: Execution::Simulated,
            rewrite: str::to_owned,
            seed: 0,
        }
    }

    /// Puts another kind of way in the place of a lane.
    pub fn replace_lane(&mut self, prefix: &str, a: &str, b: &str) {
        self.lanes.retain(|other| *other != lane(a, b));
        self.facts.push(both_ways(prefix, a, b));
    }

    pub fn robot_places(&self) -> BTreeMap<String, String> {
        numbered(0..self.starts.len(), "r#").into_iter().zip(self.starts.clone()).collect()
    }

    pub fn up(&self) -> Team {
        let robots = numbered(0..self.starts.len(), "r# ").concat();
        let objects = format!("{} {} - place {robots} - carrier", self.objects, self.places.join(" "));
        let mut facts = self.facts.concat();
        facts.extend(self.lanes.iter().map(|(a, b)| both_ways("lane", a, b)));
        facts.extend(
            self.robot_places().iter().map(|(it, place)| format!("(robot-at {it} {place}) (empty {it})")),
        );
        facts.extend(
            self.places.iter().filter(|it| !self.starts.contains(it)).map(|it| format!("(free {it})")),
        );
        let domain = format!(
            "(define (domain site) (:requirements :typing :durative-actions)
             (:types robot tote place door lift - object carrier arm - robot) (:predicates {PREDICATES}) {})",
            self.actions
        );
        let rest = self
            .constraint
            .as_ref()
            .map(|it| format!("(:goal (and)) (:constraints {it})"))
            .unwrap_or_default();
        let problem =
            format!("(define (problem p) (:domain site) (:objects {objects}) (:init {facts}) {rest})");
        let settings = format!("agent_types = [\"robot\"]\n{}", self.settings);
        let setup = Setup::of_texts(&(self.rewrite)(&domain), &(self.rewrite)(&problem), &settings);
        Team::up(Setup { execution: self.execution, seed: self.seed, ..setup })
    }

    /// Has the team reach all goals without a round, and without a refused step.
    #[track_caller]
    pub fn serve(&self, mut team: Team) -> Team {
        let missions = team.at_once(self.goals.iter().map(|goal| (self.rewrite)(goal)));
        team.done(&missions);
        team.assert_no_round();
        // A robot may still be making way when the last mission ends, and with it the epoch.
        let is_refusal =
            |entry: &&Entry| matches!(entry, Entry::Refused(step) if step.cause != "stale_epoch");
        assert_eq!(team.entries().find(is_refusal), None);
        team
    }
}
