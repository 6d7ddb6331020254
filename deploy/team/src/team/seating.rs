//! Which robots share a process under `--workers`. A robot that a fault targets keeps a process of its own, so that the
//! fault hits no other.

use std::num::NonZeroUsize;

use lamma_bus::iceoryx::{MOST_APART, Seats};
use lamma_protocol::Node;

use crate::error::Failure;
use crate::fault::grammar::{Fault, Whom};
use crate::inject::stage::outage_victims;
use crate::run::spec::RunSpec;

/// `--workers auto` starts no more workers than this, since each one reads every version of the world state.
const MOST_AUTOMATIC: usize = 16;
/// A team with more robot processes than this is told of `--workers auto`.
const MANY_PROCESSES: u16 = 256;

/// The number that `--workers auto` stands for: one worker for each core that this process may use.
pub fn automatic_workers() -> u16 {
    std::thread::available_parallelism().map_or(1, NonZeroUsize::get).min(MOST_AUTOMATIC) as u16
}

/// The processes of the robots that a team starts with. If faults may hit too many, or any, each robot has its own.
pub(crate) fn seats(spec: &RunSpec) -> Result<Seats, Failure> {
    if spec.workers.is_none() {
        return Ok(Seats::of(1));
    }
    Ok(targets(spec)?.and_then(|robots| Seats::of(spec.per_seat()).apart(robots)).unwrap_or(Seats::of(1)))
}

/// The slots of the robots whose processes a fault may kill, stop or cut off; `None` if it may be any.
fn targets(spec: &RunSpec) -> Result<Option<Vec<u16>>, Failure> {
    let mut slots = Vec::new();
    for fault in spec.injected() {
        let (Fault::Process(whom, ..) | Fault::Link(Some(whom), ..)) = fault else { continue };
        match whom {
            Whom::Robot(name) => {
                slots.extend(spec.agents().find(|(_, own)| *own == name).map(|(agent, _)| agent.0))
            }
            Whom::Holder(_) => return Ok(None),
            _ => {}
        }
    }
    for (_, node) in outage_victims(spec) {
        if let Node::Robot(agent) = node {
            slots.push(agent.0);
        }
    }
    Ok(Some(slots))
}

/// What the user should know about the processes of a team on shared memory.
pub fn advice(spec: &RunSpec) -> Option<String> {
    let robots = spec.first_slots();
    let with_workers = RunSpec { workers: spec.workers.or(Some(automatic_workers())), ..spec.clone() };
    let can_share = seats(&with_workers).ok()?.per_seat() == with_workers.per_seat();
    match spec.workers {
        None if can_share && robots > MANY_PROCESSES && spec.away.is_empty() => Some(format!(
            "each of the {robots} robots has its own process; `--workers auto` needs much less CPU time and memory"
        )),
        Some(_) if !can_share => Some(format!(
            "each robot has its own process despite --workers, because the faults may hit any robot, or more than \
             {MOST_APART}; name fewer robots in them"
        )),
        _ => None,
    }
}
