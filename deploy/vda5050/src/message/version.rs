//! The versions of the standard.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Version {
    V2_0,
    V2_1,
    V3_0,
}

impl Version {
    /// From a header's `version`. A later minor version is compatible with the last known one.
    pub(crate) fn parse(text: &str) -> Option<Version> {
        let mut numbers = text.trim().trim_start_matches(['v', 'V']).split('.');
        match (numbers.next()?, numbers.next()) {
            ("2", None | Some("0")) => Some(Version::V2_0),
            ("2", _) => Some(Version::V2_1),
            ("3", _) => Some(Version::V3_0),
            _ => None,
        }
    }
}
