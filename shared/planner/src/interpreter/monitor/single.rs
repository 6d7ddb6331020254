//! The monitor of one list of formulas: the phases of all their instances.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::ast::{Condition, GroundAtom, TypedName};
use lamma_pddl::{Constraint, Formula, Name, Phase, Preference, Tracked};

use super::automaton::{alarm, is_after, next};
use super::clause::{Clause, Clauses, Partial};
use super::evaluate::Evaluator;
use super::{Breach, Snapshot};
use crate::interpreter::{InterpretError, Interpreter};

/// The instances that have a phase of their own, and the objects that may be tried to look at one state.
const MOST_INSTANCES: usize = 1 << 20;
const MOST_TRIES: u64 = 20_000_000;
/// The ways to give objects to the nested variables of one constraint. A later state may need to try them all.
const MOST_COMBINATIONS: usize = 1 << 30;

/// The position of a clause, and objects for its variables.
type Key = (usize, Vec<Name>);

/// What is remembered of one instance of a constraint.
#[derive(Clone, Debug, PartialEq)]
pub struct Instance {
    /// The position of its clause.
    pub clause: usize,
    /// Objects for the clause's variables.
    pub objects: Vec<Name>,
    /// The state of its automaton.
    pub phase: Phase,
    /// It has been broken.
    pub is_violated: bool,
}

/// A new phase for an instance, and when it was broken if it was.
pub(super) struct Transition {
    key: Key,
    phase: Phase,
    broken_at: Option<f64>,
}

/// Follows some formulas through a sequence of states.
#[derive(Clone, Debug)]
pub struct Monitor {
    id: String,
    formulas: Arc<[Formula]>,
    origin: f64,
    clauses: Arc<Clauses>,
    /// Those that are not idle.
    phases: BTreeMap<Key, Phase>,
    violated: BTreeSet<Key>,
    /// When instances break unless their phases change. The bits of a time that is not negative sort as it does.
    alarms: BTreeSet<(u64, Key)>,
}

impl Monitor {
    /// A monitor that has seen no state. The times in the formulas count from `origin`.
    pub fn new(
        id: &str,
        formulas: &[Formula],
        origin: f64,
        interpreter: &Interpreter,
    ) -> Result<Self, InterpretError> {
        formulas
            .iter()
            .try_for_each(|formula| interpreter.check_condition(&formula.conditions(), &mut Vec::new()))?;
        let clauses = Clauses::new(formulas, origin, interpreter);
        let count = |variables: &[TypedName]| {
            variables
                .iter()
                .fold(1, |count: usize, it| count.saturating_mul(interpreter.of_types(&it.types).len()))
        };
        let with_phases =
            clauses.all.iter().filter(|clause| !matches!(clause.constraint, Constraint::Always(_)));
        let variables =
            with_phases.map(|it| &it.variables).chain(clauses.preferences.iter().map(|it| &it.variables));
        let is_too_deep = |clause: &Clause| {
            let inner = clause.constraint.conditions().into_iter().map(|it| combinations(it, &count)).max();
            count(&clause.variables).saturating_mul(inner.unwrap_or(1)) > MOST_COMBINATIONS
        };
        if variables.fold(0, |sum: usize, it| sum.saturating_add(count(it))) > MOST_INSTANCES
            || clauses.all.iter().any(is_too_deep)
        {
            return Err(InterpretError::TooLarge);
        }
        Ok(Monitor {
            id: id.to_owned(),
            formulas: formulas.into(),
            origin,
            clauses: Arc::new(clauses),
            phases: BTreeMap::new(),
            violated: BTreeSet::new(),
            alarms: BTreeSet::new(),
        })
    }

    /// What it was added as.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// What it follows.
    pub fn formulas(&self) -> &[Formula] {
        &self.formulas
    }

    /// When it was added.
    pub fn origin(&self) -> f64 {
        self.origin
    }

    /// All that it remembers.
    pub fn memory(&self) -> Vec<Instance> {
        let keys = BTreeSet::from_iter(self.phases.keys().chain(&self.violated));
        let instance = |key: &Key| Instance {
            clause: key.0,
            objects: key.1.clone(),
            phase: self.phase(key),
            is_violated: self.violated.contains(key),
        };
        keys.into_iter().map(instance).collect()
    }

