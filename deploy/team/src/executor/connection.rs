//! The I/O between one robot and its executor, which is a child process, a Unix socket or a VDA 5050 vehicle: starting
//! or connecting, exchanging JSON lines, and doing so again after a crash. It runs on a thread beside the robot's, and
//! sends it `Notice`s.

use std::io;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::task::Waker;
use std::time::{Duration, Instant};

use lamma_robot::executor::wire::{FromExecutor, LinkEvent, ToExecutor};
use serde::Deserialize;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::net::unix::pipe;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use super::endpoint::Endpoint;
use super::error_output::ErrorOutput;
use super::group::Group;
use super::vehicles::{Site, VehicleLink};

/// The longest line of an executor, in bytes.
const MAX_LINE: u64 = 64 << 10;
/// What one read takes at most. Usual lines are far shorter, and a process may have thousands of connections.
const READ_BYTES: usize = 1 << 10;
/// Messages that may wait in either direction.
pub(super) const QUEUE: usize = 64;
/// The pause before the next start or connection.
const RETRY: Duration = Duration::from_millis(200);
/// How long a child has to exit after its input is closed.
const GRACE: Duration = Duration::from_millis(500);
/// A command is unavailable after so many starts in a row that ended no step and lasted less than [`SHORT_LIFE`].
const MAX_FAILED_STARTS: u32 = 3;
const SHORT_LIFE: Duration = Duration::from_secs(10);
/// A socket is unavailable after so many attempts in a row to connect, which take 5 s.
const MAX_FAILED_CONNECTIONS: u32 = 25;
/// The longest pause between two starts of an unavailable command.
const LONGEST_PAUSE: Duration = Duration::from_secs(30);
/// How long an unavailable command must run before it counts as connected again.
const PROBATION: Duration = Duration::from_secs(1);

/// What the connection tells the robot's thread.
pub(super) enum Notice {
    /// Each connection has its own queue, so that no command reaches a later one.
    Connected(mpsc::Sender<ToExecutor>),
    Event(LinkEvent),
}

/// How far an executor's process got before it ended.
#[derive(Clone, Copy, PartialEq)]
enum Life {
    NeverConnected,
    Connected,
    EndedAStep,
}

pub(super) struct Connection {
    pub robot: String,
    pub ledger: PathBuf,
    pub notices: mpsc::Sender<Notice>,
    pub waker: Waker,
}

impl Connection {
    /// Keeps the link up until the robot drops the receiver of the notices.
    pub(crate) async fn maintain(self, endpoint: Endpoint, site: Result<Arc<Site>, String>) {
        match endpoint {
            // Boxed, so that each of thousands of sockets does not hold the room for them.
            Endpoint::Command { line, directory } => Box::pin(self.supervise(&line, &directory)).await,
            Endpoint::Socket(path) => self.reconnect(&path).await,
            Endpoint::Vehicle { url, directory } => Box::pin(self.drive(&url, &directory, site)).await,
        }
    }

    async fn drive(&self, url: &str, directory: &Path, site: Result<Arc<Site>, String>) {
        while !self.notices.is_closed() {
            let marker = self.ledger.with_extension("paused");
            match site.clone().and_then(|site| VehicleLink::open(&self.robot, site, url, directory, marker)) {
                Ok(link) => self.control(link).await,
                Err(why) => return self.tell(Notice::Event(LinkEvent::Unavailable(why))).await,
            }
        }
    }

    /// Passes messages on until the robot drops the queue. The link itself reconnects to its broker.
    async fn control(&self, mut link: VehicleLink) {
        let (commands, mut queue) = mpsc::channel(QUEUE);
        self.tell(Notice::Connected(commands)).await;
        let mut answer = Some(LinkEvent::Message(link.hello()));
        loop {
            if let Some(event) = answer {
                self.tell(Notice::Event(event)).await;
            }
            answer = tokio::select! {
                biased;
                command = queue.recv() => match command {
                    Some(command) => link.command(command).map(LinkEvent::Message),
                    None => break,
                },
                event = link.event() => Some(event),
            };
        }
        self.tell(Notice::Event(LinkEvent::Closed("the connection to the vehicle cannot keep up".into())))
            .await;
    }

