//! One target, or one round of a total, as it goes through its pattern.

use super::library::{Library, Teacher};
use super::policy::{PatternId, Policy};
use super::targets::{Form, Target, missing, one_round};
use crate::ground::condition::Condition;
use crate::ids::{Fluent, Id, JobId, Map, RobotId};
use crate::improve::Editor;
use crate::pattern::progress::{Claims, Holding, Monitor, Progress};
use crate::pattern::{Cast, Pattern};
use crate::plan::timelines::Step;
use crate::search::cast::Casting;
use crate::search::segment::{Order, Priority};
use crate::value::{NEVER, Range, Ticks};

/// How many casts are tried for a step, and how many where nothing else can go on.
pub(super) const NARROW: usize = 3;
pub(super) const BROAD: usize = 24;
/// A segment that is placed so often without adding to a number is being undone again and again.
const MOST_RETRIES: usize = 3;

/// What the runs of a pass share.
pub(super) struct Shop<'s, 'a> {
    pub editor: &'s mut Editor<'a>,
    pub library: &'s mut Library,
    pub targets: &'s [Target],
    pub policy: &'s Policy,
    pub claims: Claims,
    /// For how long the runs are going to occupy each machine.
    pub queues: Map<Fluent, Ticks>,
}

pub(super) struct Run {
    pub target: usize,
    pub job: JobId,
    /// They are on the timelines, and in no job's work yet.
    pub steps: Vec<Step>,
    pub pattern: Option<PatternId>,
    cast: Cast,
    /// What is to be placed next. `None` if the pattern has nothing to offer.
    pub progress: Option<Progress>,
    /// What it keeps from the other runs, in the name of a job that does not exist.
    held: Vec<Holding>,
    holder: JobId,
    queued: Vec<(Fluent, Ticks)>,
    /// How often each segment has been placed without a gain.
    retries: Vec<usize>,
    /// What a round has added to its total.
    pub gain: f64,
    /// What its last segment has failed for, each with the number of its changes at that time.
    pub obstacles: Vec<(Fluent, usize)>,
}

impl Run {
    pub fn new(target: usize, job: JobId, holder: JobId) -> Self {
        Run {
            target,
            job,
            steps: Vec::new(),
            pattern: None,
            cast: Cast::new(),
            progress: None,
            held: Vec::new(),
            queued: Vec::new(),
            holder,
            retries: Vec::new(),
            gain: 0.0,
            obstacles: Vec::new(),
        }
    }

    pub fn is_done(&self, shop: &Shop<'_, '_>) -> bool {
        self.gain > 0.0 || shop.holds(&shop.targets[self.target].goal)
    }

    /// Goes on by this pattern, if it fits.
    pub fn follow(&mut self, shop: &mut Shop<'_, '_>, id: PatternId) -> bool {
        let pattern = &shop.library.patterns[id];
        let Some(cast) = pattern.cast_for(&mut shop.editor.model.ground, &shop.targets[self.target].objects)
        else {
            return false;
        };
        (self.pattern, self.cast, self.retries) = (Some(id), cast, vec![0; pattern.segments.len()]);
        self.review(shop, true);
        self.progress.is_some()
    }

    /// Whether its pattern is from a job in the same state.
    pub fn is_like_example(&self, shop: &mut Shop<'_, '_>) -> bool {
        let (Some(id), Some(progress)) = (self.pattern, &self.progress) else { return false };
        let (ground, timelines) = (&mut shop.editor.model.ground, &shop.editor.plan.timelines);
        let (pattern, goal) = (&shop.library.patterns[id], &shop.targets[self.target].goal);
        Monitor { ground, timelines, pattern, goal, claims: &shop.claims }
            .is_like_example(&self.cast, progress.segment)
    }

