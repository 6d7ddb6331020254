//! The `map` event: what a picture of the run needs of its world, and cannot learn from the steps.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// Described in `docs/record.md`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MapEntry {
    /// A place of several objects, such as a column and a row, has spaces in its name.
    pub places: Vec<String>,
    /// For each place, from `[positions]`.
    pub positions: Vec<Option<[f64; 2]>>,
    /// From a place to a place, and the travel time.
    pub lanes: Vec<(usize, usize, f64)>,
    /// Whether robots drive straight between all places. `lanes` may then have only the shortest.
    pub direct: bool,
    /// The predicates that say where a robot is, with the index of the robot's argument.
    pub robot_at: BTreeMap<String, usize>,
    /// The actions that move their robot.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub moves: BTreeSet<String>,
    /// The other predicates that may say where an object is or who carries it.
    pub object_at: Vec<String>,
    /// For those of them that say who carries a load, the index of the load's argument.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub load_at: BTreeMap<String, usize>,
    /// The robot of each gripper that such facts name in its place.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub grippers: BTreeMap<String, String>,
    /// Whether a carried load keeps a place, which follows its robot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub loads_ride: bool,
    /// The initial facts of both kinds; the `world` event may be cut short.
    pub facts: Vec<String>,
    /// The functions of a robot that its steps use up.
    pub batteries: Vec<String>,
    /// The predicates and functions that steps take and give back.
    pub resources: Vec<String>,
    /// The places of each level, if there are several.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub levels: BTreeMap<String, BTreeSet<usize>>,
    /// The places of each sort, such as `station` and `charger`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub place_marks: BTreeMap<String, BTreeSet<usize>>,
    /// The ends of the lanes with a `door`, and of the rides in a `lift`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub lane_marks: BTreeMap<String, BTreeSet<(usize, usize)>>,
    /// The same ends, by the name of each door and lift.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub equipment: BTreeMap<String, BTreeSet<(usize, usize)>>,
    /// The robots of each type, if there are several.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub robot_types: BTreeMap<String, Vec<String>>,
    /// The world's `time_unit`, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_unit_s: Option<f64>,
    /// The moves that follow no lane, such as flights, in a world whose other moves do. `lanes` leaves them out.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub straight_moves: BTreeSet<String>,
    /// The ends of the lanes of each move, if different robots have different lanes.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub move_lanes: BTreeMap<String, BTreeSet<(usize, usize)>>,
    /// The place of each object that is worked on and never moves.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub targets: BTreeMap<String, usize>,
    /// The predicates that give a robot's tool, each with the tools that racks offer.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tools: BTreeMap<String, BTreeSet<String>>,
}
