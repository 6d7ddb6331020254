//! Continuous dispatching: missions are bid for, assigned and driven while the robots work.
//!
//! A mission's steps come from bids, or else from a plan that is made beside the others. Steps are only ever added within an
//! epoch: taking one back needs a new epoch, which the jobs, their assignment and the routes outlast.
//!
//! `Dispatching::dispatch` is one pass of the main loop. It extends the *rolling plan*, which holds the jobs and
//! committed steps. An *enquiry* collects the bids for some missions, the *survey* is the map as recognised from the
//! PDDL, and a *whole plan* is a planner's plan for one mission, travel included. A *disturbance* is a change of the
//! world outside the plan, such as an observation.

mod batteries;
mod deferral;
mod endings;
mod enquiries;
mod escalation;
mod goal_record;
mod invariants;
mod jobs;
mod review;
mod situation;
mod whole_plans;

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_machine::machine::service::{Activity, Service, ServiceView};
use lamma_planner::GroundAct;
use lamma_planning::conduct::ledger::Ledger;
use lamma_planning::mission::bans::Ban;
use lamma_protocol::{Epoch, Tick};
use lamma_rolling::{Committed, Kind, Outage, RollingPlan};

use super::chores::SetDowns;
use super::context::Context;
use super::epochs::{Cause, Epochs};
use super::lifecycle::left_out::has_new_chances;
use super::lifecycle::outages::culprits;
use super::lifecycle::stays::arriving_robots;
use super::lifecycle::tidying::book;
use super::missions::admission::independent;
use super::missions::{Chore, Event, Key, Mission, Missions, Phase};
use super::outbox::Outbox;
use super::overload::Overload;
use super::pacing::Pacing;
use super::progress::Progress;
use super::unavailable::{Closures, Unavailable};
use batteries::BatteryWatch;
use enquiries::Enquiries;
use goal_record::GoalRecord;
use invariants::Invariants;
use situation::{horizon, situation};

/// The steps of an epoch are kept until it ends. When a robot has this many, the next epoch is opened. More steps cost
/// memory and longer messages; fewer interrupt the team more often.
const STEPS_PER_EPOCH: usize = 128;
/// The most steps of a robot in an epoch while a whole plan runs. It is higher, since that plan would have to be made
/// again in a new epoch.
const STEPS_BESIDE_WHOLE_PLAN: usize = 1024;
/// Dispatching may read the whole state after an observation. So with executors it collects the inputs of so many
/// microseconds for each fact, but of no more than this share of a step.
const INTERVAL_PER_FACT_US: u64 = 15;
const INTERVAL_PER_STEP: f64 = 1.0 / 3.0;
/// From so many robots on, dispatching runs about once for each step. Robots have steps enough, and only new jobs begin a
/// little later.
const LARGE_TEAM: usize = 256;
const LARGE_INTERVAL_PER_STEP: f64 = 0.75;
const INTERVAL_PER_ROBOT_US: u64 = 1_000;
/// When the plan has run out of effort, it goes on after this pause, in which requests are answered.
const BREAK_US: u64 = 1_000;
/// The team is overloaded once every turn for so long has run out of effort.
const OVERLOADED_AFTER: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(super) struct Dispatching {
    /// From the first survey on.
    plan: Option<RollingPlan>,
    /// The epoch of the plan's committed steps.
    epoch: Epoch,
    enquiries: Enquiries,
    invariants: Invariants,
    goal_record: GoalRecord,
    pub set_downs: SetDowns,
    batteries: BatteryWatch,
    /// The missions that nothing holds back, the most urgent first.
    eligible: Vec<Key>,
    /// A mission may lack jobs, or the survey may be out of date.
    has_news: bool,
    seen: Seen,
    reviewed_at: Tick,
    enquired_at: Tick,
    /// When the missions that are being collected are bid for, even without news.
    collects_until: Option<Tick>,
    pacing: Pacing,
    /// When the plan goes on with the work that one turn had no effort left for.
    resumes_at: Option<Tick>,
    /// Since when every turn has left such work.
    behind_since: Option<Tick>,
}

