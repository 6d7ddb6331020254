//! The store of a standing team's missions, open and recently finished. It tracks what has changed for three readers:
//! the journal, the clients, and admission, which decides who gets robots.
//!
//! `apply`, `edit`, `keep`, `note` and `touch` differ in which readers learn of a change. A *chore* is a mission that
//! the team gives itself; neither journal nor clients see it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::discriminant;

use lamma_machine::machine::tally;
use lamma_pddl::Name;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::stages::PlanningStage;
use lamma_protocol::message::BookedShift;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Tick};
use serde::{Deserialize, Serialize};

use super::escalation::{Approach, Escalation};
use super::events::EventLog;
use super::index::Index;
use super::leftovers::{Leftovers, Untidy};
use super::mission::{Chore, FIRST_CHORE, Key, Mission};
use super::phase::{Event, Phase};
use super::record::MissionRecord;
use crate::api::{EventKind, MissionStatus, State, Submission};

/// Missions that may be open at once.
pub const MAX_OPEN: usize = 50_000;
/// Finished missions that stay in memory and in the journal.
pub const MAX_FINISHED: usize = 500;

pub(crate) const MAX_ID_BYTES: usize = 128;

/// Missions to insert or replace. Restoring a [`Missions::snapshot`] into an empty store rebuilds all missions.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Changes {
    open: Vec<MissionRecord>,
    finished: Vec<(Key, MissionStatus)>,
    /// Missions that go on under another key.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    forgotten: Vec<Key>,
    /// All of [`Missions::unrestored`], if they have changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    unrestored: Option<BTreeSet<String>>,
    /// All of [`Missions::untidy`], if that has changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    untidy: Option<Vec<Untidy>>,
    /// The `tidy` of the finished submissions, which a status omits. An answer queues such a submission again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    tidy: Vec<(Key, bool)>,
    /// The serial of the last book whose jobs have become missions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    book: Option<u64>,
}

fn tidy_flags<'a>(finished: impl IntoIterator<Item = &'a (Key, MissionStatus)>) -> Vec<(Key, bool)> {
    finished.into_iter().filter_map(|(key, status)| Some((*key, status.submission.tidy?))).collect()
}

#[derive(Debug, Default)]
pub(crate) struct Missions {
    open: BTreeMap<Key, Mission>,
    /// The keys of the open submitted missions, by id.
    keys: BTreeMap<String, Key>,
    index: Index,
    chore_count: usize,
    /// The missions that have finished, and have yet to be counted as having passed the older ones.
    passing: Vec<Key>,
    finished: VecDeque<(Key, MissionStatus)>,
    next: Key,
    now: Tick,
    is_paused: bool,
    /// Counts the changes that may alter which missions get robots.
    revision: u64,
    unrestored: BTreeSet<String>,
    untidy: Vec<Untidy>,
    book: u64,
    /// The shifts of that book.
    pub followed_shifts: BTreeMap<String, BookedShift<Time>>,
    /// What the journal lacks.
    edited: BTreeSet<Key>,
    ended: Vec<(Key, MissionStatus)>,
    forgotten: Vec<Key>,
    has_other_unrestored: bool,
    has_other_untidy: bool,
    has_other_book: bool,
    /// Changes that clients and the record have not been told.
    news: Vec<MissionStatus>,
    pub events: EventLog,
    pub leftovers: Leftovers,
}

/// Reading.
impl Missions {
    /// The open missions, oldest first, and then the chores.
    pub fn open(&self) -> impl Iterator<Item = &Mission> {
        self.open.values().map(tally::visit)
    }

    /// The open missions without the chores.
    pub(crate) fn submitted(&self) -> impl DoubleEndedIterator<Item = &Mission> {
        self.open.range(..FIRST_CHORE).map(|(_, mission)| tally::visit(mission))
    }

    /// The number of open missions without the chores.
    pub fn count(&self) -> usize {
        self.open.len() - self.chore_count
    }

    /// The number of active missions without the chores.
    pub(crate) fn active_count(&self) -> usize {
        self.index.active_count()
    }

    pub(crate) fn chores(&self) -> impl Iterator<Item = &Mission> {
        self.open.range(FIRST_CHORE..).map(|(_, mission)| tally::visit(mission))
    }

