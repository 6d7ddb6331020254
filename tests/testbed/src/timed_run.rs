//! One simulated run with arrivals and faults at logical times, in one thread. No message is lost. The coordinator or the
//! simulator can be killed at a given record of its journal.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use lamma_machine::fleet::patience::Patience;
use lamma_machine::machine::work::Done;
use lamma_machine::machine::{Coordinator, CoordinatorConfig, Options};
use lamma_planner::MakespanLimits;
use lamma_planning::mission::method::Method;
use lamma_planning::mission::result::RunResult;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::mission::{Mission, Subjects};
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::plan::own_methods::OwnAllocator;
use lamma_planning::team::Team;
use lamma_protocol::liveness::Liveness;
use lamma_protocol::record::Entry;
use lamma_protocol::timing::Time;
use lamma_protocol::{
    AgentId, Envelope, Input, JobId, Machine, Message, Node, Output, Revision, Tick, Topic,
};
use lamma_robot::{Robot, RobotDone};
use lamma_simulator::{
    AgentSpec, Arbiter, OneOffFault, Outage, Simulator, SlowSpell, StepFault, TimedFaults, WorldConfig,
    WorldOptions,
};
use lamma_world::World;

use crate::jobs::{PlanCache, virtual_clock, work};
use crate::network::Content;
use crate::process::Process;
use crate::rng::Rng;
use crate::scenario::Scenario;
use crate::sites::load_world;
use crate::stimulus::{Stimulus, feed};
use crate::tap::ScheduleTap;

/// The run's time limit, in virtual milliseconds.
const TIME_LIMIT_MS: u64 = 600_000;

/// What happens in a run.
#[derive(Clone)]
pub struct TimedRun {
    pub world: World,
    /// By part of the goal; empty without arrivals.
    pub arrivals: Vec<f64>,
    pub faults: Vec<OneOffFault>,
    pub step_faults: Vec<StepFault>,
    /// Each with its start. No process is restarted for one.
    pub outages: Vec<(f64, Outage)>,
    pub detection_delay: f64,
    pub slow_spells: Vec<SlowSpell>,
    /// The times that a rate has drawn for each robot.
    pub failures: BTreeMap<AgentId, Vec<f64>>,
    pub allocator: Option<Arc<dyn OwnAllocator>>,
    /// This process dies once its journal has so many records, and is started again.
    pub crash: Option<(Node, usize)>,
    /// Draws the delays of messages.
    pub seed: u64,
}

/// What has come of a run.
pub struct Finished {
    pub result: RunResult,
    /// The simulator's event log, as it follows from its journal.
    pub log: Vec<Entry>,
    /// How many records the coordinator and the simulator have journalled.
    pub records: BTreeMap<Node, usize>,
}

impl TimedRun {
    /// A run in which nothing happens.
    pub fn of_texts(domain: &str, problem: &str) -> TimedRun {
        let world = load_world([("domain.pddl", domain.to_owned()), ("problem.pddl", problem.to_owned())]);
        TimedRun {
            world: world.expect("the texts are a world"),
            arrivals: Vec::new(),
            faults: Vec::new(),
            step_faults: Vec::new(),
            outages: Vec::new(),
            detection_delay: 0.0,
            slow_spells: Vec::new(),
            failures: BTreeMap::new(),
            allocator: None,
            crash: None,
            seed: 0,
        }
    }

    pub fn robot(&self, name: &str) -> AgentId {
        let position = self.world.task.agents.iter().position(|agent| agent.name == name);
        AgentId(position.expect("the team has the robot") as u16)
    }

    pub fn run(&self) -> Finished {
        let _clock = virtual_clock();
        let team = Team::of_world(&self.world.task);
        let robots = team.members.iter().enumerate().map(|(at, it)| Process::new(Scenario::robot_of(at, it)));
        let mut bed = Bed {
            run: self,
            coordinator: Process::new(self.coordinator(&[], Tick(0))),
            simulator: Process::new(self.simulator(&[])),
            robots: robots.collect(),
            journals: BTreeMap::new(),
            newest: BTreeMap::new(),
            agenda: BTreeMap::new(),
            schedules: ScheduleTap::default(),
            plans: PlanCache::new(),
            liveness: Liveness::default(),
            rng: Rng::new(self.seed),
            now: Tick(0),
            events: 0,
        };
        bed.nodes().into_iter().for_each(|node| bed.after(0, node, Event::Stimulus(Stimulus::Timeout)));
        let result = bed.run_to_end();
        let log = self.arbiter().whole_log(bed.journals[&Node::Simulator].iter().map(String::as_str));
        Finished {
            result,
            log: log.expect("the journal replays").into_iter().map(|(_, entry)| *entry).collect(),
            records: bed.journals.iter().map(|(node, records)| (*node, records.len())).collect(),
        }
    }

    fn arbiter(&self) -> Arbiter {
        let World { task, timing, on_lost, .. } = self.world.clone();
        let agents = task
            .agents
            .into_iter()
            .map(|it| AgentSpec { name: it.name, skills: it.actions.into_iter().collect() });
        let config = WorldConfig {
            agents: agents.collect(),
            domain: task.domain,
            objects: task.objects,
            init: task.init,
            on_lost,
            step_ms: 0,
            events: Vec::new(),
            travel: None,
        };
        Arbiter::with_options(config, WorldOptions::default().with_timing(timing))
            .expect("the world can be set up")
    }