/// How far the plan has taken note of each source of changes. `None` has it look again.
#[derive(Default)]
struct Seen {
    /// The revision of the missions when the eligible ones were chosen.
    missions: Option<u64>,
    /// The version of the world state and the revision of the table of unavailable things when steps were last committed.
    world: Option<(u64, u64)>,
    /// The arbiter's count of changes outside the plan; `None` before the plan has begun an epoch.
    disturbances: Option<u64>,
    /// How many ways had opened when the last whole plan was committed.
    openings: u64,
    /// The open steps that hang or are in doubt.
    stuck: BTreeSet<GroundAct>,
    /// Whether the robots had something to do for their batteries.
    has_recharges: bool,
}

/// Queries for the other parts of the standing team.
impl Dispatching {
    pub fn plan(&self) -> Option<&RollingPlan> {
        self.plan.as_ref()
    }

    pub(crate) fn plan_mut(&mut self) -> Option<&mut RollingPlan> {
        self.plan.as_mut()
    }

    /// Whether another mission may have robots.
    pub(crate) fn has_others_than(&self, key: Key) -> bool {
        self.eligible.iter().any(|other| *other != key)
    }

    /// Whether there is something to dispatch, and nothing that needs a round.
    pub(crate) fn is_wanted(&self, core: &ServiceView, missions: &Missions) -> bool {
        let awaits_charger =
            |it: &Mission| culprits(it).iter().any(|outage| matches!(outage, Outage::Charger(_)));
        let has_recharges =
            self.batteries.is_due || self.plan.as_ref().is_some_and(RollingPlan::has_recharges);
        let has_work = missions.open().any(|it| it.is_active() || awaits_charger(it))
            || self.set_downs.is_due(core, missions)
            || has_recharges;
        // A team whose missions need rounds still has the dispatcher see to its batteries between them.
        let only_recharges = || {
            has_recharges
                && !core.has_common_clock()
                && !missions.open().any(Mission::is_active)
                && !has_new_chances(core, missions)
                && self.enquiries.refusal(core).is_none()
        };
        has_work
            && !core.roster().available().is_empty()
            && (self.why_rounds(core, missions).is_none() || only_recharges())
    }

    /// What keeps the dispatcher from the missions that are active now.
    pub(crate) fn why_rounds(&self, core: &ServiceView, missions: &Missions) -> Option<String> {
        if core.is_project() {
            return Some("the jobs have windows, shifts, order, tools, crews or rewards".into());
        } else if let Some(why) = core.objection_to_dispatching().or_else(|| self.enquiries.refusal(core)) {
            return Some(why.into());
        }
        // A chore gets its round when no mission needs the team.
        let is_idle = missions.active_count() == 0;
        let mut waiting = missions.unusual_with_chores(|it| it.escalation.approach.needs_round());
        let mission = waiting.find(|it| it.phase().is_admissible() && it.is_chore() == is_idle)?;
        Some(format!("{} needs a plan for the whole team", mission.id()))
    }

    pub fn overload(&self, core: &ServiceView) -> Option<Overload> {
        let since = self.behind_since.filter(|_| core.activity() == Activity::Dispatching)?;
        let delay = Duration::from_micros(core.now().since_us(since));
        (delay >= OVERLOADED_AFTER)
            .then(|| Overload::new("the dispatcher has been behind with jobs and routes", delay))
    }

    /// When the input is looked at that has come during the interval, or the plan goes on.
    pub(crate) fn dispatches_at(&self, core: &ServiceView) -> Option<Tick> {
        let next = self.pacing.owed_at().into_iter().chain(self.resumes_at).min();
        next.filter(|_| core.activity() == Activity::Dispatching)
    }

    /// The moves of the roadmap that an outage closes, for a search.
    pub(crate) fn moves_closed_by(&mut self, cx: &Context, missions: &Missions, outage: &Outage) -> Vec<Ban> {
        self.set_situation(cx, missions);
        let plan = self.plan.as_mut().zip(cx.core.semantics());
        plan.map(|(plan, semantics)| plan.moves_closed_by(semantics, outage)).unwrap_or_default()
    }
}

/// An epoch of dispatching.
impl Dispatching {
    /// Takes up the open epoch.
    pub(crate) fn begin(&mut self, cx: &mut Context, missions: &Missions, outbox: &mut Outbox) {
        cx.epochs.spend(&cx.core);
        cx.core.begin_dispatching();
        self.behind_since = None;
        cx.progress.begin_dispatching(cx.core.epoch(), cx.core.team().members.len());
        self.seen.stuck = cx.unavailable.stuck_steps().cloned().collect();
        self.seen.missions = None;
        self.restart_plan(&cx.core, missions);
        self.call_again(&mut cx.core, outbox);
        if cx.core.team().members.len() >= LARGE_TEAM {
            // That was work enough for one turn. But no robot has a next step, so the usual interval is too long.
            self.resumes_at = None;
            self.pacing.wait_until(cx.now().after_us(BREAK_US));
        }
    }

