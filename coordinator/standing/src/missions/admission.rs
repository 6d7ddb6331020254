//! Admission: which of a standing team's waiting missions may be given robots next, and why the others wait.
//!
//! Two missions conflict if they share a *subject*, a state variable that both goals prescribe. A mission *competes*
//! while later missions that conflict with it have to wait for it. Its *rank* is its priority, raised if a deadline
//! presses or it has been overtaken too often.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::Tick;

use super::escalation::Approach;
use super::mission::{Key, Mission};
use super::phase::Phase;
use super::reason::Reason;
use super::retry::Fit;
use super::store::Missions;
use super::unread::Unread;
use crate::api::State;

/// The decision for a round.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Admission {
    /// Missions of one rank. Their steps go behind those already planned, so more urgent ones are admitted first.
    pub admitted: Vec<Key>,
    /// The admitted missions outrank a running mission, so the plan has to be rebuilt.
    pub preempts: bool,
    pub held: Vec<(Key, Reason)>,
}

/// How many missions the team can take.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Room {
    /// So many may run at once.
    pub capacity: usize,
    /// So many may begin now. An executor's step may take any time, so a mission waits for a robot that is free or
    /// about to be, instead of being bound to a busy one.
    pub free_robots: usize,
    /// Whether the planner weighs priorities itself, so that missions of all ranks are admitted together.
    pub mixes_ranks: bool,
}

fn is_queued(mission: &Mission) -> bool {
    mission.status.state == State::Queued
}

/// The competing missions by rank, then earliest due time, then age. A mission inherits the due time of a later one
/// that it conflicts with, so these two keep their order.
fn in_order(missions: &Missions) -> Vec<&Mission> {
    let mut due_by_subject: BTreeMap<&String, Tick> = BTreeMap::new();
    let mut order = Vec::new();
    for mission in missions.submitted().rev().filter(|mission| mission.competes()) {
        let inherited = mission.subjects.iter().filter_map(|subject| due_by_subject.get(subject).copied());
        let due = inherited.chain(mission.due()).min();
        due_by_subject.extend(mission.subjects.iter().filter_map(|subject| Some((subject, due?))));
        order.push((due.unwrap_or(Tick(u64::MAX)), mission));
    }
    order.sort_by_key(|(due, mission)| (Reverse(mission.rank()), is_queued(mission), *due, mission.key));
    order.into_iter().map(|(_, mission)| mission).collect()
}

/// For each state variable: the last mission so far whose goal concerns it.
struct Claims<'a>(BTreeMap<&'a String, &'a Mission>);

impl<'a> Claims<'a> {
    /// A mission with a step in doubt keeps its place: another one about its objects would only wait at the arbiter.
    fn of(missions: &'a Missions) -> Self {
        let unsettled = missions.unusual(|mission| !mission.competes() && !mission.attempts.is_empty());
        let claims =
            unsettled.flat_map(|mission| mission.subjects.iter().map(move |subject| (subject, mission)));
        Claims(claims.collect())
    }

    /// Adds a mission, and says why it has to wait if an earlier one is in its way.
    fn enter(&mut self, mission: &'a Mission) -> Option<Reason> {
        let rival = mission.subjects.iter().find_map(|subject| Some((subject, *self.0.get(subject)?)));
        self.0.extend(mission.subjects.iter().map(|subject| (subject, mission)));
        rival.map(|(subject, rival)| Reason::Rival { mission: rival.id().into(), subject: subject.clone() })
    }
}

