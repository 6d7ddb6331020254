//! `(oneof …)`, `(or …)` and `(unknown …)` in `:init`.
//!
//! Only their heads and parentheses are blanked: the facts inside are parsed and checked like any other, and are then
//! taken out of the initial state.

use std::collections::BTreeSet;
use std::hash::Hasher;
use std::ops::Range;

use fnv::FnvHasher;
use lamma_pddl::ast::{GroundAtom, Init};
use lamma_pddl::{Source, Span};

use super::clauses::{NoTruth, further_facts};
use super::statement::{Kind, Statement, find_groups};
use super::text::{Item, blanked, unsupported};
use crate::error::WorldError;

/// What a problem leaves open.
pub(crate) struct Uncertain {
    /// The problem with the facts of the statements as plain ones.
    pub plain: Source,
    /// In the order of the text, and as yet without facts.
    statements: Vec<Statement>,
    /// Their `(not …)`, likewise.
    negations: Vec<Span>,
}

impl Uncertain {
    pub fn read(source: &Source) -> Result<Self, WorldError> {
        let (mut blanks, mut statements, mut negations) = (Vec::new(), Vec::new(), Vec::new());
        if occurs(&source.text) {
            let (conjunctions, entries) = entries(&source.text);
            blanks.extend(conjunctions.iter().flat_map(frame));
            for entry in entries {
                let Some(kind) = kind(&entry) else { continue };
                statements.push(Statement {
                    kind,
                    span: entry.span(),
                    literals: BTreeSet::new(),
                    is_group: false,
                });
                blanks.extend(frame(&entry));
                for literal in entry.items().iter().skip(1) {
                    if is_negated(source, literal)? {
                        negations.push(literal.span());
                        blanks.extend(frame(literal));
                    }
                }
            }
        }
        Ok(Uncertain { plain: blanked(source, &blanks), statements, negations })
    }

    /// Moves the facts of the statements out of the parsed `init`. What stays is the truth, to which facts are added
    /// until each statement holds. `source` is the problem as written.
    pub fn settle(self, init: &mut Vec<Init>, source: &Source) -> Result<Vec<Statement>, WorldError> {
        let Uncertain { mut statements, negations, .. } = self;
        if statements.is_empty() {
            return Ok(statements);
        }
        let mut stated = BTreeSet::new();
        init.retain(|item| {
            let Init::Fact(fact) = item else { return true };
            let place = fact.predicate.span().start;
            let Some(at) = around(&statements, |statement| statement.span, place) else {
                stated.insert(fact.clone());
                return true;
            };
            let holds = around(&negations, |span| *span, place).is_none();
            statements[at].literals.insert((fact.clone(), holds));
            false
        });
        find_groups(&mut statements);
        let constraining = statements.iter().filter(|statement| statement.kind != Kind::Unknown);
        let (groups, clauses): (Vec<_>, Vec<_>) = constraining.partition(|statement| statement.is_group);
        for group in groups {
            if !group.facts().any(|fact| stated.contains(fact)) {
                let drawn = draw(group).cloned();
                stated.extend(drawn.clone());
                init.extend(drawn.map(Init::Fact));
            }
        }
        let further = further_facts(&clauses, &stated).map_err(|why| {
            let (message, help) = match why {
                NoTruth::Contradiction => (
                    "no state satisfies both the plain facts and the `oneof` and `or` clauses starting here",
                    "correct the clauses, or remove the plain facts that they refer to",
                ),
                NoTruth::TooHard => (
                    "no state was found that satisfies the `oneof` and `or` clauses starting here",
                    "list the true facts in :init, and replace these clauses with `(unknown ...)` for each \
                     fact",
                ),
            };
            unsupported(source, clauses[0].span, message, help)
        })?;
        init.extend(further.into_iter().map(Init::Fact));
        Ok(statements)
    }
}

/// The position of the item that contains a place, among items in the order of the text.
fn around<T>(items: &[T], span: impl Fn(&T) -> Span, place: u32) -> Option<usize> {
    let next = items.partition_point(|item| span(item).end <= place);
    items.get(next).filter(|item| span(item).start <= place).map(|_| next)
}

/// By the FNV-1a hash of the facts' text, so that every process draws the same.
fn draw(group: &Statement) -> Option<&GroundAtom> {
    let text = String::from_iter(group.facts().map(ToString::to_string)).to_ascii_lowercase();
    let mut hasher = FnvHasher::default();
    hasher.write(text.as_bytes());
    // The low bits depend only on the low bits of the text.
    group.facts().nth(((hasher.finish() >> 32) as usize).checked_rem(group.literals.len())?)
}

/// The `(and …)` that contingent benchmarks put around the entries of `:init`, and the entries.
fn entries(file: &str) -> (Vec<Item<'_>>, Vec<Item<'_>>) {
    let sections = Item::sections(file).into_iter().filter(|section| section.has_head(":init"));
    let (mut conjunctions, mut entries) = (Vec::new(), Vec::new());
    for item in sections.flat_map(|section| section.items()) {
        if item.has_head("and") {
            entries.extend(item.items());
            conjunctions.push(item);
        } else {
            entries.push(item);
        }
    }
    (conjunctions, entries)
}

/// What statement an entry is, if any. A predicate may be called `unknown`; its arguments are no lists.
fn kind(entry: &Item<'_>) -> Option<Kind> {
    let kinds = [("unknown", Kind::Unknown), ("oneof", Kind::OneOf), ("or", Kind::Or)];
    let (_, kind) = kinds.into_iter().find(|(head, _)| entry.has_head(head))?;
    has_lists(entry).then_some(kind)
}

fn has_lists(item: &Item<'_>) -> bool {
    item.items().iter().any(Item::is_list)
}

/// Whether a part of a statement is a negated fact rather than a fact. Anything else is an error.
fn is_negated(source: &Source, literal: &Item<'_>) -> Result<bool, WorldError> {
    let is_fact = |item: &Item<'_>| item.is_list() && !has_lists(item) && !item.has_head("=");
    match &literal.items()[..] {
        [head, fact] if head.is("not") && is_fact(fact) => Ok(true),
        _ if is_fact(literal) => Ok(false),
        _ => {
            let help = "write `(oneof (at box a) (at box b))` or `(unknown (open door))`";
            Err(unsupported(source, literal.span(), "only facts and negated facts can be unknown", help))
        }
    }
}

/// The parentheses and the first word of a list.
fn frame(list: &Item<'_>) -> [Range<usize>; 2] {
    let head_end = list.items().first().map_or(list.start + 1, |head| head.end);
    [list.start..head_end, list.end - 1..list.end]
}

pub(super) fn occurs(file: &str) -> bool {
    // Most problems have neither word, and some are large.
    let lower = file.to_ascii_lowercase();
    (lower.contains("oneof") || lower.contains("unknown"))
        && entries(file).1.iter().any(|entry| kind(entry).is_some())
}