    /// Finds out what comes next, and keeps what that needs.
    pub fn review(&mut self, shop: &mut Shop<'_, '_>, adopts: bool) {
        self.release(shop);
        let Some(id) = self.pattern else { return };
        let (ground, timelines) = (&mut shop.editor.model.ground, &mut shop.editor.plan.timelines);
        let (pattern, goal) = (&shop.library.patterns[id], &shop.targets[self.target].goal);
        let mut monitor = Monitor { ground, timelines, pattern, goal, claims: &shop.claims };
        self.progress =
            monitor.progress(&mut self.cast, adopts).filter(|it| self.retries[it.segment] < MOST_RETRIES);
        for &holding in self.progress.iter().flat_map(|progress| &progress.holdings) {
            let is_number = ground.is_number(holding.fluent);
            let is_untouched = timelines.of(holding.fluent).writes().is_empty();
            if !is_number && (is_untouched || self.held.iter().any(|it| it.fluent == holding.fluent)) {
                continue;
            }
            *shop.claims.entry(holding.fluent).or_default() += holding.consumed;
            // Several runs draw on one stock, so their claims divide it.
            if !is_number || holding.consumed == 0.0 {
                timelines.protect(self.holder, holding.fluent, holding.range);
            }
            self.held.push(holding);
        }
        let Some(progress) = self.progress.as_ref().filter(|_| shop.policy.minds_queues) else { return };
        for link in pattern.links.iter().filter(|link| link.is_exclusive) {
            let consumer = link.consumer.filter(|&step| pattern.segment_of(step) >= progress.segment);
            if let (Some(step), Some(fluent)) = (consumer, link.template.fluent(ground, &self.cast)) {
                *shop.queues.entry(fluent).or_default() += pattern.steps[step].duration;
                self.queued.push((fluent, pattern.steps[step].duration));
            }
        }
    }

    pub fn release(&mut self, shop: &mut Shop<'_, '_>) {
        for (fluent, time) in self.queued.drain(..) {
            shop.queues[&fluent] -= time;
        }
        for Holding { fluent, consumed, .. } in self.held.drain(..) {
            shop.claims[&fluent] -= consumed;
            shop.editor.plan.timelines.unprotect(self.holder, fluent);
        }
    }

