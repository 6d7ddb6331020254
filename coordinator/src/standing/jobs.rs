//! Work on one mission that goes on beside the team's plan: reading its instruction, and checking that it is possible.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::MakespanLimits;
use lamma_protocol::{JobId, Output};

use super::Standing;
use super::api::{Request, State, Submission, Ticket};
use super::store::{Key, Open};
use crate::allocation::NoAllocation;
use crate::bans::as_planned;
use crate::job::{CoordinatorDone, CoordinatorJob};
use crate::joint::{JointInput, plan_jointly};
use crate::result::OutcomeKind;
use crate::understand::{Understanding, Understood};

/// The id of the one job that runs beside the coordinator's, whose ids count up from 0.
const SIDE_JOB: JobId = JobId(1 << 63);
/// How long a check searches.
const CHECK_MS: u64 = 2_000;

/// Long work of a standing team. With two workers, planning never waits for the other kinds.
#[derive(Clone, Debug)]
pub enum StandingJob {
    /// The coordinator's.
    Core(CoordinatorJob),
    /// Decompose this submission's instruction in a world where these facts hold.
    Read(Submission, BTreeSet<GroundAtom>),
    /// See [`Check::run`].
    Check(Check),
}

/// What reaches a standing team from its workers and its clients.
#[derive(Clone, Debug)]
pub enum StandingDone {
    /// Of [`StandingJob::Core`].
    Core(CoordinatorDone),
    /// Of [`StandingJob::Read`].
    Read(Box<Understood>),
    /// Of [`StandingJob::Check`].
    Checked(Option<String>),
    /// A client's request.
    Request(Ticket, Request),
}

/// A bounded search for one mission alone.
#[derive(Clone, Debug)]
pub struct Check(Box<JointInput>);

impl Check {
    /// Why the mission is impossible, if that can be proved.
    pub fn run(&self, cancel: &AtomicBool) -> Option<String> {
        match plan_jointly(&self.0, cancel) {
            Err(NoAllocation::Infeasible(why)) => Some(why),
            Ok(_) | Err(NoAllocation::GaveUp(_) | NoAllocation::NotThisWay(_)) => None,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Jobs {
    /// The mission of the running job, and the generation of the circumstances when it started.
    running: Option<(Key, u64)>,
    /// Blocked missions are checked in turn.
    last_checked: Key,
}

impl Standing {
    pub(super) fn start_job(&mut self) {
        if self.jobs.running.is_some() {
            return;
        }
        let due = self.store.open().filter(|mission| mission.understanding.is_none() || mission.needs_check);
        let turn = |mission: &&Open| match mission.is(State::Blocked) {
            true => (true, i64::from(mission.key <= self.jobs.last_checked)),
            false => (false, -i64::from(mission.status.submission.priority)),
        };
        let Some(mission) = due.min_by_key(turn) else { return };
        let Some(state) = self.core.expected_state() else { return };
        let job = match &mission.understanding {
            None => StandingJob::Read(mission.status.submission.clone(), state.facts),
            Some(understanding) => StandingJob::Check(Check(Box::new(JointInput {
                team: Arc::new(self.core.config.team.with_numbers(&state)),
                available: self.core.fleet.roster.available(),
                facts: as_planned(state.facts, &understanding.bans),
                goal: understanding.final_goal(),
                time_ms: CHECK_MS,
                makespan: MakespanLimits { time: Some(Duration::ZERO), ..MakespanLimits::default() },
            }))),
        };
        self.jobs.running = Some((mission.key, self.scheduling.generation));
        self.outputs.push_back(Output::Spawn(SIDE_JOB, job));
    }

    pub(super) fn read(&mut self, understood: Understood) {
        let Some((key, _)) = self.jobs.running.take() else { return };
        let (state, outcome, why) = match understood {
            Understood::Yes(understanding) => return self.understand(key, understanding),
            Understood::Ask(ask) => {
                (State::NeedsClarification, OutcomeKind::NeedsClarification, ask.question)
            }
            Understood::NoAnswer(why) => (State::Failed, OutcomeKind::GaveUp, why),
            Understood::Failed(why) => (State::Failed, OutcomeKind::Error, why),
        };
        self.store.end(key, state, outcome, Some(why), self.core.now);
    }

    /// Notes what a mission means. The subject of a fact is its first argument, or else its predicate.
    pub(super) fn understand(&mut self, key: Key, understanding: Understanding) {
        let mut subjects = BTreeSet::new();
        for subgoal in &understanding.subgoals {
            let Ok(goal) = self.core.interpreter.ground_condition(&subgoal.goal) else { continue };
            let atoms = goal.literals().into_iter().map(|literal| &literal.atom);
            subjects.extend(
                atoms.map(|atom| atom.args.first().unwrap_or(&atom.predicate).as_str().to_lowercase()),
            );
        }
        self.store.edit(key, |mission| {
            mission.status.assumptions.clone_from(&understanding.assumptions);
            (mission.understanding, mission.subjects) = (Some(understanding), subjects);
        });
    }

    pub(super) fn checked(&mut self, impossible: Option<String>) {
        let Some((key, generation)) = self.jobs.running.take() else { return };
        self.jobs.last_checked = key;
        self.store.edit(key, |mission| mission.needs_check = false);
        if self.store.is(key, State::Blocked) || self.store.is(key, State::Queued) {
            match impossible {
                Some(why) => self.block(key, why, generation),
                None => self.store.set(key, State::Queued, None, self.core.now),
            }
        }
    }
}
