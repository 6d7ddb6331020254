//! With executors, the next plan of a project is sought while the robots go on with the last one. Only then does an epoch open.
//! Its round keeps the new plan's jobs and their order, and fits them to what the robots have done meanwhile.

use std::collections::BTreeSet;

use lamma_machine::machine::service::ServiceView;
use lamma_machine::machine::work::Work;
use lamma_planning::auction::{KeptStep, Planned};
use lamma_planning::plan::allocation::NoAllocation;
use lamma_protocol::JobId;

use super::applicants::admission;
use super::project::{offer_left_out, orders};
use super::{Rounds, running};
use crate::context::Context;
use crate::jobs::FIRST_ROUND_SEARCH;
use crate::missions::lineup::Lineup;
use crate::missions::{Event, Key, Missions, Reason};
use crate::outbox::Outbox;

/// The search for the next plan.
#[derive(Debug)]
pub(super) struct Ahead {
    job: JobId,
    pub lineup: Lineup,
    /// The highest priority among its missions. Only a higher one ends the search.
    priority: i32,
    /// The plan that it has found.
    pub steps: Option<Vec<KeptStep>>,
}

/// Whether the robots can work on during a search. The user's own methods and a language model are asked only in a round.
pub(super) fn searches_ahead(core: &ServiceView) -> bool {
    core.is_project() && core.view().status().has_executors && !core.has_own_method() && !core.has_allocator()
}

fn highest_priority(missions: &Missions, keys: &[Key]) -> i32 {
    let priorities = keys.iter().filter_map(|key| missions.get(*key)).map(|it| it.status.submission.priority);
    priorities.max().unwrap_or(i32::MIN)
}

impl Rounds {
    /// Starts a search for the running and the waiting missions, unless one runs that they can wait for. False if none runs.
    pub(super) fn search_ahead(
        &mut self,
        cx: &mut Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
    ) -> bool {
        let admitted = admission(cx, missions).admitted;
        if let Some(ahead) = &self.ahead
            && (ahead.steps.is_some() || highest_priority(missions, &admitted) <= ahead.priority)
        {
            return true;
        }
        self.end_search_ahead(outbox);
        let mut keys = [running(missions), admitted.clone()].concat();
        keys.retain(|key| missions.is(*key, |mission| !mission.is_chore()));
        let priority = highest_priority(missions, &admitted);
        keys.extend(offer_left_out(cx, missions, &keys));
        let (lineup, mut round) = self.round_for(cx, missions, &keys);
        let newcomers = BTreeSet::from_iter(admitted.iter().copied());
        round.kept = Self::renumbered(cx.core.steps_ahead(), &cx.progress.lineup, &lineup, |_| true);
        let orders = orders(cx, missions, &lineup, &newcomers);
        let Some(request) = cx.core.request_beside(&round, &orders) else { return false };
        self.searches += 1;
        let job = JobId(FIRST_ROUND_SEARCH.0 + self.searches);
        outbox.spawn(job, Work::Alone(Box::new(request)));
        self.ahead = Some(Ahead { job, lineup, priority, steps: None });
        for key in admitted {
            missions.apply(key, Event::Waits(Some(Reason::Planning)));
        }
        true
    }

    /// Takes the result of a search, and says whether it was awaited. Without a plan, the round finds out why.
    pub(crate) fn searched_ahead(
        &mut self,
        core: &ServiceView,
        job: JobId,
        planned: &Result<Box<Planned>, NoAllocation>,
    ) -> bool {
        let Some(mut ahead) = self.ahead.take_if(|ahead| ahead.job == job) else { return false };
        if let Ok(planned) = planned {
            ahead.steps = Some(core.steps_to_keep(&planned.plan));
            self.ahead = Some(ahead);
        }
        true
    }

    /// Ends a search that still runs.
    pub(super) fn end_search_ahead(&mut self, outbox: &mut Outbox) {
        if let Some(ahead) = self.ahead.take_if(|ahead| ahead.steps.is_none()) {
            outbox.cancel(ahead.job);
        }
    }
}
