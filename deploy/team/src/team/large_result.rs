//! A result that is too large for a message goes through the run's folder, which coordinator and launcher share.

use std::fs;
use std::path::{Path, PathBuf};

use lamma_protocol::codec::MAX_MESSAGE_BYTES;
use lamma_protocol::message::Outcome;
use lamma_protocol::{Input, Machine, Message, Output, Tick};

use crate::error::Failure;

const FILE: &str = "outcome.json";
/// What the message has in its place.
const IN_FILE: &str = r#"{"file":"outcome.json"}"#;
/// How result and recent events share a message.
const MAX_RESULT_BYTES: usize = MAX_MESSAGE_BYTES / 4 * 3;
const MAX_EVENT_BYTES: usize = MAX_MESSAGE_BYTES / 8;

/// A coordinator whose result may be of any size.
pub struct AnyResult<M> {
    machine: M,
    file: PathBuf,
    written: bool,
}

impl<M> AnyResult<M> {
    /// For the run in `folder`.
    pub fn new(machine: M, folder: &Path) -> Self {
        AnyResult { machine, file: folder.join(FILE), written: false }
    }

    fn shorten(&mut self, outcome: &mut Outcome) {
        let mut bytes = 0;
        let last_dropped = outcome.events.iter().rposition(|event| {
            bytes += event.text.len();
            bytes > MAX_EVENT_BYTES
        });
        if let Some(last) = last_dropped {
            outcome.events.drain(..=last);
            outcome.first_event += last as u64 + 1;
        }
        if let Some(result) = outcome.result.as_mut().filter(|result| result.len() > MAX_RESULT_BYTES) {
            // If the disk is full, the message may still fit.
            self.written = self.written || fs::write(&self.file, result.as_bytes()).is_ok();
            if self.written {
                *result = IN_FILE.into();
            }
        }
    }
}

impl<M: Machine> Machine for AnyResult<M> {
    type Job = M::Job;
    type Done = M::Done;
    fn handle(&mut self, now: Tick, input: Input<'_, M::Done>) {
        self.machine.handle(now, input);
    }

    fn poll_output(&mut self) -> Option<Output<M::Job>> {
        let mut output = self.machine.poll_output()?;
        if let Output::Publish(_, Message::Outcome(outcome)) = &mut output {
            self.shorten(outcome);
        }
        Some(output)
    }

    fn poll_timeout(&self) -> Option<Tick> {
        self.machine.poll_timeout()
    }
}

/// The result that a message has or stands for.
pub(crate) fn take(published: &str, folder: &Path) -> Result<String, Failure> {
    if published != IN_FILE {
        return Ok(published.into());
    }
    let file = folder.join(FILE);
    let result = fs::read_to_string(&file).map_err(|e| Failure::io("read", &file, &e))?;
    // `result.json` takes its place.
    let _ = fs::remove_file(file);
    Ok(result)
}
