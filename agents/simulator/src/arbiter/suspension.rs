//! The times of running steps under outages. A step is *suspended* while one of its robots stands still, and ends so much
//! later. A step that must end after a suspended one is held at its end.

use lamma_planner::timed::SEPARATION;
use lamma_protocol::message::Request;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Awaited, Epoch, StepIndex};

use super::Arbiter;
use crate::open_step::{Begun, Stretch};
use crate::open_steps::StepKey;

/// The times of a step that is running, or has only just ended.
#[derive(Clone, Copy)]
pub(crate) struct Span {
    pub start: Time,
    /// Without suspensions.
    pub duration: Time,
    pub end: Time,
}

impl Arbiter {
    /// The robot's steps that are running or have only just ended, the latest first.
    pub(crate) fn recent_steps(&self, agent: AgentId) -> impl Iterator<Item = (Epoch, StepIndex, Span)> {
        let open = self.open.of_agent(agent).rev().map(|key| &self.open[key].begun).map(|it| {
            (
                it.request.epoch,
                it.request.step,
                Span { start: it.start, duration: it.duration(), end: it.end },
            )
        });
        let closed = self.steps.continuing.iter().flat_map(|it| it.closed.iter().rev());
        open.chain(closed.filter(move |it| it.agent == agent).map(|it| {
            (it.epoch, it.step, Span { start: it.start, duration: it.end - it.start, end: it.end })
        }))
    }

    fn open_step(&self, id: (AgentId, Epoch, StepIndex)) -> Option<&Begun> {
        self.open.of_agent(id.0).map(|key| &self.open[key].begun).find(|begun| begun.id() == id)
    }

    /// For a step that begins now. `None` in a run without outages.
    pub(super) fn stretch_of(&self, request: &Request, (start, end): (Time, Time)) -> Option<Stretch> {
        self.steps.outages.as_ref()?;
        let awaited = request.waits.end.iter().filter_map(|awaited| match *awaited {
            Awaited::End(gate) => Some((gate.agent, self.epoch, StepIndex(gate.done.0.checked_sub(1)?))),
            Awaited::Earlier(position) => Some(self.earlier_steps().get(position)?.id()),
            Awaited::Begin(_) | Awaited::Literal(_) | Awaited::LiteralsUntil(_) => None,
        });
        let follows = awaited.filter(|id| self.open_step(*id).is_some()).collect();
        Some(Stretch { duration: end - start, own_end: end, resumes_at: start, follows })
    }

    /// The steps that occupy the robot stand still from now until that time.
    pub(super) fn suspend(&mut self, agent: AgentId, until: Time) {
        let (now, name) = (self.steps.time, self.agents[agent.index()].name.clone());
        for key in Vec::from_iter(self.open.of_agent(agent).chain(self.open.naming(name))) {
            let Some(stretch) = &mut self.open[key].begun.stretch else { continue };
            let from = now.max(stretch.resumes_at);
            if until > from {
                // A step that is only held at its end has no work left.
                stretch.own_end = until + (stretch.own_end.max(from) - from);
                stretch.resumes_at = until;
            }
        }
        self.settle_ends();
    }

    /// Gives a step the end that it would have had, for one that is closed ahead of its time.
    pub(super) fn cancel_suspension(&mut self, key: StepKey) {
        let now = self.steps.time;
        self.open.update(key, |begun| {
            if let Some(stretch) = &begun.stretch {
                begun.end = now.max(begun.start + stretch.duration);
            }
        });
    }

    /// Brings the ends of the open steps up to date. A step follows only steps that were opened before it.
    pub(super) fn settle_ends(&mut self) {
        if !self.has_outages() {
            return;
        }
        let (now, separation) = (self.steps.time, Time::from_units(SEPARATION));
        for key in self.open.keys() {
            let begun = &self.open[key].begun;
            let Some(stretch) = begun.stretch.as_ref().filter(|_| begun.end > now) else { continue };
            let others = stretch.follows.iter().filter_map(|id| Some(self.open_step(*id)?.end));
            let later = others.filter(|end| *end > stretch.own_end).map(|end| end + separation);
            // A step that is no longer held ends when the clock next moves.
            let earliest = if stretch.own_end > now { stretch.own_end } else { now + separation };
            let (id, end) = (begun.id(), later.fold(earliest, Time::max));
            if end != begun.end {
                self.open.update(key, |begun| begun.end = end);
                let earlier = self.steps.continuing.iter_mut().flat_map(|it| &mut it.earlier);
                earlier.filter(|step| step.id() == id).for_each(|step| step.end = end);
            }
        }
    }
}
