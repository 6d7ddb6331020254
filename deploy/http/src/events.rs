//! Events as a stream. A stream has only its cursor, and reads on when its client has taken the last events: a slow one
//! queues nothing. Streams that keep up share one poll of the team.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::response::{IntoResponse, Response, Sse, sse};
use futures_util::{StreamExt, stream};
use lamma_team::standing::{Event, Request};
use serde::Serialize;
use tokio::sync::{Mutex, OwnedSemaphorePermit};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use crate::link::Link;
use crate::refusal::Refusal;

const POLL: Duration = Duration::from_millis(50);
/// Events that are kept here. A stream that is further behind asks the team itself.
const KEPT: usize = 1_000;

/// The newest events that any stream has read.
struct Recent {
    /// The cursor of the last one.
    last: u64,
    events: VecDeque<Event>,
    next_poll: Instant,
}

pub struct Feed {
    link: Arc<Link>,
    recent: Mutex<Recent>,
}

impl Feed {
    pub fn new(link: Arc<Link>) -> Feed {
        Feed {
            link,
            recent: Mutex::new(Recent { last: 0, events: VecDeque::new(), next_poll: Instant::now() }),
        }
    }

    async fn ask(&self, after: Option<u64>) -> Result<Vec<Event>, Refusal> {
        Ok(self.link.call(Request::Events { after }).await?.events)
    }

    /// The events that follow a cursor which the team has given or accepted.
    async fn after(self: Arc<Self>, cursor: u64) -> Result<Vec<Event>, Refusal> {
        let mut recent = self.recent.lock().await;
        if cursor > recent.last {
            recent.events.clear();
            recent.last = cursor;
        }
        if cursor == recent.last && Instant::now() >= recent.next_poll {
            let new = self.ask(Some(cursor)).await?;
            recent.last = new.last().map_or(cursor, |event| event.cursor);
            recent.next_poll = Instant::now() + POLL;
            recent.events.extend(new);
            let surplus = recent.events.len().saturating_sub(KEPT);
            recent.events.drain(..surplus);
        }
        match recent.events.len().checked_sub((recent.last - cursor) as usize) {
            Some(first) => Ok(recent.events.range(first..).cloned().collect()),
            None => {
                drop(recent);
                self.ask(Some(cursor)).await
            }
        }
    }

    /// The stream from a cursor on, or from the oldest event that is kept. A wrong cursor is refused before it begins.
    pub async fn stream(
        self: Arc<Self>,
        after: Option<u64>,
        slot: OwnedSemaphorePermit,
        stop: CancellationToken,
    ) -> Result<Response, Refusal> {
        let unsent = self.ask(after).await?.into();
        let reader = Reader { feed: self, cursor: after.unwrap_or(0), unsent, _slot: slot };
        let messages = stream::unfold(Some(reader), async |reader| {
            let mut reader = reader?;
            Some(match reader.next().await {
                Ok(event) => (message(&event).id(event.cursor.to_string()), Some(reader)),
                Err(refusal) => (message(&refusal).event("error"), None),
            })
        });
        let messages = messages.take_until(stop.cancelled_owned()).map(Ok::<_, Infallible>);
        Ok(Sse::new(messages).keep_alive(sse::KeepAlive::default()).into_response())
    }
}

fn message(data: &impl Serialize) -> sse::Event {
    sse::Event::default().data(serde_json::to_string(data).unwrap_or_default())
}

struct Reader {
    feed: Arc<Feed>,
    /// Of the last event that was sent.
    cursor: u64,
    unsent: VecDeque<Event>,
    _slot: OwnedSemaphorePermit,
}

impl Reader {
    async fn next(&mut self) -> Result<Event, Refusal> {
        loop {
            if let Some(event) = self.unsent.pop_front() {
                self.cursor = event.cursor;
                return Ok(event);
            }
            // As a task, since the stream of a client that does not read is not polled, and would keep the feed's lock.
            let events = tokio::spawn(self.feed.clone().after(self.cursor));
            self.unsent = events.await.map_err(|_| Refusal::no_answer())??.into();
            if self.unsent.is_empty() {
                sleep(POLL).await;
            }
        }
    }
}
