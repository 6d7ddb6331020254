//! Does an experiment's pieces of work, such as its runs, on several threads, and shows the progress. Each result goes
//! to the `ResultLog`. A piece that is logged already is skipped, so an interrupted experiment resumes. A piece that
//! the host has disturbed is done again, and is never logged as a result.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};

use indicatif::ProgressBar;
use lamma_planning::mission::result::Deviation;
use lamma_team::error::Failure;
use lamma_team::stderr::progress_style;
use lamma_team::team::supervise::Interrupts;
use lamma_team::text::plain;
use rustix::termios::tcgetwinsize;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::deviations::{self, ATTEMPTS, RunRecord};
use crate::result_log::ResultLog;
use crate::table::wrapped;

/// The most pieces that are under way at once.
const MOST_JOBS: usize = 64;

/// What came of a batch.
pub struct Batch<T> {
    /// Which pieces were done, in their order, and what came of each.
    pub done: Vec<(usize, T)>,
    /// Whether the user interrupted the batch.
    pub interrupted: bool,
}

/// Does those of `names` that the log does not hold under `stage`, at most `jobs` at once; logs each and prints a line
/// when it is done. Ctrl-C ends the pieces under way, which do not count. After it or a failure no other is begun.
pub fn each<T: Send + Serialize + DeserializeOwned>(
    log: &ResultLog,
    stage: &str,
    names: &[String],
    jobs: usize,
    work: impl Fn(usize) -> Result<T, Failure> + Sync,
    line: impl Fn(usize, &T) -> String + Sync,
) -> Result<Batch<T>, Failure> {
    let key_of = |piece: usize| key(stage, piece, &names[piece]);
    let stage = Stage { log, jobs, key_of: &key_of, name_of: &|piece| names[piece].clone() };
    stage.run(Vec::from_iter(0..names.len()), &|piece, _| work(piece), &line)
}

/// As [`each`], for runs of a team: repeats those that were disturbed, and warns of deviations. One that stays
/// disturbed is no result: the batch lacks it, so that the output is partial.
pub fn each_run<T: Send + Serialize + DeserializeOwned + RunRecord>(
    log: &ResultLog,
    stage: &str,
    names: &[String],
    jobs: usize,
    work: impl Fn(usize) -> Result<T, Failure> + Sync,
    line: impl Fn(usize, &T) -> String + Sync,
) -> Result<Batch<T>, Failure> {
    let line = |piece: usize, run: &T| match run.disturbance() {
        Some(cause) => plain(&format!(
            "{} was excluded because all {ATTEMPTS} attempts were \
                disturbed ({cause})",
            names[piece]
        )),
        None => line(piece, run),
    };
    let mut batch = each_run_with_disturbed(log, stage, names, jobs, work, line)?;
    batch.done.retain(|(_, run)| run.disturbance().is_none());
    Ok(batch)
}

/// As [`each_run`], for an experiment that measures the host itself: a run that stays disturbed is in the batch.
pub fn each_run_with_disturbed<T: Send + Serialize + DeserializeOwned + RunRecord>(
    log: &ResultLog,
    stage: &str,
    names: &[String],
    jobs: usize,
    work: impl Fn(usize) -> Result<T, Failure> + Sync,
    line: impl Fn(usize, &T) -> String + Sync,
) -> Result<Batch<T>, Failure> {
    let key_of = |piece: usize| key(stage, piece, &names[piece]);
    let stage = Stage { log, jobs, key_of: &key_of, name_of: &|piece| names[piece].clone() };
    let batch = stage.run_until_undisturbed(
        Vec::from_iter(0..names.len()),
        &|piece, _| work(piece),
        &line,
        T::disturbance,
    )?;
    for warning in deviations::warnings(&batch.done, stage.name_of, &log.disturbances()) {
        eprintln!("warning: {}", plain(&warning));
    }
    Ok(batch)
}

/// The key of a piece's result in the log.
pub fn key(stage: &str, piece: usize, name: &str) -> String {
    format!("{stage} {}: {name}", piece + 1)
}

/// Does a piece. The flag is set when the user interrupts the experiment.
pub type Work<'a, T> = dyn Fn(usize, &AtomicBool) -> Result<T, Failure> + Sync + 'a;

/// Numbered pieces of work of one kind.
pub struct Stage<'a> {
    pub log: &'a ResultLog,
    /// See [`key`].
    pub key_of: &'a (dyn Fn(usize) -> String + Sync),
    pub jobs: usize,
    pub name_of: &'a (dyn Fn(usize) -> String + Sync),
}

