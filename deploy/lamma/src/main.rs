//! The `lamma` command. What it does is in the library, which `lamma-zenoh` shares.

use std::process::ExitCode;

/// For the benchmarks: the stages of planning to leave out. A team's processes inherit it.
const WITHOUT: &str = "LAMMA_WITHOUT";

fn main() -> ExitCode {
    let stages = std::env::var(WITHOUT).unwrap_or_default();
    if let Err(why) = lamma_coordinator::internal::switch_off(&stages) {
        eprintln!("error: {WITHOUT}: {why}");
        return ExitCode::from(lamma_team::exit::BAD_INPUT);
    }
    lamma::main()
}
