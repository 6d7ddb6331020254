//! Rules of the home that a task may change.

use serde::{Deserialize, Serialize};

use crate::spelling;

/// Rules of a task that differ from the usual.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Rules {
    /// Slicing needs no knife.
    #[serde(skip_serializing_if = "is_false")]
    pub knife_free: bool,
    /// Going takes a step for each cell on the way instead of one in all.
    #[serde(skip_serializing_if = "is_false")]
    pub travel: bool,
    /// Every receptacle takes every item, whatever the placement table says.
    #[serde(skip_serializing_if = "is_false")]
    pub any_place: bool,
    /// The task's `objects` change the scene's movable objects, and do not replace them.
    #[serde(skip_serializing_if = "is_false")]
    pub keep_objects: bool,
    /// Furniture and fixtures, by type or name, where only one robot at a time can stand.
    #[serde(deserialize_with = "spelling::in_list", skip_serializing_if = "Vec::is_empty")]
    pub exclusive: Vec<String>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
fn is_false(flag: &bool) -> bool {
    !flag
}
