//! A team that stays up: its folder, its control socket, and a client for it.
//!
//! ```no_run
//! use lamma_team::standing::{Client, Objective, Request, Submission, TeamDir};
//!
//! let mut client = Client::new(TeamDir::find(None)?);
//! client.call(&Request::Submit(Submission::new("job-1", Objective::Goal("(tote-at t1 bay3)".into()))))?;
//! println!("{}", client.wait("job-1", |_| {})?.state);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod archive;
mod arguments;
mod bulletin;
mod client;
mod coordinator;
mod edits;
mod folder;
mod http;
mod hub;
mod models;
mod moved;
mod permissions;
mod port;
mod present;
mod resume;
mod robots;
mod rotation;
mod server;
mod supervisor;
mod wire;

pub use client::{Client, ClientError};
pub use coordinator::coordinate;
#[doc(hidden)]
pub use coordinator::coordinate_typed;
pub use folder::TeamDir;
pub use lamma_coordinator::standing::{
    Alarm, AlarmCause, Answer, Event, EventKind, HoldState, Metrics, MissionStatus, Objective, Overload,
    Pause, Rejection, Request, Resume, RobotState, RobotStatus, RuleStatus, RuleText, Shares, State, Stay,
    Submission, Times,
};
pub use supervisor::{start, supervise};
pub use wire::fresh_id;

/// What lamma's crates share among themselves. It is no interface, and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use super::arguments::{Arguments, request_types};
    pub use super::client::may_wait_for_model;
    pub use super::folder::{HttpSettings, Hub, TlsFiles, replace_file_with_mode};
    pub use super::http::{http_settings, keep_http_settings};
    pub use super::hub::{hub, keep_hosts, transport};
    pub use super::permissions::recall_permissions;
    pub use super::present::{PresentWorld, write_present_world};
    pub use super::resume::amendment::{Amendment, amend, unchangeable};
    pub use super::resume::{Likeness, Resumption, has_real_robots_of, likeness, missions_left, prepare};
    #[cfg(feature = "zenoh")]
    pub use super::supervisor::coordinate_by_hand;
    pub use super::supervisor::supervise_beside;
    pub use super::wire::{MAX_LINE, fresh_rule_id, request_of};
    pub use crate::team::seating::{advice as seating_advice, automatic_workers};
}
