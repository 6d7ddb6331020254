//! A study's paired tests: each method against the baseline, in each setting and by each measure.
//!
//! Holm's correction is applied within each `Family` of measures, and each family gets a fixed share of `ALPHA`.

use std::num::NonZero;
use std::panic::resume_unwind;
use std::thread;

use serde_json::{Value, json};

use super::measures::View;
use crate::engine::runs::Cell;
use crate::statistics::paired::{Paired, Test};
use crate::statistics::resampling::{bootstrap, least_p};
use crate::statistics::{Mean, holm};
use crate::study::quantities::{COMPLETED, Family, Kind, Quantity};
use crate::table;

/// The risk that a study of equal methods reports any difference.
pub const ALPHA: f64 = 0.05;

pub struct Comparison {
    /// The setting with the method that is compared with the baseline.
    pub cell: Cell,
    pub quantity: Quantity,
    /// The independent cases in which both have the measure.
    pub n: usize,
    /// The method's value divided by the baseline's. None for the share of completed runs, or if a value is not above 0.
    pub ratio: Option<Mean>,
    /// The method's value minus the baseline's.
    pub difference: Option<Mean>,
    pub test: Test,
    /// The p-value, corrected for all comparisons of the study.
    pub p: f64,
}

impl Comparison {
    fn of(view: &View<'_>, baseline: &Cell, level: usize, quantity: Quantity) -> Comparison {
        let cell = view.cell(baseline, level);
        let paired = Paired(view.table.paired(baseline, &cell, quantity.measure));
        let (ratio, difference, test) = match quantity.kind {
            _ if quantity == COMPLETED => (None, paired.difference_of_shares(), paired.sign_test(0.0)),
            Kind::Magnitude => (paired.ratio(), bootstrap(&paired.differences()), paired.ratio_test()),
            Kind::Share | Kind::Amount => {
                let is_positive = paired.0.iter().all(|(first, other)| first.min(*other) > 0.0);
                (
                    paired.ratio().filter(|_| is_positive),
                    bootstrap(&paired.differences()),
                    paired.difference_test(),
                )
            }
        };
        let n = ratio.map_or(paired.0.len(), |ratio| ratio.n);
        Comparison { cell, quantity, n, ratio, difference, test, p: 1.0 }
    }

    /// The ratio or the difference, whichever is tested.
    pub fn effect(&self) -> Option<Mean> {
        if self.quantity.kind == Kind::Magnitude { self.ratio } else { self.difference }
    }

    pub(crate) fn is_significant(&self) -> bool {
        self.p < ALPHA
    }
}

/// All comparisons of a study.
pub struct Comparisons(pub Vec<Comparison>);

impl Comparisons {
    pub fn of(view: &View<'_>) -> Comparisons {
        let of_settings = |settings: &[Cell]| {
            let mut found = Vec::new();
            for baseline in settings {
                for level in 1..view.names().len() {
                    let compared = view
                        .quantities
                        .iter()
                        .map(|quantity| Comparison::of(view, baseline, level, *quantity));
                    let is_expected = |one: &Comparison| {
                        one.quantity == view.headline && !view.is_withheld(&one.cell, one.quantity)
                    };
                    found.extend(compared.filter(|one| one.n > 0 || is_expected(one)));
                }
            }
            found
        };
        // Resampling is the dearest part of a summary, so the cores share the settings.
        let cores = thread::available_parallelism().map_or(1, NonZero::get);
        let shares = view.settings.chunks(view.settings.len().div_ceil(cores).max(1));
        let mut all = thread::scope(|scope| {
            let workers = Vec::from_iter(shares.map(|share| scope.spawn(move || of_settings(share))));
            Vec::from_iter(
                workers.into_iter().flat_map(|it| it.join().unwrap_or_else(|why| resume_unwind(why))),
            )
        });
        for family in Family::ALL {
            // Where the methods never differ, no test is made that could err.
            let mut tested = Vec::from_iter(
                all.iter_mut().filter(|one| one.quantity.family == family && one.test.differing > 0),
            );
            let corrected = holm(&Vec::from_iter(tested.iter().map(|one| one.test.p)));
            for (one, p) in tested.iter_mut().zip(corrected) {
                one.p = (p / family.weight()).min(1.0);
            }
        }
        Comparisons(all)
    }

    /// The comparisons of one quantity.
    pub fn by(&self, quantity: Quantity) -> impl Iterator<Item = &Comparison> {
        self.0.iter().filter(move |one| one.quantity == quantity)
    }

    /// The least number of cases with which a comparison of this family can be significant.
    pub(crate) fn cases_needed(&self, family: Family) -> usize {
        let tests =
            self.0.iter().filter(|one| one.quantity.family == family && one.test.differing > 0).count();
        let is_enough = |cases: &usize| least_p(*cases) * tests.max(1) as f64 / family.weight() < ALPHA;
        (1..64).find(is_enough).unwrap_or(64)
    }