    async fn reconnect(&self, path: &Path) {
        let mut failed = 0_u32;
        loop {
            let why = match UnixStream::connect(path).await {
                Ok(mut stream) => {
                    let (reader, writer) = stream.split();
                    self.converse(reader, writer).await;
                    failed = 0;
                    format!("the executor at {} closed the connection", path.display())
                }
                Err(error) => format!("no executor is listening at {}: {error}", path.display()),
            };
            match failed {
                0 => self.tell(Notice::Event(LinkEvent::Closed(why))).await,
                MAX_FAILED_CONNECTIONS => self.tell(Notice::Event(LinkEvent::Unavailable(why))).await,
                _ => {}
            }
            failed = failed.saturating_add(1);
            if timeout(RETRY, self.notices.closed()).await.is_ok() {
                return;
            }
        }
    }

    async fn supervise(&self, line: &str, directory: &Path) {
        let (mut failed, mut pause) = (0, RETRY);
        loop {
            let (started, unavailable) = (Instant::now(), failed >= MAX_FAILED_STARTS);
            let ran = self.run_child(line, directory, unavailable).await;
            let (life, how) =
                ran.unwrap_or_else(|error| (Life::NeverConnected, format!("cannot be started: {error}")));
            failed = if life == Life::EndedAStep || started.elapsed() > SHORT_LIFE { 0 } else { failed + 1 };
            if !unavailable || life != Life::NeverConnected {
                let why = format!("the executor `{line}` {how}; its error output is in {}'s log", self.robot);
                self.tell(Notice::Event(LinkEvent::Closed(why.clone()))).await;
                if failed >= MAX_FAILED_STARTS {
                    self.tell(Notice::Event(LinkEvent::Unavailable(why))).await;
                }
            }
            pause = if failed >= MAX_FAILED_STARTS { LONGEST_PAUSE.min(2 * pause) } else { RETRY };
            tokio::select! {
                () = self.notices.closed() => return,
                () = sleep(pause) => {}
                () = self.retry_requested() => pause = RETRY,
            }
        }
    }

    /// Waits for the file with which `lamma join` asks for a start at once.
    async fn retry_requested(&self) {
        while std::fs::remove_file(self.ledger.with_extension("retry")).is_err() {
            sleep(RETRY).await;
        }
    }

