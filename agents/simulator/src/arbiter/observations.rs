//! How the arbiter applies an observation from an executor or the operator: which steps in doubt it settles,
//! what follows from it, and which open steps it contradicts.
//!
//! A *variable* is a set of facts of which only one holds, such as the places of a robot. Those facts are its
//! *values*, and each other's *rivals*. A *complement* is a negated fact used as a value. To *complete* an
//! observation is to add what the variables imply, such as that the robot has left its old place.

use std::borrow::Cow;
use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::Change;
use lamma_planner::timed::{Target, Use};
use lamma_protocol::attempt::Ending;
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Stage};

use super::Arbiter;
use crate::complements::negation;
use crate::loads::Loads;
use crate::observation::{Observation, ObservationError};
use crate::open_step::{OpenStep, ends_by_itself};
use crate::open_steps::StepKey;
use crate::record;
use crate::variables::Variables;
use crate::zones::Zones;

/// The facts that have become true, and the complements of those that have become false.
fn values_of(change: &Change) -> impl Iterator<Item = GroundAtom> {
    change.added.iter().cloned().chain(change.deleted.iter().map(negation))
}

impl Arbiter {
    /// The state variables, computed on first use, since most runs have no observation. A world with zones
    /// has them from the start, since finding zones needs the whole initial state.
    pub(super) fn variables(&self) -> &Variables {
        self.variables.get_or_init(|| Variables::of(&self.domain, &self.start.facts, Zones::default()))
    }

    /// Tells the zones who the robots are, with one that is about to be added.
    pub(super) fn note_robots(&mut self, newcomer: Option<&Name>) {
        if let Some(variables) = self.variables.get_mut() {
            variables.zones.set_robots(self.ids.keys().chain(newcomer));
        }
    }

    /// Brings up to date the facts that executors compare with their robots' reports.
    pub(super) fn update_watched(&mut self) {
        let mut all = std::mem::take(&mut self.steps.readiness);
        for (agent, readiness) in all.iter_mut().filter(|(_, readiness)| !readiness.watches.is_empty()) {
            readiness.watched = self.facts_about(*agent, &readiness.watches);
        }
        self.steps.readiness = all;
    }

    /// The facts of these predicates that name the robot: without the start effects of its running step, and with all effects
    /// of the steps that its executor has ended but that still wait for the clock.
    fn facts_about(&self, agent: AgentId, predicates: &[String]) -> Vec<String> {
        let Some(robot) = self.agents.get(agent.index()).map(|spec| &spec.name) else { return Vec::new() };
        let mut state = Cow::Borrowed(&self.state);
        for open in self.steps_of(agent).take_while(|open| open.begun.attempt.is_none()) {
            for &moment in open.moments_left() {
                // A step that cannot be applied changes nothing when it ends either.
                let _ = self.timed.force(state.to_mut(), &open.action, moment, open.duration());
            }
        }
        let running = self.steps_of(agent).find(|open| open.begun.attempt.is_some());
        let undone = running.map(|open| open.begun.undo.in_state(&state).facts).unwrap_or_default();
        let mut facts = Vec::new();
        for predicate in predicates {
            let first = GroundAtom { predicate: Name::new(predicate), args: Vec::new() };
            let has_predicate = |fact: &&GroundAtom| fact.predicate == first.predicate;
            let present = state.facts.range(&first..).take_while(has_predicate);
            let untouched = present.filter(|fact| !undone.contains_key(fact));
            let restored = undone.iter().filter(|(_, held)| **held).map(|(fact, _)| fact);
            let all = untouched.chain(restored.filter(has_predicate));
            facts.extend(all.filter(|fact| fact.args.contains(robot)).map(ToString::to_string));
        }
        facts
    }

    /// An operator's observation with what follows from it.
    pub(super) fn completed(&self, observation: Observation) -> Result<Observation, ObservationError> {
        let mut observation = self.checked(observation)?;
        if self.completes_observations {
            self.add_consequences(&mut observation, &self.state.facts)?;
        }
        Ok(observation)
    }

    /// An observation that does not contradict itself.
    pub(super) fn checked(&self, observation: Observation) -> Result<Observation, ObservationError> {
        if self.completes_observations {
            self.variables().check(&observation)?;
        }
        Ok(observation)
    }

    /// Whether the facts of a new object that is no robot concern nothing else, as those of an order's load do. Nothing
    /// follows from them then, and the state need not be searched.
    pub(super) fn concerns_only(&self, new: &Name, observation: &Observation) -> bool {
        let variables = self.variables();
        let is_robot = &|name: &Name| self.ids.contains_key(name);
        let loads = Loads { roles: &variables.roles, facts: &self.state.facts, is_robot };
        variables.replaces_nothing(new, observation) && loads.concerns_only(new, observation)
    }

