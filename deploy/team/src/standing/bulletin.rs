//! What the control socket knows of a standing team without asking its coordinator: a recent status, the changes of
//! missions since then, and how long the coordinator takes for a *pass* of its event loop. With it, `status` answers
//! while the coordinator is overloaded, and says so.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lamma_standing::{Answer, MissionStatus, Overload};

/// How long `status` waits for the coordinator. A pass that takes as long is an overload.
pub(super) const PATIENCE: Duration = Duration::from_secs(2);
/// How long such a pass is reported after it has ended.
const MEMORY: Duration = Duration::from_secs(10);
/// How often the status is renewed, which takes a pass through all robots and missions.
const RENEWAL: Duration = Duration::from_secs(10);
const BUSY: &str = "the coordinator has been too busy to respond";

#[derive(Clone)]
pub(super) struct SharedBulletin(Arc<Mutex<Bulletin>>);

impl SharedBulletin {
    pub fn new(status: Answer, now: Instant) -> SharedBulletin {
        let bulletin = Bulletin { status, taken_at: now, news: Vec::new(), passed_at: now, long_pass: None };
        SharedBulletin(Arc::new(Mutex::new(bulletin)))
    }

    pub fn lock(&self) -> MutexGuard<'_, Bulletin> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(super) struct Bulletin {
    status: Answer,
    taken_at: Instant,
    /// The changes since `taken_at`, oldest first.
    news: Vec<MissionStatus>,
    /// When the last pass ended. An idle coordinator has several in a second.
    passed_at: Instant,
    /// The end and the length of the last pass that was too long.
    long_pass: Option<(Instant, Duration)>,
}

impl Bulletin {
    pub fn is_old(&self, now: Instant) -> bool {
        now >= self.taken_at + RENEWAL
    }

    pub(crate) fn renew(&mut self, status: Answer, now: Instant) {
        (self.status, self.taken_at) = (status, now);
        self.news.clear();
    }

    pub(crate) fn note_change(&mut self, mission: MissionStatus) {
        self.news.push(mission);
    }

    pub(crate) fn note_pass(&mut self, now: Instant) {
        let took = now - std::mem::replace(&mut self.passed_at, now);
        if took >= PATIENCE {
            self.long_pass = Some((now, took));
        }
    }

    /// The overload that a recent pass has shown.
    pub fn overload(&self, now: Instant) -> Option<Overload> {
        let (_, took) = self.long_pass.filter(|(end, _)| now < *end + MEMORY)?;
        Some(Overload::new(BUSY, took))
    }

    /// The answer to a `status` for which the coordinator has had no time. `None` if only the archive can have the mission.
    pub fn status(&self, id: Option<&str>, now: Instant) -> Option<Answer> {
        let mut overload = Overload::new(BUSY, PATIENCE.max(now - self.passed_at));
        overload.age_ms = Some((now - self.taken_at).as_millis() as u64);
        let mut answer = self.status.clone();
        answer.missions = with_news(answer.missions, &self.news);
        answer.overload = Some(overload);
        if let Some(id) = id {
            answer.missions.retain(|mission| mission.submission.id == id);
            (answer.metrics, answer.rounds) = (None, None);
        }
        Some(answer).filter(|answer| id.is_none() || !answer.missions.is_empty())
    }
}

/// The missions after some changes, in the order of `status`: finished ones by their ends, then open ones by submission.
fn with_news(known: Vec<MissionStatus>, news: &[MissionStatus]) -> Vec<MissionStatus> {
    let mut by_id: BTreeMap<String, (usize, MissionStatus)> = BTreeMap::new();
    for (position, mission) in known.into_iter().chain(news.iter().cloned()).enumerate() {
        let earlier = by_id
            .get(&mission.submission.id)
            .filter(|(_, it)| !it.state.is_final() && !mission.state.is_final());
        let position = earlier.map_or(position, |(position, _)| *position);
        by_id.insert(mission.submission.id.clone(), (position, mission));
    }
    let mut all = Vec::from_iter(by_id.into_values());
    all.sort_by_key(|(position, mission)| (!mission.state.is_final(), *position));
    all.into_iter().map(|(_, mission)| mission).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn mission(id: &str, state: &str) -> MissionStatus {
        let keys = json!({"id": id, "goal": "(and)", "state": state, "assumptions": [], "robots": []});
        serde_json::from_value(keys).unwrap()
    }

    #[test]
    fn an_answer_without_the_coordinator_has_all_that_it_has_published() {
        let (start, mut status) = (Instant::now(), Answer::default());
        status.missions = vec![mission("a", "done"), mission("b", "running"), mission("c", "queued")];
        let shared = SharedBulletin::new(status, start);
        let mut bulletin = shared.lock();
        for (id, state) in
            [("d", "queued"), ("e", "queued"), ("c", "running"), ("e", "failed"), ("b", "done")]
        {
            bulletin.note_change(mission(id, state));
        }
        bulletin.note_pass(start + Duration::from_secs(1));
        let now = start + Duration::from_secs(5);
        let answer = bulletin.status(None, now).unwrap();
        let listed = answer.missions.iter().map(|it| format!("{} {}", it.submission.id, it.state));
        assert_eq!(Vec::from_iter(listed), ["a done", "e failed", "b done", "c running", "d queued"]);
        assert_eq!(answer.overload.map(|it| (it.delay_ms, it.age_ms)), Some((4_000, Some(5_000))));
        assert_eq!(bulletin.status(Some("d"), now).unwrap().missions, [mission("d", "queued")]);
        assert_eq!(bulletin.status(Some("archived"), now), None);
    }

    #[test]
    fn a_long_pass_is_reported_for_a_while() {
        let start = Instant::now();
        let shared = SharedBulletin::new(Answer::default(), start);
        let mut bulletin = shared.lock();
        bulletin.note_pass(start + PATIENCE / 2);
        assert_eq!(bulletin.overload(start + PATIENCE), None);
        let end = start + PATIENCE / 2 + Duration::from_secs(3);
        bulletin.note_pass(end);
        bulletin.note_pass(end + PATIENCE / 2);
        assert_eq!(bulletin.overload(end + PATIENCE).map(|it| (it.delay_ms, it.age_ms)), Some((3_000, None)));
        assert_eq!(bulletin.overload(end + MEMORY), None);
    }
}
