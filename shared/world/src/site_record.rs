//! What a generated world remembers of its site file and that file's tables.
//!
//! The record is a file of its own, and no part of the world. So the copies that experiments and standing teams keep
//! never count as stale, and deleting it detaches a world.

use std::collections::BTreeMap;
use std::hash::Hasher;
use std::io::ErrorKind;
use std::path::{Component, Path, PathBuf};

use fnv::FnvHasher;
use serde::{Deserialize, Serialize};

use crate::error::WorldError;

/// The name of the record in a world's folder.
pub const SITE_RECORD_FILE: &str = "generated-from.toml";

const EXPLANATION: &str =
    "# lamma refuses this world once these files change. Delete this file to detach the world from them.";

/// The paths and checksums of a site's files.
#[derive(Debug, Serialize, Deserialize)]
pub struct SiteRecord {
    /// Relative to the world's folder, so that both can be moved together.
    site: PathBuf,
    checksum: String,
    /// By their paths, which are relative to the site file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    tables: BTreeMap<String, String>,
}

/// Why a world no longer matches its site.
#[derive(Debug)]
pub struct SiteChange {
    /// The site file.
    pub site: PathBuf,
    /// The site file or the table that has changed.
    pub changed: PathBuf,
}

impl SiteRecord {
    /// The record of these files as they are now, for the world in `folder`. An unreadable file gets no checksum.
    pub fn of(site: &Path, tables: &[PathBuf], folder: &Path) -> SiteRecord {
        let parent = site.parent().unwrap_or(Path::new(""));
        let table = |table: &PathBuf| {
            let name = table.strip_prefix(parent).unwrap_or(table);
            (name.display().to_string(), file_checksum(table).unwrap_or_default())
        };
        SiteRecord {
            site: relative_path(site, folder).display().to_string().into(),
            checksum: file_checksum(site).unwrap_or_default(),
            tables: tables.iter().map(table).collect(),
        }
    }

    /// The text of its file.
    pub fn text(&self) -> String {
        // Texts and a table of texts are always valid TOML.
        format!("{EXPLANATION}\n{}", toml::to_string(self).unwrap_or_default())
    }

    /// What has changed since the world in `folder` was generated. `None` also if it has no record, or its site file is absent.
    pub fn change(folder: &Path) -> Result<Option<SiteChange>, WorldError> {
        let path = folder.join(SITE_RECORD_FILE);
        let text = match std::fs::read_to_string(&path) {
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
                return Ok(None);
            }
            text => text.map_err(WorldError::io(&path))?,
        };
        let record: SiteRecord = toml::from_str(&text).map_err(|error| {
            WorldError::invalid(
                &path,
                format!("{}: delete this file, and generate the world again", error.message()),
            )
        })?;
        // The path is to be shown, so it is as absolute or relative as the folder's.
        let site = folder.join(&record.site);
        let site =
            if folder.is_absolute() { resolved_file(&site) } else { relative_path(&site, Path::new(".")) };
        if !site.is_file() {
            return Ok(None);
        }
        let tables = record.tables.into_iter().map(|(name, sum)| (site.with_file_name("").join(name), sum));
        let mut files = std::iter::once((site.clone(), record.checksum)).chain(tables);
        let changed = files.find(|(file, sum)| file_checksum(file).as_ref() != Some(sum));
        Ok(changed.map(|(changed, _)| SiteChange { site: site.clone(), changed }))
    }
}

/// FNV-1a in hexadecimal digits, because the standard library's hash may change between releases.
pub fn checksum(bytes: &[u8]) -> String {
    let mut hasher = FnvHasher::default();
    hasher.write(bytes);
    format!("{:016x}", hasher.finish())
}

/// Carriage returns do not count, since Git and editors convert line endings.
fn file_checksum(file: &Path) -> Option<String> {
    let mut bytes = file.is_file().then(|| std::fs::read(file).ok())??;
    bytes.retain(|byte| *byte != b'\r');
    Some(checksum(&bytes))
}

/// A file that is a link stays one, since its tables lie beside the link.
fn resolved_file(file: &Path) -> PathBuf {
    resolved(file.parent().unwrap_or(Path::new(""))).join(file.file_name().unwrap_or_default())
}

/// The path that leads from a folder to a file.
pub fn relative_path(file: &Path, folder: &Path) -> PathBuf {
    let (file, folder) = (resolved_file(file), resolved(folder));
    let shared = file.components().zip(folder.components()).take_while(|(a, b)| a == b).count();
    let up = folder.components().skip(shared).map(|_| Component::ParentDir);
    up.chain(file.components().skip(shared)).collect()
}

/// The absolute path of a folder without links. The folder need not exist yet.
fn resolved(folder: &Path) -> PathBuf {
    let folder = Path::new(".").join(folder);
    for known in folder.ancestors() {
        if let (Ok(start), Ok(rest)) = (known.canonicalize(), folder.strip_prefix(known)) {
            return start.join(rest);
        }
    }
    folder
}
