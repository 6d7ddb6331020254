//! Hidden state. The arbiter's state is the truth; for hidden predicates, its fact table has the team's belief instead.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::Moment;
use lamma_pddl::{Assumption, Hidden, Name, Prior};
use lamma_planner::GroundAct;
use lamma_planner::interpreter::{Change, GroundAction, WorldState};
use lamma_planner::timed::TimedAction;
use lamma_protocol::AgentId;
use lamma_protocol::record::Entry;
use lamma_structure::{PartialState, requirements};
use serde::{Deserialize, Serialize};

use super::Arbiter;
use crate::belief::{Belief, News, StoredBelief, parse_all};
use crate::candidates::candidates;
use crate::observation::Observation;
use crate::record;
use crate::sight::Sight;
use crate::vocabulary::FactTable;

/// What a snapshot has beside the fact table.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct StoredHidden {
    /// The facts of hidden predicates that hold.
    truth: Vec<String>,
    belief: StoredBelief,
}

impl StoredHidden {
    /// The same belief beside another truth.
    pub(crate) fn with_truth(self, state: &WorldState, hidden: &Hidden) -> StoredHidden {
        StoredHidden {
            truth: record::texts(state.facts.iter().filter(|fact| hidden.of(fact).is_some())),
            ..self
        }
    }

    /// Turns the published facts into the true ones.
    pub fn correct(&self, facts: &mut BTreeSet<GroundAtom>) -> Result<(), String> {
        for believed in parse_all(&self.belief.believed)? {
            facts.remove(&believed);
        }
        facts.extend(parse_all(&self.truth)?);
        Ok(())
    }
}

fn halves(action: &TimedAction) -> impl Iterator<Item = &GroundAction> {
    [Moment::Start, Moment::End].into_iter().filter_map(|at| action.half(at))
}

/// The belief from its start, and across restarts.
impl Arbiter {
    fn is_hidden(&self, fact: &GroundAtom) -> bool {
        self.belief.hidden.of(fact).is_some()
    }

    pub(super) fn hides(&self) -> bool {
        !self.belief.hidden.is_empty()
    }

    fn hidden_truth(&self) -> Vec<GroundAtom> {
        self.state.facts.iter().filter(|fact| self.is_hidden(fact)).cloned().collect()
    }

    /// Makes the candidates unknown, before anything is published.
    pub(super) fn hide(&mut self) {
        if !self.hides() {
            return;
        }
        let truth = self.hidden_truth();
        self.write(Entry::Truth { facts: record::texts(&truth) });
        for fact in &truth {
            self.belief.learn(fact, true);
        }
        for predicate in Vec::from_iter(self.belief.hidden.0.keys().cloned()) {
            self.open_candidates(&predicate, |_| true);
        }
        self.watch_all();
        self.see_what_is_in_view();
        let news = self.belief.take_news();
        self.write_belief(&news);
        self.facts = FactTable::of(&self.published_state());
    }

    /// Makes the wanted candidates of a predicate unknown. A group stays as it is if the team knows that none of it
    /// holds, as of a load that is being carried.
    fn open_candidates(&mut self, predicate: &Name, wanted: impl Fn(&GroundAtom) -> bool) {
        let Some(hidden) = self.belief.hidden.0.get(predicate) else { return };
        let assumption = hidden.assumption;
        let mut groups: BTreeMap<GroundAtom, Vec<GroundAtom>> = BTreeMap::new();
        for fact in candidates(predicate, hidden, &self.interpreter, &self.state, wanted) {
            self.sight.watch(&fact, &self.belief.hidden, &self.interpreter);
            match self.belief.hidden.group(&fact) {
                Some(group) => groups.entry(group).or_default().push(fact),
                None => self.belief.assume(&fact, assumption == Assumption::Each(true)),
            }
        }
        for (group, candidates) in groups {
            let is_excluded = |fact: &GroundAtom| {
                self.variables().rivals(fact, &self.state.facts).iter().any(|rival| !self.is_hidden(rival))
            };
            if !candidates.iter().all(is_excluded) {
                self.belief.search(group, candidates);
            }
        }
    }

    /// Has every hidden fact looked at.
    fn watch_all(&mut self) {
        self.sight = Sight::default();
        self.watch_new();
    }

