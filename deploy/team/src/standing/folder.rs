//! The run folder of a standing team.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::net::SocketAddr;
use std::os::fd::AsRawFd;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::time::Duration;

use lamma_protocol::shell_word;
use serde::{Deserialize, Serialize};

use crate::Transport;
use crate::error::Failure;
use crate::permissions::Permissions;
use crate::run::folder::{RUNS, RunDir};
use crate::run::model_usage::ModelUsage;
use crate::run::spec::RunSpec;
use crate::team::integrity::JournalFile;
use crate::team::journals::{STANDING, is_standing};

const SOCKET: &str = "control.sock";
/// The manifest's new content, while that is rewritten.
const PENDING: &str = "standing-pending.json";
/// When a dead robot is restarted, unless the spec says.
const RESTART_MS: u64 = 1_000;

/// A folder that holds a standing team's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TeamDir(PathBuf);

/// What resuming needs beside the run's spec.
#[derive(Serialize, Deserialize)]
pub(super) struct Manifest {
    version: u32,
    bus: String,
    /// Where the team was first started, and so where its executors run.
    pub directory: PathBuf,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hub: Option<Hub>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http: Option<HttpSettings>,
    #[serde(default, skip_serializing_if = "Permissions::is_empty")]
    pub permissions: Permissions,
}

/// Where a team serves HTTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpSettings {
    /// Port 0 stands for the port of the last start, or else any free one.
    pub listen: SocketAddr,
    /// Needed off loopback.
    pub tls: Option<TlsFiles>,
}

/// The PEM files of a server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TlsFiles {
    /// Its certificate, followed by any intermediate ones.
    pub certificate: PathBuf,
    /// Its private key.
    pub key: PathBuf,
}

/// How the other hosts of a team reach it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hub {
    /// The endpoint of its bridge.
    pub listen: String,
    /// The folder of its certificates, with TLS.
    pub identity: Option<PathBuf>,
}

impl Manifest {
    /// Of a team that is started from the current folder.
    pub fn new(bus: Transport) -> Result<Manifest, Failure> {
        let directory = std::env::current_dir().map_err(|e| Failure::io("find", Path::new("."), &e))?;
        Ok(Manifest {
            version: 1,
            bus: bus.name().into(),
            directory,
            hub: None,
            http: None,
            permissions: Permissions::current(),
        })
    }

    pub fn transport(&self) -> Transport {
        if self.bus == Transport::Zenoh.name() { Transport::Zenoh } else { Transport::Iceoryx2 }
    }
}

impl TeamDir {
    /// Writes a new team into an empty run folder. The spec's own task is ignored.
    pub fn create(run: &RunDir, spec: RunSpec, bus: Transport) -> Result<TeamDir, Failure> {
        if bus == Transport::Inproc || (spec.workers.is_some() && bus != Transport::Iceoryx2) {
            return Err(Failure::bad_input(
                "a standing team needs separate processes: use --bus iceoryx2, or --bus zenoh without --workers",
            ));
        }
        let (folder, mut spec) = (run.path(), spec.with_channels_for_rows());
        close_to_others(folder)?;
        spec.id = run.id().into();
        spec.lm.account = Some(ModelUsage::begin(folder));
        spec.back_ms.get_or_insert(RESTART_MS);
        let manifest = serde_json::to_vec(&Manifest::new(bus)?).map_err(Failure::fault)?;
        run.write_team(|| {
            spec.write(folder, &spec.world()?)?;
            replace_file(&folder.join(STANDING), &manifest)
        })?;
        let write = || {
            fs::create_dir_all(folder.join("journal"))?;
            let robots = fs::read_dir(folder.join("robots"))?.flatten().map(|entry| entry.path());
            let own = ["run.json", STANDING, "robots", ".", ".."].map(|name| folder.join(name));
            robots.chain(own).try_for_each(|path| File::open(path)?.sync_all())
        };
        write().map_err(|e| Failure::io("write", folder, &e))?;
        for of in ["simulator", "coordinator"] {
            JournalFile { folder, of }.reset_count()?;
        }
        let team = TeamDir(folder.into());
        team.register(run.id());
        Ok(team)
    }