    /// Has the plan go on from the present state, without the steps that have not begun.
    fn restart_plan(&mut self, core: &ServiceView, missions: &Missions) {
        self.invariants.renew(missions);
        // The state of a large world takes long to copy, and this is asked at each input until there is a plan.
        let Some(plan) = &mut self.plan else { return };
        let Some((state, semantics)) = core.expected_state().zip(core.semantics()) else { return };
        plan.set_energy_policy(core.energy_policy());
        let restraints = self.invariants.restraints(core, &state);
        let epoch = std::mem::replace(&mut self.epoch, core.epoch());
        let changed = plan.restart(semantics, state, restraints, core.is_open_in(epoch));
        self.enquiries.note_changes(changed);
        self.seen.disturbances = Some(core.view().status().disturbances);
        self.seen.world = None;
    }

    /// Forgets all jobs, since the missions are planned in a round.
    pub(crate) fn stop(&mut self, progress: &mut Progress, missions: &mut Missions, outbox: &mut Outbox) {
        self.end_enquiry(outbox);
        for key in missions.keys(|_| true) {
            missions.note(key, |mission| mission.not_before = None);
            let event = match missions.get(key).map(Mission::phase) {
                Some(Phase::Planning { is_alone: true }) => Event::NeedsPlan { is_alone: false },
                Some(Phase::Planned { is_alone: true, .. }) => Event::Waits(None),
                Some(Phase::Deferred(_)) => Event::Released,
                _ => continue,
            };
            missions.apply(key, event);
        }
        progress.agendas.clear();
        if let Some(plan) = &mut self.plan {
            for key in Vec::from_iter(plan.missions()) {
                plan.withdraw(key);
            }
        }
    }

    /// Does what has become possible. It may end the epoch.
    pub(crate) fn dispatch(&mut self, cx: &mut Context, missions: &mut Missions, outbox: &mut Outbox) {
        if self.enquiries.collect_bids(&mut cx.core, outbox) {
            self.seen.world = None;
        }
        let resumes = self.resumes_at.take_if(|at| *at <= cx.now()).is_some();
        if !self.pacing.admits(cx.now(), interval_us(&cx.core)) && !resumes {
            return;
        }
        if !self.follow_world(&mut cx.core, &mut cx.epochs, &cx.unavailable, &cx.closures, missions)
            || self.is_catching_up(&cx.core)
        {
            return;
        }
        self.end_spent_missions(cx, missions);
        deferral::defer_early_missions(&cx.core, missions);
        self.order_set_downs(cx, missions);
        let causes = self.choose_missions(&cx.core, missions);
        if causes.into_iter().any(|cause| cx.epochs.request(&mut cx.core, cause))
            || !self.choose_approaches(&mut cx.core, &cx.vocabulary, &mut cx.epochs, missions)
        {
            return;
        }
        self.commit_whole_plans(cx, missions);
        if let Some(entry) = self.goal_record.next_entry(&cx.core, missions, self.plan.as_ref()) {
            cx.core.write(entry);
        }
        if !deferral::holds_logical_clock(
            &cx.core,
            &cx.unavailable,
            missions,
            self.plan.as_ref(),
            &self.eligible,
        ) {
            let committed = self.commit_steps(cx, missions);
            self.hand_out_steps(cx, missions, &committed);
            for key in self.plan.iter_mut().flat_map(|plan| std::mem::take(&mut plan.interrupted)) {
                missions.edit(key, |mission| mission.has_set_down = true);
            }
            if self.follow_batteries(&cx.core, &mut cx.robots) {
                cx.list_outages(missions);
            }
        }
        self.end_spent_missions(cx, missions);
        self.review(cx, missions);
        if self.choose_approaches(&mut cx.core, &cx.vocabulary, &mut cx.epochs, missions) {
            self.enquire(&cx.core, missions, outbox);
        }
        let Some(plan) = &self.plan else { return };
        if std::mem::replace(&mut self.seen.has_recharges, plan.has_recharges()) != self.seen.has_recharges {
            // It may have been all that there was to do.
            self.seen.missions = None;
        }
        cx.progress.agendas = plan.agendas();
        if plan.most_steps() > if plan.has_whole_plan() { STEPS_BESIDE_WHOLE_PLAN } else { STEPS_PER_EPOCH } {
            cx.epochs.request(&mut cx.core, Cause::Full);
        }
    }

