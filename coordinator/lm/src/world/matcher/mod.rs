//! Reads an instruction with a small grammar over a world's own names. A sentence counts only if one reading accounts
//! for all its words; anything else is asked about.
//!
//! ```text
//! sentence    = [condition] clause {conjunction clause} [condition] ["otherwise" sentence]     parts, order
//! clause      = [robots] [negation] words {[preposition] phrase} [amount] [deadline]           clauses, measures
//! phrase      = {determiner} {adjective} name {description} ["except" phrase]                  phrases, lists, mentions
//! description = ["that"] [negation] words [[preposition] phrase | amount]                      descriptions, properties
//! ```
//!
//! Before that, `paraphrases` puts fixed phrases plainly, `remarks` and `asides` take out what asks for nothing, and
//! `word_order` moves phrases into their clauses. Where a sentence can be read in two ways, `choices` tries the likelier
//! first.
//!
//! Descriptions and conditions are evaluated on the current state. `frames`, `binding` and `numbers` match a clause's
//! words with the world's predicates, actions and functions; `goals`, `prohibitions` and `reading` build the meaning.

mod advice;
mod asides;
mod binding;
mod choices;
mod clauses;
mod context;
mod descriptions;
mod frames;
mod goals;
mod items;
mod lexicon;
mod lists;
mod measures;
mod mentions;
mod numbers;
mod order;
mod paraphrases;
mod parts;
mod phrases;
mod places;
mod prohibitions;
mod properties;
mod reading;
mod references;
mod remarks;
mod sentences;
mod sorts;
mod spelling;
mod word_order;

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;

use super::meaning::{Interpretation, WorldRequest};
use super::vocabulary::Vocabulary;
use super::words::words;
use crate::answer::too_long;
use context::Matcher;

pub fn interpret(request: &WorldRequest<'_>) -> Interpretation {
    if let Some(refusal) = too_long(request.instruction) {
        return Interpretation::Clarify(refusal);
    }
    let vocabulary = sorts::typed(request.vocabulary, request.facts);
    let matcher = Matcher::new(&vocabulary, request.facts);
    let mut draft = matcher.read(request.instruction);
    if vocabulary.domain.types.is_empty() {
        draft.meaning.steps.iter_mut().for_each(|step| sorts::untyped(&mut step.goal));
    }
    let gaps = draft.gaps.join(" ").to_lowercase();
    draft.finish(request, || matcher.advice(request.instruction, &gaps))
}

/// What an instruction speaks of, as far as names tell.
pub struct Named {
    /// The objects that it names one by one.
    pub objects: BTreeSet<Name>,
    /// It speaks of robots by their type.
    pub describes_robots: bool,
}

fn items_of(vocabulary: &Vocabulary, facts: &BTreeSet<GroundAtom>, instruction: &str) -> Vec<items::Item> {
    let index = mentions::Index::new(&sorts::typed(vocabulary, facts), facts);
    let said = paraphrases::plainer(words(instruction), &index);
    index.items(&said, |_| false, &mut choices::Choices::default())
}

pub fn named(request: &WorldRequest<'_>) -> Named {
    let items = items_of(request.vocabulary, request.facts, request.instruction);
    let (types, names): (Vec<_>, Vec<_>) =
        items.iter().filter_map(items::Item::mention).partition(|m| m.by_type && m.objects.len() > 1);
    Named {
        objects: names.iter().flat_map(|mention| mention.objects.clone()).collect(),
        describes_robots: types
            .iter()
            .flat_map(|mention| &mention.objects)
            .any(|it| request.vocabulary.robots.contains(it)),
    }
}

impl Vocabulary {
    /// The objects that an instruction calls by their own names, and not by their type.
    #[doc(hidden)]
    pub fn objects_named(&self, facts: &BTreeSet<GroundAtom>, instruction: &str) -> BTreeSet<Name> {
        let items = items_of(self, facts, instruction);
        let mentions = items.iter().filter_map(items::Item::mention).filter(|mention| !mention.by_type);
        mentions.flat_map(|mention| mention.objects.clone()).collect()
    }

    /// A few commands that are understood in this world without a chat model.
    pub fn examples(&self, facts: &BTreeSet<GroundAtom>) -> Vec<String> {
        Matcher::new(&sorts::typed(self, facts), facts).examples()
    }
}
