//! The *book*: the rows of jobs and shifts that a standing team on a site has accepted, and the *amendments* that change it.
//!
//! The arbiter keeps the book and applies an amendment whole. The coordinator derives its missions from the book, so no crash
//! can leave a job without its facts, or facts without their job.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::object::Object;
use crate::timing::Time;

/// What rows have added to the world's files, or have replaced in them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Book {
    /// The number of the last amendment.
    pub serial: u64,
    /// By the id of its mission. A finished job stays while others refer to it.
    pub jobs: BTreeMap<String, BookedJob<Time>>,
    /// By robot.
    pub shifts: BTreeMap<String, BookedShift<Time>>,
    /// The objects that rows have added.
    pub objects: BTreeSet<String>,
    /// All facts that order jobs, those of the world's files included.
    pub order: BTreeSet<String>,
    /// For each fact: the timed literals that replace those of the world's files.
    pub windows: BTreeMap<String, Vec<(Time, bool)>>,
}

/// A job of the book. `T` is its kind of time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BookedJob<T> {
    /// Its name and its keys, as JSON that only the site's reader looks into.
    pub row: String,
    /// The fact that holds once it is done.
    pub goal: String,
    /// The ids of the jobs that come first.
    pub after: Vec<String>,
    /// The amendment that has opened it. It is 0 for a finished job that is only referred to.
    pub opened: u64,
    /// The amendment that has last changed it.
    pub revised: u64,
    /// The id of the request that has opened it.
    pub request: String,
    /// Greater goes first.
    pub priority: i32,
    /// A decimal number.
    pub reward: Option<String>,
    /// Its earliest start.
    pub earliest: Option<T>,
    /// Its latest end.
    pub deadline: Option<T>,
    /// When it should end.
    pub due: Option<T>,
}

/// The last shift that a robot was given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BookedShift<T> {
    /// As it was given, in JSON.
    pub row: String,
    /// When it is over.
    pub end: T,
}

/// A time in an amendment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum When {
    /// On the team's clock.
    At(Time),
    /// So long after the request.
    In(Time),
}

impl When {
    /// On the team's clock, for a request at this time.
    pub fn resolved(self, requested: Time) -> Time {
        match self {
            When::At(time) => time,
            When::In(span) => requested + span,
        }
    }

    /// Later by a span.
    #[must_use]
    pub fn after(self, span: Time) -> When {
        match self {
            When::At(time) => When::At(time + span),
            When::In(time) => When::In(time + span),
        }
    }
}

impl BookedJob<When> {
    /// With its times on the team's clock.
    pub fn resolved(self, requested: Time) -> BookedJob<Time> {
        let BookedJob {
            row,
            goal,
            after,
            opened,
            revised,
            request,
            priority,
            reward,
            earliest,
            deadline,
            due,
        } = self;
        let [earliest, deadline, due] = [earliest, deadline, due].map(|time| Some(time?.resolved(requested)));
        BookedJob { row, goal, after, opened, revised, request, priority, reward, earliest, deadline, due }
    }
}

/// When a fact holds from now on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Window {
    /// The fact.
    pub fact: String,
    /// `None` if it holds at once.
    pub opens: Option<When>,
    /// `None` if it holds for ever.
    pub closes: Option<When>,
    /// Whether the fact's windows stay that close before this one opens.
    pub is_further: bool,
}

/// Refuses an amendment while work on an object is under way.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guard {
    /// No open step may name it.
    pub object: String,
    /// No fact of these predicates may name it.
    pub predicates: Vec<String>,
    /// This fact must not hold.
    pub result: Option<String>,
    /// The refusal.
    pub why: String,
}

/// A change of the book, with what it means for the world state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Amendment {
    /// It applies only to the book whose serial is one less.
    pub serial: u64,
    /// The time of the request. Without it, that is when the arbiter gets this.
    pub requested: Option<Time>,
    /// What would make it wrong.
    pub guards: Vec<Guard>,
    /// The objects to add, unless they exist.
    pub objects: Vec<Object>,
    /// The objects of finished jobs, which are forgotten.
    pub retired: Vec<String>,
    /// Pairs of a predicate and an object. All facts with both become false, before `facts` apply.
    pub cleared: Vec<(String, String)>,
    /// Each with its truth.
    pub facts: Vec<(String, bool)>,
    /// Function terms with decimal numbers.
    pub values: Vec<(String, String)>,
    /// They apply after `facts`.
    pub windows: Vec<Window>,
    /// `None` takes a job out of the book.
    pub jobs: BTreeMap<String, Option<BookedJob<When>>>,
    /// By robot.
    pub shifts: BTreeMap<String, BookedShift<When>>,
}

impl Book {
    /// The windows, with their times in the domain's unit.
    pub fn literals(&self) -> impl Iterator<Item = (&str, Vec<(f64, bool)>)> {
        let in_units =
            |changes: &[(Time, bool)]| changes.iter().map(|(time, holds)| (time.units(), *holds)).collect();
        self.windows.iter().map(move |(fact, changes)| (fact.as_str(), in_units(changes)))
    }
}
