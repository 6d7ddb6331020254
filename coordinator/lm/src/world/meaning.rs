//! The meaning of an instruction in any world, assembled from the goals of its clauses.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom, Term};

use super::effects::{Literal, effects, is_position, literals, undoes};
use super::vocabulary::Vocabulary;
use crate::answer::{Clarification, LEFT_OUT};

/// An instruction may expand to this many sub-goals.
pub const MOST_GOALS: usize = 4096;

/// An instruction and the world that it is about.
#[derive(Clone, Copy, Debug)]
pub struct WorldRequest<'a> {
    /// The world's names.
    pub vocabulary: &'a Vocabulary,
    /// The current state.
    pub facts: &'a BTreeSet<GroundAtom>,
    /// What the user said.
    pub instruction: &'a str,
    /// Leave out what is not understood instead of asking.
    pub assume: bool,
    /// How long a chat model may take.
    pub deadline: Duration,
}

/// A sub-goal.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Step {
    /// The clause that asks for it.
    pub text: String,
    /// A closed condition.
    pub goal: Condition,
    /// Indices of earlier steps that must be reached first.
    pub after: Vec<usize>,
    /// False for an intermediate goal, which a later step undoes.
    pub lasting: bool,
    /// The robots named for it.
    pub robots: Vec<Name>,
}

/// Ground actions that must not occur.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Forbidden {
    /// The action schema.
    pub action: Name,
    /// Its arguments, the actor first; `None` matches any object.
    pub args: Vec<Option<Name>>,
}

/// An understood instruction.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Meaning {
    /// The sub-goals.
    pub steps: Vec<Step>,
    /// The prohibitions.
    pub forbidden: Vec<Forbidden>,
    /// What was assumed or left out.
    pub assumptions: Vec<String>,
}

/// The answer to a [`WorldRequest`].
#[derive(Clone, Debug, PartialEq)]
pub enum Interpretation {
    /// Act on this.
    Understood(Meaning),
    /// Ask first.
    Clarify(Clarification),
}

/// A meaning under construction.
#[derive(Default)]
pub struct Draft {
    pub meaning: Meaning,
    /// What was not understood, and why.
    pub gaps: Vec<String>,
    /// The steps that new ones wait for.
    previous: std::ops::Range<usize>,
}

impl Draft {
    /// What is added from now on waits for all steps so far.
    pub fn then(&mut self) {
        if self.previous.end < self.meaning.steps.len() {
            self.previous = self.previous.end..self.meaning.steps.len();
        }
    }

    /// Adds a sub-goal for each conjunct, and marks the earlier ones that it undoes as intermediate.
    pub fn want(&mut self, text: &str, goal: Condition, robots: &[Name], vocabulary: &Vocabulary) {
        if let Condition::And(parts) = goal {
            return parts.into_iter().for_each(|part| self.want(text, part, robots, vocabulary));
        }
        if self.meaning.steps.len() > MOST_GOALS {
            return;
        }
        let (mut after, new): (Vec<usize>, _) = (self.previous.clone().collect(), literals(&goal));
        for (at, step) in self.meaning.steps.iter_mut().enumerate().filter(|(_, step)| step.lasting) {
            // Without a stated order, two totes wanted in one slot are a conflict for the planner to report.
            let shared = if at < self.previous.end { usize::MAX } else { 1 };
            let same_object = |old| new.iter().any(|new| undoes(&vocabulary.domain, *new, old, shared));
            let by_anyone = matches!(step.goal, Condition::Exists(..)) && step.text != text;
            let is_held = |(old, _): Literal<'_>| {
                step.text != text
                    && !is_position(&vocabulary.domain, &old.predicate)
                    && matches!(old.args.first(), Some(Term::Constant(name)) if vocabulary.robots.contains(name))
            };
            let released = |old| {
                (by_anyone || is_held(old))
                    && new.iter().any(|new| undoes(&vocabulary.domain, *new, old, usize::MAX))
            };
            // A robot that is sent somewhere and then given work need not return.
            let is_worker = |term: &Term| matches!(term, Term::Constant(name) if robots.contains(name));
            let moves_on = |(old, set): Literal<'_>| {
                set && old
                    .args
                    .first()
                    .is_some_and(|who| is_worker(who) || by_anyone && matches!(who, Term::Variable(_)))
                    && !new.iter().any(|(atom, _)| atom.args.iter().any(is_worker))
                    && is_position(&vocabulary.domain, &old.predicate)
            };
            if literals(&step.goal).into_iter().any(|old| same_object(old) || released(old) || moves_on(old))
            {
                step.lasting = false;
                after.extend((at >= self.previous.end).then_some(at));
            }
        }
        self.meaning.steps.push(Step {
            text: text.to_owned(),
            goal,
            after,
            lasting: true,
            robots: robots.to_vec(),
        });
    }

    /// Forbids the robots (all, if none is named) every action that would bring a literal of the condition about.
    pub fn forbid(&mut self, text: &str, condition: &Condition, robots: &[Name], vocabulary: &Vocabulary) {
        let before = self.meaning.forbidden.len();
        for (atom, value) in literals(condition) {
            for action in &vocabulary.domain.actions {
                for (effect, set) in effects(&action.effect) {
                    let pairs = || effect.args.iter().zip(&atom.args);
                    let differs =
                        pairs().any(|pair| matches!(pair, (Term::Constant(a), Term::Constant(b)) if a != b));
                    if effect.predicate != atom.predicate || set != value || differs {
                        continue;
                    }
                    let bound = |name: &Name| {
                        pairs().find_map(|pair| match pair {
                            (Term::Variable(variable), Term::Constant(object)) if variable == name => {
                                Some(object.clone())
                            }
                            _ => None,
                        })
                    };
                    for robot in robots.iter().map(Some).chain(robots.is_empty().then_some(None)) {
                        let mut args: Vec<_> = action.params.iter().map(|p| bound(&p.name)).collect();
                        if let Some(actor @ None) = args.first_mut() {
                            *actor = robot.cloned();
                        }
                        self.meaning.forbidden.push(Forbidden { action: action.name.clone(), args });
                    }
                }
            }
        }
        if self.meaning.forbidden.len() == before {
            self.gaps.push(format!("\"{text}\" (no action has that effect)"));
        }
    }

    /// The meaning, or a question that ends with `advice`.
    pub fn finish(mut self, assume: bool, advice: impl FnOnce() -> String) -> Interpretation {
        let problem = if self.meaning.steps.len() > MOST_GOALS {
            format!("That makes more than {MOST_GOALS} sub-goals: split the instruction.")
        } else if !self.meaning.steps.is_empty() && (assume || self.gaps.is_empty()) {
            self.meaning.assumptions.extend(self.gaps.iter().map(|gap| format!("{LEFT_OUT}{gap}")));
            return Interpretation::Understood(self.meaning);
        } else if self.gaps.is_empty() {
            "The instruction names nothing to do.".to_owned()
        } else {
            format!("I cannot act on {}.", self.gaps.join("; "))
        };
        let mut understood: Vec<String> = self.meaning.steps.into_iter().map(|step| step.text).collect();
        understood.dedup();
        let question = format!("{problem} What shall be done?{}", advice());
        Interpretation::Clarify(Clarification {
            question,
            understood,
            not_understood: self.gaps,
            readings: Vec::new(),
        })
    }
}
