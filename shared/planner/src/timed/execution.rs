//! Executes a timed plan, moment by moment.
//!
//! All that happens at one moment must be possible in the state before it, and none of it may write what another part
//! uses. Afterwards, and until the next moment, the invariants of the running actions must hold.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::{DURATION, Moment};

use super::action::{TimedAction, TimedInterpreter, set_fact, with_value};
use super::footprint::{Footprint, Target, Use};
use super::verdict::{Fault, Phase, StepFault};
use crate::interpreter::{Outcome, WorldState};
use crate::plan::TimedStep;

/// Something that happens at one point in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Event {
    /// The timed literal with this index in [`TimedInterpreter::literals`].
    Literal(usize),
    /// The start of the step with this index; all of it, if it is instantaneous.
    Start(usize),
    /// The end of the durative step with this index.
    End(usize),
}

impl Event {
    /// The step and which end of it; `None` for a timed literal.
    pub fn step(self) -> Option<(usize, Moment)> {
        match self {
            Event::Literal(_) => None,
            Event::Start(step) => Some((step, Moment::Start)),
            Event::End(step) => Some((step, Moment::End)),
        }
    }
}

/// An event that was executed.
pub(super) struct Executed {
    pub event: Event,
    pub time: f64,
    pub uses: Footprint,
}

/// The state after one moment of a plan.
pub(crate) struct Progress<'a> {
    pub state: &'a WorldState,
    pub time: f64,
    /// The starts and ends of steps, each with the facts and numbers that it may have changed.
    pub events: Vec<(usize, Moment, Vec<&'a GroundAtom>)>,
    /// What timed literals and continuous effects may have changed.
    pub others: Vec<&'a GroundAtom>,
}

/// An event and its time in millionths.
type Due = (i64, Event);

pub(super) fn millionths(time: f64) -> i64 {
    (time * 1e6).round() as i64
}

pub(super) struct Execution<'a> {
    pub state: WorldState,
    /// The time of the latest event.
    pub time: f64,
    timed: &'a TimedInterpreter,
    steps: &'a [TimedStep],
    tolerance: f64,
    /// The steps that have started and not ended, with their durations.
    running: BTreeMap<usize, (TimedAction, f64)>,
    /// The running steps whose invariant reads each target.
    holders: BTreeMap<Target, BTreeSet<usize>>,
    /// How many running steps have continuous effects.
    continuous: usize,
    unfinished: usize,
    agenda: BTreeSet<Due>,
}

impl<'a> Execution<'a> {
    pub fn new(
        timed: &'a TimedInterpreter,
        state: WorldState,
        now: f64,
        steps: &'a [TimedStep],
        tolerance: f64,
    ) -> Self {
        let starts = steps.iter().enumerate().map(|(at, step)| (millionths(step.start), Event::Start(at)));
        let literals = timed.literals().iter().enumerate().skip(timed.first_pending(now));
        let agenda =
            starts.chain(literals.map(|(at, literal)| (millionths(literal.time), Event::Literal(at))));
        Execution {
            state,
            time: now,
            timed,
            steps,
            tolerance,
            running: BTreeMap::new(),
            holders: BTreeMap::new(),
            continuous: 0,
            unfinished: steps.len(),
            agenda: agenda.collect(),
        }
    }

