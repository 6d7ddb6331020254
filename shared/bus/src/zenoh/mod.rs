//! Processes of one host or of many, over Zenoh.
//!
//! - Every node is a *client* of a [`Router`]: peers do not relay for each other, routers do. Nothing is searched
//!   for on the network; who joins is told where ([`Join`]).
//! - One key per topic ([`keys`]), whose bytes are those of shared memory. Every publication carries a stamp of
//!   its publisher's session, so that a reader keeps the newest and drops repeats.
//! - Nothing waits for a reader: what finds no room on the way is dropped. What makes the newest arrive after all
//!   is that its publisher says it again: at once to a reader that appears (its liveliness token does, which it
//!   declares once its subscriptions stand), and until a receipt comes or it is replaced. The owner's
//!   [`Bus::wait`](crate::Bus::wait) does that, so an endpoint has no thread of its own.
//! - Messages larger than the limit are refused before they are put together.

mod attachment;
mod config;
mod connection;
mod endpoint;
pub mod keys;
mod mailbox;
mod outbox;
mod parts;
mod router;
mod validity;
mod wire;

use std::path::PathBuf;

use lamma_protocol::Node;
use thiserror::Error;

/// For tests that play a peer which breaks the rules.
#[doc(hidden)]
pub use ::zenoh as library;
pub use config::{Identity, Join, RunId, RunIdError};
pub use endpoint::Endpoint;
pub use router::Router;
pub use wire::Wire;

/// Why a router or an endpoint could not be opened.
#[derive(Debug, Error)]
pub enum OpenError {
    /// The team has no such member.
    #[error("{node} does not exist in a team of {agents}: check the agent's index against the roster")]
    NoSuchNode {
        /// Who.
        node: Node,
        /// The size of the team.
        agents: u16,
    },
    /// A setting that Zenoh does not take.
    #[error("Zenoh rejected the setting `{key}` ({reason}): check the endpoint and the identity files")]
    Setting {
        /// Which.
        key: String,
        /// What Zenoh said.
        reason: String,
    },
    /// Others would refuse the certificate, or this end theirs.
    #[error(
        "{file} is valid from {from} to {to}, but this host's clock reads {now}: correct the clock, or \
        create new identities with `lamma new --secure`"
    )]
    Clock {
        /// The certificate.
        file: PathBuf,
        /// From when it holds.
        from: String,
        /// Until when.
        to: String,
        /// What time it is here.
        now: String,
    },
    /// The other end cannot be reached, or refuses.
    #[error(
        "{node} cannot join at {at} ({reason}): check that the router is running, the address is correct, \
        and the certificate was issued by the router's CA"
    )]
    Connect {
        /// Who.
        node: Node,
        /// Where.
        at: String,
        /// What Zenoh said.
        reason: String,
    },
    /// The router's rules do not take the session for this node's.
    #[error(
        "the router did not accept this session as {node}: either it rejected the certificate, which belongs \
        to {name}, or it did not respond. Make sure that {node} uses its own certificate"
    )]
    NotItself {
        /// Who it says it is.
        node: Node,
        /// Whose certificate it has.
        name: String,
    },
    /// No router can be had there.
    #[error(
        "cannot listen on {at} ({reason}): check that the address is free and that any identity files exist"
    )]
    Listen {
        /// Where.
        at: String,
        /// What Zenoh said.
        reason: String,
    },
    /// Something else of the session cannot be opened.
    #[error("{node} cannot declare `{key}` ({reason}): do the router's access rules allow it?")]
    Declare {
        /// Who.
        node: Node,
        /// What.
        key: String,
        /// What Zenoh said.
        reason: String,
    },
    /// The session of a host's bridge cannot be opened.
    #[error(
        "the bridge of {host} cannot join ({reason}): check that the hub is running, the address is \
        correct, and the certificate was issued by the hub's CA"
    )]
    Bridge {
        /// Whose.
        host: String,
        /// What Zenoh said.
        reason: String,
    },
    /// The folder of a router's socket cannot be had.
    #[error(transparent)]
    Folder(#[from] crate::iceoryx::OpenError),
}
