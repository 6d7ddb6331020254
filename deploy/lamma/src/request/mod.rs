//! Converts command-line arguments into the libraries' types.

pub mod bench;
pub mod campaign;
pub mod ranking;
pub mod run;
pub mod scale;
pub mod suite;
