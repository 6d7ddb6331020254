//! How the dispatched missions stand: how urgent each is, what it waits for, and whether it gets on.
//!
//! The review runs periodically. It reads each mission's `Outlook` from the dispatched plan, and then starts the mission, notes
//! why it waits, or has it bid for again. A *pressed* mission gets the first choice of robots among those of its priority.

use std::collections::BTreeMap;

use lamma_machine::machine::service::ServiceView;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::AgentId;
use lamma_rolling::{Outage, Outlook, Urgency};

use super::{Dispatching, start};
use crate::context::Context;
use crate::lifecycle::verdicts::{await_chargers, block, obstruct, verdict};
use crate::missions::escalation::Approach;
use crate::missions::{Event, Key, Mission, Missions, Phase, Reason};
use crate::unavailable::Unavailable;

/// How often urgencies and reasons are renewed. Each review goes through all jobs; a longer interval notices trouble later.
const REVIEW_MS: u64 = 200;
/// A mission is pressed once later ones have passed it so often for each open mission, and so many times more. It then
/// waits less than three times as long as it would in the order of submission.
const PASSED_PER_MISSION: f64 = 1.5;
const PASSED_AT_LEAST: f64 = 6.0;
/// A new estimate of a mission's end is published if it differs by this share of its deadline.
const NOTABLE: f64 = 0.05;
/// Jobs wait for a step that hangs for so many usual steps, and at least this long, before their missions are checked and their
/// loads set down. Most overdue steps end soon.
const PATIENT_STEPS: f64 = 10.0;
const PATIENCE_US: f64 = 1e6;
/// A check reads the whole world, and in a large team some robot is always late. The roadmap has a way once such a robot has
/// moved, so jobs wait for it once more as long for each so many robots.
const ROBOTS_PER_PATIENCE: usize = 128;

/// The urgency of a mission, when `open` missions are open.
pub(super) fn urgency(cx: &Context, mission: &Mission, open: usize) -> Urgency {
    let unit = cx.time_unit_ms().filter(|unit| *unit > 0.0);
    let ms_left = mission.due().map(|due| (due.0 as f64 - cx.now().0 as f64) / 1e3);
    let is_passed = f64::from(mission.ageing.passed) >= PASSED_PER_MISSION * open as f64 + PASSED_AT_LEAST;
    Urgency {
        priority: match mission {
            _ if mission.is_chore() => i64::MIN,
            _ if mission.is_starved() => mission.rank(),
            _ => mission.status.submission.priority.into(),
        },
        // Before the pace of steps is known, what is due goes first.
        is_pressed: is_passed || ms_left.is_some() && unit.is_none(),
        time_left: ms_left.map(|ms| ms / unit.unwrap_or(1.0) - mission.later_time),
    }
}

