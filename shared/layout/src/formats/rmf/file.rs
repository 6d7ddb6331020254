//! The parts of the YAML that matter.

use std::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, MapAccess, Visitor};
use serde_json::Value;

use crate::error::{LayoutError, Result};
use crate::formats::field::Field;

/// Buildings nest seven deep.
const MAX_DEPTH: usize = 32;
/// What aliases may add to the values that the text spells out.
const MAX_ALIASED_EVENTS: usize = 1_000_000;

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct File {
    levels: Levels,
    coordinate_system: Value,
    reference_level_name: Value,
    lifts: Value,
}

/// In the file's order, since the first is the reference for the others.
#[derive(Default)]
struct Levels(Vec<(String, Value)>);

impl<'de> Deserialize<'de> for Levels {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> std::result::Result<Levels, D::Error> {
        deserializer.deserialize_map(Levels::default())
    }
}

impl<'de> Visitor<'de> for Levels {
    type Value = Levels;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a map from level names to levels")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> std::result::Result<Levels, A::Error> {
        while let Some(level) = map.next_entry()? {
            self.0.push(level);
        }
        Ok(self)
    }
}

impl File {
    pub(crate) fn parse(text: &str) -> Result<File> {
        let most = 2 * text.len() + MAX_ALIASED_EVENTS;
        let mut options = serde_saphyr::options! {
            budget: serde_saphyr::budget! {
                max_depth: MAX_DEPTH,
                max_events: most,
                max_nodes: most,
                max_aliases: most,
                max_anchors: most,
                enforce_alias_anchor_ratio: false,
            },
            // Names such as `no` and `007` stay text.
            strict_booleans: true,
            leading_zero_numbers_as_strings: true,
            non_finite_float_policy: serde_saphyr::NonFiniteFloatPolicy::AsString,
            with_snippet: false,
        };
        options.alias_limits.max_total_replayed_events = MAX_ALIASED_EVENTS;
        serde_saphyr::from_str_with_options(text, options)
            .map_err(|error| LayoutError::Syntax { language: "YAML", reason: error.to_string() })
    }

    /// Each with its name.
    pub(crate) fn levels(&self) -> Vec<(&str, Field<'_>)> {
        let levels = self.levels.0.iter();
        levels.map(|(name, value)| (name.as_str(), Field::new(value, format!("levels.{name}")))).collect()
    }

    /// Each with its name.
    pub(crate) fn lifts(&self) -> Vec<(&str, Field<'_>)> {
        let lifts = self.lifts.as_object().into_iter().flatten();
        lifts.map(|(name, value)| (name.as_str(), Field::new(value, format!("lifts.{name}")))).collect()
    }

    pub(crate) fn coordinate_system(&self) -> Field<'_> {
        Field::new(&self.coordinate_system, "coordinate_system".to_owned())
    }

    /// The index of the level that is named as the reference, or else of the first.
    pub(crate) fn reference_level(&self) -> Result<usize> {
        let name = Field::new(&self.reference_level_name, "reference_level_name".to_owned()).text()?;
        Ok(self.levels.0.iter().position(|level| Some(&level.0) == name.as_ref()).unwrap_or(0))
    }

    /// A building's vertex is `[x, y, z, name, …]`, and a nav graph's `[x, y, {…}]`.
    pub(crate) fn is_building(&self) -> bool {
        self.levels
            .0
            .iter()
            .any(|(_, level)| level["vertices"][0][2].is_number() || !level["vertices"][0][3].is_null())
    }
}

/// A parameter's value. A building has it behind the number of its type, as in `[4, true]`.
pub(super) fn parameter<'a>(parameters: &Field<'a>, keys: &[&str]) -> Field<'a> {
    let field = parameters.any(keys);
    if field.value.is_array() { field.at(1) } else { field }
}

/// The first two items of a vertex or a fiducial.
pub(super) fn coordinates(vertex: &Field<'_>) -> Result<[f64; 2]> {
    Ok([vertex.at(0).number()?, vertex.at(1).number()?])
}

/// The indices of the vertices that a lane, door or measurement joins.
pub(super) fn ends(edge: &Field<'_>, vertices: &[Field<'_>]) -> Result<[usize; 2]> {
    let end = |field: Field<'_>| match field.index()? {
        index if index < vertices.len() => Ok(index),
        index => Err(LayoutError::Unknown { at: field.path, kind: "vertex", id: index.to_string() }),
    };
    Ok([end(edge.at(0))?, end(edge.at(1))?])
}
