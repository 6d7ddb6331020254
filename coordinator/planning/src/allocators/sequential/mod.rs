//! The sequential auction: one lot after the other, each with its winner's whole plan.

pub(crate) mod allocator;
mod assignment;
mod attempt;
mod award;
mod bundle;
mod coalition;
mod dead_end;
mod named;
pub(crate) mod sale;
mod survey;
mod take_back;