    pub fn keys(&self, wanted: impl Fn(&Mission) -> bool) -> Vec<Key> {
        self.open().filter(|mission| wanted(mission)).map(|mission| mission.key).collect()
    }

    /// The submitted missions that pass a test which no plain order passes, oldest first. See `index::is_plain`.
    pub(crate) fn unusual(&self, wanted: impl Fn(&Mission) -> bool) -> impl Iterator<Item = &Mission> {
        self.unusual_with_chores(move |mission| !mission.is_chore() && wanted(mission))
    }

    /// The same, and then the chores that pass it.
    pub(crate) fn unusual_with_chores(
        &self,
        wanted: impl Fn(&Mission) -> bool,
    ) -> impl Iterator<Item = &Mission> {
        let is_missed = |mission: &Mission| wanted(mission) && !self.index.unusual.contains(&mission.key);
        debug_assert!(
            !tally::uncounted(|| self.open.values().any(is_missed)),
            "a plain order passes the test"
        );
        self.index.unusual.iter().filter_map(|key| self.get(*key)).filter(move |mission| wanted(mission))
    }

    pub(crate) fn has_unusual(&self, wanted: impl Fn(&Mission) -> bool) -> bool {
        self.unusual(wanted).next().is_some()
    }

    /// As [`Self::keys`], for a test that no plain order passes.
    pub(crate) fn unusual_keys(&self, wanted: impl Fn(&Mission) -> bool) -> Vec<Key> {
        self.unusual_with_chores(wanted).map(|mission| mission.key).collect()
    }

    /// The submitted missions whose goals name an object, oldest first.
    pub(crate) fn naming(&self, object: &Name) -> impl Iterator<Item = &Mission> + use<'_> {
        self.index.naming(object).filter_map(|key| self.get(key))
    }

    /// The missions whose time limits have ended, oldest first.
    pub(crate) fn out_of_time(&self, now: Tick) -> BTreeSet<Key> {
        self.index.expired(now).filter(|key| self.is(*key, |mission| mission.is_out_of_time(now))).collect()
    }

    /// The oldest active mission that this one goes before, by its rank or by its due time.
    pub(crate) fn oldest_behind(&self, ahead: &Mission) -> Option<Key> {
        let queued =
            self.index.oldest_queued(ahead.rank()).filter(|key| ahead.due().is_some() && *key < ahead.key);
        self.index.oldest_below(ahead.rank()).into_iter().chain(queued).min()
    }

    pub(crate) fn get(&self, key: Key) -> Option<&Mission> {
        self.open.get(&key).map(tally::visit)
    }

    /// The open mission with this id.
    pub(crate) fn with_id(&self, id: &str) -> Option<&Mission> {
        self.get(*self.keys.get(id)?)
    }

    /// Whether a mission is open, and passes a test.
    pub fn is(&self, key: Key, test: impl FnOnce(&Mission) -> bool) -> bool {
        self.get(key).is_some_and(test)
    }

    /// A mission that this one could not be planned with. One that awaits a repair may wait for ever, so it counts only while
    /// its invariants bind the team.
    pub(crate) fn ahead_of(&self, mission: &Mission) -> Option<&Mission> {
        let has_invariants = |other: &Mission| other.bans().iter().any(|ban| ban.invariant().is_some());
        let mut others = mission.behind.iter().filter_map(|key| self.get(*key));
        others.find(|other| other.competes() && (!other.phase.awaits_repair() || has_invariants(other)))
    }

    /// The mission for which a robot stays where it is.
    pub(crate) fn keeping(&self, agent: AgentId) -> Option<&Mission> {
        self.unusual(|mission| mission.staying().is_some_and(|stay| stay.robots.contains(&agent))).next()
    }

    pub fn all(&self) -> impl DoubleEndedIterator<Item = &MissionStatus> {
        let finished = self.finished.iter().map(|(_, status)| status);
        finished.chain(self.submitted().map(|mission| &mission.status))
    }

    pub fn find(&self, id: &str) -> Option<&MissionStatus> {
        let open = self.with_id(id).map(|mission| &mission.status);
        open.or_else(|| self.finished.iter().map(|(_, status)| status).rfind(|it| it.submission.id == id))
    }

    /// The key of an open or a recently finished mission.
    pub(crate) fn key_of(&self, id: &str) -> Option<Key> {
        self.keys.get(id).copied().or_else(|| {
            self.finished.iter().rfind(|(_, status)| status.submission.id == id).map(|(key, _)| *key)
        })
    }

    /// The facts that were withdrawn for missions that have ended, and may have to be restored.
    pub(crate) fn unrestored(&self) -> &BTreeSet<String> {
        &self.unrestored
    }

    /// What missions that have ended have not put back.
    pub(crate) fn untidy(&self) -> &[Untidy] {
        &self.untidy
    }

    /// The serial of the last book whose jobs have become missions.
    pub(crate) fn followed_book(&self) -> u64 {
        self.book
    }

    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// The key that the next submitted mission will get.
    pub fn next_key(&self) -> Key {
        self.next
    }

    pub(crate) fn is_paused(&self) -> bool {
        self.is_paused
    }

    pub(crate) fn news(&self) -> &[MissionStatus] {
        &self.news
    }
}

