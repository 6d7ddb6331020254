//! Robots plan their packages, batch by batch, and what they have planned is merged.

use lamma_planner::GroundAct;
use lamma_protocol::message::{Order, Package, PlanResult};
use lamma_protocol::{AgentId, PackageId};

use crate::allocation::Cut;
use crate::combine::ground_act;
use crate::machine::Coordinator;
use crate::phase::{Phase, Round};
use crate::problem::member_problem;
use crate::result::OutcomeKind;

/// Packages that may be planned again because they did not fit after the others.
const MAX_CONFLICTS: u32 = 12;

impl Coordinator {
    /// Asks for the packages that are ready, and merges a batch once all of it is planned.
    pub(crate) fn try_plan(&mut self) {
        let Phase::Planning(mut round) = self.take_phase() else { return };
        loop {
            if round.asked.is_empty() {
                if round.is_complete() {
                    return self.start_combining(round);
                }
                let ready = round.ready();
                if ready.is_empty() {
                    self.put_phase(Phase::Planning(round));
                    return self.planning_failed(Stop::Broken("packages wait for each other".into()));
                }
                round.asked_at = self.now;
                for package in ready {
                    self.ask(&mut round, package);
                }
            }
            let Some(answers) = self.answers(&round) else {
                self.put_phase(Phase::Planning(round));
                return;
            };
            if let Err(stop) = self.merge_batch(&mut round, answers) {
                self.put_phase(Phase::Planning(round));
                return self.planning_failed(stop);
            }
        }
    }

    pub(crate) fn ask(&mut self, round: &mut Round, package: usize) {
        let spec = &round.allocation.packages[package];
        let id = PackageId(round.next_id);
        round.next_id += 1;
        round.asked.insert(package, id);
        let problem = member_problem(&self.config.team, spec.member, &round.merger.state.facts, &spec.goal);
        let list = &mut round.directives[spec.member];
        list.push(Package { id, problem: problem.to_string() });
        let order = Order::Plan(list.clone());
        self.direct(AgentId(spec.member as u16), order);
    }

    /// The answers to the whole batch, in the order of the packages; `None` while some are missing.
    pub(crate) fn answers(&self, round: &Round) -> Option<Vec<(usize, PlanResult)>> {
        let answer = |(&package, id): (&usize, &PackageId)| {
            let member = AgentId(round.allocation.packages[package].member as u16);
            let report = self.fleet.roster.report(member).filter(|r| r.epoch == self.fleet.epoch)?;
            let plan = report.plans.iter().find(|p| p.id == *id)?;
            Some((package, plan.result.clone()))
        };
        round.asked.iter().map(answer).collect()
    }

    fn merge_batch(&mut self, round: &mut Round, answers: Vec<(usize, PlanResult)>) -> Result<(), Stop> {
        round.asked.clear();
        for (package, result) in answers {
            let spec = round.allocation.packages[package].clone();
            let acts: Vec<GroundAct> = match (result, &spec.fallback) {
                // Each robot has planned its part; the team's own plan is what is known to fit together.
                (_, Some(whole)) if self.mission.cut == Cut::Team => whole.clone(),
                (PlanResult::Found(acts), _) => acts.iter().map(ground_act).collect(),
                (_, Some(fallback)) => fallback.clone(),
                (
                    PlanResult::Infeasible(why) | PlanResult::GaveUp(why) | PlanResult::Malformed(why),
                    None,
                ) => {
                    return Err(Stop::Reallocate { package, why });
                }
            };
            let goal =
                self.interpreter.ground_condition(&spec.goal).map_err(|e| Stop::Broken(e.to_string()))?;
            match round.merger.merge(&self.interpreter, package, spec.member, &acts, &goal) {
                Ok(()) => {
                    round.merged.insert(package);
                }
                Err(conflict) => {
                    round.conflicts += 1;
                    if round.conflicts > MAX_CONFLICTS.max(round.allocation.packages.len() as u32) {
                        return Err(Stop::Broken(format!(
                            "{} cannot follow the others' plans: {}",
                            conflict.act, conflict.reason
                        )));
                    }
                }
            }
        }
        Ok(())
    }

    fn planning_failed(&mut self, stop: Stop) {
        match stop {
            Stop::Broken(why) => self.coarsen(OutcomeKind::GaveUp, why),
            Stop::Reallocate { package, why } => {
                let Phase::Planning(round) = &self.phase else { return };
                if round.mended > 0 {
                    // Who undid it cannot do it again: the work has to be cut another way.
                    return self.coarsen(OutcomeKind::GaveUp, why);
                }
                let spec = round.allocation.packages[package].clone();
                let name = self.name_of(AgentId(spec.member as u16));
                let known = self.mission.excluded.len();
                self.mission.excluded.extend(spec.subgoals.iter().map(|&s| (s, spec.member)));
                if self.mission.excluded.len() == known {
                    // The same again: nobody else can do it as the work is cut.
                    return self.coarsen(OutcomeKind::GaveUp, why);
                }
                self.replan(&format!("{name} found no plan: {why}"));
            }
        }
    }

    /// Members that have not answered for some package of the batch.
    pub(crate) fn unanswered(&self, round: &Round) -> Vec<AgentId> {
        let answered = |member: AgentId, id: &PackageId| {
            self.fleet
                .roster
                .report(member)
                .is_some_and(|r| r.epoch == self.fleet.epoch && r.plans.iter().any(|p| p.id == *id))
        };
        let mut late: Vec<AgentId> = round
            .asked
            .iter()
            .map(|(&package, id)| (AgentId(round.allocation.packages[package].member as u16), id))
            .filter(|(member, id)| !answered(*member, id))
            .map(|(member, _)| member)
            .collect();
        late.sort_unstable();
        late.dedup();
        late
    }
}

/// Why planning stops here.
enum Stop {
    /// A robot has no plan for its package.
    Reallocate { package: usize, why: String },
    /// It makes no sense to go on.
    Broken(String),
}