    fn order<'p>(
        &self,
        shop: &Shop<'_, '_>,
        pattern: &'p Pattern,
        queues: &'p Map<Fluent, Ticks>,
        breadth: usize,
    ) -> Option<Order<'p>> {
        let Progress { segment, missing: mut amount, .. } = *self.progress.as_ref()?;
        let target = &shop.targets[self.target];
        if let Form::Total(whole) = target.form
            && segment + 1 == pattern.segments.len()
        {
            let share = shop.policy.load * whole / shop.editor.model.ground.robots.len() as f64;
            let totals = shop.targets.iter().filter(|other| other.kind == target.kind).count();
            amount = missing(&shop.editor.plan.timelines, &target.goal)?.min(share * totals as f64);
        }
        let casting = Casting { thrift: shop.policy.thrift, queues, breadth, is_direct: false };
        Some(Order { pattern, segment, casting, amount, combines_loads: shop.policy.combines_loads })
    }

    /// How soon its next segment could begin. `None` if it cannot for now.
    pub fn rate(&mut self, shop: &mut Shop<'_, '_>) -> Option<Priority> {
        self.review(shop, self.steps.is_empty());
        let pattern = shop.library.patterns[self.pattern?].clone();
        let queues = Map::default();
        let order = self.order(shop, &pattern, &queues, NARROW)?;
        let start = shop
            .editor
            .search_alone(self.job, RobotId::new(0), &Map::default(), 0)
            .rate_segment(order, &self.cast)?;
        let delay = shop.policy.delays.get(&(self.pattern?, order.segment)).unwrap_or(&0);
        Some(start.shifted(delay - (shop.policy.urgency * pattern.work_from(order.segment) as f64) as Ticks))
    }

    /// Places its next segment, and returns which that was.
    pub fn advance(&mut self, shop: &mut Shop<'_, '_>, breadth: usize) -> Option<(PatternId, usize)> {
        let id = self.pattern?;
        let pattern = shop.library.patterns[id].clone();
        let (lacked, before) = (self.progress.as_ref()?.missing, self.missing(shop));
        self.release(shop);
        let queues = shop.queues.clone();
        let order = self.order(shop, &pattern, &queues, breadth)?;
        shop.editor.model.limit_memory();
        let placed = shop
            .editor
            .search_alone(self.job, RobotId::new(0), &Map::default(), shop.policy.noise)
            .place_segment(order, &self.cast);
        let is_placed = placed.is_ok();
        let changes = |&fluent: &Fluent| (fluent, shop.editor.plan.timelines.of(fluent).writes().len());
        self.obstacles = placed.as_ref().err().into_iter().flatten().map(changes).collect();
        if let Ok((steps, cast)) = placed {
            self.steps.extend(steps);
            self.gain = before - self.missing(shop);
            // A segment that is repeated chooses anew all that no other segment shares.
            let own = &pattern.segments[order.segment].steps;
            for (role, object) in cast.into_iter().enumerate() {
                if pattern.steps_with(role).any(|step| !own.contains(&step)) {
                    self.cast[role] = object;
                }
            }
        }
        self.review(shop, false);
        if is_placed
            && self
                .progress
                .as_ref()
                .is_none_or(|next| next.segment != order.segment || next.missing >= lacked)
        {
            self.retries[order.segment] += 1;
        }
        is_placed.then_some((id, order.segment))
    }

    /// Goes on by the first of these patterns that places a segment. Otherwise it stays with its own.
    pub fn switch(&mut self, shop: &mut Shop<'_, '_>, patterns: &[PatternId]) -> Option<(PatternId, usize)> {
        let (pattern, cast, retries) = (self.pattern, self.cast.clone(), self.retries.clone());
        for &id in patterns {
            if self.follow(shop, id)
                && let Some(placed) = self.advance(shop, BROAD)
            {
                return Some(placed);
            }
        }
        (self.pattern, self.cast, self.retries, self.progress) = (pattern, cast, retries, None);
        self.review(shop, false);
        None
    }

    /// A new example for what it has left to do, and its patterns, which are added to the library.
    pub fn study(
        &mut self,
        shop: &mut Shop<'_, '_>,
        teacher: Teacher,
    ) -> Option<(Vec<Step>, Vec<PatternId>)> {
        self.release(shop);
        let target = &shop.targets[self.target];
        let is_total = matches!(target.form, Form::Total(_));
        let goal =
            if is_total { one_round(&shop.editor.plan.timelines, &target.goal) } else { target.goal.clone() };
        let example = shop.library.example(shop.editor, self.job, &goal, teacher).map(|steps| {
            let patterns = shop.library.learn(shop.editor, target, &goal, &steps);
            (steps, patterns)
        });
        self.review(shop, false);
        example
    }

    /// Goes on by the pattern of a new example or, with `is_verbatim`, by the example's own steps.
    pub fn learn(&mut self, shop: &mut Shop<'_, '_>, teacher: Teacher, is_verbatim: bool) -> bool {
        let Some((steps, patterns)) = self.study(shop, teacher) else { return false };
        if !is_verbatim && self.switch(shop, &patterns).is_some() {
            return true;
        }
        self.release(shop);
        let before = self.missing(shop);
        for step in &steps {
            shop.editor.plan.timelines.insert(&shop.editor.model.ground, step);
        }
        self.gain = before - self.missing(shop);
        self.steps.extend(steps);
        true
    }

    /// What its total lacks; 0 if it is no round.
    fn missing(&self, shop: &Shop<'_, '_>) -> f64 {
        let target = &shop.targets[self.target];
        let lack = missing(&shop.editor.plan.timelines, &target.goal);
        lack.filter(|_| matches!(target.form, Form::Total(_))).unwrap_or(0.0)
    }
}

impl Shop<'_, '_> {
    pub fn holds(&self, goal: &Condition) -> bool {
        self.reasons(goal).is_some()
    }

    /// The final values that make a goal hold.
    pub fn reasons(&self, goal: &Condition) -> Option<Vec<(Fluent, Range)>> {
        let mut reasons = Vec::new();
        goal.evaluate(&|fluent| self.editor.plan.timelines.of(fluent).value_at(NEVER), &mut reasons)
            .then_some(reasons)
    }
}
