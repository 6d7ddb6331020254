//! Planning in rounds: the running missions are one task, which the coordinator plans and follows as in a run. That set changes
//! only between epochs.
//!
//! When an epoch has no plan yet, `Standing` calls `close` for the last round, and then `open` unless it can dispatch.
//! The *lineup* maps the task's sub-goals to their missions, and a *chore* is a mission that the team gives itself. A
//! mission is planned *beside the others* if a search of its own runs while the rest go on.

mod ahead;
mod applicants;
mod lead;
mod lookahead;
mod project;
mod standstill;
mod steps;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_machine::machine::service::{Activity, Round, Service, ServiceView};
use lamma_planning::auction::KeptStep;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::Subgoal;
use lamma_protocol::{AgentId, Epoch, Tick};
use lamma_rolling::Outage;

use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::{Cause, Epochs};
use crate::lifecycle::endings::{complete_reached, fail};
use crate::lifecycle::goals::parts_of;
use crate::lifecycle::left_out::has_new_chances;
use crate::lifecycle::loads::note_origins;
use crate::lifecycle::steps::charge_refusal;
use crate::lifecycle::tidying::{book_round, has_restoring_steps_left, restore_for};
use crate::lifecycle::verdicts::{self, block, obstruct, request_plan, verdict};
use crate::missions::escalation::{Approach, Escalation};
use crate::missions::lineup::Lineup;
use crate::missions::prepared::Prepared;
use crate::missions::{Chore, Event, Key, Mission, Missions, Reason, Verdict};
use crate::outbox::Outbox;
use crate::progress::Progress;
use crate::unavailable::{Closures, Unavailable};
use crate::vocabulary::Vocabulary;
use ahead::{Ahead, searches_ahead};
use applicants::{admission, room, waiting_chore};
use lead::Lead;
use lookahead::{release_waiting, takers};
use project::{offer_left_out, orders};
use standstill::Standstill;
use steps::{judge_deadlines, steps_of};

/// How long several missions may be planned for together. One alone has the team's time limit.
const SHARED_PLANNING_MS: u64 = 10_000;
/// A round's budget is at least this multiple of the last successful round's time. A larger factor cuts fewer rounds
/// short, but lets a hopeless round hold up the team for longer.
const BUDGET_FACTOR: u64 = 4;
/// New missions cannot end a new plan for as long as its round took, within these bounds. Longer protection lets robots
/// work more between rounds, but makes new missions wait.
const SHORTEST_PROTECTION_US: u64 = 2_000;
const LONGEST_PROTECTION_US: u64 = 1_000_000;
/// A robot is slow from this multiple of the usual times on.
const SLOW: f64 = 4.0;

#[derive(Debug, Default)]
pub(crate) struct Rounds {
    /// Running missions that have not been part of a plan since their admission.
    newcomers: BTreeSet<Key>,
    /// The plans that some newcomers have got from searches of their own.
    prepared: BTreeMap<Key, Arc<Prepared>>,
    began: Tick,
    /// How long the last successful round took.
    took_us: u64,
    offer: Offer,
    /// The generation of the circumstances when the round began.
    generation: u64,
    /// A robot has been out since then, or a rule in force. That may be over by the time the verdict is read.
    was_restricted: bool,
    /// How many ways had opened when the round began. After a further opening, the plan may be a detour.
    openings: u64,
    /// Its plan has not been compared with the deadlines.
    is_new_plan: bool,
    /// The missions' revision and the number of free robots when admission was last decided.
    admitted_at: Option<(u64, usize)>,
    standstill: Standstill,
    /// In a project: what the plan leaves out has not been applied to the missions that were blocked before.
    has_unjudged: bool,
    /// The search beside the running plan, and how many there have been.
    ahead: Option<Ahead>,
    searches: u64,
    lead: Lead,
}

/// To whom the newcomers are offered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Offer {
    /// To the free robots, if there are enough.
    #[default]
    Undecided,
    FreeRobots,
    /// To all robots, since no plan was found with the free ones.
    AllRobots,
}

fn running(missions: &Missions) -> Vec<Key> {
    missions.keys(Mission::is_running)
}

fn is_past_intermediates(mission: &Mission) -> bool {
    let is_past = |(index, subgoal): (usize, &Subgoal)| subgoal.lasting || mission.reached.contains(&index);
    mission.subgoals().enumerate().all(is_past)
}

