//! `[on_request]` and `[restore]`, as a standing team needs them.

use std::sync::Arc;

use lamma_pddl::ast::Condition;
use lamma_planning::conduct::Conduct;
use lamma_planning::conduct::ledger::{Ledger, Surroundings};
use lamma_planning::conduct::on_request::unrequested;
use lamma_planning::mission::bans::Ban;

use super::{Service, ServiceView};

impl ServiceView {
    pub fn conduct(&self) -> &Arc<Conduct> {
        &self.core.care.conduct
    }

    /// Whether the team tidies up after a mission. `wish` is what the mission itself says.
    pub fn tidies(&self, is_instruction: bool, wish: Option<bool>) -> bool {
        self.core.tidies(is_instruction, wish)
    }

    pub fn surroundings(&self) -> Surroundings<'_> {
        self.core.surroundings()
    }

    /// Passes on why the last round's plan leaves literals undone.
    pub fn explain_round(&self, ledger: &mut Ledger) {
        ledger.explain_like(&self.core.mission.ledger);
    }

    pub(super) fn unrequested(&self) -> &[Ban] {
        &self.on_request
    }
}

impl Service {
    /// Forbids the steps of `[on_request]` that none of these goals asks for. Says whether that is a change.
    pub fn set_requests<'a>(&mut self, goals: impl Iterator<Item = &'a Condition>) -> bool {
        let core = &self.state.core;
        if core.is_written() {
            return false;
        }
        let bans = unrequested(&core.care.conduct, &core.config.team, &core.interpreter, goals);
        std::mem::replace(&mut self.state.on_request, bans) != self.state.on_request
    }
}