/// For the dispatcher: the missions and chores that nothing holds back, in their order, and those that wait with the reason.
pub(crate) fn independent(missions: &Missions) -> (Vec<Key>, Vec<(Key, Reason)>) {
    let mut claims = Claims::of(missions);
    let mut eligible = Vec::new();
    let mut held = Vec::new();
    let mut unread = Unread::default();
    // A mission that another waits behind is exempt from conflicts, or the two could wait for each other.
    let competing = missions.submitted().filter(|mission| mission.competes());
    let awaited = BTreeSet::from_iter(competing.flat_map(|mission| &mission.behind));
    for mission in in_order(missions) {
        let ahead = || Some(Reason::Incompatible(missions.ahead_of(mission)?.id().into()));
        let rival = claims.enter(mission).filter(|_| !awaited.contains(&mission.key)).or_else(ahead);
        if matches!(mission.phase, Phase::Reading) {
            unread.add(mission.preview.as_ref());
        }
        let is_behind_unread = unread.holds(&mission.status.submission.objective, &mission.subjects);
        match rival {
            _ if !mission.phase.is_admissible() => {}
            Some(why) => held.push((mission.key, why)),
            None if is_behind_unread && !mission.history.has_had_jobs => {
                held.push((mission.key, Reason::Unread))
            }
            None => eligible.push(mission.key),
        }
    }
    // A chore (a mission that the team gives itself) gets a planner only while no submitted mission is active.
    let is_idle = missions.active_count() == 0;
    let is_ready = |chore: &&Mission| match chore.escalation.approach {
        Approach::Bids => true,
        Approach::Round => false,
        _ => is_idle,
    };
    let chores = missions.chores().filter(|chore| chore.phase.is_admissible()).filter(is_ready);
    eligible.extend(chores.map(|chore| chore.key));
    (eligible, held)
}

/// The missions whose work is to be done again, each with why it has to wait for an earlier one about the same facts.
pub(crate) fn renewing(missions: &Missions) -> Vec<(Key, Option<Reason>)> {
    let is_renewing = |mission: &Mission| matches!(mission.phase, Phase::Renewing(_));
    if !missions.has_unusual(is_renewing) {
        return Vec::new();
    }
    let mut claims = Claims::of(missions);
    // A mission whose step in doubt has just been settled may have set the facts, and would set them again.
    for mission in missions.unusual(|it| matches!(it.phase, Phase::Unsettled { .. })) {
        claims.enter(mission);
    }
    let all = in_order(missions).into_iter().map(|mission| (mission, claims.enter(mission)));
    all.filter(|(mission, _)| is_renewing(mission)).map(|(mission, rival)| (mission.key, rival)).collect()
}

