//! What the scheduler recognises in a world, without making a plan.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_pddl::Timing;
use lamma_pddl::ast::Condition;
use lamma_planner::{Countdown, WorldState};
use lamma_structure::written;
use serde::Serialize;

use crate::allocators::attempts::Attempts;
use crate::allocators::scheduler::tender;
use crate::bidding::exchange::Exchange;
use crate::bidding::local::with_local_bids;
use crate::mission::understand::MissionSpec;
use crate::operations::Unfit;
use crate::plan::model::Model;
use crate::plan::request::Request;
use crate::team::Team;

/// Of a larger goal, only so many jobs are bid for.
const MOST_JOBS: usize = 200;

/// What was recognised in a world, and what was not.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Inspection {
    /// The patterns. Loads, stations and hand-overs are read from the bids for the goal.
    pub structure: Vec<Recognised>,
    /// The actions that fit no pattern.
    pub unrecognised: Vec<Unrecognised>,
    /// Why some or all of the goal's jobs would not be scheduled.
    pub unscheduled: Option<String>,
}

/// One pattern of a world.
#[derive(Clone, Debug, Serialize)]
pub struct Recognised {
    /// As the manual calls it.
    pub kind: &'static str,
    /// Which names of the world form it.
    pub text: String,
}

/// An action that fits no pattern.
#[derive(Clone, Debug, Serialize)]
pub struct Unrecognised {
    /// Its name.
    pub action: String,
    /// Why.
    pub reason: String,
}

/// Analyses a world, and has its robots bid for the goal in this process.
pub fn inspect(team: Arc<Team>, timing: &Timing, state: WorldState, goal: &Condition) -> Inspection {
    let request = Request {
        timing: Arc::new(timing.clone()),
        subgoals: MissionSpec::of_parts(goal, &lamma_structure::Subjects::of(&team.domain)).subgoals,
        ..Request::new(team, state)
    };
    let Ok(model) = Model::new(&request) else { return Inspection::default() };
    let exchange = Exchange::default();
    let cancel = AtomicBool::new(false);
    let attempts =
        |request| Attempts::new(request, &model, &exchange, &cancel, Countdown::from(request.time));
    // A goal that can never hold has no lots, but its world has a structure all the same.
    let without_goal = Request { subgoals: Vec::new(), ..request.clone() };
    let Ok(attempts) = attempts(&request).or_else(|_| attempts(&without_goal)) else {
        return Inspection::default();
    };
    let market = attempts.market();
    let stride = attempts.lots.len().div_ceil(MOST_JOBS).max(1);
    let lots = Vec::from_iter(market.task.wanted().step_by(stride));
    let preview = with_local_bids(tender::preview(&market, &lots), &exchange, &request, &cancel);
    let mut inspection = Inspection {
        structure: preview
            .findings
            .into_iter()
            .map(|it| Recognised { kind: it.kind, text: it.text })
            .collect(),
        unrecognised: Vec::new(),
        unscheduled: preview.unscheduled.as_ref().map(Unfit::to_string),
    };
    for unfit in &preview.unfit {
        let Some(action) = unfit.action().map(|action| written(action).to_owned()) else { continue };
        if inspection.unrecognised.iter().all(|known| known.action != action) {
            inspection.unrecognised.push(Unrecognised { action, reason: unfit.to_string() });
        }
    }
    inspection
}