    fn watch_new(&mut self) {
        let believed = self.belief.published().filter(|fact| self.is_hidden(fact));
        let facts =
            Vec::from_iter(believed.chain(self.belief.unknown().iter().cloned()).chain(self.hidden_truth()));
        self.sight.renew(&facts, &self.belief.hidden, &self.interpreter);
    }

    /// Follows a change of the objects. What is stated of a new one is known, unless it has a prior.
    pub(super) fn hide_new_objects(&mut self, new: &BTreeSet<Name>) {
        if !self.hides() {
            return;
        }
        let interpreter = &self.interpreter;
        let exists = |name: &Name| interpreter.has_object(name) || name.as_str().starts_with('?');
        self.belief.retain(|fact| fact.args.iter().all(exists));
        let is_new = |fact: &GroundAtom| fact.args.iter().any(|arg| new.contains(arg));
        let mut stated = BTreeSet::new();
        for fact in self.hidden_truth().into_iter().filter(is_new) {
            self.belief.learn(&fact, true);
            stated.extend(self.belief.hidden.group(&fact));
        }
        let hidden = self.belief.hidden.clone();
        for (name, predicate) in &hidden.0 {
            let has_prior = matches!(predicate.prior, Prior::Function(_));
            let is_open = |group: GroundAtom| is_new(&group) && (has_prior || !stated.contains(&group));
            self.open_candidates(name, |fact| hidden.group(fact).is_some_and(is_open));
        }
        self.watch_new();
    }

    /// The state as the team is told it.
    pub(super) fn published_state(&self) -> WorldState {
        let visible = self.state.facts.iter().filter(|fact| !self.is_hidden(fact)).cloned();
        WorldState { facts: visible.chain(self.belief.published()).collect(), values: BTreeMap::new() }
    }

    /// A state that follows from the present one, with the team's belief where it has the present truth.
    pub(super) fn believed(&self, mut later: WorldState) -> WorldState {
        let truth = self.hidden_truth();
        let believed = self.belief.published().filter(|fact| self.is_hidden(fact));
        let assumed = Vec::from_iter(believed.filter(|fact| !self.state.facts.contains(fact)));
        for fact in truth.iter().filter(|fact| !self.belief.believes(fact)) {
            later.facts.remove(fact);
        }
        later.facts.extend(assumed);
        later
    }

    pub(super) fn stored_hidden(&self) -> Option<StoredHidden> {
        let stored =
            || StoredHidden { truth: record::texts(&self.hidden_truth()), belief: self.belief.stored() };
        self.hides().then(stored)
    }

    /// Takes up a stored belief. Of a predicate that was not hidden then, all is known.
    pub(super) fn restore_belief(&mut self, stored: Option<&StoredHidden>) -> Result<(), String> {
        let hidden = self.belief.hidden.clone();
        let empty = StoredBelief::default();
        self.belief = Belief::restored(hidden, stored.map_or(&empty, |stored| &stored.belief))?;
        let was_hidden = parse_all(stored.map_or(&[], |stored| &stored.truth))?;
        let was_hidden = BTreeSet::from_iter(was_hidden.into_iter().map(|fact| fact.predicate));
        for fact in self.hidden_truth().iter().filter(|fact| !was_hidden.contains(&fact.predicate)) {
            self.belief.learn(fact, true);
        }
        self.belief.take_news();
        self.watch_all();
        Ok(())
    }
}

/// Seeing.
impl Arbiter {
    /// The part of a change of the truth that goes straight into the fact table. The belief follows the rest if the
    /// team `is_told`, except where it does not know the fact that has changed.
    pub(super) fn follow_hidden(&mut self, change: &Change, is_told: bool) -> Change {
        let mut visible = Change::default();
        for (facts, holds) in [(&change.deleted, false), (&change.added, true)] {
            for fact in facts {
                self.sight.notice(fact);
                if !self.is_hidden(fact) {
                    if holds { &mut visible.added } else { &mut visible.deleted }.push(fact.clone());
                    continue;
                }
                self.sight.watch(fact, &self.belief.hidden, &self.interpreter);
                if !is_told || self.belief.unknown().contains(fact) {
                    continue;
                }
                if holds {
                    self.belief.learn(fact, true);
                } else if self.belief.believes(fact) {
                    self.belief.learn_end(fact);
                }
            }
        }
        visible
    }

