//! Calls for bids, and the planning with which a robot answers them.
//!
//! A [`Call`] is a PDDL problem with a few terms; a bid is a plan for it in the robot's own domain.
//!
//! ```
//! use lamma_bidding::Bidder;
//! use lamma_pddl::{Source, parse_domain};
//! use lamma_protocol::message::{Act, PlanResult};
//!
//! let domain = "(define (domain d) (:predicates (lit)) (:action light :parameters (?r) :effect (lit)))";
//! let domain = parse_domain(&Source::new("d.pddl", domain))?.value;
//! let call = "; actor ben\n(define (problem p) (:domain d) (:objects ada ben) (:init) (:goal (lit)))";
//! let bid = Bidder::default().bid(&domain, call, 1_000, &false.into());
//! assert_eq!(bid, PlanResult::Found(vec![Act::new("light", ["ben"])]));
//! # Ok::<(), lamma_pddl::Report>(())
//! ```

mod bidder;
mod call;
mod classical;
mod guards;
mod outline;
mod own_planner;
mod prices;
mod rebid;
mod reserve;
pub mod schema;
mod side_effects;

pub use bidder::Bidder;
pub use call::{Call, CallError, Terms};

/// Shared among lamma's crates, and no interface.
#[doc(hidden)]
pub mod internal {
    pub use crate::guards::{guard_of, keep_guards_of};
    pub use crate::outline::{Outline, Way};
    pub use crate::own_planner::{Solve, actor_of, bid_with};
    pub use crate::prices::price;
    pub use crate::rebid::{Rebid, planned_steps};
    pub use crate::side_effects::{Alternatives, Replacement};
}
