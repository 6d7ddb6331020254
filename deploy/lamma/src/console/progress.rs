//! A large run's progress: a bar instead of a line for each step.

use std::io::IsTerminal;

use lamma_protocol::message::{Event, EventKind};
use lamma_team::watch::Watcher;

use super::watch::lines;
use crate::cli::Format;

/// A run with more steps, robots or goals than these is large.
const MOST_STEPS: usize = 60;
const MOST_ROBOTS: usize = 12;
const MOST_GOALS: usize = 12;
/// Faults that are printed as they happen; the summary counts the others.
const MOST_FAULTS: usize = 10;
/// A large run has a note for each goal.
const MOST_NOTES: usize = 4;
const BAR_WIDTH: usize = 30;

/// Passes a small run's events on as they are, and a large run's condensed.
pub struct Progress {
    lines: Box<dyn Watcher>,
    /// Whether the bar is redrawn in place. Otherwise it is a line for each quarter.
    redraws: bool,
    verbose: bool,
    large: bool,
    faults: usize,
    notes: usize,
    /// The mark that the bar has reached.
    shown: Option<usize>,
    executing: bool,
}

impl Progress {
    pub fn new(format: Format, robots: usize, goals: usize) -> Progress {
        let redraws = format == Format::Json || std::io::stdout().is_terminal();
        let verbose = tracing::enabled!(tracing::Level::INFO);
        let large = robots > MOST_ROBOTS || goals > MOST_GOALS;
        Progress {
            lines: lines(format),
            redraws,
            verbose,
            large,
            faults: 0,
            notes: 0,
            shown: None,
            executing: false,
        }
    }

    /// Whether a run of so many steps ends with a summary instead of its steps.
    pub fn is_brief(&self, steps: usize) -> bool {
        !self.verbose && steps > MOST_STEPS
    }

    fn bar(&mut self, event: &Event, done: usize, total: usize) {
        let mark = done * if self.redraws { 200 } else { 4 } / total;
        if self.shown.replace(mark) != Some(mark) {
            let filled = (done * BAR_WIDTH / total).min(BAR_WIDTH);
            let text =
                format!("[{}{}] {done}/{total} steps", "#".repeat(filled), "-".repeat(BAR_WIDTH - filled));
            self.lines.event(&Event { tick_us: event.tick_us, kind: EventKind::Progress, text });
        }
    }
}

impl Watcher for Progress {
    fn event(&mut self, event: &Event) {
        if let EventKind::Step { done, total } = event.kind
            && self.is_brief(total as usize)
        {
            self.large = true;
            self.executing = true;
            return self.bar(event, done as usize, total as usize);
        }
        let is_shown = match event.kind {
            _ if self.verbose || !self.large => true,
            EventKind::Fault => {
                self.faults += 1;
                self.faults <= MOST_FAULTS
            }
            // Replanning goes through the phases again.
            EventKind::Phase => !self.executing,
            EventKind::Note => {
                self.notes += 1;
                self.notes <= MOST_NOTES && !self.executing
            }
            EventKind::Progress => self.redraws,
            EventKind::Step { .. } => true,
        };
        if is_shown {
            self.lines.event(event);
        }
    }

    fn pulse(&mut self) {
        // The bar stays in view while a step takes long.
        if !self.executing {
            self.lines.pulse();
        }
    }
}
