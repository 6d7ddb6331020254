//! The constraints of the task and the standing rules, as the arbiter's monitors have them now.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::ast::{Condition, Metric};
use lamma_pddl::{Formula, Name, Phase, TaskConstraints, parse_constraint};
use lamma_planner::{Instance, Monitor, Monitors, Snapshot, WorldState};
use lamma_planning::mission::understand::Subgoal;
use lamma_planning::plan::constraints::judge;
use lamma_planning::plan::request::{ActiveConstraints, Request};
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::MonitorRecord;

use crate::machine::Coordinator;
use crate::machine::state::ConstraintOutcome;

impl ConstraintOutcome {
    fn of(monitors: &Monitors, now: Snapshot<'_>) -> Self {
        let violated = monitors.preferences(now).into_iter().filter(|preference| preference.is_violated);
        ConstraintOutcome {
            broken: monitors.violations().next().map(|breach| breach.without_time()),
            unmet: monitors.unmet(now).first().map(ToString::to_string),
            violated: violated.map(|preference| (preference.name, preference.formula)).collect(),
            in_actions: None,
        }
    }
}

impl Coordinator {
    /// Sets the constraints and preferences of the team's task, before the first input.
    #[must_use]
    pub fn with_constraints(self, constraints: TaskConstraints) -> Self {
        Coordinator { constraints: Arc::new(constraints), ..self }
    }

    /// The time that constraints speak of: without durations, the number of steps.
    pub(crate) fn constraint_time(&self) -> f64 {
        let view = &self.fleet.view;
        let steps =
            view.frame().map_or(0, |frame| frame.applied()) as usize + self.running_attempts().count();
        if self.timing.is_empty() { steps as f64 } else { view.time() }
    }

    fn snapshot_of<'a>(&'a self, state: &'a WorldState) -> Snapshot<'a> {
        Snapshot { interpreter: &self.interpreter, state, time: self.constraint_time() }
    }

    fn monitor(&self, record: &MonitorRecord) -> Option<Monitor> {
        let formulas = match &record.constraint {
            Some(rule) => vec![parse_constraint(rule).ok()?],
            None if !self.fleet.policy.has_final_state => Formula::lasting(&self.constraints.formulas),
            None => self.constraints.formulas.clone(),
        };
        let mut monitor = Monitor::new(&record.id, &formulas, record.origin, &self.interpreter).ok()?;
        monitor.remember(record.instances.iter().filter_map(|instance| {
            Some(Instance {
                clause: instance.clause as usize,
                objects: instance.objects.iter().map(Name::new).collect(),
                phase: Phase::from_parts(&instance.phase, instance.due)?,
                is_violated: instance.is_violated,
            })
        }));
        Some(monitor)
    }

    /// The monitors of the newest frame after `state`, which may include the ends of running steps.
    pub(crate) fn monitors(&self, state: &WorldState) -> Monitors {
        let mut monitors = Monitors::default();
        monitors.extend(self.fleet.view.status().monitors.iter().filter_map(|record| self.monitor(record)));
        if self.running_attempts().next().is_some() || self.open_carried_steps().next().is_some() {
            // The arbiter has looked at as many objects, so the limit is not reached.
            let _ = monitors.reread(self.snapshot_of(state));
        }
        monitors
    }

    /// What a plan from this state must keep.
    pub(crate) fn active_constraints(&self, state: &WorldState) -> ActiveConstraints {
        let mut preferred = self.preferences().to_vec();
        preferred.retain(|(_, formula)| formula.as_goal().is_none() && !self.mission.ignores_preferences);
        let clock = self.snapshot_of(state).time;
        let optional = self.optional_goals();
        ActiveConstraints {
            monitors: self.monitors(state),
            clock,
            task: self.constraints.clone(),
            preferred,
            optional,
        }
    }

    /// The preferences about the last state that are planned for, with their prices.
    fn optional_goals(&self) -> Vec<(Condition, f64)> {
        let preferred = self.preferences();
        let understanding = self.mission.understanding.as_ref();
        let Some(understanding) =
            understanding.filter(|_| !preferred.is_empty() && !self.mission.ignores_preferences)
        else {
            return Vec::new();
        };
        let required = understanding.goal.joint();
        let required = BTreeSet::from_iter(required.conjuncts());
        let prices = self.constraints.prices();
        let optional = |(name, formula): &(Name, Formula)| {
            let goal = formula.as_goal()?;
            let parts = goal.conjuncts().into_iter().filter(|part| !required.contains(part));
            Some((Condition::And(parts.cloned().collect()), *prices.get(name)?))
        };
        preferred.iter().filter_map(optional).collect()
    }

    /// Whether the preferences are the rewards of jobs with durations, among which the scheduler chooses.
    pub(crate) fn has_timed_rewards(&self) -> bool {
        self.constraints.has_timed_rewards(&self.timing)
    }

    /// The preferences that were chosen for the mission.
    pub(crate) fn preferences(&self) -> &[(Name, Formula)] {
        self.mission.understanding.as_ref().map_or(&[], |mission| &mission.preferences)
    }

    pub(crate) fn has_preferences(&self) -> bool {
        !self.preferences().is_empty()
    }

    /// Removes the preferred goals from some sub-goals, if no plan was found with them.
    pub(crate) fn drop_ignored_preferences(&self, subgoals: &mut [Subgoal]) {
        if let Some(mission) =
            self.mission.understanding.as_ref().filter(|_| self.mission.ignores_preferences)
        {
            mission.drop_preferred(subgoals);
        }
    }

    /// Of the states so far, or of the plan where that is not carried out.
    pub(crate) fn constraint_outcome(&self) -> ConstraintOutcome {
        if self.fleet.view.status().monitors.is_empty() && self.constraints.is_empty() {
            return ConstraintOutcome::default();
        }
        self.mission.planned_constraints.clone().unwrap_or_else(|| {
            let state = self.final_state();
            ConstraintOutcome::of(&self.monitors(&state), self.snapshot_of(&state))
        })
    }

    /// The outcome that a plan from the present state would have.
    pub(crate) fn planned_outcome(&self, plan: &TeamPlan) -> Option<ConstraintOutcome> {
        let state = self.expected_state().filter(|_| !self.constraints.is_empty())?;
        let request = Request {
            timing: self.timing.clone(),
            now: self.fleet.view.time(),
            constraints: self.active_constraints(&state),
            ..Request::new(self.config.team.clone(), state)
        };
        let judgement = judge(&request, plan).ok()?;
        let mut outcome =
            ConstraintOutcome::of(&judgement.monitors, self.snapshot_of(judgement.end.as_ref()?));
        outcome.in_actions = judgement
            .verdict
            .ok()
            .map(|valid| valid.violated.into_iter().skip(outcome.violated.len()).collect());
        Some(outcome)
    }

    /// The metric with the violations that there are; `None` if they are not known.
    pub(crate) fn final_metric(&self, outcome: &ConstraintOutcome) -> Option<Metric> {
        if !self.constraints.has_preferences() {
            return self.metric.clone();
        }
        let in_actions =
            outcome.in_actions.as_deref().or(self.constraints.in_actions.is_empty().then_some(&[]))?;
        self.metric.as_ref()?;
        self.constraints.metric_with(outcome.violated.iter().map(|(name, _)| name).chain(in_actions))
    }
}
