//! Large neighbourhood search with simulated annealing: edit a plan, repair it, and keep it if it is not much worse.
//! Missing a time window is a penalty here, so the same search turns a late plan into a punctual one.

use super::compile::Part;
use super::edits::{Edit, Editor, Item};
use super::extend::{Extender, Strategy};
use super::prefix::Prefix;
use super::relaxed::Bias;
use crate::gave_up::GaveUp;
use crate::random::Random;
use crate::search::{Meter, eliminate};
use crate::task::{FactId, OperatorId};
use crate::timed::clock::{Ticks, seconds};

/// Each edit, and whether its draft is repaired by search or only by routes.
const NEIGHBOURHOODS: [(Edit, bool); 8] = [
    (Edit::Shift, false),
    (Edit::Drop, false),
    (Edit::Exchange, false),
    (Edit::Shift, true),
    (Edit::Exchange, true),
    (Edit::Goals, true),
    (Edit::Object, true),
    (Edit::Suffix, true),
];

/// The makespan alone is flat under most edits. Early goals and little work make room for shortening it.
const GOAL_TIME_WEIGHT: f64 = 0.4;
const WORK_WEIGHT: f64 = 0.4;
const LATENESS_WEIGHT: f64 = 4.0;

/// The temperatures of one run, relative to its first.
const COOLING: [f64; 6] = [1.0, 0.7, 0.5, 0.3, 0.15, 0.03];

/// Steps of a draft that wait for their preconditions.
const MAX_DEFERRED: usize = 8;

/// Eliminating useless steps takes quadratic time.
const MAX_ELIMINATION_WORK: u64 = 3_000_000;

/// A sequence that reaches the goal, perhaps too late.
#[derive(Clone, Debug, Default)]
pub(super) struct Candidate {
    pub steps: Vec<OperatorId>,
    pub lateness: Ticks,
    starts: Vec<Ticks>,
    makespan: Ticks,
    pub objective: f64,
    /// The objective of a makespan that is increased by the weighted terms.
    score: f64,
}

impl Candidate {
    pub(crate) fn beats(&self, other: &Candidate) -> bool {
        (self.lateness, self.objective, self.score) < (other.lateness, other.objective, other.score)
    }
}

/// How long and how hot one run is.
#[derive(Clone, Copy)]
pub(super) struct Run {
    pub work: u64,
    pub edits: usize,
    /// A share of the score.
    pub temperature: f64,
}

pub(super) struct LocalSearch<'a> {
    pub extender: Extender<'a>,
    editor: Editor<'a>,
    random: Random,
    /// The average number of steps under way; it scales work to time.
    parallelism: f64,
    /// For each neighbourhood, the work spent on it and the improvements that it found.
    record: [(u64, u64); NEIGHBOURHOODS.len()],
}

impl<'a> LocalSearch<'a> {
    pub fn new(extender: Extender<'a>, seed: u64) -> Self {
        let editor = Editor::new(extender.prefix.task);
        LocalSearch {
            extender,
            editor,
            random: Random::new(seed),
            parallelism: 1.0,
            record: Default::default(),
        }
    }

    fn work(&self) -> u64 {
        self.extender.prefix.timetable.work
    }

    /// Makes the steps the current prefix, if they can be scheduled.
    pub fn load(&mut self, steps: &[OperatorId]) -> Option<Candidate> {
        self.extender.prefix.replace(0, steps).then(|| self.candidate())
    }

    fn busy_time(&self) -> f64 {
        let timetable = &self.extender.prefix.timetable;
        let steps = timetable
            .entries
            .iter()
            .filter(|e| !matches!(timetable.activity(e.operator).part, Part::End | Part::Literal(_)));
        steps.map(|entry| entry.length as f64 + 1.0).sum()
    }

    /// Rates the current prefix.
    pub(crate) fn candidate(&mut self) -> Candidate {
        let (steps, work) = (self.extender.prefix.operators(), self.busy_time() / self.parallelism);
        let Prefix { timetable, task, .. } = &mut self.extender.prefix;
        let achievers = timetable.entries.iter().rev().flat_map(|entry| {
            self.editor
                .goals_of(entry.operator)
                .map(|goal| (goal, entry.time + entry.length - timetable.model.now))
        });
        let mut times: Vec<_> = achievers.collect();
        times.sort_by_key(|(goal, _)| *goal);
        times.dedup_by_key(|(goal, _)| *goal);
        let squares: f64 = times.iter().map(|(_, time)| (*time as f64).powi(2)).sum();
        let goal_time = (squares / task.goal.len().max(1) as f64).sqrt();
        let (makespan, lateness) = (timetable.makespan(), timetable.lateness());
        let objective = timetable.objective(makespan);
        // Time breaks ties even under a metric that ignores it.
        let per_tick = ((timetable.objective(makespan + 1000) - objective) / 1e3).max(1e-9);
        let extra = GOAL_TIME_WEIGHT * goal_time + WORK_WEIGHT * work;
        let penalty =
            if lateness > 0 { LATENESS_WEIGHT * seconds(lateness) + 0.1 * objective.abs() } else { 0.0 };
        let starts = timetable.entries.iter().map(|entry| entry.time).collect();
        timetable.work += 50 + 3 * steps.len() as u64;
        Candidate {
            steps,
            starts,
            makespan,
            lateness,
            objective,
            score: objective + per_tick * extra + penalty,
        }
    }

