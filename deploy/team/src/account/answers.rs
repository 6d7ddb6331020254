//! Which plans have answered which fault.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::Entry;

use super::history::{History, Replanning};
use super::incidents::{Cause, FaultEvent, Incident};
use crate::fault::grammar::{Fault, Mishap};

/// Stands for the epoch of a plan that was called for, but has not been made.
pub(super) const NO_PLAN: u64 = u64::MAX;

/// The epochs of the plans that have answered one fault. Each has the robots that the fault took from the plan before it,
/// or gave back.
pub(super) type Answers = BTreeMap<u64, BTreeSet<usize>>;

/// The plans that followed the incidents of a fault.
pub(super) fn of(history: &History, incidents: &[&Incident], fault: Option<&Fault>) -> Answers {
    let mut answers = Answers::new();
    for incident in incidents {
        // Other changes of the world are merely timed by a robot's steps.
        let strikes_robot =
            incident.cause != Cause::Change || matches!(fault, Some(Fault::World(_, _, Mishap::Unable(_))));
        let robot =
            incident.member.as_deref().filter(|_| strikes_robot).and_then(|it| history.names.find(it));
        for &epoch in &incident.epochs {
            let plan = history.plans.range(epoch..).next().map_or(NO_PLAN, |(&plan, _)| plan);
            answers.entry(plan).or_default().extend(robot);
        }
        // A team that has lost its last robot opens no epoch.
        let loss = incident.events.iter().find(|event| matches!(event.entry, Entry::Lost { .. }));
        let last_plan = history.plans.values().next_back();
        if incident.epochs.is_empty() && loss.zip(last_plan).is_some_and(|(loss, plan)| plan.t < loss.t) {
            answers.entry(NO_PLAN).or_default().extend(robot);
        }
    }
    answers
}

/// The plans that the coordinator has called for although no incident did, because it saw the old one go wrong.
pub(super) fn unexplained<'a>(history: &'a History, explained: &BTreeSet<u64>) -> Vec<(u64, &'a Replanning)> {
    let epochs = history.plans.keys().copied().chain([NO_PLAN]).filter(|epoch| !explained.contains(epoch));
    epochs.filter_map(|epoch| Some((epoch, history.replanning(epoch)?))).collect()
}

/// Adds those of the [`unexplained`] plans that a fault has caused without an incident: by making steps late, or by a
/// change of the world that the team did not answer at once.
pub(super) fn add_indirect(
    answers: &mut Answers,
    history: &History,
    unexplained: &[(u64, &Replanning)],
    fault: &Fault,
    events: &[FaultEvent],
) {
    if matches!(fault, Fault::Slowdown(_) | Fault::Variation(_)) {
        let robot = fault.robot().and_then(|name| history.names.find(name));
        for (epoch, replanning) in unexplained {
            let start =
                if *epoch == NO_PLAN { history.steps.now() } else { history.steps.epoch_start(*epoch) };
            if replanning.discovered.is_empty() && fault.onset().is_none_or(|onset| onset <= start) {
                answers.entry(*epoch).or_default().extend(robot);
            }
        }
        return;
    }
    for FaultEvent { t, entry, .. } in events {
        let Entry::Happened { event, .. } = entry else { continue };
        let changed = || event.change.added.iter().chain(&event.change.deleted);
        let is_answer = |Replanning { t: asked, discovered, .. }: &Replanning| {
            asked >= t && changed().any(|fact| discovered.is_empty() || discovered.contains(fact))
        };
        if answers.is_empty()
            && let Some((epoch, _)) = unexplained.iter().find(|(_, replanning)| is_answer(replanning))
        {
            answers.insert(*epoch, BTreeSet::new());
        }
    }
}

impl History {
    /// The call for the plan of this epoch, if the plan before it was given up.
    pub(super) fn replanning(&self, epoch: u64) -> Option<&Replanning> {
        self.plans.get(&epoch).map_or(&self.open_replanning, |plan| &plan.replanning).as_ref()
    }
}
