//! Values that options choose among.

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

/// A positive number of seconds.
pub fn seconds(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(s) if s.is_finite() && s > 0.0 && s < 1e9 => Ok(s),
        _ => Err("expected a positive number of seconds".into()),
    }
}