/// For a round: decides for each waiting mission, in their order. Those in `displaced` wait, for the reason given.
pub(crate) fn admit(missions: &Missions, mut room: Room, displaced: &BTreeMap<Key, Reason>) -> Admission {
    let order = in_order(missions);
    let least_running = order.iter().filter(|mission| mission.is_running()).map(|it| it.rank()).min();
    let mut admission = Admission::default();
    let mut planned: Vec<&Mission> = Vec::new();
    let mut claims = Claims::of(missions);
    // The rank of the first mission that is admitted or waits for a robot. No other rank is admitted with it.
    let mut tier = None;
    // Why no further mission is admitted.
    let mut barrier: Option<Reason> = None;
    let mut unread = Unread::default();
    for mission in order {
        let rival = claims.enter(mission);
        match mission.phase {
            Phase::Ready(_) | Phase::Planned { .. } | Phase::Checking(_) => {}
            Phase::Running(_) => {
                planned.push(mission);
                continue;
            }
            Phase::Reading => {
                unread.add(mission.preview.as_ref());
                continue;
            }
            _ => continue,
        }
        // An ordered mission leaves and rejoins the plan between its steps, which must not preempt the others each time.
        let rejoins = mission.has_begun() && mission.is_ordered();
        let outranks =
            !rejoins && !room.mixes_ranks && least_running.is_some_and(|least| mission.rank() > least);
        let needs_robot =
            !(outranks || mission.has_begun() || mission.status.submission.deadline_ms.is_some());
        let fit = mission.history.retry.fit();
        let why = if let Some(why) = rival {
            why
        } else if mission.awaits_own_step() {
            Reason::OwnStep
        } else if let Some(why) = displaced.get(&mission.key).or(barrier.as_ref()) {
            why.clone()
        } else if unread.holds(&mission.status.submission.objective, &mission.subjects) {
            Reason::Unread
        } else if !room.mixes_ranks && tier.is_some_and(|tier| tier != mission.rank()) {
            Reason::MoreUrgent
        } else if planned.len() >= room.capacity {
            Reason::Turn(room.capacity)
        } else if let Some(other) = planned.first().filter(|other| other.bans() != mission.bans()) {
            barrier = Some(Reason::EarlierProhibitions);
            Reason::OtherProhibitions(other.id().into())
        } else if let Some(other) = planned.first().filter(|other| other.stays() || mission.stays()) {
            // In a plan for both, a robot would go on to other work from where it is to stay.
            let alone = if mission.stays() { mission } else { other };
            barrier = Some(Reason::NeedsTeam(alone.id().into()));
            Reason::Incompatible(other.id().into())
        } else if let Some(other) = planned
            .iter()
            .take_while(|_| !mission.behind.is_empty())
            .find(|other| mission.behind.contains(&other.key))
        {
            if fit == Fit::Alone {
                barrier = Some(Reason::NeedsTeam(mission.id().into()));
            }
            Reason::Incompatible(other.id().into())
        } else if mission.phase.needs_check() {
            Reason::Unchecked
        } else if needs_robot && room.free_robots == 0 {
            tier = Some(mission.rank());
            Reason::FreeRobot
        } else {
            if fit != Fit::WithOthers {
                barrier = Some(Reason::OneByOne);
            }
            if fit == Fit::WithOthers || admission.admitted.is_empty() {
                tier = Some(mission.rank());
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

/// Ageing: of the missions that `finished` has passed by its rank or its due time, the oldest counts as overtaken once
/// more.
pub(crate) fn age(missions: &mut Missions, finished: Key) {
    let Some(ahead) = missions.get(finished).filter(|it| !it.is_starved() && !it.is_chore()) else { return };
    if let Some(key) = missions.oldest_behind(ahead) {
        missions.edit(key, |mission| mission.ageing.overtaken += 1);
    }
    missions.note_passing(finished);
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::Condition;

    use super::*;
    use crate::missions::mission::MAX_OVERTAKEN;
    use crate::missions::phase::Event;
    use crate::{Objective, Submission};
    use lamma_planning::mission::result::OutcomeKind;
    use lamma_planning::mission::understand::MissionSpec;

    fn room(capacity: usize) -> Room {
        Room { capacity, free_robots: usize::MAX, mixes_ranks: false }
    }

    fn add(missions: &mut Missions, subject: &str, priority: i32) -> Key {
        let submission = Submission { priority, ..Submission::new(subject, Objective::Goal(String::new())) };
        let key = missions.add(submission);
        missions.edit(key, |mission| {
            mission.understanding = Some(MissionSpec::of_goal(&Condition::TRUE));
            mission.subjects.insert(subject.into());
        });
        missions.apply(key, Event::Understood);
        key
    }

    #[test]
    fn a_contradicting_mission_waits_unless_it_is_more_urgent() {
        let mut missions = Missions::default();
        let [first, second, other] = ["a", "a", "b"].map(|subject| add(&mut missions, subject, 0));
        missions.apply(first, Event::Started);
        let held = vec![(second, Reason::Rival { mission: "a".into(), subject: "a".into() })];
        assert_eq!(
            admit(&missions, room(8), &BTreeMap::new()),
            Admission { admitted: vec![other], preempts: false, held }
        );
        let urgent = add(&mut missions, "a", 1);
        let admission = admit(&missions, room(1), &BTreeMap::new());
        assert_eq!((admission.admitted, admission.preempts), (vec![urgent], true));
        assert_eq!(Vec::from_iter(admission.held.iter().map(|(key, _)| *key)), [second, other]);
    }

    #[test]
    fn what_is_due_first_gets_the_free_robot_but_passes_no_mission_that_it_contradicts() {
        let mut missions = Missions::default();
        let [plain, rival, due] = ["a", "b", "b"].map(|subject| add(&mut missions, subject, 0));
        missions.edit(due, |mission| mission.status.submission.time_limit_ms = Some(5_000));
        let admission =
            admit(&missions, Room { capacity: 8, free_robots: 1, mixes_ranks: false }, &BTreeMap::new());
        assert_eq!(admission.admitted, [rival]);
        assert!(admission.held.contains(&(plain, Reason::FreeRobot)), "{admission:?}");
    }

    #[test]
    fn an_endless_stream_of_urgent_missions_starves_nobody() {
        let mut missions = Missions::default();
        let humble = add(&mut missions, "a", i32::MIN);
        for _ in 0..MAX_OVERTAKEN {
            let urgent = add(&mut missions, "a", i32::MAX);
            assert_eq!(admit(&missions, room(8), &BTreeMap::new()).admitted, [urgent]);
            age(&mut missions, urgent);
            missions.end(urgent, State::Done, OutcomeKind::Success, None);
        }
        add(&mut missions, "a", i32::MAX);
        assert_eq!(admit(&missions, room(8), &BTreeMap::new()).admitted, [humble]);
    }
}
