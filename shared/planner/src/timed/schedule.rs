//! Earliest start times for a sequential plan. Happenings that use the same fact or number keep their order, except
//! that steps may borrow from one number together, and that a moot read only avoids the very moment of a write. All
//! others may overlap.
//! One pass over the plan is enough, because each step depends only on those before it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{GroundAtom, Problem};
use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, TimedDomain, TimedLiteral, Timing};

use super::action::{TimedAction, TimedInterpreter, set_fact};
use super::clock::{SEPARATION, Ticks, seconds, ticks, ticks_above, ticks_below};
use super::footprint::{DERIVED, Footprint, Release, Target, Use};
use super::pool::{Loan, Pools};
use super::running::Running;
use super::verdict::{Fault, Phase, StepFault};
use crate::interpreter::{InterpretError, Violation, WorldState};
use crate::plan::{GroundAct, TimedStep};

/// What a team demands of a schedule beyond the domain.
#[derive(Clone, Copy, Default)]
pub struct Constraints<'a> {
    actors: Option<&'a dyn Fn(&GroundAct) -> Vec<Name>>,
    orderings: &'a [(usize, usize)],
    instant: f64,
    pub(super) running: &'a [Running],
    after_running: &'a [(usize, usize)],
}

impl<'a> Constraints<'a> {
    /// The robots that an action occupies. Each does one step at a time.
    pub fn actors(self, actors: &'a dyn Fn(&GroundAct) -> Vec<Name>) -> Self {
        Constraints { actors: Some(actors), ..self }
    }

    /// Pairs of indices: the first step ends before the second starts. They must agree with the plan's own order.
    pub fn orderings(self, orderings: &'a [(usize, usize)]) -> Self {
        Constraints { orderings, ..self }
    }

    /// How long an instantaneous action delays the steps that depend on it.
    pub fn instant(self, instant: f64) -> Self {
        Constraints { instant, ..self }
    }

    /// The steps that began before the plan. Its initial state is that after their ends.
    pub fn running(self, running: &'a [Running]) -> Self {
        Constraints { running, ..self }
    }

    /// Pairs of a running step and a step of the plan: the first ends before the second starts.
    pub fn after_running(self, after_running: &'a [(usize, usize)]) -> Self {
        Constraints { after_running, ..self }
    }

    /// The running steps that a step is ordered after, each with the first tick after its end.
    pub(super) fn running_before(&self, step: usize) -> impl Iterator<Item = (usize, Ticks)> {
        let pairs = self.after_running.iter().filter(move |(_, later)| *later == step);
        pairs.filter_map(|&(position, _)| Some((position, self.running.get(position)?.ticks()[1] + 1)))
    }

    /// The delay after an instantaneous action, beyond the usual separation.
    pub(super) fn delay(&self) -> Ticks {
        (ticks(self.instant) - 1).max(0)
    }

    /// The robots of an action, as targets that it uses exclusively.
    pub(super) fn occupied(&self, act: &GroundAct) -> impl Iterator<Item = (Target, Use)> + use<> {
        let actors = self.actors.map(|actors| actors(act)).unwrap_or_default();
        actors.into_iter().map(|actor| (Target::Fact(GroundAtom::new("is busy", [actor])), Use::Sets))
    }

    /// For each step, those that are ordered before it.
    pub(super) fn predecessors(&self, steps: usize) -> Vec<Vec<usize>> {
        let mut all = vec![Vec::new(); steps];
        for &(before, after) in self.orderings.iter().filter(|(a, b)| *a.max(b) < steps) {
            all[after].push(before);
        }
        all
    }
}

/// The steps with their times, in the order of their starts, for acts that are possible one after the other. `None` if
/// they are not, or do not fit their durations.
pub fn schedule(
    timed: &TimedDomain,
    problem: &Problem,
    acts: &[GroundAct],
) -> Result<Option<Vec<TimedStep>>, InterpretError> {
    let timing = Timing::new(timed.durative.clone(), Vec::new());
    let timed = TimedInterpreter::new(&timed.domain, &problem.objects, &timing)?;
    let state = timed.interpreter().initial(&problem.init)?;
    let plan: Vec<_> = acts.iter().map(|act| (act.clone(), None)).collect();
    let mut steps = timed.schedule(&state, 0.0, &plan, &Constraints::default()).ok();
    steps.iter_mut().for_each(|steps| steps.sort_by(|a, b| a.start.total_cmp(&b.start)));
    Ok(steps)
}

