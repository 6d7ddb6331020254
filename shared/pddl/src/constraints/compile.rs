//! Compiles constraints into hints for search: preconditions and facts, without new actions. It is the lifted form of
//! Bonassi et al., "On planning with qualitative state-trajectory constraints in PDDL3 by compiling them away", ICAPS 2021.
//!
//! Each start and end of a durative action is taken alone. A plan may need simultaneous happenings, so the hints can lose
//! plans of a temporal task, and they can admit plans that the monitors reject.

use std::collections::{BTreeMap, BTreeSet};

use super::derived::inlined;
use super::encoding::{Clock, Encoder, Encoding, Observation, Symbols, number};
use super::exclusion::{Exclusion, Use};
use super::regress::{Instances, Regression};
use super::{Constraint, Phase, Tracked};
use crate::ast::{
    Action, AssignOp, Atom, Condition, Domain, Effect, GroundAtom, Init, Signature, Term, TypedName,
};
use crate::durative::{Around, DurativeAction, Moment, TimedEffect};
use crate::formula::{FALSE, Objects, all, any, equal, normalised, not, reads, rename_apart};
use crate::name::Name;
use crate::timing::Timing;

/// A static predicate of one argument with up to so many facts is replaced by equalities.
const MOST_FOLDED: usize = 1024;

/// Which hints are wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hints {
    /// All, with each mutual exclusion as a place that steps reserve: to find a plan for a team.
    Reserving,
    /// All, to find a plan.
    All,
    /// Only those that lose no plan, to prove that there is none.
    Necessary,
}

/// The task that gets the hints.
pub struct Task<'a> {
    /// Gains preconditions, effects, predicates and functions.
    pub domain: &'a mut Domain,
    /// Its durative actions and timed literals.
    pub timing: &'a mut Timing,
    /// The objects beside the domain's constants.
    pub objects: &'a [TypedName],
    /// The state that plans start from.
    pub facts: &'a BTreeSet<GroundAtom>,
    /// Its time.
    pub clock: Clock,
}

/// What the hints add to the problem.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Compiled {
    /// More of the initial state.
    pub init: Vec<Init>,
    /// More goals.
    pub goals: Vec<Condition>,
    /// Whether a plan that keeps the constraints may be none of the compiled task. Then its failure proves nothing.
    pub loses_plans: bool,
    /// Whether a mutual exclusion has become a reservation.
    pub reserves: bool,
    /// Each new predicate, with its constraint.
    origins: Vec<(Name, Constraint)>,
    /// Each new function, with what it counts.
    counters: Vec<(Name, String)>,
}

impl Compiled {
    /// A text about the compiled task, with constraints in the place of their facts.
    pub fn in_users_terms(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for (name, constraint) in &self.origins {
            if text.contains(name.as_str()) {
                text = text.replace(&format!("({name})"), &constraint.to_string());
            }
        }
        for (name, meaning) in &self.counters {
            text = text.replace(name.as_str(), meaning);
        }
        text
    }
}

/// Changes a checked task so that search prefers plans that keep the constraints from their present phases on.
pub fn compile(constraints: &[Tracked], hints: Hints, task: Task<'_>) -> Compiled {
    if constraints.is_empty() {
        return Compiled::default();
    }
    let objects = Objects::new(&task.domain.types, task.domain.constants.iter().chain(task.objects));
    let (domain, timing) = (task.domain.clone(), task.timing.clone());
    let mut compiler = Compiler::new(&domain, &timing, &objects, &task);
    for tracked in constraints {
        if hints != Hints::Reserving || compiler.reserve(tracked, &objects, task.facts).is_none() {
            compiler.add(tracked, hints);
        }
    }
    compiler.finish(task.domain, task.timing)
}

/// An instantaneous action, or the start or end of a durative one, with what the hints add to it.
struct Happening<'a> {
    action: &'a Action,
    at: Moment,
    effect: Effect,
    regression: Regression<'a>,
    required: Vec<Condition>,
    updates: Vec<(Condition, Effect)>,
}

