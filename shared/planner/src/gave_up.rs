//! Why work on a task stopped early.

/// Why a search stopped early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GaveUp {
    /// The limit of expansions.
    Expansions,
    /// The limit of time.
    Time,
    /// The limit of memory.
    Memory,
    /// The caller cancelled.
    Cancelled,
}

impl std::fmt::Display for GaveUp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            GaveUp::Expansions => "the limit on expanded states was reached",
            GaveUp::Time => "the time limit was reached",
            GaveUp::Memory => "the memory limit was reached",
            GaveUp::Cancelled => "the search was cancelled",
        })
    }
}
