//! A second source of inputs beside the bus, such as a socket that another thread serves.

use std::task::Waker;

use lamma_protocol::{JobId, Machine, Node};

/// The job id with which a [`Port`]'s inputs reach a machine.
pub const PORT: JobId = JobId(u64::MAX);

/// Connects machines to the outside. No method may block.
pub trait Port<M: Machine> {
    /// Called once, first. `waker` makes the driver call [`Port::receive`].
    fn connect(&mut self, waker: Waker);

    /// The inputs that have arrived, each with its addressee, who gets it as `Input::Done(PORT, input)`.
    fn receive(&mut self) -> Vec<(Node, M::Done)>;

    /// Takes from a machine what it has for the outside. All that it asked to persist is in the journal by now.
    fn flush(&mut self, node: Node, machine: &mut M);
}
