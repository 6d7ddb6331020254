//! Statements beside a command: "the guests are early, so …", "…, the floor is wet". They ask for nothing, and are passed
//! over if the rest of the instruction deals with what they name.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;

use super::choices::Choices;
use super::context::Matcher;
use super::items::{Item, Kind, Mention, Remark, is_at, span};
use super::lexicon::{COPULAS, DETERMINERS, FILLERS, LOGIC, NEGATIONS, WISHES, is_content, is_motion};
use super::measures::{is_measure, read_measures};
use super::references::Antecedents;

const BORDERS: &str = ", : so because since but";
const REASONS: &str = "so because since as before when";
const SUBJECTS: &str = "i we it he she they there this that here our my her his their its you your";
const FINITE: &str = "is are am was were has have had does do did will would can could came went took broke rang said \
    left fell got made spilt told";
const SUBORDINATORS: &str =
    "if unless when once after before until whether while otherwise ifso without except";
/// A heading that ends in one of these names the message. Any other may name somebody for whom the work is meant.
const HEADINGS: &str = "step item point part plan list note notice message update request order orders instruction \
    instructions job jobs task tasks thing things round routine aim goal warning alert";
/// A remark with one of these may stand for a prohibition.
const WARNINGS: &str = "closed shut blocked jammed broken flooded locked stuck unsafe dangerous faulty slippery forbidden \
    prohibited banned reserved asleep sleeping impassable unusable";