/// An ordered mission that is planned in a round stays in rounds. Its robots may begin later parts early, and the
/// dispatcher could not go on from there.
fn keep_ordered_in_rounds(missions: &mut Missions, keys: impl Iterator<Item = Key>) {
    for key in keys {
        if missions.is(key, Mission::is_ordered) {
            missions.note(key, |mission| mission.escalation = Escalation::to(Approach::Round));
        }
    }
}

fn why_no_robot(unavailable: &Unavailable) -> String {
    let resting = unavailable.in_force().find(|outage| matches!(outage, Outage::Resting(_)));
    match resting {
        Some(outage) => {
            format!("no robot is available: {}", unavailable.describe(std::slice::from_ref(outage)))
        }
        None => "no robot is available".into(),
    }
}

/// Opening a round.
impl Rounds {
    /// After a restart, only the missions of the journalled plan are still running.
    pub fn resume(progress: &Progress, missions: &mut Missions) {
        let planned = progress.lineup.missions();
        keep_ordered_in_rounds(missions, planned.iter().copied());
        for key in missions.keys(|mission| mission.is_running() && !planned.contains(&mission.key)) {
            missions.apply(key, Event::Waits(None));
        }
    }

    /// Whether newcomers that the first choice of robots has failed are about to be offered to all.
    pub(crate) fn is_offering_again(&self, missions: &Missions) -> bool {
        self.offer == Offer::AllRobots
            && self.newcomers.iter().any(|key| missions.is(*key, Mission::is_running))
    }

    /// Admits missions, and has the coordinator plan for all that run.
    pub fn open(&mut self, cx: &mut Context, missions: &mut Missions, outbox: &mut Outbox) {
        self.end_search_ahead(outbox);
        // A round has one set of prohibitions, where the dispatcher has one for each mission.
        let bans =
            missions.submitted().filter(|it| it.is_running()).map(Mission::bans).find(|it| !it.is_empty());
        let bans = bans.unwrap_or_default().to_vec();
        let waits = |it: &Mission| it.awaits_own_step() || !it.is_chore() && it.bans() != bans;
        for key in missions.keys(|mission| mission.is_running() && waits(mission)) {
            missions.apply(key, Event::Waits(None));
        }
        let has_robots = !cx.core.roster().available().is_empty();
        // The second try, with all robots, admits no new mission. Otherwise a failure might never be traced to one
        // mission.
        if self.is_offering_again(missions) && has_robots {
            return self.plan(cx, missions);
        }
        if running(missions).is_empty() {
            cx.core.clear_task();
            cx.progress.lineup = Lineup::default();
        }
        self.admit(cx, missions);
        if !has_robots {
            let halted = Vec::from_iter(cx.core.roster().halted.iter().copied().map(Outage::Halted));
            // A goal that holds need not wait for halted robots. Robots that are off duty may not be where the team
            // believes.
            let keys = missions.keys(|mission| !halted.is_empty() && is_past_intermediates(mission));
            complete_reached(
                &mut cx.core,
                &cx.vocabulary,
                &cx.robots,
                &cx.progress,
                missions,
                keys.into_iter().collect(),
            );
            for key in running(missions) {
                if halted.is_empty() {
                    block(
                        cx,
                        missions,
                        None,
                        key,
                        verdict(cx, OutcomeKind::Infeasible, why_no_robot(&cx.unavailable)),
                    );
                } else {
                    obstruct(cx, missions, key, halted.clone());
                }
            }
        } else if !running(missions).is_empty() || has_new_chances(&cx.core, missions) {
            self.plan(cx, missions);
        }
        self.ahead = None;
    }

    fn admit(&mut self, cx: &Context, missions: &mut Missions) {
        self.prepared.clear();
        let mut decision = admission(cx, missions);
        if decision.preempts {
            for key in running(missions) {
                missions.apply(key, Event::Waits(Some(Reason::Preempted)));
            }
            decision = admission(cx, missions);
        }
        // Missions that have come during a search wait for the next one.
        if let Some(searched) = self.ahead.as_ref().map(|ahead| ahead.lineup.missions())
            && decision.admitted.iter().any(|key| searched.contains(key))
        {
            decision.admitted.retain(|key| searched.contains(key));
        } else if !decision.admitted.is_empty() {
            self.ahead = None;
        }
        if decision.admitted.is_empty() {
            if let Some(key) = waiting_chore(&cx.progress, missions) {
                self.begin(missions, key);
            }
            return;
        }
        let facts = cx.core.view().state().unwrap_or_default();
        note_origins(&cx.core, missions, &decision.admitted, &facts);
        for key in decision.admitted {
            self.begin(missions, key);
        }
    }

