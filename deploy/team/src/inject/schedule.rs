//! Tells the [sequencer](super::sequencer) which steps to expect in each epoch.
//!
//! The simulator never sees plans, so it cannot tell a slow robot from one that has nothing to do. With logical-time
//! faults the coordinator's endpoint therefore copies the precedence constraints of its directives to the run's folder.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::task::Waker;
use std::time::Duration;

use lamma_bus::{Bus, PublishError, Received, Stats, WaitError};
use lamma_protocol::codec::decode;
use lamma_protocol::message::{Directive, Order};
use lamma_protocol::{Awaits, Epoch, Interest, Message, Node, ScheduledStep, ScheduledSteps, Topic};

fn file(folder: &Path, epoch: Epoch) -> PathBuf {
    folder.join("faults").join(format!("schedule-{}.json", epoch.0))
}

/// The schedule of an epoch, once it is written in full.
pub(super) fn read(folder: &Path, epoch: Epoch) -> Option<ScheduledSteps> {
    serde_json::from_slice(&std::fs::read(file(folder, epoch)).ok()?).ok()
}

/// Wraps the coordinator's endpoint of the bus, and writes each epoch's schedule that it publishes to a file.
pub(crate) struct ScheduleTap<B> {
    inner: B,
    folder: Option<PathBuf>,
    written: Option<Epoch>,
    pending: BTreeMap<Epoch, ScheduledSteps>,
}

impl<B: Bus> ScheduleTap<B> {
    /// Writes into the run's `folder`; without one it only forwards.
    pub fn new(inner: B, folder: Option<&Path>) -> Self {
        ScheduleTap { inner, folder: folder.map(Path::to_path_buf), written: None, pending: BTreeMap::new() }
    }

    /// Writes the pending schedules. They are complete when the event loop receives or waits, since it first publishes
    /// all outputs of an input.
    fn flush(&mut self) {
        let Some(folder) = &self.folder else { return };
        for (epoch, schedule) in std::mem::take(&mut self.pending) {
            // Only the open epoch's schedule is ever read.
            if let Some(earlier) = self.written.replace(epoch) {
                let _ = std::fs::remove_file(file(folder, earlier));
            }
            let path = file(folder, epoch);
            if let Err(error) = std::fs::write(&path, serde_json::to_vec(&schedule).unwrap_or_default()) {
                tracing::error!("cannot write {}: {error}", path.display());
            }
        }
    }
}

impl<B: Bus> Bus for ScheduleTap<B> {
    fn node(&self) -> Node {
        self.inner.node()
    }

    fn publish_bytes(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        if let (Topic::Directive(agent), Some(_)) = (topic, &self.folder)
            && let Ok(envelope) = decode(topic, bytes)
            && let Message::Directive(_, Directive { epoch, order }) = envelope.message
            && Some(epoch) > self.written
        {
            match order {
                Order::Execute(steps) => {
                    let steps = steps.iter().map(ScheduledStep::of).collect();
                    self.pending.entry(epoch).or_default().insert(agent.0, steps);
                }
                // The clock must not run on in the empty plan with which a run has ended.
                Order::Leave => self.pending.clear(),
                _ => {}
            }
        }
        self.inner.publish_bytes(topic, bytes)
    }

    fn publish_frame(&mut self, words: &[u64]) -> Result<(), PublishError> {
        self.inner.publish_frame(words)
    }

    fn receive(&mut self, sink: &mut dyn FnMut(Received<'_>)) -> usize {
        self.flush();
        self.inner.receive(sink)
    }

    fn wait(&mut self, timeout: Option<Duration>) -> Result<bool, WaitError> {
        self.flush();
        self.inner.wait(timeout)
    }

    fn follow(&mut self, interest: &dyn Fn() -> Option<Interest>) {
        self.inner.follow(interest);
    }

    fn await_frames(&mut self, awaits: Awaits) {
        self.inner.await_frames(awaits);
    }

    fn waker(&self) -> Waker {
        self.inner.waker()
    }

    fn stats(&self) -> &Stats {
        self.inner.stats()
    }
}