    /// Lets commands without `--run` find the team from the current folder. Where that is read-only, they need the flag.
    pub(super) fn register(&self, id: &str) {
        let (Ok(here), Ok(folder)) = (std::env::current_dir(), self.0.canonicalize()) else { return };
        if TeamDir::list("").iter().any(|team| team.0 == folder) {
            return;
        }
        // A relative link stays within a copy of the current folder.
        let up: PathBuf = Path::new(RUNS).components().map(|_| "..").collect();
        let target = folder.strip_prefix(&here).map_or(folder.clone(), |within| up.join(within));
        let names = std::iter::once(id.to_owned()).chain((2..100).map(|copy| format!("{id}-{copy}")));
        let free = names.map(|name| Path::new(RUNS).join(name)).find(|link| link.symlink_metadata().is_err());
        if let (Some(link), Ok(())) = (free, fs::create_dir_all(RUNS)) {
            let _ = std::os::unix::fs::symlink(target, link);
        }
    }

    /// The team in this folder, if there is one.
    pub fn at(folder: &Path) -> Option<TeamDir> {
        folder.canonicalize().ok().filter(|folder| is_standing(folder)).map(TeamDir)
    }

    /// The teams that were created from the current folder and whose run id begins with `prefix`, oldest first.
    pub fn list(prefix: &str) -> Vec<TeamDir> {
        let entries = fs::read_dir(RUNS).into_iter().flatten().flatten();
        let named = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(prefix));
        let mut paths: Vec<PathBuf> = named.map(|entry| entry.path()).collect();
        paths.retain(|path| !leads_to_another_site(path));
        paths.sort();
        let mut seen = std::collections::BTreeSet::new();
        paths.iter().filter_map(|path| TeamDir::at(path)).filter(|team| seen.insert(team.0.clone())).collect()
    }

    /// The team of a folder or a run id; without either, the only one that is up.
    pub fn find(run: Option<&str>) -> Result<TeamDir, Failure> {
        if let Some(team) = run.and_then(|run| TeamDir::at(Path::new(run))) {
            return Ok(team);
        }
        let mut teams = TeamDir::list(run.unwrap_or_default());
        teams.retain(|team| run.is_some() || team.is_up());
        Err(Failure::bad_input(match (teams.as_slice(), run) {
            ([one], _) => return Ok(one.clone()),
            ([], Some(run)) => {
                format!("`{run}` is neither the folder nor the id of a team that `lamma up` started")
            }
            ([], None) => {
                "no team is up in this folder: start one with `lamma up`, or pass a team's folder with --run"
                    .into()
            }
            (several, _) => {
                let folders: Vec<String> = several.iter().map(|team| team.0.display().to_string()).collect();
                format!("there are several teams: choose one with --run\n  {}", folders.join("\n  "))
            }
        }))
    }

    /// The folder.
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Closes the folder to other users, which a copy may not be. A team that has work
    /// to do starts even if this fails.
    pub fn make_private(&self) {
        if let Err(failure) = close_to_others(&self.0) {
            tracing::warn!("{failure}");
        }
    }

    /// The control socket.
    pub fn socket(&self) -> PathBuf {
        self.0.join(SOCKET)
    }

    /// Whether its supervisor lives.
    pub fn is_up(&self) -> bool {
        let manifest = File::open(self.0.join(STANDING));
        manifest.is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
    }

    /// Whether it ended without being taken down.
    pub fn has_crashed(&self) -> bool {
        !self.is_up() && self.socket().exists()
    }

    pub(super) fn manifest(&self) -> Result<Manifest, Failure> {
        let path = self.0.join(STANDING);
        let bytes = fs::read(self.0.join(PENDING)).or_else(|_| fs::read(&path));
        let bytes = bytes.map_err(|e| Failure::io("read", &path, &e))?;
        serde_json::from_slice(&bytes).map_err(|error| {
            Failure::bad_input(format!(
                "{} is damaged ({error}): restore it, or run `lamma up --run-dir {} --repair` in the folder from which \
                 the team was started",
                path.display(),
                shell_word(self.0.display())
            ))
        })
    }

    /// Clients of every release look for the supervisor's lock on this file, so it cannot be replaced by another. A copy
    /// is made durable first, and readers take that while it exists.
    pub(super) fn write_manifest(&self, manifest: &Manifest) -> Result<(), Failure> {
        let json = serde_json::to_vec(manifest).map_err(Failure::fault)?;
        let pending = self.0.join(PENDING);
        replace_file(&pending, &json)?;
        let path = self.0.join(STANDING);
        let rewrite = || {
            fs::write(&path, json)?;
            File::open(&path)?.sync_all()?;
            fs::remove_file(&pending)?;
            lamma_bus::disk::sync_parent(&pending)
        };
        rewrite().map_err(|e| Failure::io("write", &path, &e))
    }

    /// Finishes a rewrite that a crash has interrupted. With `repair`, replaces a damaged manifest, and says so.
    pub(super) fn recover_manifest(&self, repair: bool) -> Result<Option<String>, Failure> {
        match self.manifest() {
            Ok(manifest) if self.0.join(PENDING).exists() => self.write_manifest(&manifest).map(|()| None),
            Ok(_) => Ok(None),
            Err(failure) if !repair => Err(failure),
            Err(_) => {
                self.write_manifest(&Manifest::new(Transport::Iceoryx2)?)?;
                Ok(Some(format!(
                    "{STANDING} was recreated: the team will use iceoryx2, and its executors will start \
                     in the current folder"
                )))
            }
        }
    }

    /// The supervisor's lock, which lasts as long as the file is open.
    pub(super) fn lock(&self) -> Result<File, Failure> {
        // Over NFS an exclusive lock needs a file that is open for writing.
        let path = self.0.join(STANDING);
        let file =
            File::options().read(true).write(true).open(&path).map_err(|e| Failure::io("open", &path, &e))?;
        // A client that looks whether the team is up holds the lock for a moment.
        for _ in 0..50 {
            match file.try_lock() {
                Ok(()) => return Ok(file),
                Err(TryLockError::WouldBlock) => std::thread::sleep(Duration::from_millis(10)),
                Err(TryLockError::Error(error)) => return Err(Failure::io("lock", &path, &error)),
            }
        }
        Err(Failure::bad_input(format!("the team in {} is already up", self.0.display())))
    }

    /// Binds in a private folder first, so that the socket is never open to others, whatever the umask.
    pub(super) fn bind(&self) -> io::Result<UnixListener> {
        let private = self.0.join("control.new");
        if private.exists() {
            fs::remove_dir_all(&private)?;
        }
        fs::DirBuilder::new().mode(0o700).create(&private)?;
        let listener = by_short_path(&private, UnixListener::bind)?;
        fs::set_permissions(private.join(SOCKET), fs::Permissions::from_mode(0o600))?;
        fs::rename(private.join(SOCKET), self.socket())?;
        fs::remove_dir(private).map(|()| listener)
    }

    pub(super) fn connect(&self) -> io::Result<UnixStream> {
        by_short_path(&self.0, UnixStream::connect)
    }
}

