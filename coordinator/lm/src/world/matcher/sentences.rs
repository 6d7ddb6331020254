//! Reads a text sentence by sentence. Of the ways to attach its descriptions, the first that is understood counts.

use lamma_pddl::Name;

use super::context::Matcher;
use super::descriptions::Attachments;
use super::items::Item;
use super::lexicon::plainer;
use super::reading::Reading;
use super::spelling::Speller;
use crate::world::meaning::{Draft, MOST_GOALS};
use crate::world::words::{Word, words};

const ENDS: &str = ". ; ! ? \n";
/// So many descriptions of one sentence are tried both ways. Further ones belong to their verbs.
const MOST_ATTACHMENTS: u32 = 5;

impl Matcher<'_> {
    pub fn read(&self, text: &str) -> Draft {
        let (mut said, mut reading, mut kind) = (words(text), Reading::default(), Vec::new());
        reading.discourse.notes = Speller::new(self).correct(&mut said);
        for sentence in plainer(said, &|stem| self.index.has(stem)).split_inclusive(|word| word.is(ENDS)) {
            if reading.size() <= MOST_GOALS {
                reading = self.sentence(sentence, text, reading, &mut kind);
            }
        }
        reading.into_draft(self, text)
    }

    fn sentence(&self, said: &[Word], text: &str, mut before: Reading, kind: &mut Vec<Name>) -> Reading {
        let has = |list: &str| said.iter().any(|word| word.is(list));
        let is_question = has("?") && !has("you please can could");
        let said = said.strip_suffix(&said[said.len() - 1..]).filter(|_| has(ENDS)).unwrap_or(said);
        let Some((first, last)) = said.first().zip(said.last()) else { return before };
        // "Should vat 1 be open, close it."
        let mut said = said.to_vec();
        if first.is("should") && has(",") {
            said[0] = Word::new("if", first.span.clone());
        }
        let items = match is_question || first.is("is are has does") {
            true => Err("a question, not a command".to_owned()),
            false => self.phrases(&said, kind),
        };
        let items = match items {
            Ok(items) => items,
            Err(why) => {
                before.gaps.push((first.span.start..last.span.end, why));
                return before;
            }
        };
        let mut attachments = Attachments::default();
        let mut best = self.attempt(&items, text, before.clone(), &mut attachments);
        let mut ways = Vec::from_iter(1..1_u32 << attachments.met.min(MOST_ATTACHMENTS));
        ways.sort_by_key(|way| way.count_ones());
        for chosen in ways {
            if best.gaps.len() == before.gaps.len() {
                break;
            }
            let other = self.attempt(&items, text, before.clone(), &mut Attachments { chosen, met: 0 });
            if other.gaps.len() == before.gaps.len() {
                best = other;
            }
        }
        best
    }

    fn attempt(
        &self,
        items: &[Item],
        text: &str,
        mut reading: Reading,
        attachments: &mut Attachments,
    ) -> Reading {
        let completed = self.complete(items, attachments).map_err(|why| (super::items::span(items), why));
        match completed.and_then(|items| self.parts(&items, text, &mut reading.discourse)) {
            Ok(parts) => reading.add_sentence(self, &parts, text),
            Err(gap) => reading.gaps.push(gap),
        }
        reading
    }
}