/// Changing.
impl Missions {
    pub(crate) fn set_now(&mut self, now: Tick) {
        self.now = now;
    }

    pub(crate) fn follow_book(&mut self, serial: u64) {
        (self.book, self.has_other_book) = (serial, true);
    }

    /// Adds a mission in the phase [`Phase::Reading`].
    pub fn add(&mut self, submission: Submission) -> Key {
        let key = self.next;
        self.next += 1;
        let mission = Mission::new(key, submission, self.now);
        self.events.push_mission(&mission.status);
        self.news.push(mission.status.clone());
        self.insert(mission);
        self.publish(key, true);
        key
    }

    fn insert(&mut self, mut mission: Mission) {
        self.remove(mission.key);
        if mission.is_chore() {
            self.chore_count += 1;
        } else {
            self.keys.insert(mission.id().into(), mission.key);
        }
        self.index.file(&mut mission);
        self.index.file_objects(&mut mission);
        self.open.insert(mission.key, mission);
    }

    fn remove(&mut self, key: Key) -> Option<Mission> {
        let mut mission = self.open.remove(&key)?;
        self.index.remove(&mut mission);
        self.chore_count -= usize::from(mission.is_chore());
        if self.keys.get(mission.id()) == Some(&key) {
            self.keys.remove(mission.id());
        }
        Some(mission)
    }

    pub(crate) fn add_chore(&mut self, chore: Chore, submission: Submission, task: MissionSpec) {
        let mut mission = Mission::new(chore.key(), submission, self.now);
        mission.understanding = Some(task);
        self.insert(mission);
        self.apply(chore.key(), Event::Understood);
    }

    /// Gives a mission the phase that [`Phase::after`] computes. False if the mission is not open, or the event means nothing to it.
    pub fn apply(&mut self, key: Key, event: Event) -> bool {
        let Some(mission) = self.open.get_mut(&key) else { return false };
        let Some(phase) = mission.phase.after(event) else { return false };
        let before = std::mem::replace(&mut mission.phase, phase);
        let has_moved = discriminant(&before) != discriminant(&mission.phase)
            || before.needs_check() != mission.phase.needs_check();
        self.publish(key, has_moved);
        true
    }

    /// Changes other things about an open mission than its phase.
    pub(crate) fn edit(&mut self, key: Key, change: impl FnOnce(&mut Mission)) {
        self.keep(key, change);
        self.publish(key, true);
    }

    /// Changes what neither clients, nor admission, nor a restarted team need to know at once. That is never its goal.
    pub(crate) fn note(&mut self, key: Key, change: impl FnOnce(&mut Mission)) {
        self.decide(key, change);
    }

    /// As [`Self::note`], for a change that returns a decision. `None` if the mission has ended.
    pub(crate) fn decide<D>(&mut self, key: Key, change: impl FnOnce(&mut Mission) -> D) -> Option<D> {
        let mission = tally::visit(self.open.get_mut(&key)?);
        let decision = change(mission);
        self.index.file(mission);
        Some(decision)
    }

