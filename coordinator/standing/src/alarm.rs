//! An *alarm* is something that a team cannot mend by itself. The serde form is that of the control socket.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What kind of trouble an alarm tells of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum AlarmCause {
    /// A charger keeps failing.
    Charger,
    /// A robot cannot reach a charger that works.
    Stranded,
    /// A cause that a later version has added.
    #[serde(other)]
    Unknown,
}

/// Trouble that needs a person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Alarm {
    /// Its kind.
    pub cause: AlarmCause,
    /// The charger's step without a robot, such as `recharge dock1`, or the stranded robot.
    pub subject: String,
    /// What was wrong when it was raised, as a sentence.
    pub reason: String,
}
