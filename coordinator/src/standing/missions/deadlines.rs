//! Deadlines: when a mission's plan ends on the wall clock, and what follows if that is too late.

use std::time::Duration;

use crate::mission::bans::deadlines;
use crate::mission::understand::MissionSpec;
use crate::standing::Standing;
use crate::standing::api::State;
use crate::standing::state::store::{Key, Open};

/// What a unit of time in an instruction stands for where `time_unit` is not set.
pub const SPOKEN_UNIT: Duration = Duration::from_secs(1);

/// A mission is given the first choice of robots if its plan would be late in taking this much longer.
const MARGIN: f64 = 1.25;

/// By how many seconds a mission that is done `ms` after its submission misses its deadline.
pub(super) fn lateness(mission: &Open, ms: f64) -> Option<f64> {
    let late = ms - mission.status.submission.deadline_ms? as f64;
    (late > 0.0).then_some(late / 1e3)
}

/// Why the mission is expected to miss its deadline, if it is.
pub(crate) fn missed_deadline(mission: &Open) -> Option<String> {
    let late = lateness(mission, mission.status.expected_ms?)?;
    Some(format!("its deadline will be missed: the plan ends {late:.1} s after it"))
}

impl Standing {
    /// Makes the earliest deadline in an instruction that of its mission, counted from the submission.
    pub(crate) fn take_deadline(&mut self, key: Key, task: &mut MissionSpec) {
        let spoken = deadlines(&task.bans);
        let Some(units) = spoken.iter().map(|(time, _)| *time).reduce(f64::min) else { return };
        task.bans.retain(|ban| !ban.is_deadline());
        let ms = (units * self.rules.time_unit.unwrap_or(SPOKEN_UNIT).as_secs_f64() * 1e3).round() as u64;
        self.store.edit(key, |mission| {
            let deadline = &mut mission.status.submission.deadline_ms;
            let ms = *deadline.insert(deadline.map_or(ms, |given| given.min(ms)));
            task.assumptions.push(format!("all of it is due {} s after its submission", ms as f64 / 1e3));
        });
    }

    /// The wall time of one unit, in milliseconds: as set, or else as simulated or measured.
    pub(crate) fn time_unit_ms(&self) -> Option<f64> {
        match self.rules.time_unit {
            Some(unit) => Some(unit.as_secs_f64() * 1e3),
            None if !self.core.view().status().has_executors => Some(self.core.durations().step_ms as f64),
            None => self.core.tempo().usual().map(|usual| usual.unit_us / 1e3),
        }
    }

    /// Compares a new plan with the deadlines. A mission that it may make late gets the first choice of robots, also later
    /// while it waits for one. One that is late all the same says so, and goes on.
    pub(super) fn judge_deadlines(&mut self) {
        let Some(unit) = self.time_unit_ms() else { return };
        let is_new = !std::mem::replace(&mut self.progress.judged, true);
        let now = self.core.now();
        let is_due = |mission: &Open| {
            mission.status.submission.deadline_ms.is_some() && (is_new || !mission.has_begun())
        };
        for key in self.store.keys(|mission| mission.is(State::Running) && is_due(mission)) {
            let Some(mission) = self.store.get(key) else { continue };
            let age = mission.age_ms(now);
            let left = unit * self.progress.time_left(key);
            let is_at_risk = lateness(mission, age + MARGIN * left).is_some();
            let is_in_the_way = |other: &Open| {
                let same_priority = other.status.submission.priority == mission.status.submission.priority;
                other.key != key && other.is(State::Running) && same_priority && !other.pressed
            };
            let may_preempt = !mission.pressed && (is_new || !self.core.has_envelopes_left());
            if is_at_risk && may_preempt && self.store.submitted().any(is_in_the_way) {
                self.store.set(key, State::Queued, None, now);
                self.store.edit(key, |mission| mission.pressed = true);
                self.core.interrupt();
            } else if is_new {
                self.store.edit(key, |mission| {
                    mission.status.expected_ms = Some((age + left).round());
                    mission.status.reason = missed_deadline(mission);
                });
            }
        }
    }
}