    /// Changes what a restarted team has to know, and neither clients nor admission.
    pub fn keep(&mut self, key: Key, change: impl FnOnce(&mut Mission)) {
        let Some(mission) = self.open.get_mut(&key) else { return };
        change(mission);
        self.index.file(mission);
        self.index.file_objects(mission);
        self.edited.extend((!mission.is_chore()).then_some(key));
    }

    /// A mission has finished before the older ones that are active. They learn of it in [`Self::count_passings`].
    pub(crate) fn note_passing(&mut self, finished: Key) {
        self.passing.push(finished);
        if self.passing.len() >= self.open.len() {
            self.count_passings();
        }
    }

    /// Brings `Ageing::passed` up to date, in one pass for all missions that have finished. Running missions count as
    /// passed too: a robot may only be driving towards one, and may turn away again.
    pub(crate) fn count_passings(&mut self) {
        let mut passing = std::mem::take(&mut self.passing);
        passing.sort_unstable();
        let older = self.open.range_mut(..passing.last().copied().unwrap_or(0));
        for (key, mission) in older.map(tally::visit).filter(|(_, mission)| mission.is_active()) {
            mission.ageing.passed += (passing.len() - passing.partition_point(|other| other <= key)) as u32;
        }
    }

    /// Raises the revision so that admission is decided again, for a change that the journal does not need.
    pub(crate) fn touch(&mut self) {
        self.revision += 1;
    }

    /// Chooses another way to plan a mission. A search that runs for the previous way is ended.
    pub(crate) fn set_approach(&mut self, key: Key, approach: Approach) {
        let needs_round = approach.is_whole() && PlanningStage::WholePlans.is_off();
        let approach = if needs_round { Approach::Round } else { approach };
        self.note(key, |mission| mission.escalation = Escalation::to(approach));
        if self.is(key, Mission::is_being_planned) {
            self.apply(key, Event::Released);
        }
        self.touch();
    }

    /// Forgets a plan that has been handed out, or is of no use.
    pub(crate) fn drop_plan(&mut self, key: Key) {
        if self.is(key, |mission| matches!(mission.phase, Phase::Planned { .. })) {
            self.apply(key, Event::Released);
        }
    }

    /// A withdrawn fact needs no restoring any more.
    pub(crate) fn settle_withdrawn(&mut self, fact: &str) {
        self.has_other_unrestored |= self.unrestored.remove(fact);
    }

    pub(crate) fn set_untidy(&mut self, mut untidy: Vec<Untidy>) {
        untidy.retain(|entry| !entry.literals.is_empty());
        self.has_other_untidy |= untidy != self.untidy;
        self.untidy = untidy;
    }

    fn leave_withdrawn(&mut self, key: Key) {
        if let Some(mission) = self.open.get_mut(&key) {
            self.has_other_unrestored |= !mission.withdrawn.is_empty();
            self.unrestored.append(&mut mission.withdrawn);
        }
    }

    pub(crate) fn set_paused(&mut self, paused: bool) {
        if std::mem::replace(&mut self.is_paused, paused) != paused {
            self.events.push(EventKind::Team { paused });
            for key in self.keys(|_| true) {
                self.publish(key, false);
            }
        }
    }

    /// Updates a mission's status from its phase. Clients learn of a changed status, and the journal of a changed
    /// status or an edit.
    fn publish(&mut self, key: Key, is_edited: bool) {
        let Some(mission) = self.open.get_mut(&key) else { return };
        let state = mission.status.state;
        let is_news = mission.show(self.is_paused);
        self.index.file(mission);
        if is_news {
            mission.since = self.now;
        }
        if is_news || is_edited {
            self.revision += 1;
        }
        if mission.is_chore() {
            return;
        }
        if mission.status.state != state {
            self.events.push_mission(&mission.status);
        }
        if is_news {
            self.news.push(mission.status.clone());
        }
        if is_news || is_edited {
            self.edited.insert(key);
        }
    }