    /// Publishes what the team has changed itself.
    pub(super) fn publish_belief(&mut self) -> News {
        let news = self.belief.take_news();
        if news != News::default() {
            self.change_facts(&news.published());
            self.write_belief(&news);
        }
        news
    }

    fn write_belief(&mut self, news: &News) {
        self.write(Entry::Belief {
            time: self.changed_at.units(),
            change: record::change(&news.believed),
            unknown: record::texts(&news.unknown.added),
            known: record::texts(&news.unknown.deleted),
        });
    }

    /// The team knows what a step has done for certain, also to facts that it has not seen.
    pub(super) fn learn_effects(&mut self, action: Option<&GroundAction>) {
        let Some(action) = action.filter(|_| self.hides()) else { return };
        for (_, literal) in action.literal_effects() {
            let fact = &literal.atom;
            if self.is_hidden(fact) && action.effects_on(fact).all(|(condition, _)| condition.is_true()) {
                self.belief.learn(fact, self.state.facts.contains(fact));
            }
        }
        self.publish_belief();
        self.see_stale_conditions(action);
    }

    /// A step whose conditional effect went otherwise than the team believed shows the fact that it has read, or the
    /// same step would be planned again and again. Facts about other objects than its arguments stay out of view.
    fn see_stale_conditions(&mut self, action: &GroundAction) {
        let shown = action.literal_effects().filter(|(_, effect)| !self.is_hidden(&effect.atom));
        let read = shown.flat_map(|(condition, _)| condition.literals()).map(|literal| &literal.atom);
        let is_stale = |fact: &&GroundAtom| {
            self.is_hidden(fact)
                && !self.belief.unknown().contains(fact)
                && self.belief.believes(fact) != self.state.facts.contains(fact)
                && fact.args.iter().all(|arg| action.act.args.contains(arg))
        };
        let stale = Vec::from_iter(read.filter(is_stale));
        for fact in stale {
            self.see(fact);
        }
    }

    /// The team sees a fact as it is. A group whose value has turned out stale is searched again.
    fn see(&mut self, fact: &GroundAtom) {
        if let Some(group) = self.belief.learn(fact, self.state.facts.contains(fact)) {
            let hidden = self.belief.hidden.clone();
            self.belief.search(group.clone(), Vec::new());
            self.open_candidates(&fact.predicate, |other| {
                other != fact && hidden.group(other).as_ref() == Some(&group)
            });
        }
    }

    fn see_what_is_in_view(&mut self) {
        // A group that is searched again has new candidates to look at.
        loop {
            let in_view = self.sight.look(&self.interpreter, &self.state);
            if in_view.is_empty() {
                return;
            }
            // Hits come first: what is seen at its new place has not gone missing.
            let (hits, misses): (Vec<_>, Vec<_>) =
                in_view.iter().partition(|fact| self.state.facts.contains(fact));
            hits.into_iter().chain(misses).for_each(|fact| self.see(fact));
        }
    }

    /// The team sees what has come into view. If a plan may depend on it, the coordinator decides before time goes on.
    pub(super) fn look(&mut self) {
        if !self.hides() {
            return;
        }
        self.see_what_is_in_view();
        let news = self.publish_belief();
        self.steps.discoveries += u64::from(news != News::default());
        let mut resolved = news.unknown.added.iter().chain(&news.unknown.deleted);
        if news.believed != Change::default() || resolved.any(|fact| self.belief.hidden.group(fact).is_some())
        {
            self.disturbed(None);
            if self.steps_continue() && !self.temporal {
                // Such a step takes effect when it begins, but the team learns from it at its end.
                self.paces.reviews.insert(self.changed_at.max(self.steps.time));
            } else {
                self.paces.has_discovery = true;
            }
        }
    }