    /// Takes over what a monitor of the same formulas remembers. Instances that these formulas do not have are left out.
    pub fn remember(&mut self, memory: impl IntoIterator<Item = Instance>) {
        for Instance { clause, objects, phase, is_violated } in memory {
            if self.clauses.all.get(clause).is_some_and(|own| own.variables.len() == objects.len()) {
                self.violated.extend(is_violated.then(|| (clause, objects.clone())));
                self.set((clause, objects), phase);
            }
        }
    }

    /// A monitor of the same formulas that has seen no state, but remembers what `before` does of the same constraints.
    pub fn continuing(&self, before: Option<&Monitor>) -> Monitor {
        let mut monitor = Monitor {
            phases: BTreeMap::new(),
            violated: BTreeSet::new(),
            alarms: BTreeSet::new(),
            ..self.clone()
        };
        let Some(before) = before else { return monitor };
        let mut positions = BTreeMap::new();
        monitor.remember(before.memory().into_iter().filter_map(|instance| {
            let old = &before.clauses.all[instance.clause];
            let is_same = |own: &Clause| own.constraint == old.constraint && own.variables == old.variables;
            let position =
                positions.entry(instance.clause).or_insert_with(|| self.clauses.all.iter().position(is_same));
            Some(Instance { clause: (*position)?, ..instance })
        }));
        monitor
    }

    /// Gives the instances that are written as these ground constraints their phases.
    pub fn adopt(&mut self, phases: &[(Constraint, Phase)], now: Snapshot<'_>) {
        let known: BTreeMap<String, Phase> =
            phases.iter().map(|(it, phase)| (it.to_string(), *phase)).collect();
        for key in self.keys(|constraint| !matches!(constraint, Constraint::Always(_)), now) {
            if let Some(phase) = known.get(&self.breach(&key, None).constraint.to_string()) {
                self.set(key, *phase);
            }
        }
    }

    fn phase(&self, key: &Key) -> Phase {
        self.phases.get(key).copied().unwrap_or_default()
    }

    fn set(&mut self, key: Key, phase: Phase) {
        let constraint = &self.clauses.all[key.0].constraint;
        let entry = |phase| alarm(constraint, phase).map(|time| (time.abs().to_bits(), key.clone()));
        if let Some(old) = entry(self.phase(&key)) {
            self.alarms.remove(&old);
        }
        self.alarms.extend(entry(phase));
        match phase {
            Phase::Idle => self.phases.remove(&key),
            _ => self.phases.insert(key, phase),
        };
    }

