//! The record of a run, held against the plain semantics: did the world do only what it may?
//!
//! The simulator's lines are the order in which the world changed. They are carried out again from the start that the
//! run's spec gives, by the lifted interpreter alone. What does not go through breaks an invariant.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Domain, GroundAtom, Init, TypedName};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::GroundAct;
use lamma_planner::interpreter::{ActError, Interpreter, WorldState};
use lamma_planner::timed::TimedInterpreter;
use lamma_protocol::is_channel;
use lamma_protocol::message::FAILED;
use lamma_protocol::record::{Applied, Change, Entry, Happened, Line};
use lamma_team::fault::capability;
use lamma_team::inject::disturbance;
use lamma_team::inject::gaps::Unrecorded;
use lamma_team::run::equipment::recorded_act;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;

use crate::overlap::{Overlaps, needed_facts};
use crate::running::{CarriedOut, Running, Snapshot, impose};

/// The world of a run, to be gone through again.
pub struct Replay<'a> {
    interpreter: Interpreter,
    running: Running,
    overlaps: Overlaps,
    start: BTreeSet<GroundAtom>,
    state: WorldState,
    /// None in the household.
    task: Option<&'a TeamTask>,
    /// The action of a robot whose process is gone.
    on_lost: Option<Name>,
    epoch: u64,
    lost: BTreeSet<String>,
    /// Steps of the open epoch, by robot.
    steps: BTreeMap<String, u32>,
    /// Steps that were aborted and may begin again, by robot, epoch and number.
    aborted: BTreeSet<(String, u64, u32)>,
    /// The simulator died before it could write these into the record.
    unrecorded: Unrecorded,
}

impl<'a> Replay<'a> {
    /// The world as it was at the start.
    pub fn new(spec: &RunSpec, world: &'a World, unrecorded: &Unrecorded) -> Result<Self, String> {
        let (domain, objects, init, task): (&Domain, &[TypedName], &[Init], _) = match world {
            World::Household(setup) => (&setup.domain, &setup.objects, &setup.init, None),
            World::Team(task) => (&task.domain, &task.objects, &task.init, Some(&**task)),
        };
        let mut domain = domain.clone();
        disturbance::compile(spec, world, &mut domain).map_err(|failure| failure.text)?;
        let interpreter = Interpreter::new(&domain, objects).map_err(|e| e.to_string())?;
        let timing = spec.timing().map_err(|failure| failure.text)?;
        let timed = TimedInterpreter::new(&domain, objects, &timing).map_err(|e| e.to_string())?;
        let state = interpreter.initial(init).map_err(|e| e.to_string())?;
        let on_lost = match world {
            World::Household(setup) => setup.on_lost.clone(),
            World::Team(_) => {
                spec.source.user_world().map_err(|failure| failure.text)?.and_then(|w| w.on_lost.clone())
            }
        };
        Ok(Replay {
            interpreter,
            running: Running::new(timed),
            overlaps: Overlaps::default(),
            start: state.facts.clone(),
            state,
            task,
            on_lost,
            epoch: 0,
            lost: BTreeSet::new(),
            steps: BTreeMap::new(),
            aborted: BTreeSet::new(),
            unrecorded: unrecorded.clone(),
        })
    }

    /// What holds now.
    pub fn state(&self) -> &WorldState {
        &self.state
    }

    /// The semantics that it follows.
    pub fn interpreter(&self) -> &Interpreter {
        &self.interpreter
    }

    /// What holds once these robots are gone and have released what they held, and the other steps have ended.
    pub fn without(&self, gone: &BTreeSet<String>) -> Result<Snapshot, String> {
        let mut snapshot = self.running.drained(&self.state, gone);
        self.release(&mut snapshot.state, gone)?;
        Ok(snapshot)
    }

