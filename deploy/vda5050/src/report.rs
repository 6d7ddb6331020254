//! What a vehicle's master control reports to its robot: the outcomes of steps, observations, and the reasons
//! for failures. The error texts are shown to the operator.

use thiserror::Error;

/// The answers of `docs/executors.md`.
#[derive(Clone, Debug, PartialEq)]
pub enum Report {
    /// A step is over.
    Ended {
        /// Its id.
        id: String,
        /// Why it had no effect.
        failure: Option<Failure>,
        /// The vehicle's battery after the step and, after a failure, its place, as far as they are known.
        reading: Reading,
    },
    /// The vehicle still has the step with this id, which was in doubt.
    Running(String),
    /// The outcome of the step with this id is not known.
    Unknown(String, Trouble),
    /// A place or battery level that the world state does not have yet.
    Observed(Reading),
    /// The vehicle takes steps, unless it has this trouble.
    Available(Option<Trouble>),
    /// The vehicle has been compared with the world for the first time, or has had its time to answer.
    Surveyed,
    /// The answer to a hold, and each change of it while the hold lasts.
    Held(Result<(), Refusal>),
}

/// Why a vehicle is not known to be held.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum Refusal {
    #[error(
        "the vehicle's factsheet does not list the instant action `startPause`, so the vehicle will not stop \
         until it reaches the end of its order's base (the released part of the route)"
    )]
    Unsupported,
    #[error("`startPause` has failed: {0}")]
    Failed(String),
    #[error("the vehicle has not come to a standstill after the pause request; resending `startPause`")]
    Ignored,
    #[error("the vehicle is no longer paused; resending the pause request")]
    Resumed,
    #[error(transparent)]
    Unavailable(Trouble),
}

/// What a vehicle has said of itself.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    /// The place at which it stands.
    pub place: Option<String>,
    /// Its battery, in percent.
    pub battery: Option<f64>,
}

/// Why a vehicle takes no steps, or why the outcome of one is not known.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum Trouble {
    #[error("no connection to the broker: {0}")]
    NoBroker(String),
    #[error("no vehicle `{wanted}` found on the broker ({}); start it, or specify it under \
             [vehicles] in world.toml", listed(.known))]
    NotFound { wanted: String, known: Vec<String> },
    #[error(
        "the vehicles {0} and {1} have the same serial number; specify one under [vehicles] in world.toml"
    )]
    Ambiguous(String, String),
    #[error("the vehicle uses VDA 5050 version `{0}`; lamma supports 2.0, 2.1 and 3.0")]
    UnknownVersion(String),
    #[error("the vehicle is not connected to the broker")]
    Offline,
    #[error("the vehicle is not sending state messages")]
    Silent,
    #[error("the vehicle's state cannot be read: {0}")]
    Unreadable(String),
    #[error("the vehicle is in operating mode {0}")]
    Mode(String),
    #[error("the vehicle reports {0}")]
    Error(String),
    #[error("the vehicle's emergency stop is active")]
    EmergencyStop,
    #[error("the vehicle's protective field has been violated; clear the area around the vehicle")]
    FieldViolation,
    #[error("the vehicle cannot continue: {0}")]
    Blocked(String),
    #[error("the vehicle is not localised; initialise its position")]
    NotLocalised,
    #[error(
        "the vehicle reports that it is carrying {}, but the world state shows \
         {believed}; correct this on the vehicle, or report \
         the load's location with `lamma observe`",
        loads(*.listed)
    )]
    Load { listed: i64, believed: i64 },
    #[error(
        "the vehicle has finished the action, but the loads it reports have not changed as \
         expected; inspect the vehicle, then \
         use `lamma resolve`"
    )]
    LoadUnchanged,
    #[error(
        "the vehicle has not accepted the order, but may still do so; if it does not, use `lamma resolve`. {0}"
    )]
    Unanswered(String),
    #[error(
        "the vehicle's battery is not above the critical level of {0:.0} % in its factsheet, and the domain has no \
         action that charges it; charge it by hand"
    )]
    LowBattery(f64),
    #[error("the vehicle is paused")]
    Paused,
    #[error("the vehicle is executing the order `{0}` from another master control system; cancel that order")]
    ForeignOrder(String),
    #[error("the vehicle is not at any node of this world ({0}); drive it to a node")]
    NotAtNode(String),
    #[error("the vehicle no longer reports the action; check its load, then use `lamma resolve`")]
    Forgotten,
}

impl Trouble {
    /// Whether the command line or `world.toml` is likely to be wrong, rather than a vehicle out of service.
    pub fn is_of_configuration(&self) -> bool {
        matches!(
            self,
            Trouble::NoBroker(_)
                | Trouble::NotFound { .. }
                | Trouble::Ambiguous(..)
                | Trouble::UnknownVersion(_)
        )
    }
}

fn loads(count: i64) -> String {
    if count == 1 { "1 load".into() } else { format!("{count} loads") }
}

fn listed(known: &[String]) -> String {
    if known.is_empty() { "none available".into() } else { format!("available: {}", known.join(", ")) }
}

/// Why a step had no effect.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum Failure {
    #[error("the vehicle has rejected the order: {0}")]
    Rejected(String),
    #[error("no order was sent, since the vehicle's factsheet {0}")]
    Unsupported(String),
    #[error("the order has the same short id as the vehicle's previous order")]
    RepeatedId,
    #[error("the vehicle says: {0}")]
    Action(String),
    #[error("the vehicle is stopped at {0}")]
    Elsewhere(String),
    #[error("the vehicle has not accepted the order")]
    NotTaken,
    #[error("the vehicle has not come to a standstill")]
    NotReady,
    #[error("the vehicle has not stopped charging")]
    StillCharging,
    #[error(
        "the vehicle did not start the action on the order's first node; future orders will list that node \
        twice"
    )]
    NotBegun,
    #[error("the vehicle lost the order without picking up or dropping a load")]
    Interrupted,
    #[error("the order was cancelled, since the vehicle reports {0}")]
    Blocked(String),
    #[error("the order was cancelled, since another vehicle is at {0}")]
    Occupied(String),
    #[error("the order was cancelled, since its step is no longer needed")]
    Withdrawn,
    #[error("the vehicle's battery did not charge above {0:.0} %")]
    NotCharged(f64),
    #[error("the vehicle's battery is not above the critical level of {0:.0} % in its factsheet")]
    LowBattery(f64),
    #[error("the vehicle's battery has reached the desired maximum of {0:.0} % in its factsheet")]
    FullBattery(f64),
    #[error("the lane has a `loaded_id` in world.toml, so the vehicle must list `loads` in its state")]
    UnknownLoad,
    #[error("the step was stopped before it was sent")]
    Stopped,
    #[error("the previous step did not end as planned")]
    Predecessor,
    #[error(transparent)]
    Unavailable(Trouble),
}
