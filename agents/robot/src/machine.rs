//! The robot's state machine: joins, plans what it is given, carries out its steps.
//!
//! The coordinator's *directives* bring either *packages* (planning requests, which run as jobs outside the
//! machine) or steps. The robot requests each step from the arbiter, and follows its progress in *frames*
//! (published versions of the world state). It repeats its report to the coordinator, since messages may be
//! lost.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::Domain;
use lamma_pddl::multi_agent::own_name;
use lamma_protocol::message::{
    Ack, Act, Directive, Order, Package, PackageReport, PlanResult, Report, Request, Share, Step,
};
use lamma_protocol::record::{Entry, Ordered};
use lamma_protocol::status::Attempt;
use lamma_protocol::{
    AgentId, Awaits, Epoch, Frame, Input, Interest, JobId, Machine, Message, Output, PackageId, Repeat,
    Revision, StepIndex, Tick,
};

use crate::execute::Execution;
use crate::planning::{RobotDone, RobotJob};

/// The settings with which a robot starts.
#[derive(Clone, Debug)]
pub struct RobotConfig {
    /// Its place in the roster.
    pub id: AgentId,
    /// Its process, for the record.
    pub pid: u32,
    /// Its own domain, or why it has none.
    pub domain: Result<Arc<Domain>, String>,
    /// Bound of one search, in expanded states.
    pub expansions: u64,
    /// What it tells the coordinator of its own task when it joins, if that does not come from elsewhere.
    pub share: Option<Share>,
}

/// What the robot is doing.
#[derive(Debug)]
enum Phase {
    /// It has no steps in this epoch.
    Idle,
    /// It carries out its steps.
    Executing(Execution),
    /// The run is over.
    Left,
}

/// A robot.
#[derive(Debug)]
pub struct Robot {
    config: RobotConfig,
    /// Its name, where its place in the roster may pass to another robot.
    name: Option<Name>,
    /// Its link to an executor makes and repeats its requests.
    is_linked: bool,
    /// Whether it refuses steps that its domain does not have.
    checks_steps: bool,
    epoch: Epoch,
    phase: Phase,
    /// The packages that it is planning, in any phase.
    jobs: BTreeMap<JobId, PackageId>,
    plans: Vec<PackageReport>,
    heard: Option<Revision>,
    answered: Option<Revision>,
    /// The last frame without its facts, kept while the robot has no step to take, so that new steps can
    /// start without a further frame. `None` if the event loop delivers that frame again.
    seen: Option<Vec<u64>>,
    next_job: u64,
    /// When the last input came.
    now: Tick,
    /// When to repeat the report, and a request that waits for its answer.
    repeat: Repeat,
    /// The least time between sending a message and repeating it, in milliseconds. `quiet_until` is when that
    /// time ends.
    repeat_ms: u64,
    quiet_until: Tick,
    outputs: VecDeque<Output<RobotJob>>,
}

impl Robot {
    /// A robot that is about to join.
    pub fn new(config: RobotConfig) -> Self {
        Robot {
            config,
            name: None,
            is_linked: false,
            checks_steps: false,
            epoch: Epoch(0),
            phase: Phase::Idle,
            jobs: BTreeMap::new(),
            plans: Vec::new(),
            heard: None,
            answered: None,
            seen: Some(Vec::new()),
            next_job: 0,
            now: Tick(0),
            repeat: Repeat::default(),
            repeat_ms: 0,
            quiet_until: Tick(0),
            outputs: VecDeque::new(),
        }
    }

    /// Makes it ignore steps of other robots. Its process may outlive its removal by a moment, and its executor must not
    /// get the steps of the robot that has taken its place.
    #[must_use]
    pub fn only_as(self, name: &str) -> Self {
        Robot { name: Some(Name::new(name)), ..self }
    }

    /// Makes it refuse each step that is no action of its own domain, whoever has planned it.
    #[must_use]
    pub fn checking_steps(self, checks_steps: bool) -> Self {
        Robot { checks_steps, ..self }
    }

    /// Makes the robot repeat its messages at most once in `repeat_ms` milliseconds.
    #[must_use]
    pub fn repeating_after(self, repeat_ms: u64) -> Self {
        Robot { repeat_ms, ..self }
    }

    /// Makes the robot keep no frame, since a frame grows with the team. The event loop must then deliver the
    /// newest frame whenever the robot gets steps.
    #[must_use]
    pub fn keeping_no_frame(self) -> Self {
        Robot { seen: None, ..self }
    }

