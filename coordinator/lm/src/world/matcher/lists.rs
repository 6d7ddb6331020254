//! Lists of noun phrases, counts over them, and exceptions from them.

use lamma_pddl::ast::Comparison;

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
                let is_mixed =
                    is_repeated || is_choice && has_and || self.are_robots(old) != self.are_robots(new);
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

/// "Two of tote 1, tote 2 and tote 3", "3 of the 4 totes"
pub fn count_lists(items: &mut Vec<Item>) {
    for at in (0..items.len()).rev() {
        let Some([Item { kind: Kind::Amount(amount), .. }, of, list]) = items.get(at..at + 3) else {
            continue;
        };
        let ([(None | Some(Comparison::Equal | Comparison::GreaterEqual), count)], true) =
            (&amount.bounds[..], of.is("of") && amount.hints.is_empty())
        else {
            continue;
        };
        let Some(list) = list
            .mention()
            .filter(|list| count.fract() == 0.0 && (1.0..list.objects.len() as f64).contains(count))
        else {
            continue;
        };
        let mention = Mention::of_type(list.objects.clone(), Quantity::Any(*count as usize));
        let item = Item::new(Kind::Objects(mention), &items[at + 2].word.stem, span(&items[at..at + 3]));
        items.splice(at..at + 3, [item]);
    }
}

/// Takes the objects after "except" or "but" out of the last mention that has them. Any other "except" is "but not".
pub fn subtract(items: &mut Vec<Item>) {
    for at in (0..items.len()).rev() {
        let Some((earlier, rest)) = items.split_at_mut_checked(at) else { continue };
        let [joint, rest @ ..] = rest else { continue };
        let some = rest.first().and_then(Item::mention).filter(|some| match some.quantity {
            Quantity::The(count) => count == some.objects.len(),
            quantity => quantity == Quantity::Each,
        });
        // "…, but tote 2 first" excepts nothing.
        let follows_noun = earlier.last().is_some_and(|last| last.mention().is_some());
        let ends = rest.get(1).is_none_or(|next| next.is(JOINTS) || follows_noun && !next.is("first last"));
        let has = |all: &&mut Mention| {
            all.by_type && some.is_some_and(|some| some.objects.iter().any(|it| all.objects.contains(it)))
        };
        let all = earlier.iter_mut().filter_map(Item::mention_mut).rfind(has);
        if let Some((all, some)) = all.zip(some).filter(|_| joint.is("except") || joint.is("but") && ends) {
            all.objects.retain(|object| !some.objects.contains(object));
            all.excepted = true;
            // The commas around it divide no clauses.
            let is_set_off = at > 1 && items[at - 1].is(",") && items[at - 2].mention().is_some();
            let goes_on = is_at(items, at + 2, ",")
                && (is_at(items, at + 3, PREPOSITIONS) || is_at(items, at + 3, MODALS));
            let commas = usize::from(is_set_off && goes_on);
            items.drain(at - commas..at + 2 + commas);
        } else if joint.is("except") {
            let words = [joint.as_word("but"), joint.as_word("not")];
            items.splice(at..=at, words);
        }
    }
}
