//! Rates with their intervals, paired tests and percentiles.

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

    /// The score interval of 95 % (E. B. Wilson, "Probable inference, the law of succession, and statistical
    /// inference", JASA 22, 1927): it stays between 0 and 1 and holds for few trials too.
    pub fn interval(self) -> Option<(f64, f64)> {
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
