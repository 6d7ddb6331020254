//! The standing team's journal: changed missions, and now and then a snapshot that replaces all before it.
//!
//! `Standing` calls `write` after each input, and `replay` when it starts.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::Activity;
use lamma_protocol::{AgentId, Epoch, Output, Tick};
use serde::{Deserialize, Serialize};

use super::JournalMismatch;
use super::api::{Alarm, Event, MissionStatus};
use super::clients::conversation::{self, Conversation};
use super::context::Context;
use super::missions::lineup::Lineup;
use super::missions::{Changes, Missions};
use super::outbox::Outbox;
use super::unavailable::StoredClosures;

/// Bytes of changes after which a snapshot is written. A lower limit shortens a replay, but writes all missions more
/// often.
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
    /// The coordinator's own record, and the mission to which each of its sub-goals belongs.
    core: Option<(String, Lineup)>,
    leaving: BTreeSet<AgentId>,
    off_duty: BTreeSet<AgentId>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    paused_robots: BTreeSet<AgentId>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    held: BTreeSet<AgentId>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    alarms: Vec<Alarm>,
    /// The overdue attempts, each with since when.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    overdue: BTreeMap<String, Tick>,
    /// The plan of earlier records is void.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    start_over: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    paused: Option<bool>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    events: Vec<Event>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    conversation: conversation::Changes,
    /// All closures (static facts that observations have changed, such as a closed lane), in a snapshot or if any has
    /// changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    closures: Option<StoredClosures>,
    /// When it was written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    at: Option<Tick>,
}

/// A record that voids the plan and takes the first `robots` robots off duty, for a team that has lost part of its
/// state.
pub fn standstill_record(robots: u16) -> String {
    let contents = Contents {
        missions: Changes::default(),
        core: None,
        leaving: BTreeSet::new(),
        off_duty: (0..robots).map(AgentId).collect(),
        paused_robots: BTreeSet::new(),
        held: BTreeSet::new(),
        alarms: Vec::new(),
        overdue: BTreeMap::new(),
        start_over: true,
        paused: None,
        events: Vec::new(),
        conversation: Vec::new(),
        closures: None,
        at: None,
    };
    // Serialising numbers cannot fail.
    serde_json::to_string(&Record::Changed(contents)).unwrap_or_default()
}

/// The missions in a coordinator's journal that have not reached a final state.
pub fn open_missions<'a>(records: impl IntoIterator<Item = &'a str>) -> Vec<MissionStatus> {
    let mut missions = Missions::default();
    for record in records.into_iter().filter_map(|record| serde_json::from_str(record).ok()) {
        let (Record::Whole(contents) | Record::Changed(contents)) = record;
        missions.restore(contents.missions);
    }
    missions.submitted().map(|mission| mission.status.clone()).collect()
}

/// What the journal has last been told.
#[derive(Debug, Default)]
pub(super) struct Journal {
    /// The coordinator's epoch and whether it was executing. Planning is not journalled, and starts over.
    core: (Epoch, bool),
    leaving: BTreeSet<AgentId>,
    off_duty: BTreeSet<AgentId>,
    paused_robots: BTreeSet<AgentId>,
    held: BTreeSet<AgentId>,
    closures: StoredClosures,
    /// The revision of the table of unavailable things when the closures were last compared.
    unavailable: u64,
    /// The bytes written since the last snapshot, and the size of that snapshot. A large snapshot is worth writing only
    /// after as many bytes of changes.
    bytes: usize,
    snapshot_bytes: usize,
}

impl Journal {
    pub fn write(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
        conversation: &mut Conversation,
    ) {
        let has_plan = matches!(cx.core.activity(), Activity::Executing | Activity::Dispatching);
        let has_moved = update(&mut self.core, &(cx.core.epoch(), has_plan));
        let has_duties = update(&mut self.leaving, &cx.robots.leaving)
            | update(&mut self.off_duty, &cx.core.roster().off_duty)
            | update(&mut self.paused_robots, &cx.robots.paused)
            | update(&mut self.held, &cx.robots.held);
        let has_closures = update(&mut self.unavailable, &cx.unavailable.revision())
            && update(&mut self.closures, &cx.closures.stored());
        if !(has_moved || has_duties || has_closures || missions.has_changes() || conversation.has_changes())
        {
            return;
        }
        let whole = self.bytes >= SNAPSHOT_AFTER.max(self.snapshot_bytes);
        let changes = missions.take_changes();
        let events = missions.events.take_new(cx.core.now());
        let contents = Contents {
            missions: if whole { missions.snapshot() } else { changes },
            core: (has_moved || whole).then(|| (cx.core.snapshot(), cx.progress.lineup.clone())),
            leaving: self.leaving.clone(),
            off_duty: self.off_duty.clone(),
            paused_robots: self.paused_robots.clone(),
            held: self.held.clone(),
            // Their changes come with events, and so are written at once.
            alarms: cx.robots.alarms.clone(),
            overdue: cx.robots.overdue.clone(),
            start_over: false,
            paused: Some(missions.is_paused()),
            events: if whole { missions.events.snapshot() } else { events },
            conversation: conversation.take_changes(whole),
            closures: (has_closures || whole).then(|| self.closures.clone()),
            at: Some(cx.now()),
        };
        let record = if whole { Record::Whole(contents) } else { Record::Changed(contents) };
        // Serialising names, numbers and texts cannot fail.
        let record = serde_json::to_string(&record).unwrap_or_default();
        self.bytes = if whole { 0 } else { self.bytes + record.len() };
        self.snapshot_bytes = if whole { record.len() } else { self.snapshot_bytes };
        outbox.outputs.push_back(Output::Persist(record));
    }

