//! What an endpoint does to itself, and when.

use std::collections::BTreeMap;
use std::time::Duration;

use super::Plan;

/// A fault that waits for its moment in the endpoint it befalls.
#[derive(Clone, Debug, PartialEq)]
pub struct Trap {
    /// Which fault of the run, from 1: the same in every endpoint that has a part in it.
    pub id: u32,
    /// What happens.
    pub harm: Harm,
    /// When.
    pub when: When,
    /// Only while the robot holds this.
    pub holding: Option<Grip>,
}

/// What happens.
#[derive(Clone, Debug, PartialEq)]
pub enum Harm {
    /// The process ends as by `kill -9`.
    Kill,
    /// The process stands still as by `kill -STOP`. Who watches over the run wakes it after this time.
    Pause(Option<Duration>),
    /// Nothing passes in either direction, for this long.
    Cut(Option<Duration>),
    /// The link is bad, for this long.
    Link(Plan, Option<Duration>),
}

/// When it happens. Steps are counted from 1 over the whole run, as people and `--events` do: for a robot its own,
/// for coordinator and simulator the team's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum When {
    /// So long after the endpoint was opened.
    At(Duration),
    /// At a step.
    Step(Moment, u64),
    /// When the coordinator has entered this phase.
    Phase(String),
    /// So long after another fault has landed.
    Following(u32, Duration),
}

/// Where in a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
    /// Everything before it is done, and it has not been asked for.
    Before,
    /// It has been asked for, and the answer is not known. For the simulator: it is applied, and nobody has been told.
    During,
    /// It is known to be done.
    After,
}

/// How a robot comes to hold a thing and to let go of it: actions, each with the index of the argument that is the thing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grip {
    /// The thing.
    pub thing: String,
    /// Actions after which it is held.
    pub takes: BTreeMap<String, usize>,
    /// Actions after which it is not.
    pub leaves: BTreeMap<String, usize>,
}
