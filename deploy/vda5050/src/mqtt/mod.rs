//! The I/O: an MQTT 3.1.1 client around the state machine.

#[cfg(not(feature = "mqtt"))]
mod absent;
mod broker;
#[cfg(feature = "mqtt")]
mod driver;
mod error;
#[cfg(feature = "mqtt")]
mod login;
#[cfg(feature = "mqtt")]
mod session;

#[cfg(not(feature = "mqtt"))]
pub use absent::{Driver, Login, survey};
pub use broker::{Broker, UrlError};
#[cfg(feature = "mqtt")]
pub use driver::{Driver, survey};
pub use error::EnvironmentError;
#[cfg(feature = "mqtt")]
pub use login::Login;
