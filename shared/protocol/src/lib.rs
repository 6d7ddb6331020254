//! Messages, the world frame and the contract every state machine keeps.
//!
//! Knows no planner and no transport: PDDL names cross the wire, never indices.

mod act;
pub mod attempt;
pub mod codec;
mod equipment;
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
mod view;
mod waits;

pub use equipment::{EQUIPMENT, channel_name, encloses_steps, is_channel};
pub use frame::{Frame, FrameHeader};
pub use hold::Hold;
pub use id::{AgentId, Epoch, JobId, Node, PackageId, Revision, StepIndex, Tick};
pub use link::{Link, LinkHeader, Note};
pub use look_ahead::{MAX_AHEAD, Readiness, Stage};
pub use machine::{Awaits, Input, Machine, Output};
pub use message::{Act, Envelope, Message};
pub use monitor::{InstanceRecord, MonitorRecord};
pub use outage::{EndedStep, Holdup, OutageCause, Outages};
pub use pace::Pace;
pub use plural::counted;
pub use prohibition::{Argument, Prohibition};
pub use repeat::{Repeat, SaidToEach};
pub use retime::{Moment, ScheduledStep, ScheduledSteps, StepId, retime};
pub use running::{Continuity, RunningStep, Setback};
pub use shell::{shell_operand, shell_word};
pub use status::Status;
pub use topic::Topic;
pub use view::{Interest, View, Views};
pub use waits::{Awaited, UNRANKED, Waits};
