//! The notation of contingent planners: `:observe`, `oneof`, `or` and `unknown`.

mod clauses;
mod observe;
mod statement;
mod text;
mod uncertain;

use lamma_pddl::Source;

pub(crate) use observe::{Observations, is_seen};
pub(crate) use statement::Statement;
pub(crate) use text::unsupported;
pub(crate) use uncertain::Uncertain;

/// Whether a file has `:observe`, `oneof` or `unknown`, which only a world may.
pub fn has_hidden_state(source: &Source) -> bool {
    observe::occurs(&source.text) || uncertain::occurs(&source.text)
}