    /// A new robot with this one's settings, in another place of the roster. The two share one copy of their domain.
    #[must_use]
    pub fn twin(&self, id: AgentId) -> Self {
        let Robot { checks_steps, repeat_ms, .. } = *self;
        Robot { checks_steps, repeat_ms, ..Robot::new(RobotConfig { id, ..self.config.clone() }) }
    }

    /// Whether its domain could be read.
    pub fn has_domain(&self) -> bool {
        self.config.domain.is_ok()
    }

    pub(crate) fn repeat_ms(&self) -> u64 {
        self.repeat_ms
    }

    pub(crate) fn linked(self, is_linked: bool) -> Self {
        Robot { is_linked, ..self }
    }

    pub(crate) fn id(&self) -> AgentId {
        self.config.id
    }

    /// The request that waits for its answer.
    pub(crate) fn pending(&self) -> Option<Request> {
        let Phase::Executing(execution) = &self.phase else { return None };
        execution.pending()
    }

    /// The request for the step that follows an open attempt.
    pub(crate) fn request_after(&self, last: &Attempt) -> Option<Request> {
        let Phase::Executing(execution) = &self.phase else { return None };
        execution.request_at(if last.epoch == execution.epoch() {
            last.step.next()
        } else {
            execution.done()
        })
    }

    fn directive(&mut self, revision: Revision, directive: Directive) {
        if self.heard.is_some_and(|heard| revision <= heard) || directive.epoch < self.epoch {
            return;
        }
        self.heard = Some(revision);
        let entered = directive.epoch > self.epoch;
        if entered {
            self.enter(directive.epoch);
        }
        let (order, count) = match &directive.order {
            Order::Stand => (Ordered::Stand, 0),
            Order::Plan(packages) => (Ordered::Plan, packages.len() as u32),
            Order::Execute(steps) => (Ordered::Execute, steps.len() as u32),
            Order::Continue { first, steps } => {
                (Ordered::Execute, first.0.saturating_add(steps.len() as u32))
            }
            Order::Leave => (Ordered::Leave, 0),
        };
        let before = self.outputs.len();
        let new = match directive.order {
            Order::Stand => false,
            Order::Plan(packages) => self.plan(packages),
            Order::Execute(steps) => self.execute(0, steps),
            Order::Continue { first, steps } => self.execute(first.index(), steps),
            Order::Leave => self.leave(),
        };
        // A repeated directive gets no report: a large team that answered each would keep its coordinator
        // busy for ever.
        if entered || new {
            let entry = Entry::Ordered { epoch: self.epoch.0, order, count };
            self.outputs.insert(before, Output::Record(Box::new(entry)));
            self.report();
        }
    }

    fn ack(&mut self, revision: Revision, ack: &Ack) {
        if self.answered.is_some_and(|seen| revision < seen) {
            return;
        }
        self.answered = Some(revision);
        if let Phase::Executing(execution) = &mut self.phase
            && execution.answer(ack)
            && (execution.refused().is_some() || execution.finished())
        {
            self.report();
        }
    }

    fn leave(&mut self) -> bool {
        self.cancel_jobs();
        self.phase = Phase::Left;
        self.outputs.push_back(Output::Finish);
        true
    }

    /// A new epoch voids the jobs, plans and steps of the old one.
    fn enter(&mut self, epoch: Epoch) {
        self.cancel_jobs();
        self.epoch = epoch;
        self.plans.clear();
        self.phase = Phase::Idle;
    }

    fn cancel_jobs(&mut self) {
        self.outputs.extend(std::mem::take(&mut self.jobs).into_keys().map(Output::Cancel));
    }

    /// Begins with the packages that it does not know, and forgets those no longer listed; true if it begins any.
    fn plan(&mut self, packages: Vec<Package>) -> bool {
        let Ok(domain) = self.config.domain.clone() else { return false };
        let listed: BTreeSet<PackageId> = packages.iter().map(|package| package.id).collect();
        self.plans.retain(|plan| listed.contains(&plan.id));
        let jobs = &mut self.jobs;
        self.outputs
            .extend(jobs.iter().filter(|(_, id)| !listed.contains(id)).map(|(job, _)| Output::Cancel(*job)));
        jobs.retain(|_, id| listed.contains(id));
        let first = self.next_job;
        for package in packages {
            let known =
                self.plans.iter().any(|p| p.id == package.id) || jobs.values().any(|id| *id == package.id);
            if known {
                continue;
            }
            let job = JobId(self.next_job);
            self.next_job += 1;
            jobs.insert(job, package.id);
            let work = RobotJob { package, domain: domain.clone(), expansions: self.config.expansions };
            self.outputs.push_back(Output::Spawn(job, work));
        }
        self.next_job > first
    }

