//! The event loop of a written scenario. Time passes only while the caller waits or asks.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_machine::machine::work::{Done, Work};
use lamma_planner::{VirtualClock, WorldState};
use lamma_protocol::record::Entry;
use lamma_protocol::status::Session;
use lamma_protocol::{AgentId, Envelope, Input, JobId, Machine, Node, Output, Revision, Tick};
use lamma_robot::executor::wire::{FromExecutor, Hello, LinkEvent, ToExecutor};
use lamma_robot::executor::{LinkedDone, LinkedRobot};
use lamma_robot::{Bidder, Robot, RobotConfig};
use lamma_simulator::Arbiter;
use lamma_standing::{
    Answer, MissionStatus, Notice, Objective, Rejection, Request, Standing, StandingDone, StandingJob,
    Submission, Ticket, is_long_plan,
};

use super::executor::{Conduct, Step};
use super::setup::{EXPANSIONS, Execution, Setup};
use crate::jobs::{virtual_clock, with_effort};
use crate::network::Content;
use crate::rng::Rng;
use crate::stimulus::{Stimulus, feed};

/// How long a request may go unanswered.
const ANSWER_MS: u64 = 60_000;

enum Event {
    Input(Node, Stimulus),
    /// The time of the step with this index is over.
    StepIsDue(usize),
}

/// What the executor observes at the end of a step, given the simulator's state just before.
type Observer = Box<dyn Fn(&Step, &WorldState) -> Vec<String>>;

/// The coordinator, the simulator and the robots of a standing team, with their executor.
pub struct VirtualTeam {
    /// All that the executor has been given, in order.
    pub steps: Vec<Step>,
    /// The event log.
    pub record: Vec<(Tick, Entry)>,
    /// The counted effort of the coordinator's workers.
    pub effort: Duration,
    /// How often a mission has been given to all planners.
    pub searches: usize,
    setup: Setup,
    conduct: Box<dyn Fn(&Step) -> Conduct>,
    observer: Observer,
    coordinator: Standing,
    journal: Vec<String>,
    arbiter: Arbiter,
    robots: Vec<(LinkedRobot, Bidder)>,
    names: Vec<String>,
    channels: BTreeSet<usize>,
    now: Tick,
    rng: Rng,
    _clock: VirtualClock,
    agenda: BTreeMap<(Tick, u64), Event>,
    scheduled: u64,
    timers: BTreeMap<Node, Tick>,
    revisions: BTreeMap<Node, Revision>,
    answers: BTreeMap<Ticket, Result<Answer, Rejection>>,
}

/// What a scenario does.
impl VirtualTeam {
    /// Starts the team, and gives it the time to join.
    pub fn up(setup: Setup) -> VirtualTeam {
        let members = setup.team();
        let session = (setup.execution != Execution::Simulated).then_some(Session(1));
        let robots = (0..).zip(&members.members).map(|(id, member)| {
            let domain = Ok(member.domain.clone());
            let config = RobotConfig { id: AgentId(id), pid: 0, domain, expansions: EXPANSIONS, share: None };
            (LinkedRobot::new(Robot::new(config), session).asking_with_end(true), Bidder::default())
        });
        let mut team = VirtualTeam {
            steps: Vec::new(),
            record: Vec::new(),
            effort: Duration::ZERO,
            searches: 0,
            conduct: Box::new(|_| Conduct::Succeeds),
            observer: Box::new(|_, _| Vec::new()),
            coordinator: setup.coordinator(&[], Tick(0)),
            journal: Vec::new(),
            arbiter: setup.arbiter(),
            robots: robots.collect(),
            names: members.members.iter().map(|member| member.name.to_string()).collect(),
            channels: members.channels().collect(),
            _clock: virtual_clock(),
            now: Tick(0),
            rng: Rng::new(setup.seed),
            agenda: BTreeMap::new(),
            scheduled: 0,
            timers: BTreeMap::new(),
            revisions: BTreeMap::new(),
            answers: BTreeMap::new(),
            setup,
        };
        for node in team.nodes() {
            team.start(node);
            if let (Node::Robot(agent), Some(_)) = (node, session) {
                team.link(agent, LinkEvent::Connected);
                team.link(agent, LinkEvent::Message(FromExecutor::Hello(Hello::default())));
            }
        }
        team.wait(100);
        team
    }

    /// Says what becomes of each step from now on, also of those that hang.
    pub fn set_conduct(&mut self, conduct: impl Fn(&Step) -> Conduct + 'static) {
        self.conduct = Box::new(conduct);
        for index in 0..self.steps.len() {
            if self.steps[index].conduct == Some(Conduct::Hangs) {
                self.end_step(index);
            }
        }
    }

    /// The steps that have all these words hang, fail or are in doubt. All others succeed.
    pub fn set_fault(&mut self, words: &str, conduct: Conduct) {
        let words = words.to_owned();
        self.set_conduct(move |step| if step.has(&words) { conduct } else { Conduct::Succeeds });
    }