struct Compiler<'a> {
    domain: &'a Domain,
    happenings: Vec<Happening<'a>>,
    clock: Clock,
    symbols: Symbols,
    /// What changes at other times than these happenings, or in a way that they do not show.
    external: BTreeSet<&'a Name>,
    changing: BTreeSet<&'a Name>,
    /// The objects of static predicates of one argument.
    statics: BTreeMap<Name, Vec<Name>>,
    /// For each durative action, the invariants that its continuous effects must keep.
    over_all: BTreeMap<&'a Name, Vec<Condition>>,
    timing: &'a Timing,
    renamed: usize,
    compiled: Compiled,
}

impl<'a> Compiler<'a> {
    fn new(domain: &'a Domain, timing: &'a Timing, objects: &'a Objects, task: &Task<'_>) -> Self {
        let mut happenings = Vec::new();
        let mut external: BTreeSet<&Name> = timing.literals.iter().map(|it| &it.atom.predicate).collect();
        let mut changing: BTreeSet<&Name> = domain.axioms.iter().map(|axiom| &axiom.head.name).collect();
        for action in &domain.actions {
            let durative = timing.durative.iter().find(|durative| durative.name == action.name);
            let effects = match durative {
                Some(durative) => [Moment::Start, Moment::End].map(|at| (at, effect_at(durative, at))).into(),
                None => vec![(Moment::Start, action.effect.clone())],
            };
            for (at, effect) in effects {
                let regression = Regression::new(&effect, "a", Some((objects, &action.params)));
                happenings.push(Happening {
                    action,
                    at,
                    effect,
                    regression,
                    required: Vec::new(),
                    updates: Vec::new(),
                });
            }
            changing.extend(written(&action.effect));
            for timed in durative.iter().flat_map(|durative| &durative.effects) {
                changing.extend(written(&timed.effect));
                let looks_back = |around: &Around| matches!(around, Around::When(at, _) if *at != timed.at);
                if timed.continuous().is_some() || timed.around.iter().any(looks_back) {
                    external.extend(written(&timed.effect));
                }
            }
        }
        changing.extend(&external);
        let is_static = |name: &Name| !changing.contains(name) && !timing.is_empty();
        let unary = domain.predicates.iter().filter(|it| it.params.len() == 1 && is_static(&it.name));
        let mut statics: BTreeMap<Name, Vec<Name>> = unary.map(|it| (it.name.clone(), Vec::new())).collect();
        for fact in task.facts {
            if let Some(objects) = statics.get_mut(&fact.predicate) {
                objects.extend(fact.args.iter().cloned());
            }
        }
        statics.retain(|_, objects| objects.len() <= MOST_FOLDED);
        Compiler {
            domain,
            happenings,
            clock: task.clock,
            symbols: Symbols::new(domain),
            external,
            changing,
            statics,
            over_all: BTreeMap::new(),
            timing,
            renamed: 0,
            compiled: Compiled::default(),
        }
    }

    /// Encodes a mutual exclusion by a fact for each free place. `None` for any other constraint.
    fn reserve(&mut self, tracked: &Tracked, objects: &Objects, facts: &BTreeSet<GroundAtom>) -> Option<()> {
        let Tracked { constraint: Constraint::Always(invariant), phase: Phase::Idle } = tracked else {
            return None;
        };
        let invariant = inlined(&rename_apart(invariant, &mut self.renamed), self.domain, &mut self.renamed)?;
        let exclusion = Exclusion::of(&invariant, &self.changing)?;
        if symbols(&invariant).any(|name| self.external.contains(name)) {
            return None;
        }
        let mut uses = Vec::new();
        for own in self.happenings.chunk_by(|a, b| std::ptr::eq(a.action, b.action)) {
            uses.push(exclusion.uses(
                own[0].action,
                &Vec::from_iter(own.iter().map(|it| &it.effect)),
                objects,
            )?);
        }
        let free = exclusion.free_places(objects, facts)?;
        let predicate = self.symbols.predicate("free", &exclusion.watched(), exclusion.arity(), free);
        for (own, uses) in self.happenings.chunk_by_mut(|a, b| std::ptr::eq(a.action, b.action)).zip(uses) {
            for (at, uses) in uses.into_iter().enumerate() {
                for Use { place, test, is_taken } in uses {
                    let fact = Atom { predicate: predicate.clone(), args: place };
                    if is_taken {
                        own[0].required.push(any([not(test.clone()), Condition::Atom(fact.clone())]));
                        own[0].updates.push((test, Effect::Delete(fact)));
                    } else {
                        own[at].updates.push((test, Effect::Add(fact)));
                    }
                }
            }
        }
        self.compiled.origins.push((predicate, tracked.constraint.clone()));
        self.compiled.reserves = true;
        self.compiled.loses_plans = true;
        Some(())
    }

