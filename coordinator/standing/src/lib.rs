//! A team that stays up and takes missions over time.
//!
//! [`Standing`] manages missions around the [`Coordinator`] of `lamma run`. Each input is followed by one turn through its parts,
//! in the order of `Standing::take_turn`; a large team takes one turn for many inputs. From the top down, a part uses only those below it:
//!
//! | Part | Owns |
//! |---|---|
//! | `clients` | requests that wait, the dialogue, the figures |
//! | `planning` | the queue of searches, the checks, and rounds, in which all running missions are planned together |
//! | `dispatching` | the rolling plan, which is extended while the robots work |
//! | `chores` | when idle robots, halted loads and things to put back were last looked at |
//! | `lifecycle` | the events that news mean for a mission |
//! | `context` | the coordinator and the parts below but `missions`, as one view |
//! | `unavailable` | the table of what cannot be used now |
//! | `epochs` | the taking back of steps |
//! | `progress`, `robots` | whose steps the robots have; who is leaving, resting or stranded; which chargers have failed |
//! | `missions` | each mission with its phase |
//!
//! A signature tells what a function may change. It takes the parts that it changes by `&mut`, and what it reads by `&`:
//! single parts, or `&Context` for several. It returns the rest, such as `Commands`, for its caller to carry out.

mod alarm;
mod api;
mod chores;
mod clients;
mod commands;
mod context;
mod desk;
mod dispatching;
mod epochs;
mod jobs;
mod journal;
mod lifecycle;
mod metrics;
mod missions;
mod outbox;
mod overload;
mod pacing;
mod planning;
mod progress;
mod reference;
mod robots;
mod stay;
#[cfg(test)]
mod testing;
mod unavailable;
mod vocabulary;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lamma_machine::machine::service::{Activity, Service};
use lamma_machine::machine::work::Done;
use lamma_machine::machine::{Coordinator, map_job, tally};
use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planning::team::Team;
use lamma_protocol::record::{ApiObject, Entry};
use lamma_protocol::{AgentId, Input, JobId, Machine, Output, Tick};

pub use api::{
    Alarm, AlarmCause, Answer, Event, EventKind, HoldState, JobRow, JobRows, MissionStatus, Notice,
    Objective, Pause, Receipt, Rejection, Request, Resume, RobotState, RobotStatus, RuleStatus, RuleText,
    State, Stay, Submission, Ticket,
};
pub use chores::{IDLE_ROBOT, IdleRule};
use chores::{IdleRobots, Tidying};
use clients::Clients;
use context::Context;
pub use desk::Desk;
use dispatching::Dispatching;
use epochs::Cause;
pub use jobs::is_long_plan;
pub use jobs::{Check, StandingDone, StandingJob};
use journal::Journal;
pub use journal::{open_missions, standstill_record};
pub use lifecycle::booked::ended_undone;
use lifecycle::circumstances::Circumstances;
pub use lifecycle::goals::SPOKEN_UNIT;
use lifecycle::left_out::has_new_chances;
use lifecycle::renewal::Renewals;
use lifecycle::stays::Stays;
use lifecycle::tidying::has_restoring_steps_left;
use lifecycle::waiting::Explanations;
use lifecycle::{booked, endings, loads, outages, series, steps, workers};
pub use metrics::{Metrics, Shares, Times};
pub use missions::MAX_FINISHED;
use missions::{Mission, Missions};
use outbox::Outbox;
pub use overload::Overload;
use pacing::Turns;
use planning::{Planning, Rounds};
pub use reference::OpenMissions;

/// What `world.toml` says about a standing team.
#[derive(Clone, Debug, Default)]
pub struct Rules {
    /// The wall time of one unit of logical time.
    pub time_unit: Option<Duration>,
    /// The most that a step really takes from a battery, as a multiple of what the domain says.
    pub drain_factor: Option<f64>,
    /// What a robot without work does.
    pub idle: Option<IdleRule>,
    /// For each robot that waits at a place when it has no work: the fact that it is there.
    pub final_places: BTreeMap<Name, Condition>,
    /// Whether the jobs have windows, shifts, order, tools, crews or rewards, so that all missions are planned as in a run.
    pub is_project: bool,
    /// Whether the language model is asked for another reading of a blocked mission.
    pub reconsiders: bool,
    /// Whether a reading may take so long that PDDL goals shall not wait for it.
    pub has_slow_model: bool,
    /// How many instructions are read at once; at least one is. Each takes a worker.
    pub parallel_readings: usize,
}

