//! Which queued missions join the team's plan next.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::api::State;
use super::store::{Key, Open, Store};
use crate::bans::Ban;

/// After so many more urgent missions have finished, the oldest one behind them outranks all priorities.
const MAX_OVERTAKEN: u32 = 16;
/// A mission that did not fit into a plan so often holds back those behind it, so that it gets the team to itself.
const MAX_MISFITS: u32 = 3;

/// The scheduler's decision.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Admission {
    /// Missions of one rank. Their steps go behind those already planned, so more urgent ones are admitted first.
    pub admitted: Vec<Key>,
    /// They outrank a running mission: the plan has to be rebuilt.
    pub preempts: bool,
    /// Missions that are held back, with the reason.
    pub held: Vec<(Key, String)>,
}

fn rank(mission: &Open) -> i64 {
    if mission.overtaken >= MAX_OVERTAKEN { i64::MAX } else { mission.status.submission.priority.into() }
}

fn bans(mission: &Open) -> Option<&[Ban]> {
    mission.understanding.as_ref().map(|understanding| understanding.bans.as_slice())
}

fn competes(mission: &Open) -> bool {
    mission.is(State::Running) || mission.is(State::Queued)
}

/// Goes through the missions by rank and age. At most `capacity` run at once.
pub(super) fn admit(store: &Store, capacity: usize) -> Admission {
    let mut order: Vec<&Open> = store.open().filter(|mission| competes(mission)).collect();
    order.sort_by_key(|mission| (Reverse(rank(mission)), mission.is(State::Queued), mission.key));
    let mut admission = Admission::default();
    let mut planned: Vec<&Open> = Vec::new();
    // A mission with a step in doubt keeps its place: another one about its objects would only wait at the arbiter.
    let unsettled = store.open().filter(|mission| !competes(mission) && !mission.attempts.is_empty());
    let mut claims: BTreeMap<&String, &Open> = unsettled
        .flat_map(|mission| mission.subjects.iter().map(move |subject| (subject, mission)))
        .collect();
    let mut tier = None;
    for &mission in &order {
        let rival = mission.subjects.iter().find_map(|subject| Some((subject, *claims.get(subject)?)));
        claims.extend(mission.subjects.iter().map(|subject| (subject, mission)));
        if mission.is(State::Running) {
            planned.push(mission);
            continue;
        }
        // What an unread instruction contradicts is not known, so nothing passes it.
        let unread = mission.understanding.is_none();
        if unread || planned.len() >= capacity || tier.is_some_and(|tier| tier != rank(mission)) {
            break;
        }
        let mut hold = |other: &Open, why: &str| {
            admission.held.push((mission.key, format!("waits for {}: {why}", other.id())));
        };
        if let Some((subject, rival)) = rival {
            hold(rival, &format!("both concern {subject}"));
        } else if let Some(other) = planned.iter().find(|other| bans(other) != bans(mission)) {
            hold(other, "their prohibitions differ");
            break;
        } else if let Some(other) = planned.iter().find(|other| mission.behind.contains(&other.key)) {
            hold(other, "no plan was found for both");
            if mission.misfits >= MAX_MISFITS {
                break;
            }
        } else if !mission.needs_check {
            // After a failed plan missions are admitted one by one, which finds the one that does not fit.
            if mission.misfits == 0 || tier.is_none() {
                tier = Some(rank(mission));
                admission.admitted.push(mission.key);
                planned.push(mission);
            }
            if mission.misfits > 0 {
                break;
            }
        }
    }
    admission.preempts = order.iter().any(|other| other.is(State::Running) && Some(rank(other)) < tier);
    admission
}

/// Credits the oldest less urgent mission for having waited for `finished`.
pub(super) fn age(store: &mut Store, finished: Key) {
    let Some(ahead) = store.get(finished).filter(|mission| mission.overtaken < MAX_OVERTAKEN).map(rank)
    else {
        return;
    };
    let oldest = store.open().find(|mission| competes(mission) && rank(mission) < ahead);
    if let Some(key) = oldest.map(|mission| mission.key) {
        store.edit(key, |mission| mission.overtaken += 1);
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::Condition;
    use lamma_protocol::Tick;

    use super::*;
    use crate::Understanding;
    use crate::result::OutcomeKind;
    use crate::standing::{Objective, Submission};

    fn add(store: &mut Store, subject: &str, priority: i32) -> Key {
        let submission = Submission { priority, ..Submission::new(subject, Objective::Goal(String::new())) };
        let key = store.add(submission, Tick(0));
        store.edit(key, |mission| {
            mission.understanding = Some(Understanding::of_goal(&Condition::TRUE));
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
        assert_eq!(admit(&store, 8), Admission { admitted: vec![other], preempts: false, held });
        let urgent = add(&mut store, "a", 1);
        assert_eq!(admit(&store, 1), Admission { admitted: vec![urgent], preempts: true, held: Vec::new() });
    }

    #[test]
    fn an_endless_stream_of_urgent_missions_starves_nobody() {
        let mut store = Store::default();
        let humble = add(&mut store, "a", i32::MIN);
        for _ in 0..MAX_OVERTAKEN {
            let urgent = add(&mut store, "a", i32::MAX);
            assert_eq!(admit(&store, 8).admitted, [urgent]);
            age(&mut store, urgent);
            store.end(urgent, State::Done, OutcomeKind::Success, None, Tick(0));
        }
        add(&mut store, "a", i32::MAX);
        assert_eq!(admit(&store, 8).admitted, [humble]);
    }
}
