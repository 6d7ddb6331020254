//! What has happened, in a sentence.

use lamma_protocol::record::{Entry, Line};

use super::wording;
pub use super::wording::{Level, act, task};

/// A line of the record for people, and how much it matters. Nothing for what tells them nothing.
pub fn sentence(line: &Line) -> Option<(Level, String)> {
    wording::sentence(&line.entry.clone().into())
}

/// Robots that a line is about, beside the one that wrote it.
pub fn about(entry: &Entry) -> Vec<&str> {
    match entry {
        Entry::Started { name, .. } | Entry::Died { name, .. } => vec![name],
        Entry::Applied(done) => vec![&done.robot],
        Entry::Refused(no) => vec![&no.robot],
        Entry::Heard { robot, .. } | Entry::Lost { robot, .. } => vec![robot],
        Entry::Injected(fault) => fault.target.as_deref().into_iter().collect(),
        Entry::Happened(event) => event.before.as_deref().into_iter().collect(),
        Entry::Epoch { lost, .. } => lost.iter().map(String::as_str).collect(),
        Entry::Awarded(award) => std::iter::once(&award.winner)
            .chain(award.bids.iter().map(|bid| &bid.robot))
            .map(String::as_str)
            .collect(),
        _ => Vec::new(),
    }
}
