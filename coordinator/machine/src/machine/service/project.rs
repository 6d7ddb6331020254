//! The rounds of a standing team in a *project world*, one with windows, shifts, order, tools, crews or rewards. Each is planned
//! with the request of a run whose jobs arrive over time.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::{Formula, Name, all};
use lamma_planning::auction::Request;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::request::RunningStep;
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Epoch};

use super::{Round, Service, ServiceView};
use crate::machine::jobs::Shortfall;
use crate::machine::state::MissionState;
use crate::machine::terms::{Orders, Terms};
use crate::machine::{Coordinator, Objective};

/// Real steps never take exactly their planned times, so plans for executors seek the margins of this spread.
const LEAST_REAL_SPREAD: f64 = 0.03;

impl Coordinator {
    pub(crate) fn on_terms(&self, Terms { standing, orders }: &Terms, request: Request) -> Request {
        let is_real = self.fleet.view.status().has_executors;
        let is_given_up = |subgoal: Option<usize>| subgoal.is_some_and(|it| orders.given_up.contains(&it));
        let given_up =
            request.jobs.iter().filter(|(_, job)| is_given_up(job.subgoal)).map(|(id, _)| id).collect();
        Request {
            bans: standing.bans.clone(),
            on_request: standing.on_request.clone(),
            goal_facts: standing.goal_facts.clone(),
            excluded: standing.excluded.clone(),
            restore: standing.restore.clone(),
            busy_for: standing.busy_for.clone(),
            energy: standing.energy,
            now: standing.now,
            running: if is_real { standing.running.clone() } else { request.running.clone() },
            is_online: true,
            spread: if is_real { request.spread.max(LEAST_REAL_SPREAD) } else { request.spread },
            sequel: standing.sequel,
            given_up,
            arrived: if orders.is_first { BTreeMap::new() } else { orders.arrived.clone() },
            minimises_service: !orders.is_first && self.options.objective == Objective::Metric,
            urgencies: orders.urgencies.clone(),
            improvement: request.improvement.filter(|_| !orders.is_searched),
            ..request
        }
    }

    /// The task with its final places, in which the jobs with rewards are optional.
    fn as_project(&self, mut task: MissionSpec, orders: &Orders) -> MissionSpec {
        let goal = task.final_goal();
        let mut required = BTreeSet::from_iter(goal.conjuncts());
        let mut rewards: Vec<(Name, Formula)> = Vec::new();
        let formulas = self.constraints.formulas.iter().filter(|_| self.has_timed_rewards());
        for (variables, name, formula) in formulas.flat_map(Formula::preferences) {
            if variables.is_empty() && formula.as_goal().is_some_and(|job| required.remove(&job)) {
                rewards.push((name.clone(), formula.clone()));
            }
        }
        task = task.preferring(&all(required.into_iter().cloned()), &rewards);
        task.end_at(&orders.final_places, &self.config.team.domain);
        task
    }
}

impl ServiceView {
    pub fn is_project(&self) -> bool {
        self.core.fleet.policy.plans_projects
    }

    /// Whether the team is simulated on a logical clock that stops for each new plan, while its steps continue.
    pub fn has_common_clock(&self) -> bool {
        self.core.continuity().is_some()
    }

    /// Whether such a step has not ended.
    pub fn is_busy(&self) -> bool {
        self.core.is_busy()
    }

    /// Whether such a step of a robot has begun in the epoch that has just closed.
    pub fn has_continuing_step(&self, epoch: Epoch, agent: AgentId) -> bool {
        let mut running = self.core.continuity().into_iter().flat_map(|it| &it.running);
        running.any(|step| step.is_open && (step.epoch, step.agent) == (epoch, agent))
    }

    /// Whether a timed literal takes something from this robot, as the end of a shift does.
    pub fn has_time_limit(&self, robot: &Name) -> bool {
        self.core.timing.literals.iter().any(|it| !it.holds && it.atom.args.contains(robot))
    }

    /// The logical time from which the times of a round's plan count.
    pub fn plan_start(&self) -> f64 {
        self.core.mission.plan_start
    }

    /// Whether a user's program or a language model chooses robots. It is asked only in a round.
    pub fn has_allocator(&self) -> bool {
        self.core.has_allocator()
    }

    /// What the last plan leaves out, each with the position of its sub-goal in the round's task.
    pub fn left_out(&self) -> Vec<(usize, &Shortfall)> {
        let left_out = &self.core.mission.left_out;
        let subgoals = self.core.subgoals().iter().filter(|_| !left_out.is_empty());
        let positions = BTreeMap::from_iter(subgoals.map(|subgoal| &subgoal.id).zip(0..));
        left_out.iter().filter_map(|part| Some((*positions.get(&part.subgoal)?, part))).collect()
    }
}

impl Service {
    /// Says, before the first input, that the world is a project world.
    pub fn plan_projects(&mut self) {
        let policy = &mut self.state.core.fleet.policy;
        (policy.plans_projects, policy.improves_plans) = (true, true);
    }

    /// The state of a round, whose `standing` request has the team's own part.
    pub(super) fn project_state(&self, round: &Round, standing: Request, orders: &Orders) -> MissionState {
        let running = |attempt: &Attempt| {
            let end = standing.now + standing.busy_for.get(&attempt.agent.index()).copied().unwrap_or(0.0);
            let start = standing.now.min(end - attempt.duration);
            RunningStep { act: ground_act(&attempt.act), start, end, subgoals: Vec::new() }
        };
        let standing = Request { running: self.running_attempts().map(running).collect(), ..standing };
        let mut mission = MissionState::new(Some(self.core.as_project(round.task.clone(), orders)));
        mission.terms = Some(Terms { standing, orders: orders.clone() });
        mission
    }

    /// The request for a search beside the running plan. It starts from the state after the running steps.
    pub fn request_beside(&mut self, round: &Round, orders: &Orders) -> Option<Request> {
        let standing = self.standing_request(round)?;
        let state = standing.state.clone();
        let mut mission = self.project_state(round, standing, orders);
        (mission.began, mission.reached_on_the_way) = (self.now(), round.reached.clone());
        mission.kept.clone_from(&round.kept);
        let core = &mut self.state.core;
        let running = std::mem::replace(&mut core.mission, mission);
        let request = Request { channels: core.channels(), ..core.request(state) };
        core.mission = running;
        Some(request)
    }

    /// Lets the logical clock run on to the ends of the steps that continue.
    pub fn finish_running_steps(&mut self) {
        self.clear_task();
        self.state.core.execute_nothing();
    }
}
