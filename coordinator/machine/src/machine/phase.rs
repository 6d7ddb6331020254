//! The phases of the coordinator. Each owns its data; nothing of a phase outlives it.
//!
//! The files in `phases` make the transitions. A *frame* is one published version of the world state, and a *directive*
//! is a message that tells a robot to plan or to execute.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use lamma_planning::auction::{Auction, Stage, StageLog};
use lamma_planning::plan::allocation::Allocation;
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::message::Step;
use lamma_protocol::{AgentId, JobId, PackageId, StepIndex, Tick};

/// Where the run is.
#[derive(Debug)]
pub(crate) enum Phase {
    /// Waiting for every robot's first report and the first frame.
    Joining,
    /// A new epoch is asked for; no directive goes out before a frame shows it.
    Granting,
    /// The language model is at work.
    Decomposing(JobId),
    /// Robots bid, and their plans become the team's.
    Bidding(Box<Bidding>),
    /// The language model orders the robots' plans.
    Combining(JobId, Allocation),
    /// The language model writes the plan.
    Writing(JobId, Option<Allocation>),
    /// Robots act.
    Executing(Box<Following>),
    /// A standing team hands out a few steps at a time.
    Dispatching(HandedOut),
    /// There is no plan without a robot that may still return.
    Waiting,
    /// A standing team has an open epoch, and its scheduler decides what to plan in it.
    Idle,
    /// The outcome is out.
    Finished,
}

impl Phase {
    /// Whether a plan is being made or carried out, which a change of the team makes void.
    pub(crate) fn has_plan(&self) -> bool {
        !matches!(
            self,
            Phase::Joining
                | Phase::Granting
                | Phase::Decomposing(_)
                | Phase::Waiting
                | Phase::Idle
                | Phase::Finished
        )
    }

    /// The phase's name for people.
    pub(crate) fn label(&self) -> &'static str {
        match self {
            Phase::Joining => "joining",
            Phase::Granting => "granting",
            Phase::Decomposing(_) => "decomposing",
            Phase::Bidding(bidding) => match bidding.stage {
                Stage::Allocating => "allocating",
                Stage::Planning => "planning",
                Stage::Combining => "combining",
            },
            Phase::Combining(..) => "combining",
            Phase::Writing(..) => "planning",
            Phase::Executing(_) | Phase::Dispatching(_) => "executing",
            Phase::Waiting => "waiting",
            Phase::Idle => "idle",
            Phase::Finished => "finished",
        }
    }
}

/// An auction under way.
#[derive(Debug)]
pub(crate) struct Bidding {
    /// How many of this round's calls, counted from the first without a gap, are known to be answered.
    pub answered: usize,
    pub stage: Stage,
    pub awaited: Awaited,
    pub round: u32,
    /// The robots called in this round, and when each was last heard.
    pub asked: BTreeMap<AgentId, Tick>,
    pub stage_log: StageLog,
    pub _cancel: CancelOnDrop,
}

/// What an auction waits for.
#[derive(Debug)]
pub(crate) enum Awaited {
    Worker(JobId),
    Bids { auction: Auction<'static>, calls: Vec<(AgentId, PackageId)>, since: Tick },
}

/// Stops the auction's searches when its phase ends.
#[derive(Debug, Default)]
pub struct CancelOnDrop(pub Arc<AtomicBool>);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// The steps that the dispatcher has handed out in this epoch.
#[derive(Debug)]
pub(crate) struct HandedOut {
    /// By member.
    pub steps: Vec<Vec<Step>>,
    /// How many have been applied.
    pub done: usize,
    /// When a step was last applied or handed out.
    pub last_progress: Tick,
}

/// The team's plan and how far it is.
#[derive(Debug)]
pub(crate) struct Following {
    pub plan: TeamPlan,
    /// Steps reported to the person so far, per member.
    pub told: Vec<StepIndex>,
    /// When the last step was applied.
    pub last_progress: Tick,
}
