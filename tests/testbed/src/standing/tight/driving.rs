//! Judges how the tugs of a tight site drive and charge, from the steps in the event log.
//!
//! A *trip* is a tug's moves between two of its other steps, or until the team has served its missions.

use std::collections::BTreeMap;

use lamma_protocol::record::Applied;

use crate::standing::invariants::{Invariant, Violation};

/// A trip that visits a place so often *wanders*.
const WANDERING_VISITS: usize = 4;
/// While the team does no work, a tug may enter one place so often. That covers letting every other tug out of a dead end.
const MOST_VISITS: usize = 10;
/// No battery needs half as many increments.
const MOST_REFILLS: usize = 14;

type Visits = BTreeMap<String, usize>;

#[derive(Default)]
pub(super) struct Driving {
    pub steps: usize,
    pub moves: usize,
    pub trips: usize,
    pub wandering_trips: usize,
    /// By tug: the places of its present trip.
    on_trip: BTreeMap<String, Visits>,
    /// By tug: the places that it has entered since the team last got on.
    without_progress: BTreeMap<String, Visits>,
    /// By tug: its recharges since its last move.
    refills: BTreeMap<String, usize>,
}

impl Driving {
    /// Takes note of a step. A recharge is progress only at night: by day, a tug may circle from recharge to recharge.
    pub(crate) fn follow(&mut self, step: &Applied, is_night: bool) -> Result<(), Violation> {
        self.steps += 1;
        let tug = &step.robot;
        match (step.action.as_str(), &step.args[..]) {
            ("drive", [.., from, to]) => return self.follow_move(tug, from, to),
            ("hitch" | "unhitch" | "wash", _) => self.without_progress.clear(),
            ("recharge", _) if is_night => {
                self.without_progress.clear();
                self.refills.clear();
            }
            ("recharge", _) => {
                let count = self.refills.entry(tug.clone()).or_default();
                *count += 1;
                if *count > MOST_REFILLS {
                    return Err((Invariant::GetsCloser, format!("{tug} recharges {count} times in a row")));
                }
            }
            _ => {}
        }
        self.end_trip(tug);
        Ok(())
    }

    fn follow_move(&mut self, tug: &str, from: &str, to: &str) -> Result<(), Violation> {
        self.moves += 1;
        self.refills.remove(tug);
        let trip = self.on_trip.entry(tug.into()).or_insert_with(|| [(from.into(), 1)].into());
        *trip.entry(to.into()).or_default() += 1;
        let visits = self.without_progress.entry(tug.into()).or_default().entry(to.into()).or_default();
        *visits += 1;
        if *visits > MOST_VISITS {
            let how = format!("{tug} has entered {to} {visits} times while the team has done no work");
            return Err((Invariant::GetsCloser, how));
        }
        Ok(())
    }

    fn end_trip(&mut self, tug: &str) {
        if let Some(visits) = self.on_trip.remove(tug) {
            self.trips += 1;
            self.wandering_trips += usize::from(visits.values().any(|count| *count >= WANDERING_VISITS));
        }
    }

    /// The team has served its missions.
    pub(crate) fn end_trips(&mut self) {
        for tug in Vec::from_iter(self.on_trip.keys().cloned()) {
            self.end_trip(&tug);
        }
        self.without_progress.clear();
        self.refills.clear();
    }
}

#[test]
fn a_tug_that_shuttles_wanders_first_and_then_breaks_the_invariant() {
    let mut driving = Driving::default();
    let mut shuttle = |moves: usize| {
        let ways = [["a", "b"], ["b", "a"]].into_iter().cycle().take(moves);
        let verdicts = Vec::from_iter(ways.map(|[from, to]| driving.follow_move("tug0", from, to)));
        driving.end_trips();
        (driving.wandering_trips, verdicts.iter().all(Result::is_ok))
    };
    assert_eq!([5, 6, 21].map(&mut shuttle), [(0, true), (1, true), (2, false)]);
}
