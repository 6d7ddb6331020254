//! Estimates how likely a reading by the network is wrong. The network's own confidence misses most of its mistakes.

// A logistic regression. `training/risk.py` prints the bias, the weights and the threshold.
const BIAS: f64 = -3.25;
const WEIGHTS: [f64; 4] = [0.73, 1.85, 0.87, 0.57];

/// From this probability of being wrong, a reading has to be confirmed.
const DOUBTFUL: f64 = 0.18;

/// Keeps the logarithm finite where the network is certain.
const LEAST_SURPRISE: f64 = 0.01;

/// The signs that the built-in model's network has misread an instruction.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Risk {
    /// The negative logarithm of the probability that the network gives its reading.
    pub(crate) surprise: f32,
    /// An object of the room is named, and the reading has no use for it.
    pub(crate) has_unused_name: bool,
    /// The instruction names none of the goals.
    pub(crate) is_inferred: bool,
    pub(crate) words: u32,
}

impl Risk {
    /// The inputs of the regression, in the order of its weights.
    pub fn features(&self) -> [f64; 4] {
        [
            (f64::from(self.surprise) + LEAST_SURPRISE).ln(),
            f64::from(self.has_unused_name),
            f64::from(self.is_inferred),
            f64::from(self.words).ln(),
        ]
    }

    /// Whether the user should confirm the reading.
    pub fn is_doubtful(&self) -> bool {
        let mut score = BIAS;
        for (weight, feature) in WEIGHTS.iter().zip(self.features()) {
            score += weight * feature;
        }
        1.0 / (1.0 + (-score).exp()) >= DOUBTFUL
    }
}
