//! Why a plan works: for each fact that a step or the goal needs, the step that brought it about (causal links:
//! McAllester & Rosenblitt, "Systematic nonlinear planning", AAAI 1991).
//!
//! A conditional effect counts only where it matters to a link. If it provides the fact, its condition becomes a need.
//! If it would have undone the fact, the reason why it did not fire becomes one (confrontation: Penberthy & Weld, "UCPOP",
//! KR 1992). Numbers and derived facts are not linked: steps that read them are recorded as readers.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::{Outcome, Violation};
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAction, GroundCondition, Literal, WorldState};

use super::access::{Accesses, occupied, reads, reads_number, writes};
use super::model::Model;

/// A fact and its truth value.
pub(super) type Fact<'a> = (&'a GroundAtom, bool);

/// For each step that needs a fact, the step that provides it; `None` if it holds from the start. The goal counts as the
/// step after the last.
pub(super) type Links = BTreeMap<usize, Option<usize>>;

/// The dependencies of a valid sequence of steps.
pub(super) struct Explanation<'a> {
    model: &'a Model,
    start: &'a WorldState,
    steps: &'a [TeamStep],
    /// The steps at which each fact changes, ascending.
    changes: BTreeMap<GroundAtom, Vec<usize>>,
    /// Needs that are not linked yet.
    open: Vec<(usize, Fact<'a>)>,
    pub durations: Vec<f64>,
    /// The steps that might undo each fact in some state, ascending.
    pub threats: BTreeMap<Fact<'a>, Vec<usize>>,
    pub links: BTreeMap<Fact<'a>, Links>,
    /// For each step and the goal: its use of robots, numbers and derived facts.
    pub accesses: Vec<Accesses>,
}

/// What makes a condition true, or false.
#[derive(Default)]
struct Support<'a> {
    facts: Vec<Fact<'a>>,
    reads: Accesses,
}

impl<'a> Explanation<'a> {
    pub fn new(
        model: &'a Model,
        start: &'a WorldState,
        steps: &'a [TeamStep],
        goal: &'a GroundCondition,
    ) -> Result<Self, Violation> {
        let mut explanation = Explanation {
            model,
            start,
            steps,
            changes: BTreeMap::new(),
            open: Vec::new(),
            durations: Vec::with_capacity(steps.len()),
            threats: BTreeMap::new(),
            links: BTreeMap::new(),
            accesses: steps.iter().map(|step| occupied(model, step)).chain([Accesses::new()]).collect(),
        };
        explanation.replay()?;
        for (at, step) in steps.iter().enumerate() {
            explanation.require(at, &step.action.precondition, true);
            explanation.record_unlinked(at, &step.action);
            explanation.link_open();
        }
        explanation.require(steps.len(), goal, true);
        explanation.link_open();
        Ok(explanation)
    }

    fn replay(&mut self) -> Result<(), Violation> {
        let (interpreter, mut state) = (&self.model.interpreter, self.start.clone());
        for (at, step) in self.steps.iter().enumerate() {
            self.durations.push(interpreter.duration(&state, &step.action)?);
            let change = interpreter.apply(&mut state, &step.action)?;
            for atom in change.added.into_iter().chain(change.deleted) {
                self.changes.entry(atom).or_default().push(at);
            }
            for (_, effect) in step.action.literal_effects() {
                // Adds come after deletes.
                let is_restored =
                    !effect.holds && conditions(&step.action, (&effect.atom, true)).any(|c| c.is_true());
                let threats = self.threats.entry((&effect.atom, !effect.holds)).or_default();
                if !is_restored && threats.last() != Some(&at) {
                    threats.push(at);
                }
            }
        }
        Ok(())
    }

    /// Effects on numbers, and on what facts are derived from, must come out as planned whoever needs them.
    fn record_unlinked(&mut self, at: usize, action: &'a GroundAction) {
        reads_number(&action.duration, &mut self.accesses[at]);
        for effect in &action.effects {
            if matches!(&effect.outcome, Outcome::Literal(l) if !self.model.premises.contains(&l.atom.predicate))
            {
                continue;
            }
            self.preserve(at, &effect.condition);
            if self.truth(at, &effect.condition) != Some(false) {
                writes(self.model, &effect.outcome, &mut self.accesses[at]);
            }
        }
    }

    fn link_open(&mut self) {
        while let Some((consumer, fact)) = self.open.pop() {
            if !self.links.get(&fact).is_some_and(|links| links.contains_key(&consumer)) {
                let producer = self.find_producer(consumer, fact);
                self.links.entry(fact).or_default().insert(consumer, producer);
            }
        }
    }

    /// Looks back from the consumer, and confronts the threats on the way.
    fn find_producer(&mut self, consumer: usize, fact: Fact<'a>) -> Option<usize> {
        let changed = self.last_change(consumer, fact.0);
        // An earlier consumer of the same change has dealt with the threats before it.
        let earlier = self.links.get(&fact).and_then(|links| links.range(..consumer).next_back());
        let earlier = earlier.map(|(&at, &producer)| (at, producer)).filter(|(at, _)| Some(*at) > changed);
        let from = earlier.map_or(changed.map_or(0, |at| at + 1), |(at, _)| at);
        let threats = self.threats.get(&fact).map_or(&[][..], Vec::as_slice);
        let between = threats.partition_point(|&at| at < from)..threats.partition_point(|&at| at < consumer);
        let between = threats[between].to_vec();
        for at in between.into_iter().rev() {
            let action = &*self.steps[at].action;
            let undoing = || conditions(action, (fact.0, !fact.1));
            if undoing().any(|condition| self.truth(at, condition) == Some(true)) {
                // Who goes from the table to the apple on it is still at the table, but only because of that step.
                self.explain_effect(at, fact);
                return Some(at);
            }
            if undoing().any(|condition| self.truth(at, condition).is_none()) {
                conditions(action, fact).for_each(|condition| self.preserve(at, condition));
            }
            undoing().for_each(|condition| self.preserve(at, condition));
        }
        if let Some((_, producer)) = earlier {
            return producer;
        }
        changed.inspect(|&at| self.explain_effect(at, fact))
    }

