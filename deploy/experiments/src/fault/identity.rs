//! The identity of a case: a hash of its world and its faults, and of the seed only where a fault depends on it. Fault
//! experiments and studies use it to count equal cases once.

use lamma_domains::seed::Seed;
use lamma_team::fault::Target;
use lamma_team::fault::grammar::{Fault, Mishap};

/// Whether the seed has a part in a fault whose robot and moment are settled: it draws the robots of a share, the
/// faults at a rate, the noise, and what an unnamed disturbance does. The messages that a bad link hits do not count: they are
/// repeated in no logical time, so all seeds would give the same plans.
fn depends_on_seed(fault: &Fault) -> bool {
    match fault {
        Fault::World(_, _, Mishap::Any) => true,
        Fault::Slowdown(slow) => matches!(slow.target, Target::Share(share) if share > 0.0 && share < 1.0),
        Fault::Failures(failures) => failures.rate > 0.0,
        Fault::Variation(variation) => variation.spread > 0.0,
        Fault::Outage(outage) => outage.is_drawn(),
        _ => false,
    }
}

/// The seed from which one of a file's tasks draws its faults. Were it the same for all, so would `any` be.
pub fn seed_of_task(seed: u64, task: &str) -> u64 {
    Seed::new(seed, &["task", task]).next_u64()
}

/// A number that is equal for equal cases. `world` is equal for equal worlds.
pub fn case_of(world: u64, faults: &[Fault], seed: u64) -> u64 {
    let mut words = Vec::from_iter(faults.iter().map(ToString::to_string));
    words.sort_unstable();
    if faults.iter().any(depends_on_seed) {
        words.push(seed.to_string());
    }
    Seed::new(world, &Vec::from_iter(words.iter().map(String::as_str))).next_u64()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeds_differ_only_where_they_draw_something() {
        let differ = |fault: &str| {
            let faults = [fault.parse().unwrap()];
            case_of(1, &faults, 0) != case_of(1, &faults, 1)
        };
        assert!(
            ["slow 20% at time 0 by 2", "disturb r1 at time 2", "cut each at rate 0.1 for 2"]
                .into_iter()
                .all(differ)
        );
        assert!(
            !["kill r1 at time 2", "slow r1 at time 0 by 2", "cut all at 1s for 1s"].into_iter().any(differ)
        );
        assert!(!["loss 10%", "slow 0% at time 0 by 2", "slow 100% at time 0 by 2"].into_iter().any(differ));
        assert_ne!(case_of(1, &[], 0), case_of(2, &[], 0));
    }
}
