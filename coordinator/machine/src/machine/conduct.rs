//! The coordinator's part in careful plans: it forbids the steps that the goal does not ask for, keeps the ledger of
//! what a run's steps have changed, and reports what was put back. A standing team keeps a ledger for each mission.

use std::sync::Arc;

use lamma_planning::auction::Request;
use lamma_planning::conduct::ledger::{Ledger, Surroundings};
use lamma_planning::conduct::on_request::unrequested;
use lamma_planning::conduct::restore::{Asked, Restore};
use lamma_planning::conduct::{Conduct, Roles};
use lamma_planning::mission::Mission;
use lamma_planning::mission::result::{OutcomeKind, TidyResult};
use lamma_planning::mission::understand::Subgoal;
use lamma_planning::plan::allocation::AllocationRule;
use lamma_protocol::message::Act;

use crate::machine::Coordinator;
use crate::machine::options::Tidy;

const ENDED: &str = "the run ended before it was restored";

/// What the world declares.
#[derive(Debug, Default)]
pub(crate) struct Care {
    pub conduct: Arc<Conduct>,
    /// They tell which argument of a `[restore]` literal is the load. Empty if nothing is restored.
    roles: Roles,
    /// Whether a PDDL goal is taken literally by default.
    has_literal_goals: bool,
}

impl Coordinator {
    /// Sets the world's `[on_request]` and `[restore]`, before the first input. With `has_literal_goals`, only
    /// instructions are tidied after by default.
    #[must_use]
    pub fn with_conduct(self, conduct: Conduct, has_literal_goals: bool) -> Self {
        let roles =
            if conduct.restore.is_empty() { Roles::default() } else { Roles::of(&self.config.team.domain) };
        Coordinator { care: Care { conduct: Arc::new(conduct), roles, has_literal_goals }, ..self }
    }

    /// Whether the team tidies up after a mission. `wish` is what the mission itself says.
    pub(crate) fn tidies(&self, is_instruction: bool, wish: Option<bool>) -> bool {
        let is_usual_method = self.options.own_methods.is_empty()
            && self.options.given_plan.is_none()
            && self.config.rule == AllocationRule::Shortest
            && !self.config.method.model_combines;
        let by_default = match self.options.tidy {
            Tidy::Off => false,
            Tidy::Default => is_usual_method && (is_instruction || !self.care.has_literal_goals),
            Tidy::On => true,
        };
        wish.unwrap_or(by_default) && !self.care.conduct.restore.is_empty() && !self.is_written()
    }

    /// Whether a run's instruction is to be read for a team that tidies up.
    pub fn tidies_after_instructions(&self) -> bool {
        self.tidies(true, None)
    }

    fn is_tidy_run(&self) -> bool {
        self.fleet.policy.gives_result
            && self.tidies(matches!(self.config.mission, Mission::Divide(None)), None)
    }

    pub(crate) fn surroundings(&self) -> Surroundings<'_> {
        Surroundings {
            conduct: &self.care.conduct,
            domain: &self.config.team.domain,
            roles: &self.care.roles,
            interpreter: &self.interpreter,
            facts: self.fleet.view.last_known_facts(),
            unknown: self.fleet.view.unknown(),
        }
    }

    /// The sub-goals that the team knows of by now.
    fn known_subgoals(&self) -> impl Iterator<Item = &Subgoal> {
        let all = self.mission.understanding.iter().flat_map(|mission| &mission.subgoals);
        all.enumerate().filter(|(index, _)| self.has_arrived(*index)).map(|(_, subgoal)| subgoal)
    }

    /// A run's request, without the steps that it does not ask for and with what it has to put back.
    pub(crate) fn careful(&self, mut request: Request) -> Request {
        if !self.is_written() {
            let goals = self.known_subgoals().map(|subgoal| &subgoal.goal);
            request.on_request = unrequested(&self.care.conduct, &request.team, &self.interpreter, goals);
            request.bans.extend(request.on_request.iter().cloned());
        }
        if self.is_tidy_run() {
            let mut ledger = self.mission.ledger.clone();
            // The request may have only the open ones of the goals that have arrived.
            let reached = self.known_subgoals().filter(|it| self.would_reach(&request.state, &it.goal));
            ledger.forget(&self.care.roles, &Asked::in_state(reached, &self.interpreter, &request.state));
            let (conduct, owed) = (self.care.conduct.clone(), ledger.found().clone());
            request.restore = Some(Restore { conduct, owed, ..Restore::default() });
        }
        request
    }

    /// Books a run's steps in its ledger, as handed out or as done.
    pub(crate) fn book<'a>(
        &mut self,
        acts: impl Iterator<Item = &'a Act>,
        entry: fn(&mut Ledger, Surroundings<'_>, &Act),
    ) {
        if self.is_tidy_run() {
            let mut ledger = std::mem::take(&mut self.mission.ledger);
            acts.for_each(|act| entry(&mut ledger, self.surroundings(), act));
            self.mission.ledger = ledger;
        }
    }

    /// What a run has put back and what it has left, if it ends now.
    fn tidy_result(&self) -> Option<TidyResult> {
        let state = self.is_tidy_run().then(|| self.final_state())?;
        let mut ledger = self.mission.ledger.clone();
        ledger.forget(&self.care.roles, &Asked::in_state(self.known_subgoals(), &self.interpreter, &state));
        Some(ledger.report(self.surroundings(), &state, ENDED))
    }

    /// Enters that in the result.
    pub(crate) fn report_tidying(&mut self) {
        self.mission.details.tidy = self.tidy_result();
        // The first plan's bound may count restoring steps that a fault has prevented.
        if self.has_left_something() && !self.mission.faults.is_empty() {
            self.mission.lower_bound = None;
        }
    }

    pub(crate) fn has_left_something(&self) -> bool {
        self.tidy_result().is_some_and(|result| !result.left.is_empty())
    }

    /// A run that cannot go on has succeeded if only restoring steps were left, as when its last robot dies during these.
    pub(crate) fn despite_tidying(
        &self,
        kind: OutcomeKind,
        reason: Option<String>,
    ) -> (OutcomeKind, Option<String>) {
        let is_cut_off = matches!(kind, OutcomeKind::GaveUp | OutcomeKind::Infeasible);
        if !is_cut_off || self.next_arrival().is_some() || !self.has_left_something() {
            return (kind, reason);
        }
        let state = self.final_state();
        let is_reached = |(index, subgoal): (usize, &Subgoal)| match subgoal.lasting {
            true => self.reaches(&state, &subgoal.goal),
            false => self.mission.reached_on_the_way.contains(&index),
        };
        if self.known_subgoals().enumerate().all(is_reached) && self.doubt(|_| true).is_none() {
            return self.qualify(OutcomeKind::Success, None);
        }
        (kind, reason)
    }
}
