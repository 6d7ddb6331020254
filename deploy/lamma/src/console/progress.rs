//! A run's progress: unless `-v` is given, a bar instead of a line for each step.

use std::io::IsTerminal;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressFinish};
use lamma_protocol::message::{Event, EventKind};
use lamma_team::run::labels::WrittenNames;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use lamma_team::stderr::progress_style;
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

/// Turns steps into a bar, and limits a large run's notes and faults.
pub struct Progress {
    lines: Box<dyn Watcher>,
    format: Format,
    names: WrittenNames,
    /// The bar on a terminal, while it is the last line.
    bar: Option<ProgressBar>,
    verbose: bool,
    large: bool,
    faults: usize,
    notes: usize,
    /// Where there is no terminal, a long run prints a line for each quarter of its steps. This is the last one printed.
    quarter: Option<usize>,
    executing: bool,
    has_omitted_notes: bool,
}

impl Progress {
    pub fn new(format: Format, spec: &RunSpec, world: &World) -> Progress {
        let robots = spec.source.robot_names().len();
        let goals = match world {
            World::Team(task) => task.goal.conjuncts().len(),
            World::Household(_) => 1,
        };
        let large = robots > MOST_ROBOTS || goals > MOST_GOALS;
        Progress {
            lines: lines(format),
            format,
            names: WrittenNames::of(&spec.source),
            bar: None,
            verbose: super::is_verbose(),
            large,
            faults: 0,
            notes: 0,
            quarter: None,
            executing: false,
            has_omitted_notes: false,
        }
    }

    /// Whether a run of so many steps ends with a summary, which shortens its lists.
    pub(crate) fn is_brief(&self, steps: usize) -> bool {
        !self.verbose && steps > MOST_STEPS
    }

    fn advance(&mut self, event: &Event, done: usize, total: usize) {
        let target = match self.format {
            Format::Text if !std::io::stdout().is_terminal() => {
                let quarter = Some(done * 4 / total.max(1));
                if self.is_brief(total) && std::mem::replace(&mut self.quarter, quarter) != quarter {
                    self.print(event, EventKind::Note, format!("{done}/{total} steps"));
                }
                return;
            }
            Format::Text => ProgressDrawTarget::stdout,
            Format::Json => ProgressDrawTarget::stderr,
        };
        if self.bar.is_none() {
            // The bar takes the place of the line that shows the phase.
            self.print(event, EventKind::Progress, String::new());
        }
        let bar = self.bar.get_or_insert_with(|| {
            let bar = ProgressBar::with_draw_target(Some(total as u64), target());
            bar.with_style(progress_style("steps")).with_finish(ProgressFinish::AndClear)
        });
        bar.update(|state| {
            state.set_len(total as u64);
            state.set_pos(done as u64);
        });
    }

    /// Dropping the bar erases it, and the next step draws it again.
    fn print(&mut self, at: &Event, kind: EventKind, text: String) {
        self.bar = None;
        self.lines.event(&Event { tick_us: at.tick_us, kind, text });
    }
}

impl Watcher for Progress {
    fn event(&mut self, event: &Event) {
        if let EventKind::Step { done, total } = event.kind
            && !self.verbose
        {
            self.large |= self.is_brief(total as usize);
            self.executing = true;
            return self.advance(event, done as usize, total as usize);
        }
        let is_shown = match event.kind {
            _ if self.verbose || !self.large => true,
            EventKind::Fault => {
                self.faults += 1;
                self.faults <= MOST_FAULTS
            }

            EventKind::Note => {
                self.notes += 1;
                self.notes <= MOST_NOTES && !self.executing
            }
            EventKind::Phase | EventKind::Progress | EventKind::Step { .. } => true,
        };
        if is_shown && matches!(event.kind, EventKind::Note | EventKind::Fault) {
            self.print(event, event.kind, self.names.sentence(&event.text));
        } else if is_shown {
            self.bar = None;
            self.lines.event(event);
        } else if event.kind == EventKind::Note && !std::mem::replace(&mut self.has_omitted_notes, true) {
            self.print(
                event,
                EventKind::Note,
                "(further sub-tasks and notes are omitted; pass -v to see them)".into(),
            );
        }
    }

    fn pulse(&mut self) {
        // The bar stays in view while a step takes long.
        if self.bar.is_none() {
            self.lines.pulse();
        }
    }
}
