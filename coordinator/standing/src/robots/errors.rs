//! The executors' own words about the steps that have failed, for reasons and for `status`. They are not journalled.

use std::collections::{BTreeMap, VecDeque};

use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::AgentId;
use lamma_protocol::message::Act;
use lamma_rolling::FailingStep;

/// The errors of so many different steps are kept. A step that keeps failing is always among the latest.
const MOST_STEPS: usize = 256;
/// An error is cut to this length.
const MAX_CHARS: usize = 200;

#[derive(Debug, Default)]
pub(crate) struct Errors {
    /// The latest last.
    by_step: VecDeque<(FailingStep, String)>,
    by_robot: BTreeMap<AgentId, (Act, String)>,
}

impl Errors {
    pub fn failed(&mut self, agent: AgentId, act: &Act, reason: &str) {
        // The arbiter has put its own words in front.
        let error =
            String::from_iter(reason.split_once(": ").map_or(reason, |(_, own)| own).chars().take(MAX_CHARS));
        let step = FailingStep::by_anyone(&ground_act(act));
        self.by_step.retain(|(other, _)| *other != step);
        self.by_step.push_back((step, error.clone()));
        self.by_step.drain(..self.by_step.len().saturating_sub(MOST_STEPS));
        self.by_robot.insert(agent, (act.clone(), error));
    }

    /// A robot's error is forgotten once the same action has worked for it.
    pub(crate) fn succeeded(&mut self, agent: AgentId, act: &Act) {
        if self.by_robot.get(&agent).is_some_and(|(failed, _)| failed.action == act.action) {
            self.by_robot.remove(&agent);
        }
    }

    /// The last error of a step, by whichever robot.
    pub(crate) fn of_step(&self, step: &FailingStep) -> Option<&str> {
        let is_it = |own: &FailingStep| (&own.action, &own.args) == (&step.action, &step.args);
        self.by_step.iter().find(|(own, _)| is_it(own)).map(|(_, error)| error.as_str())
    }

    /// Says that a step keeps failing, with its last error.
    pub(crate) fn words_for(&self, failing: &FailingStep) -> String {
        let step = Act::new(&failing.action, failing.actor.iter().chain(&failing.args));
        match self.of_step(failing) {
            Some(error) => format!("{step} keeps failing (\"{error}\")"),
            None => format!("{step} keeps failing"),
        }
    }

    pub(crate) fn of_robot(&self, agent: AgentId) -> Option<&(Act, String)> {
        self.by_robot.get(&agent)
    }
}

#[test]
fn a_steps_error_outlasts_that_of_its_robot() {
    let (mut errors, robot, open) = (Errors::default(), AgentId(0), Act::new("open", ["r1", "gate"]));
    errors.failed(robot, &open, "the action failed: motor: E17");
    errors.succeeded(robot, &Act::new("drive", ["r1"]));
    assert_eq!(errors.of_robot(robot).unwrap().1, "motor: E17");
    errors.succeeded(robot, &Act::new("open", ["r1", "hatch"]));
    assert_eq!(
        (errors.of_robot(robot), errors.of_step(&FailingStep::by_anyone(&ground_act(&open)))),
        (None, Some("motor: E17"))
    );
}
