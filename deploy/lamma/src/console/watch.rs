//! Prints a run's events as lines. On a terminal, progress is one line that is redrawn.

use std::io::{IsTerminal, Write};
use std::time::{Duration, Instant};

use anstyle::{AnsiColor, Style};
use lamma_protocol::message::{Event, EventKind};
use lamma_team::text::plain;
use lamma_team::watch::{Silent, Watcher};

use super::is_verbose;
use crate::cli::Format;
use crate::out::{columns, columns_of, fitted};

/// Lines on a stream; `anstream` takes the colours out where they would not be seen.
pub struct Lines<W: Write> {
    out: W,
    /// The width of the terminal, if `out` is one. Only there can a line be written over.
    columns: Option<usize>,
    /// Whether lines have times, and phases and progress are kept.
    verbose: bool,
    /// Whether the last line is one that the next is written over.
    passing: bool,
    /// What goes on, since when, and when it was told last.
    phase: Option<(String, Instant, Instant)>,
}

const DIM: Style = Style::new().dimmed();
const PHASE: Style = AnsiColor::Cyan.on_default().bold();
const STEP: Style = AnsiColor::Green.on_default();
const FAULT: Style = AnsiColor::Yellow.on_default().bold();

/// Back to the start of the line, and nothing on it.
const OVER: &str = "\r\x1b[2K";

/// The room for the time before or after a line.
const TIME_WIDTH: usize = 16;

/// After so long without a word a person wonders whether anything goes on.
const SILENCE: Duration = Duration::from_secs(1);

impl<W: Write> Lines<W> {
    /// Lines on `out`, which may be a terminal.
    pub fn new(out: W, columns: Option<usize>, verbose: bool) -> Self {
        Lines { out, columns, verbose, passing: false, phase: None }
    }

    /// Only the last row of a line can be written over, so such a line must not wrap.
    fn cut(&self, text: &str) -> String {
        text.chars().take(self.columns.map_or(usize::MAX, |width| width.saturating_sub(TIME_WIDTH))).collect()
    }

    /// A line that stays, or on a terminal one that goes when the next comes. A closed pipe is the reader's wish, not
    /// an error of the run.
    fn line(&mut self, text: &str, passes: bool) {
        let over = if self.passing { OVER } else { "" };
        self.passing = passes && self.columns.is_some();
        let end = if self.passing { "" } else { "\n" };
        let _ = write!(self.out, "{over}{text}{end}");
        let _ = self.out.flush();
    }
}

impl<W: Write> Watcher for Lines<W> {
    fn event(&mut self, event: &Event) {
        let passes = event.kind == EventKind::Progress || event.kind == EventKind::Phase && !self.verbose;
        let text = &plain(&event.text);
        let text = &if passes { self.cut(text) } else { text.clone() };
        let indent = if self.verbose { "  " } else { "" };
        let line = match event.kind {
            EventKind::Phase => format!("{PHASE}{text}{PHASE:#}"),
            EventKind::Note => format!("{indent}{text}"),
            EventKind::Progress => format!("{indent}{DIM}{text}{DIM:#}"),
            EventKind::Step { done, total } => {
                let width = total.to_string().len();
                format!("  {STEP}[{done:>width$}/{total}]{STEP:#} {text}")
            }
            EventKind::Fault => format!("{FAULT}! {text}{FAULT:#}"),
        };
        let now = Instant::now();
        match (&event.kind, &mut self.phase) {
            (EventKind::Phase, phase) => *phase = Some((text.clone(), now, now)),
            (_, Some((_, _, told))) => *told = now,
            (_, None) => {}
        }
        let is_progress = event.kind == EventKind::Progress;
        if self.verbose {
            let ms = event.tick_us as f64 / 1e3;
            self.line(&format!("{DIM}{ms:>8.1} ms{DIM:#}  {line}"), is_progress);
        } else if !is_progress && event.kind != EventKind::Phase {
            self.line(&self.columns.map(|width| fitted(&line, width)).unwrap_or(line), false);
        } else if self.columns.is_some() {
            self.line(&line, true);
        }
    }

    fn pulse(&mut self) {
        let Some((phase, since, told)) = self.phase.as_mut().filter(|_| self.columns.is_some()) else {
            return;
        };
        if told.elapsed() < SILENCE {
            return;
        }
        *told = Instant::now();
        let text = format!("{DIM}{phase} ({} s){DIM:#}", since.elapsed().as_secs());
        self.line(&text, true);
    }
}

impl<W: Write> Drop for Lines<W> {
    fn drop(&mut self) {
        if self.passing {
            let _ = write!(self.out, "{OVER}");
        }
    }
}

/// Progress goes to standard output with the rest, or to standard error where that is kept for JSON.
pub fn lines(format: Format) -> Box<dyn Watcher> {
    match format {
        Format::Text => Box::new(Lines::new(
            anstream::stdout(),
            std::io::stdout().is_terminal().then(columns),
            is_verbose(),
        )),
        Format::Json if std::io::stderr().is_terminal() => {
            Box::new(Lines::new(anstream::stderr(), Some(columns_of(std::io::stderr())), is_verbose()))
        }
        Format::Json => Box::new(Silent),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(rewrites: bool, verbose: bool) -> String {
        let mut out = Vec::new();
        let mut lines = Lines::new(&mut out, rewrites.then_some(100), verbose);
        let kinds = [EventKind::Phase, EventKind::Progress, EventKind::Progress, EventKind::Note];
        for (kind, text) in
            kinds.into_iter().zip(["combining", "6 steps shorter", "7 steps shorter", "b\u{1b}[2J"])
        {
            lines.event(&Event { tick_us: 1000, kind, text: text.into() });
        }
        drop(lines);
        anstream::adapter::strip_str(&String::from_utf8(out).expect("text").replace(OVER, "<")).to_string()
    }

    #[test]
    fn a_terminal_has_one_line_for_progress_and_a_file_all() {
        let (over, all) = (told(true, true), told(false, true));
        assert_eq!(over.lines().count(), 2, "{over}");
        assert!(over.contains("6 steps shorter<") && over.contains("7 steps shorter<"), "{over}");
        assert_eq!(all.lines().count(), 4, "{all}");
        assert!(all.contains("b\\u{1b}[2J"), "users' text does nothing to the terminal: {all}");
    }

    #[test]
    fn by_default_only_a_terminal_shows_phases_and_progress() {
        assert_eq!(told(true, false), "combining<6 steps shorter<7 steps shorter<b\\u{1b}[2J\n");
        assert_eq!(told(false, false), "b\\u{1b}[2J\n");
    }
}
