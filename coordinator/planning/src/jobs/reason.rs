//! Why a job was not done, as a value. `wording.rs` puts it into words.

use lamma_pddl::Name;
use serde::{Deserialize, Serialize};

/// When and why the team gave a job up.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Reason {
    /// The logical time of the first plan that left the job out for good.
    pub at: f64,
    pub cause: Cause,
    /// The robots that were to do it, and were lost by then.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost: Vec<Name>,
    /// What kept the job out once the robots of its cause were back, with the time of that plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub afterwards: Option<(f64, Cause)>,
}

/// Why one plan leaves a job out. All times are logical.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Cause {
    /// Its last step, which takes `work`, would end too late even if it began at once.
    Overdue {
        deadline: f64,
        work: f64,
    },
    /// The robot that would be done soonest, which is of this kind, would be done only at `end`.
    TooFar {
        deadline: f64,
        robot_kind: String,
        end: f64,
    },
    /// A schedule exists for this job alone, but none was found for it and the chosen ones.
    OthersPreferred {
        deadline: Option<f64>,
    },
    /// No schedule was found with it, or even for it alone. `shifts` has the end of each able robot's shift, if all have one
    /// that may be in the way.
    DoesNotFit {
        deadline: Option<f64>,
        shifts: Vec<(Name, f64)>,
        is_tried_alone: bool,
    },
    /// No available robot has a plan for it. The robots that could do it are lost, or at the ends of their shifts.
    NoRobot {
        lost: Vec<Name>,
        shifts: Vec<(Name, f64)>,
        needs_crew: bool,
    },
    /// A job that must come before it is left out.
    Predecessor {
        name: String,
        cause: Box<Cause>,
    },
    /// It is a robot's final place, and no way there was found that ends within that robot's shift.
    FinalPlace {
        robot: Name,
        place: String,
        shift_end: Option<f64>,
    },
    /// It is implied, and only by jobs that are left out.
    Needless,
    /// It is a preference that does not fit, or costs more than it earns.
    NotWorthIt,
    /// No plan was found with the optional jobs, so all later plans are made without them.
    WithoutRewards,
    /// The user's allocator has put it off, or declined it for good.
    Deferred,
    Declined,
    /// The recovery policy makes no new plans.
    NotReplanned,
    /// A planner's own explanation, in the terms of the PDDL. It names the job itself.
    Explained {
        text: String,
    },
    #[default]
    NoPlan,
}

impl Reason {
    pub fn new(at: f64, cause: Cause) -> Self {
        Reason { at, cause, lost: Vec::new(), afterwards: None }
    }
}

impl Cause {
    /// Whether the time for the job, or for one before it, has passed.
    pub fn is_overdue(&self) -> bool {
        match self {
            Cause::Predecessor { cause, .. } => cause.is_overdue(),
            cause => matches!(cause, Cause::Overdue { .. }),
        }
    }

    /// The lost robots that it names.
    pub fn lost_robots(&self) -> &[Name] {
        match self {
            Cause::NoRobot { lost, .. } => lost,
            Cause::Predecessor { cause, .. } => cause.lost_robots(),
            _ => &[],
        }
    }

    /// Rewrites a planner's explanation in it.
    pub(crate) fn reword(&mut self, rewrite: &impl Fn(&str) -> String) {
        match self {
            Cause::Explained { text } => *text = rewrite(text),
            Cause::Predecessor { cause, .. } => cause.reword(rewrite),
            _ => {}
        }
    }
}
