//! One stage of the temporal planner: one compilation of the temporal task into a classical one, and the searches on
//! it.
//!
//! Compilations differ in which durative actions are split into a start and an end. The planner calls [`Stage::round`]
//! with growing effort. A round seeks a plan that ignores time, then one that keeps all times, and improves it by
//! simulated annealing. A *late* plan misses a time limit of the task. The *incumbent* is the best valid plan so far,
//! and the *meter* tracks the caller's limits.

use std::collections::BTreeMap;

use lamma_pddl::Name;

use super::compile::{Origin, Part, Splitting, compile};
use super::extend::{Extender, Strategy};
use super::incumbent::Incumbent;
use super::input::Input;
use super::local::{Candidate, LocalSearch, Run};
use super::model::Model;
use super::prefix::Prefix;
use super::relaxed::Bias;
use crate::gave_up::GaveUp;
use crate::ground::{GroundError, ground};
use crate::plan::{GroundAct, Plan};
use crate::search::{
    Engine, Meter, Outcome, Prepared, SearchOptions, Statistics, prepare, solve_anytime,
    solve_with_statistics,
};
use crate::task::Task;
use crate::timed::clock::{FOREVER, Ticks};

/// The work of a search in the first round, and of the first run of local search: about a tenth of a second.
const WORK: u64 = 10_000_000;

/// Anytime search ends after so many runs without a better plan.
const MAX_IDLE_RUNS: u32 = 60;

/// A search that has to gain early ends after this many runs without a better plan: one at each temperature.
const FEW_IDLE_RUNS: u32 = TEMPERATURES.len() as u32;

/// A run has gained something if it brings the objective below this share.
const EARLY_GAIN: f64 = 0.995;

/// The initial temperatures of successive annealing runs, used in rotation. A hotter run accepts worse plans, and so
/// strays further from its start.
const TEMPERATURES: [f64; 4] = [0.004, 0.015, 0.002, 0.04];

type Accept<'a> = dyn FnMut(&Prefix<'_>) -> bool + 'a;

/// What the caller asked for.
#[derive(Clone, Copy, Default)]
pub(super) struct Options<'a> {
    pub engine: Engine,
    pub anytime: bool,
    pub improving: Option<Improving<'a>>,
}

/// A plan to improve on.
#[derive(Clone, Copy)]
pub struct Improving<'a> {
    /// In an order in which they are possible one after the other.
    pub acts: &'a [GroundAct],
    /// What the runs of local search may spend together.
    pub work: u64,
    /// Whether the search ends unless its first run gains something, and after a few later ones that do not.
    pub needs_early_gain: bool,
}

pub(super) struct Stage {
    task: Task,
    prepared: Prepared,
    origins: BTreeMap<Name, Origin>,
    model: Option<Model>,
    /// A plan that ignores time.
    classical: Option<Plan>,
    /// The least late plan so far.
    late: Option<Candidate>,
    round: u32,
}

impl Stage {
    /// `None` if the goal is unreachable in this compilation.
    pub fn new(
        input: &Input<'_>,
        splitting: Splitting,
        meter: &Meter<'_>,
        grounded: &dyn Fn(&[String]),
    ) -> Result<Option<Stage>, GroundError> {
        let compiled = compile(input, splitting);
        let mut task =
            ground(&compiled.domain, &compiled.problem, &meter.part(u64::MAX).for_grounding(meter.cancel))?;
        if splitting == Splitting::None {
            // Local search minimises the metrics that the classical search cannot.
            task.warnings.retain(|warning| !warning.starts_with("the metric"));
            grounded(&task.warnings);
        }
        let Ok(prepared) = prepare(&task) else { return Ok(None) };
        Ok(Some(Stage {
            task,
            prepared,
            origins: compiled.origins,
            model: None,
            classical: None,
            late: None,
            round: 0,
        }))
    }

    /// How many states can be evaluated with so much work.
    fn evaluations(&self, work: u64) -> u64 {
        200 + work / (200 + self.prepared.graph.size() as u64 / 3)
    }

