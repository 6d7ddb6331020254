//! Processes that were stopped (Ctrl-Z, a debugger, a fault on purpose) and do not go on.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rustix::process::{Pid, WaitId, WaitIdOptions, waitid};

/// How long a process may stand still before others take its place.
pub const PATIENCE: Duration = Duration::from_secs(2);

/// How often it is looked who was stopped. That takes a system call for each child, so large teams have longer pauses.
const LOOK: Duration = Duration::from_millis(50);
const LOOK_PER_CHILD: Duration = Duration::from_micros(200);

/// Who stands still, and since when.
#[derive(Debug, Default)]
pub struct Standstill {
    next_look: Option<Instant>,
    since: BTreeMap<u32, Instant>,
    /// Those that were reported overdue and have not continued.
    pub paused: BTreeSet<u32>,
}

impl Standstill {
    /// Those of the children that have stood still for too long by now; each is told of once.
    pub(crate) fn overdue(&mut self, children: impl Iterator<Item = u32>) -> Vec<u32> {
        let now = Instant::now();
        if self.next_look.is_some_and(|at| now < at) {
            return Vec::new();
        }
        let mut pause = Duration::ZERO;
        for child in children {
            self.look(child, now);
            pause += LOOK_PER_CHILD;
        }
        self.next_look = Some(now + pause.max(LOOK));
        let long = |since: &Instant| now - *since >= PATIENCE;
        let overdue: Vec<u32> = self.since.iter().filter(|(_, since)| long(since)).map(|(c, _)| *c).collect();
        self.since.retain(|_, since| !long(since));
        self.paused.extend(&overdue);
        overdue
    }

    fn look(&mut self, child: u32, now: Instant) {
        let Some(pid) = Pid::from_raw(child.cast_signed()) else { return };
        let options = WaitIdOptions::STOPPED | WaitIdOptions::CONTINUED | WaitIdOptions::NOHANG;
        // One that has ended was seen to by the keeper: it is no child any more.
        while let Ok(Some(status)) = waitid(WaitId::Pid(pid), options) {
            if status.stopped() {
                self.since.insert(child, now);
            } else {
                self.since.remove(&child);
                self.paused.remove(&child);
            }
        }
    }
}
