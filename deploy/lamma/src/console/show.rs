//! A result for people: the outcome, the timeline, the metrics.

use std::fmt::Write;

use anstyle::{AnsiColor, Style};
use lamma_planning::mission::result::{ActionResult, OutcomeKind, Reference, RunResult};
use lamma_planning::plan::given::GIVEN;
use lamma_planning::plan::stages::who_planned;
use lamma_protocol::counted;
use lamma_protocol::timing::Rounding;
use lamma_team::text::plain;

use super::{is_verbose, jobs, question};
use crate::out::{terminal_columns, wrap};

const GOOD: Style = AnsiColor::Green.on_default().bold();
const BAD: Style = AnsiColor::Red.on_default().bold();
const HEAD: Style = Style::new().bold();

const METRICS: &str = "SR: success rate; GCR: share of goal facts reached; Exe: share of steps that succeeded; \
                       RU: robot utilisation (busy time of the reference plan / busy time); Eff: reference makespan / makespan";

/// The whole text, with colours that the stream may strip. The steps are listed only `with_steps`.
pub fn result(result: &RunResult, with_steps: bool, rounding: Rounding, is_site: bool) -> String {
    let mut out = String::new();
    // Writing to a string does not fail.
    let _ = outcome(&mut out, result);
    for deviation in &result.deviations {
        let _ = writeln!(out, "{BAD}deviation{BAD:#} {}", plain(&deviation.to_string()));
    }
    if let Some(ask) = &result.clarification {
        let _ = clarification(&mut out, ask);
    }
    let _ = readings(&mut out, result);
    if with_steps && !result.plan.actions.is_empty() {
        let _ = timeline(&mut out, &result.plan.actions, rounding);
        out.push('\n');
    }
    if result.outcome != OutcomeKind::NeedsClarification {
        let _ = numbers(&mut out, result, rounding, is_site);
        let _ = if is_verbose() { measurements(&mut out, result) } else { total_time(&mut out, result) };
    }
    out
}

/// A note on why the scheduler did not make the plan, or not all of it. That is a detail if no plan is shorter.
pub fn missed_scheduler(result: &RunResult) -> Option<String> {
    if is_proved_shortest(result) && !is_verbose() {
        return None;
    }
    let plan = &result.plan.details;
    let declined = plan.declined.iter().flatten().find(|declined| declined.allocator == "scheduler")?;
    let reason = plain(&declined.reason.split_whitespace().collect::<Vec<_>>().join(" "));
    Some(match plan.allocator.as_deref()? {
        "scheduler" => format!("note: the scheduler did not plan every job: {reason}"),
        own if own.starts_with("command:") => {
            format!(
                "note: the scheduler did not sequence every job, because {reason}; your assignment was kept"
            )
        }
        other => format!(
            "note: the scheduler was not used, because {reason}; the {other} allocator made the plan instead"
        ),
    })
}

fn outcome(out: &mut String, result: &RunResult) -> std::fmt::Result {
    let word = match result.outcome {
        OutcomeKind::Success => "success",
        OutcomeKind::GoalNotReached => "goal not reached",
        OutcomeKind::Infeasible => "infeasible",
        OutcomeKind::GaveUp => "gave up",
        OutcomeKind::NeedsClarification => "needs clarification",
        OutcomeKind::Error => "error",
    };
    let style = if result.outcome == OutcomeKind::Success { GOOD } else { BAD };
    writeln!(
        out,
        "\n{style}{word}{style:#}{}",
        result.reason.as_ref().map(|r| format!(": {}", plain_lines(r))).unwrap_or_default()
    )
}

/// Text that may quote the user's, with its line breaks and indentation but no other control characters.
fn plain_lines(text: &str) -> String {
    let escaped =
        |c: char| if c.is_control() && c != '\n' { c.escape_default().to_string() } else { c.to_string() };
    text.chars().map(escaped).collect()
}

fn clarification(out: &mut String, ask: &serde_json::Value) -> std::fmt::Result {
    for (key, title) in [("understood", "understood"), ("not_understood", "not understood")] {
        let list = ask.get(key).and_then(|v| v.as_array()).into_iter().flatten();
        for item in list.filter_map(|v| v.as_str()) {
            writeln!(out, "  {title}: {}", plain(item))?;
        }
    }
    Ok(())
}

fn readings(out: &mut String, result: &RunResult) -> std::fmt::Result {
    let readings = &result.understood.details.readings;
    for line in question::numbered(readings) {
        writeln!(out, "  {}", plain(&line))?;
    }
    match (result.outcome, readings.is_empty()) {
        (OutcomeKind::NeedsClarification, true) => {
            writeln!(
                out,
                "  (rephrase the instruction, or pass --assume to use the most likely interpretation)"
            )
        }
        (OutcomeKind::NeedsClarification, false) => {
            writeln!(
                out,
                "  (pass --reading N to execute one of these readings, or rephrase the instruction)"
            )
        }
        (_, false) => writeln!(out, "  (to execute one of these readings, pass it as the instruction)"),
        (_, true) => Ok(()),
    }
}

