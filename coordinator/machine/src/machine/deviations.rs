//! Notes a run's deviations. They are journalled with the mission, and end up in its result.

use lamma_planning::mission::result::{Deviation, DeviationCode, MemberLoss, OutcomeKind};
use lamma_protocol::Output;

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    pub(crate) fn deviate(&mut self, code: DeviationCode, text: impl Into<String>) {
        self.add_deviation(Deviation::new(code, text));
    }

    pub(crate) fn add_deviation(&mut self, deviation: Deviation) {
        let known = &mut self.mission.details.deviations;
        // A standing team has no result, and its list would grow without end.
        if self.fleet.policy.gives_result && !known.contains(&deviation) {
            known.push(deviation);
        }
    }

    pub(crate) fn has_method_failed(&self) -> bool {
        self.mission.details.deviations.iter().any(|it| it.code == DeviationCode::MethodFailed)
    }

    /// Ends the run, since the language model has given no usable answer.
    pub(crate) fn finish_without_model(&mut self, kind: OutcomeKind, why: String) {
        self.deviate(DeviationCode::MethodFailed, &why);
        self.finish(kind, Some(why));
    }

    /// A plan that is made from half of the world state would be wrong, so a run ends.
    pub(crate) fn reject_frame(&mut self, why: &str) {
        if !self.fleet.policy.gives_result {
            self.outbox.outputs.push_back(Output::Log(why.into()));
        } else if !matches!(self.phase, Phase::Finished) {
            self.finish(OutcomeKind::Error, Some(why.into()));
        }
    }

    /// Ends the run, since the simulator was waited for in vain.
    pub(crate) fn finish_without_simulator(&mut self, why: &str) {
        self.add_deviation(Deviation::of_loss(MemberLoss::Silence("simulator".into()), why));
        self.finish(OutcomeKind::Error, Some(why.into()));
    }
}
