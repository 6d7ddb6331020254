//! Why a site file is refused, and where.

use std::fmt::Display;
use std::path::Path;
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::suggest::did_you_mean;
use lamma_world::{WorldError, printable};

pub(crate) type Result<T> = std::result::Result<T, WorldError>;

/// The most names that a message lists.
const MOST_LISTED: usize = 12;

/// A line of the site file or of one of its CSV files. Rows that come from no file have the line 0.
#[derive(Clone, Debug)]
pub(crate) struct Origin {
    pub file: Rc<Path>,
    pub line: usize,
}

impl Origin {
    pub fn error(&self, message: impl Display) -> WorldError {
        let line = if self.line == 0 { String::new() } else { format!("line {}: ", self.line) };
        let message = printable(&format!("{line}{message}"));
        WorldError::Invalid { path: self.file.to_path_buf(), message }
    }

    /// How a message about `other` refers to this line.
    pub(crate) fn seen_from(&self, other: &Origin) -> String {
        if self.line == 0 {
            format!("a row of {}", self.file.display())
        } else if self.file == other.file {
            format!("line {}", self.line)
        } else {
            format!("line {} of {}", self.line, self.file.display())
        }
    }
}

/// The first few names in backquotes, and the number of the others.
pub(crate) fn list<'a>(names: impl IntoIterator<Item = &'a str>) -> String {
    let mut names = names.into_iter();
    let shown = Vec::from_iter(names.by_ref().take(MOST_LISTED).map(|name| format!("`{name}`"))).join(", ");
    match names.count() {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

/// "did you mean …?" if a known name is close to the wanted one, or else the advice.
pub(crate) fn suggest<'a>(wanted: &str, known: impl IntoIterator<Item = &'a str>, advice: String) -> String {
    let known = Vec::from_iter(known.into_iter().map(Name::new));
    did_you_mean(wanted, &known, advice)
}
