//! The negations of an English text, and which parts of an answer can stand for each.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;

use super::{Naming, Role, span};
use crate::world::words::{Word, words};

const NEGATIONS: &str =
    "not no never without nobody noone nothing none neither nor avoid avoiding cannot dont except excluding";
const JOINTS: &str = ", . ; : ! ? \n and then but so because";
/// These end a clause too, and make an order of its negation.
const ORDERS: &str = "until till before unless";

/// A negation, with the rest of its clause.
pub struct Negation {
    pub bytes: Range<usize>,
    /// The objects of the clause, or else of its subject.
    pub about: BTreeSet<Name>,
    /// Of those objects, its numbers and its last word ("don't leave it open"), what no other clause has.
    unique: BTreeSet<Name>,
    /// The objects that were named last before it.
    pub antecedent: BTreeSet<Name>,
    /// The objects on each side of an "or". It takes up to one part for each side: "don't open or break it".
    pub alternatives: Vec<BTreeSet<Name>>,
    /// "But not the tomato"
    pub is_exception: bool,
    /// "No, wait"
    pub is_correction: bool,
    /// "Not … until"
    is_order: bool,
}

impl Negation {
    /// `excepted` are its objects that have goals of their own, and `named` those of the whole text.
    pub(crate) fn fits(
        &self,
        role: Role,
        names: &BTreeSet<Name>,
        excepted: &BTreeSet<Name>,
        named: &BTreeSet<Name>,
    ) -> bool {
        let may_be_about = self.about.is_empty() || !self.about.is_disjoint(names);
        match role {
            Role::Restriction => may_be_about,
            Role::Order => may_be_about && self.is_order,
            // "Except the heavy ones" is about objects that the text does not name.
            Role::Unused if self.about.is_empty() => self.is_exception && names.is_disjoint(named),
            Role::Unused => may_be_about,
            // What is named elsewhere too may have its limit from there. A deadline is a number alone.
            Role::Limit => !self.unique.is_disjoint(names) && (may_be_about || names.len() == 1),
            Role::Goal => !excepted.is_disjoint(names),
        }
    }
}

pub fn count(text: &str) -> usize {
    words(text).iter().filter(|word| word.is(NEGATIONS)).count()
}

pub fn find(text: &str, named: Naming<'_>) -> Vec<Negation> {
    if count(text) == 0 {
        return Vec::new();
    }
    let words = words(text);
    let clauses = words.chunk_by(|_, next| ![NEGATIONS, JOINTS, ORDERS].iter().any(|list| next.is(list)));
    let clauses = Vec::from_iter(clauses);
    let bytes = |clause: &[Word]| {
        // The "not" of "don't" begins within a word.
        let is_within = |c: char| clause[0].is("not") && (c.is_alphabetic() || "'’".contains(c));
        text[..span(clause).start].trim_end_matches(is_within).len()..span(clause).end
    };
    let names = Vec::from_iter(clauses.iter().map(|clause| named(&text[bytes(clause)])));
    let mentions = |(clause, names): (&&[Word], &BTreeSet<Name>)| {
        let telling = clause.iter().filter(|word| word.value().is_some()).chain(clause[1..].last());
        names | &telling.map(|word| Name::new(&word.text)).collect()
    };
    let mentions = Vec::from_iter(clauses.iter().zip(&names).map(mentions));
    let names_of = |side: &[Word]| if side.is_empty() { BTreeSet::new() } else { named(&text[span(side)]) };
    let is_unique = |name: &&Name| mentions.iter().filter(|all| all.contains(*name)).count() == 1;
    // Whether objects follow a clause's first word at once: "not the tomato" or "not tote 2", unlike "not in the sink".
    let lists = |at: usize| matches!(clauses[at], [_, second, rest @ ..] if second.is("the") || names_of(rest) != names[at]);
    let negation = |at: usize| {
        let (clause, first) = (clauses[at], &clauses[at][0]);
        let is_first = at == 0 || matches!(clauses[at - 1], [word] if word.is(JOINTS));
        // Only "not" can follow what it is about: "the keys don't".
        let has_subject = first.is("not") && !is_first && names[at].is_empty();
        let about = names[at - usize::from(has_subject)].clone();
        let is_except = first.is("except excluding");
        // "Don't move tote 1 and tote 2 until …"
        let goes_on = |next: usize| !about.is_empty() && clauses[next][0].is("and") && lists(next);
        let end = (at + 1..clauses.len()).find(|&next| !goes_on(next));
        Negation {
            bytes: bytes(clause),
            unique: mentions[at].union(&about).filter(is_unique).cloned().collect(),
            about,
            antecedent: names[..at].iter().rfind(|it| !it.is_empty()).cloned().unwrap_or_default(),
            alternatives: clause[1..].split(|word| word.is("or")).map(names_of).collect(),
            is_exception: if is_except {
                names[at].is_empty() || lists(at)
            } else {
                first.is("not") && is_first && lists(at)
            },
            is_correction: first.is("no") && clause.len() == 1,
            is_order: end.is_some_and(|next| clauses[next][0].is(ORDERS)),
        }
    };
    (0..clauses.len()).filter(|&at| clauses[at][0].is(NEGATIONS)).map(negation).collect()
}
