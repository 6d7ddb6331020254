//! Properties draw the same cases in every run. `PROPTEST_RNG_SEED` asks for others.

use proptest::test_runner::{Config, RngSeed};

pub fn seeded(cases: u32) -> Config {
    let default = Config::default();
    let is_chosen = std::env::var_os("PROPTEST_RNG_SEED").is_some();
    let rng_seed = if is_chosen { default.rng_seed } else { RngSeed::Fixed(20_251) };
    Config { cases, rng_seed, failure_persistence: None, ..default }
}
