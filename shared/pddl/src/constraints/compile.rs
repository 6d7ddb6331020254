//! Compiles constraints into preconditions and monitor facts, without new actions: the lifted form of Bonassi et al.,
//! "On planning with qualitative state-trajectory constraints in PDDL3 by compiling them away", ICAPS 2021.
//!
//! The start and the end of a durative action are treated as two actions.

use std::collections::{BTreeMap, BTreeSet};

use super::preferences::{Preference, Preferences};
use super::regress::{affects, preserves, regress, symbols};
use super::{Constraint, Formula};
use crate::ast::{
    AssignOp, Atom, Comparison, Condition, Decimal, Domain, Effect, FunctionTerm, GroundAtom, Init, Metric,
    NumericExpr, Signature, Term, TypedName,
};
use crate::durative::{Around, DurativeAction, Moment, TimedEffect};
use crate::formula::{Objects, State, all, any, not, substitute};
use crate::name::Name;
use crate::timing::{TimedLiteral, Timing};

/// Constraints after `forall` is written out, and leaves of one condition.
const MOST_CONSTRAINTS: usize = 4096;
const MOST_LEAVES: usize = 1 << 20;
/// Counts the actions of a task without time.
const STEPS: &str = "steps-taken";
/// A timed literal conflicts with a condition at the same time, so a deadline's comes this much later.
const GRACE: f64 = 0.002;

/// The parts of a task that compilation changes.
pub struct Task<'a> {
    /// Gains preconditions, effects, predicates and constants.
    pub domain: &'a mut Domain,
    /// Its durative actions and timed literals.
    pub timing: &'a mut Timing,
    /// The problem's objects.
    pub objects: &'a [TypedName],
    /// Gains the monitors' initial values.
    pub init: &'a mut Vec<Init>,
    /// Gains the monitors of hard constraints.
    pub goal: &'a mut Condition,
    /// Becomes the metric of a plan that keeps no preference.
    pub metric: &'a mut Option<Metric>,
    /// An action that happens to the team and is no part of a plan.
    pub exempt: Option<&'a Name>,
}

/// What is left of the constraints beside the task.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Compiled {
    /// The hard constraints, which every plan of the task now keeps.
    pub constraints: Vec<Constraint>,
    /// What they have added to the goal.
    pub at_end: Vec<Condition>,
    /// The soft ones.
    pub preferences: Preferences,
}

impl Compiled {
    /// Another goal for the task, with what the hard constraints require at the end.
    pub fn required_with(&self, goal: Condition) -> Condition {
        let missing =
            Vec::from_iter(self.at_end.iter().filter(|part| !goal.conjuncts().contains(part)).cloned());
        if missing.is_empty() { goal } else { all([goal, all(missing)]) }
    }
}

/// Changes a checked task so that its plans are those that keep the hard constraints. An error says what is not
/// supported.
pub fn compile(formulas: &[Formula], task: Task<'_>) -> Result<Compiled, String> {
    if formulas.is_empty() {
        return Ok(Compiled::default());
    }
    let mut compiler = Compiler::new(task);
    let mut compiled = Compiled::default();
    compiled.preferences.metric.clone_from(compiler.task.metric);
    compiled.preferences.check(&formulas.iter().flat_map(preference_names).collect::<Vec<_>>())?;
    let mut stated = Vec::new();
    formulas.iter().try_for_each(|formula| write_out(formula, &compiler.objects, &mut stated))?;
    for Stated { preference, parts } in stated {
        let mut at_end = Vec::new();
        for part in &parts {
            compiler.adopt_objects(part);
            let monitored = compiler.monitor(part, preference.is_none());
            at_end.push(monitored.map_err(|why| format!("{part} is not supported here: {why}"))?);
        }
        if let Some(name) = preference {
            let text = Vec::from_iter(parts.iter().map(Constraint::in_words)).join(" and ");
            compiled.preferences.all.push(Preference { name, kept: all(at_end), text });
        } else {
            compiled.at_end.extend(all(at_end).conjuncts().into_iter().cloned());
            compiled.constraints.extend(parts);
        }
    }
    let Task { domain, timing, goal, metric, .. } = compiler.task;
    *goal = compiled.required_with(goal.clone());
    for action in &mut domain.actions {
        if let Some(durative) = timing.durative.iter().find(|durative| durative.name == action.name) {
            *action = durative.flat();
        }
    }
    *metric = compiled.preferences.metric(&|_| false);
    Ok(compiled)
}

/// A hard constraint or one preference, without free variables.
struct Stated {
    preference: Option<Name>,
    parts: Vec<Constraint>,
}

