//! The sequential auction: one lot after the other, each with its winner's whole plan.

mod assignment;
mod award;
mod bundle;
mod coalition;
mod dead_end;
mod named;
pub(super) mod sale;
mod survey;
