//! Keeps the reason for which each job was given up. A job that one plan leaves out is overdue in a later one, so the first
//! reason stays until a plan has the job again.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::WorldState;
use lamma_planning::auction::LeftOut;
use lamma_planning::jobs::{Cause, JobId, Need, Reason};
use lamma_protocol::AgentId;
use serde::{Deserialize, Serialize};

use crate::machine::Coordinator;

/// A part of the goal that the current plan does not reach.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Shortfall {
    /// For the outcome.
    pub why: String,
    /// Whether it is proved that no plan reaches the whole goal.
    pub proved: bool,
    #[serde(default)]
    pub facts: Vec<Condition>,
    /// Whether the goal is reached without it.
    #[serde(default)]
    pub is_optional: bool,
    /// The id of its sub-goal.
    #[serde(default)]
    pub subgoal: String,
    /// Whether its time has passed.
    #[serde(default)]
    pub is_overdue: bool,
    /// The reason of each of its jobs, by the job's goal.
    #[serde(skip)]
    pub reasons: BTreeMap<Condition, String>,
}

impl Coordinator {
    /// Takes up what a new plan, which leads to `end`, leaves out.
    pub(crate) fn give_up(&mut self, left_out: &[LeftOut], end: &WorldState) -> Vec<Shortfall> {
        let (jobs, now) = (self.jobs().clone(), self.fleet.view.time());
        let mut given_up = std::mem::take(&mut self.mission.jobs.given_up);
        given_up.retain(|&job, reason| {
            reason.cause != Cause::Deferred && !self.interpreter.holds(end, &jobs[job].ground)
        });
        // A fact that is offered again by itself has a more exact cause, and comes later.
        let jobs_of_parts = Vec::from_iter(left_out.iter().map(|part| self.jobs_of(part, end)));
        let causes = BTreeMap::from_iter(jobs_of_parts.iter().flatten().copied());
        let lost = self.lost_robots(self.fleet.roster.lost().iter().map(|agent| agent.index()));
        for (job, cause) in causes {
            let Some(first) = given_up.get_mut(&job) else {
                given_up.insert(
                    job,
                    Reason { lost: self.lost_robots_of(job), ..Reason::new(now, cause.clone()) },
                );
                continue;
            };
            let missed = first.cause.lost_robots();
            if !missed.is_empty() && missed.iter().all(|robot| !lost.contains(robot)) {
                first.afterwards.get_or_insert_with(|| (now, cause.clone()));
            }
        }
        self.mission.jobs.given_up = given_up;
        let shortfalls = left_out.iter().zip(jobs_of_parts).map(|(part, own)| self.shortfall(part, &own));
        self.with_first_verdicts(shortfalls.collect())
    }

    /// The jobs that a part of the goal leaves undone, each with its cause.
    fn jobs_of<'p>(&self, part: &'p LeftOut, end: &WorldState) -> Vec<(JobId, &'p Cause)> {
        let (jobs, mut found) = (self.jobs(), Vec::new());
        for (goal, cause) in &part.facts {
            if let Some(job) = jobs.find(goal) {
                found.push((job, cause));
            } else if let Ok(ground) = self.interpreter.ground_condition(goal) {
                found.extend(
                    ground.literals().into_iter().flat_map(|it| jobs.wanting(it)).map(|&job| (job, cause)),
                );
            }
        }
        // Planning has unfolded a derived fact, or the job is about a number.
        if found.is_empty() && !part.is_optional {
            let subgoal = self.subgoals().iter().position(|subgoal| subgoal.id == part.subgoal);
            let own = jobs.iter().filter(|(_, job)| job.subgoal.is_some() && job.subgoal == subgoal);
            found.extend(own.map(|(id, _)| (id, &part.cause)));
        }
        found.retain(|&(job, _)| !self.interpreter.holds(end, &jobs[job].ground));
        found
    }

    fn shortfall(&self, part: &LeftOut, own: &[(JobId, &Cause)]) -> Shortfall {
        let (wording, jobs) = (self.wording(), self.jobs());
        let is_planners = matches!(part.cause, Cause::Explained { .. }) && !jobs.is_site();
        let is_overdue = !own.is_empty() && own.iter().all(|(_, cause)| cause.is_overdue());
        let mut by_job = BTreeMap::new();
        for (job, reason) in
            own.iter().filter_map(|(job, _)| Some((&jobs[*job], self.mission.jobs.given_up.get(job)?)))
        {
            by_job.extend(
                self.fleet
                    .policy
                    .plans_projects
                    .then(|| (job.goal.clone(), wording.reason(&job.name, reason))),
            );
        }
        let own = BTreeSet::from_iter(own.iter().map(|(job, _)| *job).filter(|_| !is_planners));
        let mut reasons = Vec::new();
        for job in own {
            reasons.extend(
                self.mission.jobs.given_up.get(&job).map(|it| wording.shortfall(&jobs[job].name, it)),
            );
        }
        if reasons.is_empty() {
            reasons.push(
                wording.shortfall(&part.name, &Reason::new(self.fleet.view.time(), part.cause.clone())),
            );
        }
        reasons.dedup();
        Shortfall {
            why: reasons.join("; "),
            proved: part.proved,
            facts: part.facts.iter().map(|(goal, _)| goal.clone()).collect(),
            is_optional: part.is_optional,
            subgoal: part.subgoal.clone(),
            is_overdue,
            reasons: by_job,
        }
    }

    /// That a job has become overdue since it was left out is no proof that it was impossible.
    fn with_first_verdicts(&self, mut shortfalls: Vec<Shortfall>) -> Vec<Shortfall> {
        let earlier = BTreeMap::from_iter(self.mission.left_out.iter().map(|part| (&part.facts, part)));
        for part in shortfalls.iter_mut().filter(|part| part.proved && !self.timing.literals.is_empty()) {
            if let Some(first) = earlier.get(&part.facts).filter(|_| !self.mission.has_deferred) {
                part.proved = first.proved;
            }
        }
        shortfalls
    }

    /// Gives up all optional jobs, since no plan was found with them.
    pub(crate) fn give_up_rewards(&mut self) {
        let (jobs, now) = (self.jobs().clone(), self.fleet.view.time());
        for (id, _) in jobs.iter().filter(|(_, job)| job.need == Need::Optional && job.subgoal.is_some()) {
            self.mission.jobs.given_up.entry(id).or_insert(Reason::new(now, Cause::WithoutRewards));
        }
    }

    /// The robots that the last plan had for a job, and that are lost now.
    pub(super) fn lost_robots_of(&self, job: JobId) -> Vec<Name> {
        self.lost_robots(self.mission.jobs.robots.get(&job).into_iter().flatten().copied())
    }

    pub(super) fn lost_robots(&self, members: impl Iterator<Item = usize>) -> Vec<Name> {
        let is_lost = |&member: &usize| self.fleet.roster.lost_reason(AgentId(member as u16)).is_some();
        members.filter(is_lost).map(|member| self.config.team.members[member].name.clone()).collect()
    }
}
