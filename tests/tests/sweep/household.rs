//! A household's team in one thread, with nothing going wrong: what a run reports, and the simulator's own world after
//! it. The machines are the very ones that run as processes.

use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_domains::world::WorldSetup;
use lamma_lm::{Offline, Script};
use lamma_machine::baselines::written::{NotWritten, WriteInput};
use lamma_machine::fleet::patience::Patience;
use lamma_machine::household::decompose::interpret_in_household;
use lamma_machine::household::team::{household_limits, team, travel};
use lamma_machine::language::author::Author;
use lamma_machine::language::interpreted::Interpreted;
use lamma_machine::machine::work::Done;
use lamma_machine::machine::{Coordinator, CoordinatorConfig};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_planning::mission::Mission;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::method::Method;
use lamma_planning::mission::result::RunResult;
use lamma_planning::plan::allocation::AllocationRule;
use lamma_protocol::{
    AgentId, Envelope, Frame, Input, JobId, Machine, Message, Node, Output, Revision, Tick, Topic,
};
use lamma_robot::{Robot, RobotConfig, RobotDone};
use lamma_simulator::{AgentSpec, Arbiter, WorldConfig};

/// Bound of each search, in expanded states.
const EXPANSIONS: u64 = 20_000;
/// When a run that has not ended counts as stuck, in virtual milliseconds.
const LONGEST_MS: u64 = 600_000;

/// What came of a run.
pub struct Ended {
    /// What it says.
    pub report: RunResult,
    /// What is so.
    pub world: WorldState,
}

/// The embedded language model, told the scene.
pub struct Reader<'a> {
    /// The model.
    pub model: &'a mut Offline,
    /// The scene.
    pub setup: &'a WorldSetup,
    /// What was said.
    pub instruction: Instruction,
}

impl<'a> Reader<'a> {
    /// A reader that asks where it is not sure.
    pub fn new(model: &'a mut Offline, setup: &'a WorldSetup, text: &str) -> Self {
        let instruction = Instruction { text: text.into(), assume: false, deadline: Duration::from_secs(60) };
        Reader { model, setup, instruction }
    }
}

impl Author for Reader<'_> {
    fn interpret(
        &mut self,
        facts: BTreeSet<GroundAtom>,
        _: Option<&str>,
        cancel: &AtomicBool,
    ) -> Interpreted {
        interpret_in_household(self.model, self.setup, &facts, &self.instruction, false, cancel)
    }

    fn write(
        &mut self,
        _: &WriteInput,
        _: &dyn Fn(&Script) -> Vec<String>,
        _: &AtomicBool,
    ) -> Result<Script, NotWritten> {
        Err(NotWritten::Failed("the embedded model writes no plans".into()))
    }
}

#[expect(clippy::large_enum_variant, reason = "nearly all are messages")]
enum Given {
    Message(Topic, Envelope),
    Frame(Rc<[u64]>),
    Planned(JobId, RobotDone),
    Thought(JobId, Box<Done>),
    Timeout,
}

/// A machine and what it said last.
struct Part<M> {
    machine: M,
    revision: Revision,
}

impl<M: Machine> Part<M> {
    fn new(machine: M) -> Self {
        Part { machine, revision: Revision::default() }
    }

    fn next_revision(&mut self) -> Revision {
        self.revision = self.revision.next();
        self.revision
    }

    fn outputs(&mut self) -> Vec<Output<M::Job>> {
        std::iter::from_fn(|| self.machine.poll_output()).collect()
    }
}

struct House<'a> {
    reader: Reader<'a>,
    coordinator: Part<Coordinator>,
    arbiter: Part<Arbiter>,
    robots: Vec<Part<Robot>>,
    queue: VecDeque<(Node, Given)>,
    now: Tick,
}

/// Carries an instruction out; an error says what went wrong with the run itself.
pub fn run(reader: Reader<'_>) -> Result<Ended, String> {
    let setup = reader.setup;
    let team = Arc::new(team(setup));
    let robot = |(index, member): (usize, &lamma_planning::team::Member)| {
        Part::new(Robot::new(RobotConfig {
            id: AgentId(index as u16),
            pid: index as u32,
            domain: Ok(member.domain.clone()),
            expansions: EXPANSIONS,
            share: None,
        }))
    };
    let robots = team.members.iter().enumerate().map(robot).collect();
    let agents = setup.members.iter().map(|m| AgentSpec {
        name: Name::new(&m.name),
        skills: m.domain.actions.iter().map(|a| a.name.clone()).collect(),
    });
    let arbiter = Arbiter::new(WorldConfig {
        domain: setup.domain.clone(),
        objects: setup.objects.clone(),
        init: setup.init.clone(),
        agents: agents.collect(),
        on_lost: setup.on_lost.clone(),
        step_ms: 0,
        events: Vec::new(),
        travel: travel(setup).map(Arc::new),
    });
    let coordinator = Coordinator::new(CoordinatorConfig {
        team,
        mission: Mission::Divide(None),
        score: None,
        reference: None,
        method: Method::default(),
        rule: AllocationRule::Shortest,
        solve_only: false,
        expansions: EXPANSIONS,
        makespan: household_limits(),
        time_limit_ms: LONGEST_MS,
        step_ms: 0,
        patience: Patience::default(),
    })?;
    let mut house = House {
        reader,
        coordinator: Part::new(coordinator),
        arbiter: Part::new(arbiter.map_err(|e| e.to_string())?),
        robots,
        queue: VecDeque::new(),
        now: Tick(0),
    };
    house.carry_out()
}

