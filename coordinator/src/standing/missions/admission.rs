//! Which queued missions join the team's plan next.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::Tick;

use crate::standing::api::State;
use crate::standing::state::approach::Approach;
use crate::standing::state::store::{Key, Open, Store};

/// After so many more urgent missions have finished, the oldest one behind them outranks all priorities.
const MAX_OVERTAKEN: u32 = 16;
/// A mission that did not fit into a plan so often holds back those behind it, so that it gets the team to itself.
const MAX_FAILED_PLANNING_ROUNDS: u32 = 3;

const UNREAD: &str = "waits for an earlier instruction to be read";
const UNCHECKED: &str = "waits for a check that it is possible";

/// The scheduler's decision.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Admission {
    /// Missions of one rank. Their steps go behind those already planned, so more urgent ones are admitted first.
    pub admitted: Vec<Key>,
    /// They outrank a running mission: the plan has to be rebuilt.
    pub preempts: bool,
    /// Missions that are held back, with the reason.
    pub held: Vec<(Key, String)>,
}

/// How many missions the team can take.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Room {
    /// So many may run at once.
    pub capacity: usize,
    /// So many may begin now. An executor's step may take any time, so a mission waits for a robot that is free or
    /// about to be, instead of being bound to a busy one.
    pub free_robots: usize,
}

pub(crate) fn is_starved(mission: &Open) -> bool {
    mission.overtaken >= MAX_OVERTAKEN
}

pub(crate) fn rank(mission: &Open) -> i64 {
    if is_starved(mission) {
        return i64::MAX;
    }
    2 * i64::from(mission.status.submission.priority) + i64::from(mission.pressed)
}

/// The competing missions by rank, then earliest due time, then age. A mission inherits the due time of a later one
/// that it conflicts with, so these two keep their order.
fn in_order(store: &Store) -> Vec<&Open> {
    let mut due_by_subject: BTreeMap<&String, Tick> = BTreeMap::new();
    let mut order = Vec::new();
    for mission in store.submitted().rev().filter(|mission| mission.competes()) {
        let inherited = mission.subjects.iter().filter_map(|subject| due_by_subject.get(subject).copied());
        let due = inherited.chain(mission.due()).min();
        due_by_subject.extend(mission.subjects.iter().filter_map(|subject| Some((subject, due?))));
        order.push((due.unwrap_or(Tick(u64::MAX)), mission));
    }
    order
        .sort_by_key(|(due, mission)| (Reverse(rank(mission)), mission.is(State::Queued), *due, mission.key));
    order.into_iter().map(|(_, mission)| mission).collect()
}

/// For each state variable: the last mission so far whose goal concerns it.
struct Claims<'a>(BTreeMap<&'a String, &'a Open>);

impl<'a> Claims<'a> {
    /// A mission with a step in doubt keeps its place: another one about its objects would only wait at the arbiter.
    fn of(store: &'a Store) -> Self {
        let unsettled =
            store.submitted().filter(|mission| !mission.competes() && !mission.attempts.is_empty());
        Claims(
            unsettled
                .flat_map(|mission| mission.subjects.iter().map(move |subject| (subject, mission)))
                .collect(),
        )
    }

    /// Adds a mission, and says why it has to wait if an earlier one is in its way.
    fn enter(&mut self, mission: &'a Open) -> Option<String> {
        let rival = mission.subjects.iter().find_map(|subject| Some((subject, *self.0.get(subject)?)));
        self.0.extend(mission.subjects.iter().map(|subject| (subject, mission)));
        rival.map(|(subject, rival)| format!("waits for {}: both concern {subject}", rival.id()))
    }
}

