//! A command of the user's while it runs.

use std::collections::VecDeque;
use std::io::{self, Read};
use std::os::unix::process::ExitStatusExt;
use std::process::{Child, Command, ExitStatus};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant};

use thiserror::Error;

use crate::executor::Group;
use crate::text::plain;

/// How often a wait looks at the command and at its cancellation.
pub(super) const POLL: Duration = Duration::from_millis(5);
/// How much of the end of its messages is kept.
const TAIL_BYTES: usize = 16 << 10;
/// How long its last messages are waited for. A process that has left the group may hold the pipe open.
const LAST_MESSAGES: Duration = Duration::from_secs(2);
/// Of its text in a message.
const SHOWN_CHARS: usize = 200;

/// Why a wait has ended without an answer. It reads after the command's name.
#[derive(Debug, Error)]
pub(super) enum Interrupted {
    #[error("did not answer within {:.1} s (its share of --time-limit)", .0.as_secs_f64())]
    Late(Duration),
    #[error("was stopped, because its answer was no longer needed")]
    Cancelled,
}

/// The bounds of one wait.
pub(super) struct Deadline<'a> {
    began: Instant,
    limit: Duration,
    cancel: &'a AtomicBool,
}

impl<'a> Deadline<'a> {
    pub fn new(limit: Duration, cancel: &'a AtomicBool) -> Self {
        Deadline { began: Instant::now(), limit, cancel }
    }

    pub fn check(&self) -> Result<(), Interrupted> {
        if self.cancel.load(Ordering::Relaxed) {
            Err(Interrupted::Cancelled)
        } else if self.began.elapsed() >= self.limit {
            Err(Interrupted::Late(self.limit))
        } else {
            Ok(())
        }
    }
}

/// Dropping it ends the command and all that it has started.
pub(super) struct Process {
    pub child: Child,
    group: Option<Group>,
    tail: Receiver<Vec<u8>>,
}

impl Process {
    /// Starts a command that writes its messages into the pipe of which `messages` is the other end.
    pub fn start(mut command: Command, messages: io::PipeReader) -> io::Result<Process> {
        let (sender, tail) = sync_channel(1);
        std::thread::Builder::new().spawn(move || sender.send(tail_of(messages)))?;
        let group = Group::new()?;
        Ok(Process { child: group.spawn(&mut command)?, group: Some(group), tail })
    }

    /// Its status, if it has ended.
    pub fn status(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().ok().flatten()
    }

    pub fn wait(&mut self, deadline: &Deadline<'_>) -> Result<ExitStatus, Interrupted> {
        loop {
            if let Some(status) = self.status() {
                return Ok(status);
            }
            deadline.check()?;
            std::thread::sleep(POLL);
        }
    }

    /// Ends it, and gives the end of its messages.
    pub(crate) fn end(mut self) -> String {
        self.kill();
        String::from_utf8_lossy(&self.tail.recv_timeout(LAST_MESSAGES).unwrap_or_default()).into_owned()
    }

    fn kill(&mut self) {
        self.group = None;
        // It may have left the group. Either fails only if nothing is left to end.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}

fn tail_of(mut stream: impl Read) -> Vec<u8> {
    let (mut tail, mut chunk) = (VecDeque::new(), [0; 4096]);
    while let Ok(count @ 1..) = stream.read(&mut chunk) {
        tail.extend(&chunk[..count]);
        tail.drain(..tail.len().saturating_sub(TAIL_BYTES));
    }
    tail.into()
}

/// How a command has ended. It reads after the command's name.
pub(super) fn ending(status: ExitStatus) -> String {
    match status.code() {
        Some(127) => "ended with status 127 (command not found)".into(),
        Some(code) => format!("ended with status {code}"),
        None => format!("was killed by signal {}", status.signal().unwrap_or_default()),
    }
}

/// The beginning of a command's text, for a message.
pub(super) fn excerpt(text: &str) -> String {
    let mut shown = String::from_iter(text.chars().take(SHOWN_CHARS));
    if shown.len() < text.len() {
        shown.push('…');
    }
    plain(&shown)
}

/// The last line of a command's messages, as the end of a sentence; nothing if it has none.
pub(super) fn last_words(messages: &str) -> String {
    let line = messages.lines().rfind(|line| !line.trim().is_empty());
    line.map(|line| format!("; its last message: {}", excerpt(line))).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_end_of_long_messages_is_kept() {
        let tail = tail_of(io::repeat(b'x').take(1 << 20).chain(&b"\nthe end\n\n"[..]));
        assert_eq!(tail.len(), TAIL_BYTES);
        assert_eq!(last_words(&String::from_utf8_lossy(&tail)), "; its last message: the end");
    }
}
