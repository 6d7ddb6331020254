//! How the dispatched missions stand: how urgent each is, and what it waits for.

use std::collections::BTreeMap;

use lamma_pddl::ast::Condition;
use lamma_protocol::AgentId;
use lamma_protocol::record::{Entry, Subtask, Understood};

use crate::dispatch::{Outlook, Urgency};
use crate::standing::Standing;
use crate::standing::api::State;
use crate::standing::missions::admission::{is_starved, rank};
use crate::standing::missions::deadlines::missed_deadline;
use crate::standing::state::store::{Key, Open};

const FREE_ROBOT: &str = "waits for a free robot";
/// How often urgencies and reasons are renewed.
const REVIEW_MS: u64 = 200;
/// A mission is pressed once later ones have passed it so often for each open mission, and so many times more. It then
/// waits less than three times as long as it would in the order of submission.
const PASSED_PER_MISSION: f64 = 1.5;
const PASSED_AT_LEAST: f64 = 6.0;
/// A new estimate of a mission's end is published if it differs by this share of its deadline.
const NOTABLE: f64 = 0.05;
/// For each goal beyond a few, the next list of them in the record comes this much later.
const FEW_GOALS: usize = 16;
const PAUSE_PER_GOAL_MS: u64 = 50;

impl Standing {
    /// Of a mission among so many open ones.
    pub(super) fn urgency(&self, mission: &Open, open: usize) -> Urgency {
        let unit = self.time_unit_ms().filter(|unit| *unit > 0.0);
        let ms_left = mission.due().map(|due| (due.0 as f64 - self.core.now().0 as f64) / 1e3);
        let is_passed = f64::from(mission.passed) >= PASSED_PER_MISSION * open as f64 + PASSED_AT_LEAST;
        Urgency {
            priority: match mission {
                _ if mission.is_idle_job() => i64::MIN,
                _ if is_starved(mission) => rank(mission),
                _ => mission.status.submission.priority.into(),
            },
            // Before the pace of steps is known, what is due goes first.
            is_pressed: is_passed || ms_left.is_some() && unit.is_none(),
            time_left: ms_left.map(|ms| ms / unit.unwrap_or(1.0) - mission.later_time),
        }
    }

    pub(crate) fn review(&mut self) {
        let now = self.core.now();
        if now < self.dispatching.reviewed_at.after_ms(REVIEW_MS) {
            return;
        }
        self.dispatching.reviewed_at = now;
        let Some(mut plan) = self.dispatching.plan.take() else { return };
        let open = self.store.submitted().count();
        if let Some(semantics) = self.core.semantics() {
            plan.set_urgencies(semantics, |key| Some(self.urgency(self.store.get(key)?, open)));
        }
        let outlooks = plan.outlooks();
        // Robots may be about to get further jobs, or to be freed.
        let has_all_jobs = !self.dispatching.enquiries.is_running()
            && self.dispatching.eligible.iter().all(|&key| plan.has(key) || self.store.get(key).is_none());
        let has_overdue_step = self.core.tempo().overdue(now).next().is_some();
        let is_equipment_taken = !plan.awaiting_equipment(self.core.team()).is_empty();
        let has_reservations = plan.has_reservations();
        let mut stalled =
            if has_overdue_step || has_reservations { BTreeMap::new() } else { plan.stalled(has_all_jobs) };
        let moving = plan.moving();
        let begun = plan.begun();
        self.dispatching.plan = Some(plan);
        self.dispatching.advanced_at = None;
        let stuck = Vec::from_iter(self.stuck_steps().map(|(_, act)| self.core.team().describe(act)));
        let stuck = (!stuck.is_empty()).then(|| stuck.join(" or "));
        for (key, outlook) in outlooks {
            let has_begun = begun.contains(&key);
            match (outlook, &stuck) {
                (Outlook::Closed, None) if has_reservations => {}
                (Outlook::Impossible, _) | (Outlook::Closed, None) => self.bid_again(key),
                // Its bid may name an oven that another job has taken since. That says nothing against its bids.
                _ if stalled.contains_key(&key) && is_equipment_taken => self.renew_bids(key),
                _ if stalled.contains_key(&key) => {
                    if let Some(obstruction) = stalled.remove(&key).flatten() {
                        self.store.edit_in_memory(key, |mission| mission.obstruction = Some(obstruction));
                    }
                    self.bid_again(key);
                }
                (Outlook::Assigned { time, behind }, _) => {
                    let is_unserved = behind.is_some() && !has_begun && !moving.contains(&key);
                    match behind.and_then(|(member, first)| self.displaced_by(key, member, first)) {
                        Some(why) => self.wait(key, why),
                        None if is_unserved => self.wait(key, FREE_ROBOT.into()),
                        None => self.set_running(key),
                    }
                    self.expect_in(key, time);
                }
                _ if has_begun || moving.contains(&key) => {}
                (Outlook::Closed, Some(step)) => {
                    self.wait(key, format!("waits for the way that {step} blocks"))
                }
                (Outlook::Waiting, _) => self.wait(key, FREE_ROBOT.into()),
            }
        }
        self.explain_running();
    }

