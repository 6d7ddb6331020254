//! Between PDDL and the scheduler: bids become jobs of operations, and a schedule becomes steps again.
//!
//! A bid is a plan on an outline of the map. Without its travel it is a *chain* of work steps, which is cut into *subjobs*
//! where another robot could take over. Replaying a subjob for each group of robots gives its *modes*, and with them the
//! loads, windows and shared resources of each operation.

mod analysis;
mod assigned;
mod catalogue;
mod chain;
mod changeovers;
mod crew_actions;
pub(crate) mod crews;
mod demands;
mod expand;
mod findings;
mod homeward;
mod implied_order;
mod legs;
mod loads;
mod modes;
mod offers;
mod outline;
mod problem;
mod relay;
mod reserve;
mod resources;
mod reuse;
mod robot_states;
mod sandbox;
mod searching;
mod seats;
mod setup_rules;
mod setups;
mod stops;
mod survey;
mod tooling;
mod traffic;
mod trips;
mod unfit;
mod whereabouts;

pub use analysis::conjuncts;
pub(crate) use analysis::{Analysis, Goal, robot, world};
pub(crate) use catalogue::{Catalogue, Confirmation};
pub(crate) use chain::Chain;
pub(crate) use crew_actions::{crew_actions, needs_crew};
pub(crate) use expand::{Budget, Solution, cannot_finish, fit_alone, solve};
pub use offers::{Errand, Offer, Stage};
pub(crate) use outline::Excerpt;
pub(crate) use problem::{Frame, time_weights};
pub(crate) use reserve::{Reserves, stranding};
pub use reserve::{lacks_reserve_in_traffic, strands_a_robot};
pub(crate) use robot_states::{planned_tooling, tolerated_states, unplanned_setup};
pub use sandbox::{FULL, like};
pub use survey::Survey;
pub(crate) use tooling::Tooling;
pub(crate) use unfit::Unfit;
pub(crate) use whereabouts::Whereabouts;
