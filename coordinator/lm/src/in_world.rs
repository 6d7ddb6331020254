//! Has a chat model read an instruction in any PDDL world, with the grammar as the second reader.

use std::sync::atomic::AtomicBool;

use crate::chat::{Deadline, GOALS, Said, Transport};
use crate::modules::format::Format;
use crate::modules::legacy::v6::world as v6;
use crate::probability::{Probabilities, UNSURE};
use crate::rejection::Rejection;
use crate::stand_in::StandIn;
use crate::world::WorldRequest;
use crate::world::chat::prompt::Prompt;
use crate::world::chat::repairs::merged;
use crate::world::chat::second_reader::SecondReader;
use crate::world::completeness::{Checked, DISPUTED};
use crate::world::dialogue::Ranked;
use crate::{ChatModel, LmError};

impl<T: Transport> ChatModel<T> {
    pub(crate) fn in_world(
        &mut self,
        request: &WorldRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<Said<Ranked>, LmError> {
        let is_legacy = self.replays_before(Format::Current);
        let prompt = Prompt::new(request, self.wording.allocate, self.is_scored(), is_legacy);
        let grammar = SecondReader::new(request);
        let mut objections = std::mem::take(&mut self.objections);
        objections.retain(|why| !self.replays_before(Format::V5) || Rejection::of(why) == Rejection::Goals);
        let (first, schema) = if is_legacy {
            (v6::messages(&prompt, &objections), v6::schema(&prompt))
        } else {
            (prompt.messages(&objections), prompt.schema())
        };
        let read = |text: &str, probabilities: &Probabilities| {
            let checked = prompt.read(text, probabilities)?;
            Ok(match &checked.answer {
                _ if is_legacy || prompt.is_scored => checked,
                Ranked::Understood(meaning) if checked.flaws() > 0 && grammar.confirms(meaning) => {
                    Checked::whole(checked.answer)
                }
                _ => checked,
            })
        };
        let merge = |earlier: &str, later: &str| {
            merged(
                prompt.expanded(earlier).ok()?,
                prompt.expanded(later).ok()?,
                request.instruction,
                &prompt.named.objects,
            )
        };
        let deadline = Deadline::within(request.deadline);
        Ok(match self.insist_on_complete(&first, &(GOALS, schema), deadline, cancel, &read, &merge)? {
            Said::Answer(checked) => Said::Answer(self.settled(checked, &grammar, request.assume)),
            Said::No(words) => Said::No(words),
        })
    }

    /// The meaning to act on, or a question that offers the model's reading and then the grammar's.
    fn settled(&mut self, mut checked: Checked<Ranked>, grammar: &SecondReader<'_>, assume: bool) -> Ranked {
        let grammar = self.has_second_reader().then_some(grammar);
        let mut meaning = match checked.answer.clone() {
            Ranked::Understood(meaning) => meaning,
            Ranked::Clarify(question, mut readings) => {
                if let Some(grammar) = grammar {
                    for reading in &mut readings {
                        grammar.restore_prohibitions(reading);
                    }
                    readings.extend(grammar.sure().cloned());
                }
                return Ranked::offering(question, readings);
            }
        };
        let rival = grammar.and_then(|grammar| grammar.rival(&meaning));
        if rival.is_some() {
            checked.doubts.push(DISPUTED.to_owned());
        } else if grammar.is_some_and(|grammar| grammar.sure().is_some()) {
            checked.doubts.retain(|doubt| !doubt.starts_with(UNSURE));
        }
        if grammar.is_some_and(|grammar| grammar.restore_prohibitions(&mut meaning)) {
            self.stand_in = Some(StandIn::Restriction);
        }
        meaning.assumptions.extend(checked.assumptions());
        match checked.question(grammar.is_none()).filter(|_| !assume) {
            Some(question) => Ranked::offering(question, [meaning].into_iter().chain(rival)),
            None => Ranked::Understood(meaning),
        }
    }
}
