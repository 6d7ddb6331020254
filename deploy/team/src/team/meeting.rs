//! Where the processes of one host's run meet: shared memory, or a router in this process.

use std::ffi::OsString;
use std::time::Duration;

use lamma_bus::Bus;
use lamma_bus::iceoryx::{OpenError, Run, Scope};
#[cfg(feature = "zenoh")]
use lamma_bus::zenoh::{Endpoint, Join, Router, RunId};
use lamma_protocol::{AgentId, Node};

use crate::Transport;
use crate::error::Failure;
use crate::run::spec::RunSpec;
use crate::team::join::Place;
use crate::team::seating::seats;

/// A robot that is too late for the start may still join later, so a short limit on joining does not shorten this.
#[cfg(feature = "zenoh")]
const LEAST_CONNECT_LIMIT: Duration = Duration::from_secs(30);
/// The most that `--connect-limit` takes.
#[cfg(feature = "zenoh")]
const LONGEST_CONNECT_LIMIT: Duration = Duration::from_secs(999_999_999);

/// See the module. Dropping it removes what it made.
pub enum Meeting {
    /// Shared memory.
    Memory(Run),
    /// A Zenoh router behind a socket of this user's own.
    #[cfg(feature = "zenoh")]
    Router(Router, Join),
}

impl Meeting {
    /// Makes the place.
    pub fn create(bus: Transport, place: Place<'_>, per_seat: u16) -> Result<Meeting, Failure> {
        let agents = place.agents;
        match bus {
            #[cfg(feature = "zenoh")]
            Transport::Zenoh => {
                let router = Router::local().map_err(Failure::host)?;
                let join = Join {
                    run: RunId::lossy(place.run),
                    agents,
                    connect: router.endpoint(),
                    identity: None,
                    patience: LEAST_CONNECT_LIMIT,
                };
                Ok(Meeting::Router(router, join))
            }
            #[cfg(not(feature = "zenoh"))]
            Transport::Zenoh => Err(Failure::bad_input("this build does not include the `zenoh` feature")),
            Transport::Iceoryx2 | Transport::Inproc => {
                Run::create_seated(agents, per_seat).map(Meeting::Memory).map_err(Failure::host)
            }
        }
    }

    /// Makes the place of a run, with room for the robots that a standing team may get.
    pub(crate) fn of(spec: &RunSpec, bus: Transport) -> Result<Meeting, Failure> {
        let place = Place::of(spec);
        if bus == Transport::Zenoh {
            return Ok(
                Meeting::create(bus, place, 1)?.with_join_limit(Duration::from_millis(spec.patience.join_ms))
            );
        }
        let first = spec.first_slots();
        let run = Run::create_with_seats(first, seats(spec)?, place.agents - first);
        run.map(Meeting::Memory).map_err(|error| match error {
            OpenError::OpenFiles { .. } | OpenError::NoRoom { .. } if spec.workers.is_none() => {
                Failure::host(format!("{error}; with `--workers auto`, the team needs much less"))
            }
            _ => Failure::host(error),
        })
    }

    /// Lets the processes wait at least so long for the router.
    #[must_use]
    pub fn with_join_limit(self, limit: Duration) -> Meeting {
        match (self, limit) {
            #[cfg(feature = "zenoh")]
            (Meeting::Router(router, join), limit) => Meeting::Router(
                router,
                Join { patience: limit.clamp(LEAST_CONNECT_LIMIT, LONGEST_CONNECT_LIMIT), ..join },
            ),
            (memory, _) => memory,
        }
    }

    /// The shared memory, if that is the place.
    pub(crate) fn memory(&self) -> Option<&Run> {
        match self {
            Meeting::Memory(run) => Some(run),
            #[cfg(feature = "zenoh")]
            Meeting::Router(..) => None,
        }
    }

    /// Prepares for the processes of the robots up to this one.
    pub(crate) fn admit(&mut self, agent: AgentId) -> Result<(), Failure> {
        match self {
            Meeting::Memory(run) => run.admit(agent).map_err(Failure::host),
            #[cfg(feature = "zenoh")]
            Meeting::Router(..) => Ok(()),
        }
    }

    /// Under what the files of the place are found.
    pub fn scope(&self) -> Option<&Scope> {
        match self {
            Meeting::Memory(run) => Some(run.scope()),
            #[cfg(feature = "zenoh")]
            Meeting::Router(router, _) => router.scope(),
        }
    }

    /// The endpoint of `node` in this process.
    pub fn open(&self, node: Node) -> Result<Box<dyn Bus>, Failure> {
        match self {
            Meeting::Memory(run) => Ok(Box::new(run.open(node).map_err(Failure::host)?)),
            #[cfg(feature = "zenoh")]
            Meeting::Router(_, join) => Ok(Box::new(Endpoint::open(join, node).map_err(Failure::host)?)),
        }
    }

    /// What another process must be told to join.
    pub fn arguments(&self) -> Vec<OsString> {
        match self {
            Meeting::Memory(run) => vec!["--scope".into(), run.scope().to_string().into()],
            #[cfg(feature = "zenoh")]
            Meeting::Router(_, join) => ["--bus", "zenoh", "--connect", &join.connect, "--run-id"]
                .into_iter()
                .map(OsString::from)
                .chain([join.run.to_string().into()])
                .chain([format!("--connect-limit={}", join.patience.as_secs_f64()).into()])
                .collect(),
        }
    }

    /// What another process needs in its environment.
    pub fn environment(&self) -> Vec<(OsString, OsString)> {
        match self {
            Meeting::Memory(_) => Vec::new(),
            #[cfg(feature = "zenoh")]
            Meeting::Router(..) => vec![("ZENOH_RUNTIME".into(), crate::team::join::RUNTIME.into())],
        }
    }

    /// Removes the place. All other processes must have ended.
    pub fn end(self) -> Result<(), Failure> {
        match self {
            Meeting::Memory(run) => run.end().map_err(Failure::fault),
            #[cfg(feature = "zenoh")]
            Meeting::Router(router, _) => {
                drop(router);
                Ok(())
            }
        }
    }
}
