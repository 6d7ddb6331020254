//! The coordinator under hidden state: what the team knows for certain, and when a discovery leads to a new plan.
//!
//! The phases call these methods when they plan and while they follow a plan. Replanning after a discovery does not
//! count as a fault. A *disturbance* is a change of the world that the plan did not foresee.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Hidden, marker};
use lamma_planner::{GroundCondition, WorldState};
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::plan::team_plan::{TimedStep, ground_act};
use lamma_planning::plan::uncertainty::Uncertainty;
use lamma_protocol::message::{EventKind, OperatorInput};
use lamma_protocol::record::Entry;
use lamma_structure::{PartialState, requirements};

use crate::machine::Coordinator;
use crate::machine::phase::Following;

/// So many plans in a row may end without the team having learned anything.
const MOST_FRUITLESS_PLANS: u32 = 8;

impl Coordinator {
    /// Sets what is hidden, before the first input.
    #[must_use]
    pub fn with_hidden(self, hidden: Hidden) -> Self {
        Coordinator { hidden: Arc::new(hidden), ..self }
    }

    pub(crate) fn has_hidden_state(&self) -> bool {
        !self.hidden.is_empty()
    }

    /// For a reader of instructions: the marker of each unknown fact.
    pub(crate) fn markers(&self) -> Vec<GroundAtom> {
        self.fleet.view.unknown().iter().map(marker).collect()
    }

    /// What is hidden and still unknown, for the next plan. `None` without hidden state.
    pub(crate) fn uncertainty(&self) -> Option<Arc<Uncertainty>> {
        let uncertainty = || Uncertainty {
            hidden: self.hidden.clone(),
            unknown: self.fleet.view.unknown().clone(),
            not_found: self.fleet.view.status().not_found.clone(),
            may_prove: !self.fleet.policy.keeps_history
                || self.mission.history.is_empty() && self.mission.carried.steps.is_empty(),
            may_search: !self.config.solve_only,
        };
        self.has_hidden_state().then(uncertainty).map(Arc::new)
    }

    /// Whether the condition holds in the present state, and not just by assumption. A plan that is not carried out is
    /// judged on its assumptions.
    pub(crate) fn is_certain(&self, state: &WorldState, condition: &GroundCondition) -> bool {
        let none = BTreeSet::new();
        let unknown = if self.config.solve_only { &none } else { self.fleet.view.unknown() };
        PartialState { interpreter: &self.interpreter, state, unknown }.is_certain(condition)
    }

    /// Notes what the plan that is handed out now searches for.
    pub(crate) fn note_search(&mut self, end: &WorldState) {
        let Some(uncertainty) = self.uncertainty() else { return };
        if self.config.solve_only && !uncertainty.unknown.is_empty() {
            let count = uncertainty.unknown.len();
            self.remark(format!(
                "the plan relies on assumptions about {count} hidden facts; lamma replans as they are \
                 observed"
            ));
        }
        let sought = uncertainty.sought([&self.final_goal()].into_iter(), &self.interpreter, end);
        self.mission.sought = sought.into_iter().map(|(fact, _)| fact).collect();
    }

    /// Whether a robot that has no job left could search better after what was seen since the plan was made.
    pub(crate) fn can_search_better(&self, following: &Following) -> bool {
        let has_job = |member: usize| {
            let mut own = following.plan.ends.iter().filter(|end| end.member == member);
            own.any(|end| !end.idle && !end.subgoals.is_empty() && following.told[member] < end.done)
        };
        self.mission.sought.iter().any(|fact| !self.fleet.view.unknown().contains(fact))
            && self
                .fleet
                .roster
                .available()
                .into_iter()
                .any(|member| member < following.told.len() && !has_job(member))
    }

    /// Whether a step of a temporal plan that has not begun needs a hidden fact to be otherwise, and no step makes it so.
    pub(crate) fn lacks_hidden_fact(&self, state: &WorldState, following: &Following) -> bool {
        let status = self.fleet.view.status();
        let has_begun = |step: &TimedStep| {
            let slot = following.plan.steps[step.member].get(step.index.index()).and_then(|step| step.slot);
            slot.is_some_and(|slot| slot.rank < status.next_rank)
                || self.running_attempts().any(|it| (it.agent.index(), it.step) == (step.member, step.index))
        };
        let mut made: BTreeSet<(GroundAtom, bool)> = BTreeSet::new();
        for step in following.plan.timeline.iter().filter(|step| step.index >= following.told[step.member]) {
            let Ok(action) = self.interpreter.instantiate(&ground_act(&step.act)) else { continue };
            let is_lacking = requirements(&action.precondition).into_iter().any(|literal| {
                self.hidden.of(&literal.atom).is_some()
                    && state.facts.contains(&literal.atom) != literal.holds
                    && !made.contains(&(literal.atom.clone(), literal.holds))
            });
            if is_lacking && !has_begun(step) {
                return true;
            }
            let hidden =
                action.literal_effects().filter(|(_, literal)| self.hidden.of(&literal.atom).is_some());
            made.extend(hidden.map(|(_, literal)| (literal.atom.clone(), literal.holds)));
        }
        false
    }

    /// Plans again with what the team knows now. Only plans that teach it nothing are limited.
    pub(crate) fn replan_on_discovery(&mut self, why: &str) {
        let status = self.fleet.view.status();
        let news = status.discoveries + status.disturbances;
        let has_learned = std::mem::replace(&mut self.fleet.news_at_replan, news) != news;
        self.fleet.fruitless_plans = if has_learned { 0 } else { self.fleet.fruitless_plans + 1 };
        if self.fleet.fruitless_plans > MOST_FRUITLESS_PLANS {
            self.fleet.fruitless_plans = 0;
            let why =
                format!("{MOST_FRUITLESS_PLANS} plans have revealed nothing new; the last reason was: {why}");
            return self.finish(OutcomeKind::GaveUp, Some(why));
        }
        self.note_cause("the team observed something new");
        self.write(Entry::Replanned { why: why.into() });
        self.event(EventKind::Note, format!("replanning: {why}"));
        // Real robots go on with their steps meanwhile.
        let is_running = self.running_attempts().next().is_some();
        self.fleet.carries_over |= is_running;
        self.begin_epoch();
    }

    /// Ends a run that believes its goal reached. Under hidden state it first waits for the truth, on which it is judged:
    /// what the team has seen may have changed since.
    pub(crate) fn succeed(&mut self) {
        if self.has_hidden_state() && self.fleet.policy.gives_result && !self.config.solve_only {
            if self.mission.reveal.is_none() {
                self.mission.reveal = self.intervene(OperatorInput::Reveal);
            }
            if self.mission.reveal.is_some_and(|number| self.fleet.view.status().handled < number) {
                return;
            }
        }
        self.finish(OutcomeKind::Success, None);
    }
}
