//! Serves the requests of a standing team's clients. `Standing` hands each one to `Clients::request`.
//!
//! A request is answered at once, deferred until the state it needs is known, or forwarded to the arbiter and answered
//! later. Its `Ticket` pairs it with the answer.

use lamma_machine::language::reference::ReadTurn;
use lamma_machine::language::rule::{NoRule, RuleMeaning};
use lamma_machine::machine::service::{Activity, Service};
use lamma_pddl::Name;
use lamma_protocol::message::{Amendment, Object, OperatorInput};
use lamma_protocol::{AgentId, JobId, Tick};

use super::Clients;
use super::gauges::add_gauges;
use super::interventions::{Asker, list_rules};
use super::objects::{forget_removed_robots, ground_goals_again, may_remove};
use super::pauses::{ask_executors, pause, resume};
use super::robots::{find_robot, join, listed_agents, release_leavers, robot_statuses};
use super::rules::NewRule;
use crate::api::{Answer, Pause, Rejection, Request, Ticket};
use crate::commands::Commands;
use crate::context::Context;
use crate::dispatching::Dispatching;
use crate::epochs::{Cause, Epochs};
use crate::jobs::RECONSIDERING;
use crate::lifecycle::booked::follow_book;
use crate::lifecycle::goals::pending_removals;
use crate::lifecycle::reallocation::reallocated;
use crate::lifecycle::submission::look_up;
use crate::missions::Missions;
use crate::outbox::Outbox;

/// How long running steps may take to end when the team goes down. Those that do not are in doubt when it is resumed.
const DRAIN_MS: u64 = 10_000;

impl Clients {
    pub fn request(
        &mut self,
        cx: &mut Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
        dispatching: &Dispatching,
        ticket: Ticket,
        request: Request,
    ) {
        if self.must_defer(cx, &request) {
            return self.deferred.push((ticket, request));
        }
        if let Some(answer) = self.serve(cx, missions, outbox, dispatching, ticket, request).transpose() {
            outbox.answer(ticket, answer);
        }
    }

    pub fn amend(
        &mut self,
        core: &mut Service,
        epochs: &mut Epochs,
        ticket: Ticket,
        amendment: Box<Amendment>,
    ) {
        self.interventions.forward(core, epochs, Asker::Client(ticket), OperatorInput::Amend(amendment));
    }

    /// Whether a request cannot be answered before the arbiter has spoken.
    pub(crate) fn awaits_arbiter(&self) -> bool {
        !self.deferred.is_empty() || self.interventions.are_waiting()
    }

