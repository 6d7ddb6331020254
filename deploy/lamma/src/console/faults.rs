//! The lines of a result that say what came of a fault.

use lamma_protocol::timing::Rounding;
use lamma_team::account::{FaultAccount, Handover};

use super::is_verbose;
use super::listing::first;

/// When it struck, was noticed and ended, if it struck once, then the jobs that changed hands, and the reward that
/// it has cost.
pub(super) fn lines(fault: &FaultAccount, rounding: Rounding) -> Vec<String> {
    let mut lines = Vec::new();
    if let [strike] = &fault.strikes[..] {
        let mut times = Vec::new();
        for (word, time) in [("struck", strike.struck), ("noticed", strike.noticed), ("ended", strike.ended)]
        {
            times.extend(time.map(|time| format!("{word} at {}", rounding.time(time))));
        }
        lines.extend((!times.is_empty()).then(|| times.join(", ")));
    }
    let handovers = Vec::from_iter(fault.handovers.iter().map(handover));
    lines.extend(if is_verbose() { handovers } else { first(handovers) });
    lines.extend(fault.lost_reward.and_then(loss));
    lines
}

/// `None` if no reward was lost.
pub(super) fn loss(reward: f64) -> Option<String> {
    (reward > 0.0).then(|| format!("a reward of {reward} was lost with the jobs that left the plan"))
}

fn handover(Handover { job, from, to }: &Handover) -> String {
    let to = if to.is_empty() { "no other robot".into() } else { to.join(" and ") };
    format!("{job} went from {} to {to}", from.join(" and "))
}
