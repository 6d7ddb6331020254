//! The arbiter's check of constraints: the problem's own, and the rules of a standing team. A step that would
//! break one is refused. Any other change that breaks one, such as an observation, is written to the event
//! log as a fault, unless it comes from an abort or a robot's loss. This file also adds and removes rules,
//! and stores and restores the monitors.

use std::collections::BTreeMap;

use lamma_pddl::ast::{Domain, Term, TypedName};
use lamma_pddl::durative::Moment;
use lamma_pddl::{Constraint, Formula, Name, Objects, Phase, parse_condition, parse_constraint, terms};
use lamma_planner::interpreter::{Change, InterpretError, WorldState};
use lamma_planner::timed::TimedAction;
use lamma_planner::{Breach, Instance, Monitor, Monitors, PROBLEM, Snapshot};
use lamma_protocol::message::{Act, Request};
use lamma_protocol::record::Entry;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, InstanceRecord, MonitorRecord, Prohibition, Stage};
use thiserror::Error;

use super::Arbiter;
use crate::descriptions::fits_description;
use crate::open_step::{OpenStep, ground_act};
use crate::open_steps::StepKey;
use crate::reservation::Reservation;

/// The rules are limited in number and size, since every published world state carries them.
const MOST_RULES: usize = 256;
const MOST_RULE_BYTES: usize = 4096;
const MOST_PROHIBITIONS: usize = 256;

/// Why a rule is not added or removed.
#[derive(Debug, Error)]
pub(super) enum RuleError {
    #[error("{0}")]
    Unreadable(String),
    #[error(transparent)]
    World(#[from] InterpretError),
    #[error("rule `{0}` already exists: remove it first, or choose another id")]
    Exists(String),
    #[error("there is no rule `{0}`; `lamma rule list` shows the rules")]
    Unknown(String),
    #[error(
        "a team can have at most {MOST_RULES} rules, each limited to {MOST_RULE_BYTES} bytes and \
         {MOST_PROHIBITIONS} forbidden actions: use `forall`, or remove a rule"
    )]
    Limit,
    #[error("the current state already breaks the rule: {0}")]
    Broken(Box<Breach>),
    #[error("the running step {0} would break the rule: add the rule after that step has ended")]
    Running(Act),
    #[error("it refers to `{0}`, which is hidden: a rule can only refer to facts that the team knows")]
    Hidden(Name),
}

/// The monitors, and what is needed to store them.
pub(super) struct Watched {
    pub monitors: Monitors,
    /// All formulas of the problem. A standing team does not follow all of them.
    pub(super) written: Vec<Formula>,
    /// The objects of the files, if there are formulas.
    pub(super) objects: Objects,
    /// By id, the user's own words for a rule.
    sources: BTreeMap<String, String>,
    /// By id, the actions that a rule forbids.
    prohibitions: BTreeMap<String, Vec<Prohibition>>,
}

impl Watched {
    pub fn new(written: Vec<Formula>, domain: &Domain, objects: &[TypedName]) -> Self {
        let all = domain.constants.iter().chain(objects).filter(|_| !written.is_empty());
        let objects = Objects::new(&domain.types, all);
        Watched {
            monitors: Monitors::default(),
            written,
            objects,
            sources: BTreeMap::new(),
            prohibitions: BTreeMap::new(),
        }
    }
}

/// The times at which the `hold-during` constraints in a formula end.
fn window_ends(formula: &Formula) -> Vec<f64> {
    match formula {
        Formula::Is(Constraint::HoldDuring(_, until, _)) => vec![*until],
        Formula::And(parts) => parts.iter().flat_map(window_ends).collect(),
        Formula::Forall(_, inner) => window_ends(inner),
        Formula::Is(_) | Formula::Preference(..) => Vec::new(),
    }
}

impl Arbiter {
    /// The time that constraints speak of: without durations, the number of steps.
    pub(super) fn constraint_time(&self, time: Time) -> f64 {
        if self.temporal { time.units() } else { self.applied as f64 }
    }

