//! A constraint's automaton in plain PDDL: facts for its phase, and conditions on one state that say when they change.

use std::collections::BTreeSet;

use super::{Constraint, Phase};
use crate::ast::{
    AssignOp, Atom, Comparison, Condition, Decimal, Domain, Effect, FunctionTerm, GroundAtom, Init,
    NumericExpr, Signature, TypedName,
};
use crate::formula::{FALSE, all, any, not};
use crate::name::Name;
use crate::timing::TimedLiteral;

/// The least time between a happening and a timed literal that it reads.
const TICK: f64 = 0.001;

/// What the times in constraints mean, and the present one.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Clock {
    /// The number of actions so far, in a task without durative actions and timed literals.
    Steps(f64),
    /// The time of a temporal task.
    Time(f64),
}

/// When an action looks at a constraint.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Observation {
    /// It looks at the state that it leads to, by regression.
    After,
    /// It looks at the state that it starts from, and the goal at the last one. That suits any condition, but orders more
    /// steps, and search sees a mistake one step later.
    Before,
}

/// See the module. Looking at a state twice changes nothing, unless [`Encoding::counts`] is set.
pub(super) struct Encoding {
    /// Holds in every state.
    pub required: Condition,
    /// What a state in which the condition holds does to the automaton's facts.
    pub updates: Vec<(Condition, Effect)>,
    /// Holds at the end.
    pub accepted: Condition,
    /// Every action must look, before it acts.
    pub counts: bool,
}

impl Encoding {
    fn new(required: Condition, updates: Vec<(Condition, Effect)>, accepted: Condition) -> Self {
        Encoding { required, updates, accepted, counts: false }
    }
}

/// The facts, numbers and timed literals that encodings have introduced.
#[derive(Default)]
pub(super) struct Symbols {
    pub predicates: Vec<Signature>,
    pub functions: Vec<Signature>,
    pub init: Vec<Init>,
    pub literals: Vec<TimedLiteral>,
    /// The counter of actions, once it is needed.
    pub steps: Option<FunctionTerm>,
    taken: BTreeSet<Name>,
}

impl Symbols {
    pub fn new(domain: &Domain) -> Self {
        let taken = domain.predicates.iter().chain(&domain.functions).map(|it| it.name.clone()).collect();
        Symbols { taken, ..Symbols::default() }
    }

    /// A new name after a role and what it watches, since a reason for giving up may show it.
    fn signature(&mut self, role: &str, watched: &Condition) -> Signature {
        let number = self.predicates.len() + self.functions.len() + 1;
        let mut name = fact_name(role, number, watched);
        while !self.taken.insert(name.clone()) {
            name = Name::new(format!("{name}-"));
        }
        Signature { name, params: Vec::new(), private_to: None }
    }

    fn fact(&mut self, role: &str, watched: &Condition, initially: bool) -> Atom {
        let predicate = self.predicate(role, watched, 0, Vec::from_iter(initially.then(Vec::new)));
        Atom { predicate, args: Vec::new() }
    }

    /// A new predicate that holds of these arguments at first.
    pub(crate) fn predicate(
        &mut self,
        role: &str,
        watched: &Condition,
        arity: usize,
        initially: Vec<Vec<Name>>,
    ) -> Name {
        let mut signature = self.signature(role, watched);
        signature.params = (0..arity).map(|at| TypedName::new(format!("x{at}"), "object")).collect();
        let predicate = signature.name.clone();
        self.predicates.push(signature);
        self.init.extend(
            initially.into_iter().map(|args| Init::Fact(GroundAtom { predicate: predicate.clone(), args })),
        );
        predicate
    }

    fn number(&mut self, role: &str, watched: &Condition, initially: f64) -> FunctionTerm {
        let signature = self.signature(role, watched);
        let function = signature.name.clone();
        self.functions.push(signature);
        let term = GroundAtom { predicate: function.clone(), args: Vec::new() };
        self.init.push(Init::Value(term, Decimal(initially.to_string())));
        FunctionTerm { function, args: Vec::new() }
    }
}

pub(super) fn number(value: f64) -> NumericExpr {
    NumericExpr::Number(Decimal(value.to_string()))
}

