//! The standard's messages, and how its versions differ.

mod factsheet;
mod outgoing;
mod state;
mod version;

pub(crate) use factsheet::Factsheet;
pub(crate) use outgoing::{Header, OrderMessage, instant_actions};
pub(crate) use state::{ActionStatus, State, VehicleError};
pub(crate) use version::Version;

/// An MQTT message.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Publication {
    pub topic: String,
    pub payload: Vec<u8>,
}

/// A vehicle's words for a message to people: on one line, and short.
pub(crate) fn excerpt(text: &str) -> String {
    text.chars().take(200).map(|c| if c.is_control() { ' ' } else { c }).collect()
}