fn preference_names(formula: &Formula) -> Vec<&Name> {
    match formula {
        Formula::Is(_) => Vec::new(),
        Formula::And(parts) => parts.iter().flat_map(preference_names).collect(),
        Formula::Forall(_, inner) => preference_names(inner),
        Formula::Preference(name, _) => vec![name],
    }
}

fn write_out(formula: &Formula, objects: &Objects, found: &mut Vec<Stated>) -> Result<(), String> {
    let mut inner = Vec::new();
    match formula {
        Formula::Is(constraint) => found.push(Stated { preference: None, parts: vec![constraint.clone()] }),
        Formula::And(parts) => parts.iter().try_for_each(|part| write_out(part, objects, found))?,
        Formula::Preference(name, body) => {
            write_out(body, objects, &mut inner)?;
            let parts = inner.into_iter().flat_map(|stated| stated.parts).collect();
            found.push(Stated { preference: Some(name.clone()), parts });
        }
        Formula::Forall(variables, body) => {
            write_out(body, objects, &mut inner)?;
            if count(&inner).saturating_mul(objects.combinations(variables)) > MOST_CONSTRAINTS {
                return Err(too_many());
            }
            for variable in variables {
                let bound = |stated: &Stated, object: &Name| Stated {
                    preference: stated.preference.clone(),
                    parts: stated
                        .parts
                        .iter()
                        .map(|c| c.map(&|c| substitute(c, &variable.name, object)))
                        .collect(),
                };
                let each = |object| inner.iter().map(move |stated| bound(stated, object));
                inner = objects.values(variable).flat_map(each).collect();
            }
            found.extend(inner);
        }
    }
    if found.len() > MOST_CONSTRAINTS { Err(too_many()) } else { Ok(()) }
}

fn count(stated: &[Stated]) -> usize {
    stated.iter().map(|one| one.parts.len()).sum()
}

fn too_many() -> String {
    format!("there are more than {MOST_CONSTRAINTS} constraints: move `forall` inside `always` or `at end`")
}

/// What a constraint adds to one action, or to one end of a durative action.
struct Addition {
    required: Condition,
    /// Monitors with the condition under which they get a value.
    updates: Vec<(Condition, Effect)>,
}

impl Addition {
    fn new(required: Condition, updates: Vec<(Condition, Effect)>) -> Self {
        Addition { required, updates }
    }
}

struct Compiler<'a> {
    task: Task<'a>,
    objects: Objects,
    facts: BTreeSet<GroundAtom>,
    values: BTreeMap<GroundAtom, f64>,
    monitors: usize,
}

impl<'a> Compiler<'a> {
    fn new(task: Task<'a>) -> Self {
        let objects = Objects::new(&task.domain.types, task.domain.constants.iter().chain(task.objects));
        let (mut facts, mut values) = (BTreeSet::new(), BTreeMap::new());
        for item in task.init.iter() {
            match item {
                Init::Fact(fact) => drop(facts.insert(fact.clone())),
                Init::Value(term, value) => drop(values.insert(term.clone(), value.value())),
            }
        }
        Compiler { task, objects, facts, values, monitors: 0 }
    }

    fn initially(&self, condition: &Condition) -> bool {
        State { objects: &self.objects, facts: &self.facts, values: &self.values }.holds(condition)
    }

    /// The objects that actions will name become constants, because a robot checks its domain by itself.
    fn adopt_objects(&mut self, constraint: &Constraint) {
        let conditions =
            constraint.conditions().into_iter().filter(|_| !matches!(constraint, Constraint::AtEnd(_)));
        for term in conditions.flat_map(Condition::leaves).flat_map(terms) {
            let constants = &mut self.task.domain.constants;
            let object = self
                .task
                .objects
                .iter()
                .find(|object| matches!(term, Term::Constant(name) if *name == object.name));
            let new = object.filter(|object| constants.iter().all(|known| known.name != object.name));
            constants.extend(new.map(|object| TypedName { private_to: None, ..object.clone() }));
        }
    }

    /// A new fact, named after its role and what it watches.
    fn fact(&mut self, role: &str, watched: &Condition, initially: bool) -> Atom {
        const WORDS: usize = 6;
        self.monitors += 1;
        let text = watched.to_string();
        let words = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
        let words = Vec::from_iter(words.take(WORDS)).join("-");
        let name = Name::new(format!("{role}-{}--{words}", self.monitors));
        self.task.domain.predicates.push(Signature {
            name: name.clone(),
            params: Vec::new(),
            private_to: None,
        });
        let fact = GroundAtom { predicate: name.clone(), args: Vec::new() };
        self.task.init.extend(initially.then_some(Init::Fact(fact)));
        Atom { predicate: name, args: Vec::new() }
    }

