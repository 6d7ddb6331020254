//! One open mission of a standing team: what it asks for, and what has been tried for it. `Missions` stores it, and
//! `phase.rs` has its life cycle.
//!
//! The dispatcher works through an ordered mission in *stages*: each has the sub-goals that wait for no unreached one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_bidding::schema::named_objects;
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::GroundAct;
use lamma_planning::conduct::ledger::Ledger;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::understand::{MissionSpec, Subgoal};
use lamma_planning::plan::team_plan::{TimedStep, ground_act};
use lamma_protocol::{AgentId, Epoch, StepIndex, Tick};
use lamma_rolling::Outage;
use serde::{Deserialize, Serialize};

use super::escalation::Escalation;

use super::phase::{Phase, Staying};
use super::prepared::Prepared;
use super::reason::Reason;
use super::retry::Retry;
use super::rows::Rows;
use super::turns::Turns;
use super::unread::Preview;
use crate::api::{MissionStatus, State, Submission};

/// A mission's place in the order of submission.
pub(crate) type Key = u64;

/// The keys of chores begin here, behind those of all submissions.
pub(super) const FIRST_CHORE: Key = 1 << 62;

/// The keys of the robots' own chores end here.
const TIDY_CHORE: Key = FIRST_CHORE + (2 << u16::BITS);

/// A mission that the team gives to its robots. It is not journalled, clients do not see it, and it goes after all
/// submitted ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Chore {
    /// What the idle rule asks for.
    Idle(AgentId),
    /// Setting down a load whose mission cannot go on.
    SetDown(AgentId),
    /// Putting back what missions have left. Any robot may do it.
    Tidy,
}

impl Chore {
    pub fn key(self) -> Key {
        match self {
            Chore::Idle(agent) => FIRST_CHORE + 2 * Key::from(agent.0),
            Chore::SetDown(agent) => FIRST_CHORE + 2 * Key::from(agent.0) + 1,
            Chore::Tidy => TIDY_CHORE,
        }
    }

    pub fn robot(self) -> Option<AgentId> {
        match self {
            Chore::Idle(agent) | Chore::SetDown(agent) => Some(agent),
            Chore::Tidy => None,
        }
    }

    pub fn of(key: Key) -> Option<Chore> {
        if key == TIDY_CHORE {
            return Some(Chore::Tidy);
        }
        let number = key.checked_sub(FIRST_CHORE)?;
        let agent = AgentId((number / 2) as u16);
        Some(if number % 2 == 0 { Chore::Idle(agent) } else { Chore::SetDown(agent) })
    }
}

/// A mission that has not reached a final state.
#[derive(Clone, Debug)]
pub(crate) struct Mission {
    pub key: Key,
    /// Its state, reason and outcome follow from the phase.
    pub status: MissionStatus,
    pub(super) phase: Phase,
    /// When it got its state and reason.
    pub(super) since: Tick,
    /// When it was submitted or, with a delay or a period, when it starts.
    pub submitted: Tick,
    /// Its turns so far, if it is a series.
    pub turns: Turns,
    /// The series of which it is a turn.
    pub series: Option<Key>,
    /// Its work is to be done again, and the facts that record the last time have yet to be withdrawn.
    pub owes_renewal: bool,
    /// The facts that were withdrawn for it. Those that it does not make true again are restored when it ends.
    pub withdrawn: BTreeSet<String>,
    /// Shown while it has the team to itself and waits for a planner, once that takes a while.
    pub search_note: Option<Reason>,
    /// The robots that have done the last of its work, and are to stay.
    pub arrived: BTreeSet<AgentId>,
    pub granted: Granted,
    /// Where the robots that stay for it have come to rest, once all have.
    pub places: Option<Vec<GroundAtom>>,
    /// `None` until its instruction is read.
    pub understanding: Option<MissionSpec>,
    /// The names and rules that its words show before they are read. Set only if the model is slow.
    pub preview: Option<Preview>,
    /// The state variables that its goal prescribes.
    pub subjects: BTreeSet<String>,
    /// Its intermediate sub-goals that have been reached.
    pub reached: BTreeSet<usize>,
    /// The lasting sub-goals of an ordered mission that the dispatcher has reached.
    pub past: BTreeSet<usize>,
    /// Its executor steps that are running or in doubt.
    pub attempts: BTreeSet<String>,
    /// The missions that it could not be planned with.
    pub behind: BTreeSet<Key>,
    /// Where the objects of its goal were when it first ran, as facts.
    pub origins: Option<Vec<String>>,
    /// For the return of a load: the facts of the withdrawn mission's goal about it, which must not come true.
    pub revoked: Vec<String>,
    /// The load cannot go back, so its goal is any other place.
    pub is_diverted: bool,
    /// A robot has had to set one of its loads down on the way.
    pub has_set_down: bool,
    /// The logical time that its last plan takes after the present stage.
    pub later_time: f64,
    /// The logical time from which its plan no longer has to stand still for a timed literal.
    pub not_before: Option<f64>,
    /// What its steps have changed of the literals that are put back.
    pub ledger: Ledger,
    pub jobs: Rows,
    pub escalation: Escalation,
    pub ageing: Ageing,
    pub history: History,
    pub(super) filing: Filing,
}

