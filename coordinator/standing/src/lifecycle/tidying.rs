//! What a standing team's missions have to put back. Each mission has a ledger of what its steps have changed, and its
//! own plan restores that. What it leaves goes to the team's list, for the next plans and for a chore.

use std::collections::BTreeSet;

use lamma_machine::machine::service::ServiceView;
use lamma_planning::conduct::ledger::{Ledger, Surroundings};
use lamma_planning::conduct::restore::{Asked, Restore, holds};
use lamma_protocol::message::Act;

use crate::api::Objective;
use crate::missions::{Chore, Key, Mission, Missions, Untidy};
use crate::progress::PlannedStep;

const LATER: &str = "the mission ended before it was restored; the team will restore it later if possible";

pub(crate) fn tidies(core: &ServiceView, mission: &Mission) -> bool {
    let submission = &mission.status.submission;
    match Chore::of(mission.key) {
        Some(chore) => chore == Chore::Tidy,
        None => core.tidies(matches!(submission.objective, Objective::Instruction(_)), submission.tidy),
    }
}

/// Books a step in the ledgers of its missions, as handed out or as done.
pub(crate) fn book(
    core: &ServiceView,
    missions: &mut Missions,
    (act, owners): (&Act, impl IntoIterator<Item = Key>),
    entry: fn(&mut Ledger, Surroundings<'_>, &Act),
) {
    for key in owners {
        let Some(mission) = missions.get(key).filter(|mission| tidies(core, mission)) else { continue };
        let mut ledger = mission.ledger.clone();
        entry(&mut ledger, core.surroundings(), act);
        if ledger != mission.ledger {
            missions.keep(key, |mission| mission.ledger = ledger);
        }
    }
}

/// Books the steps of a round's plan, with its reasons for what it leaves.
pub(crate) fn book_round(core: &ServiceView, missions: &mut Missions, steps: &[Vec<PlannedStep>]) {
    if core.conduct().restore.is_empty() {
        return;
    }
    for step in steps.iter().flatten() {
        book(core, missions, (&step.act, step.owners.iter().copied()), Ledger::expect);
    }
    for key in missions.keys(Mission::is_running) {
        missions.note(key, |mission| core.explain_round(&mut mission.ledger));
    }
}

/// What a plan for these missions puts back; `None` if none of them tidies. Their sub-goals follow each other.
pub(crate) fn restore_for(core: &ServiceView, missions: &Missions, keys: &[Key]) -> Option<Restore> {
    let planned = Vec::from_iter(keys.iter().filter_map(|key| missions.get(*key)));
    if !planned.iter().any(|mission| tidies(core, mission)) {
        return None;
    }
    let mut restore = Restore { conduct: core.conduct().clone(), ..Restore::default() };
    let mut first = 0;
    for mission in planned {
        let subgoals = first..first + mission.subgoals().count();
        first = subgoals.end;
        restore.owed.extend(mission.ledger.found().iter().cloned());
        if !tidies(core, mission) {
            restore.literal_subgoals.extend(subgoals);
        }
    }
    for Untidy { literals, spared } in missions.untidy() {
        restore.owed.extend(literals.iter().cloned());
        restore.spared.extend(spared.iter().cloned());
    }
    Some(restore)
}

/// Whether a mission stays in this round, or joins the next, for its restoring steps, even if its goal holds. After a
/// failed step it does not, since further failures would count against it.
pub(crate) fn has_restoring_steps_left(core: &ServiceView, mission: &Mission) -> bool {
    if mission.ledger.is_empty()
        || mission.history.retry.has_failed_step()
        || core.roster().available().is_empty()
    {
        return false;
    }
    let Some(state) = core.world_state() else { return false };
    let mut ledger = mission.ledger.clone();
    ledger
        .forget(core.surroundings().roles, &Asked::in_state(mission.subgoals(), core.interpreter(), &state));
    ledger.expects_more(core.surroundings(), &state)
}

/// Closes the ledger of a mission that is about to end. The goal of one that `is_done` overrides what the team owes.
pub(crate) fn settle(core: &ServiceView, missions: &mut Missions, key: Key, is_done: bool) {
    if core.conduct().restore.is_empty() {
        return;
    }
    let Some(mission) = missions.get(key) else { return };
    let mut state = core.team().state(core.view().last_known_facts().clone());
    state = core.world_state().unwrap_or(state);
    let is_binding = is_done && !mission.is_chore();
    let asked = Asked::in_state(mission.subgoals().filter(|_| is_binding), core.interpreter(), &state);
    let mut ledger = mission.ledger.clone();
    let roles = core.surroundings().roles;
    ledger.forget(roles, &asked);
    let mut untidy = missions.untidy().to_vec();
    untidy.iter_mut().for_each(|entry| entry.literals.retain(|literal| !asked.overrides(roles, literal)));
    // A chore would not keep the mission's prohibitions, such as "do not close the door".
    let is_final = is_binding && !mission.bans().is_empty();
    let literals = BTreeSet::from_iter(ledger.left(core.surroundings(), &state).cloned());
    if !is_final {
        let spared = asked.0.iter().filter(|literal| holds(literal, &state.facts)).cloned().collect();
        untidy.push(Untidy { literals, spared });
    }
    if tidies(core, mission) && !mission.is_series() {
        let otherwise = if is_final { "the mission ended before it was restored" } else { LATER };
        let report = ledger.report(core.surroundings(), &state, otherwise);
        missions.note(key, |mission| mission.status.tidy = Some(report));
    }
    missions.set_untidy(untidy);
    for other in
        missions.unusual_keys(|it| it.ledger.found().iter().any(|literal| asked.overrides(roles, literal)))
    {
        missions.keep(other, |mission| mission.ledger.forget(roles, &asked));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Submission;
    use crate::testing::{add, goal, observe, tidy_yard};

    /// A team whose mission has taken the tote from `a`, and has ended there.
    fn after_taking(submission: Submission) -> (lamma_machine::machine::service::Service, Missions) {
        let (mut core, mut missions) = (tidy_yard(&["(in t a)"]), Missions::default());
        let key = add(&core, &mut missions, submission);
        book(&core, &mut missions, (&Act::new("take", ["r1", "t", "a"]), [key]), Ledger::expect);
        observe(&mut core, &["(carries r1 t)", "(swept a)"], |_| {});
        settle(&core, &mut missions, key, true);
        (core, missions)
    }

    #[test]
    fn what_a_mission_leaves_is_reported_journalled_and_owed_until_another_asks_for_it() {
        let (core, mut missions) = after_taking(goal("(swept a)"));
        assert_eq!(missions.find("(swept a)").unwrap().tidy.as_ref().unwrap().left[0].fact, "(in t a)");
        let mut restarted = Missions::default();
        restarted.restore(
            serde_json::from_str(&serde_json::to_string(&missions.take_changes()).unwrap()).unwrap(),
        );
        let next = add(&core, &mut restarted, goal("(carries r1 t)"));
        assert_eq!(restore_for(&core, &restarted, &[next]).unwrap().owed.len(), 1);
        settle(&core, &mut restarted, next, true);
        assert!(restarted.untidy().is_empty());
    }

    #[test]
    fn a_literal_mission_owes_nothing() {
        let (core, missions) = after_taking(Submission { tidy: Some(false), ..goal("(swept a)") });
        assert!(missions.untidy().is_empty() && missions.find("(swept a)").unwrap().tidy.is_none());
        assert!(restore_for(&core, &missions, &[0]).is_none());
    }
}
