//! A blocking client of a standing team's control socket. It reconnects and repeats a request while the coordinator
//! restarts.

use std::io::{self, BufRead, BufReader, ErrorKind, Write};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use lamma_protocol::shell_word;
use lamma_standing::{Answer, MissionStatus, Rejection, Request};

use super::folder::TeamDir;
use super::wire::{self, Reply};
use crate::error::Failure;
use crate::exit;

/// How long a request may take, restarts of the coordinator included.
const TIMEOUT: Duration = Duration::from_secs(30);
pub(super) const RETRY: Duration = Duration::from_millis(20);

/// Why a request has no answer.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The team refused it.
    #[error(transparent)]
    Rejected(#[from] Rejection),
    /// The team is not up.
    #[error("the team is down: run `lamma up --run-dir {}` to resume it \
             and its missions", shell_word(.0.display()))]
    Down(PathBuf),
    /// The team is up and does not answer.
    #[error(
        "the team is not responding on the socket \
        {0} ({1}): see logs/coordinator.log in the socket's folder"
    )]
    Unreachable(PathBuf, #[source] io::Error),
}

impl ClientError {
    /// The error as a command's failure, with its exit code.
    pub fn failure(self) -> Failure {
        let code = match &self {
            ClientError::Rejected(Rejection::Limit(_)) => exit::GAVE_UP,
            ClientError::Rejected(Rejection::Storage(_)) | ClientError::Unreachable(..) => exit::FAULT,
            ClientError::Rejected(_) | ClientError::Down(_) => exit::BAD_INPUT,
        };
        Failure { code, ..Failure::fault(self) }
    }
}

/// Whether a request may need the language model, or queue behind a rule that does. The team ends each reading by
/// `--lm-timeout`, and a client that gave up earlier would report a failure for a request that is then carried out.
pub fn may_wait_for_model(request: &Request) -> bool {
    matches!(
        request,
        Request::AddRule { .. } | Request::RemoveRule { .. } | Request::Add { .. } | Request::Remove { .. }
    )
}

/// A connection to a team, which is made again when its coordinator restarts.
#[derive(Debug)]
pub struct Client {
    team: TeamDir,
    stream: Option<BufReader<UnixStream>>,
}

impl Client {
    /// Connects at the first request.
    pub fn new(team: TeamDir) -> Client {
        Client { team, stream: None }
    }

    /// Sends a request and returns its answer.
    pub fn call(&mut self, request: &Request) -> Result<Answer, ClientError> {
        let line = wire::encode_request(request);
        let limit = wire::limit_of(&line);
        if line.len() > limit {
            return Err(wire::too_long(limit).into());
        }
        let mut start = Instant::now();
        loop {
            let team = self.team.clone();
            // A request that may wait for the model has no timeout as long as the team answers other requests.
            let keeps_waiting = || {
                let is_alive =
                    may_wait_for_model(request) && Client::new(team.clone()).call(&Request::Rules).is_ok();
                if is_alive {
                    start = Instant::now();
                }
                is_alive
            };
            match self.exchange(&line, keeps_waiting) {
                Ok(reply) => return Ok(reply?),
                Err(_) if !self.team.is_up() => return Err(ClientError::Down(self.team.path().into())),
                Err(error) if error.kind() == ErrorKind::PermissionDenied || start.elapsed() >= TIMEOUT => {
                    return Err(ClientError::Unreachable(self.team.socket(), error));
                }
                Err(_) => std::thread::sleep(RETRY),
            }
        }
    }

    /// `keeps_waiting` is asked whenever the answer is overdue.
    fn exchange(&mut self, line: &[u8], mut keeps_waiting: impl FnMut() -> bool) -> io::Result<Reply> {
        let mut stream = self.stream.take().map_or_else(|| self.team.connect().map(BufReader::new), Ok)?;
        stream.get_ref().set_read_timeout(Some(TIMEOUT))?;
        // A team with too many clients says so and hangs up before it reads.
        let sent = stream.get_mut().write_all(line);
        let mut answer = Vec::new();
        while let Err(error) = stream.read_until(b'\n', &mut answer) {
            let is_overdue = matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut);
            if !is_overdue || !keeps_waiting() {
                return Err(error);
            }
        }
        let reply = wire::decode_reply(&answer)?;
        self.stream = sent.is_ok().then_some(stream);
        Ok(reply)
    }

    /// Waits until the mission has an outcome. `meanwhile` sees it every few seconds.
    pub fn wait(
        &mut self,
        id: &str,
        mut meanwhile: impl FnMut(&MissionStatus),
    ) -> Result<MissionStatus, ClientError> {
        loop {
            for mission in self.call(&Request::Wait { id: id.into() })?.missions {
                if mission.outcome.is_some() {
                    return Ok(mission);
                }
                meanwhile(&mission);
            }
        }
    }

    /// Takes the team down, and returns when its processes have ended.
    pub fn down(&mut self) -> Result<(), ClientError> {
        let start = Instant::now();
        // The request is repeated, because a coordinator that restarts has forgotten it.
        while start.elapsed() < TIMEOUT {
            match self.call(&Request::Down) {
                Ok(_) => std::thread::sleep(RETRY),
                Err(ClientError::Down(_)) => return Ok(()),
                Err(error) => return Err(error),
            }
        }
        Err(ClientError::Unreachable(self.team.socket(), ErrorKind::TimedOut.into()))
    }
}