    fn add(&mut self, tracked: &Tracked, hints: Hints) {
        match &tracked.constraint {
            _ if tracked.phase == Phase::Met => return,
            Constraint::AtEnd(goal) => return self.compiled.goals.push(goal.clone()),
            _ => {}
        }
        let mut is_basic = true;
        let constraint = tracked.constraint.map(&mut |condition| {
            let condition = rename_apart(condition, &mut self.renamed);
            let basic = inlined(&condition, self.domain, &mut self.renamed);
            is_basic &= basic.is_some();
            self.folded(&basic.unwrap_or(condition))
        });
        let watched = Condition::And(constraint.conditions().into_iter().cloned().collect());
        let is_external = symbols(&watched).any(|name| self.external.contains(name));
        let is_regressible =
            is_basic && self.happenings.iter().all(|it| it.regression.after(&watched).is_some());
        let is_visible = is_regressible && !is_external;
        if matches!(self.clock, Clock::Time(_)) && !(is_visible && self.ignores_simultaneity(&constraint)) {
            if hints == Hints::Necessary {
                return;
            }
            self.compiled.loses_plans = true;
        }
        let counts = matches!(self.clock, Clock::Steps(_))
            && matches!(
                constraint,
                Constraint::AlwaysWithin(..) | Constraint::HoldDuring(..) | Constraint::HoldAfter(..)
            );
        let observation = if is_visible && !counts { Observation::After } else { Observation::Before };
        // The state that a plan starts from would fail the test.
        if observation == Observation::Before && tracked.phase == Phase::Broken && !counts {
            return;
        }
        let mut encoder = Encoder { symbols: &mut self.symbols, clock: self.clock, observation };
        let Some(encoding) = encoder.encode(&constraint, tracked.phase) else { return };
        let new = &self.symbols.predicates[self.compiled.origins.len()..];
        self.compiled.origins.extend(new.iter().map(|it| (it.name.clone(), tracked.constraint.clone())));
        for Signature { name, .. } in &self.symbols.functions[self.compiled.counters.len()..] {
            let meaning = match &self.symbols.steps {
                Some(steps) if steps.function == *name => "the number of steps".to_owned(),
                _ => format!("the number of steps spent waiting for {}", tracked.constraint),
            };
            self.compiled.counters.push((name.clone(), meaning));
        }
        let is_invariant = matches!(constraint, Constraint::Always(_));
        if observation == Observation::After || is_invariant && is_regressible {
            let instances =
                if tracked.phase == Phase::Broken { Instances::SomeFail } else { Instances::AllHold };
            self.observe_after(&encoding, instances);
        }
        if observation == Observation::Before {
            let by_all = encoding.counts || !is_basic || is_external && !is_invariant;
            self.observe_before(&encoding, (!by_all).then_some(&watched));
            self.compiled.goals.push(encoding.required.clone());
        }
        if is_invariant && is_external {
            self.protect_during(&watched);
        }
        self.compiled.goals.push(encoding.accepted);
    }

    /// Schedules order steps by all that their conditions mention, so what static facts rule out must not be mentioned.
    fn folded(&self, condition: &Condition) -> Condition {
        normalised(&condition.map_leaves(true, &|leaf, _| match leaf {
            Condition::Atom(atom) if self.statics.contains_key(&atom.predicate) => {
                let objects = self.statics[&atom.predicate].iter().cloned().map(Term::Constant);
                any(objects.map(|object| all(atom.args.iter().map(|arg| equal(arg, &object)))))
            }
            _ => leaf.clone(),
        }))
    }

