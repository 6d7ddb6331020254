//! The steps of a replay that have begun and not ended, and its logical clock.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::Moment;
use lamma_pddl::parse_ground_atom;
use lamma_planner::GroundAct;
use lamma_planner::interpreter::{self, WorldState};
use lamma_planner::timed::{TimedAction, TimedInterpreter};
use lamma_protocol::is_channel;
use lamma_protocol::record::{Applied, Change};

/// A state in which no step runs.
#[derive(Clone)]
pub struct Snapshot {
    pub state: WorldState,
    /// When the last step has ended.
    pub time: f64,
    /// When the snapshot was asked for, and the facts that timed literals have changed since.
    asked_at: f64,
    flipped: Vec<GroundAtom>,
}

impl Snapshot {
    /// As if the running steps had ended at once. What is impossible from there is so without waiting for them, too.
    pub fn without_waiting(&self) -> Snapshot {
        let mut state = self.state.clone();
        self.flipped.iter().for_each(|fact| flip(&mut state, fact));
        Snapshot { state, time: self.asked_at, asked_at: self.asked_at, flipped: Vec::new() }
    }
}

/// What an executor has done has happened, whatever the conditions say by then.
#[derive(Clone, Copy, PartialEq)]
pub enum CarriedOut {
    Simulated,
    ByExecutor,
}

struct Step {
    recorded: Applied,
    by: CarriedOut,
    action: TimedAction,
    /// The facts that its start changed, and what it added to each number.
    flipped: Vec<GroundAtom>,
    shifts: Vec<(GroundAtom, f64)>,
    /// How its `over all` condition was broken.
    broken: Option<String>,
}

impl Step {
    fn duration(&self) -> f64 {
        self.recorded.end - self.recorded.start
    }

    fn last_moment(&self) -> Moment {
        if self.action.is_durative() { Moment::End } else { Moment::Start }
    }

    fn undo(&self, state: &mut WorldState) {
        self.flipped.iter().for_each(|fact| flip(state, fact));
        for (term, shift) in &self.shifts {
            state.values.entry(term.clone()).and_modify(|value| *value -= shift);
        }
    }
}

/// See the module.
pub struct Running {
    timed: TimedInterpreter,
    steps: Vec<Step>,
    now: f64,
    /// How many timed literals have happened.
    literals: usize,
}

impl Running {
    pub fn new(timed: TimedInterpreter) -> Self {
        Running { timed, steps: Vec::new(), now: 0.0, literals: 0 }
    }

    /// Lets time pass in this state. An invariant may be false at an instant, but not over an interval.
    pub fn reach(&mut self, state: &WorldState, time: f64) {
        if time > self.now {
            self.now = time;
            for step in
                self.steps.iter_mut().filter(|step| step.broken.is_none() && !step.action.is_continuous())
            {
                step.broken =
                    self.timed.invariant(state, &step.action).err().map(|broken| broken.to_string());
            }
        }
    }

    pub fn begin(
        &mut self,
        state: &mut WorldState,
        act: &GroundAct,
        recorded: &Applied,
        by: CarriedOut,
    ) -> Result<(), String> {
        self.reach(state, recorded.start);
        let action = self.timed.action(act).map_err(|e| e.to_string())?;
        let mut after = state.clone();
        let change = self.timed.apply(&mut after, &action, Moment::Start, recorded.end - recorded.start);
        let interpreter::Change { added, deleted, values } = change.map_err(|e| e.to_string())?;
        let mut step = Step {
            recorded: recorded.clone(),
            by,
            action,
            flipped: Vec::new(),
            shifts: Vec::new(),
            broken: None,
        };
        // An executor's instantaneous action is only checked at its begin.
        if step.action.is_durative() {
            step.flipped = [added, deleted].concat();
            let shift =
                |(term, value): (GroundAtom, f64)| Some((term.clone(), value - state.values.get(&term)?));
            step.shifts = values.into_iter().filter_map(shift).collect();
            *state = after;
        }
        self.steps.push(step);
        Ok(())
    }

    fn take(&mut self, recorded: &Applied) -> Option<Step> {
        let key = |step: &Applied| (step.robot.clone(), step.epoch, step.step);
        Some(self.steps.remove(self.steps.iter().position(|step| key(&step.recorded) == key(recorded))?))
    }

    /// Applies the end of a step; None if it has not begun before.
    pub fn end(&mut self, state: &mut WorldState, recorded: &Applied) -> Option<Result<(), String>> {
        if !self.steps.is_empty() {
            self.reach(state, recorded.end);
        }
        let step = self.take(recorded)?;
        let act = step.action.act();
        let ended = match (step.by, &step.broken) {
            (CarriedOut::ByExecutor, _) => {
                self.timed.force(state, &step.action, step.last_moment(), step.duration())
            }
            (_, None) => self.timed.apply(state, &step.action, step.last_moment(), step.duration()),
            (_, Some(broken)) => return Some(Err(format!("OVER-ALL: {act} ended though {broken}"))),
        };
        Some(ended.map(drop).map_err(|why| format!("PRE-HOLDS: the end of {act}: {why}")))
    }