    /// Searches with three times the effort of the round before, and improves a plan that it finds. Returns whether
    /// another round could find a plan.
    pub(crate) fn round(
        &mut self,
        input: &Input<'_>,
        options: Options<'_>,
        incumbent: &mut Incumbent<'_>,
        meter: &mut Meter<'_>,
    ) -> Result<bool, GroundError> {
        let work = WORK * 3u64.pow(self.round.min(16));
        self.round += 1;
        if let Some(improving) = options.improving {
            let Some(plan) = self.replayed(improving.acts) else { return Ok(false) };
            self.classical = Some(plan);
        }
        if self.classical.is_none() && !self.ignore_time(options.engine, work, incumbent, meter) {
            return Ok(false);
        }
        let model =
            self.model.take().map_or_else(|| Model::new(input, &self.task, &self.origins, meter), Ok)?;
        let costs = costs(&self.task, &model);
        let mut search =
            LocalSearch::new(Extender::new(&self.task, &self.prepared, &model, &costs), self.round.into());
        let accept = &mut |prefix: &Prefix<'_>| incumbent.offer(prefix, &self.origins);
        let found = self.first_plan(&mut search, work, meter, accept).map_err(GroundError::GaveUp)?;
        let exhausted = search.extender.budget > 0;
        match found {
            Some(plan) if plan.lateness == 0 => {
                self.improve(&mut search, plan, options, meter, accept).map_err(GroundError::GaveUp)?
            }
            late => self.late = late,
        }
        self.model = Some(model);
        Ok(!exhausted)
    }

    /// The acts as a plan of this compilation, if they are one.
    fn replayed(&self, acts: &[GroundAct]) -> Option<Plan> {
        let compiled = |act: &GroundAct| {
            let is_whole = |origin: &Origin| {
                origin.action == act.action && matches!(origin.part, Part::Instant | Part::Whole)
            };
            let (action, _) = self.origins.iter().find(|(_, origin)| is_whole(origin))?;
            Some(GroundAct { action: action.clone(), args: act.args.clone() })
        };
        let plan = Plan { acts: acts.iter().map(compiled).collect::<Option<_>>()?, cost: 0.0 };
        self.task.trace(&plan).map(|_| plan)
    }

    /// Runs the classical planner. False if it shows that this compilation has no plan.
    fn ignore_time(
        &mut self,
        engine: Engine,
        work: u64,
        incumbent: &mut Incumbent<'_>,
        meter: &mut Meter<'_>,
    ) -> bool {
        // With split actions, an order that ignores time seldom fits the durations.
        let is_split = self.origins.values().any(|origin| origin.part == Part::Start);
        let limits = meter.part(self.evaluations(work) * if is_split { 1 } else { 20 });
        let (options, mut statistics) =
            (SearchOptions { engine, ..SearchOptions::default() }, Statistics::default());
        let outcome = solve_with_statistics(&self.task, &options, &limits, meter.cancel, &mut statistics);
        meter.expanded += statistics.expanded;
        let Outcome::Found(plan) = outcome else { return matches!(outcome, Outcome::GaveUp(_)) };
        let steps = plan.acts.iter().filter_map(|act| {
            let origin = &self.origins[&act.action];
            let is_step = matches!(origin.part, Part::Instant | Part::Whole | Part::Start);
            is_step.then(|| (GroundAct { action: origin.action.clone(), args: act.args.clone() }, None))
        });
        incumbent.offer_sequence(&steps.collect());
        self.classical = Some(plan);
        true
    }

    /// A valid plan, or else the least late one.
    fn first_plan(
        &self,
        search: &mut LocalSearch<'_>,
        work: u64,
        meter: &mut Meter<'_>,
        accept: &mut Accept<'_>,
    ) -> Result<Option<Candidate>, GaveUp> {
        let classical = self.classical.as_ref().and_then(|plan| search.load(&self.task.trace(plan)?));
        let mut best = self.late.clone();
        keep_better(&mut best, classical, search, accept);
        let is_solved = |best: &Option<Candidate>| best.as_ref().is_some_and(|plan| plan.lateness == 0);
        let budget = self.evaluations(work);
        let constructed =
            search.construct(self.round > 1, if is_solved(&best) { budget / 4 } else { budget }, meter)?;
        keep_better(&mut best, constructed, search, accept);
        if let Some(late) = best.take_if(|plan| plan.lateness > 0) {
            let run =
                Run { work, edits: 100 * late.steps.len() * self.round.pow(2) as usize, temperature: 0.02 };
            best = Some(search.anneal(late, run, meter, accept)?);
        }
        // The last strategy prunes least, so it is the one whose exhaustion ends this stage.
        for (untimed, reopen) in [(true, false), (false, true), (true, true)] {
            if is_solved(&best) {
                break;
            }
            let extender = &mut search.extender;
            extender.prefix.truncate(0);
            extender.relaxation.bias = Bias { punctual: true, thrift: 1, ..Bias::default() };
            extender.budget = budget / 2;
            if extender.search(&self.task.goal, Strategy { untimed, reopen, bound: None }, meter, accept)? {
                best = Some(search.candidate());
            }
        }
        Ok(best)
    }

