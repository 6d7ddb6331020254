//! A round that stands still behind a hung step gives way to the missions that cannot share its plan, or need its robots.

use std::collections::BTreeSet;

use lamma_protocol::Tick;

use crate::context::Context;
use crate::lifecycle::verdicts::obstruct;
use crate::missions::{Key, Mission, Missions, Reason};

/// How long only stuck steps must have been open. Between two steps of a robot, none is open either.
const PATIENCE_MS: u64 = 1_000;

/// Since when the round has stood still.
#[derive(Debug, Default)]
pub(super) struct Standstill(Option<Tick>);

impl Standstill {
    /// Has the running missions wait for the stuck steps, if that lets others in. Says whether the round has to end.
    pub(crate) fn give_way(&mut self, cx: &Context, missions: &mut Missions) -> bool {
        let stuck = Vec::from_iter(cx.unavailable.in_force().filter(|it| it.stuck_step().is_some()).cloned());
        let stands = !stuck.is_empty() && cx.core.view().status().attempts.len() <= stuck.len();
        if !self.has_lasted(stands, cx.core.now()) {
            return false;
        }
        let mut running = if missions.submitted().any(waits_for_round) {
            missions.keys(Mission::is_running)
        } else {
            keeping_robots(cx, missions)
        };
        // An invariant binds the team only while its mission is in the plan.
        running.retain(|key| missions.is(*key, |it| it.bans().iter().all(|ban| ban.invariant().is_none())));
        for &key in &running {
            obstruct(cx, missions, key, stuck.clone());
        }
        self.0 = None;
        !running.is_empty()
    }

    fn has_lasted(&mut self, stands: bool, now: Tick) -> bool {
        self.0 = stands.then(|| self.0.unwrap_or(now));
        self.0.is_some_and(|since| since.after_ms(PATIENCE_MS) <= now)
    }
}

/// The missions with which a healthy robot waits for a stuck step, if another mission waits for a robot meanwhile.
fn keeping_robots(cx: &Context, missions: &Missions) -> Vec<Key> {
    let healthy = Vec::from_iter(cx.core.agents().into_iter().filter(|agent| !cx.core.has_attempt(*agent)));
    let next = healthy.iter().filter_map(|agent| cx.progress.rest(*agent).first());
    let next = BTreeSet::from_iter(next.flat_map(|step| step.owners.iter().copied()));
    let later = BTreeSet::from_iter(healthy.iter().flat_map(|agent| cx.progress.work(*agent)));
    let is_held_up = |it: &Mission| {
        let is_behind = it.is_running() && later.contains(&it.key) && !next.contains(&it.key);
        is_behind || matches!(it.phase().reason(), Some(Reason::FreeRobot))
    };
    if !missions.submitted().any(is_held_up) {
        return Vec::new();
    }
    missions.keys(|it| it.is_running() && next.contains(&it.key))
}

fn waits_for_round(mission: &Mission) -> bool {
    matches!(
        mission.phase().reason(),
        Some(Reason::OtherProhibitions(_) | Reason::Incompatible(_) | Reason::Turn(_))
    )
}

#[test]
fn any_step_begins_the_wait_anew() {
    let mut standstill = Standstill::default();
    let looks = [(true, 0), (false, 900), (true, 1_000), (true, 2_000)];
    assert_eq!(
        looks.map(|(stands, ms)| standstill.has_lasted(stands, Tick(0).after_ms(ms))),
        [false, false, false, true]
    );
}