impl Matcher<'_> {
    /// Replaces each remark by one item.
    pub fn take_remarks(&self, items: &mut Vec<Item>, choices: &mut Choices) {
        let mut start = 0;
        while start < items.len() {
            let follows = |list: &str| start > 0 && items[start - 1].is(list);
            let begins = start == 0
                || follows(BORDERS)
                || follows("as")
                || follows("and") && start > 1 && items[start - 2].is(",");
            let end = start + items[start..].iter().take_while(|item| !item.is(BORDERS)).count();
            let is_due = follows("before")
                || follows("when")
                    && items[..start].iter().any(|item| item.is("must should want"))
                    && is_at(items, start, "i we");
            let remark = match is_due && self.is_event(&items[start..end]) {
                true => Some(Remark { is_reason: true, ..Remark::default() }),
                false => (begins && start < end).then(|| self.remark(items, start..end, choices)).flatten(),
            };
            if let Some(remark) = remark {
                let whole = span(&items[start..end]);
                let comma = items[start].as_word(",");
                let time = remark
                    .time
                    .map(|time| [comma.clone(), Item::new(Kind::Deadline(time), "", whole.clone())]);
                let new = [comma.clone(), Item::new(Kind::Remark(remark), "", whole)].into_iter();
                let new = Vec::from_iter(new.chain(time.into_iter().flatten()).chain([comma]));
                let first = start - usize::from(follows(REASONS));
                start = first + new.len() - 1;
                items.splice(first..end, new);
            }
            start += 1;
        }
    }

    /// "Before the guests arrive": an event outside the world. The team does its work as early as it can anyway.
    fn is_event(&self, said: &[Item]) -> bool {
        let is_outside = |item: &Item| {
            let is_plain = item.is(FILLERS) && !item.is("you be first last next")
                || item.is("in here they he she it up out off")
                || is_motion(&item.word);
            item.mention().is_none()
                && !item.word.is_past()
                && (self.is_foreign(&item.word) || is_plain && !self.is_deed(&item.word))
        };
        let is_deed = said.len() > 1 && said[0].word.is_participle()
            || said.first().is_some_and(|first| first.is("it they he she"));
        !is_deed
            && said.iter().all(is_outside)
            && said.iter().any(|item| self.is_foreign(&item.word) || item.is("i we"))
    }

    fn remark(&self, items: &[Item], range: Range<usize>, choices: &mut Choices) -> Option<Remark> {
        let (earlier, later) = (&items[..range.start], &items[range.end..]);
        let follows = |list: &str| earlier.last().is_some_and(|last| last.is(list));
        let is_lead = |item: &&Item| item.is("and now also oh ok okay") || item.is("that") && follows("so");
        let said = &items[range.start + items[range.clone()].iter().take_while(is_lead).count()..range.end];
        let has = |list: &str| said.iter().any(|item| item.is(list));
        let is_purpose = follows("so") && (has("can could not") && !has("must no") || !has(WISHES));
        let leads_to = is_at(later, 0, "so") || is_at(later, 0, ",") && is_at(later, 1, "so");
        let is_reason = leads_to || is_purpose || follows("because since as");
        // "Make sure that A is clean, B is dry"
        let mut wish = earlier.iter().skip_while(|item| !item.is("want sure ensure goal aim objective"));
        let is_wished = wish.any(|item| item.is(COPULAS) || item.is("that :")) && !is_reason;
        if is_wished
            || said.first()?.is(SUBORDINATORS)
            || !self.is_sentence(said, is_reason, is_at(later, 0, ":"))
        {
            return None;
        }
        let mentions = Vec::from_iter(said.iter().filter_map(Item::mention).cloned());
        let has_verb = said.iter().any(|item| self.is_deed(&item.word));
        let is_wish = has(WISHES)
            || has("idle avoid")
            || has("will can could would") && !mentions.is_empty() && !is_purpose;
        let is_about_world = !mentions.is_empty() || has_verb;
        if is_wish && (has_verb || !is_reason || is_about_world && leads_to && !choices.next()) {
            return None;
        }
        // "The ferry leaves at step 12"
        let is_timed = |at: usize| said[at].is("at") && is_at(said, at + 1, "step time t");
        let mut measured = Vec::from_iter(
            (0..said.len()).map(|at| if is_timed(at) { said[at].as_word("by") } else { said[at].clone() }),
        );
        let is_measured = read_measures(&mut measured, self.vocabulary).is_ok();
        let time = measured
            .iter()
            .find_map(|item| if let Kind::Deadline(time) = item.kind { Some(time) } else { None });
        let is_foreign = measured.iter().any(|item| self.is_foreign(&item.word));
        let has_number = !is_measured || measured.iter().any(Item::is_amount);
        let is_plain = !has_verb
            && !has_number
            && !has(LOGIC)
            && !has(SUBORDINATORS)
            && !(has(NEGATIONS) && (is_about_world || said[0].is("it that this")));
        let mut topic = None;
        let is_empty = match self.is_true(said, &mut topic) {
            Some(holds) => holds || is_purpose && has("can could"),
            None if time.is_some() => is_foreign && !has_verb && !has("deadline limit"),
            None => is_reason && is_measured || is_plain && (is_foreign || is_about_world),
        };
        // "There is a tote that is heavy" introduces it.
        let mentions = topic.filter(|_| said[0].is("there")).map_or(mentions, |such| vec![such]);
        let words = said
            .iter()
            .map(|item| item.word.clone())
            .filter(|word| is_content(word) && (self.index.is_own(word) || is_measure(word)));
        is_empty.then(|| Remark { mentions, words: words.collect(), is_reason, warns: has(WARNINGS), time })
    }

    /// Whether items are a subject and what is said of it, not a command or a phrase.
    fn is_sentence(&self, said: &[Item], is_reason: bool, is_heading: bool) -> bool {
        let first = &said[0];
        // "Swap the totes: tote 1 to bay 2, …" is spelt out after the colon.
        let is_plain = |item: &Item| item.mention().is_some() || item.is("the and over round around out up");
        if is_heading
            && self.is_foreign(&first.word)
            && said[1..].iter().all(is_plain)
            && said.iter().any(|item| item.mention().is_some_and(|it| !self.are_robots(it)))
        {
            return true;
        }
        let is_noun = self.is_foreign(&first.word)
            && said.get(1).is_some_and(|next| !next.is(DETERMINERS) && next.mention().is_none());
        if !(first.is(SUBJECTS) || first.is(DETERMINERS) || first.mention().is_some() || is_noun)
            || first.is("you no") && !is_reason
        {
            return false;
        }
        let is_dated = said.iter().any(|item| {
            item.is("soon shortly today tonight tomorrow yesterday noon seconds minute minutes step steps")
        });
        let is_finite = |at: &usize| {
            let (word, before) = (&said[*at].word, &said[at - 1]);
            // In "night cleaning crew" and "the assigned team" no word is a verb.
            let is_modifier =
                *at + 1 < said.len() && said[at + 1..].iter().all(|it| self.is_foreign(&it.word));
            let is_past = word.is_past() && !is_modifier;
            let is_going_on =
                word.is_participle() && (before.is("s") || is_motion(word) && *at + 1 == said.len());
            let is_inflected = is_past
                || is_going_on
                || (word.is_participle() || word.is_plural()) && (is_reason || is_dated);
            let is_event = is_motion(word)
                && said[..*at].iter().all(|item| item.mention().is_none() && !self.is_deed(&item.word));
            let is_unknown_verb =
                (self.is_foreign(word) || is_event) && is_inflected && !before.is(DETERMINERS);
            word.is(FINITE) || is_unknown_verb && (is_reason || first.mention().is_none() || before.is("s"))
        };
        let is_relative = |item: &Item| item.is("that which who whose where whichever everything");
        match (1..said.len()).find(is_finite) {
            Some(at) => !said[1..at].iter().any(is_relative) && !first.is("everything whichever"),
            None => {
                let is_foreign = |item: &Item| {
                    item.mention().is_none() && !self.is_verb(&item.word) && !is_motion(&item.word)
                };
                let is_full = said.iter().filter(|item| !item.is(FILLERS)).count() > 1;
                let noun = said.iter().rfind(|item| item.word.number().is_none());
                let is_title = is_heading && noun.is_some_and(|noun| noun.is(HEADINGS));
                (is_reason || is_title) && is_full && said.iter().all(is_foreign)
                    || is_dated && is_noun && first.word.is_plural()
                    || is_reason && first.is("i we they")
            }
        }
    }

    /// The truth of a statement, if the world can tell.
    fn is_true(&self, said: &[Item], topic: &mut Option<Mention>) -> Option<bool> {
        let mut choices = Choices::default();
        let items = self.phrases(said, &mut Antecedents::default(), &mut choices).ok()?;
        self.truth(&self.complete(&items, &mut choices).ok()?, topic).ok()
    }
}

impl Remark {
    /// Whether it can be passed over. Commands name `singled` one by one, and are about all of `named`.
    pub fn is_dealt_with(
        &self,
        matcher: &Matcher<'_>,
        singled: &BTreeSet<Name>,
        named: &BTreeSet<Name>,
        restricts: bool,
    ) -> bool {
        let is_met = |mention: &&Mention| match mention.by_type {
            true => mention.objects.iter().any(|it| singled.contains(it) || named.contains(it)),
            false => mention.objects.iter().all(|it| singled.contains(it)),
        };
        let mut open = self.mentions.iter().filter(|mention| !is_met(mention));
        let is_harmless = self.is_reason && !self.warns;
        open.all(|mention| {
            is_harmless
                && !matcher.are_robots(mention)
                && !mention.objects.iter().any(|it| named.contains(it))
        }) && (!self.warns || !self.mentions.is_empty() || restricts)
    }
}
