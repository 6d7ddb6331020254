//! Real robots that are far ahead of a project's plan. A new plan then has true times, and may have room for more jobs.

use std::collections::BTreeMap;

use lamma_machine::fleet::tempo::Gain;
use lamma_machine::machine::service::ServiceView;
use lamma_protocol::AgentId;

use crate::progress::Progress;

/// How long such a robot must have stood still. One that goes on by itself needs no new plan.
const PATIENCE_MS: u64 = 1_000;
/// The least gain that is worth a new plan, as a share of the plan's mean step.
const LEAST_GAIN: f64 = 0.5;

/// The gains that the present plan allows for.
#[derive(Debug, Default)]
pub(super) struct Lead(BTreeMap<AgentId, Gain>);

impl Lead {
    pub fn of(core: &ServiceView) -> Lead {
        Lead(core.tempo().gains.clone())
    }

    /// Whether a robot has gained much since then and stands still, while there is work that has not begun.
    pub fn is_unused(&self, core: &ServiceView, progress: &Progress) -> bool {
        let gain_of = |(agent, gain): (&AgentId, &Gain)| {
            let stands = gain.at.after_ms(PATIENCE_MS) <= core.now() && core.attempt_of(*agent).is_none();
            stands.then(|| gain.units - self.0.get(agent).map_or(0.0, |before| before.units))
        };
        let gain = core.tempo().gains.iter().filter_map(gain_of).fold(0.0, f64::max);
        let has_work = |agent| progress.rest(agent).len() > usize::from(core.has_attempt(agent));
        gain > 0.0
            && gain >= LEAST_GAIN * progress.mean_step()
            && (progress.members().any(has_work) || !core.left_out().is_empty())
    }
}
