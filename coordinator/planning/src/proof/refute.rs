//! Proofs that something cannot be reached, and the reason in words. They are always about the whole team and the
//! state at the start: that nobody bids from where other plans lead proves nothing.
//!
//! The auction and a standing team's checks ask for them. A proof comes from a relaxation, which is quick, or from an
//! exhaustive search. A *lot* is one job's part of the goal.

use std::sync::atomic::AtomicBool;

use lamma_pddl::Hints;
use lamma_pddl::ast::Condition;
use lamma_planner::{GroundLimits, Limits, Outcome, SearchOptions, Unsolvable};

use super::absence::Absence;
use super::bound::JointTask;
use super::deadline::is_overdue;
use super::mutex::conflict;
use super::reason::{Failed, Obstacles, why_infeasible};
use super::reversal;
use super::unreachable::are_unreachable;
use crate::jobs::Cause;
use crate::plan::focus::Focus;
use crate::plan::lots::{Lot, lots};
use crate::plan::model::Model;
use crate::plan::project::{Division, project_jobs};
use crate::plan::request::Request;
use crate::plan::task::DecomposedTask;

/// The largest task that is searched for a proof, in instances of actions and effects. A higher limit proves more, and
/// takes longer.
const INSTANCES: usize = 400_000;
/// The bytes that one search for a proof or a reason may use.
const MEMORY: usize = 128 << 20;
/// How many lots are tested for removal from a set that cannot hold together. Each test is a search; lots beyond this
/// number stay in the reported set.
const MOST_LOTS: usize = 40;

/// Why the final goal of a request is unreachable, if that can be proved. No robot is asked.
pub(crate) fn refute(request: &Request, cancel: &AtomicBool) -> Option<String> {
    refute_by(request, cancel, |prover| {
        prover.refute_any_quickly().or_else(|| prover.refute_together(prover.task.lasting().collect()))
    })
}

/// As [`refute`], but only by relaxation, which is quicker and proves less.
pub(crate) fn refute_by_relaxation(request: &Request, cancel: &AtomicBool) -> Option<String> {
    refute_by(request, cancel, |prover| prover.refute_any_quickly())
}

/// A way to prove that a goal is unreachable.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Proof {
    Relaxation,
    Search,
}

impl Proof {
    /// Whether it refutes the final goal of a request. This spares the further searches for a reason.
    pub(crate) fn refutes(self, request: &Request, cancel: &AtomicBool) -> bool {
        let holds = |prover: &Prover<'_>| {
            let lots = prover.lasting_lots();
            match self {
                Proof::Relaxation => prover.are_unreachable(&lots).contains(&true),
                Proof::Search => prover.search(&Lot::all(lots).goal).is_some(),
            }
        };
        with_prover(request, cancel, holds) == Some(true)
    }
}

