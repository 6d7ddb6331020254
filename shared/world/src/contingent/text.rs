//! Finds parts of a PDDL text and blanks them, so that the parser reads the rest at the same positions.

use std::ops::Range;

use lamma_pddl::{Diagnostic, Report, Source, Span, codes};

use crate::error::WorldError;

/// A word, or a list with its parentheses.
#[derive(Clone, Copy)]
pub(super) struct Item<'a> {
    file: &'a str,
    pub start: usize,
    pub end: usize,
}

impl<'a> Item<'a> {
    /// The sections of the file's `define`.
    pub(crate) fn sections(file: &'a str) -> Vec<Self> {
        split(file, 0..file.len()).iter().flat_map(Item::items).collect()
    }

    pub fn text(&self) -> &'a str {
        &self.file[self.range()]
    }

    pub(crate) fn range(&self) -> Range<usize> {
        self.start..self.end
    }

    pub(crate) fn span(&self) -> Span {
        Span::new(self.start, self.end)
    }

    pub(crate) fn is_list(&self) -> bool {
        self.text().starts_with('(')
    }

    pub fn is(&self, word: &str) -> bool {
        self.text().eq_ignore_ascii_case(word)
    }

    /// Whether it is a list that begins with this word.
    pub(crate) fn has_head(&self, word: &str) -> bool {
        self.items().first().is_some_and(|head| head.is(word))
    }

    /// What is in a list; nothing for a word.
    pub fn items(&self) -> Vec<Self> {
        if self.is_list() { split(self.file, self.start + 1..self.end - 1) } else { Vec::new() }
    }
}

/// The items in a range. Unbalanced parentheses are left for the parser to report.
fn split(file: &str, range: Range<usize>) -> Vec<Item<'_>> {
    let bytes = &file.as_bytes()[..range.end];
    let ends_word = |byte: u8| byte.is_ascii_whitespace() || b"();".contains(&byte);
    let (mut items, mut depth) = (Vec::new(), 0_usize);
    let (mut start, mut at) = (range.start, range.start);
    while let Some(&byte) = bytes.get(at) {
        if depth == 0 {
            start = at;
        }
        at += match byte {
            b';' => bytes[at..].iter().take_while(|&&byte| byte != b'\n').count(),
            _ => bytes[at..].iter().take_while(|&&byte| !ends_word(byte)).count().max(1),
        };
        let is_complete = match byte {
            b'(' => {
                depth += 1;
                false
            }
            b')' if depth > 0 => {
                depth -= 1;
                depth == 0
            }
            _ => depth == 0 && !ends_word(byte),
        };
        if is_complete {
            items.push(Item { file, start, end: at });
        }
    }
    items
}

/// The source with spaces in these ranges. Lines stay as they are.
pub(super) fn blanked(source: &Source, ranges: &[Range<usize>]) -> Source {
    if ranges.is_empty() {
        return source.clone();
    }
    let mut bytes = source.text.as_bytes().to_vec();
    for range in ranges {
        bytes[range.clone()].iter_mut().filter(|byte| **byte != b'\n').for_each(|byte| *byte = b' ');
    }
    Source::new(&source.name, String::from_utf8_lossy(&bytes))
}

/// The error about a part of a file that is beyond lamma's hidden state.
pub(crate) fn unsupported(source: &Source, span: Span, message: impl Into<String>, help: &str) -> WorldError {
    reported(source, [Diagnostic::error(codes::UNSUPPORTED, span, message).help(help)])
}

pub(super) fn reported(source: &Source, diagnostics: impl IntoIterator<Item = Diagnostic>) -> WorldError {
    let mut report = Report::new(source);
    diagnostics.into_iter().for_each(|diagnostic| report.push(diagnostic));
    report.into()
}
