//! Gives the record the open part of the table of jobs, for the live page and the report.

use lamma_planning::mission::result::JobResult;
use lamma_protocol::Tick;
use lamma_protocol::record::Entry;

use crate::context::Context;
use crate::lifecycle::jobs::open_rows;
use crate::missions::Missions;

/// The pause between two looks at the table: at least, and for each row. That bounds their share of the time and of the record.
const LEAST_PAUSE_MS: u64 = 500;
const PAUSE_PER_ROW_MS: u64 = 20;

#[derive(Debug, Default)]
pub(crate) struct OpenJobs {
    /// `None` until this process has looked, since the record may have the rows of an earlier one.
    recorded: Option<Vec<JobResult>>,
    /// The frame's version and the events' cursor at the last look.
    seen: (u64, u64),
    next_look: Tick,
}

impl OpenJobs {
    pub fn next_entry(&mut self, cx: &Context, missions: &Missions) -> Option<Entry> {
        let present = (cx.core.view().frame()?.version(), missions.events.last_cursor());
        let is_due = cx.stopping.is_some() || cx.now() >= self.next_look;
        if !is_due || present == self.seen || present.1 == 0 || !cx.core.view().is_readable() {
            return None;
        }
        let jobs = open_rows(&cx.core, &cx.progress, missions);
        self.seen = present;
        self.next_look = cx.now().after_ms(LEAST_PAUSE_MS.max(PAUSE_PER_ROW_MS * jobs.len() as u64));
        let is_new = self.recorded.replace(jobs.clone()).is_none_or(|recorded| recorded != jobs);
        is_new.then_some(Entry::OpenJobs { jobs })
    }
}
