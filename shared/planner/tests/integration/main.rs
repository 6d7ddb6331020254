//! The planner and the validator from outside. `fuzz.rs` bounds the memory of its process, so it has a binary to itself.

mod deorder;
mod heuristics;
mod household;
mod makespan;
mod numbers;
mod plain_makespan;
mod random_tasks;
mod seeded;
mod shared_data;
mod support;
mod temporal;
