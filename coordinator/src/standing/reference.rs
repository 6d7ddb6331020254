//! What a run would plan for a standing team's open missions. The testbed holds the team's progress against it.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::Standing;
use super::state::lineup::Lineup;
use crate::auction::Request;
use crate::auction::alone::plan_alone;

const TIME_LIMIT: Duration = Duration::from_secs(10);

/// The open missions at one moment, as one task from the state after the running steps.
#[derive(Debug)]
pub struct OpenMissions(Box<Request>);

impl OpenMissions {
    /// `None` while the world state cannot be read.
    pub fn of(team: &Standing) -> Option<OpenMissions> {
        let (_, task, reached) = Lineup::of(team.store.submitted());
        let request = team.core.request_for(&task, &reached)?;
        Some(OpenMissions(Box::new(Request { is_online: false, time: TIME_LIMIT, ..request })))
    }

    /// The length of a plan for them, if one is found.
    pub fn planned_steps(&self) -> Option<usize> {
        let planned = plan_alone(Request::clone(&self.0), &AtomicBool::new(false)).ok()?;
        planned.left_out.is_empty().then_some(planned.plan.timeline.len())
    }
}
