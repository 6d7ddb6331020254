//! Where the machines of a run live, as the launcher sees it.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_bus::Bus;
use lamma_protocol::{AgentId, Node};
use rustix::process::Signal;

use crate::error::Failure;
use crate::record::ProcessRecord;

/// The end of a member that the supervisor had not asked for, and that is not to come back by itself.
#[derive(Debug)]
pub struct Death {
    /// Who.
    pub node: Node,
    /// Its process: the robot's name, or that of all who shared it.
    pub name: String,
    /// `killed by signal 9`, `exit status 30`.
    pub how: String,
}

/// A place where a run's machines live.
pub trait Host {
    /// The supervisor's endpoint.
    fn bus(&mut self) -> &mut dyn Bus;

    /// Members that have ended since the last call.
    fn deaths(&mut self) -> Vec<Death>;

    /// Members that had ended, were told of by [`Host::deaths`], and live again since the last call.
    fn returned(&mut self) -> Vec<Node> {
        Vec::new()
    }

    /// Robots whose process has been stopped by a signal for too long, and has not continued.
    fn paused(&self) -> BTreeSet<AgentId> {
        BTreeSet::new()
    }

    /// Whenever the member's process ends from now on, it is started again so long after its end; never with `None`.
    /// One that has ended already is started again, too. Without a word from here the coordinator and the
    /// simulator come back at once, and robots as the run's spec says.
    fn bring_back(&mut self, node: Node, after: Option<Duration>) -> Result<(), Failure> {
        let _ = after;
        Err(Failure::bad_input(format!("cannot restart {node}: it does not run in its own process")))
    }

    /// Sends a signal to the member's process, and gives its process id.
    fn signal(&mut self, node: Node, signal: Signal) -> Result<u32, Failure> {
        let _ = signal;
        Err(Failure::bad_input(format!("cannot send a signal to {node}: it does not run in its own process")))
    }

    /// Why this host cannot carry the run any further.
    fn failure(&mut self) -> Option<Failure> {
        None
    }

    /// Whether the person wants the run to end.
    fn interrupted(&mut self) -> bool;

    /// Who takes part.
    fn processes(&self) -> Vec<ProcessRecord>;

    /// Ends everything and removes what the run used.
    fn end(self: Box<Self>) -> Result<(), Failure>;
}
