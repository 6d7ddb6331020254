//! The rules by which the journals and snapshots of earlier releases are replayed.

use lamma_pddl::{Name, stored};
use lamma_planner::Monitor;
use lamma_planner::interpreter::Change;
use lamma_protocol::message::OperatorInput;
use lamma_world::removes_robot;

use super::Arbiter;
use super::inputs::Outside;
use super::journal::Entry;

impl Arbiter {
    /// Replays a record. If an earlier release has granted a step that robots may no longer take, the robot
    /// gets that skill for this record alone.
    pub(super) fn apply_as_recorded(&mut self, entry: &Entry) {
        if let Entry::Judged { agent, request, withheld: false, .. } | Entry::Queued { agent, request, .. } =
            entry
            && !self.has_skill(*agent, &request.act.action)
            && self.is_former_skill(&request.act.action)
        {
            let action = Name::new(&request.act.action);
            self.agents[agent.index()].skills.insert(action.clone());
            self.apply(entry);
            self.agents[agent.index()].skills.remove(&action);
        } else {
            self.apply(entry);
        }
    }

    /// Whether an action takes its robot off the map and is not the world's `on_lost`. Up to release
    /// aeeae38f, robots had such actions as skills.
    pub(super) fn is_former_skill(&self, action: &str) -> bool {
        let actions = &self.domain.actions;
        self.on_lost.as_ref().is_none_or(|on_lost| *on_lost != action)
            && actions.iter().any(|it| it.name == action && removes_robot(it, actions))
    }

    /// When a robot discovers a hidden fact, logical time pauses until the coordinator has decided whether to replan.
    /// An earlier release gave that pause a version but no record, so in its journals the next record is one ahead.
    pub(super) fn count_unrecorded_pause(&mut self, next: &Entry) {
        self.version.0 += 1;
        if let Entry::Outside { input: Outside::Intervention { what: OperatorInput::GoOn(_), .. }, .. } = next
        {
            self.paces.has_discovery = false;
        }
    }

    /// Converts the indices of timed literals in a snapshot of release adcfa98, which counted the literals
    /// that it had added for constraints too.
    pub(super) fn renumber_literals(&mut self) {
        let mut all = Vec::from_iter(self.timed.literals().iter().map(|literal| (literal.time, true)));
        let added = stored::literal_times(&self.watched.written, &self.watched.objects);
        all.extend(added.into_iter().map(|time| (time, false)));
        all.sort_by(|a, b| a.0.total_cmp(&b.0));
        let is_real = |at: &usize| all.get(*at).is_some_and(|literal| literal.1);
        let renumbered = |at: usize| all.iter().take(at).filter(|literal| literal.1).count();
        let ahead = std::mem::take(&mut self.steps.literals_ahead);
        self.steps.literals_ahead = ahead.into_iter().filter(is_real).map(renumbered).collect();
        self.steps.literals = renumbered(self.steps.literals);
    }

    /// A snapshot of release adcfa98 keeps the progress of the monitors as facts of the state.
    pub(super) fn adopt_monitor_facts(&mut self, mut problem: Monitor) {
        let phases =
            stored::phases(&self.watched.written, &self.watched.objects, self.temporal, &self.state.facts);
        let is_monitor = |name: &Name| stored::is_monitor_fact(name) && !self.observable.has(name);
        let deleted = self.state.facts.iter().filter(|fact| is_monitor(&fact.predicate)).cloned().collect();
        self.state.facts.retain(|fact| !is_monitor(&fact.predicate));
        self.state
            .values
            .retain(|term, _| term.predicate != "steps-taken" || self.observable.has(&term.predicate));
        self.facts.change(&Change { deleted, ..Change::default() });
        self.with_monitors(self.time(), |monitors, now| {
            problem.adopt(&phases, now);
            monitors.insert(problem);
        });
        self.watch_anew();
    }
}
