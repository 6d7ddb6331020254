//! The I/O: an MQTT 3.1.1 client around the state machine.

mod broker;
mod driver;
mod login;
mod session;

pub use broker::{Broker, UrlError};
pub use driver::{Driver, survey};
pub use login::{EnvironmentError, Login};
