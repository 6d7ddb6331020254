//! Imports of the small layouts in `tests/data`, and properties of random ones.

mod damage;
mod formats;
mod separation;
mod tools;
