//! The HTTP server's pool of connections to a standing team's control socket. However many HTTP clients there are, it
//! takes about a third of the socket's 256 connections.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::body::Bytes;
use lamma_team::standing::{Answer, Client, Request, TeamDir, may_wait_for_model};
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep_until};

use crate::refusal::Refusal;

/// Connections for each kind of request, so that none waits behind another kind.
const READS: usize = 4;
const WRITES: usize = 16;
const WAITS: usize = 64;
/// For the writes that may wait for a chat model, behind which a `pause` must not queue.
const SLOW_WRITES: usize = 8;

/// The pause after a listing, as a multiple of the time that it took, up to `LONGEST_REST`. A larger factor leaves the
/// coordinator more time for its work, and lets clients wait longer.
const REST_FACTOR: u32 = 4;
const LONGEST_REST: Duration = Duration::from_secs(1);

pub struct Link {
    team: TeamDir,
    idle: Arc<Mutex<Vec<Client>>>,
    reads: Arc<Semaphore>,
    writes: Arc<Semaphore>,
    waits: Arc<Semaphore>,
    slow_writes: Arc<Semaphore>,
}

impl Link {
    pub fn new(team: TeamDir) -> Link {
        let [reads, writes, waits, slow_writes] =
            [READS, WRITES, WAITS, SLOW_WRITES].map(|count| Arc::new(Semaphore::new(count)));
        Link { team, idle: Arc::default(), reads, writes, waits, slow_writes }
    }

    /// The team's answer. A coordinator that restarts meanwhile is asked again.
    pub async fn call(&self, request: Request) -> Result<Answer, Refusal> {
        let slots = match request {
            Request::Status { .. } | Request::Rules | Request::Events { .. } => &self.reads,
            Request::Wait { .. } => &self.waits,
            _ if may_wait_for_model(&request) => &self.slow_writes,
            _ => &self.writes,
        };
        let slot = slots.clone().acquire_owned().await.map_err(|_| Refusal::no_answer())?;
        let (team, idle) = (self.team.clone(), self.idle.clone());
        let call = tokio::task::spawn_blocking(move || {
            let idle = || idle.lock().unwrap_or_else(PoisonError::into_inner);
            let mut client = idle().pop().unwrap_or_else(|| Client::new(team));
            let answer = client.call(&request);
            idle().push(client);
            // The slot is held until the call has ended, even if the HTTP client has gone.
            drop(slot);
            answer
        });
        Ok(call.await.map_err(|_| Refusal::no_answer())??)
    }
}

struct Taken {
    began: Instant,
    next: Instant,
    body: Bytes,
}

/// An answer that costs the coordinator more the more missions it has. All clients that wait for it share one.
#[derive(Default)]
pub struct Listing(tokio::sync::Mutex<Option<Taken>>);

impl Listing {
    /// A body that was asked for after this call began, so that a client sees its own changes.
    pub(crate) async fn get(
        &self,
        take: impl Future<Output = Result<Bytes, Refusal>>,
    ) -> Result<Bytes, Refusal> {
        let asked = Instant::now();
        let mut last = self.0.lock().await;
        match &*last {
            Some(taken) if taken.began > asked => return Ok(taken.body.clone()),
            Some(taken) => sleep_until(taken.next).await,
            None => {}
        }
        let began = Instant::now();
        let body = take.await?;
        let next = Instant::now() + (began.elapsed() * REST_FACTOR).min(LONGEST_REST);
        *last = Some(Taken { began, next, body: body.clone() });
        Ok(body)
    }
}
