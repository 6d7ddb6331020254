//! The notation of contingent planners: `:observe`, `oneof` and `unknown`.

mod observe;
mod text;
mod uncertain;

use lamma_pddl::Source;

pub(crate) use observe::{Observations, is_seen};
pub(crate) use text::unsupported;
pub(crate) use uncertain::{Statement, Uncertain};

/// Whether a file has `:observe`, `oneof` or `unknown`, which only a world may.
pub fn has_hidden_state(source: &Source) -> bool {
    observe::occurs(&source.text) || uncertain::occurs(&source.text)
}
