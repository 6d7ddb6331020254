//! Calls for bids, and the planning with which a robot answers them.
//!
//! A call is a PDDL problem with a few [`Terms`]; a bid is a plan for it in the robot's own domain.
//!
//! ```
//! use lamma_bidding::{Bidder, Terms};
//! use lamma_pddl::{Source, parse_domain, parse_problem};
//! use lamma_protocol::message::{Act, PlanResult};
//!
//! let domain = "(define (domain d) (:predicates (lit)) (:action light :parameters (?r) :effect (lit)))";
//! let domain = parse_domain(&Source::new("d.pddl", domain))?.value;
//! let problem = "(define (problem p) (:domain d) (:objects ada ben) (:init) (:goal (lit)))";
//! let terms = Terms { actor: Some("ben".into()), ..Terms::default() };
//! let call = terms.call(&parse_problem(&Source::new("p.pddl", problem))?.value);
//! let bid = Bidder::default().bid(&domain, &call, 1_000, None, &false.into());
//! assert_eq!(bid.result, PlanResult::Found(vec![Act::new("light", ["ben"])]));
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
pub use call::{CallError, Terms};
pub use guards::{guard_of, keep_guards_of};
pub use outline::{Outline, Way};
pub use own_planner::{Solve, bid_with};
pub use prices::price;
pub use rebid::{Rebid, planned_steps};
pub use side_effects::{Alternatives, Replacement};