    /// Whether a plan that keeps the constraint keeps its encoding too, with simultaneous happenings taken in any order.
    fn ignores_simultaneity(&self, constraint: &Constraint) -> bool {
        let is_safe = |condition: &Condition| self.is_broken_by_single_facts(condition);
        let negated = |condition: &Condition| normalised(&not(condition.clone()));
        match constraint {
            Constraint::AtEnd(_) | Constraint::Sometime(_) => true,
            Constraint::Always(condition) => is_safe(condition),
            Constraint::SometimeBefore(condition, _) => is_safe(&negated(condition)),
            Constraint::AtMostOnce(condition) => is_safe(condition) && is_safe(&negated(condition)),
            Constraint::Within(_, condition) => is_safe(&negated(condition)),
            _ => false,
        }
    }

    /// Whether no happening can make up for another that makes the condition false: no two may write one fact.
    fn is_broken_by_single_facts(&self, condition: &Condition) -> bool {
        let changes = |part: &&Condition| symbols(part).any(|name| self.changing.contains(name));
        match condition {
            _ if !changes(&condition) => true,
            Condition::And(parts) => parts.iter().all(|part| self.is_broken_by_single_facts(part)),
            Condition::Or(parts) => {
                parts.iter().filter(changes).count() == 1
                    && parts.iter().all(|it| self.is_broken_by_single_facts(it))
            }
            Condition::Forall(_, inner) | Condition::Not(inner) => self.is_broken_by_single_facts(inner),
            other => matches!(other, Condition::Atom(_)),
        }
    }

    fn observe_after(&mut self, encoding: &Encoding, instances: Instances) {
        for happening in &mut self.happenings {
            happening.required.extend(happening.regression.preserves(&encoding.required, instances));
            for (condition, effect) in &encoding.updates {
                let stays_false = happening.regression.preserves(&not(condition.clone()), Instances::AllHold);
                happening.updates.extend(stays_false.map(|it| (not(it), effect.clone())));
            }
        }
    }

    /// With `watched`, only the happenings that change it look.
    fn observe_before(&mut self, encoding: &Encoding, watched: Option<&Condition>) {
        for happening in &mut self.happenings {
            let looks = watched.map_or(Condition::TRUE, |watched| happening.regression.touches(watched));
            happening.required.push(any([not(looks.clone()), encoding.required.clone()]));
            for (condition, effect) in &encoding.updates {
                happening.updates.push((all([looks.clone(), condition.clone()]), effect.clone()));
            }
        }
    }

    fn protect_during(&mut self, invariant: &Condition) {
        for action in &self.timing.durative {
            let continuous = action.effects.iter().filter(|timed| timed.continuous().is_some());
            let effect = Effect::And(continuous.map(wrapped).collect());
            let touches = Regression::new(&effect, "a", None).touches(invariant);
            self.over_all.entry(&action.name).or_default().push(any([not(touches), invariant.clone()]));
        }
    }

    fn finish(mut self, domain: &mut Domain, timing: &mut Timing) -> Compiled {
        for happening in &mut self.happenings {
            happening.required.retain(|condition| *condition != Condition::TRUE);
            happening.updates.retain(|(condition, _)| *condition != FALSE);
            let count = self
                .symbols
                .steps
                .clone()
                .map(|steps| Effect::Assign(AssignOp::Increase, steps, number(1.0)));
            happening.updates.extend(count.map(|count| (Condition::TRUE, count)));
        }
        let of_actions = self.happenings.chunk_by(|a, b| std::ptr::eq(a.action, b.action));
        for (flat, happenings) in domain.actions.iter_mut().zip(of_actions) {
            let durative = timing.durative.iter_mut().find(|durative| durative.name == flat.name);
            match (durative, happenings) {
                (Some(durative), [start, end]) => {
                    let invariants = all(self.over_all.remove(&flat.name).unwrap_or_default());
                    extend_durative(durative, [start, end], invariants);
                    extend_flat(flat, start, end);
                }
                _ => happenings
                    .iter()
                    .for_each(|only| extend(flat, only.required.clone(), only.updates.clone())),
            }
        }
        domain.predicates.extend(self.symbols.predicates);
        domain.functions.extend(self.symbols.functions);
        timing.literals.extend(self.symbols.literals);
        self.compiled.goals.retain(|goal| *goal != Condition::TRUE);
        Compiled { init: self.symbols.init, ..self.compiled }
    }
}

