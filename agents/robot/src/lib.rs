//! The robot: plans in its own domain and carries out its steps.
//!
//! The program begins in `deploy/lamma/src/programs/robot.rs`.
//!
//! A [`Robot`] is a state machine without I/O; [`executor::LinkedRobot`] hands its steps to an outside program.
//!
//! ```
//! use lamma_pddl::{Source, parse_domain};
//! use lamma_protocol::{AgentId, Input, Machine, Output, Tick, Topic};
//! use lamma_robot::{Robot, RobotConfig};
//!
//! let source = Source::new("robot.pddl", "(define (domain lamp) (:predicates (lit)))");
//! let domain = Ok(parse_domain(&source).expect("valid PDDL").value.into());
//! let mut robot = Robot::new(RobotConfig { id: AgentId(0), pid: 1, domain, expansions: 1_000, share: None });
//! robot.handle(Tick(0), Input::Timeout);
//! assert!(matches!(robot.poll_output(), Some(Output::Publish(Topic::Report(_), _))), "it joins");
//! ```

mod execute;
pub mod executor;
mod machine;
mod planning;

pub use lamma_bidding::{Bidder, Terms, bid_with};
pub use machine::{Robot, RobotConfig};
pub use planning::{RobotDone, RobotJob};
