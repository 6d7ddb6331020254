//! The user's allocator: a shell command that is started for the first request and kept for the next ones.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::Path;
use std::process::{ChildStdout, Command, ExitStatus, Stdio};
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, TrySendError, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use std::{fmt, thread};

use lamma_planning::plan::own_methods::{
    AllocatorRequest, Assignment, OwnAllocator, OwnMethods, TravelTimes,
};
use thiserror::Error;

use super::assignment::{self, Nonsense};
use super::process::{Deadline, Interrupted, POLL, Process, ending, excerpt, last_words};

const LONGEST_LINE: u64 = 4 << 20;
/// How long an answer may still come after the command has ended.
const LAST_LINE: Duration = Duration::from_secs(2);

/// The allocator that the user has named, if any.
pub(crate) fn allocator(own: &OwnMethods, seed: u64) -> Option<Arc<dyn OwnAllocator>> {
    let line = own.allocator.clone()?;
    Some(Arc::new(CommandAllocator {
        line,
        directory: own.directory.clone(),
        seed,
        session: Mutex::default(),
    }))
}

/// Why there is no assignment. It reads after the allocator's name.
#[derive(Debug, Error)]
enum NoAssignment {
    #[error("could not be started: {0}")]
    NotStarted(#[from] io::Error),
    #[error("{} without an answer", ending(*.0))]
    Ended(ExitStatus),
    #[error(transparent)]
    Interrupted(#[from] Interrupted),
    #[error("wrote a line of more than {} MiB", LONGEST_LINE >> 20)]
    EndlessLine,
    #[error("wrote `{0}` when no request was pending; it must answer each request with exactly one line")]
    Unasked(String),
    #[error(transparent)]
    Nonsense(#[from] Nonsense),
}

struct CommandAllocator {
    line: String,
    directory: String,
    seed: u64,
    session: Mutex<Option<Session>>,
}

impl fmt::Debug for CommandAllocator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("CommandAllocator").field(&self.line).finish()
    }
}

impl OwnAllocator for CommandAllocator {
    fn assign(
        &self,
        request: &AllocatorRequest,
        travel: &mut TravelTimes<'_>,
        limit: Duration,
        cancel: &AtomicBool,
    ) -> Result<Assignment, String> {
        // An earlier auction that still holds the lock is cancelled, and lets go at its next poll.
        let mut session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let line = assignment::request(request, self.seed);
        let answer = self.ask(&mut session, &line, travel, &Deadline::new(limit, cancel));
        answer.and_then(|line| Ok(assignment::read(&line, request)?)).map_err(|error| {
            // What it would still write must not be taken for its next answer.
            let messages = session.take().map(|session| session.process.end()).unwrap_or_default();
            tracing::warn!("the allocator's last messages:\n{messages}");
            format!("the allocator `{}` {error}{}", self.line, last_words(&messages))
        })
    }
}

impl CommandAllocator {
    fn ask(
        &self,
        session: &mut Option<Session>,
        request: &str,
        travel: &mut TravelTimes<'_>,
        deadline: &Deadline<'_>,
    ) -> Result<String, NoAssignment> {
        if let Some(running) = session {
            if let Ok(line) = running.lines.try_recv() {
                return Err(NoAssignment::Unasked(excerpt(&line?)));
            }
            match running.ask(request, travel, deadline) {
                // A program may answer only one request.
                Err(NoAssignment::Ended(status)) if status.success() => {}
                answer => return answer,
            }
        }
        session.insert(Session::start(&self.line, Path::new(&self.directory))?).ask(request, travel, deadline)
    }
}

/// The running command. Threads do the reading and writing, since either may block.
struct Session {
    process: Process,
    requests: SyncSender<String>,
    lines: Receiver<Result<String, NoAssignment>>,
}

impl Session {
    fn start(line: &str, directory: &Path) -> io::Result<Session> {
        let (messages, stderr) = io::pipe()?;
        let mut command = Command::new("sh");
        command.args(["-c", line]).env("PYTHONUNBUFFERED", "1");
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(stderr);
        if directory.is_dir() {
            command.current_dir(directory);
        }
        let mut process = Process::start(command, messages)?;
        let streams = process.child.stdin.take().zip(process.child.stdout.take());
        let (mut stdin, stdout) = streams.ok_or(io::ErrorKind::BrokenPipe)?;
        let (requests, to_write) = sync_channel::<String>(1);
        let (sender, lines) = sync_channel(1);
        thread::Builder::new()
            .spawn(move || to_write.iter().try_for_each(|it| stdin.write_all(it.as_bytes())))?;
        thread::Builder::new().spawn(move || read_lines(stdout, &sender))?;
        Ok(Session { process, requests, lines })
    }