    /// A fact that holds once `condition` has held.
    fn seen(&mut self, role: &str, condition: &Condition, when: &Condition) -> Result<Condition, String> {
        let seen = self.fact(role, condition, self.initially(condition));
        self.extend(&[condition], &|effect| {
            let reached = all([not(stays_false(condition, effect)?), when.clone()]);
            Ok(Addition::new(Condition::TRUE, vec![(reached, Effect::Add(seen.clone()))]))
        })?;
        Ok(Condition::Atom(seen))
    }

    /// A condition that holds in a state up to this time, and in the state before an action that ends by then.
    fn in_time(&mut self, time: f64, watched: &Condition) -> Condition {
        if !self.task.timing.is_empty() {
            let open = self.fact("in-time", watched, true);
            let atom = GroundAtom { predicate: open.predicate.clone(), args: Vec::new() };
            self.task.timing.literals.push(TimedLiteral { time: time + GRACE, atom, holds: false });
            return Condition::Atom(open);
        }
        let number = |value: f64| NumericExpr::Number(Decimal(value.to_string()));
        let steps = FunctionTerm { function: Name::new(STEPS), args: Vec::new() };
        let Task { domain, init, .. } = &mut self.task;
        if domain.functions.iter().all(|function| function.name != STEPS) {
            domain.functions.push(Signature { name: Name::new(STEPS), params: Vec::new(), private_to: None });
            let term = GroundAtom { predicate: Name::new(STEPS), args: Vec::new() };
            init.push(Init::Value(term, Decimal("0".into())));
            for action in &mut domain.actions {
                let count = Effect::Assign(AssignOp::Increase, steps.clone(), number(1.0));
                action.effect = Effect::And(vec![action.effect.clone(), count]);
            }
        }
        Condition::Compare(Comparison::LessEqual, NumericExpr::Function(steps), number(time - 1.0))
    }

    /// Makes the actions enforce a hard constraint, or track a soft one. Returns what must hold at the end.
    fn monitor(&mut self, constraint: &Constraint, hard: bool) -> Result<Condition, String> {
        if !matches!(constraint, Constraint::AtEnd(_)) {
            constraint.conditions().into_iter().try_for_each(|condition| self.check(condition))?;
        }
        match constraint {
            Constraint::AtEnd(condition) => Ok(condition.clone()),
            Constraint::Sometime(condition) => self.seen("sometime", condition, &Condition::TRUE),
            Constraint::Always(condition) => {
                let holds = self.initially(condition);
                self.safety("always", condition, holds, hard, &|effect| preserves(condition, effect))
            }
            Constraint::Within(time, condition) => {
                let in_time = self.in_time(*time, condition);
                if !hard {
                    return self.seen("within", condition, &in_time);
                }
                // As a precondition, the deadline is one that schedulers plan for.
                let seen = self.seen("within", condition, &Condition::TRUE)?;
                self.safety("within", condition, true, hard, &|effect| {
                    Ok(any([stays_false(condition, effect)?, seen.clone(), in_time.clone()]))
                })?;
                Ok(seen)
            }
            Constraint::AtMostOnce(condition) => {
                let seen = self.seen("seen", condition, &Condition::TRUE)?;
                self.safety("at-most-once", condition, true, hard, &|effect| {
                    Ok(any([stays_false(condition, effect)?, not(seen.clone()), condition.clone()]))
                })
            }
            Constraint::SometimeBefore(later, earlier) => {
                let seen = self.seen("seen", earlier, &Condition::TRUE)?;
                let holds = !self.initially(later);
                // Until `earlier` has been seen, `later` is false, and has to stay so.
                self.safety("sometime-before", later, holds, hard, &|effect| {
                    Ok(any([stays_false(later, effect)?, seen.clone()]))
                })
            }
            Constraint::SometimeAfter(trigger, answer) => {
                let holds = self.initially(answer) || !self.initially(trigger);
                let answered = self.fact("sometime-after", trigger, holds);
                self.extend(&[trigger, answer], &|effect| {
                    let (trigger, answer) = (regress(trigger, effect)?, regress(answer, effect)?);
                    let opened = (all([trigger, not(answer.clone())]), Effect::Delete(answered.clone()));
                    Ok(Addition::new(Condition::TRUE, vec![(answer, Effect::Add(answered.clone())), opened]))
                })?;
                Ok(Condition::Atom(answered))
            }
        }
    }

