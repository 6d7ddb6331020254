//! Warns where a world's PDDL is valid but describes no real site: a robot that jumps, a load that is copied, work from
//! afar, a resource that is never given back. `lamma show`, `run`, `solve` and `up` call [`warnings`]. The crate is
//! internal to lamma.
//!
//! A site has invariants: each robot and load is in one place, and a place or gripper is either free or in use. A
//! mistake breaks an invariant, so `positions` and `capacities` infer the intended invariants from the parts of the
//! actions that are right. The modules in `rules` then check each action, and the initial state, against these
//! invariants.
//!
//! Nothing is inferred from names, and no action is grounded.
#![doc(hidden)]

mod capacities;
mod kinds;
mod positions;
mod rules;
mod schema;
mod site;
#[cfg(test)]
mod tests;
mod warning;

use lamma_world::World;
use lamma_world::internal::allowed;

pub use warning::Warning;

/// The warnings that the world's settings do not silence, in the order of its files and lines.
pub fn warnings(world: &World) -> Vec<Warning> {
    let mut found = warning::Warnings::except(allowed(&world.settings));
    rules::check(&site::Site::of(world), &mut found);
    found.sorted()
}