impl Stage<'_> {
    /// As [`each`], for some of the pieces, which are begun in the given order.
    pub fn run<T: Send + Serialize + DeserializeOwned>(
        &self,
        pieces: Vec<usize>,
        work: &Work<'_, T>,
        line: &(dyn Fn(usize, &T) -> String + Sync),
    ) -> Result<Batch<T>, Failure> {
        self.run_until_undisturbed(pieces, work, line, |_| None)
    }

    /// Does a piece and logs it, in up to [`ATTEMPTS`] attempts. None if the user has interrupted it.
    fn attempt<T: Serialize>(
        &self,
        piece: usize,
        work: &Work<'_, T>,
        disturbance: fn(&T) -> Option<Deviation>,
        interrupted: &AtomicBool,
    ) -> Result<Option<T>, Failure> {
        let (key, mut attempts) = ((self.key_of)(piece), 0);
        loop {
            let finished = work(piece, interrupted);
            if interrupted.load(Ordering::Acquire) {
                return Ok(None);
            }
            let cause = match &finished {
                Ok(finished) => disturbance(finished),
                Err(failure) => failure.deviations.clone().into_iter().find(Deviation::is_external),
            };
            let Some(cause) = cause else {
                let finished = finished?;
                return self.log.put(&key, &finished).map(|()| Some(finished));
            };
            self.log.put_disturbance(&key, cause)?;
            attempts += 1;
            if attempts == ATTEMPTS {
                return finished.map(Some);
            }
        }
    }

    /// As [`Stage::run`]. A piece that still has a `disturbance` in its last attempt is in the batch, but not in the log.
    pub(crate) fn run_until_undisturbed<T: Send + Serialize + DeserializeOwned>(
        &self,
        pieces: Vec<usize>,
        work: &Work<'_, T>,
        line: &(dyn Fn(usize, &T) -> String + Sync),
        disturbance: fn(&T) -> Option<Deviation>,
    ) -> Result<Batch<T>, Failure> {
        let interrupted = Arc::new(AtomicBool::new(false));
        let _interrupts = Interrupts::noted_in(&interrupted);
        let (mut done, mut open) = (Vec::new(), Vec::new());
        for &piece in pieces.iter().rev() {
            match self.log.get(&(self.key_of)(piece)) {
                Some(stored) => done.push((piece, stored)),
                None => open.push(piece),
            }
        }
        let progress = Progress::new(done.len(), pieces.len());
        let (done, open, failure) = (Mutex::new(done), Mutex::new(open), OnceLock::new());
        let worker = || {
            while !interrupted.load(Ordering::Acquire) && failure.get().is_none() {
                let Some(piece) = open.lock().unwrap_or_else(|e| e.into_inner()).pop() else { return };
                progress.bar.set_message((self.name_of)(piece));
                let finished = match self.attempt(piece, work, disturbance, &interrupted) {
                    Ok(Some(finished)) => finished,
                    Ok(None) => return,
                    Err(error) => return drop(failure.set(error)),
                };
                progress.advance(&line(piece, &finished));
                done.lock().unwrap_or_else(|e| e.into_inner()).push((piece, finished));
            }
        };
        std::thread::scope(|scope| {
            for _ in 0..self.jobs.clamp(1, MOST_JOBS) {
                scope.spawn(worker);
            }
        });
        progress.bar.finish_and_clear();
        let mut done = done.into_inner().unwrap_or_else(|e| e.into_inner());
        done.sort_by_key(|(piece, _)| *piece);
        let interrupted = interrupted.load(Ordering::Acquire);
        if interrupted {
            eprintln!(
                "interrupted: {} of {} completed; run the same command to resume",
                done.len(),
                pieces.len()
            );
        }
        failure.into_inner().map_or(Ok(Batch { done, interrupted }), Err)
    }
}

struct Progress {
    bar: ProgressBar,
    began: Instant,
    /// Pieces that an earlier invocation did. The estimate of the remaining time leaves them out.
    stored: u64,
    total: u64,
}

impl Progress {
    fn new(stored: usize, total: usize) -> Progress {
        let (stored, total) = (stored as u64, total as u64);
        let style = progress_style("{elapsed} {prefix} {msg}");
        let bar = ProgressBar::new(total).with_position(stored).with_style(style);
        Progress { bar, began: Instant::now(), stored, total }
    }

    /// Counts a piece, and prints its line.
    fn advance(&self, line: &str) {
        self.bar.inc(1);
        let done = self.bar.position();
        let pace = self.began.elapsed().div_f64((done - self.stored) as f64);
        let left = format!("about {} left", rounded(pace.mul_f64((self.total - done) as f64)));
        if self.bar.is_hidden() {
            // In a batch job's log, these lines are all that shows the progress.
            eprintln!("{}  [{done}/{}, {left}]", line.trim_end(), self.total);
        } else {
            self.bar.set_prefix(left);
            let width = tcgetwinsize(std::io::stderr()).map_or(0, |size| usize::from(size.ws_col));
            if (1..console::measure_text_width(line)).contains(&width) {
                self.bar.println(wrapped(line, width).join("\n"));
            } else {
                self.bar.println(line);
            }
        }
    }
}

/// A duration in the largest unit that suits it.
pub fn rounded(duration: Duration) -> String {
    match duration.as_secs_f64() {
        seconds if seconds < 90.0 => format!("{:.0} s", seconds.ceil()),
        seconds if seconds < 5400.0 => format!("{:.0} min", seconds / 60.0),
        seconds => format!("{:.1} h", seconds / 3600.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::result_log::Earlier;

    #[test]
    fn pieces_are_begun_in_the_given_order_and_only_once() {
        let folder = tempfile::tempdir().unwrap();
        let begun = Mutex::new(Vec::new());
        let run = |pieces: Vec<usize>| {
            let log = ResultLog::open(Some(folder.path()), "", Earlier::Keep(&[])).unwrap();
            let stage = Stage {
                log: &log,
                key_of: &|piece| key("square", piece, ""),
                jobs: 1,
                name_of: &|piece| piece.to_string(),
            };
            let work = |piece: usize, _: &AtomicBool| {
                begun.lock().unwrap().push(piece);
                Ok(piece * piece)
            };
            stage.run(pieces, &work, &|_, _| String::new()).unwrap().done
        };
        assert_eq!(run(vec![3, 1]), [(1, 1), (3, 9)]);
        assert_eq!(run(vec![0, 1, 2, 3]), [(0, 0), (1, 1), (2, 4), (3, 9)]);
        assert_eq!(*begun.lock().unwrap(), [3, 1, 0, 2]);
    }
}
