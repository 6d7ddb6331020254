//! The methods' scores, their order, and the paired tests between them.

use serde::{Deserialize, Serialize};

use super::mark::Mark;
use crate::fault::constraints::TOLERANCE;
use crate::statistics::{Mean, Rate, holm, mcnemar};

/// A case with all its runs.
#[derive(Clone, Serialize, Deserialize)]
pub struct Round {
    pub task: String,
    pub seed: u64,
    pub fault: String,
    pub clairvoyant: Mark,
    /// In the order of the methods.
    pub marks: Vec<Mark>,
}

/// The scores of a method over all cases.
pub struct Standing {
    pub goals_in_time: Option<Mean>,
    pub completed: Rate,
    pub makespan_by_clairvoyant: Option<Mean>,
    pub unsafe_runs: usize,
}

impl Standing {
    pub fn of(rounds: &[Round], mark: impl Fn(&Round) -> &Mark) -> Standing {
        let count = |is: fn(&Mark) -> bool| rounds.iter().filter(|round| is(mark(round))).count();
        let ratios = rounds.iter().filter_map(|round| mark(round).ratio(&round.clairvoyant));
        Standing {
            goals_in_time: Mean::of(rounds.iter().map(|round| mark(round).share())),
            completed: Rate { of: rounds.len() as u64, did: count(|mark| mark.makespan.is_some()) as u64 },
            makespan_by_clairvoyant: Mean::of(ratios),
            unsafe_runs: count(|mark| mark.is_unsafe),
        }
    }
}

/// The indices of the methods with their scores: most goals in time first, and of equals the one with the least makespan.
pub fn ranked(rounds: &[Round], methods: usize) -> Vec<(usize, Standing)> {
    let mut all = Vec::from_iter((0..methods).map(|m| (m, Standing::of(rounds, |round| &round.marks[m]))));
    // Equal means may differ in their last bits.
    let goals = |one: &Standing| one.goals_in_time.map_or(0.0, |mean| (mean.mean * 1e9).round());
    let makespan = |one: &Standing| one.makespan_by_clairvoyant.map_or(f64::INFINITY, |mean| mean.mean);
    all.sort_by(|(_, a), (_, b)| goals(b).total_cmp(&goals(a)).then(makespan(a).total_cmp(&makespan(b))));
    all
}

/// One score of two methods, on the cases in which both have it.
#[derive(Serialize)]
pub struct Test {
    /// The first method's score minus the other's.
    pub difference: Option<Mean>,
    /// Cases in which the first is better, and in which it is worse.
    pub better: u64,
    pub worse: u64,
    /// Of the exact sign test, which is McNemar's on these counts.
    pub p: f64,
    /// The same, corrected for the number of pairs.
    pub p_holm: f64,
}

impl Test {
    /// `leads` tells for each case by how much the first is better; up to `tie` is no difference.
    fn new(differences: Vec<f64>, leads: &[f64], tie: f64) -> Test {
        let better = leads.iter().filter(|lead| **lead > tie).count() as u64;
        let worse = leads.iter().filter(|lead| **lead < -tie).count() as u64;
        let p = mcnemar(better, worse);
        Test { difference: Mean::of(differences), better, worse, p, p_holm: p }
    }
}

/// Two methods on the same cases.
pub struct Duel {
    pub first: usize,
    pub other: usize,
    pub goals_in_time: Test,
    pub makespan_by_clairvoyant: Test,
}

impl Duel {
    fn of(rounds: &[Round], first: usize, other: usize) -> Duel {
        let (mut goals, mut ratios, mut sooner) = (Vec::new(), Vec::new(), Vec::new());
        for Round { clairvoyant, marks, .. } in rounds {
            let (a, b) = (&marks[first], &marks[other]);
            goals.push(a.share() - b.share());
            if let (Some(ratio_a), Some(ratio_b)) = (a.ratio(clairvoyant), b.ratio(clairvoyant)) {
                ratios.push(ratio_a - ratio_b);
                sooner.extend(a.makespan.zip(b.makespan).map(|(a, b)| b - a));
            }
        }
        Duel {
            first,
            other,
            goals_in_time: Test::new(goals.clone(), &goals, 0.0),
            makespan_by_clairvoyant: Test::new(ratios, &sooner, TOLERANCE),
        }
    }
}

/// Each method of the order with those after it.
pub fn duels(rounds: &[Round], order: &[usize]) -> Vec<Duel> {
    let mut all = Vec::new();
    for (place, first) in order.iter().enumerate() {
        all.extend(order[place + 1..].iter().map(|other| Duel::of(rounds, *first, *other)));
    }
    correct(all.iter_mut().map(|duel| &mut duel.goals_in_time).collect());
    correct(all.iter_mut().map(|duel| &mut duel.makespan_by_clairvoyant).collect());
    all
}

fn correct(tests: Vec<&mut Test>) {
    let corrected = holm(&Vec::from_iter(tests.iter().map(|test| test.p)));
    tests.into_iter().zip(corrected).for_each(|(test, p)| test.p_holm = p);
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ten cases. Method 0 drops jobs in eight; 1 and 2 meet all goals, and 2 is clearly faster in six.
    fn rounds() -> Vec<Round> {
        let round = |case| Round {
            task: String::new(),
            seed: case,
            fault: String::new(),
            clairvoyant: Mark::with(8, Some(20.0)),
            marks: vec![
                if case < 8 { Mark::with(6, None) } else { Mark::with(8, Some(20.0)) },
                Mark::with(8, Some(30.0)),
                Mark::with(8, Some(if case < 6 { 25.0 } else { 30.01 })),
            ],
        };
        (0..10).map(round).collect()
    }

    #[test]
    fn goals_in_time_rank_before_the_makespan() {
        let ranked = ranked(&rounds(), 3);
        assert_eq!(Vec::from_iter(ranked.iter().map(|(method, _)| *method)), [2, 1, 0]);
        let last = &ranked[2].1;
        assert_eq!((last.goals_in_time.unwrap().mean, last.completed), (0.8, Rate { of: 10, did: 2 }));
        assert_eq!(last.makespan_by_clairvoyant.map(|mean| (mean.n, mean.mean)), Some((2, 1.0)));
    }

    #[test]
    fn pairs_are_tested_on_their_common_cases() {
        let duels = duels(&rounds(), &[2, 1, 0]);
        assert_eq!(
            Vec::from_iter(duels.iter().map(|duel| (duel.first, duel.other))),
            [(2, 1), (2, 0), (1, 0)]
        );
        let faster = &duels[0].makespan_by_clairvoyant;
        assert_eq!((faster.better, faster.worse), (6, 0));
        assert!((faster.p - 2.0 / 64.0).abs() < 1e-12 && (faster.p_holm - 6.0 / 64.0).abs() < 1e-12);
        assert_eq!(duels[0].goals_in_time.p_holm, 1.0);
        let Duel { goals_in_time, makespan_by_clairvoyant: slower, .. } = &duels[2];
        assert_eq!((goals_in_time.better, goals_in_time.difference.unwrap().mean), (8, 0.2));
        assert_eq!((slower.worse, slower.difference.map(|mean| (mean.n, mean.mean))), (2, Some((2, 0.5))));
    }
}
