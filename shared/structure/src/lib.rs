//! What a world's actions amount to: a map, exclusive places, lifts, doors, batteries, time windows and costs.
//! Internal to lamma, and no interface.
//!
//! Everything is recognised from what actions read and write, never from names. It is a guide for search, and may be wrong
//! or incomplete: plans made with it are checked by the interpreter.
#![doc(hidden)]

mod battery;
mod cabins;
mod enablers;
mod join;
mod layout;
mod linear;
mod map;
mod mapping;
mod numbering;
mod objective;
mod paths;
mod reserves;
mod roles;
mod schema;
mod windows;
mod world;
mod zones;

pub use battery::{Battery, Refill};
pub use enablers::Enablers;
pub use join::{Binding, Join};
pub use layout::{Layout, layout};
pub use linear::{Linear, margins, shift, units};
pub use map::{Edge, Graph, Map, Place, Ride, Vehicle, Zone};
pub use mapping::symbols;
pub use objective::Objective;
pub use paths::{Paths, Way};
pub use roles::Roles;
pub use windows::{Interval, Windows};
pub use world::{Robot, Statics, TICKS, Time, World, anonymous, fillers, personal, requirements};
