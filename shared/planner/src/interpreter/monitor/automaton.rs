//! The automaton of each PDDL 3 operator. Looking at the same state again changes nothing.

use lamma_pddl::ast::Comparison;
use lamma_pddl::{Constraint, Phase};

/// Whether a time is later than another by more than rounding.
pub(super) fn is_after(time: f64, other: f64) -> bool {
    Comparison::Greater.holds(time, other)
}

/// The times from which and before which a condition must hold.
fn window(constraint: &Constraint) -> Option<(f64, f64)> {
    match constraint {
        Constraint::HoldDuring(from, until, _) => Some((*from, *until)),
        Constraint::HoldAfter(from, _) => Some((*from, f64::INFINITY)),
        _ => None,
    }
}

/// The phase after a state at `time`, and whether that state breaks the constraint anew. `holds` tells the truth of the
/// first (0) or second (1) condition.
pub(super) fn next(
    constraint: &Constraint,
    phase: Phase,
    time: f64,
    holds: &mut dyn FnMut(usize) -> bool,
) -> (Phase, bool) {
    let broken = (Phase::Broken, phase != Phase::Broken);
    let phase = match (constraint, phase) {
        (_, Phase::Met) | (Constraint::AtEnd(_), _) | (Constraint::Within(..), Phase::Broken) => phase,
        (Constraint::Always(_), _) if holds(0) => Phase::Idle,
        (Constraint::Always(_), _) => return broken,
        (Constraint::Within(due, _), _) if is_after(time, *due) => return broken,
        (Constraint::Sometime(_) | Constraint::Within(..), _) if holds(0) => Phase::Met,
        (Constraint::Sometime(_), _) => Phase::Pending(None),
        (Constraint::Within(due, _), _) => Phase::Pending(Some(*due)),
        (Constraint::AtMostOnce(_), _) if holds(0) => return (Phase::Holding, phase == Phase::Ended),
        (Constraint::AtMostOnce(_), Phase::Idle) => Phase::Idle,
        (Constraint::AtMostOnce(_), _) => Phase::Ended,
        (Constraint::SometimeBefore(..), Phase::Idle) if holds(0) => return broken,
        (Constraint::SometimeBefore(..), _) if holds(1) => Phase::Met,
        (Constraint::SometimeBefore(..), _) if holds(0) => phase,
        (Constraint::SometimeBefore(..), _) => Phase::Idle,
        (Constraint::SometimeAfter(..) | Constraint::AlwaysWithin(..), _) if holds(1) => Phase::Idle,
        (Constraint::SometimeAfter(..), Phase::Idle) if holds(0) => Phase::Pending(None),
        (Constraint::AlwaysWithin(delay, ..), Phase::Idle) if holds(0) => Phase::Pending(Some(time + delay)),
        (Constraint::SometimeAfter(..) | Constraint::AlwaysWithin(..), _) => phase,
        (Constraint::HoldDuring(..) | Constraint::HoldAfter(..), _) => match window(constraint) {
            Some((from, until)) if is_after(until, from) && is_after(until, time) && !holds(0) => {
                if !is_after(from, time) {
                    return broken;
                }
                Phase::Unready
            }
            _ => Phase::Idle,
        },
    };
    (phase, false)
}

/// The time after which the constraint is broken if no state changes its phase.
pub(super) fn alarm(constraint: &Constraint, phase: Phase) -> Option<f64> {
    match phase {
        Phase::Pending(due) => due,
        Phase::Unready => window(constraint).map(|(from, _)| from),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Formula, parse_constraint};

    use super::*;

    /// The phase after states at the times 0, 1, … in which these letters hold, and the times of the breaches.
    fn run(text: &str, states: &[&str]) -> (Phase, Vec<usize>) {
        let Ok(Formula::Is(constraint)) = parse_constraint(text) else { panic!("{text}") };
        let (mut phase, mut breaches) = (Phase::Idle, Vec::new());
        for (time, state) in states.iter().enumerate() {
            let (after, breaks) =
                next(&constraint, phase, time as f64, &mut |at| state.contains(['a', 'b'][at]));
            phase = after;
            breaches.extend(breaks.then_some(time));
        }
        (phase, breaches)
    }

    #[test]
    fn an_invariant_is_broken_once_until_it_is_restored() {
        assert_eq!(run("(always (a))", &["a", "", "", "a", ""]), (Phase::Broken, vec![1, 4]));
    }

    #[test]
    fn before_is_strict_and_after_is_not() {
        assert_eq!(run("(sometime-before (a) (b))", &["", "ab"]).1, [1]);
        assert_eq!(run("(sometime-before (a) (b))", &["b", "a"]), (Phase::Met, vec![]));
        assert_eq!(run("(sometime-after (a) (b))", &["ab"]).0, Phase::Idle);
        assert_eq!(run("(sometime-after (a) (b))", &["ab", "a"]).0, Phase::Pending(None));
    }

    #[test]
    fn the_earliest_trigger_sets_the_deadline() {
        assert_eq!(run("(always-within 5 (a) (b))", &["", "a", "a"]).0, Phase::Pending(Some(6.0)));
    }

    #[test]
    fn a_window_includes_its_start_and_not_its_end() {
        assert_eq!(run("(hold-during 1 3 (a))", &["", "a", "a", ""]), (Phase::Idle, vec![]));
        assert_eq!(run("(hold-during 1 3 (a))", &["a", "", "a", "a"]).1, [1]);
        assert_eq!(run("(hold-after 2 (a))", &["a", ""]).0, Phase::Unready);
    }
}
