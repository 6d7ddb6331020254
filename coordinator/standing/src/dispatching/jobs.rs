//! Missions get their jobs from an enquiry, and enter the rolling plan with them.
//!
//! An *enquiry* collects the bids for several missions. The *rolling plan* is the plan that the dispatcher extends a
//! few steps at a time. The *survey* is the map as recognised from the PDDL; an enquiry makes a new one if it is out of
//! date. A mission's *stage* is the sub-goals that are next in its order. A *chore* is a mission that the team gives
//! itself.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_machine::machine::service::{Activity, Service, ServiceView};
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planning::auction::{Enquiry, Offers, Progress, Undispatchable};
use lamma_planning::mission::understand::{MissionSpec, Subgoal};
use lamma_planning::operations::{Offer, Survey};
use lamma_protocol::{JobId, Tick};
use lamma_rolling::RollingPlan;

use super::Dispatching;
use super::enquiries::Answered;
use super::review::urgency;
use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::Cause;
use crate::lifecycle::loads::note_origins;
use crate::missions::escalation::Approach;
use crate::missions::{Event, Key, Mission, Missions, Phase};
use crate::outbox::Outbox;

/// The most missions in one enquiry. The first robots set out while the others are bid for.
const MOST_MISSIONS: usize = 64;
/// A large team takes one mission for so many robots instead, since each enquiry analyses all of them.
const ROBOTS_PER_MISSION: usize = 4;
/// From so many robots on, an enquiry also takes `MISSIONS_PER_IDLE_ROBOT` for each robot without work. With fewer jobs than
/// robots, those would set out for far ones, and need new routes after each enquiry.
const VERY_LARGE_TEAM: usize = 512;
const MISSIONS_PER_IDLE_ROBOT: usize = 2;
/// An enquiry reads the whole world. So while jobs wait for robots anyway, new missions without a deadline or a raised
/// priority are collected: until there is one for every `WAITING_PER_NEW` waiting jobs, or for the time of
/// `COLLECTING_STEPS` usual steps. The wait is short in any case, since the new missions may be for robots that are
/// idle.
const WAITING_PER_NEW: usize = 16;
const COLLECTING_STEPS: f64 = 8.0;
const LONGEST_COLLECTING_US: u64 = 5_000_000;
/// While no robot is idle, a very large team may collect for so long for each robot, since its enquiries take longer too.
const COLLECTING_PER_ROBOT_US: u64 = 5_000;
/// The limit of one search for a bid. What takes more goes to a planner.
const EXPANSIONS: u64 = 5_000;
/// A deadline is tight if it leaves time for at most so many steps. Its mission may then take back committed steps, which costs
/// the whole team a new epoch.
const TIGHT_STEPS: f64 = 64.0;

fn most_missions(core: &ServiceView) -> usize {
    MOST_MISSIONS.max(core.team().members.len() / ROBOTS_PER_MISSION)
}

