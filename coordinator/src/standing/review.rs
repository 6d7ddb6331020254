//! How the dispatched missions stand: how urgent each is, what it waits for, and when it is done or needs a planner.

use lamma_pddl::ast::Condition;
use lamma_planner::WorldState;
use lamma_protocol::AgentId;
use lamma_protocol::record::{Entry, Subtask, Understood};

use super::Standing;
use super::admission::{is_starved, rank};
use super::api::State;
use super::deadlines::missed_deadline;
use super::store::{Key, Open};
use crate::dispatch::{Outlook, Urgency};

const FREE_ROBOT: &str = "waits for a free robot";
/// How often urgencies and reasons are renewed.
const REVIEW_MS: u64 = 200;
/// A mission whose jobs have come to nothing so often is planned in a round.
const MOST_SETBACKS: u32 = 2;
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
            time_left: ms_left.map(|ms| (ms / unit.unwrap_or(1.0)) as f32),
        }
    }

    /// Ends the missions whose steps are all done. If the goal of one does not hold, it is bid for again.
    pub(super) fn end_spent_missions(&mut self) {
        let mut spent = self.dispatching.plan.as_ref().map(|plan| plan.spent()).unwrap_or_default();
        spent.retain(|&key| self.store.get(key).is_some_and(|it| it.competes() && it.attempts.is_empty()));
        if spent.is_empty() || !self.core.view().is_readable() {
            return;
        }
        for &key in &spent {
            self.store.set(key, State::Running, None, self.core.now());
        }
        spent.retain(|&key| !self.begins_next_stage(key));
        let is_at_its_end = |key: &Key| {
            self.store.get(*key).is_some_and(|it| !it.is_ordered() || it.stage().next().is_none())
        };
        self.complete_reached(spent.iter().copied().filter(is_at_its_end).collect());
        // A step that was carried over without a mission may be about to reach the goal.
        let is_settled = self.core.running_attempts().all(|attempt| attempt.epoch == self.core.epoch());
        for key in spent {
            if self.store.get(key).is_none() {
                self.dispatching.plan.iter_mut().for_each(|plan| plan.withdraw(key));
            } else if is_settled || !self.will_be_reached(key) {
                self.bid_again(key);
            }
        }
    }

    /// Notes that an ordered mission has reached its stage, if so. Says whether it goes on with another.
    fn begins_next_stage(&mut self, key: Key) -> bool {
        let Some(mission) = self.store.get(key).filter(|mission| mission.is_ordered()) else { return false };
        if !self.core.world_state().is_some_and(|state| self.reaches_stage(mission, &state)) {
            return false;
        }
        let stage = Vec::from_iter(mission.stage().map(|(index, subgoal)| (index, subgoal.lasting)));
        self.store.edit(key, |mission| {
            for (index, is_lasting) in stage {
                if is_lasting {
                    mission.past.insert(index)
                } else {
                    mission.reached.insert(index)
                };
            }
        });
        let goes_on = self.store.get(key).is_some_and(|mission| mission.stage().next().is_some());
        if goes_on {
            self.dispatching.plan.iter_mut().for_each(|plan| plan.withdraw(key));
            self.dispatching.has_news = true;
        }
        goes_on
    }

    fn reaches_stage(&self, mission: &Open, state: &WorldState) -> bool {
        mission.stage().all(|(_, subgoal)| self.core.reaches(state, &subgoal.goal))
    }

    fn will_be_reached(&self, key: Key) -> bool {
        let mission = self.store.get(key).zip(self.dispatching.plan.as_ref());
        mission.is_some_and(|(mission, plan)| self.reaches_stage(mission, plan.state()))
    }

    /// Withdraws a mission's jobs, which have come to nothing.
    pub(super) fn bid_again(&mut self, key: Key) {
        self.dispatching.plan.iter_mut().for_each(|plan| plan.withdraw(key));
        self.dispatching.has_news = true;
        self.store.edit_in_memory(key, |mission| mission.setbacks += 1);
        if self.store.get(key).is_some_and(|mission| mission.setbacks >= MOST_SETBACKS) {
            self.leave_to_rounds(key);
        }
    }

    /// A round stops the other missions. So while there are any, a search first checks that this one is possible at all.
    pub(super) fn leave_to_rounds(&mut self, key: Key) {
        let has_others = self.dispatching.eligible.iter().any(|other| *other != key);
        let Some(mission) = self.store.get(key).filter(|mission| mission.competes()) else { return };
        if let Some(agent) = mission.idle_robot().filter(|_| has_others && mission.is_dispatched) {
            return self.set_back(agent, "no way there was found, or none within its range".into());
        }
        let is_checked = has_others && mission.prepared.is_empty() && !mission.is_idle_job();
        self.store.edit(key, |mission| {
            mission.needs_round = true;
            mission.needs_check = is_checked;
        });
        self.scheduling.stale = true;
    }

    pub(super) fn review(&mut self) {
        let now = self.core.now();
        if now < self.dispatching.reviewed_at.after_ms(REVIEW_MS) {
            return;
        }
        self.dispatching.reviewed_at = now;
        let Some(mut plan) = self.dispatching.plan.take() else { return };
        let open = self.store.submitted().count();
        plan.set_urgencies(|key| Some(self.urgency(self.store.get(key)?, open)));
        let outlooks = plan.outlooks();
        let stalled = plan.stalled();
        let moving = plan.moving();
        let begun = plan.begun();
        self.dispatching.plan = Some(plan);
        self.dispatching.advanced_at = None;
        let stuck = Vec::from_iter(self.stuck_steps().map(|(_, act)| act.to_string()));
        let stuck = (!stuck.is_empty()).then(|| stuck.join(" or "));
        // Robots may be about to get further jobs, or to be freed.
        let is_final = self.core.tempo().overdue(now).next().is_none()
            && !self.dispatching.enquiries.is_running()
            && self.without_jobs().next().is_none();
        for (key, outlook) in outlooks {
            let has_begun = begun.contains(&key);
            match (outlook, &stuck) {
                (Outlook::Impossible, _) | (Outlook::Closed, None) => self.bid_again(key),
                _ if is_final && stalled.contains(&key) => self.bid_again(key),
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
        let (own, other) = (self.store.get(key)?, self.store.get(first)?);

        let robot = self.core.name_of(AgentId(member as u16));
        let is_more_urgent = rank(other) > rank(own) || other.due().is_some() && own.due().is_none();
        (own.has_begun() && is_more_urgent)
            .then(|| format!("waits for {}, which needs {robot} first", other.id()))
    }

    fn wait(&mut self, key: Key, why: String) {
        if let Some(mission) = self.store.get(key).filter(|mission| mission.competes()) {
            let why = missed_deadline(mission).unwrap_or(why);
            self.store.set(key, State::Queued, Some(why), self.core.now());
        }
    }

    /// Notes when a mission with a deadline is expected to end.
    fn expect_in(&mut self, key: Key, time: f64) {
        let Some((mission, unit)) = self.store.get(key).zip(self.time_unit_ms()) else { return };
        let Some(deadline) = mission.status.submission.deadline_ms else { return };
        let expected = (mission.age_ms(self.core.now()) + unit * time).round();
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
