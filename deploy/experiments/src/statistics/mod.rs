//! Rates with their intervals, paired tests and percentiles.

pub(crate) mod paired;
pub(crate) mod resampling;

/// The quantile of the normal distribution for 95 %.
const Z: f64 = 1.959_963_984_540_054;

/// A rate: so many of so many.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rate {
    /// Those that count.
    pub of: u64,
    /// Those that did it.
    pub did: u64,
}

impl Rate {
    /// The share; none of none is none.
    pub fn share(self) -> Option<f64> {
        (self.of > 0).then(|| self.did as f64 / self.of as f64)
    }

    /// `9/10 = 90.0 % (59.6–98.2)`; without the interval if the rate is `exact`, not an estimate.
    pub fn text(self, exact: bool) -> String {
        let (Some(share), Some((low, high))) = (self.share(), self.interval()) else { return "0/0".into() };
        let rate = format!("{}/{} = {:.1} %", self.did, self.of, 100.0 * share);
        if exact {
            format!("{rate}, every case")
        } else {
            format!("{rate} ({:.1}–{:.1})", 100.0 * low, 100.0 * high)
        }
    }

    /// The score interval of 95 % (E. B. Wilson, "Probable inference, the law of succession, and statistical
    /// inference", JASA 22, 1927): it stays between 0 and 1 and holds for few trials too.
    pub(crate) fn interval(self) -> Option<(f64, f64)> {
        let (n, p) = (self.of as f64, self.share()?);
        let middle = p + Z * Z / (2.0 * n);
        let half = Z * (p * (1.0 - p) / n + Z * Z / (4.0 * n * n)).sqrt();
        let scale = 1.0 + Z * Z / n;
        Some((((middle - half) / scale).max(0.0), ((middle + half) / scale).min(1.0)))
    }
}

/// The exact two-sided test of Q. McNemar ("Note on the sampling error of the difference between correlated
/// proportions", Psychometrika 12, 1947) for pairs that differ: `lost` of them only with the fault, `won` only without.
/// How likely is a difference at least as large if the fault made none?
pub fn mcnemar(lost: u64, won: u64) -> f64 {
    let (few, all) = (lost.min(won), lost + won);
    // Terms of the binomial distribution by their logarithms: 2^-n is 0 long before n is large.
    let half = -(all as f64) * std::f64::consts::LN_2;
    let (mut term, mut sum) = (half, half.exp());
    for k in 1..=few {
        term += ((all - k + 1) as f64).ln() - (k as f64).ln();
        sum += term.exp();
    }
    (2.0 * sum).min(1.0)
}

/// The p-values of several tests, corrected for their number (S. Holm, "A simple sequentially rejective multiple test
/// procedure", Scandinavian Journal of Statistics 6, 1979).
pub(crate) fn holm(values: &[f64]) -> Vec<f64> {
    let mut order = Vec::from_iter(0..values.len());
    order.sort_by(|a, b| values[*a].total_cmp(&values[*b]));
    let (mut corrected, mut largest) = (values.to_vec(), 0.0f64);
    for (rank, index) in order.into_iter().enumerate() {
        largest = largest.max((values.len() - rank) as f64 * values[index]);
        corrected[index] = largest.min(1.0);
    }
    corrected
}

/// A p-value in a table.
pub(crate) fn p_text(p: f64) -> String {
    if p < 0.001 { "<0.001".into() } else { format!("{p:.3}") }
}

/// A sample's mean with its 95 % confidence interval (Student's t).
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize)]
pub struct Mean {
    /// The sample's size.
    pub n: usize,
    /// Its mean.
    pub mean: f64,
    /// None for a single value.
    pub interval: Option<(f64, f64)>,
}

impl Mean {
    /// None without values.
    pub fn of(values: impl IntoIterator<Item = f64>) -> Option<Mean> {
        let values: Vec<f64> = values.into_iter().collect();
        let (n, freedom) = (values.len(), values.len().checked_sub(1)?);
        let mean = values.iter().sum::<f64>() / n as f64;
        let interval = (freedom > 0).then(|| {
            let variance = values.iter().map(|value| (value - mean).powi(2)).sum::<f64>() / freedom as f64;
            let half = student(freedom) * (variance / n as f64).sqrt();
            (mean - half, mean + half)
        });
        Some(Mean { n, mean, interval })
    }

