//! `(oneof …)` and `(unknown …)` in `:init`.
//!
//! Only their heads and parentheses are blanked: the facts inside are parsed and checked like any other, and are then
//! taken out of the initial state.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::ast::{GroundAtom, Init};
use lamma_pddl::{Source, Span};

use super::text::{Item, blanked, unsupported};
use crate::error::WorldError;

/// One `oneof` or `unknown`.
#[derive(Clone, Debug)]
pub(crate) struct Statement {
    pub is_one_of: bool,
    pub span: Span,
    pub facts: BTreeSet<GroundAtom>,
}

/// What a problem leaves open.
pub(crate) struct Uncertain {
    /// The problem with the facts of the statements as plain ones.
    pub plain: Source,
    /// In the order of the text, and as yet without facts.
    statements: Vec<Statement>,
}

impl Uncertain {
    pub fn read(source: &Source) -> Result<Self, WorldError> {
        let (mut blanks, mut statements) = (Vec::new(), Vec::new());
        if occurs(&source.text) {
            let (conjunctions, entries) = entries(&source.text);
            blanks.extend(conjunctions.iter().flat_map(frame));
            for entry in entries {
                check(source, &entry)?;
                if is_statement(&entry) {
                    let is_one_of = entry.has_head("oneof");
                    statements.push(Statement { is_one_of, span: entry.span(), facts: BTreeSet::new() });
                    blanks.extend(frame(&entry));
                }
            }
        }
        Ok(Uncertain { plain: blanked(source, &blanks), statements })
    }

    /// Moves the facts of the statements out of the parsed `init`. What stays is the truth, to which one fact is added
    /// of each `oneof` that has none there.
    pub fn settle(self, init: &mut Vec<Init>) -> Vec<Statement> {
        let mut statements = self.statements;
        if statements.is_empty() {
            return statements;
        }
        let mut stated = BTreeSet::new();
        init.retain(|item| {
            let Init::Fact(fact) = item else { return true };
            let place = fact.predicate.span().start;
            let next = statements.partition_point(|statement| statement.span.end <= place);
            let around = statements.get_mut(next).filter(|statement| statement.span.start <= place);
            let is_stated = around.is_none();
            around.map_or(&mut stated, |statement| &mut statement.facts).insert(fact.clone());
            is_stated
        });
        for statement in &statements {
            if statement.is_one_of && statement.facts.is_disjoint(&stated) {
                let drawn = draw(&statement.facts).cloned();
                stated.extend(drawn.clone());
                init.extend(drawn.map(Init::Fact));
            }
        }
        statements
    }
}

/// By the FNV-1a hash of the facts' text, so that every process draws the same.
fn draw(facts: &BTreeSet<GroundAtom>) -> Option<&GroundAtom> {
    let text = String::from_iter(facts.iter().map(ToString::to_string)).to_ascii_lowercase();
    let step = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    let hash = text.bytes().fold(0xcbf2_9ce4_8422_2325, step);
    // The low bits depend only on the low bits of the text.
    facts.iter().nth(((hash >> 32) as usize).checked_rem(facts.len())?)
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

/// A predicate may be called `unknown`; its arguments are no lists.
fn is_statement(entry: &Item<'_>) -> bool {
    (entry.has_head("oneof") || entry.has_head("unknown")) && has_lists(entry)
}

fn has_lists(item: &Item<'_>) -> bool {
    item.items().iter().any(Item::is_list)
}

fn check(source: &Source, entry: &Item<'_>) -> Result<(), WorldError> {
    if entry.has_head("or") && has_lists(entry) {
        let help = "write `(oneof ...)` if exactly one of the facts holds, or else `(unknown ...)` for each";
        return Err(unsupported(source, entry.span(), "general clauses are not supported", help));
    }
    if !is_statement(entry) {
        return Ok(());
    }
    let is_fact = |item: &Item<'_>| item.is_list() && !has_lists(item) && !item.has_head("=");
    match entry.items().iter().skip(1).find(|item| !is_fact(item)) {
        Some(item) => {
            let help = "write `(oneof (at box a) (at box b))` or `(unknown (open door))`";
            Err(unsupported(source, item.span(), "only plain facts can be unknown", help))
        }
        None => Ok(()),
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
    (lower.contains("oneof") || lower.contains("unknown")) && entries(file).1.iter().any(is_statement)
}
