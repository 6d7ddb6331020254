//! A standing team's planning, for the missions that the dispatcher cannot serve from bids. A plan is sought for one
//! mission while the others go on, or several are planned together in a round. Both ways share one time budget, and a
//! mission without a plan goes to `lifecycle::verdicts`.

mod checks;
mod hindrances;
mod queue;
mod rounds;
mod searches;

use checks::Checks;
use queue::Queue;
pub(super) use rounds::Rounds;
use searches::Search;

use super::context::Context;
use super::dispatching::Dispatching;
use super::missions::Missions;
use super::outbox::Outbox;
use super::progress::Progress;

#[derive(Debug, Default)]
pub(super) struct Planning {
    /// The missions in the phase `Planning`, of which one is searched for at a time.
    queue: Queue<Search>,
    /// The short searches for the missions in the phase `Checking`, and for stranded robots.
    pub checks: Checks,
    pub rounds: Rounds,
}

impl Planning {
    /// For a team that has been replayed from its journal.
    pub fn resume(progress: &Progress, missions: &mut Missions) -> Planning {
        Rounds::resume(progress, missions);
        Planning::default()
    }

    /// Starts the searches that are due.
    pub fn start(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
        dispatching: &mut Dispatching,
    ) {
        if cx.core.view().is_readable() {
            self.start_search(cx, missions, outbox, dispatching);
            self.checks.start(cx, missions, outbox, dispatching);
        }
    }
}
