//! Takes a robot's progress as the receipt for a long plan. Repeating such a plan while the robot works it off would cost
//! the square of its length. A robot that has lost its plan stands still, and then gets it again.

use std::collections::BTreeMap;

use lamma_protocol::{AgentId, StepIndex};

/// A shorter plan costs little, so it is always repeated.
const LONG_PLAN: usize = 32;

/// Each robot's progress when its plan was last due to be repeated.
#[derive(Debug, Default)]
pub struct Receipts(BTreeMap<AgentId, StepIndex>);

impl Receipts {
    /// Whether a plan of so many `steps`, whose repetition is due, has to be sent.
    pub fn needs_repetition(&mut self, agent: AgentId, steps: usize, done: StepIndex) -> bool {
        steps < LONG_PLAN || done <= self.0.insert(agent, done).unwrap_or(StepIndex(0))
    }
}

#[test]
fn a_long_plan_is_repeated_only_to_a_robot_that_stands_still() {
    let repetitions = |steps| {
        let mut receipts = Receipts::default();
        [0, 3, 9, 9, 0].map(|done| receipts.needs_repetition(AgentId(1), steps, StepIndex(done)))
    };
    assert_eq!(repetitions(LONG_PLAN), [true, false, false, true, true]);
    assert_eq!(repetitions(LONG_PLAN - 1), [true; 5]);
}