    fn improve(
        &self,
        search: &mut LocalSearch<'_>,
        first: Candidate,
        options: Options<'_>,
        meter: &mut Meter<'_>,
        accept: &mut Accept<'_>,
    ) -> Result<(), GaveUp> {
        let length = first.steps.len();
        let given = self
            .classical
            .as_ref()
            .filter(|_| options.improving.is_some())
            .and_then(|plan| search.load(&self.task.trace(plan)?));
        let mut best = search.anneal(
            first,
            Run { work: WORK, edits: 60 * length, temperature: 0.002 },
            meter,
            accept,
        )?;
        let has_gained = given.is_none_or(|given| best.objective < EARLY_GAIN * given.objective);
        let mut work_left = match options.improving {
            Some(improving) if has_gained || !improving.needs_early_gain => improving.work,
            None if options.anytime => u64::MAX,
            _ => 0,
        };
        let (mut number, mut idle) = (0, 0);
        let is_brief = options.improving.is_some_and(|improving| improving.needs_early_gain);
        let most_idle = if is_brief { FEW_IDLE_RUNS } else { MAX_IDLE_RUNS };
        while work_left > 0 && idle < most_idle {
            let work = work_left.min(WORK * (3 + number as u64 / 2));
            work_left -= work;
            let restart = match number % 6 {
                2 => search.construct(true, self.evaluations(work / 4), meter)?,
                // The classical search counts expansions, whose cost has no bound.
                5 if number % 24 == 5 && options.improving.is_none() => self.cheapest(search, work, meter),
                _ => None,
            };
            let mut start = None;
            keep_better(&mut start, restart, search, accept);
            let run = Run {
                work,
                edits: 40 * length * length,
                temperature: TEMPERATURES[number % TEMPERATURES.len()],
            };
            let found = search.anneal(start.unwrap_or_else(|| best.clone()), run, meter, accept)?;
            // Scores are comparable only within one run.
            best = search.load(&best.steps).unwrap_or(best);
            (number, idle) = (
                number + 1,
                if found.objective < best.objective && found.lateness == 0 { 0 } else { idle + 1 },
            );
            if found.beats(&best) {
                best = found;
            }
        }
        Ok(())
    }

    /// A plan with little work in total. In puzzles, where few edits can be repaired, that is often the shortest too.
    fn cheapest(&self, search: &mut LocalSearch<'_>, work: u64, meter: &Meter<'_>) -> Option<Candidate> {
        let found = solve_anytime(&self.task, &meter.part(self.evaluations(work)), meter.cancel, &mut |_| {});
        let Outcome::Found(plan) = found.outcome else { return None };
        search.load(&self.task.trace(&plan)?)
    }
}

fn keep_better(
    best: &mut Option<Candidate>,
    other: Option<Candidate>,
    search: &mut LocalSearch<'_>,
    accept: &mut Accept<'_>,
) {
    if let Some(other) = other
        && best.as_ref().is_none_or(|best| other.beats(best))
        && search.load(&other.steps).is_some()
        && (other.lateness > 0 || accept(&search.extender.prefix))
    {
        *best = Some(other);
    }
}

/// What each operator adds to the metric, scaled to the size of durations.
fn costs(task: &Task, model: &Model) -> Vec<Ticks> {
    let lengths = model
        .activities
        .iter()
        .map(|a| if matches!(a.part, Part::End | Part::Literal(_)) { 1 } else { a.length + 1 });
    let total: f64 = task.operators.iter().map(|operator| operator.cost).sum();
    if !task.has_costs || total <= 0.0 {
        return lengths.collect();
    }
    let scale = lengths.map(|length| length as f64).sum::<f64>() / total;
    task.operators.iter().map(|operator| ((operator.cost * scale) as Ticks).clamp(1, FOREVER)).collect()
}
