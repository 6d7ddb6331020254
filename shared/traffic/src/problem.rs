//! What the router takes and returns.

pub use lamma_roadmap::{ANY_POSE, Place, Pose, UNLIMITED, Zone};

/// Ticks of any length.
pub type Time = i64;
/// A move of at least one tick. Its `vacates` is from 1 to its `duration`. A cost or energy below 0 counts as 0.
pub type Edge = lamma_roadmap::Edge<Time>;
/// The directed moves of one kind of robot.
pub type Graph = lamma_roadmap::Graph<Time>;
/// The largest duration, [`Robot::ready`] or [`Stop::earliest`]. It keeps sums of times from overflowing.
const LONGEST: Time = 1 << 50;

/// Robots on a shared map, each with its stops in order.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    /// How many robots each place holds: 0 for an obstacle, or up to [`UNLIMITED`].
    pub capacity: Vec<u32>,
    /// Sets of places with a joint capacity. No place is in two zones.
    pub zones: Vec<Zone>,
    /// One graph for each kind of robot, all over the same places.
    pub graphs: Vec<Graph>,
    /// The robots.
    pub robots: Vec<Robot>,
    /// What to minimise.
    pub objective: Objective,
}

/// What to minimise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Objective {
    /// The makespan, then the time spent driving.
    Makespan,
    /// The makespan, then the sum of the times at which robots finish: they rather drive round a slow robot than wait.
    Arrivals,
    /// The sum of the edges' costs, then the makespan.
    Cost,
    /// The sum of the times of all stops, and a little of the time spent driving.
    Service,
}

/// A robot and its work.
#[derive(Clone, Debug, PartialEq)]
pub struct Robot {
    /// An index into [`Problem::graphs`].
    pub graph: usize,
    /// The place it occupies from time 0.
    pub start: Place,
    /// Its pose there.
    pub pose: Pose,
    /// The earliest start of its first step.
    pub ready: Time,
    /// Its stops in order.
    pub stops: Vec<Stop>,
    /// Where it must end; `None` for anywhere.
    pub end: Option<Place>,
    /// The initial charge; infinite without a battery.
    pub charge: f64,
}

/// Work that a robot does at a place.
#[derive(Clone, Debug, PartialEq)]
pub struct Stop {
    /// Where it starts.
    pub place: Place,
    /// Where it ends: usually `place`. Otherwise it carries the robot, as a lift does, and holds both throughout.
    pub exit: Place,
    /// At least 1.
    pub duration: Time,
    /// The earliest start.
    pub earliest: Time,
    /// The latest start, or `Time::MAX`.
    pub latest: Time,
    /// Other robots' stops that end before it starts. With the robots' own orders they form no cycle.
    pub after: Vec<StopId>,
    /// Its start in a schedule that ignores traffic. Of equally urgent stops the earlier gets priority.
    pub planned: Time,
    /// The charge used.
    pub energy: f64,
    /// The charge afterwards, if it recharges the robot.
    pub refill: Option<f64>,
}

/// One stop of one robot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StopId {
    /// An index into [`Problem::robots`].
    pub robot: usize,
    /// An index into [`Robot::stops`].
    pub stop: usize,
}

/// One step of a route. Between steps the robot waits where it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// A move along `edges[from][edge]` of the robot's graph.
    Move {
        /// The origin.
        from: Place,
        /// An index into the origin's edges.
        edge: usize,
        /// When it starts.
        start: Time,
    },
    /// One of the robot's stops.
    Stop {
        /// An index into [`Robot::stops`].
        index: usize,
        /// When it starts.
        start: Time,
    },
}

/// A step that an earlier plan has left to a robot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeptStep {
    /// A move along `edges[from][edge]` of the robot's graph.
    Move {
        /// The origin.
        from: Place,
        /// An index into the origin's edges.
        edge: usize,
    },
    /// The robot's next stop.
    Stop,
    /// Work that is not its next stop any more. The moves that lead there are of no use to it.
    OtherWork,
}

/// A solution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Routes {
    /// Each robot's steps in order.
    pub steps: Vec<Vec<Step>>,
    /// When the last step ends; 0 without steps.
    pub makespan: Time,
}

/// Why there is no solution.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoRoutes {
    /// Even without traffic, a robot lacks the path, the charge or the time for a stop or its end.
    Unreachable {
        /// An index into [`Problem::robots`].
        robot: usize,
    },
    /// No routes were found, though some may exist. A malformed problem also gets this answer.
    GaveUp,
    /// The caller cancelled the search.
    Cancelled,
}

impl Problem {
    /// Whether all indices and times are in range.
    pub(crate) fn is_well_formed(&self) -> bool {
        let is_place = |place: Place| place < self.capacity.len();
        let is_edge = |edge: &Edge| {
            is_place(edge.to) && edge.duration <= LONGEST && (1..=edge.duration).contains(&edge.vacates)
        };
        let is_graph = |graph: &Graph| {
            graph.edges.len() <= self.capacity.len() && graph.edges.iter().flatten().all(is_edge)
        };
        let exists = |id: &StopId| self.robots.get(id.robot).is_some_and(|robot| id.stop < robot.stops.len());
        let is_stop = |stop: &Stop| {
            is_place(stop.place)
                && is_place(stop.exit)
                && (1..=LONGEST).contains(&stop.duration)
                && stop.earliest <= LONGEST
                && stop.after.iter().all(exists)
        };
        let is_robot = |robot: &Robot| {
            robot.graph < self.graphs.len()
                && is_place(robot.start)
                && robot.end.is_none_or(is_place)
                && robot.ready <= LONGEST
                && robot.stops.iter().all(is_stop)
        };
        self.zones.iter().flat_map(|zone| &zone.places).all(|&place| is_place(place))
            && self.graphs.iter().all(is_graph)
            && self.robots.iter().all(is_robot)
    }
}