/// The present stages of missions as one task, and for each of its sub-goals the position of its mission.
fn stages_of(missions: &[&Mission]) -> (MissionSpec, Vec<usize>) {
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

/// The lowest rank among the missions that have committed steps, which is lowest for a chore. `None` if there are none, or a
/// robot is idle, so that no new mission has to wait for them.
fn lowest_rank_in_the_way(core: &ServiceView, missions: &Missions, plan: &RollingPlan) -> Option<i64> {
    if plan.has_idle_robot(&core.roster().available()) {
        return None;
    }
    let moving = plan.moving().into_iter().filter_map(|key| missions.get(key));
    moving.map(|other| if other.is_chore() { i64::MIN } else { other.rank() }).min()
}

/// Whether a new mission is so urgent that it should not wait for committed steps of this rank.
fn preempts(cx: &Context, mission: &Mission, rank: i64) -> bool {
    if mission.history.has_had_jobs || mission.is_chore() {
        return false;
    }
    let step_ms = cx.core.tempo().usual().map(|usual| usual.step_us / 1e3);
    let soon_ms = TIGHT_STEPS * step_ms.into_iter().chain(cx.time_unit_ms()).fold(0.0, f64::max);
    let is_tight = mission.due().is_some_and(|due| due.since_us(cx.now()) as f64 <= 1e3 * soon_ms);
    is_tight || rank < mission.rank()
}

impl Dispatching {
    /// The missions that may have jobs and have none.
    pub(super) fn without_jobs<'a>(&'a self, missions: &'a Missions) -> impl Iterator<Item = &'a Mission> {
        let is_placed = |key: &&Key| self.plan.as_ref().is_some_and(|plan| plan.has(**key));
        let unplaced =
            self.eligible.iter().filter(move |key| !is_placed(key)).filter_map(|key| missions.get(*key));
        unplaced.filter(|mission| mission.phase().is_admissible())
    }

    /// Without a map, a plan counts on the jobs of the plans before it. Takes back those of less urgent missions that have not
    /// begun. False while the last plan has yet to become jobs.
    pub(crate) fn prepare_sequence(&mut self, missions: &Missions, key: Key) -> bool {
        let Some((plan, own)) = self.plan.as_ref().filter(|plan| !plan.has_map()).zip(missions.get(key))
        else {
            return true;
        };
        if missions
            .has_unusual(|it| is_planned_work(it) && matches!(it.phase(), Phase::Planned { wait: None, .. }))
        {
            return false;
        }
        let order = |it: &Mission| (Reverse(it.rank()), it.due().unwrap_or(Tick(u64::MAX)));
        for other in &plan.sequenced() - &plan.moving() {
            if missions.is(other, |it| !it.has_begun() && order(own) < order(it)) {
                self.renew_bids(other);
            }
        }
        true
    }

    /// The survey, unless the map, the robots or the rules have changed.
    pub(super) fn current_survey(&self, core: &ServiceView) -> Option<Arc<Survey>> {
        let plan = self.plan.as_ref().filter(|plan| !plan.is_outdated)?;
        let members = &core.team().members;
        let available = core.roster().available().into_iter().map(|member| (member, &members[member].name));
        plan.survey().is_for(available, plan.bans()).then(|| plan.survey().clone())
    }

    /// Starts an enquiry, if there is a mission to bid for or a map to survey.
    pub(super) fn enquire(&mut self, core: &ServiceView, missions: &Missions, outbox: &mut Outbox) {
        if self.enquiries.lacks_many_robots(core) {
            self.end_enquiry(outbox);
        }
        let is_due = self.has_news || self.collects_until.is_some_and(|until| until <= core.now());
        if self.enquiries.is_running() || !is_due {
            return;
        }
        self.has_news = false;
        self.collects_until = None;
        let survey = self.current_survey(core);
        // On a new map, blocked missions may have become possible.
        let retries = survey.is_none();
        let is_retried = |it: &Mission| retries && is_stale_and_blocked(it) && it.bans().is_empty();
        let needs_jobs = |mission: &&Mission| match mission.escalation.approach {
            Approach::Bids => true,
            Approach::PlannedWork => mission.prepared().is_some(),
            Approach::Scheduled | Approach::WholePlan | Approach::Round => false,
        };
        let most = most_missions(core).max(self.missions_for_idle_robots(core));
        let mut wanted = Vec::from_iter(self.without_jobs(missions).filter(needs_jobs).take(most));
        wanted.extend(missions.unusual(is_retried).take(MOST_MISSIONS));
        if wanted.is_empty() && survey.is_some() {
            return;
        }
        if let Some(until) = survey.as_ref().and_then(|_| self.end_of_collecting(core, &wanted)) {
            self.collects_until = Some(until);
            return;
        }
        let keys = Vec::from_iter(wanted.iter().map(|mission| mission.key));
        let (task, owners) = stages_of(&wanted);
        let planned =
            wanted.iter().enumerate().filter(|(_, it)| it.escalation.approach == Approach::PlannedWork);
        let plans = planned.filter_map(|(position, it)| Some((position, it.planned_acts()?))).collect();
        let state = match (&mut self.plan, core.semantics()) {
            (Some(plan), Some(semantics)) => Some(plan.state_for_bids(semantics)),
            _ => core.expected_state(),
        };
        let Some(state) = state else {
            self.has_news = true;
            return;
        };
        if let Some(plan) = &mut self.plan {
            plan.is_outdated = false;
        }
        let mut request = core.request_from(state, &task, &BTreeSet::new());
        request.expansions = request.expansions.min(EXPANSIONS);
        // The dispatcher takes timed facts as they are now.
        if !request.timing.literals.is_empty() {
            Arc::make_mut(&mut request.timing).literals.clear();
        }
        self.enquired_at = core.now();
        self.enquiries.start(core, outbox, keys, Enquiry { request, missions: owners, plans, survey });
    }

    /// Until when these missions may wait for further ones; `None` if they are to be bid for now.
    fn end_of_collecting(&self, core: &ServiceView, missions: &[&Mission]) -> Option<Tick> {
        let is_plain = |it: &&Mission| {
            !it.is_chore()
                && !it.history.has_had_jobs
                && it.due().is_none()
                && it.status.submission.priority <= 0
        };
        let step_us = core.tempo().usual().map_or(1e3 * core.durations().step_ms as f64, |it| it.step_us);
        let waiting = self.plan.as_ref().map_or(0, RollingPlan::waiting_jobs);
        let by_size_us = COLLECTING_PER_ROBOT_US * core.team().members.len() as u64;
        let are_all_busy =
            || self.plan.as_ref().is_some_and(|plan| !plan.has_idle_robot(&core.roster().available()));
        let longest_us = if by_size_us > LONGEST_COLLECTING_US && are_all_busy() {
            by_size_us
        } else {
            LONGEST_COLLECTING_US
        };
        let until = self.enquired_at.after_us(longest_us.min((COLLECTING_STEPS * step_us) as u64));
        let are_few = missions.len() < most_missions(core).min(waiting / WAITING_PER_NEW);
        (are_few && missions.iter().all(is_plain) && core.now() < until).then_some(until)
    }

    /// Drops the running enquiry. It may have been making a survey, so the next one makes its own.
    pub(super) fn end_enquiry(&mut self, outbox: &mut Outbox) {
        if self.enquiries.end(outbox) {
            self.has_news = true;
            if let Some(plan) = &mut self.plan {
                plan.is_outdated = true;
            }
        }
    }

    /// The worker has come back with the enquiry.
    pub(crate) fn enquired(
        &mut self,
        cx: &mut Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
        job: JobId,
        progress: Progress<'static, Result<Offers, Undispatchable>>,
    ) {
        match self.enquiries.resume(outbox, job, progress) {
            Some(answered) => {
                self.take_offers(cx, missions, answered).carry_out(&mut cx.core, &mut cx.epochs)
            }
            None if cx.core.activity() == Activity::Dispatching && self.enquiries.has_unsent_calls() => {
                self.call_again(&mut cx.core, outbox);
            }
            None => {}
        }
    }

    pub(super) fn call_again(&mut self, core: &mut Service, outbox: &mut Outbox) {
        if self.enquiries.bidders().is_subset(&BTreeSet::from_iter(core.roster().available())) {
            self.enquiries.call(core);
        } else {
            self.end_enquiry(outbox);
        }
    }

    fn take_offers(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        Answered { missions: keys, offers, changed }: Answered,
    ) -> Commands {
        let mut commands = Commands::default();
        self.seen.missions = None;
        self.has_news = true;
        let Some(Offers { survey, state, missions: jobs }) = offers else { return commands };
        match &mut self.plan {
            Some(plan) if Arc::ptr_eq(plan.survey(), &survey) => {}
            Some(plan) => plan.resurvey(survey),
            None => {
                self.plan = Some(RollingPlan::new(survey, state, cx.core.energy_policy()));
                self.seen.disturbances = None;
            }
        }
        // What has failed for want of a way or a robot may work in the world as it is now.
        let is_current = self.current_survey(&cx.core).is_some();
        let is_untouched = |it: &Mission| {
            it.escalation.approach.makes_jobs() && !it.objects().any(|it| changed.contains(&it))
        };
        let Some(plan) = &self.plan else { return commands };
        // Both read the whole plan, and so are done once for all missions.
        let in_the_way = lowest_rank_in_the_way(&cx.core, missions, plan);
        let offered = keys.iter().zip(&jobs).filter_map(|(key, jobs)| jobs.as_ref().and(Some(*key)));
        let placed =
            offered.filter(|key| missions.is(*key, |it| is_untouched(it) && it.phase().is_admissible()));
        let placed = Vec::from_iter(placed);
        note_origins(&cx.core, missions, &placed, &plan.state().facts);
        for (key, jobs) in keys.into_iter().zip(jobs) {
            match jobs {
                _ if !missions.is(key, is_untouched) => {}
                Some(jobs) => {
                    let preempts =
                        in_the_way.is_some_and(|rank| missions.is(key, |it| preempts(cx, it, rank)));
                    if self.place(cx, missions, key, jobs) && preempts {
                        commands.request_epoch(Cause::Admission);
                    }
                }
                None if is_current => self.escalate(cx, missions, key),
                None => {}
            }
        }
        commands
    }

    fn missions_for_idle_robots(&self, core: &ServiceView) -> usize {
        let robots = core.team().members.len();
        if robots < VERY_LARGE_TEAM {
            return 0;
        }
        let jobs = self.plan.as_ref().map_or(0, |plan| plan.missions().count());
        MISSIONS_PER_IDLE_ROBOT * robots.saturating_sub(jobs)
    }

    /// Says whether the mission has entered the plan.
    fn place(&mut self, cx: &Context, missions: &mut Missions, key: Key, jobs: Vec<Offer>) -> bool {
        if missions.is(key, is_stale_and_blocked) {
            // It may have to wait for another mission about the same objects, so it is bid for again.
            missions.apply(key, Event::Released);
            return false;
        }
        let Some(mission) = missions.get(key).filter(|mission| mission.phase().is_admissible()) else {
            return false;
        };
        let Some(mut plan) = self.plan.take() else { return false };
        let urgency = urgency(cx, mission, missions.count());

        let bans = mission.bans().to_vec();
        self.note_placed(&cx.core, missions, key, &plan.state().facts);
        missions.note(key, |mission| mission.history.has_had_jobs = true);
        let mut is_placed = plan.add(cx.core.team(), key, jobs, &bans, urgency);
        if is_placed && !plan.has_map() && missions.is(key, is_planned_work) {
            is_placed = cx.core.semantics().is_some_and(|semantics| plan.join_sequence(semantics, key));
        }
        self.plan = Some(plan);
        if !is_placed {
            self.bid_again(cx, missions, key);
        }
        is_placed
    }

    /// A mission enters the rolling plan, in which these facts hold so far.
    pub(super) fn note_placed(
        &mut self,
        core: &ServiceView,
        missions: &mut Missions,
        key: Key,
        facts: &BTreeSet<GroundAtom>,
    ) {
        self.goal_record.has_news = true;
        self.reviewed_at = Tick(0);
        note_origins(core, missions, &[key], facts);
        if missions.is(key, |mission| !mission.behind.is_empty()) {
            missions.edit(key, |mission| mission.behind.clear());
        }
        missions.note(key, |mission| {
            mission.later_time = mission.time_after_stage().unwrap_or(0.0);
            let is_search = mission.prepared().is_some_and(|prepared| prepared.is_search());
            mission.escalation.tries.note_placed(is_search);
            mission.escalation.reserved.clear();
            mission.history.cut_off_by = None;
        });
        missions.drop_plan(key);
    }
}

fn is_planned_work(mission: &Mission) -> bool {
    mission.escalation.approach == Approach::PlannedWork
}

fn is_stale_and_blocked(mission: &Mission) -> bool {
    matches!(mission.phase(), Phase::Blocked { is_stale: true, .. })
}