fn refute_by(
    request: &Request,
    cancel: &AtomicBool,
    proof: impl Fn(&Prover<'_>) -> Option<String>,
) -> Option<String> {
    with_prover(request, cancel, |prover| {
        let why = proof(prover)?;
        Some(prover.task.request.hinted.as_ref().map_or_else(|| why.clone(), |hinted| hinted.explain(&why)))
    })?
}

/// `None` if the request cannot be turned into a task.
fn with_prover<T>(request: &Request, cancel: &AtomicBool, work: impl Fn(&Prover<'_>) -> T) -> Option<T> {
    let mut request = super::optimism::best_case(request.written())?.with_invariants_monitored().ok()?;
    if !request.constraints.monitors.is_empty() {
        request = request.with_hints(Hints::Necessary).ok()?;
    }
    let request = &request;
    let model = Model::new(request).ok()?;
    let task =
        DecomposedTask::new(request, &model, lots(&model, &request.subgoals, request.cut).ok()?, cancel);
    let prover = Prover { task: &task, focus: &Focus::new(&model), expansions: request.expansions };
    Some(work(&prover))
}

/// Looks for proofs about the lots of a task.
pub(crate) struct Prover<'a> {
    pub task: &'a DecomposedTask<'a>,
    pub focus: &'a Focus,
    /// The most states that one search may expand.
    pub expansions: u64,
}

impl Prover<'_> {
    /// The task of the whole team from the start, unless it has more instances than this.
    pub fn joint_task(&self, goal: &Condition, instances: usize) -> Option<JointTask> {
        let limits = GroundLimits { instances, ..self.task.model.time_limit.for_grounding(self.task.cancel) };
        JointTask::within(
            &self.task.model.team,
            &self.task.request.available,
            &self.task.request.state.facts,
            goal,
            &limits,
        )
        .ok()
    }

    fn refute_any_quickly(&self) -> Option<String> {
        let lots = self.lasting_lots();
        let verdicts = self.are_unreachable(&lots);
        lots.into_iter().zip(verdicts).find_map(|(lot, is_unreachable)| {
            let overdue = self.overdue(lot).map(|cause| self.task.in_words(lot, &cause));
            overdue.or_else(|| self.refute_relaxed(lot, is_unreachable))
        })
    }

    fn lasting_lots(&self) -> Vec<&Lot> {
        self.task.lasting().map(|lot| &self.task.lots[lot]).collect()
    }

    fn are_unreachable(&self, lots: &[&Lot]) -> Vec<bool> {
        let goals = Vec::from_iter(lots.iter().map(|lot| &lot.goal));
        are_unreachable(self.task.model, self.focus, &goals, &self.task.request.available)
    }

    /// Why the lot is unreachable, if the relaxation shows that it is.
    pub(crate) fn refute_quickly(&self, lot: &Lot) -> Option<Cause> {
        let explained =
            || Some(Cause::Explained { text: self.refute_relaxed(lot, self.are_unreachable(&[lot])[0])? });
        self.overdue(lot).or_else(explained)
    }

    /// Why the lot is unreachable, given the relaxation's verdict on its goal.
    fn refute_relaxed(&self, lot: &Lot, is_unreachable: bool) -> Option<String> {
        let change = match is_unreachable {
            true => None,
            false => Some(reversal::impossible_change(self.task, self.focus, lot)?),
        };
        self.absence(&lot.goal).or_else(|| self.refute(lot)).or_else(|| {
            let why = match change {
                Some(literal) => reversal::in_words(self.task, literal),
                None => {
                    self.failed(&lot.goal).with_causes(&Unsolvable::Unreachable(vec![lot.goal.to_string()]))
                }
            };
            Some(format!("no robot in the team can achieve {}: {why}", self.task.text(lot)))
        })
    }

    /// Why a job of the lot, or one that must come before it, is too late.
    fn overdue(&self, lot: &Lot) -> Option<Cause> {
        let (task, model) = (self.task, self.task.model);
        if model.timing.literals.is_empty() {
            return None;
        }
        let jobs =
            project_jobs(model, &model.start, &task.request.subgoals, vec![lot.clone()], Division::All);
        jobs.iter().find_map(|job| {
            let cause = is_overdue(task, &job.lot)?;
            Some(if job.lot.is_implied {
                Cause::Predecessor { name: task.job_name(&job.lot), cause: Box::new(cause) }
            } else if job.lot.goal == lot.goal {
                cause
            } else {
                Cause::Explained { text: task.in_words(&job.lot, &cause) }
            })
        })
    }

    /// Why the lot is unreachable, if search shows that it is.
    pub(crate) fn refute(&self, lot: &Lot) -> Option<String> {
        self.refute_goal(&lot.goal, &self.task.text(lot))
    }

    /// Why the whole sub-goal is unreachable of which the lot is one part. That reason names all that is missing.
    pub(crate) fn refute_subgoal(&self, lot: &Lot) -> Option<String> {
        let subgoal = &self.task.request.subgoals[lot.subgoal];
        let parts = self.task.lots.iter().filter(|other| other.subgoal == lot.subgoal).count();
        (parts > 1 && !self.task.request.ma_pddl).then(|| {
            self.absence(&subgoal.goal)
                .or_else(|| self.refute_goal(&subgoal.goal, &format!("\"{}\"", subgoal.text)))
        })?
    }

    fn refute_goal(&self, goal: &Condition, text: &str) -> Option<String> {
        let proof = self.search(goal)?;
        let causes = || self.failed(goal).with_causes(&proof);
        let why = self.obstacle(goal).unwrap_or_else(causes);
        Some(format!("no robot in the team can achieve {text}: {why}"))
    }

    /// Why these lots cannot hold together, if search shows it. A smallest set is named.
    pub(crate) fn refute_together(&self, mut lots: Vec<usize>) -> Option<String> {
        let goal = |lots: &[usize]| Lot::all(lots.iter().map(|&lot| &self.task.lots[lot])).goal;
        self.search(&goal(&lots))?;
        for lot in lots.clone().into_iter().take(MOST_LOTS) {
            let rest: Vec<usize> = lots.iter().copied().filter(|other| *other != lot).collect();
            if self.search(&goal(&rest)).is_some() {
                lots = rest;
            }
        }
        if let [only] = lots[..] {
            return self.refute(&self.task.lots[only]);
        }
        let texts: Vec<String> = lots.iter().map(|&lot| self.task.text(&self.task.lots[lot])).collect();
        let together = goal(&lots);
        let why = self.obstacle(&together).or_else(|| self.failed(&together).likely_cause());
        let why = why.map(|why| format!(": {why}")).unwrap_or_default();
        Some(format!("each sub-task is possible on its own, but {}{why}", conflict(&texts)))
    }

    fn search(&self, goal: &Condition) -> Option<Unsolvable> {
        // A sequential search proves nothing in a temporal task, where steps may overlap.
        let joint = self.task.model.timing.is_empty().then(|| self.joint_task(goal, INSTANCES))??;
        let options = SearchOptions { improvement: Some(0), ..SearchOptions::default() };
        match lamma_planner::solve(&joint.task, &options, &self.limits(), self.task.cancel) {
            Outcome::Unsolvable(proof) => Some(proof),
            Outcome::Found(_) | Outcome::GaveUp(_) => None,
        }
    }

    fn limits(&self) -> Limits {
        Limits {
            expansions: Some(self.expansions),
            memory_bytes: Some(MEMORY),
            time: self.task.model.time_limit.left(),
        }
    }

    /// The reason, if it is that robots are missing. It names no goal where several may have the same one.
    fn absence(&self, goal: &Condition) -> Option<String> {
        Absence { request: self.task.request, model: self.task.model, focus: self.focus, goal }.cause()
    }

    fn obstacles(&self) -> Obstacles<'_> {
        Obstacles { team: &self.task.model.team, available: &self.task.request.available }
    }

    fn failed<'s>(&'s self, goal: &'s Condition) -> Failed<'s> {
        let (timing, facts) = (&self.task.model.timing, &self.task.request.state.facts);
        Failed { obstacles: self.obstacles(), timing, facts, goal }
    }

    fn obstacle(&self, goal: &Condition) -> Option<String> {
        why_infeasible(
            self.obstacles(),
            &self.task.request.state.facts,
            goal,
            &self.limits(),
            self.task.cancel,
        )
    }
}
