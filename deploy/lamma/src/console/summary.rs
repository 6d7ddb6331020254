//! The text at the end of a run.

use std::fmt::Write;

use anstyle::Style;

use lamma_protocol::timing::Rounding;
use lamma_report::Replay;
use lamma_team::account::RunAccount;
use lamma_team::launch::Launched;
use lamma_team::run::labels::WrittenNames;
use lamma_team::run::model_usage::ModelUsage;
use lamma_team::text::plain;

use super::listing::{MOST_LISTED, first};
use super::{faults, is_verbose, show};

const HEAD: Style = Style::new().bold();
const STEPS: &str = "the list of steps and more details";

/// What the text of a run needs besides its result.
pub struct Findings {
    /// `None` without a whole event log.
    pub account: Option<RunAccount>,
    /// The mean and the longest service time, if goals have arrived over time.
    pub service: Option<(f64, f64)>,
    pub names: WrittenNames,
    pub rounding: Rounding,
    /// Whether the world is a site, whose result speaks of jobs and not of facts.
    pub is_site: bool,
}

/// The outcome and figures, then what became of each injected fault.
pub fn ending(launched: &Launched, findings: &Findings, with_steps: bool) -> String {
    let mut out =
        show::result(&launched.result, with_steps || is_verbose(), findings.rounding, findings.is_site)
            + &service_line(findings);
    // Writing to a string does not fail.
    for (number, fault) in (1..).zip(&launched.injected) {
        let landed = if fault.landed { "" } else { "did not take effect: " };
        let text = findings.names.sentence(&format!("{}: {landed}{}", fault.fault, fault.proof));
        let _ = writeln!(out, "{HEAD}fault{HEAD:#}    {}", plain(&text));
        let own = findings.account.iter().flat_map(|it| &it.faults).find(|it| it.number == Some(number));
        for line in own.into_iter().flat_map(|own| faults::lines(own, findings.rounding)) {
            let _ = writeln!(out, "         {}", plain(&line));
        }
    }
    out += &first_plan_line(findings);
    if let Some(account) = ModelUsage::read(&launched.folder) {
        let _ = writeln!(out, "{HEAD}model{HEAD:#}    {account}");
    }
    out + &whereabouts(launched, if with_steps { "more details" } else { STEPS })
}

/// The mean and the longest service time of a run with arrivals.
fn service_line(findings: &Findings) -> String {
    let Some((mean, longest)) = findings.service else { return String::new() };
    let (mean, longest) = (findings.rounding.time(mean), findings.rounding.time(longest));
    format!("{HEAD}service{HEAD:#}  mean time {mean}, longest {longest} (from a job's arrival to its end)\n")
}

/// The makespan that a run's faults have changed.
fn first_plan_line(findings: &Findings) -> String {
    let account = findings.account.as_ref().filter(|it| it.faults.iter().any(|fault| fault.landed));
    let planned = account.and_then(|it| it.comparable_end.filter(|end| Some(*end) != it.makespan));
    let Some(planned) = planned else { return String::new() };
    format!("{HEAD}before{HEAD:#}   makespan {} in the first plan\n", findings.rounding.time(planned))
}

/// Where to find more, and what `-v` would add.
fn whereabouts(launched: &Launched, omitted: &str) -> String {
    let has_more = !is_verbose() && !launched.result.plan.actions.is_empty();
    let hint = if has_more { format!("\n         pass -v for {omitted}") } else { String::new() };
    format!("{HEAD}folder{HEAD:#}   {}{hint}", launched.folder.display())
}

/// A large run on one screen: the outcome and figures, then the bottleneck and the faults. Writes the report that it points to.
pub fn summary(launched: &Launched, findings: &Findings) -> String {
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
    let mut out = show::result(&brief, false, findings.rounding, findings.is_site) + &service_line(findings);
    // Writing to a string does not fail.
    if let Some(bottleneck) = replay.as_ref().and_then(Replay::bottleneck) {
        let _ = writeln!(
            out,
            "{HEAD}bottleneck{HEAD:#} {}",
            plain(&findings.names.sentence(&bottleneck.to_string()))
        );
    }
    let injected = launched.injected.iter().map(|fault| {
        let landed = if fault.landed { "" } else { " (did not take effect)" };
        format!("{}{landed}", fault.fault)
    });
    let noticed = brief.faults.iter().map(|fault| fault.text.clone());
    for (title, faults) in [("injected", first(injected.collect())), ("faults", first(noticed.collect()))] {
        if !faults.is_empty() {
            let _ = writeln!(
                out,
                "{HEAD}{title:8}{HEAD:#} {}",
                plain(&findings.names.sentence(&faults.join("; ")))
            );
        }
    }
    if let Some(loss) = findings.account.as_ref().and_then(|account| faults::loss(account.lost_reward)) {
        let _ = writeln!(out, "{HEAD}{:8}{HEAD:#} {loss}", "lost");
    }
    out += &first_plan_line(findings);
    if let Some(account) = ModelUsage::read(&launched.folder) {
        let _ = writeln!(out, "{HEAD}model{HEAD:#}    {account}");
    }
    let _ = match replay.map(|replay| replay.write_report()) {
        Some(Ok(file)) => writeln!(out, "{HEAD}report{HEAD:#}   {}", file.display()),
        Some(Err(failure)) => writeln!(out, "{HEAD}report{HEAD:#}   {failure}"),
        None => Ok(()),
    };
    out + &whereabouts(launched, STEPS)
}
