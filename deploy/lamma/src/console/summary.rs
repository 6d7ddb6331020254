//! The text at the end of a run.

use std::fmt::Write;

use anstyle::Style;

use lamma_report::Replay;
use lamma_team::launch::Launched;
use lamma_team::run::account::Account;
use lamma_team::text::plain;

use super::listing::{MOST_LISTED, first};
use super::{is_verbose, show};

const HEAD: Style = Style::new().bold();
const STEPS: &str = "the list of steps and more details";

/// The outcome and figures, then what became of each injected fault.
pub fn ending(launched: &Launched, service: Option<(f64, f64)>, with_steps: bool) -> String {
    let mut out = show::result(&launched.result, with_steps || is_verbose()) + &service_line(service);
    // Writing to a string does not fail.
    for fault in &launched.injected {
        let landed = if fault.landed { "" } else { "did not take effect: " };
        let _ = writeln!(out, "{HEAD}fault{HEAD:#}    {}: {landed}{}", fault.fault, fault.proof);
    }
    if let Some(account) = Account::read(&launched.folder) {
        let _ = writeln!(out, "{HEAD}model{HEAD:#}    {account}");
    }
    out + &whereabouts(launched, if with_steps { "more details" } else { STEPS })
}

/// The mean and the longest service time of a run with arrivals.
fn service_line(service: Option<(f64, f64)>) -> String {
    let Some((mean, longest)) = service else { return String::new() };
    let (mean, longest) = (show::thousandths(mean), show::thousandths(longest));
    format!(
        "{HEAD}service{HEAD:#}  mean time {mean}, longest {longest} (from a goal's arrival until it is reached)\n"
    )
}

/// Where to find more, and what `-v` would add.
fn whereabouts(launched: &Launched, omitted: &str) -> String {
    let has_more = !is_verbose() && !launched.result.plan.actions.is_empty();
    let hint = if has_more { format!("\n         pass -v for {omitted}") } else { String::new() };
    format!("{HEAD}folder{HEAD:#}   {}{hint}", launched.folder.display())
}

/// A large run on one screen: the outcome and figures, then the bottleneck and the faults. Writes the report that it points to.
pub fn summary(launched: &Launched, service: Option<(f64, f64)>) -> String {
    let replay = Replay::open(&launched.folder).ok();
    let mut brief = launched.result.clone();

    brief.goal.missing = first(std::mem::take(&mut brief.goal.missing));
    if let Some(tidy) = &mut brief.tidy
        && tidy.left.len() > MOST_LISTED + 1
    {
        let rest = tidy.left.len() - MOST_LISTED;
        tidy.left.truncate(MOST_LISTED + 1);
        tidy.left[MOST_LISTED].fact = format!("{rest} more");
        tidy.left[MOST_LISTED].reason = "see result.json".into();
    }
    let mut out = show::result(&brief, false) + &service_line(service);
    // Writing to a string does not fail.
    if let Some(bottleneck) = replay.as_ref().and_then(Replay::bottleneck) {
        let _ = writeln!(out, "{HEAD}bottleneck{HEAD:#} {}", plain(&bottleneck.to_string()));
    }
    let injected = launched.injected.iter().map(|fault| {
        let landed = if fault.landed { "" } else { " (did not take effect)" };
        format!("{}{landed}", fault.fault)
    });
    let noticed = brief.faults.iter().map(|fault| fault.text.clone());
    for (title, faults) in [("injected", first(injected.collect())), ("faults", first(noticed.collect()))] {
        if !faults.is_empty() {
            let _ = writeln!(out, "{HEAD}{title:8}{HEAD:#} {}", plain(&faults.join("; ")));
        }
    }
    if let Some(account) = Account::read(&launched.folder) {
        let _ = writeln!(out, "{HEAD}model{HEAD:#}    {account}");
    }
    let _ = match replay.map(|replay| replay.write_report()) {
        Some(Ok(file)) => writeln!(out, "{HEAD}report{HEAD:#}   {}", file.display()),
        Some(Err(failure)) => writeln!(out, "{HEAD}report{HEAD:#}   {failure}"),
        None => Ok(()),
    };
    out + &whereabouts(launched, STEPS)
}