    fn evaluator<'a>(&self, now: Snapshot<'a>) -> Evaluator<'a> {
        Evaluator::new(now, !self.clauses.derived.is_empty())
    }

    /// The instances whose time has run out before `time`.
    pub(super) fn overdue(&self, time: f64) -> Vec<Transition> {
        let alarms = self.alarms.iter().map(|(bits, key)| (f64::from_bits(*bits), key));
        let late = alarms.take_while(|(due, _)| is_after(time, *due));
        late.map(|(due, key)| Transition { key: key.clone(), phase: Phase::Broken, broken_at: Some(due) })
            .collect()
    }

    pub(super) fn reads(&self, atoms: &[&GroundAtom]) -> bool {
        !self.clauses.readers(atoms).is_empty()
    }

    pub(super) fn phases(&self) -> impl Iterator<Item = Phase> {
        self.phases.values().copied()
    }

    /// What a state does, in which only these facts and numbers are new.
    pub(super) fn after_change(&self, now: Snapshot<'_>, changed: &[&GroundAtom]) -> Vec<Transition> {
        let touched = self.clauses.readers(changed);
        if touched.is_empty() {
            Vec::new()
        } else {
            self.transitions(touched, &mut self.evaluator(now), now.time)
        }
    }

    /// What a state does of which nothing is known.
    pub(super) fn after_any_change(&self, now: Snapshot<'_>) -> Result<Vec<Transition>, InterpretError> {
        let mut evaluator = self.evaluator(now);
        evaluator.budget = MOST_TRIES;
        let transitions = self.transitions(self.clauses.everything(), &mut evaluator, now.time);
        if evaluator.budget == 0 { Err(InterpretError::TooLarge) } else { Ok(transitions) }
    }

    fn transitions(
        &self,
        touched: BTreeSet<(usize, Partial)>,
        evaluator: &mut Evaluator<'_>,
        time: f64,
    ) -> Vec<Transition> {
        let mut keys = BTreeSet::new();
        for (at, partial) in touched {
            let clause = &self.clauses.all[at];
            let invariant = match &clause.constraint {
                Constraint::AtEnd(_) => continue,
                Constraint::Always(condition) => Some(condition),
                _ => None,
            };
            keys.extend(
                evaluator.instances(&clause.variables, &partial, invariant).into_iter().map(|it| (at, it)),
            );
            if invariant.is_some() {
                keys.extend(self.stored(at, &[]).map(|(key, _)| key.clone()));
            }
        }
        let transition = |key: Key| {
            let clause = &self.clauses.all[key.0];
            let conditions = clause.constraint.conditions();
            let mut holds = |at: usize| evaluator.holds(conditions[at], &clause.variables, &key.1);
            let before = self.phase(&key);
            let (phase, breaks) = next(&clause.constraint, before, time, &mut holds);
            (breaks || phase != before).then(|| Transition { key, phase, broken_at: breaks.then_some(time) })
        };
        keys.into_iter().filter_map(transition).collect()
    }

    /// The instances of a clause that begin with these objects and are not idle.
    fn stored<'s>(
        &'s self,
        clause: usize,
        objects: &'s [Name],
    ) -> impl Iterator<Item = (&'s Key, &'s Phase)> {
        let from = self.phases.range((clause, objects.to_vec())..);
        from.take_while(move |(key, _)| key.0 == clause && key.1.starts_with(objects))
    }

    /// The breaches of hard constraints among the transitions.
    pub(super) fn breaches(&self, transitions: &[Transition]) -> Vec<Breach> {
        let broken = transitions.iter().filter(|it| it.broken_at.is_some() && self.is_hard(&it.key));
        broken.map(|it| self.breach(&it.key, it.broken_at)).collect()
    }

    /// Breaches that are excused change phases only.
    pub(super) fn commit(&mut self, transitions: Vec<Transition>, is_excused: bool) -> Vec<Breach> {
        let breaches = self.breaches(&transitions);
        for Transition { key, phase, broken_at } in transitions {
            self.violated.extend((broken_at.is_some() && !is_excused).then(|| key.clone()));
            self.set(key, phase);
        }
        breaches
    }

    /// Forgets the instances of objects that are gone.
    pub(super) fn forget_others(&mut self, interpreter: &Interpreter) {
        let exists = |key: &Key| key.1.iter().all(|object| interpreter.objects.contains_key(object));
        self.phases.retain(|key, _| exists(key));
        self.violated.retain(exists);
        self.alarms.retain(|(_, key)| exists(key));
    }

    fn is_hard(&self, key: &Key) -> bool {
        self.clauses.all[key.0].preference.is_none()
    }

    fn breach(&self, (clause, objects): &Key, time: Option<f64>) -> Breach {
        let clause = &self.clauses.all[*clause];
        let mut outer = values(&clause.variables, objects);
        let objects = outer.split_off(clause.outer);
        Breach {
            id: self.id.clone(),
            constraint: self.clauses.stated[clause.stated].bind(&outer),
            objects,
            time,
        }
    }

    /// All instances of the clauses with such a constraint.
    fn keys(&self, wanted: impl Fn(&Constraint) -> bool, now: Snapshot<'_>) -> Vec<Key> {
        let mut evaluator = Evaluator::new(now, false);
        let mut keys = Vec::new();
        for (at, clause) in
            self.clauses.all.iter().enumerate().filter(|(_, clause)| wanted(&clause.constraint))
        {
            let instances = evaluator.instances(&clause.variables, &vec![None; clause.variables.len()], None);
            keys.extend(instances.into_iter().map(|objects| (at, objects)));
        }
        keys
    }

    /// The instances that are not met if the states end here, beside those that have been broken.
    fn open(&self, now: Snapshot<'_>) -> BTreeSet<Key> {
        let waiting =
            self.phases.iter().filter(|(_, phase)| matches!(phase, Phase::Pending(_) | Phase::Unready));
        let mut open = BTreeSet::from_iter(waiting.map(|(key, _)| key.clone()));
        let mut evaluator = None;
        for (at, clause) in self.clauses.all.iter().enumerate() {
            if let Constraint::AtEnd(goal) = &clause.constraint {
                let evaluator = evaluator.get_or_insert_with(|| Evaluator::new(now, true));
                let missed =
                    evaluator.instances(&clause.variables, &vec![None; clause.variables.len()], Some(goal));
                open.extend(missed.into_iter().map(|objects| (at, objects)));
            }
        }
        open
    }

    pub(super) fn unmet(&self, now: Snapshot<'_>) -> Vec<Breach> {
        self.open(now).iter().filter(|key| self.is_hard(key)).map(|key| self.breach(key, None)).collect()
    }

    pub(super) fn violations(&self) -> impl Iterator<Item = Breach> {
        self.violated.iter().filter(|key| self.is_hard(key)).map(|key| self.breach(key, None))
    }

    /// What is left of a clause's instances that begin with these objects. An `always` and an `at end` stay quantified.
    fn tracked_of(&self, at: usize, first: &[Name], evaluator: &mut Evaluator<'_>) -> Vec<Tracked> {
        let clause = &self.clauses.all[at];
        if matches!(clause.constraint, Constraint::Always(_) | Constraint::AtEnd(_)) {
            let rest = &clause.variables[first.len()..];
            let quantified = |body: &Condition| match rest {
                [] => body.clone(),
                _ => Condition::Forall(rest.to_vec(), Box::new(body.clone())),
            };
            let constraint =
                clause.constraint.map(&mut { quantified }).bind(&values(&clause.variables, first));
            let phase = self.stored(at, first).next().map_or(Phase::Idle, |(_, phase)| *phase);
            return vec![Tracked { constraint, phase }];
        }
        let partial = Vec::from_iter((0..clause.variables.len()).map(|at| first.get(at).cloned()));
        let tracked = |objects: Vec<Name>| Tracked {
            constraint: clause.constraint.bind(&values(&clause.variables, &objects)),
            phase: self.phase(&(at, objects)),
        };
        evaluator.instances(&clause.variables, &partial, None).into_iter().map(tracked).collect()
    }

    /// What is left of the hard constraints.
    pub(crate) fn tracked(&self, now: Snapshot<'_>) -> Vec<Tracked> {
        let mut evaluator = Evaluator::new(now, false);
        let hard = (0..self.clauses.all.len()).filter(|&at| self.clauses.all[at].preference.is_none());
        hard.flat_map(|at| self.tracked_of(at, &[], &mut evaluator)).collect()
    }

    /// The preferences to which these instances belong: the position of each, and objects for its variables.
    fn preferences_of<'k>(&self, keys: impl IntoIterator<Item = &'k Key>) -> BTreeSet<Key> {
        let preference = |(clause, objects): &Key| {
            let at = self.clauses.all[*clause].preference?;
            Some((at, objects[..self.clauses.preferences[at].variables.len()].to_vec()))
        };
        keys.into_iter().filter_map(preference).collect()
    }

    pub(super) fn violated_preferences(&self, now: Snapshot<'_>) -> Vec<Name> {
        let violated = self.preferences_of(self.open(now).iter().chain(&self.violated));
        violated.into_iter().map(|(at, _)| self.clauses.preferences[at].name.clone()).collect()
    }

    pub(super) fn preferences(&self, now: Snapshot<'_>) -> Vec<Preference> {
        let (lost, open) = (self.preferences_of(&self.violated), self.preferences_of(&self.open(now)));
        let mut evaluator = Evaluator::new(now, false);
        let mut all = Vec::new();
        for (at, soft) in self.clauses.preferences.iter().enumerate() {
            for objects in evaluator.instances(&soft.variables, &vec![None; soft.variables.len()], None) {
                let parts =
                    soft.clauses.iter().flat_map(|&clause| self.tracked_of(clause, &objects, &mut evaluator));
                let parts = parts.collect();
                let formula = soft.formula.bind(&values(&soft.variables, &objects));
                let key = (at, objects);
                let is_lost = lost.contains(&key);
                let is_violated = is_lost || open.contains(&key);
                all.push(Preference { name: soft.name.clone(), formula, parts, is_lost, is_violated });
            }
        }
        all
    }
}

/// The most ways to give objects to variables that are nested in a condition.
fn combinations(condition: &Condition, count: &dyn Fn(&[TypedName]) -> usize) -> usize {
    match condition {
        Condition::And(parts) | Condition::Or(parts) => {
            parts.iter().map(|part| combinations(part, count)).max().unwrap_or(1)
        }
        Condition::Not(inner) => combinations(inner, count),
        Condition::Imply(left, right) => combinations(left, count).max(combinations(right, count)),
        Condition::Exists(own, inner) | Condition::Forall(own, inner) => {
            count(own).saturating_mul(combinations(inner, count))
        }
        _ => 1,
    }
}

fn values(variables: &[TypedName], objects: &[Name]) -> Vec<(Name, Name)> {
    variables.iter().map(|variable| variable.name.clone()).zip(objects.iter().cloned()).collect()
}