/// Where the indices of `Missions` have a mission.
#[derive(Clone, Debug, Default)]
pub(super) struct Filing {
    pub is_unusual: bool,
    /// Of an active submission: its rank, and whether it is queued.
    pub standing: Option<(i64, bool)>,
    pub expiry: Option<Tick>,
    pub objects: BTreeSet<Name>,
}

/// The robots that were handed steps for a mission in an epoch that has not been followed to its end.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Granted {
    /// Those that its status does not list yet, each with its first such step.
    pub robots: BTreeMap<AgentId, (Epoch, StepIndex)>,
    /// Those that are to stay once these steps are done.
    pub staying: BTreeSet<AgentId>,
}

impl Granted {
    pub(crate) fn is_empty(&self) -> bool {
        self.robots.is_empty() && self.staying.is_empty()
    }
}

/// After this many more urgent missions have finished, the oldest mission behind them outranks all priorities. A lower
/// limit shortens its wait, but weakens priorities.
pub(super) const MAX_OVERTAKEN: u32 = 16;

/// What lets a mission go before others of its priority.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ageing {
    /// More urgent missions that finished while this was the oldest behind them.
    pub overtaken: u32,
    /// Later missions that have finished before it.
    pub passed: u32,
    /// It would miss its deadline otherwise.
    pub is_pressed: bool,
}

/// What has been tried for a mission.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    /// What the language model has been told of its allocations that had no plan.
    pub failed_allocations: Vec<String>,
    pub has_had_plan: bool,
    pub has_had_jobs: bool,
    /// The time has passed for all its jobs that are left out.
    pub is_overdue: bool,
    /// It is the return of a load, and has been unable to go on.
    pub is_guarded: bool,
    /// The robots that were in the way when it last stalled.
    pub obstruction: Option<String>,
    /// What has cut its jobs off, until the check that this has caused is over.
    pub cut_off_by: Option<Outage>,
    pub retry: Retry,
}

impl Mission {
    pub(super) fn new(key: Key, submission: Submission, now: Tick) -> Mission {
        let owes_renewal = submission.again;
        let status = MissionStatus {
            submission,
            state: State::Queued,
            reason: None,
            outcome: None,
            assumptions: Vec::new(),
            robots: Vec::new(),
            first_step_ms: None,
            total_ms: None,
            expected_ms: None,
            read_back: None,
            readings: Vec::new(),
            answers: Vec::new(),
            steps: Some(0),
            turns: None,
            tidy: None,
            jobs: Vec::new(),
            row: None,
        };
        Mission {
            key,
            status,
            phase: Phase::Reading,
            since: now,
            submitted: now,
            turns: Turns::default(),
            series: None,
            owes_renewal,
            withdrawn: BTreeSet::new(),
            search_note: None,
            arrived: BTreeSet::new(),
            granted: Granted::default(),
            places: None,
            understanding: None,
            preview: None,
            subjects: BTreeSet::new(),
            reached: BTreeSet::new(),
            past: BTreeSet::new(),
            attempts: BTreeSet::new(),
            behind: BTreeSet::new(),
            origins: None,
            revoked: Vec::new(),
            is_diverted: false,
            has_set_down: false,
            later_time: 0.0,
            not_before: None,
            ledger: Ledger::default(),
            jobs: Rows::default(),
            escalation: Escalation::default(),
            ageing: Ageing::default(),
            history: History::default(),
            filing: Filing::default(),
        }
    }

