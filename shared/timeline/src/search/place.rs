//! Puts one step into the first gap where its conditions hold and its effects break no reader for good.

use std::rc::Rc;

use lamma_pddl::durative::Moment;

use super::{Debt, Placed, Search};
use crate::ground::lifted::Phase;
use crate::ground::operator::{Need, Operator, Write};
use crate::ids::Fluent;
use crate::plan::timeline::{Owner, Violation};
use crate::plan::timelines::Step;
use crate::value::{Change, NEVER, Ticks};

/// How many starts are tried for one step.
const MOST_TRIES: usize = 256;

/// When a step can start.
#[derive(Clone, Copy, Debug)]
pub(super) struct Slot {
    pub start: Ticks,
    /// The need that it waits longest for, and how long.
    pub wait: Option<(Need, Ticks)>,
}

/// Why a step has no place.
#[derive(Clone, Copy, Debug)]
pub(super) enum Blocked {
    /// Some need does not hold from this start on.
    Need(Ticks),
    /// This open condition does not hold from this start on.
    Condition(usize, Ticks),
    /// It has a place, but only after a long wait for this need.
    Waiting(Need),
    /// No other step would help.
    ForGood,
}

/// What becomes of a step that is on the timelines.
enum Verdict {
    Fits(Vec<Debt>),
    /// It must start so much later.
    Later(Ticks),
    Never,
}

