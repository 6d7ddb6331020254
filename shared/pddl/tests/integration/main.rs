//! The parser, checker and printer from outside.

mod diagnostics;
mod multi_agent;
mod robustness;
mod round_trip;
mod shared_data;
mod traps;