    /// A simulated step that fails uses up its duration.
    pub fn reach_failure(&mut self, recorded: &Applied) {
        let is_it = |step: &Step| step.by == CarriedOut::Simulated && step.recorded.robot == recorded.robot;
        if self.steps.iter().any(is_it) {
            self.now = self.now.max(recorded.end);
        }
    }

    /// An abort may take back only what the step's start has changed.
    pub fn abort(&mut self, state: &mut WorldState, recorded: &Applied) -> Result<(), String> {
        let Applied { robot, action, change, .. } = recorded;
        let step = self
            .take(recorded)
            .ok_or_else(|| format!("GAPLESS-ONCE: {robot} {action} was aborted before it began"))?;
        let is_own = |fact: &&String| {
            fact.starts_with("(=") || parse_ground_atom(fact).is_ok_and(|f| step.flipped.contains(&f))
        };
        match change.added.iter().chain(&change.deleted).find(|fact| !is_own(fact)) {
            Some(fact) => Err(format!("EFFECT-EXACT: aborting {robot} {action} has changed {fact}")),
            None => impose(state, change),
        }
    }

    /// Continuous change is taken from the record's samples.
    pub fn sample(
        &mut self,
        state: &mut WorldState,
        time: f64,
        values: &BTreeMap<String, f64>,
    ) -> Result<(), String> {
        if self.steps.iter().any(|step| step.action.is_continuous()) {
            self.reach(state, time);
            for (term, value) in values {
                state.values.insert(atom(term)?, *value);
            }
        }
        Ok(())
    }

    pub fn next_literal(&mut self, state: &mut WorldState) -> Result<(), String> {
        let literal = self.timed.literals().get(self.literals).cloned().ok_or("no timed literals remain")?;
        self.reach(state, literal.time);
        self.literals += 1;
        if state.facts.contains(&literal.atom) != literal.holds {
            flip(state, &literal.atom);
        }
        Ok(())
    }

    /// What follows if no step begins any more: those of robots that are `gone` are aborted, and the others end if they can.
    pub fn drained(&self, state: &WorldState, gone: &BTreeSet<String>) -> Snapshot {
        let mut end =
            Snapshot { state: state.clone(), time: self.now, asked_at: self.now, flipped: Vec::new() };
        let needs_gone = |step: &&Step| {
            // The robot with which a step of the equipment is spelt takes no part in it.
            let mut args = step.action.act().args.iter().skip(usize::from(is_channel(&step.recorded.robot)));
            gone.contains(&step.recorded.robot)
                || args.any(|arg| gone.iter().any(|robot| *arg == robot.as_str()))
        };
        let (aborted, mut going): (Vec<&Step>, Vec<&Step>) = self.steps.iter().partition(needs_gone);
        aborted.iter().rev().for_each(|step| step.undo(&mut end.state));
        going.sort_by(|a, b| a.recorded.end.total_cmp(&b.recorded.end));
        let mut literals = self.timed.literals()[self.literals..].iter().peekable();
        for step in going {
            while let Some(literal) = literals.next_if(|literal| literal.time < step.recorded.end) {
                if end.state.facts.contains(&literal.atom) != literal.holds {
                    flip(&mut end.state, &literal.atom);
                    end.flipped.push(literal.atom.clone());
                }
            }
            let (action, duration, state) = (&step.action, step.duration(), &mut end.state);
            let ended = self.timed.invariant(state, action).is_ok()
                && self
                    .timed
                    .advance(state, &[(action, duration)], (step.recorded.end - self.now).max(0.0))
                    .is_ok()
                && self.timed.apply(state, action, step.last_moment(), duration).is_ok();
            if !ended {
                step.undo(state);
            }
            end.time = end.time.max(step.recorded.end);
        }
        end
    }
}

/// Applies a recorded change that no action explains.
pub fn impose(state: &mut WorldState, change: &Change) -> Result<(), String> {
    for fact in &change.deleted {
        state.facts.remove(&atom(fact)?);
    }
    for fact in &change.added {
        match fact.strip_prefix("(= ").and_then(|rest| rest.strip_suffix(')')?.rsplit_once(' ')) {
            Some((term, value)) => {
                state.values.insert(atom(term)?, value.parse().map_err(|_| fact.clone())?);
            }
            None => drop(state.facts.insert(atom(fact)?)),
        }
    }
    Ok(())
}

fn atom(text: &str) -> Result<GroundAtom, String> {
    parse_ground_atom(text).map_err(|_| format!("`{text}` in the record is not a valid fact"))
}

fn flip(state: &mut WorldState, fact: &GroundAtom) {
    if !state.facts.remove(fact) {
        state.facts.insert(fact.clone());
    }
}
