//! The coordinator's state [`machine`] for one run, with what it knows of the [`fleet`] and asks of a [`language`] model.
//!
//! Internal to lamma. Only `lamma-team` is public.

pub mod baselines;
pub mod fleet;
pub mod household;
pub mod language;
pub mod machine;
pub mod products;