    /// A constraint that an action breaks for good unless `allowed` holds before it.
    fn safety(
        &mut self,
        role: &str,
        watched: &Condition,
        initially: bool,
        hard: bool,
        allowed: &dyn Fn(&Effect) -> Result<Condition, String>,
    ) -> Result<Condition, String> {
        if hard && initially {
            self.extend(&[watched], &|effect| Ok(Addition::new(allowed(effect)?, Vec::new())))?;
            return Ok(Condition::TRUE);
        }
        let kept = self.fact(role, watched, initially);
        self.extend(&[watched], &|effect| {
            Ok(Addition::new(Condition::TRUE, vec![(not(allowed(effect)?), Effect::Delete(kept.clone()))]))
        })?;
        Ok(Condition::Atom(kept))
    }

    /// Refuses a condition that something other than the start or end of an action can change.
    fn check(&self, condition: &Condition) -> Result<(), String> {
        if self.objects.size(condition) > MOST_LEAVES {
            return Err(format!("its quantifiers make more than {MOST_LEAVES} facts"));
        }
        let Task { domain, timing, .. } = &self.task;
        for name in condition.leaves().into_iter().flat_map(symbols) {
            if domain.axioms.iter().any(|axiom| axiom.head.name == *name) {
                return Err(format!("`{name}` is derived; write its definition instead"));
            }
            if timing.literals.iter().any(|literal| literal.atom.predicate == *name) {
                return Err(format!("a timed literal changes `{name}`; make it a condition of the actions"));
            }
        }
        let spans = |timed: &TimedEffect| {
            let looks_back = |around: &Around| matches!(around, Around::When(at, _) if *at != timed.at);
            timed.continuous().is_some() || timed.around.iter().any(looks_back)
        };
        let has_span = |action: &&DurativeAction| {
            action.effects.iter().any(|timed| spans(timed) && affects(&timed.effect, condition))
        };
        match timing.durative.iter().find(has_span) {
            Some(action) => Err(format!(
                "`{}` changes it continuously, or under a condition at its other end; make it a condition of the action",
                action.name
            )),
            None => Ok(()),
        }
    }

    /// Extends each action that may change one of the watched conditions.
    fn extend(
        &mut self,
        watched: &[&Condition],
        addition: &dyn Fn(&Effect) -> Result<Addition, String>,
    ) -> Result<(), String> {
        let matters = |effect: &Effect| watched.iter().any(|condition| affects(effect, condition));
        let possible = |(condition, _): &(Condition, Effect)| *condition != any([]);
        let Task { domain, timing, exempt, .. } = &mut self.task;
        for action in domain.actions.iter_mut().filter(|action| Some(&action.name) != *exempt) {
            if timing.durative.iter().any(|durative| durative.name == action.name) || !matters(&action.effect)
            {
                continue;
            }
            let Addition { required, updates } = addition(&action.effect)?;
            action.precondition = all([action.precondition.clone(), required]);
            let updates = updates.into_iter().filter(possible);
            let updates = updates.map(|(condition, effect)| Effect::When(condition, Box::new(effect)));
            action.effect =
                Effect::And(action.effect.conjuncts().into_iter().cloned().chain(updates).collect());
        }
        for action in timing.durative.iter_mut().filter(|action| Some(&action.name) != *exempt) {
            for at in [Moment::Start, Moment::End] {
                let effect = effect_at(&action.with_planned_duration(), at);
                if !matters(&effect) {
                    continue;
                }
                let Addition { required, updates } = addition(&effect)?;
                let condition = if at == Moment::Start { &mut action.at_start } else { &mut action.at_end };
                *condition = all([condition.clone(), required]);
                let timed = |(when, effect)| TimedEffect { at, around: vec![Around::When(at, when)], effect };
                action.effects.extend(updates.into_iter().filter(possible).map(timed));
            }
        }
        Ok(())
    }
}

/// When an effect leaves a false condition false. Unlike its regression this does not read the condition's own facts,
/// so steps about other objects stay independent.
fn stays_false(condition: &Condition, effect: &Effect) -> Result<Condition, String> {
    preserves(&not(condition.clone()), effect)
}

fn terms(leaf: &Condition) -> Vec<&Term> {
    match leaf {
        Condition::Atom(atom) => atom.args.iter().collect(),
        Condition::Equal(left, right) => vec![left, right],
        Condition::Compare(_, left, right) => {
            left.functions().into_iter().chain(right.functions()).flat_map(|term| &term.args).collect()
        }
        _ => Vec::new(),
    }
}

fn effect_at(action: &DurativeAction, at: Moment) -> Effect {
    let wrapped = |timed: &TimedEffect| {
        timed.around.iter().rev().fold(timed.effect.clone(), |inner, around| around.wrap(inner))
    };
    Effect::And(action.effects.iter().filter(|timed| timed.at == at).map(wrapped).collect())
}
