//! A question that is answered on the terminal.

use std::io::{BufRead, IsTerminal, Read};

use lamma_planning::mission::result::Reading;
use lamma_team::team::supervise::Interrupts;
use lamma_team::text::plain;

use crate::cli::Format;

/// The longest instruction.
const LONGEST_ANSWER: u64 = 16 << 10;

pub fn numbered(readings: &[Reading]) -> impl Iterator<Item = String> {
    (1..).zip(readings).map(|(number, reading)| format!("reading {number}: {}", reading.text))
}

/// Whether somebody is there to answer. A program that asks for JSON, or takes the output, is never kept waiting.
pub fn is_attended(format: Format) -> bool {
    format == Format::Text
        && std::io::stdin().is_terminal()
        && std::io::stdout().is_terminal()
        && std::io::stderr().is_terminal()
}

pub fn show(question: &str, readings: &[Reading]) {
    eprintln!("\n{}", plain(question));
    numbered(readings).for_each(|line| eprintln!("  {}", plain(&line)));
}

/// The user's answer; `None` for an empty line or the end of the input.
pub fn answer(readings: &[Reading]) -> Option<String> {
    let _interrupts = Interrupts::fatal();
    let number = if readings.is_empty() { "" } else { "with a reading number or " };
    eprint!("Answer {number}in your own words (press Enter to skip): ");
    let mut line = Vec::new();
    std::io::stdin().lock().take(LONGEST_ANSWER).read_until(b'\n', &mut line).ok()?;
    Some(String::from_utf8_lossy(&line).trim().to_owned()).filter(|answer| !answer.is_empty())
}