/// One row per robot with its steps, counted from 1 as everywhere, and the time step where it has waited for one.
fn timeline(out: &mut String, actions: &[ActionResult], rounding: Rounding) -> std::fmt::Result {
    let mut robots: Vec<&str> = actions.iter().map(|a| a.robot.as_str()).collect();
    robots.sort_unstable();
    robots.dedup();
    let name_width = robots.iter().map(|r| r.len()).max().unwrap_or(0);
    let unit_steps = actions.iter().all(|action| action.duration == 1.0 && action.start.fract() == 0.0);
    let legend =
        if unit_steps { "`at N`: the robot waits until time step N" } else { "with start and end times" };
    writeln!(out, "\n{HEAD}timeline{HEAD:#} (each robot's steps; {legend})")?;
    let width = terminal_columns().unwrap_or(usize::MAX).saturating_sub(name_width + 4);
    for robot in robots {
        let (mut steps, mut free) = (Vec::new(), 0.0);
        for (number, action) in (1..).zip(actions.iter().filter(|a| a.robot == robot)) {
            let mut step = format!("{number}:{}({})", action.action, action.args.join(", "));
            if !unit_steps {
                write!(step, " [{}, {}]", rounding.time(action.start), rounding.time(action.end()))?;
            } else if action.start > free {
                write!(step, " at {}", action.start + 1.0)?;
            }
            free = action.end();
            steps.push(step);
        }
        for (name, line) in std::iter::once(robot).chain(std::iter::repeat("")).zip(wrap(&steps, "  ", width))
        {
            writeln!(out, "  {name:name_width$}  {line}")?;
        }
    }
    Ok(())
}

fn is_proved_shortest(result: &RunResult) -> bool {
    result.outcome == OutcomeKind::Success && result.plan.makespan <= result.plan.makespan_lower_bound
}

fn bound(result: &RunResult, rounding: Rounding) -> String {
    let bound = rounding.bound(result.plan.makespan_lower_bound);
    match () {
        () if result.outcome != OutcomeKind::Success => String::new(),
        () if is_proved_shortest(result) => " (proved shortest)".into(),
        () if bound <= 0.0 => String::new(),
        () => format!(" (no plan is shorter than {bound})"),
    }
}

/// What RU and Eff are measured against.
fn against(reference: Reference) -> &'static str {
    match reference {
        Reference::BestKnown => " (relative to the best known plan for the task)",
        Reference::ProvedShortest => " (relative to the provably shortest plan)",
        Reference::FirstPlan => " (relative to this run's first plan)",
    }
}

fn numbers(out: &mut String, result: &RunResult, rounding: Rounding, is_site: bool) -> std::fmt::Result {
    for (index, line) in jobs::lines(result, is_site).iter().enumerate() {
        writeln!(out, "{HEAD}{:8}{HEAD:#} {line}", if index == 0 { "result" } else { "" })?;
    }
    let plan = &result.plan;
    writeln!(
        out,
        "{HEAD}plan{HEAD:#}     {}, makespan {}{}",
        counted(plan.length, "step"),
        rounding.time(plan.makespan),
        bound(result, rounding)
    )?;
    if let Some(cost) = result.plan.details.cost.filter(|_| !is_site) {
        writeln!(out, "{HEAD}cost{HEAD:#}     {} (the problem's metric)", (cost * 1e3).round() / 1e3)?;
    }
    let details = &result.plan.details;
    let who = details.allocator.as_deref().and_then(|allocator| match allocator {
        GIVEN => Some("the steps were supplied with --execute-plan".into()),
        _ => who_planned(allocator, details.origin?).filter(|_| is_verbose()),
    });
    if let Some(who) = who {
        let rest =
            if result.recoveries.is_empty() { "" } else { " (see `lamma report` for the later plans)" };
        writeln!(out, "{HEAD}planned{HEAD:#}  {who}{rest}")?;
    }
    if let Some(command) = details.allocator.as_deref().and_then(|name| name.strip_prefix("command:")) {
        writeln!(out, "{HEAD}assigned{HEAD:#} by {}", plain(command))?;
    }
    for planner in &details.planners {
        writeln!(out, "{HEAD}planner{HEAD:#}  {}", plain(planner))?;
    }
    let goal = &result.goal;
    // Optional jobs are no part of this count.
    if !is_site && (goal.total > 0 || result.jobs.is_empty()) {
        writeln!(out, "{HEAD}goal{HEAD:#}     {} of {} facts hold", goal.reached, goal.total)?;
    }
    for missing in goal.missing.iter().filter(|_| !is_site) {
        writeln!(out, "         missing: {}", plain(missing))?;
    }
    for left in result.tidy.iter().flat_map(|tidy| &tidy.left) {
        writeln!(out, "{HEAD}tidy{HEAD:#}     not restored: {}: {}", plain(&left.fact), plain(&left.reason))?;
    }
    Ok(())
}

fn total_time(out: &mut String, result: &RunResult) -> std::fmt::Result {
    writeln!(out, "{HEAD}time{HEAD:#}     {:.1} s", result.time_ms.total / 1e3)
}

/// The paper's metrics, and the time of each phase.
fn measurements(out: &mut String, result: &RunResult) -> std::fmt::Result {
    let m = &result.metrics;
    let optional = |v: Option<f64>| v.map_or("-".to_string(), |v| format!("{v:.2}"));
    writeln!(
        out,
        "{HEAD}metrics{HEAD:#}  SR {:.2}  GCR {:.2}  Exe {}  RU {}  Eff {}{}",
        m.sr,
        m.gcr,
        if result.plan.length > 0 { format!("{:.2}", m.exe) } else { "-".into() },
        optional(m.ru),
        optional(m.eff),
        m.measured_against.map_or("", against)
    )?;
    writeln!(out, "         {METRICS}")?;
    let t = &result.time_ms;
    writeln!(
        out,
        "{HEAD}time{HEAD:#}     start {:.0} ms, decompose {:.1}, allocate {:.1}, plan {:.1}, combine {:.1}, execute {:.1}; total {:.0} ms",
        t.start, t.decompose, t.allocate, t.plan, t.combine, t.execute, t.total
    )
}