impl Dispatching {
    pub(super) fn review(&mut self, cx: &Context, missions: &mut Missions) {
        if cx.now() < self.reviewed_at.after_ms(REVIEW_MS) {
            return;
        }
        self.reviewed_at = cx.now();
        self.seen.world = None;
        // The plan withdraws a mission whose jobs have counted on those of a stuck one.
        let lacks_jobs =
            self.without_jobs(missions).any(|it| it.escalation.approach == Approach::PlannedWork);
        self.has_news |= lacks_jobs;
        let (Some(plan), Some(semantics)) = (&mut self.plan, cx.core.semantics()) else { return };
        missions.count_passings();
        let open = missions.count();
        plan.set_urgencies(semantics, |key| Some(urgency(cx, missions.get(key)?, open)));
        let outlooks = plan.outlooks(semantics);
        // Robots may be about to get further jobs, or to be freed.
        let has_all_jobs = !self.enquiries.is_running()
            && !self.set_downs.is_due(&cx.core, missions)
            && self.eligible.iter().all(|&key| plan.has(key) || missions.get(key).is_none());
        let has_loads_to_free = outlooks.values().any(|outlook| matches!(outlook, Outlook::CutOff(_)));
        let is_equipment_taken = !plan.awaiting_equipment(cx.core.team()).is_empty();
        let has_reservations = plan.has_reservations();
        let mut stalled =
            if has_reservations { BTreeMap::new() } else { plan.stalled(has_all_jobs && !has_loads_to_free) };
        let holding_up_all = steps_that_hold_up_all(&cx.core);
        let (moving, begun) = (plan.moving(), plan.begun());
        for (key, outlook) in outlooks {
            let is_under_way = begun.contains(&key) || moving.contains(&key);
            let awaits_hung_robot = matches!(outlook, Outlook::Assigned { hung: Some(_), .. });
            match (outlook, stalled.remove(&key).filter(|_| !awaits_hung_robot)) {
                // A charger is tried again at once before it counts as dead.
                (Outlook::CutOff(Outage::Charger(_)), _) => {
                    if !cx.unavailable.dead_chargers().is_empty() {
                        self.renew_bids(key);
                        await_chargers(cx, missions, self.plan(), key);
                    }
                }
                // A stranded robot needs a person, as one that is off duty does. So clients that wait are answered.
                (Outlook::CutOff(outage @ Outage::Robot(_)), _) => {
                    self.renew_bids(key);
                    let why = cx.unavailable.describe(std::slice::from_ref(&outage));
                    block(cx, missions, self.plan(), key, verdict(cx, OutcomeKind::GaveUp, why));
                    missions.note(key, |mission| mission.escalation.obstacles.extend([outage]));
                }
                (Outlook::CutOff(outage @ Outage::Busy(_)), _) => {
                    self.renew_bids(key);
                    obstruct(cx, missions, key, vec![outage]);
                }
                // The map closes a way that has failed for one robot. One mission at a time has another robot try it.
                (Outlook::CutOff(outage), _) if self.is_way_of_one(&outage) => {
                    if missions.has_unusual(|other| other.key != key && is_going_round(other)) {
                        wait(missions, key, Reason::Unavailable(cx.unavailable.describe(&[outage])));
                    } else if is_lasting(&cx.core, &cx.unavailable, &outage) {
                        self.seek_other_way(cx, missions, key, outage);
                    }
                }
                // A whole plan would take the other missions' loads for obstacles, so it gets other jobs first.
                (Outlook::CutOff(outage), _)
                    if is_lasting(&cx.core, &cx.unavailable, &outage)
                        && missions.is(key, |it| self.may_plan_other_jobs(it, &outage)) =>
                {
                    self.renew_bids(key);
                    missions.note(key, |mission| mission.escalation.obstacles.extend([outage]));
                    missions.apply(key, Event::Suspected(None));
                }
                (Outlook::CutOff(outage), _) if is_lasting(&cx.core, &cx.unavailable, &outage) => {
                    self.seek_other_way(cx, missions, key, outage)
                }
                (Outlook::CutOff(_) | Outlook::Hung(_), _) if is_under_way => {}
                (Outlook::CutOff(outage) | Outlook::Hung(outage), _) => {
                    wait(missions, key, Reason::Unavailable(cx.unavailable.describe(&[outage])));
                }
                // Every robot on duty is in a step that hangs, so no planner can help.
                (Outlook::Waiting, _) if !holding_up_all.is_empty() && !is_under_way => {
                    wait(missions, key, Reason::Unavailable(cx.unavailable.describe(&holding_up_all)));
                }
                (Outlook::Closed, _) if has_reservations => {}
                (Outlook::OutOfRange, _) => {
                    missions.note(key, |mission| mission.history.retry.note_out_of_range());
                    self.bid_again(cx, missions, key);
                }
                (Outlook::Impossible | Outlook::Closed, _) => self.bid_again(cx, missions, key),
                // Its bid may name an oven that another job has taken since. That says nothing against its bids.
                (_, Some(_)) if is_equipment_taken => self.renew_bids(key),
                (_, Some(obstruction)) => {
                    if obstruction.is_some() {
                        missions.note(key, |mission| mission.history.obstruction = obstruction);
                    }
                    self.bid_again(cx, missions, key);
                }
                (Outlook::Assigned { time, behind, hung }, None) => {
                    match (
                        behind
                            .and_then(|(member, first)| displaced_by(&cx.core, missions, key, member, first)),
                        hung,
                    ) {
                        (Some(why), _) => wait(missions, key, why),
                        (None, Some(step)) if !is_under_way => {
                            wait(missions, key, Reason::Unavailable(cx.unavailable.describe(&[step])));
                        }
                        (None, _) if behind.is_some() && !is_under_way => {
                            wait(missions, key, Reason::FreeRobot)
                        }
                        (None, _) => start(missions, key),
                    }
                    expect_in(cx, missions, key, time);
                }
                (Outlook::Waiting, None) if is_under_way => {}
                (Outlook::Waiting, None) => wait(missions, key, Reason::FreeRobot),
            }
        }
    }

