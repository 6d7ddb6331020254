//! Effects that are tried on the world state and taken back, at a cost that does not grow with the state.

use lamma_pddl::durative::Moment;
use lamma_planner::UndoLog;
use lamma_planner::interpreter::{Change, GroundAction, Outcome, Violation, WorldState};
use lamma_planner::timed::{Target, TimedAction, TimedInterpreter};
use lamma_protocol::Stage;

use crate::open_step::OpenStep;

/// A state, with the former values of what has changed in it.
pub(crate) struct Trial {
    state: WorldState,
    undo: UndoLog,
}

impl Trial {
    pub fn new(state: WorldState) -> Trial {
        Trial { state, undo: UndoLog::default() }
    }

    pub fn state(&self) -> &WorldState {
        &self.state
    }

    /// Checks the conditions of an action's start, and applies its effects.
    pub fn start(
        &mut self,
        timed: &TimedInterpreter,
        action: &TimedAction,
        duration: f64,
    ) -> Result<Change, Violation> {
        self.note_numbers(timed, action, Moment::Start);
        let change = timed.apply(&mut self.state, action, Moment::Start, duration)?;
        self.undo.note_facts(&change);
        Ok(change)
    }

    /// Applies the effects of a start or end, whatever its conditions say.
    pub(crate) fn force(&mut self, timed: &TimedInterpreter, open: &OpenStep, at: Moment) -> Change {
        self.note_numbers(timed, &open.action, at);
        let change = timed.force(&mut self.state, &open.action, at, open.duration()).unwrap_or_default();
        self.undo.note_facts(&change);
        change
    }

    /// Applies what is left of an open step.
    pub(crate) fn finish(&mut self, timed: &TimedInterpreter, open: &OpenStep) {
        if open.action.is_durative() && open.begun.stage != Stage::Running {
            self.force(timed, open, Moment::Start);
        }
        if open.action.is_continuous() {
            self.note_numbers(timed, &open.action, Moment::End);
            let left = (open.begun.end - open.begun.reached).units();
            // A step whose invariant fails on the way has no continuous effects.
            let _ = timed.advance(&mut self.state, &[(&open.action, open.duration())], left);
        }
        self.force(timed, open, open.last_moment());
    }

    /// The state as it was.
    pub(crate) fn revert(mut self) -> WorldState {
        self.undo.revert(&mut self.state);
        self.state
    }

    fn note_numbers(&mut self, timed: &TimedInterpreter, action: &TimedAction, at: Moment) {
        if !action.is_continuous() && !action.half(at).is_some_and(assigns) {
            return;
        }
        for (target, how) in timed.footprint(&self.state, action, at) {
            if let (Target::Number(term), true) = (target, how.writes()) {
                self.undo.note_number(&self.state, term);
            }
        }
    }
}

/// Whether an action may change a number.
pub(crate) fn assigns(action: &GroundAction) -> bool {
    action.effects.iter().any(|effect| matches!(effect.outcome, Outcome::Assign(..)))
}

/// Makes a change that was tried in this state.
pub(crate) fn apply(state: &mut WorldState, change: &Change) {
    for fact in &change.deleted {
        state.facts.remove(fact);
    }
    state.facts.extend(change.added.iter().cloned());
    state.values.extend(change.values.iter().cloned());
}
