//! Read-only views of the coordinator's `Work` and `Done`, from which a run records what each of the paper's six
//! modules was given and has answered. A *job* here is work for a thread.

use lamma_planning::auction::Progress;
use lamma_planning::mission::result::Origin;
use lamma_planning::plan::allocation::NoAllocation;
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::message::Answer;
use lamma_protocol::message::Call;
use lamma_protocol::record::Awarded;

use crate::language::question::Reply;
use crate::machine::work::{Done, Work};

/// What a job of planning has produced.
#[derive(Debug)]
pub enum Product<'a> {
    /// A round of calls for bids: each member's index, and its call.
    Calls(&'a [(usize, Call)]),
    /// The auction's result.
    Allocated(Allocated<'a>),
    /// The proof that the goal is out of reach.
    Infeasible(&'a str),
    /// Why the auction has found no plan.
    NoPlan(&'a str),
    /// The plan after a chat model was to order the robots' plans.
    Combined {
        /// The plan that is carried out.
        plan: &'a TeamPlan,
        /// False if the model gave no usable order. It is not asked about a single plan.
        is_by_model: bool,
    },
}

/// Who does what, and the team's plan.
#[derive(Debug)]
pub struct Allocated<'a> {
    /// Each part of a sub-task with its robot.
    pub awards: &'a [Awarded],
    /// The team's plan.
    pub plan: &'a TeamPlan,
    /// How many plans of single robots it consists of.
    pub robot_plans: usize,
    /// Whether the plan reaches all of the goal.
    pub is_whole: bool,
    /// The stage that made the first plan.
    pub allocator: &'static str,
    /// Who has made the plan as it is now.
    pub origin: Origin,
    is_by_model: bool,
}

impl Allocated<'_> {
    /// Whether a chat model has chosen robots.
    pub fn is_by_model(&self) -> bool {
        self.is_by_model
    }
}

/// The bids that a job brings to the auction, in the order of the last [`Product::Calls`].
pub fn bids(work: &Work) -> &[Answer] {
    match work {
        Work::Resume(_, bids) => bids,
        _ => &[],
    }
}

/// What a job has produced, if it was one of planning.
pub fn product(done: &Done) -> Option<Product<'_>> {
    Some(match done {
        Done::Resumed(Progress::Calls(_, calls)) => Product::Calls(calls),
        Done::Resumed(Progress::Done(Ok(planned))) => Product::Allocated(Allocated {
            awards: &planned.awards,
            plan: &planned.plan,
            robot_plans: planned.allocation.packages.len(),
            is_whole: planned.left_out.is_empty(),
            allocator: planned.allocator,
            origin: planned.origin,
            is_by_model: planned.is_by_model,
        }),
        Done::Resumed(Progress::Done(Err(NoAllocation::Infeasible(why)))) => Product::Infeasible(why),
        Done::Resumed(Progress::Done(Err(NoAllocation::NotThisWay(why) | NoAllocation::GaveUp(why)))) => {
            Product::NoPlan(why)
        }
        Done::Replied(Reply::Combined(Ok(combined))) => {
            Product::Combined { plan: &combined.plan, is_by_model: combined.note.is_none() }
        }
        _ => return None,
    })
}