    /// The first line that is no question for travel times.
    fn ask(
        &mut self,
        request: &str,
        travel: &mut TravelTimes<'_>,
        deadline: &Deadline<'_>,
    ) -> Result<String, NoAssignment> {
        // If it does not read, its end or its silence says so.
        let _ = self.requests.try_send(request.to_owned());
        loop {
            let line = self.next_line(deadline)?;
            let Some(mut reply) = assignment::times(&line, travel)? else { return Ok(line) };
            deadline.check()?;
            // It may have asked several questions before it reads.
            while let Err(TrySendError::Full(unsent)) = self.requests.try_send(reply) {
                deadline.check()?;
                thread::sleep(POLL);
                reply = unsent;
            }
        }
    }

    fn next_line(&mut self, deadline: &Deadline<'_>) -> Result<String, NoAssignment> {
        loop {
            match self.lines.recv_timeout(POLL) {
                Ok(line) => return line,
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(NoAssignment::Ended(self.process.wait(deadline)?));
                }
                Err(RecvTimeoutError::Timeout) => deadline.check()?,
            }
            // A process that it has started may hold its output open.
            if let Some(status) = self.process.status() {
                return self.lines.recv_timeout(LAST_LINE).unwrap_or(Err(NoAssignment::Ended(status)));
            }
        }
    }
}

/// Passes on the lines that are not blank, until the output or the session ends.
fn read_lines(stdout: ChildStdout, lines: &SyncSender<Result<String, NoAssignment>>) {
    let mut reader = BufReader::new(stdout);
    loop {
        let mut bytes = Vec::new();
        let line = match reader.by_ref().take(LONGEST_LINE + 1).read_until(b'\n', &mut bytes) {
            Ok(0) | Err(_) => return,
            Ok(count) if count as u64 > LONGEST_LINE => Err(NoAssignment::EndlessLine),
            Ok(_) if bytes.trim_ascii().is_empty() => continue,
            Ok(_) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
        };
        if lines.send(line).is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_planning::plan::own_methods::{OfferedRobot, OpenJob};

    use super::*;

    const ANSWER: &str = r#"echo '{"type": "assignment", "robots": {"r1": ["j1"]}}'"#;

    /// What one allocator makes of two requests in a row.
    fn twice(line: &str) -> [Result<Assignment, String>; 2] {
        let allocator =
            allocator(&OwnMethods { allocator: Some(line.into()), ..OwnMethods::default() }, 0).unwrap();
        let jobs = vec![OpenJob { id: "j1".into(), bids: [("r1".into(), 1.0)].into(), ..OpenJob::default() }];
        let robots = vec![OfferedRobot { name: "r1".into(), at: None, free_at: 0.0 }];
        let request = AllocatorRequest { why: String::new(), time: 0.0, robots, jobs, may_withhold: true };
        [(); 2].map(|()| {
            allocator.assign(&request, &mut |_, _| Ok(Vec::new()), Duration::from_secs(60), &false.into())
        })
    }

    #[test]
    fn a_program_is_kept_and_one_that_has_ended_well_is_started_again() {
        let expected = Ok(Assignment { jobs: vec![Ok(vec![("r1".into(), 0)])], is_ordered: false });
        assert_eq!(twice(&format!("read x; {ANSWER}")), [expected.clone(), expected]);
        let [first, second] = twice(&format!("read x; {ANSWER}; read x; echo tired >&2; exit 3"));
        assert!(first.is_ok());
        assert!(second.unwrap_err().ends_with("status 3 without an answer; its last message: tired"));
    }
}
