//! Random numbers that are the same everywhere: SplitMix64 (Steele, Lea & Flood, "Fast splittable pseudorandom
//! number generators", OOPSLA 2014), with a seed made of a number and words.

use std::hash::Hasher;

use fnv::FnvHasher;
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

/// A stream of numbers.
#[derive(Clone, Debug)]
pub struct Seed(SplitMix64);

impl From<u64> for Seed {
    fn from(state: u64) -> Self {
        Seed(SplitMix64::seed_from_u64(state))
    }
}

impl Seed {
    /// A stream of its own for each number and list of words.
    pub fn new(seed: u64, words: &[&str]) -> Self {
        let mut hasher = FnvHasher::with_key(FnvHasher::default().finish() ^ seed);
        for word in words {
            hasher.write(word.as_bytes());
            // A separator keeps ("ab", "c") and ("a", "bc") apart.
            hasher.write_u8(0xff);
        }
        hasher.finish().into()
    }

    /// The next number.
    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// A number below `limit`, or 0 if there is none.
    pub fn below(&mut self, limit: usize) -> usize {
        // The remainder's bias is below 2^-50 for the sizes of a household.
        usize::try_from(self.next_u64() % (limit.max(1) as u64)).unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_seed_keeps_its_stream() {
        assert_eq!(Seed::new(7, &["ab", "c"]).next_u64(), Seed::from(0x32af_f7d7_3716_772c).next_u64());
    }
}
