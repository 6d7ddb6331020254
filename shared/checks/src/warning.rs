//! A warning about a world, with its file, line and remedy, and the list to which the checks add their warnings.

use std::fmt;
use std::sync::Arc;

use lamma_pddl::{Source, Span};
use lamma_world::internal::{Check, printable};

/// How many warnings of one check are kept. A generated domain repeats a mistake in each of its actions.
const MOST_OF_A_CHECK: usize = 10;

/// One finding. It is displayed on one line, as `FILE:LINE: PROBLEM; REMEDY`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Warning {
    /// The path of the file.
    pub file: Arc<str>,
    /// Counted from 1.
    pub line: usize,
    /// Its kind.
    pub check: Check,
    /// What is wrong.
    pub problem: String,
    /// What to do.
    pub remedy: String,
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Warning { file, line, problem, remedy, .. } = self;
        write!(f, "{}:{line}: {problem}; {remedy}", printable(file))
    }
}

/// A place in a file.
#[derive(Clone, Copy)]
pub(crate) struct Location<'w> {
    pub source: &'w Source,
    pub span: Span,
}

pub(crate) struct Warnings<'w> {
    allowed: &'w [Check],
    found: Vec<Warning>,
}

impl<'w> Warnings<'w> {
    pub fn except(allowed: &'w [Check]) -> Self {
        Warnings { allowed, found: Vec::new() }
    }

    pub fn add(&mut self, check: Check, at: Location<'_>, problem: String, remedy: String) {
        let count = self.found.iter().filter(|warning| warning.check == check).count();
        if self.allowed.contains(&check) || count >= MOST_OF_A_CHECK {
            return;
        }
        let (line, _) = at.source.position(at.span.start as usize);
        let warning = Warning { file: at.source.name.clone(), line, check, problem, remedy };
        if !self.found.contains(&warning) {
            self.found.push(warning);
        }
    }

    pub fn sorted(mut self) -> Vec<Warning> {
        self.found.sort();
        self.found
    }
}

/// The suffix ` (and N more)` for a warning that names only the first of `count` findings.
pub(crate) fn and_more(count: usize) -> String {
    if count > 1 { format!(" (and {} more)", count - 1) } else { String::new() }
}
