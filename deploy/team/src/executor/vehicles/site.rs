//! A world as vehicles know it. The launcher writes it into the run's folder, so that a robot needs no world's files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use lamma_vda5050::{Action, Belief, Drive, Node, Reading, Refill, StepKind, Vehicle, Work};
use lamma_world::{LayoutAction, LayoutEdge};
use serde::{Deserialize, Serialize};

/// Names in keys are in lower case.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Site {
    pub(super) places: BTreeMap<String, Place>,
    /// The map of the places that name none.
    pub(super) map: Option<String>,
    /// That of the places that state none.
    pub(super) tolerance: f64,
    /// For each kind of robot: its moves, as `FROM TO`.
    pub(super) graphs: Vec<BTreeSet<String>>,
    /// The places that hold several robots.
    #[serde(default)]
    pub(super) shared: BTreeSet<String>,
    /// The predicates that say that a robot carries something.
    pub(super) carrying: BTreeSet<String>,
    /// By `FROM TO` or `FROM TO TYPE`.
    pub(super) lanes: BTreeMap<String, LayoutEdge>,
    /// By `ACTION`, `ACTION PLACE` or `ACTION PLACE TYPE`.
    pub(super) actions: BTreeMap<String, LayoutAction>,
    pub(super) robots: BTreeMap<String, Robot>,
    /// The nodes and lanes, which all vehicles of a process share.
    #[serde(skip)]
    pub(super) floor: OnceLock<(Arc<[Node]>, Arc<[[usize; 2]]>)>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Place {
    pub node: Node,
    /// The predicate that says that a robot is here.
    pub predicate: String,
    pub is_robot_first: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Robot {
    /// As in `[vehicles]`.
    pub vehicle: Option<String>,
    /// Where the problem says that it is.
    pub start: Option<String>,
    /// Its type.
    pub kind: Option<String>,
    /// The index of its moves in [`Site::graphs`].
    pub graph: Option<usize>,
    pub battery: Option<Gauge>,
    pub skills: BTreeMap<String, Skill>,
}

/// The function that stands for a robot's battery.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Gauge {
    /// Its name and arguments, with an empty one for the robot.
    pub term: Vec<String>,
    /// Its values at 0 and at 100 %.
    pub empty: f64,
    pub full: f64,
}

/// What an action is to a vehicle.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Skill {
    Move {
        from: Argument,
        to: Argument,
        #[serde(default)]
        openings: Vec<Opening>,
    },
    Work {
        at: Option<Argument>,
        action_type: String,
        refill: Refill,
        load_change: i64,
    },
}

/// A fact that only equipment adds, and that a move uses up: a door that closes behind the vehicle.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Opening {
    pub predicate: String,
    pub args: Vec<Argument>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Argument {
    /// Counted without the robot.
    Position(usize),
    Constant(String),
}

impl Argument {
    fn object<'a>(&'a self, args: &'a [String]) -> Option<&'a str> {
        match self {
            Argument::Position(at) => args.get(*at).map(String::as_str),
            Argument::Constant(object) => Some(object),
        }
    }
}

impl Site {
    pub(crate) fn file(folder: &Path) -> PathBuf {
        folder.join("robots").join("vehicles.json")
    }

    pub fn read(folder: &Path) -> Result<Site, String> {
        let path = Site::file(folder);
        let unusable = |error: &dyn std::error::Error| format!("cannot read {}: {error}", path.display());
        let bytes = std::fs::read(&path).map_err(|error| unusable(&error))?;
        serde_json::from_slice(&bytes).map_err(|error| unusable(&error))
    }

    pub(crate) fn vehicle(&self, robot: &str) -> Vehicle {
        let name = self.robot(robot).and_then(|robot| robot.vehicle.as_deref()).unwrap_or(robot);
        let (manufacturer, serial) =
            name.split_once('/').map_or((None, name), |(maker, it)| (Some(maker), it));
        let (nodes, lanes) = self.floor.get_or_init(|| {
            let indices = BTreeMap::from_iter(self.places.keys().map(String::as_str).zip(0..));
            let ends = |lane: &String| {
                let (from, to) = lane.split_once(' ')?;
                Some([*indices.get(from)?, *indices.get(to)?])
            };
            let nodes = self.places.values().map(|place| place.node.clone());
            (nodes.collect(), self.graphs.iter().flatten().filter_map(ends).collect())
        });
        let manufacturer = manufacturer.map(String::from);
        let can_charge = self.can_charge(robot);
        Vehicle {
            manufacturer,
            serial: serial.into(),
            nodes: nodes.clone(),
            lanes: lanes.clone(),
            can_charge,
        }
    }

