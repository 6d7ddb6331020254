//! Builds the arbiter's entries for the event log: the world at the start and at the end, epochs, steps,
//! refusals and outside events.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Domain, Effect, GroundAtom};
use lamma_pddl::multi_agent::own_name;
use lamma_pddl::{Name, TimedLiteral};
use lamma_planner::interpreter::{self, WorldState};
use lamma_protocol::Epoch;
use lamma_protocol::message::{Act, Cause, Refusal, Request};
use lamma_protocol::record::{Applied, Change, Entry, Happened, Refused, TimedFact};
use lamma_protocol::timing::Time;

/// The most initial facts, and the most initial numbers, that the event log lists. A household scene has a
/// few hundred facts.
const MAX_FACTS: usize = 5_000;

fn collect(effect: &Effect, predicates: &mut BTreeSet<Name>) {
    match effect {
        Effect::And(parts) => parts.iter().for_each(|part| collect(part, predicates)),
        Effect::Forall(_, inner) | Effect::When(_, inner) => collect(inner, predicates),
        Effect::Add(atom) | Effect::Delete(atom) => {
            predicates.insert(atom.predicate.clone());
        }
        Effect::Assign(_, term, _) => {
            predicates.insert(term.function.clone());
        }
    }
}

/// The initial facts of the predicates that an action or a timed literal may change.
#[derive(Debug)]
pub(crate) struct Start {
    pub changing: BTreeSet<Name>,
    pub facts: BTreeSet<GroundAtom>,
}

impl Start {
    pub fn new(domain: &Domain, literals: &[TimedLiteral], state: &WorldState) -> Start {
        let mut changing = literals.iter().map(|literal| literal.atom.predicate.clone()).collect();
        domain.actions.iter().for_each(|action| collect(&action.effect, &mut changing));
        let facts = state.facts.iter().filter(|fact| changing.contains(&fact.predicate)).cloned().collect();
        Start { changing, facts }
    }

    /// The world at the start.
    pub(crate) fn tell(&self) -> Entry {
        let left_out = self.facts.len().saturating_sub(MAX_FACTS) as u32;
        Entry::World { facts: texts(self.facts.iter().take(MAX_FACTS)), left_out }
    }

    /// The initial values of the numbers that may change, and the timed literals; nothing for a classical world.
    pub(crate) fn tell_timing(&self, state: &WorldState, literals: &[TimedLiteral]) -> Vec<Entry> {
        let is_plotted = |name: &Name| self.changing.contains(name) && *name != "total-cost";
        let values = state.values.iter().filter(|(term, _)| is_plotted(&term.predicate)).take(MAX_FACTS);
        let values: BTreeMap<_, _> = values.map(|(term, value)| (term.to_string(), *value)).collect();
        let fact = |l: &TimedLiteral| TimedFact { time: l.time, fact: l.atom.to_string(), holds: l.holds };
        let literals: Vec<_> = literals.iter().map(fact).collect();
        let numbers = (!values.is_empty()).then_some(Entry::Numbers { time: 0.0, values });
        numbers
            .into_iter()
            .chain((!literals.is_empty()).then_some(Entry::TimedLiterals { literals }))
            .collect()
    }

    /// The entry with the difference between `state` and the initial facts.
    pub(crate) fn tell_end(&self, state: &WorldState) -> Entry {
        let now = || state.facts.iter().filter(|fact| self.changing.contains(&fact.predicate));
        let gone = self.facts.iter().filter(|fact| !state.facts.contains(*fact));
        Entry::WorldEnd(Change {
            added: texts(now().filter(|fact| !self.facts.contains(*fact))),
            deleted: texts(gone),
        })
    }
}

pub(crate) fn texts<'a>(facts: impl IntoIterator<Item = &'a GroundAtom>) -> Vec<String> {
    facts.into_iter().map(ToString::to_string).collect()
}

/// What an action changed.
pub(crate) fn change(change: &interpreter::Change) -> Change {
    let numbers = change.values.iter().map(|(function, value)| format!("(= {function} {value})"));
    Change {
        added: texts(&change.added).into_iter().chain(numbers).collect(),
        deleted: texts(&change.deleted),
    }
}

/// An action's name and arguments without the acting robot, as the robot's own domain names them.
fn words(act: &Act, robot: &str) -> (String, Vec<String>) {
    let own = |text: &String| own_name(text, robot).to_string();
    (own(&act.action), act.args.iter().skip(1).map(own).collect())
}

/// An epoch was opened.
pub(crate) fn epoch(epoch: Epoch, lost: Vec<String>, time: Time) -> Entry {
    Entry::Epoch { epoch: epoch.0, lost, time: Some(time.units()) }
}

/// The entry for an event that is no step of the team, or for its failure to happen.
pub(crate) fn happened(
    what: String,
    before: Option<&Name>,
    done: &Result<interpreter::Change, String>,
    time: Option<Time>,
) -> Entry {
    let event = Happened {
        what,
        before: before.map(ToString::to_string),
        impossible: done.as_ref().err().cloned(),
        change: done.as_ref().map(change).unwrap_or_default(),
    };
    Entry::Happened { event, time: time.map(Time::units) }
}

/// A step, from `start` to `end` on the logical clock.
pub(crate) fn step(
    robot: &Name,
    request: &Request,
    (start, end): (f64, f64),
    changed: &interpreter::Change,
) -> Applied {
    let robot = robot.to_string();
    let (action, args) = words(&request.act, &robot);
    let (epoch, step) = (request.epoch.0, request.step.0 + 1);
    Applied { robot, epoch, step, action, args, start, end, change: change(changed) }
}

/// A step that was refused.
pub(crate) fn refused(robot: &Name, epoch: u64, refusal: &Refusal, time: f64) -> Entry {
    let robot = robot.to_string();
    let (action, args) = words(&refusal.act, &robot);
    let cause = match refusal.cause {
        Cause::StaleEpoch => "stale_epoch",
        Cause::TooEarly => "too_early",
        Cause::NotAllowed => "not_allowed",
        _ => "precondition",
    };
    let (step, reason) = (refusal.step.0 + 1, refusal.reason());
    let refused = Refused { robot, epoch, step, action, args, cause: cause.into(), reason, time: None };
    Entry::Refused(Refused { time: (!refused.is_transient()).then_some(time), ..refused })
}