    /// Gives how far the child came, and how it exited.
    async fn run_child(
        &self,
        line: &str,
        directory: &Path,
        on_probation: bool,
    ) -> io::Result<(Life, String)> {
        self.ledger.parent().map(std::fs::create_dir_all).transpose()?;
        let mut command = std::process::Command::new("sh");
        command.args(["-c", line]).env("LAMMA_ROBOT", &self.robot);
        command.env("LAMMA_LEDGER", std::path::absolute(&self.ledger)?).env("PYTHONUNBUFFERED", "1");
        if directory.is_dir() {
            command.current_dir(directory);
        }
        let group = Group::new()?;
        let mut child =
            group.spawn(command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()))?;
        let errors = ErrorOutput::follow(child.stderr.take().ok_or(io::ErrorKind::BrokenPipe)?)?;
        let (output, input) = child.stdout.take().zip(child.stdin.take()).ok_or(io::ErrorKind::BrokenPipe)?;
        let output = pipe::Receiver::from_owned_fd(output.into())?;
        let input = pipe::Sender::from_owned_fd(input.into())?;
        let life = if on_probation && timeout(PROBATION, exit_of(&mut child, RETRY)).await.is_ok() {
            Life::NeverConnected
        } else {
            tokio::select! {
                worked = self.converse(output, input) => if worked { Life::EndedAStep } else { Life::Connected },
                // A process that the child started may hold its output open.
                () = async { exit_of(&mut child, RETRY).await; sleep(GRACE).await } => Life::Connected,
            }
        };
        let _ = timeout(GRACE, exit_of(&mut child, GRACE / 100)).await;
        drop(group);
        // Dropping the group has killed the child, unless it had left the group.
        let _ = child.kill();
        let status = child.wait()?;
        let how = match status.code() {
            Some(127) => "ended with status 127 (command not found)".into(),
            Some(code) => format!("ended with status {code}"),
            None => format!("was killed by signal {}", status.signal().unwrap_or_default()),
        };
        Ok(match errors.last_line(GRACE).await {
            Some(line) => (life, format!("{how} after \"{line}\"")),
            None => (life, how),
        })
    }

    /// Exchanges lines until either side is done. True if the executor ended a step.
    async fn converse(&self, reader: impl AsyncRead + Unpin, mut writer: impl AsyncWrite + Unpin) -> bool {
        let (commands, mut queue) = mpsc::channel(QUEUE);
        self.tell(Notice::Connected(commands)).await;
        let write = async {
            while let Some(command) = queue.recv().await {
                let line = serde_json::to_string(&command).unwrap_or_default() + "\n";
                if !matches!(timeout(GRACE, writer.write_all(line.as_bytes())).await, Ok(Ok(()))) {
                    // Its last lines may still be on their way.
                    return sleep(GRACE).await;
                }
            }
        };
        let mut worked = false;
        let read = async {
            let (mut reader, mut line, mut at_start) =
                (BufReader::with_capacity(READ_BYTES, reader), Vec::new(), true);
            while let Ok(length @ 1..) = (&mut reader).take(MAX_LINE).read_until(b'\n', &mut line).await {
                let whole = line.ends_with(b"\n") || (length as u64) < MAX_LINE;
                if let Some(event) = at_start.then(|| self.parse(&line, whole)).flatten() {
                    worked |= matches!(event, LinkEvent::Message(FromExecutor::End { .. }));
                    self.tell(Notice::Event(event)).await;
                }
                at_start = whole;
                line.clear();
            }
        };
        tokio::select! { () = write => {}, () = read => {} }
        worked
    }

    /// A line that is no message, such as a stray `print`, goes to the log.
    fn parse(&self, line: &[u8], whole: bool) -> Option<LinkEvent> {
        let text = String::from_utf8_lossy(line);
        let text = text.trim_start_matches('\u{feff}').trim();
        if text.is_empty() {
            return None;
        }
        if !whole && text.starts_with('{') {
            return Some(LinkEvent::Malformed(format!(
                "the executor sent a line longer than {MAX_LINE} bytes"
            )));
        }
        let Some(json) = serde_json::from_str::<Value>(text).ok().filter(|json| json["type"].is_string())
        else {
            tracing::warn!("{}'s executor printed: {text:.200}", self.robot);
            return None;
        };
        // A program that serves several robots cannot tell their connections apart before their first steps.
        let is_other = |robot: &str| !robot.eq_ignore_ascii_case(&self.robot);
        if json["type"] == "available" && json["robot"].as_str().is_some_and(is_other) {
            return None;
        }
        Some(match FromExecutor::deserialize(&json) {
            Ok(message) => LinkEvent::Message(message),
            Err(error) if json["type"] == "end" => {
                LinkEvent::Malformed(format!("the executor's `end` is malformed: {error}"))
            }
            Err(error) => {
                tracing::warn!("{}'s executor sent a malformed message ({error}): {text:.200}", self.robot);
                return None;
            }
        })
    }

    async fn tell(&self, notice: Notice) {
        if self.notices.send(notice).await.is_ok() {
            self.waker.wake_by_ref();
        }
    }
}

async fn exit_of(child: &mut Child, interval: Duration) {
    while let Ok(None) = child.try_wait() {
        sleep(interval).await;
    }
}
