//! Places given steps: a segment of a pattern, or a planner's plan. The search brings about what they still lack.

use std::rc::Rc;

use super::cast::Casting;
use super::{Placed, Search};
use crate::ground::Grounder;
use crate::ground::condition::Condition;
use crate::ground::lifted::Binding;
use crate::ground::operator::{Need, Operator};
use crate::ids::{Fluent, Set};
use crate::pattern::{Cast, Link, Pattern};
use crate::plan::timelines::Step;
use crate::value::{NEVER, Range, Ticks};

/// How often an enclosed segment is begun later, since a robot did not come in time.
const MOST_DELAYS: usize = 3;
/// The most repetitions of a step within one segment.
const MOST_REPETITIONS: usize = 64;

/// The effort for finding a step's casts, and again for trying them, for each cast that may be tried.
const BUDGET_PER_CAST: u64 = 40_000;
/// Ratings leave out the ticks between dependent steps, so so small an error is none.
const TOLERANCE: Ticks = 16;

/// A segment to place.
#[derive(Clone, Copy)]
pub(crate) struct Order<'p> {
    pub pattern: &'p Pattern,
    pub segment: usize,
    pub casting: Casting<'p>,
    /// Steps are repeated until the segment adds about so much to its number.
    pub amount: f64,
    /// Whether a load may be made up of several loads of other robots.
    pub combines_loads: bool,
}

/// How soon a segment could begin, with the weight of its preparation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Priority {
    pub now: Ticks,
    /// It is unlikely to fall below this when other steps are added.
    pub least: Ticks,
}

impl Priority {
    pub fn shifted(self, by: Ticks) -> Self {
        Priority { now: self.now + by, least: self.least + by }
    }
}

