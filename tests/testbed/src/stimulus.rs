//! The inputs of a simulated standing team's state machines.

use std::rc::Rc;

use lamma_protocol::{Frame, Input, JobId, Machine, Tick};
use lamma_robot::executor::LinkedDone;
use lamma_standing::StandingDone;

use crate::network::Content;

pub(crate) enum Stimulus {
    Bus(Content),
    Timeout,
    Team(JobId, Box<StandingDone>),
    Robot(JobId, LinkedDone),
}

/// Hands over a stimulus that every machine takes.
pub(crate) fn feed<M: Machine>(machine: &mut M, now: Tick, stimulus: Stimulus) {
    match stimulus {
        Stimulus::Bus(Content::Message(topic, packet)) => {
            machine.handle(now, Input::Message(topic, Rc::unwrap_or_clone(packet)))
        }
        Stimulus::Bus(Content::Frame(words)) => {
            Frame::new(&words).into_iter().for_each(|frame| machine.handle(now, Input::Frame(frame)))
        }
        Stimulus::Timeout => machine.handle(now, Input::Timeout),
        Stimulus::Team(..) | Stimulus::Robot(..) => {}
    }
}
