//! Prints the warnings of `lamma-checks` about a world on standard error, for `lamma show`, `run`, `solve` and `up`.

use lamma_checks::Warning;

/// Prints each warning on a line, and then how to learn more.
pub fn print(warnings: &[Warning]) {
    for warning in warnings {
        eprintln!("warning: {warning} [{}]", warning.check.code());
    }
    if !warnings.is_empty() {
        eprintln!(
            "note: `lamma explain CODE` says more, and `allow = [\"CODE\"]` in world.toml silences a warning"
        );
    }
}