    /// Executes all moments, and gives the last state with its time. `observe` sees `offset` added to the steps' indices.
    pub(crate) fn finish(
        mut self,
        offset: usize,
        observe: &mut dyn FnMut(Progress<'_>),
    ) -> Result<(WorldState, f64), StepFault> {
        while let Some(executed) = self.next_moment()? {
            let mut progress =
                Progress { state: &self.state, time: self.time, events: Vec::new(), others: Vec::new() };
            for Executed { event, uses, .. } in &executed {
                let written = uses.iter().filter(|(_, how)| how.writes()).map(|(target, _)| target.atom());
                match event.step() {
                    Some((step, at)) => progress.events.push((offset + step, at, written.collect())),
                    None => progress.others.extend(written),
                }
            }
            let running = self.running.values().filter(|_| self.continuous > 0);
            for effect in running.filter_map(|(action, _)| action.during.as_ref()).flat_map(|it| &it.effects)
            {
                if let Outcome::Assign(_, number, _) = &effect.outcome {
                    progress.others.push(number);
                }
            }
            observe(progress);
        }
        Ok((self.state, self.time))
    }

    /// Executes the next moment; `None` after the last step has ended.
    pub(crate) fn next_moment(&mut self) -> Result<Option<Vec<Executed>>, StepFault> {
        let Some(&(first, _)) = self.agenda.first().filter(|_| self.unfinished > 0) else { return Ok(None) };
        let mut together = Vec::new();
        while self
            .agenda
            .first()
            .is_some_and(|next| next.0.saturating_sub(first) < millionths(self.tolerance).max(1))
        {
            together.extend(self.agenda.pop_first());
        }
        self.advance(first as f64 / 1e6)?;
        self.check(&together)?;
        let executed = together.iter().map(|&due| self.execute(due)).collect::<Result<Vec<_>, _>>()?;
        self.check_invariants(&executed)?;
        if self.unfinished == 0 {
            self.time = executed.last().map_or(self.time, |last| last.time);
        }
        Ok(Some(executed))
    }

    fn advance(&mut self, until: f64) -> Result<(), StepFault> {
        let from = std::mem::replace(&mut self.time, until);
        if self.continuous == 0 {
            return Ok(());
        }
        let (steps, running): (Vec<usize>, Vec<_>) =
            self.running.iter().map(|(step, (action, duration))| (*step, (action, *duration))).unzip();
        let Err((index, violation)) = self.timed.advance(&mut self.state, &running, until - from) else {
            return Ok(());
        };
        let unmet: Vec<String> = violation.unmet.iter().map(ToString::to_string).collect();
        let cause = format!("{} at some time between {from:.3} and {until:.3}", unmet.join(", "));
        Err(StepFault {
            cause: Some(cause.into()),
            ..StepFault::unmet(steps[index], Phase::During(from), violation)
        })
    }

    fn instantiate(&self, step: usize) -> Result<(TimedAction, f64), StepFault> {
        let TimedStep { act, duration, .. } = &self.steps[step];
        let action =
            self.timed.action(act).map_err(|error| StepFault::new(step, Fault::NoSuchAction(error)))?;
        let duration = duration.map_or_else(|| self.timed.duration(&self.state, &action), Ok);
        Ok((action, duration.map_err(|violation| StepFault::unmet(step, Phase::Start, violation))?))
    }

    fn check(&mut self, together: &[Due]) -> Result<(), StepFault> {
        for &(_, event) in together {
            if let Event::Start(step) = event {
                self.running.insert(step, self.instantiate(step)?);
            }
        }
        let clash = if together.len() > 1 { self.clash(together) } else { None };
        // A condition that is achieved too shortly before is also unmet, but the spacing is the cause.
        if let Some(fault) = clash.as_ref().filter(|fault| fault.cause.is_some()) {
            return Err(fault.clone());
        }
        for (step, at) in together.iter().filter_map(|(_, event)| event.step()) {
            let (action, duration) = &self.running[&step];
            let fits = self.timed.check_duration(&self.state, action, at, *duration, self.tolerance);
            fits.map_err(|fault| StepFault::new(step, fault))?;
            let possible =
                action.half(at).map_or(Ok(()), |half| self.timed.interpreter().check(&self.state, half));
            possible.map_err(|violation| StepFault::unmet(step, at.into(), violation))?;
        }
        clash.map_or(Ok(()), Err)
    }

    fn clash(&mut self, together: &[Due]) -> Option<StepFault> {
        let mut users: BTreeMap<Target, Vec<(Due, Use)>> = BTreeMap::new();
        for &due in together {
            let mut of_step = |step, at| {
                let (action, duration) = &self.running[&step];
                with_value(&mut self.state, DURATION, *duration, |state| {
                    self.timed.discrete_footprint(Some(state), action, at)
                })
            };
            let uses = match due.1 {
                Event::Literal(index) => self.timed.literal_footprint(&self.timed.literals()[index]),
                Event::Start(step) => of_step(step, Moment::Start),
                Event::End(step) => of_step(step, Moment::End),
            };
            for (target, how) in uses {
                let before = users.entry(target.clone()).or_default();
                let mut others =
                    before.iter().filter(|(other, theirs)| *other != due && how.clashes(*theirs));
                if let Some(fault) = others.find_map(|&(other, _)| self.too_close(due, other, target.atom()))
                {
                    return Some(fault);
                }
                if before.iter().all(|(_, theirs)| *theirs != how) {
                    before.push((due, how));
                }
            }
        }
        None
    }

    /// The fault of two events that interfere; none if both are timed literals.
    fn too_close(&self, later: Due, earlier: Due, about: &GroundAtom) -> Option<StepFault> {
        let (own, other) = if later.1.step().is_some() { (later.1, earlier.1) } else { (earlier.1, later.1) };
        let (step, at) = own.step()?;
        let name = match other {
            Event::Literal(index) => format!("the timed literal {}", self.timed.literals()[index]),
            Event::Start(other) => format!("the start of step {} {}", other + 1, self.steps[other].act),
            Event::End(other) => format!("the end of step {} {}", other + 1, self.steps[other].act),
        };
        let (gap, tolerance) = ((later.0 - earlier.0) as f64 / 1e6, self.tolerance);
        let cause = (gap > 0.0 || other.step().is_none()).then(|| {
            let end = if at == Moment::Start { "start" } else { "end" };
            let or =
                if gap > 0.0 { format!(", or use a --tolerance of at most {gap}") } else { String::new() };
            let problem = format!(
                "its {end} is too close to {name}: both use {about} and they are {gap} \
                apart"
            );
            format!("{problem}, less than the tolerance of {tolerance}; move them apart{or}").into()
        });
        let other = other.step().map_or(step, |(other, _)| other);
        let fault = Fault::Together { other, act: self.steps[other].act.clone(), about: about.clone() };
        Some(StepFault { step, fault, cause })
    }

    fn execute(&mut self, (time, event): Due) -> Result<Executed, StepFault> {
        let uses = match event {
            Event::Literal(index) => {
                let literal = &self.timed.literals()[index];
                set_fact(&mut self.state, &literal.atom, literal.holds);
                self.timed.literal_footprint(literal)
            }
            Event::Start(step) => self.execute_half(step, Moment::Start)?,
            Event::End(step) => self.execute_half(step, Moment::End)?,
        };
        Ok(Executed { event, time: time as f64 / 1e6, uses })
    }

    fn execute_half(&mut self, step: usize, at: Moment) -> Result<Footprint, StepFault> {
        let (action, duration) = &self.running[&step];
        let uses = self.timed.footprint(&self.state, action, at);
        let applied = self.timed.apply(&mut self.state, action, at, *duration);
        applied.map_err(|violation| StepFault::unmet(step, at.into(), violation))?;
        for (target, _) in uses.iter().filter(|(_, how)| *how == Use::Holds) {
            let holders = self.holders.entry(target.clone()).or_default();
            match at {
                Moment::Start => holders.insert(step),
                Moment::End => holders.remove(&step),
            };
        }
        if at == Moment::Start && action.is_durative() {
            self.continuous += usize::from(action.is_continuous());
            self.agenda.insert((millionths(self.steps[step].start + duration), Event::End(step)));
        } else {
            self.continuous -= usize::from(action.is_continuous());
            self.running.remove(&step);
            self.unfinished -= 1;
        }
        Ok(uses)
    }

    /// Checks the invariants that this moment may have broken.
    fn check_invariants(&self, executed: &[Executed]) -> Result<(), StepFault> {
        let own: BTreeSet<usize> = executed.iter().filter_map(|done| Some(done.event.step()?.0)).collect();
        let affected: BTreeSet<&usize> = if self.continuous > 0 {
            // A new invariant may become true only just after the start; `advance` checks that interval.
            let checked =
                self.running.iter().filter(|(step, (_, duration))| !own.contains(step) || *duration <= 0.0);
            checked.map(|(step, _)| step).collect()
        } else {
            let written = executed.iter().flat_map(|done| &done.uses).filter(|(_, how)| how.writes());
            written.filter_map(|(target, _)| self.holders.get(target)).flatten().chain(&own).collect()
        };
        for (&step, (action, _)) in affected.into_iter().filter_map(|step| self.running.get_key_value(step)) {
            let holds = self.timed.invariant(&self.state, action);
            holds.map_err(|violation| StepFault::unmet(step, Phase::During(self.time), violation))?;
        }
        Ok(())
    }
}
