//! Many pieces of work, some at once, with a bar that shows how far they are.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

use indicatif::{ProgressBar, ProgressStyle};
use lamma_team::error::Failure;
use lamma_team::team::supervise::Interrupts;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::result_log::ResultLog;

/// What came of a batch.
pub struct Batch<T> {
    /// Which pieces were done, in their order, and what came of each.
    pub done: Vec<(usize, T)>,
    /// Whether the user has ended it before all were.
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
    let interrupted = Arc::new(AtomicBool::new(false));
    let _interrupts = Interrupts::noted_in(&interrupted);
    let bar = progress(names.len() as u64);
    let key = |index: usize| format!("{stage} {}: {}", index + 1, names[index]);
    let (mut done, mut open) = (Vec::new(), Vec::new());
    for index in (0..names.len()).rev() {
        match log.get(&key(index)) {
            Some(stored) => done.push((index, stored)),
            None => open.push(index),
        }
    }
    bar.inc(done.len() as u64);
    let (done, open, failure) = (Mutex::new(done), Mutex::new(open), OnceLock::new());
    let worker = || {
        while !interrupted.load(Ordering::Acquire) && failure.get().is_none() {
            let Some(index) = open.lock().unwrap_or_else(|e| e.into_inner()).pop() else { return };
            bar.set_message(names[index].clone());
            let finished = work(index);
            if interrupted.load(Ordering::Acquire) {
                return;
            }
            let finished =
                match finished.and_then(|finished| log.put(&key(index), &finished).map(|()| finished)) {
                    Ok(finished) => finished,
                    Err(error) => return drop(failure.set(error)),
                };
            // A bar that nobody sees prints nothing either.
            match bar.is_hidden() {
                true => eprintln!("{}", line(index, &finished)),
                false => bar.println(line(index, &finished)),
            }
            bar.inc(1);
            done.lock().unwrap_or_else(|e| e.into_inner()).push((index, finished));
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..jobs.clamp(1, 64) {
            scope.spawn(worker);
        }
    });
    bar.finish_and_clear();
    let mut done = done.into_inner().unwrap_or_else(|e| e.into_inner());
    done.sort_by_key(|(index, _)| *index);
    let interrupted = interrupted.load(Ordering::Acquire);
    if interrupted {
        eprintln!("interrupted: {} of {} were done; the same command resumes", done.len(), names.len());
    }
    failure.into_inner().map_or(Ok(Batch { done, interrupted }), Err)
}

fn progress(total: u64) -> ProgressBar {
    let bar = ProgressBar::new(total);
    if let Ok(style) = ProgressStyle::with_template("{bar:30} {pos}/{len} {elapsed} {msg}") {
        bar.set_style(style);
    }
    bar
}
