//! Calls for bids on the missions that have no jobs yet. One enquiry runs at a time, beside the robots' work.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_protocol::internal::Output;
use lamma_protocol::message::PlanResult;
use lamma_protocol::{AgentId, JobId, PackageId, Tick};

use crate::auction::{Addressed, Auction, Enquiry, Offers, Progress, Undispatchable};
use crate::dispatch::RollingPlan;
use crate::machine::phase::CancelOnDrop;
use crate::machine::service::Activity;
use crate::machine::work::{Work, WorkKind};
use crate::mission::bans::Ban;
use crate::mission::understand::{MissionSpec, Subgoal};
use crate::operations::{Offer, Survey};
use crate::standing::Standing;
use crate::standing::api::State;
use crate::standing::missions::admission::rank;
use crate::standing::missions::jobs::StandingJob;
use crate::standing::state::approach::Approach;
use crate::standing::state::store::{Key, Open};

/// The ids of the enquiries' jobs count up from here.
const FIRST_JOB: u64 = 1 << 62;
/// The most missions in one enquiry. The first robots set out while the others are bid for.
const MOST_MISSIONS: usize = 64;
/// The limit of one search for a bid. What takes more goes to a planner.
const EXPANSIONS: u64 = 5_000;
/// A deadline is tight if it leaves time for at most so many steps.
const TIGHT_STEPS: f64 = 64.0;

type Bidding = Auction<'static, Result<Offers, Undispatchable>>;

#[derive(Default)]
pub(crate) struct Enquiries {
    running: Option<Running>,
    /// Why the world has turned out to be none for the dispatcher.
    refusal: Option<(Setting, String)>,
    /// How many jobs and rounds of calls there have been.
    count: u32,
    /// The objects of what has been observed since the running one began.
    changed: BTreeSet<Name>,
}

/// The available members, and what the rules forbid. With others, a world that has no map may have one.
#[derive(PartialEq)]
struct Setting(Vec<usize>, Vec<Ban>);

struct Running {
    missions: Vec<Key>,
    setting: Setting,
    awaited: Awaited,
    cancel: CancelOnDrop,
}

enum Awaited {
    Worker(JobId),
    Bids { auction: Bidding, calls: Vec<Addressed>, ids: Vec<(AgentId, PackageId)> },
}

impl Enquiries {
    pub fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// The members that have calls to answer.
    pub fn bidders(&self) -> BTreeSet<usize> {
        match self.running.as_ref().map(|running| &running.awaited) {
            Some(Awaited::Bids { calls, .. }) => calls.iter().map(|(member, _)| *member).collect(),
            _ => BTreeSet::new(),
        }
    }

    pub fn note_changes(&mut self, objects: BTreeSet<Name>) {
        if self.is_running() {
            self.changed.extend(objects);
        }
    }
}

/// The present stages of missions as one task, and for each of its sub-goals the position of its mission.
fn stages_of(missions: &[&Open]) -> (MissionSpec, Vec<usize>) {
    let mut task = MissionSpec::of_goal(&Condition::TRUE);
    // A mission that has no stage left gets this goal, which holds.
    let nothing = std::mem::take(&mut task.subgoals);
    let mut owners = Vec::new();
    for (position, mission) in missions.iter().enumerate() {
        let stage = Vec::from_iter(
            mission.stage().map(|(_, subgoal)| Subgoal { after: Vec::new(), ..subgoal.clone() }),
        );
        task.subgoals.extend(if stage.is_empty() { nothing.clone() } else { stage });
        owners.resize(task.subgoals.len(), position);
    }
    (task, owners)
}

impl Standing {
    fn setting(&self) -> Setting {
        Setting(self.core.roster().available(), self.core.rule_bans())
    }

    /// Why the world is none for the dispatcher, if an enquiry with these robots and rules has found that.
    pub(crate) fn refusal(&self) -> Option<&str> {
        let (setting, why) = self.dispatching.enquiries.refusal.as_ref()?;
        (*setting == self.setting()).then_some(why)
    }

    /// The missions that may have jobs and have none.
    pub(super) fn without_jobs(&self) -> impl Iterator<Item = &Open> {
        let is_placed = |key: &Key| self.dispatching.plan.as_ref().is_some_and(|plan| plan.has(*key));
        self.dispatching
            .eligible
            .iter()
            .filter(move |key| !is_placed(key))
            .filter_map(|key| self.store.get(*key))
    }

    /// The survey, unless the map, the robots or the rules have changed.
    fn current_survey(&self) -> Option<Arc<Survey>> {
        let plan = self.dispatching.plan.as_ref().filter(|plan| !plan.is_outdated)?;
        let members = &self.core.team().members;
        let available =
            self.core.roster().available().into_iter().map(|member| (member, &members[member].name));
        plan.survey().is_for(available, plan.bans()).then(|| plan.survey().clone())
    }

