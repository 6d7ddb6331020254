//! The owner of a run's shared memory: it creates everything and removes it.

use std::sync::{Mutex, MutexGuard, PoisonError};

use lamma_protocol::{AgentId, Node as Member};

use super::address_space;
use super::bell::Bells;
use super::cleanup::{Background, clean_up};
use super::endpoint::Endpoint;
use super::layout::{Layout, Line, Party};
use super::seats::Seats;
use super::services::{Handle, LineService, check_open_files};
use super::sweep::{Claim, SweepError, sweep};
use super::{OpenError, Scope, space};

/// The shared memory of one run, owned by the process that starts the others. Dropping it removes all of
/// it; so it must outlive them.
pub struct Run {
    /// Services live while somebody has them open. None only while this is dropped.
    services: Option<Services>,
    claim: Claim,
    background: Mutex<Background>,
}

struct Services {
    handle: Handle,
    _words: LineService<u64>,
    bytes: Vec<LineService<u8>>,
    /// The seats whose services exist.
    seats: u16,
}

impl Run {
    /// Creates everything that a team of `agents` needs, under names that no other run has.
    pub fn create(agents: u16) -> Result<Run, OpenError> {
        Run::create_seated(agents, 1)
    }

    /// As [`Run::create`], for robots of which `per_seat` share a process and its endpoint; see
    /// [`Scope::seats`].
    pub fn create_seated(agents: u16, per_seat: u16) -> Result<Run, OpenError> {
        Run::create_growing(agents, per_seat, 0)
    }

    /// As [`Run::create_seated`], with room for `spare` more robots, a process each; see [`Run::admit`].
    pub(crate) fn create_growing(agents: u16, per_seat: u16, spare: u16) -> Result<Run, OpenError> {
        Run::create_with_seats(agents, Seats::of(per_seat), spare)
    }

    /// As [`Run::create_growing`], for seats that need not be equally large.
    pub fn create_with_seats(agents: u16, sharing: Seats, spare: u16) -> Result<Run, OpenError> {
        let all = agents.saturating_add(spare);
        let layout = Layout { agents: all, sharing, spare: all - agents };
        check_open_files(Member::Supervisor, layout)?;
        space::check(layout)?;
        let claim = Claim::new(layout)?;
        let needed = address_space::needed(layout);
        if address_space::address_space_limit().is_some_and(|limit| limit < needed) {
            let reason = format!("a team of {agents} maps {} MiB", needed >> 20);
            return Err(OpenError::Service {
                what: "the shared memory".into(),
                tag: claim.scope.tag().into(),
                reason,
            });
        }
        match Services::create(&claim.scope) {
            Ok(services) => Ok(Run { services: Some(services), claim, background: Mutex::default() }),
            Err(error) => {
                let _ = sweep(&claim.scope);
                Err(error)
            }
        }
    }

    /// Creates the services of the spare seats up to this robot's. Call it before the robot's process starts.
    pub fn admit(&mut self, agent: AgentId) -> Result<(), OpenError> {
        let layout = self.claim.scope.layout();
        if agent.0 >= layout.agents {
            return Err(OpenError::NoSuchNode { node: Member::Robot(agent), agents: layout.agents });
        }
        let Some(services) = &mut self.services else { return Ok(()) };
        while services.seats <= layout.seat_of(agent) {
            let lines = Line::new_with(services.seats).map(|line| services.handle.line(line, true));
            let lines: Vec<LineService<u8>> = lines.collect::<Result<_, _>>()?;
            services.bytes.extend(lines);
            services.seats += 1;
        }
        Ok(())
    }

    /// What the other processes need to join: pass it on as text.
    pub fn scope(&self) -> &Scope {
        &self.claim.scope
    }

    /// The owner's own endpoint, as any other node's.
    pub fn open(&self, node: Member) -> Result<Endpoint, OpenError> {
        Endpoint::open(self.scope(), node)
    }

    /// Frees what dead processes of the run hold, so that their successors find room and nobody waits for
    /// what they left half made. Call it after every death, before the process is started again.
    pub fn bury_the_dead(&self) {
        clean_up(self.scope());
    }

    /// In place of [`Run::bury_the_dead`]: call it before the dead are started again, and [`Run::poll_cleanup`] afterwards.
    pub fn note_deaths(&self, count: usize) {
        self.background().note_deaths(self.scope(), count);
    }

    /// Has another thread free what the noted dead hold. Call it regularly.
    pub fn poll_cleanup(&self) {
        self.background().poll(self.scope());
    }

    fn background(&self) -> MutexGuard<'_, Background> {
        self.background.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Removes everything of the run. All its other processes must have ended.
    pub fn end(self) -> Result<(), SweepError> {
        let scope = self.scope().clone();
        drop(self);
        sweep(&scope)
    }
}

impl Services {
    fn create(scope: &Scope) -> Result<Services, OpenError> {
        let handle = Handle::new(scope, Party::Supervisor)?;
        let layout = scope.layout();
        let bytes = layout.at_start().lines().filter(|l| *l != Line::Frame).map(|l| handle.line(l, true));
        let bytes = bytes.collect::<Result<_, _>>()?;
        let words = handle.line(Line::Frame, true)?;
        Bells::create(scope).map_err(|e| handle.error("the notifiers", e))?;
        Ok(Services { handle, _words: words, bytes, seats: layout.at_start().seats() })
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        self.background().join();
        // The services must end before their files are swept.
        self.services = None;
        if let Err(error) = sweep(&self.claim.scope) {
            tracing::error!("{error}");
        }
    }
}
