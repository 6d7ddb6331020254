//! What a world's actions amount to: a map, exclusive places, lifts, doors, headings, batteries, time windows and costs.
//! Internal to lamma, and no interface.
//!
//! [`Structure`] is all of that for one state, and [`DomainStructure`] the part that needs no state. Bidding, allocation,
//! standing teams and the report read these two.
//!
//! Everything is recognised from what actions read and write, never from names. It is a guide for search, and may be wrong
//! or incomplete: plans made with it are checked by the interpreter.

pub mod actions;
mod battery;
mod bounds;
mod cabins;
mod cells;
mod clock;
mod consumption;
mod docking;
mod docks;
mod domain;
mod drains;
mod enablers;
mod gaps;
mod ids;
mod in_turn;
mod invariants;
mod join;
mod layout;
mod linear;
mod loads;
mod map;
mod mapping;
mod numbering;
mod objective;
mod occupancy;
mod overlaps;
mod paths;
mod poses;
mod posture_rule;
mod postures;
mod recogniser;
mod reserves;
mod roles;
mod schema;
mod shifts;
mod structure;
mod subjects;
#[cfg(test)]
mod tests;
mod transitions;
mod turn_needs;
mod turns;
mod unfit;
mod unknown;
mod variables;
mod windows;
mod world;
mod zones;

pub use actions::symbols;
pub use battery::{Battery, Refill};
pub use bounds::least_levels;
pub use clock::{Clock, TICKS, Time};
pub use consumption::Consumables;
pub use docking::Docking;
pub use docks::Dock;
pub use domain::DomainStructure;
pub use drains::{Drain, Gauge};
pub use enablers::Enablers;
pub use gaps::{Gap, gaps};
pub use ids::{JobId, Place, RobotId};
pub use invariants::{Invariant, invariants};
pub use join::{Binding, Join};
pub use lamma_roadmap::energy;
pub use layout::Layout;
pub use linear::{Linear, compared, margins, shift, units};
pub use map::{Edge, Graph, Map, Ride, Vehicle, Zone};
pub use objective::{Objective, UnusableMetric};
pub use occupancy::{ALLOW_OVERLAPS, Occupancy, Overlap};
pub use paths::{PathTotals, Paths};
pub use postures::Postures;
pub use recogniser::Recogniser;
pub use roles::Roles;
pub use structure::{Finding, Structure, count, quoted};
pub use subjects::Subjects;
pub use transitions::Transitions;
pub use unfit::{Unfit, written};
pub use unknown::PartialState;
pub use variables::Variables;
pub use windows::{Interval, Windows};
pub use world::{Robot, Statics, World, anonymous, fillers, personal, requirements};
