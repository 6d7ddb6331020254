//! Why a plan works: for each fact that a step or the goal needs, the step that brought it about (causal links:
//! McAllester & Rosenblitt, "Systematic nonlinear planning", AAAI 1991).
//!
//! A conditional effect counts only where it matters to a link. If it provides the fact, its condition becomes a need.
//! If it would have undone the fact, the reason why it did not fire becomes one (confrontation: Penberthy & Weld, "UCPOP",
//! KR 1992). Numbers and derived facts are not linked: steps that read them are recorded as readers.

use std::cmp::Reverse;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::Outcome;
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAction, GroundCondition, Literal, WorldState};
use smallvec::SmallVec;

use super::access::{Accesses, occupied, reads, reads_number, writes};
use super::footprint::Footprint;
use super::model::Model;
use super::numbering::{AtomId, Map};

/// An atom with its number, and a truth value.
#[derive(Clone, Copy)]
struct Fact<'a> {
    atom: &'a GroundAtom,
    id: AtomId,
    holds: bool,
}

/// A step that needs a fact, and the step that provides it; `None` if it holds from the start. The goal counts as the
/// step after the last.
#[derive(Clone, Copy)]
pub(super) struct Link {
    pub consumer: usize,
    pub producer: Option<usize>,
}

/// Ascending. Most atoms of a long plan are added once and deleted once.
type Steps = SmallVec<usize, 2>;

/// What the plan does with one atom. The pairs are by its truth value.
#[derive(Default)]
struct History {
    /// The steps at which it changes.
    changes: Steps,
    /// Whether it holds before the first of them.
    held: bool,
    /// The steps that might undo the value in some state.
    threats: [Steps; 2],
    /// Ascending by consumer.
    links: [SmallVec<Link, 1>; 2],
}

/// The dependencies of a valid sequence of steps.
pub(super) struct Explanation<'a> {
    model: &'a Model,
    start: &'a WorldState,
    steps: &'a [TeamStep],
    histories: Map<AtomId, History>,
    /// Needs that are not linked yet.
    open: Vec<(usize, Fact<'a>)>,
    /// For each step and the goal: its use of robots, numbers and derived facts.
    pub accesses: Vec<Accesses<AtomId>>,
}

/// What makes a condition true, or false.
#[derive(Default)]
struct Support<'a> {
    facts: SmallVec<Fact<'a>, 4>,
    reads: Accesses<AtomId>,
}

