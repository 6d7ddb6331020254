//! What a team needs, looked at before it starts.

pub mod check;
pub mod host;
pub mod model;
