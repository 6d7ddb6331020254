//! The points at which a sentence can be read in two ways, and the search over them.

use std::collections::VecDeque;

/// One way through the points: a bit for each at which the less likely reading is taken.
#[derive(Default)]
pub struct Choices {
    unlikely: u64,
    met: u32,
}

impl Choices {
    /// Whether the less likely reading is taken at this point.
    pub fn next(&mut self) -> bool {
        self.met += 1;
        self.unlikely.checked_shr(self.met - 1).is_some_and(|bits| bits & 1 == 1)
    }
}

/// The first of up to `most` attempts that succeeds, those with the fewest unlikely choices first (limited discrepancy
/// search). If none does, the failure of the likeliest.
pub fn search<T>(
    most: usize,
    mut attempt: impl FnMut(&mut Choices) -> T,
    succeeds: impl Fn(&T) -> bool,
) -> T {
    let mut choices = Choices::default();
    let likeliest = attempt(&mut choices);
    let mut open = VecDeque::new();
    for _ in (1..most).take_while(|_| !succeeds(&likeliest)) {
        let later = u64::BITS - choices.unlikely.leading_zeros()..choices.met.min(u64::BITS);
        open.extend(later.map(|at| choices.unlikely | 1 << at));
        let Some(unlikely) = open.pop_front() else { break };
        choices = Choices { unlikely, met: 0 };
        let other = attempt(&mut choices);
        if succeeds(&other) {
            return other;
        }
    }
    likeliest
}
