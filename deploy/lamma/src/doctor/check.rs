//! One finding, with its cure.

use serde::Serialize;

/// How well something is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// Nothing to do.
    Ok,
    /// Something may fail.
    Warning,
    /// Something must be mended.
    Problem,
}

/// What was found.
#[derive(Clone, Debug, Serialize)]
pub struct Check {
    /// Of what.
    pub name: &'static str,
    /// How well it is.
    pub status: Status,
    /// What there is.
    pub found: String,
    /// What to do.
    pub cure: Option<String>,
}

impl Check {
    pub(super) fn ok(name: &'static str, found: impl Into<String>) -> Check {
        Check { name, status: Status::Ok, found: found.into(), cure: None }
    }

    pub(super) fn needs(self, status: Status, cure: impl Into<String>) -> Check {
        Check { status, cure: Some(cure.into()), ..self }
    }
}
