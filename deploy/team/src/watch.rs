//! Progress events of a run.

use lamma_protocol::message::Event;

use crate::record::ProcessRecord;

/// Sees events as they happen.
pub trait Watcher {
    /// Something happened.
    fn event(&mut self, event: &Event);

    /// The processes have been started.
    fn started(&mut self, _processes: &[ProcessRecord]) {}

    /// Time has passed.
    fn pulse(&mut self) {}
}

/// Nobody looks.
pub struct Silent;

impl Watcher for Silent {
    fn event(&mut self, _event: &Event) {}
}

impl<F: FnMut(&Event)> Watcher for F {
    fn event(&mut self, event: &Event) {
        self(event);
    }
}
