//! The identity of a case: a hash of its world and its faults, and of the seed only where a fault depends on it. Fault
//! experiments and studies use it to count equal cases once.

use lamma_domains::seed::Seed;
use lamma_team::fault::grammar::{Fault, Mishap};
use lamma_team::fault::internal::{Injection, Target, injections};

/// Whether the seed has a part in a fault whose robot and moment are settled: it draws the robots of a share, the
/// faults at a rate, and what an unnamed disturbance does. The messages that a bad link hits do not count: they are
/// repeated in no logical time, so all seeds would give the same plans.
fn depends_on_seed(fault: &str) -> bool {
    injections(&[fault.into()]).unwrap_or_default().iter().any(|injection| match injection {
        Injection::Fault(fault) | Injection::Fractional(fault, _) => {
            matches!(fault, Fault::World(_, _, Mishap::Any))
        }
        Injection::Slowdown(slow) => {
            matches!(slow.target, Target::Share(share) if share > 0.0 && share < 1.0)
        }
        Injection::Failures(failures) => failures.rate > 0.0,
        Injection::Outage(outage) => outage.is_drawn(),
    })
}

/// A number that is equal for equal cases. `world` is equal for equal worlds.
pub fn case_of<'a>(world: u64, faults: impl IntoIterator<Item = &'a str>, seed: u64) -> u64 {
    let mut words = Vec::from_iter(faults);
    words.sort_unstable();
    let seed = seed.to_string();
    if words.iter().any(|fault| depends_on_seed(fault)) {
        words.push(&seed);
    }
    Seed::new(world, &words).next_u64()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeds_differ_only_where_they_draw_something() {
        let differ = |fault| case_of(1, [fault], 0) != case_of(1, [fault], 1);
        assert!(
            ["slow 20% at time 0 by 2", "disturb r1 at time 2", "cut each at rate 0.1 for 2"]
                .into_iter()
                .all(differ)
        );
        assert!(
            !["kill r1 at time 2", "slow r1 at time 0 by 2", "cut all at 1s for 1s"].into_iter().any(differ)
        );
        assert!(!["loss 10%", "slow 0% at time 0 by 2", "slow 100% at time 0 by 2"].into_iter().any(differ));
        assert_ne!(case_of(1, [], 0), case_of(2, [], 0));
    }
}
