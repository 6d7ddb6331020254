//! Puts phrases that stand apart into the clauses that they belong to, and divides clauses that no comma divides.

use super::choices::Choices;
use super::context::Matcher;
use super::items::{Item, Kind, Mention, Quantity, is_at};
use super::lexicon::{FILLERS, JOINTS, MODALS, PREPOSITIONS, PRONOUNS, is_content, is_motion};

/// Before "and … it", they only introduce an object.
const FINDING: &str = "find locate identify pick choose select take fetch get grab collect retrieve";

fn clause_end(items: &[Item], start: usize) -> usize {
    start + items[start..].iter().take_while(|item| !item.is(JOINTS)).count()
}

fn bare_count(item: &Item) -> Option<usize> {
    let Kind::Amount(amount) = &item.kind else { return None };
    amount.count()
}

impl Matcher<'_> {
    pub fn straighten(&self, items: &mut Vec<Item>, choices: &mut Choices) {
        self.divide(items, choices);
        for at in (0..items.len()).rev() {
            if items.get(at).is_some_and(|item| item.mention().is_some()) {
                let _ = self.share_out(items, at).or_else(|| self.lower(items, at));
            }
        }
    }

    /// "Whatever is in bay 1, weigh it", "find the heavy tote and weigh it", "tank 1: level 20", "of A and B, weigh one".
    fn lower(&self, items: &mut Vec<Item>, at: usize) -> Option<()> {
        let (phrase, mention) = (items[at].clone(), items[at].mention()?);
        let next = at + 1 + items[at + 1..].iter().take_while(|item| item.is(", : and then up")).count();
        let inner = next + usize::from(is_at(items, next, "if unless once after"));
        let end = clause_end(items, inner);
        let pronoun = (inner..end).find(|at| items[*at].is(PRONOUNS));
        let verb = at
            .checked_sub(1 + usize::from(at > 0 && items[at - 1].is("up")))
            .filter(|at| items[*at].is(FINDING));
        if !items[at + 1..next].iter().any(|item| item.is(JOINTS))
            || inner == end
            || inner > next && (pronoun.is_none() || verb.is_some())
        {
            return None;
        }
        if let Some(verb) = verb {
            let is_choice =
                matches!(mention.quantity, Quantity::Any(_)) && verb + 1 == at && !is_at(items, at + 1, "up");
            let is_deed = self.is_verb(&items[verb].word) && !items[verb].is("take fetch") && !is_choice;
            let has_subject = items[next..pronoun?].iter().any(|item| item.mention().is_some());
            items[pronoun.filter(|_| !is_deed && !has_subject)?] = phrase;
            items.drain(verb..next);
            return Some(());
        }
        let start =
            items[..at].iter().rposition(|item| !item.is("of among from as for")).map_or(0, |last| last + 1);
        let is_first =
            items[..start].iter().all(|item| item.is(", so") || matches!(item.kind, Kind::Remark(_)));
        if !is_first || !is_at(items, at + 1, ", :") || is_at(items, next - 1, "and then") {
            return None;
        }
        if items[start..at].iter().any(|item| item.is("of among from")) {
            let count = (next..end).find(|at| bare_count(&items[*at]).is_some())?;
            let some = Mention::of_type(mention.objects.clone(), Quantity::Any(bare_count(&items[count])?));
            items[count].kind = Kind::Objects(some);
        } else if self.are_robots(mention)
            && !(mention.by_type && pronoun == Some(next + 1) && is_at(items, next, "send have tell get"))
        {
            return None;
        } else if let Some(pronoun) = pronoun {
            items[pronoun] = phrase;
        } else {
            let needs = items[next].mention().is_some().then(|| phrase.as_word("needs"));
            items.splice(next..next, [phrase].into_iter().chain(needs));
        }
        items.drain(start..next);
        Some(())
    }

    /// "Send the tractors to different places: one to the quay, the other to the shed"
    fn share_out(&self, items: &mut Vec<Item>, at: usize) -> Option<()> {
        let start = items[..at].iter().rposition(|item| item.is(JOINTS)).map_or(0, |joint| joint + 1);
        let (end, group) = (clause_end(items, at), items[at].mention()?.objects.clone());
        let is_empty = |item: &Item| {
            item.mention().map_or(
                !item.is_amount() && !is_content(&item.word)
                    || is_motion(&item.word)
                    || item.is("split divide separate up"),
                |it| matches!(it.quantity, Quantity::Different(_)),
            )
        };
        let is_head = items[start..at].iter().all(|item| item.mention().is_none() && is_empty(item))
            && items[at + 1..end].iter().all(is_empty);
        if !is_head
            || !is_at(items, end, ", :")
            || items.get(end + 1).and_then(bare_count).is_none()
            || !is_at(items, end + 2, PREPOSITIONS)
        {
            return None;
        }
        for at in end + 1..items.len() {
            if !items[at - 1].is(JOINTS) {
                continue;
            }
            if let Some(count) = bare_count(&items[at]) {
                items[at].kind = Kind::Objects(Mention {
                    other: true,
                    ..Mention::of_type(group.clone(), Quantity::Any(count))
                });
            } else if let Some(rest) = items[at].mention_mut().filter(|mention| mention.other) {
                rest.objects.retain(|it| group.contains(it));
                if rest.quantity == Quantity::The(1) {
                    rest.quantity = Quantity::Any(1);
                }
            }
        }
        items.drain(start..=end);
        Some(())
    }

    /// "If it is heavy weigh it", "A in bay 1 with B in bay 2", "go to bay 1 to sweep it".
    fn divide(&self, items: &mut Vec<Item>, choices: &mut Choices) {
        let (mut at, mut start) = (1, 0);
        while at < items.len() {
            let (item, before) = (&items[at], &items[at - 1]);
            start = if before.is(JOINTS) { at } else { start };
            let is_verb = |at: usize| {
                items.get(at).is_some_and(|it| {
                    (self.is_verb(&it.word)
                        || is_motion(&it.word)
                        || it.is("get have go turn switch set make give let raise lower top fill"))
                        && !it.word.is_participle()
                        && !it.is("on off")
                })
            };
            let is_subject = (item.mention().is_some() || item.is("it she they you"))
                && (is_at(items, at + 1, MODALS) || is_verb(at + 1) || is_at(items, at + 1, "to"));
            let is_subordinate =
                start > 0 && items[start - 1].is("if unless once after before when") && at > start + 1;
            let ends_phrase = !before.is(FILLERS) && !before.is(PREPOSITIONS) || before.is("on");
            let has_place = at > start + 1 && before.mention().is_some() && items[at - 2].is(PREPOSITIONS);
            let has_state =
                items.get(at + 1).is_some_and(|it| it.mention().is_some()) && clause_end(items, at) > at + 2;
            if is_subordinate
                && ends_phrase
                && (is_verb(at) || is_subject || item.is("please not"))
                && choices.next()
            {
                let comma = item.as_word(",");
                items.insert(at, comma);
            } else if (item.is("with") && has_state && at > start + 1
                || item.is("to") && has_place && (is_verb(at + 1) || is_at(items, at + 1, "be")))
                && choices.next()
            {
                items[at] = item.as_word("and");
            }
            at += 1;
        }
    }
}
