//! Arguments of the commands that look: at scenes and robots, and at runs.

use std::time::Duration;

use clap::{Args, ValueEnum};
use lamma_report::look::wording::Level;

use super::choice::{Format, seconds};
use super::values;

// The arguments of `lamma list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// What to list.
    #[arg(value_enum, default_value = "scenes")]
    pub what: ListWhat,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

/// What can be listed.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum ListWhat {
    /// Household scenes, with room type, object count and floor area.
    Scenes,
    /// The robots of the catalogue, with skills and capacity.
    Robots,
    /// The runs in .lamma/runs, newest last, with their outcomes.
    Runs,
}

// The arguments of `lamma show`.
#[derive(Debug, Args)]
pub struct ShowArgs {
    /// A scene such as FloorPlan6, or a robot such as robot17, in any letter case.
    #[arg(required_unless_present = "world", conflicts_with = "world")]
    pub name: Option<String>,
    /// A world folder or a site file: show its robots, what they can achieve, and any unreachable goals.
    #[arg(long, value_name = "DIR")]
    pub world: Option<std::path::PathBuf>,
    /// PDDL goal to check instead of the problem's goal.
    #[arg(long, value_name = "PDDL", conflicts_with = "name")]
    pub goal: Option<String>,
    /// PDDL types whose objects are robots, separated by commas.
    #[arg(long, value_name = "TYPES", value_delimiter = ',', conflicts_with = "name")]
    pub agent_type: Vec<String>,
    /// Reveal the world's hidden facts to the team from the start.
    #[arg(long, conflicts_with = "name")]
    pub reveal: bool,
    /// Print the robot's PDDL domain, or the world's merged domain, instead of a description. The output is PDDL even
    /// with `--format json`.
    #[arg(long)]
    pub domain: bool,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// Which run is meant.
#[derive(Clone, Debug, Args)]
pub struct RunArg {
    /// Run folder, or a prefix of a run id in .lamma/runs [default: the newest].
    pub run: Option<String>,
}

// See `Command::Top`.
#[derive(Debug, Args)]
pub struct TopArgs {
    /// Which run; without one, the newest that is going on.
    #[command(flatten)]
    pub run: RunArg,
    /// Print one snapshot instead of refreshing until the run ends.
    #[arg(long)]
    pub once: bool,
    /// Refresh interval, in seconds.
    #[arg(long, default_value_t = 0.5, value_parser = seconds)]
    pub every: f64,
    /// Output format. JSON is one object per refresh, each on its own line.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// See `Command::Logs`.
#[derive(Debug, Args)]
pub struct LogsArgs {
    /// Which run.
    #[command(flatten)]
    pub run: RunArg,
    /// Keep printing until the run ends.
    #[arg(short, long)]
    pub follow: bool,
    /// Show only events from or about this robot; may be repeated. You can also name coordinator, simulator or
    /// launcher.
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    pub robot: Vec<String>,
    /// Show only events after this time, measured from the start of the run, such as 200ms, 1.5s or 2m.
    #[arg(long, value_name = "TIME", value_parser = moment)]
    pub since: Option<Duration>,
    /// Show only the last LINES lines.
    #[arg(long, value_name = "LINES")]
    pub tail: Option<usize>,
    /// Minimum severity.
    #[arg(long, value_parser = values::level(), default_value = "info")]
    pub level: Level,
    /// Output format. JSON prints the matching lines of the event log.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

/// A time such as `200ms`, `1.5s`, `2m`, or seconds.
fn moment(text: &str) -> Result<Duration, String> {
    let text = text.trim();
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    let scale = match unit.trim() {
        "us" | "µs" => 1e-6,
        "ms" => 1e-3,
        "" | "s" => 1.0,
        "m" | "min" => 60.0,
        "h" => 3600.0,
        other => {
            return Err(format!(
                "`{other}` is not a unit of time; expected a time such as 200ms, 1.5s or 2m"
            ));
        }
    };
    let number = text[..text.len() - unit.len()].parse::<f64>();
    let number = number.map_err(|_| "expected a time such as 200ms, 1.5s or 2m".to_string())?;
    Duration::try_from_secs_f64(number * scale).map_err(|e| e.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_units() {
        for (text, ms) in [("200ms", 200), ("1.5s", 1500), (" 2 m ", 120_000), ("3", 3000), ("0", 0)] {
            assert_eq!(moment(text), Ok(Duration::from_millis(ms)), "{text}");
        }
        for text in ["", "ms", "5 days", "-1s", "1.2.3s", "999999999999999999999999h"] {
            assert!(moment(text).is_err(), "{text}");
        }
    }
}
