//! What all commands write to standard error.

use std::io::Write;

use indicatif::ProgressStyle;

/// The progress bar of all commands, with `details` after its count. The bar takes the room that they leave.
pub fn progress_style(details: &str) -> ProgressStyle {
    let style = ProgressStyle::with_template(&format!("{{wide_bar}} {{pos}}/{{len}} {details}"));
    style.unwrap_or_else(|_| ProgressStyle::default_bar())
}

/// Writes a line to standard error. A log on a full disk loses it.
pub fn log_line(line: std::fmt::Arguments<'_>) {
    let _ = writeln!(std::io::stderr(), "{line}");
}