    fn begin(&mut self, missions: &mut Missions, key: Key) {
        self.prepared.extend(missions.get(key).and_then(Mission::prepared).map(|plan| (key, plan.clone())));
        missions.apply(key, Event::Started);
        self.newcomers.insert(key);
    }

    /// The newcomers that are tied to no robot yet.
    fn unbound<'a>(&'a self, missions: &'a Missions) -> impl Iterator<Item = &'a Mission> {
        self.newcomers.iter().filter_map(|key| missions.get(*key)).filter(|mission| {
            let is_named = mission.subgoals().any(|subgoal| !subgoal.meant_for.is_empty());
            let is_bound = is_named
                || mission.has_begun()
                || mission.ageing.is_pressed
                || mission.history.retry.has_overrun();
            mission.is_running() && !is_bound
        })
    }

    /// The robots to which the unbound missions are offered first, if there is one for each part of their goals. Those
    /// that are slow or have an idle job are among them only if they are needed.
    fn first_choice(&self, cx: &Context, missions: &Missions) -> Option<Vec<AgentId>> {
        if self.offer == Offer::AllRobots || !cx.core.view().status().has_executors || cx.core.is_project() {
            return None;
        }
        let needed: usize =
            self.unbound(missions).map(|mission| parts_of(&cx.core, &cx.vocabulary, mission)).sum();
        let takers = takers(cx, missions);
        let is_fit = |agent: &AgentId| {
            missions.get(Chore::Idle(*agent).key()).is_none() && cx.core.tempo().pace(*agent) < SLOW
        };
        let fit = takers.iter().copied().filter(is_fit);
        let choice = [fit.collect(), takers].into_iter().find(|robots: &Vec<_>| robots.len() >= needed)?;
        (needed > 0 && choice.len() < cx.core.roster().available().len()).then_some(choice)
    }

    /// Has the coordinator plan for the running missions.
    fn plan(&mut self, cx: &mut Context, missions: &mut Missions) {
        let choice = self.first_choice(cx, missions);
        if self.newcomers.iter().any(|key| missions.is(*key, |mission| !mission.is_chore())) {
            let may_be_needed = |chore: Chore| {
                choice.as_ref().zip(chore.robot()).is_none_or(|(choice, robot)| choice.contains(&robot))
            };
            for key in missions.keys(|it| it.is_running() && Chore::of(it.key).is_some_and(may_be_needed)) {
                missions.apply(key, Event::Waits(None));
            }
        }
        let mut keys = running(missions);
        keep_ordered_in_rounds(missions, keys.iter().copied());
        keys.extend(offer_left_out(cx, missions, &keys));
        let (lineup, mut round) = self.round_for(cx, missions, &keys);
        if let Some(choice) = &choice {
            for busy in cx.core.agents().into_iter().filter(|agent| !choice.contains(agent)) {
                let subgoals = self.unbound(missions).flat_map(|mission| lineup.subgoals(mission.key));
                round.excluded.extend(subgoals.map(|subgoal| (subgoal, busy.index())));
            }
            self.offer = Offer::FreeRobots;
        } else if self.offer == Offer::FreeRobots {
            self.offer = Offer::Undecided;
        }
        self.began = cx.now();
        self.lead = Lead::of(&cx.core);
        self.generation = cx.generation;
        self.was_restricted = cx.is_restricted();
        round.kept = self.kept_steps(&mut cx.core, &cx.progress, &cx.closures, missions, &lineup);
        let mut orders = cx.core.is_project().then(|| orders(cx, missions, &lineup, &self.newcomers));
        if let (Some(orders), Some(Ahead { lineup: searched, steps: Some(steps), .. })) =
            (&mut orders, self.ahead.take())
        {
            round.kept = Self::renumbered(steps, &searched, &lineup, |_| true);
            orders.is_searched = true;
        }
        cx.epochs.spend(&cx.core);
        cx.core.plan_round(round, orders);
        cx.progress.lineup = lineup;
    }

