//! Brings a condition about.

use std::rc::Rc;

use lamma_pddl::durative::Moment;

use super::{Aim, Placed, Search, Want};
use crate::ground::condition::Condition;
use crate::ground::operator::Operator;
use crate::ground::variables::Shape;
use crate::ids::{Fluent, RobotId};
use crate::value::{Change, NEVER, Range, Ticks};

/// How deep conditions may nest.
const MOST_AIMS: usize = 64;
/// How many steps may shift one number for one condition.
const MOST_SHIFTS: usize = 200;
/// How many alternatives are tried until one works, and how many more after that.
const MOST_FAILURES: usize = 6;
const MOST_RIVALS: usize = 2;

impl Search<'_> {
    /// Adds at least one step. Without success, nothing has changed.
    pub(super) fn achieve(&mut self, want: Want) -> bool {
        if self.is_exhausted() || self.aims.len() >= MOST_AIMS {
            return false;
        }
        self.note_window(want.fluent, want.range);
        let is_up = want.range.is_above(self.timelines.of(want.fluent).value_at(want.from));
        if let Some(variable) = self.model.ground.graph_variable(want.fluent).filter(|_| is_up)
            && let Some(outcome) = self.route(variable, want)
        {
            return outcome;
        }
        if self.aims.contains(&Aim::Fluent(want.fluent)) {
            return false;
        }
        let mark = self.trail.len();
        let is_own = usize::from(
            self.model.ground.fluents[want.fluent].args.len() == 1
                && self.model.ground.robot_in(want.fluent).is_some(),
        );
        self.aims.push(Aim::Fluent(want.fluent));
        self.own_aims += is_own;
        let mut is_met = false;
        for _ in 0..MOST_SHIFTS {
            if is_met || !self.change_once(want, is_up) {
                break;
            }
            is_met = self.timelines.of(want.fluent).earliest(want.range, want.from, want.length).is_some();
        }
        self.own_aims -= is_own;
        self.aims.pop();
        if !is_met {
            self.take_back(mark);
        }
        is_met
    }

    /// Notes if a value is missing because its time is over.
    pub(super) fn note_window(&mut self, fluent: Fluent, range: Range) {
        self.obstacles.has_missed_window |=
            self.model.ground.fluents[fluent].is_timed && !range.contains(self.timelines.final_value(fluent));
    }

    /// Makes a condition hold at some time from `from` on, if it does not. Without success, nothing has changed.
    pub(super) fn establish(&mut self, condition: &Condition, from: Ticks, agent: RobotId) -> bool {
        if self.holds_at(condition, from) {
            return true;
        }
        let mark = self.trail.len();
        let is_met = match condition {
            &Condition::Within(fluent, range) => self.achieve(Want { fluent, range, from, length: 0, agent }),
            // A later part may undo an earlier one.
            Condition::All(parts) => (0..2).all(|_| {
                let from = self.trail[mark..].iter().map(|placed| placed.step.end()).fold(from, Ticks::max);
                parts.iter().all(|part| self.establish(part, from, agent))
            }),
            Condition::Any(parts) => {
                let estimates =
                    parts.iter().map(|part| (self.estimate_condition(part, agent) + self.noise(), part));
                let alternatives = Vec::from_iter(estimates);
                self.best_of(alternatives, |search, part| search.establish(part, from, agent))
            }
            Condition::Compare(by, number) => {
                let mut fluents = Vec::new();
                number.visit_fluents(&mut |fluent| fluents.push((0, fluent)));
                self.best_of(fluents, |search, fluent| {
                    let range = number.solve(*by, fluent, &|other| search.timelines.of(other).value_at(from));
                    range.is_some_and(|range| search.achieve(Want { fluent, range, from, length: 0, agent }))
                })
            }
        };
        if !is_met {
            self.take_back(mark);
        }
        is_met
    }

    pub(super) fn holds_at(&self, condition: &Condition, time: Ticks) -> bool {
        condition.evaluate(&|fluent| self.timelines.of(fluent).value_at(time), &mut Vec::new())
    }

    /// Tries the alternatives with the best estimates, and keeps the steps of the one that turns out best.
    fn best_of<T>(
        &mut self,
        mut alternatives: Vec<(Ticks, T)>,
        mut attempt: impl FnMut(&mut Self, T) -> bool,
    ) -> bool {
        alternatives.retain(|(estimate, _)| *estimate < NEVER);
        alternatives.sort_by_key(|(estimate, _)| *estimate);
        let mark = self.trail.len();
        let cost = self.cost();
        let mut best: Option<(Ticks, Vec<Placed>)> = None;
        let mut tries_left = MOST_FAILURES;
        let mut alternatives = alternatives.into_iter().peekable();
        while let Some((_, alternative)) = alternatives.next() {
            tries_left -= 1;
            if attempt(self, alternative) {
                let value = self.value_since(mark) - cost + self.noise();
                if best.is_none() {
                    tries_left = MOST_RIVALS;
                }
                let is_best = best.as_ref().is_none_or(|(other, _)| value < *other);
                if is_best
                    && (tries_left == 0 || alternatives.peek().is_none_or(|(estimate, _)| *estimate >= value))
                {
                    return true;
                }
                let steps = self.take_back(mark);
                if is_best {
                    best = Some((value, steps));
                }
            }
            let is_beaten =
                |(value, _): &(Ticks, _)| alternatives.peek().is_some_and(|(estimate, _)| estimate >= value);
            if tries_left == 0 || self.is_exhausted() || best.as_ref().is_some_and(is_beaten) {
                break;
            }
        }
        best.map(|(_, steps)| self.redo(&steps)).is_some()
    }

    /// Adds one step that brings a fluent nearer to what is wanted.
    fn change_once(&mut self, want: Want, is_up: bool) -> bool {
        let changers = self.changers_for(want.fluent, is_up, want.from);
        let is_final = want.from == NEVER;
        let is_for_others = |operator: &Operator| {
            operator.is_passing(want.fluent) && (is_final || operator.robots.contains(&want.agent))
        };
        let at_hand = [Some(want.agent), Some(self.terms.lead), self.terms.helper];
        // The equipment does the same whoever asks for it.
        let is_twin = |operator: &Operator| {
            operator.is_equipment()
                && operator.actor() != want.agent
                && self.model.ground.schemas[operator.schema].is_skill_of[want.agent]
        };
        let usable = changers.iter().filter(|operator| !is_for_others(operator) && !is_twin(operator));
        // A step that asks nothing of its robot, such as running a machine, is for whoever has time.
        let is_for_anybody = |operator: &Operator| {
            !is_final && operator.needs.iter().all(|need| self.model.ground.robot_in(need.fluent).is_none())
        };
        let (own, others): (Vec<_>, Vec<_>) = usable
            .partition(|operator| at_hand.contains(&Some(operator.actor())) || is_for_anybody(operator));
        // Work on a goal is left to another robot's bid. Otherwise others are called when those at hand fail.
        let calls_others = own.is_empty() || !is_final || self.liberties.uses_all_robots;
        let was_late = std::mem::take(&mut self.obstacles.has_hit_horizon);
        let is_changed = self.serve_by_best(own, want, is_up)
            || calls_others && !self.obstacles.has_hit_horizon && self.serve_by_best(others, want, is_up);
        self.obstacles.has_hit_horizon |= was_late;
        is_changed
    }

    fn serve_by_best(&mut self, mut operators: Vec<&Rc<Operator>>, want: Want, is_up: bool) -> bool {
        self.retain_plausible(&mut operators, |operator| (0, operator));
        let mut alternatives = Vec::new();
        self.model.ground.effort += operators.len() as u64;
        for operator in operators {
            if self.is_circular(operator) {
                continue;
            }
            let from = self.start_to_serve(operator, want);
            alternatives.push((self.estimate(operator, from, 0) + self.noise(), (operator, from)));
        }
        self.best_of(alternatives, |search, (operator, from)| search.serve(operator, from, want, is_up))
    }

    /// The operators that may change a fluent. An empty hand, or a free cell, comes from giving up the present value.
    pub(super) fn changers_for(&mut self, fluent: Fluent, is_up: bool, time: Ticks) -> Rc<[Rc<Operator>]> {
        let ground = &mut self.model.ground;
        let info = &ground.fluents[fluent];
        let mut stars = info
            .variables
            .iter()
            .filter(|&&variable| ground.variables.all[variable].shape == Shape::Star(info.symbol));
        let star = stars.next().map(|&variable| self.timelines.history(variable)).filter(|_| is_up);
        // If it is empty now, what counts is the next value that it takes.
        let present = star.and_then(|history| {
            let begun = history.partition_point(|(since, _)| *since <= time);
            history[begun.saturating_sub(1)..].iter().find(|(_, value)| *value != fluent)
        });
        match present {
            None if star.is_some_and(|history| !history.is_empty()) => Rc::default(),
            Some(&(_, value)) => {
                let adds = |operator: &&Rc<Operator>| {
                    operator.writes.iter().any(|write| write.fluent == fluent && write.change == Change::ADD)
                };
                ground.changers(value, false).iter().filter(adds).cloned().collect()
            }
            None => ground.changers(fluent, is_up),
        }
    }

    /// The first start at which an operator's effect is not overwritten before it is wanted.
    fn start_to_serve(&self, operator: &Operator, want: Want) -> Ticks {
        if operator.is_passing(want.fluent) {
            return want.from.max(0);
        }
        let offset = if operator.write(want.fluent, Moment::End).is_some() { operator.duration } else { 0 };
        let last_set = self.timelines.of(want.fluent).last_set(want.from);
        last_set.map_or(0, |time| (time + 1 - offset).max(0))
    }

    pub(super) fn serve_in_turn(&mut self, operator: &Rc<Operator>, want: Want, is_up: bool) -> bool {
        self.serve(operator, self.start_to_serve(operator, want), want, is_up)
    }

    /// Adds the operator so that it helps, later if need be.
    fn serve(&mut self, operator: &Rc<Operator>, mut from: Ticks, want: Want, is_up: bool) -> bool {
        let mark = self.trail.len();
        let is_number = self.model.ground.is_number(want.fluent);
        let before = self.timelines.of(want.fluent).value_at(want.from);
        for _ in 0..3 {
            let Some(step) =
                self.apply(operator, from, None).then(|| self.trail[self.trail.len() - 1].step.clone())
            else {
                return false;
            };
            let timeline = self.timelines.of(want.fluent);
            let is_at_end = step.operator.write(want.fluent, Moment::End).is_some()
                && !step.operator.is_passing(want.fluent);
            let since = want.from.max(if is_at_end { step.end() } else { step.start });
            let after = timeline.value_at(since);
            let lost = timeline.leaves(want.range, since).filter(|&time| time <= since + want.length);
            if lost.is_none() || is_number && after != before && (after > before) == is_up {
                return true;
            }
            self.take_back(mark);
            match lost {
                Some(time) if time < NEVER => from = (time + 1 - step.operator.duration).max(step.start + 1),
                _ => break,
            }
        }
        false
    }
}
