//! A standing team plans for one mission at a time on a worker thread, with all allocators of a run, while the other
//! missions go on.
//!
//! This file builds the search's request, chooses its robots and takes its result. `queue` decides whose turn it is. A
//! *whole plan* includes the robots' travel, and is handed out as it is instead of job by job.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use lamma_machine::machine::service::{Activity, ServiceView};
use lamma_machine::machine::work::Work;
use lamma_planner::WorldState;
use lamma_planning::auction::{Planned, Request};
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::plan::allocation::NoAllocation;
use lamma_protocol::JobId;
use lamma_rolling::{Outage, RollingPlan};

use super::Planning;
use super::hindrances::{hindrance, lasting_hindrance};
use crate::context::Context;
use crate::dispatching::Dispatching;
use crate::lifecycle::goals::parts_of;
use crate::lifecycle::tidying::restore_for;
use crate::lifecycle::verdicts::no_plan;
use crate::missions::escalation::Approach;
use crate::missions::prepared::Prepared;
use crate::missions::retry::Overruns;
use crate::missions::{Event, Key, Mission, Missions, Verdict};
use crate::outbox::Outbox;
use crate::vocabulary::Vocabulary;

/// The circumstances in which a search has begun.
#[derive(Debug)]
pub(super) struct Search {
    generation: u64,
    steps_ended: u64,
    state: WorldState,
    available: Vec<usize>,
    /// The faults that the search has to plan around.
    faults: Vec<Outage>,
    is_restricted: bool,
    /// Other robots were in the middle of their jobs.
    is_in_company: bool,
    candidates: Candidates,
}

/// Which robots a search may give the mission to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Candidates {
    All,
    /// Those that are free soonest. A planner does not see how long a robot is busy, and would give one robot all whole
    /// plans.
    SoonestFree,
    /// All but those whose step hangs, for which a whole plan would wait.
    NotStuck,
    /// The robots of the mission's outdated plans, which the dispatcher leaves alone meanwhile.
    Reserved,
}

impl Planning {
    pub(super) fn start_search(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
        dispatching: &mut Dispatching,
    ) {
        // The search may be long only for want of a robot, a door or a lift that is back now.
        let is_outdated = |search: &Search| {
            cx.core.roster().available().iter().any(|member| !search.available.contains(member))
                || search.faults.iter().any(|fault| cx.unavailable.in_force().all(|outage| outage != fault))
        };
        if let Some(job) = self.queue.cut_short(missions, cx.core.now(), is_outdated) {
            outbox.cancel(job);
        }
        let Some(key) = self.queue.next(missions) else { return };
        if cx.core.activity() == Activity::Dispatching && !dispatching.prepare_sequence(missions, key) {
            return;
        }
        // The last plan may be about to change the state that this one starts from.
        if dispatching.dispatches_at(&cx.core).is_some()
            && missions.is(key, |it| it.escalation.approach.is_whole())
        {
            return;
        }
        let Some((mut request, candidates)) = request_for(cx, missions, dispatching, key) else { return };
        let faults = Vec::from_iter(cx.unavailable.in_force().filter(|outage| outage.is_fault()).cloned());
        for fault in &faults {
            let has_met = missions.is(key, |mission| mission.escalation.obstacles.contains(fault));
            let hindrance = if has_met { lasting_hindrance } else { hindrance };
            hindrance(cx, missions, dispatching, fault, &request.state).impose(&mut request);
        }
        request.has_closures = cx.unavailable.suspects().next().is_some();
        let search = Search {
            generation: cx.generation,
            steps_ended: cx.progress.steps_ended,
            state: request.state.clone(),
            available: cx.core.roster().available(),
            faults,
            is_restricted: cx.is_restricted(),
            is_in_company: dispatching.has_others_than(key),
            candidates,
        };
        let job = self.queue.begin(key, cx.now(), search);
        outbox.spawn(job, Work::Alone(Box::new(request)));
    }

    /// Takes a search's result. A plan is stored for the dispatcher or the next round. A failure leads to another try
    /// if robots were left out or other missions may have been in the way, and otherwise to `verdicts`.
    pub(crate) fn searched(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        dispatching: &mut Dispatching,
        job: JobId,
        planned: Result<Box<Planned>, NoAllocation>,
    ) {
        let Some((key, search)) = self.queue.finish(job) else { return };
        let Some(mission) = missions.get(key).filter(|mission| mission.is_being_planned()) else { return };
        let is_hindered = mission.escalation.approach == Approach::WholePlan
            && search.is_in_company
            && mission.history.obstruction.is_none();
        let (kind, why) = match planned {
            Ok(planned) => {
                missions.note(key, |mission| mission.history.has_had_plan = true);
                missions.note(key, |mission| mission.ledger.explain(&planned.unrestored));
                let prepared = Prepared { plan: planned.plan, state: search.state };
                missions.apply(key, Event::PlanFound(Arc::new(prepared)));
                return;
            }
            Err(NoAllocation::Infeasible(why)) => (OutcomeKind::Infeasible, why),
            Err(NoAllocation::GaveUp(why) | NoAllocation::NotThisWay(why)) => (OutcomeKind::GaveUp, why),
        };
        match search.candidates {
            Candidates::SoonestFree => {
                missions.note(key, |mission| mission.escalation.needs_any_robot = true)
            }
            Candidates::NotStuck | Candidates::Reserved => {
                missions.note(key, |mission| mission.escalation.reserved.clear());
                missions.apply(key, Event::Released);
                dispatching.count_outdated_plan(cx, missions, key);
            }
            Candidates::All
                if kind == OutcomeKind::GaveUp
                    && is_hindered
                    && dispatching.plan_after_others(missions, key) => {}
            Candidates::All => {
                let (kind, why) = cx.core.qualify(kind, why);
                let verdict = Verdict {
                    kind,
                    why,
                    generation: search.generation,
                    steps_ended: search.steps_ended,
                    was_restricted: search.is_restricted,
                };
                no_plan(cx, missions, dispatching.plan(), key, verdict);
            }
        }
    }
}

