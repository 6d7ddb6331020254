//! The arithmetic of the network. Products are of whole numbers, sums of fractions are taken in a fixed order, and there
//! is no function of the system's among them: the same answer on every machine.

use super::weights::{Matrix, Norm};

/// Inputs are rounded to so many steps on either side of nought: 1,536 products with 127 still fit into 32 bits.
const STEPS: f32 = 8191.0;

/// Weight rows that are worked on at once: each input is then fetched once for all of them.
const AT_ONCE: usize = 4;

/// Sums are taken in so many lanes.
const LANES: usize = 8;

/// 1.5 · 2²³: a number added to it is rounded to a whole one, which then stands in the last bits. Unlike `as`, this is done for
/// several numbers at once.
const ROUND: f32 = 12_582_912.0;

impl Matrix {
    /// The layer's answer to each row of `x`.
    pub fn of(&self, x: &[f32]) -> Vec<f32> {
        #[cfg(target_arch = "x86_64")]
        if std::arch::is_x86_feature_detected!("avx2") {
            #[expect(unsafe_code, reason = "the processor is asked first")]
            // SAFETY: it can do what the function is compiled for.
            return unsafe { self.products_avx2(x) };
        }
        self.products(x, dots)
    }

    #[cfg(target_arch = "x86_64")]
    #[target_feature(enable = "avx2")]
    fn products_avx2(&self, x: &[f32]) -> Vec<f32> {
        self.products(x, |x, rows| dots_avx2(x, rows))
    }

    #[inline(always)] // So that it is compiled for the processor of its caller.
    fn products(&self, x: &[f32], dots: impl Fn(&[i16], &[i16]) -> [i32; AT_ONCE]) -> Vec<f32> {
        let (rows, columns) = (self.factors.len(), self.columns);
        let (numbers, factors) = rounded(x, columns);
        let (inputs, padded) = (factors.len(), rows.div_ceil(AT_ONCE));
        let mut sums = vec![[0; AT_ONCE]; inputs * padded];
        let mut wide = vec![0i16; AT_ONCE * columns];
        for (block, narrow) in self.weights.chunks(AT_ONCE * columns).enumerate() {
            for (wide, &narrow) in wide.iter_mut().zip(narrow) {
                *wide = i16::from(narrow as i8);
            }
            for (at, x) in numbers.chunks_exact(columns).enumerate() {
                sums[at * padded + block] = dots(x, &wide);
            }
        }
        let mut out = Vec::with_capacity(inputs * rows);
        for (sums, input) in sums.chunks_exact(padded).zip(factors) {
            let each = sums.as_flattened().iter().zip(&self.factors).zip(&self.bias);
            out.extend(each.map(|((&sum, factor), bias)| sum as f32 * (input * factor) + bias));
        }
        out
    }

    /// One row of weights, as fractions.
    pub fn row(&self, number: usize) -> impl Iterator<Item = f32> {
        let factor = self.factors[number];
        self.weights[number * self.columns..][..self.columns]
            .iter()
            .map(move |&w| f32::from(w as i8) * factor)
    }
}

/// Each row as whole numbers and the factor that makes it what it was.
fn rounded(x: &[f32], columns: usize) -> (Vec<i16>, Vec<f32>) {
    let mut numbers = Vec::with_capacity(x.len());
    // The bits of numbers without a sign are in the numbers' order, and are compared several at once.
    let most = |row: &[f32]| row.iter().fold(1e-9f32.to_bits(), |most, x| most.max(x.abs().to_bits()));
    let factor = |row: &[f32]| f32::from_bits(most(row)) / STEPS;
    let factors: Vec<f32> = x.chunks_exact(columns).map(factor).collect();
    for (row, factor) in x.chunks_exact(columns).zip(&factors) {
        let times = 1.0 / factor;
        numbers.extend(row.iter().map(|x| (x * times + ROUND).to_bits() as i16));
    }
    (numbers, factors)
}

/// The sum of products with each of some rows. It cannot overflow ([`STEPS`]).
fn dots(x: &[i16], rows: &[i16]) -> [i32; AT_ONCE] {
    let mut sums = [0i32; AT_ONCE];
    for (sum, row) in sums.iter_mut().zip(rows.chunks_exact(x.len())) {
        *sum = x
            .iter()
            .zip(row)
            .fold(0i32, |sum, (x, w)| sum.wrapping_add(i32::from(*x).wrapping_mul(i32::from(*w))));
    }
    sums
}