    /// Whether the newest frame shows a change whose facts cannot be read yet.
    fn is_catching_up(&self, core: &ServiceView) -> bool {
        self.plan.is_some() && self.seen.disturbances != Some(core.view().status().disturbances)
    }

    /// Takes note of ended steps and of observations. False if the epoch has ended, since steps have to be taken back.
    fn follow_world(
        &mut self,
        core: &mut Service,
        epochs: &mut Epochs,
        unavailable: &Unavailable,
        closures: &Closures,
        missions: &Missions,
    ) -> bool {
        let is_detour = self.seen.openings != closures.openings();
        if is_detour && self.plan.as_ref().is_some_and(RollingPlan::has_whole_plan) {
            self.seen.openings = closures.openings();
            if epochs.request(core, Cause::NewWay) {
                return false;
            }
        }
        let stuck = BTreeSet::from_iter(unavailable.stuck_steps().cloned());
        let before = std::mem::replace(&mut self.seen.stuck, stuck);
        if !self.seen.stuck.is_subset(&before) && epochs.request(core, Cause::HungStep) {
            return false;
        }
        if self.seen.disturbances.is_none() {
            self.restart_plan(core, missions);
            return true;
        }
        let Some(plan) = &mut self.plan else { return true };
        // Other objects fit the description in a rule than when the steps were committed.
        if core.has_described_rules() && plan.bans() != core.rule_bans() && epochs.request(core, Cause::Rules)
        {
            return false;
        }
        let has_missed_literal = plan.next_literal().is_some_and(|time| time <= core.logical_time());
        if has_missed_literal && epochs.request(core, Cause::TimedLiteral) {
            return false;
        }
        let view = core.view();
        plan.follow(core.semantics().map_or(0.0, |semantics| semantics.now), |agent| view.progress(agent));
        if self.seen.disturbances == Some(view.status().disturbances) {
            return true;
        }
        let Some(semantics) = core.semantics().filter(|_| view.is_readable()) else { return true };
        let open = Vec::from_iter(view.status().attempts.iter().map(|attempt| &attempt.act));
        let differences = self.seen.disturbances.and_then(|seen| view.differences_since(seen));
        let changed = differences.and_then(|facts| plan.observe_differences(semantics, facts, &open));
        let changed = changed.or_else(|| {
            let state = core.state_after_open_steps()?;
            let restraints = self.invariants.restraints(core, &state);
            plan.observe(semantics, state, restraints, core.is_open_in(view.epoch()))
        });
        let Some(changed) = changed else {
            return !epochs.request(core, Cause::Observation);
        };
        self.enquiries.note_changes(changed);
        self.seen.disturbances = Some(view.status().disturbances);
        self.seen.world = None;
        self.has_news = true;
        true
    }

    fn order_set_downs(&mut self, cx: &Context, missions: &mut Missions) {
        if !self.set_downs.is_due(&cx.core, missions) {
            return;
        }
        self.set_situation(cx, missions);
        if let Some(plan) = &mut self.plan {
            self.set_downs.hand_out(&cx.core, missions, plan);
        }
        // Without a place for the load, there may be nothing left to dispatch.
        self.seen.missions = None;
    }

    /// Decides which missions may have jobs, if they have changed. Gives the causes for ending the epoch.
    fn choose_missions(&mut self, core: &ServiceView, missions: &mut Missions) -> BTreeSet<Cause> {
        if self.seen.missions.replace(missions.revision()) == Some(missions.revision()) {
            return BTreeSet::new();
        }
        let (eligible, held) = independent(missions);
        let wanted = BTreeSet::from_iter(eligible.iter().copied());
        self.eligible = eligible;
        self.has_news = true;
        self.seen.world = None;
        for (key, why) in held {
            // The mission that it waits for may need them.
            missions.note(key, |mission| mission.escalation.reserved.clear());
            missions.apply(key, Event::Waits(Some(why)));
        }
        let mut causes = BTreeSet::new();
        if let Some(plan) = &mut self.plan {
            let unwanted = BTreeSet::from_iter(plan.missions().filter(|key| !wanted.contains(key)));
            for &key in &unwanted {
                plan.withdraw(key);
            }
            let cause = |key: &Key| if Chore::of(*key).is_some() { Cause::Chore } else { Cause::Withdrawal };
            causes.extend(plan.moving().intersection(&unwanted).map(cause));
        }
        if !self.is_wanted(core, missions) {
            causes.insert(Cause::NoWork);
        }
        if self.invariants.renew(missions) {
            causes.insert(Cause::Rules);
        }
        causes
    }