    /// Moves a mission to a final state, and gives it as it was.
    pub(crate) fn end(
        &mut self,
        key: Key,
        state: State,
        outcome: OutcomeKind,
        reason: Option<String>,
    ) -> Option<Mission> {
        debug_assert!(state.is_final());
        self.leave_withdrawn(key);
        let mission = self.remove(key)?;
        self.revision += 1;
        if !mission.is_chore() {
            let total_ms = Some(mission.age_ms(self.now));
            let status =
                MissionStatus { state, outcome: Some(outcome), reason, total_ms, ..mission.status.clone() };
            self.events.push_mission(&status);
            if state != State::Done && status.row.is_some() {
                self.leftovers.undone.push((status.submission.id.clone(), state));
            }
            self.news.push(status.clone());
            self.ended.push((key, status.clone()));
            // Both changes go into one record of the journal, so that no turn is counted twice or not at all.
            if let Some(series) = mission.series {
                let now = self.now;
                self.edit(series, |series| series.turns.count(&mut series.status, &status, now));
            }
            self.restore(Changes { finished: vec![(key, status)], ..Changes::default() });
        }
        Some(mission)
    }

    pub(crate) fn end_chore(&mut self, chore: Chore) {
        self.end(chore.key(), State::Cancelled, OutcomeKind::GaveUp, None);
    }

    /// Drops a mission without an outcome, since it is added again.
    pub(crate) fn forget(&mut self, key: Key) {
        self.leave_withdrawn(key);
        self.forgotten.push(key);
        self.revision += 1;
        self.restore(Changes { forgotten: vec![key], ..Changes::default() });
    }

    pub(crate) fn take_news(&mut self) -> Vec<MissionStatus> {
        std::mem::take(&mut self.news)
    }
}

/// Journalling.
impl Missions {
    pub(crate) fn has_changes(&self) -> bool {
        !self.edited.is_empty()
            || !self.ended.is_empty()
            || self.events.has_new()
            || self.has_other_unrestored
            || self.has_other_untidy
            || self.has_other_book
    }

    pub(crate) fn take_changes(&mut self) -> Changes {
        let edited = std::mem::take(&mut self.edited);
        Changes {
            open: edited.iter().filter_map(|key| self.open.get(key)).map(MissionRecord::from).collect(),
            tidy: tidy_flags(&self.ended),
            finished: std::mem::take(&mut self.ended),
            forgotten: std::mem::take(&mut self.forgotten),
            unrestored: std::mem::take(&mut self.has_other_unrestored).then(|| self.unrestored.clone()),
            untidy: std::mem::take(&mut self.has_other_untidy).then(|| self.untidy.clone()),
            book: std::mem::take(&mut self.has_other_book).then_some(self.book),
        }
    }

    pub(crate) fn snapshot(&self) -> Changes {
        Changes {
            open: self.submitted().map(MissionRecord::from).collect(),
            tidy: tidy_flags(&self.finished),
            finished: self.finished.iter().cloned().collect(),
            forgotten: Vec::new(),
            unrestored: Some(self.unrestored.clone()).filter(|facts| !facts.is_empty()),
            untidy: Some(self.untidy.clone()).filter(|untidy| !untidy.is_empty()),
            book: Some(self.book).filter(|serial| *serial > 0),
        }
    }

    pub(crate) fn restore_pause(&mut self, paused: bool) {
        self.is_paused = paused;
    }

