//! An object that is added to a running team.

use serde::{Deserialize, Serialize};

/// An object that the world's files do not declare.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Object {
    /// Its name.
    pub name: String,
    /// Its PDDL type.
    pub object_type: String,
}