fn conditional((condition, effect): (Condition, Effect)) -> Effect {
    if condition == Condition::TRUE { effect } else { Effect::When(condition, Box::new(effect)) }
}

fn extend(action: &mut Action, required: Vec<Condition>, updates: Vec<(Condition, Effect)>) {
    if !required.is_empty() {
        action.precondition =
            Condition::And(std::iter::once(action.precondition.clone()).chain(required).collect());
    }
    if !updates.is_empty() {
        let own = action.effect.conjuncts().into_iter().cloned();
        action.effect = Effect::And(own.chain(updates.into_iter().map(conditional)).collect());
    }
}

fn extend_durative(action: &mut DurativeAction, happenings: [&Happening<'_>; 2], invariants: Condition) {
    action.over_all = all([action.over_all.clone(), invariants]);
    for Happening { at, required, updates, .. } in happenings {
        let condition = if *at == Moment::Start { &mut action.at_start } else { &mut action.at_end };
        *condition = all([condition.clone(), all(required.clone())]);
        for (when, effect) in updates.iter().cloned() {
            let around = Vec::from_iter((when != Condition::TRUE).then_some(Around::When(*at, when)));
            action.effects.push(TimedEffect { at: *at, around, effect });
        }
    }
}

/// The step that stands for a durative action gets what its end adds in terms of the state before its start.
fn extend_flat(action: &mut Action, start: &Happening<'_>, end: &Happening<'_>) {
    let begun = start.updates.iter().cloned().map(conditional).chain([start.effect.clone()]);
    let begun = Regression::new(&Effect::And(begun.collect()), "b", None);
    let before = |condition: &Condition| {
        begun.after(condition).map_or_else(|| condition.clone(), |it| normalised(&it))
    };
    let required = start.required.iter().cloned().chain(end.required.iter().map(before));
    let later = Vec::from_iter(end.updates.iter().map(|(when, effect)| (before(when), effect.clone())));
    let ended = Regression::new(&Effect::And(later.iter().cloned().map(conditional).collect()), "c", None);
    // In one step an add would win over the later delete.
    let earlier = start.updates.iter().map(|(when, effect)| match effect {
        Effect::Add(fact) => (all([when.clone(), not(ended.sets(fact, false))]), effect.clone()),
        _ => (when.clone(), effect.clone()),
    });
    extend(action, required.collect(), earlier.chain(later).collect());
}

fn symbols(condition: &Condition) -> impl Iterator<Item = &Name> {
    condition.leaves().into_iter().flat_map(reads).map(|(name, _)| name)
}

fn written(effect: &Effect) -> impl Iterator<Item = &Name> {
    effect.leaves().into_iter().filter_map(|leaf| match leaf {
        Effect::Add(atom) | Effect::Delete(atom) => Some(&atom.predicate),
        Effect::Assign(_, term, _) => Some(&term.function),
        _ => None,
    })
}

fn wrapped(timed: &TimedEffect) -> Effect {
    timed.around.iter().rev().fold(timed.effect.clone(), |inner, around| around.wrap(inner))
}

/// The discrete effects of a start or end.
fn effect_at(action: &DurativeAction, at: Moment) -> Effect {
    let planned = action.with_planned_duration();
    let effects = action.effects.iter().zip(&planned.effects);
    let discrete = effects.filter(|(written, _)| written.at == at && written.continuous().is_none());
    Effect::And(discrete.map(|(_, timed)| wrapped(timed)).collect())
}