fn holds(fact: &Atom) -> Condition {
    Condition::Atom(fact.clone())
}

/// Encodes constraints for one clock and one way of observing.
pub(super) struct Encoder<'a> {
    pub symbols: &'a mut Symbols,
    pub clock: Clock,
    pub observation: Observation,
}

impl Encoder<'_> {
    /// `None` if the constraint asks for nothing more.
    pub(crate) fn encode(&mut self, constraint: &Constraint, phase: Phase) -> Option<Encoding> {
        Some(match (constraint, phase) {
            (_, Phase::Met) | (Constraint::Within(..), Phase::Broken) => return None,
            (Constraint::AtEnd(goal), _) => Encoding::new(Condition::TRUE, Vec::new(), goal.clone()),
            (Constraint::Always(condition), _) => {
                Encoding::new(condition.clone(), Vec::new(), Condition::TRUE)
            }
            (Constraint::Sometime(condition), _) => self.sometime("sometime", condition, None),
            (Constraint::Within(time, condition), _) => self.sometime("within", condition, Some(*time)),
            (Constraint::AtMostOnce(condition), _) => self.at_most_once(condition, phase),
            (Constraint::SometimeBefore(later, earlier), _) => {
                let seen = self.symbols.fact("seen", earlier, false);
                let required = any([not(later.clone()), holds(&seen)]);
                Encoding::new(required, vec![(earlier.clone(), Effect::Add(seen))], Condition::TRUE)
            }
            (Constraint::SometimeAfter(trigger, answer), _) => self.response(trigger, answer, None, phase),
            (Constraint::AlwaysWithin(time, trigger, answer), _) => {
                self.response(trigger, answer, Some(*time), phase)
            }
            (Constraint::HoldDuring(from, until, condition), _) => {
                self.hold(*from, *until, condition, phase)?
            }
            (Constraint::HoldAfter(from, condition), _) => {
                self.hold(*from, f64::INFINITY, condition, phase)?
            }
        })
    }

    /// `accepted` for a state whose updates have not been applied yet.
    fn finally(&self, observed: Condition, unobserved: Condition) -> Condition {
        if self.observation == Observation::After { observed } else { unobserved }
    }

    fn sometime(&mut self, role: &str, condition: &Condition, deadline: Option<f64>) -> Encoding {
        let seen = self.symbols.fact(role, condition, false);
        // As a precondition, the deadline is one that schedulers plan for.
        let required = deadline.map_or(Condition::TRUE, |time| {
            any([not(condition.clone()), holds(&seen), self.up_to(time, condition)])
        });
        let accepted = self.finally(holds(&seen), any([holds(&seen), condition.clone()]));
        let counts = deadline.is_some() && self.observation == Observation::Before;
        Encoding { required, updates: vec![(condition.clone(), Effect::Add(seen))], accepted, counts }
    }

    fn at_most_once(&mut self, condition: &Condition, phase: Phase) -> Encoding {
        let seen = self.symbols.fact("seen", condition, phase != Phase::Idle);
        let ended = self.symbols.fact("ended", condition, phase == Phase::Ended);
        let required = any([not(condition.clone()), not(holds(&ended))]);
        let ends = all([not(condition.clone()), holds(&seen)]);
        let updates = vec![(condition.clone(), Effect::Add(seen)), (ends, Effect::Add(ended))];
        Encoding::new(required, updates, Condition::TRUE)
    }

    /// In a temporal task, only a delay that has begun is encoded. The validator finds plans that take too long later.
    fn response(
        &mut self,
        trigger: &Condition,
        answer: &Condition,
        delay: Option<f64>,
        phase: Phase,
    ) -> Encoding {
        let answered = self.symbols.fact("answered", trigger, phase == Phase::Idle);
        let opens = all([trigger.clone(), not(answer.clone())]);
        let updates =
            vec![(answer.clone(), Effect::Add(answered.clone())), (opens, Effect::Delete(answered.clone()))];
        let unobserved = any([answer.clone(), all([holds(&answered), not(trigger.clone())])]);
        let mut encoding =
            Encoding::new(Condition::TRUE, updates, self.finally(holds(&answered), unobserved));
        match (self.clock, delay, phase) {
            (Clock::Steps(now), Some(delay), _) if phase != Phase::Broken => {
                let waited = if let Phase::Pending(Some(due)) = phase { delay - (due - now) } else { 0.0 };
                let age = self.symbols.number("waited", trigger, waited);
                let in_time = Condition::Compare(
                    Comparison::LessEqual,
                    NumericExpr::Function(age.clone()),
                    number(delay),
                );
                encoding.required = any([holds(&answered), in_time]);
                encoding.updates.extend([
                    (holds(&answered), Effect::Assign(AssignOp::Assign, age.clone(), number(1.0))),
                    (not(holds(&answered)), Effect::Assign(AssignOp::Increase, age, number(1.0))),
                ]);
                encoding.counts = true;
            }
            (Clock::Time(_), _, Phase::Pending(Some(due))) => {
                let first = self.sometime("within", answer, Some(due));
                encoding.required = first.required;
                encoding.updates.extend(first.updates);
            }
            _ => {}
        }
        encoding
    }

    fn hold(&mut self, from: f64, until: f64, condition: &Condition, phase: Phase) -> Option<Encoding> {
        let (Clock::Steps(now) | Clock::Time(now)) = self.clock;
        if from >= until || now >= until || phase == Phase::Broken {
            return None;
        }
        if let Clock::Steps(_) = self.clock {
            let early = self.steps(Comparison::Less, from.floor());
            let over = if until.is_finite() { self.steps(Comparison::GreaterEqual, until) } else { FALSE };
            let required = any([early, over.clone(), condition.clone()]);
            let accepted = any([over, condition.clone()]);
            return Some(Encoding { required, updates: Vec::new(), accepted, counts: true });
        }
        let early = if now < from { self.up_to(from, condition) } else { FALSE };
        let over = if until.is_finite() { self.window("after", condition, until, true) } else { FALSE };
        let ready = self.symbols.fact("ready", condition, phase == Phase::Idle);
        let required = all([
            any([condition.clone(), early.clone(), over.clone()]),
            any([not(condition.clone()), holds(&ready), early.clone()]),
        ]);
        let updates = vec![
            (condition.clone(), Effect::Add(ready.clone())),
            (all([not(condition.clone()), not(over)]), Effect::Delete(ready.clone())),
        ];
        let accepted = self.finally(holds(&ready), any([holds(&ready), condition.clone()]));
        Some(Encoding::new(required, updates, accepted))
    }

    /// Holds for an action if the state that it looks at is no later than `time`.
    fn up_to(&mut self, time: f64, watched: &Condition) -> Condition {
        match self.clock {
            Clock::Steps(_) if self.observation == Observation::After => {
                self.steps(Comparison::LessEqual, time - 1.0)
            }
            Clock::Steps(_) => self.steps(Comparison::LessEqual, time),
            Clock::Time(now) if time < now => FALSE,
            Clock::Time(_) => {
                let ticks = (time / TICK + 1e-6).floor() + 1.0;
                self.window("in-time", watched, ticks / TICK.recip(), false)
            }
        }
    }

    /// A fact that a timed literal gives this value.
    fn window(&mut self, role: &str, watched: &Condition, time: f64, value: bool) -> Condition {
        let fact = self.symbols.fact(role, watched, !value);
        let atom = GroundAtom { predicate: fact.predicate.clone(), args: Vec::new() };
        self.symbols.literals.push(TimedLiteral { time, atom, holds: value });
        Condition::Atom(fact)
    }

    fn steps(&mut self, by: Comparison, bound: f64) -> Condition {
        let (Clock::Steps(now) | Clock::Time(now)) = self.clock;
        let counter = self.symbols.steps.take();
        let counter = counter.unwrap_or_else(|| self.symbols.number("steps", &Condition::TRUE, now));
        self.symbols.steps = Some(counter.clone());
        Condition::Compare(by, NumericExpr::Function(counter), number(bound))
    }
}

pub(super) fn fact_name(role: &str, number: usize, watched: &Condition) -> Name {
    const WORDS: usize = 6;
    let text = watched.to_string();
    let words = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    Name::new(format!("{role}-{number}--{}", Vec::from_iter(words.take(WORDS)).join("-")))
}
