//! Has a chat model read an instruction in any PDDL world, with the grammar as the second reader.

use std::sync::atomic::AtomicBool;

use lamma_chat::probability::Probabilities;
use lamma_chat::question::Subject;

use crate::chat::{Deadline, GOALS, Said, Transport, VERIFICATION};
use crate::prompting::doubts::UNSURE;
use crate::prompting::query::Query;
use crate::reading::assumption::Assumption;
use crate::reading::stand_in::StandIn;
use crate::world::chat::prompt::Prompt;
use crate::world::chat::repairs::merged;
use crate::world::chat::second_reader::SecondReader;
use crate::world::chat::subject;
use crate::world::chat::verification::{self, Trust};
use crate::world::completeness::{Checked, DISPUTED};
use crate::world::{Interpretation, Meaning, WorldRequest};
use crate::{ChatModel, LmError};

enum Reading {
    Final(Interpretation),
    /// Only its words are in doubt, which no repair mends. It has its `meaning` if the model verifies the `commands`.
    ToVerify {
        commands: String,
        meaning: Box<Meaning>,
        otherwise: Checked<Interpretation>,
    },
}

/// An answer with the objections that go back to the model.
fn reading(
    prompt: &Prompt<'_>,
    grammar: &SecondReader<'_>,
    text: &str,
    probabilities: &Probabilities,
) -> Result<Checked<Reading>, Vec<String>> {
    let checked = prompt.read(text, probabilities, Trust::Unverified)?;
    if checked.flaws() == 0 || prompt.is_scored {
        return Ok(checked.map(Reading::Final));
    }
    if matches!(&checked.answer, Interpretation::Understood(meaning) if grammar.confirms(meaning)) {
        return Ok(Checked::whole(Reading::Final(checked.answer)));
    }
    if !prompt.profile.is_large()
        && probabilities.is_reliable()
        && grammar.sure().is_none()
        && let Some(commands) = verification::commands(text)
        && let verified = prompt.read(text, probabilities, Trust::Verified)?
        && verified.flaws() == 0
        && let Interpretation::Understood(meaning) = verified.answer
    {
        return Ok(Checked::whole(Reading::ToVerify {
            commands,
            meaning: Box::new(meaning),
            otherwise: checked,
        }));
    }
    Ok(checked.map(Reading::Final))
}

impl<T: Transport> ChatModel<T> {
    pub(crate) fn in_world(
        &mut self,
        request: &WorldRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<Said<Interpretation>, LmError> {
        let prompt = Prompt::new(request, self.wording.allocate, self.is_scored, self.profile());
        let grammar = SecondReader::new(request);
        let objections = std::mem::take(&mut self.objections);
        let query = Query {
            messages: prompt.messages(&objections),
            schema: (GOALS, prompt.schema()),
            subject: Subject { objections: objections.len(), ..subject::of_request(request) },
        };
        let read =
            |text: &str, probabilities: &Probabilities| reading(&prompt, &grammar, text, probabilities);
        let merge = |earlier: &str, later: &str| {
            merged(
                prompt.expanded(earlier).ok()?,
                prompt.expanded(later).ok()?,
                request.instruction,
                &prompt.named.objects,
            )
        };
        let deadline = Deadline::within(request.deadline);
        let Checked { answer, omissions, doubts } =
            match self.insist_on_complete(query, deadline, cancel, &read, &merge)? {
                Said::Answer(checked) => checked,
                Said::No(words) => return Ok(Said::No(words)),
            };
        let checked = match answer {
            Reading::Final(answer) => Checked { answer, omissions, doubts },
            Reading::ToVerify { commands, mut meaning, otherwise } => {
                if self.verifies(request.instruction, &commands, deadline, cancel)? {
                    meaning.assumptions.push(
                        Assumption::Hint.note(format!("the chat model interpreted it as \"{commands}\"")),
                    );
                    Checked::whole(Interpretation::Understood(*meaning))
                } else {
                    otherwise
                }
            }
        };
        Ok(Said::Answer(self.settled(checked, &grammar, request.assume)))
    }

    /// Whether the model is sure that commands mean an instruction. If it does not answer, the doubts stand.
    fn verifies(
        &mut self,
        instruction: &str,
        commands: &str,
        deadline: Deadline,
        cancel: &AtomicBool,
    ) -> Result<bool, LmError> {
        let query = Query {
            messages: verification::messages(instruction, commands),
            schema: (VERIFICATION, verification::schema()),
            subject: Subject {
                instruction: instruction.to_owned(),
                items: vec![commands.to_owned()],
                ..Subject::default()
            },
        };
        let read = |text: &str, probabilities: &Probabilities| Ok(verification::is_sure(text, probabilities));
        match self.insist_with(query, deadline, cancel, (&read, &|_| None)) {
            Err(LmError::Cancelled) => Err(LmError::Cancelled),
            said => Ok(matches!(said, Ok(Said::Answer(true)))),
        }
    }

    /// The meaning to act on, or a question that offers the model's reading and then the grammar's.
    fn settled(
        &mut self,
        mut checked: Checked<Interpretation>,
        grammar: &SecondReader<'_>,
        assume: bool,
    ) -> Interpretation {
        let grammar = self.built_in.is_some().then_some(grammar);
        let mut meaning = match checked.answer.clone() {
            Interpretation::Understood(meaning) => meaning,
            Interpretation::Clarify(question, mut readings) => {
                if let Some(grammar) = grammar {
                    for reading in &mut readings {
                        grammar.order(&mut reading.steps);
                        grammar.restore_prohibitions(reading);
                    }
                    readings.extend(grammar.sure().cloned());
                }
                return Interpretation::offering(question, readings);
            }
        };
        if let Some(grammar) = grammar {
            grammar.order(&mut meaning.steps);
        }
        let rival = grammar.and_then(|grammar| grammar.rival(&meaning, self.profile()));
        if rival.is_some() {
            checked.doubts.push(DISPUTED.to_owned());
        } else if grammar.is_some_and(|grammar| grammar.sure().is_some()) {
            checked.doubts.retain(|doubt| !doubt.starts_with(UNSURE));
        }
        if grammar.is_some_and(|grammar| grammar.restore_prohibitions(&mut meaning)) {
            self.stand_in = Some(StandIn::Restriction);
        }
        if let Some(grammar) = grammar {
            checked.doubts.extend(grammar.unseated().iter().cloned());
            checked.doubts.extend(grammar.open_routes(&meaning));
        }
        meaning.assumptions.extend(checked.assumptions());
        match checked.question(grammar.is_none()).filter(|_| !assume) {
            Some(question) => Interpretation::offering(question, [meaning].into_iter().chain(rival)),
            None => Interpretation::Understood(meaning),
        }
    }
}