    /// Adds what follows for the loads, and then for the state variables.
    fn add_consequences(
        &self,
        observation: &mut Observation,
        facts: &BTreeSet<GroundAtom>,
    ) -> Result<(), ObservationError> {
        let variables = self.variables();
        if self.follows_loads {
            let is_robot = &|name: &Name| self.ids.contains_key(name);
            Loads { roles: &variables.roles, facts, is_robot }.complete(observation);
        }
        variables.complete(observation, facts)
    }

    /// An executor's observation. One that does not fit the domain is recorded as a fault and changes nothing.
    pub(super) fn observed_by(&mut self, agent: AgentId, texts: &[String]) {
        if !texts.is_empty()
            && let Err(error) = self.observe(Some(agent), texts)
        {
            self.write(Entry::Fault {
                text: format!("{}'s executor: {error}", self.agents[agent.index()].name),
            });
        }
    }

    /// Applies an observation by the executor of `source`, or by the operator if there is none.
    pub(super) fn observe(
        &mut self,
        source: Option<AgentId>,
        texts: &[String],
    ) -> Result<(), ObservationError> {
        let mut observation = self.observable.parse(&self.interpreter, texts)?;
        observation.check_room(&self.state, self.facts.live_bytes(), self.numbers.bytes())?;
        match source {
            None => drop(self.completed(observation.clone())?),
            Some(_) if self.completes_observations => self.variables().check(&observation)?,
            Some(_) => {}
        }
        while let Some(key) = self.settled_by(source, &observation) {
            self.conclude(key, Ending::default());
        }
        let stated = BTreeSet::from_iter(observation.facts.keys().cloned());
        self.forget_withdrawals(&stated);
        self.exclude_rivals(&mut observation);
        let name = source.map_or("operator".into(), |agent| self.agents[agent.index()].name.to_string());
        // An executor cannot be asked to clarify, so an ambiguous observation is applied as far as it goes.
        if self.completes_observations
            && let Err(conflict) = self.add_consequences(&mut observation, &self.state.facts)
        {
            self.steps.has_contradiction = true;
            self.write(Entry::Fault { text: format!("{name} has observed {}", conflict.applied_anyway()) });
        }
        let change = self.impose_observed(&observation, &stated);
        if change == Change::default() {
            return Ok(());
        }
        self.disturbed_by(source, &change);
        self.note_difference(&change);
        if self.completes_observations {
            self.stop_contradicted(source, &change);
        }
        self.write(Entry::Observed { source: name, change: record::change(&change) });
        Ok(())
    }

    /// The first step in doubt that the observation shows to be done, itself or by a later step of its robot.
    fn settled_by(&mut self, source: Option<AgentId>, observation: &Observation) -> Option<StepKey> {
        // Another robot's executor may be reporting its own work.
        for key in source.map_or_else(|| self.open.keys(), |agent| self.open.of_agent(agent).collect()) {
            let open = &self.open[key];
            let agent = open.begun.agent;
            if !open.is_in_doubt() || open.begun.stage != Stage::Running {
                continue;
            }
            let mut before = self.state.clone();
            open.begun.undo.in_state(&self.state).apply(&mut before);
            let mut observation = observation.clone();
            if self.completes_observations {
                // On an error only the ambiguous values are left out, and the rest may still show a step to
                // be done.
                let _ = self.add_consequences(&mut observation, &before.facts);
            }
            let queued = self.steps_of(agent).filter(|later| later.begun.stage == Stage::Queued);
            if queued.chain([open]).any(|step| self.shows_done(step, &before.facts, &observation)) {
                return Some(key);
            }
        }
        None
    }

    /// Whether the observation states every fact that the step achieves and that did not hold before it.
    fn shows_done(&self, open: &OpenStep, before: &BTreeSet<GroundAtom>, observation: &Observation) -> bool {
        let is_new = |fact: &&GroundAtom| !before.contains(fact) && !self.state.facts.contains(fact);
        let mut new = open.adds().filter(is_new).peekable();
        new.peek().is_some() && new.all(|fact| observation.facts.get(fact) == Some(&true))
    }

    /// The state has changed outside the plan. The steps that this invalidates are asked to stop, except for the
    /// running one of the executor that reports it.
    pub(super) fn disturbed(&mut self, source: Option<AgentId>) {
        self.stop_invalid(source, self.open.keys());
    }

    /// As `disturbed`, for a change that is known. Only the robots whose steps use what has changed are looked at.
    fn disturbed_by(&mut self, source: Option<AgentId>, change: &Change) {
        // Constraints and derived facts carry a change to steps that do not name it.
        if !self.watched.monitors.is_empty() || self.interpreter.has_axioms() {
            return self.disturbed(source);
        }
        let facts = change.added.iter().chain(&change.deleted).cloned().map(Target::Fact);
        let numbers = change.values.iter().map(|(term, _)| Target::Number(term.clone()));
        let is_static = |target: &Target| !self.start.changing.contains(&target.atom().predicate);
        let affected = self.open.affected_by(facts.chain(numbers), is_static);
        let robots = BTreeSet::from_iter(affected.into_iter().map(|key| self.open[key].begun.agent));
        self.stop_invalid(source, robots.into_iter().flat_map(|agent| self.open.of_agent(agent)).collect());
    }

