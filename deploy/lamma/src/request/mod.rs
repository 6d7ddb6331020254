//! Converts command-line arguments into the libraries' types.

#[cfg(feature = "experiments")]
pub mod bench;
#[cfg(feature = "experiments")]
pub mod campaign;
#[cfg(feature = "experiments")]
pub mod ranking;
pub mod run;
#[cfg(feature = "experiments")]
pub mod scale;
#[cfg(feature = "experiments")]
pub mod suite;
pub mod world;