    /// Brings the status into line with the phase. Says whether that has changed it.
    pub(super) fn show(&mut self, is_paused: bool) -> bool {
        let is_held = self.phase.is_admissible()
            || matches!(self.phase, Phase::Reading | Phase::Renewing(_) | Phase::Checking(_));
        if !self.is_being_planned() {
            self.search_note = None;
        }
        let reason = if is_paused && is_held { Some(Reason::Paused) } else { self.phase.reason() };
        let reason = reason.or_else(|| self.search_note.clone());
        let late = self.status.expected_ms.and_then(|ms| self.lateness(ms)).filter(|_| self.phase.competes());
        let late = late.map(|late| format!("its deadline will be missed: the plan ends {late:.1} s late"));
        let reason = match (late, reason) {
            (Some(late), Some(reason)) => Some(format!("{late}; {reason}")),
            (late, reason) => late.or(reason.map(|reason| reason.to_string())),
        };
        let status = &mut self.status;
        let shown = (self.phase.state(), reason, self.phase.outcome());
        let has_changed = (shown.0, &shown.1, shown.2) != (status.state, &status.reason, status.outcome);
        (status.state, status.reason, status.outcome) = shown;
        has_changed
    }

    pub(crate) fn phase(&self) -> &Phase {
        &self.phase
    }

    pub(crate) fn since(&self) -> Tick {
        self.since
    }

    pub fn id(&self) -> &str {
        &self.status.submission.id
    }

