//! Messages, the world frame and the contract every state machine keeps.
//!
//! Knows no planner and no transport: PDDL names cross the wire, never indices.
//!
//! For users: the [`Machine`] trait with its [`Input`] and [`Output`], a [`Message`] in its [`Envelope`], the [`codec`], and
//! the entries of the [`record`]. The rest serves lamma's other crates.
//!
//! ```
//! use lamma_protocol::message::Grant;
//! use lamma_protocol::{Envelope, Epoch, Message, Revision, codec};
//!
//! let message = Message::Grant(Grant { epoch: Epoch(1), lost: vec![] });
//! let envelope = Envelope { revision: Revision::default(), message };
//! assert_eq!(codec::decode(&codec::encode(&envelope)?)?, envelope);
//! # Ok::<(), codec::CodecError>(())
//! ```

mod answer;
pub mod attempt;
mod cause;
pub mod codec;
mod compat;
pub mod control;
mod equipment;
mod event;
pub mod frame;
mod hold;
pub mod id;
pub mod journal;
mod link;
pub mod liveness;
mod look_ahead;
pub mod machine;
pub mod message;
mod monitor;
mod outage;
mod pace;
mod parts;
mod payload;
mod plural;
mod prohibition;
pub mod record;
pub mod repeat;
mod retime;
mod running;
mod shell;
pub mod status;
pub mod timing;
pub mod topic;
mod typed;
mod view;
mod waits;
mod wire;

pub use frame::{Frame, FrameHeader};
pub use id::{AgentId, Epoch, JobId, Node, PackageId, Revision, StepIndex, Tick};
pub use machine::{Awaits, Input, Machine, Output};
pub use message::{Act, Envelope, Message};
pub use repeat::{Repeat, SaidToEach};
pub use status::Status;
pub use topic::Topic;

/// What lamma's crates share among themselves. It is no interface, and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::answer::{Answer, PackageReport};
    pub use crate::cause::Cause;
    pub use crate::codec::packets::{decode, decode_header, encode, encode_header, is_same_payload};
    pub use crate::equipment::{EQUIPMENT, channel_name, encloses_steps, is_channel};
    pub use crate::event::{
        ApiObject, Entry, Line, MapEntry, RawLine, Restriction, RestrictionCause, StageEntry,
    };
    pub use crate::hold::Hold;
    pub use crate::link::{Link, LinkHeader, Note};
    pub use crate::look_ahead::{MAX_AHEAD, Readiness, Stage};
    pub use crate::monitor::{InstanceRecord, MonitorRecord};
    pub use crate::outage::{EndedStep, Holdup, OutageCause, Outages};
    pub use crate::pace::Pace;
    pub use crate::payload::{AddedRobot, Object, ObjectChanges, ObjectEdit, OperatorInput, Packet, Payload};
    pub use crate::plural::counted;
    pub use crate::prohibition::{Argument, Prohibition};
    pub use crate::released_methods;
    pub use crate::retime::{Moment, ScheduledStep, ScheduledSteps, StepId, retime};
    pub use crate::running::{Continuity, RunningStep, Setback};
    pub use crate::shell::{shell_operand, shell_word};
    pub use crate::typed::{Input, Output};
    pub use crate::view::{Interest, View, Views};
    pub use crate::waits::{Awaited, UNRANKED, Waits};
    pub use crate::wire::{Ack, Directive, Order, Refusal, Report, Request, Step, Verdict};
}
