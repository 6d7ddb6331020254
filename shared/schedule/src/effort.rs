//! The limits of a search.

/// What a search may spend.
#[derive(Clone, Copy)]
pub struct Effort<'a> {
    /// A multiple of the default work, which grows with the problem up to about a second.
    pub factor: f64,
    /// The seed of the random numbers.
    pub seed: u64,
    /// When this holds, the search returns the best schedule so far.
    pub stop: &'a (dyn Fn() -> bool + Sync),
}
