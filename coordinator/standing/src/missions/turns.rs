//! The counts that a series (a recurring mission) keeps of its turns. `Missions::end` adds each turn that ends.

use lamma_protocol::Tick;
use serde::{Deserialize, Serialize};

use super::leftovers::Setback;
use crate::api::{MissionStatus, State};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Turns {
    /// The number in the id of the last turn; 0 before the first. The journal has it beside these keys.
    #[serde(skip)]
    pub last: u64,
    pub ended: u64,
    /// How many turns were done without a step.
    pub without_steps: u64,
    /// When the last turn without a step has ended.
    pub idle_at: Option<Tick>,
    /// What became of the last turn that was not done.
    pub last_failure: Option<String>,
    /// It goes on until it is cancelled, although it has no period: a patrol.
    pub is_endless: bool,
    /// Of a patrol whose last turn has failed: when the next begins.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub setback: Option<Setback>,
}

impl Turns {
    pub(crate) fn is_default(&self) -> bool {
        *self == Turns { last: self.last, ..Turns::default() }
    }

    /// Adds a turn that has ended to these figures, and to the status of its series.
    pub fn count(&mut self, series: &mut MissionStatus, turn: &MissionStatus, now: Tick) {
        self.ended += 1;
        series.steps = series.steps.zip(turn.steps).map(|(before, own)| before + own);
        for robot in &turn.robots {
            if !series.robots.contains(robot) {
                series.robots.push(robot.clone());
            }
        }
        let earlier = self.setback.take();
        if turn.state != State::Done {
            let (id, why) = (&turn.submission.id, turn.reason.as_deref().unwrap_or_default());
            if self.is_endless && turn.state == State::Failed {
                self.setback = Some(Setback::after(earlier.as_ref(), format!("{id} has failed: {why}"), now));
            } else {
                self.last_failure = Some(format!("{id} is {}: {why}", turn.state));
            }
            return;
        }
        series.turns = series.turns.map(|done| done + 1);
        if turn.steps == Some(0) {
            self.without_steps += 1;
            self.idle_at = Some(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Objective, Submission};
    use crate::missions::Mission;

    #[test]
    fn only_turns_that_are_done_count_as_such() {
        let new =
            |id: &str| Mission::new(0, Submission::new(id, Objective::Goal("(a)".into())), Tick(0)).status;
        let (mut turns, mut series) = (Turns::default(), MissionStatus { turns: Some(0), ..new("s") });
        for (id, state, steps) in
            [("s/1", State::Done, 4), ("s/2", State::Cancelled, 1), ("s/3", State::Done, 0)]
        {
            let turn = MissionStatus { state, steps: Some(steps), robots: vec!["r1".into()], ..new(id) };
            turns.count(&mut series, &turn, Tick(7));
        }
        assert_eq!((series.turns, series.steps, series.robots.len()), (Some(2), Some(5), 1));
        assert_eq!((turns.ended, turns.without_steps, turns.idle_at), (3, 1, Some(Tick(7))));
        assert!(turns.last_failure.unwrap().starts_with("s/2 is cancelled"));
    }
}
