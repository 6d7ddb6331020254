//! What relates the clocks of processes and hosts.

use std::time::{SystemTime, UNIX_EPOCH};

use lamma_protocol::record::Clock;
use rustix::time::{ClockId, clock_gettime};

/// Now, on every clock that others may have too.
pub fn now() -> Clock {
    let unix = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let boot = std::fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap_or_default();
    Clock {
        unix_us: u64::try_from(unix.as_micros()).unwrap_or(u64::MAX),
        monotonic_us: monotonic_us(),
        boot: boot.trim().into(),
    }
}

/// The clock that all processes of a host share, and that nobody sets.
pub fn monotonic_us() -> u64 {
    let time = clock_gettime(ClockId::Monotonic);
    time.tv_sec.cast_unsigned() * 1_000_000 + time.tv_nsec.cast_unsigned() / 1_000
}

/// What the clock of this host showed when the record's time 0 was.
pub fn origin_us(zero: &Clock, now: &Clock) -> u64 {
    if zero.boot == now.boot && !now.boot.is_empty() {
        return zero.monotonic_us;
    }
    // Another host: the time of day is all that both know.
    now.monotonic_us.saturating_sub(now.unix_us.saturating_sub(zero.unix_us))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_host_shares_a_clock_and_two_hosts_the_time_of_day() {
        let clock =
            |unix_us, monotonic_us, boot: &str| Clock { unix_us, monotonic_us, boot: boot.to_string() };
        let zero = clock(1_000_000, 500, "a");
        assert_eq!(
            origin_us(&zero, &clock(9_000_000, 700, "a")),
            500,
            "somebody may have set the time of day"
        );
        assert_eq!(origin_us(&zero, &clock(1_000_300, 90_300, "b")), 90_000);
    }

    #[test]
    fn the_clock_runs() {
        let before = now();
        assert!(monotonic_us() >= before.monotonic_us && before.unix_us > 1_600_000_000_000_000);
    }
}
