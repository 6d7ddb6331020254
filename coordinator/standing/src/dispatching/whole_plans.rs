//! Missions whose plan is committed whole while the other robots drive on.
//!
//! A *whole plan* is a planner's plan for one mission, travel included. The other robots may have spoiled it by the time it is
//! ready. Its robots and places are then reserved, and it is made again for them. So the part of the team that waits is only as
//! large as the mission needs.

use std::collections::BTreeSet;

use lamma_bidding::schema::named_objects;
use lamma_machine::machine::service::ServiceView;
use lamma_planner::GroundCondition;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::operations::conjuncts;
use lamma_planning::plan::team_plan::TimedStep;
use lamma_protocol::message::Step;
use lamma_rolling::{Committed, Misfit, Ordering, Outage, Thrift, WholePlan};

use super::Dispatching;
use super::deferral::{defer_early_missions, has_company};
use super::invariants::guarding;
use crate::context::Context;
use crate::epochs::Cause;
use crate::lifecycle::verdicts::{await_chargers, block, obstruct, verdict};
use crate::missions::escalation::Approach;
use crate::missions::retry::AfterDrainingPlan;
use crate::missions::{Chore, Event, Key, Mission, Missions};

/// Whether the robots have to take these steps in the order of their times. A simulated robot passes a wait or a long step
/// at once, and would take the clock past timed literals that the others' earlier steps have yet to beat.
fn needs_common_clock(core: &ServiceView, steps: &[(usize, Step)]) -> bool {
    if core.view().status().has_executors || steps.iter().all(|(member, _)| *member == steps[0].0) {
        return false;
    }
    let slots = steps.iter().filter_map(|(_, step)| step.slot);
    let end = slots.map(|slot| (slot.start + slot.duration).units()).fold(0.0, f64::max);
    let now = core.logical_time();
    let mut literals = core.semantics().into_iter().flat_map(|semantics| &semantics.timing.literals);
    literals.any(|literal| now < literal.time && literal.time <= end)
}

fn whole_plan(cx: &Context, mission: &Mission) -> Option<WholePlan> {
    let core = &cx.core;
    let acts = mission.planned_acts()?;
    let prepared = mission.prepared()?;
    let (plan, is_search) = (&prepared.plan, prepared.is_search());
    let step = |it: &&TimedStep| (it.member, plan.steps[it.member][it.index.index()].clone());
    let mut steps = Vec::from_iter(mission.planned_steps()?.iter().map(step));
    if needs_common_clock(core, &steps) {
        steps.iter_mut().flat_map(|(_, step)| &mut step.slot).for_each(|slot| slot.flexible = false);
    }
    let team = core.team();
    // A part of the goal that may be about any of several robots keeps none of them.
    let only_member = |part: &GroundCondition| {
        let args = part.literals().into_iter().flat_map(|literal| &literal.atom.args);
        let members = BTreeSet::from_iter(args.filter_map(|arg| team.member(arg)));
        members.first().copied().filter(|_| members.len() == 1)
    };
    let mut named = BTreeSet::new();
    for (_, subgoal) in mission.stage().filter(|_| !mission.is_chore()) {
        named.extend(named_objects(&subgoal.goal).iter().filter_map(|object| team.member(object)));
        let ground = core.interpreter().ground_condition(&subgoal.goal).ok();
        named.extend(ground.iter().flat_map(conjuncts).filter_map(only_member));
    }
    Some(WholePlan {
        mission: mission.key,
        acts,
        steps,
        is_search,
        named,
        thrift: mission.history.retry.thrift(cx.robots.chargers.is_empty()),
    })
}

fn needs_clock(core: &ServiceView, missions: &Missions, whole: &WholePlan) -> bool {
    let prepared = missions.get(whole.mission).and_then(Mission::prepared);
    prepared.zip(core.semantics()).is_some_and(|(prepared, semantics)| {
        whole.needs_clock(semantics, prepared.state.clone(), core.restraints(&prepared.state))
    })
}