    /// `None` if the answer comes later.
    fn serve(
        &mut self,
        cx: &mut Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
        dispatching: &Dispatching,
        ticket: Ticket,
        request: Request,
    ) -> Result<Option<Answer>, Rejection> {
        let for_arbiter = match request {
            Request::Submit(submission) => return self.dialogue.submit(cx, missions, submission).map(Some),
            Request::Answer { id, answer } => {
                self.dialogue.answer(cx, missions, &id, &answer)?.carry_out(&mut cx.core, &mut cx.epochs);
                return look_up(missions, &id).map(Some);
            }
            Request::Cancel { id } => {
                self.dialogue.cancel(cx, missions, &id).carry_out(&mut cx.core, &mut cx.epochs);
                return look_up(missions, &id).map(Some);
            }
            Request::Status { id } => return self.status(cx, missions, dispatching, id.as_deref()).map(Some),
            Request::Jobs => {
                let jobs = Some(crate::lifecycle::jobs::table(&cx.core, &cx.progress, missions));
                return Ok(Some(Answer { jobs, ..Answer::default() }));
            }
            Request::SubmitJobs(_) => {
                return Err(Rejection::BadRequest("only a team on a site takes rows of jobs".into()));
            }
            Request::Wait { id } => return look_up(missions, &id).map(Some),
            Request::Events { after } => {
                return Ok(Some(Answer { events: missions.events.after(after)?, ..Answer::default() }));
            }
            Request::AddRule { id, text } => match self.rules.add(&cx.core, outbox, ticket, id, text)? {
                NewRule::Known => return Ok(Some(list_rules(&cx.core, missions))),
                NewRule::BeingRead => return Ok(None),
                NewRule::ForArbiter(rule) => rule,
            },
            Request::Rules => return Ok(Some(list_rules(&cx.core, missions))),
            Request::Leave { ref robot } | Request::Join { ref robot } => {
                let agent = find_robot(&cx.core, robot)?;
                if matches!(request, Request::Join { .. }) {
                    join(&mut cx.core, &mut cx.robots, missions, agent);
                } else {
                    cx.robots.leaving.insert(agent);
                }
                missions.touch();
                release_leavers(&mut cx.core, &cx.vocabulary, &mut cx.robots, &cx.progress, missions);
                return Ok(Some(list_robots(cx, missions, &[agent])));
            }
            Request::Pause | Request::PauseRobots(_) => {
                let whom = if let Request::PauseRobots(it) = request { it } else { Pause::default() };
                let listed = pause(cx, missions, &whom)?;
                self.pauses.await_effect(ticket, listed, whom.robots.is_empty(), cx.now());
                return Ok(None);
            }
            Request::Resume | Request::ResumeRobots(_) => {
                let names = if let Request::ResumeRobots(it) = request { it.robots } else { Vec::new() };
                let listed = resume(&mut cx.core, &mut cx.robots, missions, &names)?;
                return Ok(Some(list_robots(cx, missions, &listed)));
            }
            Request::Down => {
                cx.stopping.get_or_insert(cx.core.now());
                cx.epochs.request(&mut cx.core, Cause::Halt);
                return Ok(Some(Answer::default()));
            }
            Request::RemoveRule { id } => OperatorInput::RemoveRule { id },
            Request::Observe { observations } => OperatorInput::Observe(observations),
            Request::Resolve { attempt, done, observations: observed }
                if cx.core.tempo().overdue(cx.now()).any(|it| it.id == attempt) =>
            {
                OperatorInput::Overrule { attempt, done, observed }
            }
            Request::Resolve { attempt, done, observations: observed } => {
                OperatorInput::Resolve { attempt, done, observed }
            }
            Request::Add { name, object_type, facts } => {
                OperatorInput::Add { object: Object { name, object_type }, facts }
            }
            Request::Remove { name } => {
                may_remove(cx, missions, &name)?;
                // Otherwise the robot might take up a load while the request is on its way.
                if cx.core.team().member(&Name::new(&name)).is_some() {
                    cx.epochs.fence(&mut cx.core, Cause::Team);
                }
                OperatorInput::Remove { name }
            }
        };
        self.interventions.forward(&mut cx.core, &mut cx.epochs, Asker::Client(ticket), for_arbiter);
        Ok(None)
    }

    /// Whether a request has to wait: for the arbiter's objects, a readable state or an earlier request. An `Add` also
    /// waits for the removal of a robot, so that its slot is seen vacant before it is filled again.
    fn must_defer(&self, cx: &Context, request: &Request) -> bool {
        let is_robot = |name: Name| cx.core.team().member(&name).is_some();
        match request {
            Request::Add { .. } | Request::Remove { .. } if !self.deferred.is_empty() => true,
            Request::Add { .. } => cx.objects.is_none() || pending_removals(&cx.core).any(is_robot),
            // What is carried must be known, also after the last steps of a plan that is being closed.
            Request::Remove { .. } => {
                cx.objects.is_none()
                    || !cx.core.view().is_readable()
                    || cx.core.activity() == Activity::Granting
            }
            Request::AddRule { .. } | Request::RemoveRule { .. } => {
                !self.deferred.is_empty() || self.rules.is_busy(cx)
            }
            Request::Rules => cx.core.view().frame().is_none(),
            Request::Submit(_) | Request::Answer { .. } | Request::Leave { .. } | Request::Join { .. } => {
                cx.objects.is_none()
            }
            Request::PauseRobots(_) | Request::ResumeRobots(_) => cx.objects.is_none(),
            // A resume must not overtake the pause that it is to end.
            Request::Resume => self.deferred.iter().any(|(_, it)| matches!(it, Request::PauseRobots(_))),
            _ => false,
        }
    }

    pub fn status(
        &self,
        cx: &Context,
        missions: &Missions,
        dispatching: &Dispatching,
        id: Option<&str>,
    ) -> Result<Answer, Rejection> {
        let listed = match id {
            Some(id) => look_up(missions, id)?.missions,
            None => missions.all().cloned().collect(),
        };
        let agents = listed_agents(&cx.core);
        let mut robots = robot_statuses(cx, missions, &agents);
        add_gauges(cx, dispatching.plan(), &agents, &mut robots);
        let metrics = id.is_none().then(|| self.meter.metrics(&cx.core, missions));
        let rounds = dispatching.why_rounds(&cx.core, missions).filter(|_| id.is_none());
        let (alarms, overload) = (cx.robots.alarms.clone(), dispatching.overload(&cx.core));
        Ok(Answer {
            missions: listed,
            robots,
            metrics,
            rounds,
            alarms,
            overload,
            ..list_rules(&cx.core, missions)
        })
    }