    pub(crate) fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Running(_))
    }

    pub(crate) fn is_being_planned(&self) -> bool {
        matches!(self.phase, Phase::Planning { .. })
    }

    pub(crate) fn is_withdrawing(&self) -> bool {
        matches!(self.phase, Phase::Withdrawing(_))
    }

    /// See [`Phase::competes`].
    pub(crate) fn competes(&self) -> bool {
        self.phase.competes()
    }

    /// See [`Phase::is_active`].
    pub(crate) fn is_active(&self) -> bool {
        self.phase.is_active()
    }

    pub(crate) fn is_starved(&self) -> bool {
        self.ageing.overtaken >= MAX_OVERTAKEN
    }

    /// Its priority, raised if a deadline presses or it has been overtaken too often.
    pub(crate) fn rank(&self) -> i64 {
        if self.is_starved() {
            return i64::MAX;
        }
        2 * i64::from(self.status.submission.priority) + i64::from(self.ageing.is_pressed)
    }

    pub(crate) fn is_series(&self) -> bool {
        let Submission { every_ms, times, .. } = self.status.submission;
        every_ms.or(times).is_some() || self.turns.is_endless
    }

    pub(crate) fn has_had_all_turns(&self) -> bool {
        self.status.submission.times.is_some_and(|times| self.turns.ended >= times)
    }

    /// Whether its robots are to stay at its goal.
    pub(crate) fn stays(&self) -> bool {
        self.status.submission.stay_ms.is_some()
    }

    pub(crate) fn staying(&self) -> Option<&Staying> {
        match &self.phase {
            Phase::Staying(stay) => Some(stay),
            _ => None,
        }
    }

    pub(crate) fn is_chore(&self) -> bool {
        self.key >= FIRST_CHORE
    }

    pub(crate) fn subgoals(&self) -> impl Iterator<Item = &Subgoal> {
        self.understanding.iter().flat_map(|task| &task.subgoals)
    }

    /// The objects that its goal names, with repetitions.
    pub fn objects(&self) -> impl Iterator<Item = Name> {
        self.subgoals().flat_map(|subgoal| named_objects(&subgoal.goal))
    }

    pub(crate) fn names(&self, object: &Name) -> bool {
        self.objects().any(|own| own == *object)
    }

    /// Whether its sub-goals have to be reached in an order.
    pub(crate) fn is_ordered(&self) -> bool {
        !self.is_chore() && self.subgoals().any(|subgoal| !subgoal.lasting || !subgoal.after.is_empty())
    }

    /// A new plan counts a step in flight as done, and reservations do not keep a requested order. So an ordered
    /// mission joins the next plan only when its steps have ended.
    pub(crate) fn awaits_own_step(&self) -> bool {
        !self.attempts.is_empty() && self.is_ordered()
    }

    /// Its own prohibitions and constraints.
    pub(crate) fn bans(&self) -> &[Ban] {
        self.understanding.as_ref().map_or(&[], |task| &task.bans)
    }

    pub(crate) fn revoked_facts(&self) -> impl Iterator<Item = GroundAtom> {
        self.revoked.iter().filter_map(|fact| parse_ground_atom(fact).ok())
    }

    /// The sub-goals that the dispatcher works on now: those that wait for no other.
    pub(crate) fn stage(&self) -> impl Iterator<Item = (usize, &Subgoal)> {
        let is_past = |index: &usize| self.reached.contains(index) || self.past.contains(index);
        let subgoals = self.subgoals().enumerate();
        subgoals.filter(move |(index, subgoal)| !is_past(index) && subgoal.after.iter().all(is_past))
    }

    /// Whether sub-goals wait for those of its present stage.
    pub(crate) fn has_later_stage(&self) -> bool {
        let all = self.understanding.as_ref().map_or(0, |task| task.subgoals.len());
        self.reached.union(&self.past).count() + self.stage().count() < all
    }

    pub(crate) fn prepared(&self) -> Option<&Arc<Prepared>> {
        match &self.phase {
            Phase::Planned { plan, .. } => Some(plan),
            _ => None,
        }
    }

    /// The steps of its prepared plan that its present stage needs. The later steps only show that the stage is no dead
    /// end.
    pub(crate) fn planned_steps(&self) -> Option<Vec<&TimedStep>> {
        let prepared = self.prepared()?;
        if !self.has_later_stage() || prepared.is_search() {
            return Some(prepared.plan.timeline.iter().collect());
        }
        Some(prepared.steps_for(&Vec::from_iter(self.stage().map(|(index, _)| index))))
    }

    pub(crate) fn planned_acts(&self) -> Option<Vec<GroundAct>> {
        Some(self.planned_steps()?.iter().map(|step| ground_act(&step.act)).collect())
    }

    /// How long its prepared plan goes on after the present stage.
    pub(crate) fn time_after_stage(&self) -> Option<f64> {
        let ends = |steps: Vec<&TimedStep>| steps.iter().map(|it| it.start + it.duration).fold(0.0, f64::max);
        Some(ends(self.prepared()?.plan.timeline.iter().collect()) - ends(self.planned_steps()?))
    }

    /// The sub-task id under which the event log lists the mission when it is dispatched as a whole.
    pub(crate) fn subtask_id(&self) -> String {
        format!("{}/s1", self.id())
    }

    /// Whether a robot has worked on it.
    pub(crate) fn has_begun(&self) -> bool {
        !self.status.robots.is_empty()
    }

    /// The earlier of its deadline and the end of its time limit.
    pub(crate) fn due(&self) -> Option<Tick> {
        let Submission { deadline_ms, time_limit_ms, .. } = self.status.submission;
        deadline_ms.into_iter().chain(time_limit_ms).min().map(|ms| self.submitted.after_ms(ms))
    }

    pub(crate) fn age_ms(&self, now: Tick) -> f64 {
        now.since_us(self.submitted) as f64 / 1e3
    }

    /// By how many seconds it misses its deadline if it is done `ms` after its submission.
    pub(crate) fn lateness(&self, ms: f64) -> Option<f64> {
        let late = ms - self.status.submission.deadline_ms? as f64;
        (late > 0.0).then_some(late / 1e3)
    }

    pub(crate) fn is_out_of_time(&self, now: Tick) -> bool {
        let has_passed = |limit: u64| self.age_ms(now) >= limit as f64;
        !matches!(self.phase, Phase::Dormant(_) | Phase::Recurring { .. })
            && self.status.submission.time_limit_ms.is_some_and(has_passed)
    }
}