    fn release<'n>(
        &self,
        state: &mut WorldState,
        gone: impl IntoIterator<Item = &'n String>,
    ) -> Result<(), String> {
        let Some(action) = &self.on_lost else { return Ok(()) };
        for robot in gone.into_iter().filter(|robot| !self.lost.contains(*robot) && !is_channel(robot)) {
            match self.interpreter.instantiate_in(state, &GroundAct::new(action.clone(), [robot.as_str()])) {
                // The action's precondition says whether there is anything to release.
                Ok(act) => drop(self.interpreter.apply(state, &act)),
                Err(ActError::WrongType { .. }) => {}
                Err(error) => return Err(error.to_string()),
            }
        }
        Ok(())
    }

    /// One line further. Errors name the invariant that is broken.
    pub fn follow(&mut self, line: &Line) -> Result<(), String> {
        if line.by != "simulator" {
            return Ok(());
        }
        match &line.entry {
            Entry::Applied(applied) => match self.running.end(&mut self.state, applied) {
                Some(ended) => ended.and_then(|()| self.is_consistent()),
                None => self.step(applied, None),
            },
            Entry::Epoch { epoch, lost, .. } => {
                if *epoch <= self.epoch {
                    return Err(format!("EPOCH-MONOTONE: epoch {epoch} follows {}", self.epoch));
                }
                self.epoch = *epoch;
                if self.unrecorded.contains(&(String::new(), *epoch, 0)) {
                    let mut state = self.state.clone();
                    self.release(&mut state, lost)?;
                    self.state = state;
                }
                self.lost = lost.iter().cloned().collect();
                self.steps.clear();
                Ok(())
            }
            Entry::Happened { event: happened, .. }
                if happened.impossible.is_none() && happened.what != "fail" =>
            {
                self.happened(happened)
                    .map_err(|why| format!("EFFECT-EXACT: {} cannot have happened: {why}", happened.what))
            }
            Entry::WorldEnd(change) => self.ends_as(change),
            Entry::Begun { step, attempt } => {
                let by = if attempt.is_some() { CarriedOut::ByExecutor } else { CarriedOut::Simulated };
                self.step(step, Some(by))
            }
            Entry::Aborted { step, reason } => {
                if reason.starts_with(FAILED) {
                    self.running.reach_failure(step);
                }
                self.aborted.insert((step.robot.clone(), step.epoch, step.step));
                self.running.abort(&mut self.state, step)
            }
            Entry::Observed { change, .. } => impose(&mut self.state, change),
            Entry::Numbers { time, values } => self.running.sample(&mut self.state, *time, values),
            _ => Ok(()),
        }
    }

    fn happened(&mut self, happened: &Happened) -> Result<(), String> {
        if happened.what.starts_with("at ") {
            return self.running.next_literal(&mut self.state);
        }
        let mut words = happened.what.trim_matches(['(', ')']).split_whitespace();
        self.act(&GroundAct::new(words.next().unwrap_or_default(), words))
    }

    /// A step that has `begun` and ends later, or else one that is applied at once.
    fn step(&mut self, applied: &Applied, begun: Option<CarriedOut>) -> Result<(), String> {
        let Applied { robot, epoch, step, action, args, .. } = applied;
        let what = format!("{robot} {action} {}", args.join(" "));
        if *epoch != self.epoch {
            return Err(format!(
                "FENCE: {what} belongs to epoch {epoch} but was applied in epoch \
                {}",
                self.epoch
            ));
        }
        let is_lost = |name: &&String| self.lost.iter().any(|lost| lost.eq_ignore_ascii_case(name));
        if let Some(lost) = std::iter::once(robot).chain(args).find(is_lost) {
            return Err(format!("FENCE: {what} was applied although {lost} is considered lost"));
        }
        let done = self.steps.entry(robot.clone()).or_default();
        let key = (robot.clone(), *epoch, *step);
        let is_repeated = *step == *done && self.aborted.remove(&key);
        if *step != *done + 1 && !is_repeated {
            return Err(format!(
                "GAPLESS-ONCE: {what} is numbered {step}, but the previous step of {robot} \
                was {done}"
            ));
        }
        let unrecorded = self.unrecorded.contains(&key);
        let before = std::mem::replace(done, *step);
        // A step is recorded in the words of its robot's own domain.
        let act = match self.task.map(|task| recorded_act(task, self.actor(task, applied), action, args)) {
            Some((action, args)) => GroundAct { action, args },
            None => GroundAct::new(action.as_str(), std::iter::once(robot).chain(args).map(String::as_str)),
        };
        if begun.is_none() && !unrecorded {
            self.check_overlap(&act, applied).map_err(|why| format!("NO-OVERLAP: {what}: {why}"))?;
        }
        let done = if let Some(by) = begun {
            self.running.begin(&mut self.state, &act, applied, by)
        } else {
            self.running.reach(&self.state, applied.start);
            self.act(&act)
        };
        match done {
            // The journal has refused steps too, and does not tell them apart.
            Err(_) if unrecorded => {
                self.steps.insert(robot.clone(), before);
                Ok(())
            }
            done => done.map_err(|why| format!("PRE-HOLDS: {what}: {why}")),
        }
    }

    fn check_overlap(&mut self, act: &GroundAct, applied: &Applied) -> Result<(), String> {
        // An action that does not exist is reported when it is applied.
        let Ok(action) = self.interpreter.instantiate_in(&self.state, act) else { return Ok(()) };
        let needs = needed_facts(&action.precondition);
        let changed = applied.change.added.iter().chain(&applied.change.deleted);
        self.overlaps.add(applied, needs, changed.filter_map(|fact| parse_ground_atom(fact).ok()).collect())
    }

    /// The member of a step. For the equipment, a robot that still has the action, if an `unable` fault names it.
    fn actor<'s>(&self, task: &'s TeamTask, step: &'s Applied) -> &'s str {
        let is_able = |robot: &&Name| {
            let able = GroundAtom::new(capability::predicate(&step.action), [Name::clone(robot)]);
            is_channel(&step.robot) && self.state.facts.contains(&able)
        };
        task.agents.iter().map(|agent| &agent.name).find(is_able).map_or(step.robot.as_str(), Name::as_str)
    }

    fn act(&mut self, act: &GroundAct) -> Result<(), String> {
        let action = self.interpreter.instantiate_in(&self.state, act).map_err(|e| e.to_string())?;
        self.interpreter.apply(&mut self.state, &action).map_err(|e| e.to_string())?;
        self.is_consistent()
    }

    fn is_consistent(&self) -> Result<(), String> {
        if self.task.is_none() { one_place(&self.state.facts) } else { Ok(()) }
    }

    /// The simulator's last word is what the steps lead to.
    fn ends_as(&self, told: &Change) -> Result<(), String> {
        let (start, end) = (&self.start, &self.state.facts);
        let changed = [(end.difference(start), &told.added), (start.difference(end), &told.deleted)];
        for (own, told) in changed {
            let own: BTreeSet<String> = own.map(|fact| fact.to_string().to_ascii_lowercase()).collect();
            // Numbers are told beside the facts.
            let told =
                told.iter().filter(|fact| !fact.starts_with("(=")).map(|fact| fact.to_ascii_lowercase());
            if let Some(fact) = own.symmetric_difference(&told.collect()).next() {
                return Err(format!(
                    "EFFECT-EXACT: the final value of {fact} does not follow from the steps"
                ));
            }
        }
        Ok(())
    }
}

/// Each thing is in one place or one hand.
fn one_place(facts: &BTreeSet<GroundAtom>) -> Result<(), String> {
    let mut seen: BTreeMap<&Name, &GroundAtom> = BTreeMap::new();
    for fact in facts {
        let thing = match fact.predicate.as_str().to_ascii_lowercase().as_str() {
            "in" => fact.args.first(),
            "holding" => fact.args.get(1),
            _ => None,
        };
        if let Some(thing) = thing
            && let Some(other) = seen.insert(thing, fact)
        {
            return Err(format!("ONE-PLACE: {thing} is in two places: {other} and {fact}"));
        }
    }
    Ok(())
}

/// The logical time at which a step or an event changes the state.
pub fn time_of(entry: &Entry) -> Option<f64> {
    match entry {
        Entry::Applied(step) => Some(step.end),
        Entry::Begun { step, .. } => Some(step.start),
        Entry::Happened { time, .. } => *time,
        _ => None,
    }
}
