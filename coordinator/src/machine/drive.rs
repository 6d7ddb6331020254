//! The two ways to drive a coordinator.

use lamma_protocol::{Input, Machine, Output, Tick};

use crate::job::{CoordinatorDone, CoordinatorJob};
use crate::machine::Coordinator;
use crate::machine::work::{Done, Task, Work, WorkDone};

/// A coordinator that hands out all its long work, so that it answers and notices losses while an auction computes.
pub struct Responsive(pub Coordinator);

impl Machine for Responsive {
    type Job = Work;
    type Done = WorkDone;

    fn handle(&mut self, now: Tick, input: Input<'_, WorkDone>) {
        self.0.input(now, input);
    }

    fn poll_output(&mut self) -> Option<Output<Work>> {
        self.0.outbox.outputs.pop_front()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        self.0.next_timeout()
    }
}

/// Driven directly, a coordinator computes its auctions itself and hands out only [`CoordinatorJob`]s.
impl Machine for Coordinator {
    type Job = CoordinatorJob;
    type Done = CoordinatorDone;

    fn handle(&mut self, now: Tick, input: Input<'_, CoordinatorDone>) {
        let input = match input {
            Input::Done(job, done) => Input::Done(job, WorkDone(Done::Job(done))),
            Input::Message(topic, envelope) => Input::Message(topic, envelope),
            Input::Frame(frame) => Input::Frame(frame),
            Input::PeerHint(agent) => Input::PeerHint(agent),
            Input::Timeout => Input::Timeout,
        };
        self.input(now, input);
    }

    fn poll_output(&mut self) -> Option<Output<CoordinatorJob>> {
        loop {
            return Some(match self.outbox.outputs.pop_front()? {
                Output::Spawn(id, Work(Task::Resume(auction, bids))) => {
                    self.input(self.now, Input::Done(id, WorkDone(Done::Resumed(auction.resume(bids)))));
                    continue;
                }
                Output::Spawn(id, Work(Task::Job(job))) => Output::Spawn(id, job),
                // Only a standing team asks for it.
                Output::Spawn(_, Work(Task::Alone(_))) => continue,
                Output::Publish(topic, message) => Output::Publish(topic, message),
                Output::PublishFrame(words) => Output::PublishFrame(words),
                Output::Cancel(id) => Output::Cancel(id),
                Output::Persist(record) => Output::Persist(record),
                Output::Log(line) => Output::Log(line),
                Output::Record(entry) => Output::Record(entry),
                Output::Finish => Output::Finish,
            });
        }
    }

    fn poll_timeout(&self) -> Option<Tick> {
        self.next_timeout()
    }
}
