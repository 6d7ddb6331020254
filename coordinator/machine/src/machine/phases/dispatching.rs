//! The step from planning to executing: checks a finished team plan against equipment, deadlines and prohibitions, and
//! sends each robot its steps. A standing team's dispatcher is elsewhere, in `standing/dispatching`.

use lamma_pddl::ast::Condition;
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::conduct::ledger::Ledger;
use lamma_planning::mission::deadlines::late;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::plan::allocation::Allocation;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep};
use lamma_protocol::message::{EventKind, Order};
use lamma_protocol::timing::Rounding;
use lamma_protocol::{StepIndex, counted};

use crate::machine::Coordinator;
use crate::machine::causes::Causes;
use crate::machine::phase::{Following, Phase};

impl Coordinator {
    /// Everything that shall hold at the end.
    pub(crate) fn final_goal(&self) -> Condition {
        let mut subgoals =
            Vec::from_iter(self.subgoals().iter().filter(|it| it.lasting && !self.has_lapsed(it)).cloned());
        self.drop_ignored_preferences(&mut subgoals);
        Condition::And(subgoals.into_iter().map(|it| it.goal).collect())
    }

    /// Whether the goal holds in the present state, and not just by assumption.
    pub(crate) fn reaches(&self, state: &WorldState, goal: &Condition) -> bool {
        let ground = self.interpreter.ground_condition(goal);
        ground.is_ok_and(|ground| self.is_certain(state, &ground))
    }

    /// Whether the goal holds in a state that a plan leads to. Assumed facts count as true.
    pub(crate) fn would_reach(&self, state: &WorldState, goal: &Condition) -> bool {
        let ground = self.interpreter.ground_condition(goal);
        ground.is_ok_and(|ground| self.interpreter.holds(state, &ground))
    }

    /// True if the first plan keeps its deadlines. Otherwise plans again with the late sub-goals first, or ends the
    /// run.
    fn keeps_deadlines(&mut self, plan: &TeamPlan, bound: f64) -> bool {
        let Some(understanding) = &self.mission.understanding else { return true };
        let ended =
            |step: &TimedStep| (GroundAct::new(&step.act.action, &step.act.args), step.start + step.duration);
        let late = late(understanding, &self.interpreter, plan.timeline.iter().map(ended));
        let Some(first) = late.first() else { return true };
        if understanding.is_due_before(bound) {
            let why = format!("no plan is shorter than {bound}, but the deadline is {}", first.deadline);
            self.finish(OutcomeKind::Infeasible, Some(why));
        } else if let Some(urgent) = understanding.with_priority_for(&late).filter(|_| !self.is_written()) {
            self.event(EventKind::Note, format!("{first}: replanning with this goal first"));
            self.set_mission(urgent);
            self.allocate();
        } else {
            self.finish(
                OutcomeKind::GaveUp,
                Some(format!("no plan was found that meets the deadlines: in the best plan, {first}")),
            );
        }
        false
    }

    /// Hands the plan out, or ends with it where that is all that is wanted. `end` holds when it is done; no plan
    /// from here is shorter than `bound`.
    pub(crate) fn carry_out(&mut self, plan: TeamPlan, allocation: &Allocation, end: WorldState, bound: f64) {
        if let Some(why) = self.missing_equipment(&plan) {
            if !self.wait_for_absent() {
                self.finish(OutcomeKind::GaveUp, Some(why));
            }
            return;
        }
        // A plan on assumptions may be late where the run is not.
        let is_foreseeable = self.fleet.view.unknown().is_empty();
        if self.mission.first_plan.is_none() && is_foreseeable && !self.keeps_deadlines(&plan, bound) {
            return;
        }
        if self.mission.first_plan.is_none() {
            // Only the first plan's bound holds for the whole mission: later plans start from a later state. Noise can beat it.
            self.mission.lower_bound =
                (self.options.spread == 0.0 && !self.timing.has_detours).then_some(bound);
            let busy = plan.timeline.iter().map(|step| step.duration).sum();
            self.mission.first_plan = Some((plan.makespan, busy));
        }
        let mut steps = plan.steps.iter().flatten();
        if let Some(step) = steps.find(|step| self.bans().iter().any(|ban| ban.forbids(&step.act))) {
            let why = format!("the plan violates a prohibition: {}", self.config.team.describe(&step.act));
            return self.finish(OutcomeKind::Error, Some(why));
        }
        self.note_wait_before(&plan);
        let (index, earlier) = (self.job_index(), std::mem::take(&mut self.mission.jobs.robots));
        self.note_duties(&plan, Some(&end), &index);
        self.announce(allocation, &index, &earlier);
        self.write_team_plan(&plan, bound, &index);
        let rounding = Rounding { is_in_seconds: self.timing.is_in_seconds };
        let (makespan, least) = (rounding.time(plan.makespan), rounding.bound(bound));
        let proved = if least > 0.0 { format!(" (no plan is shorter than {least})") } else { String::new() };
        let steps = counted(plan.timeline.len(), "step");
        self.event(EventKind::Note, format!("{steps}, makespan {makespan}{proved}"));
        self.book(plan.timeline.iter().map(|step| &step.act), Ledger::expect);
        self.mission.kept.clear();
        self.mission.causes = Causes::default();
        self.mission.asked.close();
        self.note_allocated();
        self.mission.plan_epoch = self.fleet.epoch;
        if self.config.solve_only {
            let everything: Vec<StepIndex> = plan.steps.iter().map(|s| StepIndex(s.len() as u32)).collect();
            self.watch_new_plan();
            self.record(&plan, &everything);
            self.mission.planned_constraints = self.planned_outcome(&plan);
            self.mission.planned_state = Some(end);
            if !self.mission.left_out.is_empty() {
                return self.finish_in_part();
            }
            return self.finish(OutcomeKind::Success, None);
        }
        self.execute(plan);
    }

    /// Sends each robot its steps, and follows them.
    pub(crate) fn execute(&mut self, plan: TeamPlan) {
        self.watch_new_plan();
        for agent in self.directed_members() {
            self.direct(agent, Order::Execute(plan.steps[agent.index()].clone()));
        }
        let following =
            Following { told: vec![StepIndex(0); plan.steps.len()], plan, last_progress: self.now };
        self.enter(Phase::Executing(Box::new(following)));
    }
}
