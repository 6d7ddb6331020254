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
mod rows;
mod rules;
mod server;
mod stored;
mod supervisor;
mod wire;

pub use crate::team::seating::{advice as seating_advice, automatic_workers};
pub use arguments::{Arguments, request_types};
pub use client::{Client, ClientError, may_wait_for_model};
pub use coordinator::coordinate;
pub use folder::{HttpSettings, Hub, TeamDir, TlsFiles, replace_file_with_mode};
pub use http::{http_settings, keep_http_settings};
pub use hub::{hub, keep_hosts, transport};
pub use lamma_planning::mission::result::{JobResult, JobState};
pub use lamma_standing::{
    Alarm, AlarmCause, Answer, Event, EventKind, HoldState, JobRows, Metrics, MissionStatus, Objective,
    Overload, Pause, Receipt, Rejection, Request, Resume, RobotState, RobotStatus, RuleStatus, RuleText,
    Shares, State, Stay, Submission, Times,
};
pub use permissions::recall_permissions;
pub use present::{PresentWorld, write_present_world};
pub use resume::amendment::{Amendment, amend, unchangeable};
pub use resume::{Likeness, Resumption, has_real_robots_of, likeness, missions_left, prepare};
pub use rows::rows_in;
#[cfg(feature = "zenoh")]
pub use supervisor::coordinate_by_hand;
pub use supervisor::start;
pub use supervisor::supervise;
pub use wire::fresh_id;
pub use wire::{MAX_LINE, MAX_ROWS_LINE, fresh_rule_id, request_of};
