//! Follows a run against the deadlines and invariants of its instruction.

use std::collections::BTreeMap;

use lamma_coordinator::Understanding;
use lamma_pddl::ast::Condition;
use lamma_pddl::internal::Constraint;
use lamma_planner::interpreter::InterpretError;
use lamma_planner::{GroundCondition, Interpreter, WorldState};
use lamma_protocol::record::Applied;

/// As in the coordinator: the thousandths between dependent steps make no run late.
pub const TOLERANCE: f64 = 0.05;

/// A goal that has not held yet, and the logical time by which it must.
#[derive(Clone)]
pub struct Deadline {
    pub time: f64,
    pub goal: Condition,
}

struct Invariant {
    text: String,
    condition: GroundCondition,
    held: bool,
}

/// See the module.
pub struct Watch {
    open: Vec<(Deadline, GroundCondition)>,
    invariants: Vec<Invariant>,
    /// When each robot's last step has ended.
    pub clocks: BTreeMap<String, f64>,
}

impl Watch {
    /// In the first state.
    pub fn new(
        mission: &Understanding,
        interpreter: &Interpreter,
        state: &WorldState,
    ) -> Result<Self, InterpretError> {
        let mut watch = Watch { open: Vec::new(), invariants: Vec::new(), clocks: BTreeMap::new() };
        for constraint in mission.constraints() {
            match &constraint {
                Constraint::Within(time, goal) => {
                    watch.open.push((
                        Deadline { time: *time, goal: goal.clone() },
                        interpreter.ground_condition(goal)?,
                    ));
                }
                Constraint::Always(condition) => {
                    let condition = interpreter.ground_condition(condition)?;
                    let held = interpreter.holds(state, &condition);
                    watch.invariants.push(Invariant { text: constraint.in_words(), condition, held });
                }
                _ => {}
            }
        }
        watch.open.retain(|(_, goal)| !interpreter.holds(state, goal));
        Ok(watch)
    }

    /// The next state, and the step that led to it if one did. Only a step can break an invariant.
    pub fn observe(
        &mut self,
        interpreter: &Interpreter,
        state: &WorldState,
        step: Option<&Applied>,
    ) -> Result<(), String> {
        self.clocks.extend(step.map(|step| (step.robot.clone(), step.end)));
        let now = step.map_or_else(|| self.clocks.values().copied().fold(0.0, f64::max), |step| step.end);
        self.open
            .retain(|(deadline, goal)| now > deadline.time + TOLERANCE || !interpreter.holds(state, goal));
        for invariant in &mut self.invariants {
            let held = std::mem::replace(&mut invariant.held, interpreter.holds(state, &invariant.condition));
            if let Some(Applied { robot, action, .. }) = step.filter(|_| held && !invariant.held) {
                return Err(format!("PROHIBITED: {robot} {action} was applied though {}", invariant.text));
            }
        }
        Ok(())
    }

    /// The deadlines that have not been met so far.
    pub fn open(&self) -> Vec<Deadline> {
        self.open.iter().map(|(deadline, _)| deadline.clone()).collect()
    }
}