    /// The round for these missions, without kept steps.
    fn round_for(&self, cx: &Context, missions: &Missions, keys: &[Key]) -> (Lineup, Round) {
        let (lineup, task, reached) = Lineup::of(keys.iter().filter_map(|key| missions.get(*key)));
        let mut excluded = BTreeSet::new();
        for &agent in &cx.robots.leaving {
            let others = keys.iter().filter(|key| !cx.progress.serves(agent, **key));
            excluded
                .extend(others.flat_map(|key| lineup.subgoals(*key)).map(|subgoal| (subgoal, agent.index())));
        }
        let failing = cx.unavailable.in_force().filter_map(|outage| match outage {
            Outage::Failing(step) => Some(step.ban()),
            _ => None,
        });
        let limit = cx.core.durations().planning_ms;
        let is_shared = keys.len() > 1 && !cx.core.is_project();
        let round = Round {
            task,
            is_new_task: lineup != cx.progress.lineup,
            reached,
            kept: Vec::new(),
            excluded,
            avoided: failing.collect(),
            restore: restore_for(&cx.core, missions, keys),
            time_limit_ms: if is_shared { limit.min(SHARED_PLANNING_MS) } else { limit },
        };
        (lineup, round)
    }

    /// The steps that serve a sub-goal of the new lineup whose mission `keeps` them, in the numbers of that lineup.
    fn renumbered(
        mut steps: Vec<KeptStep>,
        old: &Lineup,
        new: &Lineup,
        keeps: impl Fn(Key) -> bool,
    ) -> Vec<KeptStep> {
        let positions = BTreeMap::from_iter(new.iter().zip(0..));
        for step in &mut steps {
            let owners = step.subgoals.iter().filter_map(|&subgoal| old.owner(subgoal));
            step.subgoals =
                owners.filter(|(key, _)| keeps(*key)).filter_map(|it| positions.get(&it).copied()).collect();
        }
        steps.retain(|step| !step.subgoals.is_empty());
        steps
    }

    /// What is left of the last plan, then the plans that were made beside it, in the sub-goals of the new lineup.
    fn kept_steps(
        &mut self,
        core: &mut Service,
        progress: &Progress,
        closures: &Closures,
        missions: &Missions,
        lineup: &Lineup,
    ) -> Vec<KeptStep> {
        let mut kept = core.take_kept_steps();
        if std::mem::replace(&mut self.openings, closures.openings()) != self.openings {
            kept.clear();
        }
        // A mission that was queued again before it began is auctioned anew.
        let keeps = |key: Key| !self.newcomers.contains(&key) || missions.is(key, Mission::has_begun);
        let mut kept = Self::renumbered(kept, &progress.lineup, lineup, keeps);
        for (key, prepared) in std::mem::take(&mut self.prepared) {
            let first_job = kept.iter().map(|step| step.job + 1).max().unwrap_or(0);
            for mut step in core.steps_to_keep(&prepared.plan) {
                step.job += first_job;
                step.subgoals = step.subgoals.iter().filter_map(|&it| lineup.position((key, it))).collect();
                kept.push(step);
            }
        }
        kept
    }
}

/// While it is planned and carried out.
impl Rounds {
    pub(crate) fn note_restrictions(&mut self, cx: &Context) {
        self.was_restricted |= cx.is_restricted();
    }

    /// No step begins while a round lasts. One that overruns its budget while other missions wait is ended, and its
    /// newcomer is planned beside the others.
    pub(crate) fn enforce_budget(&mut self, cx: &mut Context, missions: &mut Missions) {
        let overruns =
            missions.open().filter(|it| it.is_running()).map(|it| it.history.retry.overruns()).max();
        // The missions of a project would take longer one by one.
        if cx.core.is_project() {
            return;
        }
        let least_us = BUDGET_FACTOR * self.took_us;
        if cx.now() < self.began.after_us(overruns.unwrap_or_default().budget_us(least_us)) {
            return;
        }
        // A round with the user's own method is not ended: a plan beside the others would be made by the built-in
        // methods.
        if cx.core.has_own_method()
            || running(missions).len() == 1 && admission(cx, missions).admitted.is_empty()
        {
            return;
        }
        // The search may be long only because it has to avoid an action that has tries left.
        if cx.epochs.retry_failing_steps(&mut cx.core) {
            return;
        }
        cx.epochs.request(&mut cx.core, Cause::Round);
        let why = "planning has blocked the other missions for too long";
        cx.core.forget_replans();
        let (suspects, others) = self.take_suspects(missions);
        let only = suspects.first().filter(|_| suspects.len() == 1).and_then(|key| missions.get(*key));
        match only
            .filter(|mission| !mission.is_chore())
            .map(|mission| (mission.key, mission.history.retry.has_overrun()))
        {
            // It has a plan by itself, so the trouble lies in the combination.
            Some((key, true)) if !others.is_empty() => try_later(cx, missions, key, others, why),
            Some((key, _)) => {
                missions.edit(key, |mission| mission.history.retry.note_overrun());
                request_plan(&cx.core, missions, key);
            }
            None => {
                for key in suspects {
                    try_later(cx, missions, key, BTreeSet::new(), why);
                }
            }
        }
    }