/// For the dispatcher: the missions and idle jobs that nothing holds back, in their order, and those that wait with the reason.
pub(crate) fn independent(store: &Store) -> (Vec<Key>, Vec<(Key, String)>) {
    let mut claims = Claims::of(store);
    let mut eligible = Vec::new();
    let mut held = Vec::new();
    let mut is_behind_unread = false;
    // A mission that another waits behind must not wait for that one, or for those that queue after it.
    let competing = store.submitted().filter(|mission| mission.competes());
    let awaited = BTreeSet::from_iter(competing.flat_map(|mission| &mission.behind));
    for mission in in_order(store) {
        let ahead =
            || Some(format!("waits for {}: no plan was found for both", store.ahead_of(mission)?.id()));
        let rival = claims.enter(mission).filter(|_| !awaited.contains(&mission.key)).or_else(ahead);
        is_behind_unread |= mission.understanding.is_none();
        match rival {
            _ if mission.understanding.is_none() || mission.hold.is_some() => {}
            Some(why) => held.push((mission.key, why)),
            None if is_behind_unread && !mission.is_dispatched => held.push((mission.key, UNREAD.into())),
            None if mission.needs_check => held.push((mission.key, UNCHECKED.into())),
            None => eligible.push(mission.key),
        }
    }
    // Missions have the planners to themselves.
    let is_idle = !store.submitted().any(Open::competes);
    let is_ready = |job: &&Open| match job.escalation.approach {
        Approach::Bids => true,
        Approach::Round => false,
        _ => is_idle && job.hold.is_none(),
    };
    let idle_jobs = store.open().filter(|job| job.is_idle_job() && job.competes()).filter(is_ready);
    eligible.extend(idle_jobs.map(|job| job.key));
    (eligible, held)
}

/// Decides for each queued mission, in their order. Those in `displaced` wait, for the reason given.
pub(crate) fn admit(store: &Store, mut room: Room, displaced: &BTreeMap<Key, String>) -> Admission {
    let order = in_order(store);
    let least_running = order.iter().filter(|mission| mission.is(State::Running)).map(|m| rank(m)).min();
    let mut admission = Admission::default();
    let mut planned: Vec<&Open> = Vec::new();
    let mut claims = Claims::of(store);
    // The rank of the first mission that is admitted or waits for a robot. No other rank is admitted with it.
    let mut tier = None;
    // Why no further mission is admitted.
    let mut barrier: Option<String> = None;
    for mission in order {
        let rival = claims.enter(mission);
        if mission.is(State::Running) {
            planned.push(mission);
            continue;
        }
        if mission.understanding.is_none() {
            // What an unread instruction contradicts is not known, so nothing passes it.
            barrier.get_or_insert_with(|| UNREAD.into());
            continue;
        }
        if mission.hold.is_some() {
            continue;
        }
        // An ordered mission leaves and rejoins the plan between its steps, which must not preempt the others each time.
        let rejoins = mission.has_begun() && mission.is_ordered();
        let outranks = !rejoins && least_running.is_some_and(|least| rank(mission) > least);
        let needs_robot =
            !(outranks || mission.has_begun() || mission.status.submission.deadline_ms.is_some());
        let waits_for = |other: &Open, why: &str| format!("waits for {}: {why}", other.id());
        let why = if let Some(why) = rival {
            why
        } else if mission.awaits_own_step() {
            "waits for its running step, on which its order depends".into()
        } else if let Some(why) = displaced.get(&mission.key).or(barrier.as_ref()) {
            why.clone()
        } else if tier.is_some_and(|tier| tier != rank(mission)) {
            "waits for more urgent missions".into()
        } else if planned.len() >= room.capacity {
            format!("waits for its turn: {} missions run at once", room.capacity)
        } else if let Some(other) = planned.iter().find(|other| other.bans() != mission.bans()) {
            barrier = Some("waits for an earlier mission with other prohibitions".into());
            waits_for(other, "their prohibitions differ")
        } else if let Some(other) = planned.iter().find(|other| mission.behind.contains(&other.key)) {
            if mission.failed_planning_rounds >= MAX_FAILED_PLANNING_ROUNDS {
                barrier = Some(waits_for(mission, "it needs the team to itself"));
            }
            waits_for(other, "no plan was found for both")
        } else if mission.needs_check {
            UNCHECKED.into()
        } else if needs_robot && room.free_robots == 0 {
            tier = Some(rank(mission));
            "waits for a free robot".into()
        } else {
            // After a failed plan missions are admitted one by one, which finds the one that does not fit.
            if mission.failed_planning_rounds > 0 {
                barrier = Some("waits for earlier missions to be planned one by one".into());
            }
            if mission.failed_planning_rounds == 0 || admission.admitted.is_empty() {
                tier = Some(rank(mission));
                room.free_robots = room.free_robots.saturating_sub(1);
                admission.preempts |= outranks;
                admission.admitted.push(mission.key);
                planned.push(mission);
            }
            continue;
        };
        admission.held.push((mission.key, why));
    }
    admission
}

