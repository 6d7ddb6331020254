//! Serves the control socket with tokio, on a thread of its own. No client can hold up the coordinator or another client.

use std::io;
use std::sync::{Arc, OnceLock};
use std::task::Waker;
use std::time::{Duration, Instant};

use lamma_standing::{Rejection, Request};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::time::{sleep, timeout};

use super::bulletin::{PATIENCE, SharedBulletin};
use super::wire::{self, LONG_POLL, MAX_LINE, Reply};

/// Connections at once. Each has one request in flight, which bounds the queue to the coordinator.
const MAX_CLIENTS: usize = 256;
/// A client that takes longer to read an answer is disconnected.
const WRITE_TIMEOUT: Duration = Duration::from_secs(10);
/// So is one that sends no request for so long.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// A request and where its answer goes.
pub(super) type Call = (Request, oneshot::Sender<Reply>);

#[derive(Clone)]
struct Link {
    calls: mpsc::Sender<Call>,
    bulletin: SharedBulletin,
    waker: Arc<OnceLock<Waker>>,
}

/// Serves until the receiver is dropped. Each call wakes `waker`, once that is set.
pub(super) fn serve(
    listener: std::os::unix::net::UnixListener,
    waker: Arc<OnceLock<Waker>>,
    bulletin: SharedBulletin,
) -> io::Result<mpsc::Receiver<Call>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    listener.set_nonblocking(true)?;
    let listener = runtime.block_on(async { UnixListener::from_std(listener) })?;
    let (calls, receiver) = mpsc::channel(MAX_CLIENTS);
    let link = Link { calls, bulletin, waker };
    std::thread::Builder::new().name("control".into()).spawn(move || {
        runtime.block_on(async {
            tokio::select! {
                () = accept(&listener, &link) => {}
                () = link.calls.closed() => {}
            }
        });
    })?;
    Ok(receiver)
}

async fn accept(listener: &UnixListener, link: &Link) {
    let slots = Arc::new(Semaphore::new(MAX_CLIENTS));
    loop {
        let mut stream = match listener.accept().await {
            Ok((stream, _)) => stream,
            Err(error) => {
                tracing::warn!("the control socket cannot accept a client: {error}");
                sleep(Duration::from_millis(500)).await;
                continue;
            }
        };
        let (slot, link) = (slots.clone().try_acquire_owned(), link.clone());
        tokio::spawn(async move {
            let served = match slot {
                Ok(_slot) => converse(stream, &link).await,
                Err(_) => {
                    let why = format!(
                        "{MAX_CLIENTS} clients are already connected: \
                 disconnect some, or try again later"
                    );
                    send(&mut stream, Err(Rejection::Limit(why))).await
                }
            };
            if let Err(error) = served {
                tracing::debug!("a client was disconnected: {error}");
            }
        });
    }
}

async fn converse(stream: UnixStream, link: &Link) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    // Within a line that was refused for its length.
    let mut skipping = false;
    loop {
        let mut line = Vec::new();
        let mut bounded = (&mut stream).take(MAX_LINE as u64);
        if timeout(IDLE_TIMEOUT, bounded.read_until(b'\n', &mut line)).await?? == 0 {
            return Ok(());
        }
        let limit = if skipping || line.ends_with(b"\n") { MAX_LINE } else { wire::limit_of(&line) };
        if limit > MAX_LINE {
            let mut rest = (&mut stream).take((limit - line.len()) as u64);
            timeout(IDLE_TIMEOUT, rest.read_until(b'\n', &mut line)).await??;
        }
        let overlong = line.len() == limit && !line.ends_with(b"\n");
        if std::mem::replace(&mut skipping, overlong) || (!overlong && line.trim_ascii().is_empty()) {
            continue;
        }
        let reply = match if overlong { Err(wire::too_long(limit)) } else { wire::decode_request(&line) } {
            Ok(Request::Wait { id }) => {
                match timeout(LONG_POLL, link.call(Request::Wait { id: id.clone() })).await {
                    Ok(reply) => reply?,
                    Err(_) => link.status(Some(id)).await?,
                }
            }
            Ok(Request::Status { id }) => link.status(id).await?,
            Ok(request) => link.call(request).await?,
            Err(rejection) => Err(rejection),
        };
        send(stream.get_mut(), reply).await?;
    }
}

async fn send(stream: &mut UnixStream, reply: Reply) -> io::Result<()> {
    let written = timeout(WRITE_TIMEOUT, stream.write_all(&wire::encode_reply(reply))).await;
    written.inspect_err(|_| {
        tracing::warn!("disconnected a client that did not read its response within {WRITE_TIMEOUT:?}")
    })?
}

impl Link {
    /// The coordinator's answer, or the bulletin's if that takes too long.
    async fn status(&self, id: Option<String>) -> io::Result<Reply> {
        let mut call = std::pin::pin!(self.call(Request::Status { id: id.clone() }));
        if let Ok(reply) = timeout(PATIENCE, &mut call).await {
            return reply;
        }
        let known = self.bulletin.lock().status(id.as_deref(), Instant::now());
        match known {
            Some(answer) => Ok(Ok(answer)),
            None => call.await,
        }
    }

    async fn call(&self, request: Request) -> io::Result<Reply> {
        let (answer, answered) = oneshot::channel();
        self.calls.send((request, answer)).await.map_err(io::Error::other)?;
        if let Some(waker) = self.waker.get() {
            waker.wake_by_ref();
        }
        answered.await.map_err(io::Error::other)
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, Write};
    use std::os::unix::net;

    use lamma_standing::Answer;

    use super::*;

    #[test]
    fn status_answers_while_the_coordinator_takes_no_request_and_says_what_to_do() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("control.sock");
        let status = Answer { paused: true, ..Answer::default() };
        let bulletin = SharedBulletin::new(status, Instant::now());
        let mut calls = serve(net::UnixListener::bind(&path).unwrap(), Arc::default(), bulletin).unwrap();

        let mut client = net::UnixStream::connect(&path).unwrap();
        client.set_read_timeout(Some(Duration::from_secs(120))).unwrap();
        client.write_all(&wire::encode_request(&Request::Status { id: None })).unwrap();
        let mut line = String::new();
        io::BufReader::new(client).read_line(&mut line).unwrap();

        let answer = wire::decode_reply(line.as_bytes()).unwrap().unwrap();
        let overload = answer.overload.unwrap();
        assert!(
            answer.paused && overload.age_ms.is_some() && overload.reason.contains("--workers auto"),
            "{line}"
        );
        let (_, asker) = calls.try_recv().unwrap();
        assert!(asker.is_closed(), "the coordinator is spared the answer");
    }
}
