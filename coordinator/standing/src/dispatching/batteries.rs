//! Dispatching for the batteries' sake. Robots use charge while they stand, so a team without missions has the dispatcher
//! look at them whenever one may be due for a recharge.

use lamma_machine::machine::service::{Activity, ServiceView};
use lamma_protocol::{AgentId, Tick};

use super::Dispatching;
use crate::context::Context;
use crate::robots::Robots;

/// The least time between two looks, each of which reads the whole state.
const LOOK_MS: u64 = 100;

/// What may change the need for charge while nothing is dispatched.
#[derive(Debug, PartialEq)]
struct Causes {
    disturbances: u64,
    steps_ended: u64,
    available: Vec<usize>,
    rules: Vec<String>,
}

#[derive(Debug, Default)]
pub(super) struct BatteryWatch {
    seen: Option<Causes>,
    looked_at: Option<Tick>,
    /// The dispatcher has yet to decide who recharges.
    pub is_due: bool,
}

impl Dispatching {
    /// Finds out whether the batteries are a reason to dispatch.
    pub(crate) fn watch_batteries(&mut self, cx: &Context) {
        let (core, watch) = (&cx.core, &self.batteries);
        if cx.vocabulary.structure.consumables.is_empty()
            || core.activity() != Activity::Idle
            || watch.looked_at.is_some_and(|at| cx.now() < at.after_ms(LOOK_MS))
        {
            return;
        }
        let causes = Causes {
            disturbances: core.view().status().disturbances,
            steps_ended: cx.progress.steps_ended,
            available: core.roster().available(),
            rules: core.rules().map(|rule| rule.id.clone()).collect(),
        };
        let is_new = watch.seen.as_ref() != Some(&causes);
        let Some(state) = is_new.then(|| core.world_state()).flatten() else { return };
        let has_same_rules = watch.seen.as_ref().is_some_and(|seen| seen.rules == causes.rules);
        let plan = self.plan.as_ref().filter(|_| has_same_rules && self.current_survey(core).is_some());
        // Other facts may mean other chargers or ways, which the plan has to learn of first.
        let has_news =
            plan.is_none_or(|it| it.state().facts != state.facts || it.has_news_of_batteries(&state));
        self.batteries =
            BatteryWatch { seen: Some(causes), looked_at: Some(cx.now()), is_due: watch.is_due || has_news };
    }

    /// Takes note of what the dispatcher has found out. Says whether other robots are stranded than before.
    pub(super) fn follow_batteries(&mut self, core: &ServiceView, robots: &mut Robots) -> bool {
        let Some(plan) = &self.plan else { return false };
        if self.batteries.is_due
            && self.seen.world.is_some()
            && self.seen.disturbances.is_some()
            && !self.enquiries.is_running()
            && self.current_survey(core).is_some()
        {
            self.batteries.is_due = false;
            self.seen.missions = None;
        }
        let flat = plan.stranded().into_iter().map(|(member, why)| (AgentId(member as u16), why));
        robots.ranges.set_flat(flat.collect(), |agent| plan.level(agent.index(), plan.state()).is_some())
    }
}
