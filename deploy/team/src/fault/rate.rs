//! The fault `fail WHO at rate R`, and the Poisson process that it shares with the arrivals of goals.

use std::fmt;

use lamma_domains::seed::Seed;

use super::robots::Robots;
use super::target::Target;

/// Steps fail for as long as the run lasts.
#[derive(Clone, Debug, PartialEq)]
pub struct FailureRate {
    /// Whose steps.
    pub target: Target,
    /// The mean number of each such robot's failures in a unit of logical time.
    pub rate: f64,
}

impl FailureRate {
    /// The robots whose steps fail.
    pub fn robots<'a>(&self, team: &Robots<'a>, seed: u64) -> Vec<&'a str> {
        self.target.robots(team, Seed::new(seed, &["fail"]))
    }
}

impl fmt::Display for FailureRate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.target {
            Target::Share(1.0) => write!(f, "fail each at rate {}", self.rate),
            target => write!(f, "fail {target} at rate {}", self.rate),
        }
    }
}

/// Between 0 and 1, and neither of them.
pub(crate) fn uniform(random: &mut Seed) -> f64 {
    ((random.next_u64() >> 12) as f64 + 0.5) / (1u64 << 52) as f64
}

/// Events at independent times. They depend only on the rate and the seed.
pub(crate) struct PoissonProcess {
    /// The time of the next event. At the rate 0 it is infinite.
    next: f64,
    rate: f64,
    random: Seed,
}

impl PoissonProcess {
    pub fn new(rate: f64, random: Seed) -> Self {
        let mut process = PoissonProcess { next: 0.0, rate: rate.abs(), random };
        process.draw();
        process
    }

    /// Gives the next event's time, and draws the one after it.
    pub fn draw(&mut self) -> f64 {
        let time = self.next;
        self.next -= uniform(&mut self.random).ln() / self.rate;
        time
    }
}

impl Iterator for PoissonProcess {
    type Item = f64;

    fn next(&mut self) -> Option<f64> {
        Some(self.draw()).filter(|time| time.is_finite())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_come_at_the_rate() {
        let units_with_events = |rate: f64| {
            let times = PoissonProcess::new(rate, Seed::from(1)).take_while(|time| *time < 10_000.0);
            std::collections::BTreeSet::from_iter(times.map(|time| time as u32)).len()
        };
        // 10,000 (1 - exp(-0.5)) is 3,935, with a standard deviation of 49.
        assert!((3_780..4_090).contains(&units_with_events(0.5)));
        assert_eq!(units_with_events(0.0), 0);
    }
}
