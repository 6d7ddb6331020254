//! The merged plans become one plan of the team, which is handed out.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::WorldState;
use lamma_protocol::StepIndex;
use lamma_protocol::message::{EventKind, Order};

use crate::allocation::Allocation;
use crate::combine::TeamPlan;
use crate::job::{CombineInput, CoordinatorJob};
use crate::machine::Coordinator;
use crate::phase::{Following, Phase, Round};
use crate::result::OutcomeKind;
use crate::shorten::{Combined, Shorten, Wanted};
use crate::understand::Subgoal;

/// Fewer are combined before anybody could read that it is done.
const MANY_STEPS: usize = 60;

impl Coordinator {
    pub(crate) fn start_combining(&mut self, mut round: Box<Round>) {
        let goal = self.final_goal();
        if !self.reaches(&round.merger.state, &goal) {
            let mended = self.mend(&mut round);
            self.put_phase(Phase::Planning(round));
            if mended {
                return self.try_plan();
            }
            return self.coarsen(OutcomeKind::GaveUp, "the sub-tasks undo each other's goals".into());
        }
        let input = CombineInput {
            team: self.config.team.clone(),
            merger: round.merger.clone(),
            packages: round.allocation.packages.clone(),
            goal,
            shorten: self.shorten(&round),
            model_combines: self.config.method.model_combines,
        };
        let (steps, bound, time) = (input.merger.steps.len(), input.shorten.bound, self.config.makespan.time);
        let job = self.spawn(CoordinatorJob::Combine(Box::new(input)));
        self.enter(Phase::Combining(job, round));
        if steps > MANY_STEPS {
            let time = time.map(|time| format!(", for {} s at most", time.as_secs_f64())).unwrap_or_default();
            self.event(
                EventKind::Progress,
                format!("{steps} steps are put side by side, and a shorter plan is looked for{time}; none is shorter than {bound}"),
            );
        }
    }

    /// Steps may be chosen anew where nothing was asked for that is over before the end.
    pub(crate) fn shorten(&self, round: &Round) -> Shorten {
        let subgoals = self.mission.understanding.as_ref().map_or(&[][..], |u| &u.subgoals);
        let lasting = self.config.method.divide && subgoals.iter().all(|s| s.lasting);
        let kept_to = &round.allocation.kept_to;
        let wanted = |(index, s): (usize, &Subgoal)| Wanted {
            goal: s.goal.clone(),
            after: s.after.clone(),
            by: kept_to.get(&index).cloned(),
        };
        Shorten {
            available: self.fleet.roster.available(),
            bound: round.allocation.lower_bound,
            wanted: lasting.then(|| subgoals.iter().enumerate().map(wanted).collect()),
            limits: self.config.makespan.clone(),
        }
    }

    /// Everything that shall hold at the end.
    pub(crate) fn final_goal(&self) -> Condition {
        self.mission.understanding.as_ref().map_or(Condition::TRUE, |u| u.final_goal())
    }

    pub(crate) fn reaches(&self, state: &WorldState, goal: &Condition) -> bool {
        let ground = self.interpreter.ground_condition(goal);
        ground.is_ok_and(|ground| self.interpreter.holds(state, &ground))
    }

    pub(crate) fn combined(&mut self, combined: Result<Box<Combined>, String>) {
        let Phase::Combining(_, mut round) = self.take_phase() else { return };
        let Combined { plan, end, packages, bound, note } = match combined {
            Ok(combined) => *combined,
            Err(why) => {
                return self.finish(OutcomeKind::Error, Some(format!("the combined plan fails: {why}")));
            }
        };
        note.into_iter().for_each(|note| self.remark(note));
        if let Some(packages) = packages {
            round.allocation.packages = packages;
        }
        self.carry_out(plan, &round.allocation, end.facts, bound);
    }

    /// Hands the plan out, or ends with it where that is all that is wanted. `end` holds when it is done; no plan
    /// from here is shorter than `bound`.
    pub(crate) fn carry_out(
        &mut self,
        plan: TeamPlan,
        allocation: &Allocation,
        end: BTreeSet<GroundAtom>,
        bound: f64,
    ) {
        if self.mission.first_plan.is_none() {
            // Later plans start where the first has led: what is proved of them is not about the whole.
            self.mission.lower_bound = Some(bound);
            let busy = plan.timeline.iter().map(|step| step.duration).sum();
            self.mission.first_plan = Some((plan.makespan, busy));
        }
        let mut steps = plan.steps.iter().flatten();
        if let Some(step) = steps.find(|step| self.bans().iter().any(|ban| ban.forbids(&step.act))) {
            let why = format!("the plan would do what is forbidden: {}", step.act);
            return self.finish(OutcomeKind::Error, Some(why));
        }
        self.announce(allocation);
        self.write_team_plan(&plan, bound);
        self.event(
            EventKind::Note,
            format!(
                "{} steps, makespan {} (no plan is shorter than {bound})",
                plan.timeline.len(),
                plan.makespan
            ),
        );
        if self.config.solve_only {
            let everything: Vec<StepIndex> = plan.steps.iter().map(|s| StepIndex(s.len() as u32)).collect();
            self.record(&plan, &everything);
            self.mission.planned_state = Some(end);
            return self.finish(OutcomeKind::Success, None);
        }
        for agent in self.fleet.roster.alive().collect::<Vec<_>>() {
            self.direct(agent, Order::Execute(plan.steps[agent.index()].clone()));
        }
        let following =
            Following { told: vec![StepIndex(0); plan.steps.len()], plan, last_progress: self.now };
        self.enter(Phase::Executing(Box::new(following)));
    }
}
