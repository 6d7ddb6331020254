//! `lamma doctor`: whether this host can carry a team, and what to do where it cannot.

use std::time::Duration;

use anstyle::{AnsiColor, Style};
use lamma_team::error::Failure;
use lamma_team::exit;
use serde_json::json;

use crate::cli::{DoctorArgs, Format};
use crate::doctor::check::{Check, Status};
use crate::doctor::{host, model};
use crate::out::say;

/// Prints a line for each check; 1 if something must be mended.
pub fn doctor(args: &DoctorArgs) -> Result<u8, Failure> {
    let mut checks = host::examine();
    if let Some(url) = &args.lm {
        let patience = Duration::from_secs_f64(args.lm_timeout);
        checks.extend(model::examine(url, args.lm_model.clone(), args.lm_extra.clone(), patience));
    }
    let well = checks.iter().all(|check| check.status != Status::Problem);
    match args.format {
        Format::Json => {
            let text = serde_json::to_string(&json!({ "ok": well, "checks": checks }));
            say(text.map_err(Failure::fault)?);
        }
        Format::Text => checks.iter().for_each(|check| say(line(check))),
    }
    Ok(if well { exit::SUCCESS } else { exit::NOT_REACHED })
}

fn line(check: &Check) -> String {
    let (word, style): (&str, Style) = match check.status {
        Status::Ok => ("ok", AnsiColor::Green.on_default()),
        Status::Warning => ("warning", AnsiColor::Yellow.on_default()),
        Status::Problem => ("problem", AnsiColor::Red.on_default()),
    };
    let cure = check.cure.as_ref().map(|cure| format!("; {cure}")).unwrap_or_default();
    format!("{style}{word:8}{style:#} {}: {}{cure}", check.name, check.found)
}
