//! The statistics of `lamma fault rank`: the methods' mean scores, their order, and the paired tests between them. The
//! input is a `Round` for each case, with the score (`Mark`) of each method's run.

use lamma_measures::constraints::TOLERANCE;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::mark::Mark;
use crate::engine::runs::{Measure, Run, RunTable};
use crate::statistics::paired::Paired;
use crate::statistics::{Mean, Rate, holm};

const GOALS_IN_TIME: Measure = Measure::of_all("goals_in_time");
const BY_CLAIRVOYANT: Measure = Measure::of_completed("makespan_by_clairvoyant");
/// The makespan, in the cases that the clairvoyant team has completed too.
const MAKESPAN: Measure = Measure::of_completed("makespan");

/// A case with all its runs.
#[derive(Clone, Serialize, Deserialize)]
pub struct Round {
    pub task: String,
    pub seed: u64,
    pub fault: String,
    /// Equal for rounds with the same world and faults.
    pub case: u64,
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

/// The runs of these methods, and as a last method those of the clairvoyant team.
pub fn run_table(rounds: &[Round], methods: Vec<String>) -> RunTable {
    let mut table = RunTable::by("method", methods);
    for Round { seed, case, clairvoyant, marks, .. } in rounds {
        for (method, mark) in marks.iter().chain([clairvoyant]).enumerate() {
            let ratio = mark.ratio(clairvoyant);
            let fields = [
                (GOALS_IN_TIME.key, json!(mark.share())),
                (BY_CLAIRVOYANT.key, json!(ratio)),
                (MAKESPAN.key, json!(ratio.and(mark.makespan))),
                ("unsafe", json!(mark.is_unsafe)),
            ];
            let is_completed = mark.makespan.is_some();
            table.push(Run { seed: *seed, cell: vec![method], case: *case, is_completed }, fields);
        }
    }
    table
}

impl Standing {
    pub fn of(table: &RunTable, method: usize) -> Standing {
        let completed = table.sample(&[method], Measure::COMPLETED);
        Standing {
            goals_in_time: Mean::of(table.sample(&[method], GOALS_IN_TIME)),
            completed: Rate { of: completed.len() as u64, did: completed.iter().sum::<f64>().round() as u64 },
            makespan_by_clairvoyant: Mean::of(table.sample(&[method], BY_CLAIRVOYANT)),
            unsafe_runs: table.rows_in(&[method]).filter(|row| row.get("unsafe") == true).count(),
        }
    }
}

/// The indices of the methods with their scores: most goals in time first, and of equals the one with the least makespan.
pub fn ranked(table: &RunTable, methods: usize) -> Vec<(usize, Standing)> {
    let mut all = Vec::from_iter((0..methods).map(|method| (method, Standing::of(table, method))));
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
    /// The p-value of the exact sign test, which is McNemar's on `better` and `worse`.
    pub p: f64,
    /// The p-value with Holm's correction for the number of pairs.
    pub p_holm: f64,
}

impl Test {
    /// The test is on `merits`, of which more is better; up to `tie` is no difference.
    fn new(scores: &Paired, merits: &Paired, tie: f64) -> Test {
        let (better, worse) = merits.leads(tie);
        let p = merits.sign_test(tie).p;
        let difference = Mean::of(scores.0.iter().map(|(first, other)| first - other));
        Test { difference, better, worse, p, p_holm: p }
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
    fn of(table: &RunTable, first: usize, other: usize) -> Duel {
        let paired = |measure| Paired(table.paired(&[first], &[other], measure));
        let goals = paired(GOALS_IN_TIME);
        let speeds = Paired(paired(MAKESPAN).0.into_iter().map(|(first, other)| (-first, -other)).collect());
        Duel {
            first,
            other,
            goals_in_time: Test::new(&goals, &goals, 0.0),
            makespan_by_clairvoyant: Test::new(&paired(BY_CLAIRVOYANT), &speeds, TOLERANCE),
        }
    }
}

/// The paired tests of each method in `order` against each later one.
pub fn duels(table: &RunTable, order: &[usize]) -> Vec<Duel> {
    let mut all = Vec::new();
    for (place, first) in order.iter().enumerate() {
        all.extend(order[place + 1..].iter().map(|other| Duel::of(table, *first, *other)));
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
    fn rounds() -> RunTable {
        let round = |case| Round {
            task: String::new(),
            seed: case,
            fault: String::new(),
            case,
            clairvoyant: Mark::with(8, Some(20.0)),
            marks: vec![
                if case < 8 { Mark::with(6, None) } else { Mark::with(8, Some(20.0)) },
                Mark::with(8, Some(30.0)),
                Mark::with(8, Some(if case < 6 { 25.0 } else { 30.01 })),
            ],
        };
        // The second ten repeat the first, and must change nothing.
        run_table(&Vec::from_iter((0..10).chain(0..10).map(round)), vec![String::new(); 4])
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