    fn can_charge(&self, robot: &str) -> bool {
        let is_charge =
            |skill: &Skill| matches!(skill, Skill::Work { action_type, .. } if action_type == Action::CHARGE);
        self.skills(robot).any(is_charge) || self.actions.values().any(|it| it.action_type == Action::CHARGE)
    }

    /// A robot's skills. One that was added to a standing team may have those of any declared robot.
    fn skills(&self, robot: &str) -> impl Iterator<Item = &Skill> {
        let is_added = self.robot(robot).is_none();
        let alike = self.robots.iter().filter(move |(name, _)| is_added || name.eq_ignore_ascii_case(robot));
        alike.flat_map(|(_, robot)| robot.skills.values())
    }

    pub fn start(&self, robot: &str) -> Option<&str> {
        self.robot(robot)?.start.as_deref()
    }

    fn robot(&self, name: &str) -> Option<&Robot> {
        self.robots.get(&name.to_lowercase())
    }

    /// Something of a robot. One that was added to a standing team has what the declared ones agree on.
    fn own<'a, T: PartialEq>(
        &'a self,
        name: &str,
        part: impl Fn(&'a Robot) -> Option<&'a T>,
    ) -> Option<&'a T> {
        if let Some(robot) = self.robot(name) {
            return part(robot);
        }
        let mut all = self.robots.values().filter_map(part);
        let first = all.next()?;
        all.all(|other| other == first).then_some(first)
    }

    /// A place that was added to a standing team goes by its name.
    fn node(&self, place: &str) -> Node {
        let key = place.to_lowercase();
        let known = self.places.get(&key).map(|place| place.node.clone());
        let (map, tolerance) = (self.map.clone(), self.tolerance);
        known.unwrap_or_else(|| Node { id: place.into(), place: key, map, position: None, tolerance })
    }

    /// A table's entry for the robot's type, or else that for all robots.
    fn entry<'a, T>(&self, table: &'a BTreeMap<String, T>, robot: &str, key: &str) -> Option<&'a T> {
        let kind = self.own(robot, |robot| robot.kind.as_ref());
        kind.and_then(|kind| table.get(&format!("{key} {kind}"))).or(table.get(key))
    }

    /// The entry of `[layout.actions]` for an action at a place.
    fn listed_action(&self, robot: &str, action: &str, place: Option<&Node>) -> Option<Action> {
        let here =
            place.and_then(|node| self.entry(&self.actions, robot, &format!("{action} {}", node.place)));
        let LayoutAction { action_type, parameters, blocking } = here.or(self.actions.get(action))?.clone();
        Some(Action { action_type, parameters, blocking: blocking.map(|it| it.to_uppercase()) })
    }

    /// `None` if it cannot be told what the action means for this robot.
    pub(super) fn step_kind(&self, robot: &str, action: &str, args: &[String]) -> Option<StepKind> {
        let action = action.to_lowercase();
        let node = |argument: &Argument| argument.object(args).map(|place| self.node(place));
        Some(match self.own(robot, |robot| robot.skills.get(&action))? {
            Skill::Move { from, to, openings } => {
                let (from, to) = (node(from)?, node(to)?);
                let moves = self.own(robot, |robot| robot.graph.as_ref()).and_then(|at| self.graphs.get(*at));
                let is_two_way =
                    moves.is_some_and(|moves| moves.contains(&format!("{} {}", to.place, from.place)));
                let may_return = is_two_way && from.map == to.map && openings.is_empty();
                StepKind::Drive(Drive {
                    action: self.listed_action(robot, &action, Some(&from)),
                    way_back: may_return.then(|| Box::new(self.drive(robot, to.clone(), from.clone()))),
                    ..self.drive(robot, from, to)
                })
            }
            Skill::Work { at, action_type, refill, load_change } => {
                let at = at.as_ref().and_then(node);
                let unlisted = || Action {
                    action_type: action_type.clone(),
                    parameters: BTreeMap::new(),
                    blocking: None,
                };
                let action = self.listed_action(robot, &action, at.as_ref()).unwrap_or_else(unlisted);
                StepKind::Work(Work { at, action, refill: *refill, load_change: *load_change })
            }
        })
    }

    /// What to observe if this step fails. The vehicle may have passed its doors, so none of them is known to be open.
    pub(super) fn closings(&self, robot: &str, action: &str, args: &[String]) -> Vec<String> {
        let skill = self.own(robot, |robot| robot.skills.get(&action.to_lowercase()));
        let Some(Skill::Move { openings, .. }) = skill else { return Vec::new() };
        let closing = |opening: &Opening| {
            let objects = opening.args.iter().map(|argument| argument.object(args));
            let words: Option<Vec<_>> =
                [Some(opening.predicate.as_str())].into_iter().chain(objects).collect();
            Some(format!("(not ({}))", words?.join(" ")))
        };
        openings.iter().filter_map(closing).collect()
    }

    fn drive(&self, robot: &str, from: Node, to: Node) -> Drive {
        let lane = self.entry(&self.lanes, robot, &format!("{} {}", from.place, to.place));
        Drive {
            edge: lane.map_or_else(|| format!("{}-{}", from.id, to.id), |lane| lane.id.clone()),
            loaded_edge: lane.and_then(|lane| lane.loaded_id.clone()),
            max_speed: lane.and_then(|lane| lane.max_speed),
            action: None,
            way_back: None,
            from,
            to,
        }
    }

    /// The predicates of the facts from which [`Site::belief`] is made.
    pub(crate) fn watched_predicates(&self) -> Vec<String> {
        let positions = self.places.values().map(|place| &place.predicate);
        BTreeSet::from_iter(positions.chain(&self.carrying)).into_iter().cloned().collect()
    }

    /// What facts about a robot, and about the others, say to its vehicle.
    pub(super) fn belief(
        &self,
        robot: &str,
        steps: Vec<String>,
        own: &[String],
        others: &[String],
    ) -> Belief {
        let mut belief = Belief { steps, ..Belief::default() };
        let mut loads = 0;
        for (facts, is_own) in [(own, true), (others, false)] {
            for fact in facts {
                let fact = fact.to_lowercase();
                let words = Vec::from_iter(fact.trim_matches(['(', ')']).split_whitespace());
                let Some((predicate, args)) = words.split_first() else { continue };
                if self.carrying.contains(*predicate) {
                    loads += i64::from(is_own);
                } else if let Some(place) = self.place_in(predicate, args) {
                    if is_own { &mut belief.places } else { &mut belief.occupied }.push(place.to_owned());
                }
            }
        }
        belief.occupied.retain(|place| !self.shared.contains(place));
        let handles_loads = self
            .skills(robot)
            .any(|skill| matches!(skill, Skill::Work { load_change, .. } if *load_change != 0));
        belief.loads = (handles_loads && !self.carrying.is_empty()).then_some(loads);
        belief
    }

    /// The place among the arguments of a fact that says where a robot is.
    fn place_in<'a>(&self, predicate: &str, args: &[&'a str]) -> Option<&'a str> {
        let like = self.places.values().find(|place| place.predicate.eq_ignore_ascii_case(predicate))?;
        args.get(usize::from(like.is_robot_first)).copied()
    }

    /// The entries of `[layout.lanes]` that no robot's move has.
    pub(crate) fn unused_lanes(&self) -> Vec<&str> {
        let is_known = self.graphs.iter().any(|moves| !moves.is_empty());
        let is_unused = |key: &&String| {
            let lane = Vec::from_iter(key.split(' ').take(2)).join(" ");
            is_known && !self.graphs.iter().any(|moves| moves.contains(&lane))
        };
        self.lanes.keys().filter(is_unused).map(String::as_str).collect()
    }

    /// A reading in PDDL.
    pub(super) fn observations(&self, robot: &str, reading: &Reading) -> Vec<String> {
        let place = reading.place.as_ref().and_then(|place| self.whereabouts(robot, place));
        let gauge = self.own(robot, |robot| robot.battery.as_ref());
        let battery = gauge.zip(reading.battery).map(|(Gauge { term, empty, full }, percent)| {
            let term = Vec::from_iter(term.iter().map(|word| if word.is_empty() { robot } else { word }));
            let value = empty + (full - empty) * percent.clamp(0.0, 100.0).round() / 100.0;
            format!("(= ({}) {value})", term.join(" "))
        });
        place.into_iter().chain(battery).collect()
    }

    fn whereabouts(&self, robot: &str, place: &str) -> Option<String> {
        let Place { predicate, is_robot_first, .. } =
            self.places.get(place).or(self.places.values().next())?;
        Some(match is_robot_first {
            true => format!("({predicate} {robot} {place})"),
            false => format!("({predicate} {place} {robot})"),
        })
    }
}
