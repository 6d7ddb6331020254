//! Writes generated files without overwriting anything that a person has edited.

use std::path::Path;

use lamma_world::{ON_LOST_FILE, SITE_NOTICE, WorldError, checksum};

use crate::error::Result;

/// Writes all files, or none if one of them exists and is not an unedited generated file.
pub(crate) fn write_generated(folder: &Path, files: &[(&str, String)]) -> Result<()> {
    for (name, _) in files {
        let path = folder.join(name);
        if path.exists() && !std::fs::read_to_string(&path).is_ok_and(|text| is_unedited(name, &text)) {
            let message = "it has been edited, or was not generated from a site file: remove it, or specify a \
                           different folder";
            return Err(WorldError::Invalid { path, message: message.into() });
        }
    }
    // A site that no longer has anything to carry has no action for a lost robot. If it has, the file is written again.
    let lost = folder.join(ON_LOST_FILE);
    if std::fs::read_to_string(&lost).is_ok_and(|text| is_unedited(ON_LOST_FILE, &text)) {
        std::fs::remove_file(&lost).map_err(|source| WorldError::Io { path: lost, source })?;
    }
    for (name, body) in files {
        let path = folder.join(name);
        let parent = path.parent().unwrap_or(folder);
        std::fs::create_dir_all(parent)
            .map_err(|source| WorldError::Io { path: parent.to_owned(), source })?;
        std::fs::write(&path, with_notice(name, body)).map_err(|source| WorldError::Io { path, source })?;
    }
    Ok(())
}

/// Whether the folder has exactly these files, as [`write_generated`] writes them.
pub(crate) fn is_generated(folder: &Path, files: &[(&str, String)]) -> bool {
    files.iter().all(|(name, body)| {
        std::fs::read_to_string(folder.join(name)).is_ok_and(|text| text == with_notice(name, body))
    })
}

pub(crate) fn with_notice(name: &str, body: &str) -> String {
    format!("{}\n{body}", first_line(name, body))
}

pub(crate) fn is_unedited(name: &str, text: &str) -> bool {
    text.split_once('\n').is_some_and(|(first, body)| first == first_line(name, body))
}

fn first_line(name: &str, body: &str) -> String {
    let notice = format!("{SITE_NOTICE} {}", checksum(body.as_bytes()));
    match name.rsplit_once('.') {
        Some((_, "json")) => format!("{{\"comment\": {},", serde_json::Value::from(notice)),
        Some((_, "toml")) => format!("# {notice}"),
        _ => format!("; {notice}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_checksum_still_matches() {
        assert!(is_unedited("domain.pddl", &format!("; {SITE_NOTICE} 85944171f73967e8\nfoobar")));
    }
}