    /// Why a mission that has begun waits, if its robot serves a more urgent one first. A load that rides along with others does not.
    fn displaced_by(&self, key: Key, member: usize, first: Key) -> Option<String> {
        let own = self.store.get(key)?;
        let other = self.store.get(first)?;
        let robot = self.core.name_of(AgentId(member as u16));
        let is_more_urgent = rank(other) > rank(own) || other.due().is_some() && own.due().is_none();
        (own.has_begun() && is_more_urgent)
            .then(|| format!("waits for {}, which needs {robot} first", other.id()))
    }

    pub(super) fn wait(&mut self, key: Key, why: String) {
        if let Some(mission) = self.store.get(key).filter(|mission| mission.competes()) {
            let why = missed_deadline(mission).unwrap_or(why);
            self.store.set(key, State::Queued, Some(why), self.core.now());
        }
    }

    /// Notes when a mission with a deadline is expected to end.
    fn expect_in(&mut self, key: Key, time: f64) {
        let Some((mission, unit)) = self.store.get(key).zip(self.time_unit_ms()) else { return };
        let Some(deadline) = mission.status.submission.deadline_ms else { return };
        let expected = (mission.age_ms(self.core.now()) + unit * (time + mission.later_time)).round();
        if mission.status.expected_ms.is_none_or(|known| (known - expected).abs() > NOTABLE * deadline as f64)
        {
            self.store.edit(key, |mission| {
                mission.status.expected_ms = Some(expected);
                mission.status.reason = missed_deadline(mission).or(mission.status.reason.take());
            });
        }
    }

    /// Writes into the record which goals are pursued. Each entry lists them all, so a large team writes fewer.
    pub(super) fn record_goals(&mut self) {
        let now = self.core.now();
        let Some(plan) = &self.dispatching.plan else { return };
        if !self.dispatching.has_new_goals || now < self.dispatching.records_goals_at {
            return;
        }
        let subtask = |mission: &Open| {
            let subgoals = mission.understanding.iter().flat_map(|task| &task.subgoals);
            let mut goals = Vec::from_iter(subgoals.map(|subgoal| subgoal.goal.clone()));
            let goal = if goals.len() == 1 { goals.remove(0) } else { Condition::And(goals) };
            let text = mission.status.submission.objective.text().into();
            Subtask { id: mission.subtask_id(), text, goal: goal.to_string(), ..Subtask::default() }
        };
        let subtasks = Vec::from_iter(plan.missions().filter_map(|key| self.store.get(key)).map(subtask));
        let beyond_few = subtasks.len().saturating_sub(FEW_GOALS) as u64;
        self.dispatching.records_goals_at = now.after_ms(beyond_few * PAUSE_PER_GOAL_MS);
        self.dispatching.has_new_goals = false;
        self.core.write(Entry::Understood(Understood { subtasks, ..Understood::default() }));
    }
}