/// The folder shows the missions and the state of the site, for which the control socket and HTTP demand more.
fn close_to_others(folder: &Path) -> Result<(), Failure> {
    let close = || match fs::metadata(folder)?.permissions().mode() {
        mode if mode & 0o077 == 0 => Ok(()),
        mode => fs::set_permissions(folder, fs::Permissions::from_mode(mode & !0o077)),
    };
    close().map_err(|error| {
        Failure::bad_input(format!(
            "cannot close {} to other users ({error}): pass a --run-dir that you own, such as a new folder inside it",
            folder.display()
        ))
    })
}

/// Whether an absolute link has come here with a copy of the folder from which its team was started.
fn leads_to_another_site(link: &Path) -> bool {
    let manifest = TeamDir::at(link).and_then(|team| team.manifest().ok());
    let started_in = manifest.and_then(|manifest| manifest.directory.canonicalize().ok());
    let is_elsewhere =
        started_in.is_some_and(|directory| std::env::current_dir().is_ok_and(|here| here != directory));
    is_elsewhere && link.read_link().is_ok_and(|target| target.is_absolute())
}

/// Replaces a file atomically and durably.
pub(super) fn replace_file(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    replace_file_with_mode(path, bytes, 0o666)
}

/// The same with these permissions, less the umask, from the first byte on.
pub fn replace_file_with_mode(path: &Path, bytes: &[u8], mode: u32) -> Result<(), Failure> {
    let new = path.with_extension("new");
    let replace = || {
        // One that a crash has left would keep its permissions. If it stays, the next line says so.
        let _ = fs::remove_file(&new);
        let mut file = File::options().write(true).create_new(true).mode(mode).open(&new)?;
        file.write_all(bytes)?;
        file.sync_all()?;
        fs::rename(&new, path)?;
        lamma_bus::disk::sync_parent(path)
    };
    replace().map_err(|e| Failure::io("write", path, &e))
}

pub(super) fn write_spec(folder: &Path, spec: &RunSpec) -> Result<(), Failure> {
    replace_file(&folder.join("run.json"), &serde_json::to_vec_pretty(spec).map_err(Failure::fault)?)
}

/// A socket's address has at most 107 bytes, and a folder's path may be longer.
fn by_short_path<T>(folder: &Path, open: impl FnOnce(String) -> io::Result<T>) -> io::Result<T> {
    let folder = File::open(folder)?;
    open(format!("/proc/self/fd/{}/{SOCKET}", folder.as_raw_fd()))
}
