//! A robot whose steps an outside program, its executor, carries out.
//!
//! [`LinkedRobot`] wraps the robot's state machine. `lamma-team` owns the connection: it passes in
//! [`LinkEvent`]s and sends the commands that it polls. The robot learns of its attempts from frames
//! (published versions of the world state), and the arbiter sends it a *wake* when a frame has news for it.

mod hold;
mod link;
pub mod wire;

use std::collections::VecDeque;

use lamma_protocol::message::Verdict;
use lamma_protocol::status::Session;
use lamma_protocol::{Awaits, Envelope, Input, Interest, Machine, Message, Output, Repeat, Tick};

use crate::machine::Robot;
use crate::planning::{RobotDone, RobotJob};
use link::Link;
use wire::{LinkEvent, ToExecutor};

/// The interval of reports without news while a step runs. The arbiter doubts the step after five times as
/// long.
const SIGN_OF_LIFE_MS: u64 = 2_000;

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
    published: Option<Message>,
    /// `None` while the arbiter has nothing to acknowledge.
    repeat: Option<Repeat>,
    /// The report is not repeated before this time.
    quiet_until: Tick,
    /// When the report is next due, while it has no news.
    sign_of_life: Option<Tick>,
    /// The arbiter's wakes arrive, so the robot need not watch the frames for its answers.
    is_woken: bool,
    asks_with_end: bool,
    outputs: VecDeque<Output<RobotJob>>,
}

impl LinkedRobot {
    /// With a session, which must differ for every start of the process, the robot has an executor.
    pub fn new(robot: Robot, session: Option<Session>) -> Self {
        let link = session.map(|session| Link::new(robot.id(), session));
        LinkedRobot {
            robot: robot.linked(link.is_some()),
            link,
            published: None,
            repeat: None,
            quiet_until: Tick(0),
            sign_of_life: None,
            is_woken: false,
            asks_with_end: false,
            outputs: VecDeque::new(),
        }
    }

    /// Lets the robot request its next step in the report that ends the previous one, which saves a round
    /// trip. Fault experiments need separate messages, to kill a robot between its steps.
    #[must_use]
    pub fn asking_with_end(self, asks_with_end: bool) -> Self {
        LinkedRobot { asks_with_end, ..self }
    }

    /// Says whether another member has the same connection to the executor, and records what happens to it.
    #[must_use]
    pub fn sharing_executor(mut self, is_shared: bool) -> Self {
        self.link.iter_mut().for_each(|link| link.shares_executor = is_shared);
        self
    }

    /// Its executor gets the facts of these predicates that name the robot. The robot joins the team only
    /// when the executor has corrected them, so that nothing is planned or judged on the problem's initial
    /// facts alone.
    #[must_use]
    pub fn watching(mut self, predicates: Vec<String>) -> Self {
        if let Some(link) = self.link.as_mut().filter(|_| !predicates.is_empty()) {
            link.watch(predicates);
        }
        self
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
        if link.completes_survey() {
            self.robot.report();
        }
        while let Some(mut output) = self.robot.poll_output() {
            match &mut output {
                Output::Publish(_, Message::Request(..)) => continue,
                Output::Publish(_, Message::Report(..)) if link.is_surveying() => continue,
                Output::Publish(_, Message::Report(_, report)) if link.broken.is_some() => {
                    report.broken.clone_from(&link.broken);
                }
                Output::Finish => link.leave(),
                _ => {}
            }
            self.outputs.push_back(output);
        }
        let last = link.attempt_to_follow(self.asks_with_end);
        let step = match last {
            Some(last) => self.robot.request_after(last),
            None => self.robot.pending().filter(|_| link.is_free()),
        };
        let after = last.filter(|_| step.is_some()).map(|last| last.id.clone());
        let report = link.report();
        let readiness = link.new_readiness();
        let asks_nothing = step.is_none() && report.observations.is_empty() && readiness.is_none();
        let is_idle = asks_nothing && report.attempt.is_none();
        let is_quiet = asks_nothing && link.is_shown_running();
        let request = Message::ExecutorReport { agent: self.robot.id(), report, step, after, readiness };
        let is_due = if is_idle || is_quiet {
            self.published = None;
            self.repeat = None;
            is_quiet && self.is_sign_of_life_due(now)
        } else {
            self.is_due(&request, now)
        };
        if !is_quiet {
            self.sign_of_life = None;
        }
        if is_due {
            self.outputs.push_back(request.publish());
        }
    }