impl Search<'_> {
    /// The first start at or after `from` at which a need holds.
    pub(super) fn start_for(&self, operator: &Operator, need: &Need, from: Ticks) -> Option<Ticks> {
        let Some(range) = operator.required(need) else { return Some(from) };
        let (first, last) = operator.span(need.phase);
        Some(self.timelines.of(need.fluent).earliest(range, from + first, last - first)? - first)
    }

    /// The first start at which the robots are free and all needs hold, but those on `ignored`. The error is a start from
    /// which on some need does not.
    pub(super) fn slot(
        &self,
        operator: &Operator,
        from: Ticks,
        ignored: Option<Fluent>,
    ) -> Result<Slot, Ticks> {
        let mut slot = Slot { start: from.max(operator.earliest), wait: None };
        loop {
            let before = slot.start;
            for &robot in &operator.robots {
                slot.start = self.timelines.gap(robot, slot.start, operator.duration);
            }
            for need in operator.needs.iter().filter(|need| Some(need.fluent) != ignored) {
                let start = self.start_for(operator, need, slot.start).ok_or(slot.start)?;
                if start - slot.start > slot.wait.map_or(1, |(_, longest)| longest) {
                    slot.wait = Some((*need, start - slot.start));
                }
                slot.start = start;
            }
            if slot.start == before {
                return Ok(slot);
            }
        }
    }

    /// Adds a tentative step at the first possible time from `from` on.
    pub(super) fn place(&mut self, operator: &Rc<Operator>, mut from: Ticks) -> Result<Slot, Blocked> {
        let takes_source =
            |write: &Write| write.change == Change::DELETE && self.sources.contains(&write.fluent);
        if operator.writes.iter().any(takes_source) || self.touches_claim(operator) {
            return Err(Blocked::ForGood);
        }
        let mut wait = None;
        for _ in 0..MOST_TRIES {
            self.model.ground.effort += 6 + operator.needs.len() as u64 / 2;
            let slot = self.slot(operator, from, None).map_err(Blocked::Need)?;
            wait = slot.wait.or(wait);
            let Some(resolved) = self.resolved(operator, slot.start, &mut from)? else { continue };
            let demands = self.terms.demands;
            if !demands.allows(resolved.actor()) && demands.is_changed_by(&resolved) {
                break;
            }
            if slot.start < self.terms.release && demands.holds_back(&resolved) {
                from = self.terms.release;
                continue;
            }
            if slot.start + resolved.duration > self.terms.horizon {
                self.obstacles.has_hit_horizon = true;
                // A condition that comes too late may be brought about sooner.
                return Err(if wait.is_some() { Blocked::Need(slot.start) } else { Blocked::ForGood });
            }
            if let Some(delay) = self.interference(&resolved, slot.start) {
                from = slot.start + delay;
                continue;
            }
            let id = self.timelines.next_id();
            let step = Step {
                id,
                job: self.terms.job,
                operator: resolved,
                start: slot.start,
                is_work: self.own_aims == 0,
            };
            let cost = self.cost() + step.operator.cost + self.burden(&step.operator, step.start);
            self.timelines.insert(&self.model.ground, &step);
            let verdict = self.judge(&step);
            if let Verdict::Fits(debts) = verdict {
                self.trail.push(Placed { step, debts, cost });
                return Ok(Slot { start: slot.start, wait });
            }
            self.timelines.remove(&self.model.ground, &step);
            let Verdict::Later(delay) = verdict else { break };
            from = slot.start + delay;
        }
        Err(Blocked::ForGood)
    }

    /// The time that a step takes from robots other than the lead. What fills a gap of theirs is nearly free.
    pub(super) fn burden(&self, operator: &Operator, start: Ticks) -> Ticks {
        let others = operator.robots.iter().filter(|&&robot| robot != self.terms.lead);
        let burden = |&robot| match start - self.timelines.free_from(robot) {
            idle if idle >= 0 => (operator.duration + 1) / 2 + idle / 4 + 1,
            _ => operator.duration / 16 + 1,
        };
        others.map(burden).sum()
    }

    fn touches_claim(&mut self, operator: &Operator) -> bool {
        if self.terms.claims.is_empty() {
            return false;
        }
        let variables =
            operator.writes.iter().filter_map(|write| self.model.ground.graph_variable(write.fluent));
        let mut claimants = variables.filter_map(|variable| self.terms.claims.get(&variable).copied());
        let claimant = claimants.find(|&job| job != self.terms.job);
        self.obstacles.claimant = self.obstacles.claimant.or(claimant);
        claimant.is_some()
    }

    /// The operator as it acts at this start. `None`, with a later time in `from`, if it does not fit there.
    fn resolved(
        &mut self,
        operator: &Rc<Operator>,
        start: Ticks,
        from: &mut Ticks,
    ) -> Result<Option<Rc<Operator>>, Blocked> {
        let Some(open) = &operator.open else { return Ok(Some(operator.clone())) };
        let timelines = &*self.timelines;
        let values = |fluent, phase| timelines.of(fluent).value_at(start + operator.span(phase).0);
        match self.model.ground.resolve(operator, &values) {
            Ok(resolved) => {
                // The slot is that of the needs which were known before, and of the duration in the initial state.
                *from = self
                    .slot(&resolved, start, None)
                    .map_or_else(|_| self.next_change(&resolved, start), |slot| slot.start);
                Ok((*from == start).then(|| Rc::new(resolved)))
            }
            Err(None) => Err(Blocked::ForGood),
            Err(Some(index)) => {
                let (phase, condition) = &open.conditions[index];
                let offset = operator.span(*phase).0;
                let mut next = NEVER;
                condition.visit_fluents(&mut |fluent| {
                    next = next.min(timelines.of(fluent).next_change(start + offset).unwrap_or(NEVER));
                });
                *from = next - offset;
                if next == NEVER { Err(Blocked::Condition(index, start)) } else { Ok(None) }
            }
        }
    }

    /// The next start at which anything that an operator reads has changed.
    fn next_change(&self, operator: &Operator, start: Ticks) -> Ticks {
        let changes =
            operator.needs.iter().filter_map(|need| self.timelines.of(need.fluent).next_change(start - 1));
        changes.min().map_or(NEVER, |time| time + 1)
    }

    /// By how much a step must be delayed so as not to coincide with a happening that it depends on.
    fn interference(&self, operator: &Operator, start: Ticks) -> Option<Ticks> {
        for need in operator.needs.iter().filter(|need| need.phase != Phase::During) {
            if self.timelines.of(need.fluent).is_written_at(start + operator.span(need.phase).1 + 1) {
                return Some(1);
            }
        }
        for write in &operator.writes {
            let timeline = self.timelines.of(write.fluent);
            let time = start + operator.offset(write.at);
            if timeline.clashes(time, write.change) {
                return Some(1);
            }
            let is_shared = || self.model.ground.robot_in(write.fluent).is_none();
            let hold = timeline.last_hold(time).filter(|_| write.change == Change::DELETE && is_shared());
            if let Some(free) =
                hold.map(|read| read.until + 1 + self.terms.spacing.after(read)).filter(|&free| free > time)
            {
                return Some(free - time);
            }
        }
        None
    }

    /// Looks at the readers of what a step writes.
    fn judge(&mut self, step: &Step) -> Verdict {
        let operator = &*step.operator;
        let mut debts = self.debts().to_vec();
        if let Some(&debt) = debts.iter().find(|debt| self.is_overdue(debt, step)) {
            self.obstacles.overdue = Some(debt);
            return Verdict::Never;
        }
        for write in &operator.writes {
            let fluent = write.fluent;
            if write.at == Moment::End && operator.write(fluent, Moment::Start).is_some() {
                continue;
            }
            let first = step.start + operator.offset(write.at);
            let last = if operator.write(fluent, Moment::End).is_some() { step.end() } else { first };
            let old =
                debts.iter().position(|debt| debt.fluent == fluent).map(|index| debts.swap_remove(index));
            let until = old.map_or(last, |debt| last.max(debt.violation.time));
            let Some(violation) = self.timelines.of(fluent).first_violation(first, until) else { continue };
            let debt = Debt { fluent, violation };
            let is_old = old.is_some_and(|old| old.violation.time <= violation.time);
            if !is_old && !self.may_borrow(debt, last) {
                let Violation { read, time } = violation;
                if read.owner == step.owner() || read.until == NEVER {
                    return Verdict::Never;
                }
                return Verdict::Later(read.until + 1 - if time < last { first } else { last });
            }
            debts.push(debt);
        }
        Verdict::Fits(debts)
    }

    /// Whether a step shows that a debt will not be repaid: it works on what is owed, and comes too late.
    fn is_overdue(&self, debt: &Debt, step: &Step) -> bool {
        let ground = &self.model.ground;
        let due = debt.violation.time;
        let variable = ground.graph_variable(debt.fluent);
        let is_owed =
            |fluent| fluent == debt.fluent || variable.is_some() && ground.graph_variable(fluent) == variable;
        let mut late =
            step.operator.writes.iter().filter(|write| step.start + step.operator.offset(write.at) > due);
        step.end() > due
            && (late.any(|write| is_owed(write.fluent))
                || ground.robot_in(debt.fluent).is_some_and(|robot| step.operator.robots.contains(&robot)))
    }

    /// Whether a value that is taken at this time may be given back later.
    fn may_borrow(&mut self, debt: Debt, taken: Ticks) -> bool {
        let Violation { read, time } = debt.violation;
        let is_allowed = match read.owner {
            Owner::Goal(_) => {
                self.obstacles.has_hit_goal = true;
                self.liberties.borrows_goals
            }
            Owner::Step(id, _) => {
                let is_own = self.model.ground.robot_in(debt.fluent).is_some();
                id < self.first_step
                    && !self.liberties.borrows_nothing
                    && (self.terms.uses_own_gaps || !is_own)
            }
            Owner::Literal => false,
        };
        let is_up = read.range.is_above(self.timelines.of(debt.fluent).value_at(time));
        is_allowed
            && !self.liberties.bans.contains(&debt)
            && taken + self.model.shortest_change(debt.fluent, is_up) <= time
    }
}
