//! Values that options choose among.

use std::fmt::Display;
use std::str::FromStr;

use clap::ValueEnum;

/// Who combines the robots' plans.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum CombinerArg {
    /// Minimise the makespan.
    Shortest,
    /// The language model orders the plans; the result is validated.
    Lm,
}

/// Output formats.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable text.
    Text,
    /// One JSON object on standard output.
    Json,
}

/// Values as people list them: `2,8`, `2, 8`, `2; 8,`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct List<T>(pub Vec<T>);

impl<T: FromStr<Err: Display>> FromStr for List<T> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let parts = text.split([',', ';']).map(str::trim).filter(|part| !part.is_empty());
        let values = parts.map(|part| part.parse().map_err(|error| format!("`{part}`: {error}")));
        match values.collect::<Result<Vec<T>, String>>()? {
            none if none.is_empty() => Err("the list is empty".into()),
            some => Ok(List(some)),
        }
    }
}

/// A positive logical time.
pub fn logical_time(text: &str) -> Result<f64, String> {
    seconds(text).map_err(|_| "expected a positive time, in the same unit as the makespan".into())
}

/// A positive number of seconds.
pub fn seconds(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(s) if s.is_finite() && s > 0.0 && s < 1e9 => Ok(s),
        _ => Err("expected a positive number of seconds".into()),
    }
}
