//! What the arbiter has published, and when it publishes next: frames, the fact table, and its answers to robots.
//! Nothing here can change the world.

mod differences;
mod frames;
mod table;

use std::collections::BTreeSet;

use lamma_protocol::frame::write_frame;
use lamma_protocol::message::{Ack, ObjectChanges, Verdict};
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, FrameHeader, Message, Output, SaidToEach, Status, Tick};

use crate::vocabulary::FactTable;
use differences::Differences;
use frames::Frames;
pub(crate) use frames::Load;
use table::Table;

pub(crate) struct Publisher {
    pub frames: Frames,
    pub table: Table,
    pub differences: Differences,
    /// The last answer to each robot.
    pub acks: SaidToEach<Ack>,
    /// The least time between two rounds of repeated acks, in milliseconds, and when the next may begin.
    pub ack_repeat_ms: u64,
    acks_repeat_at: Tick,
}

impl Publisher {
    pub fn new(agents: usize, frames_carry_facts: bool) -> Self {
        Publisher {
            frames: Frames::default(),
            table: Table::new(frames_carry_facts),
            differences: Differences::default(),
            acks: SaidToEach::nothing(agents),
            ack_repeat_ms: 0,
            acks_repeat_at: Tick(0),
        }
    }

    /// Lets everything be published at once again.
    pub(crate) fn end_pauses(&mut self) {
        self.frames.end_pause();
        self.table.end_pause();
        self.acks_repeat_at = Tick(0);
    }

    /// When a change that has been held back is to be published.
    pub(crate) fn due(&self, facts: &FactTable, objects: &ObjectChanges) -> Option<Tick> {
        self.table.due(facts, objects).into_iter().chain(self.frames.due()).min()
    }

    /// Publishes a frame, and wakes the robots for whose executors it has news. The status gets its attempts, new facts and
    /// edits of objects here, without a copy.
    pub(crate) fn frame(
        &mut self,
        now: Tick,
        load: Load,
        header: &FrameHeader,
        facts: &FactTable,
        (status, attempts): (Status, &[&Attempt]),
    ) -> Vec<Output<()>> {
        self.frames.published(now, load);
        let agents = if status.has_executors { header.progress.len() } else { 0 };
        let woken = self.frames.take_news(&status, attempts, agents);
        let mut words = write_frame(header, facts.words());
        let new_facts = self.table.new_facts(facts).unwrap_or_default();
        status.move_with(attempts.iter().copied(), new_facts, self.table.object_edits(), &mut words);
        let mut outputs = vec![Output::PublishFrame(words)];
        for agent in woken {
            outputs.push(Message::Wake(agent, header.version).publish());
            // The wake must not hide a refusal, so the refusal is sent again: a reader may get only the last
            // message of a topic.
            if let Some(ack) = self.acks.last(agent).filter(|ack| matches!(ack.verdict, Verdict::Refused(_)))
            {
                outputs.push(Message::Ack(agent, ack.clone()).publish());
            }
        }
        outputs
    }

    /// Publishes again the answers that are due.
    pub(crate) fn repeat_acks(&mut self, now: Tick, executors: &BTreeSet<AgentId>) -> Vec<Output<()>> {
        if now < self.acks_repeat_at {
            return Vec::new();
        }
        self.acks_repeat_at = now.after_ms(self.ack_repeat_ms);
        // A robot with an executor learns of its steps' ends from the frames.
        let is_shown = |agent: AgentId, ack: &Ack| {
            executors.contains(&agent) && matches!(ack.verdict, Verdict::Applied { .. })
        };
        let acks = self.acks.due(now).filter(|(agent, ack)| !is_shown(*agent, ack));
        acks.map(|(agent, ack)| Message::Ack(agent, ack.clone()).publish()).collect()
    }
}
