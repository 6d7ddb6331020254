//! Shared memory that is removed under a running team, as systemd does at a user's last logout.
//!
//! The processes keep what they have mapped, so nothing is done until one has to be started. It could not join them: all
//! are then started again, in new memory.

use std::path::Path;

use lamma_bus::iceoryx::{Scope, sweep_if_stale};
use lamma_protocol::{AgentId, Node};

use super::ProcessHost;
use crate::Transport;
use crate::error::Failure;
use crate::run::spec::RunSpec;
use crate::team::journals::is_standing;
use crate::team::meeting::Meeting;
use crate::team::supervise::{Event, Supervisor};

/// What the log says then.
pub const REMOVED: &str = "the team's files in /dev/shm were removed, so all its processes on this host are being restarted; if logging \
 out caused this, run `loginctl enable-linger`";

/// Removes the memory that a crash has left of the standing team in `folder`, and notes which it has now.
pub fn replace_last_memory(folder: &Path, scope: &Scope) {
    let file = folder.join("memory.txt");
    // `lamma clean` finds what stays.
    if let Ok(last) = std::fs::read_to_string(&file) {
        let _ = sweep_if_stale(&last);
    }
    let _ = std::fs::write(&file, scope.tag());
}

/// A place that is ready for the robots of so many slots.
pub(super) fn meeting(spec: &RunSpec, bus: Transport, folder: &Path, slots: u16) -> Result<Meeting, Failure> {
    let mut meeting = Meeting::of(spec, bus)?;
    if let Some(last) = slots.checked_sub(1) {
        meeting.admit(AgentId(last))?;
    }
    if let Some(scope) = meeting.scope().filter(|_| is_standing(folder)) {
        replace_last_memory(folder, scope);
    }
    Ok(meeting)
}

impl ProcessHost {
    /// Call it before a process is started.
    pub(super) fn renew_if_removed(&mut self) {
        if self.meeting.scope().is_some_and(Scope::is_removed) {
            self.failure = self.renew().err();
        }
    }

    fn renew(&mut self) -> Result<(), Failure> {
        tracing::warn!("{REMOVED}");
        self.chronicle.write(&lamma_protocol::record::Entry::Fault { text: REMOVED.into() });
        let slot_count = |node: &Node| if let Node::Robot(agent) = node { agent.0 + 1 } else { 0 };
        let slots = self.nodes.values().flatten().map(slot_count).fold(self.spec.team_size(), u16::max);
        let meeting = meeting(&self.spec, self.transport, &self.folder, slots)?;
        let bus = meeting.open(Node::Supervisor)?;
        let (supervisor, events) = Supervisor::start(Some(bus.waker())).map_err(Failure::fault)?;
        // Dropping the old one kills its processes.
        self.supervisor = supervisor;
        for event in std::mem::replace(&mut self.events, events).try_iter() {
            match event {
                Event::Interrupted { .. } => self.interrupted = true,
                Event::Ended { name, .. } => self.retired(&name),
            }
        }
        self.comebacks.relocate(&self.meeting.arguments(), &meeting.arguments());
        self.bus = bus;
        self.meeting = meeting;
        // That makes the launcher say again who is dead.
        self.returned.push(Node::Coordinator);
        Ok(())
    }
}
