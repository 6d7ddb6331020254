//! When a repair gives way to a plan that keeps nothing of the last one.
//!
//! A repair is quick because it leaves robots their steps, and so skips the improvers that would replace them. Where the
//! last plan owed its quality to these, as when they have shared out a total, the repair can be many times as long.

use std::collections::BTreeMap;

use crate::auction::bidding::stage_log::StageEntry;
use crate::plan::model::Model;
use crate::plan::request::{Planned, Request, Scope};

/// How much longer than expected a repair may be, and how much longer than a fresh plan.
const TOLERATED: f64 = 1.25;

/// Whether planning afresh is worth its time. Steps stand for time, since kept steps have no durations.
pub(super) fn is_poor(request: &Request, planned: &Planned) -> bool {
    let may_replan = request.improvement.is_some()
        && request.scope != Scope::KeptOnly
        && request.delays.is_empty()
        && !request.has_own_method();
    if request.kept.is_empty() || !may_replan || !planned.left_out.is_empty() {
        return false;
    }
    let expected = expected_steps(request.kept.iter().map(|step| step.member), &request.available);
    let busiest = planned.plan.steps.iter().map(Vec::len).max().unwrap_or(0);
    // Under another objective, one busy robot may well be the best plan.
    busiest as f64 > TOLERATED * expected as f64
        && Model::new(request).is_ok_and(|model| model.objective.is_makespan())
}

/// The steps of the busiest robot if it takes over all that lost robots had left, given the member of each kept step.
fn expected_steps(kept: impl Iterator<Item = usize>, available: &[usize]) -> usize {
    let mut own: BTreeMap<usize, usize> = BTreeMap::new();
    let mut orphaned = 0;
    for member in kept {
        if available.binary_search(&member).is_ok() {
            *own.entry(member).or_default() += 1;
        } else {
            orphaned += 1;
        }
    }
    own.into_values().max().unwrap_or(0) + orphaned
}

/// The plan to carry out, and `entry` with that choice.
pub(super) fn choose(repair: Planned, fresh: Option<Planned>, entry: StageEntry) -> (Planned, StageEntry) {
    let before = repair.plan.makespan;
    // A plan that leaves something out is short for that reason alone.
    let is_better = |fresh: &Planned| fresh.left_out.is_empty() && TOLERATED * fresh.plan.makespan < before;
    let (chosen, who) = match fresh.filter(is_better) {
        Some(fresh) => (fresh, "the fresh plan replaces the repair"),
        None => (repair, "the repair stays, since no fresh plan is a fifth shorter"),
    };
    let after = chosen.plan.makespan;
    let gain = if after < before { 1.0 - after / before } else { 0.0 };
    (chosen, StageEntry { makespan: Some(after), gain: Some(gain), who: Some(who), ..entry })
}

#[cfg(test)]
mod tests {
    use super::expected_steps;

    #[test]
    fn the_busiest_robot_is_expected_to_take_over_the_steps_of_lost_ones() {
        let kept = [0, 1, 1, 1, 2, 2];
        assert_eq!(expected_steps(kept.into_iter(), &[0, 1, 2]), 3);
        assert_eq!(expected_steps(kept.into_iter(), &[0, 1]), 5);
        assert_eq!(expected_steps(kept.into_iter(), &[]), 6);
    }
}
