//! The meaning of an instruction in any world, assembled from the goals of its clauses.
//!
//! The grammar and the parser of a chat model's answer both fill a [`Draft`], and finish it as a [`Meaning`]
//! or a question. A *step* here is a sub-goal, not an action.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom, Term};

use super::effects::{Literal, is_used_up, literals, undoes};
use super::extent::Extent;
use super::forbidden::Forbidden;
use super::vocabulary::Vocabulary;
use crate::Note;
use crate::reading::answer::Clarification;
use crate::reading::assumption::Assumption;

/// An instruction may expand to this many sub-goals.
pub const MOST_GOALS: usize = 4096;

/// A question offers at most so many readings.
pub const MOST_READINGS: usize = 3;

/// The answer to a [`WorldRequest`].
#[derive(Clone, Debug, PartialEq)]
pub enum Interpretation {
    /// Act on this.
    Understood(Meaning),
    /// Ask first. The readings are ordered, the likeliest first.
    Clarify(Clarification, Vec<Meaning>),
}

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
    /// The time by which it is reached, counted from the start of the run.
    pub deadline: Option<f64>,
    /// The time before which its work does not begin.
    pub earliest: Option<f64>,
    /// The robots to which a chat model allocates it.
    pub allocated: Vec<Name>,
}

/// An understood instruction.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Meaning {
    /// The sub-goals.
    pub steps: Vec<Step>,
    /// The prohibitions.
    pub forbidden: Vec<Forbidden>,
    /// Conditions that hold now and must hold at all times.
    pub invariants: Vec<Condition>,
    /// What was assumed or left out.
    pub assumptions: Vec<Note>,
    /// What a chat model says leads to no goal.
    pub unused: Vec<String>,
    /// How often the mission is carried out, and how long its robots stay. Empty outside a standing team.
    pub extent: Extent,
}

impl Meaning {
    /// The mission that a PDDL goal stands for: a step for each conjunct.
    pub fn of_goal(goal: &Condition) -> Self {
        Self { steps: goal.conjuncts().into_iter().cloned().map(step).collect(), ..Self::default() }
    }

    pub(super) fn drop_repeated_prohibitions(&mut self) {
        let mut seen = BTreeSet::new();
        self.forbidden
            .retain(|ban| seen.insert((ban.action.clone(), ban.args.clone(), ban.described.clone())));
    }
}

/// A meaning under construction.
#[derive(Default)]
pub struct Draft {
    pub meaning: Meaning,
    /// What was not understood, and why.
    pub gaps: Vec<String>,
}

/// What a clause says about its goals.
#[derive(Clone, Copy, Default)]
pub struct Wanted<'a> {
    pub text: &'a str,
    pub robots: &'a [Name],
    pub allocated: &'a [Name],
    /// The steps that the clause's goals wait for.
    pub after: &'a [usize],
    pub deadline: Option<f64>,
    pub earliest: Option<f64>,
}

impl Wanted<'_> {
    pub fn step(&self, goal: Condition) -> Step {
        Step {
            text: self.text.to_owned(),
            goal,
            after: self.after.to_vec(),
            lasting: true,
            robots: self.robots.to_vec(),
            deadline: self.deadline,
            earliest: self.earliest,
            allocated: self.allocated.to_vec(),
        }
    }
}

/// A lasting sub-goal that anybody may reach at any time.
pub fn step(goal: Condition) -> Step {
    Wanted { text: &goal.to_string(), ..Wanted::default() }.step(goal)
}

impl Draft {
    /// Adds a step for each conjunct, and returns their indices.
    pub(crate) fn want(
        &mut self,
        goal: Condition,
        wanted: &Wanted<'_>,
        vocabulary: &Vocabulary,
    ) -> Range<usize> {
        let start = self.meaning.steps.len();
        // The two bounds of a range must hold together.
        let is_range = goal.leaves().iter().all(|leaf| matches!(leaf, Condition::Compare(..)));
        let parts = if is_range { vec![&goal] } else { goal.conjuncts() };
        for part in parts.into_iter().take((MOST_GOALS + 1).saturating_sub(start)) {
            self.add(part.clone(), wanted, self.meaning.steps.len(), vocabulary);
        }
        start..self.meaning.steps.len()
    }

    /// Adds a step, and marks those among the first `earlier` that it undoes as intermediate.
    pub fn add(&mut self, goal: Condition, wanted: &Wanted<'_>, earlier: usize, vocabulary: &Vocabulary) {
        let Wanted { text, robots, .. } = *wanted;
        let (mut after, new) = (BTreeSet::from_iter(wanted.after.iter().copied()), literals(&goal));
        let ordered = after.last().map_or(0, |last| last + 1);
        for (at, step) in
            self.meaning.steps.iter_mut().enumerate().take(earlier).filter(|(_, step)| step.lasting)
        {
            // Without a stated order, two totes wanted in one slot are a conflict for the planner to report.
            let shared = if at < ordered { usize::MAX } else { 1 };
            let same_object = |old| new.iter().any(|new| undoes(&vocabulary.domain, *new, old, shared));
            let by_anyone = matches!(step.goal, Condition::Exists(..)) && step.text != text;
            let is_held = |(old, _): Literal<'_>| {
                step.text != text
                    && !vocabulary.is_robots_value(&old.predicate)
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
                    && vocabulary.is_robots_value(&old.predicate)
            };
            // "Charge, then deliver" does not ask for a full battery at the end.
            let is_spent = after.contains(&at) && is_used_up(&vocabulary.domain, &step.goal);
            if is_spent
                || literals(&step.goal)
                    .into_iter()
                    .any(|old| same_object(old) || released(old) || moves_on(old))
            {
                step.lasting = false;
                after.insert(at);
            }
        }
        self.meaning.steps.push(Step { after: after.into_iter().collect(), ..wanted.step(goal) });
    }

    /// The meaning, or a question that ends with `advice`.
    pub(crate) fn finish(
        mut self,
        request: &WorldRequest<'_>,
        advice: impl FnOnce() -> String,
    ) -> Interpretation {
        let restricts = !self.meaning.forbidden.is_empty() || !self.meaning.invariants.is_empty();
        let says_something = !self.meaning.steps.is_empty() || request.vocabulary.is_for_rule && restricts;
        let problem = if self.meaning.steps.len() > MOST_GOALS {
            format!("The instruction has more than {MOST_GOALS} sub-goals. Split it into smaller ones.")
        } else if says_something && (request.assume || self.gaps.is_empty()) {
            self.meaning.assumptions.extend(self.gaps.iter().map(|gap| Assumption::LeftOut.note(gap)));
            self.meaning.drop_repeated_prohibitions();
            if let Some(Forbidden { action, .. }) = self.meaning.forbidden.iter().find(|ban| ban.is_too_wide)
            {
                self.meaning.assumptions.push(
                    Assumption::Widened.note(format!("{action}, even where it would not have that effect")),
                );
            }
            return Interpretation::Understood(self.meaning);
        } else if self.gaps.is_empty() {
            "I found nothing to do in the instruction.".to_owned()
        } else {
            format!("I cannot act on {}.", self.gaps.join("; "))
        };
        let mut understood: Vec<String> = self.meaning.steps.into_iter().map(|step| step.text).collect();
        understood.dedup();
        let question = format!("{problem} What should be done?{}", advice());
        Interpretation::Clarify(
            Clarification { question, understood, not_understood: self.gaps, readings: Vec::new() },
            Vec::new(),
        )
    }
}
