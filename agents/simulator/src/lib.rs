//! The simulator's core: the one authority over the world.
//!
//! The program begins in `deploy/lamma/src/programs/simulator.rs`.
//!
//! The [`Arbiter`] is a state machine without I/O. It checks each step that a robot requests, applies its effects, and
//! publishes the world state.
//!
//! ```
//! use lamma_pddl::{Source, parse_domain};
//! use lamma_protocol::{Machine, Output};
//! use lamma_simulator::{Arbiter, WorldConfig};
//!
//! let source = Source::new("domain.pddl", "(define (domain lamp) (:predicates (lit)))");
//! let mut arbiter = Arbiter::new(WorldConfig {
//!     domain: parse_domain(&source).expect("valid PDDL").value,
//!     objects: vec![],
//!     init: vec![],
//!     agents: vec![],
//!     on_lost: None,
//!     step_ms: 0,
//!     events: vec![],
//!     travel: None,
//! })?;
//! let mut outputs = std::iter::from_fn(|| arbiter.poll_output());
//! assert!(outputs.any(|output| matches!(output, Output::PublishFrame(_))));
//! # Ok::<(), lamma_simulator::ArbiterError>(())
//! ```

mod arbiter;
mod belief;
mod candidates;
mod clock;
mod complements;
mod config;
#[cfg(test)]
mod cost_tests;
mod descriptions;
mod events;
mod loads;
mod locks;
mod numbers;
mod observation;
mod open_step;
mod open_steps;
mod publisher;
mod record;
mod reservation;
mod sequencer;
mod sight;
mod trial;
mod variables;
mod vocabulary;
mod wait_for;
mod work;
mod zones;

pub use arbiter::edits::{EditError, Edited, EditedWorld, apply_edits, slots};
pub use arbiter::{Arbiter, ArbiterError};
pub use arbiter::{LogEntry, after_open_steps};
pub use config::Site;
pub use config::{AgentSpec, WorldConfig, WorldOptions};
pub use descriptions::fits_description;
pub use events::{Event, Happening};
pub use sequencer::{
    FaultTimes, Noise, OneOffFault, Outage, Simulator, SlowSpell, StepFault, StepMoment, StepTrigger,
    TimedFaults,
};
