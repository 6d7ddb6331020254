//! The shipped network. The household's reader and the proposer for other worlds share its lower layers.

use std::sync::OnceLock;

use lamma_network::weights::Weights;

static LEARNED: &[u8] = include_bytes!("../reader.bin");

/// Read once, however many readers there are.
pub(crate) fn encoder() -> Result<&'static Weights, String> {
    static WEIGHTS: OnceLock<Result<Weights, String>> = OnceLock::new();
    WEIGHTS.get_or_init(|| Weights::read(LEARNED)).as_ref().map_err(String::clone)
}
