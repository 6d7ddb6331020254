//! Which robots share a process under `--workers`. A robot that a fault targets keeps a process of its own, so that the
//! fault hits no other. The bus has its shared seats first, so the robots after such a one keep theirs too.

use std::num::NonZeroUsize;
use std::ops::Range;

use lamma_bus::iceoryx::team_by_open_files;
use lamma_protocol::Node;

use crate::error::Failure;
use crate::fault::grammar::{Fault, Whom};
use crate::inject::stage::restarts;
use crate::run::spec::RunSpec;

/// `--workers auto` starts no more workers than this, since each one reads every version of the world state.
const MOST_AUTOMATIC: usize = 16;
/// A team with more robot processes than this is told of `--workers auto`.
const MANY_PROCESSES: u16 = 256;

/// The number that `--workers auto` stands for: one worker for each core that this process may use.
pub fn automatic_workers() -> u16 {
    std::thread::available_parallelism().map_or(1, NonZeroUsize::get).min(MOST_AUTOMATIC) as u16
}

/// The processes of the robots that a team starts with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Seating {
    /// So many of the first robots are in groups of `per_seat`. Each of the others has a process.
    pub shared: u16,
    pub per_seat: u16,
    robots: u16,
}

impl Seating {
    pub fn of(spec: &RunSpec) -> Result<Seating, Failure> {
        let first_target = spec.workers.map(|_| first_target(spec)).transpose()?.flatten();
        Ok(Seating::new(spec.first_slots(), spec.workers, first_target))
    }

    fn new(robots: u16, workers: Option<u16>, first_target: Option<u16>) -> Seating {
        let shared = first_target.map_or(robots, |first| first.min(robots));
        let per_seat = workers.map_or(1, |workers| shared.div_ceil(workers.max(1)).max(1));
        Seating { shared: if per_seat == 1 { robots } else { shared }, per_seat, robots }
    }

    /// The robots of each process.
    pub fn seats(self) -> impl Iterator<Item = Range<u16>> {
        let firsts = (0..self.shared).step_by(self.per_seat.into());
        let groups = firsts.map(move |first| first..first.saturating_add(self.per_seat).min(self.shared));
        groups.chain((self.shared..self.robots).map(|robot| robot..robot + 1))
    }

    /// Refuses to begin if the processes after the shared ones would run out of open files. The bus checks only those before.
    pub fn check_open_files(self, limit: u64) -> Result<(), Failure> {
        // A seat of several robots needs twice the open files.
        let needed =
            u32::from(self.robots - self.shared) + 2 * u32::from(self.shared.div_ceil(self.per_seat));
        if self.shared == self.robots || needed <= team_by_open_files(limit).into() {
            return Ok(());
        }
        Err(Failure::host(format!(
            "the faults need a separate process for each of the last {} robots, but the limit of {limit} open files is \
             too low for that: raise it (`ulimit -n`), or target robots nearer to the end of the team",
            self.robots - self.shared
        )))
    }
}

/// The slot of the first robot whose process a fault may kill, stop or cut off.
fn first_target(spec: &RunSpec) -> Result<Option<u16>, Failure> {
    let slot = |fault: &Fault| match fault {
        Fault::Process(Whom::Robot(name), ..) | Fault::Link(Some(Whom::Robot(name)), ..) => {
            spec.agents().find(|(_, own)| own == name).map(|(agent, _)| agent.0)
        }
        // It may be any robot.
        Fault::Process(Whom::Holder(_), ..) | Fault::Link(Some(Whom::Holder(_)), ..) => Some(0),
        _ => None,
    };
    let restarted = restarts(spec)?.into_iter().filter_map(|(_, node)| match node {
        Node::Robot(agent) => Some(agent.0),
        _ => None,
    });
    Ok(spec.injected()?.iter().filter_map(slot).chain(restarted).min())
}

/// What the user should know if a team on shared memory has many processes.
pub fn advice(spec: &RunSpec) -> Option<String> {
    let processes = |workers| Some(Seating::of(&RunSpec { workers, ..spec.clone() }).ok()?.seats().count());
    let robots =
        Some(spec.first_slots()).filter(|robots| *robots > MANY_PROCESSES && spec.away.is_empty())?;
    let fewest = processes(spec.workers.or(Some(automatic_workers())))?;
    match spec.workers {
        None if fewest <= MANY_PROCESSES.into() => Some(format!(
            "each of the {robots} robots has its own process; `--workers auto` needs much less CPU time and memory"
        )),
        Some(workers) if fewest > usize::from(workers.max(MANY_PROCESSES)) => Some(format!(
            "the robots need {fewest} processes, because those from the first that a fault targets cannot share one; \
             target robots nearer to the end of the team"
        )),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seats(robots: u16, workers: Option<u16>, first_target: Option<u16>) -> Vec<Range<u16>> {
        Seating::new(robots, workers, first_target).seats().collect()
    }

    #[test]
    fn a_target_and_the_robots_after_it_have_their_own_processes() {
        assert_eq!(seats(7, Some(2), None), [0..4, 4..7]);
        assert_eq!(seats(7, Some(2), Some(5)), [0..3, 3..5, 5..6, 6..7]);
        assert_eq!(seats(3, Some(2), Some(0)), seats(3, None, None));
        assert_eq!(seats(3, None, None), [0..1, 1..2, 2..3]);
        // The equipment has its own process anyway.
        assert_eq!(seats(4, Some(2), Some(4)), [0..2, 2..4]);
    }

    #[test]
    fn the_separate_processes_must_fit_the_open_files() {
        assert!(Seating::new(1_000, Some(2), Some(990)).check_open_files(1_024).is_ok());
        let refusal = Seating::new(1_000, Some(2), Some(500)).check_open_files(1_024).unwrap_err();
        assert!(refusal.text.contains("the last 500 robots"), "{}", refusal.text);
    }
}
