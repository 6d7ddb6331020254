//! `lamma study`: methods compared on drawn cases, over several factors.

use clap::{Args, Command};
use lamma_experiments::internal::{Design, RunOption, carry_out, check};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::text::plain;
use serde_json::json;

use crate::cli::{Format, RunArgs, StudyArgs};
use crate::out::{say, say_fitted, table_text};
use crate::request::campaign::METHOD_OPTIONS;

/// Runs the study, or a shard of it, and prints the answer.
pub fn study(args: &StudyArgs) -> Result<u8, Failure> {
    let design = Design::read(&args.file, &run_options())?;
    #[cfg(not(feature = "zenoh"))]
    if design.buses().contains(&lamma_team::Transport::Zenoh) {
        return Err(crate::network::hand_over());
    }
    for warning in &design.warnings {
        eprintln!("warning: {}: {warning}", args.file.display());
    }
    let Some(out) = args.out.as_deref().filter(|_| !args.dry_run) else {
        check(&design)?;
        match args.format {
            Format::Json => say(json!({ "planned": design.runs(), "measures_time": design.measures_time() })),
            Format::Text if design.measures_time() => say(format_args!("{}, one at a time", design.size())),
            Format::Text => say(design.size()),
        }
        return Ok(exit::SUCCESS);
    };
    eprintln!("{}", design.size());
    let summary = carry_out(&design, out, args.jobs.into(), args.shard)?;
    match args.format {
        Format::Json => {
            let mut json = summary.json();
            json["out"] = json!(out.to_string_lossy());
            say(json);
        }
        Format::Text if args.shard.is_some() => {
            say(format_args!(
                "{} in this shard; run the same command without --shard to summarise the study",
                summary.count()
            ));
            summary.warnings.iter().for_each(|warning| say(format_args!("warning: {}", plain(warning))));
        }
        Format::Text if summary.answer.is_empty() => say(summary.count()),
        Format::Text => {
            summary.tables.iter().for_each(|table| say(table_text(table)));
            say_fitted(&summary.answer);
            summary.warnings.iter().for_each(|warning| say(format_args!("warning: {}", plain(warning))));
            say(format_args!("report in {}", out.join("report.html").display()));
        }
    }
    Ok(summary.exit())
}

fn run_options() -> Vec<RunOption> {
    let run = RunArgs::augment_args(Command::new("run"));
    let option = |arg: &clap::Arg| {
        Some(RunOption { name: arg.get_long()?.into(), takes_value: arg.get_action().takes_values() })
    };
    let of_bench = METHOD_OPTIONS.map(|name| RunOption { name: name.into(), takes_value: true });
    run.get_arguments().filter_map(option).chain(of_bench).collect()
}