    fn is_sign_of_life_due(&mut self, now: Tick) -> bool {
        let is_due = self.sign_of_life.take_if(|due| *due <= now).is_some();
        self.sign_of_life.get_or_insert(now.after_ms(SIGN_OF_LIFE_MS));
        is_due
    }

    /// Whether to publish `request` now. A changed one is sent at once, and repeated until a frame shows it.
    fn is_due(&mut self, request: &Message, now: Tick) -> bool {
        let repeat = self.repeat.get_or_insert_default();
        if self.published.as_ref() != Some(request) {
            repeat.news(now);
            self.published = Some(request.clone());
        } else if now < self.quiet_until || !repeat.take(now) {
            return false;
        }
        self.quiet_until = now.after_ms(self.robot.repeat_ms().min(SIGN_OF_LIFE_MS));
        true
    }
}

impl Machine for LinkedRobot {
    type Job = RobotJob;
    type Done = LinkedDone;
    fn handle(&mut self, now: Tick, input: Input<'_, LinkedDone>) {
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
            Input::Done(job, LinkedDone::Planned(done)) => self.robot.handle(now, Input::Done(job, done)),
            Input::Message(_, Envelope { message: Message::Wake(_, version), .. }) => {
                self.is_woken = true;
                // There is nothing new to report before that frame.
                return link.for_each(|link| link.want_frame(Some(version)));
            }
            Input::Message(topic, envelope) => {
                // A refusal may have overwritten a wake.
                if matches!(&envelope.message, Message::Ack(_, ack) if matches!(ack.verdict, Verdict::Refused(_)))
                {
                    link.for_each(|link| link.want_frame(None));
                    // After a transient refusal, the step is asked for again by a repetition.
                    self.quiet_until = now;
                }
                self.robot.handle(now, Input::Message(topic, envelope));
            }
            Input::PeerHint(agent) => self.robot.handle(now, Input::PeerHint(agent)),
            Input::Frame(frame) => {
                link.for_each(|link| link.see(now, &frame));
                self.robot.handle(now, Input::Frame(frame));
            }
            Input::Timeout => {
                link.for_each(|link| link.timeout(now));
                self.robot.handle(now, Input::Timeout);
            }
        }
        self.relay(now);
    }

    fn poll_output(&mut self) -> Option<Output<RobotJob>> {
        self.outputs.pop_front().or_else(|| self.robot.poll_output())
    }

    fn poll_timeout(&self) -> Option<Tick> {
        let own = [
            self.repeat.map(|repeat| repeat.due().max(self.quiet_until)),
            self.sign_of_life,
            self.link.as_ref().and_then(Link::deadline),
        ];
        Some(own.into_iter().flatten().fold(self.robot.poll_timeout()?, Tick::min))
    }

    fn interest(&self) -> Option<Interest> {
        // A vehicle's driver is also told where the other vehicles are.
        self.robot.interest().filter(|_| !self.link.as_ref().is_some_and(Link::is_watching))
    }

    fn awaits(&self) -> Awaits {
        match &self.link {
            Some(link) if link.wants_frame() || !self.is_woken && self.repeat.is_some() => Awaits::AnyFrame,
            // The end of its step comes with a wake.
            Some(link) if link.has_open_attempts() => Awaits::NoFrame,
            _ => self.robot.awaits(),
        }
    }
}