/// Credits the oldest mission that `finished` has passed, by its rank or by its due time.
pub(crate) fn age(store: &mut Store, finished: Key) {
    let Some(ahead) = store.get(finished).filter(|m| m.overtaken < MAX_OVERTAKEN && !m.is_idle_job()) else {
        return;
    };
    let passed_in_queue = |mission: &Open| {
        ahead.due().is_some()
            && mission.is(State::Queued)
            && mission.key < ahead.key
            && rank(mission) == rank(ahead)
    };
    let oldest = store.submitted().find(|m| m.competes() && (rank(m) < rank(ahead) || passed_in_queue(m)));
    if let Some(key) = oldest.map(|mission| mission.key) {
        store.edit(key, |mission| mission.overtaken += 1);
    }
    // A mission also runs while a robot only drives towards it, and may turn away again.
    for key in store.keys(|mission| mission.key < finished && mission.competes()) {
        store.edit_in_memory(key, |mission| mission.passed += 1);
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::Condition;
    use lamma_protocol::Tick;

    use super::*;
    use crate::mission::result::OutcomeKind;
    use crate::mission::understand::MissionSpec;
    use crate::standing::{Objective, Submission};

    fn room(capacity: usize) -> Room {
        Room { capacity, free_robots: usize::MAX }
    }

    fn add(store: &mut Store, subject: &str, priority: i32) -> Key {
        let submission = Submission { priority, ..Submission::new(subject, Objective::Goal(String::new())) };
        let key = store.add(submission, Tick(0));
        store.edit(key, |mission| {
            mission.understanding = Some(MissionSpec::of_goal(&Condition::TRUE));
            mission.subjects.insert(subject.into());
        });
        key
    }

    #[test]
    fn a_contradicting_mission_waits_unless_it_is_more_urgent() {
        let mut store = Store::default();
        let [first, second, other] = ["a", "a", "b"].map(|subject| add(&mut store, subject, 0));
        store.set(first, State::Running, None, Tick(0));
        let held = vec![(second, "waits for a: both concern a".into())];
        assert_eq!(
            admit(&store, room(8), &BTreeMap::new()),
            Admission { admitted: vec![other], preempts: false, held }
        );
        let urgent = add(&mut store, "a", 1);
        let admission = admit(&store, room(1), &BTreeMap::new());
        assert_eq!((admission.admitted, admission.preempts), (vec![urgent], true));
        assert_eq!(Vec::from_iter(admission.held.iter().map(|(key, _)| *key)), [second, other]);
    }

    #[test]
    fn what_is_due_first_gets_the_free_robot_but_passes_no_mission_that_it_contradicts() {
        let mut store = Store::default();
        let [plain, rival, due] = ["a", "b", "b"].map(|subject| add(&mut store, subject, 0));
        store.edit(due, |mission| mission.status.submission.time_limit_ms = Some(5_000));
        let admission = admit(&store, Room { capacity: 8, free_robots: 1 }, &BTreeMap::new());
        assert_eq!(admission.admitted, [rival]);
        assert!(admission.held.contains(&(plain, "waits for a free robot".into())), "{admission:?}");
    }

    #[test]
    fn an_endless_stream_of_urgent_missions_starves_nobody() {
        let mut store = Store::default();
        let humble = add(&mut store, "a", i32::MIN);
        for _ in 0..MAX_OVERTAKEN {
            let urgent = add(&mut store, "a", i32::MAX);
            assert_eq!(admit(&store, room(8), &BTreeMap::new()).admitted, [urgent]);
            age(&mut store, urgent);
            store.end(urgent, State::Done, OutcomeKind::Success, None, Tick(0));
        }
        add(&mut store, "a", i32::MAX);
        assert_eq!(admit(&store, room(8), &BTreeMap::new()).admitted, [humble]);
    }
}