    /// Says what the executor observes with each step from now on.
    pub fn set_observer(&mut self, observer: impl Fn(&Step, &WorldState) -> Vec<String> + 'static) {
        self.observer = Box::new(observer);
    }

    /// The executor sends a message about a robot.
    pub fn report(&mut self, robot: &str, message: FromExecutor) {
        let member = self.names.iter().position(|name| name == robot).expect("the team has the robot");
        self.link(AgentId(member as u16), LinkEvent::Message(message));
    }

    /// The coordinator dies, and goes on from its journal.
    pub fn restart_coordinator(&mut self) {
        self.agenda.retain(|_, event| !matches!(event, Event::Input(Node::Coordinator, _)));
        self.coordinator = self.setup.coordinator(&self.journal, self.now);
        self.start(Node::Coordinator);
    }

    pub fn ask(&mut self, request: Request) -> Result<Answer, Rejection> {
        let ticket = Ticket(self.scheduled);
        let request = Stimulus::Team(JobId(0), Box::new(StandingDone::Request(ticket, request)));
        self.after(100, Event::Input(Node::Coordinator, request));
        let end = self.now.after_ms(ANSWER_MS);
        while !self.answers.contains_key(&ticket) && self.handle_next(end) {}
        self.answers.remove(&ticket).expect("the team answers")
    }

    /// Submits a PDDL goal, or else an instruction whose reading needs no confirmation.
    pub fn submit(&mut self, id: &str, text: &str) {
        let objective = if text.starts_with('(') { Objective::Goal } else { Objective::Instruction };
        let mut submission = Submission::new(id, objective(text.into()));
        submission.confirm = Some(false);
        self.ask(Request::Submit(submission)).expect("the mission is accepted");
    }

    pub fn wait(&mut self, ms: u64) {
        let end = self.now.after_ms(ms);
        while self.handle_next(end) {}
        self.now = end;
    }

    pub fn now(&self) -> Tick {
        self.now
    }

    pub fn missions(&self) -> impl Iterator<Item = &MissionStatus> {
        self.coordinator.missions()
    }

    pub fn mission(&self, id: &str) -> &MissionStatus {
        self.missions().find(|mission| mission.submission.id == id).expect("the team has the mission")
    }

    pub fn hung(&self) -> impl Iterator<Item = &Step> {
        self.steps.iter().filter(|step| step.conduct == Some(Conduct::Hangs))
    }

    /// The simulator's.
    pub fn state(&self) -> &WorldState {
        self.arbiter.state()
    }

    /// The executor's steps and the changes of the missions, line by line.
    pub fn story(&self) -> String {
        let mut lines =
            Vec::from_iter(self.steps.iter().map(|it| (it.began, format!("{it}: {:?}", it.conduct))));
        for (at, entry) in &self.record {
            let entry = serde_json::json!(entry);
            if entry["kind"] == "mission" {
                lines.push((*at, format!("{} is {}: {}", entry["id"], entry["state"], entry["reason"])));
            }
        }
        lines.sort_by_key(|(at, _)| *at);
        lines.iter().map(|(at, line)| format!("{:8.3} {line}\n", at.0 as f64 / 1e6)).collect()
    }
}

/// The loop.
impl VirtualTeam {
    fn nodes(&self) -> Vec<Node> {
        let robots = (0..self.robots.len() as u16).map(|agent| Node::Robot(AgentId(agent)));
        [Node::Coordinator, Node::Simulator].into_iter().chain(robots).collect()
    }

    fn start(&mut self, node: Node) {
        let revision = self.revisions.entry(node).or_default();
        *revision = Revision { incarnation: revision.incarnation + 1, number: 0 };
        self.timers.insert(node, self.now);
        self.after(0, Event::Input(node, Stimulus::Timeout));
    }

    fn after(&mut self, us: u64, event: Event) {
        self.scheduled += 1;
        self.agenda.insert((self.now.after_us(us), self.scheduled), event);
    }

    fn link(&mut self, agent: AgentId, event: LinkEvent) {
        self.after(100, Event::Input(Node::Robot(agent), Stimulus::Robot(JobId(0), LinkedDone::Link(event))));
    }

    /// False if no event is due by `end`.
    fn handle_next(&mut self, end: Tick) -> bool {
        let Some(next) = self.agenda.first_entry().filter(|next| next.key().0 <= end) else { return false };
        self.now = next.key().0;
        match next.remove() {
            Event::StepIsDue(index) => self.end_step(index),
            Event::Input(node, stimulus) => self.deliver(node, stimulus),
        }
        true
    }