impl TimedInterpreter {
    /// Gives each step of a sequential plan its earliest start at or after `now`, waiting for timed literals where a
    /// condition needs it. A step without a chosen duration takes its default one. The steps keep their indices.
    pub fn schedule(
        &self,
        state: &WorldState,
        now: f64,
        plan: &[(GroundAct, Option<f64>)],
        constraints: &Constraints<'_>,
    ) -> Result<Vec<TimedStep>, StepFault> {
        // A duration that was rounded up may carry a number past the step's own bound.
        let mut rounded_down = BTreeSet::new();
        loop {
            let scheduled = self.schedule_rounded(state, now, plan, constraints, &rounded_down);
            let Err(StepFault { step, fault: Fault::Unmet(Phase::During(_) | Phase::End, _), .. }) =
                &scheduled
            else {
                return scheduled;
            };
            let reads_duration = self.action(&plan[*step].0).is_ok_and(|action| action.reads_duration);
            if !reads_duration || !rounded_down.insert(*step) {
                return scheduled;
            }
        }
    }

    fn schedule_rounded(
        &self,
        state: &WorldState,
        now: f64,
        plan: &[(GroundAct, Option<f64>)],
        constraints: &Constraints<'_>,
        rounded_down: &BTreeSet<usize>,
    ) -> Result<Vec<TimedStep>, StepFault> {
        let mut scheduler = Scheduler::new(self, state, now);
        for step in constraints.running {
            let Ok(action) = self.action(&step.act) else { continue };
            let (loan, uses) = (Loan::of(self, state, &action), self.running_footprints(state, &action));
            scheduler.book(loan, uses, constraints.occupied(&step.act).collect(), step.ticks());
        }
        let predecessors = constraints.predecessors(plan.len());
        let (mut steps, mut ends) = (Vec::with_capacity(plan.len()), Vec::<Ticks>::with_capacity(plan.len()));
        for (step, (act, chosen)) in plan.iter().enumerate() {
            let fault = |fault| StepFault::new(step, fault);
            let action = self.action(act).map_err(|error| fault(Fault::NoSuchAction(error)))?;
            let length = scheduler.length(&action, *chosen, rounded_down.contains(&step)).map_err(fault)?;
            let actors: Footprint = constraints.occupied(act).collect();
            scheduler.moot = self.moot_reads(state, &action);
            let after = predecessors[step].iter().filter_map(|&before| ends.get(before)).map(|end| end + 1);
            let after = after.chain(constraints.running_before(step).map(|(_, free)| free));
            let earliest = after.fold(ticks_above(now).max(scheduler.earliest(&actors, None)), Ticks::max);
            let loan = Loan::of(self, &scheduler.state, &action);
            let (start, mut uses) =
                scheduler.place(&action, loan.as_ref(), earliest, length).map_err(fault)?;
            scheduler.mark_moments(&mut uses, [start, start + length]);
            let delay = if action.is_durative() { 0 } else { constraints.delay() };
            scheduler.book(loan, uses, actors, [start + delay, start + length + delay]);
            ends.push(start + length + delay);
            let duration = action.is_durative().then(|| seconds(length));
            steps.push(TimedStep { start: seconds(start), act: act.clone(), duration });
        }
        Ok(steps)
    }
}

struct Scheduler<'a> {
    timed: &'a TimedInterpreter,
    /// The state after the steps so far, without any timed literal.
    state: WorldState,
    /// Loans are recorded in `pools` instead.
    releases: BTreeMap<Target, Release>,
    /// The reads of the step at hand whose values make no difference to it.
    moot: Footprint,
    /// What the steps so far write at each moment, and what they read there without needing it.
    moments: BTreeMap<Ticks, Footprint>,
    pools: Pools,
    /// The indices of the timed literals that write each target.
    literals: BTreeMap<Target, Vec<usize>>,
    /// When a step last wrote such a target. Earlier literals are overridden.
    written: BTreeMap<GroundAtom, Ticks>,
}

impl<'a> Scheduler<'a> {
    fn new(timed: &'a TimedInterpreter, state: &WorldState, now: f64) -> Self {
        let mut literals: BTreeMap<Target, Vec<usize>> = BTreeMap::new();
        for (index, literal) in timed.literals().iter().enumerate().skip(timed.first_pending(now)) {
            for (target, _) in timed.literal_footprint(literal) {
                literals.entry(target).or_default().push(index);
            }
        }
        Scheduler {
            timed,
            state: state.clone(),
            releases: BTreeMap::new(),
            moot: Footprint::new(),
            moments: BTreeMap::new(),
            pools: Pools::new(),
            literals,
            written: BTreeMap::new(),
        }
    }

