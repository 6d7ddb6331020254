//! The input of a vehicle's master control: commands, steps, and what the world state says about the robot.
//! `lamma-team` translates PDDL steps into these nodes, edges and actions.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Which vehicle is meant, and where it can be.
#[derive(Clone, Debug)]
pub struct Vehicle {
    /// Without one, the serial number must be unique on the broker.
    pub manufacturer: Option<String>,
    /// Its letter case does not matter.
    pub serial: String,
    /// The site's nodes.
    pub nodes: Arc<[Node]>,
    /// The site's lanes, as indices of their nodes.
    pub lanes: Arc<[[usize; 2]]>,
    /// Whether any step that it can be given is a charge.
    pub can_charge: bool,
}

/// A place as vehicles know it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Node {
    /// Its name in reports.
    pub place: String,
    /// Its name in orders.
    pub id: String,
    /// Without one, it is on the map that the vehicle is on.
    pub map: Option<String>,
    /// In metres.
    pub position: Option<[f64; 2]>,
    /// The distance within which a vehicle counts as standing at the node, in metres.
    pub tolerance: f64,
}

impl Node {
    /// The tolerance, where the world states none.
    pub const TOLERANCE: f64 = 0.5;
}

/// An action of the standard or of the manufacturer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Action {
    /// Its `actionType`.
    pub action_type: String,
    /// Its `actionParameters`.
    pub parameters: BTreeMap<String, Value>,
    /// Its `blockingType` on an edge, if not `HARD`.
    pub blocking: Option<String>,
}

impl Action {
    /// Takes a load.
    pub const PICK: &str = "pick";
    /// Puts a load down.
    pub const DROP: &str = "drop";
    /// A step with this action lasts until the battery is charged.
    pub const CHARGE: &str = "startCharging";

    pub(crate) fn handles_load(&self) -> bool {
        matches!(self.action_type.as_str(), Action::PICK | Action::DROP)
    }
}

/// A move along one edge.
#[derive(Clone, Debug, PartialEq)]
pub struct Drive {
    /// The origin.
    pub from: Node,
    /// The target.
    pub to: Node,
    /// The edge's id.
    pub edge: String,
    /// The id of the parallel edge that a vehicle with a load takes instead.
    pub loaded_edge: Option<String>,
    /// In metres a second.
    pub max_speed: Option<f64>,
    /// What the vehicle does on the edge.
    pub action: Option<Action>,
    /// The move in the other direction, if the vehicle may make it.
    pub way_back: Option<Box<Drive>>,
}

/// An action for which the vehicle stands still.
#[derive(Clone, Debug, PartialEq)]
pub struct Work {
    /// Without a node, it is done wherever the vehicle stands.
    pub at: Option<Node>,
    /// What is done.
    pub action: Action,
    /// Only [`Action::CHARGE`] has use for it.
    pub refill: Refill,
    /// How many more loads the vehicle has afterwards.
    pub load_change: i64,
}

/// The battery's level after charging, in percent: a constant plus a factor of the level before.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Refill {
    /// In percent.
    pub constant: f64,
    /// The factor on the level before charging.
    pub factor: f64,
}

impl Refill {
    /// To 100 %.
    pub const FULL: Refill = Refill { constant: 100.0, factor: 0.0 };

    pub(crate) fn target(self, level: f64) -> f64 {
        (self.constant + self.factor * level).min(100.0)
    }
}

/// The content of a step.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "a vehicle has a few steps at a time")]
pub enum StepKind {
    /// A move.
    Drive(Drive),
    /// Anything else.
    Work(Work),
}

impl StepKind {
    /// Where the vehicle must be when it begins, and where it is when it ends.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.origin().into_iter().chain(self.drive().map(|drive| &drive.to))
    }

    pub(crate) fn drive(&self) -> Option<&Drive> {
        match self {
            StepKind::Drive(drive) => Some(drive),
            StepKind::Work(_) => None,
        }
    }

    pub(crate) fn is_charge(&self) -> bool {
        matches!(self, StepKind::Work(work) if work.action.action_type == Action::CHARGE)
    }

    pub(crate) fn load_change(&self) -> i64 {
        match self {
            StepKind::Drive(_) => 0,
            StepKind::Work(work) => work.load_change,
        }
    }

    /// Where the vehicle must be when it begins.
    pub(crate) fn origin(&self) -> Option<&Node> {
        match self {
            StepKind::Drive(drive) => Some(&drive.from),
            StepKind::Work(work) => work.at.as_ref(),
        }
    }
}

/// One attempt at a move or at other work.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// Never used twice. The ids of orders and actions are made of it.
    pub id: String,
    /// The open move that must succeed first. Nothing follows work that is still open.
    pub after: Option<String>,
    /// What is to be done.
    pub kind: StepKind,
}

/// What the world state says about the vehicle's robot.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Belief {
    /// The ids of its open steps.
    pub steps: Vec<String>,
    /// Where the robot was before its open steps, and where it has been observed since.
    pub places: Vec<String>,
    /// How many loads the robot had before its open steps. `None` in a world without loads.
    pub loads: Option<i64>,
    /// Where other robots are. It is needed only while a step is asked to stop, or the vehicle is off duty.
    pub occupied: Vec<String>,
}

/// The requests of `docs/executors.md`.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// The world state has changed. It comes before the steps that it lists.
    World(Belief),
    /// Carry out this step.
    Start(Step),
    /// Report what became of this step, and do not start it.
    Recover(Step),
    /// End the step with this id early, if that is possible.
    Stop(String),
    /// Pause the vehicle where it is, with its order. Each one is answered with [`Report::Held`](crate::Report::Held).
    Hold,
    /// End the hold. A pause by others stays.
    Proceed,
}
