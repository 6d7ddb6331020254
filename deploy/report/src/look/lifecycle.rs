//! Whether a run goes on.

use lamma_protocol::record::{Begin, Entry};

use super::usage::Process;

/// What the event log says of a run's processes and of its end.
#[derive(Clone, Debug, Default)]
pub(crate) struct Lifecycle {
    pids: Vec<u32>,
    /// How it ended, unless the team was resumed afterwards.
    pub outcome: Option<String>,
}

impl Lifecycle {
    pub(crate) fn learn(&mut self, entry: &Entry) {
        match entry {
            Entry::Started { pid, .. } => {
                self.pids.push(*pid);
                self.outcome = None;
            }
            Entry::End { outcome, .. } => self.outcome = Some(outcome.clone()),
            _ => {}
        }
    }

    /// Whether one of its processes is alive. Before the first has started, that is its launcher, whose pid is part of
    /// the run's id.
    pub fn goes_on(&self, begin: &Begin) -> bool {
        let launcher = begin.run.split('-').nth(2).and_then(|pid| pid.parse().ok());
        let pids = if self.pids.is_empty() { launcher.as_slice() } else { &self.pids };
        self.outcome.is_none() && pids.iter().any(|pid| Process::of(*pid).is_some())
    }
}
