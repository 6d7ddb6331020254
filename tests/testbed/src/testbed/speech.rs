//! Carries out the outputs (`Wishes`) of the state machines in the testbed: first their journal records are written
//! (*kept*), then their messages are published (*said*) and their jobs started. A doomed process dies at a drawn point
//! in between. Many seeded `Bug`s take effect here.

use std::rc::Rc;

use lamma_machine::machine::work::Work;
use lamma_protocol::message::{Cause, Order, Refusal, Verdict};
use lamma_protocol::{
    AgentId, Envelope, Frame, JobId, Machine, Message, Node, Output, Revision, Tick, Topic,
};
use lamma_robot::RobotJob;
use lamma_simulator::Simulator;

use super::{Delivery, Testbed};
use crate::bugs::Bug;
use crate::network::{Content, arrivals};
use crate::process::Wishes;

impl Testbed<'_> {
    /// Does what a machine asks for, then sets its timer.
    pub(super) fn drain(&mut self, node: Node) {
        let timeout = match node {
            Node::Supervisor => return,
            Node::Simulator => {
                let wishes = self.arbiter.wishes();
                self.fulfil(node, wishes, |_, _, ()| {});
                self.arbiter.machine.as_ref().and_then(Machine::poll_timeout)
            }
            Node::Coordinator => {
                let wishes = self.coordinator.wishes();
                self.fulfil(node, wishes, Testbed::coordinator_job);
                self.schedules.flush(self.coordinator.machine.is_some());
                self.coordinator.machine.as_ref().and_then(Machine::poll_timeout)
            }
            Node::Robot(agent) => {
                let wishes = self.robots[agent.index()].wishes();
                self.fulfil(node, wishes, |bed, id, job| bed.robot_job(agent, id, job));
                self.robots[agent.index()].machine.as_ref().and_then(Machine::poll_timeout)
            }
        };
        let alive = timeout.map(|at| at.max(self.now.after_us(1)));
        self.set_timer(node, alive);
    }

    fn fulfil<Job>(&mut self, node: Node, wishes: Wishes<Job>, spawn: impl Fn(&mut Self, JobId, Job)) {
        let Wishes { records, others } = wishes;
        let count = others.len() as u64 + u64::from(!records.is_empty());
        let doom = if count > 0 { self.doomed.remove(&node) } else { None };
        // How many of the outputs are carried out before the process dies.
        let mut left = doom.map_or(u64::MAX, |_| self.rng.range(0, count + 1));
        if records.is_empty() && node == Node::Simulator {
            self.keep(node, Vec::new());
        }
        if !records.is_empty() {
            if left == 0 {
                let share = self.rng.fraction(1.0);
                self.disk(node).tear(records, share);
                return self.die_if(node, doom);
            }
            left -= 1;
            if self.bug == Some(Bug::SaidBeforeKept) {
                self.say_all(node, others, &mut left, spawn);
                return self.keep(node, records);
            }
            self.keep(node, records);
        }
        self.say_all(node, others, &mut left, spawn);
        self.die_if(node, doom);
    }

    fn die_if(&mut self, node: Node, doom: Option<crate::faults::Back>) {
        if let Some(back) = doom {
            self.die(node, back);
        }
    }

    fn disk(&mut self, node: Node) -> &mut crate::process::Disk {
        if node == Node::Simulator { &mut self.arbiter_disk } else { &mut self.coordinator_disk }
    }

    fn keep(&mut self, node: Node, records: Vec<String>) {
        let kept = !records.is_empty();
        let left_out = self.bug == Some(Bug::RecordLeftOut) && self.rng.chance(0.2);
        match (node, self.arbiter.machine.as_ref().map(Simulator::arbiter)) {
            // The sequencer may let several steps happen at once, none of which need be the one that it was given.
            (Node::Simulator, Some(arbiter)) if kept && self.scenario.has_hidden_state() => {
                self.checked_records += records.len();
                self.checker.kept_records(&records, arbiter);
                self.checker.order();
            }
            (Node::Simulator, Some(arbiter)) if kept => {
                self.checker.kept(&self.given, arbiter);
                self.checker.order();
            }
            (Node::Simulator, Some(arbiter)) => self.checker.still(arbiter),
            _ => self.checker.coordinator_kept(self.understood),
        }
        if kept && !left_out {
            self.disk(node).write(records);
        }
    }

    fn say_all<Job>(
        &mut self,
        node: Node,
        outputs: Vec<Output<Job>>,
        left: &mut u64,
        spawn: impl Fn(&mut Self, JobId, Job),
    ) {
        for output in outputs {
            if *left == 0 {
                return;
            }
            *left -= 1;
            match output {
                Output::Publish(topic, message) => self.say(node, topic, message),
                Output::PublishFrame(words) => self.show(words),
                Output::Spawn(id, job) => spawn(self, id, job),
                // Journal records are handled by `fulfil`. Cancellations are ignored, since the machines discard a
                // cancelled job's result.
                _ => {}
            }
        }
    }

    fn say(&mut self, node: Node, topic: Topic, mut message: Message) {
        let revision = match node {
            Node::Supervisor => return,
            Node::Simulator => self.arbiter.next_revision(),
            Node::Coordinator => self.coordinator.next_revision(),
            Node::Robot(agent) => self.robots[agent.index()].next_revision(),
        };
        let before = match self.newest.get(&topic) {
            Some(Content::Message(_, envelope)) => Some(Rc::clone(envelope)),
            _ => None,
        };
        let again = before.is_some_and(|before| before.message == message);
        match (self.bug, &mut message) {
            (Some(Bug::NothingRepeated), _) if again => return,
            (Some(Bug::OwnWay), Message::Request(_, request)) => {
                request.act.args.iter_mut().for_each(|arg| {
                    if arg == "apple" {
                        *arg = "pear".into();
                    } else if arg == "cupboard" && request.act.action == "Go" {
                        *arg = "table".into();
                    }
                });
            }
            (Some(Bug::StepRepeated), Message::Request(_, request)) if request.step.0 % 2 == 1 => {
                let last = self.newest.get(&topic);
                if let Some(Content::Message(_, envelope)) = last
                    && let Message::Request(_, last) = &envelope.message
                {
                    request.act = last.act.clone();
                }
            }
            (Some(Bug::AnswerChanged), Message::Ack(_, ack)) if again => {
                if let Verdict::Applied { .. } = ack.verdict {
                    let act = lamma_protocol::Act::new("Go", ["nowhere"]);
                    let refusal =
                        Refusal { step: ack.step, act, cause: Cause::Precondition, details: "-".into() };
                    ack.verdict = Verdict::Refused(refusal);
                }
            }
            (Some(Bug::StepsChanged), Message::Directive(_, directive)) if again => {
                if let Order::Execute(steps) = &mut directive.order {
                    steps.pop();
                }
            }
            _ => {}
        }
        match &message {
            Message::Request(agent, request) => self.checker.asked(*agent, request),
            Message::Directive(agent, directive) => {
                self.checker.directed(*agent, directive);
                self.schedules.note(*agent, directive);
            }
            Message::Ack(agent, ack) => self.checker.answered(*agent, ack),
            Message::Control { grant, .. } if self.bug == Some(Bug::GrantNotAwaited) => {
                self.forge_frame(grant.epoch);
            }
            _ => {}
        }
        self.publish(node, self.now, topic, revision, message);
    }

    /// Sends the coordinator a forged world state, so that it believes that this epoch is open.
    fn forge_frame(&mut self, epoch: lamma_protocol::Epoch) {
        if let Some(Content::Frame(words)) = self.newest.get(&Topic::Frame) {
            let mut words = words.to_vec();
            if words[1] < epoch.0 {
                (words[1], words[2]) = (epoch.0, words[2] + 1);
                let content = Content::Frame(words.into());
                self.push(self.now.after_us(1), Node::Coordinator, Delivery::Content(content));
            }
        }
    }

    fn show(&mut self, mut words: Vec<u64>) {
        if self.bug == Some(Bug::ShownAhead) && words[1] > 0 {
            words[7] += 1;
        }
        if let Ok(frame) = Frame::new(&words) {
            self.checker.shown(&frame);
            self.checker.published(frame.version(), &words);
        }
        self.send(Node::Simulator, self.now, Content::Frame(words.into()));
    }

    pub(super) fn publish(
        &mut self,
        from: Node,
        at: Tick,
        topic: Topic,
        revision: Revision,
        message: Message,
    ) {
        self.send(from, at, Content::Message(topic, Rc::new(Envelope { revision, message })));
    }

    fn send(&mut self, from: Node, sent: Tick, content: Content) {
        let topic = content.topic();
        for reader in Topic::nodes(self.robots.len() as u16).into_iter().filter(|n| topic.read_by(*n)) {
            for at in arrivals(&self.faults, &mut self.rng, (from, reader), sent) {
                self.push(at, reader, Delivery::Content(content.clone()));
            }
        }
        self.newest.insert(topic, content);
    }

    fn robot_job(&mut self, agent: AgentId, id: JobId, job: RobotJob) {
        let done = self.plans.package(agent.index(), &job);
        let at = self.now.after_us(self.rng.range(100, 40_000));
        let start = self.robots[agent.index()].revision.incarnation;
        self.push(at, Node::Robot(agent), Delivery::RobotDone(start, id, done));
    }

    fn coordinator_job(&mut self, id: JobId, job: Work) {
        let done = crate::jobs::work(job, self.scenario.understanding());
        if done.understood().is_some() {
            self.checker.model_asked();
        }
        let at = self.now.after_us(self.rng.range(100, 8_000));
        let start = self.coordinator.revision.incarnation;
        self.push(at, Node::Coordinator, Delivery::CoordinatorDone(start, id, Box::new(done)));
    }
}