impl House<'_> {
    fn carry_out(&mut self) -> Result<Ended, String> {
        let nodes = Topic::nodes(self.robots.len() as u16);
        nodes.iter().for_each(|&node| self.hear_out(node));
        loop {
            while let Some((node, given)) = self.queue.pop_front() {
                self.hand(node, given);
                self.hear_out(node);
            }
            if let Some(json) = self.coordinator.machine.result() {
                let report = serde_json::from_str(json).map_err(|e| e.to_string())?;
                return Ok(Ended { report, world: self.arbiter.machine.state().clone() });
            }
            // Nobody has anything to do before the next alarm.
            let alarms = nodes.iter().filter_map(|&node| Some((self.alarm(node)?, node)));
            let Some((at, node)) = alarms.min() else { return Err("everybody waits for ever".into()) };
            if at > Tick(0).after_ms(LONGEST_MS + 1_000) {
                return Err("the run does not end".into());
            }
            self.now = self.now.max(at);
            self.queue.push_back((node, Given::Timeout));
        }
    }

    fn alarm(&self, node: Node) -> Option<Tick> {
        match node {
            Node::Supervisor => None,
            Node::Simulator => self.arbiter.machine.poll_timeout(),
            Node::Coordinator => self.coordinator.machine.poll_timeout(),
            Node::Robot(agent) => self.robots[agent.index()].machine.poll_timeout(),
        }
    }

    fn hand(&mut self, node: Node, given: Given) {
        let now = self.now;
        match node {
            Node::Supervisor => {}
            Node::Simulator => feed(&mut self.arbiter, now, given, |_| None),
            Node::Coordinator => feed(&mut self.coordinator, now, given, |given| match given {
                Given::Thought(job, done) => Some((job, *done)),
                _ => None,
            }),
            Node::Robot(agent) => feed(&mut self.robots[agent.index()], now, given, |given| match given {
                Given::Planned(job, done) => Some((job, done)),
                _ => None,
            }),
        }
    }

    /// Does what a machine asks for, at once.
    fn hear_out(&mut self, node: Node) {
        let never = AtomicBool::new(false);
        match node {
            Node::Supervisor => {}
            Node::Simulator => {
                for output in self.arbiter.outputs() {
                    self.say(node, output);
                }
            }
            Node::Coordinator => {
                for output in self.coordinator.outputs() {
                    match output {
                        Output::Spawn(id, job) => {
                            let done = Box::new(job.run(&mut self.reader, &AtomicBool::new(false)));
                            self.queue.push_back((node, Given::Thought(id, done)));
                        }
                        output => self.say(node, output),
                    }
                }
            }
            Node::Robot(agent) => {
                for output in self.robots[agent.index()].outputs() {
                    match output {
                        Output::Spawn(id, job) => {
                            self.queue.push_back((node, Given::Planned(id, job.run(&never))));
                        }
                        output => self.say(node, output),
                    }
                }
            }
        }
    }

    fn say<Job>(&mut self, from: Node, output: Output<Job>) {
        match output {
            Output::Publish(topic, message) => {
                let revision = match from {
                    Node::Simulator => self.arbiter.next_revision(),
                    Node::Robot(agent) => self.robots[agent.index()].next_revision(),
                    Node::Coordinator | Node::Supervisor => self.coordinator.next_revision(),
                };
                self.send(
                    topic,
                    |message: &Message| {
                        Given::Message(topic, Envelope { revision, message: message.clone() })
                    },
                    &message,
                );
            }
            Output::PublishFrame(words) => {
                let words: Rc<[u64]> = words.into();
                self.send(Topic::Frame, |words: &Rc<[u64]>| Given::Frame(words.clone()), &words);
            }
            _ => {}
        }
    }

    fn send<T>(&mut self, topic: Topic, given: impl Fn(&T) -> Given, what: &T) {
        let readers = Topic::nodes(self.robots.len() as u16).into_iter().filter(|node| topic.read_by(*node));
        let readers = readers.filter(|node| *node != Node::Supervisor);
        self.queue.extend(readers.map(|node| (node, given(what))));
    }
}

fn feed<M: Machine>(
    process: &mut Part<M>,
    now: Tick,
    given: Given,
    done: impl Fn(Given) -> Option<(JobId, M::Done)>,
) {
    let machine = &mut process.machine;
    match given {
        Given::Message(topic, envelope) => machine.handle(now, Input::Message(topic, envelope)),
        Given::Frame(words) => {
            if let Ok(frame) = Frame::new(&words) {
                machine.handle(now, Input::Frame(frame));
            }
        }
        Given::Timeout => machine.handle(now, Input::Timeout),
        given => {
            if let Some((job, done)) = done(given) {
                machine.handle(now, Input::Done(job, done));
            }
        }
    }
}
