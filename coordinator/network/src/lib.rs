//! The tokenizer and the neural network of the built-in language model. Internal to lamma, and no interface.
//!
//! It is a crate of its own so that a debug build can optimise the arithmetic alone.

pub mod algebra;
pub mod network;
pub mod roles;
pub mod tokens;
pub mod weights;