    fn deliver(&mut self, node: Node, stimulus: Stimulus) {
        if matches!(stimulus, Stimulus::Timeout) {
            if self.timers.get(&node).is_none_or(|at| *at > self.now) {
                return;
            }
            self.timers.remove(&node);
        }
        match node {
            Node::Robot(agent) => self.deliver_to_robot(agent, stimulus),
            Node::Simulator => {
                feed(&mut self.arbiter, self.now, stimulus);
                self.drain(node, |team| &mut team.arbiter);
            }
            Node::Coordinator | Node::Supervisor => self.deliver_to_coordinator(stimulus),
        }
    }

    fn deliver_to_robot(&mut self, agent: AgentId, stimulus: Stimulus) {
        let (node, member) = (Node::Robot(agent), agent.index());
        match stimulus {
            Stimulus::Robot(job, done) => self.robots[member].0.handle(self.now, Input::Done(job, done)),
            other => feed(&mut self.robots[member].0, self.now, other),
        }
        for (id, job) in self.drain(node, |team| &mut team.robots[member].0) {
            let bid = job.run_with(&mut self.robots[member].1, &AtomicBool::new(false));
            self.after(1_000, Event::Input(node, Stimulus::Robot(id, LinkedDone::Planned(bid))));
        }
        while let Some(command) = self.robots[member].0.poll_command() {
            if let ToExecutor::Start(assignment) = command {
                let units = assignment.duration.max(1.0) * (0.95 + self.rng.fraction(0.1));
                self.after((units * self.setup.unit_us as f64) as u64, Event::StepIsDue(self.steps.len()));
                self.steps.push(Step::new(agent, self.channels.contains(&member), assignment, self.now));
            }
        }
    }

    fn end_step(&mut self, index: usize) {
        self.steps[index].conduct = Some((self.conduct)(&self.steps[index]));
        let observations = (self.observer)(&self.steps[index], self.state());
        if let Some(report) = self.steps[index].report(observations) {
            self.link(self.steps[index].agent, LinkEvent::Message(report));
        }
    }

    fn deliver_to_coordinator(&mut self, stimulus: Stimulus) {
        match stimulus {
            Stimulus::Team(job, done) => self.coordinator.handle(self.now, Input::Done(job, *done)),
            other => feed(&mut self.coordinator, self.now, other),
        }
        for (id, job) in self.drain(Node::Coordinator, |team| &mut team.coordinator) {
            let (done, effort) = with_effort(|| self.work(job));
            self.effort += effort;
            self.searches += usize::from(is_long_plan(id));
            // The robots drive on during a search, as they do in a real team.
            self.after(
                effort.as_micros() as u64,
                Event::Input(Node::Coordinator, Stimulus::Team(id, Box::new(done))),
            );
        }
        while let Some(notice) = self.coordinator.poll_notice() {
            if let Notice::Answer(ticket, answer) = notice {
                self.answers.insert(ticket, answer);
            }
        }
    }

    fn work(&self, job: StandingJob) -> StandingDone {
        let cancel = &AtomicBool::new(false);
        match job {
            StandingJob::Check(check) => StandingDone::Checked(check.run(cancel)),
            StandingJob::Core(Work::ReadTurn(turn)) => {
                StandingDone::Core(Done::TurnRead(self.setup.read(&turn)))
            }
            StandingJob::Core(work) => {
                StandingDone::Core(work.run_without_model(cancel).expect("a standing team asks no question"))
            }
        }
    }

    /// Carries out a state machine's outputs, and gives its jobs.
    fn drain<M: Machine>(
        &mut self,
        node: Node,
        machine: impl Fn(&mut Self) -> &mut M,
    ) -> Vec<(JobId, M::Job)> {
        let mut jobs = Vec::new();
        while let Some(output) = machine(self).poll_output() {
            match output {
                Output::Persist(record) if node == Node::Coordinator => self.journal.push(record),
                Output::Publish(topic, message) => {
                    let revision = self.revisions[&node].next();
                    self.revisions.insert(node, revision);
                    self.broadcast(Content::Message(topic, Rc::new(Envelope { revision, message })));
                }
                Output::PublishFrame(words) => self.broadcast(Content::Frame(words.into())),
                Output::Spawn(id, job) => jobs.push((id, job)),
                Output::Record(entry) => self.record.push((self.now, *entry)),
                _ => {}
            }
        }
        let due = machine(self).poll_timeout();
        if let Some(at) = due.filter(|at| self.timers.get(&node).is_none_or(|set| at < set)) {
            self.timers.insert(node, at);
            self.after(at.since_us(self.now).max(100), Event::Input(node, Stimulus::Timeout));
        }
        jobs
    }

    fn broadcast(&mut self, content: Content) {
        for reader in self.nodes().into_iter().filter(|node| content.topic().read_by(*node)) {
            let delay_us = self.rng.range(500, 700);
            self.after(delay_us, Event::Input(reader, Stimulus::Bus(content.clone())));
        }
    }
}
