//! The limits of a standing team's HTTP server: connections, sizes, timeouts and the request rate.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

pub const MAX_CONNECTIONS: usize = 256;
/// Open event streams for each access token.
pub const MAX_STREAMS: usize = 64;
/// Requests a second for each access token. This is also the largest burst.
pub const REQUESTS_PER_SECOND: u32 = 1_000;
/// The request line with the headers.
pub const MAX_HEAD_BYTES: usize = 16 << 10;
/// A body may be as long as a line of the control socket.
pub const MAX_BODY_BYTES: usize = lamma_team::standing::MAX_LINE;
/// The same for rows of jobs.
pub const MAX_ROWS_BYTES: usize = lamma_team::standing::MAX_ROWS_LINE;
/// For each of the TLS handshake, the head and the body. It also ends a connection that is idle.
pub const READ_TIMEOUT: Duration = Duration::from_secs(10);
/// A client that takes none of its answer for so long is disconnected.
pub const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// For the team's answer, restarts of the coordinator included.
pub const TEAM_TIMEOUT: Duration = Duration::from_secs(30);
/// How long the team may take to answer a request that may wait for a chat model.
pub const MODEL_TIMEOUT: Duration = Duration::from_secs(3_600);

/// A token bucket, kept as the time at which it will be full again.
#[derive(Default)]
pub struct RateLimit(Mutex<Option<Instant>>);

impl RateLimit {
    /// Whether a request may pass now. A refused request takes nothing from the bucket.
    pub fn admits(&self, now: Instant) -> bool {
        let second = Duration::from_secs(1);
        let mut full_at = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let later = full_at.map_or(now, |at| at.max(now)) + second / REQUESTS_PER_SECOND;
        let is_admitted = later <= now + second;
        if is_admitted {
            *full_at = Some(later);
        }
        is_admitted
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_passes_and_then_the_stated_rate() {
        let (limit, start) = (RateLimit::default(), Instant::now());
        let admitted = |ms| (0..5_000).filter(|_| limit.admits(start + Duration::from_millis(ms))).count();
        assert_eq!([admitted(0), admitted(100), admitted(60_000)], [1_000, 100, 1_000]);
    }
}
