//! The coordinator as a state machine.

use lamma_protocol::{Input, JobId, Machine, Output, Tick};

use crate::machine::Coordinator;
use crate::machine::work::{Done, Work};

/// It hands out all its long work, so that it answers and notices losses while an auction computes.
impl Machine for Coordinator {
    type Job = Work;
    type Done = Done;
    fn handle(&mut self, now: Tick, input: Input<'_, Done>) {
        self.input(now, input);
    }

    fn poll_output(&mut self) -> Option<Output<Work>> {
        self.outbox.outputs.pop_front()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        self.next_timeout()
    }
}

/// An output for a machine with other jobs. `spawn` says what becomes of a job.
pub fn map_job<J>(output: Output<Work>, spawn: impl FnOnce(JobId, Work) -> Option<J>) -> Option<Output<J>> {
    Some(match output {
        Output::Spawn(id, work) => Output::Spawn(id, spawn(id, work)?),
        Output::Publish(topic, message) => Output::Publish(topic, message),
        Output::PublishFrame(words) => Output::PublishFrame(words),
        Output::Cancel(id) => Output::Cancel(id),
        Output::Persist(record) => Output::Persist(record),
        Output::Log(line) => Output::Log(line),
        Output::Record(entry) => Output::Record(entry),
        Output::Finish => Output::Finish,
    })
}
