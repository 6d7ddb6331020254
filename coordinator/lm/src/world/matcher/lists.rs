//! Lists of noun phrases, counts over them, and exceptions from them.

use super::context::Matcher;
use super::items::{Item, Kind, Mention, Quantity, is_at, span};
use super::lexicon::{COPULAS, JOINTS, MODALS, PREPOSITIONS, is_content};

impl Matcher<'_> {
    fn are_alike(&self, one: &Mention, other: &Mention) -> bool {
        let types = |mention: &Mention| self.vocabulary.objects.types.get(mention.objects.first()?);
        // All objects have the type `object`.
        types(one)
            .zip(types(other))
            .is_some_and(|(one, other)| one == other || one.intersection(other).count() > 1)
    }

    /// Joins "tote 1 and tote 2" into one mention, but not the bay and the tote of "… to bay 1 and tote 2 to bay 3".
    /// With `names_only` descriptions are not read yet, and only names of one type are joined.
    pub fn join_lists(&self, items: &[Item], names_only: bool) -> Vec<Item> {
        let (mut joined, mut has_and): (Vec<Item>, bool) = (Vec::new(), false);
        for (at, item) in items.iter().enumerate() {
            let end = joined.len() - joined.iter().rev().take_while(|item| item.is(", and & or")).count();
            let (has_joint, is_choice) =
                (end < joined.len(), joined.last().is_some_and(|last| last.is("or")));
            let is_and = joined.last().is_some_and(|last| last.is("and &"));
            let joined_after_comma = is_at(&joined, end, ",");
            let mut rest = items[at..]
                .windows(2)
                .skip_while(|two| two[1].mention().is_some() || two[1].is(", and & or"));
            let after = rest.next().filter(|two| two[0].mention().is_some()).map(|two| &two[1]);
            let after = after.filter(|next| {
                !next.is(JOINTS)
                    && !matches!(next.kind, Kind::Deadline(_))
                    && !next.is("respectively inorder please except")
            });
            if let (Some(new), [earlier @ .., Item { word, kind: Kind::Objects(old) }], true) =
                (item.mention(), &mut joined[..end], has_joint)
            {
                let own = Vec::from_iter(
                    earlier.iter().rev().take_while(|item| !item.is(JOINTS) || item.is("and")),
                );
                let is_second = own
                    .iter()
                    .take_while(|item| !item.is("and"))
                    .any(|item| item.mention().is_some_and(|it| !self.are_robots(it)) || item.is("it them"));
                let is_like_first =
                    own.iter().filter_map(|item| item.mention()).any(|first| self.are_alike(first, new));
                let continues_list = self.are_alike(old, new) && !is_like_first
                    || own.first().is_some_and(|last| last.is("except"));
                let has_verb = own
                    .iter()
                    .take_while(|item| !item.is("and"))
                    .any(|item| item.mention().is_some() || is_content(&item.word) && !item.is("not only"));
                let opens_clause = after.is_some_and(|next| {
                    let is_subject = next.is(COPULAS) || next.is(MODALS) || next.is("goes needs gets");
                    let is_object = !is_second && own.first().is_none_or(|last| !last.is(PREPOSITIONS));
                    let is_own_place = !(is_object || continues_list && next.is(PREPOSITIONS));
                    is_subject && has_verb && !own.first().is_some_and(|last| last.is("except"))
                        || is_own_place && (is_second || !self.are_alike(old, new))
                });
                let is_definite = |m: &Mention| {
                    m.quantity == Quantity::Each || m.quantity == Quantity::The(m.objects.len())
                };
                let is_plain =
                    |m: &Mention| is_definite(m) && !m.generic && !m.other && m.superlative.is_empty();
                let is_ready = !names_only || !old.by_type && !new.by_type && self.are_alike(old, new);
                // "…, tote 2 first" says more about one of the list.
                let is_repeated = new.objects.iter().all(|it| old.objects.contains(it));
                // "Apart from tote 1, the totes go to bay 2"
                let has_more = is_at(items, at + 1, ", and & or")
                    && items.get(at + 2).is_some_and(|next| next.mention().is_some() || next.is("and"));
                // "The totes, except tote 1, and the bins": a list of two has no comma before its "and".
                let is_closed = is_and && joined_after_comma && (old.by_type || old.objects.len() == 1);
                let ends_exception = own.first().is_some_and(|last| last.is("except"))
                    && (is_closed || !is_and && !is_choice && !has_more);
                let is_ranked = is_at(items, at + 1, "first last")
                    && items[..at].iter().rev().take(2).any(|item| item.is(","));
                let is_mixed = is_ranked
                    || !is_and && !is_choice && ends_in_then(&items[at..])
                    || ends_exception
                    || is_repeated
                    || is_choice && has_and
                    || self.are_robots(old) != self.are_robots(new);
                if is_plain(old) && is_plain(new) && is_ready && !opens_clause && !is_mixed {
                    old.objects.extend(
                        new.objects
                            .iter()
                            .filter(|it| !old.objects.contains(it))
                            .cloned()
                            .collect::<Vec<_>>(),
                    );
                    old.quantity = if is_choice { Quantity::Any(1) } else { Quantity::Each };
                    (old.by_type, word.span.end) = (old.by_type && new.by_type, item.word.span.end);
                    has_and |= is_and;
                    joined.truncate(end);
                    continue;
                }
            }
            if item.mention().is_some() {
                // "Totes 1 and 2" is a list already.
                has_and = item.mention().is_some_and(|mention| !mention.by_type && mention.objects.len() > 1);
            }
            joined.push(item.clone());
        }
        joined
    }
}