    /// Commits further steps for the robots that run short of them, which have yet to be handed out.
    fn commit_steps(&mut self, cx: &Context, missions: &Missions) -> Vec<Committed> {
        let world = cx.core.view().frame().map(|frame| (frame.version(), cx.unavailable.revision()));
        if world == std::mem::replace(&mut self.seen.world, world) {
            return Vec::new();
        }
        self.set_situation(cx, missions);
        let (Some(plan), Some(semantics)) = (&mut self.plan, cx.core.semantics()) else { return Vec::new() };
        let committed = plan.advance(semantics, &self.enquiries.bidders(), horizon(&cx.core));
        self.behind_since = plan.is_behind().then(|| self.behind_since.unwrap_or(cx.now()));
        if plan.is_behind() {
            self.seen.world = None;
            self.resumes_at = Some(cx.now().after_us(BREAK_US));
        }
        committed
    }

    fn set_situation(&mut self, cx: &Context, missions: &Missions) {
        if let (Some(plan), Some(semantics)) = (&mut self.plan, cx.core.semantics()) {
            let situation = situation(cx, missions, plan);
            let mut arriving =
                arriving_robots(&cx.core, &cx.progress, missions, &situation.staying, plan.state());
            // The mission that one of them waits for may need its robot.
            arriving.retain(|(key, _)| self.eligible.contains(key));
            plan.set_arriving(arriving.iter().map(|(_, agent)| agent.index()).collect());
            plan.set_situation(semantics, situation);
        }
    }

    fn hand_out_steps(&mut self, cx: &mut Context, missions: &mut Missions, committed: &[Committed]) {
        if committed.is_empty() {
            return;
        }
        self.has_news |= committed.iter().any(|step| step.kind == Kind::Work);
        for step in committed {
            cx.progress.append(step);
            book(&cx.core, missions, (&step.step.act, step.mission), Ledger::expect);
            if let Some(key) = step.mission.filter(|_| step.kind != Kind::MakingWay) {
                start(missions, key);
                missions.note(key, |mission| mission.history.obstruction = None);
            }
        }
        let subtask = |step: &Committed| Some(missions.get(step.mission?)?.subtask_id());
        cx.core.extend(committed, subtask);
        // A long step of the equipment is unavailable from now on, and a mission may be about to wait for it.
        if committed.iter().any(|step| cx.core.team().is_channel(step.agent.index())) {
            cx.list_outages(missions);
        }
    }
}

/// A mission has got a robot.
fn start(missions: &mut Missions, key: Key) {
    if missions.is(key, |mission| matches!(mission.phase(), Phase::Ready(_))) {
        missions.note(key, |mission| mission.history.retry.forget_failed_rounds());
        missions.apply(key, Event::Started);
    }
}

fn interval_us(core: &ServiceView) -> u64 {
    let step_us = core.tempo().usual().map_or(0.0, |usual| usual.step_us);
    let robots = core.team().members.len();
    if robots >= LARGE_TEAM {
        return (INTERVAL_PER_ROBOT_US * robots as u64).min((LARGE_INTERVAL_PER_STEP * step_us) as u64);
    }
    let facts = core.view().last_known_facts().len() as u64;
    (INTERVAL_PER_FACT_US * facts).min((INTERVAL_PER_STEP * step_us) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{add, goal, yard};

    #[test]
    fn of_two_missions_about_one_thing_the_first_is_chosen_and_without_any_the_epoch_ends() {
        let ((core, _), mut missions) = (yard(&[]), Missions::default());
        let mut dispatching = Dispatching::default();
        assert_eq!(dispatching.choose_missions(&core, &mut missions), [Cause::NoWork].into());
        let [first, _, other] =
            ["(in t a)", "(in t b)", "(swept a)"].map(|text| add(&core, &mut missions, goal(text)));
        assert!(dispatching.choose_missions(&core, &mut missions).is_empty());
        assert_eq!(dispatching.eligible, [first, other]);
    }
}