    fn stop_invalid(&mut self, source: Option<AgentId>, keys: Vec<StepKey>) {
        self.steps.disturbances += 1;
        for key in keys {
            if !self.open[key].is_running_for(source) && !self.may_go_on(key) {
                self.open[key].ask_to_stop();
            }
        }
    }

    fn may_go_on(&mut self, key: StepKey) -> bool {
        let open = &self.open[key];
        let times = (open.begun.start, open.begun.end);
        if ends_by_itself(&open.begun.request)
            && self.may_end(&open.action, times, open.begun.agent, Some(key)).is_err()
        {
            return false;
        }
        if open.action.is_durative() && open.begun.stage == Stage::Running {
            return self.timed.invariant(&self.state, &open.action).is_ok();
        }
        self.try_out(|arbiter, trial| {
            let open = &arbiter.open[key];
            arbiter.steps_before(key).for_each(|earlier| trial.finish(&arbiter.timed, earlier));
            trial.start(&arbiter.timed, &open.action, open.duration()).is_ok()
                && arbiter.timed.invariant(trial.state(), &open.action).is_ok()
        })
    }

    /// Stops the steps whose end would give an observed variable a second value, such as a move to an occupied place.
    fn stop_contradicted(&mut self, source: Option<AgentId>, change: &Change) {
        let observed: BTreeSet<GroundAtom> = change.added.iter().cloned().collect();
        // Only facts are values of variables, which a step's effects may meet.
        if !change.added.is_empty() || !change.deleted.is_empty() {
            self.open.mark_disturbed();
        }
        if !observed.iter().any(|fact| self.variables().is_value(fact)) {
            return;
        }
        for key in self.open.keys() {
            let open = &self.open[key];
            let stays = |rival: GroundAtom| {
                observed.contains(&rival)
                    && !open.reserved.uses.contains(&(Target::Fact(rival), Use::Deletes))
            };
            let stops = open.begun.stage == Stage::Running
                && !open.is_running_for(source)
                && open.adds().flat_map(|fact| self.variables().rivals(fact, &observed)).any(stays);
            if stops {
                self.open[key].ask_to_stop();
            }
        }
    }

    /// A step that was open during an observation has succeeded: its effects replace the observed values. But it does
    /// not free a place at which something else has been observed.
    pub(super) fn prefer_effects(&mut self, agent: AgentId, change: &Change) {
        let robot = &self.agents[agent.index()].name;
        let prevails = |value: &GroundAtom| {
            let mut alone = Observation::default();
            alone.imply(value);
            value.args.contains(robot) || self.variables().complete(&mut alone, &self.state.facts).is_ok()
        };
        let (prevailing, yielding): (Vec<_>, Vec<_>) = values_of(change).partition(prevails);
        self.reassert(agent, prevailing);
        self.reassert_rivals(agent, yielding);
    }

    /// A step that was open during an observation has failed: the observed values replace those that undoing
    /// its start has restored.
    pub(super) fn prefer_observed(&mut self, agent: AgentId, undone: &Change) {
        self.reassert_rivals(agent, values_of(undone).collect());
    }

    fn reassert_rivals(&mut self, agent: AgentId, values: Vec<GroundAtom>) {
        let rivals =
            values.iter().flat_map(|value| self.variables().rivals(value, &self.state.facts)).collect();
        self.reassert(agent, rivals);
    }

    fn reassert(&mut self, agent: AgentId, values: Vec<GroundAtom>) {
        let mut observation = Observation::default();
        values.iter().for_each(|value| observation.imply(value));
        let source = self.agents[agent.index()].name.to_string();
        if let Err(conflict) = self.variables().complete(&mut observation, &self.state.facts) {
            self.write(Entry::Fault {
                text: format!("{source}'s step results in {}", conflict.applied_anyway()),
            });
        }
        let change = self.impose(&observation);
        if change != Change::default() {
            self.disturbed_by(Some(agent), &change);
            self.write(Entry::Observed { source, change: record::change(&change) });
        }
    }

    /// Sets facts and numbers. Aborting a step does not take that back.
    pub(super) fn impose(&mut self, observation: &Observation) -> Change {
        self.impose_as(observation, true)
    }

    /// As `impose`. Unless the team `is_told`, it learns of changed hidden facts only when it sees them.
    pub(super) fn impose_as(&mut self, observation: &Observation, is_told: bool) -> Change {
        for atom in observation.facts.keys().chain(observation.values.keys()) {
            self.open.keep_on_abort(atom);
        }
        let change = observation.apply(&mut self.state);
        if let Some(predicates) = &mut self.predicates_of_added {
            predicates.extend(change.added.iter().map(|fact| fact.predicate.clone()));
        }
        self.follow_as(self.time(), self.time(), &change, is_told);
        change
    }
}