    /// When a step begins whose robot is free from `start` on. A standing team hands out steps for the present time,
    /// which a robot's own may lag behind. So a step that constraints watch waits out the windows that have ended.
    pub(super) fn after_past_windows(&self, start: f64, act: &Act) -> f64 {
        let now = self.time().units();
        if self.declared.is_none() || !self.temporal || now <= start {
            return start;
        }
        let ends = self.watched.monitors.iter().flat_map(|monitor| {
            monitor.formulas().iter().flat_map(window_ends).map(|end| monitor.origin() + end)
        });
        let last = ends.filter(|end| *end <= now).fold(start, f64::max);
        let is_watched = || self.timed.action(&ground_act(act)).is_ok_and(|action| self.is_watched(&action));
        if last > start && is_watched() { last } else { start }
    }

    /// Lets the monitors look at the present state.
    pub(super) fn with_monitors<T>(
        &mut self,
        time: Time,
        work: impl FnOnce(&mut Monitors, Snapshot<'_>) -> T,
    ) -> T {
        let now =
            Snapshot { interpreter: &self.interpreter, state: &self.state, time: self.constraint_time(time) };
        work(&mut self.watched.monitors, now)
    }

    pub(super) fn watch_problem(&mut self) -> Result<(), InterpretError> {
        let written = &self.watched.written;
        let followed = if self.declared.is_some() { Formula::lasting(written) } else { written.clone() };
        let breaches =
            self.with_monitors(Time::default(), |monitors, now| monitors.add(PROBLEM, &followed, now))?;
        self.report(breaches);
        Ok(())
    }

    /// Advances the monitors over a change of the state at `time`, and logs a breach.
    pub(super) fn watch(&mut self, time: Time, change: &Change) {
        let breaches = self.with_monitors(time, |monitors, now| monitors.advance(now, change));
        self.report(breaches);
    }

    /// Advances the monitors over a change that counts as no breach: what a lost robot lets go of, or a step
    /// that is taken back.
    pub(super) fn excuse(&mut self, time: Time, change: &Change) {
        self.with_monitors(time, |monitors, now| monitors.advance_excused(now, change));
    }

    /// Has the monitors read the whole state again, after objects have come or gone or the state was
    /// replaced.
    pub(super) fn watch_anew(&mut self) {
        match self.with_monitors(self.time(), Monitors::reread) {
            Ok(breaches) => self.report(breaches),
            Err(error) => {
                self.write(Entry::Fault { text: format!("the constraints cannot be checked: {error}") })
            }
        }
    }

    fn report(&mut self, breaches: Vec<Breach>) {
        if let Some(first) = breaches.first() {
            self.write(Entry::Fault { text: first.to_string() });
        }
    }

    /// Whether a step changes anything that a constraint reads. Only then is a copy of the state made to judge it.
    pub(super) fn is_watched(&self, action: &TimedAction) -> bool {
        !self.watched.monitors.is_empty() && {
            let footprint = Reservation::of(&self.timed, &self.state, action);
            let written =
                footprint.uses.iter().filter(|(_, how)| how.writes()).map(|(target, _)| target.atom());
            self.watched.monitors.reads(&Vec::from_iter(written))
        }
    }

    /// Refuses the state that a happening at this time would lead to. `completes` says whether it is a step's last.
    pub(super) fn keeps_constraints(
        &self,
        after: &WorldState,
        change: &Change,
        time: Time,
        completes: bool,
    ) -> Result<(), Box<Breach>> {
        let time = self.constraint_time(time) + f64::from(completes && !self.temporal);
        let next = Snapshot { interpreter: &self.interpreter, state: after, time };
        self.watched.monitors.would_break(next, change).map_or(Ok(()), |breach| Err(Box::new(breach)))
    }

    /// Refuses a step whose end would break a constraint, now or after the open steps that it is not ordered
    /// with. An executor's work cannot be refused once it is done. `own` is the step's key, if it is open.
    pub(super) fn may_end(
        &self,
        action: &TimedAction,
        times: (Time, Time),
        agent: AgentId,
        own: Option<StepKey>,
    ) -> Result<(), Box<Breach>> {
        self.possible_ends(action, times, agent, own).into_iter().collect()
    }

    /// Whether an executor's step would break a constraint if it ended now, and the plan has another robot remove the cause.
    pub(super) fn waits_for_constraint(&self, agent: AgentId, request: &Request) -> bool {
        if self.watched.monitors.is_empty() || self.clocked_slot(request).is_some() {
            return false;
        }
        let Ok(action) = self.timed.action(&ground_act(&request.act)) else { return false };
        let Ok(duration) = self.planned_duration(&self.state, request) else { return false };
        let start = Time::from_units(self.time_of(agent, request));
        let ends = self.possible_ends(&action, (start, start + Time::from_units(duration)), agent, None);
        let is_safe_after_open_steps = ends.last().is_some_and(Result::is_ok);
        ends.iter().any(Result::is_err) && (is_safe_after_open_steps || self.end_still_waits(agent, request))
    }

    /// The verdict on a step's end in each state that it may meet. In the last one, all open steps have ended.
    fn possible_ends(
        &self,
        action: &TimedAction,
        (start, end): (Time, Time),
        agent: AgentId,
        own: Option<StepKey>,
    ) -> Vec<Result<(), Box<Breach>>> {
        if !self.is_watched(action) {
            return Vec::new();
        }

        let (mut state, mut monitors) = (self.state.clone(), self.watched.monitors.clone());
        let earlier: Vec<&OpenStep> = match own {
            Some(key) => self.steps_before(key).collect(),
            None => self.steps_of(agent).collect(),
        };
        // Without durations, each step before this one takes a unit of time.
        let mut delay = 0.0;
        for open in &earlier {
            delay += f64::from(!self.temporal);
            let time = self.constraint_time(open.begun.end) + delay;
            for &at in open.moments_left() {
                if at == Moment::End {
                    // A step whose invariant fails on the way has no continuous effects.
                    let left = (open.begun.end - open.begun.reached).units();
                    let _ = self.timed.advance(&mut state, &[(&open.action, open.duration())], left);
                }
                let change =
                    self.timed.force(&mut state, &open.action, at, open.duration()).unwrap_or_default();
                monitors.advance(Snapshot { interpreter: &self.interpreter, state: &state, time }, &change);
            }
        }
        let duration = (end - start).units();
        if action.is_durative() && own.is_none_or(|key| self.open[key].begun.stage != Stage::Running) {
            let change = self.timed.force(&mut state, action, Moment::Start, duration).unwrap_or_default();
            let time = self.constraint_time(start);
            let next = Snapshot { interpreter: &self.interpreter, state: &state, time };
            if let Some(breach) = monitors.would_break(next, &change) {
                return vec![Err(Box::new(breach))];
            }
            monitors.advance(next, &change);
        }
        let last = if action.is_durative() { Moment::End } else { Moment::Start };
        let time = self.constraint_time(end) + delay + f64::from(!self.temporal);
        let verdict = |mut state: WorldState| {
            let mut change =
                self.timed.advance(&mut state, &[(action, duration)], duration).unwrap_or_default();
            let discrete = self.timed.force(&mut state, action, last, duration).unwrap_or_default();
            change = Change { values: [change.values, discrete.values].concat(), ..discrete };
            let next = Snapshot { interpreter: &self.interpreter, state: &state, time };
            monitors.would_break(next, &change).map_or(Ok(()), |breach| Err(Box::new(breach)))
        };
        self.states_beside(state, agent, own).into_iter().map(verdict).collect()
    }

    /// The state, and what it becomes when the other robots have each ended one step, two steps and so on: a robot
    /// may stop anywhere in its queue.
    fn states_beside(&self, mut state: WorldState, agent: AgentId, own: Option<StepKey>) -> Vec<WorldState> {
        let mut by_depth: BTreeMap<usize, Vec<&OpenStep>> = BTreeMap::new();
        for (key, open) in self.open.with_keys() {
            let is_own = own == Some(key) || open.begun.agent == agent && open.begun.attempt.is_some();
            let is_ordered =
                self.temporal && open.begun.request.epoch == self.epoch && open.begun.request.slot.is_some();
            if !is_own && !is_ordered {
                by_depth.entry(self.steps_before(key).count()).or_default().push(open);
            }
        }
        let mut states = Vec::new();
        for steps in by_depth.into_values() {
            states.push(state.clone());
            for open in steps {
                for &at in open.moments_left() {
                    let _ = self.timed.force(&mut state, &open.action, at, open.duration());
                }
            }
        }
        states.push(state);
        states
    }

    /// Adding the same rule again is no error, so a client may repeat it.
    pub(super) fn add_rule(
        &mut self,
        id: &str,
        constraint: &str,
        source: Option<String>,
        prohibitions: Vec<Prohibition>,
    ) -> Result<(), RuleError> {
        let rules = self.watched.monitors.iter().filter(|monitor| monitor.id() != PROBLEM).count();
        let bytes = [id, constraint, source.as_deref().unwrap_or_default()].map(str::len);
        if bytes.iter().any(|&bytes| bytes > MOST_RULE_BYTES) || prohibitions.len() > MOST_PROHIBITIONS {
            return Err(RuleError::Limit);
        }
        let formula =
            parse_constraint(constraint).map_err(|report| RuleError::Unreadable(report.to_string()))?;
        let mut text = formula.to_string();
        text.extend(prohibitions.iter().flat_map(Prohibition::descriptions));
        let mut heads = text.split('(').filter_map(|rest| rest.split([' ', ')']).next()).map(Name::new);
        if let Some(predicate) = heads.find(|head| self.belief.hidden.0.contains_key(head)) {
            return Err(RuleError::Hidden(predicate));
        }
        let formulas = [formula];
        match self.watched.monitors.iter().find(|monitor| monitor.id() == id) {
            Some(known) if known.formulas() == formulas && self.prohibitions_of(id) == prohibitions => {
                return Ok(());
            }
            known if known.is_some() || id == PROBLEM => return Err(RuleError::Exists(id.into())),
            _ if rules >= MOST_RULES => return Err(RuleError::Limit),
            _ => {}
        }
        let breaches = self.with_monitors(self.time(), |monitors, now| monitors.add(id, &formulas, now))?;
        if let Some(breach) = breaches.into_iter().next() {
            self.watched.monitors.remove(id);
            return Err(RuleError::Broken(Box::new(breach)));
        }
        // An executor need not obey a request to stop, so the rule could not be promised.
        let breaks_it = |(key, open): &(StepKey, &OpenStep)| {
            let end =
                self.may_end(&open.action, (open.begun.start, open.begun.end), open.begun.agent, Some(*key));
            end.is_err() || self.is_forbidden(&self.state, &open.begun.request.act, &prohibitions)
        };
        if let Some(step) =
            self.open.with_keys().find(breaks_it).map(|(_, open)| open.begun.request.act.clone())
        {
            self.watched.monitors.remove(id);
            return Err(RuleError::Running(step));
        }
        self.watched.sources.extend(source.map(|source| (id.to_owned(), source)));
        self.watched.prohibitions.insert(id.to_owned(), prohibitions);
        Ok(())
    }

    fn prohibitions_of(&self, id: &str) -> &[Prohibition] {
        self.watched.prohibitions.get(id).map_or(&[], Vec::as_slice)
    }

    fn is_forbidden(&self, state: &WorldState, act: &Act, prohibitions: &[Prohibition]) -> bool {
        let is_of_type = |object: &str, kind: &str| {
            self.interpreter.objects_of(&Name::new(kind)).any(|name| *name == object)
        };
        let fits =
            |object: &str, condition: &str| fits_description(&self.interpreter, state, object, condition);
        prohibitions.iter().any(|prohibition| prohibition.forbids(act, is_of_type, fits))
    }

    /// The id of a rule that forbids this action in a state.
    pub(super) fn rule_against(&self, state: &WorldState, act: &Act) -> Option<&str> {
        let mut rules = self.watched.prohibitions.iter();
        rules.find(|(_, prohibitions)| self.is_forbidden(state, act, prohibitions)).map(|(id, _)| id.as_str())
    }

    pub(super) fn remove_rule(&mut self, id: &str) -> Result<(), RuleError> {
        self.watched.sources.remove(id);
        self.watched.prohibitions.remove(id);
        let removed = (id != PROBLEM).then(|| self.watched.monitors.remove(id)).flatten();
        removed.map(drop).ok_or_else(|| RuleError::Unknown(id.into()))
    }

    /// Why an object cannot be removed, if a constraint names it.
    pub(super) fn constraint_naming(&self, object: &Name) -> Option<String> {
        for (id, prohibitions) in &self.watched.prohibitions {
            for text in prohibitions.iter().flat_map(Prohibition::descriptions) {
                let name = Term::Constant(object.clone());
                if parse_condition(text).is_ok_and(|condition| terms(&condition).any(|term| *term == name)) {
                    return Some(format!(
                        "the rule {id} refers to it in its description {text}; remove the rule first"
                    ));
                }
            }
        }
        Some(match self.watched.monitors.naming(object)? {
            (PROBLEM, formula) => {
                format!(
                    "the constraint {formula} refers to it; edit the world's files while the team is down"
                )
            }
            (id, formula) => format!(
                "the rule {id} refers to it in its condition \
                {formula}; remove the rule first"
            ),
        })
    }

    pub(super) fn monitor_records(&self) -> Vec<MonitorRecord> {
        self.watched.monitors.iter().map(|monitor| self.record_of(monitor)).collect()
    }

    fn record_of(&self, monitor: &Monitor) -> MonitorRecord {
        let instance = |instance: Instance| {
            let (phase, due) = instance.phase.parts();
            let objects = instance.objects.iter().map(Name::to_string).collect();
            InstanceRecord {
                clause: instance.clause as u32,
                objects,
                phase: phase.into(),
                due,
                is_violated: instance.is_violated,
            }
        };
        MonitorRecord {
            id: monitor.id().to_owned(),
            constraint: monitor
                .formulas()
                .first()
                .filter(|_| monitor.id() != PROBLEM)
                .map(Formula::to_string),
            source: self.watched.sources.get(monitor.id()).cloned(),
            prohibitions: self.prohibitions_of(monitor.id()).to_vec(),
            origin: monitor.origin(),
            instances: monitor.memory().into_iter().map(instance).collect(),
        }
    }

    /// The records with which this new arbiter goes on from `before`. A constraint that is edited begins anew.
    pub(super) fn carried_records(&self, before: &Arbiter) -> Vec<MonitorRecord> {
        let mut records = before.monitor_records();
        records.retain(|record| record.id != PROBLEM);
        let old = before.watched.monitors.iter().find(|monitor| monitor.id() == PROBLEM);
        let new = self.watched.monitors.iter().find(|monitor| monitor.id() == PROBLEM);
        records.splice(..0, new.map(|new| self.record_of(&new.continuing(old))));
        records
    }

    /// Restores the monitors from a snapshot whose state is already loaded. One without `records`
    /// keeps the monitors' progress as facts of the state.
    pub(super) fn restore_monitors(&mut self, records: Option<Vec<MonitorRecord>>) -> Result<(), String> {
        let problem = self.watched.monitors.remove(PROBLEM).map(|monitor| monitor.continuing(None));
        self.watched.monitors = Monitors::default();
        let Some(records) = records else {
            self.renumber_literals();
            problem.into_iter().for_each(|problem| self.adopt_monitor_facts(problem));
            return Ok(());
        };
        self.watched.monitors.extend(problem.clone());
        for MonitorRecord { id, constraint, source, prohibitions, origin, instances } in records {
            let misfit = |why: String| {
                format!("the rule {id} is not valid in this world ({why}): remove the rule first")
            };
            let monitor = match constraint.as_deref().map(parse_constraint) {
                None => problem.clone(),
                Some(Err(report)) => return Err(misfit(report.to_string())),
                Some(Ok(formula)) => Some(
                    Monitor::new(&id, &[formula], origin, &self.interpreter)
                        .map_err(|e| misfit(e.to_string()))?,
                ),
            };
            let Some(mut monitor) = monitor else { continue };
            monitor.remember(instances.into_iter().filter_map(|record| {
                let phase = Phase::from_parts(&record.phase, record.due)?;
                let objects = record.objects.iter().map(Name::new).collect();
                Some(Instance {
                    clause: record.clause as usize,
                    objects,
                    phase,
                    is_violated: record.is_violated,
                })
            }));
            self.watched.monitors.insert(monitor);
            self.watched.prohibitions.insert(id.clone(), prohibitions);
            self.watched.sources.extend(source.map(|source| (id, source)));
        }
        self.watch_anew();
        Ok(())
    }
}
