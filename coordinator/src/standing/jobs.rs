//! Work on one mission that goes on beside the team's plan: reading its instruction, and checking that it is possible.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::GroundAtom;
use lamma_protocol::{JobId, Output};

use super::Standing;
use super::api::{Request, State, Submission, Ticket};
use super::store::{Key, Open};
use crate::auction;
use crate::phase::Phase;
use crate::result::OutcomeKind;
use crate::understand::{Understanding, Understood};
use crate::work::{Work, WorkDone};

/// The id of the one job that runs beside the coordinator's, whose ids count up from 0.
const SIDE_JOB: JobId = JobId(1 << 63);
/// The states that a check may expand.
const CHECK_EXPANSIONS: u64 = 5_000;

/// Long work of a standing team. With two workers, planning never waits for the other kinds.
#[derive(Debug)]
pub enum StandingJob {
    /// The coordinator's.
    Core(Work),
    /// Decompose this submission's instruction in a world where these facts hold.
    Read(Submission, BTreeSet<GroundAtom>),
    /// See [`Check::run`].
    Check(Check),
}

/// What reaches a standing team from its workers and its clients.
#[derive(Debug)]
pub enum StandingDone {
    /// Of [`StandingJob::Core`].
    Core(WorkDone),
    /// Of [`StandingJob::Read`].
    Read(Box<Understood>),
    /// Of [`StandingJob::Check`].
    Checked(Option<String>),
    /// A client's request.
    Request(Ticket, Request),
}

/// A bounded search for one mission alone.
#[derive(Clone, Debug)]
pub struct Check(Box<auction::Request>);

impl Check {
    /// Why the mission is impossible, if that can be proved.
    pub fn run(&self, cancel: &AtomicBool) -> Option<String> {
        auction::refute(&self.0, cancel)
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
        // The loss or return of a robot changes the world state when the arbiter opens the next epoch.
        let fleet = &self.core.fleet;
        let current =
            fleet.roster.lost() == fleet.granted_lost && !matches!(self.core.phase, Phase::Granting);
        let is_due = |mission: &&Open| mission.understanding.is_none() || (mission.needs_check && current);
        let due = self.store.open().filter(is_due);
        let turn = |mission: &&Open| match mission.is(State::Blocked) {
            true => (true, i64::from(mission.key <= self.jobs.last_checked)),
            false => (false, -i64::from(mission.status.submission.priority)),
        };
        let Some(mission) = due.min_by_key(turn) else { return };
        let Some(state) = self.core.expected_state() else { return };
        let job = match &mission.understanding {
            None => StandingJob::Read(mission.status.submission.clone(), state.facts),
            Some(understanding) => StandingJob::Check(Check(Box::new(auction::Request {
                timing: self.core.timing.clone(),
                now: self.core.fleet.view.time(),
                available: self.core.fleet.roster.available(),
                subgoals: understanding.subgoals.clone(),
                bans: understanding.bans.clone(),
                expansions: CHECK_EXPANSIONS,
                ..auction::Request::new(self.core.config.team.clone(), state)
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
