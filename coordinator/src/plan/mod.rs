//! The task as it is planned for, and the team's plan.

pub(crate) mod access;
pub(crate) mod allocation;
pub(crate) mod award;
pub(crate) mod draft;
pub(crate) mod focus;
pub(crate) mod keep;
pub(crate) mod lots;
pub(crate) mod merge;
pub(crate) mod model;
pub(crate) mod request;
pub(crate) mod retime;
pub(crate) mod team_plan;
pub(crate) mod timed;
pub(crate) mod trace;
