//! How much address space the processes of a run map, for hosts that limit it (`ulimit -v`).
//!
//! A *party* is the owner of one endpoint, a *seat* is a party that runs robots, and a *line* is one iceoryx2 service.
//!
//! A publisher reserves room for the largest message in each sample that its readers may hold, and each reader maps all
//! of it. Pages that nobody writes to cost no memory, but they count against `RLIMIT_AS`.

use lamma_protocol::codec::max_bytes;
use rustix::process::{Resource, getrlimit};

use super::layout::{Layout, Line, Party};
use super::seats::Seats;
use super::services::samples;

/// Address space left for a process's code, heap and threads when a team's size is chosen. A larger reserve leaves room
/// for fewer robots.
const HEADROOM: u64 = 2 << 30;

/// The address space that a process may map, in bytes, if it is limited.
pub fn address_space_limit() -> Option<u64> {
    getrlimit(Resource::As).current
}

/// What the endpoint of a party maps.
fn mapped(layout: Layout, party: Party) -> u64 {
    // Services with many topics begin small.
    let segment = |line: Line| match layout.topics_per_publisher(line) {
        0 | 1 => (samples(layout, line) * max_bytes(line.any_topic())) as u64,
        _ => 0,
    };
    let read = layout.read_by(party).into_iter().map(|line| segment(line) * layout.publishers(line) as u64);
    read.chain(layout.published_by(party).into_iter().map(segment)).sum()
}

/// What the largest process maps, without the room for spare seats.
pub(super) fn needed(layout: Layout) -> u64 {
    mapped(layout.at_start(), Party::Coordinator)
}

/// How many robots, up to `wanted`, a team can add under a limit. A bridge has an endpoint for each of `bridged` robots.
pub fn spare_by_address_space(limit: u64, agents: u16, per_seat: u16, bridged: u16, wanted: u16) -> u16 {
    let fits = |spare: &u16| {
        let layout =
            Layout { agents: agents.saturating_add(*spare), sharing: Seats::of(per_seat), spare: *spare };
        let bridge = u64::from(bridged) * mapped(layout, Party::Seat(0));
        mapped(layout, Party::Coordinator).max(bridge) + HEADROOM <= limit
    };
    Vec::from_iter(1..=wanted).partition_point(fits) as u16
}

/// Advice for the error message when shared memory could not be opened.
pub(super) fn advice() -> String {
    match address_space_limit() {
        Some(limit) => format!(
            "the address space of a process is limited to {} MiB: remove the limit (`ulimit -v unlimited`, \
            or LimitAS= in a systemd unit), or use --bus zenoh",
            limit >> 20
        ),
        None => "the run may have ended; each run uses its own shared memory".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_team_gets_the_spare_seats_that_fit() {
        let spare = |gib: u64, bridged| spare_by_address_space(gib << 30, 4, 1, bridged, 1000);
        assert_eq!([spare(1, 0), spare(1 << 20, 0)], [0, 1000]);
        for gib in [8, 64] {
            let with =
                |more| mapped(Layout::fixed(4 + spare(gib, 0) + more, 1), Party::Coordinator) + HEADROOM;
            assert!(with(0) <= gib << 30 && with(1) > gib << 30);
        }
        assert!(spare(64, 20) < spare(64, 0));
    }
}