    /// Plans for one goal after the other, each by whoever achieves it first.
    pub(crate) fn construct(
        &mut self,
        shuffle: bool,
        budget: u64,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Candidate>, GaveUp> {
        let mut draft: Vec<Item> = self.extender.prefix.task.goal.iter().copied().map(Item::Goal).collect();
        if shuffle {
            draft.sort_by_cached_key(|_| self.random.bits());
        }
        // Where a robot is to end up is left for last.
        draft.sort_by_key(|item| matches!(item, Item::Goal(goal) if self.extender.routes.leads_to(*goal)));
        self.extender.relaxation.bias = Bias::default();
        self.extender.budget = budget + 4 * draft.len() as u64;
        self.replay(&draft, false, meter)?;
        Ok(self.complete(meter)?.map(|found| self.trim(found)))
    }

    /// Improves a candidate. `accept` is asked about better punctual plans; the result is the best that it took, or
    /// else the least late.
    pub(crate) fn anneal(
        &mut self,
        start: Candidate,
        run: Run,
        meter: &mut Meter<'_>,
        accept: &mut dyn FnMut(&Prefix<'_>) -> bool,
    ) -> Result<Candidate, GaveUp> {
        self.load(&start.steps);
        let now = self.extender.prefix.timetable.model.now;
        self.parallelism = (self.busy_time() / (start.makespan - now + 1) as f64).max(1.0);
        let mut accepted = self.load(&start.steps).unwrap_or(start);
        let mut current = accepted.clone();
        self.record.iter_mut().for_each(|(work, gains)| (*work, *gains) = (*work / 2, *gains / 2));
        for cooling in COOLING {
            let temperature = run.temperature * cooling * (accepted.score - seconds(now)).abs();
            let level =
                Run { work: run.work / COOLING.len() as u64, edits: run.edits / COOLING.len(), temperature };
            let mut best = accepted.clone();
            let stopped = self.walk(&mut current, &mut best, level, meter);
            if best.beats(&accepted) && self.load(&best.steps).is_some() {
                if best.lateness > 0 || accept(&self.extender.prefix) {
                    accepted = best;
                } else {
                    current = accepted.clone();
                }
            }
            stopped?;
        }
        Ok(accepted)
    }

    /// Edits at one absolute temperature.
    fn walk(
        &mut self,
        current: &mut Candidate,
        best: &mut Candidate,
        run: Run,
        meter: &mut Meter<'_>,
    ) -> Result<(), GaveUp> {
        let until = self.work() + run.work;
        for _ in 0..run.edits {
            let before = self.work();
            if before >= until {
                break;
            }
            meter.check(|| 0)?;
            // Every neighbourhood gets a share of the work, and a larger one for finding improvements.
            let floor = 1 + self.record.iter().map(|(_, gains)| gains).sum::<u64>() / 4;
            let kind = (0..NEIGHBOURHOODS.len())
                .min_by_key(|&kind| self.record[kind].0 / (floor + self.record[kind].1))
                .unwrap_or(0);
            let threshold = current.score - run.temperature * self.random.fraction().ln();
            let (edit, searches) = NEIGHBOURHOODS[kind];
            if let Some(mut next) = self.neighbour(current, edit, searches, None, meter)? {
                if searches && next.score != current.score && next.score < threshold + 0.25 * threshold.abs()
                {
                    next = self.polish(next, current, self.work() - before, meter)?;
                }
                if next.beats(best) {
                    best.clone_from(&next);
                }
                if next.score <= threshold {
                    self.record[kind].1 += u64::from(next.score < current.score - 1e-3 * current.score.abs());
                    *current = next;
                }
            }
            self.record[kind].0 += self.work() - before;
        }
        Ok(())
    }

    /// New steps are planned as one block. Shifting them merges their trips with those of the other steps.
    fn polish(
        &mut self,
        next: Candidate,
        old: &Candidate,
        work: u64,
        meter: &mut Meter<'_>,
    ) -> Result<Candidate, GaveUp> {
        let mut next = self.trim(next);
        let is_new = |step: &OperatorId| !self.extender.routes.is_move(*step) && !old.steps.contains(step);
        let new: Vec<OperatorId> = next.steps.iter().copied().filter(is_new).collect();
        let until = self.work() + 2 * work;
        for _ in 0..4 * new.len() {
            if self.work() >= until {
                break;
            }
            let focus = self.random.pick(&new);
            let shifted = self.neighbour(&next, Edit::Shift, false, focus, meter)?;
            next = shifted.filter(|shifted| shifted.score <= next.score).unwrap_or(next);
        }
        Ok(next)
    }

    /// The candidate without its useless steps.
    pub(crate) fn trim(&mut self, candidate: Candidate) -> Candidate {
        let prefix = &mut self.extender.prefix;
        let work = (candidate.steps.len() as u64).pow(2) * prefix.step_work() / 4;
        if work > MAX_ELIMINATION_WORK {
            return candidate;
        }
        prefix.timetable.work += work;
        let shorter = eliminate(prefix.task, candidate.steps.clone());
        self.load(&shorter).filter(|shorter| shorter.score <= candidate.score).unwrap_or(candidate)
    }

    fn neighbour(
        &mut self,
        of: &Candidate,
        edit: Edit,
        searches: bool,
        focus: Option<OperatorId>,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Candidate>, GaveUp> {
        let Self { extender, random, editor, .. } = self;
        let task = extender.prefix.task;
        extender.prefix.timetable.work += 50 + 3 * of.steps.len() as u64;
        let mut order: Vec<usize> = (0..of.steps.len()).collect();
        if !random.one_in(4) {
            order.sort_by_key(|&at| of.starts[at]);
        }
        let mut steps: Vec<OperatorId> = order.into_iter().map(|at| of.steps[at]).collect();
        if edit != Edit::Suffix && !random.one_in(6) {
            steps.retain(|&step| !extender.routes.is_move(step) || editor.goals_of(step).next().is_some());
        }
        // The last steps decide the makespan.
        let range = if random.one_in(4) { steps.len().min(3) } else { steps.len() };
        let any = steps.len().saturating_sub(1 + random.below(range));
        let focus = steps.iter().position(|&step| Some(step) == focus).unwrap_or(any);
        extender.relaxation.bias = Bias {
            thrift: 1 << random.below(6),
            noise: if random.one_in(2) { random.bits() } else { 0 },
            avoid: steps
                .get(focus)
                .and_then(|&step| random.pick(task.arguments(step)))
                .filter(|_| random.one_in(2)),
            punctual: false,
        };
        let Some(draft) = editor.edit(edit, steps, focus, random) else { return Ok(None) };
        // Budgets double with halving probability, so that each size gets the same effort.
        extender.budget = if searches { 24 << random.bits().trailing_zeros().min(4) } else { 0 };
        let insist = searches && !random.one_in(3);
        self.replay(&draft, insist, meter)?;
        if edit != Edit::Suffix {
            return self.complete(meter);
        }
        self.extender.budget += 4 * (of.steps.len() - draft.len()) as u64;
        self.extender.relaxation.bias.punctual = of.lateness == 0;
        let bound = self.random.one_in(2).then_some(of.makespan);
        let strategy = Strategy { untimed: self.random.one_in(4), reopen: bound.is_some(), bound };
        Ok(self.extender.search(&task.goal, strategy, meter, &mut |_| true)?.then(|| self.candidate()))
    }

    /// Executes a draft. A step that is not applicable has its preconditions planned for (`insist`), or waits.
    fn replay(&mut self, draft: &[Item], insist: bool, meter: &mut Meter<'_>) -> Result<(), GaveUp> {
        let extender = &mut self.extender;
        let task = extender.prefix.task;
        extender.prefix.truncate(0);
        let mut deferred: Vec<OperatorId> = Vec::new();
        for &item in draft {
            match item {
                Item::Goal(goal) if extender.prefix.holds(goal) => {}
                Item::Goal(goal) => {
                    let kept =
                        |fact: &FactId| extender.prefix.holds(*fact) && !extender.routes.leads_to(*fact);
                    let goals: Vec<FactId> = task.goal.iter().copied().filter(kept).chain([goal]).collect();
                    extender.achieve(&goals, meter)?;
                }
                Item::Step(step) if is_redundant(&extender.prefix, step) => {}
                Item::Step(step) if extender.routes.is_move(step) => {
                    if !extender.prefix.push(step) {
                        extender.travel(task.effects(step));
                    }
                }
                Item::Step(step) => {
                    let done = extender.routes.push(&mut extender.prefix, step)
                        || (insist
                            && extender.achieve(task.preconditions(step), meter)?
                            && extender.prefix.push(step));
                    if !done {
                        deferred.extend((deferred.len() < MAX_DEFERRED).then_some(step));
                        continue;
                    }
                }
            }
            deferred.retain(|&step| !extender.routes.push(&mut extender.prefix, step));
        }
        Ok(())
    }

    fn complete(&mut self, meter: &mut Meter<'_>) -> Result<Option<Candidate>, GaveUp> {
        let goals = &self.extender.prefix.task.goal;
        self.extender.travel(goals);
        Ok(self.extender.achieve(goals, meter)?.then(|| self.candidate()))
    }
}

fn is_redundant(prefix: &Prefix<'_>, step: OperatorId) -> bool {
    let task = prefix.task;
    prefix.satisfies(task.effects(step))
        && task.conditional_effects(step).next().is_none()
        && task.numeric.effects_of(step.index()).is_empty()
}
