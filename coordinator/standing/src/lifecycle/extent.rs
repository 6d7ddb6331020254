//! The words "again", "three times" and "wait there", as the options `again`, `times` and `stay_ms` of a submission.
//!
//! An `Extent` is what an instruction's own words say about how often its mission is done and how long its robots stay.
//! The dialogue merges it with the options that the client gave.

use lamma_lm::{Extent, Stay as SpokenStay, Times};

use crate::api::{Stay, Submission};

/// The `spoken` extent as it applies: where the submission has an option of its own, that option wins. If the
/// submission is a turn of a series (`is_turn`), an endless patrol is done once, since the series repeats it.
pub(crate) fn in_force(spoken: Extent, submission: &Submission, is_turn: bool) -> Extent {
    let times = spoken.times.and_then(|times| match submission.times {
        Some(count) => Some(Times::Count(count.try_into().unwrap_or(u32::MAX))),
        None if is_turn && times == Times::Endless => None,
        None => Some(times),
    });
    let stay = spoken.stay.map(|stay| match submission.stay_ms {
        Some(Stay::For(ms)) => SpokenStay::Seconds(ms as f64 / 1e3),
        Some(Stay::Forever) => SpokenStay::Forever,
        None => stay,
    });
    Extent { times, stay, ..spoken }
}

/// The submission with its missing options filled in from `extent`. No option expresses an endless series.
pub(crate) fn extended(submission: Submission, extent: Extent) -> Submission {
    let times = extent.times.and_then(|times| match times {
        Times::Count(count) => Some(count.into()),
        Times::Endless => None,
    });
    let stay_ms = extent.stay.map(|stay| match stay {
        SpokenStay::Seconds(seconds) => Stay::For((seconds * 1e3).round() as u64),
        SpokenStay::Forever => Stay::Forever,
    });
    Submission {
        again: submission.again || extent.again,
        times: submission.times.or(times),
        stay_ms: submission.stay_ms.or(stay_ms),
        ..submission
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Objective;

    fn plain() -> Submission {
        Submission::new("m", Objective::Instruction("patrol".into()))
    }

    #[test]
    fn words_fill_in_the_options() {
        let spoken =
            Extent { again: true, times: Some(Times::Count(3)), stay: Some(SpokenStay::Seconds(1.5)) };
        let Submission { again, times, stay_ms, .. } = extended(plain(), in_force(spoken, &plain(), false));
        assert_eq!((again, times, stay_ms), (true, Some(3), Some(Stay::For(1_500))));
    }

    #[test]
    fn a_count_or_a_period_ends_a_patrol() {
        let patrol = Extent { times: Some(Times::Endless), ..Extent::default() };
        let counted = in_force(patrol, &Submission { times: Some(2), ..plain() }, false);
        let read_back = "Visit a. Do all of it over and over until cancelled.";
        assert_eq!(patrol.restate(read_back, &counted), "Visit a. Do all of it 2 times.");
        assert_eq!(patrol.restate(read_back, &in_force(patrol, &plain(), true)), "Visit a.");
        assert_eq!(in_force(patrol, &plain(), false), patrol);
    }
}
