//! Intervals and tests that resample the independent cases.

use std::f64::consts::FRAC_2_PI;
use std::sync::OnceLock;

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

use super::{Mean, Z, student};

/// More resamples make the ends of an interval steadier, and a large study slower to summarise.
const RESAMPLES: usize = 1000;

/// Above so many cases the bootstrap gives Student's interval, which is then computed directly.
const MOST_RESAMPLED: usize = 200;

/// The exact test takes twice as long for every two cases more.
const MOST_EXACT: usize = 20;

/// Differences up to this size are rounding errors.
const NOISE: f64 = 1e-9;

/// The least p-value that the series for Student's distribution resolves.
const LEAST_P: f64 = 1e-15;

/// The mean, with the 95 % percentile interval of the bootstrap. That interval is too narrow for few cases, so it is widened
/// by the factor that makes it Student's for normal data (T. Hesterberg, "What teachers should know about the
/// bootstrap", The American Statistician 69, 2015).
pub fn bootstrap(values: &[f64]) -> Option<Mean> {
    let Mean { n, mean, interval } = Mean::of(values.iter().copied())?;
    if !(2..=MOST_RESAMPLED).contains(&n) {
        return Some(Mean { n, mean, interval });
    }
    let mut means = vec![0.0; RESAMPLES];
    for draws in draws_of(n) {
        for (sum, case) in means.iter_mut().zip(draws) {
            *sum += values[usize::from(*case)];
        }
    }
    for sum in &mut means {
        *sum /= n as f64;
    }
    let tail = RESAMPLES / 40;
    let low = *means.select_nth_unstable_by(tail, f64::total_cmp).1;
    let high = *means.select_nth_unstable_by(RESAMPLES - 1 - tail, f64::total_cmp).1;
    let widening = student(n - 1) / Z * (n as f64 / (n - 1) as f64).sqrt();
    let (below, above) = ((mean - low).max(0.0), (high - mean).max(0.0));
    Some(Mean { n, mean, interval: Some((mean - widening * below, mean + widening * above)) })
}

/// Row `k` has the `k`th case of every resample of `n` cases. A fixed seed makes an interval a function of its values, so
/// the rows are drawn once for all intervals.
fn draws_of(n: usize) -> &'static [[u8; RESAMPLES]] {
    static DRAWN: [OnceLock<Vec<[u8; RESAMPLES]>>; MOST_RESAMPLED + 1] =
        [const { OnceLock::new() }; MOST_RESAMPLED + 1];
    const { assert!(MOST_RESAMPLED <= u8::MAX as usize) };
    DRAWN[n].get_or_init(|| {
        let mut random = SplitMix64::seed_from_u64(0);
        let mut rows = vec![[0; RESAMPLES]; n];
        for resample in 0..RESAMPLES {
            for row in &mut rows {
                row[resample] = (((random.next_u64() >> 32) * n as u64) >> 32) as u8;
            }
        }
        rows
    })
}

/// How many of the paired differences are not 0.
pub fn differing(differences: &[f64]) -> usize {
    differences.iter().filter(|difference| difference.abs() > NOISE).count()
}

/// The least two-sided p-value that so many differing cases can give: all of them have one sign.
pub fn least_p(differing: usize) -> f64 {
    (2.0 * 0.5f64.powf(differing as f64)).clamp(LEAST_P, 1.0)
}

/// Fisher's two-sided permutation test of paired differences: the share of all choices of their signs that give a sum
/// at least as far from 0. Beyond [`MOST_EXACT`] differing cases, the paired t-test approximates it.
pub fn permutation_test(differences: &[f64]) -> f64 {
    let nonzero = Vec::from_iter(differences.iter().copied().filter(|difference| difference.abs() > NOISE));
    if nonzero.len() > MOST_EXACT {
        return t_test(differences).max(least_p(nonzero.len()));
    }
    let observed = nonzero.iter().sum::<f64>().abs() - NOISE;
    let (first, second) = nonzero.split_at(nonzero.len() / 2);
    let (first, second) = (signed_sums(first), signed_sums(second));
    // As the first half's sum grows, ever smaller sums of the second half reach the observed one.
    let (mut too_small, mut reaching) = (second.len(), 0);
    for sum in &first {
        while too_small > 0 && sum + second[too_small - 1] >= observed {
            too_small -= 1;
        }
        reaching += second.len() - too_small;
    }
    (2.0 * reaching as f64 / (first.len() * second.len()) as f64).min(1.0)
}