/// The same, 16 products at once. Compilers do not find this way of their own accord, and it takes a fifth of the time.
#[cfg(target_arch = "x86_64")]
#[target_feature(enable = "avx2")]
#[inline]
fn dots_avx2(x: &[i16], rows: &[i16]) -> [i32; AT_ONCE] {
    use std::arch::x86_64::{
        __m256i, _mm256_add_epi32, _mm256_hadd_epi32, _mm256_madd_epi16, _mm256_setzero_si256,
    };
    #[expect(unsafe_code, reason = "16 numbers are 32 bytes, whatever they are called")]
    // SAFETY: both types are plain data of the same size.
    let all = |x: &[i16; 16]| -> __m256i { unsafe { std::mem::transmute(*x) } };
    let (x, rest) = x.as_chunks::<16>();
    debug_assert!(rest.is_empty(), "all widths are multiples of 16");
    let mut sums = [_mm256_setzero_si256(); AT_ONCE];
    let mut rows = rows.as_chunks::<16>().0.chunks_exact(x.len());
    let mut row = || rows.next().unwrap_or_default().iter();
    let (a, b, c, d) = (row(), row(), row(), row());
    for ((((x, a), b), c), d) in x.iter().zip(a).zip(b).zip(c).zip(d) {
        let x = all(x);
        sums[0] = _mm256_add_epi32(sums[0], _mm256_madd_epi16(x, all(a)));
        sums[1] = _mm256_add_epi32(sums[1], _mm256_madd_epi16(x, all(b)));
        sums[2] = _mm256_add_epi32(sums[2], _mm256_madd_epi16(x, all(c)));
        sums[3] = _mm256_add_epi32(sums[3], _mm256_madd_epi16(x, all(d)));
    }
    let halves = _mm256_hadd_epi32(_mm256_hadd_epi32(sums[0], sums[1]), _mm256_hadd_epi32(sums[2], sums[3]));
    #[expect(unsafe_code, reason = "32 bytes are 8 numbers, whatever they are called")]
    // SAFETY: both types are plain data of the same size.
    let [low, high] = unsafe { std::mem::transmute::<__m256i, [[i32; AT_ONCE]; 2]>(halves) };
    std::array::from_fn(|row| low[row] + high[row])
}

/// The sum of products.
#[inline]
pub fn dot(a: &[f32], b: &[f32]) -> f32 {
    let mut lanes = [0.0f32; LANES];
    for (a, b) in a.as_chunks::<LANES>().0.iter().zip(b.as_chunks::<LANES>().0) {
        for lane in 0..LANES {
            lanes[lane] += a[lane] * b[lane];
        }
    }
    total(lanes)
}

fn total(lanes: [f32; LANES]) -> f32 {
    let [a, b, c, d, e, f, g, h] = lanes;
    ((a + b) + (c + d)) + ((e + f) + (g + h))
}

impl Norm {
    /// Brings each row to the same mean and spread.
    pub fn apply(&self, x: &mut [f32]) {
        let width = self.scale.len();
        for row in x.chunks_exact_mut(width) {
            let sum = |of: &dyn Fn(f32) -> f32| {
                let mut lanes = [0.0f32; LANES];
                for chunk in row.as_chunks::<LANES>().0 {
                    for lane in 0..LANES {
                        lanes[lane] += of(chunk[lane]);
                    }
                }
                total(lanes) / width as f32
            };
            let mean = sum(&|x| x);
            let spread = 1.0 / (sum(&|x| (x - mean) * (x - mean)) + 1e-12).sqrt();
            for ((x, scale), shift) in row.iter_mut().zip(&self.scale).zip(&self.shift) {
                *x = (*x - mean) * spread * scale + shift;
            }
        }
    }
}

/// e to the power of x, to 7 digits: a power of two and a polynomial (Cephes, S. L. Moshier).
#[inline]
pub fn exp(x: f32) -> f32 {
    let x = x.clamp(-87.0, 88.0);
    let rounded = x * std::f32::consts::LOG2_E + ROUND;
    let whole = rounded - ROUND;
    let rest = x - whole * 0.693_359_4 + whole * 2.121_944_4e-4;
    let mut sum = 1.987_569_1e-4f32;
    for factor in [1.398_199_9e-3, 8.333_452e-3, 4.166_579_6e-2, 0.166_666_65, 0.5] {
        sum = sum * rest + factor;
    }
    let power = f32::from_bits(rounded.to_bits().wrapping_add(127) << 23);
    (sum * rest * rest + rest + 1.0) * power
}

/// 1 / (1 + e^-x)
#[inline]
pub fn sigmoid(x: f32) -> f32 {
    1.0 / (1.0 + exp(-x))
}

/// The network's bend: x times how likely a normal number is below it, nearly.
pub(crate) fn gelu(x: &mut [f32]) {
    for x in x {
        *x *= sigmoid(1.595_769 * (*x + 0.044_715 * *x * *x * *x));
    }
}

/// Makes shares of weights.
pub fn softmax(x: &mut [f32]) {
    let most = x.iter().copied().fold(f32::MIN, f32::max);
    x.iter_mut().for_each(|x| *x = exp(*x - most));
    let sum: f32 = x.iter().sum();
    x.iter_mut().for_each(|x| *x /= sum);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn powers_are_those_of_the_books() {
        for x in [-80.0f32, -3.3, -0.5, 0.0, 0.1, 1.0, 2.5, 20.0] {
            assert!((exp(x) / x.exp() - 1.0).abs() < 1e-6, "{x}: {} {}", exp(x), x.exp());
        }
    }

    #[test]
    fn products_of_whole_numbers_are_nearly_those_of_fractions() {
        let weights: Vec<u8> = (0..5 * 16).map(|i| ((i * 37 % 255) as i8) as u8).collect();
        let matrix =
            Matrix { columns: 16, weights: weights.leak(), factors: vec![0.01; 5], bias: vec![0.5; 5] };
        let x: Vec<f32> = (0..32).map(|i| (i as f32 * 0.7).sin()).collect();
        for (row, got) in matrix.of(&x).chunks(5).enumerate() {
            for (i, got) in got.iter().enumerate() {
                let exact: f32 = matrix.row(i).zip(&x[row * 16..]).map(|(w, x)| w * x).sum::<f32>() + 0.5;
                assert!((exact - got).abs() < 2e-3, "{exact} {got}");
            }
        }
    }
}
