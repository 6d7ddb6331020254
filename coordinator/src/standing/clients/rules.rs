//! Standing rules, as clients add, list and remove them. The arbiter keeps and enforces them.

use lamma_pddl::internal::parse_constraint;
use lamma_protocol::JobId;
use lamma_protocol::internal::{MonitorRecord, OperatorInput, Output};

use super::requests::{ConditionError, check_id, check_text};
use crate::language::rule::{NoRule, RuleMeaning, RuleReading};
use crate::machine::work::{Work, WorkKind};
use crate::mission::constraints::only_forbids;
use crate::standing::Standing;
use crate::standing::api::{Answer, Notice, Rejection, RuleStatus, RuleText, Ticket};
use crate::standing::missions::jobs::StandingJob;

/// Below the ids of the other jobs beside the coordinator's, and far above its own.
const READING_JOB: JobId = JobId(1 << 62);

/// A rule whose instruction is being read.
#[derive(Debug)]
pub(crate) struct UnreadRule {
    ticket: Ticket,
    id: String,
    instruction: String,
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

impl Standing {
    pub(super) fn rule_statuses(&self) -> Vec<RuleStatus> {
        self.core.rules().map(status_of).collect()
    }

    pub(super) fn list_rules(&self) -> Answer {
        Answer { rules: self.rule_statuses(), paused: self.pause.is_on, ..Answer::default() }
    }

    /// Whether a change of the rules has to wait. They are made one at a time, each on a known state.
    pub(super) fn must_defer_rule(&self) -> bool {
        let is_rule = |input: &OperatorInput| {
            matches!(input, OperatorInput::AddRule { .. } | OperatorInput::RemoveRule { .. })
        };
        self.unread_rule.is_some()
            || self.generation.is_none()
            || !self.core.view().is_readable()
            || self.core.pending_inputs().any(is_rule)
    }

    /// `None` if the answer comes later.
    pub(super) fn add_rule(
        &mut self,
        ticket: Ticket,
        id: String,
        text: RuleText,
    ) -> Result<Option<Answer>, Rejection> {
        check_id(&id, "rule")?;
        match text {
            RuleText::Constraint(constraint) => {
                check_text(&constraint)?;
                self.check_constraint(&constraint)?;
                self.impose(
                    ticket,
                    OperatorInput::AddRule { id, constraint, source: None, prohibitions: Vec::new() },
                );
            }
            RuleText::Instruction(instruction) => {
                check_text(&instruction)?;
                // Read again in another state, the same words might mean something else.
                if self.core.rules().any(|rule| rule.id == id && rule.source.as_ref() == Some(&instruction)) {
                    return Ok(Some(self.list_rules()));
                }
                let state = self.core.world_state().unwrap_or_default();
                let reading =
                    RuleReading { text: instruction.trim().into(), state, team: self.core.team().clone() };
                self.outputs.push_back(Output::Spawn(
                    READING_JOB,
                    StandingJob::Core(Work(WorkKind::ReadRule(reading))),
                ));
                self.unread_rule = Some(UnreadRule { ticket, id, instruction });
            }
        }
        Ok(None)
    }

    fn check_constraint(&self, text: &str) -> Result<(), ConditionError> {
        let formula = parse_constraint(text)?;
        if !only_forbids(&formula) || formula.hard().is_empty() {
            return Err(ConditionError::NoRule);
        }
        self.check_condition(&formula.conditions(), text, "rule")
    }

    pub(crate) fn rule_read(&mut self, meaning: Result<RuleMeaning, NoRule>) {
        let Some(UnreadRule { ticket, id, instruction }) = self.unread_rule.take() else { return };
        match meaning {
            Ok(RuleMeaning { prohibitions, constraint }) => {
                self.impose(
                    ticket,
                    OperatorInput::AddRule { id, constraint, source: Some(instruction), prohibitions },
                );
            }
            Err(why) => {
                self.notices.push_back(Notice::Answer(ticket, Err(Rejection::BadRequest(why.to_string()))))
            }
        }
    }

    /// The next epoch opens behind the rule, so the running missions are planned again with it.
    pub(super) fn impose(&mut self, ticket: Ticket, rule: OperatorInput) {
        self.forward(ticket, rule);
        self.core.fence();
    }

    /// Adds to the reason why a mission has no plan the rules that it does not name yet.
    pub(crate) fn with_rules_named(&self, why: String) -> String {
        const NAMED: usize = 5;
        let unnamed = self.core.rules().filter(|rule| !why.contains(&format!("rule {}:", rule.id)));
        let describe = |rule: &MonitorRecord| {
            Some(format!("rule {}: {}", rule.id, rule.source.as_ref().or(rule.constraint.as_ref())?))
        };
        let mut rules = Vec::from_iter(unnamed.filter_map(describe));
        if rules.len() > NAMED {
            let more = format!("{} more in `lamma rule list`", rules.len() - NAMED);
            rules.splice(NAMED.., [more]);
        }
        if rules.is_empty() { why } else { format!("{why} (in force: {})", rules.join("; ")) }
    }
}
