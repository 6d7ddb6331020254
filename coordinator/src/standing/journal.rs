//! The standing team's journal: changed missions, and now and then a snapshot that replaces all before it.

use std::collections::BTreeSet;

use lamma_protocol::{AgentId, Epoch, Output};
use serde::{Deserialize, Serialize};

use super::Standing;
use super::api::State;
use super::lineup::Lineup;
use super::store::Changes;
use crate::machine::Coordinator;
use crate::phase::Phase;

/// Bytes of changes after which a snapshot is written.
const SNAPSHOT_AFTER: usize = 1 << 20;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Record {
    Whole(Contents),
    Changed(Contents),
}

#[derive(Serialize, Deserialize)]
struct Contents {
    missions: Changes,
    /// The coordinator's own record, and whose sub-goals it speaks of.
    core: Option<(String, Lineup)>,
    leaving: BTreeSet<AgentId>,
    off_duty: BTreeSet<AgentId>,
}

/// How far the journal is.
#[derive(Debug, Default)]
pub(super) struct Journalled {
    /// The coordinator's epoch and whether it was executing. Planning is not journalled, and starts over.
    core: (Epoch, bool),
    bytes: usize,
    pub duty_changed: bool,
}

impl Standing {
    pub(super) fn persist(&mut self) {
        let core = (self.core.fleet.epoch, matches!(self.core.phase, Phase::Executing(_)));
        let moved = std::mem::replace(&mut self.journalled.core, core) != core;
        if !(std::mem::take(&mut self.journalled.duty_changed) || moved || self.store.has_changes()) {
            return;
        }
        let whole = self.journalled.bytes >= SNAPSHOT_AFTER;
        let changes = self.store.take_changes();
        let contents = Contents {
            missions: if whole { self.store.snapshot() } else { changes },
            core: (moved || whole).then(|| (self.core.snapshot(), self.lineup.clone())),
            leaving: self.leaving.clone(),
            off_duty: self.core.fleet.roster.off_duty.clone(),
        };
        let record = if whole { Record::Whole(contents) } else { Record::Changed(contents) };
        // Names, numbers and texts do encode.
        let record = serde_json::to_string(&record).unwrap_or_default();
        self.journalled.bytes = if whole { 0 } else { self.journalled.bytes + record.len() };
        self.outputs.push_back(Output::Persist(record));
    }

    pub(super) fn replay<'a>(&mut self, records: impl IntoIterator<Item = &'a str>) -> Result<(), String> {
        let mut core = None;
        for record in records {
            self.journalled.bytes += record.len();
            let contents = match serde_json::from_str(record).map_err(|e| e.to_string())? {
                Record::Changed(contents) => contents,
                Record::Whole(contents) => {
                    (self.store, self.journalled.bytes) = Default::default();
                    contents
                }
            };
            self.store.apply(contents.missions);
            (self.leaving, self.core.fleet.roster.off_duty) = (contents.leaving, contents.off_duty);
            core = contents.core.or(core);
        }
        let Some((record, lineup)) = core else { return Ok(()) };
        // Losses are not taken over: every process may be new, and who is still gone is found out again.
        let kept = Coordinator::resume(self.core.config.clone(), [record.as_str()], self.core.now)?;
        (self.core.fleet.epoch, self.core.fleet.granted_lost) = (kept.fleet.epoch, kept.fleet.granted_lost);
        (self.core.mission, self.core.phase, self.core.outbox) = (kept.mission, kept.phase, kept.outbox);
        self.core.mission.result = None;
        // Robots may hold calls for bids of this epoch.
        self.scheduling.used_epoch = self.core.fleet.epoch;
        let planned = lineup.missions();
        for key in self.store.keys(|mission| mission.is(State::Running) && !planned.contains(&mission.key)) {
            self.store.set(key, State::Queued, None, self.core.now);
        }
        self.lineup = lineup;
        Ok(())
    }
}
