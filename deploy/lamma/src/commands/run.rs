//! `lamma run` and `lamma solve`.

use std::sync::Arc;

use lamma_report::report;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::inject::check::check;
use lamma_team::json;
use lamma_team::launch::Launched;
use lamma_team::run::account::Account;
use lamma_team::run::events;
use lamma_team::run::world::World;

use crate::cli::{CommonArgs, Format, RunArgs};
use crate::console::show;
use crate::console::watch::lines;
use crate::out::say;
use crate::request::run::{in_folder, spec_of};

/// Runs the instruction (or, for `solve_only`, stops at the plan) and prints the outcome.
pub fn run(args: &RunArgs, solve_only: bool) -> Result<u8, Failure> {
    let mut spec = spec_of(args)?;
    spec.solve_only = solve_only;
    let world = Arc::new(spec.world()?);
    if let World::Household(setup) = &*world {
        events::resolve(&spec.events, setup)?;
    }
    check(&spec, &world)?;
    let launched = in_folder(spec, world, &args.common, lines(args.common.format).as_mut())?;
    print(&launched, &args.common)?;
    if args.report {
        let file = report::write(&launched.folder, None)?;
        if args.common.format == Format::Text {
            say(format_args!("         report in {}", file.display()));
        }
    }
    Ok(exit::of(launched.result.outcome))
}

fn print(launched: &Launched, common: &CommonArgs) -> Result<(), Failure> {
    match common.format {
        Format::Text => {
            say(show::result(&launched.result).trim_end());
            for fault in &launched.injected {
                let landed = if fault.landed { "" } else { "not landed: " };
                say(format_args!("fault    {}: {landed}{}", fault.fault, fault.proof));
            }
            if let Some(account) = Account::read(&launched.folder) {
                say(format_args!("model    {account}"));
            }
            say(format_args!("         run folder {}", launched.folder.display()));
        }
        Format::Json => {
            let json = json::run(launched, common.bus, common.seed, &common.lm);
            say(serde_json::to_string(&json).map_err(Failure::fault)?);
        }
    }
    Ok(())
}
