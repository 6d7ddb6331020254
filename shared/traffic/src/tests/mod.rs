//! Small cases with known answers, and seeded properties.

mod builders;
mod cases;
mod checker;
mod large;
mod properties;
mod reassign;