    /// Follows the plan that the coordinator has handed out, if it is a new one.
    pub(crate) fn adopt_plan(
        &mut self,
        core: &ServiceView,
        vocabulary: &Vocabulary,
        progress: &mut Progress,
        epochs: &mut Epochs,
        missions: &mut Missions,
    ) {
        let epoch = core.epoch();
        let (plan, epoch) = match (core.running_plan(), core.closing_plan()) {
            (Some(running), _) if progress.epoch() != epoch => (running, epoch),
            // After a restart between two plans.
            (_, Some(closing)) if progress.is_unknown() => (closing, Epoch(epoch.0.saturating_sub(1))),
            _ => return,
        };
        let steps = steps_of(core, vocabulary, progress, missions, plan);
        book_round(core, missions, &steps);
        let began = if core.view().status().has_executors { core.site_time() } else { core.plan_start() };
        progress.begin_round(epoch, steps, began);
        if core.is_project() && core.running_plan().is_some() {
            self.follow_choice(core, &progress.lineup, missions);
        }
        // A plan that was restored from the journal had no round in this process.
        self.took_us = if self.began == Tick(0) { 0 } else { core.now().since_us(self.began) };
        self.offer = Offer::Undecided;
        self.is_new_plan = true;
        self.standstill = Standstill::default();
        self.admitted_at = None;
        // A logical clock stands still while the team plans.
        if !core.has_common_clock() {
            epochs.protect(
                core.now().after_us(self.took_us.clamp(SHORTEST_PROTECTION_US, LONGEST_PROTECTION_US)),
            );
        }
        for key in std::mem::take(&mut self.newcomers) {
            if missions.is(key, |it| it.history.retry.has_planning_setbacks()) {
                missions.edit(key, |mission| {
                    mission.history.retry.forget_planning_setbacks();
                    mission.behind.clear();
                });
            }
        }
    }

    /// The missions for which the running plan has no step left.
    pub(crate) fn finished_missions(core: &ServiceView, progress: &Progress) -> BTreeSet<Key> {
        let Some(open) = core.open_subgoals() else { return BTreeSet::new() };
        let lineup = &progress.lineup;
        &lineup.missions() - &lineup.owners(&open).collect()
    }

    /// Holds the running plan against the missions' deadlines.
    pub(crate) fn follow_deadlines(&mut self, cx: &Context, missions: &mut Missions) -> Commands {
        match cx.core.running_plan().and(cx.time_unit_ms()) {
            Some(unit_ms) => judge_deadlines(cx, missions, unit_ms, std::mem::take(&mut self.is_new_plan)),
            None => Commands::default(),
        }
    }

    /// Asks for the next round if the running plan may be a detour, or other missions can be admitted.
    pub(crate) fn reconsider(&mut self, cx: &mut Context, missions: &mut Missions, outbox: &mut Outbox) {
        if cx.epochs.allows(&cx.core, Cause::HungStep) && self.standstill.give_way(cx, missions) {
            cx.epochs.request(&mut cx.core, Cause::HungStep);
            return;
        }
        if !cx.epochs.allows(&cx.core, Cause::Admission) {
            self.admitted_at = None;
            return cx.epochs.set_applicants(false);
        }
        if self.openings != cx.closures.openings() {
            cx.epochs.request(&mut cx.core, Cause::NewWay);
        }
        if !cx.core.is_project() {
            release_waiting(cx, missions).carry_out(&mut cx.core, &mut cx.epochs);
        }
        let free_robots = room(cx, missions).free_robots;
        let has_lead = searches_ahead(&cx.core) && self.lead.is_unused(&cx.core, &cx.progress);
        if has_lead {
            self.lead = Lead::of(&cx.core);
        }
        if has_lead || self.admitted_at != Some((missions.revision(), free_robots)) {
            let has_work = has_lead
                || !admission(cx, missions).admitted.is_empty()
                || has_new_chances(&cx.core, missions);
            let has_chore = self.ahead.is_none() && waiting_chore(&cx.progress, missions).is_some();
            let is_ahead = has_work && searches_ahead(&cx.core) && cx.core.activity() == Activity::Executing;
            let is_searching = is_ahead && self.search_ahead(cx, missions, outbox);
            cx.epochs.set_applicants(!is_searching && (has_work || has_chore));
            self.admitted_at = Some((missions.revision(), free_robots));
        }
    }
}

