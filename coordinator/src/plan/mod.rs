//! The task as it is planned for, and the plan while it grows.

pub(crate) mod access;
pub(crate) mod draft;
pub(crate) mod keep;
pub(crate) mod lots;
pub(crate) mod model;
pub(crate) mod request;
pub(crate) mod trace;