fn request_for(
    cx: &Context,
    missions: &Missions,
    dispatching: &mut Dispatching,
    key: Key,
) -> Option<(Request, Candidates)> {
    let mission = missions.get(key)?;
    let is_whole = mission.escalation.approach.is_whole();
    let mut plan = dispatching.plan_mut().filter(|_| cx.core.activity() == Activity::Dispatching);
    let state = match plan.as_mut().zip(cx.core.semantics()) {
        Some((plan, _)) if is_whole => plan.state().clone(),
        // The jobs of its plan come after those that the robots have begun.
        Some((plan, semantics)) => plan.state_for_bids(semantics),
        None if cx.core.activity() == Activity::Granting => return None,
        None => cx.core.state_after_open_steps()?,
    };
    let mut request = cx.core.request_from(state, mission.understanding.as_ref()?, &mission.reached);
    request.restore = restore_for(&cx.core, missions, &[key]);
    request.time = Duration::from_millis(cx.core.durations().planning_ms);
    request.leaves_charge_to_dispatcher = plan.as_ref().is_some_and(|plan| plan.has_map());
    let plan = plan.filter(|_| is_whole).map(|plan| &*plan);
    if let Some(plan) = plan {
        request.constraints.monitors = plan.monitors();
        for &member in &request.available {
            *request.busy_for.entry(member).or_default() += plan.busy_for(member);
        }
    }
    let (candidates, mut excluded) = choose_robots(&cx.core, &cx.vocabulary, plan, mission, &request);
    if candidates == Candidates::SoonestFree {
        request.time = request.time.min(Duration::from_micros(Overruns::NONE.budget_us(0)));
    }
    excluded.extend(
        cx.robots.leaving.iter().map(|it| it.index()).filter(|&it| !has_worked_on(&cx.core, it, mission)),
    );
    let subgoals = 0..request.subgoals.len();
    request.excluded = subgoals.flat_map(|subgoal| excluded.iter().map(move |&it| (subgoal, it))).collect();
    Some((request, candidates))
}

fn has_worked_on(core: &ServiceView, member: usize, mission: &Mission) -> bool {
    mission.status.robots.iter().any(|name| core.team().members[member].name == name.as_str())
}

/// The robots that a search is for, and the members that this leaves out.
fn choose_robots(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    plan: Option<&RollingPlan>,
    mission: &Mission,
    request: &Request,
) -> (Candidates, BTreeSet<usize>) {
    let (team, escalation) = (core.team(), &mission.escalation);
    let available = || request.available.iter().copied();
    if !escalation.reserved.is_empty() {
        let others = available().filter(|&it| !escalation.reserved.contains(&team.members[it].name));
        return (Candidates::Reserved, others.filter(|_| !mission.is_chore()).collect());
    }
    let is_first_try = escalation.approach.is_whole() && !escalation.tries.has_outdated_plan();
    let overdue = core.tempo().overdue(core.now()).map(|attempt| attempt.agent.index());
    let stuck =
        BTreeSet::from_iter(overdue.filter(|&it| !team.is_channel(it) && !has_worked_on(core, it, mission)));
    if is_first_try && !stuck.is_empty() {
        return (Candidates::NotStuck, stuck);
    }
    let is_bound = mission.has_begun()
        || mission.objects().any(|object| team.member(&object).is_some())
        || mission.subgoals().any(|subgoal| !subgoal.meant_for.is_empty());
    if let Some(plan) = plan.filter(|_| !is_bound && !escalation.needs_any_robot) {
        let mut busy = Vec::from_iter(
            plan.members_in_whole_plans().into_iter().filter(|it| request.available.contains(it)),
        );
        busy.sort_by(|a, b| plan.busy_for(*a).total_cmp(&plan.busy_for(*b)));
        let free = request.available.len() - busy.len();
        let later = BTreeSet::from_iter(
            busy.into_iter().skip(parts_of(core, vocabulary, mission).saturating_sub(free)),
        );
        if !later.is_empty() {
            return (Candidates::SoonestFree, later);
        }
    }
    (Candidates::All, BTreeSet::new())
}