/// One plan that runs into a stuck step is no proof: the mission waits only if a plan that was to avoid it does so too.
fn meet_obstacle(cx: &Context, missions: &mut Missions, key: Key, outage: Outage) {
    let is_new = |it: &Mission| !it.is_chore() && !it.escalation.obstacles.contains(&outage);
    if outage.stuck_step().is_some() && missions.is(key, is_new) {
        missions.note(key, |mission| mission.escalation.obstacles.extend([outage]));
        missions.apply(key, Event::Suspected(None));
    } else {
        obstruct(cx, missions, key, vec![outage]);
    }
}

/// Tells the user if a plan that has been committed does without the drain factor.
fn note_thrift(core: &ServiceView, missions: &mut Missions, whole: &WholePlan) {
    missions.note(whole.mission, |mission| mission.history.retry.forget_charge());
    let factor = core.energy_policy().drain_factor;
    let note = format!(
        "no battery lasts long enough at a drain_factor of {factor}, so the plan uses the domain's unscaled \
         energy consumption"
    );
    if whole.thrift == Thrift::ModelsReserve
        && factor > 1.0
        && !missions.is(whole.mission, |it| it.status.assumptions.contains(&note))
    {
        missions.edit(whole.mission, |mission| mission.status.assumptions.push(note));
    }
}

impl Dispatching {
    pub(super) fn commit_whole_plans(&mut self, cx: &mut Context, missions: &mut Missions) {
        let ready = self.without_jobs(missions).filter(|it| it.escalation.approach.is_whole());
        for whole in Vec::from_iter(ready.filter_map(|mission| whole_plan(cx, mission))) {
            // A new epoch is due, and waits for the enclosing steps to end. A further plan could add more of them.
            if [Cause::Full, Cause::TimedLiteral].into_iter().any(|cause| cx.epochs.owes(&cx.core, cause)) {
                return;
            }
            let key = whole.mission;
            if let Some(chore) = Chore::of(key).filter(|&chore| self.yields_to_recharge(chore)) {
                missions.end_chore(chore);
                continue;
            }
            missions.note(key, |mission| mission.not_before = None);
            self.set_situation(cx, missions);
            self.seen.world = None;
            if let Some(outage) = self.obstacle_to(&cx.core, &whole) {
                meet_obstacle(cx, missions, key, outage);
                continue;
            }
            let appended = match self.append(&cx.core, missions, &whole, Ordering::ByFootprint) {
                Err(Misfit::Outdated | Misfit::Breach) if needs_clock(&cx.core, missions, &whole) => {
                    self.append_timed(&cx.core, missions, &whole)
                }
                appended => appended,
            };
            match appended {
                Ok(committed) => {
                    note_thrift(&cx.core, missions, &whole);
                    self.hand_out_steps(cx, missions, &committed);
                    // Only the ways that open from now on are new to it.
                    self.seen.openings = cx.closures.openings();
                }
                Err(Misfit::NotYet) => {}
                Err(Misfit::Drains(member)) => self.recharge_for(cx, missions, key, member),
                Err(misfit) => self.plan_again(cx, missions, &whole, misfit),
            }
        }
    }

    /// A planner might send the robot to another charger. The idle rule applies again after the recharge.
    fn yields_to_recharge(&self, chore: Chore) -> bool {
        matches!(chore, Chore::Idle(agent) if self.plan().is_some_and(|it| it.is_bound_for_charger(agent.index())))
    }

    /// The step that hangs, is in doubt or takes long, and that the robots of a plan would have to wait for.
    fn obstacle_to(&self, core: &ServiceView, whole: &WholePlan) -> Option<Outage> {
        let outage = self.plan.as_ref()?.obstacle_to(core.semantics()?, whole)?;
        let is_in_the_way = match outage {
            // Robots that nobody else needs may as well wait there.
            Outage::Busy(_) => self.has_others_than(whole.mission),
            _ => outage.stuck_step().is_some(),
        };
        is_in_the_way.then(|| outage.clone())
    }

