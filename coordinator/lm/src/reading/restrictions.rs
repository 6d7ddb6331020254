//! What a household instruction forbids or limits.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::assumption::Note;

/// What nobody may do on the way.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ban {
    /// The skill, by its AI2-THOR name: `OpenObject`.
    pub skill: String,
    /// What it may not be done to: a type (each of them), or one object.
    pub object: String,
    /// If given, only putting this item into the object is forbidden.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item: Option<String>,
}

/// What limits a reading beyond its bans.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Restrictions {
    /// Those that no [`Ban`] can express.
    pub prohibitions: Vec<Prohibition>,
    /// What some of the bans stand for.
    pub instruments: Vec<Instrument>,
    /// States that objects must not get into, each a predicate and an object.
    pub avoided: Vec<(&'static str, String)>,
    /// The bans on taking those objects only stand in for that.
    pub has_stand_ins: bool,
    /// A prohibition forbids taking an object, where only cooking, heating or chilling it was forbidden.
    pub is_widened: bool,
    /// A deadline that the grammar has found and cannot keep, and why.
    pub unread_deadline: Option<String>,
    /// In steps, for all sub-tasks.
    pub deadline: Option<f64>,
    /// For single sub-tasks, by their ids.
    pub deadlines: BTreeMap<String, f64>,
}

/// Steps that must not occur.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Prohibition {
    /// All, if there are none.
    pub robots: Vec<String>,
    /// Any, if there is none.
    pub skill: Option<&'static str>,
    /// The objects after the actor; `None` matches any.
    pub args: Vec<Option<String>>,
}

/// An instrument, and the prohibitions that leave an object no other.
#[derive(Clone, Debug, PartialEq)]
pub struct Instrument {
    /// The type of the object that it works on.
    pub(crate) object: String,
    /// Its own type.
    pub(crate) tool: String,
    /// The prohibitions that enforce it, and that the instruction does not state itself.
    pub bans: Vec<Ban>,
    /// What they leave open, because another part of the instruction needs it.
    pub(crate) notes: Vec<Note>,
}
