//! Narrows a mention by what follows it: "the totes that are heavy", "every robot below 50", "from bay 2".

use lamma_pddl::ast::Comparison;

use super::choices::Choices;
use super::context::Matcher;
use super::items::{Item, Kind, Quantity, Unread, is_at};
use super::lexicon::{COPULAS, JOINTS, MODALS, PREPOSITIONS, STATIVE, is_content};
use super::measures::{is_comparative, is_superlative};

/// The longest description, in items.
const LONGEST: usize = 10;

impl Matcher<'_> {
    /// Narrows a mention by the description after it. False if there is none.
    pub fn describe(&self, items: &mut Vec<Item>, at: usize, choices: &mut Choices) -> Result<bool, Unread> {
        let (Some(mention), Some(next)) = (items[at].mention(), items.get(at + 1)) else { return Ok(false) };
        let is_relative = next.is("that which who whose where") && mention.by_type;
        let is_place = next.is("in on at inside aboard of");
        let is_participle =
            is_content(&next.word) && (next.word.is_past() || next.word.text.ends_with("ing"));
        let may_describe = is_participle && !next.is("using")
            || next.word.text.is_empty()
            || mention.generic && is_content(&next.word)
            || next.is(STATIVE)
            || self.is_verb(&next.word) && !self.is_deed(&next.word) && !next.is("on off")
            || next.is("with without for adjacent currently still not");
        if mention.objects.is_empty() || !(is_relative || is_place || mention.by_type && may_describe) {
            return Ok(false);
        }
        let rest = &items[at + 1..];
        let reach = rest.iter().enumerate().take(LONGEST).take_while(|(n, item)| {
            // "… and label it" begins a clause.
            let has_object =
                rest.get(n + 2).is_some_and(|next| next.mention().is_some() || next.is("it them"));
            let is_inner =
                item.is("and or but") && is_relative && (!has_object || !is_content(&rest[n + 1].word));
            !(item.is(JOINTS) && !is_inner && !(*n == 0 && item.is("without"))
                || item.is(MODALS) && (*n > 1 || !is_relative)
                || item.is("except")
                || item.is(COPULAS) && !is_relative && next.mention().is_none())
        });
        let ends = |length: &usize| {
            let last = &rest[length - 1];
            last.word.text.is_empty()
                || is_content(&last.word)
                || last.is("it them her him on")
                || last.is("is are") && next.is("where")
                || last.is("in at") && next.mention().is_some()
        };
        let lengths = (1..=reach.count()).rev().filter(ends);
        let phrase = |length: usize| {
            let negation = next.is("without").then(|| [next.as_word("not"), next.as_word("with")]);
            Vec::from_iter(
                negation
                    .into_iter()
                    .flatten()
                    .chain(rest[usize::from(next.is("without"))..length].iter().cloned()),
            )
        };
        let reading = |length: usize| {
            let (phrase, mut narrowed) = (phrase(length), mention.clone());
            if phrase.iter().any(|item| {
                is_superlative(&item.word) || is_comparative(&item.word) && mention.objects.len() == 2
            }) && mention.superlative.is_empty()
            {
                narrowed.superlative = phrase.into_iter().map(|item| item.word).collect();
                let is_plain = narrowed.superlative.iter().all(|word| !word.text.is_empty());
                return self
                    .term(&narrowed.superlative, &[mention.objects.first()?], true)
                    .ok()
                    .filter(|_| is_plain)
                    .map(|_| (length, narrowed));
            }
            narrowed.objects = self.select_as(&mention.objects, &phrase, &items[at]).ok()?;
            (mention.by_type || narrowed.objects == mention.objects).then_some((length, narrowed))
        };
        // The longest description may have taken the clause's verb: "anything unsanded needs sanding".
        let mut readings = lengths.filter_map(reading);
        let Some(longest) = readings.next() else { return Ok(false) };
        let has_verb = rest[..longest.0].iter().skip(1).any(|item| item.is("need needs want wants get gets"));
        let (length, mut narrowed) = readings
            .find(|(length, _)| has_verb && rest[*length].is("need needs want wants get gets"))
            .filter(|_| choices.next())
            .unwrap_or(longest);
        // "Label the kegs not in the yard" forbids nothing.
        let is_certain = is_relative
            || next.is("not")
                && items[..at].last().is_some_and(|verb| is_content(&verb.word) && !verb.is(JOINTS));
        if !is_certain && !self.is_no_target(items, at) && !choices.next() {
            return Ok(false);
        }
        // "Any tote that is heavy" is each of them.
        if narrowed.quantity == Quantity::Any(1) && narrowed.free_choice && !is_condition(&items[..at]) {
            narrowed.quantity = Quantity::Each;
        }
        let span = items[at].word.span.start..items[at + length].word.span.end;
        let item = Item::new(Kind::Objects(narrowed), &items[at].word.stem, span);
        items.splice(at..=at + length, [item]);
        Ok(true)
    }

    /// Whether the amount after a mention must describe it: nobody charges a robot to below 50.
    fn is_no_target(&self, items: &[Item], at: usize) -> bool {
        let Kind::Amount(amount) = &items[at + 1].kind else { return false };
        let more = match amount.bounds[0].0 {
            Some(Comparison::Greater | Comparison::GreaterEqual) => true,
            Some(Comparison::Less | Comparison::LessEqual) => false,
            _ => return false,
        };
        let clause = items[..at].iter().rev().take_while(|item| !item.is(JOINTS));
        let verb = clause.filter(|item| is_content(&item.word) && !item.is("keep bring not")).last();
        verb.is_some_and(|verb| self.direction(&verb.word) != Some(more))
    }

    /// "Weigh each tote unless it is heavy": the condition is about one at a time.
    pub fn attach_conditions(&self, items: &mut Vec<Item>) {
        for at in (1..items.len()).rev() {
            if !is_at(items, at, "if unless")
                || !is_at(items, at + 1, "it they she")
                || items.iter().any(|item| item.is("otherwise ifso"))
            {
                continue;
            }
            let first = at - usize::from(items[at - 1].is(","));
            let start = items[..first].iter().rposition(|item| item.is(JOINTS)).map_or(0, |joint| joint + 1);
            let end = at + 2 + items[at + 2..].iter().take_while(|item| !item.is(JOINTS)).count();
            let Some(host) = (start..first).find(|at| {
                items[*at].mention().is_some_and(|it| !self.are_robots(it) || it.objects.len() > 1)
            }) else {
                continue;
            };
            let (phrase, is_wanted) = (items[at + 2..end].to_vec(), items[at].is("if"));
            let Some(all) = items[host]
                .mention_mut()
                .filter(|all| all.by_type && all.quantity == Quantity::Each && all.objects.len() > 1)
            else {
                continue;
            };
            let Ok(such) = self.select(&all.objects, &phrase) else { continue };
            if !such.is_empty() && such.len() < all.objects.len() && !is_at(&phrase, 1, "all both") {
                all.objects.retain(|it| such.contains(it) == is_wanted);
                items.drain(first..end);
            }
        }
    }

    /// "From bay 2" says where the object of the clause is now.
    pub fn attach_sources(&self, items: &mut Vec<Item>) -> Result<(), Unread> {
        for at in (1..items.len()).rev() {
            if !is_at(items, at, "from off") || items.get(at + 1).and_then(Item::mention).is_none() {
                continue;
            }
            let start = items[..at].iter().rposition(|item| item.is(JOINTS)).map_or(0, |joint| joint + 1);
            let is_object =
                |n: &usize| items[*n].mention().is_some() && !(*n > 0 && items[n - 1].is(PREPOSITIONS));
            let is_switch = items[at].is("off") && items[start..at].iter().any(|item| item.is("turn switch"));
            let keeps_out = items[start..at].iter().any(|item| item.word.is_form_of("keep stay"));
            let Some(host) = (start..at).rfind(is_object).filter(|_| !is_switch && !keeps_out) else {
                continue;
            };
            let is_route = |mention: &&super::items::Mention| {
                self.are_robots(mention) && items[start..at].iter().any(|item| item.is("not no avoid"))
                    || mention.quantity == Quantity::No
            };
            let Some(mention) = items[host].mention().filter(|mention| !is_route(mention)) else { continue };
            let Ok(there) = self.select(&mention.objects, &items[at..at + 2]) else { continue };
            if there.is_empty() || !mention.by_type && there != mention.objects {
                return Err("it is not there".to_owned());
            }
            // Without a destination, to take something off is to remove it.
            let removes =
                items[at].is("off") && items.get(at + 2).is_none_or(|next| next.is(JOINTS)) && host + 1 == at;
            let remove = removes.then(|| items[at + 1].as_word("remove"));
            // "Out of bay 1 and into bay 2"
            let goes_on = is_at(items, at + 2, "and") && is_at(items, at + 3, "to into onto");
            items.splice(at..at + 2 + usize::from(goes_on), remove);
            if let Some(mention) = items[host].mention_mut() {
                mention.objects = there;
            }
        }
        Ok(())
    }
}

/// Whether what follows these items is part of a condition.
pub fn is_condition(earlier: &[Item]) -> bool {
    earlier.iter().rev().take_while(|item| !item.is(", then")).any(|item| item.is("if unless"))
}