    /// The language model has read an instruction.
    pub(crate) fn turn_read(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        job: JobId,
        read: ReadTurn,
    ) -> Commands {
        if job == RECONSIDERING {
            self.dialogue.reconsidered(missions, read.meaning);
            return Commands::default();
        }
        let Some(key) = self.readings.finish(&cx.core, missions, job, &read) else {
            return Commands::default();
        };
        // An answer or a rule may change the instruction's preview, so it is made again when needed.
        missions.note(key, |mission| mission.preview = None);
        if missions.is(key, |mission| mission.understanding.is_some()) {
            reallocated(missions, key, read.meaning);
            return Commands::default();
        }
        self.dialogue.turn_read(cx, missions, key, read.meaning)
    }

    pub(crate) fn rule_read(
        &mut self,
        core: &mut Service,
        epochs: &mut Epochs,
        outbox: &mut Outbox,
        meaning: Result<RuleMeaning, NoRule>,
    ) {
        if let Some((ticket, rule)) = self.rules.read(outbox, meaning) {
            self.interventions.forward(core, epochs, Asker::Client(ticket), rule);
        }
    }

    /// Takes note of what the arbiter has done, and takes up the requests that have waited for that.
    pub(crate) fn follow_arbiter(
        &mut self,
        cx: &mut Context,
        missions: &mut Missions,
        outbox: &mut Outbox,
        dispatching: &Dispatching,
    ) {
        let before = std::mem::replace(&mut cx.objects, cx.core.view().generation());
        if before != cx.objects {
            let has_other_robots =
                self.roster.replace(cx.core.roster_revision()) != Some(cx.core.roster_revision());
            let mut commands = match has_other_robots {
                true => forget_removed_robots(&cx.core, &mut cx.robots, missions),
                false => Commands::default(),
            };
            commands.append(ground_goals_again(cx, missions, before.is_none()));
            commands.carry_out(&mut cx.core, &mut cx.epochs);
            cx.closures.ignore(cx.core.timed_predicates());
        }
        follow_book(cx, missions).carry_out(&mut cx.core, &mut cx.epochs);
        for (asker, answer) in self.interventions.take_answers(&mut cx.core, missions) {
            match asker {
                Asker::Client(ticket) => outbox.answer(ticket, answer),
                Asker::Dialogue => self
                    .dialogue
                    .rule_imposed(cx, missions, answer.map(drop))
                    .carry_out(&mut cx.core, &mut cx.epochs),
            }
        }
        for (ticket, request) in std::mem::take(&mut self.deferred) {
            self.request(cx, missions, outbox, dispatching, ticket, request);
        }
    }

    /// Carries out what has been asked for and takes time: leaving, a pause, going down, and the dialogue.
    pub(crate) fn follow_up(&mut self, cx: &mut Context, missions: &mut Missions, outbox: &mut Outbox) {
        release_leavers(&mut cx.core, &cx.vocabulary, &mut cx.robots, &cx.progress, missions);
        ask_executors(&mut cx.core, &cx.robots);
        if missions.is_paused() {
            cx.epochs.request(&mut cx.core, Cause::Halt);
        }
        self.pauses.answer(cx, missions, outbox);
        if let Some(since) = cx.stopping {
            go_down(&mut cx.core, since);
        }
        if !self.rules.is_busy(cx)
            && let Some(rule) = self.dialogue.next_rule(missions)
        {
            self.interventions.forward(&mut cx.core, &mut cx.epochs, Asker::Dialogue, rule);
        }
        self.dialogue.follow(cx, missions, outbox);
        self.readings.start(cx, missions, outbox, &self.dialogue);
    }
}

fn list_robots(cx: &Context, missions: &Missions, agents: &[AgentId]) -> Answer {
    Answer { robots: robot_statuses(cx, missions, agents), ..Answer::default() }
}

/// Once the steps in flight have ended, publishes a result: that makes the supervisor end the processes.
fn go_down(core: &mut Service, since: Tick) {
    let drained = core.activity() == Activity::Idle && core.running_attempts().next().is_none();
    if drained || core.now() >= since.after_ms(DRAIN_MS) {
        core.shut_down();
    }
}
