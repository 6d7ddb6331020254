//! Starting, watching and ending the processes of a run.
//!
//! One thread, the *keeper*, spawns every child and outlives all of them: the kernel's parent-death signal
//! fires when the spawning thread ends, not the process. It learns of deaths from process descriptors and
//! of Ctrl-C from a pipe, in one `poll`, and tells its owner over a channel. It ends when all children
//! have ended.
//!
//! The order of a run: [`RunDir::create`](crate::run::folder::RunDir::create), [`lamma_bus::process::raise_open_files_limit`], the bus's
//! memory (`lamma_bus::iceoryx::Run::create`), [`Supervisor::start`], [`Supervisor::spawn`] for each
//! member, ..., a stop over the bus, [`Supervisor::end`], and the bus's memory again (`Run::end`), which
//! removes all of it once nobody is left.

mod keeper;
mod signals;
mod terms;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::task::Waker;
use std::thread::JoinHandle;

use rustix::process::Signal;

use keeper::{Bell, Keeper, Order};
pub use signals::Interrupts;
pub use terms::{Ending, Event, Grace, Spec, SuperviseError};

/// The owner's handle on the keeper. Dropping it kills all children and waits for their end.
pub struct Supervisor {
    orders: Sender<Order>,
    bell: Arc<Bell>,
    keeper: Option<JoinHandle<()>>,
}

impl Supervisor {
    /// Starts the keeper and takes over Ctrl-C. Events come over the channel; each wakes `waker`, which may
    /// be the one of the owner's bus endpoint.
    pub fn start(waker: Option<Waker>) -> Result<(Supervisor, Receiver<Event>), SuperviseError> {
        let (orders, ordered) = channel();
        let (events, told) = channel();
        let bell = Arc::new(Bell::new().map_err(SuperviseError::Keeper)?);
        let keeper = Keeper::new(ordered, Arc::clone(&bell), events, waker);
        let keeper = keeper.map_err(SuperviseError::Keeper)?;
        let thread = std::thread::Builder::new().name("keeper".into()).spawn(move || keeper.run());
        let keeper = Some(thread.map_err(SuperviseError::Keeper)?);
        Ok((Supervisor { orders, bell, keeper }, told))
    }

    /// Starts a child and gives its process number.
    pub fn spawn(&self, spec: Spec) -> Result<u32, SuperviseError> {
        self.ask(|reply| Order::Spawn(Box::new(spec), reply))
    }

    /// Sends a signal to one child alone: for fault experiments, and to kill who does not answer.
    pub fn signal(&self, name: &str, signal: Signal) -> Result<(), SuperviseError> {
        self.ask(|reply| Order::Signal(name.to_owned(), signal, reply))
    }

    /// Climbs the ladder until all children have ended, and waits for that. Their last events are in the
    /// channel then.
    pub fn end(mut self, patience: Grace) {
        self.finish(patience);
    }

    fn ask<T>(
        &self,
        order: impl FnOnce(Sender<Result<T, SuperviseError>>) -> Order,
    ) -> Result<T, SuperviseError> {
        let (reply, replied) = channel();
        self.orders.send(order(reply)).map_err(|_| SuperviseError::Ending)?;
        self.bell.ring();
        replied.recv().map_err(|_| SuperviseError::Ending)?
    }

    fn finish(&mut self, patience: Grace) {
        // Neither can fail while the keeper lives, and there is nothing to do if it does not.
        let _ = self.orders.send(Order::End(patience));
        self.bell.ring();
        if let Some(keeper) = self.keeper.take()
            && keeper.join().is_err()
        {
            tracing::error!("the process monitor has panicked; the kernel has killed its children");
        }
    }
}

impl Drop for Supervisor {
    fn drop(&mut self) {
        if self.keeper.is_some() {
            self.finish(Grace::NONE);
        }
    }
}
