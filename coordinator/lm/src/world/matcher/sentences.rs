//! Reads a text sentence by sentence. Of the ways to read a sentence, the likeliest that is understood counts.

use super::choices::{Choices, search};
use super::context::Matcher;
use super::items::{Item, Quantity};
use super::lexicon::{ENDS, JOINTS, NEGATIONS};
use super::paraphrases::{Glossary, plainer};
use super::reading::{Avoided, Reading};
use super::spelling::Speller;
use crate::world::meaning::{Draft, MOST_GOALS};
use crate::world::words::{Word, words};

/// A sentence is read in at most so many ways, and a long one in fewer.
const MOST_READINGS: usize = 64;
const MOST_WORDS_READ: usize = 4096;
/// So often a count may be read again because it chose an object that another clause rules out.
const MOST_ROUNDS: usize = 8;
const ASKING: &str = "is are has does was were did";

impl Matcher<'_> {
    pub fn read(&self, text: &str) -> Draft {
        let mut said = words(text);
        let notes = Speller::new(self).correct(&mut said);
        let corrected = self.read_words(said, text, &notes);
        // A word of a remark may only look like a slip.
        let literal = (!corrected.gaps.is_empty() && !notes.is_empty())
            .then(|| self.read_words(words(text), text, &[]));
        literal.filter(|draft| draft.gaps.is_empty()).unwrap_or(corrected)
    }

    fn read_words(&self, said: Vec<Word>, text: &str, notes: &[String]) -> Draft {
        let mut said = plainer(said, self);
        // At either end, "sorry" and "actually" correct nothing.
        let is_said = |word: &Word| !word.is("correction ,") && !word.is(ENDS);
        let (first, last) = (said.iter().position(is_said), said.iter().rposition(is_said));
        let inner = first.zip(last).map_or(0..0, |(first, last)| said[first].span.start..said[last].span.end);
        said.retain(|word| !word.is("correction") || inner.contains(&word.span.start));
        let (mut avoided, mut round, mut best) = (Vec::new(), 1, None::<Draft>);
        loop {
            let mut reading = Reading::default();
            reading.discourse.notes = notes.to_vec();
            for sentence in said.split_inclusive(|word| word.is(ENDS)) {
                if reading.size() <= MOST_GOALS {
                    reading = self.sentence(sentence, text, reading, &avoided);
                }
            }
            let more = reading.ill_chosen();
            let draft = reading.into_draft(self, text);
            let draft = match best {
                Some(earlier) if earlier.gaps.is_empty() && !draft.gaps.is_empty() => return earlier,
                _ if more.is_empty() || round == MOST_ROUNDS => return draft,
                _ => draft,
            };
            best = Some(draft);
            avoided.extend(more);
            round += 1;
        }
    }

    fn sentence(&self, said: &[Word], text: &str, mut before: Reading, avoided: &[Avoided]) -> Reading {
        let has = |list: &str| said.iter().any(|word| word.is(list));
        let mut said = Vec::from_iter(said.iter().skip_while(|word| word.is(",")).cloned());
        let is_request = !said.first().is_some_and(|it| it.is("which what where how why who have do did"))
            && has("you please can could would will");
        let is_question = has("?") && !is_request && !has("whether");
        said.pop_if(|word| word.is(ENDS));
        let (Some(first), Some(last)) = (said.first().cloned(), said.last()) else { return before };
        let span = first.span.start..last.span.end;
        if (first.is("should") || first.is("were") && said.iter().any(|word| word.is(","))) && !is_question {
            // "Should vat 1 be open, close it."
            said[0] = Word::new("if", first.span);
        } else if first.is(ASKING) || is_question && first.is("have do") {
            // "Is vat 1 open? If so, close it."
            said.insert(0, Word::new("whether", first.span));
        } else if is_question {
            before.gaps.push((span, "a question, not a command".to_owned()));
            return before;
        }
        if said
            .iter()
            .any(|word| word.is("correction") && !self.index.is_name(word) && !self.index.is_own(word))
        {
            let why = "a correction: give the whole instruction again as it should be";
            before.gaps.push((span, why.to_owned()));
            return before;
        }
        if forbids_a_pair(&said) {
            let why =
                "two things cannot be forbidden only together: say which one is forbidden, or \"neither\"";
            before.gaps.push((span, why.to_owned()));
            return before;
        }
        said.retain(|word| !word.is("notboth"));
        let attempt = |choices: &mut Choices| {
            let mut reading = before.clone();
            let items = self.items(&said, &mut reading, choices, avoided).map_err(|why| (span.clone(), why));
            match items.and_then(|items| self.parts(&items, text, &mut reading.discourse)) {
                Ok(parts) => reading.add_sentence(self, &parts, text),
                Err(gap) => reading.gaps.push(gap),
            }
            reading
        };
        let most = (MOST_WORDS_READ / said.len()).clamp(2, MOST_READINGS);
        search(most, attempt, |reading| reading.gaps.len() == before.gaps.len())
    }

    /// The words of a sentence with its noun phrases, numbers and remarks read, in the plainest word order.
    fn items(
        &self,
        said: &[Word],
        reading: &mut Reading,
        choices: &mut Choices,
        avoided: &[Avoided],
    ) -> Result<Vec<Item>, String> {
        let discourse = &mut reading.discourse;
        let mut items = self.names(said, choices);
        self.take_remarks(&mut items, choices);
        self.take_asides(&mut items, &mut discourse.notes);
        let items = self.phrases(&items, &mut discourse.antecedents, choices)?;
        let mut items = self.complete(&items, choices)?;
        self.straighten(&mut items, choices);
        for Avoided { clause, object } in avoided {
            let within = items.iter_mut().filter(|item| clause.contains(&item.word.span.start));
            for mention in within.filter_map(Item::mention_mut) {
                if matches!(mention.quantity, Quantity::Any(_) | Quantity::Different(_)) {
                    mention.objects.retain(|it| it != object);
                }
            }
        }
        Ok(items)
    }
}

/// "Don't enter both bays", "… but not both". Only after a choice, as in "weigh tote 1 or tote 2", does it add nothing.
fn forbids_a_pair(said: &[Word]) -> bool {
    said.iter().enumerate().filter(|(_, word)| word.is("both notboth")).any(|(at, word)| {
        let has = |list: &str| said[..at].iter().any(|word| word.is(list));
        if word.is("notboth") {
            return !has("or either 1") || has(NEGATIONS) || has("without may keep stay alone untouched");
        }
        let start = said[..at].iter().rposition(|word| word.is(JOINTS)).unwrap_or(0);
        let clause = &said[start..at];
        clause.iter().any(|word| word.is(NEGATIONS) || word.is("without"))
            && !clause.iter().any(|word| word.is("if unless whether"))
    })
}