    fn length(&self, action: &TimedAction, chosen: Option<f64>, round_down: bool) -> Result<Ticks, Fault> {
        if !action.is_durative() {
            return Ok(0);
        }
        let duration = chosen.map_or_else(|| self.timed.duration(&self.state, action), Ok);
        let duration = duration.map_err(unmet(Phase::Start))?;
        let length = match (round_down, action.reads_duration) {
            (true, _) => ticks_below(duration),
            (false, true) => ticks_above(duration),
            (false, false) => ticks(duration),
        };
        Ok(length.max(1))
    }

    fn earliest(&self, uses: &Footprint, loan: Option<&Loan<'_>>) -> Ticks {
        let wait = |(target, how): &(Target, Use)| {
            let pool =
                self.pools.get(target.atom()).filter(|_| loan.is_none_or(|loan| loan.pool != target.atom()));
            let releases = self.releases.get(target).into_iter().chain(pool.map(|pool| &pool.release));
            releases.map(|release| release.earliest(*how)).max()
        };
        uses.difference(&self.moot).filter_map(wait).fold(0, Ticks::max)
    }

    /// Whether a happening at this time would read what another writes then, or the reverse.
    fn collides(&self, uses: &Footprint, time: Ticks) -> bool {
        let Some(others) = self.moments.get(&time) else { return false };
        uses.iter().any(|(target, how)| match how {
            Use::Reads => {
                [Use::Adds, Use::Deletes].into_iter().any(|it| others.contains(&(target.clone(), it)))
            }
            Use::Adds | Use::Deletes => others.contains(&(target.clone(), Use::Reads)),
            Use::Holds | Use::Shifts | Use::Sets => false,
        })
    }

    /// Enters a step's start and end among the moments. Its moot reads leave its footprints, so that nothing waits for them.
    fn mark_moments(&mut self, uses: &mut [Footprint; 2], times: [Ticks; 2]) {
        for (uses, time) in uses.iter_mut().zip(times) {
            let marked = uses.iter().filter(|used| used.1.writes() || self.moot.contains(used));
            self.moments.entry(time).or_default().extend(marked.cloned());
            uses.retain(|used| !self.moot.contains(used));
        }
    }

    /// Makes later steps wait for the start and the end of one.
    fn book(
        &mut self,
        loan: Option<Loan<'_>>,
        uses: [Footprint; 2],
        actors: Footprint,
        [start, end]: [Ticks; 2],
    ) {
        let [mut at_start, mut at_end] = uses;
        if let Some(loan) = loan {
            self.pools.entry(loan.pool.clone()).or_default().lend(&loan, start, end);
            for uses in [&mut at_start, &mut at_end] {
                uses.retain(|(target, _)| target.atom() != loan.pool);
            }
        }
        self.record(at_start, start);
        self.record(at_end.into_iter().chain(actors), end);
    }

    fn record(&mut self, uses: impl IntoIterator<Item = (Target, Use)>, time: Ticks) {
        for (target, how) in uses {
            if how.writes() && self.literals.contains_key(&target) {
                let written = self.written.entry(target.atom().clone()).or_default();
                *written = time.max(*written);
            }
            self.releases.entry(target).or_default().record(how, time);
        }
    }