    fn append(
        &mut self,
        core: &ServiceView,
        missions: &mut Missions,
        whole: &WholePlan,
        ordering: Ordering,
    ) -> Result<Vec<Committed>, Misfit> {
        let bidders = self.enquiries.bidders();
        let (plan, semantics) = self.plan.as_mut().zip(core.semantics()).ok_or(Misfit::NotYet)?;
        let before = plan.state().facts.clone();
        let (committed, changed) = plan.append(semantics, &bidders, whole, ordering)?;
        self.enquiries.note_changes(changed);
        self.note_placed(core, missions, whole.mission, &before);
        Ok(committed)
    }

    fn append_timed(
        &mut self,
        core: &ServiceView,
        missions: &mut Missions,
        whole: &WholePlan,
    ) -> Result<Vec<Committed>, Misfit> {
        let key = whole.mission;
        let (plan, semantics) = self.plan.as_mut().zip(core.semantics()).ok_or(Misfit::NotYet)?;
        let is_scheduled = missions.is(key, |it| it.escalation.approach == Approach::Scheduled);
        if is_scheduled && plan.next_literal().is_none() {
            // Only the scheduler's overlaps may have needed the clock.
            missions.note(key, |mission| mission.history.has_had_jobs = true);
            missions.drop_plan(key);
            missions.set_approach(key, Approach::Bids);
            return Err(Misfit::NotYet);
        }
        let due = plan.due(semantics, whole);
        missions.note(key, |mission| mission.not_before = due);
        if due.is_some() && has_company(missions, key) {
            defer_early_missions(core, missions);
            return Err(Misfit::NotYet);
        }
        self.append(core, missions, whole, Ordering::ByTime)
    }

    /// A whole plan would leave a robot too little charge. The robot recharges, and the dispatcher gets the plan's work, into which
    /// it fits further recharges.
    fn recharge_for(&mut self, cx: &Context, missions: &mut Missions, key: Key, member: usize) {
        if let Some(plan) = &mut self.plan {
            plan.order_recharge(member);
        }
        self.has_news = true;
        let next = missions.decide(key, |mission| {
            mission.history.has_had_jobs = true;
            mission.history.retry.after_draining_plan()
        });
        let Some(next) = next else { return };
        if next == AfterDrainingPlan::Wait {
            if !cx.unavailable.dead_chargers().is_empty() {
                return await_chargers(cx, missions, self.plan(), key);
            }
            // Other faults are to blame only if they bar the way to a charger.
            let culprits = Vec::from_iter(cx.unavailable.suspects_of(key).cloned());
            if !culprits.is_empty() && self.plan().is_some_and(|plan| plan.is_cut_off(member)) {
                return obstruct(cx, missions, key, culprits);
            }
            let why = format!(
                "its plans would leave {} with too little charge to reach a charger",
                cx.core.team().members[member].name
            );
            block(cx, missions, self.plan(), key, verdict(cx, OutcomeKind::GaveUp, why));
        } else if missions.is(key, |mission| mission.is_chore()) {
            missions.drop_plan(key);
            missions.set_approach(key, Approach::Bids);
        } else {
            missions.set_approach(key, Approach::PlannedWork);
        }
    }

    fn plan_again(&mut self, cx: &Context, missions: &mut Missions, whole: &WholePlan, misfit: Misfit) {
        let key = whole.mission;
        let guarding = BTreeSet::from_iter(guarding(missions).map(|it| it.key).filter(|other| *other != key));
        missions.drop_plan(key);
        if let Some(doubt) = cx.core.doubt(|_| true).filter(|_| misfit == Misfit::Breach) {
            let why = format!("its plan may violate a rule, since {doubt}");
            block(cx, missions, self.plan(), key, verdict(cx, OutcomeKind::GaveUp, why));
        } else if misfit == Misfit::Breach && !guarding.is_empty() {
            missions.set_approach(key, Approach::WholePlan);
            missions.edit(key, |mission| mission.behind = guarding);
        } else {
            missions.note(key, |mission| mission.escalation.reserved.extend(whole.objects().cloned()));
            self.count_outdated_plan(cx, missions, key);
        }
    }
}
