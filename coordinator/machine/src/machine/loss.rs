//! Members that are gone.

use lamma_planning::mission::result::{Deviation, MemberLoss};
use lamma_protocol::AgentId;
use lamma_protocol::record::Entry;

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    /// Counts a member as lost; true if that is news. After the end it never is: all were told to leave then.
    pub(crate) fn lose(&mut self, agent: AgentId, reason: impl Into<String>) -> bool {
        if matches!(self.phase, Phase::Finished) {
            return false;
        }
        let reason = reason.into();
        let new = self.fleet.roster.lose(agent, reason.clone());
        if new && !self.fleet.roster.is_further_channel(agent) {
            let name = self.name_of(agent);
            let text = format!("{name} {reason}");
            self.note_cause(format!("{name} was lost"));
            self.write(Entry::Lost { robot: name.clone(), why: reason });
            let loss = if self.fleet.roster.is_down(agent) {
                MemberLoss::Process(name)
            } else {
                MemberLoss::Silence(name)
            };
            self.add_deviation(Deviation::of_loss(loss, &text));
            self.fault(text);
        }
        new
    }

    /// Somebody is gone: what was planned or allocated with it is void.
    pub(crate) fn after_loss(&mut self) {
        // The robot's last steps may have reached the goal.
        self.fleet.awaits_last_state = matches!(self.phase, Phase::Executing(_))
            && self.fleet.policy.gives_result
            && self.fleet.roster.living_robots().next().is_none()
            && !self.fleet.view.is_readable();
        if matches!(self.phase, Phase::Finished) || self.fleet.awaits_last_state || self.nobody_left() {
            return;
        }
        // In a sequenced run, the epoch that is being granted takes up further losses when it opens.
        if self.phase.has_plan() || matches!(self.phase, Phase::Granting) && !self.options.is_sequenced {
            self.replan("a team member was lost");
        }
    }
}