impl<'a> Explanation<'a> {
    /// A step without a footprint changes nothing.
    pub fn new<'f>(
        model: &'a Model,
        start: &'a WorldState,
        steps: &'a [TeamStep],
        footprints: impl Iterator<Item = Option<&'f Footprint>>,
        goal: &'a GroundCondition,
    ) -> Self {
        let mut explanation = Explanation {
            model,
            start,
            steps,
            histories: Map::default(),
            open: Vec::new(),
            accesses: steps.iter().map(|step| occupied(model, step)).chain([Accesses::new()]).collect(),
        };
        for (at, footprint) in footprints.enumerate() {
            explanation.note_changes(at, footprint.map_or(&[], |footprint| &footprint.facts));
            explanation.note_threats(at, &steps[at].action);
        }
        for (at, step) in steps.iter().enumerate() {
            explanation.require(at, &step.action.precondition, true);
            explanation.record_unlinked(at, &step.action);
            explanation.link_open();
        }
        explanation.require(steps.len(), goal, true);
        explanation.link_open();
        explanation
    }

    /// For each fact that is needed: its links, and the steps that might undo it, both ascending.
    pub fn needed_facts(&self) -> impl Iterator<Item = (&[Link], &[usize])> {
        let all = self.histories.values().flat_map(|history| history.links.iter().zip(&history.threats));
        all.filter(|(links, _)| !links.is_empty()).map(|(links, threats)| (&links[..], &threats[..]))
    }

    fn note_changes(&mut self, at: usize, changes: &[(AtomId, bool)]) {
        for &(id, holds) in changes {
            let history = self.histories.entry(id).or_default();
            if history.changes.is_empty() {
                history.held = !holds;
            }
            history.changes.push(at);
        }
    }

    fn note_threats(&mut self, at: usize, action: &GroundAction) {
        for (_, effect) in action.literal_effects() {
            // Adds come after deletes.
            let is_restored = !effect.holds && conditions(action, &effect.atom, true).any(|c| c.is_true());
            let history = self.histories.entry(self.model.numbering.number(&effect.atom)).or_default();
            let threats = &mut history.threats[usize::from(!effect.holds)];
            if !is_restored && threats.last() != Some(&at) {
                threats.push(at);
            }
        }
    }

    /// Effects on numbers, and on what facts are derived from, must come out as planned whoever needs them.
    fn record_unlinked(&mut self, at: usize, action: &'a GroundAction) {
        reads_number(self.model, &action.duration, &mut self.accesses[at]);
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
            if let Err(position) = self.links(fact).binary_search_by_key(&consumer, |link| link.consumer) {
                let earlier = self.links(fact)[..position].last().copied();
                let producer = self.find_producer(consumer, fact, earlier);
                let links = &mut self.histories.entry(fact.id).or_default().links[usize::from(fact.holds)];
                links.insert(position, Link { consumer, producer });
            }
        }
    }

    /// Looks back from the consumer, and confronts the threats on the way. `earlier` is the fact's previous link.
    fn find_producer(&mut self, consumer: usize, fact: Fact<'a>, earlier: Option<Link>) -> Option<usize> {
        let changed = self.last_change(consumer, fact.id);
        // An earlier consumer of the same change has dealt with the threats before it.
        let earlier = earlier.filter(|link| Some(link.consumer) > changed);
        let from = earlier.map_or(changed.map_or(0, |at| at + 1), |link| link.consumer);
        let threats = self.threats(fact);
        let between = threats.partition_point(|&at| at < from)..threats.partition_point(|&at| at < consumer);
        let between = threats[between].to_vec();
        for at in between.into_iter().rev() {
            let action = &*self.steps[at].action;
            let undoing = || conditions(action, fact.atom, !fact.holds);
            if undoing().any(|condition| self.truth(at, condition) == Some(true)) {
                // Who goes from the table to the apple on it is still at the table, but only because of that step.
                self.explain_effect(at, fact);
                return Some(at);
            }
            if undoing().any(|condition| self.truth(at, condition).is_none()) {
                conditions(action, fact.atom, fact.holds).for_each(|condition| self.preserve(at, condition));
            }
            undoing().for_each(|condition| self.preserve(at, condition));
        }
        if let Some(link) = earlier {
            return link.producer;
        }
        changed.inspect(|&at| self.explain_effect(at, fact))
    }

    /// Requires what made a step bring a fact about.
    fn explain_effect(&mut self, at: usize, Fact { atom, holds, .. }: Fact<'a>) {
        let action = &*self.steps[at].action;
        match conditions(action, atom, holds).find(|condition| self.truth(at, condition) == Some(true)) {
            Some(condition) => self.require(at, condition, true),
            None => conditions(action, atom, holds).for_each(|condition| self.preserve(at, condition)),
        }
        if !holds {
            conditions(action, atom, true).for_each(|condition| self.require(at, condition, false));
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
            let threats = self.threats(fact);
            let undone = threats.get(threats.partition_point(|&other| other <= at));
            (self.last_change(at, fact.id), Reverse(undone.copied().unwrap_or(usize::MAX)))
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
                support.facts.push(self.fact_before(at, atom));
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
                Some(self.fact_before(at, atom).holds == *holds)
            }
            _ => None,
        }
    }

    fn threats(&self, fact: Fact<'_>) -> &[usize] {
        self.histories.get(&fact.id).map_or(&[], |history| &history.threats[usize::from(fact.holds)])
    }

    fn links(&self, fact: Fact<'_>) -> &[Link] {
        self.histories.get(&fact.id).map_or(&[], |history| &history.links[usize::from(fact.holds)])
    }

    fn last_change(&self, at: usize, id: AtomId) -> Option<usize> {
        self.histories.get(&id)?.changes_before(at).last().copied()
    }

    /// An atom with the value that it has before a step.
    fn fact_before<'f>(&self, at: usize, atom: &'f GroundAtom) -> Fact<'f> {
        let id = self.model.numbering.number(atom);
        let holds = match self.histories.get(&id).filter(|history| !history.changes.is_empty()) {
            Some(history) => history.held != (history.changes_before(at).len() % 2 == 1),
            None => self.start.facts.contains(atom),
        };
        Fact { atom, id, holds }
    }
}

impl History {
    fn changes_before(&self, at: usize) -> &[usize] {
        &self.changes[..self.changes.partition_point(|&change| change < at)]
    }
}

/// The conditions under which an action gives an atom a truth value.
fn conditions<'a>(
    action: &'a GroundAction,
    atom: &'a GroundAtom,
    holds: bool,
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