    /// Applies the action at the first possible time from `start` on. Returns that time and both footprints.
    fn place(
        &mut self,
        action: &TimedAction,
        loan: Option<&Loan<'_>>,
        mut start: Ticks,
        length: Ticks,
    ) -> Result<(Ticks, [Footprint; 2]), Fault> {
        if let Some((loan, pool)) = loan.and_then(|loan| Some((loan, self.pools.get(loan.pool)?))) {
            start = start.max(pool.earliest(self.timed, &mut self.state, loan));
        }
        let halves = [Moment::Start, Moment::End].into_iter().filter(|_| !self.literals.is_empty());
        let possible: Footprint = halves.flat_map(|at| self.timed.footprint_in(None, action, at)).collect();
        let relevant: BTreeSet<&usize> =
            possible.iter().filter_map(|(target, _)| self.literals.get(target)).flatten().collect();
        let mut literals: Vec<&TimedLiteral> =
            relevant.into_iter().map(|&at| &self.timed.literals()[at]).collect();
        literals
            .retain(|literal| self.written.get(&literal.atom).is_none_or(|&at| at <= ticks(literal.time)));
        let timed_facts = literals.iter().map(|literal| Target::Fact(literal.atom.clone()));
        let saved: Vec<_> = possible
            .into_iter()
            .map(|(target, _)| target)
            .chain(timed_facts)
            .map(|target| (self.value(&target), target))
            .collect();
        loop {
            match self.simulate(action, start, length, &literals) {
                Ok(uses) => {
                    let earliest =
                        start.max(self.earliest(&uses[0], loan)).max(self.earliest(&uses[1], loan) - length);
                    let pool = loan.and_then(|loan| self.pools.get(loan.pool));
                    let clear = |time| pool.map_or(time, |pool| pool.clear_of_ends(time));
                    let mut earliest = clear(earliest);
                    while self.collides(&uses[0], earliest) || self.collides(&uses[1], earliest + length) {
                        earliest = clear(earliest + 1);
                    }
                    let coincides = coincides(&uses[0], start, &literals)
                        || coincides(&uses[1], start + length, &literals);
                    if literals.is_empty() || (earliest == start && !coincides) {
                        // A later step of the sequence may run at an earlier time, so the literals are taken back.
                        let written: BTreeSet<_> =
                            uses.iter().flatten().filter(|u| u.1.writes()).map(|u| &u.0).collect();
                        self.restore(saved.iter().filter(|(_, target)| !written.contains(target)));
                        return Ok((earliest, uses));
                    }
                    start = earliest.max(start + 1);
                }
                Err(fault) => {
                    let times = literals.iter().map(|literal| ticks(literal.time));
                    let changes = times.flat_map(|time| [time, time + 1 - length]);
                    start = changes.filter(|&time| time > start).min().ok_or(fault)?;
                }
            }
            self.restore(saved.iter());
        }
    }

    fn value(&self, target: &Target) -> Option<f64> {
        match target {
            Target::Fact(atom) => self.state.facts.contains(atom).then_some(1.0),
            Target::Number(atom) => self.state.values.get(atom).copied(),
        }
    }

    fn restore<'s>(&mut self, saved: impl Iterator<Item = &'s (Option<f64>, Target)>) {
        for entry in saved {
            match entry {
                (value, Target::Fact(atom)) => set_fact(&mut self.state, atom, value.is_some()),
                (Some(value), Target::Number(atom)) => drop(self.state.values.insert(atom.clone(), *value)),
                (None, Target::Number(atom)) => drop(self.state.values.remove(atom)),
            }
        }
    }

    /// Runs the action alone among the timed literals.
    fn simulate(
        &mut self,
        action: &TimedAction,
        start: Ticks,
        length: Ticks,
        literals: &[&TimedLiteral],
    ) -> Result<[Footprint; 2], Fault> {
        let (timed, state, duration) = (self.timed, &mut self.state, seconds(length));
        let half = |state: &mut WorldState, at: Moment| {
            timed.check_duration(state, action, at, duration, SEPARATION)?;
            let uses = timed.footprint(state, action, at);
            timed.apply(state, action, at, duration).map(|_| uses).map_err(unmet(at.into()))
        };
        let interval = |state: &mut WorldState, from: Ticks, until: Ticks| {
            let holds = match action.is_continuous() {
                true => timed
                    .advance(state, &[(action, duration)], seconds(until - from))
                    .map(drop)
                    .map_err(|e| e.1),
                false => timed.invariant(state, action),
            };
            holds.map_err(unmet(Phase::During(seconds(from))))
        };
        let (before, later) =
            literals.split_at(literals.partition_point(|literal| ticks(literal.time) <= start));
        before.iter().for_each(|literal| set_fact(state, &literal.atom, literal.holds));
        let at_start = half(state, Moment::Start)?;
        let mut time = start;
        for literal in later.iter().take_while(|literal| ticks(literal.time) < start + length) {
            if ticks(literal.time) > time {
                interval(state, time, ticks(literal.time))?;
                time = ticks(literal.time);
            }
            set_fact(state, &literal.atom, literal.holds);
        }
        interval(state, time, start + length)?;
        Ok([at_start, half(state, Moment::End)?])
    }
}

fn unmet(phase: Phase) -> impl Fn(Violation) -> Fault {
    move |violation| Fault::Unmet(phase, violation.unmet)
}

/// Whether a happening at `time` would interfere with a timed literal.
fn coincides(uses: &Footprint, time: Ticks, literals: &[&TimedLiteral]) -> bool {
    let mut near = literals.iter().filter(|literal| (literal.time * 1e3 - time as f64).abs() < 0.9995);
    near.any(|literal| {
        uses.iter().any(|(target, how)| {
            *how != Use::Holds && (*target.atom() == literal.atom || target.atom().predicate == DERIVED)
        })
    })
}