    /// Begins to carry out the steps from the index `first` on, or appends those that are new. True if that puts it to work:
    /// more steps for a robot that has some left are no news for anybody.
    fn execute(&mut self, first: usize, steps: Vec<Step>) -> bool {
        let is_own =
            |name: &Name, step: &Step| step.act.args.first().is_some_and(|actor| *name == actor.as_str());
        if self.name.as_ref().is_some_and(|name| !steps.iter().all(|step| is_own(name, step))) {
            return false;
        }
        self.cancel_jobs();
        // A coordinator that sends steps has received the plans, so reports need not repeat them.
        self.plans.clear();
        let was_working = matches!(&self.phase, Phase::Executing(execution) if !execution.finished());
        if let Phase::Executing(execution) = &mut self.phase {
            if !execution.extend(first, steps) {
                return false;
            }
        } else {
            self.phase = Phase::Executing(Execution::new(self.config.id, self.epoch, first, steps));
        }
        if let (true, Phase::Executing(execution), Ok(domain)) =
            (self.checks_steps, &mut self.phase, &self.config.domain)
        {
            execution.check(|act| objection(domain, act));
        }
        let seen = self.seen.as_mut().map(std::mem::take).unwrap_or_default();
        if let Ok(frame) = Frame::new(&seen) {
            self.frame(&frame);
        }
        !was_working
    }

    fn planned(&mut self, job: JobId, done: RobotDone) {
        if self.jobs.remove(&job).is_some() {
            let (steps, why) = match &done.answer.result {
                PlanResult::Found(acts) => (Some(acts.len() as u32), None),
                PlanResult::Infeasible(why) | PlanResult::GaveUp(why) | PlanResult::Malformed(why) => {
                    (None, Some(why.clone()))
                }
            };
            self.write(Entry::Planned { epoch: self.epoch.0, steps, why, us: done.elapsed_us });
            self.plans.push(done);
            self.report();
        }
    }

    fn frame(&mut self, frame: &Frame<'_>) {
        let execution = match &mut self.phase {
            Phase::Executing(execution) if execution.epoch() == frame.epoch() => execution,
            _ => return self.keep(frame),
        };
        let (before, was_refused) = (execution.done(), execution.refused().is_some());
        let request = execution.look(frame);
        let changed = execution.done() != before;
        if !was_refused && execution.refused().is_some() {
            return self.report();
        }
        if let Some(request) = request {
            if !self.is_linked {
                self.note_news();
            }
            self.write(Entry::Requested { epoch: request.epoch.0, step: request.step.0 + 1 });
            self.outputs.push_back(Message::Request(self.config.id, request).publish());
        }
        if self.finished() {
            self.keep(frame);
            if changed {
                self.report();
            }
        }
    }

    fn keep(&mut self, frame: &Frame<'_>) {
        if let Some(seen) = &mut self.seen {
            *seen = frame.without_facts();
        }
    }

    fn note_news(&mut self) {
        self.repeat.news(self.now);
        self.quiet_until = self.now.after_ms(self.repeat_ms);
    }

    fn write(&mut self, entry: Entry) {
        self.outputs.push_back(Output::Record(Box::new(entry)));
    }

    fn finished(&self) -> bool {
        matches!(&self.phase, Phase::Executing(execution) if execution.finished())
    }

    pub(crate) fn report(&mut self) {
        self.note_news();
        self.say_report();
    }

    fn say_report(&mut self) {
        let (done, refused) = match &self.phase {
            Phase::Executing(execution) => (execution.done(), execution.refused().cloned()),
            Phase::Idle | Phase::Left => (StepIndex(0), None),
        };
        let report = Report {
            epoch: self.epoch,
            pid: self.config.pid,
            plans: self.plans.clone(),
            done,
            refused,
            broken: self.config.domain.as_ref().err().cloned(),
            share: self.config.share.clone().filter(|_| self.epoch == Epoch(0)),
        };
        self.outputs.push_back(Message::Report(self.config.id, report).publish());
    }

    fn repeat(&mut self) {
        if self.now < self.quiet_until || !self.repeat.take(self.now) {
            return;
        }
        self.quiet_until = self.now.after_ms(self.repeat_ms);
        self.say_report();
        if let Some(request) = self.pending() {
            self.outputs.push_back(Message::Request(self.config.id, request).publish());
        }
    }
}

