//! The fault grammar: types ([`grammar`]), parsing, printing, and the expansion of one line into many ([`sweep`]).

pub mod capability;
pub mod grammar;
pub mod partition;
mod reading;
pub mod sweep;
pub mod words;
mod writing;
