//! Standing rules, as clients add them. The arbiter keeps and enforces them.
//!
//! A rule in PDDL 3 is checked and forwarded to the arbiter. A rule in English is first translated by a worker, whose
//! result comes to `RuleDesk::read`.

use lamma_machine::language::rule::{NoRule, RuleMeaning, RuleReading};
use lamma_machine::machine::service::ServiceView;
use lamma_machine::machine::work::Work;
use lamma_pddl::parse_constraint;
use lamma_planning::mission::constraints::only_forbids;
use lamma_protocol::message::OperatorInput;

use crate::api::{Rejection, RuleText, Ticket};
use crate::context::Context;
use crate::jobs::RULE_READING;
use crate::lifecycle::goals::{ConditionError, check_condition};
use crate::lifecycle::submission::{check_id, check_text};
use crate::outbox::Outbox;

/// A rule whose instruction is being read.
#[derive(Debug)]
struct UnreadRule {
    ticket: Ticket,
    id: String,
    instruction: String,
}

#[derive(Debug)]
pub(super) enum NewRule {
    /// It is in force already.
    Known,
    BeingRead,
    ForArbiter(OperatorInput),
}

#[derive(Debug, Default)]
pub(super) struct RuleDesk {
    unread: Option<UnreadRule>,
}

impl RuleDesk {
    /// Whether a change of the rules has to wait. They are made one at a time, each on a known state.
    pub fn is_busy(&self, cx: &Context) -> bool {
        let is_rule = |input: &OperatorInput| {
            matches!(input, OperatorInput::AddRule { .. } | OperatorInput::RemoveRule { .. })
        };
        self.unread.is_some()
            || cx.objects.is_none()
            || !cx.core.view().is_readable()
            || cx.core.pending_inputs().any(is_rule)
    }

    /// Takes a client's new rule.
    pub fn add(
        &mut self,
        core: &ServiceView,
        outbox: &mut Outbox,
        ticket: Ticket,
        id: String,
        text: RuleText,
    ) -> Result<NewRule, Rejection> {
        check_id(&id, "rule")?;
        match text {
            RuleText::Constraint(constraint) => {
                check_text(&constraint)?;
                check_constraint(core, &constraint)?;
                let rule = OperatorInput::AddRule { id, constraint, source: None, prohibitions: Vec::new() };
                Ok(NewRule::ForArbiter(rule))
            }
            RuleText::Instruction(instruction) => {
                check_text(&instruction)?;
                // Read again in another state, the same words might mean something else.
                if core.rules().any(|rule| rule.id == id && rule.source.as_ref() == Some(&instruction)) {
                    return Ok(NewRule::Known);
                }
                let state = core.world_state().unwrap_or_default();
                let reading =
                    RuleReading { text: instruction.trim().into(), state, team: core.team().clone() };
                outbox.spawn(RULE_READING, Work::ReadRule(reading));
                self.unread = Some(UnreadRule { ticket, id, instruction });
                Ok(NewRule::BeingRead)
            }
        }
    }

    /// A rule has been read. Gives it for the arbiter, or else tells the client what is wrong with it.
    pub fn read(
        &mut self,
        outbox: &mut Outbox,
        meaning: Result<RuleMeaning, NoRule>,
    ) -> Option<(Ticket, OperatorInput)> {
        let UnreadRule { ticket, id, instruction } = self.unread.take()?;
        match meaning {
            Ok(RuleMeaning { prohibitions, constraint }) => Some((
                ticket,
                OperatorInput::AddRule { id, constraint, source: Some(instruction), prohibitions },
            )),
            Err(why) => {
                outbox.answer(ticket, Err(Rejection::BadRequest(why.to_string())));
                None
            }
        }
    }
}

fn check_constraint(core: &ServiceView, text: &str) -> Result<(), ConditionError> {
    let formula = parse_constraint(text)?;
    if !only_forbids(&formula) || formula.hard().is_empty() {
        return Err(ConditionError::NoRule);
    }
    check_condition(core, &formula.conditions(), text, "rule")
}