/// The sums of the values under every choice of signs, in ascending order.
fn signed_sums(values: &[f64]) -> Vec<f64> {
    let mut sums = vec![0.0];
    for value in values {
        sums = sums.iter().map(|sum| sum - value).chain(sums.iter().map(|sum| sum + value)).collect();
        sums.sort_by(f64::total_cmp);
    }
    sums
}

/// The two-sided p-value of Student's test for a mean of 0, by the finite series 26.7.3 and 26.7.4 of M. Abramowitz and
/// I. Stegun, "Handbook of mathematical functions", 1964. It needs at least three values.
fn t_test(values: &[f64]) -> f64 {
    let (n, freedom) = (values.len() as f64, values.len() - 1);
    let mean = values.iter().sum::<f64>() / n;
    let squares = values.iter().map(|value| (value - mean).powi(2)).sum::<f64>();
    let angle = (mean.abs() * n.sqrt()).atan2(squares.sqrt());
    let (sine, cosine) = angle.sin_cos();
    let is_odd = freedom % 2 == 1;
    let (mut term, mut series) = (if is_odd { cosine } else { 1.0 }, 0.0);
    for power in (freedom % 2..freedom - 1).step_by(2) {
        series += term;
        term *= cosine * cosine * (power + 1) as f64 / (power + 2) as f64;
    }
    let within = if is_odd { FRAC_2_PI * (angle + sine * series) } else { sine * series };
    1.0 - within
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Darwin's plants, for which R. A. Fisher ("The design of experiments", 1935) counted 1,726 of 32,768 choices.
    const PLANTS: [f64; 15] =
        [49.0, -67.0, 8.0, 16.0, 6.0, 23.0, 28.0, 41.0, 14.0, 29.0, 56.0, 24.0, 75.0, 60.0, -48.0];

    #[test]
    fn the_permutation_test_is_fishers() {
        assert_eq!(permutation_test(&PLANTS), 1726.0 / 32768.0);
        assert_eq!(permutation_test(&[0.0, 0.0]), 1.0);
        assert_eq!(permutation_test(&[3.0]), 1.0);
        assert_eq!(permutation_test(&[2.0; 6]), least_p(6));
        assert_eq!(permutation_test(&[2.0; 30]), least_p(30));
    }

    #[test]
    fn the_t_test_holds_for_even_and_odd_degrees_of_freedom() {
        assert!((t_test(&PLANTS) - 0.0497).abs() < 1e-4);
        // Ten values whose t is 2.262, the 97.5 % quantile for nine degrees of freedom.
        let values = [-1.0, 1.0].repeat(5).into_iter().map(|value| value + 2.262 / 3.0);
        assert!((t_test(&Vec::from_iter(values)) - 0.05).abs() < 1e-4);
    }

    #[test]
    fn the_bootstrap_is_about_students_interval_for_symmetric_data() {
        let values = Vec::from_iter((1..=10).map(f64::from));
        let (low, high) = bootstrap(&values).unwrap().interval.unwrap();
        assert!((low - 3.33).abs() < 0.25 && (high - 7.67).abs() < 0.25, "{low} {high}");
        assert_eq!(bootstrap(&[4.0]).unwrap().interval, None);
        assert_eq!(bootstrap(&[4.0; 5]).unwrap().interval, Some((4.0, 4.0)));
    }

    #[test]
    fn the_bootstrap_of_few_cases_is_widened() {
        // The resampled means reach from 0 to 2, and 12.706 / 1.96 * sqrt(2) is 9.168.
        let (low, high) = bootstrap(&[0.0, 2.0]).unwrap().interval.unwrap();
        assert!((low + 8.168).abs() < 1e-3 && (high - 10.168).abs() < 1e-3, "{low} {high}");
    }
}
