//! The user's own allocator and planners, as far as the coordinator knows them.

use crate::jobs::Cause;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The commands of `--allocator command:…` and `--planner`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OwnMethods {
    /// The allocator's command.
    pub allocator: Option<String>,
    /// The values of `--planner`.
    pub planners: Vec<String>,
    /// The directory in which they were given.
    pub directory: String,
}

impl OwnMethods {
    /// Whether all methods are the built-in ones.
    pub fn is_empty(&self) -> bool {
        self.allocator.is_none() && self.planners.is_empty()
    }

    /// The value of `--allocator`, which is also its name in a result.
    pub fn allocator_name(&self) -> Option<String> {
        self.allocator.as_ref().map(|command| format!("command:{command}"))
    }

    /// Each as an option of the command line, for tables and results.
    pub fn as_options(&self) -> Vec<String> {
        let allocator = self.allocator_name().map(|name| format!("--allocator {name}"));
        allocator.into_iter().chain(self.planners.iter().map(|value| format!("--planner {value}"))).collect()
    }
}

/// A job that an [`OwnAllocator`] is to assign.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct OpenJob {
    /// Unique among the jobs of one request.
    pub id: String,
    /// What people call it.
    #[serde(skip)]
    pub name: String,
    /// What shall hold, in PDDL.
    pub goal: Vec<String>,
    /// By robot: the time from now until it would be done, with the wait for its running step. There is at least one.
    pub bids: BTreeMap<String, f64>,
    /// The logical time since which the team has known of it.
    pub arrived: f64,
    /// Whether its load is on board, so that it can be neither deferred nor declined.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub carried: bool,
    /// The ids of the jobs that must be done before it. Its bids assume that they are.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub after: Vec<String>,
    /// For a job that takes a crew: the robots that can fill each seat. `bids` has those of the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub seats: Vec<Vec<String>>,
    /// Only an optional job has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reward: Option<f64>,
    /// These are known only in a world with a recognised map.
    #[serde(flatten)]
    pub details: Option<JobDetails>,
}

/// Where and when a job is done, by the robot that needs least time for it.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct JobDetails {
    /// Where it begins.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Where it ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// The time from its begin to its end, with the way between.
    pub work: f64,
    /// The earliest and the latest logical time of its begin.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub window: Option<(f64, Option<f64>)>,
}

/// A robot that can be given jobs.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct OfferedRobot {
    /// As in the bids.
    pub name: String,
    /// Its place on the map.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<String>,
    /// The logical time at which its running step ends, and it is at that place.
    pub free_at: f64,
}

/// What an [`OwnAllocator`] is asked.
#[derive(Clone, Debug, Default, Serialize)]
pub struct AllocatorRequest {
    /// What has happened since the last plan, such as "robot1 was lost at time 3".
    pub why: String,
    /// The logical time at which the plan starts.
    pub time: f64,
    /// All that are available.
    pub robots: Vec<OfferedRobot>,
    /// Each needs a decision.
    pub jobs: Vec<OpenJob>,
    /// Whether jobs may be deferred and declined.
    #[serde(skip)]
    pub may_withhold: bool,
}

/// What an [`OwnAllocator`] answers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Assignment {
    /// For each job: its robots, each with the job's position in that robot's list, or why it has none. They are one that
    /// has a bid for it, or one for each seat in the order of the seats.
    pub jobs: Vec<Result<Vec<(String, usize)>, Withheld>>,
    /// Whether each robot has to start its jobs in the order of its list.
    pub is_ordered: bool,
}

/// Why an [`OwnAllocator`] gives a job to no robot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Withheld {
    /// It is offered again at the next arrival or fault, or when a robot has finished its list.
    Deferred,
    /// It is not offered again.
    Declined,
}

impl Withheld {
    pub(crate) fn cause(self) -> Cause {
        match self {
            Withheld::Deferred => Cause::Deferred,
            Withheld::Declined => Cause::Declined,
        }
    }
}

/// Travel times by origin and then by target. `None` where there is no way.
pub type TimeMatrix = Vec<Vec<Option<f64>>>;

/// Gives a robot's travel times between some places. The error is a name that the map lacks.
pub type TravelTimes<'a> = dyn FnMut(&str, &[String]) -> Result<TimeMatrix, String> + 'a;

/// A time as an allocator gets it: without the noise of binary fractions.
pub(crate) fn thousandths(time: f64) -> f64 {
    (time * 1e3).round() / 1e3
}

/// An allocator outside the coordinator. Only the auction calls it, and so only a worker.
pub trait OwnAllocator: Debug + Send + Sync + RefUnwindSafe {
    /// An error is a message that names the allocator.
    fn assign(
        &self,
        request: &AllocatorRequest,
        travel: &mut TravelTimes<'_>,
        limit: Duration,
        cancel: &AtomicBool,
    ) -> Result<Assignment, String>;

    /// Questions to a language model are dear. So a repair asks it only about the jobs that have no robot, and about all
    /// of them at once.
    fn is_model(&self) -> bool {
        false
    }
}