    /// Whether a mission's jobs in a world without a map come from a plan that was not made to avoid this outage.
    fn may_plan_other_jobs(&self, mission: &Mission, outage: &Outage) -> bool {
        self.plan.as_ref().is_some_and(|plan| !plan.has_map())
            && !mission.is_chore()
            && mission.escalation.approach == Approach::PlannedWork
            && !mission.escalation.obstacles.contains(outage)
    }

    /// Whether an outage is a step of travel that has failed for one robot only.
    fn is_way_of_one(&self, outage: &Outage) -> bool {
        let Outage::Failing(step) = outage else { return false };
        step.actor.is_some() && self.plan.as_ref().is_some_and(|plan| !plan.is_work(step.action.as_str()))
    }

    /// An outage has cut a mission's jobs off. A check tells whether it cuts the mission off too, and else a planner finds
    /// other jobs.
    fn seek_other_way(&mut self, cx: &Context, missions: &mut Missions, key: Key, outage: Outage) {
        self.renew_bids(key);
        self.escalate(cx, missions, key);
        if missions.is(key, |mission| mission.phase().is_admissible() && !mission.is_chore()) {
            missions.apply(key, Event::Suspected(None));
        }
        missions.note(key, |mission| mission.history.cut_off_by = Some(outage));
    }
}

/// Whether a planner is taking a mission round a fault, and nothing holds it up.
fn is_going_round(mission: &Mission) -> bool {
    let gets_on = matches!(
        mission.phase(),
        Phase::Checking(_) | Phase::Planning { .. } | Phase::Planned { wait: None, .. } | Phase::Ready(None)
    ) || mission.is_running() && !mission.phase().awaits_repair();
    gets_on && mission.escalation.is_due_to_fault && mission.escalation.approach != Approach::Bids
}

/// The robots' overdue steps, if every robot on duty has one.
fn steps_that_hold_up_all(core: &ServiceView) -> Vec<Outage> {
    let available = core.roster().available();
    let overdue =
        core.tempo().overdue(core.now()).filter(|it| available.binary_search(&it.agent.index()).is_ok());
    let steps = Vec::from_iter(overdue.map(|attempt| Outage::Hung(ground_act(&attempt.act))));
    if steps.len() == available.len() { steps } else { Vec::new() }
}

fn is_lasting(core: &ServiceView, unavailable: &Unavailable, outage: &Outage) -> bool {
    let step_us = core.tempo().usual().map_or(0.0, |usual| usual.step_us);
    let times = match outage {
        Outage::Failing(_) => 0,
        Outage::Hung(act) if !core.team().is_equipment_action(&act.action) => {
            1 + core.team().members.len() / ROBOTS_PER_PATIENCE
        }
        _ => 1,
    };
    let patience_us = times as f64 * PATIENCE_US.max(PATIENT_STEPS * step_us);
    unavailable.since(outage).is_some_and(|since| since.after_us(patience_us as u64) <= core.now())
        && unavailable.in_force().any(|other| other == outage)
}

fn wait(missions: &mut Missions, key: Key, why: Reason) {
    missions.apply(key, Event::Waits(Some(why)));
}

/// Why a mission that has begun waits, if its robot serves a more urgent one first. A load that only rides along with
/// others is not counted as waiting.
fn displaced_by(
    core: &ServiceView,
    missions: &Missions,
    key: Key,
    member: usize,
    first: Key,
) -> Option<Reason> {
    let own = missions.get(key)?;
    let other = missions.get(first).filter(|other| !other.is_chore())?;
    let robot = core.name_of(AgentId(member as u16));
    let is_more_urgent = other.rank() > own.rank() || other.due().is_some() && own.due().is_none();
    (own.has_begun() && is_more_urgent).then(|| Reason::Displaced { mission: other.id().into(), robot })
}

/// Notes when a mission with a deadline is expected to end.
fn expect_in(cx: &Context, missions: &mut Missions, key: Key, time: f64) {
    let Some((mission, unit)) = missions.get(key).zip(cx.time_unit_ms()) else { return };
    let Some(deadline) = mission.status.submission.deadline_ms else { return };
    let expected = (mission.age_ms(cx.now()) + unit * (time + mission.later_time)).round();
    if mission.status.expected_ms.is_none_or(|known| (known - expected).abs() > NOTABLE * deadline as f64) {
        missions.edit(key, |mission| mission.status.expected_ms = Some(expected));
    }
}
