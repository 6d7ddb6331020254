//! Requests to a standing team that the arbiter has to answer, such as observations and changes of objects or rules.
//!
//! Each is sent as a numbered *intervention*. The asker is answered once the published world state shows that number as
//! handled, by which time the arbiter has journalled it.

use std::collections::BTreeMap;

use lamma_machine::machine::service::{Service, ServiceView};
use lamma_pddl::parse_constraint;
use lamma_protocol::MonitorRecord;
use lamma_protocol::message::{MAX_INTERVENTIONS, OperatorInput};

use crate::api::{Answer, Rejection, RuleStatus, Ticket};
use crate::epochs::{Cause, Epochs};
use crate::missions::Missions;

/// Who waits for the answer.
#[derive(Clone, Copy, Debug)]
pub(super) enum Asker {
    Client(Ticket),
    /// For the rule that an instruction sets.
    Dialogue,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    AddRule,
    RemoveRule,
    Other,
}

#[derive(Debug, Default)]
pub(super) struct Interventions {
    /// By the number of the intervention.
    waiting: BTreeMap<u64, (Asker, Kind)>,
    /// The askers whose input was not sent, because too many inputs were waiting.
    refused: Vec<Asker>,
}

fn status_of(rule: &MonitorRecord) -> RuleStatus {
    let is_empty = |text: &String| parse_constraint(text).is_ok_and(|formula| formula.hard().is_empty());
    RuleStatus {
        id: rule.id.clone(),
        instruction: rule.source.clone(),
        constraint: rule.constraint.clone().filter(|text| !is_empty(text)),
        forbids: rule.prohibitions.iter().map(ToString::to_string).collect(),
    }
}

pub(super) fn list_rules(core: &ServiceView, missions: &Missions) -> Answer {
    Answer { rules: core.rules().map(status_of).collect(), paused: missions.is_paused(), ..Answer::default() }
}

impl Interventions {
    pub(crate) fn are_waiting(&self) -> bool {
        !self.waiting.is_empty()
    }

    pub fn forward(&mut self, core: &mut Service, epochs: &mut Epochs, asker: Asker, input: OperatorInput) {
        let kind = match input {
            OperatorInput::AddRule { .. } => Kind::AddRule,
            OperatorInput::RemoveRule { .. } => Kind::RemoveRule,
            _ => Kind::Other,
        };
        match core.intervene(input) {
            Some(number) => self.waiting.extend([(number, (asker, kind))]),
            None => self.refused.push(asker),
        }
        // The next epoch opens after the arbiter has the rule, so the running missions are planned again with it.
        if kind == Kind::AddRule {
            epochs.fence(core, Cause::Rules);
        }
    }

    pub(crate) fn take_answers(
        &mut self,
        core: &mut Service,
        missions: &Missions,
    ) -> Vec<(Asker, Result<Answer, Rejection>)> {
        let full = || {
            Rejection::Limit(format!(
                "{MAX_INTERVENTIONS} observations are already queued for the simulator: try again later"
            ))
        };
        let mut answers = Vec::from_iter(self.refused.drain(..).map(|asker| (asker, Err(full()))));
        // A client may name an added object in its next request, so the fact table has to be here too.
        if !core.view().is_readable() {
            return answers;
        }
        core.drop_handled_inputs();
        let status = core.view().status();
        while let Some(waiting) = self.waiting.first_entry().filter(|first| *first.key() <= status.handled) {
            let (number, (asker, kind)) = waiting.remove_entry();
            let answer = match (status.rejected.iter().find(|(rejected, _)| *rejected == number), kind) {
                (Some((_, why)), Kind::RemoveRule) => Err(Rejection::NotFound(why.clone())),
                (Some((_, why)), _) => Err(Rejection::BadRequest(why.clone())),
                (None, Kind::Other) => Ok(Answer::default()),
                (None, _) => Ok(list_rules(core, missions)),
            };
            answers.push((asker, answer));
        }
        answers
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{observe, yard};

    #[test]
    fn an_asker_is_answered_once_the_arbiter_has_handled_its_input() {
        let ((mut core, _), missions) = (yard(&[]), Missions::default());
        let mut interventions = Interventions::default();
        for id in ["first", "second"] {
            let input = OperatorInput::RemoveRule { id: id.into() };
            interventions.forward(&mut core, &mut Epochs::default(), Asker::Dialogue, input);
        }
        assert!(interventions.take_answers(&mut core, &missions).is_empty());
        observe(&mut core, &[], |status| {
            status.handled = 1;
            status.rejected.extend([(1, "no such rule".into())]);
        });
        let answers = interventions.take_answers(&mut core, &missions);
        assert!(matches!(answers[..], [(_, Err(Rejection::NotFound(_)))]), "{answers:?}");
        assert_eq!(core.pending_inputs().count(), 1);
    }
}
