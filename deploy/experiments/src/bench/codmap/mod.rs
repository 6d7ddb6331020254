//! A set of multi-agent PDDL tasks, and its table beside reference values.

pub mod finished;
pub mod set;
pub mod table;