/// Why a step is no action of this domain, if it is none. Preconditions are left to the arbiter, which has
/// the world state.
fn objection(domain: &Domain, act: &Act) -> Option<String> {
    // Where domains use one name for different actions, the team's name for it says whose it is.
    let own = own_name(&act.action, act.args.first().map_or("", String::as_str));
    let named = |name: &str| domain.actions.iter().find(|action| action.name == name);
    let Some(action) = named(&act.action).or_else(|| named(own)) else {
        return Some(format!("the robot's own domain has no action {}", act.action));
    };
    let (given, expected) = (act.args.len(), action.params.len());
    (given != expected)
        .then(|| format!("{} has {expected} parameters in the robot's own domain, not {given}", act.action))
}

impl Machine for Robot {
    type Job = RobotJob;
    type Done = RobotDone;
    fn handle(&mut self, now: Tick, input: Input<'_, RobotDone>) {
        if matches!(self.phase, Phase::Left) {
            return;
        }
        self.now = now;
        match input {
            Input::Message(_, envelope) => match envelope.message {
                Message::Directive(_, directive) => self.directive(envelope.revision, directive),
                Message::Ack(_, ack) => self.ack(envelope.revision, &ack),
                Message::Stop(_) => {
                    self.leave();
                }
                // Who is lost is the coordinator's affair.
                Message::Liveness(_) => {}
                _ => self
                    .outputs
                    .push_back(Output::Log("received a message that is not meant for a robot".into())),
            },
            Input::Frame(frame) => self.frame(&frame),
            Input::Done(job, done) => self.planned(job, done),
            // Who is gone is the coordinator's affair.
            Input::PeerHint(_) => {}
            Input::Timeout => self.repeat(),
        }
    }

    fn poll_output(&mut self) -> Option<Output<RobotJob>> {
        self.outputs.pop_front()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        (!matches!(self.phase, Phase::Left)).then_some(self.repeat.due().max(self.quiet_until))
    }

    fn interest(&self) -> Option<Interest> {
        Some(match &self.phase {
            Phase::Executing(execution) => execution.interest(),
            Phase::Idle | Phase::Left => Interest::default(),
        })
    }

    fn awaits(&self) -> Awaits {
        match &self.phase {
            Phase::Executing(execution) => execution.awaits(),
            // Without steps, the robot waits for a directive and needs no frame.
            Phase::Idle | Phase::Left => Awaits::NoFrame,
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain};

    use super::*;

    #[test]
    fn a_step_that_the_domain_does_not_have_is_never_requested() {
        let text =
            "(define (domain d) (:predicates (lit ?l)) (:action light :parameters (?r ?l) :effect (lit ?l)))";
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let step = |act| Step::new(act, Vec::new());
        for foreign in [Act::new("weld", ["ada", "lamp"]), Act::new("light", ["ada"])] {
            let mut execution =
                Execution::new(AgentId(0), Epoch(1), 0, vec![step(Act::new("LIGHT--ada", ["ada", "lamp"]))]);
            execution.check(|act| objection(&domain, act));
            execution.extend(0, vec![step(foreign.clone()); 2]);
            execution.check(|act| objection(&domain, act));
            assert!(execution.request_at(StepIndex(0)).is_some());
            assert!(execution.request_at(StepIndex(1)).is_none(), "{foreign}");
        }
    }

    #[test]
    fn steps_keep_their_indices_when_those_before_them_are_left_out() {
        let steps = |indices: std::ops::Range<u32>| {
            Vec::from_iter(indices.map(|index| Step::new(Act::new("go", [index]), Vec::new())))
        };
        let known = |execution: &Execution| {
            let requests = (0..12).filter_map(|index| execution.request_at(StepIndex(index)));
            let own = requests.filter(|request| request.act == Act::new("go", [request.step.0]));
            Vec::from_iter(own.map(|request| request.step.0))
        };
        let mut execution = Execution::new(AgentId(0), Epoch(1), 2, steps(2..4));
        assert!(!execution.extend(3, steps(3..4)));
        assert!(execution.extend(3, steps(3..6)));
        assert_eq!(known(&execution), [2, 3, 4, 5]);
        assert!(execution.extend(8, steps(8..10)));
        assert_eq!(known(&execution), [8, 9]);
    }

    #[test]
    fn steps_that_are_done_are_forgotten() {
        let step = || vec![Step::new(Act::new("go", ["a"]), Vec::new())];
        let mut execution = Execution::new(AgentId(0), Epoch(1), 0, step());
        let verdict = lamma_protocol::message::Verdict::Applied { version: 1 };
        assert!(execution.answer(&Ack { epoch: Epoch(1), step: StepIndex(0), verdict }));
        assert!(execution.extend(0, [step(), step()].concat()));
        assert_eq!([0, 1].map(|index| execution.request_at(StepIndex(index)).is_some()), [false, true]);
    }
}
