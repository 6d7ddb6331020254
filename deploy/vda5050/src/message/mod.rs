//! The standard's messages, and how its versions differ.

mod conformance;
mod factsheet;
mod numerals;
mod outgoing;
mod state;
mod version;

pub(crate) use factsheet::{Charging, Factsheet, Scope};
pub(crate) use numerals::{IdLimits, count_in, is_numeral, stands_for};
pub(crate) use outgoing::{
    Guess, Header, OrderMessage, instant_actions, instant_blocking_type, is_left_to_charger,
};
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