    /// Brings a new team to where its records end, and gives the latest time in them.
    pub(crate) fn replay<'a>(
        &mut self,
        cx: &mut Context,
        missions: &mut Missions,
        conversation: &mut Conversation,
        records: impl IntoIterator<Item = &'a str>,
    ) -> Result<Tick, JournalMismatch> {
        let mut core = None;
        let mut is_paused = false;
        let mut latest = Tick(0);
        let mut alarms = Vec::new();
        for record in records {
            self.bytes += record.len();
            let contents = match serde_json::from_str(record).map_err(|e| JournalMismatch(e.to_string()))? {
                Record::Changed(contents) => contents,
                Record::Whole(contents) => {
                    *missions = Missions::default();
                    *conversation = Conversation::default();
                    self.bytes = 0;
                    contents
                }
            };
            // A record may have its time only in its events.
            let last_event = contents.events.last().map(|event| Tick(0).after_ms(event.time_ms));
            latest = latest.max(contents.at.or(last_event).unwrap_or(latest));
            missions.restore(contents.missions);
            missions.events.restore(contents.events);
            conversation.apply(contents.conversation);
            is_paused = contents.paused.unwrap_or(is_paused);
            self.leaving = contents.leaving;
            self.off_duty = contents.off_duty;
            // A `start_over` record does not know the pauses and alarms, so those of earlier records stay in force.
            if !contents.start_over {
                self.paused_robots = contents.paused_robots;
                self.held = contents.held;
                alarms = contents.alarms;
                cx.robots.overdue = contents.overdue;
            }
            if let Some(closures) = contents.closures {
                self.closures = closures;
            }
            core = contents.core.or(core).filter(|_| !contents.start_over);
        }
        missions.restore_pause(is_paused);
        cx.closures.restore(&self.closures);
        cx.robots.leaving.clone_from(&self.leaving);
        cx.robots.paused.clone_from(&self.paused_robots);
        cx.robots.held.clone_from(&self.held);
        cx.core.set_halted(cx.robots.halted(cx.core.roster(), missions));
        for &agent in &self.off_duty {
            cx.core.set_off_duty(agent, true);
        }
        let now = latest.max(cx.now());
        cx.core.set_now(now);
        missions.set_now(now);
        if let Some((record, lineup)) = core {
            cx.core.restore(&record).map_err(JournalMismatch)?;
            cx.progress.lineup = lineup;
            cx.progress.restored = Some(cx.core.epoch());
            // Robots may hold calls for bids of this epoch.
            cx.epochs.spend(&cx.core);
        }
        cx.robots.restore_alarms(&alarms);
        cx.core.restore_overdue(cx.robots.overdue.clone());
        Ok(latest)
    }
}

/// Sets `known` to `present`, and says whether that has changed it.
fn update<T: Clone + PartialEq>(known: &mut T, present: &T) -> bool {
    let has_changed = known != present;
    if has_changed {
        known.clone_from(present);
    }
    has_changed
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{R2, add, goal, yard};

    #[test]
    fn a_change_is_written_once_and_a_new_team_goes_on_from_it() {
        let new_team = || (Context::new(yard(&[]).0), Missions::default(), Journal::default());
        let (mut cx, mut missions, mut journal) = new_team();
        let (mut outbox, mut conversation) = (Outbox::default(), Conversation::default());
        add(&cx.core, &mut missions, goal("(swept a)"));
        cx.robots.paused.insert(R2);
        for _ in 0..2 {
            journal.write(&cx, &mut missions, &mut outbox, &mut conversation);
        }
        let [Output::Persist(record)] = outbox.outputs.make_contiguous() else { panic!("not one record") };
        let (mut cx, mut restored, mut journal) = new_team();
        journal.replay(&mut cx, &mut restored, &mut conversation, [record.as_str()]).unwrap();
        assert!(restored.all().eq(missions.all()));
        assert_eq!(cx.core.roster().available(), [0]);
    }
}
