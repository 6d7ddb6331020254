//! When a repair gives way to a plan that keeps nothing of the last one.
//!
//! A repair is quick because it leaves robots their steps, and so skips the improvers that would replace them. Where the
//! last plan owed its quality to these, as when they have shared out a total, the repair can be many times as long,
//! unless the rest of that plan still works.

use crate::auction::bidding::stage_log::StageEntry;
use crate::plan::model::Model;
use crate::plan::request::{KeptStep, Planned, Request, Scope};

/// How much longer than expected a repair may be, and how much longer than a fresh plan.
const TOLERATED: f64 = 1.25;

/// Whether planning afresh is worth its time.
pub(super) fn is_poor(request: &Request, planned: &Planned) -> bool {
    let may_replan = request.improvement.is_some()
        && request.scope != Scope::KeptOnly
        && request.delays.is_empty()
        && !request.has_own_method();
    if request.kept.is_empty() || !may_replan || !planned.left_out.is_empty() {
        return false;
    }
    let running = request.running.iter().map(|step| step.end - request.now).fold(0.0, f64::max);
    // Under another objective, a long plan may well be the best one.
    planned.plan.makespan > TOLERATED * (running + expected_time(&request.kept, &request.available))
        && Model::new(request).is_ok_and(|model| model.objective.is_makespan())
}

/// What the last plan had left of its time, and after that the steps of lost robots.
fn expected_time(kept: &[KeptStep], available: &[usize]) -> f64 {
    let (own, orphaned): (Vec<_>, Vec<_>) =
        kept.iter().partition(|step| available.binary_search(&step.member).is_ok());
    let start = own.iter().map(|step| step.start).reduce(f64::min).unwrap_or(0.0);
    let end = own.iter().map(|step| step.start + step.duration).fold(start, f64::max);
    end - start + orphaned.iter().map(|step| step.duration).sum::<f64>()
}

/// The plan to carry out, and `entry` with that choice.
pub(super) fn choose(repair: Planned, fresh: Option<Planned>, entry: StageEntry) -> (Planned, StageEntry) {
    let before = repair.plan.makespan;
    // A plan that leaves something out is short for that reason alone.
    let is_better = |fresh: &Planned| fresh.left_out.is_empty() && TOLERATED * fresh.plan.makespan < before;
    let (chosen, who) = match fresh.filter(is_better) {
        Some(fresh) => (fresh, "a new plan replaces the repaired plan"),
        None => (repair, "keeping the repaired plan, since no new plan is more than 20 % shorter"),
    };
    let after = chosen.plan.makespan;
    let gain = if after < before { 1.0 - after / before } else { 0.0 };
    (chosen, StageEntry { makespan: Some(after), gain: Some(gain), who: Some(who.into()), ..entry })
}

#[cfg(test)]
mod tests {
    use lamma_protocol::message::Act;

    use super::*;

    #[test]
    fn the_steps_of_lost_robots_are_expected_to_follow_the_rest_of_the_plan() {
        let kept =
            [(0, 10.0, 2.0), (1, 11.0, 5.0), (2, 12.0, 3.0)].map(|(member, start, duration)| KeptStep {
                member,
                act: Act::new("work", ["robot"]),
                job: 0,
                subgoals: Vec::new(),
                start,
                duration,
            });
        assert_eq!(expected_time(&kept, &[0, 1, 2]), 6.0);
        assert_eq!(expected_time(&kept, &[0, 1]), 9.0);
        assert_eq!(expected_time(&kept, &[]), 10.0);
    }
}
