//! Warns where a world's PDDL is valid but describes no real site: a robot that jumps, a load that is copied, work from
//! afar, a resource that is never given back. `lamma show`, `run`, `solve` and `up` call [`warnings`]. The crate is
//! internal to lamma.
//!
//! A site has invariants: each robot and load is in one place, and a place or gripper is either free or in use. A
//! mistake breaks an invariant, so `intended`, `unplaced` and `capacities` infer the intended ones from the parts of the
//! actions that are right, and `groups` states them alike. Wherever an action is not known to keep one, a search looks
//! for a `witness`: steps from the initial state after which the `harm` shows. Only then is there a warning. The other
//! `rules` state harms in the same way, or read the initial state. A world whose actions are balanced needs no search.
//!
//! Nothing is inferred from names.

mod capacities;
mod groups;
mod harm;
mod intended;
mod kinds;
mod location;
mod positions;
mod rules;
mod schema;
mod site;
#[cfg(test)]
mod tests;
mod unplaced;
mod warning;
mod witness;

use lamma_world::World;

pub use site::optional_goals;
pub use warning::Warning;

/// The warnings that the world's settings do not silence, in the order of its files and lines.
pub fn warnings(world: &World) -> Vec<Warning> {
    rules::check(&site::Site::of(world), false)
}

/// The same with those that concern only a standing team. Finding them takes a survey of the map.
pub fn service_warnings(world: &World) -> Vec<Warning> {
    rules::check(&site::Site::of(world), true)
}
