//! Steps of a temporal plan that depend on the start of a step that is still running.
//!
//! The record has only the precedence constraints from an end to a start, so these are derived from the domain.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::Timing;
use lamma_pddl::ast::{Condition, Effect, Term, TypedName};
use lamma_pddl::durative::Moment;
use lamma_pddl::multi_agent::TeamTask;
use lamma_team::run::equipment::recorded_act;

use super::course::{Course, Deed};

/// For each step, by its place in the course, the steps whose start it must wait for.
pub type StartWaits = BTreeMap<usize, Vec<usize>>;

/// A fact or number. An argument is `None` where it is quantified.
struct Pattern {
    name: Name,
    args: Vec<Option<Name>>,
}

impl Pattern {
    fn may_equal(&self, other: &Pattern) -> bool {
        let fits = |(a, b): (&Option<Name>, &Option<Name>)| a.is_none() || b.is_none() || a == b;
        self.name == other.name && self.args.iter().zip(&other.args).all(fits)
    }
}

/// What a part of a step reads and writes.
struct Uses {
    reads: Vec<Pattern>,
    writes: Vec<Pattern>,
}

impl Uses {
    fn new(params: &[TypedName], args: &[Name], conditions: &[&Condition], effects: &[&Effect]) -> Uses {
        let argument = |term: &Term| match term {
            Term::Constant(name) => Some(name.clone()),
            Term::Variable(name) => args.get(params.iter().position(|param| param.name == *name)?).cloned(),
        };
        let pattern = |name: &Name, terms: &[Term]| Pattern {
            name: name.clone(),
            args: terms.iter().map(argument).collect(),
        };
        let mut uses = Uses { reads: Vec::new(), writes: Vec::new() };
        let guards = effects.iter().flat_map(|effect| effect.conditions());
        for leaf in conditions.iter().copied().chain(guards).flat_map(Condition::leaves) {
            match leaf {
                Condition::Atom(atom) => uses.reads.push(pattern(&atom.predicate, &atom.args)),
                Condition::Compare(_, left, right) => {
                    let terms = left.functions().into_iter().chain(right.functions());
                    uses.reads.extend(terms.map(|term| pattern(&term.function, &term.args)));
                }
                _ => {}
            }
        }
        for leaf in effects.iter().flat_map(|effect| effect.leaves()) {
            match leaf {
                Effect::Add(atom) | Effect::Delete(atom) => {
                    uses.writes.push(pattern(&atom.predicate, &atom.args))
                }
                Effect::Assign(_, term, _) => uses.writes.push(pattern(&term.function, &term.args)),
                _ => {}
            }
        }
        uses
    }

    fn writes_for(&self, reader: &Uses) -> bool {
        self.writes.iter().any(|written| reader.reads.iter().any(|read| written.may_equal(read)))
    }
}

/// What the start of a step uses, and what all of it does.
fn uses_of(course: &Course, step: &Deed, task: &TeamTask, timing: &Timing) -> Option<(Uses, Uses)> {
    let (name, args) = recorded_act(task, course.name(step), &step.action, &step.args);
    let Some(action) = timing.durative.iter().find(|action| action.name == name) else {
        let action = task.domain.actions.iter().find(|action| action.name == name)?;
        let all = || Uses::new(&action.params, &args, &[&action.precondition], &[&action.effect]);
        return Some((all(), all()));
    };
    let effects = |last: Moment| {
        Vec::from_iter(action.effects.iter().filter(|timed| timed.at <= last).map(|timed| &timed.effect))
    };
    let conditions = [&action.at_start, &action.over_all, &action.at_end];
    Some((
        Uses::new(&action.params, &args, &conditions[..1], &effects(Moment::Start)),
        Uses::new(&action.params, &args, &conditions, &effects(Moment::End)),
    ))
}

/// The waits for starts in a course of this task.
pub fn start_waits(course: &Course, task: &TeamTask, timing: &Timing) -> StartWaits {
    let mut waits = StartWaits::new();
    let mut running: Vec<(usize, Uses)> = Vec::new();
    for (place, step) in course.steps.iter().enumerate() {
        let Some((start, whole)) = uses_of(course, step, task, timing) else { continue };
        running.retain(|(other, _)| course.steps[*other].time.1 > step.time.0);
        for (other, begun) in &running {
            if begun.writes_for(&whole) || whole.writes_for(begun) {
                waits.entry(place).or_default().push(*other);
            }
        }
        running.push((place, start));
    }
    waits
}