    /// Requires what made a step bring a fact about.
    fn explain_effect(&mut self, at: usize, fact: Fact<'a>) {
        let action = &*self.steps[at].action;
        match conditions(action, fact).find(|condition| self.truth(at, condition) == Some(true)) {
            Some(condition) => self.require(at, condition, true),
            None => conditions(action, fact).for_each(|condition| self.preserve(at, condition)),
        }
        if !fact.1 {
            conditions(action, (fact.0, true)).for_each(|condition| self.require(at, condition, false));
        }
    }

    /// Requires that a condition keeps the value that it has before a step.
    fn preserve(&mut self, at: usize, condition: &'a GroundCondition) {
        let support = match self.truth(at, condition) {
            Some(value) => self.support(at, condition, value),
            None => self.everything_in(at, condition),
        };
        self.record(at, support);
    }

    fn require(&mut self, at: usize, condition: &'a GroundCondition, value: bool) {
        self.record(at, self.support(at, condition, value));
    }

    fn record(&mut self, at: usize, support: Support<'a>) {
        self.open.extend(support.facts.into_iter().map(|fact| (at, fact)));
        self.accesses[at].extend(support.reads);
    }

    /// Of alternatives, the one that has held longest and lasts longest ties the step least to others.
    fn support(&self, at: usize, condition: &'a GroundCondition, value: bool) -> Support<'a> {
        let (GroundCondition::And(parts) | GroundCondition::Or(parts)) = condition else {
            return self.everything_in(at, condition);
        };
        if matches!(condition, GroundCondition::And(_)) == value {
            return parts.iter().map(|part| self.support(at, part, value)).collect();
        }
        let ties = |&fact: &Fact<'_>| {
            let threats = self.threats.get(&fact).map_or(&[][..], Vec::as_slice);
            let undone = threats.get(threats.partition_point(|&other| other <= at));
            (self.last_change(at, fact.0), Reverse(undone.copied().unwrap_or(usize::MAX)))
        };
        let with = |truth: Option<bool>| parts.iter().filter(move |part| self.truth(at, part) == truth);
        let certain = with(Some(value)).map(|part| self.support(at, part, value));
        let best = certain.min_by_key(|support| support.facts.iter().map(ties).max());
        best.unwrap_or_else(|| with(None).map(|part| self.everything_in(at, part)).collect())
    }

    /// All that a condition reads, as it is before a step.
    fn everything_in(&self, at: usize, condition: &'a GroundCondition) -> Support<'a> {
        let mut support = Support::default();
        match condition {
            GroundCondition::And(parts) | GroundCondition::Or(parts) => {
                return parts.iter().map(|part| self.everything_in(at, part)).collect();
            }
            GroundCondition::Literal(Literal { atom, .. })
                if !self.model.derived.contains(&atom.predicate) =>
            {
                support.facts.push((atom, self.holds(at, atom)));
            }
            _ => reads(self.model, condition, None, &mut support.reads),
        }
        support
    }

    /// The value of a condition before a step; `None` if it depends on numbers or derived facts.
    fn truth(&self, at: usize, condition: &GroundCondition) -> Option<bool> {
        match condition {
            GroundCondition::And(parts) | GroundCondition::Or(parts) => {
                let neutral = matches!(condition, GroundCondition::And(_));
                let mut truth = Some(neutral);
                for part in parts {
                    match self.truth(at, part) {
                        Some(value) if value != neutral => return Some(value),
                        Some(_) => {}
                        None => truth = None,
                    }
                }
                truth
            }
            GroundCondition::Literal(Literal { atom, holds })
                if !self.model.derived.contains(&atom.predicate) =>
            {
                Some(self.holds(at, atom) == *holds)
            }
            _ => None,
        }
    }

    fn changes_before(&self, at: usize, atom: &GroundAtom) -> &[usize] {
        let changes = self.changes.get(atom).map_or(&[][..], Vec::as_slice);
        &changes[..changes.partition_point(|&change| change < at)]
    }

    fn last_change(&self, at: usize, atom: &GroundAtom) -> Option<usize> {
        self.changes_before(at, atom).last().copied()
    }

    fn holds(&self, at: usize, atom: &GroundAtom) -> bool {
        self.start.facts.contains(atom) != (self.changes_before(at, atom).len() % 2 == 1)
    }
}

/// The conditions under which an action brings a fact about.
fn conditions<'a>(
    action: &'a GroundAction,
    (atom, holds): Fact<'a>,
) -> impl Iterator<Item = &'a GroundCondition> {
    action.effects_on(atom).filter(move |(_, effect)| effect.holds == holds).map(|(condition, _)| condition)
}

impl<'a> FromIterator<Support<'a>> for Support<'a> {
    fn from_iter<I: IntoIterator<Item = Self>>(parts: I) -> Self {
        let mut all = Support::default();
        for part in parts {
            all.facts.extend(part.facts);
            all.reads.extend(part.reads);
        }
        all
    }
}
