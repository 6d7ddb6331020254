//! A world as vehicles know it. The launcher writes it into the run's folder, so that a robot needs no world's files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lamma_vda5050::{Action, Drive, Node, Reading, Refill, StepKind, Vehicle, Work};
use lamma_world::internal::{LayoutAction, LayoutEdge};
use serde::{Deserialize, Serialize};

/// Names in keys are in lower case.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Site {
    pub(super) places: BTreeMap<String, Place>,
    /// The map of the places that name none.
    pub(super) map: Option<String>,
    /// By `FROM TO`.
    pub(super) lanes: BTreeMap<String, LayoutEdge>,
    /// By `ACTION` or `ACTION PLACE`.
    pub(super) actions: BTreeMap<String, LayoutAction>,
    pub(super) robots: BTreeMap<String, Robot>,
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
    Move { from: Argument, to: Argument },
    Work { at: Option<Argument>, action_type: String, refill: Refill },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Argument {
    /// Counted without the robot.
    Position(usize),
    Constant(String),
}

impl Site {
    pub fn file(folder: &Path) -> PathBuf {
        folder.join("robots").join("vehicles.json")
    }

    pub fn read(folder: &Path) -> Result<Site, String> {
        let path = Site::file(folder);
        let unusable = |error: &dyn std::error::Error| format!("cannot read {}: {error}", path.display());
        let bytes = std::fs::read(&path).map_err(|error| unusable(&error))?;
        serde_json::from_slice(&bytes).map_err(|error| unusable(&error))
    }

    pub fn nodes(&self) -> Arc<[Node]> {
        self.places.values().map(|place| place.node.clone()).collect()
    }

    pub fn vehicle(&self, robot: &str, nodes: Arc<[Node]>) -> Vehicle {
        let name = self.robot(robot).and_then(|robot| robot.vehicle.as_deref()).unwrap_or(robot);
        match name.split_once('/') {
            Some((maker, serial)) => {
                Vehicle { manufacturer: Some(maker.into()), serial: serial.into(), nodes }
            }
            None => Vehicle { manufacturer: None, serial: name.into(), nodes },
        }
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
        known.unwrap_or_else(|| Node { id: place.into(), place: key, map: self.map.clone(), position: None })
    }

    /// The entry of `[layout.actions]` for an action at a place.
    fn listed_action(&self, action: &str, place: Option<&Node>) -> Option<Action> {
        let here = place.and_then(|node| self.actions.get(&format!("{action} {}", node.place)));
        let LayoutAction { action_type, parameters } = here.or(self.actions.get(action))?.clone();
        Some(Action { action_type, parameters })
    }

    /// `None` if it cannot be told what the action means for this robot.
    pub(super) fn step_kind(&self, robot: &str, action: &str, args: &[String]) -> Option<StepKind> {
        let action = action.to_lowercase();
        let node = |argument: &Argument| match argument {
            Argument::Position(at) => args.get(*at).map(|place| self.node(place)),
            Argument::Constant(place) => Some(self.node(place)),
        };
        Some(match self.own(robot, |robot| robot.skills.get(&action))? {
            Skill::Move { from, to } => {
                let (from, to) = (node(from)?, node(to)?);
                let lane = self.lanes.get(&format!("{} {}", from.place, to.place));
                StepKind::Drive(Drive {
                    edge: lane.map_or_else(|| format!("{}-{}", from.id, to.id), |lane| lane.id.clone()),
                    loaded_edge: lane.and_then(|lane| lane.loaded_id.clone()),
                    max_speed: lane.and_then(|lane| lane.max_speed),
                    action: self.listed_action(&action, Some(&from)),
                    from,
                    to,
                })
            }
            Skill::Work { at, action_type, refill } => {
                let at = at.as_ref().and_then(node);
                let unlisted = || Action { action_type: action_type.clone(), parameters: BTreeMap::new() };
                let action = self.listed_action(&action, at.as_ref()).unwrap_or_else(unlisted);
                StepKind::Work(Work { at, action, refill: *refill })
            }
        })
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
