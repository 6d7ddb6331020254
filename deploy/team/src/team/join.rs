//! How a process joins its run: the endpoint its arguments describe.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lamma_bus::Bus;
use lamma_bus::faulty::Life;
use lamma_bus::iceoryx::{Endpoint, Scope};
use lamma_protocol::{AgentId, Node};

use crate::Transport;
use crate::error::Failure;
use crate::inject::stage::staged;
use crate::run::spec::RunSpec;

/// One thread instead of Zenoh's seven. It is enough for one session, and TLS links are safe only with one.
#[cfg(feature = "zenoh")]
pub const RUNTIME: &str = "(app: (handover: rx), acc: (handover: rx), net: (handover: rx), tx: (handover: rx), rx: (worker_threads: 1))";

/// How a process finds its run.
#[derive(Clone, Debug)]
pub struct Member {
    /// The run's folder.
    pub run_dir: PathBuf,
    /// The transport.
    pub bus: Transport,
    /// The run's shared memory, for iceoryx2.
    pub scope: Option<Scope>,
    /// The router, for Zenoh.
    pub network: Network,
    /// A robot's index in the team.
    pub agent: u16,
}

/// How to connect to a Zenoh router.
#[derive(Clone, Debug)]
pub struct Network {
    /// The router's endpoint.
    pub connect: Option<String>,
    /// The run's name on the network, if it differs from its id.
    pub run_id: Option<String>,
    /// The folder of TLS certificates and keys.
    pub identity: Option<PathBuf>,
    /// The certificate's name, if it differs from the process's.
    pub identity_name: Option<String>,
    /// Connection timeout.
    pub connect_limit: Duration,
}

/// A run, for who joins it.
#[derive(Clone, Copy, Debug)]
pub struct Place<'a> {
    /// Its id.
    pub run: &'a str,
    /// The size of its team.
    pub agents: u16,
}

impl<'a> Place<'a> {
    /// Of a run's spec.
    pub fn of(spec: &'a RunSpec) -> Self {
        Place { run: &spec.id, agents: spec.team_size().max(spec.options.robot_slots.unwrap_or(0)) }
    }
}

/// The endpoint of `node`.
pub fn open(args: &Member, place: Place<'_>, node: Node) -> Result<Box<dyn Bus>, Failure> {
    match args.bus {
        Transport::Inproc => Err(Failure::bad_input("a separate process needs --bus iceoryx2 or zenoh")),
        Transport::Iceoryx2 => {
            let scope = args.scope.as_ref().ok_or_else(|| Failure::bad_input("--scope is missing"))?;
            Ok(Box::new(Endpoint::open(scope, node).map_err(Failure::fault)?))
        }
        #[cfg(feature = "zenoh")]
        Transport::Zenoh => Ok(Box::new(network::open(&args.network, place, node)?)),
        #[cfg(not(feature = "zenoh"))]
        Transport::Zenoh => {
            let _ = place;
            Err(Failure::bad_input("this build does not include the `zenoh` feature"))
        }
    }
}

/// The endpoint of `node`, behind the faults of the spec.
pub fn join(args: &Member, spec: &RunSpec, node: Node) -> Result<Box<dyn Bus>, Failure> {
    let bus = open(args, Place::of(spec), node)?;
    Ok(staged(bus, spec, &args.run_dir, Life::Process)?.map_or_else(|bus| bus, |staged| Box::new(staged)))
}

/// Puts the faults of the spec in front of a bus that is used in another thread of this process.
pub(crate) fn behind_faults<B: Bus + Send + 'static>(
    bus: B,
    spec: &RunSpec,
    folder: &Path,
) -> Result<Box<dyn Bus + Send>, Failure> {
    Ok(match staged(bus, spec, folder, Life::Machine)? {
        Ok(staged) => Box::new(staged),
        Err(bus) => Box::new(bus),
    })
}

/// The robots of this process: the one it is called by, and all that share its endpoint.
pub fn seat(args: &Member) -> Range<u16> {
    let alone = args.agent..args.agent.saturating_add(1);
    args.scope.as_ref().map_or(alone, |scope| scope.seat_mates(AgentId(args.agent)))
}

/// Joining over a network.
#[cfg(feature = "zenoh")]
pub mod network {
    use lamma_bus::zenoh::{Endpoint, Identity, Join, RunId};
    use lamma_protocol::Node;

    use super::{Network, Place};
    use crate::error::Failure;
    use crate::secure::exposure;

    /// The endpoint of `node`.
    pub fn open(args: &Network, place: Place<'_>, node: Node) -> Result<Endpoint, Failure> {
        let connect = args.connect.clone().ok_or_else(|| Failure::bad_input("--connect is missing"))?;
        exposure::check(&connect, args.identity.is_some())?;
        let run = match &args.run_id {
            Some(id) => id.parse().map_err(Failure::bad_input)?,
            None => RunId::lossy(place.run),
        };
        let name = || args.identity_name.clone().unwrap_or_else(|| node.to_string());
        let identity = args.identity.clone().map(|folder| Identity { folder, name: name() });
        let patience = args.connect_limit;
        let join = Join { run, agents: place.agents, connect, identity, patience };
        Endpoint::open(&join, node).map_err(Failure::fault)
    }
}