    pub fn restore(&mut self, changes: Changes) {
        if let Some(facts) = changes.unrestored {
            self.unrestored = facts;
        }
        self.book = changes.book.unwrap_or(self.book);
        if let Some(untidy) = changes.untidy {
            self.untidy = untidy;
        }
        for mission in changes.open.into_iter().map(Mission::from) {
            self.next = self.next.max(mission.key + 1);
            self.insert(mission);
        }
        let tidy = BTreeMap::from_iter(changes.tidy);
        for (key, mut status) in changes.finished {
            status.submission.tidy = status.submission.tidy.or(tidy.get(&key).copied());
            self.next = self.next.max(key + 1);
            self.remove(key);
            if self.finished.len() == MAX_FINISHED {
                self.finished.pop_front();
            }
            self.finished.push_back((key, status));
        }
        for key in changes.forgotten {
            self.remove(key);
            self.finished.retain(|(other, _)| *other != key);
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::Condition;

    use super::*;
    use crate::api::Objective;
    use crate::missions::reason::Reason;
    use lamma_rolling::Outage;

    #[test]
    fn a_mission_that_awaits_an_answer_keeps_its_tidy_flag_through_a_restart() {
        let mut missions = Missions::default();
        let key = missions.add(Submission { tidy: Some(false), ..submission() });
        missions.end(key, State::NeedsClarification, OutcomeKind::NeedsClarification, None);
        for changes in [missions.snapshot(), missions.take_changes()] {
            let mut restarted = Missions::default();
            restarted.restore(serde_json::from_str(&serde_json::to_string(&changes).unwrap()).unwrap());
            assert_eq!(restarted.find("m").unwrap().submission.tidy, Some(false));
        }
    }

    fn submission() -> Submission {
        Submission::new("m", Objective::Goal("(and)".into()))
    }

    fn with_ready_mission() -> (Missions, Key) {
        let mut missions = Missions::default();
        let key = missions.add(submission());
        missions.edit(key, |mission| mission.understanding = Some(MissionSpec::of_goal(&Condition::TRUE)));
        assert!(missions.apply(key, Event::Understood));
        missions.take_news();
        missions.take_changes();
        missions.events.take_new(Tick(0));
        (missions, key)
    }

    #[test]
    fn only_a_change_is_told_journalled_and_counted() {
        let (mut missions, key) = with_ready_mission();
        missions.apply(key, Event::Waits(Some(Reason::FreeRobot)));
        assert_eq!((missions.take_news().len(), missions.take_changes().open.len()), (1, 1));
        assert!(!missions.events.has_new(), "its state is the same");
        let revision = missions.revision();
        missions.apply(key, Event::Waits(Some(Reason::FreeRobot)));
        assert!(!missions.has_changes() && missions.news().is_empty() && missions.revision() == revision);
        missions.apply(key, Event::Started);
        assert!(missions.events.has_new() && missions.revision() > revision);
    }

    #[test]
    fn a_pause_covers_the_reason_and_gives_it_back() {
        let (mut missions, key) = with_ready_mission();
        missions.apply(key, Event::Waits(Some(Reason::FreeRobot)));
        for (paused, reason) in [(true, Reason::Paused), (false, Reason::FreeRobot)] {
            missions.set_paused(paused);
            assert_eq!(missions.find("m").unwrap().reason, Some(reason.to_string()));
        }
    }

    #[test]
    fn the_journal_keeps_each_phase_that_outlives_the_process() {
        let why = || Reason::NoPlan("why".into());
        let blocked = |is_stale| Event::NoPlan { why: why(), is_proved: is_stale, outcome: None, is_stale };
        let events = [
            (Event::Postponed(why()), "Dormant"),
            (Event::Started, "Running"),
            (Event::Suspected(None), "Checking"),
            (Event::Doubted(why()), "Unsettled"),
            (blocked(false), "is_proved: false, outcome: None, is_stale: false"),
            (blocked(true), "is_proved: true, outcome: None, is_stale: true"),
            (Event::Withdrawn(Some(why())), "Withdrawing(Some"),
            (Event::NeedsPlan { is_alone: false }, "Ready"),
            (Event::CutOff(vec![Outage::Equipment], why()), "Ready"),
        ];
        for (event, expected) in events {
            let (mut missions, key) = with_ready_mission();
            assert!(missions.apply(key, event));
            let text = serde_json::to_string(&missions.take_changes()).unwrap();
            let mut restarted = Missions::default();
            restarted.restore(serde_json::from_str(&text).unwrap());
            let phase = format!("{:?}", restarted.get(key).unwrap().phase());
            assert!(phase.contains(expected), "{phase}");
            assert_eq!(restarted.find("m"), missions.find("m"));
        }
    }

    #[test]
    fn a_chore_is_neither_shown_nor_journalled() {
        let mut missions = Missions::default();
        for chore in [Chore::Idle(AgentId(7)), Chore::SetDown(AgentId(7))] {
            missions.add_chore(chore, submission(), MissionSpec::of_goal(&Condition::TRUE));
            assert!(missions.apply(chore.key(), Event::Started));
            assert_eq!(Chore::of(chore.key()), Some(chore));
        }
        missions.end_chore(Chore::Idle(AgentId(7)));
        assert_eq!((missions.chores().count(), missions.all().count()), (1, 0));
        assert!(!missions.has_changes() && missions.news().is_empty());
    }
}