    /// Starts an enquiry, if there is a mission to bid for or a map to survey.
    pub(super) fn enquire(&mut self) {
        if self.dispatching.enquiries.is_running() || !std::mem::take(&mut self.dispatching.has_news) {
            return;
        }
        let survey = self.current_survey();
        // On a new map, blocked missions may have become possible.
        let retries = survey.is_none();
        let is_retried =
            |it: &&Open| retries && it.is(State::Blocked) && it.needs_check && it.bans().is_empty();
        let needs_jobs = |mission: &&Open| match mission.escalation.approach {
            Approach::Bids => true,
            Approach::PlannedWork => mission.prepared.is_some(),
            Approach::Scheduled | Approach::WholePlan | Approach::Round => false,
        };
        let mut missions = Vec::from_iter(self.without_jobs().filter(needs_jobs).take(MOST_MISSIONS));
        missions.extend(self.store.submitted().filter(is_retried).take(MOST_MISSIONS));
        if missions.is_empty() && survey.is_some() {
            return;
        }
        let keys = Vec::from_iter(missions.iter().map(|mission| mission.key));
        let (task, owners) = stages_of(&missions);
        let planned =
            missions.iter().enumerate().filter(|(_, it)| it.escalation.approach == Approach::PlannedWork);
        let plans = planned.filter_map(|(position, it)| Some((position, it.planned_acts()?))).collect();
        let state = match (&mut self.dispatching.plan, self.core.semantics()) {
            (Some(plan), Some(semantics)) => Some(plan.state_for_bids(semantics)),
            _ => self.core.expected_state(),
        };
        let Some(state) = state else {
            self.dispatching.has_news = true;
            return;
        };
        if let Some(plan) = &mut self.dispatching.plan {
            plan.is_outdated = false;
        }
        let mut request = self.core.request_from(state, &task, &BTreeSet::new());
        request.expansions = request.expansions.min(EXPANSIONS);
        // The dispatcher takes timed facts as they are now.
        if !request.timing.literals.is_empty() {
            Arc::make_mut(&mut request.timing).literals.clear();
        }
        let cancel = CancelOnDrop::default();
        let auction =
            Auction::for_offers(Enquiry { request, missions: owners, plans, survey }, cancel.0.clone());
        let awaited = self.hand_out(auction, Vec::new());
        let setting = self.setting();
        let enquiries = &mut self.dispatching.enquiries;
        enquiries.running = Some(Running { missions: keys, setting, awaited, cancel });
        enquiries.changed.clear();
    }

    fn hand_out(&mut self, auction: Bidding, bids: Vec<PlanResult>) -> Awaited {
        let enquiries = &mut self.dispatching.enquiries;
        enquiries.count = enquiries.count.wrapping_add(1);
        let job = JobId(FIRST_JOB + u64::from(enquiries.count));
        self.outputs.push_back(Output::Spawn(job, StandingJob::Core(Work(WorkKind::Enquire(auction, bids)))));
        Awaited::Worker(job)
    }

    /// Drops the running enquiry. It may have been making a survey, so the next one makes its own.
    pub(super) fn end_enquiry(&mut self) {
        let Some(running) = self.dispatching.enquiries.running.take() else { return };
        if let Awaited::Worker(job) = running.awaited {
            self.outputs.push_back(Output::Cancel(job));
        }
        if let Some(plan) = &mut self.dispatching.plan {
            plan.is_outdated = true;
        }
        self.dispatching.has_news = true;
    }

    /// The worker has come back with the enquiry.
    pub(crate) fn enquired(
        &mut self,
        job: JobId,
        progress: Progress<'static, Result<Offers, Undispatchable>>,
    ) {
        let is_awaited = |running: &mut Running| matches!(running.awaited, Awaited::Worker(id) if id == job);
        let Some(mut running) = self.dispatching.enquiries.running.take_if(is_awaited) else { return };
        running.awaited = match progress {
            Progress::Calls(auction, calls) => Awaited::Bids { auction, calls, ids: Vec::new() },
            Progress::Stage(auction, _) => self.hand_out(auction, Vec::new()),
            Progress::Done(offers) => return self.take_offers(&running.missions, running.setting, offers),
        };
        self.dispatching.enquiries.running = Some(running);
        if self.core.activity() == Activity::Dispatching {
            self.call_again();
        }
    }

    /// Sends the calls that are open, which an epoch does not outlast.
    pub(super) fn call_again(&mut self) {
        let available = BTreeSet::from_iter(self.core.roster().available());
        if !self.dispatching.enquiries.bidders().is_subset(&available) {
            return self.end_enquiry();
        }
        let Enquiries { running, count, .. } = &mut self.dispatching.enquiries;
        if let Some(Running { awaited: Awaited::Bids { calls, ids, .. }, .. }) = running {
            *ids = self.core.call(calls, *count);
        }
    }

