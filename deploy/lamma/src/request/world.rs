//! What `--world` names: a world's folder, or a site file, whose world is generated below `.lamma/worlds`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use lamma_site::{Generated, generate, generate_below};
use lamma_team::error::Failure;
use lamma_team::stale_world::refuse_stale;
use lamma_world::{checksum, is_site_file, left_out_rules, relative_path};

const WORLDS: &str = ".lamma/worlds";

/// The world's folder. A command opens each path once, so that all runs of an experiment have the same world.
pub fn folder_of(world: &Path) -> Result<PathBuf, Failure> {
    static OPENED: Mutex<BTreeMap<PathBuf, PathBuf>> = Mutex::new(BTreeMap::new());
    let mut opened = OPENED.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(folder) = opened.get(world) {
        return Ok(folder.clone());
    }
    let mut folder = world.to_owned();
    if is_site_file(world) {
        let generated;
        (folder, generated) = generate_below(world, Path::new(WORLDS))?;
        print_notes(&generated);
    }
    for rule in left_out_rules(&folder) {
        eprintln!("warning: the world does not express this rule: {rule}");
    }
    opened.insert(world.to_owned(), folder.clone());
    Ok(folder)
}

/// The world of `lamma up`.
pub struct TeamWorld {
    /// A team is known by its world's folder, so that of a site file stays the same when the file is edited.
    pub folder: PathBuf,
    /// Why it does not match its site file. Only a new team is refused for that.
    pub mismatch: Option<Failure>,
}

impl TeamWorld {
    pub fn of(world: &Path) -> Result<TeamWorld, Failure> {
        if !is_site_file(world) {
            return Ok(TeamWorld { folder: world.to_owned(), mismatch: refuse_stale(world).err() });
        }
        let name = checksum(relative_path(world, Path::new(".")).as_os_str().as_encoded_bytes());
        let folder = Path::new(WORLDS).join(format!("team-{name}"));
        match generate(world, &folder) {
            Ok(generated) => {
                print_notes(&generated);
                Ok(TeamWorld { folder, mismatch: None })
            }
            Err(error) if folder.exists() => Ok(TeamWorld { folder, mismatch: Some(error.into()) }),
            Err(error) => Err(error.into()),
        }
    }
}

fn print_notes(generated: &Generated) {
    for note in &generated.notes {
        eprintln!("note: {note}");
    }
}
