//! The study's side of a worker: starts `lamma study-worker`, sends it one `Order` as JSON on its standard input, and
//! reads the answer from its standard output. Closing the input tells the worker to stop.

use std::fs::File;
use std::io::{self, Seek, Write};
use std::path::Path;
use std::process::{ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use lamma_planning::mission::result::{Deviation, DeviationCode};
use lamma_team::error::Failure;
use lamma_team::permissions::Permissions;
use serde::de::DeserializeOwned;
use serde_json::json;

use super::order::{Order, Refusal};
use crate::study::shell::last_words;

/// The hidden command that is a worker.
const COMMAND: &str = "study-worker";

/// How often the worker's end and an interrupt are polled for. A shorter interval reacts sooner, but disturbs
/// measurements.
const POLL: Duration = Duration::from_millis(20);

/// Has a new process do the order in `folder`. It is told to stop when `interrupted` is set.
pub fn ask<T: DeserializeOwned>(
    order: &Order,
    folder: &Path,
    interrupted: &AtomicBool,
) -> Result<T, Failure> {
    let (status, answer, mut messages) = run(order, folder, interrupted)
        .map_err(|e| Failure::host(format!("cannot start a run's process: {e}")))?;
    match serde_json::from_reader::<_, Result<T, Refusal>>(io::BufReader::new(answer)) {
        Ok(answer) => answer.map_err(|Refusal { code, text, deviations }| Failure {
            code,
            ..Failure::fault(text).with_deviations(&deviations)
        }),
        Err(_) => {
            let text = format!("its process exited ({status}): {}", last_words(&mut messages));
            Err(Failure::of(Deviation::new(DeviationCode::MemberLost, text)))
        }
    }
}

/// How the worker ended, with its standard output and its standard error.
fn run(order: &Order, folder: &Path, interrupted: &AtomicBool) -> io::Result<(ExitStatus, File, File)> {
    let (mut answer, messages) = (tempfile::tempfile()?, tempfile::tempfile()?);
    let mut child = lamma_bus::process::own_program()
        .arg(COMMAND)
        .args(Permissions::current().arguments())
        .current_dir(folder)
        // Python's caches would put this host's paths into the folder.
        .env("PYTHONDONTWRITEBYTECODE", "1")
        .stdin(Stdio::piped())
        .stdout(answer.try_clone()?)
        .stderr(messages.try_clone()?)
        .spawn()?;
    let mut input = child.stdin.take();
    if let Some(input) = &mut input {
        // A worker that has died already shows by its status.
        let _ = input.write_all(format!("{}\n", json!(order)).as_bytes());
    }
    loop {
        if let Some(status) = child.try_wait()? {
            answer.rewind()?;
            return Ok((status, answer, messages));
        }
        if interrupted.load(Ordering::Acquire) {
            drop(input.take());
        }
        std::thread::sleep(POLL);
    }
}