    /// Adds to an observation that the other facts of an observed group do not hold.
    pub(super) fn exclude_rivals(&self, observation: &mut Observation) {
        let observed = observation.facts.iter().filter(|(_, holds)| **holds);
        let groups = BTreeSet::from_iter(observed.filter_map(|(fact, _)| self.belief.hidden.group(fact)));
        if groups.is_empty() {
            return;
        }
        for fact in self.hidden_truth() {
            if self.belief.hidden.group(&fact).is_some_and(|group| groups.contains(&group)) {
                observation.facts.entry(fact).or_insert(false);
            }
        }
    }

    /// Imposes an observation, of which these facts were stated and the others follow.
    pub(super) fn impose_observed(
        &mut self,
        observation: &Observation,
        stated: &BTreeSet<GroundAtom>,
    ) -> Change {
        let change = self.impose_as(observation, false);
        for (fact, holds) in observation.facts.iter().filter(|(fact, _)| !stated.contains(fact)) {
            if !holds && self.is_hidden(fact) {
                self.belief.learn_end(fact);
            }
        }
        for holds in [true, false] {
            for (fact, _) in observation.facts.iter().filter(|(_, value)| **value == holds) {
                if self.is_hidden(fact) && (holds || stated.contains(fact)) {
                    self.see(fact);
                }
            }
        }
        change
    }

    /// For an executor that reports what it sees: the hidden facts that its step has brought into view, and that it has
    /// not reported, are absent. The problem file was only a guess.
    pub(super) fn absences(&self, agent: AgentId, change: &Change, reported: &[String]) -> Vec<String> {
        if !self.steps.readiness.get(&agent).is_some_and(|readiness| readiness.senses) {
            return Vec::new();
        }
        let Ok(reported) = self.observable.parse(&self.interpreter, reported) else { return Vec::new() };
        let in_view =
            self.sight.opened_by(change.added.iter().chain(&change.deleted), &self.interpreter, &self.state);
        let is_absent =
            |fact: &&GroundAtom| !reported.facts.contains_key(fact) && !change.added.contains(fact);
        in_view.iter().filter(is_absent).map(|fact| format!("(not {fact})")).collect()
    }

    /// The belief becomes the truth. With executors that sense, the arbiter has no truth of its own.
    pub(super) fn reveal(&mut self) {
        if self.steps.readiness.values().any(|readiness| readiness.senses) {
            return;
        }
        let before = self.published_state();
        self.belief = Belief::new(self.belief.hidden.clone());
        for fact in self.hidden_truth() {
            self.belief.learn(&fact, true);
        }
        self.belief.take_news();
        let added = self.state.facts.difference(&before.facts).cloned().collect();
        let deleted = before.facts.difference(&self.state.facts).cloned().collect();
        self.change_facts(&Change { added, deleted, values: Vec::new() });
    }
}

/// Steps.
impl Arbiter {
    /// What the team knows of a state, unless that is all of it.
    pub(super) fn partial<'a>(&'a self, state: &'a WorldState) -> Option<PartialState<'a>> {
        let unknown = self.belief.unknown();
        (!unknown.is_empty()).then_some(PartialState { interpreter: &self.interpreter, state, unknown })
    }

    /// An unknown fact that the action depends on in this state.
    pub(super) fn unseen_fact(&self, state: &WorldState, action: &TimedAction) -> Option<GroundAtom> {
        let partial = self.partial(state)?;
        // The whole action, for its `over all` conditions.
        let whole = action.is_durative().then(|| self.interpreter.instantiate(action.act()).ok()).flatten();
        let required = whole.iter().flat_map(|whole| requirements(&whole.precondition));
        let required =
            required.map(|literal| &literal.atom).find(|fact| partial.unknown.contains(fact)).cloned();
        required.or_else(|| halves(action).flat_map(|half| partial.deciding(half)).next())
    }

    /// A step that could not begin shows the team the hidden facts that it has read. Says whether one of them is not as
    /// the step needs it.
    pub(super) fn reveal_conditions(&mut self, act: &GroundAct) -> bool {
        let Some(Ok(action)) = self.hides().then(|| self.interpreter.instantiate(act)) else { return false };
        let mut is_wrong = false;
        for literal in action.precondition.literals() {
            if self.is_hidden(&literal.atom) && !self.belief.unknown().contains(&literal.atom) {
                self.see(&literal.atom);
                is_wrong |= self.state.facts.contains(&literal.atom) != literal.holds;
            }
        }
        is_wrong
    }
}
