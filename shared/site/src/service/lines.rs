//! A *line* is a job's row with the names that the team knows it by. Its id, such as `wash panel9`, is that of its mission.

use std::path::Path;

use indexmap::IndexMap;
use serde_json::{Value as Json, json};

use super::Service;
use crate::check::Keys;
use crate::check::jobs::split;
use crate::error::{Origin, Result, list, suggest};
use crate::names::Label;

/// The longest id of a mission.
const MOST_ID_BYTES: usize = 128;

#[derive(Clone)]
pub(super) struct Line {
    pub label: Label,
    pub verb: usize,
    /// With its PDDL name.
    pub object: Label,
    pub keys: Keys,
}

pub(super) type Lines = IndexMap<String, Line>;

impl Line {
    /// As the book keeps it.
    pub fn row(&self) -> String {
        json!({"name": self.label.text, "keys": self.keys}).to_string()
    }

    /// The names under `after`.
    pub fn after(&self) -> Vec<&str> {
        match self.keys.get("after") {
            Some(Json::Array(names)) => names.iter().filter_map(Json::as_str).collect(),
            Some(Json::String(names)) => names.split(';').filter(|name| !name.trim().is_empty()).collect(),
            _ => Vec::new(),
        }
    }

    pub fn error(&self, message: impl std::fmt::Display) -> lamma_world::WorldError {
        self.label.at.error(format!("job `{}`: {message}", self.label.text))
    }
}

impl Service {
    pub(super) fn id_of(&self, verb: usize, object: &Label) -> String {
        format!("{} {}", self.site.verbs[verb].label.name, object.name)
    }

    /// A job's line under its id.
    pub(super) fn line(&self, label: &Label, keys: Keys) -> Result<(String, Line)> {
        let (verb, object) = split(label)?;
        let Some(index) = self.site.verbs.iter().position(|known| known.label.key == verb.key) else {
            let known = || self.site.verbs.iter().map(|verb| verb.label.text.as_str());
            let advice = format!("use one of {}, or add it to [work] and restart the team", list(known()));
            let hint = suggest(&verb.text, known(), advice);
            return Err(label
                .at
                .error(format!("job `{}`: the site has no verb `{}`; {hint}", label.text, verb.text)));
        };
        let line = Line { label: label.clone(), verb: index, object: self.named(object), keys };
        let id = self.id_of(index, &line.object);
        if let Some(noun) = self.others.get(&line.object.key) {
            let text = &line.object.text;
            return Err(line
                .error(format!("`{text}` is the name of a {noun}; choose another name, such as `{text}1`")));
        }
        if id.len() > MOST_ID_BYTES {
            return Err(line.error("its name is too long: shorten it"));
        }
        Ok((id, line))
    }

    /// An object with its PDDL name. That must not depend on which other rows there are.
    pub(super) fn named(&self, mut object: Label) -> Label {
        match self.objects.get(&object.key) {
            Some(name) => object.name.clone_from(name),
            None if self.symbols.is_free(&object.name) => {}
            None => object.name += "-object",
        }
        object
    }

    /// The line of a row that the team has accepted. `None` if the site has lost its verb since.
    pub(super) fn stored_line(&self, row: &str) -> Option<(String, Line)> {
        let at = Origin { file: Path::new("an earlier request").into(), line: 0 };
        let row: Json = serde_json::from_str(row).ok()?;
        self.line(&Label::new(row["name"].as_str()?, &at).ok()?, row["keys"].as_object()?.clone()).ok()
    }

    /// The line of a job that `after` names, without keys.
    pub(super) fn earlier_line(&self, name: &str, of: &Line) -> Option<(String, Line)> {
        self.line(&Label::new(name, &of.label.at).ok()?, Keys::new()).ok()
    }

    pub(super) fn own_lines(&self) -> Result<Lines> {
        let at = Origin { file: Path::new("the site file").into(), line: 0 };
        let mut lines = Lines::new();
        for (label, row) in self.tables.jobs.iter() {
            // A site's name may be too long for a mission, which matters only once it is handed in.
            lines.extend(self.line(&Label { at: at.clone(), ..label.clone() }, row.keys()?));
        }
        Ok(lines)
    }
}