    /// The content of `pairs.csv`, which compares methods only.
    pub(crate) fn csv(&self, view: &View<'_>, partial: bool) -> String {
        let dimensions =
            Vec::from_iter(view.table.dimensions.iter().map(|dimension| dimension.name.as_str()));
        let is_of_methods = view.compared + 1 == dimensions.len();
        let columns = "baseline,measure,n,ratio,low,high,p,p_uncorrected,difference,difference_low,difference_high,\
                       completed,baseline_completed";
        let line = |one: &Comparison| {
            let baseline = view.cell(&one.cell, 0);
            let estimate = |mean: Option<Mean>| {
                let interval = mean.and_then(|mean| mean.interval);
                [mean.map(|mean| mean.mean), interval.map(|(low, _)| low), interval.map(|(_, high)| high)]
                    .map(|v| json!(v))
            };
            let mut cells = Vec::from_iter(view.table.levels(&one.cell));
            cells.extend(view.table.levels(&baseline).last());
            cells.extend([json!(one.quantity.measure.key), json!(one.n)]);
            cells.extend(estimate(one.ratio));
            cells.extend([json!(one.p), json!(one.test.p)]);
            cells.extend(estimate(one.difference));
            cells.extend([&one.cell, &baseline].map(|cell| json!(view.table.completed(cell).share())));
            Value::Array(cells)
        };
        let lines = self.0.iter().filter(|_| is_of_methods).map(line);
        table::csv(&format!("{},{columns}", dimensions.join(",")), lines, partial)
    }
}

#[cfg(test)]
mod tests {
    use lamma_domains::seed::Seed;

    use super::*;
    use crate::engine::runs::{Dimension, Run, RunTable};
    use crate::study::quantities::MAKESPAN;
    use crate::study::results::selection::Selection;

    const STUDIES: u64 = 1000;

    fn uniform(random: &mut Seed) -> f64 {
        (random.below(1 << 30) as f64 + 0.5) / f64::from(1 << 30)
    }

    /// The logarithm of a factor by which a run is slower: mostly small, sometimes large.
    fn noise(random: &mut Seed) -> f64 {
        -0.15 * uniform(random).ln()
    }

    /// Two methods in two settings, of which the second method takes `ratio` times as long. A tenth of the runs fail, and
    /// every third case is repeated by three more seeds. Steps are small whole numbers, so they tie often.
    fn made_up(study: u64, cases: u64, ratio: f64) -> RunTable {
        let dimension = |name: &str| Dimension { name: name.into(), levels: vec!["a".into(), "b".into()] };
        let mut table = RunTable::new(vec![dimension("size"), dimension("method")]);
        let mut random = Seed::new(study, &["made up"]);
        for (size, case) in (0..2).flat_map(|size| (0..cases).map(move |case| (size, case))) {
            let hardness = 10.0 + 90.0 * uniform(&mut random);
            for (method, factor) in [1.0, ratio].into_iter().enumerate() {
                let (makespan, is_completed) =
                    (hardness * factor * noise(&mut random).exp(), random.below(10) > 0);
                let steps = (8.0 * factor).round() as usize + random.below(2);
                for copy in 0..if case % 3 == 0 { 4 } else { 1 } {
                    let cpu_ms = 100.0 * factor * noise(&mut random).exp();
                    let run = Run { seed: case + copy * cases, cell: vec![size, method], case, is_completed };
                    table.push(
                        run,
                        [("makespan", json!(makespan)), ("steps", json!(steps)), ("cpu_ms", json!(cpu_ms))],
                    );
                }
            }
        }
        table
    }

    /// Each study's comparisons by makespan that cover this ratio, and whether it reports any difference.
    fn outcomes(cases: u64, ratio: f64) -> (usize, usize) {
        let (mut covering, mut reporting) = (0, 0);
        for study in 0..STUDIES {
            let table = made_up(study, cases, ratio);
            let comparisons = Comparisons::of(&View::new(&table, 1, false, &Selection::default()));
            let covers = |one: &&Comparison| {
                one.ratio
                    .and_then(|mean| mean.interval)
                    .is_some_and(|(low, high)| (low..=high).contains(&ratio))
            };
            covering += comparisons.by(MAKESPAN).filter(covers).count();
            reporting += usize::from(comparisons.0.iter().any(Comparison::is_significant));
        }
        println!(
            "{cases} cases, ratio {ratio}: {covering} of {} intervals cover it, {reporting} of {STUDIES} studies report a difference",
            2 * STUDIES
        );
        (covering, reporting)
    }

    #[test]
    #[ignore = "long"]
    fn equal_methods_are_seldom_told_apart() {
        for cases in [10, 50] {
            assert!(outcomes(cases, 1.0).1 <= 70);
        }
    }

    #[test]
    #[ignore = "long"]
    fn intervals_cover_a_planted_ratio() {
        assert!(outcomes(10, 1.5).0 >= 1800);
        let (covering, reporting) = outcomes(50, 1.5);
        assert!(covering >= 1800 && reporting == 1000);
    }
}
