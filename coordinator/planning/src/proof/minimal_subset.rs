//! Finds the few among many candidates that are needed.

/// A minimal subset of the `candidates` that is enough together with `given`. It requires that `given` is enough with
/// all candidates, and not enough alone. This is QuickXplain (Junker, AAAI 2004), which finds one among n with about
/// log n tests.
pub(super) fn minimal_subset(
    given: &[usize],
    candidates: &[usize],
    is_enough: &dyn Fn(&[usize]) -> bool,
) -> Vec<usize> {
    if candidates.len() <= 1 {
        return candidates.to_vec();
    }
    let (first, second) = candidates.split_at(candidates.len() / 2);
    let needed = |beside: &[usize], candidates: &[usize]| {
        let given = [given, beside].concat();
        if !beside.is_empty() && is_enough(&given) {
            return Vec::new();
        }
        minimal_subset(&given, candidates, is_enough)
    };
    let of_second = needed(first, second);
    [needed(&of_second, first), of_second].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exactly_the_needed_ones_are_found() {
        let all = Vec::from_iter(0..6);
        for bits in 1..1_u32 << all.len() {
            let needed = Vec::from_iter(all.iter().copied().filter(|it| bits >> it & 1 == 1));
            let is_enough = |lifted: &[usize]| needed.iter().all(|it| lifted.contains(it));
            assert_eq!(minimal_subset(&[], &all, &is_enough), needed);
        }
    }

    #[test]
    fn of_two_alternatives_one_is_named() {
        let is_enough = |lifted: &[usize]| lifted.contains(&1) || lifted.contains(&4);
        assert_eq!(minimal_subset(&[], &[0, 1, 2, 3, 4], &is_enough), [1]);
    }
}
