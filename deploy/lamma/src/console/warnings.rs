//! Prints the warnings of `lamma-checks` about a world on standard error, for `lamma show`, `run`, `solve` and `up`.

use lamma_checks::Warning;
use lamma_world::{World, team_doubts};

/// Checks a world. Prints each doubt about its team and each warning on a line, and then how to learn more.
pub fn print(world: &World) -> Vec<Warning> {
    print_found(world, lamma_checks::warnings(world))
}

/// The same for a world that a standing team may serve.
pub fn print_for_service(world: &World) -> Vec<Warning> {
    print_found(world, lamma_checks::service_warnings(world))
}

fn print_found(world: &World, warnings: Vec<Warning>) -> Vec<Warning> {
    for doubt in team_doubts(world) {
        eprintln!("note: the inferred team may be wrong: {doubt}");
    }
    for warning in &warnings {
        eprintln!("warning: {warning} [{}]", warning.check.code());
    }
    if !warnings.is_empty() {
        eprintln!(
            "note: run `lamma explain CODE` for details, or add `allow = [\"CODE\"]` to world.toml to silence a warning"
        );
    }
    warnings
}