    fn simulator(&self, journal: &[String]) -> Simulator {
        let mut faults = TimedFaults::default();
        self.faults.iter().for_each(|fault| faults.add(fault.clone()));
        self.step_faults.iter().for_each(|fault| faults.add_at_step(fault.clone()));
        for (start, outage) in &self.outages {
            faults.add_outages(*outage, Box::new(std::iter::once(*start)));
        }
        faults.set_detection_delay(Time::from_units(self.detection_delay));
        self.slow_spells.iter().for_each(|spell| faults.add_slow_spell(spell.clone()));
        self.arrivals.iter().for_each(|time| faults.add_arrival(Time::from_units(*time)));
        for (agent, times) in &self.failures {
            faults.add_failures(*agent, Box::new(times.clone().into_iter()));
        }
        if self.allocator.is_some() {
            faults.pause_for_idle_robots();
        }
        let arbiter = self.arbiter().replay(journal.iter().map(String::as_str)).expect("the journal replays");
        Simulator::continuing(arbiter.with_batched_frames(), faults)
    }

    fn understanding(&self) -> MissionSpec {
        MissionSpec::of_parts(&self.world.task.goal, &Subjects::of(&self.world.task.domain))
    }

    fn coordinator(&self, journal: &[String], now: Tick) -> Coordinator {
        let config = CoordinatorConfig {
            team: Arc::new(Team::of_world(&self.world.task)),
            mission: Mission::Divide(Some(self.understanding())),
            score: None,
            reference: None,
            method: Method::default(),
            rule: AllocationRule::Shortest,
            solve_only: false,
            expansions: 20_000,
            makespan: MakespanLimits::default(),
            time_limit_ms: TIME_LIMIT_MS,
            step_ms: 0,
            patience: Patience::default(),
        };
        let options = Options {
            improve: false,
            is_sequenced: true,
            has_failure_rate: !self.failures.is_empty(),
            ..Options::default()
        };
        let coordinator = Coordinator::resume(config, journal.iter().map(String::as_str), now)
            .expect("the team makes sense")
            .with_options(options)
            .with_allocator(self.allocator.clone())
            .with_arrivals(self.arrivals.iter().copied().map(Time::from_units).collect());
        coordinator.with_timing(self.world.timing.clone())
    }
}

enum Event {
    Stimulus(Stimulus),
    /// With the incarnation of the coordinator that asked for it.
    Worked(u32, JobId, Box<Done>),
    Planned(JobId, RobotDone),
}

struct Bed<'a> {
    run: &'a TimedRun,
    coordinator: Process<Coordinator>,
    simulator: Process<Simulator>,
    robots: Vec<Process<Robot>>,
    journals: BTreeMap<Node, Vec<String>>,
    /// The newest message on each topic, which a restarted process receives.
    newest: BTreeMap<Topic, Content>,
    agenda: BTreeMap<(Tick, u64), (Node, Event)>,
    schedules: ScheduleTap,
    plans: PlanCache,
    liveness: Liveness,
    rng: Rng,
    now: Tick,
    events: u64,
}

