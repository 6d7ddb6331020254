//! Adds a step together with the steps that bring its conditions about.

use std::rc::Rc;

use smallvec::SmallVec;

use super::place::Blocked;
use super::{Search, Want};
use crate::ground::operator::{Need, Operator};
use crate::ground::variables::Shape;
use crate::ids::Fluent;
use crate::value::Ticks;

/// How often conditions are brought about anew for a later time, when they did not hold together.
const MOST_ATTEMPTS: usize = 3;
/// How many conditions one attempt brings about.
const MOST_ROUNDS: usize = 24;

/// Why an attempt has failed.
enum Setback {
    /// What was brought about did not last. It may, from this time on.
    TooEarly(Ticks),
    Failed,
}

impl Search<'_> {
    /// Adds the step at or after `from`. `source` is a condition that must not be brought about, since the step is the
    /// continuation of a path. Without success, nothing has changed.
    pub(super) fn apply(&mut self, operator: &Rc<Operator>, from: Ticks, source: Option<Fluent>) -> bool {
        let mark = self.trail.len();
        let slot = match self.place(operator, from) {
            Ok(slot) => slot,
            Err(blocked) => return self.prepare(operator, from, source, blocked),
        };
        let Some((need, _)) =
            slot.wait.filter(|(need, wait)| Some(need.fluent) != source && self.can_hasten(need, *wait))
        else {
            return true;
        };
        let value = self.value_since(mark);
        let waiting = self.take_back(mark);
        let horizon = self.terms.horizon;
        let obstacles = self.obstacles;
        self.terms.horizon = horizon.min(slot.start + operator.duration - 1);
        let is_sooner =
            self.prepare(operator, from, source, Blocked::Waiting(need)) && self.value_since(mark) < value;
        self.terms.horizon = horizon;
        self.obstacles = obstacles;
        if !is_sooner {
            self.take_back(mark);
            self.redo(&waiting);
        }
        true
    }

    /// Adds a step that is blocked, after what it needs. Without success, nothing has changed.
    fn prepare(
        &mut self,
        operator: &Rc<Operator>,
        mut target: Ticks,
        source: Option<Fluent>,
        blocked: Blocked,
    ) -> bool {
        let mark = self.trail.len();
        for _ in 0..MOST_ATTEMPTS {
            let Err(setback) = self.attempt(operator, target, source, blocked) else { return true };
            self.take_back(mark);
            match setback {
                Setback::TooEarly(time) if time > target => target = time,
                _ => break,
            }
        }
        false
    }

    /// Whether bringing a condition about may be quicker than waiting so long for it. What others hold for a while, such
    /// as a seat or a cell, can only be waited for.
    pub(super) fn can_hasten(&mut self, need: &Need, wait: Ticks) -> bool {
        let ground = &self.model.ground;
        let info = &ground.fluents[need.fluent];
        let is_hub = |&variable| ground.variables.all[variable].shape == Shape::Star(info.symbol);
        let is_held =
            ground.is_number(need.fluent) || need.range.high < 1.0 || info.variables.iter().any(is_hub);
        let is_own = ground.robot_in(need.fluent).is_some() && !self.terms.uses_own_gaps;
        !is_held && !is_own && wait > self.model.shortest_change(need.fluent, true)
    }

    fn attempt(
        &mut self,
        operator: &Rc<Operator>,
        target: Ticks,
        source: Option<Fluent>,
        mut blocked: Blocked,
    ) -> Result<(), Setback> {
        let mut achieved: SmallVec<Fluent, 8> = SmallVec::new();
        for _ in 0..MOST_ROUNDS {
            match blocked {
                Blocked::Waiting(need) => self.meet(operator, &need, target, source, &mut achieved)?,
                Blocked::Need(time) => {
                    let need = self.next_need(operator, target, time).ok_or(Setback::Failed)?;
                    self.meet(operator, &need, target, source, &mut achieved)?;
                }
                Blocked::Condition(index, time) => {
                    let (_, condition) = operator
                        .open
                        .iter()
                        .flat_map(|open| &open.conditions)
                        .nth(index)
                        .ok_or(Setback::Failed)?;
                    let mark = self.trail.len();
                    if !self.establish(condition, time, operator.actor()) || self.trail.len() == mark {
                        return Err(Setback::Failed);
                    }
                }
                Blocked::ForGood => break,
            }
            match self.place(operator, target) {
                Ok(_) => return Ok(()),
                Err(reason) => blocked = reason,
            }
        }
        Err(Setback::Failed)
    }

    fn meet(
        &mut self,
        operator: &Operator,
        need: &Need,
        target: Ticks,
        source: Option<Fluent>,
        achieved: &mut SmallVec<Fluent, 8>,
    ) -> Result<(), Setback> {
        let range = operator.required(need).filter(|_| Some(need.fluent) != source).ok_or(Setback::Failed)?;
        if achieved.last() == Some(&need.fluent) {
            let since = self.trail.last().map_or(target, |placed| placed.step.end());
            return Err(self
                .timelines
                .of(need.fluent)
                .leaves(range, since)
                .map_or(Setback::Failed, Setback::TooEarly));
        }
        // Conditions that keep undoing each other do not hold together.
        if achieved.iter().filter(|&&fluent| fluent == need.fluent).count() >= 2 {
            return Err(Setback::Failed);
        }
        achieved.push(need.fluent);
        let ready = self.slot(operator, target, Some(need.fluent)).map_or(target, |slot| slot.start);
        let (first, last) = operator.span(need.phase);
        let want = Want {
            fluent: need.fluent,
            range,
            from: ready + first,
            length: last - first,
            agent: operator.actor(),
        };
        self.sources.extend(source);
        let is_met = self.achieve(want);
        self.sources.truncate(self.sources.len() - usize::from(source.is_some()));
        if is_met {
            return Ok(());
        }
        if !self.is_aimed_at(want.fluent) {
            self.obstacles.shortage.get_or_insert(want);
        }
        Err(Setback::Failed)
    }

    /// Of the needs that do not hold from `time` on, the one to bring about first. If all do, one that is waited for.
    fn next_need(&mut self, operator: &Operator, target: Ticks, time: Ticks) -> Option<Need> {
        let lacking = operator.needs.iter().filter(|need| self.start_for(operator, need, time).is_none());
        let lacking: SmallVec<&Need, 4> = lacking.collect();
        match lacking[..] {
            [] => self
                .slot(operator, target, None)
                .ok()?
                .wait
                .filter(|(need, wait)| self.can_hasten(need, *wait))
                .map(|(need, _)| need),
            [only] => Some(*only),
            _ => lacking.into_iter().min_by_key(|need| self.rank(need)).copied(),
        }
    }

    /// What may take a robot elsewhere comes before its place, and what does not last comes at the end.
    fn rank(&mut self, need: &Need) -> (u8, usize) {
        let ground = &mut self.model.ground;
        let Some(variable) = ground.graph_variable(need.fluent).filter(|_| need.range.low == 1.0) else {
            let is_up = need.range.is_above(self.timelines.final_value(need.fluent));
            if !ground.can_change(need.fluent, is_up) {
                return (0, 0);
            }
            let is_passing = ground
                .sample_changers(need.fluent, is_up)
                .iter()
                .any(|changer| changer.is_passing(need.fluent));
            return (if is_passing { 5 } else { 1 }, 0);
        };
        let variable = &ground.variables.all[variable];
        match variable.robot {
            None if variable.key.is_empty() => (4, 0),
            None => (2, 0),
            Some(_) => (3, ground.variables.size(variable)),
        }
    }
}
