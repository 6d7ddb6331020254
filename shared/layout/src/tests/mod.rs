//! Imports of the small layouts in `tests/data`, and properties of random ones.

mod damage;
mod fleets;
mod formats;
mod omissions;
mod separation;
mod tools;
