//! A robot's progress through its steps of one epoch. The robot's state machine passes in frames (published
//! versions of the world state) and the arbiter's answers, and takes out the requests to send. A step is
//! requested when its gates (precedence constraints) are open; a robot with an executor may ask ahead.

use lamma_protocol::message::{Ack, Act, Cause, Gate, Refusal, Request, Step, Verdict};
use lamma_protocol::{AgentId, Awaits, Epoch, Frame, Interest, StepIndex};

/// The steps of one epoch and how far they are.
#[derive(Clone, Debug)]
pub(crate) struct Execution {
    agent: AgentId,
    epoch: Epoch,
    /// The index of the first of the `steps`. Earlier steps are done.
    first: usize,
    steps: Vec<Step>,
    done: StepIndex,
    asked: Option<StepIndex>,
    /// A gate of the first unrequested step that was closed in the last frame.
    closed: Option<Gate>,
    refused: Option<Refusal>,
    /// How many steps the robot has checked, and the first that it will not take.
    checked: usize,
    rejected: Option<Box<Refusal>>,
}

impl Execution {
    pub fn new(agent: AgentId, epoch: Epoch, first: usize, steps: Vec<Step>) -> Self {
        Execution {
            agent,
            epoch,
            first,
            steps,
            done: StepIndex(0),
            asked: None,
            closed: None,
            refused: None,
            checked: 0,
            rejected: None,
        }
    }

    /// Adds `steps`, which begin at the index `first`. Earlier steps that it lacks are done. True if any step
    /// is new.
    pub(crate) fn extend(&mut self, first: usize, steps: Vec<Step>) -> bool {
        let known = self.end();
        if first > known {
            self.first = first;
            self.steps = steps;
        } else {
            // A standing team's epoch may last for days.
            let done = self.done.index().clamp(self.first, known);
            self.steps.drain(..done - self.first);
            self.first = done;
            self.steps.extend(steps.into_iter().skip(known - first));
        }
        self.end() > known
    }

    /// The index behind its last step.
    fn end(&self) -> usize {
        self.first + self.steps.len()
    }

    fn step(&self, index: StepIndex) -> Option<&Step> {
        self.steps.get(index.index().checked_sub(self.first)?)
    }

    /// Checks the steps that are new. The first with an objection is refused when its turn comes, and never requested.
    pub fn check(&mut self, objection: impl Fn(&Act) -> Option<String>) {
        let mut new = (self.first..).zip(&self.steps).skip(self.checked.saturating_sub(self.first));
        self.rejected = self.rejected.take().or_else(|| {
            new.find_map(|(index, Step { act, .. })| {
                let (step, details) = (StepIndex(index as u32), objection(act)?);
                Some(Box::new(Refusal { step, act: act.clone(), cause: Cause::NotAllowed, details }))
            })
        });
        self.checked = self.end();
    }

    fn is_rejected(&self, index: StepIndex) -> bool {
        self.rejected.as_ref().is_some_and(|rejected| rejected.step <= index)
    }

    pub(crate) fn epoch(&self) -> Epoch {
        self.epoch
    }

    pub fn done(&self) -> StepIndex {
        self.done
    }

    pub(crate) fn refused(&self) -> Option<&Refusal> {
        self.refused.as_ref()
    }

    pub fn finished(&self) -> bool {
        self.done.index() >= self.end()
    }

    /// Reads the robot's progress and the open gates from a frame. Returns the request to send, if a step has
    /// become possible.
    pub fn look(&mut self, frame: &Frame<'_>) -> Option<Request> {
        if frame.epoch() != self.epoch || self.refused.is_some() {
            return None;
        }
        self.done = self.done.max(frame.progress(self.agent));
        if self.is_rejected(self.done) {
            self.refused = self.rejected.as_deref().cloned();
            return None;
        }
        let position = self.done.index().checked_sub(self.first)?;
        let step = self.steps.get(position)?;
        // Robots are woken in the roster's order, so the last gate tends to open last, and one wake-up does.
        let closed = |step: &Step| step.gates.iter().rfind(|gate| !frame.open(**gate)).copied();
        if self.asked != Some(self.done) {
            self.closed = closed(step);
            if self.closed.is_some() {
                return None;
            }
        }
        let next = self.steps.get(position + 1);
        self.closed = next.and_then(closed);
        (self.asked.replace(self.done) != Some(self.done)).then(|| self.request(step))
    }

    /// The frame for which the robot must be woken. While a request is unanswered and the next step has a
    /// closed gate, it sleeps until that gate opens: the answer is of no use before then.
    pub(crate) fn awaits(&self) -> Awaits {
        match self.closed {
            _ if self.finished() || self.refused.is_some() => Awaits::NoFrame,
            Some(gate) => Awaits::Opening(gate),
            None if self.asked == Some(self.done) => {
                Awaits::Opening(Gate { agent: self.agent, done: self.done.next() })
            }
            None => Awaits::AnyFrame,
        }
    }

    /// All that must be done before the robot has something new to request or report.
    pub(crate) fn interest(&self) -> Interest {
        if self.finished() || self.refused.is_some() {
            return Interest::default();
        }
        let next = if self.asked == Some(self.done) { self.done.next() } else { self.done };
        let next = next.max(StepIndex(self.first as u32));
        let mut gates = vec![Gate { agent: self.agent, done: next }];
        // A rejected step is refused whatever its gates say.
        if let Some(step) = self.step(next).filter(|_| !self.is_rejected(next)) {
            gates.extend(&step.gates);
        }
        Interest { epoch: self.epoch, gates }
    }

    /// The request that is waiting for an answer, to be sent again.
    pub(crate) fn pending(&self) -> Option<Request> {
        let asked = self.asked.filter(|asked| *asked == self.done && self.refused.is_none())?;
        self.step(asked).map(|step| self.request(step))
    }

    /// The request for a step, made early: the executor's attempt at the previous step is not settled yet. The arbiter
    /// holds the request until the step's gates are open.
    pub(crate) fn request_at(&self, index: StepIndex) -> Option<Request> {
        let step = self.step(index).filter(|_| self.refused.is_none() && !self.is_rejected(index))?;
        Some(Request { step: index, ..self.request(step) })
    }

    fn request(&self, step: &Step) -> Request {
        Request::new(self.epoch, self.done, step.clone())
    }

    /// Takes the arbiter's answer. True if something has changed.
    pub fn answer(&mut self, ack: &Ack) -> bool {
        if ack.epoch != self.epoch || ack.step != self.done {
            return false;
        }
        match &ack.verdict {
            Verdict::Applied { .. } => self.done = self.done.next(),
            // A request that was too early, or of an old epoch, needs no repair: a frame opens the gate, or a
            // directive brings the new epoch.
            Verdict::Refused(refusal) if refusal.cause.is_transient() => {
                (self.asked, self.closed) = (None, None);
                return false;
            }
            Verdict::Refused(refusal) => self.refused = Some(refusal.clone()),
        }
        true
    }
}