/// Whether a list goes on by commas alone to a last member after "then", as in "tote 1, tote 2, then tote 3".
fn ends_in_then(items: &[Item]) -> bool {
    let is_member = |item: &Item| item.mention().is_some();
    let mut rest =
        items.iter().skip_while(|item| item.is(",") || is_member(item)).skip_while(|item| item.is("and"));
    rest.next().is_some_and(|item| item.is("then finally")) && rest.next().is_some_and(is_member)
}

/// "Two of tote 1, tote 2 and tote 3", "3 of the 4 totes"
pub fn count_lists(items: &mut Vec<Item>) {
    for at in (0..items.len()).rev() {
        let Some([Item { kind: Kind::Amount(amount), .. }, of, list]) = items.get(at..at + 3) else {
            continue;
        };
        let Some((count, list)) = amount.count().zip(list.mention()).filter(|_| of.is("of from")) else {
            continue;
        };
        if count >= list.objects.len()
            || !(list.quantity == Quantity::Each || list.quantity == Quantity::The(list.objects.len()))
        {
            continue;
        }
        let mention = Mention::of_type(list.objects.clone(), Quantity::Any(count));
        let item = Item::new(Kind::Objects(mention), &items[at + 2].word.stem, span(&items[at..at + 3]));
        items.splice(at..at + 3, [item]);
    }
}

/// Takes the objects after "except" or "but" out of the nearest mention that has them. Any other "except" is "but not".
pub fn subtract(items: &mut Vec<Item>) {
    for at in (0..items.len()).rev() {
        if !is_at(items, at, "except but not") {
            continue;
        }
        // "Everywhere except in the lobby"
        let mut hosts = items[..at].iter().filter_map(Item::mention).filter(|it| it.by_type);
        if is_at(items, at, "except")
            && is_at(items, at + 1, "in at on")
            && items
                .get(at + 2)
                .and_then(Item::mention)
                .is_some_and(|some| hosts.any(|all| some.objects.iter().all(|it| all.objects.contains(it))))
        {
            items.remove(at + 1);
        }
        let follows = |list: &str| at > 0 && items[at - 1].is(list);
        let noun = at.checked_sub(1 + usize::from(follows(","))).filter(|at| items[*at].mention().is_some());
        let ends = items.get(at + 2).is_none_or(|next| next.is(JOINTS) || next.is("please"));
        let is_exception = match items[at].word.text.as_str() {
            // "…, but tote 2 first" excepts nothing.
            "but" => ends || noun == at.checked_sub(1) && !is_at(items, at + 2, "first last"),
            "not" => ends && follows(", but") && !items[..at].iter().any(|item| item.is("not avoid without")),
            _ => true,
        };
        let some = items.get(at + 1).and_then(Item::mention).filter(|_| is_exception).cloned();
        let shares = |all: &Mention| {
            let Some(some) = &some else { return false };
            let shared = some.objects.iter().filter(|it| all.objects.contains(it)).count();
            let is_definite = some.quantity == Quantity::Each
                || some.quantity == Quantity::The(shared)
                || some.quantity == Quantity::The(some.objects.len());
            all.by_type && shared > 0 && is_definite
        };
        let has = |at: &usize| items[*at].mention().is_some_and(shares);
        let is_fronted = items[..at].iter().all(|item| item.mention().is_none()) && is_at(items, at + 2, ",");
        let host = (0..at).rfind(has).or_else(|| (at + 2..items.len()).find(has).filter(|_| is_fronted));
        // "To the lounge rather than the lobby"
        let is_set_off = items[at].is("not")
            && is_at(items, at + 2, ",")
            && is_at(items, at + 3, "to into onto")
            && !is_at(items, at + 4, "be")
            && items.get(at + 4).is_some_and(|next| next.mention().is_some());
        let is_contrast = (items[at].is("except") || is_set_off)
            && some.as_ref().is_some_and(|some| !some.by_type)
            && noun
                .and_then(|at| items[at].mention())
                .is_some_and(|named| !named.by_type && named.objects.len() == 1);
        if let Some((all, some)) = host.and_then(|at| items[at].mention_mut()).zip(some) {
            all.objects.retain(|object| !some.objects.contains(object));
            all.excepted.extend(some.objects);
        } else if !is_contrast {
            if items[at].is("except") {
                let words = [items[at].as_word("but"), items[at].as_word("not")];
                items.splice(at..=at, words);
            }
            continue;
        }
        // The commas around it divide no clauses.
        let goes_on = is_at(items, at + 2, ",")
            && [PREPOSITIONS, MODALS, "go goes need needs get gets belong"]
                .iter()
                .any(|list| is_at(items, at + 3, list));
        let commas = usize::from(noun.is_some_and(|noun| noun + 2 == at) && goes_on);
        items.drain(at - commas..at + 2 + commas);
    }
}
