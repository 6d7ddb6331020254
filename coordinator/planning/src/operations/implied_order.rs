//! Thins out an order among jobs. The scheduler passes over all its pairs in every round.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use lamma_structure::JobId;

/// For each job: its predecessors, without those that another of them lists too.
pub(super) fn without_implied(order: Vec<Vec<JobId>>) -> Vec<Vec<JobId>> {
    let mut thinned = Vec::new();
    for own in &order {
        // A job that lists many is likely to imply the others.
        let mut latest_first = own.clone();
        latest_first.sort_by_key(|&job| Reverse(order[job].len()));
        let mut implied = BTreeSet::<JobId>::new();
        for job in latest_first.into_iter().filter(|_| own.len() > 1) {
            if !implied.contains(&job) {
                implied.extend(&order[job]);
            }
        }
        thinned.push(own.iter().copied().filter(|job| !implied.contains(job)).collect());
    }
    thinned
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stages_that_list_all_earlier_ones_keep_only_the_last() {
        let jobs = |list: &[usize]| Vec::from_iter(list.iter().copied().map(JobId));
        let order = [&[][..], &[0], &[0], &[0, 1, 2], &[0, 1, 2, 3]].map(jobs);
        assert_eq!(without_implied(order.into()), [&[][..], &[0], &[0], &[1, 2], &[3]].map(jobs));
    }
}
