//! Rounds the numbers that verdicts and messages show.

/// A sum without what adding up decimals leaves behind.
pub(crate) fn tidy(sum: f64) -> f64 {
    if sum.abs() < 1e6 { (sum * 1e9).round() / 1e9 } else { sum }
}
