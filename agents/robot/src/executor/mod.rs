//! A robot whose steps an outside program carries out.

mod link;
pub mod wire;

use std::collections::VecDeque;

use lamma_protocol::internal::{Input, Output, Payload, released_methods};
use lamma_protocol::status::Session;
use lamma_protocol::{Awaits, Machine, Repeat, Tick};

use crate::machine::Robot;
use crate::planning::{RobotDone, RobotJob};
use link::Link;
use wire::{LinkEvent, ToExecutor};

/// What reaches a [`LinkedRobot`] from outside the bus.
#[derive(Debug)]
pub enum LinkedDone {
    /// A planning job has ended.
    Planned(RobotDone),
    /// Something happened on the connection to the executor. The job id is ignored.
    Link(LinkEvent),
}

/// A [`Robot`] with the state of its executor link. Like the robot, it does no I/O.
#[derive(Debug)]
pub struct LinkedRobot {
    robot: Robot,
    /// `None` for a simulated robot, which may share a process with real ones.
    link: Option<Link>,
    published: Option<Payload>,
    /// `None` while the arbiter has nothing to acknowledge.
    repeat: Option<Repeat>,
    outputs: VecDeque<Output<RobotJob>>,
}

impl LinkedRobot {
    /// With a session, which must differ for every start of the process, the robot has an executor.
    pub fn new(robot: Robot, session: Option<Session>) -> Self {
        let link = session.map(|session| Link::new(robot.id(), session));
        LinkedRobot { robot, link, published: None, repeat: None, outputs: VecDeque::new() }
    }

    /// The next message for the executor. One that cannot be sent on the current connection must be dropped.
    pub fn poll_command(&mut self) -> Option<ToExecutor> {
        self.link.as_mut()?.commands.pop_front()
    }

    /// Whether the next [`LinkEvent`] must wait until the arbiter has caught up.
    pub fn is_congested(&self) -> bool {
        self.link.as_ref().is_some_and(Link::is_congested)
    }

    /// Passes the robot's outputs on, with the link's report in place of its requests.
    fn relay(&mut self, now: Tick) {
        let Some(link) = &mut self.link else { return };
        self.outputs.extend(link.entries.drain(..).map(|entry| Output::Record(Box::new(entry))));
        while let Some(mut output) = self.robot.poll_typed() {
            match &mut output {
                Output::Publish(_, Payload::Request(..)) => continue,
                Output::Publish(_, Payload::Report(_, report)) if link.broken.is_some() => {
                    report.broken.clone_from(&link.broken);
                }
                Output::Finish => link.leave(),
                _ => {}
            }
            self.outputs.push_back(output);
        }
        let last = link.attempt_to_follow();
        let step = match last {
            Some(last) => self.robot.request_after(last),
            None => self.robot.pending().filter(|_| link.is_free()),
        };
        let after = last.filter(|_| step.is_some()).map(|last| last.id.clone());
        let report = link.report();
        let readiness = link.new_readiness();
        if step.is_none() && report.attempt.is_none() && report.observations.is_empty() && readiness.is_none()
        {
            (self.published, self.repeat) = (None, None);
            return;
        }
        let request = Payload::ExecutorReport { agent: self.robot.id(), report, step, after, readiness };
        let repeat = self.repeat.get_or_insert_default();
        if self.published.as_ref() != Some(&request) {
            repeat.news(now);
        } else if !repeat.take(now) {
            return;
        }
        self.published = Some(request.clone());
        self.outputs.push_back(request.publish());
    }
}

impl Machine for LinkedRobot {
    type Job = RobotJob;
    type Done = LinkedDone;

    released_methods!();

    fn handle_typed(&mut self, now: Tick, input: Input<'_, LinkedDone>) {
        let link = self.link.iter_mut();
        match input {
            Input::Done(_, LinkedDone::Link(event)) => {
                for link in link {
                    let was_broken = link.broken.is_some();
                    link.event(now, event.clone());
                    if link.broken.is_some() != was_broken {
                        self.robot.report();
                    }
                }
            }
            Input::Done(job, LinkedDone::Planned(done)) => {
                self.robot.handle_typed(now, Input::Done(job, done))
            }
            Input::Message(topic, packet) => self.robot.handle_typed(now, Input::Message(topic, packet)),
            Input::PeerHint(agent) => self.robot.handle_typed(now, Input::PeerHint(agent)),
            Input::Frame(frame) => {
                link.for_each(|link| link.see(now, &frame));
                self.robot.handle_typed(now, Input::Frame(frame));
            }
            Input::Timeout => {
                link.for_each(|link| link.timeout(now));
                self.robot.handle_typed(now, Input::Timeout);
            }
        }
        self.relay(now);
    }

    fn poll_typed(&mut self) -> Option<Output<RobotJob>> {
        self.outputs.pop_front().or_else(|| self.robot.poll_typed())
    }

    fn poll_timeout(&self) -> Option<Tick> {
        let own = [self.repeat.map(|repeat| repeat.due()), self.link.as_ref().and_then(Link::deadline)];
        Some(own.into_iter().flatten().fold(self.robot.poll_timeout()?, Tick::min))
    }

    fn awaits(&self) -> Awaits {
        if self.link.is_some() { Awaits::AnyFrame } else { self.robot.awaits() }
    }
}