/// Closing it.
impl Rounds {
    /// Takes stock of the plan of the epoch that has closed.
    pub fn close(&mut self, cx: &mut Context, missions: &mut Missions) {
        let end = cx.core.take_plan_end();
        for (key, index) in end.reached.iter().filter_map(|subgoal| cx.progress.lineup.owner(*subgoal)) {
            missions.edit(key, |mission| mission.reached.extend([index]));
        }
        let succeeded = matches!(end.outcome, Some((OutcomeKind::Success, _)));
        let is_interrupted = end.outcome.is_none() && end.refused.is_none();
        let goes_on = |it: &Mission| is_interrupted && has_restoring_steps_left(&cx.core, it);
        let keys =
            missions.keys(|it| it.is_running() && (succeeded || is_past_intermediates(it)) && !goes_on(it));
        complete_reached(
            &mut cx.core,
            &cx.vocabulary,
            &cx.robots,
            &cx.progress,
            missions,
            keys.into_iter().collect(),
        );
        if let Some(refused) = end.refused {
            charge_refusal(
                &mut cx.core,
                &cx.vocabulary,
                &cx.progress,
                &mut cx.unavailable,
                missions,
                refused,
            );
        }
        // A plan that has done all that it could has left out the rest.
        let is_over =
            cx.core.is_project() && end.outcome.is_some() && cx.progress.epoch().next() == cx.core.epoch();
        if is_over {
            self.block_left_out(cx, missions, true);
        }
        match end.outcome {
            Some(_) if is_over && running(missions).is_empty() => cx.core.forget_replans(),
            // The goal holds, but a step in doubt may have undone it.
            Some((OutcomeKind::Success, _)) => {
                if let Some(doubt) = cx.core.doubt(|_| true) {
                    cx.core.forget_replans();
                    self.no_plan(cx, missions, OutcomeKind::GaveUp, doubt);
                }
            }
            Some(_) if self.offer == Offer::FreeRobots => self.offer = Offer::AllRobots,
            Some((kind, why)) => {
                cx.core.forget_replans();
                self.no_plan(cx, missions, kind, why.unwrap_or_default());
            }
            None => {}
        }
    }

    /// Ends the round's attempt, and divides the running missions into those that may be the cause and the others.
    fn take_suspects(&mut self, missions: &Missions) -> (BTreeSet<Key>, BTreeSet<Key>) {
        let newcomers = std::mem::take(&mut self.newcomers);
        self.offer = Offer::Undecided;
        let running = running(missions);
        let (new, old): (BTreeSet<Key>, _) = running.iter().partition(|key| newcomers.contains(key));
        let (chores, submitted): (BTreeSet<Key>, _) =
            running.iter().partition(|key| Chore::of(**key).is_some());
        match (new.is_empty(), chores.is_empty()) {
            (false, _) => (new, old),
            (true, false) => (chores, submitted),
            (true, true) => (submitted, BTreeSet::new()),
        }
    }

    /// Handles a round without a plan. A mission that was planned alone takes the verdict. Of several, the newest are
    /// suspected and tried again one by one.
    fn no_plan(&mut self, cx: &Context, missions: &mut Missions, kind: OutcomeKind, why: String) {
        let (suspects, others) = self.take_suspects(missions);
        match Vec::from_iter(suspects.iter().copied())[..] {
            [key] if others.is_empty() => {
                let verdict = Verdict {
                    generation: self.generation,
                    was_restricted: self.was_restricted,
                    ..verdict(cx, kind, why)
                };
                verdicts::no_plan(cx, missions, None, key, verdict);
            }
            [key] => try_later(cx, missions, key, others, &why),
            _ => {
                for key in suspects {
                    try_later(cx, missions, key, BTreeSet::new(), &why);
                }
            }
        }
    }
}

/// Has a mission checked by itself, and then planned again once the missions `behind` which it waits have ended.
fn try_later(cx: &Context, missions: &mut Missions, key: Key, behind: BTreeSet<Key>, why: &str) {
    if Chore::of(key).is_some() {
        return fail(&cx.core, &cx.vocabulary, missions, key, OutcomeKind::GaveUp, why.into());
    }
    missions.edit(key, |mission| {
        mission.history.retry.note_failed_round();
        mission.behind = behind;
    });
    missions.apply(key, Event::Suspected(None));
}
