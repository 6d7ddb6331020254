//! Typed data carried in the trailing arguments of an [`Act`].
//!
//! An annotation starts with `;`, which starts a comment in PDDL and so no name.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::message::Act;

impl Act {
    /// The ground action without the protocol's annotations.
    pub fn plain(&self) -> Act {
        Act::new(&self.action, self.args.iter().take_while(|arg| !arg.starts_with(';')))
    }

    pub(crate) fn annotate(&mut self, key: &str, value: &impl Serialize) {
        // Names and numbers do encode.
        self.args.push(format!(";{key}{}", serde_json::to_string(value).unwrap_or_default()));
    }

    pub(crate) fn annotation<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        let json = self.args.iter().find_map(|arg| arg.strip_prefix(';')?.strip_prefix(key))?;
        serde_json::from_str(json).ok()
    }
}