    /// Resumes the enquiry once all its calls are answered.
    pub(super) fn collect_bids(&mut self) {
        let bids = match self.dispatching.enquiries.running.as_ref().map(|running| &running.awaited) {
            Some(Awaited::Bids { ids, .. }) => ids.iter().map(|id| self.core.bid(id).cloned()).collect(),
            _ => None,
        };
        let Some(bids) = bids else { return };
        let Some(Running { missions, setting, awaited: Awaited::Bids { auction, ids, .. }, cancel }) =
            self.dispatching.enquiries.running.take()
        else {
            return;
        };
        self.core.repeat_steps(ids.into_iter().map(|(agent, _)| agent).collect());
        let awaited = self.hand_out(auction, bids);
        self.dispatching.enquiries.running = Some(Running { missions, setting, awaited, cancel });
        self.dispatching.advanced_at = None;
    }

    fn take_offers(&mut self, missions: &[Key], setting: Setting, offers: Result<Offers, Undispatchable>) {
        self.scheduling.stale = true;
        self.dispatching.has_news = true;
        let Offers { survey, state, missions: jobs } = match offers {
            Ok(offers) => offers,
            Err(why) => {
                self.dispatching.enquiries.refusal = Some((setting, why.to_string()));
                return;
            }
        };
        match &mut self.dispatching.plan {
            Some(plan) if Arc::ptr_eq(plan.survey(), &survey) => {}
            Some(plan) => plan.resurvey(survey),
            None => {
                self.dispatching.plan = Some(RollingPlan::new(survey, state));
                self.dispatching.disturbances = None;
            }
        }
        let changed = std::mem::take(&mut self.dispatching.enquiries.changed);
        // What has failed for want of a way or a robot may work in the world as it is now.
        let is_current = self.current_survey().is_some();
        for (&key, jobs) in missions.iter().zip(jobs) {
            let is_touched = self.store.get(key).is_none_or(|it| {
                !it.escalation.approach.makes_jobs() || changed.iter().any(|object| it.names(object))
            });
            match jobs {
                _ if is_touched => {}
                Some(jobs) => self.place(key, jobs),
                None if is_current => self.escalate(key),
                None => {}
            }
        }
    }

    fn place(&mut self, key: Key, jobs: Vec<Offer>) {
        if self.store.is(key, State::Blocked) {
            // It may have to wait for another mission about the same objects, so it is bid for again.
            if self.store.get(key).is_some_and(|mission| mission.needs_check) {
                self.store.set(key, State::Queued, None, self.core.now());
                self.store.edit(key, |mission| mission.needs_check = false);
            }
            return;
        }
        let Some(mission) = self.store.get(key).filter(|mission| mission.competes()) else { return };
        let urgency = self.urgency(mission, self.store.submitted().count());
        let preempts = self.preempts(mission);
        let bans = mission.bans().to_vec();
        let Some(mut plan) = self.dispatching.plan.take() else { return };
        self.note_placed(key, &plan.state().facts);
        self.store.edit_in_memory(key, |mission| mission.is_dispatched = true);
        let is_placed = plan.add(self.core.team(), key, jobs, &bans, urgency);
        self.dispatching.plan = Some(plan);
        if !is_placed {
            self.bid_again(key);
        } else if preempts && !self.core.has_envelopes_left() {
            self.core.interrupt();
        }
    }

    /// A mission enters the rolling plan, in which these facts hold so far.
    pub(super) fn note_placed(&mut self, key: Key, facts: &BTreeSet<GroundAtom>) {
        self.dispatching.has_new_goals = true;
        self.dispatching.reviewed_at = Tick(0);
        self.note_origins(key, facts);
        if self.store.get(key).is_some_and(|mission| !mission.behind.is_empty()) {
            self.store.edit(key, |mission| mission.behind.clear());
        }
        self.store.edit_in_memory(key, |mission| {
            mission.later_time = mission.time_after_stage().unwrap_or(0.0);
            let is_search = mission.prepared.take().is_some_and(|prepared| prepared.is_search());
            // A search is not expected to reach the goal.
            if is_search {
                mission.escalation.failures = 0;
            }
            mission.escalation.outdated = 0;
            mission.escalation.reserved.clear();
        });
    }

    /// Whether a new mission is so urgent that it should not wait for the robots' committed steps.
    fn preempts(&self, mission: &Open) -> bool {
        let Some(plan) = self.dispatching.plan.as_ref().filter(|_| !mission.is_dispatched) else {
            return false;
        };
        let step_ms = self.core.tempo().usual().map(|usual| usual.step_us / 1e3);
        let soon_ms = TIGHT_STEPS * step_ms.into_iter().chain(self.time_unit_ms()).fold(0.0, f64::max);
        let is_tight = mission.due().is_some_and(|due| due.since_us(self.core.now()) as f64 <= 1e3 * soon_ms);
        let mut moving = plan.moving().into_iter().filter_map(|key| self.store.get(key));
        moving.any(|other| is_tight || other.is_idle_job() || rank(other) < rank(mission))
            && !mission.is_idle_job()
            && !plan.has_idle_robot(&self.core.roster().available())
    }
}