impl Search<'_> {
    /// `None` if the segment cannot begin for now.
    pub fn rate_segment(mut self, order: Order<'_>, cast: &Cast) -> Option<Priority> {
        let index = order.pattern.segments[order.segment].steps.start;
        let casting = Casting { breadth: 1, ..order.casting };
        let best = self.casts(order.pattern, index, cast, 0, casting).pop()?;
        let now = best.priority(casting);
        Some(Priority { now, least: if best.is_volatile() { best.robots_ready() } else { now } })
    }

    /// Returns the steps, which stay on the timelines, and the cast with their objects. The error is what could not be
    /// brought about.
    pub fn place_segment(mut self, order: Order<'_>, cast: &Cast) -> Result<(Vec<Step>, Cast), Set<Fluent>> {
        match self.place_in_time(order, cast) {
            Some(cast) => Ok((self.trail.into_iter().map(|placed| placed.step).collect(), cast)),
            None => Err(self.failures.keys().map(|&(fluent, _)| fluent).collect()),
        }
    }

    fn place_in_time(&mut self, order: Order<'_>, cast: &Cast) -> Option<Cast> {
        assert!(self.terms.appends, "casts are rated for the end of the plan");
        let range = order.pattern.segments[order.segment].steps.clone();
        let steps = &order.pattern.steps[range.clone()];
        let is_enclosed = steps.iter().any(|step| !step.enclosing.is_empty());
        let mut from = 0;
        for _ in 0..=MOST_DELAYS {
            let mut longer = cast.clone();
            let Err((failed, ready)) = self.place_steps(order, range.clone(), &mut longer, from) else {
                return Some(longer);
            };
            let begun =
                self.take_back(0).iter().find(|placed| placed.step.is_work).map(|placed| placed.step.start);
            let earlier: Ticks =
                order.pattern.steps[range.start..failed].iter().map(|step| step.duration + 1).sum();
            from = (ready? - earlier).max(begun.filter(|_| is_enclosed)? + earlier / 2 + 1);
        }
        None
    }

    /// The error is the step that has failed, with the time at which its robots could be ready.
    fn place_steps(
        &mut self,
        order: Order<'_>,
        steps: std::ops::Range<usize>,
        cast: &mut Cast,
        from: Ticks,
    ) -> Result<(), (usize, Option<Ticks>)> {
        for index in steps.clone() {
            self.place_step(order, index, cast, from).map_err(|ready| (index, ready))?;
            let Some(repetition) = &order.pattern.steps[index].repetition else { continue };
            let is_nested = repetition.first < index;
            // The repetition of the last step is what has called this.
            if is_nested && !order.combines_loads || order.casting.is_direct && index + 1 == steps.end {
                continue;
            }
            let times = ((order.amount / repetition.gain).ceil() as usize).min(MOST_REPETITIONS);
            for _ in repetition.times..times {
                let mark = self.trail.len();
                let mut again = cast.clone();
                repetition.local.iter().for_each(|&role| again[role] = None);
                let direct = Order { casting: Casting { is_direct: true, ..order.casting }, ..order };
                if self.place_steps(direct, repetition.first..index + 1, &mut again, from).is_err() {
                    self.take_back(mark);
                    break;
                }
            }
        }
        Ok(())
    }

    fn place_step(
        &mut self,
        order: Order<'_>,
        index: usize,
        cast: &mut Cast,
        from: Ticks,
    ) -> Result<(), Option<Ticks>> {
        let Order { pattern, casting, .. } = order;
        self.failures.clear();
        self.allow(BUDGET_PER_CAST * casting.breadth as u64);
        let casts = self.casts(pattern, index, cast, from, casting);
        let ready = casts.first().map(|rating| rating.start());
        let is_handed_on = |link: &&Link| {
            link.range == Range::TRUE
                && link.suppliers.iter().any(|&step| step < index)
                && link.consumer.is_none_or(|step| step >= index)
        };
        let handed_on = pattern
            .links
            .iter()
            .filter(is_handed_on)
            .filter_map(|link| link.template.fluent(&mut self.model.ground, cast));
        self.handed_on = handed_on.collect();
        self.handed_on.retain(|&fluent| {
            !self.model.ground.is_place(fluent) && self.timelines.final_value(fluent) == 1.0
        });
        // Each rating is corrected by how much later the step really starts, until no other cast can beat the best.
        let mark = self.trail.len();
        let mut best: Option<(Ticks, Vec<Placed>)> = None;
        let mut budget = BUDGET_PER_CAST * casting.breadth as u64;
        for rating in &casts {
            let rated = rating.value(casting);
            if budget == 0 || best.as_ref().is_some_and(|(value, _)| *value <= rated + TOLERANCE) {
                break;
            }
            let Some((operator, _, supplied)) = self.instance(pattern, index, cast, &rating.binding) else {
                continue;
            };
            // A cast that leads into a long chain of work must leave something for the others.
            let before = self.model.ground.search_effort();
            self.allow(budget.div_ceil(2));
            let is_applied = self.apply_with_crew(&operator, from.max(supplied));
            budget = budget.saturating_sub(self.model.ground.search_effort() - before);
            if !is_applied {
                continue;
            }
            let steps = self.take_back(mark);
            if is_in_vain(pattern, index, &steps, &self.model.ground) {
                continue;
            }
            let error = steps.last().map_or(0, |placed| placed.step.start - rating.start());
            self.model.note_detour(rating.awaited, error);
            if best.as_ref().is_none_or(|(value, _)| rated + error < *value) {
                best = Some((rated + error, steps));
            }
        }
        self.redo(&best.ok_or(ready)?.1);
        let binding = self.trail.last().ok_or(ready)?.step.operator.binding.clone();
        (_, *cast, _) = self.instance(pattern, index, cast, &binding).ok_or(ready)?;
        Ok(())
    }

    /// A step's operator, which also needs what the pattern supplies to it; the cast with it; and its earliest start.
    fn instance(
        &mut self,
        pattern: &Pattern,
        index: usize,
        cast: &Cast,
        binding: &Binding,
    ) -> Option<(Rc<Operator>, Cast, Ticks)> {
        let step = &pattern.steps[index];
        let ground = &mut self.model.ground;
        let mut longer = cast.clone();
        let mut affected = Vec::new();
        let is_equipment = ground.schemas[step.schema].is_equipment;
        for (&role, &object) in step.roles.iter().zip(binding).skip(usize::from(is_equipment)) {
            match longer[role].replace(object) {
                Some(other) if other != object => return None,
                Some(_) => {}
                None => affected.extend(pattern.steps_with(role).filter(|&other| other > index)),
            }
        }
        pattern.propagate(ground, &mut longer, affected).then_some(())?;
        let mut args = binding[..step.roles.len()].to_vec();
        let schema = &ground.schemas[step.schema];
        if is_equipment {
            // Steps on demand go to the robot that asks for the equipment, so it is one that has time.
            let able = ground.robots.ids().filter(|&robot| schema.is_skill_of[robot]);
            args[0] = ground.robots[able.min_by_key(|&robot| self.timelines.free_from(robot))?];
        }
        let mut operator = ground.instance(step.schema, &args)?;
        let mut from = 0;
        for link in pattern.inputs(index) {
            let Some(fluent) = link.template.fluent(ground, &longer) else { continue };
            let is_stated = operator.needs.iter().any(|need| need.fluent == fluent);
            if link.is_amount || !is_stated && !ground.is_number(fluent) {
                operator.needs.push(Need { fluent, phase: link.phase, range: link.range });
            }
            // The step is for the value that has been supplied last, and not for a like one before it.
            let timeline = self.timelines.of(fluent);
            let is_shared_stock = ground.is_number(fluent) && ground.robot_in(fluent).is_none();
            if !is_shared_stock && link.range.contains(timeline.value_at(NEVER)) {
                let since = if ground.is_number(fluent) {
                    timeline.last_change()
                } else {
                    timeline.holds_since(link.range).unwrap_or(0)
                };
                from = from.max(since - operator.span(link.phase).0.max(0));
            }
        }
        Some((Rc::new(operator), longer, from))
    }

    fn apply_with_crew(&mut self, operator: &Rc<Operator>, from: Ticks) -> bool {
        self.terms.lead = operator.actor();
        let ground = &self.model.ground;
        let robots = Vec::from_iter(operator.robots.iter().map(|&robot| ground.robots[robot]));
        let facts = self.handed_on.iter().map(|&fluent| &ground.fluents[fluent].args);
        let carried =
            Set::from_iter(facts.filter(|args| args.iter().any(|it| robots.contains(it))).flatten().copied());
        if robots.iter().filter(|robot| carried.contains(*robot)).count() > 1 {
            self.crew.extend(&carried | &Set::from_iter(robots));
            self.crew.sort_unstable();
        }
        let is_applied = self.apply(operator, from, None);
        self.crew.clear();
        is_applied
    }

    /// Steps at these times, or as much later as they need. `None` unless they reach the goal. The timelines stay as they are.
    pub fn replay(mut self, steps: &[(Rc<Operator>, Ticks)], goal: &Condition) -> Option<Vec<Step>> {
        let mut lag = 0;
        let is_placed = steps.iter().all(|(operator, start)| {
            self.failures.clear();
            let is_applied = self.apply_with_crew(operator, start + lag);
            lag = self.trail.last().map_or(0, |placed| placed.step.start - start);
            is_applied
        });
        let is_reached = is_placed && self.holds_at(goal, NEVER);
        let steps = self.take_back(0).into_iter().map(|placed| placed.step);
        is_reached.then(|| steps.collect())
    }
}

/// Whether the preparation for a pattern's step, which comes last, takes as much from a number as that step is to add.
fn is_in_vain(pattern: &Pattern, index: usize, steps: &[Placed], ground: &Grounder) -> bool {
    let Some(last) = steps.last().map(|placed| &placed.step.operator) else { return false };
    let is_supplied = |fluent: Fluent| {
        let symbol = ground.fluents[fluent].symbol;
        pattern.links.iter().any(|link| link.template.symbol == symbol && link.suppliers.contains(&index))
    };
    last.writes.iter().any(|write| {
        let own = last.shift(write.fluent);
        let net: f64 = steps.iter().map(|placed| placed.step.operator.shift(write.fluent)).sum();
        // A robot may well empty its own load in order to take more.
        own != 0.0 && own * net <= 0.0 && ground.robot_in(write.fluent).is_none() && is_supplied(write.fluent)
    })
}
