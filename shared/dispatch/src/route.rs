//! A route: the moves and work that are planned for one robot and not committed yet, with their times. A *visit* is work at a
//! place.

use crate::job::Visit;
use crate::roadmap::{Link, Time};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Action {
    Move(Link),
    Work(Visit),
}

impl Action {
    /// How long it takes at the usual pace.
    pub(crate) fn duration(&self) -> Time {
        match self {
            Action::Move(link) => link.duration,
            Action::Work(visit) => visit.stop.duration,
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub action: Action,
    pub start: Time,
    pub end: Time,
    /// How long the robot turns on the spot before the start.
    pub turning: Time,
}

impl Step {
    pub fn new(action: Action, start: Time, end: Time) -> Step {
        Step { action, start, end, turning: 0.0 }
    }

    /// When its robot has to begin to turn.
    pub(crate) fn begin(&self) -> Time {
        self.start - self.turning
    }

    pub(crate) fn link(&self) -> Option<&Link> {
        match &self.action {
            Action::Move(link) => Some(link),
            Action::Work(_) => None,
        }
    }

    pub(crate) fn visit(&self) -> Option<&Visit> {
        match &self.action {
            Action::Move(_) => None,
            Action::Work(visit) => Some(visit),
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Route {
    pub steps: Vec<Step>,
}

impl Route {
    pub(crate) fn moves(&self) -> impl DoubleEndedIterator<Item = &Link> {
        self.steps.iter().filter_map(Step::link)
    }

    pub(crate) fn visits(&self) -> impl Iterator<Item = &Visit> {
        self.steps.iter().filter_map(Step::visit)
    }

    /// When the work of each visit ends.
    pub(crate) fn work_ends(&self) -> impl Iterator<Item = Time> {
        self.steps.iter().filter(|step| step.visit().is_some()).map(|step| step.end)
    }

    pub(crate) fn replace_first_visit(&mut self, visit: Visit) {
        if let Some(step) = self.steps.iter_mut().find(|step| step.visit().is_some()) {
            step.action = Action::Work(visit);
        }
    }

    /// Keeps its visits as far as they agree with the start of `goals`, and drops the later ones. The moves stay, since other
    /// routes rely on them.
    pub(crate) fn keep_visits(&mut self, goals: &[Visit]) {
        let mut kept = self.visits().zip(goals).take_while(|(own, goal)| own == goal).count();
        self.steps.retain(|step| {
            let is_kept = step.visit().is_none() || kept > 0;
            kept -= usize::from(is_kept && step.visit().is_some());
            is_kept
        });
    }
}