/// The state machine of a standing team's coordinator. Requests arrive as [`StandingDone::Request`].
pub struct Standing {
    cx: Context,
    missions: Missions,
    outbox: Outbox,
    clients: Clients,
    planning: Planning,
    dispatching: Dispatching,
    idle_robots: IdleRobots,
    tidying: Tidying,
    circumstances: Circumstances,
    explanations: Explanations,
    renewals: Renewals,
    stays: Stays,
    journal: Journal,
    turns: Turns,
    /// Why no mission can be stored, so that none recurs.
    storage_fault: Option<String>,
    /// By how much the driver's clock is behind the journal, since the time of day was set back.
    clock_lag_us: u64,
}

impl Standing {
    /// The team that has journalled `records`, or a new one without any. `core` is a new coordinator: its own mission is
    /// ignored, and its time limit bounds each planning round.
    pub fn resume<'a>(
        core: Coordinator,
        records: impl IntoIterator<Item = &'a str>,
        now: Tick,
    ) -> Result<Self, JournalMismatch> {
        let mut cx = Context::new(Service::new(core, now));
        let (mut clients, mut journal) = (Clients::default(), Journal::default());
        let mut missions = Missions::default();
        let latest = journal.replay(&mut cx, &mut missions, &mut clients.dialogue.conversation, records)?;
        Ok(Standing {
            planning: Planning::resume(&cx.progress, &mut missions),
            cx,
            missions,
            outbox: Outbox::default(),
            clients,
            dispatching: Dispatching::default(),
            idle_robots: IdleRobots::default(),
            tidying: Tidying::default(),
            circumstances: Circumstances::default(),
            explanations: Explanations::default(),
            renewals: Renewals::default(),
            stays: Stays::default(),
            journal,
            turns: Turns::default(),
            storage_fault: None,
            clock_lag_us: latest.since_us(now),
        })
    }

    /// Sets the rules, before the first input.
    pub fn with_rules(mut self, rules: Rules) -> Standing {
        self.cx.core.set_drain_factor(rules.drain_factor);
        self.cx.core.set_time_unit(rules.time_unit);
        if rules.is_project {
            self.cx.core.plan_projects();
        }
        self.cx.settings = rules;
        self
    }

    /// Says why no mission can be stored, or that one can again.
    pub fn set_storage_fault(&mut self, why: Option<String>) {
        self.storage_fault = why;
    }

    /// The team with its present objects; `None` until the arbiter has said which exist.
    pub fn team(&self) -> Option<&Arc<Team>> {
        self.cx.objects.map(|_| self.cx.core.team())
    }

    /// The answer to `status` without an id.
    pub fn status(&self) -> Answer {
        let Standing { cx, missions, clients, dispatching, .. } = self;
        clients.status(cx, missions, dispatching, None).unwrap_or_default()
    }

    /// Set while the dispatcher has long been behind with its work.
    pub fn overload(&self) -> Option<Overload> {
        self.dispatching.overload(&self.cx.core)
    }

    /// A number that changes whenever [`Standing::robots`] may have.
    pub fn roster_revision(&self) -> u64 {
        self.cx.core.roster_revision()
    }

    /// The members of [`Standing::team`] that have not been removed.
    pub fn robots(&self) -> Vec<AgentId> {
        self.cx.core.agents()
    }

    /// The next notice for the outside.
    pub fn poll_notice(&mut self) -> Option<Notice> {
        self.outbox.notices.pop_front()
    }

    /// The open missions and the last [`MAX_FINISHED`] finished ones.
    pub fn missions(&self) -> impl Iterator<Item = &MissionStatus> {
        self.missions.all()
    }

    fn take_input(&mut self, now: Tick, input: Input<'_, StandingDone>) {
        let Standing { cx, missions, .. } = self;
        let now = now.after_us(self.clock_lag_us);
        cx.core.set_now(now);
        missions.set_now(now);
        match input {
            Input::Message(topic, packet) => cx.core.input(Input::Message(topic, packet)),
            Input::Frame(frame) => cx.core.input(Input::Frame(frame)),
            Input::PeerHint(agent) => cx.core.input(Input::PeerHint(agent)),
            Input::Timeout => {
                cx.core.input(Input::Timeout);
                endings::enforce_time_limits(&cx.core, &cx.progress, missions)
                    .carry_out(&mut cx.core, &mut cx.epochs);
            }
            Input::Done(job, done) => self.receive(job, done),
        }
        self.clients.follow_arbiter(&mut self.cx, &mut self.missions, &mut self.outbox, &self.dispatching);
        let size = self.cx.core.team().members.len() + self.missions.count();
        let is_due = self.turns.admits(self.cx.now(), size, self.clients.awaits_arbiter());
        if is_due {
            self.take_turn();
        } else {
            self.follow_grants();
        }
        self.publish(is_due);
    }

    /// Hands what a worker or a client has sent to the part that waits for it.
    fn receive(&mut self, job: JobId, done: StandingDone) {
        let Standing { cx, missions, outbox, clients, planning, dispatching, .. } = self;
        match done {
            StandingDone::Core(done) => match done {
                Done::Alone(planned) if !is_long_plan(job) => {
                    if planning.rounds.searched_ahead(&cx.core, job, &planned)
                        && cx.core.activity() == Activity::Executing
                    {
                        cx.epochs.request(&mut cx.core, Cause::Admission);
                    }
                }
                Done::Alone(planned) => planning.searched(cx, missions, dispatching, job, planned),
                Done::Examined(finding) => {
                    planning.checks.mission_checked(cx, missions, dispatching.plan(), finding)
                }
                Done::Enquired(progress) => dispatching.enquired(cx, missions, outbox, job, progress),
                Done::RuleRead(meaning) => clients.rule_read(&mut cx.core, &mut cx.epochs, outbox, meaning),
                Done::TurnRead(meaning) => {
                    clients.turn_read(cx, missions, job, meaning).carry_out(&mut cx.core, &mut cx.epochs)
                }
                Done::Replied(_) | Done::Resumed(_) => cx.core.input(Input::Done(job, done)),
            },
            StandingDone::Checked(stranded) => planning.checks.range_checked(&mut cx.robots, stranded),
            StandingDone::Request(ticket, request) => {
                clients.request(cx, missions, outbox, dispatching, ticket, request)
            }
            StandingDone::Amendment(ticket, amendment) => {
                clients.amend(&mut cx.core, &mut cx.epochs, ticket, amendment)
            }
        }
    }

    /// Does all that has become possible.
    fn take_turn(&mut self) {
        self.follow_steps();
        let Standing { cx, missions, .. } = self;
        endings::complete_stays(cx, missions, &mut self.stays);
        series::start_due_missions(cx, missions, self.storage_fault.as_deref());
        self.renewals.follow(&mut cx.core, &cx.vocabulary, missions);
        cx.core.note_goal_facts(std::mem::take(&mut missions.leftovers.goal_facts));
        if self.cx.core.view().frame().is_some() {
            self.follow_circumstances();
            self.hand_out_steps();
        }
        let Standing { cx, missions, outbox, .. } = self;
        self.clients.follow_up(cx, missions, outbox);
        self.planning.start(cx, missions, outbox, &mut self.dispatching);
        self.planning.checks.start_for_robot(&cx.core, &mut cx.robots, outbox);
        workers::note_grants(&cx.core, &mut cx.progress, missions, self.dispatching.plan());
    }

    /// Journals what has changed, and tells clients of it. The answer to a request must not leave before that.
    fn publish(&mut self, has_had_turn: bool) {
        let Standing { cx, missions, outbox, .. } = self;
        self.journal.write(cx, missions, outbox, &mut self.clients.dialogue.conversation);
        if has_had_turn {
            let Clients { meter, restrictions, open_jobs, .. } = &mut self.clients;
            let entries = [
                meter.measure(cx, missions),
                restrictions.next_entry(cx, missions),
                open_jobs.next_entry(cx, missions),
            ];
            for entry in entries.into_iter().flatten() {
                cx.core.write(entry);
            }
        }
        for status in missions.take_news() {
            cx.core.write(Entry::Mission(ApiObject::of(&status)));
            outbox.notices.push_back(Notice::Mission(status));
        }
    }

    /// A round's plan is handed out at any input, and may be over before the next turn.
    fn follow_grants(&mut self) {
        let Standing { cx, missions, .. } = self;
        self.planning.rounds.adopt_plan(&cx.core, &cx.vocabulary, &mut cx.progress, &mut cx.epochs, missions);
        workers::note_grants(&cx.core, &mut cx.progress, missions, None);
    }

    /// Brings the missions up to date with the newest frame.
    fn follow_steps(&mut self) {
        self.follow_grants();
        let Standing { cx, missions, outbox, planning, dispatching, .. } = self;
        let version = cx.core.view().frame().map(|frame| frame.version());
        if version == cx.progress.version {
            return;
        }
        steps::follow(cx, missions, outbox, dispatching.plan());
        let mut finished = Rounds::finished_missions(&cx.core, &cx.progress);
        // The step that closes a mission's door may be listed under another mission of the round.
        finished.retain(|key| !missions.is(*key, |it| has_restoring_steps_left(&cx.core, it)));
        planning.rounds.follow_deadlines(cx, missions).carry_out(&mut cx.core, &mut cx.epochs);
        if endings::complete_reached(
            &mut cx.core,
            &cx.vocabulary,
            &cx.robots,
            &cx.progress,
            missions,
            finished,
        )
        .is_some()
        {
            cx.progress.version = version;
        }
        planning.rounds.block_left_out(cx, missions, false);
    }

    fn follow_circumstances(&mut self) {
        let Standing { cx, missions, .. } = self;
        outages::follow_outages(cx, missions);
        let mut guards = loads::guard_diverted_loads(&cx.core, &cx.vocabulary, missions);
        guards.extend_from_slice(self.dispatching.set_downs.bans());
        let goals = missions.submitted().flat_map(Mission::subgoals).map(|subgoal| &subgoal.goal);
        if cx.core.set_passing_bans(guards) | cx.core.set_requests(goals) {
            cx.epochs.request(&mut cx.core, Cause::Rules);
            cx.generation += 1;
        }
        self.planning.rounds.note_restrictions(cx);
        self.circumstances
            .watch(&cx.core, &cx.vocabulary, &cx.robots, missions, &mut cx.generation)
            .carry_out(&mut cx.core, &mut cx.epochs);
        self.dispatching.set_downs.look(&cx.core, &cx.vocabulary, missions);
        self.idle_robots.look(cx, missions, self.dispatching.plan());
        self.dispatching.watch_batteries(cx);
        if cx.stopping.is_none() {
            self.tidying.look(&cx.core, missions, cx.generation);
        }
    }

    fn hand_out_steps(&mut self) {
        let Standing { cx, missions, .. } = self;
        booked::end_lapsed_jobs(cx, missions).carry_out(&mut cx.core, &mut cx.epochs);
        match cx.core.activity() {
            Activity::Idle if cx.core.view().is_readable() => {
                self.dispatching.leave_refused_to_planners(&cx.core, &cx.progress, missions);
                self.planning.rounds.close(cx, missions);
                self.open_plan();
            }
            Activity::Planning => self.planning.rounds.enforce_budget(cx, missions),
            Activity::Executing => self.planning.rounds.reconsider(cx, missions, &mut self.outbox),
            _ => {}
        }
        let Standing { cx, missions, outbox, .. } = self;
        // The round may have blocked further jobs.
        let lapsed = booked::end_lapsed_jobs(cx, missions);
        endings::wind_up(cx, missions, lapsed).carry_out(&mut cx.core, &mut cx.epochs);
        if cx.core.activity() == Activity::Dispatching {
            self.dispatching.dispatch(cx, missions, outbox);
        }
        if matches!(cx.core.activity(), Activity::Executing | Activity::Dispatching) {
            self.explanations.renew(&cx.core, &cx.progress, &cx.unavailable, missions);
        }
        if cx.core.activity() != Activity::Executing {
            cx.epochs.set_applicants(false);
        }
        let now = cx.now();
        cx.epochs.poll(&mut cx.core, now);
    }

    /// Takes up the open epoch: by dispatching where that is possible, and else with a round.
    fn open_plan(&mut self) {
        let Standing { cx, missions, outbox, planning, dispatching, .. } = self;
        if !cx.epochs.prepare(&mut cx.core) || cx.stopping.is_some() || missions.is_paused() {
            return;
        }
        if !planning.rounds.is_offering_again(missions) && dispatching.is_wanted(&cx.core, missions) {
            planning.rounds = Default::default();
            dispatching.begin(cx, missions, outbox);
        } else if missions.open().any(Mission::is_active) || has_new_chances(&cx.core, missions) {
            dispatching.stop(&mut cx.progress, missions, outbox);
            cx.robots.chargers.leave_to_rounds();
            planning.rounds.open(cx, missions, outbox);
            self.follow_steps();
        }
        let cx = &mut self.cx;
        if cx.core.activity() == Activity::Idle && cx.core.is_busy() {
            cx.epochs.spend(&cx.core);
            cx.progress.lineup = Default::default();
            cx.core.finish_running_steps();
        }
    }
}

/// The journal is not that of this team.
#[derive(Debug, thiserror::Error)]
#[error("the team cannot be resumed: {0}")]
pub struct JournalMismatch(String);

impl Machine for Standing {
    type Job = StandingJob;
    type Done = StandingDone;
    fn handle(&mut self, now: Tick, input: Input<'_, StandingDone>) {
        tally::counted(|| self.take_input(now, input));
    }

    fn poll_output(&mut self) -> Option<Output<StandingJob>> {
        let own = self.outbox.outputs.pop_front();
        own.or_else(|| map_job(self.cx.core.next_output()?, |_, work| Some(StandingJob::Core(work))))
    }

    fn poll_timeout(&self) -> Option<Tick> {
        let of_turn = [self.cx.epochs.due_at(), self.dispatching.dispatches_at(&self.cx.core)];
        let of_turn = of_turn.into_iter().flatten().min().map(|at| self.turns.pacing.not_before(at));
        let all = [tally::counted(|| self.cx.core.next_timeout()), self.turns.pacing.owed_at(), of_turn];
        all.into_iter().flatten().min().map(|at| Tick(at.0.saturating_sub(self.clock_lag_us)))
    }
}
