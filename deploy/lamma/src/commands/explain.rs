//! `lamma explain`: what a diagnostic code means.

use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_world::Check;

use crate::out::say;

/// Prints the paragraph for a code.
pub fn explain(code: &str) -> Result<u8, Failure> {
    match lamma_pddl::explain(code).or_else(|| Check::named(code).map(Check::explanation)) {
        Some(text) => {
            say(format_args!("{text}"));
            Ok(exit::SUCCESS)
        }
        None => Err(Failure::bad_input(format!(
            "no diagnostic has the code {code:?}; codes look like pddl::unknown-predicate or world::two-places, and appear in brackets after a message"
        ))),
    }
}
