//! The slack that a step needs before its deadline if durations vary.

/// How many standard deviations a margin covers. Durations have a long tail, and a team has many deadlines.
const DEVIATIONS: f64 = 3.5;

/// The margin before a deadline that is so far ahead. Steps of about the duration `step` fill the time until the margin,
/// and each varies by itself with the standard deviation `spread`, as a share of its duration.
pub fn margin(spread: f64, step: f64, ahead: f64) -> f64 {
    let (share, ahead) = (DEVIATIONS * spread, ahead.max(0.0));
    // The solution of margin² = share² × step × (ahead − margin).
    let scale = share * share * step;
    let of_many_steps = ((scale * scale + 4.0 * scale * ahead).sqrt() - scale) / 2.0;
    of_many_steps.min(ahead * share / (1.0 + share))
}

/// The duration of the step in which a random moment of these steps lies.
pub fn typical_step(durations: impl Iterator<Item = f64>) -> f64 {
    let (squares, sum) = durations.fold((0.0, 0.0), |(squares, sum), it| (squares + it * it, sum + it));
    if sum > 0.0 { squares / sum } else { 0.0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_margin_grows_with_the_root_of_the_work_before_it() {
        assert_eq!(margin(0.0, 10.0, 1000.0), 0.0);
        let slack = margin(0.2, 10.0, 1000.0);
        assert!((slack - DEVIATIONS * 0.2 * (10.0 * (1000.0 - slack)).sqrt()).abs() < 1e-9);
    }

    #[test]
    fn a_near_deadline_needs_only_the_margin_of_one_step() {
        let slack = margin(0.2, 1000.0, 17.0);
        assert!((slack - DEVIATIONS * 0.2 * (17.0 - slack)).abs() < 1e-9);
    }
}