impl Bed<'_> {
    fn nodes(&self) -> Vec<Node> {
        let robots = (0..self.robots.len() as u16).map(|agent| Node::Robot(AgentId(agent)));
        [Node::Coordinator, Node::Simulator].into_iter().chain(robots).collect()
    }

    fn after(&mut self, us: u64, node: Node, event: Event) {
        self.events += 1;
        self.agenda.insert((self.now.after_us(us), self.events), (node, event));
    }

    fn run_to_end(&mut self) -> RunResult {
        loop {
            let ((at, _), (node, event)) = self.agenda.pop_first().expect("the coordinator has a timer");
            self.now = at;
            match node {
                Node::Coordinator | Node::Supervisor => self.deliver_to_coordinator(event),
                Node::Simulator => self.deliver_to_simulator(event),
                Node::Robot(agent) => self.deliver_to_robot(agent, event),
            }
            if let Some(result) = self.coordinator.machine.as_ref().and_then(Coordinator::result) {
                return serde_json::from_str(result).expect("the result is JSON");
            }
        }
    }

    fn deliver_to_coordinator(&mut self, event: Event) {
        let (node, incarnation) = (Node::Coordinator, self.coordinator.revision.incarnation);
        let is_handled = match event {
            Event::Worked(of, job, done) => {
                of == incarnation && answer(&mut self.coordinator, self.now, job, *done)
            }
            Event::Stimulus(stimulus) => stimulate(&mut self.coordinator, self.now, stimulus),
            Event::Planned(..) => false,
        };
        if !is_handled {
            return;
        }
        let Some(jobs) = self.drain(node, |bed| &mut bed.coordinator) else {
            self.coordinator.start(self.run.coordinator(&self.journals[&node], self.now));
            return self.rejoin(node);
        };
        self.schedules.flush(true);
        for (id, job) in jobs {
            let done = Box::new(work(job, &self.run.understanding()));
            self.after(1_000, node, Event::Worked(incarnation, id, done));
        }
    }

    fn deliver_to_simulator(&mut self, event: Event) {
        let (node, Event::Stimulus(stimulus)) = (Node::Simulator, event) else { return };
        if !stimulate(&mut self.simulator, self.now, stimulus) {
            return;
        }
        self.simulator.machine.iter_mut().for_each(|sequencer| self.schedules.supply(sequencer));
        if self.drain(node, |bed| &mut bed.simulator).is_none() {
            self.simulator.start(self.run.simulator(&self.journals[&node]));
            return self.rejoin(node);
        }
        for (id, victim) in self.simulator.machine.as_mut().map(Simulator::take_kills).unwrap_or_default() {
            let is_restart = self.run.outages.iter().any(|(_, it)| it.fault == id && it.length.is_some());
            if let (Node::Robot(agent), false) = (victim, is_restart) {
                self.kill(agent);
            }
        }
    }

    /// The supervisor tells of each death by itself.
    fn kill(&mut self, agent: AgentId) {
        self.robots[agent.index()].die();
        self.liveness.dead.extend([agent]);
        let revision = Revision { incarnation: 0, number: self.events + 1 };
        let envelope = Envelope { revision, message: Message::Liveness(self.liveness.clone()) };
        self.broadcast(Content::Message(Topic::Command, Rc::new(envelope)));
    }

    fn deliver_to_robot(&mut self, agent: AgentId, event: Event) {
        let (node, member) = (Node::Robot(agent), agent.index());
        let is_handled = match event {
            Event::Planned(job, done) => answer(&mut self.robots[member], self.now, job, done),
            Event::Stimulus(stimulus) => stimulate(&mut self.robots[member], self.now, stimulus),
            Event::Worked(..) => false,
        };
        if !is_handled {
            return;
        }
        for (id, job) in self.drain(node, |bed| &mut bed.robots[member]).unwrap_or_default() {
            let done = self.plans.package(member, &job);
            self.after(1_000, node, Event::Planned(id, done));
        }
    }

    /// Carries out a process's outputs, and gives its jobs. `None` if it has crashed before it could publish anything.
    fn drain<M: Machine>(
        &mut self,
        node: Node,
        process: impl Fn(&mut Self) -> &mut Process<M>,
    ) -> Option<Vec<(JobId, M::Job)>> {
        let wishes = process(self).wishes();
        for record in wishes.records {
            let journal = self.journals.entry(node).or_default();
            journal.push(record);
            if self.run.crash == Some((node, journal.len())) {
                process(self).die();
                return None;
            }
        }
        let mut jobs = Vec::new();
        for output in wishes.others {
            match output {
                Output::Publish(topic, message) => {
                    if let Message::Directive(agent, directive) = &message {
                        self.schedules.note(*agent, directive);
                    }
                    let revision = process(self).next_revision();
                    self.broadcast(Content::Message(topic, Rc::new(Envelope { revision, message })));
                }
                Output::PublishFrame(words) => self.broadcast(Content::Frame(words.into())),
                Output::Spawn(id, job) => jobs.push((id, job)),
                _ => {}
            }
        }
        let (now, process) = (self.now, process(self));
        let due = process.machine.as_ref().and_then(Machine::poll_timeout).map(|at| at.max(now.after_us(1)));
        if let Some(at) = due.filter(|at| process.timer.is_none_or(|set| *at < set)) {
            process.timer = Some(at);
            self.after(at.since_us(now), node, Event::Stimulus(Stimulus::Timeout));
        }
        Some(jobs)
    }

    fn rejoin(&mut self, node: Node) {
        self.after(0, node, Event::Stimulus(Stimulus::Timeout));
        for content in Vec::from_iter(self.newest.values().filter(|it| it.topic().read_by(node)).cloned()) {
            self.after(100, node, Event::Stimulus(Stimulus::Bus(content)));
        }
    }

    fn broadcast(&mut self, content: Content) {
        for reader in self.nodes().into_iter().filter(|node| content.topic().read_by(*node)) {
            let delay_us = self.rng.range(100, 900);
            self.after(delay_us, reader, Event::Stimulus(Stimulus::Bus(content.clone())));
        }
        self.newest.insert(content.topic(), content);
    }
}

/// False if the process is dead.
fn answer<M: Machine>(process: &mut Process<M>, now: Tick, job: JobId, done: M::Done) -> bool {
    process.machine.as_mut().map(|machine| machine.handle(now, Input::Done(job, done))).is_some()
}

/// False if the process is dead, or the stimulus is a timeout that an earlier one has replaced.
fn stimulate<M: Machine>(process: &mut Process<M>, now: Tick, stimulus: Stimulus) -> bool {
    if matches!(stimulus, Stimulus::Timeout) {
        if process.timer.is_some_and(|at| at > now) {
            return false;
        }
        process.timer = None;
    }
    process.machine.as_mut().map(|machine| feed(machine, now, stimulus)).is_some()
}
