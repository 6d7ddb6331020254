//! The reason that `status` shows for a standing team's running mission while it makes no progress: a held or overdue
//! step, a busy robot, or a search. `Standing` calls `Explanations::renew` while steps are carried out.

use std::collections::BTreeMap;

use lamma_machine::machine::service::ServiceView;
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Tick};
use lamma_rolling::Outage;

use super::steps::{may_serve, start_carried_missions};
use crate::missions::{Event, Mission, Missions, Reason};
use crate::progress::Progress;
use crate::unavailable::Unavailable;

/// How often the reasons are renewed. Shorter waits are not worth a line in the record.
const PAUSE_MS: u64 = 500;

#[derive(Debug, Default)]
pub(crate) struct Explanations {
    due_at: Tick,
}

impl Explanations {
    pub fn renew(
        &mut self,
        core: &ServiceView,
        progress: &Progress,
        unavailable: &Unavailable,
        missions: &mut Missions,
    ) {
        if self.due_at <= core.now() || unavailable.in_force().any(Outage::is_fault) {
            explain_long_searches(core.now(), unavailable, missions);
        }
        if core.now() < self.due_at {
            return;
        }
        self.due_at = core.now().after_ms(PAUSE_MS);
        start_carried_missions(core, missions);

        let held = core.running_attempts().filter(|it| core.view().status().is_holding(it.agent));
        let held = Vec::from_iter(held.cloned());
        let overdue = Vec::from_iter(core.tempo().overdue(core.now()).cloned());
        let mut busy = BTreeMap::new();
        for agent in core.running_attempts().map(|attempt| attempt.agent) {
            for key in progress.work(agent) {
                busy.entry(key).or_insert(agent);
            }
        }
        for key in missions.keys(|mission| mission.is_running() && !mission.is_chore()) {
            let why = missions
                .get(key)
                .and_then(|it| awaited_by(core, it, &held, &overdue, busy.get(&key).copied()));
            if missions.is(key, |it| it.phase().reason() != why) {
                missions.apply(key, Event::Explained(why));
            }
        }
    }
}

/// A mission that has the team to itself is shown as running while it is planned, which takes no time unless
/// something is broken.
fn explain_long_searches(now: Tick, unavailable: &Unavailable, missions: &mut Missions) {
    let faults = Vec::from_iter(unavailable.in_force().filter(|outage| outage.is_fault()).cloned());
    let note = Some(Reason::PlanningAlone((!faults.is_empty()).then(|| unavailable.describe(&faults))));
    let is_long = |it: &Mission| !faults.is_empty() || it.since().after_ms(PAUSE_MS) <= now;
    let is_silent = |it: &Mission| it.is_being_planned() && it.phase().reason().is_none();
    for key in missions.unusual_keys(|it| is_silent(it) && is_long(it) && it.search_note != note) {
        missions.edit(key, |mission| mission.search_note.clone_from(&note));
    }
}

/// What a mission is waiting for, if anything. `busy` is a robot that has work left for the mission, and is in a step.
fn awaited_by(
    core: &ServiceView,
    mission: &Mission,
    held: &[Attempt],
    overdue: &[Attempt],
    busy: Option<AgentId>,
) -> Option<Reason> {
    if let Some(step) = held.iter().find(|attempt| may_serve(core, attempt, mission)) {
        return Some(Reason::StepHeld(core.team().describe(&step.act)));
    }
    let is_own = |attempt: &&Attempt| mission.attempts.contains(&attempt.id);
    let mut overdue = overdue.iter();
    let describe = |step: &Attempt| core.team().describe(&step.act);
    if !mission.attempts.is_empty() {
        let holds_up_own =
            |step: &&Attempt| core.running_attempts().any(|it| it.agent == step.agent && is_own(&it));
        return overdue.find(holds_up_own).map(|step| match is_own(&step) {
            true => Reason::OwnStepOverdue(describe(step)),
            false => Reason::BehindOverdueStep(describe(step)),
        });
    }
    match busy {
        Some(agent) => Some(Reason::BusyRobot(core.name_of(agent))),
        None => overdue.next().map(|step| Reason::OtherStepOverdue(describe(step))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{add, goal, yard};

    #[test]
    fn a_search_that_takes_a_while_names_the_faults_until_it_ends() {
        let (mut missions, mut unavailable) = (Missions::default(), Unavailable::default());
        let key = add(&yard(&[]).0, &mut missions, goal("(swept a)"));
        missions.apply(key, Event::NeedsPlan { is_alone: true });

        for (ms, reason) in [(1, None), (PAUSE_MS, Some("is being planned"))] {
            explain_long_searches(Tick(0).after_ms(ms), &unavailable, &mut missions);
            assert_eq!(missions.get(key).unwrap().status.reason.as_deref(), reason);
        }
        unavailable.update([Outage::Equipment].into(), Tick(0), |_| "the lift hangs".into());
        explain_long_searches(Tick(0), &unavailable, &mut missions);
        assert_eq!(
            missions.get(key).unwrap().status.reason.as_deref(),
            Some("is looking for an alternative plan, because the lift hangs")
        );
        missions.apply(key, Event::Released);
        assert_eq!(missions.get(key).unwrap().status.reason, None);
    }
}