    /// `1.25 ± 0.04`, or `-` without values.
    pub fn text(mean: Option<Mean>, digits: usize) -> String {
        // No minus before a value that is printed as zero.
        let shown = |value: f64| if value.abs() < 0.5 * 0.1f64.powi(digits as i32) { 0.0 } else { value };
        match mean {
            Some(Mean { mean, interval: Some((_, high)), .. }) => {
                format!("{:.digits$} ± {:.digits$}", shown(mean), high - mean)
            }
            Some(Mean { mean, .. }) => format!("{:.digits$}", shown(mean)),
            None => "-".into(),
        }
    }
}

/// The 97.5 % quantile of Student's t: tabulated for few degrees of freedom, then the Cornish-Fisher expansion.
fn student(freedom: usize) -> f64 {
    let f = freedom as f64;
    let expansion =
        Z + (Z.powi(3) + Z) / (4.0 * f) + (5.0 * Z.powi(5) + 16.0 * Z.powi(3) + 3.0 * Z) / (96.0 * f * f);
    [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262]
        .get(freedom - 1)
        .copied()
        .unwrap_or(expansion)
}

/// The value below which this share lies, between the two nearest in proportion (as spreadsheets do).
pub fn quantile(values: &[f64], share: f64) -> Option<f64> {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    let place = share * (sorted.len().checked_sub(1)?) as f64;
    let (low, high) = (sorted[place.floor() as usize], sorted[place.ceil() as usize]);
    Some(low + (high - low) * place.fract())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn near(a: f64, b: f64, by: f64) {
        assert!((a - b).abs() <= by, "{a} is not {b}");
    }

    #[test]
    fn a_mean_has_students_interval() {
        let (low, high) = Mean::of([1.0, 2.0, 3.0]).and_then(|mean| mean.interval).expect("three values");
        near(low, -0.484, 1e-3);
        near(high, 4.484, 1e-3);
        near(student(10), 2.228, 5e-3);
        near(student(30), 2.042, 1e-3);
        assert_eq!((Mean::text(Mean::of([7.0]), 0), Mean::text(Mean::of([]), 0)), ("7".into(), "-".into()));
    }

    /// R. G. Newcombe, "Two-sided confidence intervals for the single proportion", Statistics in Medicine 17, 1998,
    /// table I, method 3.
    #[test]
    fn wilson_intervals_are_those_of_the_literature() {
        for (did, of, low, high) in [
            (81, 263, 0.2553, 0.3662),
            (15, 148, 0.0624, 0.1605),
            (0, 20, 0.0, 0.1611),
            (1, 29, 0.0061, 0.1718),
        ] {
            let (l, h) = Rate { of, did }.interval().expect("there are trials");
            near(l, low, 5e-5);
            near(h, high, 5e-5);
        }
        assert_eq!(Rate { of: 0, did: 0 }.interval(), None);
        let (_, high) = Rate { of: 7, did: 7 }.interval().expect("there are trials");
        near(high, 1.0, 1e-12);
    }

    /// M. P. Fay's example for R's `mcnemar.exact`: 2 and 9 pairs differ, p = 0.06543. The others follow from coins.
    #[test]
    fn the_paired_test_is_exact() {
        near(mcnemar(2, 9), 0.06543, 5e-6);
        near(mcnemar(0, 6), 0.03125, 1e-12);
        near(mcnemar(0, 0), 1.0, 0.0);
        near(mcnemar(5, 5), 1.0, 0.0);
        assert!(mcnemar(0, 5000) < 1e-300 && mcnemar(2500, 2500) <= 1.0);
    }

    #[test]
    fn holms_correction_keeps_the_order_of_the_values() {
        assert_eq!(holm(&[0.0625, 0.015625, 0.078125, 0.75]), [0.1875, 0.0625, 0.1875, 0.75]);
        assert_eq!(holm(&[0.75, 0.625]), [1.0, 1.0]);
    }

    /// R. J. Hyndman and Y. Fan, "Sample quantiles in statistical packages", 1996, definition 7.
    #[test]
    fn quantiles_lie_between_the_nearest_values() {
        let values = [15.0, 20.0, 35.0, 40.0, 50.0];
        assert_eq!(quantile(&values, 0.5), Some(35.0));
        near(quantile(&values, 0.4).expect("values"), 29.0, 1e-12);
        assert_eq!(quantile(&[7.0], 0.95), Some(7.0));
        assert_eq!(quantile(&[], 0.5), None);
    }
}
